// Generated from facts/own-rpc.jsonl by packages/protocol/generator; do not edit.
import type { MessageCodec } from "../codec.ts";
import type { Encodable } from "../encodable.ts";
import type { Reader } from "../reader.ts";
import type { Writer } from "../writer.ts";
import { messageCodec } from "../codec.ts";

export interface ReportReplicaLogsResponse {
  errorCode: number;
}

export const reportReplicaLogsResponse: MessageCodec<ReportReplicaLogsResponse> = messageCodec({
  name: "ReportReplicaLogsResponse",
  apiKey: 1020,
  type: "response",
  lowestVersion: 0,
  highestVersion: 0,
  flexibleFrom: 0,
  read: readReportReplicaLogsResponse,
  write: writeReportReplicaLogsResponse,
});

function readReportReplicaLogsResponse(reader: Reader, _version: number): ReportReplicaLogsResponse {
  const errorCode = reader.int16("errorCode");
  reader.skipTaggedFields();
  return {
    errorCode,
  };
}

function writeReportReplicaLogsResponse(
  writer: Writer,
  _version: number,
  message: Encodable<ReportReplicaLogsResponse>,
): void {
  const errorCode = message.errorCode ?? 0;
  writer.int16(errorCode, "errorCode");
  writer.uvarint(0);
}
