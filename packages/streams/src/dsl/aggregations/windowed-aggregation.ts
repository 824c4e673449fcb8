/** How totals of windows are computed, emitted and stored. */
import { KafkaError } from "@samsa/client";
import {
  type SessionAggregation,
  type SessionWindows,
  sessionAggregateOperator,
} from "../../operators/session-aggregate.ts";
import { type SlidingWindows, slidingAggregateOperator } from "../../operators/sliding-aggregate.ts";
import { sessionValueGetter, windowedValueGetter } from "../../operators/tables/table-rows.ts";
import { type TimeWindows, unlimitedWindowEndMs, windowAggregateOperator } from "../../operators/window-aggregate.ts";
import type { EmitStrategy } from "../../operators/window-output.ts";
import type { RecordTypes } from "../../records/stream-record.ts";
import { defineWindowStore, type Windowed } from "../../stores/window-store.ts";
import { sessionWindowed, timeWindowed, windowStoreKeyType } from "../windowed-types.ts";
import type { AggregationStrategy } from "./aggregations.ts";
import type { AggregationStep } from "./group.ts";

/** When a windowed aggregation emits its totals, and how long it keeps them. */
export interface WindowOptions {
  /**
   * `update` (the default) emits the total after each record. `close` emits only the final total, when the window
   * closes.
   */
  readonly emit?: EmitStrategy;
  /** How long totals can be read. By default, as long as they can change. */
  readonly retentionMs?: number;
}

export function windowedAggregationStrategy<Key, Value>(
  windows: TimeWindows | SlidingWindows,
  { emit = "update", retentionMs }: WindowOptions,
): AggregationStrategy<Key, Value, Windowed<Key>> {
  const { graceMs } = windows;
  const isUnlimited = "sizeMs" in windows && (windows.startMs ?? 0) + windows.sizeMs === unlimitedWindowEndMs;
  if (isUnlimited && emit === "close")
    throw new KafkaError(
      "BAD_OPTION",
      'an unlimited window never closes, so with emit: "close" its results would never be emitted',
    );
  const sizeMs = "sizeMs" in windows ? windows.sizeMs : windows.differenceMs;
  // New sliding windows start with the totals of earlier ones, which must still be in the store.
  const neededMs = ("sizeMs" in windows ? sizeMs : 2 * sizeMs) + graceMs;
  const keptMs = isUnlimited ? unlimitedWindowEndMs : checkRetention(retentionMs, neededMs);
  return (aggregation, types) => {
    const { store } = aggregation;
    const key = windowStoreKeyType(types.key, sizeMs);
    return {
      operator:
        "sizeMs" in windows
          ? windowAggregateOperator(windows, aggregation, emit)
          : slidingAggregateOperator(windows, aggregation, emit),
      storeDefinition: defineWindowStore({ key, value: types.value, sizeMs, retentionMs: keptMs }),
      rowKey: timeWindowed(types.key, sizeMs),
      rows: windowedValueGetter(store),
    };
  };
}

export type SessionAggregationStrategy<Key, Value> = <Total>(
  aggregation: SessionAggregation<Key, Value, Total>,
  types: RecordTypes<Key, Total>,
) => AggregationStep<Windowed<Key>, Total>;

export function sessionAggregationStrategy<Key, Value>(
  windows: SessionWindows,
  { emit = "update", retentionMs }: WindowOptions,
): SessionAggregationStrategy<Key, Value> {
  // A record can extend the session until the gap has passed.
  const graceMs = windows.gapMs + windows.graceMs;
  const keptMs = checkRetention(retentionMs, graceMs);
  return (aggregation, types) => {
    const { store } = aggregation;
    const key = sessionWindowed(types.key);
    // A session that is emitted when it closes must still be in the store then.
    const inStoreMs = emit === "close" ? keptMs + 1 : keptMs;
    const definition = defineWindowStore({ key, value: types.value, sizeMs: undefined, retentionMs: inStoreMs });
    return {
      operator: sessionAggregateOperator(windows, aggregation, emit),
      storeDefinition: { ...definition, changelog: { cleanup: "compact,delete", retentionMs: keptMs } },
      rowKey: key,
      rows: sessionValueGetter(store),
    };
  };
}

function checkRetention(retentionMs: number | undefined, neededMs: number): number {
  if (retentionMs === undefined) return neededMs;
  if (Number.isSafeInteger(retentionMs) && retentionMs >= neededMs) return retentionMs;
  throw new KafkaError(
    "BAD_OPTION",
    `retentionMs is ${retentionMs}, but results can change for ${neededMs} ms: use a whole number of at least ${neededMs}`,
  );
}
