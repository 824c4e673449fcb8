/**
 * Finds the topics with unresolved dead letters. A cluster does not know which topics these are, so the headers of a
 * topic's newest records decide. A name only determines which topics are read first.
 */
import { recordBatch } from "@samsa/protocol/records";
import { permittedTopics } from "../admin/access/permission-checks.ts";
import type { Admin } from "../admin/admin.ts";
import type { Deadline } from "../cluster/deadline.ts";
import { fetchOnce } from "../consumer/reading/fetch-once.ts";
import type { Kafka } from "../kafka.ts";
import { KafkaError } from "../kafka-error.ts";
import { resolvedTopicOf } from "../offsets/resolved-topic.ts";
import { formatTopicPartition } from "../offsets/topic-partition.ts";
import { deadTopicOf, delayedTopicOf } from "../queue/job-record.ts";
import type { PartitionRange } from "../queue/offset-ranges.ts";
import { findQueueNames } from "../queue/queue-state.ts";
import { readyTopicOf, schedulerTopicOf } from "../queue/scheduler/job-events.ts";
import { parseDeadLetter } from "./dead-letter.ts";
import { withResolvedOffsets } from "./resolved-offsets.ts";

export interface DeadLetterTopic {
  readonly topic: string;
  /** The number of unresolved dead letters. */
  readonly letters: number;
  /** False if they were written in transactions, whose markers count too. */
  readonly isExact: boolean;
}

export interface DeadLetterSearch {
  readonly admin: Admin;
  /** For each request. */
  readonly deadline: () => Deadline;
  /** So many topics are read, each with one fetch. */
  readonly topicsMax: number;
}

const likelyName = /dead|dl[qt]|fail|error|poison|reject|invalid|bad|park/i;
/** The last offsets can be the markers of transactions. */
const newestOffsets = 8;
const fetchBytesMax = 16_384;
const topicsAtOnce = 20;
/** A console repeats the search every few seconds. It does not read a topic with other records again for this time. */
const otherTopicMs = 600_000;
const otherTopics = new WeakMap<Kafka, { readonly untilMs: number; readonly ids: Set<string> }>();

/** Leaves out the topics that the user may not read, and those whose requests fail. */
export async function findDeadLetterTopics(kafka: Kafka, search: DeadLetterSearch): Promise<DeadLetterTopic[]> {
  const nowMs = kafka.cluster.world.clock.monotonicMs();
  const known = otherTopics.get(kafka);
  const others = known && nowMs < known.untilMs ? known : { untilMs: nowMs + otherTopicMs, ids: new Set<string>() };
  otherTopics.set(kafka, others);
  const candidates = (await readCandidates(kafka, search)).slice(0, search.topicsMax);
  const inspect = async (ranges: readonly PartitionRange[]): Promise<DeadLetterTopic[]> => {
    const [largest] = ranges.toSorted((a, b) => sizeOf([b]) - sizeOf([a])) as [PartitionRange];
    const id = `${largest.topic} ${largest.topicId}`;
    if (others.ids.has(id)) return [];
    const { hasDeadLetter, isTransactional } = await readNewest(kafka, largest, search.deadline());
    if (!hasDeadLetter) {
      others.ids.add(id);
      return [];
    }
    const marked = await search.deadline().within(withResolvedOffsets(kafka, ranges), "the markers were not read");
    const letters = marked.reduce((left, { resolved }) => left - resolved.size, sizeOf(ranges));
    return letters > 0 ? [{ topic: largest.topic, letters, isExact: !isTransactional }] : [];
  };
  const found: DeadLetterTopic[] = [];
  for (let at = 0; at < candidates.length; at += topicsAtOnce) {
    const inspecting = candidates.slice(at, at + topicsAtOnce).map((ranges) => inspect(ranges).catch(leaveOut));
    found.push(...(await Promise.all(inspecting)).flat());
  }
  return found.sort((a, b) => (a.topic < b.topic ? -1 : 1));
}

/** Returns the partitions with records by topic. Likely names are first, then the topics with the fewest records. */
async function readCandidates(kafka: Kafka, { admin, deadline }: DeadLetterSearch): Promise<PartitionRange[][]> {
  const topics = await admin.topics.list(deadline().remaining);
  const queues = findQueueNames(new Map(topics.map(({ name, partitions }) => [name, partitions.length])));
  const excluded = new Set([
    ...queues.flatMap((queue) => [
      queue,
      delayedTopicOf(queue),
      deadTopicOf(queue),
      schedulerTopicOf(queue),
      readyTopicOf(queue),
    ]),
    ...topics.map(({ name }) => resolvedTopicOf(name)),
  ]);
  const names = topics.map(({ name }) => name).filter((name) => !excluded.has(name) && !name.startsWith("_"));
  if (names.length === 0) return [];
  const readable = await deadline().within(permittedTopics(kafka, names, "READ"), "the permissions were not read");
  const partitions = topics
    .filter(({ name }) => readable.has(name))
    .flatMap(({ name: topic, id: topicId, partitions: all }) =>
      all.filter(({ leader }) => leader >= 0).map(({ partition }) => ({ topic, topicId, partition })),
    );
  const [starts, ends] = await Promise.all(
    (["earliest", "latest"] as const).map(async (at) => {
      const found = await admin.records.offsets(partitions, at, {
        ...deadline().remaining,
        isolation: "read_committed",
      });
      return new Map(found.map((each) => [formatTopicPartition(each), each.offset]));
    }),
  );
  const ranges = partitions.flatMap((each) => {
    const [start, end] = [starts?.get(formatTopicPartition(each)), ends?.get(formatTopicPartition(each))];
    return start !== undefined && end !== undefined && start < end ? { ...each, start, end } : [];
  });
  return [...Map.groupBy(ranges, ({ topic }) => topic)]
    .map(([topic, ofTopic]) => ({ ofTopic, rank: likelyName.test(topic) ? 0 : 1, size: sizeOf(ofTopic) }))
    .sort((a, b) => a.rank - b.rank || a.size - b.size)
    .map(({ ofTopic }) => ofTopic);
}

async function readNewest(
  kafka: Kafka,
  { topic, partition, start, end }: PartitionRange,
  deadline: Deadline,
): Promise<{ readonly hasDeadLetter: boolean; readonly isTransactional: boolean }> {
  const from = { topic, partition, offset: Math.max(start, end - newestOffsets) };
  const options = { deadline, isReadCommitted: false, bytesMax: fetchBytesMax, isServerErrorFinal: true };
  const { bytes, records } = await fetchOnce(kafka.cluster, from, options);
  // A dead letter that was copied back to its topic with all headers is none.
  const hasDeadLetter = records
    .take()
    .some(({ headers }) => (parseDeadLetter(headers?.headers ?? [])?.origin.topic ?? topic) !== topic);
  return { hasDeadLetter, isTransactional: hasDeadLetter && recordBatch.isTransactional(bytes, 0) };
}

const sizeOf = (ranges: readonly PartitionRange[]): number =>
  ranges.reduce((size, { start, end }) => size + end - start, 0);

function leaveOut(error: unknown): never[] {
  if (KafkaError.is(error)) return [];
  throw error;
}
