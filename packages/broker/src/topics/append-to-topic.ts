/** Writes a batch of the node itself to a topic, here or at the leader of the partition. */

import { errorCode } from "@samsa/protocol";
import { produceRequest } from "@samsa/protocol/messages/produce-request";
import { produceResponse } from "@samsa/protocol/messages/produce-response";
import type { InterBrokerClient } from "../other-nodes/inter-broker-client.ts";
import { whenDurable } from "../partitions/only-copy.ts";
import type { HostedPartition } from "../partitions/partition.ts";
import type { HostedPartitions } from "../partitions/partitions.ts";

export interface TopicAppendContext {
  readonly nodeId: number;
  readonly partitions: HostedPartitions;
  readonly brokers: InterBrokerClient;
}

const produceApi = { request: produceRequest, response: produceResponse, lowestVersion: 3 };
const requestTimeoutMs = 30_000;

/** Resolves with an error code. `sourceIndex` modulo the number of partitions selects one. */
export async function appendToTopic(
  { partitions, nodeId, brokers }: TopicAppendContext,
  name: string,
  sourceIndex: number,
  records: Buffer,
): Promise<number> {
  const topic = partitions.visible.topics.topic(name);
  if (topic === undefined) return errorCode.UNKNOWN_TOPIC_OR_PARTITION;
  const index = sourceIndex % topic.partitions.size;
  const leader = topic.partitions.get(index)?.leader ?? -1;
  if (leader < 0) return errorCode.LEADER_NOT_AVAILABLE;
  if (leader === nodeId) return append(partitions.get(name, index), records);
  const topicData = [{ name, topicId: topic.id, partitionData: [{ index, records }] }];
  try {
    const { responses } = await brokers.call(leader, "requests", produceApi, {
      acks: -1,
      timeoutMs: requestTimeoutMs,
      transactionalId: null,
      topicData,
    });
    return responses[0]?.partitionResponses[0]?.errorCode ?? errorCode.UNKNOWN_SERVER_ERROR;
  } catch {
    return errorCode.NETWORK_EXCEPTION;
  }
}

/** Resolves with an error code, or 0 when the records are committed and durable. */
function append(partition: HostedPartition | undefined, records: Buffer): Promise<number> {
  if (partition === undefined) return Promise.resolve(errorCode.NOT_LEADER_OR_FOLLOWER);
  const refusal = partition.checkLeader(-1) || partition.checkRestored();
  if (refusal !== errorCode.NONE) return Promise.resolve(refusal);
  if (partition.underMinInSyncReplicas) return Promise.resolve(errorCode.NOT_ENOUGH_REPLICAS);
  return new Promise((resolve) =>
    // Copied, because the log writes the offset into the batch, which may have to be sent again.
    partition.append({ records: Buffer.from(records), owner: undefined, origin: "client" }, ({ error, lastOffset }) => {
      if (error === errorCode.NONE) whenDurable(partition, lastOffset + 1, resolve);
      else resolve(error);
    }),
  );
}
