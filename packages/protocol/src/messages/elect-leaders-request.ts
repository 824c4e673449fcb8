// Generated from facts/rpc.jsonl by packages/protocol/generator; do not edit.
import type { MessageCodec } from "../codec.ts";
import type { Encodable } from "../encodable.ts";
import type { Reader } from "../reader.ts";
import type { Writer } from "../writer.ts";
import { messageCodec } from "../codec.ts";
import { fieldNotInVersionError } from "../protocol-error.ts";
import { readElements, writeElements } from "../structs.ts";

export interface ElectLeadersRequest {
  /** From version 1 on. */
  electionType: number;
  topicPartitions: ElectLeadersRequestTopicPartitions[] | null;
  timeoutMs: number;
}

export interface ElectLeadersRequestTopicPartitions {
  topic: string;
  partitions: number[];
}

export const electLeadersRequest: MessageCodec<ElectLeadersRequest> = messageCodec({
  name: "ElectLeadersRequest",
  apiKey: 43,
  type: "request",
  lowestVersion: 0,
  highestVersion: 2,
  flexibleFrom: 2,
  read: readElectLeadersRequest,
  write: writeElectLeadersRequest,
});

function readElectLeadersRequest(reader: Reader, version: number): ElectLeadersRequest {
  const electionType = version >= 1 ? reader.int8("electionType") : 0;
  const topicPartitionsLength =
    version >= 2 ? reader.compactNullableArrayLength(3, "topicPartitions")
    : reader.nullableArrayLength(6, "topicPartitions");
  const topicPartitions =
    topicPartitionsLength < 0 ? null
    : readElements(reader, version, topicPartitionsLength, readTopicPartitions, "topicPartitions");
  const timeoutMs = reader.int32("timeoutMs");
  if (version >= 2) reader.skipTaggedFields();
  return {
    electionType,
    topicPartitions,
    timeoutMs,
  };
}

function readTopicPartitions(reader: Reader, version: number): ElectLeadersRequestTopicPartitions {
  const topic = version >= 2 ? reader.compactString("topic") : reader.string("topic");
  const partitionsLength =
    version >= 2 ? reader.compactArrayLength(4, "partitions")
    : reader.arrayLength(4, "partitions");
  const partitions = reader.int32Elements(partitionsLength);
  if (version >= 2) reader.skipTaggedFields();
  return {
    topic,
    partitions,
  };
}

function writeElectLeadersRequest(writer: Writer, version: number, message: Encodable<ElectLeadersRequest>): void {
  const electionType = message.electionType ?? 0;
  if (version >= 1) writer.int8(electionType, "electionType");
  else if (electionType !== 0) throw fieldNotInVersionError("electionType", version);
  const topicPartitions = message.topicPartitions === undefined ? [] : message.topicPartitions;
  if (version >= 2) {
    if (topicPartitions === null) writer.compactArrayLength(-1);
    else {
      writer.compactArrayLength(topicPartitions.length);
      writeElements(writer, version, topicPartitions, writeTopicPartitions, "topicPartitions");
    }
  } else {
    if (topicPartitions === null) writer.arrayLength(-1);
    else {
      writer.arrayLength(topicPartitions.length);
      writeElements(writer, version, topicPartitions, writeTopicPartitions, "topicPartitions");
    }
  }
  const timeoutMs = message.timeoutMs ?? 60000;
  writer.int32(timeoutMs, "timeoutMs");
  if (version >= 2) writer.uvarint(0);
}

function writeTopicPartitions(
  writer: Writer,
  version: number,
  message: Encodable<ElectLeadersRequestTopicPartitions>,
): void {
  const topic = message.topic ?? "";
  if (version >= 2) writer.compactString(topic, "topic");
  else writer.string(topic, "topic");
  const partitions = message.partitions ?? [];
  if (version >= 2) {
    writer.compactArrayLength(partitions.length);
    writer.int32Elements(partitions, "partitions");
  } else {
    writer.arrayLength(partitions.length);
    writer.int32Elements(partitions, "partitions");
  }
  if (version >= 2) writer.uvarint(0);
}
