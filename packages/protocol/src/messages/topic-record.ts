// Generated from facts/metadata-records.jsonl by packages/protocol/generator; do not edit.
import type { MessageCodec } from "../codec.ts";
import type { Encodable } from "../encodable.ts";
import type { Reader } from "../reader.ts";
import type { Writer } from "../writer.ts";
import { messageCodec } from "../codec.ts";
import { zeroUuid } from "../uuid.ts";

export interface TopicRecord {
  name: string;
  topicId: string;
  hasDefaultReplicas: boolean;
}

export const topicRecord: MessageCodec<TopicRecord> = messageCodec({
  name: "TopicRecord",
  apiKey: 2,
  type: "metadata",
  lowestVersion: 0,
  highestVersion: 0,
  flexibleFrom: 0,
  read: readTopicRecord,
  write: writeTopicRecord,
});

function readTopicRecord(reader: Reader, _version: number): TopicRecord {
  const name = reader.compactString("name");
  const topicId = reader.uuid("topicId");
  let hasDefaultReplicas: boolean = false;
  for (let left = reader.uvarint("tagged fields"); left > 0; left--) {
    const tag = reader.uvarint("tag");
    const end = reader.taggedFieldEnd();
    switch (tag) {
      case 9095: {
        hasDefaultReplicas = reader.bool("hasDefaultReplicas");
        reader.checkTaggedFieldEnd(end, "hasDefaultReplicas");
        break;
      }
      default:
        reader.position = end;
    }
  }
  return {
    name,
    topicId,
    hasDefaultReplicas,
  };
}

function writeTopicRecord(writer: Writer, _version: number, message: Encodable<TopicRecord>): void {
  const name = message.name ?? "";
  writer.compactString(name, "name");
  const topicId = message.topicId ?? zeroUuid;
  writer.uuid(topicId, "topicId");
  const hasDefaultReplicas = message.hasDefaultReplicas ?? false;
  const hasHasDefaultReplicas = hasDefaultReplicas;
  writer.uvarint((hasHasDefaultReplicas ? 1 : 0));
  if (hasHasDefaultReplicas) {
    writer.uvarint(9095);
    writer.uvarint(1);
    writer.bool(hasDefaultReplicas);
  }
}
