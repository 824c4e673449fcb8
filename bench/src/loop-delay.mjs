// Preloaded into Samsa's process by the benchmarks. Measures the event loop's delay from one SIGUSR2 to the next and
// writes it to a file (in milliseconds, including the sampling interval); it does not sample otherwise. Besides Node's
// own measurement there is one without the time in which the thread waited for a core, according to Linux: that is how
// long the process itself blocks the loop. Plain JavaScript, so that the measured process does not load the code that
// strips types.
import { openSync, readSync, renameSync, writeFileSync } from "node:fs";
import { monitorEventLoopDelay } from "node:perf_hooks";

const resolutionMs = 5;
const path = process.env.SAMSA_BENCH_LOOP_DELAY;

const text = Buffer.alloc(128);

/**
 * Called for every sample, so it allocates nothing. Returns milliseconds; 0 if the system does not report them.
 * @param {number | undefined} file
 */
function waitedForCore(file) {
  if (file === undefined) return 0;
  const length = readSync(file, text, 0, text.length, 0);
  return Number(text.toString("latin1", 0, length).split(" ")[1]) / 1e6;
}

function openScheduling() {
  try {
    return openSync(`/proc/self/task/${process.pid}/schedstat`, "r");
  } catch {
    return undefined;
  }
}

function begin() {
  const delay = monitorEventLoopDelay({ resolution: resolutionMs });
  delay.enable();
  /** @type {number[]} */
  const held = [];
  let beforeMs = performance.now();
  const file = openScheduling();
  let waitedBefore = waitedForCore(file);
  const startedWaiting = waitedBefore;
  const timer = setInterval(() => {
    const nowMs = performance.now();
    const waited = waitedForCore(file);
    held.push(Math.max(0, nowMs - beforeMs - resolutionMs - (waited - waitedBefore)));
    beforeMs = nowMs;
    waitedBefore = waited;
  }, resolutionMs);
  return () => {
    clearInterval(timer);
    delay.disable();
    held.sort((a, b) => a - b);
    /** @param {number} ns */
    const overMs = (ns) => Math.max(0, ns / 1e6 - resolutionMs);
    return {
      p99: overMs(delay.percentile(99)),
      p999: overMs(delay.percentile(99.9)),
      max: overMs(delay.max),
      samples: delay.count,
      held999: held[Math.floor(held.length * 0.999)] ?? 0,
      waitedMs: waitedBefore - startedWaiting,
    };
  };
}

if (path !== undefined) {
  /** @type {ReturnType<typeof begin> | undefined} */
  let end;
  process.on("SIGUSR2", () => {
    if (end === undefined) {
      end = begin();
      return;
    }
    // The rename makes the file appear complete.
    writeFileSync(`${path}.tmp`, JSON.stringify(end()));
    renameSync(`${path}.tmp`, path);
    end = undefined;
  });
}
