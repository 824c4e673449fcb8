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

export interface RestoreMetadataRequest {
  nextProducerIdMin: Int64;
  topicIdsToDelete: string[];
  topicsToOpen: RestoreMetadataRequestRestoredTopic[];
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

export interface RestoreMetadataRequestRestoredTopic {
  topicId: string;
  retentionResumeMs: Int64;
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
  const topicIdsToDeleteLength = reader.compactArrayLength(16, "topicIdsToDelete");
  const topicIdsToDelete = reader.uuidElements(topicIdsToDeleteLength);
  const topicsToOpenLength = reader.compactArrayLength(25, "topicsToOpen");
  const topicsToOpen = readElements(reader, version, topicsToOpenLength, readRestoredTopic, "topicsToOpen");
  const credentialsLength = reader.compactArrayLength(10, "credentials");
  const credentials = readElements(reader, version, credentialsLength, readRestoredCredential, "credentials");
  reader.skipTaggedFields();
  return {
    nextProducerIdMin,
    topicIdsToDelete,
    topicsToOpen,
    credentials,
  };
}

function readRestoredTopic(reader: Reader, _version: number): RestoreMetadataRequestRestoredTopic {
  const topicId = reader.uuid("topicId");
  const retentionResumeMs = reader.int64("retentionResumeMs");
  reader.skipTaggedFields();
  return {
    topicId,
    retentionResumeMs,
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
  const topicIdsToDelete = message.topicIdsToDelete ?? [];
  writer.compactArrayLength(topicIdsToDelete.length);
  writer.uuidElements(topicIdsToDelete, "topicIdsToDelete");
  const topicsToOpen = message.topicsToOpen ?? [];
  writer.compactArrayLength(topicsToOpen.length);
  writeElements(writer, version, topicsToOpen, writeRestoredTopic, "topicsToOpen");
  const credentials = message.credentials ?? [];
  writer.compactArrayLength(credentials.length);
  writeElements(writer, version, credentials, writeRestoredCredential, "credentials");
  writer.uvarint(0);
}

function writeRestoredTopic(
  writer: Writer,
  _version: number,
  message: Encodable<RestoreMetadataRequestRestoredTopic>,
): void {
  const topicId = message.topicId ?? zeroUuid;
  writer.uuid(topicId, "topicId");
  const retentionResumeMs = message.retentionResumeMs ?? 0;
  writer.int64(retentionResumeMs, "retentionResumeMs");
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
