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

export interface ExportMetadataResponse {
  errorCode: number;
  errorMessage: string | null;
  clusterId: string;
  hasRemoteStorage: boolean;
  nextProducerId: Int64;
  topics: ExportMetadataResponseExportedTopic[];
  configs: ExportMetadataResponseExportedConfig[];
  topicDefaults: ExportMetadataResponseTopicDefault[];
  credentials: ExportMetadataResponseExportedCredential[];
  auditTopic: string;
}

export interface ExportMetadataResponseExportedCredential {
  name: string;
  mechanism: number;
  salt: Buffer;
  storedKey: Buffer;
  serverKey: Buffer;
  iterations: number;
}

export interface ExportMetadataResponseTopicDefault {
  name: string;
  value: string;
}

export interface ExportMetadataResponseExportedConfig {
  resourceType: number;
  resourceName: string;
  name: string;
  value: string;
}

export interface ExportMetadataResponseExportedTopic {
  name: string;
  topicId: string;
  partitionCount: number;
  replicationFactor: number;
}

export const exportMetadataResponse: MessageCodec<ExportMetadataResponse> = messageCodec({
  name: "ExportMetadataResponse",
  apiKey: 1010,
  type: "response",
  lowestVersion: 0,
  highestVersion: 0,
  flexibleFrom: 0,
  read: readExportMetadataResponse,
  write: writeExportMetadataResponse,
});

function readExportMetadataResponse(reader: Reader, version: number): ExportMetadataResponse {
  const errorCode = reader.int16("errorCode");
  const errorMessage = reader.compactNullableString("errorMessage");
  const clusterId = reader.compactString("clusterId");
  const hasRemoteStorage = reader.bool("hasRemoteStorage");
  const nextProducerId = reader.int64("nextProducerId");
  const topicsLength = reader.compactArrayLength(24, "topics");
  const topics = readElements(reader, version, topicsLength, readExportedTopic, "topics");
  const configsLength = reader.compactArrayLength(5, "configs");
  const configs = readElements(reader, version, configsLength, readExportedConfig, "configs");
  const topicDefaultsLength = reader.compactArrayLength(3, "topicDefaults");
  const topicDefaults = readElements(reader, version, topicDefaultsLength, readTopicDefault, "topicDefaults");
  const credentialsLength = reader.compactArrayLength(10, "credentials");
  const credentials = readElements(reader, version, credentialsLength, readExportedCredential, "credentials");
  let auditTopic: string = "";
  for (let left = reader.uvarint("tagged fields"); left > 0; left--) {
    const tag = reader.uvarint("tag");
    const end = reader.taggedFieldEnd();
    switch (tag) {
      case 0: {
        auditTopic = reader.compactString("auditTopic");
        reader.checkTaggedFieldEnd(end, "auditTopic");
        break;
      }
      default:
        reader.position = end;
    }
  }
  return {
    errorCode,
    errorMessage,
    clusterId,
    hasRemoteStorage,
    nextProducerId,
    topics,
    configs,
    topicDefaults,
    credentials,
    auditTopic,
  };
}

function readExportedTopic(reader: Reader, _version: number): ExportMetadataResponseExportedTopic {
  const name = reader.compactString("name");
  const topicId = reader.uuid("topicId");
  const partitionCount = reader.int32("partitionCount");
  const replicationFactor = reader.int16("replicationFactor");
  reader.skipTaggedFields();
  return {
    name,
    topicId,
    partitionCount,
    replicationFactor,
  };
}

function readExportedConfig(reader: Reader, _version: number): ExportMetadataResponseExportedConfig {
  const resourceType = reader.int8("resourceType");
  const resourceName = reader.compactString("resourceName");
  const name = reader.compactString("name");
  const value = reader.compactString("value");
  reader.skipTaggedFields();
  return {
    resourceType,
    resourceName,
    name,
    value,
  };
}

function readTopicDefault(reader: Reader, _version: number): ExportMetadataResponseTopicDefault {
  const name = reader.compactString("name");
  const value = reader.compactString("value");
  reader.skipTaggedFields();
  return {
    name,
    value,
  };
}

function readExportedCredential(reader: Reader, _version: number): ExportMetadataResponseExportedCredential {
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

function writeExportMetadataResponse(
  writer: Writer,
  version: number,
  message: Encodable<ExportMetadataResponse>,
): void {
  const errorCode = message.errorCode ?? 0;
  writer.int16(errorCode, "errorCode");
  const errorMessage = message.errorMessage ?? null;
  writer.compactNullableString(errorMessage, "errorMessage");
  const clusterId = message.clusterId ?? "";
  writer.compactString(clusterId, "clusterId");
  const hasRemoteStorage = message.hasRemoteStorage ?? false;
  writer.bool(hasRemoteStorage);
  const nextProducerId = message.nextProducerId ?? 0;
  writer.int64(nextProducerId, "nextProducerId");
  const topics = message.topics ?? [];
  writer.compactArrayLength(topics.length);
  writeElements(writer, version, topics, writeExportedTopic, "topics");
  const configs = message.configs ?? [];
  writer.compactArrayLength(configs.length);
  writeElements(writer, version, configs, writeExportedConfig, "configs");
  const topicDefaults = message.topicDefaults ?? [];
  writer.compactArrayLength(topicDefaults.length);
  writeElements(writer, version, topicDefaults, writeTopicDefault, "topicDefaults");
  const credentials = message.credentials ?? [];
  writer.compactArrayLength(credentials.length);
  writeElements(writer, version, credentials, writeExportedCredential, "credentials");
  const auditTopic = message.auditTopic ?? "";
  const hasAuditTopic = auditTopic !== "";
  writer.uvarint((hasAuditTopic ? 1 : 0));
  if (hasAuditTopic) {
    const begin = writer.beginTaggedField(0);
    writer.compactString(auditTopic, "auditTopic");
    writer.endTaggedField(begin);
  }
}

function writeExportedTopic(
  writer: Writer,
  _version: number,
  message: Encodable<ExportMetadataResponseExportedTopic>,
): void {
  const name = message.name ?? "";
  writer.compactString(name, "name");
  const topicId = message.topicId ?? zeroUuid;
  writer.uuid(topicId, "topicId");
  const partitionCount = message.partitionCount ?? 0;
  writer.int32(partitionCount, "partitionCount");
  const replicationFactor = message.replicationFactor ?? 0;
  writer.int16(replicationFactor, "replicationFactor");
  writer.uvarint(0);
}

function writeExportedConfig(
  writer: Writer,
  _version: number,
  message: Encodable<ExportMetadataResponseExportedConfig>,
): void {
  const resourceType = message.resourceType ?? 0;
  writer.int8(resourceType, "resourceType");
  const resourceName = message.resourceName ?? "";
  writer.compactString(resourceName, "resourceName");
  const name = message.name ?? "";
  writer.compactString(name, "name");
  const value = message.value ?? "";
  writer.compactString(value, "value");
  writer.uvarint(0);
}

function writeTopicDefault(
  writer: Writer,
  _version: number,
  message: Encodable<ExportMetadataResponseTopicDefault>,
): void {
  const name = message.name ?? "";
  writer.compactString(name, "name");
  const value = message.value ?? "";
  writer.compactString(value, "value");
  writer.uvarint(0);
}

function writeExportedCredential(
  writer: Writer,
  _version: number,
  message: Encodable<ExportMetadataResponseExportedCredential>,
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
