/** The reports of a query whose next records or offsets were deleted, or whose topic was created again. */
import type { DeletedRecords, Kafka } from "@samsa/client";
import type { ProcessingError } from "../../graph/graph-context.ts";

export const deletedRecordsError = ({ topic, partition, offset, nextOffset }: DeletedRecords): ProcessingError => ({
  doing: `fetching ${topic}`,
  reason: `${topic}-${partition} no longer has offset ${offset}, so the query continues at ${nextOffset}. Its result may lack rows or keep outdated ones.`,
});

export const recreatedTopicError = (topic: string): ProcessingError => ({
  doing: `fetching ${topic}`,
  reason: `${topic} was deleted and created again, so the query reads it from its first record. Its result may lack rows or keep outdated ones.`,
});

export const lostOffsetsError = (topic: string): ProcessingError => ({
  doing: `starting to read ${topic}`,
  reason:
    "The query has no committed offsets, so it starts over. If it has run before, they have expired or were deleted, and its result may have rows twice or lack some.",
});

/** Whether one of these topics, or an internal topic of the application, has ever had a record. */
export async function hasHadRecords(
  kafka: Kafka,
  applicationId: string,
  names: readonly string[],
  options: { readonly timeoutMs: number },
): Promise<boolean> {
  const partitions = (await kafka.admin().topics.list(options))
    .filter(({ name }) => names.includes(name) || name.startsWith(`${applicationId}-`))
    .flatMap((topic) => topic.partitions.map((_, partition) => ({ topic: topic.name, partition })));
  const ends = await kafka.admin().records.offsets(partitions, "latest", options);
  return ends.some((end) => end.error !== undefined || end.offset > 0);
}
