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

export interface OffsetFetchResponse {
  /** From version 3 on. */
  throttleTimeMs: number;
  /** Up to version 7. */
  topics: OffsetFetchResponseTopic[];
  /** Versions 2 to 7. */
  errorCode: number;
  /** From version 8 on. */
  groups: OffsetFetchResponseGroup[];
}

export interface OffsetFetchResponseGroup {
  /** From version 8 on. */
  groupId: string;
  /** From version 8 on. */
  topics: OffsetFetchResponseTopics[];
  /** From version 8 on. */
  errorCode: number;
}

export interface OffsetFetchResponseTopics {
  /** Versions 8 to 9. */
  name: string;
  /** From version 10 on. */
  topicId: string;
  /** From version 8 on. */
  partitions: OffsetFetchResponsePartitions[];
}

export interface OffsetFetchResponsePartitions {
  /** From version 8 on. */
  partitionIndex: number;
  /** From version 8 on. */
  committedOffset: Int64;
  /** From version 8 on. */
  committedLeaderEpoch: number;
  /** From version 8 on. */
  metadata: string | null;
  /** From version 8 on. */
  errorCode: number;
}

export interface OffsetFetchResponseTopic {
  /** Up to version 7. */
  name: string;
  /** Up to version 7. */
  partitions: OffsetFetchResponsePartition[];
}

export interface OffsetFetchResponsePartition {
  /** Up to version 7. */
  partitionIndex: number;
  /** Up to version 7. */
  committedOffset: Int64;
  /** Versions 5 to 7. */
  committedLeaderEpoch: number;
  /** Up to version 7. */
  metadata: string | null;
  /** Up to version 7. */
  errorCode: number;
}

export const offsetFetchResponse: MessageCodec<OffsetFetchResponse> = messageCodec({
  name: "OffsetFetchResponse",
  apiKey: 9,
  type: "response",
  lowestVersion: 1,
  highestVersion: 10,
  flexibleFrom: 6,
  read: readOffsetFetchResponse,
  write: writeOffsetFetchResponse,
});

function readOffsetFetchResponse(reader: Reader, version: number): OffsetFetchResponse {
  const throttleTimeMs = version >= 3 ? reader.int32("throttleTimeMs") : 0;
  const topicsLength =
    version >= 8 ? 0
    : version >= 6 ? reader.compactArrayLength(3, "topics")
    : reader.arrayLength(6, "topics");
  const topics = readElements(reader, version, topicsLength, readOffsetFetchResponseTopic, "topics");
  const errorCode = version >= 8 ? 0 : version >= 2 ? reader.int16("errorCode") : 0;
  const groupsLength = version >= 8 ? reader.compactArrayLength(5, "groups") : 0;
  const groups = readElements(reader, version, groupsLength, readOffsetFetchResponseGroup, "groups");
  if (version >= 6) reader.skipTaggedFields();
  return {
    throttleTimeMs,
    topics,
    errorCode,
    groups,
  };
}

function readOffsetFetchResponseTopic(reader: Reader, version: number): OffsetFetchResponseTopic {
  const name = version >= 6 ? reader.compactString("name") : reader.string("name");
  const partitionsLength =
    version >= 6 ? reader.compactArrayLength(20, "partitions")
    : version >= 5 ? reader.arrayLength(20, "partitions")
    : reader.arrayLength(16, "partitions");
  const partitions = readElements(reader, version, partitionsLength, readOffsetFetchResponsePartition, "partitions");
  if (version >= 6) reader.skipTaggedFields();
  return {
    name,
    partitions,
  };
}

function readOffsetFetchResponsePartition(reader: Reader, version: number): OffsetFetchResponsePartition {
  const partitionIndex = reader.int32("partitionIndex");
  const committedOffset = reader.int64("committedOffset");
  const committedLeaderEpoch = version >= 5 ? reader.int32("committedLeaderEpoch") : -1;
  const metadata = version >= 6 ? reader.compactNullableString("metadata") : reader.nullableString("metadata");
  const errorCode = reader.int16("errorCode");
  if (version >= 6) reader.skipTaggedFields();
  return {
    partitionIndex,
    committedOffset,
    committedLeaderEpoch,
    metadata,
    errorCode,
  };
}

function readOffsetFetchResponseGroup(reader: Reader, version: number): OffsetFetchResponseGroup {
  const groupId = reader.compactString("groupId");
  const topicsLength = version >= 10 ? reader.compactArrayLength(18, "topics") : reader.compactArrayLength(3, "topics");
  const topics = readElements(reader, version, topicsLength, readOffsetFetchResponseTopics, "topics");
  const errorCode = reader.int16("errorCode");
  reader.skipTaggedFields();
  return {
    groupId,
    topics,
    errorCode,
  };
}

function readOffsetFetchResponseTopics(reader: Reader, version: number): OffsetFetchResponseTopics {
  const name = version >= 10 ? "" : reader.compactString("name");
  const topicId = version >= 10 ? reader.uuid("topicId") : zeroUuid;
  const partitionsLength = reader.compactArrayLength(20, "partitions");
  const partitions = readElements(reader, version, partitionsLength, readOffsetFetchResponsePartitions, "partitions");
  reader.skipTaggedFields();
  return {
    name,
    topicId,
    partitions,
  };
}

function readOffsetFetchResponsePartitions(reader: Reader, _version: number): OffsetFetchResponsePartitions {
  const partitionIndex = reader.int32("partitionIndex");
  const committedOffset = reader.int64("committedOffset");
  const committedLeaderEpoch = reader.int32("committedLeaderEpoch");
  const metadata = reader.compactNullableString("metadata");
  const errorCode = reader.int16("errorCode");
  reader.skipTaggedFields();
  return {
    partitionIndex,
    committedOffset,
    committedLeaderEpoch,
    metadata,
    errorCode,
  };
}

function writeOffsetFetchResponse(writer: Writer, version: number, message: Encodable<OffsetFetchResponse>): void {
  const throttleTimeMs = message.throttleTimeMs ?? 0;
  if (version >= 3) writer.int32(throttleTimeMs, "throttleTimeMs");
  const topics = message.topics ?? [];
  if (version >= 8) {
    if (topics.length !== 0) throw fieldNotInVersionError("topics", version);
  } else if ((version >= 6 && version <= 7)) {
    writer.compactArrayLength(topics.length);
    writeElements(writer, version, topics, writeOffsetFetchResponseTopic, "topics");
  } else {
    writer.arrayLength(topics.length);
    writeElements(writer, version, topics, writeOffsetFetchResponseTopic, "topics");
  }
  const errorCode = message.errorCode ?? 0;
  if ((version >= 2 && version <= 7)) writer.int16(errorCode, "errorCode");
  const groups = message.groups ?? [];
  if (version >= 8) {
    writer.compactArrayLength(groups.length);
    writeElements(writer, version, groups, writeOffsetFetchResponseGroup, "groups");
  } else {
    if (groups.length !== 0) throw fieldNotInVersionError("groups", version);
  }
  if (version >= 6) writer.uvarint(0);
}

function writeOffsetFetchResponseTopic(
  writer: Writer,
  version: number,
  message: Encodable<OffsetFetchResponseTopic>,
): void {
  const name = message.name ?? "";
  if (version >= 6) writer.compactString(name, "name");
  else writer.string(name, "name");
  const partitions = message.partitions ?? [];
  if (version >= 6) {
    writer.compactArrayLength(partitions.length);
    writeElements(writer, version, partitions, writeOffsetFetchResponsePartition, "partitions");
  } else {
    writer.arrayLength(partitions.length);
    writeElements(writer, version, partitions, writeOffsetFetchResponsePartition, "partitions");
  }
  if (version >= 6) writer.uvarint(0);
}

function writeOffsetFetchResponsePartition(
  writer: Writer,
  version: number,
  message: Encodable<OffsetFetchResponsePartition>,
): void {
  const partitionIndex = message.partitionIndex ?? 0;
  writer.int32(partitionIndex, "partitionIndex");
  const committedOffset = message.committedOffset ?? 0;
  writer.int64(committedOffset, "committedOffset");
  const committedLeaderEpoch = message.committedLeaderEpoch ?? -1;
  if (version >= 5) writer.int32(committedLeaderEpoch, "committedLeaderEpoch");
  const metadata = message.metadata === undefined ? "" : message.metadata;
  if (version >= 6) writer.compactNullableString(metadata, "metadata");
  else writer.nullableString(metadata, "metadata");
  const errorCode = message.errorCode ?? 0;
  writer.int16(errorCode, "errorCode");
  if (version >= 6) writer.uvarint(0);
}

function writeOffsetFetchResponseGroup(
  writer: Writer,
  version: number,
  message: Encodable<OffsetFetchResponseGroup>,
): void {
  const groupId = message.groupId ?? "";
  writer.compactString(groupId, "groupId");
  const topics = message.topics ?? [];
  writer.compactArrayLength(topics.length);
  writeElements(writer, version, topics, writeOffsetFetchResponseTopics, "topics");
  const errorCode = message.errorCode ?? 0;
  writer.int16(errorCode, "errorCode");
  writer.uvarint(0);
}

function writeOffsetFetchResponseTopics(
  writer: Writer,
  version: number,
  message: Encodable<OffsetFetchResponseTopics>,
): void {
  const name = message.name ?? "";
  if (version <= 9) writer.compactString(name, "name");
  const topicId = message.topicId ?? zeroUuid;
  if (version >= 10) writer.uuid(topicId, "topicId");
  const partitions = message.partitions ?? [];
  writer.compactArrayLength(partitions.length);
  writeElements(writer, version, partitions, writeOffsetFetchResponsePartitions, "partitions");
  writer.uvarint(0);
}

function writeOffsetFetchResponsePartitions(
  writer: Writer,
  _version: number,
  message: Encodable<OffsetFetchResponsePartitions>,
): void {
  const partitionIndex = message.partitionIndex ?? 0;
  writer.int32(partitionIndex, "partitionIndex");
  const committedOffset = message.committedOffset ?? 0;
  writer.int64(committedOffset, "committedOffset");
  const committedLeaderEpoch = message.committedLeaderEpoch ?? -1;
  writer.int32(committedLeaderEpoch, "committedLeaderEpoch");
  const metadata = message.metadata === undefined ? "" : message.metadata;
  writer.compactNullableString(metadata, "metadata");
  const errorCode = message.errorCode ?? 0;
  writer.int16(errorCode, "errorCode");
  writer.uvarint(0);
}
