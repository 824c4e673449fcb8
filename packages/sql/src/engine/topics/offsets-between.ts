/** Counts the offsets of a topic from one position to another. Both are by partition. */

/** A partition whose start is after its end counts nothing, and a missing start is 0. */
export function offsetsBetween(starts: readonly number[], ends: readonly number[]): number {
  return ends.reduce((sum, end, partition) => sum + Math.max(0, end - (starts[partition] ?? 0)), 0);
}
