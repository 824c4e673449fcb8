/** One page of a queue's pending or delayed plain jobs, with their attempts and last errors. */
import type { Kafka, TopicPartition } from "@samsa/client";
import {
  Deadline,
  delayedTopicOf,
  formatTopicPartition,
  hasClusterPermission,
  OffsetSet,
  type PartitionRange,
  readDelayedRanges,
  readJobFields,
  readPendingRanges,
  readRange,
  type StoredRecord,
} from "@samsa/client/internals";
import { Type } from "typebox";
import { fetchFinishedOffsets } from "../../groups/share-records.ts";
import { defineApiOperation } from "../../operation.ts";

interface JobPosition {
  readonly partition: number;
  readonly offset: number;
}

interface WaitingJob extends JobPosition {
  readonly id: string;
  /** Whether it only makes a worker call `onDead` for the dead job with this id. */
  readonly isNotice: boolean;
  /** The number of failed attempts. */
  readonly attempts: number;
  /** The message of the last one. */
  readonly error: string | null;
  /** In milliseconds since 1970. */
  readonly dueAt: number;
  /** The first 2,000 bytes, as UTF-8. */
  readonly value: string | null;
}

export interface WaitingJobsPage {
  readonly jobs: readonly WaitingJob[];
  /** The number of jobs on all pages. */
  readonly total: number;
  /** Null on the last page. */
  readonly next: JobPosition | null;
  /** Without the permission ClusterAction, brokers only say how many of the oldest jobs are finished. */
  readonly mayHaveFinishedJobs: boolean;
}

const pageJobsMax = 25;
const shownValueBytesMax = 2000;
const stateTimeoutMs = 5000;

export const listWaitingJobs = defineApiOperation({
  access: "read",
  input: Type.Object({
    name: Type.String(),
    state: Type.Union([Type.Literal("pending"), Type.Literal("delayed")]),
    from: Type.Optional(Type.Object({ partition: Type.Integer({ minimum: 0 }), offset: Type.Integer({ minimum: 0 }) })),
  }),
  needs: ({ name, state }) => ({ topic: ["Read", state === "pending" ? name : delayedTopicOf(name)] }),
  handle: ({ kafka }, { name, state, from = { partition: 0, offset: 0 } }) => readWaitingJobs(kafka, name, state, from),
});

/** The order is that of partitions and offsets. For delayed jobs that is roughly the order of their times. */
async function readWaitingJobs(
  kafka: Kafka,
  queue: string,
  state: "pending" | "delayed",
  from: JobPosition,
): Promise<WaitingJobsPage> {
  const all = await (state === "pending" ? readPendingRanges : readDelayedRanges)(kafka.admin(), queue);
  const total = all.reduce((sum, { count }) => sum + count, 0);
  const ranges = all.filter(({ partition, count }) => partition >= from.partition && count > 0);
  // The stored start offset of a share group is one acknowledgement behind, and waits for a slow job.
  const mixed = ranges.filter(({ start, end, count }) => count < end - start);
  const finished = mixed.length === 0 ? undefined : await readFinishedOffsets(kafka, queue, mixed);
  const mayHaveFinishedJobs = mixed.length > 0 && finished === undefined;
  const jobs: WaitingJob[] = [];
  for (const range of ranges.toSorted((a, b) => a.partition - b.partition)) {
    const skipped = finished?.get(formatTopicPartition(range));
    const start = Math.max(range.start, range.partition === from.partition ? from.offset : 0);
    for await (const record of readUnfinished(kafka, { ...range, start }, skipped ?? new OffsetSet())) {
      const { partition, offset, timestamp } = record;
      if (jobs.length === pageJobsMax) return { jobs, total, next: { partition, offset }, mayHaveFinishedJobs };
      const { id, attempt, at, error = null, deadAfter } = readJobFields(record);
      const value = record.value?.toString("utf8", 0, shownValueBytesMax) ?? null;
      const isNotice = deadAfter !== undefined;
      jobs.push({ partition, offset, id, isNotice, attempts: attempt - 1, error, dueAt: at || timestamp, value });
    }
  }
  return { jobs, total, next: null, mayHaveFinishedJobs };
}

/** Any number of jobs can be finished behind a slow one, so reading starts again behind those. */
async function* readUnfinished(kafka: Kafka, range: PartitionRange, finished: OffsetSet): AsyncGenerator<StoredRecord> {
  for await (const records of readRange(kafka, { ...range, start: finished.firstMissingFrom(range.start) })) {
    yield* records.filter(({ offset }) => !finished.has(offset));
    const start = (records.at(-1) as StoredRecord).offset + 1;
    if (finished.has(start)) return yield* readUnfinished(kafka, { ...range, start }, finished);
  }
}

/** Resolves with undefined if they are unknown. */
async function readFinishedOffsets(
  kafka: Kafka,
  queue: string,
  partitions: readonly TopicPartition[],
): Promise<ReadonlyMap<string, OffsetSet> | undefined> {
  const { cluster } = kafka;
  if (!(await hasClusterPermission(kafka, "CLUSTER_ACTION"))) return undefined;
  const deadline = new Deadline(cluster.world.clock, stateTimeoutMs);
  return fetchFinishedOffsets(cluster, queue, partitions, deadline).catch(() => undefined);
}
