/** All partitions of a whole task's sources. They are read up to given ends, the one with the oldest event time first. */
import {
  eventTimeOfOffset,
  formatTopicPartition,
  type OffsetWithTopicId,
  type TopicEnds,
} from "@samsa/client/internals";
import {
  resolveWatermarkSettings,
  type WatermarkOptions,
  type WatermarkSettings,
} from "../../graph/watermark-settings.ts";
import type { TopicRecord } from "../../records/topic-record.ts";
import { joinWriters } from "../../records/writers-header.ts";
import { advanceOfTopic, timeOfIdleSources } from "../../runtime/idle-time.ts";
import type { LateRecords } from "../../runtime/late-records.ts";
import type { TaskOpenerOptions } from "../tasks/open-tasks.ts";
import { outageMsMin } from "../time/watermark-rounds.ts";
import { WriterBarriers } from "../time/writer-barriers.ts";
import { type StoredInput, WholeInput, type WholeSource } from "./whole-input.ts";

export interface WholeInputsDependencies
  extends Pick<TaskOpenerOptions, "kafka" | "logger" | "reader" | "startOffsets" | "stoppedWriterWaits" | "wake"> {
  readonly lateRecords: LateRecords;
  /** Other inputs have the same reader. */
  readonly isShared?: boolean;
}

export interface WholeInputsOptions {
  readonly sources: readonly WholeSource[];
  readonly watermarks: WatermarkOptions;
  /** Whether the results can be corrected. Then an idle partition holds the watermark back for up to `maxPauseMs`. */
  readonly emitsUpdates?: boolean;
  readonly load: (name: string) => StoredInput | undefined;
}

/** Records of one partition that are read before the next one is chosen. */
const runLength = 64;

export class WholeInputs {
  /** As of the last `save`. */
  savedOffsets: readonly OffsetWithTopicId[] = [];
  /** The largest time of all records so far. */
  streamTimeMs = -1;
  /** The applications that have written to the sources; see `WritersHeader`. */
  writers: string | undefined;
  readonly #parts: WholeInputsDependencies;
  readonly #closing = new AbortController();
  readonly #inputs: WholeInput[] = [];
  /** By topic, including the partitions that are being opened. */
  readonly #partitionCounts = new Map<string, number>();
  #options: WholeInputsOptions = { sources: [], watermarks: {}, load: () => undefined };
  #settings = resolveWatermarkSettings(true) as WatermarkSettings;
  #barriers: WriterBarriers | undefined;
  #ends: TopicEnds | undefined;
  #openingCount = 0;
  #input: WholeInput | undefined;
  #record: TopicRecord | undefined;
  #checkedMs = Number.NEGATIVE_INFINITY;
  #failure: { readonly error: unknown } | undefined;

  constructor(parts: WholeInputsDependencies) {
    this.#parts = parts;
  }

  async open(options: WholeInputsOptions): Promise<void> {
    this.#options = options;
    this.#settings = resolveWatermarkSettings(options.watermarks) as WatermarkSettings;
    const [{ idleMs }, { signal }] = [this.#settings, this.#closing];
    this.#barriers = new WriterBarriers({ ...this.#parts, idleMs, signal, failed: (error) => this.fail(error) });
    const names = options.sources.map(({ topic }) => topic);
    const topics = await this.#parts.kafka.admin().topics.describe(names, { signal: this.#closing.signal });
    for (const { error } of topics) if (error !== undefined) throw error;
    await this.#addPartitions(new Map(topics.map(({ name, partitions = [] }) => [name, partitions])));
  }

  /** It includes those that are being opened. */
  get partitionCount(): number {
    return this.#inputs.length + this.#openingCount;
  }

  get lag(): number {
    return this.#inputs.reduce((sum, { state, position }) => sum + Math.max(0, state.lastStableOffset - position), 0);
  }

  get position(): number {
    return this.#inputs.reduce((sum, { position }) => sum + position, 0);
  }

  /** It changes when the brokers report new records. */
  get endsSum(): number {
    return this.#inputs.reduce((sum, { state }) => sum + state.lastStableOffset, 0);
  }

  /** The last stable offsets that the brokers have reported; -1 before that. */
  get stableEnds(): TopicEnds {
    const ends = new Map(Array.from(this.#partitionCounts, ([topic, count]) => [topic, Array<number>(count).fill(-1)]));
    for (const { state } of this.#inputs) (ends.get(state.topic) ?? [])[state.partition] = state.lastStableOffset;
    return ends;
  }

  /** -1 if there is none. */
  get watermarkMs(): number {
    const timed = this.#inputs.filter(({ source }) => source.timeOf !== undefined);
    if (timed.length === 0 || this.#openingCount > 0) return -1;
    return Math.min(...timed.map((input) => this.#watermarkOf(input)));
  }

  /** That of the current record's own partition, which is the same in every replay; -1 between records. */
  get recordWatermarkMs(): number {
    return this.#input?.source.timeOf === undefined ? -1 : this.#watermarkOf(this.#input);
  }

  #watermarkOf({ time, raisedMs }: WholeInput): number {
    return Math.max(time.timeMs, raisedMs - (this.#options.emitsUpdates ? this.#settings.maxPauseMs : 0));
  }

  get isAtEnd(): boolean {
    return this.#ends !== undefined && this.#openingCount === 0 && this.#inputs.every(({ isAtEnd }) => isAtEnd);
  }

  get hasRecord(): boolean {
    return this.#next() !== undefined;
  }

  /** Nothing is read without ends. */
  readUpTo(ends: TopicEnds | undefined): void {
    this.#ends = ends;
    for (const input of this.#inputs) this.#setEnd(input);
    if (ends !== undefined) this.#inBackground(this.#addPartitions(ends));
  }

  suspendFetches(isSuspended: boolean): void {
    if (!this.#parts.isShared) this.#parts.reader.suspend(isSuspended && !this.#closing.signal.aborted);
  }

  /** Whether no record beyond these ends was processed. */
  isWithin(ends: TopicEnds): boolean {
    return this.#inputs.every(
      ({ state, takenBefore }) => takenBefore <= (ends.get(state.topic)?.[state.partition] ?? 0),
    );
  }

  /** Whether records before these ends are unread, as in a topic that was created again. */
  isBefore(ends: TopicEnds): boolean {
    return this.#inputs.some(({ state, position }) => position < (ends.get(state.topic)?.[state.partition] ?? 0));
  }

  /** Returns false if no record can be processed now. */
  processSome(isFull: () => boolean): boolean {
    const input = this.#next();
    if (input === undefined) return false;
    this.#input = input;
    for (let count = 0; count < runLength && !isFull() && this.#processNext(input);) count++;
    input.quietSinceMs = this.#parts.kafka.cluster.world.clock.monotonicMs();
    input.state.isDraining = !input.isAtEnd;
    this.#input = undefined;
    this.#record = undefined;
    return true;
  }

  reportLate(step: string, reason: string): void {
    this.#parts.lateRecords.report(step, reason, this.#record, this.#options.sources[0]?.topic ?? "");
  }

  /** Takes the ends that the brokers have just confirmed. Idle partitions then follow the time of the others. */
  confirm(ends: TopicEnds): void {
    const { metadata, world } = this.#parts.kafka.cluster;
    const nowMs = world.clock.monotonicMs();
    const wasOutage = nowMs - this.#checkedMs > outageMsMin;
    this.#checkedMs = nowMs;
    for (const input of [...this.#inputs]) {
      const { topic, topicId, partition, highWatermark } = input.state;
      const end = Math.max(highWatermark, ends.get(topic)?.[partition] ?? Number.POSITIVE_INFINITY);
      if (wasOutage || input.position < end) input.quietSinceMs = nowMs;
      const current = metadata.topics.get(topic);
      // No later end includes the fetched records of a deleted topic, and the reader leaves it only without them.
      if (current !== undefined && current.id !== topicId) input.drop();
      const partitionCount = Math.max(current?.partitions.length ?? 0, ends.get(topic)?.length ?? partition + 1);
      if (partition >= partitionCount) this.#remove(input, partitionCount);
    }
    this.#raiseWatermarks();
  }

  #raiseWatermarks(): void {
    const { clock } = this.#parts.kafka.cluster.world;
    const timed = this.#inputs.filter(({ source }) => source.timeOf !== undefined);
    const sources = timed.map((input) => {
      input.raisedMs = Math.max(input.raisedMs, input.pendingWatermarks.take(input.position)?.watermarkMs ?? -1);
      const isIdle = clock.monotonicMs() - input.quietSinceMs > this.#settings.idleMs;
      return { input, isIdle, watermarkMs: input.watermarkMs, unconfirmed: input.time.unconfirmed };
    });
    const idleTimeMs = timeOfIdleSources(sources, this.#settings, clock.nowMs());
    for (const [topic, partitions] of Map.groupBy(sources, ({ input }) => input.state.topic)) {
      const { idleMs, barrier } = advanceOfTopic(partitions, idleTimeMs, this.#settings, clock.nowMs());
      for (const { input, isIdle } of partitions) if (isIdle) input.raisedMs = Math.max(input.raisedMs, idleMs);
      if (barrier === undefined) continue;
      this.#barriers?.pass(topic, barrier.writers, (partition, offset) => {
        for (const [{ input }, watermarkMs] of barrier.targets)
          if (input.state.partition === partition) input.pendingWatermarks.add({ offset, watermarkMs });
      });
    }
  }

  /** Must be called before each commit. */
  save(store: (name: string, input: StoredInput) => void): void {
    const { counts } = this.#parts.lateRecords;
    for (const input of this.#inputs) store(input.state.name, input.stored);
    this.savedOffsets = this.#inputs.map((input) =>
      input.offsetToCommit(input.state.partition === 0 ? counts.get(input.state.topic) : undefined),
    );
  }

  get isClosed(): boolean {
    return this.#closing.signal.aborted;
  }

  fail(error: unknown): void {
    this.#failure = { error };
    this.#parts.wake();
  }

  throwIfFailed(): void {
    if (this.#failure !== undefined) throw this.#failure.error;
  }

  close(): void {
    this.#closing.abort();
    this.suspendFetches(false);
    for (const { state } of this.#inputs.splice(0)) this.#parts.reader.remove(state);
  }

  /** A timed partition is waited for, because the windows of the others could not close before its records. */
  #next(): WholeInput | undefined {
    if (this.#ends === undefined) return undefined;
    let oldest: WholeInput | undefined;
    for (const input of this.#inputs) {
      if (input.isAtEnd || (input.source.timeOf === undefined && !isReady(input))) continue;
      if (oldest === undefined || input.time.reachedMs < oldest.time.reachedMs) oldest = input;
    }
    return oldest !== undefined && isReady(oldest) ? oldest : undefined;
  }

  #processNext(input: WholeInput): boolean {
    const { head, source } = input;
    if (head === undefined) return false;
    const record = input.recordOf(head);
    const preparing = head === input.prepared ? undefined : source.prepare?.(record);
    if (preparing !== undefined) {
      input.isPreparing = true;
      this.#inBackground(preparing.then(() => Object.assign(input, { isPreparing: false, prepared: head })));
    }
    if (preparing !== undefined || input.take() === undefined) return false;
    const ownMs = record.timestamp;
    const timestamp = source.timeOf?.(record, input.time.reachedMs) ?? ownMs;
    const writersBefore = input.time.unconfirmed?.writers;
    input.time.advance(timestamp, ownMs, record.headers);
    if (input.time.unconfirmed?.writers !== writersBefore) this.#noteWriters(input);
    if (timestamp > this.streamTimeMs) this.streamTimeMs = timestamp;
    this.#record = timestamp === ownMs ? record : { ...record, timestamp };
    source.process(this.#record);
    return true;
  }

  #noteWriters({ time }: WholeInput): void {
    if (time.unconfirmed?.writers !== undefined) this.writers = joinWriters(this.writers, time.unconfirmed.writers);
  }

  #setEnd(input: WholeInput): void {
    const { state } = input;
    input.end = this.#ends?.get(state.topic)?.[state.partition] ?? 0;
    state.isDraining = this.#ends !== undefined && !input.isAtEnd;
    if (!this.#parts.isShared || input.end <= state.lastStableOffset) return;
    // Inputs that wait can fill the reader's buffer. It then fetches only partitions that are known to have records.
    state.lastStableOffset = input.end;
    this.#parts.reader.wake();
  }

  /** For a topic that was created again with fewer partitions. */
  #remove(input: WholeInput, partitionCount: number): void {
    this.#parts.reader.remove(input.state);
    this.#inputs.splice(this.#inputs.indexOf(input), 1);
    this.#partitionCounts.set(input.state.topic, partitionCount);
  }

  #addPartitions(topics: ReadonlyMap<string, readonly unknown[]>): Promise<unknown> {
    const openings: Promise<void>[] = [];
    for (const source of this.#options.sources) {
      let count = this.#partitionCounts.get(source.topic) ?? 0;
      while (count < (topics.get(source.topic)?.length ?? 0)) openings.push(this.#add(source, count++));
      this.#partitionCounts.set(source.topic, count);
    }
    return Promise.all(openings);
  }

  async #add(source: WholeSource, partition: number): Promise<void> {
    const { kafka, reader, startOffsets, lateRecords } = this.#parts;
    const { signal } = this.#closing;
    this.#openingCount++;
    for (const start of await startOffsets.of([source.topic], partition, signal)) {
      signal.throwIfAborted();
      const limits = { maxAheadMs: this.#settings.maxAheadMs, clock: kafka.cluster.world.clock };
      const input = new WholeInput(source, reader, start, this.#options.load(formatTopicPartition(start)), limits);
      this.#noteWriters(input);
      const { lateRecords: count, lastLateAtMs } = eventTimeOfOffset(start.metadata);
      if (count > 0) lateRecords.counts.set(source.topic, { count, lastAtMs: lastLateAtMs ?? 0 });
      input.quietSinceMs = kafka.cluster.world.clock.monotonicMs();
      this.streamTimeMs = Math.max(this.streamTimeMs, input.time.reachedMs);
      this.#setEnd(input);
      this.#inputs.push(input);
    }
    this.#openingCount--;
  }

  #inBackground(work: Promise<unknown>): void {
    void work.then(this.#parts.wake, (error: unknown) => this.fail(error));
  }
}

function isReady({ head, isPreparing }: WholeInput): boolean {
  return head !== undefined && !isPreparing;
}
