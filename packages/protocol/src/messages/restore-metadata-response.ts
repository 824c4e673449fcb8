// Generated from facts/own-rpc.jsonl by packages/protocol/generator; do not edit.
import type { MessageCodec } from "../codec.ts";
import type { Encodable } from "../encodable.ts";
import type { Int64 } from "../int64.ts";
import type { Reader } from "../reader.ts";
import type { Writer } from "../writer.ts";
import { messageCodec } from "../codec.ts";

export interface RestoreMetadataResponse {
  errorCode: number;
  errorMessage: string | null;
  previousNextProducerId: Int64;
}

export const restoreMetadataResponse: MessageCodec<RestoreMetadataResponse> = messageCodec({
  name: "RestoreMetadataResponse",
  apiKey: 1012,
  type: "response",
  lowestVersion: 0,
  highestVersion: 0,
  flexibleFrom: 0,
  read: readRestoreMetadataResponse,
  write: writeRestoreMetadataResponse,
});

function readRestoreMetadataResponse(reader: Reader, _version: number): RestoreMetadataResponse {
  const errorCode = reader.int16("errorCode");
  const errorMessage = reader.compactNullableString("errorMessage");
  const previousNextProducerId = reader.int64("previousNextProducerId");
  reader.skipTaggedFields();
  return {
    errorCode,
    errorMessage,
    previousNextProducerId,
  };
}

function writeRestoreMetadataResponse(
  writer: Writer,
  _version: number,
  message: Encodable<RestoreMetadataResponse>,
): void {
  const errorCode = message.errorCode ?? 0;
  writer.int16(errorCode, "errorCode");
  const errorMessage = message.errorMessage ?? null;
  writer.compactNullableString(errorMessage, "errorMessage");
  const previousNextProducerId = message.previousNextProducerId ?? 0;
  writer.int64(previousNextProducerId, "previousNextProducerId");
  writer.uvarint(0);
}
