// Generated from facts/own-rpc.jsonl by packages/protocol/generator; do not edit.
import type { MessageCodec } from "../codec.ts";
import type { Encodable } from "../encodable.ts";
import type { Int64 } from "../int64.ts";
import type { Reader } from "../reader.ts";
import type { Writer } from "../writer.ts";
import { messageCodec } from "../codec.ts";
import { readElements, writeElements } from "../structs.ts";

export interface AppendToKeysRequest {
  /** The topic must have a key index (`samsa.key.index`). */
  topic: string;
  /** How long the leader may wait for replicas, and for an open transaction on a key. */
  timeoutMs: number;
  /** Each succeeds or fails separately, with `acks=all`. Those of one key are decided in this order. */
  appends: AppendToKeysRequestKeyAppend[];
}

export interface AppendToKeysRequestKeyAppend {
  partition: number;
  /** The offset of the key's last record in the partition, or -1 if the key must have no record. */
  expectedOffset: Int64;
  /** One uncompressed batch without a producer id. All of its records have the same key. */
  records: Buffer | null;
}

export const appendToKeysRequest: MessageCodec<AppendToKeysRequest> = messageCodec({
  name: "AppendToKeysRequest",
  apiKey: 1041,
  type: "request",
  lowestVersion: 0,
  highestVersion: 0,
  flexibleFrom: 0,
  read: readAppendToKeysRequest,
  write: writeAppendToKeysRequest,
});

function readAppendToKeysRequest(reader: Reader, version: number): AppendToKeysRequest {
  const topic = reader.compactString("topic");
  const timeoutMs = reader.int32("timeoutMs");
  const appendsLength = reader.compactArrayLength(14, "appends");
  const appends = readElements(reader, version, appendsLength, readKeyAppend, "appends");
  reader.skipTaggedFields();
  return {
    topic,
    timeoutMs,
    appends,
  };
}

function readKeyAppend(reader: Reader, _version: number): AppendToKeysRequestKeyAppend {
  const partition = reader.int32("partition");
  const expectedOffset = reader.int64("expectedOffset");
  const records = reader.compactNullableBytes("records");
  reader.skipTaggedFields();
  return {
    partition,
    expectedOffset,
    records,
  };
}

function writeAppendToKeysRequest(writer: Writer, version: number, message: Encodable<AppendToKeysRequest>): void {
  const topic = message.topic ?? "";
  writer.compactString(topic, "topic");
  const timeoutMs = message.timeoutMs ?? 0;
  writer.int32(timeoutMs, "timeoutMs");
  const appends = message.appends ?? [];
  writer.compactArrayLength(appends.length);
  writeElements(writer, version, appends, writeKeyAppend, "appends");
  writer.uvarint(0);
}

function writeKeyAppend(writer: Writer, _version: number, message: Encodable<AppendToKeysRequestKeyAppend>): void {
  const partition = message.partition ?? 0;
  writer.int32(partition, "partition");
  const expectedOffset = message.expectedOffset ?? -1;
  writer.int64(expectedOffset, "expectedOffset");
  const records = message.records ?? null;
  writer.compactNullableBytes(records, "records");
  writer.uvarint(0);
}
