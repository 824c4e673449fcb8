/**
 * Copies the records of a round, with one fetch at a time for each leader of the source.
 *
 * Invariants: a partition that fails does not stop the others; the memory does not depend on the backlog. The standby has
 * the end of a dead job only if it has the job's dead copy. For that, a scheduler's log has its end read before the other
 * topics, and is copied after the topic of its dead jobs.
 */
import { type Admin, KafkaError, type TopicPartition } from "@samsa/client";
import { formatTopicPartition, type TopicInfo } from "@samsa/client/internals";
import { type Link, problemOf } from "../link.ts";
import type { FollowedTopic, TopicStop } from "./copy-topics.ts";
import { fetchBatches } from "./fetch-batches.ts";
import { BrokenCopyError, type LogRange, PartitionCopy, type PartitionMemory } from "./partition-copy.ts";

export interface CopiedRecords {
  /** The partitions whose offsets could be read in both clusters. */
  readonly partitions: readonly PartitionCopy[];
  readonly stopped: Map<string, TopicStop>;
  readonly problems: string[];
  bytes: number;
}

/** For each leader of the source. */
const fetchBytes = 8 * 1024 * 1024;
/** A round with a backlog ends after this time, so that the other partitions get their new records. */
const copyMsMax = 2000;
/** Each comparison holds two batches. */
const checksAtOnce = 32;

const kindOf = ({ deadTopic }: FollowedTopic): "logs" | "others" => (deadTopic === undefined ? "others" : "logs");

export class RecordCopier {
  readonly #link: Link;
  /** By the copy's topic id and the partition. */
  #memories = new Map<string, PartitionMemory>();

  constructor(link: Link) {
    this.#link = link;
  }

  async copy(topics: readonly FollowedTopic[]): Promise<CopiedRecords> {
    const problems: string[] = [];
    const partitions = await this.#readOffsets(topics, problems);
    const result: CopiedRecords = { partitions, problems, stopped: new Map(), bytes: 0 };
    const { others = [], logs = [] } = Object.groupBy(partitions, ({ topic }) => kindOf(topic));
    await this.#copyAll(others, result);
    const unfinished = findUnfinishedTopics(topics, partitions);
    await this.#copyAll(
      logs.filter(({ topic }) => !unfinished.has(topic.deadTopic as string)),
      result,
    );
    return result;
  }

  async #copyAll(partitions: readonly PartitionCopy[], result: CopiedRecords): Promise<void> {
    const byLeader = Map.groupBy(partitions, ({ source }) => source.leader);
    await Promise.all(Array.from(byLeader, ([leader, led]) => this.#copyFrom(leader, led, result)));
  }

  async #readOffsets(topics: readonly FollowedTopic[], problems: string[]): Promise<PartitionCopy[]> {
    const link = this.#link;
    const metadata = await link.standby.cluster.uncachedMetadata(
      topics.map(({ name }) => name),
      link.standby.deadline(),
    );
    // The standby comes first, because another follower may append to it.
    const copies = topics.flatMap(({ name }) => metadata.topics.get(name) ?? []);
    const owns = await readRanges(link.standbyAdmin, [copies], "standby");
    const logsFirst = ["logs", "others"].map((kind) =>
      topics.flatMap((topic) => (kindOf(topic) === kind ? topic.source : [])),
    );
    const sources = await readRanges(link.sourceAdmin, logsFirst, "source");
    const memories = new Map<string, PartitionMemory>();
    const partitions = topics.flatMap((topic) =>
      topic.source.partitions.flatMap(({ partition }) => {
        const key = `${topic.copy.id} ${partition}`;
        const { completeMs, createdMs = 0 } = topic.state;
        const memory = this.#memories.get(key) ?? {
          checkedEnd: -1,
          leaderEpoch: -1,
          lastFetchedEpoch: -1,
          contactMs: createdMs,
          riskyEnd: 0,
        };
        memory.contactMs = Math.max(memory.contactMs, completeMs ?? 0);
        memories.set(key, memory);
        const name = formatTopicPartition({ topic: topic.name, partition });
        const absent = `${name} is being created.`;
        const [source = absent, own = absent] = [sources.get(name), owns.get(name)];
        if (typeof source !== "string" && typeof own !== "string")
          return [new PartitionCopy(link, topic, partition, { source, own }, memory)];
        problems.push(typeof source === "string" ? source : String(own));
        return [];
      }),
    );
    this.#memories = memories;
    return partitions;
  }

  async #copyFrom(leader: number, partitions: readonly PartitionCopy[], result: CopiedRecords): Promise<void> {
    const { clock, source } = this.#link;
    const failed = new Set<PartitionCopy>();
    const isUsable = (copy: PartitionCopy) => !failed.has(copy) && !result.stopped.has(copy.topic.name);
    const attempt = (copy: PartitionCopy, work: Promise<unknown>): Promise<unknown> =>
      work.catch((error: unknown) => {
        failed.add(copy);
        recordFailure(result, copy, error);
      });
    for (let first = 0; first < partitions.length; first += checksAtOnce)
      await Promise.all(partitions.slice(first, first + checksAtOnce).map((copy) => attempt(copy, copy.check())));
    const endMs = clock.monotonicMs() + copyMsMax;
    // Small backlogs come first, so that a large one does not delay them.
    let queue = partitions.toSorted((a, b) => a.recordsBehind - b.recordsBehind);
    do {
      queue = queue.filter((copy) => isUsable(copy) && copy.recordsBehind > 0);
      if (queue.length === 0) break;
      const fetched = await fetchBatches(
        source,
        leader,
        queue.map(({ position }) => position),
        fetchBytes,
      ).catch(problemOf);
      if (typeof fetched === "string") return void result.problems.push(fetched);
      const served = new Set<PartitionCopy>();
      const appends = queue.map((copy, index) => {
        const appending = copy.append(fetched[index] as (typeof fetched)[number]).then((bytes) => {
          result.bytes += bytes;
          if (bytes > 0) served.add(copy);
        });
        return attempt(copy, appending);
      });
      await Promise.all(appends);
      // The source throttles the follower, or loads records from remote storage.
      if (served.size === 0) break;
      // Only the first partition of a fetch gets a batch above the limit.
      queue = [...queue.filter((copy) => !served.has(copy)), ...served];
    } while (clock.monotonicMs() < endMs);
    const usable = partitions.filter((copy) => isUsable(copy) && !copy.topic.isPurged);
    await Promise.all(usable.map((copy) => attempt(copy, copy.moveStart())));
  }
}

/** Call it only when all partitions have reached the round's ends, because any of them may have a record's successor. */
export async function deletePurgedRecords(result: CopiedRecords): Promise<void> {
  const purged = result.partitions.filter(({ topic }) => topic.isPurged && !result.stopped.has(topic.name));
  await Promise.all(
    purged.map((copy) => copy.moveStart().catch((error: unknown) => recordFailure(result, copy, error))),
  );
}

/** A partition without offsets may be behind too. */
function findUnfinishedTopics(topics: readonly FollowedTopic[], partitions: readonly PartitionCopy[]): Set<string> {
  const current = partitions.filter(({ recordsBehind }) => recordsBehind === 0);
  const byTopic = Map.groupBy(current, ({ topic }) => topic);
  const unfinished = topics.filter((topic) => byTopic.get(topic)?.length !== topic.source.partitions.length);
  return new Set(unfinished.map(({ name }) => name));
}

function recordFailure(result: CopiedRecords, { topic }: PartitionCopy, error: unknown): void {
  const isStoppedForGood = error instanceof BrokenCopyError;
  if (isStoppedForGood || (KafkaError.is(error) && error.code === "TOPIC_AUTHORIZATION_FAILED"))
    result.stopped.set(topic.name, { stopped: problemOf(error), isStoppedForGood });
  else result.problems.push(problemOf(error));
}

/**
 * Resolves with the offsets of each partition, or the reason why they are unknown, by the partition's name. The ends of
 * one list of topics are read before those of the next.
 */
async function readRanges(
  admin: Admin,
  lists: readonly (readonly TopicInfo[])[],
  cluster: string,
): Promise<Map<string, LogRange | string>> {
  const ranges = new Map<string, LogRange | string>();
  const onlineOf = ({ name: topic, partitions }: TopicInfo): (TopicPartition & { readonly leader: number })[] =>
    partitions.flatMap(({ partition, leader }) => {
      if (leader >= 0) return { topic, partition, leader };
      ranges.set(formatTopicPartition({ topic, partition }), `${topic}-${partition} has no leader in the ${cluster}.`);
      return [];
    });
  const onlineLists = lists.map((topics) => topics.flatMap(onlineOf)).filter(({ length }) => length > 0);
  const online = onlineLists.flat();
  if (online.length === 0) return ranges;
  // In this order, each record that has replaced a deleted one lies below the ends.
  const starts = await admin.records.offsets(online, "earliest");
  let ends: typeof starts = [];
  for (const list of onlineLists) ends = ends.concat(await admin.records.offsets(list, "latest"));
  for (const [index, partition] of online.entries()) {
    const { offset: start = 0, error: startError } = starts[index] ?? {};
    const { offset: end = 0, leaderEpoch = -1, error = startError } = ends[index] ?? {};
    const range = { leader: partition.leader, leaderEpoch, start: Math.min(start, end), end };
    ranges.set(formatTopicPartition(partition), error === undefined ? range : `In the ${cluster}: ${problemOf(error)}`);
  }
  return ranges;
}
