/**
 * Markers for dead jobs that were retried or discarded, but are still in their log behind older ones. Each is a record
 * `TOPIC_ID PARTITION OFFSET` in a topic of its own, because readers of the dead topic would take it for a job.
 *
 * Tools that write the other jobs again take turns, by the records `lock` and `unlock OFFSET` in the same topic.
 *
 * Invariant: a marker applies only to the dead topic with its id, so it never hides a job of a recreated queue.
 */
import { sleep } from "@samsa/env";
import { noRetention } from "../admin/keep-records.ts";
import type { Kafka } from "../kafka.ts";
import { KafkaError } from "../kafka-error.ts";
import { deadTopicOf, removedTopicOf, type StoredJob } from "./job-record.ts";
import type { JobWriter } from "./job-writer.ts";
import { type PartitionRange, readRange, readRanges } from "./offset-ranges.ts";

/** The holder of a lock has ended if it keeps it for longer. */
const lockMsMax = 60_000;
const lockCheckMs = 100;

/** Permissions for exactly three topics hide the fourth, and its name can be too long. */
function withoutTopic(error: unknown): never[] {
  if (KafkaError.is(error) && ["TOPIC_AUTHORIZATION_FAILED", "INVALID_TOPIC_EXCEPTION"].includes(error.code)) return [];
  throw error;
}

async function* readMarkerRecords(kafka: Kafka, queue: string): AsyncGenerator<readonly StoredJob[]> {
  const [range] = await readRanges(kafka.admin(), removedTopicOf(queue)).catch(withoutTopic);
  if (range !== undefined) yield* readRange(kafka, range);
}

function decodeMarker(value: StoredJob["value"]): { topicId: string | undefined; partition: number; offset: number } {
  const [topicId, ...numbers] = String(value).split(" ");
  const [partition = -1, offset = -1] = numbers.map(Number);
  return { topicId, partition, offset };
}

/** The id of the dead topic that a marker names. Undefined if the record is no marker. */
export function topicIdOfRemovalMarker(value: StoredJob["value"]): string | undefined {
  const { topicId, offset } = decodeMarker(value);
  return offset >= 0 ? topicId : undefined;
}

/** Returns the job that the marker names, if it is in these ranges of the dead topic. */
function findMarkedJob({ value }: StoredJob, dead: readonly PartitionRange[]) {
  const { topicId, partition, offset } = decodeMarker(value);
  const range = dead.find((each) => each.topicId === topicId && each.partition === partition);
  return range !== undefined && offset >= range.start ? { partition, offset, isListed: offset < range.end } : undefined;
}

/** Returns the offsets of the removed jobs in these ranges of the dead topic, by partition. */
export async function readRemovedOffsets(
  kafka: Kafka,
  queue: string,
  dead: readonly PartitionRange[],
): Promise<ReadonlyMap<number, ReadonlySet<number>>> {
  const removed = new Map(dead.map(({ partition }) => [partition, new Set<number>()]));
  if (dead.every(({ start, end }) => start === end)) return removed;
  for await (const markers of readMarkerRecords(kafka, queue))
    for (const marker of markers) {
      const job = findMarkedJob(marker, dead);
      if (job?.isListed) removed.get(job.partition)?.add(job.offset);
    }
  return removed;
}

/** Creates the topic if it is missing. Resolves with whether this user may write markers. */
export async function prepareMarkers(kafka: Kafka, queue: string, writer: JobWriter): Promise<boolean> {
  const { topics } = kafka.admin();
  const name = removedTopicOf(queue);
  let error = (await topics.describe([name]))[0]?.error;
  if (error?.code === "UNKNOWN_TOPIC_OR_PARTITION")
    error = (await topics.tryCreate([{ name, partitions: 1, configs: noRetention }]))[0]?.error;
  if (error !== undefined && error.code !== "TOPIC_ALREADY_EXISTS") return false;
  // An empty marker checks the permission. Otherwise each call would add the job again, and then fail.
  return writer.writeText(name, "").then(
    () => true,
    (refusal: unknown) => {
      withoutTopic(refusal);
      return false;
    },
  );
}

export function writeMarker(writer: JobWriter, queue: string, range: PartitionRange, offset: number): Promise<unknown> {
  return writer.writeText(removedTopicOf(queue), `${range.topicId} ${range.partition} ${offset}`);
}

const isLock = ({ value }: StoredJob): boolean => String(value) === "lock";

/** Returns the offsets of all locks, each with whether it is released. Of the others the first is held. */
async function readLocks(kafka: Kafka, queue: string): Promise<ReadonlyMap<number, boolean>> {
  const locks = new Map<number, boolean>();
  for await (const records of readMarkerRecords(kafka, queue))
    for (const record of records) {
      const [word, offset] = String(record.value).split(" ");
      if (isLock(record)) locks.set(record.offset, false);
      else if (word === "unlock") locks.set(Number(offset), true);
    }
  return locks;
}

/** Runs `work` after that of earlier callers in all processes. Without permissions for the markers it runs at once. */
export async function withRemovalLock<Result>(
  kafka: Kafka,
  queue: string,
  writer: JobWriter,
  work: () => Promise<Result>,
): Promise<Result> {
  if (!(await prepareMarkers(kafka, queue, writer))) return work();
  const { clock } = kafka.cluster.world;
  const unlock = (offset: number) => writer.writeText(removedTopicOf(queue), `unlock ${offset}`);
  const { offset: own } = await writer.writeText(removedTopicOf(queue), "lock");
  try {
    for (let held = { offset: -1, sinceMs: 0 }; ; await sleep(clock, lockCheckMs)) {
      const [first = own] = [...(await readLocks(kafka, queue))].find(([, isReleased]) => !isReleased) ?? [];
      if (first >= own) return await work();
      if (first !== held.offset) held = { offset: first, sinceMs: clock.monotonicMs() };
      else if (clock.monotonicMs() - held.sinceMs > lockMsMax) await unlock(first);
    }
  } finally {
    // After a failure the lock expires, and the next call deletes it.
    await unlock(own)
      .then(() => deleteObsoleteMarkers(kafka, queue))
      .catch(() => {});
  }
}

/** Deletes the oldest markers, as far as their jobs are deleted, and the released locks. */
export async function deleteObsoleteMarkers(kafka: Kafka, queue: string): Promise<void> {
  const dead = await readRanges(kafka.admin(), deadTopicOf(queue));
  const locks = await readLocks(kafka, queue);
  let offset = 0;
  for await (const markers of readMarkerRecords(kafka, queue)) {
    const valid = markers.find((marker) =>
      isLock(marker) ? !locks.get(marker.offset) : findMarkedJob(marker, dead) !== undefined,
    );
    offset = valid?.offset ?? (markers.at(-1) as StoredJob).offset + 1;
    if (valid !== undefined) break;
  }
  if (offset > 0)
    await kafka.admin().records.deleteUnlessHeld([{ topic: removedTopicOf(queue), partition: 0, offset }]);
}
