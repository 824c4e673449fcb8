// Generated from facts/rpc.jsonl by packages/protocol/generator; do not edit.
import type { MessageCodec } from "../codec.ts";
import type { Encodable } from "../encodable.ts";
import type { Reader } from "../reader.ts";
import type { Writer } from "../writer.ts";
import { messageCodec } from "../codec.ts";
import { fieldNotInVersionError } from "../protocol-error.ts";
import { readElements, writeElements } from "../structs.ts";

export interface BeginQuorumEpochResponse {
  errorCode: number;
  topics: BeginQuorumEpochResponseTopicData[];
  /** From version 1 on. */
  nodeEndpoints: BeginQuorumEpochResponseNodeEndpoint[];
}

export interface BeginQuorumEpochResponseNodeEndpoint {
  /** From version 1 on. */
  nodeId: number;
  /** From version 1 on. */
  host: string;
  /** From version 1 on. */
  port: number;
}

export interface BeginQuorumEpochResponseTopicData {
  topicName: string;
  partitions: BeginQuorumEpochResponsePartitionData[];
}

export interface BeginQuorumEpochResponsePartitionData {
  partitionIndex: number;
  errorCode: number;
  leaderId: number;
  leaderEpoch: number;
}

export const beginQuorumEpochResponse: MessageCodec<BeginQuorumEpochResponse> = messageCodec({
  name: "BeginQuorumEpochResponse",
  apiKey: 53,
  type: "response",
  lowestVersion: 0,
  highestVersion: 1,
  flexibleFrom: 1,
  read: readBeginQuorumEpochResponse,
  write: writeBeginQuorumEpochResponse,
});

function readBeginQuorumEpochResponse(reader: Reader, version: number): BeginQuorumEpochResponse {
  const errorCode = reader.int16("errorCode");
  const topicsLength = version >= 1 ? reader.compactArrayLength(3, "topics") : reader.arrayLength(6, "topics");
  const topics = readElements(reader, version, topicsLength, readTopicData, "topics");
  let nodeEndpoints: BeginQuorumEpochResponseNodeEndpoint[] = [];
  for (let left = version >= 1 ? reader.uvarint("tagged fields") : 0; left > 0; left--) {
    const tag = reader.uvarint("tag");
    const end = reader.taggedFieldEnd();
    switch (tag) {
      case 0: {
        const length = reader.compactArrayLength(8, "nodeEndpoints");
        nodeEndpoints = readElements(reader, version, length, readNodeEndpoint, "nodeEndpoints");
        reader.checkTaggedFieldEnd(end, "nodeEndpoints");
        break;
      }
      default:
        reader.position = end;
    }
  }
  return {
    errorCode,
    topics,
    nodeEndpoints,
  };
}

function readTopicData(reader: Reader, version: number): BeginQuorumEpochResponseTopicData {
  const topicName = version >= 1 ? reader.compactString("topicName") : reader.string("topicName");
  const partitionsLength =
    version >= 1 ? reader.compactArrayLength(15, "partitions")
    : reader.arrayLength(14, "partitions");
  const partitions = readElements(reader, version, partitionsLength, readPartitionData, "partitions");
  if (version >= 1) reader.skipTaggedFields();
  return {
    topicName,
    partitions,
  };
}

function readPartitionData(reader: Reader, version: number): BeginQuorumEpochResponsePartitionData {
  const partitionIndex = reader.int32("partitionIndex");
  const errorCode = reader.int16("errorCode");
  const leaderId = reader.int32("leaderId");
  const leaderEpoch = reader.int32("leaderEpoch");
  if (version >= 1) reader.skipTaggedFields();
  return {
    partitionIndex,
    errorCode,
    leaderId,
    leaderEpoch,
  };
}

function readNodeEndpoint(reader: Reader, _version: number): BeginQuorumEpochResponseNodeEndpoint {
  const nodeId = reader.int32("nodeId");
  const host = reader.compactString("host");
  const port = reader.uint16("port");
  reader.skipTaggedFields();
  return {
    nodeId,
    host,
    port,
  };
}

function writeBeginQuorumEpochResponse(
  writer: Writer,
  version: number,
  message: Encodable<BeginQuorumEpochResponse>,
): void {
  const errorCode = message.errorCode ?? 0;
  writer.int16(errorCode, "errorCode");
  const topics = message.topics ?? [];
  if (version >= 1) {
    writer.compactArrayLength(topics.length);
    writeElements(writer, version, topics, writeTopicData, "topics");
  } else {
    writer.arrayLength(topics.length);
    writeElements(writer, version, topics, writeTopicData, "topics");
  }
  const nodeEndpoints = message.nodeEndpoints ?? [];
  if (version <= 0) if (nodeEndpoints.length !== 0) throw fieldNotInVersionError("nodeEndpoints", version);
  if (version >= 1) {
    const hasNodeEndpoints = nodeEndpoints.length !== 0;
    writer.uvarint((hasNodeEndpoints ? 1 : 0));
    if (hasNodeEndpoints) {
      const begin = writer.beginTaggedField(0);
      writer.compactArrayLength(nodeEndpoints.length);
      writeElements(writer, version, nodeEndpoints, writeNodeEndpoint, "nodeEndpoints");
      writer.endTaggedField(begin);
    }
  }
}

function writeTopicData(writer: Writer, version: number, message: Encodable<BeginQuorumEpochResponseTopicData>): void {
  const topicName = message.topicName ?? "";
  if (version >= 1) writer.compactString(topicName, "topicName");
  else writer.string(topicName, "topicName");
  const partitions = message.partitions ?? [];
  if (version >= 1) {
    writer.compactArrayLength(partitions.length);
    writeElements(writer, version, partitions, writePartitionData, "partitions");
  } else {
    writer.arrayLength(partitions.length);
    writeElements(writer, version, partitions, writePartitionData, "partitions");
  }
  if (version >= 1) writer.uvarint(0);
}

function writePartitionData(
  writer: Writer,
  version: number,
  message: Encodable<BeginQuorumEpochResponsePartitionData>,
): void {
  const partitionIndex = message.partitionIndex ?? 0;
  writer.int32(partitionIndex, "partitionIndex");
  const errorCode = message.errorCode ?? 0;
  writer.int16(errorCode, "errorCode");
  const leaderId = message.leaderId ?? 0;
  writer.int32(leaderId, "leaderId");
  const leaderEpoch = message.leaderEpoch ?? 0;
  writer.int32(leaderEpoch, "leaderEpoch");
  if (version >= 1) writer.uvarint(0);
}

function writeNodeEndpoint(
  writer: Writer,
  _version: number,
  message: Encodable<BeginQuorumEpochResponseNodeEndpoint>,
): void {
  const nodeId = message.nodeId ?? 0;
  writer.int32(nodeId, "nodeId");
  const host = message.host ?? "";
  writer.compactString(host, "host");
  const port = message.port ?? 0;
  writer.uint16(port, "port");
  writer.uvarint(0);
}
