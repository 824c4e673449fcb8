/** Whether the event loop of this process is full while cores of the machine are idle. */
import { cpus } from "node:os";
import type { ProcessorUsage } from "@samsa/client/connections";
import { idleRatioIntervalMs, idleRatioOfProcess } from "./idle-ratio.ts";

/** A loop that is idle for a smaller share of the time delays requests. */
const fullLoopIdleShare = 0.1;

interface Sample {
  readonly atMs: number;
  /** Of all cores together. */
  readonly idleMs: number;
}

/** The result is undefined unless the loop has been full for two intervals. */
export function watchProcessorUsage(coresWithoutBroker: number): () => ProcessorUsage | undefined {
  const loop = idleRatioOfProcess();
  let previous: Sample | undefined;
  let usage: ProcessorUsage | undefined;
  setInterval(() => {
    // Reading the times of many cores takes milliseconds, so a loop with room does without them.
    const sample = loop.value < fullLoopIdleShare ? takeSample() : undefined;
    usage = sample && previous && { idleCores: idleCoresBetween(previous, sample), coresWithoutBroker };
    previous = sample;
  }, idleRatioIntervalMs).unref();
  return () => usage;
}

function takeSample(): Sample {
  return { atMs: performance.now(), idleMs: cpus().reduce((sum, { times }) => sum + times.idle, 0) };
}

function idleCoresBetween(first: Sample, last: Sample): number {
  return (last.idleMs - first.idleMs) / (last.atMs - first.atMs);
}
