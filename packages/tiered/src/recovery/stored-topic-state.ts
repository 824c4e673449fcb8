/** What is known of a topic in the store before it is recovered, and why it must not be. */
import { type ObjectStore, ObjectStoreError } from "@samsa/env";
import { forEachConcurrently } from "@samsa/log";
import { type Int64, ProtocolError } from "@samsa/protocol";
import type { DescribedSegment } from "../layout/manifest.ts";
import { segmentObjects } from "../layout/object-names.ts";
import { newestSign, signValidMs } from "./broker-signs.ts";
import { describedSegment } from "./described-segment.ts";
import type { StoredPartition, StoredSegmentName, StoredTopic } from "./stored-topics.ts";
import { readTopicNote, type TopicNote } from "./topic-note.ts";

export interface StorePlace {
  readonly store: ObjectStore;
  /** What all keys begin with. */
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

export interface StoredTopicState {
  readonly stored: StoredTopic;
  /** Undefined if the topic was written by Apache Kafka. */
  readonly note: TopicNote | undefined;
  readonly partitions: readonly RecoverablePartition[];
  /** When its newest segment was copied. */
  readonly copiedMs: number;
}

export const readsAtOnce = 32;

/** Rejects with `ObjectStoreError` or `ProtocolError`. */
export async function storedTopicState(place: StorePlace, stored: StoredTopic): Promise<StoredTopicState> {
  const note = await readTopicNote(place.store, place.prefix, stored);
  const partitions: RecoverablePartition[] = [];
  let copiedMs = 0;
  await forEachConcurrently(readsAtOnce, stored.partitions, async (partition) => {
    const last = await lastSegment(place, partition);
    if (last === undefined) return;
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
  return { stored, note, partitions, copiedMs };
}

async function lastSegment(place: StorePlace, partition: StoredPartition): Promise<DescribedSegment | undefined> {
  for (const segment of partition.segments.toReversed()) {
    const described = segment.isComplete ? await readDescribed(place, partition, segment) : undefined;
    if (described !== undefined) return described;
  }
  return undefined;
}

/** Resolves to undefined if the manifest is damaged or gone. Rejects with `ObjectStoreError`. */
export async function readDescribed(
  { store, prefix }: StorePlace,
  partition: StoredPartition,
  segment: StoredSegmentName,
): Promise<DescribedSegment | undefined> {
  const { topic, topicId, partition: index } = partition;
  const identity = { topic, topicId, partition: index };
  try {
    const text = (await store.get(segmentObjects(prefix, identity, segment).manifest)).toString("utf8");
    return describedSegment(text, { ...segment, partition: identity });
  } catch (error) {
    const isGone = error instanceof ObjectStoreError && error.problem === "missing";
    if (isGone || error instanceof ProtocolError) return undefined;
    throw error;
  }
}

/**
 * Resolves to a sentence if another cluster may still write to the topic. Rejects with `ObjectStoreError` or
 * `ProtocolError`.
 */
export async function otherWriter(
  { store, prefix }: StorePlace,
  { note, copiedMs }: StoredTopicState,
  { clusterId, nowMs }: { readonly clusterId: string; readonly nowMs: number },
): Promise<string | undefined> {
  if (note?.clusterId === clusterId) return undefined;
  const lastMs = note === undefined ? copiedMs : await newestSign(store, prefix, note.clusterId);
  if (lastMs === undefined || nowMs - lastMs >= signValidMs) return undefined;
  const who = note === undefined ? "Another cluster" : `Cluster ${note.clusterId}`;
  const seconds = Math.max(0, Math.round((nowMs - lastMs) / 1000));
  const left = Math.ceil((lastMs + signValidMs - nowMs) / 1000);
  return `${who} still uses it: it wrote to the store ${seconds} s ago. Stop that cluster first; if it is lost, try again in ${left} s`;
}
