/** Finds the offset at which a task starts: the committed one, or else the application's choice. */
import type { DeletedRecords, Kafka } from "@samsa/client";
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
import { taskOpenTimeoutMs } from "./tasks/partition-tailers.ts";

export interface StartOffset extends CommittedOffset {
  /**
   * True if the group has no committed offset and this one must be committed even if no record arrives. Otherwise the
   * next start would skip the records that have arrived in the meantime.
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
  readonly #applicationId: string;
  /** The topics that the application does not read from the start when it runs for the first time. */
  readonly #late: ReadonlyMap<string, "latest" | readonly number[]>;
  /** Keyed by topic and partition. */
  readonly #doneWork = new Map<string, UncommittedProgress>();

  constructor(kafka: Kafka, logger: Logger, topology: Topology, applicationId: string) {
    this.#kafka = kafka;
    this.#logger = logger;
    this.#applicationId = applicationId;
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
    const group = { groupId: this.#applicationId, memberId: null, generation: -1 } as const;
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
   * exists, as Kafka Streams does.
   */
  async skipGap(input: ConsumedPartitionState, onDeleted?: (records: DeletedRecords) => void): Promise<void> {
    const next = input.fetchOffset;
    input.fetchOffset = undefined;
    const { offset } = await this.#begin(input, new Deadline(this.#kafka.cluster.world.clock, taskOpenTimeoutMs));
    this.#logger.warn(
      `${input.name} no longer has records from offset ${next} on: the application continues at ${offset}`,
    );
    if (input.isGone) return;
    if (next !== undefined)
      onDeleted?.({ topic: input.topic, partition: input.partition, offset: next, nextOffset: offset });
    input.seek(offset);
  }

  async #begin({ topic, partition }: TopicPartition, deadline: Deadline): Promise<StartOffset> {
    const start = this.#late.get(topic);
    const topicPartitions = [{ topic, partition }];
    const time = start === "latest" ? listOffsetsTimestamps.latest : listOffsetsTimestamps.earliest;
    const [begin] = await listOffsetsForTimestamp(this.#kafka.cluster, topicPartitions, time, {
      isReadCommitted: true,
      deadline,
    });
    // Older records have already been deleted.
    const requested = typeof start === "object" ? (start[partition] ?? 0) : 0;
    const offset = Math.max(begin?.offset ?? 0, requested);
    return { topic, partition, offset, metadata: "", mustBeCommitted: start !== undefined };
  }
}

function nameOf({ topic, partition }: TopicPartition): string {
  return `${topic}-${partition}`;
}
