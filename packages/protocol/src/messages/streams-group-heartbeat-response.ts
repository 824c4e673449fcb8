// Generated from facts/rpc.jsonl by packages/protocol/generator; do not edit.
import type { MessageCodec } from "../codec.ts";
import type { Encodable } from "../encodable.ts";
import type { Int64 } from "../int64.ts";
import type { Reader } from "../reader.ts";
import type { Writer } from "../writer.ts";
import { messageCodec } from "../codec.ts";
import { fieldNotInVersionError } from "../protocol-error.ts";
import { readElements, readField, writeElements, writeField } from "../structs.ts";

export interface StreamsGroupHeartbeatResponse {
  throttleTimeMs: number;
  errorCode: number;
  errorMessage: string | null;
  memberId: string;
  memberEpoch: number;
  heartbeatIntervalMs: number;
  /** Up to version 0. */
  acceptableRecoveryLagLegacy: number;
  taskOffsetIntervalMs: number;
  /** From version 1 on. */
  acceptableRecoveryLag: Int64;
  status: StreamsGroupHeartbeatResponseStatus[] | null;
  activeTasks: StreamsGroupHeartbeatResponseTaskIds[] | null;
  standbyTasks: StreamsGroupHeartbeatResponseTaskIds[] | null;
  warmupTasks: StreamsGroupHeartbeatResponseTaskIds[] | null;
  /** From version 1 on. */
  topologyDescriptionRequired: boolean;
  endpointInformationEpoch: number;
  partitionsByUserEndpoint: StreamsGroupHeartbeatResponseEndpointToPartitions[] | null;
}

export interface StreamsGroupHeartbeatResponseEndpointToPartitions {
  userEndpoint: StreamsGroupHeartbeatResponseEndpoint;
  activePartitions: StreamsGroupHeartbeatResponseTopicPartition[];
  standbyPartitions: StreamsGroupHeartbeatResponseTopicPartition[];
}

export interface StreamsGroupHeartbeatResponseTopicPartition {
  topic: string;
  partitions: number[];
}

export interface StreamsGroupHeartbeatResponseEndpoint {
  host: string;
  port: number;
}

export interface StreamsGroupHeartbeatResponseTaskIds {
  subtopologyId: string;
  partitions: number[];
}

export interface StreamsGroupHeartbeatResponseStatus {
  statusCode: number;
  statusDetail: string;
}

export const streamsGroupHeartbeatResponse: MessageCodec<StreamsGroupHeartbeatResponse> = messageCodec({
  name: "StreamsGroupHeartbeatResponse",
  apiKey: 88,
  type: "response",
  lowestVersion: 0,
  highestVersion: 1,
  flexibleFrom: 0,
  read: readStreamsGroupHeartbeatResponse,
  write: writeStreamsGroupHeartbeatResponse,
});

function readStreamsGroupHeartbeatResponse(reader: Reader, version: number): StreamsGroupHeartbeatResponse {
  const throttleTimeMs = reader.int32("throttleTimeMs");
  const errorCode = reader.int16("errorCode");
  const errorMessage = reader.compactNullableString("errorMessage");
  const memberId = reader.compactString("memberId");
  const memberEpoch = reader.int32("memberEpoch");
  const heartbeatIntervalMs = reader.int32("heartbeatIntervalMs");
  const acceptableRecoveryLagLegacy = version >= 1 ? 0 : reader.int32("acceptableRecoveryLagLegacy");
  const taskOffsetIntervalMs = reader.int32("taskOffsetIntervalMs");
  const acceptableRecoveryLag = version >= 1 ? reader.int64("acceptableRecoveryLag") : -1;
  const statusLength = reader.compactNullableArrayLength(3, "status");
  const status = statusLength < 0 ? null : readElements(reader, version, statusLength, readStatus, "status");
  const activeTasksLength = reader.compactNullableArrayLength(3, "activeTasks");
  const activeTasks =
    activeTasksLength < 0 ? null
    : readElements(reader, version, activeTasksLength, readTaskIds, "activeTasks");
  const standbyTasksLength = reader.compactNullableArrayLength(3, "standbyTasks");
  const standbyTasks =
    standbyTasksLength < 0 ? null
    : readElements(reader, version, standbyTasksLength, readTaskIds, "standbyTasks");
  const warmupTasksLength = reader.compactNullableArrayLength(3, "warmupTasks");
  const warmupTasks =
    warmupTasksLength < 0 ? null
    : readElements(reader, version, warmupTasksLength, readTaskIds, "warmupTasks");
  const topologyDescriptionRequired = version >= 1 ? reader.bool("topologyDescriptionRequired") : false;
  const endpointInformationEpoch = reader.int32("endpointInformationEpoch");
  const partitionsByUserEndpointLength = reader.compactNullableArrayLength(7, "partitionsByUserEndpoint");
  const partitionsByUserEndpoint =
    partitionsByUserEndpointLength < 0 ? null
    : readElements(reader, version, partitionsByUserEndpointLength, readEndpointToPartitions, "partitionsByUserEndpoint");
  reader.skipTaggedFields();
  return {
    throttleTimeMs,
    errorCode,
    errorMessage,
    memberId,
    memberEpoch,
    heartbeatIntervalMs,
    acceptableRecoveryLagLegacy,
    taskOffsetIntervalMs,
    acceptableRecoveryLag,
    status,
    activeTasks,
    standbyTasks,
    warmupTasks,
    topologyDescriptionRequired,
    endpointInformationEpoch,
    partitionsByUserEndpoint,
  };
}

function readStatus(reader: Reader, _version: number): StreamsGroupHeartbeatResponseStatus {
  const statusCode = reader.int8("statusCode");
  const statusDetail = reader.compactString("statusDetail");
  reader.skipTaggedFields();
  return {
    statusCode,
    statusDetail,
  };
}

function readTaskIds(reader: Reader, _version: number): StreamsGroupHeartbeatResponseTaskIds {
  const subtopologyId = reader.compactString("subtopologyId");
  const partitionsLength = reader.compactArrayLength(4, "partitions");
  const partitions = reader.int32Elements(partitionsLength);
  reader.skipTaggedFields();
  return {
    subtopologyId,
    partitions,
  };
}

function readEndpointToPartitions(reader: Reader, version: number): StreamsGroupHeartbeatResponseEndpointToPartitions {
  const userEndpoint = readField(reader, version, readEndpoint, "userEndpoint");
  const activePartitionsLength = reader.compactArrayLength(3, "activePartitions");
  const activePartitions = readElements(reader, version, activePartitionsLength, readTopicPartition, "activePartitions");
  const standbyPartitionsLength = reader.compactArrayLength(3, "standbyPartitions");
  const standbyPartitions = readElements(reader, version, standbyPartitionsLength, readTopicPartition, "standbyPartitions");
  reader.skipTaggedFields();
  return {
    userEndpoint,
    activePartitions,
    standbyPartitions,
  };
}

function readEndpoint(reader: Reader, _version: number): StreamsGroupHeartbeatResponseEndpoint {
  const host = reader.compactString("host");
  const port = reader.uint16("port");
  reader.skipTaggedFields();
  return {
    host,
    port,
  };
}

function readTopicPartition(reader: Reader, _version: number): StreamsGroupHeartbeatResponseTopicPartition {
  const topic = reader.compactString("topic");
  const partitionsLength = reader.compactArrayLength(4, "partitions");
  const partitions = reader.int32Elements(partitionsLength);
  reader.skipTaggedFields();
  return {
    topic,
    partitions,
  };
}

function writeStreamsGroupHeartbeatResponse(
  writer: Writer,
  version: number,
  message: Encodable<StreamsGroupHeartbeatResponse>,
): void {
  const throttleTimeMs = message.throttleTimeMs ?? 0;
  writer.int32(throttleTimeMs, "throttleTimeMs");
  const errorCode = message.errorCode ?? 0;
  writer.int16(errorCode, "errorCode");
  const errorMessage = message.errorMessage ?? null;
  writer.compactNullableString(errorMessage, "errorMessage");
  const memberId = message.memberId ?? "";
  writer.compactString(memberId, "memberId");
  const memberEpoch = message.memberEpoch ?? 0;
  writer.int32(memberEpoch, "memberEpoch");
  const heartbeatIntervalMs = message.heartbeatIntervalMs ?? 0;
  writer.int32(heartbeatIntervalMs, "heartbeatIntervalMs");
  const acceptableRecoveryLagLegacy = message.acceptableRecoveryLagLegacy ?? 0;
  if (version >= 1) {
    if (acceptableRecoveryLagLegacy !== 0) throw fieldNotInVersionError("acceptableRecoveryLagLegacy", version);
  } else {
    writer.int32(acceptableRecoveryLagLegacy, "acceptableRecoveryLagLegacy");
  }
  const taskOffsetIntervalMs = message.taskOffsetIntervalMs ?? 0;
  writer.int32(taskOffsetIntervalMs, "taskOffsetIntervalMs");
  const acceptableRecoveryLag = message.acceptableRecoveryLag ?? -1;
  if (version >= 1) writer.int64(acceptableRecoveryLag, "acceptableRecoveryLag");
  const status = message.status === undefined ? [] : message.status;
  if (status === null) writer.compactArrayLength(-1);
  else {
    writer.compactArrayLength(status.length);
    writeElements(writer, version, status, writeStatus, "status");
  }
  const activeTasks = message.activeTasks ?? null;
  if (activeTasks === null) writer.compactArrayLength(-1);
  else {
    writer.compactArrayLength(activeTasks.length);
    writeElements(writer, version, activeTasks, writeTaskIds, "activeTasks");
  }
  const standbyTasks = message.standbyTasks ?? null;
  if (standbyTasks === null) writer.compactArrayLength(-1);
  else {
    writer.compactArrayLength(standbyTasks.length);
    writeElements(writer, version, standbyTasks, writeTaskIds, "standbyTasks");
  }
  const warmupTasks = message.warmupTasks ?? null;
  if (warmupTasks === null) writer.compactArrayLength(-1);
  else {
    writer.compactArrayLength(warmupTasks.length);
    writeElements(writer, version, warmupTasks, writeTaskIds, "warmupTasks");
  }
  const topologyDescriptionRequired = message.topologyDescriptionRequired ?? false;
  if (version >= 1) writer.bool(topologyDescriptionRequired);
  else if (topologyDescriptionRequired) throw fieldNotInVersionError("topologyDescriptionRequired", version);
  const endpointInformationEpoch = message.endpointInformationEpoch ?? 0;
  writer.int32(endpointInformationEpoch, "endpointInformationEpoch");
  const partitionsByUserEndpoint = message.partitionsByUserEndpoint ?? null;
  if (partitionsByUserEndpoint === null) writer.compactArrayLength(-1);
  else {
    writer.compactArrayLength(partitionsByUserEndpoint.length);
    writeElements(writer, version, partitionsByUserEndpoint, writeEndpointToPartitions, "partitionsByUserEndpoint");
  }
  writer.uvarint(0);
}

function writeStatus(writer: Writer, _version: number, message: Encodable<StreamsGroupHeartbeatResponseStatus>): void {
  const statusCode = message.statusCode ?? 0;
  writer.int8(statusCode, "statusCode");
  const statusDetail = message.statusDetail ?? "";
  writer.compactString(statusDetail, "statusDetail");
  writer.uvarint(0);
}

function writeTaskIds(
  writer: Writer,
  _version: number,
  message: Encodable<StreamsGroupHeartbeatResponseTaskIds>,
): void {
  const subtopologyId = message.subtopologyId ?? "";
  writer.compactString(subtopologyId, "subtopologyId");
  const partitions = message.partitions ?? [];
  writer.compactArrayLength(partitions.length);
  writer.int32Elements(partitions, "partitions");
  writer.uvarint(0);
}

function writeEndpointToPartitions(
  writer: Writer,
  version: number,
  message: Encodable<StreamsGroupHeartbeatResponseEndpointToPartitions>,
): void {
  const userEndpoint = message.userEndpoint ?? {};
  writeField(writer, version, userEndpoint, writeEndpoint, "userEndpoint");
  const activePartitions = message.activePartitions ?? [];
  writer.compactArrayLength(activePartitions.length);
  writeElements(writer, version, activePartitions, writeTopicPartition, "activePartitions");
  const standbyPartitions = message.standbyPartitions ?? [];
  writer.compactArrayLength(standbyPartitions.length);
  writeElements(writer, version, standbyPartitions, writeTopicPartition, "standbyPartitions");
  writer.uvarint(0);
}

function writeEndpoint(
  writer: Writer,
  _version: number,
  message: Encodable<StreamsGroupHeartbeatResponseEndpoint>,
): void {
  const host = message.host ?? "";
  writer.compactString(host, "host");
  const port = message.port ?? 0;
  writer.uint16(port, "port");
  writer.uvarint(0);
}

function writeTopicPartition(
  writer: Writer,
  _version: number,
  message: Encodable<StreamsGroupHeartbeatResponseTopicPartition>,
): void {
  const topic = message.topic ?? "";
  writer.compactString(topic, "topic");
  const partitions = message.partitions ?? [];
  writer.compactArrayLength(partitions.length);
  writer.int32Elements(partitions, "partitions");
  writer.uvarint(0);
}
