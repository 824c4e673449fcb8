/** Finds the offset at which a task starts: the committed one, or else the application's choice. */
import type { Kafka } from "@samsa/client";
import {
  type CommittedOffset,
  type ConsumedPartitionState,
  Deadline,
  fetchCommittedOffsets,
  listOffsetsForTimestamp,
  listOffsetsTimestamps,
  type OffsetWithTopicId,
  type TopicInfo,
} from "@samsa/client/internals";
import type { Logger } from "@samsa/env";
import type { Topology } from "../graph/topology.ts";
import { fetchKnownPartitions, knownPartitionsOf } from "./added-partitions.ts";
import type { InternalRunOptions } from "./options.ts";
import { taskOpenTimeoutMs } from "./tasks/partition-tailers.ts";

export interface StartOffset extends CommittedOffset {
  /**
   * True if the group has no committed offset and this one must be committed even if no record arrives. Otherwise the
   * next start would skip the records that have arrived in the meantime, or not notice that they were deleted.
   */
  readonly mustBeCommitted: boolean;
  /** True if `from` has selected the offset, as at the first start of the application. */
  readonly isInitial?: boolean;
  /** The topic can be recreated while the task restores its stores. */
  readonly topicId: string;
  /** With it, the broker tells whether the log was truncated since the commit. */
  readonly leaderEpoch?: number;
  /** Only for a topic that is read from `latest`; see `added-partitions.ts`. */
  readonly knownPartitions?: number | undefined;
}

/** Processed records whose offsets could not be committed, because the group had already reassigned the task. */
export interface UncommittedProgress {
  readonly done: OffsetWithTopicId;
  /** The committed offset at which the work began. If the group still has it, no other instance has continued. */
  readonly from: number | undefined;
}

interface TopicPartition {
  readonly topic: string;
  readonly partition: number;
}

interface Input extends TopicPartition {
  readonly topicId: string | undefined;
}

export class StartOffsets {
  readonly #kafka: Kafka;
  readonly #logger: Logger;
  readonly #options: InternalRunOptions;
  /** The topics that the application does not read from the start when it runs for the first time. */
  readonly #late: ReadonlyMap<string, "latest" | readonly number[]>;
  /** Keyed by topic and partition. */
  readonly #doneWork = new Map<string, UncommittedProgress>();
  /** The topics that `from` refers to: those in the options, or else the first ones seen. */
  readonly #firstTopicIds: Map<string, string>;
  /** The number of partitions that each topic had when this instance first read it. */
  readonly #firstCounts = new Map<string, number>();
  /** The id of the last recreated topic that was reported, by topic and partition. */
  readonly #reportedTopicIds = new Map<string, string | undefined>();

  constructor(kafka: Kafka, logger: Logger, topology: Topology, options: InternalRunOptions) {
    this.#kafka = kafka;
    this.#logger = logger;
    this.#options = options;
    this.#firstTopicIds = new Map(options.topicIds);
    const late = new Map<string, "latest" | readonly number[]>();
    for (const step of topology.steps) {
      const start = topology.starts.get(step.name);
      if (step.kind === "source" && start !== undefined) for (const topic of step.topics) late.set(topic, start);
    }
    this.#late = late;
  }

  keep(work: readonly UncommittedProgress[]): void {
    for (const each of work) this.#doneWork.set(nameOf(each.done), each);
  }

  /** The next reader of these topics is their first one, so it is not told that they were recreated. */
  forget(topics: readonly string[]): void {
    for (const topic of topics) this.#firstTopicIds.delete(topic);
  }

  /** Leaves out the topics that lack the partition, because merged topics can have different numbers of partitions. */
  async of(topics: readonly string[], partition: number, signal: AbortSignal): Promise<StartOffset[]> {
    const { cluster } = this.#kafka;
    const deadline = new Deadline(cluster.world.clock, taskOpenTimeoutMs, signal);
    // The request names no member, because the last owner has given up the task or was removed from the group.
    const group = { groupId: this.#options.applicationId, memberId: null, generation: -1 } as const;
    const all = await Promise.all(
      topics.map(async (topic) => ({ ...(await this.#fetchTopic(topic, deadline, signal)), topic })),
    );
    const having = all.filter(({ partitions }) => partition < partitions.length);
    // If no topic has the partition, the metadata is older than the assignment, and the requests wait for it.
    const inputs = (having.length > 0 ? having : all).map(({ topic, id }) => ({ topic, partition, topicId: id }));
    for (const input of inputs) {
      if (!this.#firstTopicIds.has(input.topic)) this.#firstTopicIds.set(input.topic, input.topicId);
      if (!this.#isFirstTopic(input)) this.#options.onFromObsolete?.(input.topic);
    }
    const committed = await fetchCommittedOffsets(cluster, group, inputs, deadline);
    const starts = await Promise.all(
      inputs.map(async (input): Promise<StartOffset> => {
        const found = committed.find(({ topic }) => topic === input.topic);
        const count = await this.#knownPartitions(input, found, deadline);
        // This partition has an offset from now on.
        const knownPartitions = count === partition ? count + 1 : count;
        if (found !== undefined) return { ...found, ...input, knownPartitions, mustBeCommitted: false };
        const isAdded = count !== undefined && partition >= count;
        const offset = await this.#begin(input, isAdded, deadline);
        const isInitial = this.#isFirstTopic(input) && !isAdded;
        return { ...input, offset, knownPartitions, metadata: "", mustBeCommitted: true, isInitial };
      }),
    );
    return starts.map((start) => this.#behindDoneWork(start));
  }

  async #knownPartitions(
    input: Input,
    committed: CommittedOffset | undefined,
    deadline: Deadline,
  ): Promise<number | undefined> {
    const { topic } = input;
    if (this.#late.get(topic) !== "latest") return undefined;
    // All partitions of a recreated topic are new.
    const firstCount = this.#isFirstTopic(input) ? (this.#firstCounts.get(topic) ?? Number.POSITIVE_INFINITY) : 0;
    const request = { groupId: this.#options.applicationId, topic, firstCount, deadline };
    const count = (committed && knownPartitionsOf(committed)) ?? (await fetchKnownPartitions(this.#kafka, request));
    return Number.isFinite(count) ? count : undefined;
  }

  #behindDoneWork(start: StartOffset): StartOffset {
    const work = this.#doneWork.get(nameOf(start));
    this.#doneWork.delete(nameOf(start));
    const isNext =
      work?.done.topicId === start.topicId && work.from === (start.mustBeCommitted ? undefined : start.offset);
    const { topicId, knownPartitions } = start;
    return isNext ? { metadata: "", ...work.done, topicId, knownPartitions, mustBeCommitted: true } : start;
  }

  /** Also updates the client's metadata, because the reader compares the id with it. */
  async #fetchTopic(topic: string, deadline: Deadline, signal: AbortSignal): Promise<TopicInfo> {
    const { cluster } = this.#kafka;
    for (;;) {
      const known = await cluster.topic(topic, deadline);
      const [found] = await this.#kafka.admin().topics.describe([topic], { timeoutMs: taskOpenTimeoutMs, signal });
      if (found === undefined || found.error !== undefined) return known;
      if (!this.#firstCounts.has(topic)) this.#firstCounts.set(topic, found.partitions.length);
      if (found.id === known.id && found.partitions.length <= known.partitions.length) return known;
      await cluster.refresh(deadline);
    }
  }

  /**
   * Continues with the first record if the next ones were deleted, or if the topic was recreated. A position beyond the
   * end continues at `from`, so that a truncation does not bring the records that the application has excluded.
   */
  async skipGap(input: ConsumedPartitionState, isRecreated: boolean): Promise<void> {
    const { fetchOffset: next = 0 } = input;
    input.clearPosition();
    const deadline = new Deadline(this.#kafka.cluster.world.clock, taskOpenTimeoutMs);
    let offset = await this.#listOffset(input, "earliest", deadline);
    if (!isRecreated && next > offset) offset = await this.#firstOffset(input, deadline);
    if (input.isUnassigned) return;
    if (isRecreated) {
      this.#options.onFromObsolete?.(input.topic);
      this.#reportRecreated(input);
    } else this.#reportGap(input, next, offset);
    input.seek(offset);
  }

  /** Continues where the new leader's log differs from the records that were read. */
  followTruncation(input: ConsumedPartitionState, offset: number, leaderEpoch: number): void {
    this.#reportGap(input, input.fetchOffset ?? offset, offset);
    input.seek(offset, leaderEpoch);
  }

  /**
   * Replaces an offset in a deleted topic by the start of the recreated one, if the client's metadata has that. Returns
   * undefined if the recreated topic lacks the partition.
   */
  inCurrentTopic(offset: OffsetWithTopicId): OffsetWithTopicId | undefined {
    const current = this.#kafka.cluster.metadata.topics.get(offset.topic);
    if (current === undefined || current.id === offset.topicId) return offset;
    const { id: topicId, partitions } = current;
    if (offset.partition >= partitions.length) return undefined;
    this.#reportRecreated({ ...offset, topicId });
    return { ...offset, topicId, offset: 0, leaderEpoch: -1 };
  }

  #reportGap({ topic, partition }: TopicPartition, offset: number, nextOffset: number): void {
    this.#logger.warn(
      `${topic}-${partition} no longer has records from offset ${offset} on: the application continues at ${nextOffset}`,
    );
    this.#options.onDeleted?.({ topic, partition, offset, nextOffset });
  }

  #reportRecreated(input: Input): void {
    const { topic, partition, topicId } = input;
    if (this.#reportedTopicIds.get(nameOf(input)) === topicId) return;
    this.#reportedTopicIds.set(nameOf(input), topicId);
    this.#logger.warn(`${topic} was deleted and created again: reading partition ${partition} from its first record`);
    this.#options.onRecreated?.(topic);
  }

  async #begin(input: Input, isAdded: boolean, deadline: Deadline): Promise<number> {
    const offset = await (isAdded ? this.#listOffset(input, "earliest", deadline) : this.#firstOffset(input, deadline));
    const given = this.#givenOffset(input) ?? offset;
    if (!this.#isFirstTopic(input)) this.#reportRecreated(input);
    else if (given !== offset) this.#reportGap(input, given, offset);
    return offset;
  }

  /** The offset that `from` selects now. */
  async #firstOffset(input: Input, deadline: Deadline): Promise<number> {
    if (!this.#isFirstTopic(input)) return this.#listOffset(input, "earliest", deadline);
    if (this.#late.get(input.topic) === "latest") return this.#listOffset(input, "latest", deadline);
    const earliest = await this.#listOffset(input, "earliest", deadline);
    const given = this.#givenOffset(input) ?? earliest;
    if (given <= earliest) return earliest;
    if (this.#options.isFromInPast !== true) return given;
    const end = await this.#listOffset(input, "latest", deadline, false);
    if (given <= end) return given;
    // Without its id, a shorter topic is more likely recreated than truncated.
    return this.#options.topicIds?.has(input.topic) ? end : earliest;
  }

  /** A second reader can `forget` the topic while the first one is being opened. */
  #isFirstTopic({ topic, topicId }: Input): boolean {
    return (this.#firstTopicIds.get(topic) ?? topicId) === topicId;
  }

  #givenOffset({ topic, partition }: TopicPartition): number | undefined {
    const start = this.#late.get(topic);
    return typeof start === "object" ? start[partition] : undefined;
  }

  async #listOffset(
    { topic, partition }: TopicPartition,
    at: "earliest" | "latest",
    deadline: Deadline,
    isReadCommitted = true,
  ): Promise<number> {
    const { cluster } = this.#kafka;
    const options = { isReadCommitted, deadline };
    const [found] = await listOffsetsForTimestamp(cluster, [{ topic, partition }], listOffsetsTimestamps[at], options);
    return Math.max(found?.offset ?? 0, 0);
  }
}

function nameOf({ topic, partition }: TopicPartition): string {
  return `${topic}-${partition}`;
}
