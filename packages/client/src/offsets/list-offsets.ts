/** Finds offsets by time, with requests to the leaders of the partitions. The offsets of groups are in group-offsets.ts. */
import { errorCode } from "@samsa/protocol";
import { listOffsetsRequest } from "@samsa/protocol/messages/list-offsets-request";
import { listOffsetsResponse } from "@samsa/protocol/messages/list-offsets-response";
import type { Cluster } from "../cluster/cluster.ts";
import type { Deadline } from "../cluster/deadline.ts";
import { KafkaError } from "../kafka-error.ts";
import { isRetriablePartitionError } from "./retriable-errors.ts";
import {
  groupPartitionsByTopic,
  type LogPosition,
  type TopicPartition,
  type TopicPartitionOffset,
} from "./topic-partition.ts";

const listApi = { request: listOffsetsRequest, response: listOffsetsResponse };

export const listOffsetsTimestamps = { latest: -1, earliest: -2 } as const;

/**
 * Returns for each partition the offset of the first record whose timestamp is not older, or the offset for a special
 * timestamp. If there is no such record, it is the end offset.
 */
export async function listOffsetsForTimestamp(
  cluster: Cluster,
  partitions: readonly TopicPartition[],
  timestamp: number,
  { isReadCommitted, deadline }: ListOffsetsOptions,
): Promise<(TopicPartitionOffset & LogPosition)[]> {
  return cluster.persist("listing offsets", deadline, async () => {
    const topics = new Set(partitions.map(({ topic }) => topic));
    await Promise.all(Array.from(topics, (topic) => cluster.topic(topic, deadline)));
    // The partition may have had no leader when the metadata was last refreshed.
    if (cluster.isOld) await cluster.refresh(deadline);
    const byLeader = Map.groupBy(partitions, ({ topic, partition }) =>
      requirePartitionLeader(cluster, topic, partition),
    );
    const responses = await Promise.all(
      Array.from(byLeader, ([broker, led]) =>
        sendListOffsets(cluster, broker, led, timestamp, { isReadCommitted, deadline }),
      ),
    );
    return responses.flat().map((response) => {
      if (!("error" in response)) return response;
      const { code, message } = response.error;
      throw new KafkaError(code, message, { retriable: isRetriablePartitionError(response.error) });
    });
  });
}

export interface ListOffsetsOptions {
  readonly isReadCommitted: boolean;
  readonly deadline: Deadline;
}

export type ListOffsetsResult =
  (TopicPartitionOffset & LogPosition) | (TopicPartition & { readonly error: KafkaError });

/** Like `listOffsetsForTimestamp`, but sends only one request to the partitions' leader. Rejects if the whole request fails. */
export async function sendListOffsets(
  cluster: Cluster,
  broker: number,
  partitions: readonly TopicPartition[],
  timestamp: number,
  options: ListOffsetsOptions & { readonly currentLeaderEpoch?: number },
): Promise<ListOffsetsResult[]> {
  const topics = groupPartitionsByTopic(partitions, ({ partition }) => ({
    partitionIndex: partition,
    currentLeaderEpoch: options.currentLeaderEpoch ?? -1,
    // The request needs an integer.
    timestamp: Math.ceil(timestamp),
  }));
  const message = { replicaId: -1, isolationLevel: options.isReadCommitted ? 1 : 0, topics };
  const { topics: returned } = await cluster.send({ broker }, listApi, () => message, { deadline: options.deadline });
  const found: ListOffsetsResult[] = [];
  const without: TopicPartition[] = [];
  for (const { name: topic, partitions: ofTopic } of returned) {
    for (const { partitionIndex: partition, errorCode: code, offset, leaderEpoch } of ofTopic) {
      // Records of the oldest format have no timestamp.
      const isWithout = code === errorCode.UNSUPPORTED_FOR_MESSAGE_FORMAT || (code === 0 && offset < 0);
      if (isWithout) without.push({ topic, partition });
      else if (code === 0) found.push({ topic, partition, offset: Number(offset), leaderEpoch });
      else
        found.push({
          topic,
          partition,
          error: KafkaError.ofCode(code, `finding an offset of ${topic}-${partition}`, null, "DESCRIBE"),
        });
    }
  }
  if (without.length === 0 || timestamp === listOffsetsTimestamps.latest) return found;
  return [...found, ...(await sendListOffsets(cluster, broker, without, listOffsetsTimestamps.latest, options))];
}

/** Throws a retriable KafkaError if the partition has no leader. */
export function requirePartitionLeader(cluster: Cluster, topic: string, partition: number): number {
  const leader = cluster.metadata.topics.get(topic)?.partitions[partition]?.leader;
  if (leader === undefined) throw KafkaError.ofCode(3, `${topic}-${partition}`);
  if (leader < 0) throw KafkaError.ofCode(5, `${topic}-${partition}`);
  return leader;
}
