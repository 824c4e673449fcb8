/** Joins a stream with itself, with one store instead of two, because both sides have the same records. */
import type { JoinWindowStore } from "../../stores/joins/join-window-store.ts";
import { ObservedStreamTime } from "../observed-stream-time.ts";
import type { OperatorFactory } from "../operator.ts";
import { withTimeRule } from "../time-rule.ts";
import { type JoinWindows, joinResultsRule } from "./stream-stream-join.ts";

export interface StreamSelfJoinOptions<Key, Value, Result> {
  readonly windows: JoinWindows;
  readonly joiner: (left: Value, right: Value, key: Key) => Result;
  readonly store: string;
  /** See `StreamJoinSide`. */
  readonly waitMs: number;
}

/** Results are ordered by timestamp, as with two stores. */
export function streamSelfJoinOperator<Key, Value, Result>({
  windows,
  joiner,
  store: storeName,
  waitMs,
}: StreamSelfJoinOptions<Key, Value, Result>): OperatorFactory<Key | null, Value | null> {
  const { beforeMs, afterMs, graceMs, hasGrace } = windows;
  const retentionMs = beforeMs + afterMs + graceMs;
  return withTimeRule(joinResultsRule(storeName, windows, waitMs), (context) => {
    const { skip, store, hasWatermarks } = context;
    const forward = hasGrace ? context.forwardOnTime : context.forward;
    const records = store<JoinWindowStore<Key, Value>>(storeName);
    const observed = new ObservedStreamTime(context, storeName);
    return {
      process(record) {
        const { key, value, timestamp: time } = record;
        if (key === null || value === null) return skip("a record without a key or a value cannot be joined");
        const latestMs = observed.observe(time);
        const near = (earlierMs: number, laterMs: number) =>
          records.between(key, Math.max(0, time - earlierMs), Math.max(0, time + laterMs));
        const emit = (left: Value, right: Value, timestamp: number): void =>
          forward({ ...record, value: joiner(left, right, key), timestamp });
        for (const other of near(beforeMs, afterMs)) emit(value, other.value, Math.max(time, other.timestamp));
        let meetsItself = hasWatermarks || time > latestMs - retentionMs + 1;
        if (time < latestMs - retentionMs && !hasWatermarks)
          context.reportLate("the join no longer has all rows that it could match");
        for (const other of near(afterMs, beforeMs)) {
          if (meetsItself && other.timestamp > time) {
            emit(value, value, time);
            meetsItself = false;
          }
          emit(other.value, value, Math.max(time, other.timestamp));
        }
        if (meetsItself) emit(value, value, time);
      },
    };
  });
}
