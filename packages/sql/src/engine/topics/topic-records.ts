/** Reads whole topics, with the records of all partitions merged by timestamp. */

import { type Kafka, KafkaError } from "@samsa/client";
import type { ConsumedPartitionState, RawRecord } from "@samsa/client/internals";
import { foregroundSliceMs, type Timer, TimeSlice } from "@samsa/env";
import type { ProcessingLog } from "../records/graph-context.ts";
import type { RecordHeader } from "../records/row-reader.ts";
import { deletedRecordsError, recreatedTopicError } from "./deleted-records.ts";

export interface TopicRecord extends RawRecord {
  readonly topic: string;
  readonly partition: number;
  /** The record existed when reading started. */
  readonly isOld: boolean;
}

/** By partition. `end` is exclusive. */
export type OffsetRanges = ReadonlyMap<number, { readonly start: number; readonly end: number }>;

/** The start position in each topic. `last`: this many offsets before the end of each partition, or of each range. */
export type StartPositions = ReadonlyMap<
  string,
  "earliest" | "latest" | { readonly last: number; readonly ranges?: OffsetRanges | undefined }
>;

export interface TopicReadOptions {
  /** Stops after the last record that exists now; otherwise waits for new ones. */
  readonly endsWithLast: boolean;
  /** Yields one empty batch after the last record that exists now. */
  readonly marksEnd?: boolean;
  readonly signal: AbortSignal;
  /** Gets the report if records are deleted before they are read. */
  readonly log?: ProcessingLog;
  /** Counts the buffered bytes. */
  readonly memory?: { add(bytes: number): void };
  readonly isolation?: "read_committed" | "read_uncommitted";
  /** For a cache: a single node first syncs the records, so no others can get their offsets. */
  readonly isDurable?: boolean;
}

/** Records in one batch. */
const batchMax = 500;
/** How often the client's metadata is checked for added partitions. */
const partitionCheckIntervalMs = 1000;

interface Partition {
  readonly state: ConsumedPartitionState;
  /** The end offset when reading started. Records before it are merged by timestamp, so the merge waits for them. */
  readonly endOffset: number;
  head: TopicRecord | undefined;
  /** Further records are newer than `endOffset`, and ignored. */
  isOver: boolean;
  /** A record after `endOffset` has been taken. */
  hasNew?: boolean;
}

export async function* readTopicRecords(
  kafka: Kafka,
  topics: StartPositions,
  {
    endsWithLast,
    marksEnd = false,
    signal,
    log,
    memory,
    isolation = "read_committed",
    isDurable = false,
  }: TopicReadOptions,
): AsyncGenerator<readonly TopicRecord[], void, undefined> {
  let wake = (): void => {};
  let failure: { readonly error: unknown } | undefined;
  const fail = (error: unknown): void => {
    failure = { error };
    wake();
  };
  const reader = kafka.partitionReader(
    { isolation },
    {
      isDurable,
      arrived: () => wake(),
      // The next records were deleted, or the topic was deleted and created again.
      outOfRange: (state, isRecreated) => void seekFirst(state, isRecreated).catch(fail),
      failed: fail,
    },
  );
  const seekFirst = async (state: ConsumedPartitionState, isRecreated = false): Promise<void> => {
    const { topic, partition, fetchOffset: offset = 0 } = state;
    // Nothing is fetched meanwhile, so the gap is reported once.
    state.clearPosition();
    const nextOffset = await firstOffset(kafka, state);
    log?.(isRecreated ? recreatedTopicError(topic) : deletedRecordsError({ topic, partition, offset, nextOffset }));
    state.seek(nextOffset);
    wake();
    reader.wake();
  };
  const stop = (): void => wake();
  signal.addEventListener("abort", stop);
  const { clock } = kafka.cluster.world;
  const open = ({ startOffset, endOffset, topic, partition }: PartitionRange): Partition => {
    const state = reader.add({ topic, partition, offset: startOffset });
    state.isMerged = true;
    return { state, endOffset, head: undefined, isOver: false };
  };
  let bufferedBytes = 0;
  let partitionCheck: Timer | undefined;
  try {
    const partitions = (await partitionRangesOf(kafka, topics, isolation)).map(open);
    const followAdded = (): void => {
      partitions.push(...addedPartitions(kafka, partitions).map(open));
      partitionCheck = clock.setTimer(partitionCheckIntervalMs, followAdded, { background: true });
    };
    if (!endsWithLast) followAdded();
    const timeSlice = new TimeSlice(clock, foregroundSliceMs);
    let owesMark = marksEnd;
    while (!signal.aborted) {
      if (timeSlice.isOver) await timeSlice.pause();
      const arrival = Promise.withResolvers<void>();
      wake = arrival.resolve;
      if (failure !== undefined) throw failure.error;
      const before = bufferedBytes;
      bufferedBytes = partitions.reduce((sum, { state }) => sum + state.bufferedBytes, 0);
      memory?.add(bufferedBytes - before);
      const batch = takeInOrder(partitions, endsWithLast);
      if (batch.length > 0) yield batch;
      if (owesMark && partitions.every((partition) => isAtEnd(partition) || partition.hasNew)) {
        owesMark = false;
        yield [];
      }
      if (batch.length > 0) continue;
      if (endsWithLast && partitions.every((partition) => isAtEnd(partition))) return;
      reader.wake();
      await arrival.promise;
    }
  } finally {
    signal.removeEventListener("abort", stop);
    partitionCheck?.cancel();
    memory?.add(-bufferedBytes);
    reader.close();
  }
}

/** An upper limit for the number of records. */
export async function countTopicOffsets(kafka: Kafka, topic: string): Promise<number> {
  const ranges = await partitionRangesOf(kafka, new Map([[topic, "earliest"]]));
  return ranges.reduce((sum, { startOffset, endOffset }) => sum + endOffset - startOffset, 0);
}

/** Markers of transactions do not count. */
export async function hasRecords(kafka: Kafka, topic: string): Promise<boolean> {
  const options = { endsWithLast: true, signal: new AbortController().signal };
  for await (const records of readTopicRecords(kafka, new Map([[topic, "earliest"]]), options))
    if (records.length > 0) return true;
  return false;
}

/** All records of an added partition are new, so it is read from its start. */
function addedPartitions({ cluster }: Kafka, partitions: readonly Partition[]): PartitionRange[] {
  return [...Map.groupBy(partitions, ({ state }) => state.topic)].flatMap(([topic, { length }]) => {
    const added = cluster.metadata.topics.get(topic)?.partitions.slice(length) ?? [];
    return added.map(({ partition }) => ({ topic, partition, startOffset: 0, endOffset: 0 }));
  });
}

function takeInOrder(partitions: readonly Partition[], endsWithLast: boolean): TopicRecord[] {
  const batch: TopicRecord[] = [];
  while (batch.length < batchMax) {
    let first: Partition | undefined;
    for (const partition of partitions) {
      partition.head ??= nextOf(partition, endsWithLast);
      if (partition.head === undefined && !isAtEnd(partition)) return batch;
      if (
        partition.head !== undefined &&
        partition.head.timestamp < (first?.head?.timestamp ?? Number.POSITIVE_INFINITY)
      )
        first = partition;
    }
    if (first?.head === undefined) return batch;
    batch.push(first.head);
    first.head = undefined;
  }
  return batch;
}

function nextOf(partition: Partition, endsWithLast: boolean): TopicRecord | undefined {
  const { state, endOffset } = partition;
  while (state.hasReady && !partition.isOver) {
    const record = state.take();
    if (record === undefined) continue;
    partition.hasNew = record.offset >= endOffset;
    partition.isOver = endsWithLast && partition.hasNew;
    if (partition.isOver) return undefined;
    return { ...record, topic: state.topic, partition: state.partition, isOld: record.offset < endOffset };
  }
  return undefined;
}

/** All records that existed at the start have been returned. */
function isAtEnd({ state, endOffset, head, isOver }: Partition): boolean {
  return head === undefined && (isOver || ((state.fetchOffset ?? 0) >= endOffset && !state.hasReady));
}

export interface PartitionRange {
  readonly topicId?: string | undefined;
  readonly topic: string;
  readonly partition: number;
  readonly startOffset: number;
  readonly endOffset: number;
}

export async function partitionRangesOf(
  kafka: Kafka,
  topics: StartPositions,
  isolation: TopicReadOptions["isolation"] = "read_committed",
): Promise<PartitionRange[]> {
  const admin = kafka.admin();
  const found = await admin.topics.describe([...topics.keys()]);
  const ids = new Map<string, string>();
  const all = found.flatMap((topic) => {
    if (topic.error !== undefined) throw topic.error;
    const { cluster } = kafka;
    // The cached metadata may be that of a deleted topic with the same name.
    const known = cluster.metadata.topics.get(topic.name);
    if (known !== undefined && known.id !== topic.id) cluster.removed(topic.name);
    ids.set(topic.name, topic.id);
    return topic.partitions.map((_, partition) => ({ topic: topic.name, partition }));
  });
  const [ends, starts] = await Promise.all([
    admin.records.offsets(all, "latest", { isolation }),
    admin.records.offsets(all, "earliest"),
  ]);
  return ends.flatMap((end, index) => {
    const start = starts[index];
    if (end.error !== undefined) throw end.error;
    if (start === undefined || start.error !== undefined)
      throw start?.error ?? new Error("a partition has no start offset");
    const from = topics.get(end.topic) ?? "earliest";
    const last = typeof from === "object" ? from.last : from === "latest" ? 0 : Number.POSITIVE_INFINITY;
    const ranges = typeof from === "object" ? from.ranges : undefined;
    const range = ranges?.get(end.partition);
    const endOffset = Math.min(end.offset, range?.end ?? end.offset);
    const startOffset = Math.max(start.offset, range?.start ?? 0, endOffset - last);
    if (ranges !== undefined && (range === undefined || startOffset >= endOffset)) return [];
    const topicId = ids.get(end.topic);
    return [{ topic: end.topic, topicId, partition: end.partition, startOffset, endOffset }];
  });
}

async function firstOffset(kafka: Kafka, { topic, partition }: ConsumedPartitionState): Promise<number> {
  const [first] = await kafka.admin().records.offsets([{ topic, partition }], "earliest");
  if (first === undefined) throw new KafkaError("UNKNOWN_TOPIC_OR_PARTITION", `${topic} has no partition ${partition}`);
  if (first.error !== undefined) throw first.error;
  return first.offset;
}

export interface StoredRecord {
  readonly key: Buffer | null;
  readonly value: Buffer | null;
  readonly timestamp: number;
  readonly headers: { readonly headers: readonly RecordHeader[] } | undefined;
  readonly partition: number;
  readonly offset: number;
}
