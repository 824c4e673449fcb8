/** What the benchmark records for each second, and the percentiles of several seconds. */

export interface MeasuredSecond {
  /** The number of records, by their latency in microseconds. */
  readonly counts: Readonly<Record<string, number>>;
  readonly residentMb: number;
  readonly descriptors: number;
}

/** `share` is 0.99 for p99. NaN without records. */
export function percentileMs(seconds: readonly Pick<MeasuredSecond, "counts">[], share: number): number {
  const buckets = seconds.flatMap(({ counts }) => Object.entries(counts)).sort(([a], [b]) => Number(a) - Number(b));
  let left = Math.ceil(share * buckets.reduce((sum, [, count]) => sum + count, 0));
  for (const [latencyUs, count] of buckets) {
    left -= count;
    if (left <= 0) return Number(latencyUs) / 1000;
  }
  return Number.NaN;
}
