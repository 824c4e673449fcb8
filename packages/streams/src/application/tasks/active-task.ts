/**
 * A task that processes records. Its stores are restored first; afterwards it reads its topics, and each commit
 * includes its offsets.
 */
import type {
  CommittedOffset,
  ConsumedPartitionState,
  OffsetWithTopicId,
  PartitionReader,
} from "@samsa/client/internals";
import type { Logger } from "@samsa/env";
import { type OffsetMetadata, unknownTimeMs } from "../../formats/index.ts";
import { isRereadName, type RereadRange, rereadEntriesOf, rereadRangeOf } from "../../formats/rebuild-marker.ts";
import type { TopicRecord } from "../../records/topic-record.ts";
import { withOriginalTime } from "../../runtime/copied-times.ts";
import type { StreamTask } from "../../runtime/task.ts";
import type { TaskState } from "../../stores/task-state.ts";
import { isKnownPartitionsName, knownPartitionsName } from "../added-partitions.ts";
import type { NeededChanges } from "../changelog-purge.ts";
import { encodeOffsetMetadataWithinLimit, tryDecodeOffsetMetadata } from "../offset-metadata-text.ts";
import type { TaskRecordCollector } from "../output/task-output.ts";
import type { ProcessedOffset } from "../repartition-purge.ts";
import type { StartOffset, UncommittedProgress } from "../start-offsets.ts";
import { eventTimeEntriesOf, isEventTimeName, restoreEventTime, unconfirmedTimeOf } from "../time/committed-times.ts";
import type { LeadLimit } from "../time/lead-limit.ts";
import { type PendingWatermark, PendingWatermarks } from "../time/pending-watermarks.ts";
import { repeatsRereadRecord } from "./redriven-copies.ts";
import { RepartitionedTableBarrier, type RepartitionedTableBarrierOptions } from "./repartitioned-table-barrier.ts";

/** The maximum number of unprocessed records of one partition in the task, and their approximate size in bytes. */
const queuedMax = 1000;
const queuedBytesMax = 1024 * 1024;

export interface ActiveTaskDependencies {
  readonly name: string;
  readonly partition: number;
  readonly task: StreamTask;
  readonly state: TaskState;
  readonly output: TaskRecordCollector;
  readonly reader: PartitionReader;
  readonly logger: Logger;
  /** The topics that any task of the application reads, without the repartition topics. */
  readonly applicationInputs: ReadonlySet<string>;
  /** Called when there may be more to process. */
  readonly wake: () => void;
  /** Undefined if the task waits for no table. */
  readonly barrier?: RepartitionedTableBarrierOptions | undefined;
  /** Undefined if the task never waits for slower ones. */
  readonly lead?: LeadLimit | undefined;
  /** Whether it is processed in the order of time with other tasks; see `TaskTurn`. */
  readonly sharesTurn?: boolean;
  /** Whether a topic that lacked the task's partition has gained that partition. The task must then be opened again. */
  readonly hasNewInput?: () => boolean;
  /** Returns what the stores need of their changelogs now. */
  readonly neededChanges?: () => NeededChanges[];
}

export class ActiveTask {
  readonly #parts: ActiveTaskDependencies;
  readonly #inputs: ConsumedPartitionState[];
  /** The inputs whose next record waits for something that its types need, or at the barrier. */
  readonly #preparing = new Set<ConsumedPartitionState>();
  readonly #barrier: RepartitionedTableBarrier | undefined;
  #failure: { readonly error: unknown } | undefined;
  /** The committed offset of each topic. */
  readonly #committed = new Map<string, number>();
  /** With the metadata, in which a watermark can advance without its offset. */
  readonly #lastCommits = new Map<string, OffsetWithTopicId>();
  readonly #pendingWatermarks = new Map<string, PendingWatermarks>();
  /** The number of known partitions of each topic that is read from `latest`. */
  readonly #knownPartitions = new Map<string, number>();
  readonly #rereadRanges = new Map<string, RereadRange>();
  /** What the task's offsets refer to. The reader replaces `progress` when it seeks, also in a recreated topic. */
  readonly #origins = new Map<ConsumedPartitionState, Pick<ConsumedPartitionState, "topicId" | "progress">>();
  /**
   * True if the starting offset must be committed before the first record, which may take longer than the group waits.
   */
  isAhead: boolean;
  /** As of the last commit, because the next owner continues from there. */
  neededChanges: readonly NeededChanges[] = [];

  /** `from` has the starting point in each topic that has the task's partition. */
  constructor(parts: ActiveTaskDependencies, from: readonly StartOffset[]) {
    this.#parts = parts;
    this.#barrier = parts.barrier && new RepartitionedTableBarrier(parts.barrier, (topic) => this.#processed(topic));
    this.isAhead = from.some(({ mustBeCommitted }) => mustBeCommitted);
    this.#inputs = from.map((committed) => {
      if (!committed.mustBeCommitted) this.#noteCommit(committed);
      const { partitionTimeMs, processorTimesMs } = metadataOf(committed, parts.logger);
      parts.task.startAt(committed.topic, partitionTimeMs, unconfirmedTimeOf(processorTimesMs));
      // The metadata of each topic's offset has these times, and some may be from an earlier commit.
      const known = parts.task.processorTimesMs;
      for (const [store, timeMs] of processorTimesMs)
        if (!isKnownPartitionsName(store) && !isRereadName(store) && !isEventTimeName(store))
          known.set(store, Math.max(timeMs, known.get(store) ?? timeMs));
      this.#rereadRanges.set(committed.topic, rereadRangeOf(committed.topic, processorTimesMs));
      restoreEventTime(parts.task, committed.topic, processorTimesMs);
      if (committed.knownPartitions !== undefined)
        this.#knownPartitions.set(committed.topic, committed.knownPartitions);
      const input = parts.reader.add(committed);
      input.isMerged = parts.sharesTurn || from.length > 1;
      input.topicId = committed.topicId;
      input.fetchEpoch = committed.leaderEpoch ?? -1;
      this.#origins.set(input, { topicId: input.topicId, progress: input.progress });
      return input;
    });
  }

  get name(): string {
    return this.#parts.name;
  }

  get partition(): number {
    return this.#parts.partition;
  }

  get task(): StreamTask {
    return this.#parts.task;
  }

  get hasNewInput(): boolean {
    return this.#parts.hasNewInput?.() === true;
  }

  /** The number of records that are not processed yet, according to the last responses of the brokers. */
  get lag(): number {
    let lag = 0;
    for (const { topic, lastStableOffset } of this.#inputs)
      lag += Math.max(0, lastStableOffset - this.#processed(topic));
    return lag;
  }

  /** Unlike a lag of 0, it is false until the brokers have responded. */
  get isCaughtUp(): boolean {
    return this.#inputs.every(isAtEnd) && this.#parts.task.waiting === 0;
  }

  /** The sum of its topics' processed offsets. */
  get position(): number {
    return this.#inputs.reduce((sum, { topic }) => sum + this.#processed(topic), 0);
  }

  /** The offset up to which the topic is processed. */
  #processed(topic: string): number {
    return this.#passHidden().done.get(topic)?.offset ?? this.#committed.get(topic) ?? 0;
  }

  /** The committed offset of each of the task's topics. */
  get committedOffsets(): ProcessedOffset[] {
    const { partition } = this.#parts;
    return Array.from(this.#committed, ([topic, offset]) => ({ topic, partition, offset }));
  }

  /**
   * True if a record can be processed, if an asynchronous step has ended, or if there were only hidden records, whose
   * offsets must be committed too.
   */
  get hasWork(): boolean {
    if (this.#parts.task.hasEnded || this.#mayTake() || this.isAhead) return true;
    for (const [topic, { nextOffset }] of this.#pendingWatermarks)
      if (nextOffset <= this.#processed(topic)) return true;
    return this.#inputs.some(
      (input) => !this.#preparing.has(input) && input.progress.doneOffset > (this.#committed.get(input.topic) ?? -1),
    );
  }

  /**
   * Records of several topics are processed in the order of their timestamps. While an earlier one may still arrive,
   * the others wait.
   */
  processNext(): boolean {
    const { task, output } = this.#parts;
    output.bufferChanges();
    if (task.hasEnded) return task.processNext();
    if (!this.#mayTake()) return false;
    this.#parts.lead?.countRecord();
    return task.processNext();
  }

  /** Undefined if `processNext` has nothing to do. The result of an asynchronous step comes before any record. */
  get nextTimeMs(): number | undefined {
    const { task } = this.#parts;
    if (task.hasEnded) return Number.NEGATIVE_INFINITY;
    return this.#mayTake() ? task.nextTimeMs : undefined;
  }

  /** Whether the brokers have records for the task that have not arrived yet. */
  get awaitsFetch(): boolean {
    const { task, lead } = this.#parts;
    if (!task.takesRecords || lead?.isReached) return false;
    return this.#inputs.some((input) => !input.isPaused && task.queuedOf(input.topic) === 0 && !isAtEnd(input));
  }

  /** See `LeadLimit`. A waiting task pauses its inputs, so that they leave the reader's memory to the others. */
  setBacklogTime(timeMs: number): void {
    const { lead, reader, wake } = this.#parts;
    if (lead === undefined) return;
    const wasReached = lead.isReached;
    lead.backlogTimeMs = timeMs;
    if (!wasReached && !lead.isReached) return;
    for (const input of this.#inputs) input.isPaused = lead.isReached;
    reader.wake();
    wake();
  }

  /** The watermark applies when the topic is processed up to the offset. */
  addWatermark(topic: string, added: PendingWatermark): void {
    const { task, wake } = this.#parts;
    if (added.watermarkMs <= (task.watermarks?.ofInput(topic) ?? added.watermarkMs)) return;
    const pending = this.#pendingWatermarks.get(topic) ?? new PendingWatermarks();
    this.#pendingWatermarks.set(topic, pending);
    pending.add(added);
    wake();
  }

  /** Also applies the watermarks that were reached. Returns when the next timer is due by the clock. */
  runTimers(): number | undefined {
    const { task } = this.#parts;
    for (const [topic, pending] of this.#pendingWatermarks) {
      const reached = pending.take(this.#processed(topic));
      if (reached !== undefined) task.watermarks?.raise(topic, reached.watermarkMs, reached.pauseMs);
      if (!Number.isFinite(pending.nextOffset)) this.#pendingWatermarks.delete(topic);
    }
    return task.runTimers();
  }

  #mayTake(): boolean {
    if (this.#failure !== undefined) throw this.#failure.error;
    if (!this.#parts.task.takesRecords || this.#parts.lead?.isReached) return false;
    let hasQueued = false;
    for (const input of this.#inputs) {
      if (this.#parts.task.queuedOf(input.topic) > 0 || this.#fill(input)) hasQueued = true;
      // An input is paused at the barrier, which needs the records of the others to be processed.
      else if (!input.isPaused && (this.#preparing.has(input) || !isAtEnd(input))) return false;
    }
    return hasQueued;
  }

  #hasPendingSeek(input: ConsumedPartitionState): boolean {
    return this.#origins.get(input)?.progress !== input.progress;
  }

  /** Moves the task to the reader's new position. Returns false while records from before the seek are unfinished. */
  #followSeek(input: ConsumedPartitionState): boolean {
    const { topic, topicId, progress, fetchOffset } = input;
    if (fetchOffset === undefined || this.#preparing.has(input)) return false;
    if (!this.#parts.task.seek(topic, progress.doneOffset)) return false;
    // The group's offsets are deleted with their topic, and the same offset has another epoch after a truncation.
    this.#committed.delete(topic);
    this.#lastCommits.delete(topic);
    if (this.#origins.get(input)?.topicId !== topicId && this.#knownPartitions.has(topic))
      this.#knownPartitions.set(topic, 0);
    if (this.#origins.get(input)?.topicId !== topicId) this.#rereadRanges.delete(topic);
    this.#origins.set(input, { topicId, progress });
    this.#barrier?.reset(topic);
    this.#pendingWatermarks.delete(topic);
    this.isAhead = true;
    return true;
  }

  /** Adds the fetched records. Returns false if there are none. */
  #fill(input: ConsumedPartitionState): boolean {
    if (this.#hasPendingSeek(input) && !this.#followSeek(input)) return false;
    const { task, reader } = this.#parts;
    const { topic, partition } = input;
    const reread = this.#rereadRanges.get(topic);
    let count = 0;
    let bytes = 0;
    while (count < queuedMax && bytes < queuedBytesMax && input.hasReady && !this.#preparing.has(input)) {
      const raw = input.take();
      if (raw === undefined) {
        // All fetched records were taken, so there is room for the next response.
        reader.wake();
        continue;
      }
      const { offset, timestamp, key, value, headers } = raw;
      this.#parts.output.noteAccepted(timestamp);
      const record = withOriginalTime({
        topic,
        partition,
        offset,
        timestamp,
        key,
        value,
        headers: headers?.headers ?? [],
      });
      if (repeatsRereadRecord(record, reread, this.#parts.applicationInputs)) continue;
      const preparing = this.#barrier?.holds(record) === true ? this.#holdBack(input, record) : task.prepare(record);
      if (preparing !== undefined) {
        this.#addWhenPrepared(input, record, preparing);
        break;
      }
      task.add(record);
      count++;
      bytes += (key?.length ?? 0) + (value?.length ?? 0);
    }
    return count > 0;
  }

  /** Pauses the input, so that its fetched records cannot use up the memory that the tables need. */
  async #holdBack(input: ConsumedPartitionState, record: TopicRecord): Promise<void> {
    const { task, reader } = this.#parts;
    input.isPaused = true;
    reader.wake();
    await this.#barrier?.released(record);
    input.isPaused = false;
    reader.wake();
    await task.prepare(record);
  }

  /** Until then nothing more is taken from this input, so its records stay in order. */
  #addWhenPrepared(input: ConsumedPartitionState, record: TopicRecord, preparing: Promise<unknown>): void {
    const { task, wake } = this.#parts;
    this.#preparing.add(input);
    preparing
      .then(
        () => task.add(record),
        (error: unknown) => {
          this.#failure = { error };
        },
      )
      .finally(() => {
        this.#preparing.delete(input);
        wake();
      });
  }

  /**
   * Transaction markers and aborted records never reach the task. They count as processed when everything before them
   * was taken.
   */
  #passHidden(): StreamTask {
    const { task } = this.#parts;
    for (const input of this.#inputs)
      if (task.queuedOf(input.topic) === 0 && !this.#preparing.has(input))
        task.passTo(input.topic, input.progress.doneOffset);
    return task;
  }

  /** Sends the buffered changes of the stores. Must be called before each commit. */
  sendChanges(): void {
    this.#parts.output.sendChanges();
  }

  /** Returns the offsets of processed records that are not committed yet. */
  offsetsToCommit(): OffsetWithTopicId[] {
    const offsets: OffsetWithTopicId[] = [];
    const task = this.#passHidden();
    const { done } = task;
    for (const input of this.#inputs) {
      const { topic, partition } = input;
      const processed = done.get(topic);
      if (processed === undefined) continue;
      // The task may still process fetched records of a deleted topic or a truncated log, whose offsets are reused.
      const offset = this.#hasPendingSeek(input)
        ? Math.min(processed.offset, input.progress.doneOffset)
        : processed.offset;
      const isSame = offset === this.#committed.get(topic);
      if (isSame && task.watermarks?.ofInput(topic) === undefined) continue;
      const processorTimesMs = new Map([
        ...task.processorTimesMs,
        ...eventTimeEntriesOf(task, topic, processed.unconfirmed),
        ...rereadEntriesOf(topic, this.#rereadRanges.get(topic)),
      ]);
      const count = this.#knownPartitions.get(topic);
      if (count !== undefined) processorTimesMs.set(knownPartitionsName(topic), count);
      const metadata = encodeOffsetMetadataWithinLimit({ partitionTimeMs: processed.timeMs, processorTimesMs });
      if (isSame && metadata === this.#lastCommits.get(topic)?.metadata) continue;
      const topicId = this.#origins.get(input)?.topicId;
      offsets.push({ topic, topicId, partition, offset, leaderEpoch: input.fetchEpoch, metadata });
    }
    return offsets;
  }

  /** Returns the last commit of each input that `changed` lacks. */
  unchangedOffsets(changed: readonly OffsetWithTopicId[]): OffsetWithTopicId[] {
    return this.#inputs
      .filter((input) => !this.#hasPendingSeek(input) && changed.every(({ topic }) => topic !== input.topic))
      .flatMap(({ topic }) => this.#lastCommits.get(topic) ?? []);
  }

  /**
   * The processed but uncommitted records, for the next owner of the task. Their results must have been acknowledged.
   */
  get doneWork(): UncommittedProgress[] {
    // Sending them now could overwrite the changes of the next owner.
    if (this.#parts.output.hasBufferedChanges || this.task.hasUnsentResults) return [];
    return this.offsetsToCommit().map((done) => ({ done, from: this.#committed.get(done.topic) }));
  }

  /** Called when the group has these offsets, and everything written before them was acknowledged. */
  async committed(offsets: readonly OffsetWithTopicId[]): Promise<void> {
    for (const offset of offsets) this.#noteCommit(offset);
    this.isAhead = false;
    this.neededChanges = this.#parts.neededChanges?.() ?? [];
    const { state, output } = this.#parts;
    state.commit(await output.takePositions());
    await state.room();
  }

  #noteCommit(committed: OffsetWithTopicId): void {
    this.#committed.set(committed.topic, committed.offset);
    this.#lastCommits.set(committed.topic, committed);
  }

  /** Drops what was not committed. */
  async close(): Promise<void> {
    try {
      await this.stop();
    } finally {
      await this.#parts.state.close();
    }
  }

  /** Like `close`, but leaves the stores open as of the last commit, for the task that continues from there. */
  async stop(): Promise<TaskState> {
    this.#barrier?.close();
    for (const input of this.#inputs) this.#parts.reader.remove(input);
    const { task, state } = this.#parts;
    try {
      await task.close();
    } finally {
      state.abort();
    }
    return state;
  }
}

/** An undefined end means that the broker has not responded yet. */
function isAtEnd({ fetchOffset, lastStableOffset, hasReady }: ConsumedPartitionState): boolean {
  return !hasReady && lastStableOffset >= 0 && (fetchOffset ?? 0) >= lastStableOffset;
}

function metadataOf({ topic, partition, metadata }: CommittedOffset, logger: Logger): OffsetMetadata {
  const decoded = tryDecodeOffsetMetadata(metadata);
  if (decoded !== undefined) return decoded;
  logger.warn(`The committed offset of ${topic}-${partition} has unknown metadata: stream time is reset there`);
  return { partitionTimeMs: unknownTimeMs, processorTimesMs: new Map() };
}
