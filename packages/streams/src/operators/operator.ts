/** The interface of a step: an operator handles each record, and its context provides what it may use. */

import type { Clock, Logger, Timer } from "@samsa/env";
import type { StreamRecord } from "../records/stream-record.ts";
import type { FlushableCache, TableCacheContext } from "../stores/cache/table-cache.ts";

export interface Operator<Key = unknown, Value = unknown> {
  /** Called before the first record, when the stores are restored. */
  start?(): void;
  process(record: StreamRecord<Key, Value>): void;
  /** Called when all results of the current record have been forwarded, before a commit. */
  flush?(): void;
  /**
   * Called before each commit, parents first and without a current record. If it holds work, the commit waits for that
   * and calls it again. An error ends the application.
   */
  beforeCommit?(): void;
  /** Called when the watermark has advanced and after a restart, parents first and without a current record. */
  advanceWatermark?(watermarkMs: number): void;
  /** Called when the watermark has passed all steps, which may read this one's stores until then. */
  expireState?(watermarkMs: number): void;
  /** The upper limit for the watermark that the task passes on to other tasks. */
  readonly watermarkHoldMs?: number | undefined;
  /** While it is true, the task takes no new records. */
  readonly isFull?: boolean;
  close?(): void | Promise<void>;
}

/** When a processor's timer runs, and what it calls. */
export interface TimerOptions {
  /** The interval of the timer. */
  readonly everyMs: number;
  /** Stream time advances only with the records, the clock always. */
  readonly by: "stream-time" | "clock";
  /**
   * The time of the first call. By default that is the next record for stream time, and one interval from now for the
   * clock.
   */
  readonly firstMs?: number;
  /** Called when the timer is due. */
  readonly run: (timeMs: number) => void;
}

/** The position of a record in its topic. */
export interface Origin {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
}

/** `now`: after the current record. `soon`: when the instance is idle, or has worked long enough to justify a commit. */
export type CommitUrgency = "now" | "soon";

export interface OperatorContext {
  readonly partition: number;
  /** The position of the current record; undefined in timers. */
  readonly origin: Origin | undefined;
  /** The highest timestamp of all records of the task so far. */
  readonly streamTimeMs: number;
  readonly hasWatermarks: boolean;
  /** See `Topology`. False without watermarks. */
  readonly hasStrictGrace: boolean;
  /**
   * Whether a later step subtracts the old values of this one's table. Then a first total has none. Otherwise its old
   * value is the initial total, as in Kafka Streams.
   */
  isRegrouped(): boolean;
  /** The smallest time of the task's inputs, less the delays of earlier steps; -1 if unknown. It never goes back. */
  readonly watermarkMs: number;
  /** The time of the current record's input partition, by which it is late; -1 if it cannot be late. */
  readonly inputTimeMs: number;
  /** The current wall-clock time. */
  readonly nowMs: number;
  readonly clock: Clock;
  readonly logger: Logger;
  /** How long a commit should have to wait for the calls that a step has taken on; infinite if it waits for none. */
  readonly drainMsGoal: number;
  /** How often a step checks, by the clock, for results that are due. 0: with each record. */
  readonly emitIntervalMs: number;
  /** Reports whether a function of the application has returned a promise; see `WaitingSteps`. */
  noteCall(waits: boolean): void;
  /** Forwards the record to all child steps. */
  forward(record: StreamRecord): void;
  /** Forwards a record that was buffered. Its results are attributed to its own origin, not to the current record. */
  forwardFrom(origin: Origin, record: StreamRecord): void;
  /** Forwards a result that the step's `TimeRule` has held time back for, so that it is late for no other step. */
  forwardOnTime(record: StreamRecord): void;
  /** Emits one result. In `advanceWatermark` an error is handled as a bad record, so that the others still follow. */
  emitResult(emit: () => void): void;
  /** The same object for all steps of a task, as a key for what they share in memory. */
  readonly task: object;
  /** Forwards the record to one child step. */
  forwardTo(step: string, record: StreamRecord): void;
  /** Writes the record through a sink of the task that is no child step, so the topology's description stays the same. */
  forwardToSink(step: string, record: StreamRecord): void;
  store<Store>(name: string): Store;
  /**
   * Returns the record cache for a store that the step writes; undefined if it must write and forward every update.
   * @internal
   */
  cache<Cache extends FlushableCache>(
    store: string,
    create: (context: TableCacheContext) => Cache,
    forwardsUpdates?: boolean,
  ): Cache | undefined;
  /** Logs the text, prefixed with `label` or the name of the step. */
  print(text: string, label?: string): void;
  /** Logs that a record is dropped. */
  skip(reason: string): void;
  /** Counts and logs that the current record has arrived after a grace period, and copies it to the late topic. */
  reportLate(reason: string): void;
  every(timer: TimerOptions): Timer;
  /**
   * For asynchronous work: the current record is not done until the returned function has been called. The task calls
   * `resume` later, with the same current record.
   */
  hold(): (resume: () => void) => void;
  /** Like `hold`, for work that belongs to no record. */
  defer(work: () => void): void;
  /**
   * Returns a function that runs work as a part of the current record, which must still be held by then. It throws if
   * the task is closed.
   */
  bindRecord(): (work: () => void) => void;
  /** Returns undefined if there is memory for more results, and otherwise a promise that resolves when there is. */
  outputRoom(): Promise<void> | undefined;
  /** `now` by default. */
  requestCommit(urgency?: CommitUrgency): void;
  /** Times that a step needs after a restart, by the name of its store. They are committed with the offsets. */
  readonly processorTimesMs: Map<string, number>;
}

/** The error of a start that ended asynchronously. Like an error of `start`, it cannot be skipped. */
export class OperatorStartError extends Error {}

/** Creates the operator of a step. Each task has its own operators. */
export type OperatorFactory<Key = unknown, Value = unknown> = (context: OperatorContext) => Operator<Key, Value>;
