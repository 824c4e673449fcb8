/** One total for each key and time window: count, reduce and aggregate in tumbling and hopping windows. */

import type { RowChange } from "../records/stream-record.ts";
import type { Windowed, WindowStore } from "../stores/window-store.ts";
import type { AggregationDefinition } from "./aggregate.ts";
import type { OperatorFactory } from "./operator.ts";
import { windowedValueGetter } from "./tables/table-rows.ts";
import { withTimeRule } from "./time-rule.ts";
import { createWindowResultEmitter, type EmitStrategy, windowTimeRule } from "./window-output.ts";

/** The end of a window that never closes. */
export const unlimitedWindowEndMs: number = Number.MAX_SAFE_INTEGER;

/** Windows of a fixed size that start every `advanceMs`. The end is exclusive. */
export interface TimeWindows {
  /** The start of the first window; 0 by default. */
  readonly startMs?: number;
  /** The length of a window, which includes its start and excludes its end. */
  readonly sizeMs: number;
  /** The time from the start of one window to that of the next. */
  readonly advanceMs: number;
  /** How long after its end a window accepts late records. */
  readonly graceMs: number;
}

export function windowAggregateOperator<Key, Value, Total>(
  { startMs: beginMs = 0, sizeMs, advanceMs, graceMs }: TimeWindows,
  aggregation: AggregationDefinition<Key, Value, Total>,
  emit: EmitStrategy,
): OperatorFactory<Key | null, Value> {
  const firstStartOf = (timeMs: number): number =>
    beginMs + Math.floor(Math.max(0, timeMs - beginMs - sizeMs + advanceMs) / advanceMs) * advanceMs;
  const rows = windowedValueGetter<Key, Total>(aggregation.store);
  const windows = { store: aggregation.store, rows, graceMs, includesEnd: false, openFromMs: firstStartOf };
  const rule = windowTimeRule(
    emit,
    windows,
    (timestamp, timeMs) => firstStartOf(timestamp) + sizeMs <= timeMs - graceMs,
  );
  return withTimeRule(beginMs + sizeMs === unlimitedWindowEndMs ? undefined : rule, (context) => {
    const { skip, store } = context;
    const totals = store<WindowStore<Key, Total>>(aggregation.store);
    const output = createWindowResultEmitter(emit, context, { ...windows, resultOfCached: (change) => change });
    const { cache } = output;
    const isSubtracted = context.isRegrouped();
    return {
      ...output.hooks,
      // A record with a null value counts here, unlike in totals without windows. Kafka Streams does the same.
      process(record) {
        const { key, value, timestamp: time } = record;
        if (key === null) return skip("a record without a key cannot be aggregated");
        const streamTime = output.observe(record);
        const cached = cache?.entryOf(key);
        for (let startMs = firstStartOf(time); startMs <= time; startMs += advanceMs) {
          const endMs = startMs + sizeMs;
          if (endMs <= streamTime - graceMs) {
            context.reportLate("its window has closed, so it is not counted there");
            continue;
          }
          const row = cached && cache?.rowOf(cached, startMs, endMs);
          const window: Windowed<Key> = row?.key ?? { key, startMs, endMs };
          const old = row === undefined ? totals.get(window) : row.read();
          const before = old === null ? aggregation.initial() : old.value;
          const total = aggregation.add(before, value, key);
          const timestamp = old === null ? time : Math.max(time, old.timestamp);
          if (row !== undefined) {
            cache?.update(row, total, timestamp, record);
            continue;
          }
          // Read an object again, because `add` may have changed it in place.
          const previous = typeof before === "object" ? (totals.get(window)?.value ?? aggregation.initial()) : before;
          totals.put(window, total, total === null ? time : timestamp);
          const change: RowChange<Total> = { value: total, old: old === null && isSubtracted ? null : previous };
          output.update({ ...record, key: window, value: change, timestamp }, old === null);
        }
      },
    };
  });
}
