/** MIN, MAX, TOPK and TOPKDISTINCT. They cannot subtract a row, so they are refused over tables. */
import { compareValues, extremeOf } from "../../../common/values/comparing.ts";
import type { SqlType } from "../../../common/values/sql-type.ts";
import type { Row, SqlValue } from "../../../common/values/sql-value.ts";
import { type AggregateFunction, aggregate, typedAggregate } from "../sql-function.ts";
import { requireCountArgument } from "./constants.ts";

const orderedTypes = ["INT", "BIGINT", "DOUBLE", "DECIMAL", "VARCHAR", "BYTES", "DATE", "TIME", "TIMESTAMP"];

function extreme(name: string, sign: 1 | -1, description: string): readonly AggregateFunction[] {
  const better = (one: SqlValue, other: SqlValue) => extremeOf(one, other, sign);
  return orderedTypes.map((type) =>
    aggregate(
      name,
      [type],
      ([own = { kind: "INT" }]) => own,
      { initial: () => null, add: better, merge: better, result: (value: SqlValue) => value },
      { description },
    ),
  );
}

/** Keeps the `count` greatest values in descending order. Equal values stay in order of arrival. */
function withValue(top: Row, value: SqlValue, count: number, keyOf: (value: SqlValue) => SqlValue): Row {
  const key = keyOf(value);
  const index = top.findIndex((other) => compareValues(keyOf(other), key) < 0);
  if (index < 0) return top.length < count ? [...top, value] : top;
  return top.toSpliced(index, 0, value).slice(0, count);
}

const itself = (value: SqlValue): SqlValue => value;
const firstField = (value: SqlValue): SqlValue => (value as Row)[0] ?? null;

/** Further columns that TOPK returns besides the one it sorts by. */
const otherColumnsMax = 8;

const topDescription =
  "The greatest values in descending order. With more columns the result has a STRUCT for each row: sort_col, col0, col1 and so on.";

/** Each further column has its own type variable. */
const tops: readonly AggregateFunction[] = Array.from({ length: otherColumnsMax + 1 }, (_, others) => {
  const letters = "ABCDEFGH".slice(0, others).split("");
  return typedAggregate(
    "TOPK",
    ["T", ...letters, "INT"],
    (types) => ({ kind: "ARRAY", items: topItem(types.slice(0, -1)) }),
    ({ arguments: [type] }, [constant]) => {
      refuseUnordered("TOPK", type);
      const count = requireCountArgument(constant);
      const keyOf = others === 0 ? itself : firstField;
      return {
        initial: (): Row => [],
        add: (top: Row, ...values: SqlValue[]) => {
          const [value = null] = values;
          return value === null ? top : withValue(top, others === 0 ? value : values, count, keyOf);
        },
        merge: (one: Row, other: Row) => other.reduce<Row>((top, value) => withValue(top, value, count, keyOf), one),
        result: (top: Row) => top,
      };
    },
    { description: topDescription, constantParameters: 1 },
  );
});

function topItem([type = { kind: "INT" }, ...others]: readonly SqlType[]): SqlType {
  if (others.length === 0) return type;
  const fields = others.map((other, index) => ({ name: `col${index}`, type: other }));
  return { kind: "STRUCT", fields: [{ name: "sort_col", type }, ...fields] };
}

function refuseUnordered(name: string, type: SqlType | undefined): void {
  if (type !== undefined && !orderedTypes.includes(type.kind)) {
    throw new Error(`${name} does not support ${type.kind}, because its values are not ordered.`);
  }
}

const topDistinct = typedAggregate(
  "TOPKDISTINCT",
  ["T", "INT"],
  "ARRAY<T>",
  ({ arguments: [type] }, [constant]) => {
    refuseUnordered("TOPKDISTINCT", type);
    const count = requireCountArgument(constant);
    const add = (top: Row, value: SqlValue) => {
      const isThere = value === null || top.some((other) => compareValues(other, value) === 0);
      return isThere ? top : withValue(top, value, count, itself);
    };
    const merge = (one: Row, other: Row) => other.reduce<Row>(add, one);
    return { initial: (): Row => [], add, merge, result: (top: Row) => top };
  },
  { description: "The greatest distinct values in descending order.", constantParameters: 1 },
);

export const minMaxFunctions: readonly AggregateFunction[] = [
  ...extreme("MAX", 1, "The greatest value."),
  ...extreme("MIN", -1, "The smallest value."),
  ...tops,
  topDistinct,
];
