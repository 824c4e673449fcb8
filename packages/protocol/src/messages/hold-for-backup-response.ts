// Generated from facts/own-rpc.jsonl by packages/protocol/generator; do not edit.
import type { MessageCodec } from "../codec.ts";
import type { Encodable } from "../encodable.ts";
import type { Int64 } from "../int64.ts";
import type { Reader } from "../reader.ts";
import type { Writer } from "../writer.ts";
import { messageCodec } from "../codec.ts";

export interface HoldForBackupResponse {
  errorCode: number;
  errorMessage: string | null;
  wasHeld: boolean;
  wasPaused: boolean;
  metadataOffset: Int64;
}

export const holdForBackupResponse: MessageCodec<HoldForBackupResponse> = messageCodec({
  name: "HoldForBackupResponse",
  apiKey: 1011,
  type: "response",
  lowestVersion: 0,
  highestVersion: 0,
  flexibleFrom: 0,
  read: readHoldForBackupResponse,
  write: writeHoldForBackupResponse,
});

function readHoldForBackupResponse(reader: Reader, _version: number): HoldForBackupResponse {
  const errorCode = reader.int16("errorCode");
  const errorMessage = reader.compactNullableString("errorMessage");
  const wasHeld = reader.bool("wasHeld");
  const wasPaused = reader.bool("wasPaused");
  const metadataOffset = reader.int64("metadataOffset");
  reader.skipTaggedFields();
  return {
    errorCode,
    errorMessage,
    wasHeld,
    wasPaused,
    metadataOffset,
  };
}

function writeHoldForBackupResponse(writer: Writer, _version: number, message: Encodable<HoldForBackupResponse>): void {
  const errorCode = message.errorCode ?? 0;
  writer.int16(errorCode, "errorCode");
  const errorMessage = message.errorMessage ?? null;
  writer.compactNullableString(errorMessage, "errorMessage");
  const wasHeld = message.wasHeld ?? false;
  writer.bool(wasHeld);
  const wasPaused = message.wasPaused ?? false;
  writer.bool(wasPaused);
  const metadataOffset = message.metadataOffset ?? 0;
  writer.int64(metadataOffset, "metadataOffset");
  writer.uvarint(0);
}
