/**
 * Repairs a batch that a frozen worker has written after another one took over. Only sinks with their own offsets refuse it.
 *
 * The late worker notes the batch's first offset, and the partition's owner writes all records from there again.
 */
import type { TopicPartition } from "@samsa/client";
import type { Clock } from "@samsa/env";
import { fetchGroupOffsets } from "../connector/topics/group-offsets.ts";
import { noteKeys, type SinkStateStorage } from "../storage/notes.ts";
import type { ConsumedBytes } from "../tasks/interceptors.ts";
import type { TaskContext } from "../tasks/task-context.ts";

/** After a longer gap between batches the consumer's session may have ended, although the worker's has not. */
const batchGapMsMax = 30_000;

export class LateWrites {
  readonly #context: TaskContext;
  readonly #group: string;
  readonly #notes: SinkStateStorage;
  readonly #clock: Clock;
  /** The ids of the notes that this task has followed, which the storage may not show yet. */
  readonly #repaired = new Set<unknown>();
  #batchMs: number;
  #previousBatchMs = 0;

  constructor(context: TaskContext, group: string, notes: SinkStateStorage) {
    this.#context = context;
    this.#group = group;
    this.#notes = notes;
    this.#clock = context.kafka.cluster.world.clock;
    this.#batchMs = this.#clock.monotonicMs();
  }

  beforeBatch(): void {
    this.#previousBatchMs = this.#batchMs;
    this.#batchMs = this.#clock.monotonicMs();
  }

  async afterBatch(batch: readonly ConsumedBytes[], isComplete: boolean, isAssigned: () => boolean): Promise<void> {
    const { kafka, confirmed, isHeld, task } = this.#context;
    const [first, last] = [batch[0], batch.at(-1)];
    if (!first || !last) return;
    if (!isHeld()) await confirmed();
    if (isHeld() && isAssigned()) {
      if (this.#clock.monotonicMs() - this.#previousBatchMs <= batchGapMsMax) return;
      // A part of a batch can undo the rest of it, for example with a truncate record.
      const reached = isComplete ? last.offset + 1 : first.offset;
      if (!(await fetchGroupOffsets(kafka, this.#group, [last])).some(({ offset }) => offset > reached)) return;
    }
    const offset = Math.min(first.offset, this.#waitingNote(first)?.offset ?? first.offset);
    const id = `${task} ${this.#clock.nowMs()} ${offset}`;
    this.#notes.store(noteKeys.lateWrite(first), { id, topicId: first.topicId ?? "", offset });
  }

  /** Calls `rewind` if the partition has had a late write. It must commit the offset, and continue there. */
  async repair(partition: TopicPartition, rewind: (offset: number) => Promise<void>): Promise<void> {
    const note = this.#waitingNote(partition);
    if (note === undefined) return;
    const [committed] = await fetchGroupOffsets(this.#context.kafka, this.#group, [partition]);
    if (committed === undefined) return;
    const offset = Math.min(note.offset, committed.offset);
    this.#context.logger.info(
      `A worker has written to ${partition.topic}-${partition.partition} after its turn, so the sink continues at offset ${offset}`,
    );
    await rewind(offset);
    this.#repaired.add(note.id);
    this.#notes.store(noteKeys.lateWriteRepair(partition), { id: note.id });
  }

  #waitingNote(partition: TopicPartition): { readonly id: unknown; readonly offset: number } | undefined {
    const { id, topicId, offset } = this.#notes.offsetOf(noteKeys.lateWrite(partition)) ?? {};
    if (typeof offset !== "number" || this.#repaired.has(id)) return undefined;
    const isRepaired = this.#notes.offsetOf(noteKeys.lateWriteRepair(partition))?.id === id;
    const isOfTopic = topicId === (this.#context.kafka.cluster.metadata.topics.get(partition.topic)?.id ?? "");
    return isOfTopic && !isRepaired ? { id, offset } : undefined;
  }
}
