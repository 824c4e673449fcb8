/** Reads the state of queues from their topics and groups. It creates nothing. */
import { permittedTopics } from "../admin/access/permission-checks.ts";
import type { Admin } from "../admin/admin.ts";
import { describeGroupOf, findSlowestGroups } from "../admin/groups/slowest-groups.ts";
import { successful } from "../admin/requests/requests.ts";
import { Deadline } from "../cluster/deadline.ts";
import { fetchOnce } from "../consumer/reading/fetch-once.ts";
import type { Kafka } from "../kafka.ts";
import { KafkaError } from "../kafka-error.ts";
import { formatTopicPartition } from "../offsets/topic-partition.ts";
import { deadTopicOf, delayedTopicOf, delayLevels, recurringTopicOf, removedTopicOf } from "./job-record.ts";
import { type PartitionRange, readRanges } from "./offset-ranges.ts";
import { readRemovedOffsets } from "./removal-markers.ts";
import { readyTopicOf, schedulerTopicOf } from "./scheduler/job-events.ts";
import { countWorkersIgnoringPause } from "./scheduler/paused-workers.ts";
import { ScheduledJobs } from "./scheduler/scheduled-jobs.ts";

/** The number of a queue's jobs in each state. */
export interface QueueCounts {
  /** Jobs that are due, including the running ones. */
  readonly pending: number;
  /** Jobs that wait for their time or their next attempt. */
  readonly delayed: number;
  readonly dead: number;
}

export interface QueueState extends QueueCounts {
  readonly name: string;
  readonly workers: number;
  readonly isPaused: boolean;
  /** The workers that start jobs although the queue is paused. */
  readonly workersIgnoringPause: number;
  /** Whether a worker is elected to run the jobs with ids, groups and priorities. Most queues have no such jobs. */
  readonly scheduler: "unused" | "running" | "missing";
  /** Whether the oldest pending job has used half of its topic's retention. */
  readonly isExpiring: boolean;
  /** A sentence that names another group for which the workers have kept a job for an hour; null without one. */
  readonly keptJobs: string | null;
}

/** `counts` reads at most so much of each partition. */
const exactOffsetsMax = 1000;
const exactBytesMax = 131_072;
const keptMsMin = 3_600_000;
const slowestGroupsOptions = { timeoutMs: 5000 };

/** `partitionCounts` has the number of partitions by topic. */
export function findQueueNames(partitionCounts: ReadonlyMap<string, number>): string[] {
  const isQueue = (name: string): boolean =>
    (partitionCounts.get(delayedTopicOf(name)) ?? 0) >= delayLevels && partitionCounts.has(deadTopicOf(name));
  return [...partitionCounts.keys()].filter(isQueue).sort();
}

/** The names that the topics of these queues have, whether they exist or not. */
export function findQueueTopics(partitionCounts: ReadonlyMap<string, number>): ReadonlySet<string> {
  const parts = [delayedTopicOf, deadTopicOf, removedTopicOf, recurringTopicOf, schedulerTopicOf, readyTopicOf];
  return new Set(findQueueNames(partitionCounts).flatMap((name) => [name, ...parts.map((topicOf) => topicOf(name))]));
}

export async function listQueueNames(admin: Admin): Promise<string[]> {
  return findQueueNames(new Map((await admin.topics.list()).map(({ name, partitions }) => [name, partitions.length])));
}

export async function readQueueCounts(kafka: Kafka, name: string, admin: Admin = kafka.admin()): Promise<QueueCounts> {
  const [pending, delayed, dead, scheduled] = await Promise.all([
    readPendingRanges(admin, name).then((ranges) => countJobs(kafka, ranges)),
    readDelayedRanges(admin, name).then((ranges) => countJobs(kafka, ranges)),
    readDead(kafka, admin, name),
    new ScheduledJobs(kafka, name).count(withoutEnd(kafka)),
  ]);
  return { pending: pending + scheduled.pending, delayed: delayed + scheduled.delayed, dead };
}

/**
 * The markers and aborted jobs of transactions have offsets too, so one job of a transaction would count as two. Only the
 * records tell them apart, so a short range is read. Without READ, or in a long backlog, the offsets count.
 * All ranges belong to one topic.
 */
async function countJobs(kafka: Kafka, ranges: readonly UnfinishedRange[]): Promise<number> {
  // The broker would log each fetch that it denies.
  let readable: Promise<ReadonlySet<string>> | undefined;
  const counting = ranges.map(async ({ topic, partition, start, end, count }) => {
    if (count === 0 || end - start > exactOffsetsMax) return count;
    const options = {
      deadline: kafka.requestDeadline(withoutEnd(kafka)),
      isReadCommitted: true,
      bytesMax: exactBytesMax,
    };
    try {
      readable ??= permittedTopics(kafka, [topic], "READ");
      if (!(await readable).has(topic)) return count;
      const { records } = await fetchOnce(kafka.cluster, { topic, partition, offset: start }, options);
      let jobs = 0;
      for (let some = records.take(); some.length > 0; some = records.take())
        jobs += some.filter(({ offset }) => offset < end).length;
      return Math.min(count, jobs + Math.max(0, end - records.nextOffset));
    } catch (error) {
      // A worker may also have deleted the records meanwhile. Other checks report a partition that cannot be read.
      if (KafkaError.is(error)) return count;
      throw error;
    }
  });
  return sum(await Promise.all(counting));
}

/** Each request still has the client's timeout. */
const withoutEnd = (kafka: Kafka): Deadline => new Deadline(kafka.cluster.world.clock, Number.POSITIVE_INFINITY);

export async function readQueueState(kafka: Kafka, name: string, admin: Admin = kafka.admin()): Promise<QueueState> {
  const nowMs = kafka.cluster.world.clock.nowMs();
  const [counts, [group]] = await Promise.all([
    readQueueCounts(kafka, name, admin),
    admin.shareGroups.describe([name]),
  ]);
  if (group?.error !== undefined) withoutGroup(group.error);
  const isExpiring = counts.pending > 0 && (await hasExpiringJob(admin, name, nowMs));
  const keptJobs = (await findKeptJobs(kafka, admin, name)) ?? (await findKeptJobs(kafka, admin, delayedTopicOf(name)));
  // A worker has a second member for the jobs of the scheduler.
  const workers = group?.members?.filter(({ topics }) => !topics.includes(readyTopicOf(name))).length ?? 0;
  return { name, ...counts, workers, ...(await readScheduler(kafka, admin, name)), isExpiring, keptJobs };
}

async function readScheduler(
  kafka: Kafka,
  admin: Admin,
  name: string,
): Promise<Pick<QueueState, "isPaused" | "workersIgnoringPause" | "scheduler">> {
  const jobs = new ScheduledJobs(kafka, name);
  if (!(await jobs.isUsed())) return { isPaused: false, workersIgnoringPause: 0, scheduler: "unused" };
  const [group] = await admin.groups.describe([schedulerTopicOf(name)]);
  if (group?.error !== undefined) withoutGroup(group.error);
  const isPaused = await jobs.isPaused(withoutEnd(kafka));
  return {
    isPaused,
    workersIgnoringPause: isPaused ? ((await countWorkersIgnoringPause(admin, name)) ?? 0) : 0,
    scheduler: group?.members?.length ? "running" : "missing",
  };
}

/** The workers' own group has the name of its topic. */
async function findKeptJobs(kafka: Kafka, admin: Admin, topic: string): Promise<string | null> {
  const sinceMs = kafka.cluster.world.clock.nowMs() - keptMsMin;
  const ranges = (await readRanges(admin, topic)).filter(({ start, end }) => start < end);
  if (ranges.length === 0 || sinceMs < 0) return null;
  const firstRecent = successful(await admin.records.offsets(ranges, sinceMs)).map(({ offset }) => offset);
  const old = ranges
    .map((range, index) => (firstRecent[index] === -1 ? range : { ...range, end: firstRecent[index] ?? 0 }))
    .filter(({ start, end }) => start < end);
  if (old.length === 0) return null;
  // Other checks report an unavailable coordinator, and the counts are of use without this.
  const groups = await findSlowestGroups(kafka, { topics: [topic], ignoredGroupId: topic }, slowestGroupsOptions).catch(
    () => undefined,
  );
  for (const range of old) {
    const slowest = groups?.positions.get(formatTopicPartition(range));
    if (slowest !== undefined && slowest.offset < range.end)
      return `${topic} keeps its jobs for ${describeGroupOf(slowest)}, which is more than an hour behind.`;
  }
  return null;
}

/** A partition from its oldest unfinished job on. */
interface UnfinishedRange extends PartitionRange {
  /** The number of unfinished jobs. */
  readonly count: number;
}

export async function readPendingRanges(admin: Admin, topic: string): Promise<UnfinishedRange[]> {
  const shared = successful(await admin.shareGroups.offsets(topic).catch(withoutGroup));
  return (await readRanges(admin, topic)).map((range) => {
    const found = shared.find((each) => each.topic === topic && each.partition === range.partition);
    const start = Math.max(range.start, found?.startOffset ?? 0);
    return { ...range, start, count: Math.max(0, Math.min(range.end - start, found?.lag ?? range.end)) };
  });
}

export async function readDelayedRanges(admin: Admin, queue: string): Promise<UnfinishedRange[]> {
  const topic = delayedTopicOf(queue);
  const committed = successful(await admin.groups.offsets(topic).catch(withoutGroup));
  return (await readRanges(admin, topic)).map((range) => {
    const found = committed.find((each) => each.topic === topic && each.partition === range.partition);
    const start = Math.max(range.start, found?.offset ?? 0);
    return { ...range, start, count: Math.max(0, range.end - start) };
  });
}

/** Counting needs only DESCRIBE. Without READ on the removal markers, their jobs count as dead. */
async function readDead(kafka: Kafka, admin: Admin, name: string): Promise<number> {
  const ranges = await readRanges(admin, deadTopicOf(name));
  const removed = await readRemovedOffsets(kafka, name, ranges).catch((error: unknown) => {
    if (KafkaError.is(error) && error.code === "TOPIC_AUTHORIZATION_FAILED") return undefined;
    throw error;
  });
  return sum(ranges.map(({ partition, start, end }) => end - start - (removed?.get(partition)?.size ?? 0)));
}

async function hasExpiringJob(admin: Admin, name: string, nowMs: number): Promise<boolean> {
  const [topic] = await admin.configs.describe([{ type: "topic", name }], { keys: ["retention.ms"] });
  const retentionMs = Number(topic?.configs?.[0]?.value ?? -1);
  if (retentionMs < 0 || retentionMs / 2 > nowMs) return false;
  const pending = (await readPendingRanges(admin, name)).filter(({ count }) => count > 0);
  const recent = successful(await admin.records.offsets(pending, nowMs - retentionMs / 2));
  return recent.some(({ offset }, index) => offset < 0 || offset > (pending[index]?.start ?? offset));
}

/** A group exists only after its first worker. */
function withoutGroup(error: unknown): never[] {
  if (KafkaError.is(error) && error.code === "GROUP_ID_NOT_FOUND") return [];
  throw error;
}

const sum = (numbers: readonly number[]): number => numbers.reduce((total, each) => total + each, 0);
