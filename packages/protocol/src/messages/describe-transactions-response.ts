// Generated from facts/rpc.jsonl by packages/protocol/generator; do not edit.
import type { MessageCodec } from "../codec.ts";
import type { Encodable } from "../encodable.ts";
import type { Int64 } from "../int64.ts";
import type { Reader } from "../reader.ts";
import type { Writer } from "../writer.ts";
import { messageCodec } from "../codec.ts";
import { readElements, writeElements } from "../structs.ts";

export interface DescribeTransactionsResponse {
  throttleTimeMs: number;
  transactionStates: DescribeTransactionsResponseTransactionState[];
  transactionVersions: number[];
}

export interface DescribeTransactionsResponseTransactionState {
  errorCode: number;
  transactionalId: string;
  transactionState: string;
  transactionTimeoutMs: number;
  transactionStartTimeMs: Int64;
  producerId: Int64;
  producerEpoch: number;
  topics: DescribeTransactionsResponseTopicData[];
}

export interface DescribeTransactionsResponseTopicData {
  topic: string;
  partitions: number[];
}

export const describeTransactionsResponse: MessageCodec<DescribeTransactionsResponse> = messageCodec({
  name: "DescribeTransactionsResponse",
  apiKey: 65,
  type: "response",
  lowestVersion: 0,
  highestVersion: 0,
  flexibleFrom: 0,
  read: readDescribeTransactionsResponse,
  write: writeDescribeTransactionsResponse,
});

function readDescribeTransactionsResponse(reader: Reader, version: number): DescribeTransactionsResponse {
  const throttleTimeMs = reader.int32("throttleTimeMs");
  const transactionStatesLength = reader.compactArrayLength(28, "transactionStates");
  const transactionStates = readElements(reader, version, transactionStatesLength, readTransactionState, "transactionStates");
  let transactionVersions: number[] = [];
  for (let left = reader.uvarint("tagged fields"); left > 0; left--) {
    const tag = reader.uvarint("tag");
    const end = reader.taggedFieldEnd();
    switch (tag) {
      case 9097: {
        const length = reader.compactArrayLength(4, "transactionVersions");
        transactionVersions = reader.int32Elements(length);
        reader.checkTaggedFieldEnd(end, "transactionVersions");
        break;
      }
      default:
        reader.position = end;
    }
  }
  return {
    throttleTimeMs,
    transactionStates,
    transactionVersions,
  };
}

function readTransactionState(reader: Reader, version: number): DescribeTransactionsResponseTransactionState {
  const errorCode = reader.int16("errorCode");
  const transactionalId = reader.compactString("transactionalId");
  const transactionState = reader.compactString("transactionState");
  const transactionTimeoutMs = reader.int32("transactionTimeoutMs");
  const transactionStartTimeMs = reader.int64("transactionStartTimeMs");
  const producerId = reader.int64("producerId");
  const producerEpoch = reader.int16("producerEpoch");
  const topicsLength = reader.compactArrayLength(3, "topics");
  const topics = readElements(reader, version, topicsLength, readTopicData, "topics");
  reader.skipTaggedFields();
  return {
    errorCode,
    transactionalId,
    transactionState,
    transactionTimeoutMs,
    transactionStartTimeMs,
    producerId,
    producerEpoch,
    topics,
  };
}

function readTopicData(reader: Reader, _version: number): DescribeTransactionsResponseTopicData {
  const topic = reader.compactString("topic");
  const partitionsLength = reader.compactArrayLength(4, "partitions");
  const partitions = reader.int32Elements(partitionsLength);
  reader.skipTaggedFields();
  return {
    topic,
    partitions,
  };
}

function writeDescribeTransactionsResponse(
  writer: Writer,
  version: number,
  message: Encodable<DescribeTransactionsResponse>,
): void {
  const throttleTimeMs = message.throttleTimeMs ?? 0;
  writer.int32(throttleTimeMs, "throttleTimeMs");
  const transactionStates = message.transactionStates ?? [];
  writer.compactArrayLength(transactionStates.length);
  writeElements(writer, version, transactionStates, writeTransactionState, "transactionStates");
  const transactionVersions = message.transactionVersions ?? [];
  const hasTransactionVersions = transactionVersions.length !== 0;
  writer.uvarint((hasTransactionVersions ? 1 : 0));
  if (hasTransactionVersions) {
    const begin = writer.beginTaggedField(9097);
    writer.compactArrayLength(transactionVersions.length);
    writer.int32Elements(transactionVersions, "transactionVersions");
    writer.endTaggedField(begin);
  }
}

function writeTransactionState(
  writer: Writer,
  version: number,
  message: Encodable<DescribeTransactionsResponseTransactionState>,
): void {
  const errorCode = message.errorCode ?? 0;
  writer.int16(errorCode, "errorCode");
  const transactionalId = message.transactionalId ?? "";
  writer.compactString(transactionalId, "transactionalId");
  const transactionState = message.transactionState ?? "";
  writer.compactString(transactionState, "transactionState");
  const transactionTimeoutMs = message.transactionTimeoutMs ?? 0;
  writer.int32(transactionTimeoutMs, "transactionTimeoutMs");
  const transactionStartTimeMs = message.transactionStartTimeMs ?? 0;
  writer.int64(transactionStartTimeMs, "transactionStartTimeMs");
  const producerId = message.producerId ?? 0;
  writer.int64(producerId, "producerId");
  const producerEpoch = message.producerEpoch ?? 0;
  writer.int16(producerEpoch, "producerEpoch");
  const topics = message.topics ?? [];
  writer.compactArrayLength(topics.length);
  writeElements(writer, version, topics, writeTopicData, "topics");
  writer.uvarint(0);
}

function writeTopicData(
  writer: Writer,
  _version: number,
  message: Encodable<DescribeTransactionsResponseTopicData>,
): void {
  const topic = message.topic ?? "";
  writer.compactString(topic, "topic");
  const partitions = message.partitions ?? [];
  writer.compactArrayLength(partitions.length);
  writer.int32Elements(partitions, "partitions");
  writer.uvarint(0);
}
