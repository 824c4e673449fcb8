/**
 * One total for each sliding window of a key. Each record ends one window, its left one. Its right window starts just
 * after it, as soon as that contains a record. So there is one window for each set of records that are close enough
 * together.
 */

import type { RowChange, StreamRecord } from "../records/stream-record.ts";
import type { ValueAndTimestamp } from "../stores/key-value-store.ts";
import type { Windowed, WindowStore } from "../stores/window-store.ts";
import type { AggregationDefinition } from "./aggregate.ts";
import type { OperatorContext, OperatorFactory } from "./operator.ts";
import { windowedValueGetter } from "./tables/table-rows.ts";
import { lateAfter, withTimeRule } from "./time-rule.ts";
import {
  createWindowResultEmitter,
  type EmitStrategy,
  type WindowResultEmitter,
  windowTimeRule,
} from "./window-output.ts";

/** Windows that are aligned with the records' timestamps. `sliding()` creates them. */
export interface SlidingWindows {
  /** The maximum time between the first and the last record of a window. */
  readonly differenceMs: number;
  /** How long after its end a window accepts late records. */
  readonly graceMs: number;
}

export function slidingAggregateOperator<Key, Value, Total>(
  windows: SlidingWindows,
  aggregation: AggregationDefinition<Key, Value, Total>,
  emit: EmitStrategy,
): OperatorFactory<Key | null, Value | null> {
  const { differenceMs, graceMs } = windows;
  const closing = {
    store: aggregation.store,
    rows: windowedValueGetter<Key, Total>(aggregation.store),
    graceMs,
    includesEnd: true,
    openFromMs: (closeMs: number) => closeMs - differenceMs,
  };
  return withTimeRule(windowTimeRule(emit, closing, lateAfter(graceMs)), (context) => {
    const output = createWindowResultEmitter(emit, context, closing);
    const aggregate = new SlidingAggregate(windows, aggregation, context, output);
    return { ...output.hooks, process: (record) => aggregate.process(record) };
  });
}

class SlidingAggregate<Key, Value, Total> {
  readonly #windows: SlidingWindows;
  readonly #aggregation: AggregationDefinition<Key, Value, Total>;
  readonly #isSubtracted: boolean;
  readonly #context: OperatorContext;
  readonly #aggregates: WindowStore<Key, Total>;
  readonly #output: WindowResultEmitter<Key, Total>;
  /** The time by which the current record is late. */
  #timeMs = -1;

  constructor(
    windows: SlidingWindows,
    aggregation: AggregationDefinition<Key, Value, Total>,
    context: OperatorContext,
    output: WindowResultEmitter<Key, Total>,
  ) {
    this.#windows = windows;
    this.#aggregation = aggregation;
    this.#context = context;
    this.#isSubtracted = context.isRegrouped();
    this.#aggregates = context.store(aggregation.store);
    this.#output = output;
  }

  process(record: StreamRecord<Key | null, Value | null>): void {
    const { key, value, timestamp: time } = record;
    const { differenceMs } = this.#windows;
    if (key === null || value === null) {
      this.#context.skip("a record without a key or a value cannot be aggregated");
      return;
    }
    this.#timeMs = this.#output.observe(record);
    if (this.#hasClosed(this.#context.hasStrictGrace ? time : time + differenceMs)) {
      this.#context.reportLate("it is older than the grace period, so it is not counted");
      return;
    }
    const near = this.#aggregates.endingBetween(time - differenceMs, time + 1 + differenceMs, key);
    const complete = { ...record, key, value };
    if (time < differenceMs) this.#addEarly(complete, near);
    else this.#add(complete, near);
  }

  /** `near` has the windows that may contain the record or are next to it. */
  #add(record: StreamRecord<Key, Value>, near: readonly Windowed<Key>[]): void {
    const { timestamp: time } = record;
    const leftStart = time - this.#windows.differenceMs;
    const starts = new Set(near.map(({ startMs }) => startMs));
    let later: ValueAndTimestamp<Total> | null = null;
    let earlier: Windowed<Key> | null = null;
    let earlierTime = -1;
    for (const window of near.toReversed()) {
      if (window.startMs > time) continue;
      if (window.endMs > time) later ??= this.#aggregates.get(window);
      else {
        earlier = window;
        earlierTime = this.#aggregates.get(window)?.timestamp ?? -1;
      }
      if (window.endMs < time) break;
      this.#addTo(window.startMs, window, record);
      // An earlier record with the same timestamp has already created all windows.
      if (earlierTime === time) return;
    }
    if (earlier !== null && earlierTime >= leftStart - 1) this.#addToRightOf(earlierTime, starts, record);
    if (!starts.has(leftStart)) this.#addTo(leftStart, earlierTime >= leftStart ? earlier : null, record);
    this.#openRight(later, starts, record);
  }

  /** No window starts before time 0, so all records up to the end of the first window share it as their left one. */
  #addEarly(record: StreamRecord<Key, Value>, near: readonly Windowed<Key>[]): void {
    const { key, timestamp: time } = record;
    const starts = new Set(near.map(({ startMs }) => startMs));
    const first: Windowed<Key> = { key, startMs: 0, endMs: this.#windows.differenceMs };
    const firstTotal = this.#aggregates.get(first);
    let later: ValueAndTimestamp<Total> | null = null;
    for (const window of near) {
      if (window.startMs === 0 || window.startMs > time) continue;
      later = this.#aggregates.get(window);
      this.#addTo(window.startMs, window, record);
    }
    this.#openRight(later ?? firstTotal, starts, record);
    if (firstTotal !== null && firstTotal.timestamp < time) this.#addToRightOf(firstTotal.timestamp, starts, record);
    this.#addTo(0, first, record);
  }

  /** Creates the right window of the previous record, if it does not exist yet. */
  #addToRightOf(earlierTime: number, starts: ReadonlySet<number>, record: StreamRecord<Key, Value>): void {
    if (!starts.has(earlierTime + 1)) this.#addTo(earlierTime + 1, null, record);
  }

  /** A late record creates its right window with the total of the records after it. */
  #openRight(
    later: ValueAndTimestamp<Total> | null,
    starts: ReadonlySet<number>,
    record: StreamRecord<Key, Value>,
  ): void {
    const startMs = record.timestamp + 1;
    if (later === null || later.timestamp < startMs || starts.has(startMs)) return;
    this.#setTotal(startMs, { value: later.value, old: null }, later.timestamp, record, true);
  }

  /** `from` is the window with the total so far: the window itself or the one before it. */
  #addTo(startMs: number, from: Windowed<Key> | null, record: StreamRecord<Key, Value>): void {
    const { key, value, timestamp: time } = record;
    const endMs = startMs + this.#windows.differenceMs;
    if (this.#hasClosed(endMs)) {
      this.#context.reportLate("its window has closed, so it is not counted there");
      return;
    }
    const old = from === null ? null : this.#aggregates.get(from);
    const total = this.#aggregation.add(old === null ? this.#aggregation.initial() : old.value, value, key);
    const timestamp = old === null ? time : Math.max(time, old.timestamp);
    // Read the total again, because `add` may have changed it in place.
    const previous = (from === null ? null : this.#aggregates.get(from)?.value) ?? this.#aggregation.initial();
    const isNew = old === null || from?.startMs !== startMs;
    this.#setTotal(
      startMs,
      { value: total, old: isNew && this.#isSubtracted ? null : previous },
      timestamp,
      record,
      isNew,
    );
  }

  #setTotal(
    startMs: number,
    change: RowChange<Total>,
    timestamp: number,
    record: StreamRecord<Key, Value>,
    isNew: boolean,
  ): void {
    const window: Windowed<Key> = { key: record.key, startMs, endMs: startMs + this.#windows.differenceMs };
    this.#aggregates.put(window, change.value, change.value === null ? record.timestamp : timestamp);
    this.#output.update({ ...record, key: window, value: change, timestamp }, isNew);
  }

  #hasClosed(endMs: number): boolean {
    return endMs < this.#timeMs - this.#windows.graceMs;
  }
}
