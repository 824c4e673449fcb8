// Generated from facts/rpc.jsonl by packages/protocol/generator; do not edit.
import type { MessageCodec } from "../codec.ts";
import type { Encodable } from "../encodable.ts";
import type { Reader } from "../reader.ts";
import type { Writer } from "../writer.ts";
import { messageCodec } from "../codec.ts";
import { fieldNotInVersionError } from "../protocol-error.ts";
import { readElements, writeElements } from "../structs.ts";
import { zeroUuid } from "../uuid.ts";

export interface DeleteTopicsRequest {
  /** From version 6 on. */
  topics: DeleteTopicsRequestDeleteTopicState[];
  /** Up to version 5. */
  topicNames: string[];
  timeoutMs: number;
}

export interface DeleteTopicsRequestDeleteTopicState {
  /** From version 6 on. */
  name: string | null;
  /** From version 6 on. */
  topicId: string;
}

export const deleteTopicsRequest: MessageCodec<DeleteTopicsRequest> = messageCodec({
  name: "DeleteTopicsRequest",
  apiKey: 20,
  type: "request",
  lowestVersion: 1,
  highestVersion: 6,
  flexibleFrom: 4,
  read: readDeleteTopicsRequest,
  write: writeDeleteTopicsRequest,
});

function readDeleteTopicsRequest(reader: Reader, version: number): DeleteTopicsRequest {
  const topicsLength = version >= 6 ? reader.compactArrayLength(18, "topics") : 0;
  const topics = readElements(reader, version, topicsLength, readDeleteTopicState, "topics");
  const topicNamesLength =
    version >= 6 ? 0
    : version >= 4 ? reader.compactArrayLength(1, "topicNames")
    : reader.arrayLength(2, "topicNames");
  const topicNames =
    version >= 4 ? reader.compactStringElements(topicNamesLength, "topicNames")
    : reader.stringElements(topicNamesLength, "topicNames");
  const timeoutMs = reader.int32("timeoutMs");
  if (version >= 4) reader.skipTaggedFields();
  return {
    topics,
    topicNames,
    timeoutMs,
  };
}

function readDeleteTopicState(reader: Reader, _version: number): DeleteTopicsRequestDeleteTopicState {
  const name = reader.compactNullableString("name");
  const topicId = reader.uuid("topicId");
  reader.skipTaggedFields();
  return {
    name,
    topicId,
  };
}

function writeDeleteTopicsRequest(writer: Writer, version: number, message: Encodable<DeleteTopicsRequest>): void {
  const topics = message.topics ?? [];
  if (version >= 6) {
    writer.compactArrayLength(topics.length);
    writeElements(writer, version, topics, writeDeleteTopicState, "topics");
  } else {
    if (topics.length !== 0) throw fieldNotInVersionError("topics", version);
  }
  const topicNames = message.topicNames ?? [];
  if ((version >= 4 && version <= 5)) {
    writer.compactArrayLength(topicNames.length);
    writer.compactStringElements(topicNames, "topicNames");
  } else if (version <= 3) {
    writer.arrayLength(topicNames.length);
    writer.stringElements(topicNames, "topicNames");
  }
  const timeoutMs = message.timeoutMs ?? 0;
  writer.int32(timeoutMs, "timeoutMs");
  if (version >= 4) writer.uvarint(0);
}

function writeDeleteTopicState(
  writer: Writer,
  _version: number,
  message: Encodable<DeleteTopicsRequestDeleteTopicState>,
): void {
  const name = message.name ?? null;
  writer.compactNullableString(name, "name");
  const topicId = message.topicId ?? zeroUuid;
  writer.uuid(topicId, "topicId");
  writer.uvarint(0);
}
