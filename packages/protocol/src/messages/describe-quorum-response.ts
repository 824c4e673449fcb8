// Generated from facts/rpc.jsonl by packages/protocol/generator; do not edit.
import type { MessageCodec } from "../codec.ts";
import type { Encodable } from "../encodable.ts";
import type { Int64 } from "../int64.ts";
import type { Reader } from "../reader.ts";
import type { Writer } from "../writer.ts";
import { messageCodec } from "../codec.ts";
import { fieldNotInVersionError } from "../protocol-error.ts";
import { readElements, writeElements } from "../structs.ts";
import { zeroUuid } from "../uuid.ts";

export interface DescribeQuorumResponse {
  errorCode: number;
  /** From version 2 on. */
  errorMessage: string | null;
  topics: DescribeQuorumResponseTopicData[];
  /** From version 2 on. */
  nodes: DescribeQuorumResponseNode[];
}

export interface DescribeQuorumResponseNode {
  /** From version 2 on. */
  nodeId: number;
  /** From version 2 on. */
  listeners: DescribeQuorumResponseListener[];
}

export interface DescribeQuorumResponseListener {
  /** From version 2 on. */
  name: string;
  /** From version 2 on. */
  host: string;
  /** From version 2 on. */
  port: number;
}

export interface DescribeQuorumResponseTopicData {
  topicName: string;
  partitions: DescribeQuorumResponsePartitionData[];
}

export interface DescribeQuorumResponsePartitionData {
  partitionIndex: number;
  errorCode: number;
  /** From version 2 on. */
  errorMessage: string | null;
  leaderId: number;
  leaderEpoch: number;
  highWatermark: Int64;
  currentVoters: DescribeQuorumResponseReplicaState[];
  observers: DescribeQuorumResponseReplicaState[];
}

export interface DescribeQuorumResponseReplicaState {
  replicaId: number;
  /** From version 2 on. */
  replicaDirectoryId: string;
  logEndOffset: Int64;
  /** From version 1 on. */
  lastFetchTimestamp: Int64;
  /** From version 1 on. */
  lastCaughtUpTimestamp: Int64;
}

export const describeQuorumResponse: MessageCodec<DescribeQuorumResponse> = messageCodec({
  name: "DescribeQuorumResponse",
  apiKey: 55,
  type: "response",
  lowestVersion: 0,
  highestVersion: 2,
  flexibleFrom: 0,
  read: readDescribeQuorumResponse,
  write: writeDescribeQuorumResponse,
});

function readDescribeQuorumResponse(reader: Reader, version: number): DescribeQuorumResponse {
  const errorCode = reader.int16("errorCode");
  const errorMessage = version >= 2 ? reader.compactNullableString("errorMessage") : "";
  const topicsLength = reader.compactArrayLength(3, "topics");
  const topics = readElements(reader, version, topicsLength, readTopicData, "topics");
  const nodesLength = version >= 2 ? reader.compactArrayLength(6, "nodes") : 0;
  const nodes = readElements(reader, version, nodesLength, readNode, "nodes");
  reader.skipTaggedFields();
  return {
    errorCode,
    errorMessage,
    topics,
    nodes,
  };
}

function readTopicData(reader: Reader, version: number): DescribeQuorumResponseTopicData {
  const topicName = reader.compactString("topicName");
  const partitionsLength =
    version >= 2 ? reader.compactArrayLength(26, "partitions")
    : reader.compactArrayLength(25, "partitions");
  const partitions = readElements(reader, version, partitionsLength, readPartitionData, "partitions");
  reader.skipTaggedFields();
  return {
    topicName,
    partitions,
  };
}

function readPartitionData(reader: Reader, version: number): DescribeQuorumResponsePartitionData {
  const partitionIndex = reader.int32("partitionIndex");
  const errorCode = reader.int16("errorCode");
  const errorMessage = version >= 2 ? reader.compactNullableString("errorMessage") : "";
  const leaderId = reader.int32("leaderId");
  const leaderEpoch = reader.int32("leaderEpoch");
  const highWatermark = reader.int64("highWatermark");
  const currentVotersLength =
    version >= 2 ? reader.compactArrayLength(45, "currentVoters")
    : version >= 1 ? reader.compactArrayLength(29, "currentVoters")
    : reader.compactArrayLength(13, "currentVoters");
  const currentVoters = readElements(reader, version, currentVotersLength, readReplicaState, "currentVoters");
  const observersLength =
    version >= 2 ? reader.compactArrayLength(45, "observers")
    : version >= 1 ? reader.compactArrayLength(29, "observers")
    : reader.compactArrayLength(13, "observers");
  const observers = readElements(reader, version, observersLength, readReplicaState, "observers");
  reader.skipTaggedFields();
  return {
    partitionIndex,
    errorCode,
    errorMessage,
    leaderId,
    leaderEpoch,
    highWatermark,
    currentVoters,
    observers,
  };
}

function readReplicaState(reader: Reader, version: number): DescribeQuorumResponseReplicaState {
  const replicaId = reader.int32("replicaId");
  const replicaDirectoryId = version >= 2 ? reader.uuid("replicaDirectoryId") : zeroUuid;
  const logEndOffset = reader.int64("logEndOffset");
  const lastFetchTimestamp = version >= 1 ? reader.int64("lastFetchTimestamp") : -1;
  const lastCaughtUpTimestamp = version >= 1 ? reader.int64("lastCaughtUpTimestamp") : -1;
  reader.skipTaggedFields();
  return {
    replicaId,
    replicaDirectoryId,
    logEndOffset,
    lastFetchTimestamp,
    lastCaughtUpTimestamp,
  };
}

function readNode(reader: Reader, version: number): DescribeQuorumResponseNode {
  const nodeId = reader.int32("nodeId");
  const listenersLength = reader.compactArrayLength(5, "listeners");
  const listeners = readElements(reader, version, listenersLength, readListener, "listeners");
  reader.skipTaggedFields();
  return {
    nodeId,
    listeners,
  };
}

function readListener(reader: Reader, _version: number): DescribeQuorumResponseListener {
  const name = reader.compactString("name");
  const host = reader.compactString("host");
  const port = reader.uint16("port");
  reader.skipTaggedFields();
  return {
    name,
    host,
    port,
  };
}

function writeDescribeQuorumResponse(
  writer: Writer,
  version: number,
  message: Encodable<DescribeQuorumResponse>,
): void {
  const errorCode = message.errorCode ?? 0;
  writer.int16(errorCode, "errorCode");
  const errorMessage = message.errorMessage === undefined ? "" : message.errorMessage;
  if (version >= 2) writer.compactNullableString(errorMessage, "errorMessage");
  const topics = message.topics ?? [];
  writer.compactArrayLength(topics.length);
  writeElements(writer, version, topics, writeTopicData, "topics");
  const nodes = message.nodes ?? [];
  if (version >= 2) {
    writer.compactArrayLength(nodes.length);
    writeElements(writer, version, nodes, writeNode, "nodes");
  } else {
    if (nodes.length !== 0) throw fieldNotInVersionError("nodes", version);
  }
  writer.uvarint(0);
}

function writeTopicData(writer: Writer, version: number, message: Encodable<DescribeQuorumResponseTopicData>): void {
  const topicName = message.topicName ?? "";
  writer.compactString(topicName, "topicName");
  const partitions = message.partitions ?? [];
  writer.compactArrayLength(partitions.length);
  writeElements(writer, version, partitions, writePartitionData, "partitions");
  writer.uvarint(0);
}

function writePartitionData(
  writer: Writer,
  version: number,
  message: Encodable<DescribeQuorumResponsePartitionData>,
): void {
  const partitionIndex = message.partitionIndex ?? 0;
  writer.int32(partitionIndex, "partitionIndex");
  const errorCode = message.errorCode ?? 0;
  writer.int16(errorCode, "errorCode");
  const errorMessage = message.errorMessage === undefined ? "" : message.errorMessage;
  if (version >= 2) writer.compactNullableString(errorMessage, "errorMessage");
  const leaderId = message.leaderId ?? 0;
  writer.int32(leaderId, "leaderId");
  const leaderEpoch = message.leaderEpoch ?? 0;
  writer.int32(leaderEpoch, "leaderEpoch");
  const highWatermark = message.highWatermark ?? 0;
  writer.int64(highWatermark, "highWatermark");
  const currentVoters = message.currentVoters ?? [];
  writer.compactArrayLength(currentVoters.length);
  writeElements(writer, version, currentVoters, writeReplicaState, "currentVoters");
  const observers = message.observers ?? [];
  writer.compactArrayLength(observers.length);
  writeElements(writer, version, observers, writeReplicaState, "observers");
  writer.uvarint(0);
}

function writeReplicaState(
  writer: Writer,
  version: number,
  message: Encodable<DescribeQuorumResponseReplicaState>,
): void {
  const replicaId = message.replicaId ?? 0;
  writer.int32(replicaId, "replicaId");
  const replicaDirectoryId = message.replicaDirectoryId ?? zeroUuid;
  if (version >= 2) writer.uuid(replicaDirectoryId, "replicaDirectoryId");
  else if (replicaDirectoryId !== zeroUuid) throw fieldNotInVersionError("replicaDirectoryId", version);
  const logEndOffset = message.logEndOffset ?? 0;
  writer.int64(logEndOffset, "logEndOffset");
  const lastFetchTimestamp = message.lastFetchTimestamp ?? -1;
  if (version >= 1) writer.int64(lastFetchTimestamp, "lastFetchTimestamp");
  const lastCaughtUpTimestamp = message.lastCaughtUpTimestamp ?? -1;
  if (version >= 1) writer.int64(lastCaughtUpTimestamp, "lastCaughtUpTimestamp");
  writer.uvarint(0);
}

function writeNode(writer: Writer, version: number, message: Encodable<DescribeQuorumResponseNode>): void {
  const nodeId = message.nodeId ?? 0;
  writer.int32(nodeId, "nodeId");
  const listeners = message.listeners ?? [];
  writer.compactArrayLength(listeners.length);
  writeElements(writer, version, listeners, writeListener, "listeners");
  writer.uvarint(0);
}

function writeListener(writer: Writer, _version: number, message: Encodable<DescribeQuorumResponseListener>): void {
  const name = message.name ?? "";
  writer.compactString(name, "name");
  const host = message.host ?? "";
  writer.compactString(host, "host");
  const port = message.port ?? 0;
  writer.uint16(port, "port");
  writer.uvarint(0);
}
