/** Buffers the changes of a table, so that later steps see fewer of them: only the last one of a window or a period. */
import { KafkaError } from "@samsa/client";
import type { RowChange, StreamRecord } from "../records/stream-record.ts";
import type { SuppressBuffer, SuppressedChange } from "../stores/suppress-buffer.ts";
import { ObservedStreamTime } from "./observed-stream-time.ts";
import type { OperatorFactory, Origin } from "./operator.ts";
import type { RowLookup, TableValueGetter } from "./tables/table-rows.ts";
import { withTimeRule } from "./time-rule.ts";

export interface SuppressOperatorOptions<Key> {
  readonly store: string;
  /** A change is emitted when stream time is `delayMs` past this time. */
  readonly timeOf: (record: StreamRecord<Key>) => number;
  readonly delayMs: number;
  /**
   * See `TimeRule`.
   * @internal
   */
  readonly resultsFromMs: (watermarkMs: number) => number;
  /** False if each row is emitted only once: a row that is deleted by then was never emitted. */
  readonly emitsDeletions: boolean;
  readonly maxRecords: number;
  readonly maxBytes: number;
  readonly whenFull: "emit" | "stop";
}

/** The origin of changes that come from a timer. */
const nowhere: Origin = { topic: "", partition: -1, offset: -1 };

export function suppressOperator<Key, Value>(
  suppression: SuppressOperatorOptions<Key>,
): OperatorFactory<Key, RowChange<Value>> {
  const { timeOf, delayMs, emitsDeletions, maxRecords, maxBytes, whenFull } = suppression;
  return withTimeRule({ group: suppression.store, resultsFromMs: suppression.resultsFromMs }, (context) => {
    const held = context.store<SuppressBuffer<Key, Value>>(suppression.store);
    const observed = new ObservedStreamTime(context, suppression.store);
    const isOver = (): boolean => held.count > maxRecords || held.bytes > maxBytes;
    const emit = ({ key, change, context: { timestamp, headers, ...origin } }: SuppressedChange<Key, Value>): void => {
      if (change.value === null && !emitsDeletions) return;
      context.emitResult(() => context.forwardFrom(origin, { key, value: change, timestamp, headers }));
    };
    const release = (timeMs: number): void => {
      while (held.firstMs !== undefined && held.firstMs <= timeMs - delayMs) held.release(emit);
    };
    return {
      start: () => held.load(),
      advanceWatermark: (watermarkMs) => release(observed.advance(watermarkMs)),
      process(record) {
        const { key, value: change, timestamp } = record;
        const { topic, partition, offset } = context.origin ?? nowhere;
        const headers = record.headers.map(({ key: name, value }) => ({
          key: name,
          value: value === null ? null : Buffer.from(value),
        }));
        observed.observe(timestamp);
        held.hold({ key, change, context: { timestamp, topic, partition, offset, headers } }, timeOf(record));
        release(observed.latestMs);
        if (whenFull === "stop" && isOver())
          throw new KafkaError(
            "BAD_OPTION",
            `${suppression.store} buffers ${held.count} changes in ${held.bytes} bytes, more than maxRecords (${maxRecords}) or maxBytes (${maxBytes}): increase the limit`,
          );
        while (isOver()) held.release(emit);
      },
      flush: () => held.writeChanges(context.nowMs),
    };
  });
}

/** The rows as last emitted, without the buffered changes. */
export function suppressedValueGetter<Key, Value>(
  storeName: string,
  rows: TableValueGetter<Key, Value>,
): TableValueGetter<Key, Value> {
  return {
    stores: [storeName, ...rows.stores],
    open(context): RowLookup<Key, Value> {
      const held = context.store<SuppressBuffer<Key, Value>>(storeName);
      const find = rows.open(context);
      return (key) => {
        const emitted = held.lastEmitted(key);
        if (emitted === undefined) return find(key);
        // The time of the emitted value is no longer known.
        return emitted.value === null ? null : { value: emitted.value, timestamp: -1 };
      };
    },
  };
}
