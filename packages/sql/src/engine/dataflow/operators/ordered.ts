/**
 * The operator for window functions, top-N and sessions. It stores the rows of each PARTITION BY group in order, each
 * with one state for each call, such as a running sum. A change is a row with a weight (1 inserts, -1 retracts).
 *
 * A *pass* starts at the first row that a change can affect, and recomputes row after row. It ends at a row whose
 * states stay the same and whose calls cannot see the change. So an insertion recomputes about two rows for LAG, but
 * all later rows for a running sum. A view that shares its task therefore interrupts a long pass, and continues it in
 * the next transaction.
 */

import { messageOf } from "@samsa/env";
import type { Row } from "../../../common/values/sql-value.ts";
import type { WindowFunction } from "../../../language/postgresql/functions/window-function.ts";
import { ChangeSet } from "../../../storage/stores/change-set.ts";
import { ExpiryIndex } from "../../../storage/stores/expiry-index.ts";
import { sortIncrementally } from "../../../storage/stores/incremental-sort.ts";
import { groupPrefixOf } from "../../../storage/stores/operator-store.ts";
import { isIdentical } from "../../../storage/stores/row-map.ts";
import { orderedKeyOfColumns, rowId, type SortIndex } from "../../../storage/stores/sort-keys.ts";
import type { FailedRow } from "../../records/error-scopes.ts";
import { DeferredChanges, type PartitionChanges } from "./deferred-changes.ts";
import {
  type ChangeContext,
  type ChangeOperator,
  concatRows,
  type Emit,
  finalAfterMs,
  requireWeight,
  type TimeIndex,
  type Work,
} from "./operator.ts";
import { type KeyedChange, PartitionCursor, type PartitionEntry, type StoredEntry } from "./partition-cursor.ts";

export interface OrderedCall {
  readonly text: string;
  readonly site?: Omit<FailedRow, "row">;
  readonly function: WindowFunction;
  /** Rows with a greater result are left out. */
  readonly limit: number | undefined;
  /** False if the result is only needed for the limit. */
  readonly isEmitted: boolean;
}

export interface OrderedOptions {
  readonly partitionBy: readonly number[];
  /** The order ends with the input's unique key, so that ties have the same order in a replay. */
  readonly order: readonly SortIndex[];
  readonly calls: readonly OrderedCall[];
  /**
   * How the input changes. An `improving` row is only retracted for a version that is sorted earlier or the same. Only
   * with `any` can a row beyond a limit return without a change of its own, so only then is such a row stored.
   */
  readonly changes: "appending" | "improving" | "any";
  /** A partition closes by its window. With `gapMs` each session closes by its last row. */
  readonly closing: (TimeIndex & { readonly gapMs: number | undefined }) | undefined;
}

/** Where a pass over a partition has stopped. */
interface Interruption {
  readonly doneKey: string;
  /** The next row, if the pass could still affect it, as a change with the weight 0 at which the next pass starts. */
  readonly marks: readonly KeyedChange[];
}

/**
 * A pass stops only after it has computed this share of the rows it has read, because the next pass reads them again.
 */
const computedShareMin = 1 / 16;

export class OrderedOperator implements ChangeOperator {
  readonly inputs: readonly Emit[];
  readonly #options: OrderedOptions;
  readonly #context: ChangeContext;
  readonly #changes = new ChangeSet();
  readonly #expiry: ExpiryIndex;
  readonly #deferred: DeferredChanges | undefined;
  readonly #lookingAhead: readonly NonNullable<WindowFunction["seesLater"]>[];

  constructor(options: OrderedOptions, context: ChangeContext) {
    this.#options = options;
    this.#context = context;
    this.#expiry = new ExpiryIndex(context.store);
    const backlog = context.openSharedBacklog();
    this.#deferred = backlog && new DeferredChanges(context.store, backlog);
    this.#lookingAhead = options.calls.flatMap((call) => call.function.seesLater ?? []);
    this.inputs = [this.#changes.input(context)];
  }

  *flush(): Work {
    const { partitionBy, order } = this.#options;
    const deferred = this.#deferred;
    const idOf = this.#options.changes === "appending" ? (): string => "" : rowId;
    for (const { key: prefix, changes: unsorted } of yield* this.#changes.takeGroups(partitionBy)) {
      const changes = yield* sortIncrementally(unsorted.reverse(), ({ row, weight }) => ({
        row,
        weight,
        key: prefix + orderedKeyOfColumns(row, order) + idOf(row),
      }));
      changes.reverse();
      this.#scheduleExpiry(prefix, changes);
      const partition = { prefix, changes, doneKey: "" };
      if (deferred?.backlog.hasWork || deferred?.backlog.mustDefer) yield* deferred.add(partition);
      else {
        const stop = yield* this.#apply(partition);
        if (stop === undefined) continue;
        const rest = [...changes.filter(({ key }) => key > stop.doneKey), ...stop.marks];
        yield* (deferred as DeferredChanges).add({ prefix, changes: rest, doneKey: stop.doneKey });
      }
    }
    while (deferred?.backlog.hasWork && !deferred.backlog.mustDefer) {
      const partition = yield* deferred.first();
      const stop = yield* this.#apply(partition);
      yield* deferred.remove(partition, stop?.doneKey);
      if (stop !== undefined) yield* deferred.add({ ...partition, changes: stop.marks, doneKey: stop.doneKey });
    }
  }

  *expire(watermarkMs: number): Work {
    const { store } = this.#context;
    const { closing } = this.#options;
    for (const key of this.#expiry.takeBefore(watermarkMs)) {
      if (closing?.gapMs === undefined) yield* store.clear(key);
      else {
        const prefix = groupPrefixOf(key);
        const [own, next] = store.scan(key, prefix);
        const timeOf = (value: Row): number => finalAfterMs((value as StoredEntry)[2], closing);
        if (own?.[0] === key && (next === undefined || timeOf(next[1]) - timeOf(own[1]) > closing.gapMs))
          yield* store.clear(prefix, key);
      }
      yield;
    }
  }

  /** `changes` are in descending order. */
  #scheduleExpiry(prefix: string, changes: readonly KeyedChange[]): void {
    const { closing } = this.#options;
    if (closing === undefined) return;
    const { gapMs = 0 } = closing;
    let laterMs = Number.POSITIVE_INFINITY;
    for (const { key, row } of changes) {
      const timeMs = finalAfterMs(row, closing);
      if (laterMs - timeMs > gapMs) this.#expiry.add(timeMs + gapMs, closing.gapMs === undefined ? prefix : key);
      laterMs = timeMs;
    }
  }

  /** Returns undefined if all changes are applied. */
  *#apply({ prefix, changes: all, doneKey }: PartitionChanges): Generator<void, Interruption | undefined, undefined> {
    const [changes, backlog] = [all.slice(), this.#deferred?.backlog];
    let [done, computed] = [doneKey, 0];
    while (changes.length > 0) {
      const cursor = new PartitionCursor(this.#context.store, prefix, changes);
      let position = this.#lookingAhead.length === 0 ? 0 : yield* this.#firstAffected(cursor, done);
      for (let entry = cursor.at(position); entry !== undefined; entry = cursor.at(++position)) {
        entry.states = this.#statesAt(cursor, position);
        const isLast = !this.#save(entry) && !this.#seesLastChange(cursor, position, entry.row);
        done = entry.key;
        computed++;
        yield backlog?.countResults(1);
        if (backlog?.mustDefer && computed >= computedShareMin * (all.length + cursor.readCount)) {
          const next = isLast ? undefined : cursor.at(position + 1);
          if (next !== undefined || changes.length > 0) return this.#interrupt(cursor, done, next);
        }
        if (isLast) break;
      }
      for (const deleted of cursor.deleted) this.#save(deleted);
    }
    return undefined;
  }

  #interrupt(cursor: PartitionCursor, doneKey: string, next: PartitionEntry | undefined): Interruption {
    for (const deleted of cursor.deleted) if (deleted.key < doneKey) this.#save(deleted);
    return { doneKey, marks: next === undefined ? [] : [{ key: next.key, row: next.row, weight: 0 }] };
  }

  *#firstAffected(cursor: PartitionCursor, doneKey: string): Generator<void, number, undefined> {
    const lookingAhead = this.#lookingAhead;
    const changed = cursor.lastChange.row;
    let position = 0;
    for (let next = changed; ; position--) {
      const entry = cursor.at(position - 1);
      if (entry === undefined || entry.key <= doneKey) break;
      if (!lookingAhead.some((sees) => sees(entry.row, changed, 1 - position, next))) break;
      next = entry.row;
      yield;
    }
    return position;
  }

  #seesLastChange({ lastChange }: PartitionCursor, position: number, row: Row): boolean {
    const distance = lastChange.position - position;
    return (
      distance >= 0 || this.#options.calls.some((call) => call.function.seesEarlier?.(row, lastChange.row, distance))
    );
  }

  #statesAt(cursor: PartitionCursor, position: number): Row | null {
    const { calls } = this.#options;
    const previous = cursor.at(position - 1)?.states;
    if (previous === null) return null;
    const rowAt = (distance: number): Row | undefined => cursor.at(position + distance)?.row;
    const states = calls.map((call, index) => call.function.stateOf(rowAt, previous?.[index]));
    const isBeyond = calls.some(
      (call, index) => call.limit !== undefined && (call.function.result(states[index] ?? null) as number) > call.limit,
    );
    return isBeyond ? null : states;
  }

  /** Returns whether the states have changed. */
  #save({ key, row, weight, states, stored }: PartitionEntry): boolean {
    const { store, emit } = this.#context;
    const old = stored?.[1] ?? null;
    const hasChanged = !isIdentical(old, states);
    // With other kinds of input, a retracted row may have been dropped beyond the limit.
    if (this.#options.changes === "any") requireWeight(weight);
    const isKept = weight > 0 && (states !== null || this.#options.changes === "any");
    if (hasChanged || weight !== stored?.[0]) store.put(key, isKept ? [weight, states, row] : undefined);
    if (!hasChanged) return false;
    const [before, after] = [old && this.#resultsOf(row, old, -1), states && this.#resultsOf(row, states, 1)];
    if (isIdentical(before, after)) return true;
    if (before !== null) emit(concatRows(row, before), -1);
    if (after !== null) emit(concatRows(row, after), 1);
    return true;
  }

  #resultsOf(row: Row, states: Row, weight: number): Row {
    return this.#options.calls.map((call, index) => {
      try {
        return call.isEmitted ? call.function.result(states[index] ?? null) : null;
      } catch (error) {
        this.#context.report(
          `evaluating ${call.text}`,
          messageOf(error),
          weight,
          error,
          call.site && { ...call.site, row },
        );
        return null;
      }
    });
  }
}
