/** Finds the offset at which a task starts: the committed one, or else the application's choice. */
import type { Kafka } from "@samsa/client";
import {
  type CommittedOffset,
  type ConsumedPartitionState,
  Deadline,
  fetchCommittedOffsets,
  listOffsetsForTimestamp,
  listOffsetsTimestamps,
  type OffsetToCommit,
} from "@samsa/client/internals";
import type { Logger } from "@samsa/env";
import type { Topology } from "../graph/topology.ts";
import type { InternalRunOptions } from "./options.ts";
import { taskOpenTimeoutMs } from "./tasks/partition-tailers.ts";

export interface StartOffset extends CommittedOffset {
  /**
   * True if the group has no committed offset and this one must be committed even if no record arrives. Otherwise the
   * next start would skip the records that have arrived in the meantime, or not notice that they were deleted.
   */
  readonly mustBeCommitted: boolean;
}

/** Processed records whose offsets could not be committed, because the group had already reassigned the task. */
export interface UncommittedProgress {
  readonly done: OffsetToCommit;
  /** The committed offset at which the work began. If the group still has it, no other instance has continued. */
  readonly from: number | undefined;
}

interface TopicPartition {
  readonly topic: string;
  readonly partition: number;
}

export class StartOffsets {
  readonly #kafka: Kafka;
  readonly #logger: Logger;
  readonly #options: InternalRunOptions;
  /** The topics that the application does not read from the start when it runs for the first time. */
  readonly #late: ReadonlyMap<string, "latest" | readonly number[]>;
  /** Keyed by topic and partition. */
  readonly #doneWork = new Map<string, UncommittedProgress>();

  constructor(kafka: Kafka, logger: Logger, topology: Topology, options: InternalRunOptions) {
    this.#kafka = kafka;
    this.#logger = logger;
    this.#options = options;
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

  async of(topics: readonly string[], partition: number, signal: AbortSignal): Promise<StartOffset[]> {
    const { cluster } = this.#kafka;
    const deadline = new Deadline(cluster.world.clock, taskOpenTimeoutMs, signal);
    // The request names no member, because the last owner has given up the task or was removed from the group.
    const group = { groupId: this.#options.applicationId, memberId: null, generation: -1 } as const;
    const partitions = topics.map((topic) => ({ topic, partition }));
    const committed = await fetchCommittedOffsets(cluster, group, partitions, deadline);
    const known = new Set(committed.map(({ topic }) => topic));
    const others = partitions.filter(({ topic }) => !known.has(topic));
    const begins = await Promise.all(others.map((each) => this.#begin(each, deadline)));
    const starts = [...committed.map((each) => ({ ...each, mustBeCommitted: false })), ...begins];
    return starts.map((start) => this.#behindDoneWork(start));
  }

  #behindDoneWork(start: StartOffset): StartOffset {
    const work = this.#doneWork.get(nameOf(start));
    this.#doneWork.delete(nameOf(start));
    const isNext = work !== undefined && work.from === (start.mustBeCommitted ? undefined : start.offset);
    return isNext ? { metadata: "", ...work.done, mustBeCommitted: true } : start;
  }

  /**
   * The next records have already been deleted, for example after a long stop. Continues with the first one that still
   * exists, unless the task still waits for its first offset.
   */
  async skipGap(input: ConsumedPartitionState): Promise<void> {
    const next = input.fetchOffset;
    input.fetchOffset = undefined;
    const deadline = new Deadline(this.#kafka.cluster.world.clock, taskOpenTimeoutMs);
    const isWaiting = next !== undefined && next === this.#givenOffset(input) && !this.#options.isFromInPast;
    const offset = Math.max(await this.#listOffset(input, "earliest", deadline), isWaiting ? next : 0);
    if (input.isGone) return;
    if (next !== undefined) this.#reportGap(input, next, offset);
    input.seek(offset);
  }

  #reportGap({ topic, partition }: TopicPartition, offset: number, nextOffset: number): void {
    this.#logger.warn(
      `${topic}-${partition} no longer has records from offset ${offset} on: the application continues at ${nextOffset}`,
    );
    this.#options.onDeleted?.({ topic, partition, offset, nextOffset });
  }

  async #begin(input: TopicPartition, deadline: Deadline): Promise<StartOffset> {
    const start = this.#late.get(input.topic);
    let offset = await this.#listOffset(input, start === "latest" ? "latest" : "earliest", deadline);
    const given = this.#givenOffset(input) ?? offset;
    const isChecked = given > offset && this.#options.isFromInPast === true;
    const isRecreated = isChecked && given > (await this.#listOffset(input, "latest", deadline, false));
    if (!isRecreated) offset = Math.max(offset, given);
    // Its record was deleted, or the topic was created again.
    if (given !== offset) this.#reportGap(input, given, offset);
    return { ...input, offset, metadata: "", mustBeCommitted: true };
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
