// Generated from facts/rpc.jsonl by packages/protocol/generator; do not edit.
import type { MessageCodec } from "../codec.ts";
import type { Encodable } from "../encodable.ts";
import type { Reader } from "../reader.ts";
import type { Writer } from "../writer.ts";
import { messageCodec } from "../codec.ts";
import { fieldNotInVersionError } from "../protocol-error.ts";
import { readElements, writeElements } from "../structs.ts";

export interface ElectLeadersResponse {
  throttleTimeMs: number;
  /** From version 1 on. */
  errorCode: number;
  replicaElectionResults: ElectLeadersResponseReplicaElectionResult[];
}

export interface ElectLeadersResponseReplicaElectionResult {
  topic: string;
  partitionResult: ElectLeadersResponsePartitionResult[];
}

export interface ElectLeadersResponsePartitionResult {
  partitionId: number;
  errorCode: number;
  errorMessage: string | null;
}

export const electLeadersResponse: MessageCodec<ElectLeadersResponse> = messageCodec({
  name: "ElectLeadersResponse",
  apiKey: 43,
  type: "response",
  lowestVersion: 0,
  highestVersion: 2,
  flexibleFrom: 2,
  read: readElectLeadersResponse,
  write: writeElectLeadersResponse,
});

function readElectLeadersResponse(reader: Reader, version: number): ElectLeadersResponse {
  const throttleTimeMs = reader.int32("throttleTimeMs");
  const errorCode = version >= 1 ? reader.int16("errorCode") : 0;
  const replicaElectionResultsLength =
    version >= 2 ? reader.compactArrayLength(3, "replicaElectionResults")
    : reader.arrayLength(6, "replicaElectionResults");
  const replicaElectionResults = readElements(reader, version, replicaElectionResultsLength, readReplicaElectionResult, "replicaElectionResults");
  if (version >= 2) reader.skipTaggedFields();
  return {
    throttleTimeMs,
    errorCode,
    replicaElectionResults,
  };
}

function readReplicaElectionResult(reader: Reader, version: number): ElectLeadersResponseReplicaElectionResult {
  const topic = version >= 2 ? reader.compactString("topic") : reader.string("topic");
  const partitionResultLength =
    version >= 2 ? reader.compactArrayLength(8, "partitionResult")
    : reader.arrayLength(8, "partitionResult");
  const partitionResult = readElements(reader, version, partitionResultLength, readPartitionResult, "partitionResult");
  if (version >= 2) reader.skipTaggedFields();
  return {
    topic,
    partitionResult,
  };
}

function readPartitionResult(reader: Reader, version: number): ElectLeadersResponsePartitionResult {
  const partitionId = reader.int32("partitionId");
  const errorCode = reader.int16("errorCode");
  const errorMessage =
    version >= 2 ? reader.compactNullableString("errorMessage")
    : reader.nullableString("errorMessage");
  if (version >= 2) reader.skipTaggedFields();
  return {
    partitionId,
    errorCode,
    errorMessage,
  };
}

function writeElectLeadersResponse(writer: Writer, version: number, message: Encodable<ElectLeadersResponse>): void {
  const throttleTimeMs = message.throttleTimeMs ?? 0;
  writer.int32(throttleTimeMs, "throttleTimeMs");
  const errorCode = message.errorCode ?? 0;
  if (version >= 1) writer.int16(errorCode, "errorCode");
  else if (errorCode !== 0) throw fieldNotInVersionError("errorCode", version);
  const replicaElectionResults = message.replicaElectionResults ?? [];
  if (version >= 2) {
    writer.compactArrayLength(replicaElectionResults.length);
    writeElements(writer, version, replicaElectionResults, writeReplicaElectionResult, "replicaElectionResults");
  } else {
    writer.arrayLength(replicaElectionResults.length);
    writeElements(writer, version, replicaElectionResults, writeReplicaElectionResult, "replicaElectionResults");
  }
  if (version >= 2) writer.uvarint(0);
}

function writeReplicaElectionResult(
  writer: Writer,
  version: number,
  message: Encodable<ElectLeadersResponseReplicaElectionResult>,
): void {
  const topic = message.topic ?? "";
  if (version >= 2) writer.compactString(topic, "topic");
  else writer.string(topic, "topic");
  const partitionResult = message.partitionResult ?? [];
  if (version >= 2) {
    writer.compactArrayLength(partitionResult.length);
    writeElements(writer, version, partitionResult, writePartitionResult, "partitionResult");
  } else {
    writer.arrayLength(partitionResult.length);
    writeElements(writer, version, partitionResult, writePartitionResult, "partitionResult");
  }
  if (version >= 2) writer.uvarint(0);
}

function writePartitionResult(
  writer: Writer,
  version: number,
  message: Encodable<ElectLeadersResponsePartitionResult>,
): void {
  const partitionId = message.partitionId ?? 0;
  writer.int32(partitionId, "partitionId");
  const errorCode = message.errorCode ?? 0;
  writer.int16(errorCode, "errorCode");
  const errorMessage = message.errorMessage === undefined ? "" : message.errorMessage;
  if (version >= 2) writer.compactNullableString(errorMessage, "errorMessage");
  else writer.nullableString(errorMessage, "errorMessage");
  if (version >= 2) writer.uvarint(0);
}
