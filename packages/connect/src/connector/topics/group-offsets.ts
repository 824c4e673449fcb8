/** Reads the committed offsets of a group without waiting for its partitions. */
import { type Kafka, KafkaError, type TopicPartition } from "@samsa/client";
import { Deadline, formatTopicPartition } from "@samsa/client/internals";
import { offsetFetchRequest } from "@samsa/protocol/messages/offset-fetch-request";
import { offsetFetchResponse } from "@samsa/protocol/messages/offset-fetch-response";

const fetchTimeoutMs = 30_000;
/** Later versions ask for several groups. */
const api = { request: offsetFetchRequest, response: offsetFetchResponse, lowestVersion: 2, highestVersion: 7 };

/**
 * Returns the committed offsets of these partitions, by default of all. The admin's `groups.offsets` would wait for
 * offline partitions, and the request of a consumer for open transactions.
 */
export async function fetchGroupOffsets(
  { cluster }: Kafka,
  groupId: string,
  partitions?: readonly TopicPartition[],
): Promise<(TopicPartition & { readonly offset: number; readonly metadata: string })[]> {
  if (partitions?.length === 0) return [];
  const deadline = new Deadline(cluster.world.clock, fetchTimeoutMs);
  const what = `fetching the offsets of group ${groupId}`;
  const target = { group: groupId };
  const send = async () => {
    const { errorCode, topics } = await cluster.send(target, api, () => ({ groupId, topics: null }), { deadline });
    if (errorCode !== 0) throw KafkaError.ofCode(errorCode, what);
    return topics;
  };
  const names = partitions && new Set(partitions.map(formatTopicPartition));
  return (await cluster.persist(what, deadline, send, target))
    .flatMap((topic) =>
      topic.partitions.map((each) => ({
        topic: topic.name,
        partition: each.partitionIndex,
        offset: Number(each.committedOffset),
        metadata: each.metadata ?? "",
      })),
    )
    .filter((each) => each.offset >= 0 && (names?.has(formatTopicPartition(each)) ?? true))
    .toSorted((a, b) => (a.topic === b.topic ? a.partition - b.partition : a.topic < b.topic ? -1 : 1));
}
