/** Functions that take a lambda, and call it for each item of an array or each entry of a map. */
import { createSqlMap } from "../../../common/values/maps.ts";
import type { Row, SqlValue } from "../../../common/values/sql-value.ts";
import { type SqlFunction, scalar } from "../sql-function.ts";

type Entries = ReadonlyMap<SqlValue, SqlValue>;
type ItemLambda = (item: SqlValue) => SqlValue;
type EntryLambda = (key: SqlValue, value: SqlValue) => SqlValue;

const filterText = "The items or entries for which the lambda returns true.";
const transformText = "Replaces each item, or each key and each value, by the result of the lambda.";
const reduceText =
  "Reduces all items or entries to one value: the lambda gets the previous result, initially the second argument, and the next item.";

export const lambdaFunctions: readonly SqlFunction[] = [
  scalar(
    "FILTER",
    ["ARRAY<T>", "(T) => BOOLEAN"],
    "ARRAY<T>",
    (items: Row, keeps: ItemLambda) => items.filter((item) => keeps(item) === true),
    { description: filterText },
  ),
  scalar(
    "FILTER",
    ["MAP<K, V>", "(K, V) => BOOLEAN"],
    "MAP<K, V>",
    (entries: Entries, keeps: EntryLambda) =>
      new Map([...entries].filter(([key, value]) => keeps(key, value) === true)),
  ),
  scalar(
    "TRANSFORM",
    ["ARRAY<T>", "(T) => R"],
    "ARRAY<R>",
    (items: Row, change: ItemLambda) => items.map((item) => change(item)),
    { description: transformText },
  ),
  scalar(
    "TRANSFORM",
    ["MAP<K, V>", "(K, V) => R", "(K, V) => S"],
    "MAP<R, S>",
    (entries: Entries, changeKey: EntryLambda, changeValue: EntryLambda) => {
      const result = new Map<SqlValue, SqlValue>();
      for (const [key, value] of entries) {
        const changed = changeKey(key, value);
        if (result.has(changed))
          throw new Error(
            `The lambda returned the key ${String(changed)} twice, but the keys of a map must be unique.`,
          );
        result.set(changed, changeValue(key, value));
      }
      return createSqlMap(result);
    },
  ),
  scalar(
    "REDUCE",
    ["ARRAY<T>", "S", "(S, T) => S"],
    "S",
    (items: Row | null, initial: SqlValue, add: (state: SqlValue, item: SqlValue) => SqlValue) =>
      initial === null ? null : (items ?? []).reduce<SqlValue>((state, item) => add(state, item), initial),
    { description: reduceText, takesNull: true },
  ),
  scalar(
    "REDUCE",
    ["MAP<K, V>", "S", "(S, K, V) => S"],
    "S",
    (entries: Entries | null, initial: SqlValue, add: (state: SqlValue, key: SqlValue, value: SqlValue) => SqlValue) =>
      initial === null
        ? null
        : [...(entries ?? [])].reduce<SqlValue>((state, [key, value]) => add(state, key, value), initial),
    { takesNull: true },
  ),
];
