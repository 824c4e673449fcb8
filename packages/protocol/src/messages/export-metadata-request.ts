// Generated from facts/own-rpc.jsonl by packages/protocol/generator; do not edit.
import type { MessageCodec } from "../codec.ts";
import type { Encodable } from "../encodable.ts";
import type { Reader } from "../reader.ts";
import type { Writer } from "../writer.ts";
import { messageCodec } from "../codec.ts";

export type ExportMetadataRequest = Record<string, never>;

export const exportMetadataRequest: MessageCodec<ExportMetadataRequest> = messageCodec({
  name: "ExportMetadataRequest",
  apiKey: 1010,
  type: "request",
  lowestVersion: 0,
  highestVersion: 0,
  flexibleFrom: 0,
  read: readExportMetadataRequest,
  write: writeExportMetadataRequest,
});

function readExportMetadataRequest(reader: Reader, _version: number): ExportMetadataRequest {
  reader.skipTaggedFields();
  return {};
}

function writeExportMetadataRequest(
  writer: Writer,
  _version: number,
  _message: Encodable<ExportMetadataRequest>,
): void {
  writer.uvarint(0);
}
