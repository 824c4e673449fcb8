/**
 * The operator for expressions that read `now()`. Each row is stored under the time at which its result can change
 * next, and is evaluated again then. For `WHERE due > now()`, a row is emitted at once (weight 1), stored under `due`,
 * and retracted at that time (weight -1). So the work follows the rows that change, and a row whose result is final has
 * no state. Input that does not fit into the transaction waits in the `Backlog`.
 *
 * Invariant: changes are applied only while no stored row is due. So a retraction computes the same time, and thus the
 * same key, under which its row is stored.
 */

import type { Row } from "../../../common/values/sql-value.ts";
import { ChangeSet } from "../../../storage/stores/change-set.ts";
import { sortIncrementally } from "../../../storage/stores/incremental-sort.ts";
import { groupPrefix } from "../../../storage/stores/operator-store.ts";
import { isIdentical } from "../../../storage/stores/row-map.ts";
import { rowId, sortKey } from "../../../storage/stores/sort-keys.ts";
import type { OperatorContext } from "../nodes.ts";
import { type ChangeOperator, requireWeight, type Work } from "./operator.ts";

export interface ClockOptions {
  /** Returns null if the row is left out at that time. */
  readonly resultAt: (row: Row, weight: number, timeMs: number) => Row | null;
  /** Returns the next time after `timeMs` at which the row's result can change, or Infinity. */
  readonly nextChangeMs: (row: Row, timeMs: number) => number;
}

type WeightedRow = readonly [weight: number, row: Row];
type StoredRow = readonly [weight: number, row: Row, untilMs: number];

const rowsPrefix = groupPrefix("");
const timeKey = groupPrefix("time");

export function clockOperator({ resultAt, nextChangeMs }: ClockOptions, context: OperatorContext): ChangeOperator {
  const { store, emit } = context;
  const buffered = new ChangeSet();
  const backlog = context.openBacklog();
  /** The time of the last evaluation. It never goes back, because expired rows are gone. */
  let timeMs = Number(store.get(timeKey)?.[0] ?? 0);
  /** The time of the first stored row. */
  let dueMs = findDueMs();

  function findDueMs(): number {
    const [first] = store.scan(rowsPrefix);
    return (first?.[1] as StoredRow | undefined)?.[2] ?? Number.POSITIVE_INFINITY;
  }

  function keep(key: string, [weight, row, untilMs]: StoredRow): void {
    if (key === "") return;
    const after = requireWeight(((store.get(key) as StoredRow | undefined)?.[0] ?? 0) + weight);
    store.put(key, after === 0 ? undefined : [after, row, untilMs]);
  }

  function* advance(): Work {
    for (const [key, value] of store.scan(rowsPrefix, rowsPrefix + sortKey(timeMs))) {
      if (backlog?.mustDefer) return;
      const [weight, row, untilMs] = value as StoredRow;
      const [before, after] = [resultAt(row, -weight, untilMs - 1), resultAt(row, weight, timeMs)];
      store.put(key, undefined);
      const nextMs = nextChangeMs(row, timeMs);
      keep(keyOf(row, nextMs), [weight, row, nextMs]);
      if (!isIdentical(before, after)) {
        if (before !== null) emit(before, -weight);
        if (after !== null) emit(after, weight);
      }
      yield backlog?.countResults(1);
    }
  }

  /** The store is written in the order of its keys, so that each page is visited once. */
  function* apply(changes: readonly WeightedRow[]): Generator<void, undefined, undefined> {
    const entries: StoredRow[] = [];
    for (const [weight, row] of changes) {
      const result = resultAt(row, weight, timeMs);
      if (result !== null) emit(result, weight);
      yield void entries.push([weight, row, nextChangeMs(row, timeMs)]);
    }
    const sorted = yield* sortIncrementally(entries, (entry) => ({ key: keyOf(entry[1], entry[2]), entry }));
    for (const { key, entry } of sorted) yield keep(key, entry);
  }

  return {
    inputs: [buffered.input(context)],
    get validity() {
      return [timeMs, dueMs] as const;
    },
    *flush() {
      const [changes, nowMs] = [buffered.take(), context.nowMs()];
      if (changes.length === 0 && Math.max(timeMs, nowMs) < dueMs && !backlog?.hasWork) return;
      timeMs = Math.max(timeMs, nowMs);
      store.write(timeKey, [timeMs]);
      yield* advance();
      if (backlog?.hasWork) yield* backlog.resume((job) => apply([job as WeightedRow]));
      if (backlog?.mustDefer) for (const { row, weight } of changes) yield backlog.add([weight, row]);
      else yield* apply(changes.map(({ row, weight }) => [weight, row]));
      dueMs = findDueMs();
      if (backlog !== undefined && dueMs <= timeMs) backlog.hasWork = true;
    },
  };
}

/** Empty for a row that needs no state. */
function keyOf(row: Row, untilMs: number): string {
  return Number.isFinite(untilMs) ? rowsPrefix + sortKey(untilMs) + rowId(row) : "";
}
