/**
 * The records of one partition that `run` has taken: how many may wait, and which still start when the partition is
 * revoked or the consumer is closed.
 *
 * Invariant: after a record is left to the next owner of the partition, no later one starts, so its key keeps its order.
 */
import type { Clock } from "@samsa/env";
import type { RecordInProgress } from "../reading/fetched-record-iterator.ts";
import { Attempt } from "./attempt.ts";
import { Sleepers } from "./backoff.ts";

const shortDrainMs = { min: 5000, max: 25_000 };
const waitingRecordsMax = 1000;
/** The estimate for a handler, until a record that has waited for its key is finished. */
const firstHandlerMs = 250;
const newSampleWeight = 1 / 4;

export class PartitionRun {
  readonly sleepers: Sleepers;
  /** The number and the size of the records that are taken and not finished. */
  records = 0;
  bytes = 0;
  readonly #clock: Clock;
  readonly #concurrency: number;
  /** No more records wait than one key finishes in this time. */
  readonly #backlogMsMax: number;
  readonly #attempts = new Set<Attempt>();
  #stop: { readonly reason: string; readonly atMs: number } | undefined;
  /** So many records start after a stop, however long they take. */
  #drainsLeft: number;
  #lastStartedOffset = -1;
  /** The moving average for records that have waited for their key. */
  #handlerMs: number | undefined;
  #firstLeftOffset = Number.POSITIVE_INFINITY;

  constructor(clock: Clock, concurrency: number, backlogMsMax: number) {
    this.#backlogMsMax = backlogMsMax;
    this.#clock = clock;
    this.#concurrency = concurrency;
    this.#drainsLeft = concurrency;
    this.sleepers = new Sleepers(clock);
  }

  get isStopped(): boolean {
    return this.#stop !== undefined;
  }

  get waitingRecordsMax(): number {
    if (this.#backlogMsMax === 0) return 0;
    return Math.min(waitingRecordsMax, this.#backlogMsMax / (this.#handlerMs ?? firstHandlerMs));
  }

  /**
   * A committed offset cannot pass a waiting record, so the finished records after it would be delivered again. Such
   * records therefore still start for this long after a stop. It leaves room for handlers that have become slower, and
   * for the `concurrency` records that can wait for one key in addition to the backlog.
   */
  get #drainMsMax(): number {
    const shortMs = shortDrainMs.min + this.#concurrency * (this.#handlerMs ?? firstHandlerMs);
    return Math.max(Math.min(shortMs, shortDrainMs.max), (this.#backlogMsMax * 5) / 3);
  }

  /** Called for each attempt of a record that has waited for its key. */
  measured(durationMs: number): void {
    const average = this.#handlerMs ?? durationMs;
    this.#handlerMs = average + (durationMs - average) * newSampleWeight;
  }

  stop(reason: string): void {
    this.#stop ??= { reason, atMs: this.#clock.monotonicMs() };
    for (const attempt of this.#attempts) attempt.interrupt(reason);
    this.sleepers.wakeAll();
  }

  mayStart({ state, progress, raw: { offset } }: RecordInProgress): boolean {
    if (state.isUnassigned || state.progress !== progress) return false;
    if (this.#stop === undefined) return true;
    if (offset > this.#lastStartedOffset || offset > this.#firstLeftOffset) return false;
    return this.#drainsLeft-- > 0 || this.#clock.monotonicMs() - this.#stop.atMs < this.#drainMsMax;
  }

  begin({ raw }: RecordInProgress, number: number): Attempt {
    const attempt = new Attempt(number);
    this.#lastStartedOffset = Math.max(this.#lastStartedOffset, raw.offset);
    this.#attempts.add(attempt);
    if (this.#stop !== undefined) attempt.interrupt(this.#stop.reason);
    return attempt;
  }

  end(attempt: Attempt): void {
    this.#attempts.delete(attempt);
  }

  /** The record stays unfinished, and is delivered again. */
  leave({ state, progress, raw: { offset } }: RecordInProgress): void {
    if (state.progress === progress) this.#firstLeftOffset = Math.min(this.#firstLeftOffset, offset);
    progress.letGoOnly(offset);
  }
}
