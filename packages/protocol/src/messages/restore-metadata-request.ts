// Generated from facts/own-rpc.jsonl by packages/protocol/generator; do not edit.
import type { MessageCodec } from "../codec.ts";
import type { Encodable } from "../encodable.ts";
import type { Int64 } from "../int64.ts";
import type { Reader } from "../reader.ts";
import type { Writer } from "../writer.ts";
import { messageCodec } from "../codec.ts";
import { readElements, writeElements } from "../structs.ts";

const emptyBuffer = Buffer.alloc(0);

export interface RestoreMetadataRequest {
  nextProducerIdMin: Int64;
  credentials: RestoreMetadataRequestRestoredCredential[];
}

export interface RestoreMetadataRequestRestoredCredential {
  name: string;
  mechanism: number;
  salt: Buffer;
  storedKey: Buffer;
  serverKey: Buffer;
  iterations: number;
}

export const restoreMetadataRequest: MessageCodec<RestoreMetadataRequest> = messageCodec({
  name: "RestoreMetadataRequest",
  apiKey: 1012,
  type: "request",
  lowestVersion: 0,
  highestVersion: 0,
  flexibleFrom: 0,
  read: readRestoreMetadataRequest,
  write: writeRestoreMetadataRequest,
});

function readRestoreMetadataRequest(reader: Reader, version: number): RestoreMetadataRequest {
  const nextProducerIdMin = reader.int64("nextProducerIdMin");
  const credentialsLength = reader.compactArrayLength(10, "credentials");
  const credentials = readElements(reader, version, credentialsLength, readRestoredCredential, "credentials");
  reader.skipTaggedFields();
  return {
    nextProducerIdMin,
    credentials,
  };
}

function readRestoredCredential(reader: Reader, _version: number): RestoreMetadataRequestRestoredCredential {
  const name = reader.compactString("name");
  const mechanism = reader.int8("mechanism");
  const salt = reader.compactBytes("salt");
  const storedKey = reader.compactBytes("storedKey");
  const serverKey = reader.compactBytes("serverKey");
  const iterations = reader.int32("iterations");
  reader.skipTaggedFields();
  return {
    name,
    mechanism,
    salt,
    storedKey,
    serverKey,
    iterations,
  };
}

function writeRestoreMetadataRequest(
  writer: Writer,
  version: number,
  message: Encodable<RestoreMetadataRequest>,
): void {
  const nextProducerIdMin = message.nextProducerIdMin ?? 0;
  writer.int64(nextProducerIdMin, "nextProducerIdMin");
  const credentials = message.credentials ?? [];
  writer.compactArrayLength(credentials.length);
  writeElements(writer, version, credentials, writeRestoredCredential, "credentials");
  writer.uvarint(0);
}

function writeRestoredCredential(
  writer: Writer,
  _version: number,
  message: Encodable<RestoreMetadataRequestRestoredCredential>,
): void {
  const name = message.name ?? "";
  writer.compactString(name, "name");
  const mechanism = message.mechanism ?? 0;
  writer.int8(mechanism, "mechanism");
  const salt = message.salt ?? emptyBuffer;
  writer.compactBytes(salt, "salt");
  const storedKey = message.storedKey ?? emptyBuffer;
  writer.compactBytes(storedKey, "storedKey");
  const serverKey = message.serverKey ?? emptyBuffer;
  writer.compactBytes(serverKey, "serverKey");
  const iterations = message.iterations ?? 0;
  writer.int32(iterations, "iterations");
  writer.uvarint(0);
}
