/** One call of a consumer's `run`: starts the handlers, retries them in their key's order, and stops them. */
import type { Logger, World } from "@samsa/env";
import type { HandlerPacer } from "../handler-pacer.ts";
import {
  type FetchedRecordIterator,
  markRecordProcessed,
  type RecordInProgress,
  rawRecordSize,
} from "../reading/fetched-record-iterator.ts";
import type { ConsumedPartitionState } from "../reading/partition-state.ts";
import type { Attempt } from "./attempt.ts";
import { backoffAfter, defaultBackoffMs } from "./backoff.ts";
import { KeyOrderedRunner } from "./key-ordered-runner.ts";
import { PartitionRun } from "./partition-run.ts";
import { defaultConcurrency, isPermanentError, type RunOptions } from "./retries.ts";

/** The limits for records that wait for their key or a retry. A full partition is not read on, but the others are. */
const waitingMax = { partitionBytes: 8_388_608, records: 10_000, bytes: 33_554_432 };
const pauseCheckMs = 100;

export interface ConsumerRunContext<Record> {
  readonly world: World;
  readonly logger: Logger;
  readonly ready: FetchedRecordIterator;
  readonly pacer: HandlerPacer;
  /** Aborts when the consumer is closed. */
  readonly closing: AbortSignal;
  readonly handlerTimeoutMs: number;
  readonly backlogMsMax: number;
  /** Resolves with false if the consumer is closed before the record can be deserialized. */
  readonly prepared: (taken: RecordInProgress) => Promise<boolean> | undefined;
  /** For a bad record it returns a promise, which resolves when the record is skipped. */
  readonly decoded: (taken: RecordInProgress) => Record | Promise<void>;
  readonly handle: (taken: RecordInProgress, record: Record, attempt: Attempt) => Promise<unknown>;
  /** Called after the last attempt. Rejects if the run must end. */
  readonly failed: (taken: RecordInProgress, error: unknown) => Promise<void>;
}

export class ConsumerRun<Record> {
  readonly #context: ConsumerRunContext<Record>;
  readonly #options: Required<RunOptions>;
  readonly #runner: KeyOrderedRunner;
  readonly #partitions = new Map<ConsumedPartitionState, PartitionRun>();
  #records = 0;
  #bytes = 0;

  constructor(context: ConsumerRunContext<Record>, { concurrency, attempts, backoffMs }: RunOptions) {
    this.#context = context;
    this.#options = {
      concurrency: concurrency ?? defaultConcurrency,
      attempts: attempts ?? 1,
      backoffMs: backoffMs ?? defaultBackoffMs,
    };
    this.#runner = new KeyOrderedRunner(this.#options.concurrency, () => {
      for (const { sleepers } of this.#partitions.values()) sleepers.wakeAll();
      context.ready.wake();
    });
  }

  async run(): Promise<void> {
    const { ready, closing } = this.#context;
    const runner = this.#runner;
    const close = (): void => this.#stop("the consumer is closed");
    closing.addEventListener("abort", close);
    try {
      for (;;) {
        const taken = await ready.next(undefined, () => runner.hasFailed);
        if (taken === undefined) break;
        await this.#add(taken);
        while (!runner.hasFailed && this.#isOver(this.#records, waitingMax.records, this.#bytes, waitingMax.bytes))
          await runner.nextChange();
      }
      await runner.idle();
    } finally {
      closing.removeEventListener("abort", close);
      this.#stop("the consumer's run has ended");
      for (const state of this.#partitions.keys()) state.isFull = false;
    }
  }

  #stop(reason: string): void {
    for (const partition of this.#partitions.values()) partition.stop(reason);
  }

  /** The limits never reduce the concurrency. */
  #isOver(records: number, recordsMax: number, bytes: number, bytesMax: number): boolean {
    const { concurrency } = this.#options;
    return records >= concurrency + recordsMax || (records > concurrency && bytes >= bytesMax);
  }

  #add(taken: RecordInProgress): Promise<void> {
    const { state, raw } = taken;
    const partition = this.#partitions.get(state) ?? this.#addPartition(state);
    this.#count(taken, partition, 1);
    const key = raw.key === null ? undefined : `${state.name} ${raw.key.toString("latin1")}`;
    return this.#runner.add(key, async (hasWaited) => {
      if (await this.#process(taken, partition, hasWaited)) markRecordProcessed(taken);
      else partition.leave(taken);
      this.#count(taken, partition, -1);
    });
  }

  #addPartition(state: ConsumedPartitionState): PartitionRun {
    const partition = new PartitionRun(
      this.#context.world.clock,
      this.#options.concurrency,
      this.#context.backlogMsMax,
    );
    this.#partitions.set(state, partition);
    state.onRevoked = () => {
      partition.stop(`the partition ${state.name} is no longer assigned to this consumer`);
      this.#partitions.delete(state);
    };
    if (state.isRevoked || this.#context.closing.aborted) state.onRevoked();
    return partition;
  }

  #count({ state, raw }: RecordInProgress, partition: PartitionRun, change: 1 | -1): void {
    const bytes = change * rawRecordSize(raw);
    this.#records += change;
    this.#bytes += bytes;
    partition.records += change;
    partition.bytes += bytes;
    if (partition.isStopped) return;
    const wasFull = state.isFull;
    state.isFull = this.#isOver(
      partition.records,
      partition.waitingRecordsMax,
      partition.bytes,
      waitingMax.partitionBytes,
    );
    if (wasFull && !state.isFull) this.#context.ready.wake();
  }

  /** Resolves with whether the record is finished. */
  async #process(taken: RecordInProgress, partition: PartitionRun, hasWaited: boolean): Promise<boolean> {
    const { world, logger, pacer, handlerTimeoutMs, prepared, decoded, handle, failed } = this.#context;
    const { state, raw } = taken;
    for (let number = 1; ; number++) {
      for (let pause = this.#pause(state, partition); pause !== undefined; pause = this.#pause(state, partition))
        await pause;
      if (this.#runner.hasFailed || !partition.mayStart(taken)) return false;
      const attempt = partition.begin(taken, number);
      const startedMs = hasWaited ? world.clock.monotonicMs() : 0;
      let error: unknown;
      try {
        const preparing = prepared(taken);
        if (preparing !== undefined) {
          if (!(await preparing)) return false;
          for (let pause = pacer.pause(); pause !== undefined; pause = pacer.pause()) await pause;
        }
        // Each attempt gets its own value, because a handler may change it.
        const record = decoded(taken);
        if (record instanceof Promise) return await record.then(() => true);
        try {
          const what = (): string => `the record at offset ${raw.offset} of ${state.name}`;
          await attempt.within(world.clock, handlerTimeoutMs, handle(taken, record, attempt), what);
          return true;
        } catch (thrown) {
          error = thrown;
        }
      } finally {
        partition.end(attempt);
        if (hasWaited) partition.measured(world.clock.monotonicMs() - startedMs);
      }
      if (attempt.isInterrupted) return false;
      if (number >= this.#options.attempts || isPermanentError(error)) return failed(taken, error).then(() => true);
      if (!this.#continues(partition)) return false;
      const backoffMs = backoffAfter(number, this.#options.backoffMs, world.random);
      const position = { topic: state.topic, partition: state.partition, offset: raw.offset };
      logger.warn("A handler failed, and will be retried", { ...position, attempt: number, backoffMs, error });
      await this.#wait(partition, backoffMs);
      if (!this.#continues(partition)) return false;
    }
  }

  /** Returns undefined if a handler for the partition may start now. */
  #pause(state: ConsumedPartitionState, partition: PartitionRun): Promise<void> | undefined {
    if (state.isPaused && this.#continues(partition)) return this.#wait(partition, pauseCheckMs);
    return this.#context.pacer.pause();
  }

  #continues(partition: PartitionRun): boolean {
    return !partition.isStopped && !this.#runner.hasFailed;
  }

  /** With a concurrency of 1 the record keeps its slot, so that all records stay in order. */
  #wait({ sleepers }: PartitionRun, delayMs: number): Promise<void> {
    const sleeping = sleepers.sleep(delayMs);
    return this.#options.concurrency <= 1 ? sleeping : this.#runner.withoutSlot(sleeping);
  }
}
