/**
 * Joins each record with the table's row for its key: the current row, or the row as of the record's timestamp if the
 * table keeps versions. Updates of the table alone have no result.
 */
import { requireSynchronous } from "../../checks/synchronous.ts";
import type { StreamRecord } from "../../records/stream-record.ts";
import type { GraceBuffer, GraceBufferRecord } from "../../stores/joins/grace-buffer.ts";
import { ObservedStreamTime } from "../observed-stream-time.ts";
import type { OperatorFactory, Origin } from "../operator.ts";
import type { TableValueGetter } from "../tables/table-rows.ts";
import { lateAfter, withTimeRule } from "../time-rule.ts";

/** How long records wait, in stream time, for late updates of the table. */
export interface JoinGracePeriod {
  readonly store: string;
  readonly graceMs: number;
}

export interface StreamTableJoinOptions<Key, Value, RowKey, Row, Result> {
  readonly rows: TableValueGetter<RowKey, Row>;
  /** Returns the key of the row to join; null or undefined if there is none. */
  readonly on: (value: Value, key: Key) => RowKey | null | undefined;
  readonly joiner: (value: Value, row: Row | null, key: Key) => Result;
  /** Whether records without a row have a result too, even those without a key. */
  readonly isLeft: boolean;
  readonly waiting?: JoinGracePeriod;
}

const nowhere: Origin = { topic: "", partition: -1, offset: -1 };

export function streamTableJoinOperator<Key, Value, RowKey, Row, Result>({
  rows,
  on,
  joiner,
  isLeft,
  waiting,
}: StreamTableJoinOptions<Key, Value, RowKey, Row, Result>): OperatorFactory<Key, Value | null> {
  const rule = waiting && {
    group: waiting.store,
    isLate: lateAfter(waiting.graceMs),
    resultsFromMs: (watermarkMs: number) => watermarkMs - waiting.graceMs,
  };
  return withTimeRule(rule, (context) => {
    const find = rows.open(context);
    const held = waiting && context.store<GraceBuffer<Key, Value>>(waiting.store);
    const observed = waiting && new ObservedStreamTime(context, waiting.store);

    /** Returns null if there is no result. */
    function joined(record: StreamRecord<Key, Value>, rowKey: RowKey | null): StreamRecord<Key, Result> | null {
      const row = rowKey === null ? null : find(rowKey, record.timestamp);
      if (row === null && !isLeft) return null;
      return {
        ...record,
        value: requireSynchronous(joiner(record.value, row === null ? null : row.value, record.key)),
      };
    }

    function emit({ key, value, context: { timestamp, headers, ...origin } }: GraceBufferRecord<Key, Value>): void {
      const result = joined({ key, value, timestamp, headers }, on(value, key) ?? null);
      if (result !== null) context.forwardFrom(origin, result);
    }

    /** Returns false if the record is too late to be buffered. */
    function wait({ key, value, timestamp, headers }: StreamRecord<Key, Value>): boolean {
      if (held === undefined || waiting === undefined || observed === undefined) return false;
      const closeMs = observed.observe(timestamp) - waiting.graceMs;
      if (timestamp < closeMs) return false;
      const { topic, partition, offset } = context.origin ?? nowhere;
      const kept = headers.map(({ key: name, value: bytes }) => ({
        key: name,
        value: bytes === null ? null : Buffer.from(bytes),
      }));
      held.hold({ key, value, context: { timestamp, topic, partition, offset, headers: kept } }, context.nowMs);
      if (!context.hasWatermarks) held.release(closeMs, context.nowMs, emit);
      return true;
    }

    return {
      advanceWatermark(watermarkMs) {
        if (waiting === undefined || observed === undefined) return;
        const closeMs = observed.advance(watermarkMs) - waiting.graceMs;
        held?.release(closeMs, context.nowMs, (record) => context.emitResult(() => emit(record)));
      },
      process(record) {
        const { key, value } = record;
        if (value === null) return context.skip("a record without a value cannot be joined");
        const rowKey = requireSynchronous(on(value, key)) ?? null;
        if (rowKey === null && !isLeft) return context.skip("a record without a key cannot be joined with a table");
        if (rowKey !== null && wait({ ...record, value })) return;
        const result = joined({ ...record, value }, rowKey);
        if (result !== null) context.forward(result);
      },
    };
  });
}
