// Generated from facts/own-rpc.jsonl by packages/protocol/generator; do not edit.
import type { MessageCodec } from "../codec.ts";
import type { Encodable } from "../encodable.ts";
import type { Int64 } from "../int64.ts";
import type { Reader } from "../reader.ts";
import type { Writer } from "../writer.ts";
import { messageCodec } from "../codec.ts";

export interface RestoreRecordsResponse {
  errorCode: number;
  errorMessage: string | null;
  brokerEpoch: Int64;
}

export const restoreRecordsResponse: MessageCodec<RestoreRecordsResponse> = messageCodec({
  name: "RestoreRecordsResponse",
  apiKey: 1013,
  type: "response",
  lowestVersion: 0,
  highestVersion: 0,
  flexibleFrom: 0,
  read: readRestoreRecordsResponse,
  write: writeRestoreRecordsResponse,
});

function readRestoreRecordsResponse(reader: Reader, _version: number): RestoreRecordsResponse {
  const errorCode = reader.int16("errorCode");
  const errorMessage = reader.compactNullableString("errorMessage");
  const brokerEpoch = reader.int64("brokerEpoch");
  reader.skipTaggedFields();
  return {
    errorCode,
    errorMessage,
    brokerEpoch,
  };
}

function writeRestoreRecordsResponse(
  writer: Writer,
  _version: number,
  message: Encodable<RestoreRecordsResponse>,
): void {
  const errorCode = message.errorCode ?? 0;
  writer.int16(errorCode, "errorCode");
  const errorMessage = message.errorMessage ?? null;
  writer.compactNullableString(errorMessage, "errorMessage");
  const brokerEpoch = message.brokerEpoch ?? -1;
  writer.int64(brokerEpoch, "brokerEpoch");
  writer.uvarint(0);
}
