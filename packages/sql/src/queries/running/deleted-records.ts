/** The reports of a query whose next records or offsets were deleted, or whose topic was created again. */
import type { DeletedRecords, Kafka } from "@samsa/client";
import type { ProcessingError } from "../../graph/graph-context.ts";

export const deletedRecordsError = ({ topic, partition, offset, nextOffset }: DeletedRecords): ProcessingError => ({
  doing: `fetching ${topic}`,
  reason: `${topic}-${partition} no longer has offset ${offset}, so the query continues at ${nextOffset}. Its result may lack rows or keep outdated ones.`,
});

export const lostOffsetsError = (topic: string): ProcessingError => ({
  doing: `starting to read ${topic}`,
  reason:
    "The query has no committed offsets, so it starts over. If they have expired or the topic was created again, its result may have rows twice or lack some.",
});

export async function hasHadRecords(
  kafka: Kafka,
  topic: string,
  options: { readonly timeoutMs: number },
): Promise<boolean> {
  const [found] = await kafka.admin().topics.describe([topic], options);
  if (found === undefined || found.error !== undefined) return false;
  const partitions = found.partitions.map((_, partition) => ({ topic, partition }));
  const ends = await kafka.admin().records.offsets(partitions, "latest", options);
  return ends.some((end) => end.error !== undefined || end.offset > 0);
}
