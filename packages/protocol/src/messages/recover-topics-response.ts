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

export interface RecoverTopicsResponse {
  errorCode: number;
  errorMessage: string | null;
  isReading: boolean;
  objectsRead: Int64;
  topics: RecoverTopicsResponseRecoveredTopic[];
  schemas: RecoverTopicsResponseSavedSchemas[];
}

export interface RecoverTopicsResponseSavedSchemas {
  topicId: string;
  records: RecoverTopicsResponseSchemaRecord[];
}

export interface RecoverTopicsResponseSchemaRecord {
  key: Buffer;
  value: Buffer;
}

export interface RecoverTopicsResponseRecoveredTopic {
  name: string;
  topicId: string;
  errorCode: number;
  errorMessage: string | null;
  state: number;
  hasSettings: boolean;
  segmentCount: number;
  segmentsRead: number;
  segmentsDamaged: number;
  partitions: RecoverTopicsResponseRecoveredPartition[];
  schemasTopicId: string;
  unknownTransactions: RecoverTopicsResponseUnknownTransaction[];
}

export interface RecoverTopicsResponseUnknownTransaction {
  partitionIndex: number;
  firstOffset: Int64;
}

export interface RecoverTopicsResponseRecoveredPartition {
  partitionIndex: number;
  startOffset: Int64;
  endOffset: Int64;
  sizeInBytes: Int64;
  maxTimestamp: Int64;
}

export const recoverTopicsResponse: MessageCodec<RecoverTopicsResponse> = messageCodec({
  name: "RecoverTopicsResponse",
  apiKey: 1000,
  type: "response",
  lowestVersion: 0,
  highestVersion: 0,
  flexibleFrom: 0,
  read: readRecoverTopicsResponse,
  write: writeRecoverTopicsResponse,
});

function readRecoverTopicsResponse(reader: Reader, version: number): RecoverTopicsResponse {
  const errorCode = reader.int16("errorCode");
  const errorMessage = reader.compactNullableString("errorMessage");
  const isReading = reader.bool("isReading");
  const objectsRead = reader.int64("objectsRead");
  const topicsLength = reader.compactArrayLength(36, "topics");
  const topics = readElements(reader, version, topicsLength, readRecoveredTopic, "topics");
  let schemas: RecoverTopicsResponseSavedSchemas[] = [];
  for (let left = reader.uvarint("tagged fields"); left > 0; left--) {
    const tag = reader.uvarint("tag");
    const end = reader.taggedFieldEnd();
    switch (tag) {
      case 0: {
        const length = reader.compactArrayLength(18, "schemas");
        schemas = readElements(reader, version, length, readSavedSchemas, "schemas");
        reader.checkTaggedFieldEnd(end, "schemas");
        break;
      }
      default:
        reader.position = end;
    }
  }
  return {
    errorCode,
    errorMessage,
    isReading,
    objectsRead,
    topics,
    schemas,
  };
}

function readRecoveredTopic(reader: Reader, version: number): RecoverTopicsResponseRecoveredTopic {
  const name = reader.compactString("name");
  const topicId = reader.uuid("topicId");
  const errorCode = reader.int16("errorCode");
  const errorMessage = reader.compactNullableString("errorMessage");
  const state = reader.int8("state");
  const hasSettings = reader.bool("hasSettings");
  const segmentCount = reader.int32("segmentCount");
  const segmentsRead = reader.int32("segmentsRead");
  const segmentsDamaged = reader.int32("segmentsDamaged");
  const partitionsLength = reader.compactArrayLength(37, "partitions");
  const partitions = readElements(reader, version, partitionsLength, readRecoveredPartition, "partitions");
  let schemasTopicId: string = zeroUuid;
  let unknownTransactions: RecoverTopicsResponseUnknownTransaction[] = [];
  for (let left = reader.uvarint("tagged fields"); left > 0; left--) {
    const tag = reader.uvarint("tag");
    const end = reader.taggedFieldEnd();
    switch (tag) {
      case 0: {
        schemasTopicId = reader.uuid("schemasTopicId");
        reader.checkTaggedFieldEnd(end, "schemasTopicId");
        break;
      }
      case 1: {
        const length = reader.compactArrayLength(13, "unknownTransactions");
        unknownTransactions = readElements(reader, version, length, readUnknownTransaction, "unknownTransactions");
        reader.checkTaggedFieldEnd(end, "unknownTransactions");
        break;
      }
      default:
        reader.position = end;
    }
  }
  return {
    name,
    topicId,
    errorCode,
    errorMessage,
    state,
    hasSettings,
    segmentCount,
    segmentsRead,
    segmentsDamaged,
    partitions,
    schemasTopicId,
    unknownTransactions,
  };
}

function readRecoveredPartition(reader: Reader, _version: number): RecoverTopicsResponseRecoveredPartition {
  const partitionIndex = reader.int32("partitionIndex");
  const startOffset = reader.int64("startOffset");
  const endOffset = reader.int64("endOffset");
  const sizeInBytes = reader.int64("sizeInBytes");
  const maxTimestamp = reader.int64("maxTimestamp");
  reader.skipTaggedFields();
  return {
    partitionIndex,
    startOffset,
    endOffset,
    sizeInBytes,
    maxTimestamp,
  };
}

function readUnknownTransaction(reader: Reader, _version: number): RecoverTopicsResponseUnknownTransaction {
  const partitionIndex = reader.int32("partitionIndex");
  const firstOffset = reader.int64("firstOffset");
  reader.skipTaggedFields();
  return {
    partitionIndex,
    firstOffset,
  };
}

function readSavedSchemas(reader: Reader, version: number): RecoverTopicsResponseSavedSchemas {
  const topicId = reader.uuid("topicId");
  const recordsLength = reader.compactArrayLength(3, "records");
  const records = readElements(reader, version, recordsLength, readSchemaRecord, "records");
  reader.skipTaggedFields();
  return {
    topicId,
    records,
  };
}

function readSchemaRecord(reader: Reader, _version: number): RecoverTopicsResponseSchemaRecord {
  const key = reader.compactBytes("key");
  const value = reader.compactBytes("value");
  reader.skipTaggedFields();
  return {
    key,
    value,
  };
}

function writeRecoverTopicsResponse(writer: Writer, version: number, message: Encodable<RecoverTopicsResponse>): void {
  const errorCode = message.errorCode ?? 0;
  writer.int16(errorCode, "errorCode");
  const errorMessage = message.errorMessage ?? null;
  writer.compactNullableString(errorMessage, "errorMessage");
  const isReading = message.isReading ?? false;
  writer.bool(isReading);
  const objectsRead = message.objectsRead ?? 0;
  writer.int64(objectsRead, "objectsRead");
  const topics = message.topics ?? [];
  writer.compactArrayLength(topics.length);
  writeElements(writer, version, topics, writeRecoveredTopic, "topics");
  const schemas = message.schemas ?? [];
  const hasSchemas = schemas.length !== 0;
  writer.uvarint((hasSchemas ? 1 : 0));
  if (hasSchemas) {
    const begin = writer.beginTaggedField(0);
    writer.compactArrayLength(schemas.length);
    writeElements(writer, version, schemas, writeSavedSchemas, "schemas");
    writer.endTaggedField(begin);
  }
}

function writeRecoveredTopic(
  writer: Writer,
  version: number,
  message: Encodable<RecoverTopicsResponseRecoveredTopic>,
): void {
  const name = message.name ?? "";
  writer.compactString(name, "name");
  const topicId = message.topicId ?? zeroUuid;
  writer.uuid(topicId, "topicId");
  const errorCode = message.errorCode ?? 0;
  writer.int16(errorCode, "errorCode");
  const errorMessage = message.errorMessage ?? null;
  writer.compactNullableString(errorMessage, "errorMessage");
  const state = message.state ?? 0;
  writer.int8(state, "state");
  const hasSettings = message.hasSettings ?? false;
  writer.bool(hasSettings);
  const segmentCount = message.segmentCount ?? 0;
  writer.int32(segmentCount, "segmentCount");
  const segmentsRead = message.segmentsRead ?? 0;
  writer.int32(segmentsRead, "segmentsRead");
  const segmentsDamaged = message.segmentsDamaged ?? 0;
  writer.int32(segmentsDamaged, "segmentsDamaged");
  const partitions = message.partitions ?? [];
  writer.compactArrayLength(partitions.length);
  writeElements(writer, version, partitions, writeRecoveredPartition, "partitions");
  const schemasTopicId = message.schemasTopicId ?? zeroUuid;
  const unknownTransactions = message.unknownTransactions ?? [];
  const hasSchemasTopicId = schemasTopicId !== zeroUuid;
  const hasUnknownTransactions = unknownTransactions.length !== 0;
  writer.uvarint((hasSchemasTopicId ? 1 : 0) + (hasUnknownTransactions ? 1 : 0));
  if (hasSchemasTopicId) {
    writer.uvarint(0);
    writer.uvarint(16);
    writer.uuid(schemasTopicId, "schemasTopicId");
  }
  if (hasUnknownTransactions) {
    const begin = writer.beginTaggedField(1);
    writer.compactArrayLength(unknownTransactions.length);
    writeElements(writer, version, unknownTransactions, writeUnknownTransaction, "unknownTransactions");
    writer.endTaggedField(begin);
  }
}

function writeRecoveredPartition(
  writer: Writer,
  _version: number,
  message: Encodable<RecoverTopicsResponseRecoveredPartition>,
): void {
  const partitionIndex = message.partitionIndex ?? 0;
  writer.int32(partitionIndex, "partitionIndex");
  const startOffset = message.startOffset ?? 0;
  writer.int64(startOffset, "startOffset");
  const endOffset = message.endOffset ?? 0;
  writer.int64(endOffset, "endOffset");
  const sizeInBytes = message.sizeInBytes ?? 0;
  writer.int64(sizeInBytes, "sizeInBytes");
  const maxTimestamp = message.maxTimestamp ?? 0;
  writer.int64(maxTimestamp, "maxTimestamp");
  writer.uvarint(0);
}

function writeUnknownTransaction(
  writer: Writer,
  _version: number,
  message: Encodable<RecoverTopicsResponseUnknownTransaction>,
): void {
  const partitionIndex = message.partitionIndex ?? 0;
  writer.int32(partitionIndex, "partitionIndex");
  const firstOffset = message.firstOffset ?? 0;
  writer.int64(firstOffset, "firstOffset");
  writer.uvarint(0);
}

function writeSavedSchemas(
  writer: Writer,
  version: number,
  message: Encodable<RecoverTopicsResponseSavedSchemas>,
): void {
  const topicId = message.topicId ?? zeroUuid;
  writer.uuid(topicId, "topicId");
  const records = message.records ?? [];
  writer.compactArrayLength(records.length);
  writeElements(writer, version, records, writeSchemaRecord, "records");
  writer.uvarint(0);
}

function writeSchemaRecord(
  writer: Writer,
  _version: number,
  message: Encodable<RecoverTopicsResponseSchemaRecord>,
): void {
  const key = message.key ?? emptyBuffer;
  writer.compactBytes(key, "key");
  const value = message.value ?? emptyBuffer;
  writer.compactBytes(value, "value");
  writer.uvarint(0);
}
