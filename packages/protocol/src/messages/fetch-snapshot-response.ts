// Generated from facts/rpc.jsonl by packages/protocol/generator; do not edit.
import type { MessageCodec } from "../codec.ts";
import type { Encodable } from "../encodable.ts";
import type { Int64 } from "../int64.ts";
import type { Reader } from "../reader.ts";
import type { Writer } from "../writer.ts";
import { messageCodec } from "../codec.ts";
import { fieldNotInVersionError, tagNotInVersionError } from "../protocol-error.ts";
import { readElements, readField, writeElements, writeField } from "../structs.ts";

const emptyBuffer = Buffer.alloc(0);

export interface FetchSnapshotResponse {
  throttleTimeMs: number;
  errorCode: number;
  topics: FetchSnapshotResponseTopicSnapshot[];
  /** From version 1 on. */
  nodeEndpoints: FetchSnapshotResponseNodeEndpoint[];
}

export interface FetchSnapshotResponseNodeEndpoint {
  /** From version 1 on. */
  nodeId: number;
  /** From version 1 on. */
  host: string;
  /** From version 1 on. */
  port: number;
}

export interface FetchSnapshotResponseTopicSnapshot {
  name: string;
  partitions: FetchSnapshotResponsePartitionSnapshot[];
}

export interface FetchSnapshotResponsePartitionSnapshot {
  index: number;
  errorCode: number;
  snapshotId: FetchSnapshotResponseSnapshotId;
  currentLeader: FetchSnapshotResponseLeaderIdAndEpoch;
  size: Int64;
  position: Int64;
  unalignedRecords: Buffer;
}

export interface FetchSnapshotResponseLeaderIdAndEpoch {
  leaderId: number;
  leaderEpoch: number;
}

export interface FetchSnapshotResponseSnapshotId {
  endOffset: Int64;
  epoch: number;
}

export const fetchSnapshotResponse: MessageCodec<FetchSnapshotResponse> = messageCodec({
  name: "FetchSnapshotResponse",
  apiKey: 59,
  type: "response",
  lowestVersion: 0,
  highestVersion: 1,
  flexibleFrom: 0,
  read: readFetchSnapshotResponse,
  write: writeFetchSnapshotResponse,
});

function readFetchSnapshotResponse(reader: Reader, version: number): FetchSnapshotResponse {
  const throttleTimeMs = reader.int32("throttleTimeMs");
  const errorCode = reader.int16("errorCode");
  const topicsLength = reader.compactArrayLength(3, "topics");
  const topics = readElements(reader, version, topicsLength, readTopicSnapshot, "topics");
  let nodeEndpoints: FetchSnapshotResponseNodeEndpoint[] = [];
  for (let left = reader.uvarint("tagged fields"); left > 0; left--) {
    const tag = reader.uvarint("tag");
    const end = reader.taggedFieldEnd();
    switch (tag) {
      case 0: {
        if (!(version >= 1)) throw tagNotInVersionError(tag, version);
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
    throttleTimeMs,
    errorCode,
    topics,
    nodeEndpoints,
  };
}

function readTopicSnapshot(reader: Reader, version: number): FetchSnapshotResponseTopicSnapshot {
  const name = reader.compactString("name");
  const partitionsLength = reader.compactArrayLength(37, "partitions");
  const partitions = readElements(reader, version, partitionsLength, readPartitionSnapshot, "partitions");
  reader.skipTaggedFields();
  return {
    name,
    partitions,
  };
}

function readPartitionSnapshot(reader: Reader, version: number): FetchSnapshotResponsePartitionSnapshot {
  const index = reader.int32("index");
  const errorCode = reader.int16("errorCode");
  const snapshotId = readField(reader, version, readSnapshotId, "snapshotId");
  let currentLeader: FetchSnapshotResponseLeaderIdAndEpoch = defaultLeaderIdAndEpoch();
  const size = reader.int64("size");
  const position = reader.int64("position");
  const unalignedRecords = reader.compactBytes("unalignedRecords");
  for (let left = reader.uvarint("tagged fields"); left > 0; left--) {
    const tag = reader.uvarint("tag");
    const end = reader.taggedFieldEnd();
    switch (tag) {
      case 0: {
        currentLeader = readField(reader, version, readLeaderIdAndEpoch, "currentLeader");
        reader.checkTaggedFieldEnd(end, "currentLeader");
        break;
      }
      default:
        reader.position = end;
    }
  }
  return {
    index,
    errorCode,
    snapshotId,
    currentLeader,
    size,
    position,
    unalignedRecords,
  };
}

function readSnapshotId(reader: Reader, _version: number): FetchSnapshotResponseSnapshotId {
  const endOffset = reader.int64("endOffset");
  const epoch = reader.int32("epoch");
  reader.skipTaggedFields();
  return {
    endOffset,
    epoch,
  };
}

function defaultLeaderIdAndEpoch(): FetchSnapshotResponseLeaderIdAndEpoch {
  return {
    leaderId: 0,
    leaderEpoch: 0,
  };
}

function readLeaderIdAndEpoch(reader: Reader, _version: number): FetchSnapshotResponseLeaderIdAndEpoch {
  const leaderId = reader.int32("leaderId");
  const leaderEpoch = reader.int32("leaderEpoch");
  reader.skipTaggedFields();
  return {
    leaderId,
    leaderEpoch,
  };
}

function readNodeEndpoint(reader: Reader, _version: number): FetchSnapshotResponseNodeEndpoint {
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

function writeFetchSnapshotResponse(writer: Writer, version: number, message: Encodable<FetchSnapshotResponse>): void {
  const throttleTimeMs = message.throttleTimeMs ?? 0;
  writer.int32(throttleTimeMs, "throttleTimeMs");
  const errorCode = message.errorCode ?? 0;
  writer.int16(errorCode, "errorCode");
  const topics = message.topics ?? [];
  writer.compactArrayLength(topics.length);
  writeElements(writer, version, topics, writeTopicSnapshot, "topics");
  const nodeEndpoints = message.nodeEndpoints ?? [];
  if (version <= 0) if (nodeEndpoints.length !== 0) throw fieldNotInVersionError("nodeEndpoints", version);
  const hasNodeEndpoints = version >= 1 && nodeEndpoints.length !== 0;
  writer.uvarint((hasNodeEndpoints ? 1 : 0));
  if (hasNodeEndpoints) {
    const begin = writer.beginTaggedField(0);
    writer.compactArrayLength(nodeEndpoints.length);
    writeElements(writer, version, nodeEndpoints, writeNodeEndpoint, "nodeEndpoints");
    writer.endTaggedField(begin);
  }
}

function writeTopicSnapshot(
  writer: Writer,
  version: number,
  message: Encodable<FetchSnapshotResponseTopicSnapshot>,
): void {
  const name = message.name ?? "";
  writer.compactString(name, "name");
  const partitions = message.partitions ?? [];
  writer.compactArrayLength(partitions.length);
  writeElements(writer, version, partitions, writePartitionSnapshot, "partitions");
  writer.uvarint(0);
}

function writePartitionSnapshot(
  writer: Writer,
  version: number,
  message: Encodable<FetchSnapshotResponsePartitionSnapshot>,
): void {
  const index = message.index ?? 0;
  writer.int32(index, "index");
  const errorCode = message.errorCode ?? 0;
  writer.int16(errorCode, "errorCode");
  const snapshotId = message.snapshotId ?? {};
  writeField(writer, version, snapshotId, writeSnapshotId, "snapshotId");
  const currentLeader = message.currentLeader ?? {};
  const size = message.size ?? 0;
  writer.int64(size, "size");
  const position = message.position ?? 0;
  writer.int64(position, "position");
  const unalignedRecords = message.unalignedRecords ?? emptyBuffer;
  writer.compactBytes(unalignedRecords, "unalignedRecords");
  const hasCurrentLeader = !isDefaultLeaderIdAndEpoch(currentLeader);
  writer.uvarint((hasCurrentLeader ? 1 : 0));
  if (hasCurrentLeader) {
    const begin = writer.beginTaggedField(0);
    writeField(writer, version, currentLeader, writeLeaderIdAndEpoch, "currentLeader");
    writer.endTaggedField(begin);
  }
}

function writeSnapshotId(writer: Writer, _version: number, message: Encodable<FetchSnapshotResponseSnapshotId>): void {
  const endOffset = message.endOffset ?? 0;
  writer.int64(endOffset, "endOffset");
  const epoch = message.epoch ?? 0;
  writer.int32(epoch, "epoch");
  writer.uvarint(0);
}

function isDefaultLeaderIdAndEpoch(message: Encodable<FetchSnapshotResponseLeaderIdAndEpoch>): boolean {
  const leaderId = message.leaderId ?? 0;
  const leaderEpoch = message.leaderEpoch ?? 0;
  return !(leaderId !== 0 || leaderEpoch !== 0);
}

function writeLeaderIdAndEpoch(
  writer: Writer,
  _version: number,
  message: Encodable<FetchSnapshotResponseLeaderIdAndEpoch>,
): void {
  const leaderId = message.leaderId ?? 0;
  writer.int32(leaderId, "leaderId");
  const leaderEpoch = message.leaderEpoch ?? 0;
  writer.int32(leaderEpoch, "leaderEpoch");
  writer.uvarint(0);
}

function writeNodeEndpoint(
  writer: Writer,
  _version: number,
  message: Encodable<FetchSnapshotResponseNodeEndpoint>,
): void {
  const nodeId = message.nodeId ?? 0;
  writer.int32(nodeId, "nodeId");
  const host = message.host ?? "";
  writer.compactString(host, "host");
  const port = message.port ?? 0;
  writer.uint16(port, "port");
  writer.uvarint(0);
}
