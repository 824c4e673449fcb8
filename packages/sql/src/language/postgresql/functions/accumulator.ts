/**
 * An *accumulator* says how an aggregate function gets from the values of a group to its result. `sum` is a *fold*: it
 * keeps one running state, to which a value is added with a weight, and a negative weight removes the value again.
 * `min` in a view cannot do that, because it needs the next value when the least is removed. So it keeps all values.
 */
import type { SqlValue } from "../../../common/values/sql-value.ts";

/** The state is immutable. States of parts of a group can be merged, so rows are combined before a repartition. */
export interface Fold<State extends SqlValue = SqlValue> {
  readonly kind: "fold";
  readonly initial: State;
  add(state: State, value: SqlValue, weight: number): State;
  merge(one: State, other: State): State;
  result(state: State): SqlValue;
}

/** The other kinds keep each different value with its count, sorted by `keyOf`. */
export type Accumulator =
  | Fold
  /** Folds each different value once. */
  | { readonly kind: "distinct"; readonly keyOf: SortKeyOf; readonly fold: Fold }
  /** Returns the first value. */
  | { readonly kind: "first"; readonly keyOf: SortKeyOf }
  /** Computes its result from all values, whenever one changes. */
  | {
      readonly kind: "list";
      readonly keyOf: SortKeyOf;
      readonly result: (values: CountedValues) => SqlValue;
      /** Set if the result is as large as the values, and only the memory of queries limits it. */
      readonly meter?: ListMeter | undefined;
    };

/** Follows the size of a list as its values arrive, so that a query fails before it builds one that is too large. */
export interface ListMeter {
  /** Returns the size after the count of a value has changed. That of an empty list is NULL. Throws above the limit. */
  resize(size: SqlValue, value: SqlValue, before: number, after: number): SqlValue;
  /** The memory that it takes to compute the result and to pass it on. */
  workBytes(size: SqlValue): number;
}

export type SortKeyOf = (value: SqlValue) => string;
export type CountedValue = readonly [value: SqlValue, count: number];
/** They can be read more than once. */
export type CountedValues = Iterable<CountedValue>;

export function foldOf(accumulator: Accumulator & { readonly kind: "fold" | "distinct" }): Fold {
  return accumulator.kind === "fold" ? accumulator : accumulator.fold;
}

export function initialState(accumulator: Accumulator): SqlValue {
  return accumulator.kind === "fold" || accumulator.kind === "distinct" ? foldOf(accumulator).initial : null;
}

/** The result of a group without rows. */
export function emptyResult(accumulator: Accumulator): SqlValue {
  if (accumulator.kind === "list") return accumulator.result([]);
  return accumulator.kind === "first" ? null : foldOf(accumulator).result(initialState(accumulator));
}
