/**
 * GROUP BY, in two halves. `combine` sums up the changes of each group in memory, before the repartition. `aggregate`
 * adds these partial results to the stored groups.
 */
import { messageOf } from "@samsa/env";
import type { Row, SqlValue } from "../../values/sql-value.ts";
import { entryBytes, estimateBytes } from "../../values/value-bytes.ts";
import type { Accumulator, CountedValue, Fold } from "../functions/accumulator.ts";
import { ChangeSet } from "../state/change-set.ts";
import { ExpiryIndex } from "../state/expiry-index.ts";
import { groupPrefix } from "../state/operator-store.ts";
import { keyOfColumns, rowText } from "../state/sort-keys.ts";
import { bufferedInput } from "./buffered-input.ts";
import {
  type ChangeContext,
  type ChangeOperator,
  type Emit,
  type Evaluate,
  finalAfterMs,
  pickColumns,
  type TimeIndex,
  type Work,
} from "./operator.ts";

interface CombinedCall {
  readonly accumulator: Accumulator;
  /** NULL leaves the row out. */
  readonly value: Evaluate;
}

interface PartialGroup {
  readonly keys: Row;
  count: number;
  /** For each call, the state of its fold, or its values by their sort keys. */
  readonly parts: SqlValue[];
  valueBytes: number;
}

/** A partial result is one row of a repartition, so it is passed on early when its values reach this size. */
const partialBytesMax = 64 * 1024;

/** Its rows have the keys, the change of the group's row count, and a partial result for each call. */
export function combineOperator(
  keys: readonly number[],
  calls: readonly CombinedCall[],
  { emit, buffer }: ChangeContext,
): ChangeOperator {
  const groups = new Map<string, PartialGroup>();

  function open(key: string, row: Row): PartialGroup {
    const parts = calls.map(({ accumulator }) => (accumulator.kind === "fold" ? accumulator.initial : new Map()));
    const group = { keys: pickColumns(row, keys), count: 0, parts, valueBytes: 0 };
    groups.set(key, group);
    buffer(2 * key.length + entryBytes * (2 + calls.length));
    return group;
  }

  function passOn(key: string, group: PartialGroup): void {
    const parts = group.parts.map((part, index) =>
      calls[index]?.accumulator.kind === "fold" ? part : [...(part as Map<string, CountedValue>).values()],
    );
    groups.delete(key);
    emit([...group.keys, group.count, ...parts], 1);
  }

  function add(row: Row, weight: number): void {
    const key = keyOfColumns(row, keys);
    const group = groups.get(key) ?? open(key, row);
    const { parts, valueBytes } = group;
    group.count += weight;
    for (let index = 0; index < calls.length; index++) {
      const { accumulator, value: evaluate } = calls[index] as CombinedCall;
      const value = evaluate(row, weight);
      if (value === null) continue;
      if (accumulator.kind === "fold") parts[index] = accumulator.add(parts[index] ?? null, value, weight);
      else if (countValue(parts[index] as never, accumulator.keyOf(value), [value, weight]))
        group.valueBytes += estimateBytes(value);
    }
    buffer(group.valueBytes - valueBytes);
    if (group.valueBytes > partialBytesMax) passOn(key, group);
  }

  return {
    inputs: [add],
    *flush() {
      for (const [key, group] of groups) yield passOn(key, group);
    },
  };
}

/** Returns true if the value is new. */
function countValue(values: Map<string, CountedValue>, key: string, [value, count]: CountedValue): boolean {
  const before = values.get(key)?.[1] ?? 0;
  if (before + count === 0) values.delete(key);
  else values.set(key, [value, before + count]);
  return before === 0;
}

export interface AggregateOptions {
  readonly keyCount: number;
  readonly calls: readonly { readonly text: string; readonly accumulator: Accumulator }[];
  /** The column of the result by which a group closes. */
  readonly closing: TimeIndex | undefined;
}

/** `failed` has the numbers of the calls whose result is NULL because of an error. */
type StoredGroup = readonly [count: number, states: Row, result: Row, failed: readonly number[]];

/** The values of call n follow under the suffix `n:`. */
const groupSuffix = "g";

export class AggregateOperator implements ChangeOperator {
  readonly inputs: readonly Emit[];
  readonly #options: AggregateOptions;
  readonly #context: ChangeContext;
  readonly #partials = new ChangeSet();
  readonly #expiry: ExpiryIndex;
  #hasFlushed = false;

  constructor(options: AggregateOptions, context: ChangeContext) {
    this.#options = options;
    this.#context = context;
    this.#expiry = new ExpiryIndex(context.store);
    this.inputs = [bufferedInput(this.#partials, context)];
  }

  *flush(): Work {
    const keys = Array.from({ length: this.#options.keyCount }, (_, index) => index);
    const rows = this.#partials.take().map(({ row }) => row);
    const groups = Map.groupBy(rows, (row) => keyOfColumns(row, keys));
    // Without GROUP BY the result has a row before any input.
    if (keys.length === 0 && groups.size === 0 && !this.#hasFlushed) groups.set("", []);
    this.#hasFlushed = true;
    for (const [key, partials] of groups) yield this.#update(groupPrefix(key), partials);
  }

  *expire(watermarkMs: number): Work {
    const { store } = this.#context;
    const hasValues = this.#options.calls.some(({ accumulator }) => accumulator.kind !== "fold");
    for (const prefix of this.#expiry.takeBefore(watermarkMs))
      yield hasValues ? store.clear(prefix) : store.put(prefix + groupSuffix, undefined, true);
  }

  #update(prefix: string, partials: readonly Row[]): void {
    const { keyCount, calls } = this.#options;
    const { store } = this.#context;
    const old = store.get(prefix + groupSuffix) as StoredGroup | undefined;
    const count = partials.reduce((sum, partial) => sum + (partial[keyCount] as number), old?.[0] ?? 0);
    const states = calls.map(({ accumulator }, index) => {
      const parts = partials.map((partial) => partial[keyCount + 1 + index] ?? null);
      const state = old === undefined ? initialState(accumulator) : (old[1][index] ?? null);
      if (accumulator.kind === "fold") return parts.reduce((sum, part) => accumulator.merge(sum, part), state);
      return this.#updateValues(`${prefix}${index}:`, accumulator, state, parts as (readonly CountedValue[])[]);
    });
    const keys = (old?.[2] ?? partials[0] ?? []).slice(0, keyCount);
    for (const index of old?.[3] ?? []) this.#context.report(`evaluating ${calls[index]?.text}`, "", -1);
    const failed: number[] = [];
    const result = count === 0 && keyCount > 0 ? undefined : keys.concat(this.#resultsOf(prefix, states, failed));
    store.put(prefix + groupSuffix, result && [count, states, result, failed], old !== undefined);
    this.#replace(prefix, old?.[2], result);
  }

  /** Returns the new state: that of the fold over the distinct values, or the first value. */
  #updateValues(
    prefix: string,
    accumulator: Exclude<Accumulator, Fold>,
    old: SqlValue,
    parts: readonly (readonly CountedValue[])[],
  ): SqlValue {
    const { store } = this.#context;
    const changes = new Map<string, CountedValue>();
    for (const part of parts) for (const each of part) countValue(changes, accumulator.keyOf(each[0]), each);
    let state = old;
    for (const [key, [value, change]] of changes) {
      const before = (store.get(prefix + key) as CountedValue | undefined)?.[1] ?? 0;
      const after = before + change;
      store.put(prefix + key, after === 0 ? undefined : [value, after], before !== 0);
      if (accumulator.kind === "distinct" && (before === 0 || after === 0))
        state = accumulator.fold.add(state, value, Math.sign(change));
      else if (accumulator.kind === "first" && (state === null || key < accumulator.keyOf(state))) state = value;
    }
    if (accumulator.kind !== "first" || state === null) return state;
    const firstKey = accumulator.keyOf(state);
    if ((changes.get(firstKey)?.[1] ?? 0) >= 0) return state;
    const [first] = store.scan(prefix + firstKey, prefix);
    return first?.[1][0] ?? null;
  }

  #resultsOf(prefix: string, states: Row, failed: number[]): Row {
    return this.#options.calls.map(({ text, accumulator }, index) => {
      const state = states[index] ?? null;
      try {
        if (accumulator.kind === "list") return accumulator.result(this.#values(`${prefix}${index}:`));
        return accumulator.kind === "first" ? state : foldOf(accumulator).result(state);
      } catch (error) {
        this.#context.report(`evaluating ${text}`, messageOf(error), 1);
        failed.push(index);
        return null;
      }
    });
  }

  *#values(prefix: string): Generator<CountedValue, void, undefined> {
    for (const [, counted] of this.#context.store.scan(prefix)) yield counted as CountedValue;
  }

  #replace(prefix: string, old: Row | undefined, result: Row | undefined): void {
    if (old !== undefined && result !== undefined && rowText(old) === rowText(result)) return;
    if (old !== undefined) this.#context.emit(old, -1);
    if (result !== undefined) this.#context.emit(result, 1);
    const { closing } = this.#options;
    if (closing === undefined) return;
    const [oldMs, newMs] = [old && finalAfterMs(old, closing), result && finalAfterMs(result, closing)];
    if (oldMs === newMs) return;
    if (oldMs !== undefined) this.#expiry.remove(oldMs, prefix);
    if (newMs !== undefined) this.#expiry.add(newMs, prefix);
  }
}

function foldOf(accumulator: Accumulator & { readonly kind: "fold" | "distinct" }): Fold {
  return accumulator.kind === "fold" ? accumulator : accumulator.fold;
}

function initialState(accumulator: Accumulator): SqlValue {
  return accumulator.kind === "fold" || accumulator.kind === "distinct" ? foldOf(accumulator).initial : null;
}

/** The result of a group without rows. */
export function emptyResult(accumulator: Accumulator): SqlValue {
  if (accumulator.kind === "list") return accumulator.result([]);
  return accumulator.kind === "first" ? null : foldOf(accumulator).result(initialState(accumulator));
}
