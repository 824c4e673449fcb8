/** One total for each key and time window: count, reduce and aggregate in tumbling and hopping windows. */

import type { RowChange } from "../records/stream-record.ts";
import type { Windowed, WindowStore } from "../stores/window-store.ts";
import type { AggregationDefinition } from "./aggregate.ts";
import { ObservedStreamTime } from "./observed-stream-time.ts";
import type { OperatorFactory } from "./operator.ts";
import { windowedValueGetter } from "./tables/table-rows.ts";
import { createWindowResultEmitter, type EmitStrategy } from "./window-output.ts";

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
  return (context) => {
    const { skip, store } = context;
    const totals = store<WindowStore<Key, Total>>(aggregation.store);
    const rows = windowedValueGetter<Key, Total>(aggregation.store);
    const output = createWindowResultEmitter(emit, context, { store: aggregation.store, rows, includesEnd: false });
    const observed = new ObservedStreamTime(context, aggregation.store);
    return {
      start: () => output.start(),
      // A record with a null value counts here, unlike in totals without windows. Kafka Streams does the same.
      process(record) {
        const { key, value, timestamp: time } = record;
        if (key === null) return skip("a record without a key cannot be aggregated");
        const streamTime = observed.observe(time);
        output.close(streamTime - graceMs, record);
        const sinceBegin = Math.max(0, time - beginMs - sizeMs + advanceMs);
        const firstStart = beginMs + Math.floor(sinceBegin / advanceMs) * advanceMs;
        for (let startMs = firstStart; startMs <= time; startMs += advanceMs) {
          const window: Windowed<Key> = { key, startMs, endMs: startMs + sizeMs };
          if (window.endMs <= streamTime - graceMs) {
            context.reportLate("its window has closed, so it is not counted there");
            skip(`it is too late for its window from ${startMs} to ${window.endMs}`);
            continue;
          }
          const old = totals.get(window);
          const before = old === null ? aggregation.initial() : old.value;
          const total = aggregation.add(before, value, key);
          const timestamp = old === null ? time : Math.max(time, old.timestamp);
          // Read the total again, because `add` may have changed it in place.
          const previous = totals.get(window)?.value ?? aggregation.initial();
          totals.put(window, total, total === null ? time : timestamp);
          const change: RowChange<Total> = { value: total, old: previous };
          output.update({ ...record, key: window, value: change, timestamp }, old === null);
        }
      },
    };
  };
}
