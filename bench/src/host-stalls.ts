/**
 * Detects stalls of the machine. The host of a virtual machine can delay its memory accesses for tens of milliseconds
 * without reporting stolen time: everything in it is slow then. Sixteen such milliseconds in fifteen seconds determine
 * p99.9 at a thousand records per second.
 *
 * The witness is neither broker nor client: this process accesses its own memory and measures the CPU time that this
 * takes according to the kernel, so that waiting for a core on a busy machine does not look like a stall. There are two
 * limitations: interrupts that the kernel handles meanwhile may be included, and reported stolen time is not.
 */
const everyMs = 20;
const memoryBytes = 64 * 1024 * 1024;
const pageBytes = 4096;
const touches = 256;
/** Several times the longest access in a run without stalls. */
export const stallThresholdMs = 2;
export const attemptsMax = 4;

/** Runs the work and returns the CPU milliseconds of the longest access during it. */
export type StallDetector = <T>(work: () => Promise<T>) => Promise<{ readonly result: T; readonly longestMs: number }>;

export interface BenchmarkAttempt<T> {
  readonly result: T;
  /** The number of discarded attempts before it. */
  readonly retaken: number;
  /**
   * The longest access of the witness during the attempt that counts. It is at least `stallThresholdMs` only if no attempt was
   * better.
   */
  readonly longestMs: number;
}

/**
 * Repeats a run during which the machine stalled; the last of `attemptsMax` attempts counts in any case. `before` is
 * called ahead of each.
 */
export async function runWithoutStalls<T>(
  work: () => Promise<T>,
  { before, witness = watched }: { readonly before: () => void; readonly witness?: StallDetector },
): Promise<BenchmarkAttempt<T>> {
  for (let retaken = 0; ; retaken++) {
    before();
    const { result, longestMs } = await witness(work);
    if (longestMs < stallThresholdMs || retaken === attemptsMax - 1) return { result, retaken, longestMs };
  }
}

async function watched<T>(work: () => Promise<T>): Promise<{ result: T; longestMs: number }> {
  const memory = witnessMemory();
  let longestMs = 0;
  const timer = setInterval(() => {
    longestMs = Math.max(longestMs, lookMs(memory));
  }, everyMs);
  try {
    const result = await work();
    return { result, longestMs };
  } finally {
    clearInterval(timer);
  }
}

let kept: Uint8Array | undefined;

/** All pages exist before the first access, and the accessing code is compiled. */
function witnessMemory(): Uint8Array {
  kept ??= new Uint8Array(memoryBytes);
  kept.fill(1);
  for (let time = 0; time < 100; time++) lookMs(kept);
  return kept;
}

/** Returns the CPU milliseconds of this thread. Throws if the memory has changed. */
function lookMs(memory: Uint8Array): number {
  const before = threadCpuUsage();
  let sum = 0;
  for (let touch = 0; touch < touches; touch++) {
    const page = Math.floor(Math.random() * (memoryBytes / pageBytes));
    sum += memory[page * pageBytes + (touch % 64) * 64] as number;
  }
  const after = threadCpuUsage();
  if (sum !== touches) throw new Error("the witness's memory has changed");
  return (after.user + after.system - before.user - before.system) / 1000;
}

/**
 * Returns the CPU time of this thread. The kernel updates it only with its ticks, every 4 ms, but at once when the time
 * of the whole process is requested.
 */
function threadCpuUsage(): NodeJS.CpuUsage {
  process.cpuUsage();
  return process.threadCpuUsage();
}
