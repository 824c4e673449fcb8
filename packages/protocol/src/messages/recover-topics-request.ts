// Generated from facts/own-rpc.jsonl by packages/protocol/generator; do not edit.
import type { MessageCodec } from "../codec.ts";
import type { Encodable } from "../encodable.ts";
import type { Reader } from "../reader.ts";
import type { Writer } from "../writer.ts";
import { messageCodec } from "../codec.ts";

export interface RecoverTopicsRequest {
  topics: string[] | null;
  validateOnly: boolean;
  includeSchemas: boolean;
}

export const recoverTopicsRequest: MessageCodec<RecoverTopicsRequest> = messageCodec({
  name: "RecoverTopicsRequest",
  apiKey: 1000,
  type: "request",
  lowestVersion: 0,
  highestVersion: 0,
  flexibleFrom: 0,
  read: readRecoverTopicsRequest,
  write: writeRecoverTopicsRequest,
});

function readRecoverTopicsRequest(reader: Reader, _version: number): RecoverTopicsRequest {
  const topicsLength = reader.compactNullableArrayLength(1, "topics");
  const topics = topicsLength < 0 ? null : reader.compactStringElements(topicsLength, "topics");
  const validateOnly = reader.bool("validateOnly");
  let includeSchemas: boolean = false;
  for (let left = reader.uvarint("tagged fields"); left > 0; left--) {
    const tag = reader.uvarint("tag");
    const end = reader.taggedFieldEnd();
    switch (tag) {
      case 0: {
        includeSchemas = reader.bool("includeSchemas");
        reader.checkTaggedFieldEnd(end, "includeSchemas");
        break;
      }
      default:
        reader.position = end;
    }
  }
  return {
    topics,
    validateOnly,
    includeSchemas,
  };
}

function writeRecoverTopicsRequest(writer: Writer, _version: number, message: Encodable<RecoverTopicsRequest>): void {
  const topics = message.topics === undefined ? [] : message.topics;
  if (topics === null) writer.compactArrayLength(-1);
  else {
    writer.compactArrayLength(topics.length);
    writer.compactStringElements(topics, "topics");
  }
  const validateOnly = message.validateOnly ?? false;
  writer.bool(validateOnly);
  const includeSchemas = message.includeSchemas ?? false;
  const hasIncludeSchemas = includeSchemas;
  writer.uvarint((hasIncludeSchemas ? 1 : 0));
  if (hasIncludeSchemas) {
    writer.uvarint(0);
    writer.uvarint(1);
    writer.bool(includeSchemas);
  }
}
