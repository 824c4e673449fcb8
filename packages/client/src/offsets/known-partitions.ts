/**
 * The number of a topic's partitions that a group knows, stored as the metadata of its committed offsets. A missing
 * offset alone does not show that a partition is new: it may have expired, or never have been committed.
 *
 * Invariant: each partition below a stored count existed when the group began to read the topic, or has had a committed
 * offset. So the highest count applies.
 */
import type { TopicPartition } from "./topic-partition.ts";

export function formatKnownPartitions(count: number): string {
  return `samsa.partitions=${count}`;
}

/** Returns undefined for any other metadata. */
export function parseKnownPartitions(metadata: string | null): number | undefined {
  const digits = /^samsa\.partitions=(\d{1,9})$/.exec(metadata ?? "")?.[1];
  return digits === undefined ? undefined : Number(digits);
}

/** The metadata that the application has committed; empty if there is none. */
export function applicationMetadata(metadata: string | null): string {
  return parseKnownPartitions(metadata) === undefined ? (metadata ?? "") : "";
}

/** Raises the count over the next partitions that have an offset. All offsets are of one topic. */
export function advanceKnownPartitions(count: number, offsets: readonly TopicPartition[]): number {
  const partitions = new Set(offsets.map(({ partition }) => partition));
  let known = count;
  while (partitions.has(known)) known++;
  return known;
}
