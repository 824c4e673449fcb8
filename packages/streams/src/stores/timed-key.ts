/** Keys ordered by time. */

export interface TimestampedKey {
  readonly timeMs: number;
  /** The start of a window that ends at `timeMs`; undefined if the key has no window. */
  readonly startMs?: number;
  readonly key: Buffer;
}

/** Keys with the same time are ordered by their start, and then by their bytes. */
export function isEarlierTimestampedKey(one: TimestampedKey, other: TimestampedKey): boolean {
  const difference = one.timeMs - other.timeMs || (one.startMs ?? 0) - (other.startMs ?? 0);
  return difference === 0 ? one.key.compare(other.key) < 0 : difference < 0;
}
