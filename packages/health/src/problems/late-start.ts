/** A copy that begins after its topic's first records were deleted lacks the rows that have not changed since. */
import type { Admin, TopicPartition } from "@samsa/client";

const copies = { sink: "its target", query: "its result", table: "it" } as const;

export const lateStartDetail = (reader: keyof typeof copies, topic: string): string =>
  `The first records of ${topic} were deleted before the ${reader} began, so ${copies[reader]} lacks the rows that have not changed since. Give the source profile=copy, which keeps them, and run samsa connect snapshot.`;

/** Returns the topics of the partitions that no longer have their first records. */
export async function findLateStarts(
  { records }: Admin,
  partitions: readonly TopicPartition[],
  options?: { readonly timeoutMs: number },
): Promise<string[]> {
  const starts = partitions.length === 0 ? [] : await records.offsets(partitions, "earliest", options);
  return [...new Set(starts.flatMap(({ topic, offset = 0 }) => (offset > 0 ? [topic] : [])))];
}
