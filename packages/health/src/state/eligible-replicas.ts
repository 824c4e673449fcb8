/** Requests the eligible leader replicas (KIP-966) of the partitions without a leader. */
import { type Kafka, KafkaError } from "@samsa/client";
import { Deadline } from "@samsa/client/internals";
import { describeTopicPartitionsRequest } from "@samsa/protocol/messages/describe-topic-partitions-request";
import {
  type DescribeTopicPartitionsResponse,
  describeTopicPartitionsResponse,
} from "@samsa/protocol/messages/describe-topic-partitions-response";
import type { ClusterState, ReplicationState } from "./cluster-state.ts";
import { resultOrKafkaError } from "./read-metadata.ts";

const api = { request: describeTopicPartitionsRequest, response: describeTopicPartitionsResponse };

/** A failure is no failed check: older clusters lack the API, and the finding then names all missing replicas. */
export async function readEligibleReplicas(
  { cluster }: Kafka,
  { brokers, partitions }: Pick<ReplicationState, "brokers" | "partitions">,
  timeoutMs: number,
): Promise<Required<ClusterState>["eligibleReplicas"]> {
  const eligible = new Map<string, readonly number[]>();
  const names = new Set(partitions.filter(({ leader }) => leader < 0).map(({ topic }) => topic));
  const broker = brokers.find(({ status }) => status === "up")?.id;
  if (names.size === 0 || broker === undefined) return eligible;
  const topics = Array.from(names, (name) => ({ name }));
  const deadline = new Deadline(cluster.world.clock, timeoutMs);
  let cursor: DescribeTopicPartitionsResponse["nextCursor"] = null;
  do {
    const page: DescribeTopicPartitionsResponse | KafkaError = await resultOrKafkaError(
      cluster.send({ broker }, api, () => ({ topics, cursor }), { deadline }),
    );
    if (KafkaError.is(page)) break;
    for (const { name, partitions: described } of page.topics) {
      for (const { partitionIndex, leaderId, eligibleLeaderReplicas } of described)
        if (leaderId < 0) eligible.set(`${name}-${partitionIndex}`, eligibleLeaderReplicas ?? []);
    }
    cursor = page.nextCursor;
  } while (cursor !== null);
  return eligible;
}
