// Generated from facts/own-rpc.jsonl by packages/protocol/generator; do not edit.
import type { MessageCodec } from "../codec.ts";
import type { Encodable } from "../encodable.ts";
import type { Int64 } from "../int64.ts";
import type { Reader } from "../reader.ts";
import type { Writer } from "../writer.ts";
import { messageCodec } from "../codec.ts";
import { readElements, writeElements } from "../structs.ts";

export interface FindSlowestGroupsResponse {
  errorCode: number;
  errorMessage: string | null;
  searchedPartitionCount: number;
  offsetsPartitionCount: number;
  groups: FindSlowestGroupsResponseSlowestGroup[];
}

export interface FindSlowestGroupsResponseSlowestGroup {
  topic: string;
  partition: number;
  offset: Int64;
  groupId: string | null;
}

export const findSlowestGroupsResponse: MessageCodec<FindSlowestGroupsResponse> = messageCodec({
  name: "FindSlowestGroupsResponse",
  apiKey: 1030,
  type: "response",
  lowestVersion: 0,
  highestVersion: 0,
  flexibleFrom: 0,
  read: readFindSlowestGroupsResponse,
  write: writeFindSlowestGroupsResponse,
});

function readFindSlowestGroupsResponse(reader: Reader, version: number): FindSlowestGroupsResponse {
  const errorCode = reader.int16("errorCode");
  const errorMessage = reader.compactNullableString("errorMessage");
  const searchedPartitionCount = reader.int32("searchedPartitionCount");
  const offsetsPartitionCount = reader.int32("offsetsPartitionCount");
  const groupsLength = reader.compactArrayLength(15, "groups");
  const groups = readElements(reader, version, groupsLength, readSlowestGroup, "groups");
  reader.skipTaggedFields();
  return {
    errorCode,
    errorMessage,
    searchedPartitionCount,
    offsetsPartitionCount,
    groups,
  };
}

function readSlowestGroup(reader: Reader, _version: number): FindSlowestGroupsResponseSlowestGroup {
  const topic = reader.compactString("topic");
  const partition = reader.int32("partition");
  const offset = reader.int64("offset");
  const groupId = reader.compactNullableString("groupId");
  reader.skipTaggedFields();
  return {
    topic,
    partition,
    offset,
    groupId,
  };
}

function writeFindSlowestGroupsResponse(
  writer: Writer,
  version: number,
  message: Encodable<FindSlowestGroupsResponse>,
): void {
  const errorCode = message.errorCode ?? 0;
  writer.int16(errorCode, "errorCode");
  const errorMessage = message.errorMessage ?? null;
  writer.compactNullableString(errorMessage, "errorMessage");
  const searchedPartitionCount = message.searchedPartitionCount ?? 0;
  writer.int32(searchedPartitionCount, "searchedPartitionCount");
  const offsetsPartitionCount = message.offsetsPartitionCount ?? 0;
  writer.int32(offsetsPartitionCount, "offsetsPartitionCount");
  const groups = message.groups ?? [];
  writer.compactArrayLength(groups.length);
  writeElements(writer, version, groups, writeSlowestGroup, "groups");
  writer.uvarint(0);
}

function writeSlowestGroup(
  writer: Writer,
  _version: number,
  message: Encodable<FindSlowestGroupsResponseSlowestGroup>,
): void {
  const topic = message.topic ?? "";
  writer.compactString(topic, "topic");
  const partition = message.partition ?? 0;
  writer.int32(partition, "partition");
  const offset = message.offset ?? 0;
  writer.int64(offset, "offset");
  const groupId = message.groupId === undefined ? "" : message.groupId;
  writer.compactNullableString(groupId, "groupId");
  writer.uvarint(0);
}
