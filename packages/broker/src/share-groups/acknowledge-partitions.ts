/** Applies the acknowledgements of a share group's member, each partition individually. */
import { errorCode, type Int64 } from "@samsa/protocol";
import type { ClientConnection } from "../handlers/client-connection.ts";
import type { NodeServices } from "../handlers/node-services.ts";
import type { HostedPartition } from "../partitions/partition.ts";
import { missingPartitionErrorCode } from "../topics/missing-partition.ts";
import type { Acknowledgement } from "./partition-state/share-partition.ts";

interface AcknowledgedBatch {
  readonly firstOffset: Int64;
  readonly lastOffset: Int64;
  readonly acknowledgeTypes: readonly number[];
}

interface AcknowledgedTopic {
  readonly topicId: string;
  readonly partitions: readonly {
    readonly partitionIndex: number;
    readonly acknowledgementBatches: readonly AcknowledgedBatch[];
  }[];
}

export interface ShareAcknowledgeInput {
  readonly groupId: string;
  readonly memberId: string;
  readonly connection: ClientConnection;
  readonly topics: readonly AcknowledgedTopic[];
  /** 3, or 4 if the request may renew locks. */
  readonly highestType: number;
  /** Whether the request declares that it renews locks. */
  readonly isRenewing: boolean;
}

export interface AcknowledgedPartition {
  readonly topicId: string;
  readonly partitionIndex: number;
  readonly error: number;
  /** Undefined if this node does not host it. */
  readonly partition: HostedPartition | undefined;
}

const renewing = 4;

/** Resolves when all accepted acknowledgements are stored. */
export function acknowledgeSharePartitions(
  request: ShareAcknowledgeInput,
  services: NodeServices,
): Promise<AcknowledgedPartition[]> {
  const { groupId, memberId, connection } = request;
  const one = async (
    topicId: string,
    partitionIndex: number,
    batches: readonly AcknowledgedBatch[],
  ): Promise<AcknowledgedPartition> => {
    const { partitions, shareGroups } = services;
    const topic = partitions.visible.topics.topicById(topicId)?.name ?? "";
    const partition = partitions.get(topic, partitionIndex);
    const response = (error: number): AcknowledgedPartition => ({ topicId, partitionIndex, error, partition });
    const acknowledgements = wellFormed(batches, request);
    if (topic === "") return response(errorCode.UNKNOWN_TOPIC_ID);
    if (acknowledgements === undefined) return response(errorCode.INVALID_REQUEST);
    if (!connection.allows("READ", { type: "TOPIC", name: topic }))
      return response(errorCode.TOPIC_AUTHORIZATION_FAILED);
    if (partition === undefined)
      return response(missingPartitionErrorCode(services, { topic, partition: partitionIndex, usesTopicIds: true }));
    const leaderError = partition.checkLeader(-1);
    if (leaderError !== errorCode.NONE) return response(leaderError);
    if (acknowledgements.length === 0) return response(errorCode.NONE);
    const share = shareGroups.find(groupId, partition);
    if (share === undefined) return response(errorCode.UNKNOWN_TOPIC_OR_PARTITION);
    return response(await share.acknowledge(memberId, acknowledgements));
  };
  const acknowledging: Promise<AcknowledgedPartition>[] = [];
  for (const { topicId, partitions } of request.topics)
    for (const { partitionIndex, acknowledgementBatches } of partitions)
      acknowledging.push(one(topicId, partitionIndex, acknowledgementBatches));
  return Promise.all(acknowledging);
}

/** Returns undefined if any batch is malformed: then none is applied. */
function wellFormed(
  batches: readonly AcknowledgedBatch[],
  { highestType, isRenewing }: ShareAcknowledgeInput,
): Acknowledgement[] | undefined {
  const acknowledgements: Acknowledgement[] = [];
  let before = -1;
  for (const { firstOffset, lastOffset, acknowledgeTypes: types } of batches) {
    const [first, last] = [Number(firstOffset), Number(lastOffset)];
    const isCounted = types.length === 1 || types.length === last - first + 1;
    const isKnown = types.every((type) => type >= 0 && type <= highestType && (type !== renewing || isRenewing));
    if (first > last || first <= before || types.length === 0 || !isCounted || !isKnown) return undefined;
    acknowledgements.push({ first, last, types });
    before = last;
  }
  return acknowledgements;
}
