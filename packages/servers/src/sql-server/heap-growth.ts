/**
 * Collects garbage earlier while the SQL server has time for it. By default V8 lets the heap and its buffers more than
 * double between two full collections. A backlog needs that, because more collections would slow it.
 */
import { setFlagsFromString } from "node:v8";

/** 0 stands for V8's default. */
const growthPercent = { calm: 50, busy: 0 };
/** Of the event loop. */
const calmUtilizationMax = 0.6;
const intervalMs = 1000;

/** Returns a function that ends it. V8 reads the flag at the end of each full collection. */
export function startHeapGrowthTuning(setFlag: (flag: string) => void = setFlagsFromString): () => void {
  let before = performance.eventLoopUtilization();
  let percent = growthPercent.busy;
  const set = (next: number): void => {
    if (next !== percent) setFlag(`--heap-growing-percent=${next}`);
    percent = next;
  };
  const timer = setInterval(() => {
    const { utilization } = performance.eventLoopUtilization(before);
    before = performance.eventLoopUtilization();
    set(growthPercent[utilization <= calmUtilizationMax ? "calm" : "busy"]);
  }, intervalMs).unref();
  return () => {
    clearInterval(timer);
    set(growthPercent.busy);
  };
}
