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

export interface TxnOffsetCommitRequest {
  transactionalId: string;
  groupId: string;
  producerId: Int64;
  producerEpoch: number;
  /** From version 3 on. */
  generationIdOrMemberEpoch: number;
  /** From version 3 on. */
  memberId: string;
  /** From version 3 on. */
  groupInstanceId: string | null;
  topics: TxnOffsetCommitRequestTopic[];
}

export interface TxnOffsetCommitRequestTopic {
  /** Up to version 5. */
  name: string;
  /** From version 6 on. */
  topicId: string;
  partitions: TxnOffsetCommitRequestPartition[];
}

export interface TxnOffsetCommitRequestPartition {
  partitionIndex: number;
  committedOffset: Int64;
  /** From version 2 on. */
  committedLeaderEpoch: number;
  committedMetadata: string | null;
}

export const txnOffsetCommitRequest: MessageCodec<TxnOffsetCommitRequest> = messageCodec({
  name: "TxnOffsetCommitRequest",
  apiKey: 28,
  type: "request",
  lowestVersion: 0,
  highestVersion: 6,
  flexibleFrom: 3,
  read: readTxnOffsetCommitRequest,
  write: writeTxnOffsetCommitRequest,
});

function readTxnOffsetCommitRequest(reader: Reader, version: number): TxnOffsetCommitRequest {
  const transactionalId = version >= 3 ? reader.compactString("transactionalId") : reader.string("transactionalId");
  const groupId = version >= 3 ? reader.compactString("groupId") : reader.string("groupId");
  const producerId = reader.int64("producerId");
  const producerEpoch = reader.int16("producerEpoch");
  const generationIdOrMemberEpoch = version >= 3 ? reader.int32("generationIdOrMemberEpoch") : -1;
  const memberId = version >= 3 ? reader.compactString("memberId") : "";
  const groupInstanceId = version >= 3 ? reader.compactNullableString("groupInstanceId") : null;
  const topicsLength =
    version >= 6 ? reader.compactArrayLength(18, "topics")
    : version >= 3 ? reader.compactArrayLength(3, "topics")
    : reader.arrayLength(6, "topics");
  const topics = readElements(reader, version, topicsLength, readTxnOffsetCommitRequestTopic, "topics");
  if (version >= 3) reader.skipTaggedFields();
  return {
    transactionalId,
    groupId,
    producerId,
    producerEpoch,
    generationIdOrMemberEpoch,
    memberId,
    groupInstanceId,
    topics,
  };
}

function readTxnOffsetCommitRequestTopic(reader: Reader, version: number): TxnOffsetCommitRequestTopic {
  const name = version >= 6 ? "" : version >= 3 ? reader.compactString("name") : reader.string("name");
  const topicId = version >= 6 ? reader.uuid("topicId") : zeroUuid;
  const partitionsLength =
    version >= 3 ? reader.compactArrayLength(18, "partitions")
    : version >= 2 ? reader.arrayLength(18, "partitions")
    : reader.arrayLength(14, "partitions");
  const partitions = readElements(reader, version, partitionsLength, readTxnOffsetCommitRequestPartition, "partitions");
  if (version >= 3) reader.skipTaggedFields();
  return {
    name,
    topicId,
    partitions,
  };
}

function readTxnOffsetCommitRequestPartition(reader: Reader, version: number): TxnOffsetCommitRequestPartition {
  const partitionIndex = reader.int32("partitionIndex");
  const committedOffset = reader.int64("committedOffset");
  const committedLeaderEpoch = version >= 2 ? reader.int32("committedLeaderEpoch") : -1;
  const committedMetadata =
    version >= 3 ? reader.compactNullableString("committedMetadata")
    : reader.nullableString("committedMetadata");
  if (version >= 3) reader.skipTaggedFields();
  return {
    partitionIndex,
    committedOffset,
    committedLeaderEpoch,
    committedMetadata,
  };
}

function writeTxnOffsetCommitRequest(
  writer: Writer,
  version: number,
  message: Encodable<TxnOffsetCommitRequest>,
): void {
  const transactionalId = message.transactionalId ?? "";
  if (version >= 3) writer.compactString(transactionalId, "transactionalId");
  else writer.string(transactionalId, "transactionalId");
  const groupId = message.groupId ?? "";
  if (version >= 3) writer.compactString(groupId, "groupId");
  else writer.string(groupId, "groupId");
  const producerId = message.producerId ?? 0;
  writer.int64(producerId, "producerId");
  const producerEpoch = message.producerEpoch ?? 0;
  writer.int16(producerEpoch, "producerEpoch");
  const generationIdOrMemberEpoch = message.generationIdOrMemberEpoch ?? -1;
  if (version >= 3) writer.int32(generationIdOrMemberEpoch, "generationIdOrMemberEpoch");
  else if (generationIdOrMemberEpoch !== -1) throw fieldNotInVersionError("generationIdOrMemberEpoch", version);
  const memberId = message.memberId ?? "";
  if (version >= 3) writer.compactString(memberId, "memberId");
  else if (memberId !== "") throw fieldNotInVersionError("memberId", version);
  const groupInstanceId = message.groupInstanceId ?? null;
  if (version >= 3) writer.compactNullableString(groupInstanceId, "groupInstanceId");
  else if (groupInstanceId !== null) throw fieldNotInVersionError("groupInstanceId", version);
  const topics = message.topics ?? [];
  if (version >= 3) {
    writer.compactArrayLength(topics.length);
    writeElements(writer, version, topics, writeTxnOffsetCommitRequestTopic, "topics");
  } else {
    writer.arrayLength(topics.length);
    writeElements(writer, version, topics, writeTxnOffsetCommitRequestTopic, "topics");
  }
  if (version >= 3) writer.uvarint(0);
}

function writeTxnOffsetCommitRequestTopic(
  writer: Writer,
  version: number,
  message: Encodable<TxnOffsetCommitRequestTopic>,
): void {
  const name = message.name ?? "";
  if ((version >= 3 && version <= 5)) {
    writer.compactString(name, "name");
  } else if (version <= 2) {
    writer.string(name, "name");
  }
  const topicId = message.topicId ?? zeroUuid;
  if (version >= 6) writer.uuid(topicId, "topicId");
  const partitions = message.partitions ?? [];
  if (version >= 3) {
    writer.compactArrayLength(partitions.length);
    writeElements(writer, version, partitions, writeTxnOffsetCommitRequestPartition, "partitions");
  } else {
    writer.arrayLength(partitions.length);
    writeElements(writer, version, partitions, writeTxnOffsetCommitRequestPartition, "partitions");
  }
  if (version >= 3) writer.uvarint(0);
}

function writeTxnOffsetCommitRequestPartition(
  writer: Writer,
  version: number,
  message: Encodable<TxnOffsetCommitRequestPartition>,
): void {
  const partitionIndex = message.partitionIndex ?? 0;
  writer.int32(partitionIndex, "partitionIndex");
  const committedOffset = message.committedOffset ?? 0;
  writer.int64(committedOffset, "committedOffset");
  const committedLeaderEpoch = message.committedLeaderEpoch ?? -1;
  if (version >= 2) writer.int32(committedLeaderEpoch, "committedLeaderEpoch");
  const committedMetadata = message.committedMetadata === undefined ? "" : message.committedMetadata;
  if (version >= 3) writer.compactNullableString(committedMetadata, "committedMetadata");
  else writer.nullableString(committedMetadata, "committedMetadata");
  if (version >= 3) writer.uvarint(0);
}
