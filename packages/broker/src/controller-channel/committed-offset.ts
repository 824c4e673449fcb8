/**
 * How far the metadata log is committed, according to its leader (DescribeQuorum). Every change that was acknowledged
 * before is committed below this offset.
 */
import type { BrokerConnection } from "@samsa/client/connections";
import { errorCode } from "@samsa/protocol";
import { describeQuorumRequest } from "@samsa/protocol/messages/describe-quorum-request";
import { describeQuorumResponse } from "@samsa/protocol/messages/describe-quorum-response";

const api = { request: describeQuorumRequest, response: describeQuorumResponse };
export const metadataQuorumRequest = {
  topics: [{ topicName: "__cluster_metadata", partitions: [{ partitionIndex: 0 }] }],
};

/** The offset after the last committed record; undefined if the node no longer leads. Rejects with KafkaError. */
export async function requestQuorumHighWatermark(connection: BrokerConnection): Promise<number | undefined> {
  const { topics } = await connection.call(api, () => metadataQuorumRequest);
  const partition = topics[0]?.partitions[0];
  if (partition?.errorCode !== errorCode.NONE || typeof partition.highWatermark !== "number") return undefined;
  return partition.highWatermark;
}
