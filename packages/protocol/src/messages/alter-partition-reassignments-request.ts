// Generated from facts/rpc.jsonl by packages/protocol/generator; do not edit.
import type { MessageCodec } from "../codec.ts";
import type { Encodable } from "../encodable.ts";
import type { Reader } from "../reader.ts";
import type { Writer } from "../writer.ts";
import { messageCodec } from "../codec.ts";
import { fieldNotInVersionError } from "../protocol-error.ts";
import { readElements, writeElements } from "../structs.ts";

export interface AlterPartitionReassignmentsRequest {
  timeoutMs: number;
  /** From version 1 on. */
  allowReplicationFactorChange: boolean;
  topics: AlterPartitionReassignmentsRequestReassignableTopic[];
}

export interface AlterPartitionReassignmentsRequestReassignableTopic {
  name: string;
  partitions: AlterPartitionReassignmentsRequestReassignablePartition[];
}

export interface AlterPartitionReassignmentsRequestReassignablePartition {
  partitionIndex: number;
  replicas: number[] | null;
}

export const alterPartitionReassignmentsRequest: MessageCodec<AlterPartitionReassignmentsRequest> = messageCodec({
  name: "AlterPartitionReassignmentsRequest",
  apiKey: 45,
  type: "request",
  lowestVersion: 0,
  highestVersion: 1,
  flexibleFrom: 0,
  read: readAlterPartitionReassignmentsRequest,
  write: writeAlterPartitionReassignmentsRequest,
});

function readAlterPartitionReassignmentsRequest(reader: Reader, version: number): AlterPartitionReassignmentsRequest {
  const timeoutMs = reader.int32("timeoutMs");
  const allowReplicationFactorChange = version >= 1 ? reader.bool("allowReplicationFactorChange") : true;
  const topicsLength = reader.compactArrayLength(3, "topics");
  const topics = readElements(reader, version, topicsLength, readReassignableTopic, "topics");
  reader.skipTaggedFields();
  return {
    timeoutMs,
    allowReplicationFactorChange,
    topics,
  };
}

function readReassignableTopic(reader: Reader, version: number): AlterPartitionReassignmentsRequestReassignableTopic {
  const name = reader.compactString("name");
  const partitionsLength = reader.compactArrayLength(6, "partitions");
  const partitions = readElements(reader, version, partitionsLength, readReassignablePartition, "partitions");
  reader.skipTaggedFields();
  return {
    name,
    partitions,
  };
}

function readReassignablePartition(
  reader: Reader,
  _version: number,
): AlterPartitionReassignmentsRequestReassignablePartition {
  const partitionIndex = reader.int32("partitionIndex");
  const replicasLength = reader.compactNullableArrayLength(4, "replicas");
  const replicas = replicasLength < 0 ? null : reader.int32Elements(replicasLength);
  reader.skipTaggedFields();
  return {
    partitionIndex,
    replicas,
  };
}

function writeAlterPartitionReassignmentsRequest(
  writer: Writer,
  version: number,
  message: Encodable<AlterPartitionReassignmentsRequest>,
): void {
  const timeoutMs = message.timeoutMs ?? 60000;
  writer.int32(timeoutMs, "timeoutMs");
  const allowReplicationFactorChange = message.allowReplicationFactorChange ?? true;
  if (version >= 1) writer.bool(allowReplicationFactorChange);
  else if (!allowReplicationFactorChange) throw fieldNotInVersionError("allowReplicationFactorChange", version);
  const topics = message.topics ?? [];
  writer.compactArrayLength(topics.length);
  writeElements(writer, version, topics, writeReassignableTopic, "topics");
  writer.uvarint(0);
}

function writeReassignableTopic(
  writer: Writer,
  version: number,
  message: Encodable<AlterPartitionReassignmentsRequestReassignableTopic>,
): void {
  const name = message.name ?? "";
  writer.compactString(name, "name");
  const partitions = message.partitions ?? [];
  writer.compactArrayLength(partitions.length);
  writeElements(writer, version, partitions, writeReassignablePartition, "partitions");
  writer.uvarint(0);
}

function writeReassignablePartition(
  writer: Writer,
  _version: number,
  message: Encodable<AlterPartitionReassignmentsRequestReassignablePartition>,
): void {
  const partitionIndex = message.partitionIndex ?? 0;
  writer.int32(partitionIndex, "partitionIndex");
  const replicas = message.replicas ?? null;
  if (replicas === null) writer.compactArrayLength(-1);
  else {
    writer.compactArrayLength(replicas.length);
    writer.int32Elements(replicas, "replicas");
  }
  writer.uvarint(0);
}
