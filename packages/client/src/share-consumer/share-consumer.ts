/**
 * Reads records as a member of a share group, where each record goes to one member by itself, as in a queue.
 *
 * ```ts
 * for await (const record of consumer) await resize(record.value);
 * ```
 *
 * A record is accepted when the loop requests the next one. After `break` or a throw it is released, so that it comes
 * again, here or elsewhere.
 *
 * Invariants: a record stays locked for this member until it is acknowledged, and the lock is renewed meanwhile. If an
 * acknowledgement is too late, the application is notified.
 */
import type { Logger } from "@samsa/env";
import { traceRecordHandler, traceRecordLoop } from "#traced-processing";
import type { Admin } from "../admin/admin.ts";
import { releaseIfDeadlocked } from "../callers/release-if-deadlocked.ts";
import type { Cluster } from "../cluster/cluster.ts";
import { type CallOptions, Deadline } from "../cluster/deadline.ts";
import type { HeartbeatMembership } from "../consumer/group/epochs/heartbeat-membership.ts";
import type { PartitionWithTopicId } from "../consumer/group/epochs/partitions-by-id.ts";
import { MissingTopicLog } from "../consumer/group/missing-topic-log.ts";
import { SubscribedTopics } from "../consumer/group/subscribed-topics.ts";
import { HandlerPacer } from "../consumer/handler-pacer.ts";
import { ConsumerLoopContext } from "../consumer/loop-context.ts";
import type { HandlerContext } from "../consumer/running/attempt.ts";
import { KeyOrderedRunner } from "../consumer/running/key-ordered-runner.ts";
import { checkRunOptions, defaultConcurrency, type RunOptions } from "../consumer/running/retries.ts";
import { withExpectedArguments } from "../consumer/running/run-defaults.ts";
import { KafkaError } from "../kafka-error.ts";
import type { TopicPartition } from "../offsets/topic-partition.ts";
import { prepareDeserialization, waitUntilDeserializable } from "../values/prepare-record.ts";
import type { ValueType } from "../values/value-type.ts";
import { AcknowledgementFailures } from "./acknowledgement-failures.ts";
import type { AcknowledgeAction, RecordInProgress } from "./locked-records.ts";
import { RecentCount } from "./recent-count.ts";
import {
  resolveShareConsumerSettings,
  type ShareConsumerOptions,
  type ShareConsumerSettings,
} from "./share-consumer-options.ts";
import { ShareFetcher, type ShareFetcherOptions } from "./share-fetcher.ts";
import { completeShareGroupSettings } from "./share-group-settings.ts";
import { createShareMembership } from "./share-membership.ts";
import { deserializeShareRecord, type ShareRecord } from "./share-record.ts";
import { ShareRun } from "./share-run.ts";

export interface ShareConsumerContext {
  readonly cluster: Cluster;
  readonly logger: Logger;
  readonly settings: ShareConsumerSettings;
  /** How long a call may take that has no `timeoutMs` of its own. */
  readonly timeoutMs: number;
  readonly admin: () => Admin;
  readonly closed: (consumer: ShareConsumer<never, never>) => void;
}

export interface UndecodedRecordHandler extends Pick<ShareFetcherOptions, "mayWait" | "responded"> {
  assigned(): void;
  /** The number of records that the next fetch should acquire. If it rises from 0, call `wakeFetcher`. */
  recordsWanted(): number;
  /** Returns true if the record needs no slot, because an earlier delivery of it is running or has finished. */
  absorb(taken: RecordInProgress): boolean;
  /** Acknowledges the record, and never rejects. */
  run(taken: RecordInProgress): Promise<void>;
}

const closeTimeoutMs = 30_000;
const deliveryLimitTimeoutMs = 2000;
const fastHandlerMsMax = 50;

/** Reads records of a share group with `for await` or `run`. `kafka.shareConsumer()` creates it. */
export class ShareConsumer<Key, Value> implements AsyncIterable<ShareRecord<Key, Value>> {
  readonly #context: ShareConsumerContext;
  readonly #types: { readonly key: ValueType<Key>; readonly value: ValueType<Value> };
  readonly #topics: SubscribedTopics;
  readonly #missingTopics: MissingTopicLog;
  readonly #membership: HeartbeatMembership<PartitionWithTopicId>;
  readonly #fetcher: ShareFetcher;
  readonly #pacer: HandlerPacer;
  readonly #loops = new ConsumerLoopContext<RecordInProgress>();
  /** The records that a loop or a handler works on now. */
  readonly #inWork = new Set<RecordInProgress>();
  /** Set while `run` decides how many records are acquired. */
  #recordsWanted: (() => number) | undefined;
  #undecodedHandler: UndecodedRecordHandler | undefined;
  #isMember = false;
  #isStarted = false;
  #failure: { readonly error: unknown } | undefined;
  readonly #refusals: AcknowledgementFailures;
  #waiting: (() => void)[] = [];
  readonly #ending = new AbortController();
  #closing: Promise<void> | undefined;

  /** @internal */
  constructor(
    { number, ...given }: Omit<ShareConsumerContext, "settings"> & { readonly number: number },
    types: { readonly key: ValueType<Key>; readonly value: ValueType<Value> },
    options: ShareConsumerOptions<Key, Value>,
  ) {
    // Here, and not in `Kafka`, so that a web page loads the rules for these options only when it needs them.
    const settings = resolveShareConsumerSettings(options as ShareConsumerOptions<never, never>, {
      number,
      isBehindGateway: given.cluster.isBehindGateway,
    });
    const context = { ...given, settings };
    this.#context = context;
    this.#types = types;
    this.#pacer = new HandlerPacer(context.cluster.world.clock);
    this.#refusals = new AcknowledgementFailures(context.logger, options.onRefused);
    this.#topics = new SubscribedTopics(options.topics, context.logger);
    this.#missingTopics = new MissingTopicLog(context, () => this.#topics.names);
    this.#membership = createShareMembership({ ...context, topics: this.#topics });
    this.#fetcher = new ShareFetcher({
      ...context,
      memberId: () => this.#membership.identity.memberId,
      recordsWanted: () => this.#recordsWanted?.(),
      mayWait: () => this.#undecodedHandler?.mayWait() ?? true,
      responded: (isFull) => this.#undecodedHandler?.responded(isFull),
      arrived: () => this.#wake(),
      failed: (error) => this.#fail(error),
      acknowledgementFailed: (acknowledged, error) => this.#refusals.add(acknowledged, error),
      overdue: (records) => this.#releaseSlow(records),
    });
  }

  /** The partitions that are currently assigned to the consumer. Other members may have them too. */
  get assignment(): readonly TopicPartition[] {
    return this.#fetcher.assignment.map(({ topic, partition }) => ({ topic, partition }));
  }

  /** Yields one record after the other. Only one loop may run at a time. */
  [Symbol.asyncIterator](): AsyncGenerator<ShareRecord<Key, Value>, void, undefined> {
    return traceRecordLoop(this.#loops.marked(this.#records()), this.#context.settings.group);
  }

  async *#records(): AsyncGenerator<ShareRecord<Key, Value>, void, undefined> {
    await this.#start();
    let taken: RecordInProgress | undefined;
    try {
      for (taken = await this.#next(this.#pacer); taken !== undefined; taken = await this.#next(this.#pacer)) {
        const prepared = this.#prepared(taken);
        if (prepared !== undefined && !(await prepared)) return;
        const record = this.#decoded(taken);
        if (record === undefined) continue;
        this.#inWork.add(taken);
        yield record;
        this.#finish(taken, "accept");
      }
    } finally {
      this.#loops.ended();
      this.#fetcher.rest();
      if (taken !== undefined) this.#finish(taken, "release");
    }
  }

  /**
   * Calls `handler` for each record until `close()`, for up to `concurrency` records at a time (10 by default). A
   * record whose handler throws is retried after a backoff, and the others continue.
   */
  async run(
    handler: (record: ShareRecord<Key, Value>, context: HandlerContext) => unknown,
    options: RunOptions = {},
  ): Promise<void> {
    checkRunOptions("shareConsumer.run", options);
    await this.#start();
    const { cluster, logger, settings } = this.#context;
    const { world } = cluster;
    const traced = traceRecordHandler(withExpectedArguments(handler, options), settings.group);
    const readDeliveryLimit = (): Promise<number> => this.#readDeliveryLimit();
    const run = new ShareRun(
      { world, logger, pacer: this.#pacer, handlerTimeoutMs: settings.handlerTimeoutMs, readDeliveryLimit },
      options,
    );
    const runner = new KeyOrderedRunner(options.concurrency ?? defaultConcurrency, () => {});
    // Fast handlers would wait for each fetch, so they get records in advance: twice what they have just finished.
    const fast = new RecentCount(world.clock);
    if (!settings.hasFixedLimit) this.#recordsWanted = () => Math.max(1, runner.freeSlots + 2 * fast.count);
    const close = (): void => run.stop("the consumer is closed");
    this.#ending.signal.addEventListener("abort", close);
    const handle = async (taken: RecordInProgress): Promise<void> => {
      let record = await this.#preparedRecord(taken);
      if (record === undefined) return;
      this.#inWork.add(taken);
      const hasSucceeded = await run.process(taken, runner, (attempt) =>
        this.#loops.handling(taken, async () => {
          // Each attempt gets its own value, because a handler may change it.
          const current = record ?? deserializeShareRecord(taken, this.#types);
          record = undefined;
          return traced(current, attempt);
        }),
      );
      if (hasSucceeded && world.clock.monotonicMs() - taken.sinceMs < fastHandlerMsMax) fast.add();
      this.#finish(taken, hasSucceeded ? "accept" : "release");
    };
    try {
      await this.#dispatch(runner, (taken) => runner.add(undefined, () => handle(taken)));
    } finally {
      this.#ending.signal.removeEventListener("abort", close);
    }
  }

  /**
   * For queues: acquires as many records as the handler wants, and gives them to it at once. After `stopping` aborts,
   * the acquired records are still handled, because a release counts as a delivery.
   * @internal
   */
  async runUndecoded(
    handler: UndecodedRecordHandler,
    { waitsLongWhenIdle }: { readonly waitsLongWhenIdle: boolean },
    stopping: AbortSignal,
  ): Promise<void> {
    await this.#start();
    const { settings } = this.#context;
    const runner = new KeyOrderedRunner(Number.POSITIVE_INFINITY, () => {});
    settings.acceptsGaps = true;
    settings.regainsLocks = true;
    settings.waitsLongWhenIdle = waitsLongWhenIdle;
    this.#recordsWanted = () => handler.recordsWanted();
    this.#undecodedHandler = handler;
    const add = (taken: RecordInProgress): void => {
      if (handler.absorb(taken)) return;
      const running = handler.run(taken);
      void runner.add(undefined, () => running);
    };
    stopping.addEventListener("abort", () => this.#wake());
    await this.#dispatch(runner, add, stopping);
  }

  /** @internal */
  wakeFetcher(): void {
    this.#fetcher.wake();
  }

  async #dispatch(
    runner: KeyOrderedRunner,
    add: (taken: RecordInProgress) => Promise<void> | void,
    stopping?: AbortSignal,
  ): Promise<void> {
    const { clock } = this.#context.cluster.world;
    try {
      for (;;) {
        // Handlers that end in this turn free their slots first, so that one fetch fills them all.
        if (this.#recordsWanted !== undefined && !this.#fetcher.hasReady)
          await new Promise<void>((resolve) => clock.defer(resolve));
        const taken = await this.#next(undefined, stopping);
        if (taken === undefined) break;
        await add(taken);
      }
    } finally {
      this.#recordsWanted = undefined;
      this.#fetcher.rest();
      await runner.idle();
    }
  }

  /** Resolves with undefined if the record is released instead. Never rejects. */
  async #preparedRecord(taken: RecordInProgress): Promise<ShareRecord<Key, Value> | undefined> {
    try {
      const prepared = this.#prepared(taken);
      if (prepared !== undefined && !(await prepared)) return undefined;
    } catch (error) {
      this.#fail(error);
      return undefined;
    }
    return this.#decoded(taken);
  }

  async #readDeliveryLimit(): Promise<number> {
    const { admin, settings } = this.#context;
    const options = { keys: ["share.delivery.count.limit"], timeoutMs: deliveryLimitTimeoutMs };
    const [group] = await admin()
      .configs.describe([{ type: "group", name: settings.group }], options)
      .catch(() => []);
    return Number(group?.configs?.[0]?.value ?? Number.POSITIVE_INFINITY);
  }

  /**
   * Resolves when the brokers have stored all acknowledgements so far. Rejects if one was rejected since the last call.
   */
  async flush(options: CallOptions = {}): Promise<void> {
    const { timeoutMs = this.#context.timeoutMs, signal } = options;
    const deadline = new Deadline(this.#context.cluster.world.clock, timeoutMs, signal);
    await deadline.within(this.#fetcher.flush(), "the brokers did not confirm the acknowledgements");
    this.#refusals.throwFirst();
  }

  /**
   * Ends the loop after the current record, releases all others, and leaves the group. It can be called several times,
   * and from a signal handler.
   *
   * If the loop itself awaits it, it acts like `break`: the current record is released, unless it is accepted.
   */
  async close({ timeoutMs, signal }: CallOptions = {}): Promise<void> {
    const { clock } = this.#context.cluster.world;
    const deadline = new Deadline(clock, timeoutMs ?? closeTimeoutMs, signal);
    const hasOwnLimit = this.#closing !== undefined && (timeoutMs ?? signal) !== undefined;
    this.#closing ??= this.#close(deadline);
    // A loop that does not await `close` requests the next record in this turn, which finishes the current one.
    const { handled } = this.#loops;
    if (this.#loops.isCalling) clock.defer(() => this.#letGo([...this.#inWork]));
    else if (handled !== undefined) clock.defer(() => this.#letGo([handled]));
    releaseIfDeadlocked(clock, this.#closing, () => this.#letGo([...this.#inWork]));
    return hasOwnLimit ? deadline.wait(this.#closing) : this.#closing;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #close(deadline: Deadline): Promise<void> {
    this.#ending.abort();
    this.#missingTopics.stop();
    this.#fetcher.release();
    this.#wake();
    while (this.#inWork.size > 0 && !deadline.hasEnded) await deadline.wait(this.#change());
    await Promise.all([this.#fetcher.close(deadline), this.#isStarted ? this.#membership.leave(deadline) : undefined]);
    this.#context.closed(this as unknown as ShareConsumer<never, never>);
  }

  /** Rejects when no broker can be reached at the start, because the address may be wrong. */
  async #start(): Promise<void> {
    const { cluster, timeoutMs } = this.#context;
    if (this.#closing !== undefined) throw new KafkaError("CLOSED", "the consumer is closed");
    const deadline = new Deadline(cluster.world.clock, timeoutMs);
    for (const name of this.#topics.names) cluster.trackTopic(name);
    if (!this.#isStarted) await cluster.persist("connecting", deadline, () => cluster.refreshIfOld(deadline));
    if (!this.#isStarted) await this.#configureGroup();
    const refusals = this.#topics.refusals(cluster);
    // The first loop throws the error of a topic that is refused for good; a later one reads the others.
    const isAll = refusals.length === this.#topics.names.length;
    if (refusals.length > 0 && (!this.#isStarted || isAll)) this.#fail(refusals[0]);
    if (!this.#isStarted && this.#closing === undefined) this.#missingTopics.check();
    this.#isStarted = true;
    this.#fetcher.startOver();
  }

  async #configureGroup(): Promise<void> {
    const { admin, settings } = this.#context;
    const { signal } = this.#ending;
    if (!settings.configureGroup) return;
    await completeShareGroupSettings(admin(), settings.group, { signal }).catch((error: unknown) => {
      if (!signal.aborted) throw error;
    });
  }

  #join(): void {
    if (this.#isMember || this.#closing !== undefined) return;
    this.#isMember = true;
    const { cluster, settings } = this.#context;
    const publish = (change: "assigned" | "revoked" | "lost", partitions: readonly PartitionWithTopicId[]) =>
      cluster.activity.rebalance({ group: settings.group, change, partitions });
    const remove = (change: "revoked" | "lost", partitions: readonly PartitionWithTopicId[]) => {
      publish(change, partitions);
      this.#fetcher.remove(partitions);
    };
    this.#membership.start({
      assigned: (partitions) => {
        publish("assigned", partitions);
        this.#undecodedHandler?.assigned();
        this.#fetcher.add(partitions);
      },
      // Records that are here stay locked for this member, so the group does not wait for them.
      revoked: async (partitions) => remove("revoked", partitions),
      lost: (partitions) => remove("lost", partitions),
      failed: (error) => {
        this.#isMember = false;
        this.#fail(error);
      },
    });
  }

  /** Returns undefined after `close`, and after `stopping` has aborted and all acquired records are taken. */
  async #next(pacer: HandlerPacer | undefined, stopping?: AbortSignal): Promise<RecordInProgress | undefined> {
    for (;;) {
      for (let pause = pacer?.pause(); pause !== undefined; pause = pacer?.pause()) await pause;
      if (this.#closing !== undefined) return undefined;
      if (stopping?.aborted === true) {
        await this.#fetcher.stopFetching();
        return this.#take({ isReadyOnly: true });
      }
      const failure = this.#failure;
      this.#failure = undefined;
      if (failure !== undefined) throw failure.error;
      this.#join();
      const taken = this.#take();
      if (taken !== undefined) return taken;
      await this.#change();
    }
  }

  #take({ isReadyOnly = false } = {}): RecordInProgress | undefined {
    for (;;) {
      try {
        return isReadyOnly ? this.#fetcher.takeReady() : this.#fetcher.take();
      } catch (error) {
        if (!KafkaError.is(error)) throw error;
        this.#context.logger.error("Corrupt records are rejected, so that they are not delivered again", {
          error: error.message,
        });
      }
    }
  }

  /**
   * Returns undefined if the record can be deserialized at once. Resolves with false if the consumer is closed before
   * the types have what they need; the record is then released.
   */
  #prepared(taken: RecordInProgress): Promise<boolean> | undefined {
    const preparing = prepareDeserialization(this.#types as never, taken.raw);
    if (preparing === undefined) return undefined;
    let isPrepared = false;
    return waitUntilDeserializable(this.#ending.signal, preparing)
      .then((result) => {
        isPrepared = result;
        return result;
      })
      .finally(() => {
        if (!isPrepared) taken.settle("release");
      });
  }

  /**
   * Returns undefined if the record cannot be deserialized. It is released, because another member may have the right
   * type for it.
   */
  #decoded(taken: RecordInProgress): ShareRecord<Key, Value> | undefined {
    this.#context.cluster.activity.recordsReceived++;
    try {
      return deserializeShareRecord(taken, this.#types);
    } catch (error) {
      this.#warn("A record is released, because it cannot be deserialized", taken, error);
      taken.settle("release");
      return undefined;
    }
  }

  /** Called when the loop or the handler has finished with the record. */
  #finish(taken: RecordInProgress, action: AcknowledgeAction): void {
    this.#inWork.delete(taken);
    if (this.#context.settings.autoAccept) taken.settle(action);
    if (this.#closing !== undefined) this.#wake();
  }

  /** `close` must not wait for records whose handler awaits `close`. */
  #letGo(records: readonly RecordInProgress[]): void {
    for (const taken of records) if (this.#inWork.has(taken)) this.#finish(taken, "release");
  }

  /** If all current records take too long, the prefetched ones are released too. */
  #releaseSlow(records: readonly RecordInProgress[]): void {
    const { handlerTimeoutMs } = this.#context.settings;
    const isStuck = this.#inWork.size > 0 && [...this.#inWork].every((taken) => records.includes(taken));
    for (const taken of records) {
      this.#warn(`A record is released, because it was in progress for more than ${handlerTimeoutMs} ms`, taken);
      taken.settle("release");
    }
    if (isStuck) this.#fetcher.release();
  }

  #warn(what: string, { position }: RecordInProgress, error?: unknown): void {
    this.#context.logger.warn(what, error === undefined ? position : { ...position, error });
  }

  #fail(error: unknown): void {
    this.#failure ??= { error };
    this.#wake();
  }

  #wake(): void {
    for (const resolve of this.#waiting.splice(0)) resolve();
  }

  #change(): Promise<void> {
    return new Promise((resolve) => this.#waiting.push(resolve));
  }
}
