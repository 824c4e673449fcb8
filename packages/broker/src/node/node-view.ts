/** The read-only view of a running node, for tests and for a console: plain values, created on request. */
import { type BufferPool, FileSystemError } from "@samsa/env";
import type { PartitionLog, SegmentDescription } from "@samsa/log";
import type { MetadataImage } from "@samsa/metadata/image";
import type { NodeServices } from "../handlers/node-services.ts";
import type { RemoteLogSummary } from "../partitions/partition.ts";

export interface PartitionInspection {
  readonly topic: string;
  readonly topicId: string;
  readonly partition: number;
  readonly leaderEpoch: number;
  /** Whether this node is its leader, as far as it knows. */
  readonly isLeader: boolean;
  readonly logStartOffset: number;
  /** The first offset that is in this node's files. */
  readonly localStartOffset: number;
  readonly highWatermark: number;
  readonly lastStableOffset: number;
  readonly logEndOffset: number;
  readonly sizeInBytes: number;
}

export interface NodeInspection {
  readonly clusterId: string;
  /** The id of the active controller, as far as this node knows; else -1. */
  readonly controllerId: number;
  readonly image: MetadataImage;
  readonly partitions: readonly PartitionInspection[];
  readonly connections: number;
  readonly parkedFetches: number;
  readonly fetchSessions: number;
  /** The number of frame and read buffers in use. */
  readonly buffersOutstanding: number;
  readonly bufferBytesHeld: number;
}

export function inspectNode(services: NodeServices, pool: BufferPool, connections: number): NodeInspection {
  return {
    clusterId: services.clusterId,
    controllerId: services.raft.leader.leaderId,
    image: services.partitions.visible,
    partitions: [...services.partitions.all()].map(({ topic, topicId, index, leaderEpoch, isLeader, log }) => ({
      topic,
      topicId,
      partition: index,
      leaderEpoch,
      isLeader,
      logStartOffset: log.logStartOffset,
      localStartOffset: log.localStartOffset,
      highWatermark: log.highWatermark,
      lastStableOffset: log.lastStableOffset,
      logEndOffset: log.logEndOffset,
      sizeInBytes: log.sizeInBytes,
    })),
    connections,
    parkedFetches: services.parkedFetches.size,
    fetchSessions: services.fetchSessions.size,
    buffersOutstanding: pool.outstanding,
    bufferBytesHeld: pool.bytesHeld,
  };
}

/** The segments of the topic's partitions on this node, by partition index. */
export async function inspectSegments(
  { partitions }: NodeServices,
  topic: string,
): Promise<ReadonlyMap<number, readonly SegmentDescription[]>> {
  const byPartition = new Map<number, readonly SegmentDescription[]>();
  for (const { index, log } of partitions.ofTopic(topic)) byPartition.set(index, await segmentsOf(log));
  return byPartition;
}

/** What remote storage has of the topic's partitions on this node, by partition index. */
export function inspectRemoteSegments(
  { partitions, replication }: NodeServices,
  topic: string,
): ReadonlyMap<number, RemoteLogSummary> {
  const byPartition = new Map<number, RemoteLogSummary>();
  for (const partition of partitions.ofTopic(topic)) {
    const stored = partition.log.isTiered ? replication.remoteRecords?.storedPart(partition) : undefined;
    if (stored !== undefined) byPartition.set(partition.index, stored);
  }
  return byPartition;
}

/** The number of records that members of a share group are working on, in each partition that this node leads. */
export function inspectAcquiredRecords(
  { partitions, shareGroups }: NodeServices,
  groupId: string,
  topic: string,
): ReadonlyMap<number, number> {
  const led = [...partitions.ofTopic(topic)].filter(({ isLeader }) => isLeader);
  return new Map(led.map((each) => [each.index, shareGroups.find(groupId, each)?.acquiredCount ?? 0]));
}

/** Returns no segments for a partition whose disk has failed. */
async function segmentsOf(log: PartitionLog): Promise<readonly SegmentDescription[]> {
  try {
    return await log.describeSegments();
  } catch (error) {
    if (error instanceof FileSystemError) return [];
    throw error;
  }
}
