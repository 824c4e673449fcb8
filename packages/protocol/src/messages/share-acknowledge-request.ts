// Generated from facts/rpc.jsonl by packages/protocol/generator; do not edit.
import type { MessageCodec } from "../codec.ts";
import type { Encodable } from "../encodable.ts";
import type { Int64 } from "../int64.ts";
import type { Reader } from "../reader.ts";
import type { Writer } from "../writer.ts";
import { messageCodec } from "../codec.ts";
import { fieldNotInVersionError } from "../protocol-error.ts";
import { readElements, writeElements } from "../structs.ts";
import { zeroUuid } from "../uuid.ts";

export interface ShareAcknowledgeRequest {
  groupId: string | null;
  memberId: string | null;
  shareSessionEpoch: number;
  /** From version 2 on. */
  isRenewAck: boolean;
  topics: ShareAcknowledgeRequestAcknowledgeTopic[];
}

export interface ShareAcknowledgeRequestAcknowledgeTopic {
  topicId: string;
  partitions: ShareAcknowledgeRequestAcknowledgePartition[];
}

export interface ShareAcknowledgeRequestAcknowledgePartition {
  partitionIndex: number;
  acknowledgementBatches: ShareAcknowledgeRequestAcknowledgementBatch[];
}

export interface ShareAcknowledgeRequestAcknowledgementBatch {
  firstOffset: Int64;
  lastOffset: Int64;
  acknowledgeTypes: number[];
}

export const shareAcknowledgeRequest: MessageCodec<ShareAcknowledgeRequest> = messageCodec({
  name: "ShareAcknowledgeRequest",
  apiKey: 79,
  type: "request",
  lowestVersion: 1,
  highestVersion: 2,
  flexibleFrom: 0,
  read: readShareAcknowledgeRequest,
  write: writeShareAcknowledgeRequest,
});

function readShareAcknowledgeRequest(reader: Reader, version: number): ShareAcknowledgeRequest {
  const groupId = reader.compactNullableString("groupId");
  const memberId = reader.compactNullableString("memberId");
  const shareSessionEpoch = reader.int32("shareSessionEpoch");
  const isRenewAck = version >= 2 ? reader.bool("isRenewAck") : false;
  const topicsLength = reader.compactArrayLength(18, "topics");
  const topics = readElements(reader, version, topicsLength, readAcknowledgeTopic, "topics");
  reader.skipTaggedFields();
  return {
    groupId,
    memberId,
    shareSessionEpoch,
    isRenewAck,
    topics,
  };
}

function readAcknowledgeTopic(reader: Reader, version: number): ShareAcknowledgeRequestAcknowledgeTopic {
  const topicId = reader.uuid("topicId");
  const partitionsLength = reader.compactArrayLength(6, "partitions");
  const partitions = readElements(reader, version, partitionsLength, readAcknowledgePartition, "partitions");
  reader.skipTaggedFields();
  return {
    topicId,
    partitions,
  };
}

function readAcknowledgePartition(reader: Reader, version: number): ShareAcknowledgeRequestAcknowledgePartition {
  const partitionIndex = reader.int32("partitionIndex");
  const acknowledgementBatchesLength = reader.compactArrayLength(18, "acknowledgementBatches");
  const acknowledgementBatches = readElements(reader, version, acknowledgementBatchesLength, readAcknowledgementBatch, "acknowledgementBatches");
  reader.skipTaggedFields();
  return {
    partitionIndex,
    acknowledgementBatches,
  };
}

function readAcknowledgementBatch(reader: Reader, _version: number): ShareAcknowledgeRequestAcknowledgementBatch {
  const firstOffset = reader.int64("firstOffset");
  const lastOffset = reader.int64("lastOffset");
  const acknowledgeTypesLength = reader.compactArrayLength(1, "acknowledgeTypes");
  const acknowledgeTypes = reader.int8Elements(acknowledgeTypesLength);
  reader.skipTaggedFields();
  return {
    firstOffset,
    lastOffset,
    acknowledgeTypes,
  };
}

function writeShareAcknowledgeRequest(
  writer: Writer,
  version: number,
  message: Encodable<ShareAcknowledgeRequest>,
): void {
  const groupId = message.groupId ?? null;
  writer.compactNullableString(groupId, "groupId");
  const memberId = message.memberId === undefined ? "" : message.memberId;
  writer.compactNullableString(memberId, "memberId");
  const shareSessionEpoch = message.shareSessionEpoch ?? 0;
  writer.int32(shareSessionEpoch, "shareSessionEpoch");
  const isRenewAck = message.isRenewAck ?? false;
  if (version >= 2) writer.bool(isRenewAck);
  else if (isRenewAck) throw fieldNotInVersionError("isRenewAck", version);
  const topics = message.topics ?? [];
  writer.compactArrayLength(topics.length);
  writeElements(writer, version, topics, writeAcknowledgeTopic, "topics");
  writer.uvarint(0);
}

function writeAcknowledgeTopic(
  writer: Writer,
  version: number,
  message: Encodable<ShareAcknowledgeRequestAcknowledgeTopic>,
): void {
  const topicId = message.topicId ?? zeroUuid;
  writer.uuid(topicId, "topicId");
  const partitions = message.partitions ?? [];
  writer.compactArrayLength(partitions.length);
  writeElements(writer, version, partitions, writeAcknowledgePartition, "partitions");
  writer.uvarint(0);
}

function writeAcknowledgePartition(
  writer: Writer,
  version: number,
  message: Encodable<ShareAcknowledgeRequestAcknowledgePartition>,
): void {
  const partitionIndex = message.partitionIndex ?? 0;
  writer.int32(partitionIndex, "partitionIndex");
  const acknowledgementBatches = message.acknowledgementBatches ?? [];
  writer.compactArrayLength(acknowledgementBatches.length);
  writeElements(writer, version, acknowledgementBatches, writeAcknowledgementBatch, "acknowledgementBatches");
  writer.uvarint(0);
}

function writeAcknowledgementBatch(
  writer: Writer,
  _version: number,
  message: Encodable<ShareAcknowledgeRequestAcknowledgementBatch>,
): void {
  const firstOffset = message.firstOffset ?? 0;
  writer.int64(firstOffset, "firstOffset");
  const lastOffset = message.lastOffset ?? 0;
  writer.int64(lastOffset, "lastOffset");
  const acknowledgeTypes = message.acknowledgeTypes ?? [];
  writer.compactArrayLength(acknowledgeTypes.length);
  writer.int8Elements(acknowledgeTypes, "acknowledgeTypes");
  writer.uvarint(0);
}
