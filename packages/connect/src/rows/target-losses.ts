/**
 * Reports targets that no longer have what a sink has written. The last marks of each partition's targets are noted in
 * `connect-offsets`, and compared with the targets after each batch and at intervals.
 *
 * Invariant: a note is never ahead of its target, so a late or missing note causes no report.
 */
import type { TopicPartition } from "@samsa/client";
import { formatTopicPartition } from "@samsa/client/internals";
import { sleep, type Timer } from "@samsa/env";
import { createProblem } from "@samsa/health/problems";
import { messageWithCauses } from "../connect-error.ts";
import type { PartitionOffset, SinkPartition, SinkRecord } from "../connector/index.ts";
import type { TargetMark, TargetMarks } from "../connector/rows/target-mark.ts";
import { noteKeys, type SinkStateStorage } from "../storage/notes.ts";
import type { TaskContext } from "../tasks/task-context.ts";
import { settingsMatchingPattern, shortJsonHash } from "./key-formats.ts";

const checkIntervalMs = 5000;
/** The notes follow the batches by this time for each mark, and by `checkIntervalMs` at most. */
const storeDelayMs = 500;
/** For each partition. Those that were written longest ago are forgotten. */
const targetsMax = 100;
/** Each day adds a target, and each note repeats all of them. */
const datedTargetsMax = 10;
/** An offline partition must not stop the others. */
const brokerTimeoutMs = 5000;

interface NotedMark extends TargetMark {
  /** A hash of the settings that have chosen the target. With others, it may be abandoned and deleted on purpose. */
  readonly routing?: string | undefined;
}

interface WrittenPartition extends SinkPartition {
  readonly firstOffset: number;
  readonly marks: Map<string, NotedMark>;
  isChecked?: boolean;
  /** The marks as they were last stored. */
  stored?: string;
}

function showsLoss(earlier: TargetMark, { generation, id, batches }: TargetMark, addedBatches: number): boolean {
  if (batches !== undefined && batches < (earlier.batches ?? 0) + addedBatches) return true;
  if (generation !== undefined && generation !== earlier.generation) return generation < (earlier.generation ?? 0);
  return id !== undefined && id !== (earlier.id ?? id);
}

export class TargetLossDetector {
  readonly #context: TaskContext;
  readonly #targets: TargetMarks;
  readonly #notes: SinkStateStorage;
  readonly #routing: string;
  /** Targets with a date in their names expire, so they are only checked when they are written. */
  readonly #routesByTime: boolean;
  readonly #partitions = new Map<string, WrittenPartition>();
  readonly #closing = new AbortController();
  #storeTimer: Timer | undefined;

  constructor(context: TaskContext, targets: TargetMarks, notes: SinkStateStorage) {
    this.#context = context;
    this.#targets = targets;
    this.#notes = notes;
    const settings = settingsMatchingPattern(context.configuration, /^transforms|^(?:index|collection)\.format$/);
    this.#routing = shortJsonHash(settings);
    this.#routesByTime = JSON.stringify(settings).includes("TimestampRouter");
  }

  async onAssigned(partitions: readonly SinkPartition[], committed: readonly PartitionOffset[]): Promise<void> {
    const offsets = new Map(committed.map((each) => [formatTopicPartition(each), each.offset]));
    for (const each of partitions) {
      const name = formatTopicPartition(each);
      const note = this.#notes.offsetOf(noteKeys.marks(each));
      if (note?.topicId !== each.topicId) continue;
      const [firstOffset, stored] = [Number(note.firstOffset), String(note.marks)];
      const offset = offsets.get(name) ?? 0;
      // A group that was deleted or reset gets all records again. An earlier release may have written some before the note.
      if (offset <= firstOffset && (await this.#isAtLogStart(each, offset)))
        this.#notes.store(noteKeys.marks(each), {});
      else this.#partitions.set(name, { ...each, firstOffset, stored, marks: new Map(JSON.parse(stored)) });
    }
  }

  async #isAtLogStart({ topic, partition }: TopicPartition, offset: number): Promise<boolean> {
    if (offset === 0) return true;
    const { records } = this.#context.kafka.admin({ brokerTimeoutMs });
    const [start] = await records.offsets([{ topic, partition }], "earliest");
    return offset <= (start?.offset ?? 0);
  }

  onRevoked(partitions: readonly TopicPartition[]): void {
    for (const name of partitions.map(formatTopicPartition)) {
      const written = this.#partitions.get(name);
      if (written !== undefined) this.#store(written);
      this.#partitions.delete(name);
    }
  }

  /** A write can create a missing target, so the first one waits for a check. */
  async beforeBatch(partition: TopicPartition): Promise<void> {
    const written = this.#partitions.get(formatTopicPartition(partition));
    if (written !== undefined && !written.isChecked) await this.#check(written);
  }

  /** Takes the first record of the batch. Call it before the batch's offset can be committed. */
  async afterBatch(
    { originalTopic: topic, partition, topicId, offset }: SinkRecord,
    isAssigned: boolean,
  ): Promise<void> {
    const name = formatTopicPartition({ topic, partition });
    for (const target of isAssigned ? this.#targets.written : []) {
      let written = this.#partitions.get(name);
      if (written?.topicId !== topicId)
        written = { topic, partition, topicId, firstOffset: offset, marks: new Map(), isChecked: true };
      this.#partitions.set(name, written);
      await this.#compare(written, target, 1);
    }
    this.#targets.written.clear();
  }

  /** Resolves after `close`. */
  async checkAtIntervals(): Promise<void> {
    const { signal } = this.#closing;
    while (!signal.aborted) {
      for (const written of this.#partitions.values()) await this.#check(written);
      await sleep(this.#context.kafka.cluster.world.clock, checkIntervalMs, { signal });
    }
  }

  close(): void {
    this.#closing.abort();
    this.#storeTimer?.cancel();
    this.onRevoked([...this.#partitions.values()]);
  }

  /** Never rejects, since an outage only matters to a write. */
  async #check(written: WrittenPartition): Promise<void> {
    const { kafka, logger } = this.#context;
    if (kafka.cluster.metadata.topics.get(written.topic)?.id !== written.topicId) return;
    for (const [target, { routing }] of [...written.marks]) {
      if (routing !== this.#routing || this.#routesByTime) continue;
      await this.#compare(written, target, 0).catch((error) =>
        logger.debug("A target cannot be checked", { target, problem: messageWithCauses(error) }),
      );
    }
    written.isChecked = true;
  }

  async #compare(written: WrittenPartition, target: string, batches: 0 | 1): Promise<void> {
    const { connectorName, problems } = this.#context;
    const { marks } = written;
    const name = formatTopicPartition(written);
    const earlier = marks.get(target);
    const current = await this.#targets.advance(target, `${connectorName} ${name}`, batches);
    if (this.#partitions.get(name) !== written) return;
    const isLost =
      earlier !== undefined &&
      showsLoss(earlier, current, batches) &&
      !(earlier.id !== undefined && (await this.#targets.hasReplaced?.(target, earlier.id)));
    if (isLost) problems.raise(createProblem("target-lost", target, this.#targets.describeLoss(target)));
    // A batch has overtaken this check.
    if (batches === 0 && marks.get(target) !== earlier) return;
    if (batches === 1) marks.delete(target);
    marks.set(target, { ...earlier, ...current, routing: this.#routing });
    while (marks.size > (this.#routesByTime ? datedTargetsMax : targetsMax))
      marks.delete(marks.keys().next().value ?? "");
    if (isLost || written.stored === undefined) this.#store(written);
    else this.#storeSoon();
  }

  #storeSoon(): void {
    if (this.#storeTimer !== undefined) return;
    const count = [...this.#partitions.values()].reduce((sum, { marks }) => sum + marks.size, 0);
    const delayMs = Math.min(checkIntervalMs, storeDelayMs * count);
    this.#storeTimer = this.#context.kafka.cluster.world.clock.setTimer(delayMs, () => {
      this.#storeTimer = undefined;
      for (const written of this.#partitions.values()) this.#store(written);
    });
  }

  #store(written: WrittenPartition): void {
    const { topicId, firstOffset, stored } = written;
    const marks = JSON.stringify([...written.marks]);
    if (marks !== stored) this.#notes.store(noteKeys.marks(written), { topicId, firstOffset, marks });
    written.stored = marks;
  }
}
