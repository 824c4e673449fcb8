/**
 * The event time of one input partition: the largest timestamp that its producers have confirmed. Records are late by
 * this time, so one wrong clock must not advance it, and neither must the fastest task of an earlier application.
 *
 * A timestamp that jumps ahead counts only when the next record agrees. That depends on the log alone, so a replay
 * drops the same records. The clock only holds the time back, against a producer that sends many records from the future.
 */
import type { TopicRecord, UnconfirmedTime } from "../records/topic-record.ts";
import { joinWriters, writersOf } from "../records/writers-header.ts";

/** Smaller steps need no confirmation. Clocks that differ by less are a matter for the grace period. */
const jumpMsMax = 60_000;
/** The clocks of two machines can differ by this much without being wrong. */
export const clockToleranceMs = 1000;

const confirmed: UnconfirmedTime = { jumpMs: -1, highestMs: -1, writers: undefined };

export interface PartitionTimeLimits {
  readonly maxAheadMs: number;
  /** Undefined in the test driver, whose clock starts in 1970. */
  readonly clock: { nowMs(): number } | undefined;
}

export class PartitionTime {
  timeMs: number;
  /** Undefined while `timeMs` is the whole truth. The object is replaced and never changed. */
  unconfirmed: UnconfirmedTime | undefined;
  readonly #limits: PartitionTimeLimits;
  /** The last reading of the clock. Older records need no new reading. */
  #nowMs = -1;

  constructor(limits: PartitionTimeLimits, timeMs = -1, unconfirmed?: UnconfirmedTime) {
    this.#limits = limits;
    this.timeMs = timeMs;
    this.unconfirmed = unconfirmed;
  }

  /** The time that the records have reached, confirmed or not. */
  get reachedMs(): number {
    return Math.max(this.timeMs, this.unconfirmed?.highestMs ?? -1);
  }

  /**
   * `ownMs` is the timestamp that the record has in its topic, or -1. Returns false if the event time is more than
   * `maxAheadMs` ahead of that timestamp, and is therefore ignored.
   */
  advance(timestamp: number, ownMs: number, headers: TopicRecord["headers"]): boolean {
    if (ownMs >= 0 && timestamp - ownMs > this.#limits.maxAheadMs) return false;
    const writers = (headers.length === 0 ? undefined : writersOf(headers)) ?? this.unconfirmed?.writers;
    if (writers !== undefined) this.#advanceMixed(timestamp, writers);
    else if (timestamp >= 0) this.#advanceOrdered(timestamp);
    return true;
  }

  #advanceOrdered(timestamp: number): void {
    let { jumpMs, highestMs } = this.unconfirmed ?? confirmed;
    if (jumpMs >= 0) {
      const isRefuted = timestamp < jumpMs - jumpMsMax;
      const isConfirmed = !isRefuted && !this.#isAheadOfClock(jumpMs, clockToleranceMs);
      if (isConfirmed) this.timeMs = Math.max(this.timeMs, jumpMs);
      if (isRefuted || isConfirmed) jumpMs = highestMs = -1;
    }
    if (timestamp <= this.timeMs + jumpMsMax && !this.#isAheadOfClock(timestamp, clockToleranceMs))
      this.timeMs = Math.max(this.timeMs, timestamp);
    else {
      // The first of several stays, so that time also advances on a machine whose own clock is behind.
      if (jumpMs < 0) jumpMs = timestamp;
      highestMs = this.#higher(highestMs, timestamp);
    }
    this.unconfirmed = jumpMs < 0 ? undefined : { jumpMs, highestMs, writers: undefined };
  }

  /** Once an application has written to the partition, only `WriterBarriers` can tell that nothing older will come. */
  #advanceMixed(timestamp: number, recordWriters: string): void {
    const before = this.unconfirmed ?? confirmed;
    const writers = joinWriters(before.writers, recordWriters);
    const highestMs = this.#higher(before.highestMs, timestamp);
    if (writers !== before.writers || highestMs !== before.highestMs)
      this.unconfirmed = { jumpMs: -1, highestMs, writers };
  }

  #higher(highestMs: number, timestamp: number): number {
    return timestamp > highestMs && !this.#isAheadOfClock(timestamp, this.#limits.maxAheadMs) ? timestamp : highestMs;
  }

  #isAheadOfClock(timestamp: number, toleranceMs: number): boolean {
    const { clock } = this.#limits;
    if (clock === undefined || timestamp <= this.#nowMs + toleranceMs) return false;
    this.#nowMs = clock.nowMs();
    return timestamp > this.#nowMs + toleranceMs;
  }
}
