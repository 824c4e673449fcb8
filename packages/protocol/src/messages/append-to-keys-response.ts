// Generated from facts/own-rpc.jsonl by packages/protocol/generator; do not edit.
import type { MessageCodec } from "../codec.ts";
import type { Encodable } from "../encodable.ts";
import type { Int64 } from "../int64.ts";
import type { Reader } from "../reader.ts";
import type { Writer } from "../writer.ts";
import { messageCodec } from "../codec.ts";
import { readElements, writeElements } from "../structs.ts";

export interface AppendToKeysResponse {
  throttleTimeMs: number;
  /** In the order of the request. */
  results: AppendToKeysResponseKeyAppendResult[];
}

export interface AppendToKeysResponseKeyAppendResult {
  /** As in Produce: after a retriable error the records may be in the log. 0 for a conflict. */
  errorCode: number;
  errorMessage: string | null;
  /** Whether nothing was appended, because the key's last record is not the expected one. */
  isConflict: boolean;
  /** The offset of the first appended record. For a conflict, that of the key's last record, which is committed, or -1. */
  offset: Int64;
  /** -1 unless the topic's timestamps are LogAppendTime. */
  logAppendTimeMs: Int64;
}

export const appendToKeysResponse: MessageCodec<AppendToKeysResponse> = messageCodec({
  name: "AppendToKeysResponse",
  apiKey: 1041,
  type: "response",
  lowestVersion: 0,
  highestVersion: 0,
  flexibleFrom: 0,
  read: readAppendToKeysResponse,
  write: writeAppendToKeysResponse,
});

function readAppendToKeysResponse(reader: Reader, version: number): AppendToKeysResponse {
  const throttleTimeMs = reader.int32("throttleTimeMs");
  const resultsLength = reader.compactArrayLength(21, "results");
  const results = readElements(reader, version, resultsLength, readKeyAppendResult, "results");
  reader.skipTaggedFields();
  return {
    throttleTimeMs,
    results,
  };
}

function readKeyAppendResult(reader: Reader, _version: number): AppendToKeysResponseKeyAppendResult {
  const errorCode = reader.int16("errorCode");
  const errorMessage = reader.compactNullableString("errorMessage");
  const isConflict = reader.bool("isConflict");
  const offset = reader.int64("offset");
  const logAppendTimeMs = reader.int64("logAppendTimeMs");
  reader.skipTaggedFields();
  return {
    errorCode,
    errorMessage,
    isConflict,
    offset,
    logAppendTimeMs,
  };
}

function writeAppendToKeysResponse(writer: Writer, version: number, message: Encodable<AppendToKeysResponse>): void {
  const throttleTimeMs = message.throttleTimeMs ?? 0;
  writer.int32(throttleTimeMs, "throttleTimeMs");
  const results = message.results ?? [];
  writer.compactArrayLength(results.length);
  writeElements(writer, version, results, writeKeyAppendResult, "results");
  writer.uvarint(0);
}

function writeKeyAppendResult(
  writer: Writer,
  _version: number,
  message: Encodable<AppendToKeysResponseKeyAppendResult>,
): void {
  const errorCode = message.errorCode ?? 0;
  writer.int16(errorCode, "errorCode");
  const errorMessage = message.errorMessage ?? null;
  writer.compactNullableString(errorMessage, "errorMessage");
  const isConflict = message.isConflict ?? false;
  writer.bool(isConflict);
  const offset = message.offset ?? -1;
  writer.int64(offset, "offset");
  const logAppendTimeMs = message.logAppendTimeMs ?? -1;
  writer.int64(logAppendTimeMs, "logAppendTimeMs");
  writer.uvarint(0);
}
