/**
 * Joins records of two streams that have the same key and are close enough in time. Each side stores its records for
 * the other one.
 */
import type { JoinSide } from "../../formats/index.ts";
import type { StreamRecord } from "../../records/stream-record.ts";
import type { JoinWindowStore } from "../../stores/joins/join-window-store.ts";
import type { UnmatchedRecordKey, UnmatchedRecordStore } from "../../stores/joins/unmatched-store.ts";
import { ObservedStreamTime } from "../observed-stream-time.ts";
import type { Operator, OperatorContext, OperatorFactory } from "../operator.ts";
import { lateAfter, type TimeRule, withTimeRule } from "../time-rule.ts";

/** How much earlier and later a record of the right stream may be than one of the left. */
export interface JoinWindows {
  readonly beforeMs: number;
  readonly afterMs: number;
  /** How long after its window a record is still accepted; with a strict grace period, how long after its timestamp. */
  readonly graceMs: number;
  /** False if `graceMs` is the default, which is too long for unmatched records and later windows to wait for. */
  readonly hasGrace: boolean;
}

export interface StreamJoinSide<Key, Own, Other, Result> {
  readonly side: JoinSide;
  readonly windows: JoinWindows;
  readonly joiner: (own: Own | null, other: Other | null, key: Key) => Result;
  /** The store with the records of the other side. */
  readonly others: string;
  /** The store with unmatched records of both sides; undefined for inner joins. */
  readonly unmatched: string | undefined;
  /** Whether unmatched records of this side have a result of their own. */
  readonly isOuter: boolean;
  readonly isOtherOuter: boolean;
  /** How long after its timestamp a result can still come, without the grace period. */
  readonly waitMs: number;
}

/**
 * Forwards each record before storing it, so that in a self-join a record is joined with itself only once. `openMs` is
 * how long after its timestamp the grace period of a record begins. `emitsUpdates` is false if the join waits to emit
 * unmatched records, because such a result is final.
 */
export function joinWindowWriteOperator<Key, Value>(
  storeName: string,
  { group, emitsUpdates }: Required<Pick<TimeRule, "group" | "emitsUpdates">>,
  { beforeMs, afterMs, graceMs }: JoinWindows,
  openMs: { readonly own: number; readonly other: number },
): OperatorFactory<Key | null, Value | null> {
  const isLate = lateAfter(graceMs + openMs.own);
  return withTimeRule({ group, isLate, emitsUpdates }, (context) => {
    const { forward, store, hasWatermarks } = context;
    const records = store<JoinWindowStore<Key, Value>>(storeName);
    const observed = new ObservedStreamTime(context, storeName);
    return {
      start() {
        records.latestMs = observed.latestMs;
        if (hasWatermarks) records.keepFrom(0);
      },
      advanceWatermark(watermarkMs) {
        observed.advance(watermarkMs);
        records.keepFrom(watermarkMs - graceMs - openMs.other - Math.max(beforeMs, afterMs));
      },
      process(record) {
        if (hasWatermarks && isLate(record.timestamp, observed.observe(record.timestamp)))
          return context.reportLate("it is older than the grace period, so it is not joined");
        forward(record);
        const { key } = record;
        if (key === null) return;
        records.put({ ...record, key });
        observed.observe(records.latestMs);
      },
    };
  });
}

/** The rule of a step that emits the results of a join. */
export function joinResultsRule(group: string, { graceMs, hasGrace }: JoinWindows, waitMs: number): TimeRule {
  return { group, resultsFromMs: hasGrace ? (watermarkMs) => watermarkMs - graceMs - Math.max(0, waitMs) : undefined };
}

export function streamStreamJoinOperator<Key, Own, Other, Result>(
  side: StreamJoinSide<Key, Own, Other, Result>,
): OperatorFactory<Key, Own | null> {
  const { others, windows, waitMs, unmatched } = side;
  const delay = unmatched === undefined ? windows : { ...windows, graceMs: graceOfUnmatched(windows), hasGrace: true };
  return withTimeRule(joinResultsRule(others, delay, waitMs), (context) => new StreamStreamJoin(side, context));
}

function graceOfUnmatched({ graceMs, hasGrace }: JoinWindows): number {
  return hasGrace ? graceMs : 0;
}

class StreamStreamJoin<Key, Own, Other, Result> implements Operator<Key, Own | null> {
  readonly #side: StreamJoinSide<Key, Own, Other, Result>;
  readonly #context: OperatorContext;
  readonly #forward: OperatorContext["forward"];
  readonly #others: JoinWindowStore<Key, Other>;
  readonly #unmatched: UnmatchedRecordStore<Key, Own | Other> | undefined;
  /** Shared by both sides. */
  readonly #observed: ObservedStreamTime | undefined;
  /** How much earlier a record of the other side may be; `#afterMs` is how much later. */
  readonly #beforeMs: number;
  readonly #afterMs: number;

  constructor(side: StreamJoinSide<Key, Own, Other, Result>, context: OperatorContext) {
    const { beforeMs, afterMs } = side.windows;
    this.#side = side;
    this.#context = context;
    this.#forward = side.windows.hasGrace ? context.forwardOnTime : context.forward;
    this.#others = context.store(side.others);
    this.#unmatched = side.unmatched === undefined ? undefined : context.store(side.unmatched);
    this.#observed = side.unmatched === undefined ? undefined : new ObservedStreamTime(context, side.unmatched);
    [this.#beforeMs, this.#afterMs] = side.side === "left" ? [beforeMs, afterMs] : [afterMs, beforeMs];
  }

  process(record: StreamRecord<Key, Own | null>): void {
    const { key, value, timestamp: time } = record;
    const { joiner, isOuter, side } = this.#side;
    const unmatched = this.#unmatched;
    const { hasWatermarks } = this.#context;
    const latestMs = this.#observed?.observe(time) ?? time;
    if (value === null) {
      this.#context.skip("a record without a value cannot be joined");
      return;
    }
    if (key === null) {
      if (isOuter) this.#forward({ ...record, value: joiner(value, null, key) });
      else this.#context.skip("a record without a key cannot be joined");
      return;
    }
    if (!hasWatermarks && unmatched !== undefined && time === latestMs) this.#emitUnmatched(unmatched, record);
    const lastMs = Math.max(0, time + this.#afterMs);
    if (!hasWatermarks && lastMs + this.#side.windows.graceMs < this.#others.latestMs)
      this.#context.reportLate("the join no longer has all rows that it could match");
    const others = this.#others.between(key, Math.max(0, time - this.#beforeMs), lastMs);
    for (const other of others) {
      const match = { timestamp: other.timestamp, side: side === "left" ? "right" : "left", key } as const;
      if (this.#mayHaveBeenEmitted(match)) {
        this.#context.reportLate("the window of its match has closed, so they are not joined");
        continue;
      }
      unmatched?.remove(match, time);
      const timestamp = Math.max(time, other.timestamp);
      this.#forward({ ...record, value: joiner(value, other.value, key), timestamp });
    }
    if (!isOuter || others.length > 0) return;
    if (unmatched === undefined || (!hasWatermarks && lastMs < latestMs)) {
      // No other record can arrive in time.
      this.#forward({ ...record, value: joiner(value, null, key) });
      return;
    }
    unmatched.earliestMs = Math.min(unmatched.earliestMs, time);
    unmatched.add({ timestamp: time, side, key }, value);
  }

  /** A pair must not follow the result that says there is none. Kafka Streams allows that after a grace period. */
  #mayHaveBeenEmitted(other: UnmatchedRecordKey<Key>): boolean {
    const { windows, isOtherOuter, waitMs } = this.#side;
    if (!isOtherOuter || this.#observed === undefined) return false;
    const { latestMs } = this.#observed;
    if (this.#context.hasWatermarks) return other.timestamp + waitMs + graceOfUnmatched(windows) < latestMs;
    return !windows.hasGrace && !this.#isOpen(other, latestMs);
  }

  /** The left side emits the unmatched records of both. */
  advanceWatermark(watermarkMs: number): void {
    const unmatched = this.#unmatched;
    if (unmatched === undefined || this.#side.side === "right") return;
    this.#observed?.advance(watermarkMs);
    const openFromMs = watermarkMs - graceOfUnmatched(this.#side.windows) - this.#side.waitMs;
    if (unmatched.earliestMs >= openFromMs) return;
    // The disk still has the records that were emitted since its last merge.
    for (const { timestamp, side, read } of unmatched.all(unmatched.earliestMs)) {
      unmatched.earliestMs = timestamp;
      if (timestamp >= openFromMs) return;
      const { key, values } = read();
      for (const value of values) this.#context.emitResult(() => this.#emit({ key, side, timestamp }, value, []));
      unmatched.remove({ key, side, timestamp }, watermarkMs);
    }
    unmatched.earliestMs = Number.POSITIVE_INFINITY;
  }

  /**
   * Emits unmatched records whose windows have closed, with the headers of the record that has advanced stream time.
   * The checks happen at the same records as in Kafka Streams.
   */
  #emitUnmatched(unmatched: UnmatchedRecordStore<Key, Own | Other>, record: StreamRecord): void {
    const graceMs = graceOfUnmatched(this.#side.windows);
    const { clock, emitIntervalMs } = this.#context;
    const nowMs = clock.monotonicMs();
    if (unmatched.earliestMs + this.#afterMs + graceMs >= record.timestamp || nowMs < unmatched.nextLookMs) return;
    unmatched.earliestMs = Number.POSITIVE_INFINITY;
    const open = new Set<JoinSide>();
    for (const waiting of unmatched.all()) {
      const { timestamp, side } = waiting;
      unmatched.nextLookMs = nowMs + emitIntervalMs;
      unmatched.earliestMs = timestamp;
      if (open.size === 2) break;
      if (this.#isOpen(waiting, record.timestamp)) {
        open.add(side);
        continue;
      }
      const { key, values } = waiting.read();
      for (const value of values) this.#emit({ key, side, timestamp }, value, record.headers);
      unmatched.remove({ key, side, timestamp }, record.timestamp);
    }
  }

  #isOpen({ side, timestamp }: Omit<UnmatchedRecordKey<Key>, "key">, latestMs: number): boolean {
    const { windows } = this.#side;
    return timestamp + (side === "left" ? windows.afterMs : windows.beforeMs) + graceOfUnmatched(windows) >= latestMs;
  }

  #emit({ key, side, timestamp }: UnmatchedRecordKey<Key>, value: Own | Other, headers: StreamRecord["headers"]): void {
    const { joiner } = this.#side;
    const result = side === this.#side.side ? joiner(value as Own, null, key) : joiner(null, value as Other, key);
    this.#forward({ key, value: result, timestamp, headers });
  }
}
