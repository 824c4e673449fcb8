/**
 * One task: the steps of a sub-topology, for one partition of each of its topics. Records enter through `add` and leave
 * through `send`.
 *
 * Invariants: everything happens inside of its calls, so the same records have the same results; when `processNext`
 * returns, all results of its record were sent, except for those of asynchronous steps and the record cache; every
 * error of a step leaves the task as a StepError.
 */
import assert from "node:assert";
import { KafkaError } from "@samsa/client";
import { prepareDeserialization } from "@samsa/client/internals";
import type { Timer } from "@samsa/env";
import { resolveTopicName } from "../graph/internal-topics.ts";
import type { Topology, TopologyStep } from "../graph/topology.ts";
import type { TimerOptions } from "../operators/operator.ts";
import type { RecordTypes } from "../records/stream-record.ts";
import type { TopicRecord, UnconfirmedTime } from "../records/topic-record.ts";
import { InputTimes } from "./input-times.ts";
import { LateRecords } from "./late-records.ts";
import { withOriginal } from "./original-records.ts";
import { TaskInputQueues } from "./partition-queues.ts";
import { PendingAsyncCalls } from "./pending-async-calls.ts";
import { TaskProgress, type TopicProgress } from "./progress.ts";
import { RecordTimestampExtractor } from "./record-timestamp-extractor.ts";
import { RecordProcessingTracer } from "./record-traces.ts";
import { StepError } from "./step-error.ts";
import { TaskTopology, type TaskTopologyContext } from "./task-topology.ts";
import { TaskWatermarks } from "./task-watermarks.ts";
import { ProcessorTimers } from "./timers.ts";

export interface StreamTaskContext extends TaskTopologyContext {
  /** Called when an asynchronous step has ended, so that `processNext` has something to do again. */
  readonly wake: () => void;
  /** How far ahead of the clock a timestamp may be without a warning; undefined if the clock is that of a test. */
  readonly aheadMsMax?: number;
  /** Returns the most records that may wait for asynchronous steps; by default only the steps limit them. */
  readonly unfinishedMax?: () => number;
  /** Set if the task gets the records of all partitions, one at a time, as that of a push query does. */
  readonly partitionCountOf?: ((topic: string) => number) | undefined;
}

export class StreamTask {
  /** Committed with the offsets, and restored before the first record. */
  readonly processorTimesMs: Map<string, number> = new Map();
  readonly lateRecords: LateRecords;
  /** Undefined if the topology has none. */
  readonly watermarks: TaskWatermarks | undefined;
  readonly #topicsWithOriginals: ReadonlySet<string> | undefined;
  readonly #inputTimes: InputTimes | undefined;
  readonly #context: StreamTaskContext;
  readonly #steps: TaskTopology;
  readonly #queues = new TaskInputQueues();
  /** The function that processes the records of each topic. */
  readonly #sources = new Map<string, (record: TopicRecord) => void>();
  /** Extracts timestamps for the topics with an extractor of the application. */
  readonly #times = new Map<string, RecordTimestampExtractor>();
  /** The types of the topics whose records may need something before they can be read, such as a schema. */
  readonly #preparing = new Map<string, RecordTypes>();
  readonly #progress: TaskProgress;
  readonly #traces: RecordProcessingTracer;
  readonly #streamTimers = new ProcessorTimers();
  readonly #clockTimers = new ProcessorTimers();
  readonly #pendingWork = new PendingAsyncCalls();
  /** The current record. */
  #record: TopicRecord | undefined;
  #streamTimeMs = -1;
  /** Timestamps up to this one are not too far ahead, so they need no look at the clock. */
  #plausibleMs = -1;
  #state: "new" | "running" | "closed" = "new";
  /** The number of callers that wait for `drained`. */
  #draining = 0;
  #takesMore = true;
  /** The error after which the task is stopped until `skip` is called. */
  #failure: StepError | undefined;

  /** `steps` is the sub-topology, with each step after its parents. */
  constructor(topology: Topology, steps: readonly TopologyStep[], context: StreamTaskContext) {
    const task = this;
    this.#context = context;
    this.#traces = new RecordProcessingTracer(context.applicationId);
    this.#steps = new TaskTopology(topology, steps, context, {
      get record() {
        return task.#record;
      },
      get streamTimeMs() {
        return task.#streamTimeMs;
      },
      watermarkOf: (step) => this.watermarks?.ofStep(step) ?? -1,
      reportLate: (step, reason) => this.lateRecords.report(step, reason, this.#record, this.topics[0] ?? ""),
      every: (timer) => this.#setTimer(timer),
      hold: (step) => this.#hold(step, this.#record),
      defer: (step, work) => this.#hold(step, undefined)(work),
      withoutRecord: (work) => this.#withoutRecord(work),
      bindRecord: () => this.#bindRecord(),
      processorTimesMs: this.processorTimesMs,
    });
    for (const step of steps) {
      if (step.kind !== "source") continue;
      const process = this.#steps.sourceProcess(step.name);
      const timeOf = topology.times.get(step.name);
      for (const name of step.topics) {
        const topic = resolveTopicName(topology, context.applicationId, name);
        this.#sources.set(
          topic,
          timeOf === undefined ? process : this.#timedProcess(topology.labels.of(step.name), process),
        );
        const types = this.#steps.typesOf(step.name);
        if ((types.key.prepare ?? types.value.prepare) !== undefined) this.#preparing.set(topic, types);
        if (timeOf !== undefined)
          this.#times.set(topic, new RecordTimestampExtractor(timeOf, this.#steps.typesOf(step.name)));
      }
    }
    this.#progress = new TaskProgress(this.#sources.keys());
    this.#topicsWithOriginals = topology.keepsOriginals ? context.timePlan?.repartitionTopics : undefined;
    this.lateRecords = new LateRecords(topology, context);
    if (topology.watermarks === undefined) return;
    assert(context.timePlan !== undefined, "watermarks need a plan");
    const { maxAheadMs, maxPauseMs } = topology.watermarks;
    const clock = context.aheadMsMax === undefined ? undefined : context.clock;
    const { partitionCountOf } = context;
    const times = new InputTimes(
      context.timePlan,
      { maxAheadMs, clock },
      context.logger,
      partitionCountOf !== undefined,
    );
    this.#inputTimes = times;
    this.watermarks = new TaskWatermarks(context.timePlan, steps, {
      maxPauseMs,
      operatorOf: (step) => this.#steps.operatorOf(step),
      timeOf: (topic) =>
        partitionCountOf ? times.slowestOf(topic, partitionCountOf(topic)) : this.#progress.timeOf(topic),
      isWaiting: (step) => this.#pendingWork.hasDetached(step),
    });
  }

  /** Returns the store for access from outside; undefined if no step uses it. */
  store(name: string): unknown {
    return this.#steps.store(name);
  }

  /** The topics that the task reads. */
  get topics(): readonly string[] {
    return [...this.#sources.keys()];
  }

  /** `timeMs` is the committed time of the topic, so that late records are still late after a restart. */
  startAt(topic: string, timeMs: number, unconfirmed?: UnconfirmedTime): void {
    const reachedMs = Math.max(timeMs, unconfirmed?.highestMs ?? -1);
    this.#progress.startAt(topic, timeMs, unconfirmed);
    this.#times.get(topic)?.startAt(reachedMs);
    this.#inputTimes?.startAt(topic, timeMs, unconfirmed);
    this.#streamTimeMs = Math.max(this.#streamTimeMs, reachedMs);
  }

  /** Returns undefined if the record can be added at once. If it returns a promise, it must be added after that. */
  prepare(record: TopicRecord): Promise<unknown> | undefined {
    const types = this.#preparing.get(record.topic);
    return types === undefined ? undefined : prepareDeserialization(types as never, { ...record, headers: record });
  }

  /** `ownMs` is the timestamp that the record's event time is checked against; -1 if it has none. */
  add(read: TopicRecord, ownMs: number = read.timestamp): void {
    const record = this.#topicsWithOriginals?.has(read.topic) ? withOriginal(read) : read;
    const extractor = this.#times.get(record.topic);
    const timed = extractor?.timed(record) ?? record;
    const times = this.#inputTimes;
    // A tombstone has no event time in its value. Its own timestamp may be years ahead of the others.
    const isUnreadable =
      extractor?.hasFailed(timed) || (extractor && record.value === null && timed.timestamp === ownMs);
    if (times === undefined) this.#queues.add(timed);
    else this.#queues.add(isUnreadable ? times.stampUnreadable(timed) : times.stamp(timed, ownMs));
  }

  /** Returns the number of unprocessed records of the topic. */
  queuedOf(topic: string): number {
    return this.#queues.sizeOf(topic);
  }

  /** The time that the next record will bring. */
  get nextTimeMs(): number {
    const record = this.#queues.first;
    return Math.max(record?.inputTimeMs ?? record?.timestamp ?? -1, record?.unconfirmed?.highestMs ?? -1);
  }

  /** Whether an asynchronous step has ended and its result can be processed. */
  get hasEnded(): boolean {
    return this.#pendingWork.hasEnded;
  }

  get isDrained(): boolean {
    return this.#pendingWork.isEmpty;
  }

  /** False while asynchronous steps have reached their limit. */
  get takesRecords(): boolean {
    if (!this.#takesMore || this.#draining > 0 || this.#steps.areFull) return false;
    return this.#pendingWork.isEmpty || this.commitBacklog < this.#unfinishedMax;
  }

  get #unfinishedMax(): number {
    return this.#context.unfinishedMax?.() ?? Number.POSITIVE_INFINITY;
  }

  /** The number of records and cached results whose asynchronous steps a commit may have to wait for. */
  get commitBacklog(): number {
    const { cache } = this.#steps;
    return this.unfinished + (cache === undefined ? 0 : cache.rowCount + this.#pendingWork.detachedCount);
  }

  get hasCache(): boolean {
    return this.#steps.cache !== undefined;
  }

  /** From now on, only the records that wait for asynchronous steps are processed. */
  stopTakingRecords(): void {
    this.#takesMore = false;
  }

  /** The number of records that wait for asynchronous steps. */
  get unfinished(): number {
    return this.#progress.heldCount;
  }

  /**
   * Processes the record with the lowest timestamp. Returns false if there is none, or if it must wait. After a
   * StepError, call `skip` to continue after the record; otherwise the error is thrown again.
   */
  processNext(): boolean {
    if (this.#failure !== undefined) throw this.#failure;
    if (this.#state !== "running" && !this.#start()) return false;
    if (this.#continueHeldWork()) return true;
    if (!this.takesRecords) return false;
    const record = this.#queues.take();
    if (record === undefined) return false;
    const process = this.#sources.get(record.topic);
    if (process === undefined) throw new Error(`no step reads the topic ${record.topic}`);
    this.#progress.take(record);
    this.#record = record;
    if (record.timestamp > this.#streamTimeMs) this.#moveTimeTo(record);
    try {
      if (this.#traces.start(record)) this.#processTraced(process, record);
      else {
        process(record);
        this.#steps.flush();
      }
    } catch (error) {
      this.#progress.hold(record);
      throw this.#failed(error);
    }
    this.#limitCache();
    return true;
  }

  #limitCache(): void {
    const { cache } = this.#steps;
    if (cache !== undefined && (cache.isFull || cache.rowCount >= this.#unfinishedMax)) cache.flush();
  }

  /** A method of its own, because a closure in `processNext` would cost an allocation for each record. */
  #processTraced(process: (record: TopicRecord) => void, record: TopicRecord): void {
    this.#traces.runAndRelease(record, () => {
      process(record);
      this.#steps.flush();
    });
  }

  /** Marks the failed record as processed. Results that it had before the error are kept. */
  skip(): void {
    const record = this.#failure?.record;
    this.#failure = undefined;
    this.#steps.flush();
    if (record !== undefined) this.#progress.release(record);
  }

  /**
   * Advances the watermark and runs the timers that are due. Returns when the next one is due by the clock. After a
   * StepError all of them are still set.
   */
  runTimers(): number | undefined {
    if (this.#state !== "running" && !this.#start()) return undefined;
    this.#record = undefined;
    this.#advanceWatermark();
    // Stream time is undefined before the first record.
    if (this.#streamTimeMs >= 0) this.#streamTimers.run(this.#streamTimeMs);
    this.#clockTimers.run(this.#context.clock.nowMs());
    this.#steps.flush();
    return this.#clockTimers.nextMs;
  }

  /** Lets the steps forward what they have buffered. If it returns false, await `drained` and call it again. */
  prepareCommit(): boolean {
    if (this.#state !== "running") return true;
    if (this.#failure !== undefined && this.#steps.cache?.isDamagedBy(this.#failure)) throw this.#failure;
    this.#record = undefined;
    this.#advanceWatermark();
    if (this.watermarks?.isAdvancing) return false;
    const { count } = this.#pendingWork;
    this.#steps.beforeCommit();
    return this.#pendingWork.count === count && !this.#hasCachedResults;
  }

  /** Whether processed records may have results that only `prepareCommit` sends. */
  get hasUnsentResults(): boolean {
    return this.#steps.buffersUntilCommit || this.#hasCachedResults || this.watermarks?.isAdvancing === true;
  }

  /** Their records count as done, even while a flushed result is in an asynchronous step. */
  get #hasCachedResults(): boolean {
    return this.commitBacklog > this.unfinished;
  }

  #advanceWatermark(): void {
    if (this.watermarks !== undefined && this.#failure === undefined) this.#steps.advance(this.watermarks);
  }

  /** The progress in each topic: up to the first record whose asynchronous steps have not ended. */
  get done(): ReadonlyMap<string, TopicProgress> {
    return this.#progress.done;
  }

  /** Skips offsets that will never be added. Must be called while no record of the topic is queued. */
  passTo(topic: string, offset: number): void {
    this.#progress.passTo(topic, offset);
  }

  /** Continues at any offset. Returns false without a change while a record of the topic is unfinished. */
  seek(topic: string, offset: number): boolean {
    return this.queuedOf(topic) === 0 && this.#progress.seek(topic, offset);
  }

  /** The number of records that were added and are not processed. */
  get waiting(): number {
    return this.#queues.size + this.#progress.heldCount;
  }

  /**
   * Resolves when no asynchronous step is running. Until then the task takes no new records and processes the results
   * by itself; it awaits `pause` after each one. Rejects with the same errors as `processNext`.
   */
  async drained(pause?: () => Promise<void>): Promise<void> {
    this.#draining++;
    try {
      if (this.#failure !== undefined) throw this.#failure;
      while (!this.#pendingWork.isEmpty) {
        await this.#pendingWork.ended();
        if (this.#failure !== undefined) throw this.#failure;
        this.#continueHeldWork();
        await pause?.();
      }
    } finally {
      this.#draining--;
    }
  }

  /** Cancels the timers, closes the processors and aborts asynchronous steps. */
  async close(): Promise<void> {
    const wasRunning = this.#state === "running";
    this.#state = "closed";
    this.#pendingWork.drop();
    this.#traces.close();
    if (wasRunning) await this.#steps.close();
  }

  /** Runs on the first call, because the stores are restored by then. Returns false if the task is closed. */
  #start(): boolean {
    if (this.#state === "closed") return false;
    this.watermarks?.start();
    this.#steps.start();
    this.#state = "running";
    this.#advanceWatermark();
    return true;
  }

  /** Warns about timestamps in the future, because without watermarks a single one can close all windows. */
  #moveTimeTo(record: TopicRecord): void {
    const { timestamp } = record;
    if (timestamp > this.#plausibleMs) this.#warnIfAhead(record);
    this.#streamTimeMs = timestamp;
  }

  #warnIfAhead({ topic, partition, offset, timestamp }: TopicRecord): void {
    const effect =
      this.watermarks === undefined
        ? "it closes windows, so current records are too late for them"
        : "it is processed, but closes no windows";
    const { clock, aheadMsMax, logger } = this.#context;
    const latestMs = aheadMsMax === undefined ? timestamp : clock.nowMs() + aheadMsMax;
    if (timestamp > latestMs && this.#streamTimeMs <= latestMs)
      logger.warn(
        `The record at offset ${offset} of ${topic}-${partition} is ${timestamp - clock.nowMs()} ms ahead of the clock: ${effect}`,
      );
    this.#plausibleMs = latestMs;
  }

  #timedProcess(source: string, process: (record: TopicRecord) => void): (record: TopicRecord) => void {
    return (record) => {
      this.#steps.inStep(source, () => this.#times.get(record.topic)?.check(record));
      if (record.timestamp >= 0) process(record);
      else
        this.#context.logger.warn(
          `${source} skips a record: the application returned the invalid timestamp ${record.timestamp}`,
        );
    };
  }

  #continueHeldWork(): boolean {
    const ended = this.#pendingWork.take();
    if (ended === undefined) return false;
    this.#record = ended.record;
    try {
      this.#traces.runAndRelease(ended.record, () => {
        this.#steps.inStep(ended.step, ended.resume);
        this.#steps.flush();
      });
    } catch (error) {
      throw this.#failed(error);
    }
    if (ended.record !== undefined) this.#progress.release(ended.record);
    this.#limitCache();
    return true;
  }

  #withoutRecord(work: () => void): void {
    const current = this.#record;
    this.#record = undefined;
    try {
      work();
    } finally {
      this.#record = current;
    }
  }

  #bindRecord(): (work: () => void) => void {
    const record = this.#record;
    return (work) => {
      if (this.#state === "closed") throw new KafkaError("CLOSED", "the task is closed");
      const current = this.#record;
      this.#record = record;
      try {
        this.#traces.run(record, work);
      } finally {
        this.#record = current;
      }
    };
  }

  #hold(step: string, record: TopicRecord | undefined): (resume: () => void) => void {
    if (this.#state === "closed") return () => {};
    if (record !== undefined) {
      this.#progress.hold(record);
      this.#traces.hold(record);
    }
    this.#pendingWork.begin(step, record);
    return (resume) => {
      if (this.#state === "closed") return;
      this.#pendingWork.end({ step, record, resume });
      this.#context.wake();
    };
  }

  #setTimer(timer: TimerOptions): Timer {
    return timer.by === "clock"
      ? this.#clockTimers.set(timer, this.#context.clock.nowMs())
      : this.#streamTimers.set(timer, this.#streamTimeMs);
  }

  /** Stops the task until `skip` is called. */
  #failed(error: unknown): unknown {
    if (error instanceof StepError) this.#failure = error;
    return error;
  }
}
