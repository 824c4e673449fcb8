/**
 * OffsetForLeaderEpoch (key 23): where a leader epoch ends in a partition's log, for followers and consumers that check
 * whether their log was truncated (KIP-101, KIP-320). Versions 2 to 4.
 *
 * 3: the replica id of the requester; 4: flexible.
 */
import { errorCode } from "@samsa/protocol";
import {
  type OffsetForLeaderEpochRequest,
  offsetForLeaderEpochRequest,
} from "@samsa/protocol/messages/offset-for-leader-epoch-request";
import { offsetForLeaderEpochResponse } from "@samsa/protocol/messages/offset-for-leader-epoch-response";
import { authorizationErrors, clusterResource } from "../../authorization/authorizer.ts";
import { missingPartitionErrorCode } from "../../topics/missing-partition.ts";
import { defineHandler } from "../handler.ts";
import type { NodeServices } from "../node-services.ts";

type RequestedPartition = OffsetForLeaderEpochRequest["topics"][number]["partitions"][number];

const unknown = -1;

export const offsetForLeaderEpochHandler = defineHandler({
  name: "OFFSET_FOR_LEADER_EPOCH",
  request: offsetForLeaderEpochRequest,
  response: offsetForLeaderEpochResponse,
  versions: { lowest: 2, highest: 4 },
  authorize: "each item",
  handle(exchange, services) {
    const { request, connection } = exchange;
    const isReplica = connection.allows("CLUSTER_ACTION", clusterResource, "choice");
    exchange.respond({
      topics: request.topics.map(({ topic, partitions }) => {
        const isPermitted = isReplica || connection.allows("DESCRIBE", { type: "TOPIC", name: topic });
        const response = (requested: RequestedPartition) =>
          isPermitted
            ? endOffset(services, topic, requested)
            : failed(requested.partition, authorizationErrors.TOPIC.errorCode);
        return { topic, partitions: partitions.map(response) };
      }),
    });
  },
});

function endOffset(services: NodeServices, topic: string, requested: RequestedPartition) {
  const { partition: index, currentLeaderEpoch, leaderEpoch } = requested;
  const partition = services.partitions.get(topic, index);
  const error =
    partition?.checkLeader(currentLeaderEpoch) ??
    missingPartitionErrorCode(services, { topic, partition: index, usesTopicIds: false });
  if (partition === undefined || error !== errorCode.NONE) return failed(index, error);
  const { epoch, endOffset: offset } = partition.log.endOffsetForEpoch(leaderEpoch);
  return { errorCode: errorCode.NONE, partition: index, leaderEpoch: epoch, endOffset: offset };
}

function failed(partition: number, error: number) {
  return { errorCode: error, partition, leaderEpoch: unknown, endOffset: unknown };
}
