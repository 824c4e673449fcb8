/** What is known of a topic in the store before it is recovered, and why it must not be. */
import { mapConcurrently, type ObjectStore, ObjectStoreError } from "@samsa/env";
import { type Int64, ProtocolError } from "@samsa/protocol";
import { segmentObjectKeys } from "../layout/object-names.ts";
import { leaseDurationMs, readNewestLeaseTimeMs } from "./broker-leases.ts";
import { parseSegmentMetadata, type StoredSegmentMetadata } from "./parse-segment-metadata.ts";
import type { RemotePartitionListing, RemoteTopicListing, StoredSegmentName } from "./stored-topics.ts";
import { readTopicManifest, type TopicManifest } from "./topic-manifest.ts";

export interface ObjectStoreLocation {
  readonly store: ObjectStore;
  /** The prefix of all keys. */
  readonly prefix: string;
}

export interface RecoverablePartition {
  readonly partition: number;
  readonly startOffset: number;
  /** Exclusive. */
  readonly endOffset: number;
  readonly sizeInBytes: number;
  /** The newest timestamp of its last segment. */
  readonly maxTimestamp: Int64;
}

export interface RemoteTopicState {
  readonly stored: RemoteTopicListing;
  /** Undefined if the topic was written by Apache Kafka. */
  readonly manifest: TopicManifest | undefined;
  readonly partitions: readonly RecoverablePartition[];
  /** When its newest segment was copied. */
  readonly copiedMs: number;
}

export const concurrentReadsMax = 32;

/** Rejects with `ObjectStoreError` or `ProtocolError`. */
export async function readRemoteTopicState(
  context: ObjectStoreLocation,
  stored: RemoteTopicListing,
): Promise<RemoteTopicState> {
  const manifest = await readTopicManifest(context.store, context.prefix, stored);
  const partitions: RecoverablePartition[] = [];
  let copiedMs = 0;
  await mapConcurrently(stored.partitions, concurrentReadsMax, async (partition) => {
    const last = await lastSegment(context, partition);
    if (last === undefined || hasOtherPrefix(last)) return;
    copiedMs = Math.max(copiedMs, last.createdMs);
    partitions.push({
      partition: partition.partition,
      startOffset: partition.segments.find(({ isComplete }) => isComplete)?.startOffset ?? 0,
      endOffset: last.endOffset + 1,
      sizeInBytes: partition.segments.reduce((sum, { storedBytes }) => sum + storedBytes, 0),
      maxTimestamp: last.maxTimestamp,
    });
  });
  partitions.sort((one, other) => one.partition - other.partition);
  return { stored, manifest, partitions, copiedMs };
}

/**
 * A prefix need not end with a slash, so `orders` with the prefix `eu-` looks like `eu-orders` without one. The leases
 * of its cluster would not be found.
 */
function hasOtherPrefix({ partition: { topic }, originalTopic }: StoredSegmentMetadata): boolean {
  return topic !== originalTopic && (topic.endsWith(originalTopic) || originalTopic.endsWith(topic));
}

async function lastSegment(
  context: ObjectStoreLocation,
  partition: RemotePartitionListing,
): Promise<StoredSegmentMetadata | undefined> {
  for (const segment of partition.segments.toReversed()) {
    const described = segment.isComplete ? await readSegmentMetadata(context, partition, segment) : undefined;
    if (described !== undefined) return described;
  }
  return undefined;
}

/** Resolves to undefined if the manifest is damaged or gone. Rejects with `ObjectStoreError`. */
export async function readSegmentMetadata(
  { store, prefix }: ObjectStoreLocation,
  partition: RemotePartitionListing,
  segment: StoredSegmentName,
): Promise<StoredSegmentMetadata | undefined> {
  const { topic, topicId, partition: index } = partition;
  const identity = { topic, topicId, partition: index };
  try {
    const text = (await store.get(segmentObjectKeys(prefix, identity, segment).manifest)).toString("utf8");
    return parseSegmentMetadata(text, { ...segment, partition: identity });
  } catch (error) {
    const isRemoved = error instanceof ObjectStoreError && error.problem === "missing";
    if (isRemoved || error instanceof ProtocolError) return undefined;
    throw error;
  }
}

/**
 * Resolves to a sentence if another cluster may still write to the topic. Rejects with `ObjectStoreError` or
 * `ProtocolError`.
 */
export async function findOtherClusterWriteConflict(
  { store, prefix }: ObjectStoreLocation,
  { manifest, copiedMs }: RemoteTopicState,
  { clusterId, nowMs }: { readonly clusterId: string; readonly nowMs: number },
): Promise<string | undefined> {
  if (manifest?.clusterId === clusterId) return undefined;
  const lastMs = manifest === undefined ? copiedMs : await readNewestLeaseTimeMs(store, prefix, manifest.clusterId);
  if (lastMs === undefined || nowMs - lastMs >= leaseDurationMs) return undefined;
  const owner = manifest === undefined ? "Another cluster" : `Cluster ${manifest.clusterId}`;
  const seconds = Math.max(0, Math.round((nowMs - lastMs) / 1000));
  const left = Math.ceil((lastMs + leaseDurationMs - nowMs) / 1000);
  return `${owner} still uses it: it wrote to the store ${seconds} s ago. Stop that cluster first; if it is lost, try again in ${left} s`;
}
