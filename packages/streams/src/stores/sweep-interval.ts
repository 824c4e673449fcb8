/** A sweep scans all rows of a store for expired ones, so its interval grows with the span of time that they cover. */

/** A single row from the far future must not stop the sweeps. */
const extraMsMax = 6 * 60 * 60 * 1000;

/** `aheadMs` is how far the newest row is ahead of the time by which rows expire, as while a partition is silent. */
export function sweepIntervalMs(retentionMs: number, aheadMs: number): number {
  return Math.max(retentionMs, Math.min(extraMsMax, aheadMs / 4));
}
