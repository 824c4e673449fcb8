/**
 * Lets a small heap grow further before V8 runs a full garbage collection.
 *
 * By default V8 lets a heap of 14 MB grow by about 8 MB, including external memory (buffers), and marks it again every
 * few seconds. For 12 to 20 ms its helper threads then compete with clients and broker for the cores, and at the end
 * the event loop is blocked for 2 to 6 ms. A heap with more than `liveBytesMax` of live objects is left to V8's defaults.
 *
 * Only the command line does this: programs that embed `startNode` configure their own process.
 */
import { getHeapSpaceStatistics, setFlagsFromString } from "node:v8";

/** The number of bytes by which a small heap may grow. V8 adds the young generation to it. */
export const heapHeadroomBytes = 32 * 1024 * 1024;
/** A heap between the headroom and this size may double. Some hundred TLS clients make it that large. */
const liveBytesMax = 64 * 1024 * 1024;
/** A heap grows by about this much while it is marked. */
const overshootBytes = 16 * 1024 * 1024;
const intervalMs = 1000;
/**
 * The number of samples. The smallest one counts as the size of the live objects, because within a minute there usually
 * was a full collection.
 */
const sampleCount = 60;
/** The percentage is rounded down to a multiple of this, so that V8's flag rarely changes. */
const stepPercent = 25;

/** Adjusts the heap until the process exits; the timer does not keep the process alive. */
export function startHeapHeadroomTuning(): void {
  const growth = new HeapGrowthCalculator();
  const sample = (): void => {
    const percent = growth.update(oldGenerationBytes());
    if (percent !== undefined) setFlagsFromString(`--heap-growing-percent=${percent}`);
  };
  sample();
  setInterval(sample, intervalMs).unref();
}

/** Under load the young generation has tens of megabytes of garbage, which would look like a large heap. */
function oldGenerationBytes(): number {
  const spaces = getHeapSpaceStatistics().filter((space) => !space.space_name.startsWith("new_"));
  return spaces.reduce((sum, space) => sum + space.space_used_size, 0);
}

/** Calculates by what percentage of its live objects a heap may grow. */
export class HeapGrowthCalculator {
  #used: number[] = [];
  #percent = 0;

  /** `usedBytes`: live objects and garbage. Returns the new percentage if it has changed; 0 stands for V8's default. */
  update(usedBytes: number): number | undefined {
    const liveBytes = Math.min(...this.#used);
    // Garbage alone cannot make the heap this large, so there are more live objects now.
    if (usedBytes > liveBytes + Math.max(liveBytes, heapHeadroomBytes) + overshootBytes) this.#used = [];
    this.#used.push(usedBytes);
    if (this.#used.length > sampleCount) this.#used.shift();
    const percent = percentOf(Math.min(...this.#used));
    if (percent === this.#percent) return undefined;
    this.#percent = percent;
    return percent;
  }
}

function percentOf(liveBytes: number): number {
  if (liveBytes > liveBytesMax) return 0;
  if (liveBytes > heapHeadroomBytes) return 100;
  return Math.floor((heapHeadroomBytes * 100) / liveBytes / stepPercent) * stepPercent;
}
