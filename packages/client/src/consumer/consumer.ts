/**
 * Reads records, alone or as a member of a group.
 *
 * ```ts
 * for await (const record of consumer) await bill(record.value);
 * ```
 *
 * A record is finished when the loop requests the next one. After `break` or a throw the current record is delivered
 * again, unless `commit(record)` was awaited or a transaction has committed it.
 *
 * Invariants: heartbeats do not depend on the loop; a partition is revoked when its current record is finished and
 * committed, or when the group waits no longer.
 */
import type { Logger } from "@samsa/env";
import { loadRunParts } from "#consumer-run";
import { EndOffsetWatcher } from "#end-offset-watcher";
import { traceRecordHandler, traceRecordLoop } from "#traced-processing";
import { writeToSink } from "#write-to-sink";
import { releaseIfDeadlocked } from "../callers/release-if-deadlocked.ts";
import { callOptionRules, checkOptions } from "../check-options.ts";
import type { Cluster } from "../cluster/cluster.ts";
import { type CallOptions, Deadline } from "../cluster/deadline.ts";
import { KafkaError } from "../kafka-error.ts";
import {
  type CommittableRecord,
  type GroupIdentity,
  type OffsetToCommit,
  toRecordList,
} from "../offsets/group-identity.ts";
import { listOffsetsForTimestamp, listOffsetsTimestamps } from "../offsets/list-offsets.ts";
import { isRetriablePartitionError } from "../offsets/retriable-errors.ts";
import type { LogPosition, TopicPartition, TopicPartitionOffset } from "../offsets/topic-partition.ts";
import { createRecordOrigin, prepareDeserialization, waitUntilDeserializable } from "../values/prepare-record.ts";
import { decodeValue, type ValueType } from "../values/value-type.ts";
import { ConsumedRecord } from "./consumed-record.ts";
import { checkOffset, checkRecordCount, checkTimestampArgument, checkTopics } from "./consumer-option-rules.ts";
import {
  type BadRecord,
  type ConsumerOptions,
  type ConsumerSettings,
  startPositionForTopic,
} from "./consumer-options.ts";
import { AssignedPartitions } from "./group/assigned-partitions.ts";
import { OffsetCommitter } from "./group/commits.ts";
import { createMembership } from "./group/create-membership.ts";
import type { WaitExplainer } from "./group/idle-member-log.ts";
import type { Membership } from "./group/membership.ts";
import { MissingTopicLog } from "./group/missing-topic-log.ts";
import { PausedPartitions } from "./group/paused-partitions.ts";
import { RebalanceCallbacks } from "./group/rebalance-callbacks.ts";
import { SubscribedTopics, type TopicsOption } from "./group/subscribed-topics.ts";
import { HandlerPacer } from "./handler-pacer.ts";
import { HandlerTimeout } from "./handler-timeout.ts";
import { ConsumerLoopContext } from "./loop-context.ts";
import { PendingDeadLetters, type RefusedDeadLetter } from "./pending-dead-letters.ts";
import {
  FetchedRecordIterator,
  markRecordProcessed,
  type RecordInProgress,
} from "./reading/fetched-record-iterator.ts";
import { Fetcher } from "./reading/fetcher.ts";
import { NewPartitionDetector } from "./reading/new-partitions.ts";
import type { ConsumedPartitionState } from "./reading/partition-state.ts";
import { StartPositionResolver } from "./reading/positions.ts";
import type { ReplacedLogDetector } from "./reading/replaced-logs.ts";
import { ReceivedRecord } from "./received-record.ts";
import type { HandlerContext } from "./running/attempt.ts";
import type { ConsumerRunContext } from "./running/consumer-run.ts";
import { type ConsumerRunOptions, checkRunOptions } from "./running/retries.ts";
import type { WritableSink } from "./write-to-sink.ts";

export interface ConsumerContext {
  readonly cluster: Cluster;
  readonly logger: Logger;
  readonly settings: ConsumerSettings;
  readonly explainWait: WaitExplainer;
  /** The default timeout of a call. */
  readonly timeoutMs: number;
  /** Writes a record that cannot be processed to the topic, unchanged except for headers with the reason. */
  readonly deadLetter: (topic: string, record: BadRecord) => Promise<void>;
  /** Whether the client is closing, and has producers or tables that a handler may still use. */
  readonly isClosingOthers: () => boolean;
  readonly closed: (consumer: Consumer<never, never>) => void;
}

/** How far a consumer is behind in one partition. */
export interface PartitionLag extends TopicPartition {
  /** The number of records after the last finished one. */
  readonly records: number;
}

const closeTimeoutMs = 30_000;
/** A consumer without a group has nothing to commit, and programs rely on its quick close. */
const closeWithoutGroupMsMax = 1000;

/** Reads records with `for await`, `run` or `batches`. `kafka.consumer()` creates it. */
export class Consumer<Key, Value> implements AsyncIterable<ConsumedRecord<Key, Value>> {
  readonly #context: ConsumerContext;
  readonly #types: { readonly key: ValueType<Key>; readonly value: ValueType<Value> };
  readonly #options: ConsumerOptions<Key, Value>;
  readonly #callbacks: RebalanceCallbacks;
  readonly #assigned: AssignedPartitions;
  readonly #paused: PausedPartitions;
  /** Undefined unless `from` may be `latest`. */
  readonly #newPartitions: NewPartitionDetector | undefined;
  readonly #positions: StartPositionResolver;
  readonly #fetcher: Fetcher;
  readonly #commits: OffsetCommitter;
  readonly #membership: Membership;
  /** Undefined if the application assigns the partitions itself. */
  readonly #topics: SubscribedTopics | undefined;
  readonly #missingTopics: MissingTopicLog;
  readonly #ready: FetchedRecordIterator;
  /** Undefined without the option `until`. */
  readonly #endWatch: EndOffsetWatcher | undefined;
  readonly #limit: HandlerTimeout;
  readonly #pacer: HandlerPacer;
  readonly #loops = new ConsumerLoopContext<RecordInProgress>();
  /** True while the membership is running. After a failure the next loop restarts it. */
  #isMember = false;
  #isConnected = false;
  #isStarted = false;
  readonly #ending = new AbortController();
  #closing: Promise<void> | undefined;
  #onReplaced: ((position: TopicPartitionOffset, nextOffset?: number) => void) | undefined;

  /** @internal */
  constructor(
    context: ConsumerContext,
    types: { readonly key: ValueType<Key>; readonly value: ValueType<Value> },
    options: ConsumerOptions<Key, Value>,
  ) {
    this.#context = context;
    this.#types = types;
    this.#options = options;
    const deadLetterTopic = typeof options.onBadRecord === "object" ? options.onBadRecord?.deadLetterTopic : undefined;
    this.#topics =
      options.topics === undefined ? undefined : new SubscribedTopics(options.topics, context.logger, deadLetterTopic);
    const membershipOptions = { ...context, topics: this.#topics };
    this.#membership = createMembership(membershipOptions, options as unknown as ConsumerOptions<never, never>);
    const withoutOffset = (options.partitions ?? []).filter(({ offset }) => offset === undefined);
    // The search for a start position logs the missing topics of the other partitions.
    const withOffset = (options.partitions ?? []).flatMap(({ topic, offset }) => (offset === undefined ? [] : topic));
    this.#missingTopics = new MissingTopicLog(context, () => this.#topics?.names ?? [...new Set(withOffset)]);
    const subscription = () => this.#topics?.subscription ?? [...new Set(withoutOffset.map(({ topic }) => topic))];
    const { from } = context.settings;
    this.#newPartitions =
      from === "latest" || typeof from === "object"
        ? new NewPartitionDetector({ ...context, subscription })
        : undefined;
    const byName = new Map<string, ConsumedPartitionState>();
    this.#commits = new OffsetCommitter({
      ...context,
      membership: this.#membership,
      partitions: byName,
      newPartitions: this.#newPartitions,
    });
    this.#callbacks = new RebalanceCallbacks(options, (error) => this.#ready.fail(error));
    this.#assigned = new AssignedPartitions({
      ...context,
      byName,
      commits: this.#commits,
      callbacks: this.#callbacks,
      given: options.partitions ?? [],
      added: (states) => this.#prepare(states),
      changed: () => this.#changed(),
    });
    this.#paused = new PausedPartitions(byName);
    const reading = {
      ...context,
      partitions: () => this.#assigned.inTurn,
      failed: (partition: ConsumedPartitionState, error: unknown) => this.#failPartition(partition, error),
    };
    this.#positions = new StartPositionResolver({
      ...reading,
      newPartitions: this.#newPartitions,
      group: () => this.#commits.group,
      found: () => this.#fetcher.wake(),
    });
    this.#fetcher = new Fetcher({
      ...reading,
      arrived: (partition) => this.#ready.add(partition),
      outOfRange: (partition) => void this.#notInLog(partition),
      truncated: (partition, position) => this.#goBack(partition, position),
      recreated: (partition) => this.#beginNewTopic(partition),
    });
    this.#ready = new FetchedRecordIterator({
      hasRoom: () => this.#fetcher.wake(),
      isEmpty: () => this.#retryFailed(),
    });
    if (options.until === "end")
      this.#endWatch = new EndOffsetWatcher({
        ...reading,
        signal: this.#ending.signal,
        reached: () =>
          void this.close().catch((error) => context.logger.warn("Closing the consumer failed", { error })),
        failed: (error) => this.#ready.fail(error),
      });
    const { clock } = context.cluster.world;
    this.#limit = new HandlerTimeout(clock, context.settings.handlerTimeoutMs, () => this.#leaveForNow());
    this.#pacer = new HandlerPacer(clock);
  }

  /**
   * The listener is called if a log no longer has the records before a position, and retention is not the reason.
   * `nextOffset` is where a truncated log is read on; without it, `from` applies.
   * @internal
   */
  detectReplacedLogs(
    detector: ReplacedLogDetector,
    listener: (position: TopicPartitionOffset, nextOffset?: number) => void,
  ): void {
    this.#fetcher.replacedLogs = detector;
    this.#onReplaced = listener;
  }

  /**
   * Gets only records that survive a power failure of a single node, for a reader that stores its offsets elsewhere.
   * @internal
   */
  requireDurableRecords(): void {
    this.#fetcher.isDurable = true;
  }

  /**
   * Changes how often the consumer sends requests, from the next ones on.
   * @internal
   */
  set intervals(intervals: Pick<ConsumerSettings, "heartbeatIntervalMs" | "fetchWaitMsMax">) {
    Object.assign(this.#context.settings, intervals);
  }

  /** @internal */
  hasTransactions(partition: TopicPartition): boolean {
    return this.#assigned.named([partition])[0]?.hasTransactions === true;
  }

  /**
   * Does nothing if the partition is no longer assigned, or is that of another topic by now.
   * @internal
   */
  seekInTopic(to: TopicPartitionOffset, topicId: string | undefined): void {
    for (const state of this.#assigned.named([to])) if (state.topicId === topicId) state.seek(to.offset);
    this.#fetcher.wake();
  }

  /** @internal */
  allowIdling(): void {
    this.#context.settings.mayBeIdle = true;
  }

  /** The partitions that are currently assigned to the consumer. */
  get assignment(): readonly TopicPartition[] {
    return this.#assigned.inTurn.map(({ topic, partition }) => ({ topic, partition }));
  }

  /**
   * For each assigned partition, the offset below which all records are finished or skipped, like transaction markers.
   * @internal
   */
  get finishedOffsets(): readonly TopicPartitionOffset[] {
    return this.#assigned.inTurn.map(({ topic, partition, progress }) => ({
      topic,
      partition,
      offset: progress.doneOffset,
    }));
  }

  /** The consumer's current identity in its group; undefined without a group. */
  get group(): GroupIdentity | undefined {
    return this.#commits.group;
  }

  /** Yields one record after the other. Only one loop may run at a time. */
  [Symbol.asyncIterator](): AsyncGenerator<ConsumedRecord<Key, Value>, void, undefined> {
    return traceRecordLoop(this.#loops.marked(this.#records()), this.#context.settings.group);
  }

  /**
   * Yields lists of records of one partition: those that have already been fetched, at most `recordsMax`. A list also
   * ends with the record that reaches `bytesMax`, after decompression. All of them are finished when the loop requests
   * the next list. A list ends before a bad record that stops the loop.
   * @example
   * for await (const records of consumer.batches({ recordsMax: 100 }))
   *   await Promise.all(records.map(({ value }) => bill(value)));
   */
  batches({
    recordsMax = 500,
    bytesMax = Number.MAX_SAFE_INTEGER,
  }: {
    readonly recordsMax?: number;
    readonly bytesMax?: number;
  } = {}): AsyncGenerator<readonly ConsumedRecord<Key, Value>[], void, undefined> {
    checkRecordCount("consumer.batches", "recordsMax", recordsMax);
    checkRecordCount("consumer.batches", "bytesMax", bytesMax);
    return traceRecordLoop(this.#loops.marked(this.#batches(recordsMax, bytesMax)), this.#context.settings.group);
  }

  /**
   * Writes each record to a `Writable` of Node until `close()`, and leaves that open. A record is finished when its
   * write has called back; with Node's `pipeline` it would be finished in the stream's buffer. `toChunk` converts a
   * record, or leaves it out with undefined, and may be asynchronous.
   */
  writeTo(
    sink: WritableSink,
    toChunk: (record: ConsumedRecord<Key, Value>) => unknown = (record) => record,
  ): Promise<void> {
    return writeToSink(this, sink, toChunk);
  }

  async *#records(): AsyncGenerator<ConsumedRecord<Key, Value>, void, undefined> {
    await this.#start();
    const letters = new PendingDeadLetters(() => this.#ready.wake(), markRecordProcessed);
    try {
      for (;;) {
        const taken = await this.#ready.next(this.#pacer, letters.mustSettle);
        if (taken === undefined && letters.isEmpty) return;
        if (taken === undefined) {
          await letters.stored();
          continue;
        }
        const prepared = this.#prepared(taken);
        if (prepared !== undefined && !(await prepared)) return;
        const decoded = this.#decoded(taken, letters);
        const record = decoded instanceof Promise ? await decoded : decoded;
        // A record with a dead letter is finished when that is stored.
        if (!letters.isEmpty && (record === undefined || !(await this.#continuesAfterLetters(taken, letters))))
          continue;
        if (record !== undefined) {
          this.#limit.given();
          yield record;
          this.#limit.done();
        }
        markRecordProcessed(taken);
      }
    } finally {
      if (!letters.isEmpty) await letters.settle();
      this.#endLoop();
    }
  }

  async *#batches(
    recordsMax: number,
    bytesMax: number,
  ): AsyncGenerator<readonly ConsumedRecord<Key, Value>[], void, undefined> {
    await this.#start();
    const letters = new PendingDeadLetters(() => {});
    try {
      for (;;) {
        const first = await this.#ready.next(this.#pacer);
        if (first === undefined) return;
        const taken = this.#ready.takeConsecutive(first, recordsMax, bytesMax);
        first.progress.join(taken.length);
        let records: ConsumedRecord<Key, Value>[] = [];
        let validCount = 0;
        let failure: unknown;
        let refused: RefusedDeadLetter | undefined;
        try {
          for (const each of taken) {
            const prepared = this.#prepared(each);
            if (prepared !== undefined && !(await prepared)) return;
            const record = this.#decoded(each, letters);
            if (record instanceof Promise) await record;
            else records.push(record);
            validCount++;
            if (letters.mustSettle()) refused = await letters.settle();
            if (refused !== undefined) break;
          }
        } catch (error) {
          if (validCount === 0) throw error;
          failure = error;
        }
        if (!letters.isEmpty) refused = await letters.settle();
        if (refused !== undefined) {
          const { offset } = refused.taken.raw;
          validCount = taken.indexOf(refused.taken);
          failure = refused.error;
          if (validCount === 0) throw failure;
          records = records.filter((record) => record.offset < offset);
        }
        if (records.length > 0) {
          this.#limit.given();
          yield records;
          this.#limit.done();
        }
        for (const each of taken.slice(0, validCount)) markRecordProcessed(each);
        if (validCount === taken.length) continue;
        if (this.#continuesAfter(first)) throw failure;
        this.#abandon();
      }
    } finally {
      this.#endLoop();
    }
  }

  /** Rejects if a dead letter is refused. If it resolves with false, the record is delivered again. */
  async #continuesAfterLetters(taken: RecordInProgress, letters: PendingDeadLetters): Promise<boolean> {
    await letters.stored();
    if (this.#continuesAfter(taken)) return true;
    this.#abandon();
    return false;
  }

  /** False if the partition was sought, paused or revoked since the record was taken, or the consumer was closed. */
  #continuesAfter({ state, progress }: RecordInProgress): boolean {
    const isStopped = state.isPaused || state.isRevoked || this.#closing !== undefined;
    return !isStopped && state.progress === progress;
  }

  /**
   * Calls `handler` for each record until `close()`, for up to `concurrency` records at a time (10 by default). Records
   * with the same key are processed in order, also with retries. After its last attempt a record is treated as
   * `onBadRecord` specifies: by default `run` rejects with the error, and the record is delivered again.
   * @example
   * await consumer.run(({ value }) => bill(value), { concurrency: 20, attempts: 3 });
   */
  async run(
    handler: (record: ConsumedRecord<Key, Value>, context: HandlerContext) => unknown,
    options: ConsumerRunOptions = {},
  ): Promise<void> {
    checkRunOptions("consumer.run", options);
    await this.#start();
    const { ConsumerRun, backlogMsMaxOf, withExpectedArguments } = await loadRunParts();
    const { cluster, logger, settings } = this.#context;
    const traced = traceRecordHandler(withExpectedArguments(handler, options), settings.group);
    const context: ConsumerRunContext<ConsumedRecord<Key, Value>> = {
      world: cluster.world,
      logger,
      ready: this.#ready,
      pacer: this.#pacer,
      closing: this.#ending.signal,
      handlerTimeoutMs: settings.handlerTimeoutMs,
      backlogMsMax: backlogMsMaxOf(handler, options),
      prepared: (taken) => this.#prepared(taken),
      decoded: (taken) => this.#decoded(taken),
      handle: (taken, record, attempt) => this.#loops.handling(taken, async () => traced(record, attempt)),
      failed: (taken, error) => this.#bad(taken, error),
    };
    try {
      await new ConsumerRun(context, options).run();
    } finally {
      this.#abandon();
    }
  }

  /** After a `break` or a throw the current record is delivered again. */
  #endLoop(): void {
    this.#loops.ended();
    this.#limit.done();
    this.#abandon();
  }

  /** Unfinished records are delivered again, and so are all prefetched records after them. */
  #abandon(): void {
    for (const state of this.#assigned.inTurn) {
      const { isIdle, doneOffset, leaderEpoch } = state.progress;
      if (!isIdle) state.seek(doneOffset, leaderEpoch);
    }
    this.#fetcher.wake();
  }

  /**
   * Commits all finished records and the given ones. With `autoCommit: false`, a commit that names records leaves out
   * those after them.
   * @example
   * const consumer = orders.consumer({ group: "billing", autoCommit: false });
   * for await (const record of consumer) {
   *   await bill(record.value);
   *   await consumer.commit(record);
   * }
   */
  async commit(records?: CommittableRecord | readonly CommittableRecord[], options: CallOptions = {}): Promise<void> {
    checkOptions("consumer.commit", options, callOptionRules);
    const given = records === undefined ? undefined : toRecordList("consumer.commit", records);
    await this.#commits.commit(given, this.#deadline(options));
  }

  /** Commits specific offsets: for each partition that of the next record to read. */
  async commitOffsets(offsets: readonly OffsetToCommit[], options: CallOptions = {}): Promise<void> {
    for (const { offset } of offsets) checkOffset("consumer.commitOffsets", offset);
    return this.#commits.commitOffsets(offsets, this.#deadline(options));
  }

  /** Continues at the offset, or at the first record that is not older than `timestamp`. */
  async seek(
    to: TopicPartition & ({ readonly offset: number } | { readonly timestamp: number }),
    options: CallOptions = {},
  ): Promise<void> {
    const [state] = this.#assigned.named([to]);
    if (state === undefined)
      throw new KafkaError("BAD_OPTION", `${to.topic}-${to.partition} is not assigned to this consumer`);
    if ("offset" in to) {
      checkOffset("consumer.seek", to.offset);
      state.seek(to.offset);
    } else await this.#seekToTime(state, to.timestamp, this.#deadline(options));
    // This offset belongs to the topic that exists now.
    state.topicId = undefined;
    this.#fetcher.wake();
  }

  /**
   * Pauses these partitions until `resume`, also across rebalances. If none are named it pauses all, including those
   * that are assigned later. The consumer stays a member of its group.
   */
  pause(partitions?: readonly TopicPartition[]): void {
    this.#paused.pause(partitions);
  }

  /** Resumes paused partitions, by default all. */
  resume(partitions?: readonly TopicPartition[]): void {
    this.#paused.resume(partitions);
    this.#fetcher.wake();
    this.#ready.wake();
  }

  /** Replaces the subscription. Partitions of all other topics are given up. */
  subscribe(topics: TopicsOption): void {
    checkTopics(topics);
    if (this.#topics === undefined)
      throw new KafkaError(
        "BAD_OPTION",
        "subscribe() is not allowed on a consumer with manually assigned `partitions`",
      );
    this.#topics.change(topics);
    if (this.#isStarted && this.#closing === undefined) this.#missingTopics.check();
    if (this.#isConnected) void this.#newPartitions?.takeSnapshot(this.#deadline({ signal: this.#ending.signal }));
    this.#membership.expedite();
  }

  /**
   * Returns the number of records that the consumer is behind in each partition, according to the brokers' last
   * responses.
   */
  lag(): PartitionLag[] {
    const { isReadCommitted } = this.#context.settings;
    return this.#assigned.inTurn.map(({ topic, partition, progress, highWatermark, lastStableOffset }) => {
      const end = isReadCommitted ? lastStableOffset : highWatermark;
      return { topic, partition, records: end < 0 ? Number.NaN : Math.max(0, end - progress.doneOffset) };
    });
  }

  /**
   * Ends the loop after the current record, commits the finished records unless `autoCommit` is false, and leaves the
   * group. It can be called several times, and from a signal handler.
   *
   * If the loop itself awaits it, it acts like `break`: the current record is delivered again, unless it is committed.
   */
  async close({ timeoutMs, signal }: CallOptions = {}): Promise<void> {
    const { clock } = this.#context.cluster.world;
    const deadline = new Deadline(clock, timeoutMs ?? closeTimeoutMs, signal);
    const hasOwnLimit = this.#closing !== undefined && (timeoutMs ?? signal) !== undefined;
    this.#closing ??= this.#close(deadline);
    // A loop that does not await `close` requests the next record in this turn, which finishes the current one.
    const { handled } = this.#loops;
    this.#callbacks.releaseCaller();
    if (this.#loops.isCalling) clock.defer(() => this.#letGo());
    else if (handled !== undefined) clock.defer(() => handled.progress.letGo(handled.raw.offset));
    releaseIfDeadlocked(clock, this.#closing, () => {
      this.#callbacks.release();
      this.#letGo();
    });
    return hasOwnLimit ? deadline.wait(this.#closing) : this.#closing;
  }

  /**
   * The membership no longer waits for the current records. If one of them is finished before the last commit, that
   * commit still includes it.
   */
  #letGo(): void {
    for (const { progress } of this.#assigned.inTurn) progress.abandon();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #start(): Promise<void> {
    if (this.#closing !== undefined) throw new KafkaError("CLOSED", "the consumer is closed");
    if (!this.#isStarted) await this.#reachCluster();
    if (this.#closing !== undefined) return;
    if (!this.#isStarted) {
      this.#commits.start();
      this.#missingTopics.check();
    }
    this.#checkTopics();
    this.#isStarted = true;
    this.#endWatch?.start();
    this.#retryFailed();
  }

  /**
   * The first loop throws the error of a topic that the cluster refuses for good; a later loop reads the other topics.
   * When all topics are refused, every loop throws.
   */
  #checkTopics(): void {
    const refusals = this.#topics?.refusals(this.#context.cluster) ?? [];
    const isAll = refusals.length === this.#topics?.names.length;
    if (refusals.length > 0 && (!this.#isStarted || isAll)) this.#ready.fail(refusals[0]);
  }

  /** The loop waits for records, so everything that failed before is tried again. */
  #retryFailed(): void {
    this.#join();
    this.#positions.wake();
    this.#fetcher.wake();
  }

  /**
   * Leaves the group, so that other members get the partitions while the current record takes its time. The consumer
   * joins again when the loop requests the next record.
   */
  #leaveForNow(): void {
    const { settings, logger } = this.#context;
    if (this.#topics === undefined || settings.group === undefined || this.#closing !== undefined) return;
    logger.warn(
      `A record has been in progress for more than ${settings.handlerTimeoutMs} ms (handlerTimeoutMs): the consumer leaves group ${settings.group} until the loop requests the next one`,
    );
    this.#isMember = false;
    this.#membership.abandon();
  }

  #join(): void {
    if (this.#isMember || this.#closing !== undefined) return;
    this.#isMember = true;
    // With the consumer protocol the broker matches the pattern, and its syntax cannot exclude a name.
    const toRead = (partitions: readonly TopicPartition[]): TopicPartition[] =>
      partitions
        .filter((each) => !this.#topics?.excludes(each.topic) || this.#assigned.named([each]).length > 0)
        .map(partitionOf);
    this.#membership.start({
      joined: (join) => {
        try {
          this.#options.onJoined?.(join);
        } catch (error) {
          this.#ready.fail(error);
        }
      },
      assigned: (partitions) => this.#assigned.add(toRead(partitions)),
      revoked: (partitions) => this.#assigned.revoke(toRead(partitions)),
      lost: (partitions) => this.#assigned.lose(toRead(partitions)),
      failed: (error) => {
        this.#isMember = false;
        this.#ready.fail(error);
      },
    });
  }

  #prepare(added: readonly ConsumedPartitionState[]): void {
    this.#paused.apply();
    if (this.#options.onAssigned) this.#callbacks.waitFor(this.#positions.noteEnds(added, this.#ending.signal));
  }

  /**
   * Rejects if no broker is reachable at the start, because the address may be wrong. Later the consumer waits until
   * brokers are available again.
   */
  async #reachCluster(): Promise<void> {
    const { cluster, timeoutMs } = this.#context;
    const deadline = new Deadline(cluster.world.clock, timeoutMs, this.#ending.signal);
    const chosen = (this.#options.partitions ?? []).map(({ topic }) => topic);
    for (const name of this.#topics?.names ?? chosen) cluster.trackTopic(name);
    try {
      await cluster.persist("connecting", deadline, () => cluster.refreshIfOld(deadline));
      this.#isConnected = true;
      await this.#newPartitions?.takeSnapshot(deadline);
    } catch (error) {
      if (this.#closing === undefined) throw error;
    }
  }

  /**
   * Returns undefined if the record can be deserialized at once. Resolves with false if the consumer is closed before
   * the types have what they need; the record is then not finished.
   */
  #prepared({ raw }: RecordInProgress): Promise<boolean> | undefined {
    const preparing = prepareDeserialization(this.#types as never, raw);
    return preparing === undefined ? undefined : waitUntilDeserializable(this.#ending.signal, preparing);
  }

  /** For a bad record it returns a promise, which resolves when the record is skipped. */
  #decoded(taken: RecordInProgress, letters?: PendingDeadLetters): ConsumedRecord<Key, Value> | Promise<undefined> {
    const { state, raw } = taken;
    const { topic, partition } = state;
    const { offset, timestamp, leaderEpoch, headers } = raw;
    this.#context.cluster.activity.recordsReceived++;
    const { key: keyType, value: valueType } = this.#types;
    try {
      const keyOrigin = createRecordOrigin(keyType as never, "key", headers);
      const key =
        raw.key === null ? (null as Key) : decodeValue(keyType, raw.key, () => describePart("key", taken), keyOrigin);
      const valueOrigin = createRecordOrigin(valueType as never, "value", headers);
      const value = decodeValue(valueType, raw.value, () => describePart("value", taken), valueOrigin);
      const fields = { topic, partition, offset, timestamp, key, value, leaderEpoch };
      return new ConsumedRecord(fields, raw, this.#commits, taken.topicId);
    } catch (error) {
      // A caller that has set `stop`, such as the command line, needs no hint.
      if (this.#options.onBadRecord === undefined && KafkaError.is(error))
        throw new KafkaError(error.code, `${error.message} (onBadRecord can skip the record)`, { cause: error.cause });
      return this.#bad(taken, error, letters).then(() => undefined);
    }
  }

  /** Rejects if the loop must end. With `letters`, the caller waits for the dead letter. */
  async #bad(taken: RecordInProgress, error: unknown, letters?: PendingDeadLetters): Promise<void> {
    const { state, raw } = taken;
    const { onBadRecord = "stop" } = this.#options;
    if (onBadRecord === "stop") throw error;
    const { topic, partition } = state;
    const { offset, timestamp, key, value, leaderEpoch } = raw;
    const fields = { topic, partition, offset, timestamp, key, value, leaderEpoch };
    const { headers, headerList } = new ReceivedRecord(fields, raw.headers);
    const record: BadRecord = { topic, partition, offset, timestamp, key, value, headers, headerList, error };
    const fate = typeof onBadRecord === "object" ? `goes to the topic ${onBadRecord.deadLetterTopic}` : "is skipped";
    this.#context.logger.warn(`A record ${fate}`, { topic, partition, offset, error });
    if (onBadRecord === "skip") return;
    if (typeof onBadRecord === "function") await this.#loops.handling(taken, async () => onBadRecord(record));
    else if (letters === undefined) await this.#context.deadLetter(onBadRecord.deadLetterTopic, record);
    else letters.add(taken, this.#context.deadLetter(onBadRecord.deadLetterTopic, record));
  }

  /** The position is before the start or after the end of the log. */
  async #notInLog(state: ConsumedPartitionState): Promise<void> {
    const { cluster, settings } = this.#context;
    const { onDeleted } = this.#options;
    const { topic, partition, fetchOffset: offset, seeks } = state;
    const mayContinue = startPositionForTopic(settings, topic) !== "none";
    if (offset === undefined || !(mayContinue || this.#onReplaced)) {
      this.#startOver(state);
      return;
    }
    state.transition("reset started");
    try {
      const { isReadCommitted } = settings;
      const options = { isReadCommitted, deadline: this.#deadline({}) };
      const [first] = await listOffsetsForTimestamp(cluster, [state], listOffsetsTimestamps.earliest, options);
      // It may have moved to another position, or to another member.
      if (state.isUnassigned || state.seeks !== seeks) return;
      if (first !== undefined && first.offset < offset) this.#onReplaced?.({ topic, partition, offset });
      if (first === undefined || first.offset <= offset || !mayContinue) this.#startOver(state);
      else {
        const deleted = { topic, partition, offset, nextOffset: first.offset };
        if (onDeleted === undefined)
          this.#context.logger.warn(
            "Records were deleted before they were read: continuing at the next available offset",
            deleted,
          );
        else await onDeleted(deleted);
        if (state.seeks === seeks) state.seek(first.offset);
      }
    } catch (error) {
      // The next fetch finds the same again.
      if (!isRetriablePartitionError(error)) this.#failPartition(state, error);
    } finally {
      state.transition("wait ended");
      this.#changed();
    }
  }

  #startOver(state: ConsumedPartitionState): void {
    const { name, fetchOffset } = state;
    this.#context.logger.warn("The fetch offset is out of range: resetting it", {
      partition: name,
      offset: fetchOffset,
    });
    state.mayBeCommitted = false;
    state.clearPosition();
    this.#positions.wake();
  }

  /** Unfinished records before the new position are delivered again. */
  #goBack(state: ConsumedPartitionState, { offset, leaderEpoch }: LogPosition): void {
    const { name, topic, partition, fetchOffset = offset, progress } = state;
    this.#onReplaced?.({ topic, partition, offset: fetchOffset }, offset);
    const message = `the log of ${name} was truncated: the records from offset ${offset} on differ from those that were read`;
    if (startPositionForTopic(this.#context.settings, state.topic) === "none") {
      this.#failPartition(state, new KafkaError("OFFSET_OUT_OF_RANGE", message));
      return;
    }
    this.#context.logger.warn(`${message}. Reading continues there`, { position: fetchOffset });
    state.seek(Math.min(offset, progress.doneOffset), leaderEpoch);
  }

  /**
   * The new topic is read from its first record on, whatever `from` specifies, because the consumer was there before
   * the topic.
   */
  #beginNewTopic(state: ConsumedPartitionState): void {
    this.#context.logger.warn("The topic was deleted and created again: reading it from its first record", {
      partition: state.name,
    });
    state.seek(0);
    this.#fetcher.wake();
  }

  async #seekToTime(state: ConsumedPartitionState, timestamp: number, deadline: Deadline): Promise<void> {
    checkTimestampArgument("consumer.seek", timestamp);
    const { cluster, settings } = this.#context;
    const { isReadCommitted } = settings;
    const [found] = await listOffsetsForTimestamp(cluster, [state], timestamp, { isReadCommitted, deadline });
    if (found !== undefined) state.seek(found.offset);
  }

  /** The loop throws the error when it is this partition's turn. The other partitions are read on. */
  #failPartition(state: ConsumedPartitionState, error: unknown): void {
    state.fail(error);
    this.#ready.add(state);
  }

  /** Called when there may be more to read. */
  #changed(): void {
    this.#positions.wake();
    this.#fetcher.wake();
    this.#ready.wake();
  }

  async #close(deadline: Deadline): Promise<void> {
    this.#ending.abort();
    this.#commits.stop();
    this.#missingTopics.stop();
    this.#ready.end();
    if (this.#isStarted) await this.#membership.leave(deadline);
    if (this.#context.settings.group === undefined && this.#context.isClosingOthers()) {
      const finishing = this.#assigned.inTurn.map(({ progress }) => progress.idle());
      await deadline.wait(Promise.all(finishing), closeWithoutGroupMsMax);
    }
    this.#assigned.close();
    this.#callbacks.release();
    this.#positions.close();
    this.#fetcher.close();
    this.#context.closed(this as unknown as Consumer<never, never>);
  }

  #deadline({ timeoutMs = this.#context.timeoutMs, signal }: CallOptions): Deadline {
    return new Deadline(this.#context.cluster.world.clock, timeoutMs, signal);
  }
}

function describePart(part: "key" | "value", { raw, state }: RecordInProgress): string {
  return `the ${part} of the record at offset ${raw.offset} of ${state.name}`;
}

/** Returns only the public fields. */
function partitionOf({ topic, partition }: TopicPartition): TopicPartition {
  return { topic, partition };
}
