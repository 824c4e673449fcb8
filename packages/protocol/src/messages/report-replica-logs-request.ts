// Generated from facts/own-rpc.jsonl by packages/protocol/generator; do not edit.
import type { MessageCodec } from "../codec.ts";
import type { Encodable } from "../encodable.ts";
import type { Int64 } from "../int64.ts";
import type { Reader } from "../reader.ts";
import type { Writer } from "../writer.ts";
import { messageCodec } from "../codec.ts";
import { readElements, writeElements } from "../structs.ts";
import { zeroUuid } from "../uuid.ts";

export interface ReportReplicaLogsRequest {
  brokerId: number;
  brokerEpoch: Int64;
  topics: ReportReplicaLogsRequestTopicLogs[];
}

export interface ReportReplicaLogsRequestTopicLogs {
  topicId: string;
  partitions: ReportReplicaLogsRequestPartitionLog[];
}

export interface ReportReplicaLogsRequestPartitionLog {
  partitionIndex: number;
  currentLeaderEpoch: number;
  isOffline: boolean;
  lastEpoch: number;
  endOffset: Int64;
  supersededReplicas: number[];
}

export const reportReplicaLogsRequest: MessageCodec<ReportReplicaLogsRequest> = messageCodec({
  name: "ReportReplicaLogsRequest",
  apiKey: 1020,
  type: "request",
  lowestVersion: 0,
  highestVersion: 0,
  flexibleFrom: 0,
  read: readReportReplicaLogsRequest,
  write: writeReportReplicaLogsRequest,
});

function readReportReplicaLogsRequest(reader: Reader, version: number): ReportReplicaLogsRequest {
  const brokerId = reader.int32("brokerId");
  const brokerEpoch = reader.int64("brokerEpoch");
  const topicsLength = reader.compactArrayLength(18, "topics");
  const topics = readElements(reader, version, topicsLength, readTopicLogs, "topics");
  reader.skipTaggedFields();
  return {
    brokerId,
    brokerEpoch,
    topics,
  };
}

function readTopicLogs(reader: Reader, version: number): ReportReplicaLogsRequestTopicLogs {
  const topicId = reader.uuid("topicId");
  const partitionsLength = reader.compactArrayLength(22, "partitions");
  const partitions = readElements(reader, version, partitionsLength, readPartitionLog, "partitions");
  reader.skipTaggedFields();
  return {
    topicId,
    partitions,
  };
}

function readPartitionLog(reader: Reader, _version: number): ReportReplicaLogsRequestPartitionLog {
  const partitionIndex = reader.int32("partitionIndex");
  const currentLeaderEpoch = reader.int32("currentLeaderEpoch");
  const isOffline = reader.bool("isOffline");
  const lastEpoch = reader.int32("lastEpoch");
  const endOffset = reader.int64("endOffset");
  let supersededReplicas: number[] = [];
  for (let left = reader.uvarint("tagged fields"); left > 0; left--) {
    const tag = reader.uvarint("tag");
    const end = reader.taggedFieldEnd();
    switch (tag) {
      case 0: {
        const length = reader.compactArrayLength(4, "supersededReplicas");
        supersededReplicas = reader.int32Elements(length);
        reader.checkTaggedFieldEnd(end, "supersededReplicas");
        break;
      }
      default:
        reader.position = end;
    }
  }
  return {
    partitionIndex,
    currentLeaderEpoch,
    isOffline,
    lastEpoch,
    endOffset,
    supersededReplicas,
  };
}

function writeReportReplicaLogsRequest(
  writer: Writer,
  version: number,
  message: Encodable<ReportReplicaLogsRequest>,
): void {
  const brokerId = message.brokerId ?? 0;
  writer.int32(brokerId, "brokerId");
  const brokerEpoch = message.brokerEpoch ?? 0;
  writer.int64(brokerEpoch, "brokerEpoch");
  const topics = message.topics ?? [];
  writer.compactArrayLength(topics.length);
  writeElements(writer, version, topics, writeTopicLogs, "topics");
  writer.uvarint(0);
}

function writeTopicLogs(writer: Writer, version: number, message: Encodable<ReportReplicaLogsRequestTopicLogs>): void {
  const topicId = message.topicId ?? zeroUuid;
  writer.uuid(topicId, "topicId");
  const partitions = message.partitions ?? [];
  writer.compactArrayLength(partitions.length);
  writeElements(writer, version, partitions, writePartitionLog, "partitions");
  writer.uvarint(0);
}

function writePartitionLog(
  writer: Writer,
  _version: number,
  message: Encodable<ReportReplicaLogsRequestPartitionLog>,
): void {
  const partitionIndex = message.partitionIndex ?? 0;
  writer.int32(partitionIndex, "partitionIndex");
  const currentLeaderEpoch = message.currentLeaderEpoch ?? 0;
  writer.int32(currentLeaderEpoch, "currentLeaderEpoch");
  const isOffline = message.isOffline ?? false;
  writer.bool(isOffline);
  const lastEpoch = message.lastEpoch ?? 0;
  writer.int32(lastEpoch, "lastEpoch");
  const endOffset = message.endOffset ?? 0;
  writer.int64(endOffset, "endOffset");
  const supersededReplicas = message.supersededReplicas ?? [];
  const hasSupersededReplicas = supersededReplicas.length !== 0;
  writer.uvarint((hasSupersededReplicas ? 1 : 0));
  if (hasSupersededReplicas) {
    const begin = writer.beginTaggedField(0);
    writer.compactArrayLength(supersededReplicas.length);
    writer.int32Elements(supersededReplicas, "supersededReplicas");
    writer.endTaggedField(begin);
  }
}
