/**
 * A histogram of durations whose buckets grow by a sixteenth, so that any quantile is accurate to 6%. Recording one
 * takes a few nanoseconds and no memory.
 *
 * Quantiles cover the last minute or two: two sets of buckets are rotated when the quantiles are read.
 */

const stepsPerDoubling = 16;
const stepBits = 4;
/** About half an hour, in microseconds. */
const longest = 2 ** 31 - 1;
const buckets = bucketOf(longest) + 1;
const turnMs = 60_000;

export class DurationHistogram {
  #recent = new Uint32Array(buckets);
  #before = new Uint32Array(buckets);
  #sinceMs = 0;

  add(ms: number): void {
    const bucket = bucketOf(Math.min(longest, Math.max(0, Math.round(ms * 1000))));
    this.#recent[bucket] = (this.#recent[bucket] ?? 0) + 1;
  }

  /** In milliseconds; all 0 if nothing was recorded. `nowMs`: `Clock.monotonicMs`. */
  quantiles(requested: readonly number[], nowMs: number): number[] {
    const counts = this.#recent.map((count, bucket) => count + (this.#before[bucket] ?? 0));
    if (nowMs - this.#sinceMs >= turnMs) {
      [this.#before, this.#recent] = [this.#recent, this.#before.fill(0)];
      this.#sinceMs = nowMs;
    }
    const total = counts.reduce((sum, count) => sum + count, 0);
    return requested.map((quantile) => (total === 0 ? 0 : middleOf(bucketAt(counts, quantile * total)) / 1000));
  }
}

/** The bucket that contains the duration with the given rank. */
function bucketAt(counts: Uint32Array, order: number): number {
  let seen = 0;
  for (const [bucket, count] of counts.entries()) {
    seen += count;
    if (count > 0 && seen >= order) return bucket;
  }
  return buckets - 1;
}

/** Below 16 microseconds, each value has a bucket of its own. */
function bucketOf(microseconds: number): number {
  if (microseconds < stepsPerDoubling) return microseconds;
  const doublings = 31 - Math.clz32(microseconds) - stepBits;
  return doublings * stepsPerDoubling + (microseconds >>> doublings);
}

function middleOf(bucket: number): number {
  if (bucket < 2 * stepsPerDoubling) return bucket;
  const doublings = Math.floor(bucket / stepsPerDoubling) - 1;
  return ((bucket % stepsPerDoubling) + stepsPerDoubling + 0.5) * 2 ** doublings;
}
