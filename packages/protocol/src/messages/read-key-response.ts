// Generated from facts/own-rpc.jsonl by packages/protocol/generator; do not edit.
import type { MessageCodec } from "../codec.ts";
import type { Encodable } from "../encodable.ts";
import type { Int64 } from "../int64.ts";
import type { Reader } from "../reader.ts";
import type { Writer } from "../writer.ts";
import { messageCodec } from "../codec.ts";
import { readElements, writeElements } from "../structs.ts";
import { zeroUuid } from "../uuid.ts";

const emptyBuffer = Buffer.alloc(0);

export interface ReadKeyResponse {
  throttleTimeMs: number;
  /** Changes if the topic is deleted and created again. Zero if the topic is unknown. */
  topicId: string;
  /** Whether every record of the key is in the partition that murmur2 chooses among `partitionCount`. */
  isStrict: boolean;
  partitionCount: number;
  /** In the order of the request. */
  partitions: ReadKeyResponsePartitionResult[];
}

export interface ReadKeyResponsePartitionResult {
  partition: number;
  /** As in Fetch. OFFSET_NOT_AVAILABLE is retriable: the high watermark is not up to date yet. */
  errorCode: number;
  errorMessage: string | null;
  logStartOffset: Int64;
  /** The end of the range: the high watermark, or `toOffset` if that is lower. */
  endOffset: Int64;
  /** The `fromOffset` that continues the search without a gap; with `newestFirst`, the `toOffset`. */
  nextOffset: Int64;
  /** Whether the whole range was searched. Otherwise ask again, even if there are no records. */
  isComplete: boolean;
  /** Whether the search stopped at a record of this key whose transaction is still open. */
  isBlocked: boolean;
  /** In the order of the search. */
  records: ReadKeyResponseKeyRecord[];
}

export interface ReadKeyResponseKeyRecord {
  offset: Int64;
  timestamp: Int64;
  isLogAppendTime: boolean;
  leaderEpoch: number;
  value: Buffer | null;
  headers: ReadKeyResponseKeyRecordHeader[];
}

export interface ReadKeyResponseKeyRecordHeader {
  key: Buffer;
  value: Buffer | null;
}

export const readKeyResponse: MessageCodec<ReadKeyResponse> = messageCodec({
  name: "ReadKeyResponse",
  apiKey: 1040,
  type: "response",
  lowestVersion: 0,
  highestVersion: 0,
  flexibleFrom: 0,
  read: readReadKeyResponse,
  write: writeReadKeyResponse,
});

function readReadKeyResponse(reader: Reader, version: number): ReadKeyResponse {
  const throttleTimeMs = reader.int32("throttleTimeMs");
  const topicId = reader.uuid("topicId");
  const isStrict = reader.bool("isStrict");
  const partitionCount = reader.int32("partitionCount");
  const partitionsLength = reader.compactArrayLength(35, "partitions");
  const partitions = readElements(reader, version, partitionsLength, readPartitionResult, "partitions");
  reader.skipTaggedFields();
  return {
    throttleTimeMs,
    topicId,
    isStrict,
    partitionCount,
    partitions,
  };
}

function readPartitionResult(reader: Reader, version: number): ReadKeyResponsePartitionResult {
  const partition = reader.int32("partition");
  const errorCode = reader.int16("errorCode");
  const errorMessage = reader.compactNullableString("errorMessage");
  const logStartOffset = reader.int64("logStartOffset");
  const endOffset = reader.int64("endOffset");
  const nextOffset = reader.int64("nextOffset");
  const isComplete = reader.bool("isComplete");
  const isBlocked = reader.bool("isBlocked");
  const recordsLength = reader.compactArrayLength(24, "records");
  const records = readElements(reader, version, recordsLength, readKeyRecord, "records");
  reader.skipTaggedFields();
  return {
    partition,
    errorCode,
    errorMessage,
    logStartOffset,
    endOffset,
    nextOffset,
    isComplete,
    isBlocked,
    records,
  };
}

function readKeyRecord(reader: Reader, version: number): ReadKeyResponseKeyRecord {
  const offset = reader.int64("offset");
  const timestamp = reader.int64("timestamp");
  const isLogAppendTime = reader.bool("isLogAppendTime");
  const leaderEpoch = reader.int32("leaderEpoch");
  const value = reader.compactNullableBytes("value");
  const headersLength = reader.compactArrayLength(3, "headers");
  const headers = readElements(reader, version, headersLength, readKeyRecordHeader, "headers");
  reader.skipTaggedFields();
  return {
    offset,
    timestamp,
    isLogAppendTime,
    leaderEpoch,
    value,
    headers,
  };
}

function readKeyRecordHeader(reader: Reader, _version: number): ReadKeyResponseKeyRecordHeader {
  const key = reader.compactBytes("key");
  const value = reader.compactNullableBytes("value");
  reader.skipTaggedFields();
  return {
    key,
    value,
  };
}

function writeReadKeyResponse(writer: Writer, version: number, message: Encodable<ReadKeyResponse>): void {
  const throttleTimeMs = message.throttleTimeMs ?? 0;
  writer.int32(throttleTimeMs, "throttleTimeMs");
  const topicId = message.topicId ?? zeroUuid;
  writer.uuid(topicId, "topicId");
  const isStrict = message.isStrict ?? false;
  writer.bool(isStrict);
  const partitionCount = message.partitionCount ?? 0;
  writer.int32(partitionCount, "partitionCount");
  const partitions = message.partitions ?? [];
  writer.compactArrayLength(partitions.length);
  writeElements(writer, version, partitions, writePartitionResult, "partitions");
  writer.uvarint(0);
}

function writePartitionResult(
  writer: Writer,
  version: number,
  message: Encodable<ReadKeyResponsePartitionResult>,
): void {
  const partition = message.partition ?? 0;
  writer.int32(partition, "partition");
  const errorCode = message.errorCode ?? 0;
  writer.int16(errorCode, "errorCode");
  const errorMessage = message.errorMessage ?? null;
  writer.compactNullableString(errorMessage, "errorMessage");
  const logStartOffset = message.logStartOffset ?? -1;
  writer.int64(logStartOffset, "logStartOffset");
  const endOffset = message.endOffset ?? -1;
  writer.int64(endOffset, "endOffset");
  const nextOffset = message.nextOffset ?? -1;
  writer.int64(nextOffset, "nextOffset");
  const isComplete = message.isComplete ?? false;
  writer.bool(isComplete);
  const isBlocked = message.isBlocked ?? false;
  writer.bool(isBlocked);
  const records = message.records ?? [];
  writer.compactArrayLength(records.length);
  writeElements(writer, version, records, writeKeyRecord, "records");
  writer.uvarint(0);
}

function writeKeyRecord(writer: Writer, version: number, message: Encodable<ReadKeyResponseKeyRecord>): void {
  const offset = message.offset ?? 0;
  writer.int64(offset, "offset");
  const timestamp = message.timestamp ?? 0;
  writer.int64(timestamp, "timestamp");
  const isLogAppendTime = message.isLogAppendTime ?? false;
  writer.bool(isLogAppendTime);
  const leaderEpoch = message.leaderEpoch ?? 0;
  writer.int32(leaderEpoch, "leaderEpoch");
  const value = message.value ?? null;
  writer.compactNullableBytes(value, "value");
  const headers = message.headers ?? [];
  writer.compactArrayLength(headers.length);
  writeElements(writer, version, headers, writeKeyRecordHeader, "headers");
  writer.uvarint(0);
}

function writeKeyRecordHeader(
  writer: Writer,
  _version: number,
  message: Encodable<ReadKeyResponseKeyRecordHeader>,
): void {
  const key = message.key ?? emptyBuffer;
  writer.compactBytes(key, "key");
  const value = message.value ?? null;
  writer.compactNullableBytes(value, "value");
  writer.uvarint(0);
}
