// Generated from facts/own-rpc.jsonl by packages/protocol/generator; do not edit.
import type { MessageCodec } from "../codec.ts";
import type { Encodable } from "../encodable.ts";
import type { Int64 } from "../int64.ts";
import type { Reader } from "../reader.ts";
import type { Writer } from "../writer.ts";
import { messageCodec } from "../codec.ts";
import { zeroUuid } from "../uuid.ts";

const emptyBuffer = Buffer.alloc(0);

export interface RestoreRecordsRequest {
  topicId: string;
  partitionIndex: number;
  previousEndOffset: Int64;
  logStartOffset: Int64;
  timeoutMs: number;
  batches: Buffer;
}

export const restoreRecordsRequest: MessageCodec<RestoreRecordsRequest> = messageCodec({
  name: "RestoreRecordsRequest",
  apiKey: 1013,
  type: "request",
  lowestVersion: 0,
  highestVersion: 0,
  flexibleFrom: 0,
  read: readRestoreRecordsRequest,
  write: writeRestoreRecordsRequest,
});

function readRestoreRecordsRequest(reader: Reader, _version: number): RestoreRecordsRequest {
  const topicId = reader.uuid("topicId");
  const partitionIndex = reader.int32("partitionIndex");
  const previousEndOffset = reader.int64("previousEndOffset");
  const logStartOffset = reader.int64("logStartOffset");
  const timeoutMs = reader.int32("timeoutMs");
  const batches = reader.compactBytes("batches");
  reader.skipTaggedFields();
  return {
    topicId,
    partitionIndex,
    previousEndOffset,
    logStartOffset,
    timeoutMs,
    batches,
  };
}

function writeRestoreRecordsRequest(writer: Writer, _version: number, message: Encodable<RestoreRecordsRequest>): void {
  const topicId = message.topicId ?? zeroUuid;
  writer.uuid(topicId, "topicId");
  const partitionIndex = message.partitionIndex ?? 0;
  writer.int32(partitionIndex, "partitionIndex");
  const previousEndOffset = message.previousEndOffset ?? 0;
  writer.int64(previousEndOffset, "previousEndOffset");
  const logStartOffset = message.logStartOffset ?? -1;
  writer.int64(logStartOffset, "logStartOffset");
  const timeoutMs = message.timeoutMs ?? 0;
  writer.int32(timeoutMs, "timeoutMs");
  const batches = message.batches ?? emptyBuffer;
  writer.compactBytes(batches, "batches");
  writer.uvarint(0);
}
