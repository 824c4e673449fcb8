// Generated from facts/own-rpc.jsonl by packages/protocol/generator; do not edit.
import type { MessageCodec } from "../codec.ts";
import type { Encodable } from "../encodable.ts";
import type { Reader } from "../reader.ts";
import type { Writer } from "../writer.ts";
import { messageCodec } from "../codec.ts";
import { zeroUuid } from "../uuid.ts";

export interface HoldForBackupRequest {
  backupId: string;
  topics: string[] | null;
  pauseCommits: boolean;
}

export const holdForBackupRequest: MessageCodec<HoldForBackupRequest> = messageCodec({
  name: "HoldForBackupRequest",
  apiKey: 1011,
  type: "request",
  lowestVersion: 0,
  highestVersion: 0,
  flexibleFrom: 0,
  read: readHoldForBackupRequest,
  write: writeHoldForBackupRequest,
});

function readHoldForBackupRequest(reader: Reader, _version: number): HoldForBackupRequest {
  const backupId = reader.uuid("backupId");
  const topicsLength = reader.compactNullableArrayLength(1, "topics");
  const topics = topicsLength < 0 ? null : reader.compactStringElements(topicsLength, "topics");
  const pauseCommits = reader.bool("pauseCommits");
  reader.skipTaggedFields();
  return {
    backupId,
    topics,
    pauseCommits,
  };
}

function writeHoldForBackupRequest(writer: Writer, _version: number, message: Encodable<HoldForBackupRequest>): void {
  const backupId = message.backupId ?? zeroUuid;
  writer.uuid(backupId, "backupId");
  const topics = message.topics === undefined ? [] : message.topics;
  if (topics === null) writer.compactArrayLength(-1);
  else {
    writer.compactArrayLength(topics.length);
    writer.compactStringElements(topics, "topics");
  }
  const pauseCommits = message.pauseCommits ?? false;
  writer.bool(pauseCommits);
  writer.uvarint(0);
}
