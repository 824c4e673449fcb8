/**
 * Requests offsets from the leaders of a topic's partitions, without retries: a live view repeats the request soon
 * anyway, and one broker that hangs must not delay the others.
 */
import { KafkaError } from "@samsa/client";
import type { Cluster, Deadline } from "@samsa/client/internals";
import { listOffsetsRequest } from "@samsa/protocol/messages/list-offsets-request";
import { listOffsetsResponse } from "@samsa/protocol/messages/list-offsets-response";

const api = { request: listOffsetsRequest, response: listOffsetsResponse, lowestVersion: 1 };

/** The replica id determines what the latest offset is. */
const replicaIds = {
  /** The high watermark, which is the end for consumers. */
  consumer: -1,
  /** The end of the leader's log, including records that are not on all in-sync replicas yet. */
  debugging: -2,
} as const;

/** Kafka's special timestamps. A timestamp of 0 finds the first record that has one. */
export const latestTimestamp = -1;
export const earliestTimestamp = -2;
export const maxTimestamp = -3;
/** The first offset on the leader itself; older records are in remote storage. */
export const earliestLocalTimestamp = -4;
/** The last offset in remote storage. */
export const latestTieredTimestamp = -5;
/** The first version in which brokers know both. */
const tieredVersion = 9;

export interface OffsetAndTimestamp {
  /** -1 if no record has at least that timestamp. */
  readonly offset: number;
  readonly timestamp: number;
}

export interface PartitionWithLeader {
  readonly partition: number;
  readonly leader: number;
}

interface Query {
  readonly topic: string;
  readonly timestamp: number;
  readonly as?: keyof typeof replicaIds;
}

/** Returns the response of each partition's leader, by partition number. */
export async function listOffsets(
  cluster: Cluster,
  partitions: readonly PartitionWithLeader[],
  { topic, timestamp, as = "consumer" }: Query,
  deadline: Deadline,
): Promise<ReadonlyMap<number, OffsetAndTimestamp | KafkaError>> {
  const found = new Map<number, OffsetAndTimestamp | KafkaError>();
  const byLeader = Map.groupBy(partitions, ({ leader }) => leader);
  await Promise.all(
    Array.from(byLeader, async ([broker, led]) => {
      const requested = led.map(({ partition }) => ({ partitionIndex: partition, currentLeaderEpoch: -1, timestamp }));
      const message = {
        replicaId: replicaIds[as],
        isolationLevel: 0,
        topics: [{ name: topic, partitions: requested }],
      };
      try {
        const lowestVersion = timestamp <= earliestLocalTimestamp ? tieredVersion : api.lowestVersion;
        const response = await cluster.send({ broker }, { ...api, lowestVersion }, () => message, { deadline });
        for (const each of response.topics[0]?.partitions ?? []) {
          const { partitionIndex, errorCode, offset } = each;
          const what = `the offset of ${topic}-${partitionIndex}`;
          const result = { offset: Number(offset), timestamp: Number(each.timestamp) };
          found.set(partitionIndex, errorCode === 0 ? result : KafkaError.ofCode(errorCode, what));
        }
      } catch (error) {
        if (!KafkaError.is(error)) throw error;
        for (const { partition } of led) found.set(partition, error);
      }
    }),
  );
  return found;
}
