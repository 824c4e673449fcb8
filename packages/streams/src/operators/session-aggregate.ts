/** One total for each session of a key. A session is a window that grows while records arrive. */

import type { RowChange, StreamRecord } from "../records/stream-record.ts";
import type { Windowed, WindowStore } from "../stores/window-store.ts";
import type { AggregationDefinition } from "./aggregate.ts";
import type { OperatorFactory } from "./operator.ts";
import { sessionValueGetter } from "./tables/table-rows.ts";
import { lateAfter, withTimeRule } from "./time-rule.ts";
import { createWindowResultEmitter, type EmitStrategy, windowTimeRule } from "./window-output.ts";

/** Windows that end after a gap without records. `session()` creates them. */
export interface SessionWindows {
  /** The longest time from one record of a session to the next. */
  readonly gapMs: number;
  /** How long after the gap a session still accepts late records. */
  readonly graceMs: number;
}

export interface SessionAggregation<Key, Value, Total> extends AggregationDefinition<Key, Value, Total> {
  /**
   * Merges the totals when a record closes the gap between sessions. `total` is null if there is none before the first
   * session.
   */
  readonly merge: (total: Total | null, next: Total, key: Key) => Total;
}

export function sessionAggregateOperator<Key, Value, Total>(
  { gapMs, graceMs }: SessionWindows,
  { store: storeName, initial, add, merge }: SessionAggregation<Key, Value, Total>,
  emit: EmitStrategy,
): OperatorFactory<Key | null, Value> {
  const windows = {
    store: storeName,
    rows: sessionValueGetter<Key, Total>(storeName),
    // A record can extend the session until the gap has passed.
    graceMs: graceMs + gapMs,
    includesEnd: true,
    openFromMs: (closeMs: number) => closeMs,
    resultOfCached: ({ key, value }: StreamRecord<Windowed<Key>, RowChange<Total>>) => resultOf(key, value),
  };
  const isLate = lateAfter(graceMs);
  return withTimeRule(windowTimeRule(emit, windows, isLate), (context) => {
    const { skip, store } = context;
    const totals = store<WindowStore<Key, Total>>(storeName);
    const output = createWindowResultEmitter(emit, context, windows);
    const { cache } = output;
    return {
      ...output.hooks,
      process(record) {
        const { key, value, timestamp: time } = record;
        if (key === null) return skip("a record without a key cannot be aggregated");
        const streamTime = output.observe(record);
        if (context.hasStrictGrace && isLate(time, streamTime))
          return context.reportLate("it is older than the grace period, so it is not counted");
        const cached = cache?.entryOf(key);
        // A closed session may have been emitted, so a merge would count its records twice.
        const fromMs = context.hasWatermarks ? Math.max(time, streamTime - graceMs) - gapMs : time - gapMs;
        const near =
          (cached && cache?.sessionsTouching(cached, fromMs, time + gapMs)) ??
          totals.sessionsTouching(key, fromMs, time + gapMs);
        const session: Windowed<Key> = {
          key,
          startMs: Math.min(time, ...near.map(({ startMs }) => startMs)),
          endMs: Math.max(time, ...near.map(({ endMs }) => endMs)),
        };
        if (session.endMs < streamTime - graceMs - gapMs)
          return context.reportLate("its session has closed, so it is not counted");
        let total = initial();
        for (const each of near) {
          const old = cache && cached ? cache.rowOf(cached, each.startMs, each.endMs).read() : totals.get(each);
          if (old !== null) total = merge(total, old.value, key);
        }
        total = add(total, value, key);
        if (cache && cached) return cache.replaceSessions(cached, near, session, total, record);
        totals.checkPut(session, total, time);
        // A session with only this one timestamp keeps its key. All others get a new key.
        if (session.startMs < session.endMs) for (const each of near) remove(each, time);
        totals.put(session, total, time);
        const isNew = !near.some(({ startMs, endMs }) => startMs === session.startMs && endMs === session.endMs);
        output.update(resultOf(session, { value: total, old: null }), isNew);
      },
    };

    function remove(session: Windowed<Key>, time: number): void {
      // Read the value again, because `merge` may have changed it in place.
      const old = totals.get(session)?.value ?? null;
      totals.put(session, null, time);
      output.update(resultOf(session, { value: null, old }), false);
    }
  });
}

/** Sessions are emitted with their end as the timestamp, without the headers of the record. */
function resultOf<Key, Change>(session: Windowed<Key>, change: Change): StreamRecord<Windowed<Key>, Change> {
  return { key: session, value: change, timestamp: session.endMs, headers: [] };
}
