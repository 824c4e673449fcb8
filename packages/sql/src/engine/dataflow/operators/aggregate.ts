/**
 * The second half of GROUP BY. It adds the partial results of `combine.ts` to the stored groups. When a group's result
 * changes, it retracts the old row (weight -1) and emits the new row (weight 1).
 *
 * An input row is `[...keys, change of the row count, ...a partial result for each call]`. A *fold*, such as SUM, has a
 * state that partial results merge into. Any other call (DISTINCT, a first value, a list) gets values with counts, and
 * stores each value. The store has a `StoredGroup` under the group's prefix, and the values of call n under
 * `<prefix>n:<value's key>`.
 */

import { messageOf } from "@samsa/env";
import type { Row, SqlValue } from "../../../common/values/sql-value.ts";
import {
  type Accumulator,
  type CountedValue,
  type Fold,
  foldOf,
  initialState,
} from "../../../language/postgresql/functions/accumulator.ts";
import { type Change, ChangeSet } from "../../../storage/stores/change-set.ts";
import { ExpiryIndex } from "../../../storage/stores/expiry-index.ts";
import { sortAtOnce } from "../../../storage/stores/incremental-sort.ts";
import { groupPrefix } from "../../../storage/stores/operator-store.ts";
import { isIdentical } from "../../../storage/stores/row-map.ts";
import { rowId } from "../../../storage/stores/sort-keys.ts";
import type { FailedRow } from "../../records/error-scopes.ts";
import { countValue, type ValueCounts } from "./combine.ts";
import { DeferredChanges } from "./deferred-changes.ts";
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
import { clearClosedGroups, groupPrefixFunction } from "./window-groups.ts";

export interface AggregateOptions {
  readonly keyCount: number;
  readonly calls: readonly {
    readonly text: string;
    readonly accumulator: Accumulator;
    readonly site?: Omit<FailedRow, "row">;
  }[];
  /** Without retractions, DISTINCT needs no counts of its values. */
  readonly isInputAppendOnly: boolean;
  /** The time column of the result that closes a group: once the watermark has passed it, the group is deleted. */
  readonly closing: TimeIndex | undefined;
}

/** `failed` has the numbers of the calls whose result is NULL because of an error. */
type StoredGroup = readonly [count: number, states: Row, result: Row, failed: readonly number[]];

const member: Row = [];
/** Stands for the cause when an error is withdrawn, because a group stores only which calls have failed. */
const formerError = new Error("An aggregate has failed.");
/** Reading a value of a list costs much less than passing on a result. */
const resultsPerListedValue = 1 / 16;

export class AggregateOperator implements ChangeOperator {
  readonly inputs: readonly Emit[];
  readonly #options: AggregateOptions;
  readonly #context: ChangeContext;
  readonly #partials = new ChangeSet();
  readonly #expiry: ExpiryIndex;
  /** `closing`, if it is a key. The end of a session is a result instead, and needs `#expiry`. */
  readonly #window: TimeIndex | undefined;
  /** Holds changes for the next transaction. Set if a change reads its whole group and the view shares its task. */
  readonly #deferred: DeferredChanges | undefined;
  #hasFlushed = false;

  constructor(options: AggregateOptions, context: ChangeContext) {
    this.#options = options;
    this.#context = context;
    this.#expiry = new ExpiryIndex(context.store);
    this.#window = options.closing && options.closing.index < options.keyCount ? options.closing : undefined;
    const readsGroups =
      options.closing === undefined && options.calls.some(({ accumulator }) => accumulator.kind === "list");
    const backlog = readsGroups ? context.openSharedBacklog() : undefined;
    this.#deferred = backlog && new DeferredChanges(context.store, backlog);
    this.inputs = [this.#partials.input(context)];
  }

  *flush(watermarkMs: number = Number.NEGATIVE_INFINITY): Work {
    const keys = Array.from({ length: this.#options.keyCount }, (_, index) => index);
    const keyOf = groupPrefixFunction(this.#context.store, keys, this.#window);
    // A window's group can have many partial results: one for each time slice (pane) of the window.
    const groups = yield* this.#window ? this.#partials.takeGroups(keys, keyOf) : this.#partials.takeSmallGroups(keyOf);
    // Without GROUP BY the result has a row before any input.
    if (keys.length === 0 && groups.length === 0 && !this.#hasFlushed) this.#update(groupPrefix(""), []);
    this.#hasFlushed = true;
    const window = this.#context.store.layout.isPacked ? this.#window : undefined;
    const deferred = this.#deferred;
    for (const { key, changes, row } of groups)
      if (deferred?.backlog.hasWork || deferred?.backlog.mustDefer) {
        const keyed = changes.map((change) => ({ ...change, key: key + rowId(change.row) }));
        yield* deferred.add({ prefix: key, changes: keyed, doneKey: "" });
      } else yield this.#update(key, changes, window !== undefined && finalAfterMs(row, window) < watermarkMs);
    while (deferred?.backlog.hasWork && !deferred.backlog.mustDefer) {
      const group = yield* deferred.first();
      this.#update(
        group.prefix,
        group.changes.flatMap((change) => new Array<Change>(change.weight).fill(change)),
      );
      yield* deferred.remove(group, undefined);
    }
  }

  *expire(watermarkMs: number): Work {
    const { store } = this.#context;
    if (this.#window !== undefined) yield* clearClosedGroups(store, watermarkMs);
    else
      for (const prefix of this.#expiry.takeBefore(watermarkMs)) {
        yield* store.clear(prefix);
        yield;
      }
  }

  #update(prefix: string, partials: readonly Change[], isFinal = false): void {
    const { keyCount, calls } = this.#options;
    const { store } = this.#context;
    const old = store.get(prefix) as StoredGroup | undefined;
    const added = partials.reduce((sum, { row }) => sum + (row[keyCount] as number), 0);
    const count = requireWeight((old?.[0] ?? 0) + added);
    const states = calls.map(({ accumulator }, index) => {
      const at = keyCount + 1 + index;
      const state = old === undefined ? initialState(accumulator) : (old[1][index] ?? null);
      if (accumulator.kind === "fold")
        return partials.reduce((sum, { row }) => accumulator.merge(sum, row[at] ?? null), state);
      const parts = partials.map(({ row }) => row[at]);
      return this.#updateValues(`${prefix}${index}:`, accumulator, state, parts as (readonly CountedValue[])[]);
    });
    const keys = (old?.[2] ?? partials[0]?.row ?? []).slice(0, keyCount);
    for (const index of old?.[3] ?? []) this.#report(index, keys, -1, formerError);
    const failed: number[] = [];
    const result =
      count === 0 && keyCount > 0 ? undefined : concatRows(keys, this.#resultsOf(prefix, keys, states, failed));
    if (!isFinal) store.put(prefix, result && [count, states, result, failed]);
    this.#replace(prefix, old?.[2], result);
  }

  /** Returns the call's new state: the fold over the distinct values, the first value, or the size of a list. */
  #updateValues(
    prefix: string,
    accumulator: Exclude<Accumulator, Fold>,
    old: SqlValue,
    parts: readonly (readonly CountedValue[])[],
  ): SqlValue {
    const { store, requireMemory } = this.#context;
    const meter = accumulator.kind === "list" ? accumulator.meter : undefined;
    const changes = sortAtOnce(sumOf(parts), (counted) => ({ key: accumulator.keyOf(counted[0]), counted }));
    const isSet = accumulator.kind === "distinct" && this.#options.isInputAppendOnly;
    let state = old;
    for (const { key: suffix, counted } of changes) {
      const key = prefix + suffix;
      const stored = store.get(key) as CountedValue | undefined;
      if (isSet && stored !== undefined) continue;
      const [value, change] = counted;
      const after = requireWeight((stored?.[1] ?? 0) + change);
      store.put(key, isSet ? member : after === 0 ? undefined : [value, after]);
      if (accumulator.kind === "distinct" && (stored === undefined || after === 0))
        state = accumulator.fold.add(state, value, Math.sign(change));
      if (meter !== undefined) state = meter.resize(state, value, after - change, after);
    }
    if (meter !== undefined) requireMemory?.(meter.workBytes(state));
    if (accumulator.kind !== "first") return state;
    const [first] = store.scan(prefix);
    return first?.[1][0] ?? null;
  }

  #resultsOf(prefix: string, keys: Row, states: Row, failed: number[]): Row {
    return this.#options.calls.map(({ accumulator }, index) => {
      const state = states[index] ?? null;
      try {
        if (accumulator.kind === "list")
          return accumulator.result({ [Symbol.iterator]: () => this.#values(`${prefix}${index}:`) });
        return accumulator.kind === "first" ? state : foldOf(accumulator).result(state);
      } catch (error) {
        this.#report(index, keys, 1, error);
        failed.push(index);
        return null;
      }
    });
  }

  #report(index: number, keys: Row, weight: number, error: unknown): void {
    const { text, site } = this.#options.calls[index] ?? {};
    this.#context.report(`evaluating ${text}`, messageOf(error), weight, error, site && { ...site, row: keys });
  }

  *#values(prefix: string): Generator<CountedValue, void, undefined> {
    for (const [, counted] of this.#context.store.scan(prefix)) {
      this.#deferred?.backlog.countResults(resultsPerListedValue);
      yield counted as CountedValue;
    }
  }

  #replace(prefix: string, old: Row | undefined, result: Row | undefined): void {
    if (old !== undefined && result !== undefined && isIdentical(old, result)) return;
    if (old !== undefined) this.#context.emit(old, -1);
    if (result !== undefined) this.#context.emit(result, 1);
    const { closing } = this.#options;
    if (closing === undefined || this.#window !== undefined) return;
    const [oldMs, newMs] = [old && finalAfterMs(old, closing), result && finalAfterMs(result, closing)];
    if (oldMs === newMs) return;
    if (oldMs !== undefined) this.#expiry.remove(oldMs, prefix);
    if (newMs !== undefined) this.#expiry.add(newMs, prefix);
  }
}

function sumOf(parts: readonly (readonly CountedValue[])[]): readonly CountedValue[] {
  if (parts.length <= 1) return parts[0] ?? [];
  const counts: ValueCounts = new Map();
  for (const part of parts) for (const each of part) countValue(counts, each[0], each[1]);
  return [...counts.values()];
}
