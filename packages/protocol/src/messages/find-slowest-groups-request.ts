// Generated from facts/own-rpc.jsonl by packages/protocol/generator; do not edit.
import type { MessageCodec } from "../codec.ts";
import type { Encodable } from "../encodable.ts";
import type { Reader } from "../reader.ts";
import type { Writer } from "../writer.ts";
import { messageCodec } from "../codec.ts";

export interface FindSlowestGroupsRequest {
  topics: string[];
  ignoredGroupId: string | null;
}

export const findSlowestGroupsRequest: MessageCodec<FindSlowestGroupsRequest> = messageCodec({
  name: "FindSlowestGroupsRequest",
  apiKey: 1030,
  type: "request",
  lowestVersion: 0,
  highestVersion: 0,
  flexibleFrom: 0,
  read: readFindSlowestGroupsRequest,
  write: writeFindSlowestGroupsRequest,
});

function readFindSlowestGroupsRequest(reader: Reader, _version: number): FindSlowestGroupsRequest {
  const topicsLength = reader.compactArrayLength(1, "topics");
  const topics = reader.compactStringElements(topicsLength, "topics");
  const ignoredGroupId = reader.compactNullableString("ignoredGroupId");
  reader.skipTaggedFields();
  return {
    topics,
    ignoredGroupId,
  };
}

function writeFindSlowestGroupsRequest(
  writer: Writer,
  _version: number,
  message: Encodable<FindSlowestGroupsRequest>,
): void {
  const topics = message.topics ?? [];
  writer.compactArrayLength(topics.length);
  writer.compactStringElements(topics, "topics");
  const ignoredGroupId = message.ignoredGroupId ?? null;
  writer.compactNullableString(ignoredGroupId, "ignoredGroupId");
  writer.uvarint(0);
}
