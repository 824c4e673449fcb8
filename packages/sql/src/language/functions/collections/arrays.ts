/** Functions of arrays, and those that choose one of their arguments. */

import { normalizeInteger } from "@samsa/values";
import type { BigintValue } from "../../../common/values/bigints.ts";
import { compareValues, isSameValue } from "../../../common/values/comparing.ts";
import { arrayItemsMax } from "../../../common/values/limits.ts";
import type { ArraySqlType, SqlType } from "../../../common/values/sql-type.ts";
import type { Row, SqlValue } from "../../../common/values/sql-value.ts";
import { formatSqlValue } from "../../../common/values/value-text.ts";
import { type SqlFunction, scalar, typedScalar } from "../sql-function.ts";

const takesNull = true;

export const arrayFunctions: readonly SqlFunction[] = [
  scalar("ARRAY_LENGTH", ["ARRAY<T>"], "INT", (items: Row) => items.length, {
    description: "The number of items.",
  }),
  scalar(
    "ARRAY_CONTAINS",
    ["ARRAY<T>", "T"],
    "BOOLEAN",
    (items: Row | null, searched: SqlValue) => items?.some((item) => isSameValue(item, searched)) ?? false,
    { description: "Whether the array contains the value.", takesNull },
  ),
  scalar(
    "ARRAY_CONCAT",
    ["ARRAY<T>", "ARRAY<T>"],
    "ARRAY<T>",
    (one: Row | null, other: Row | null) => (one === null || other === null ? (one ?? other) : [...one, ...other]),
    { description: "Concatenates two arrays.", takesNull },
  ),
  scalar("ARRAY_DISTINCT", ["ARRAY<T>"], "ARRAY<T>", distinct, {
    description: "The distinct items, in the order of their first occurrence.",
  }),
  ofSets("ARRAY_EXCEPT", "The distinct items of the first array that are not in the second.", (items, others) => {
    const has = membership(others);
    return distinct(items).filter((item) => !has(item));
  }),
  ofSets("ARRAY_INTERSECT", "The distinct items that are in both arrays.", (items, others) =>
    distinct(items).filter(membership(others)),
  ),
  ofSets("ARRAY_UNION", "The distinct items of both arrays.", (items, others) => distinct([...items, ...others])),
  scalar(
    "ARRAY_REMOVE",
    ["ARRAY<T>", "T"],
    "ARRAY<T>",
    (items: Row | null, removed: SqlValue) => items?.filter((item) => !isSameValue(item, removed)) ?? null,
    { description: "The array without the items that are equal to the second argument.", takesNull },
  ),
  scalar("ARRAY_MAX", ["ARRAY<T>"], "T", (items: Row) => sorted(items).findLast((item) => item !== null) ?? null, {
    description: "The greatest item, ignoring NULL.",
  }),
  scalar("ARRAY_MIN", ["ARRAY<T>"], "T", (items: Row) => sorted(items)[0] ?? null, {
    description: "The smallest item, ignoring NULL.",
  }),
  scalar("ARRAY_SORT", ["ARRAY<T>"], "ARRAY<T>", (items: Row) => sorted(items), {
    description: "The items in ascending order, or with 'DESC' in descending order. NULL comes last.",
  }),
  scalar("ARRAY_SORT", ["ARRAY<T>", "VARCHAR"], "ARRAY<T>", (items: Row, direction: string) =>
    sorted(items, directionOf(direction)),
  ),
  arrayJoin(["ARRAY<T>"]),
  arrayJoin(["ARRAY<T>", "VARCHAR"]),
  scalar(
    "SLICE",
    ["ARRAY<T>", "INT", "INT"],
    "ARRAY<T>",
    (items: Row | null, from: number | null, to: number | null) =>
      items?.slice(Math.max((from ?? 1) - 1, 0), Math.max(to ?? items.length, 0)) ?? null,
    { description: "The items between two positions, both inclusive. Positions start at 1.", takesNull },
  ),
  ...["INT", "BIGINT"].flatMap((type) => [
    scalar("GENERATE_SERIES", [type, type], `ARRAY<${type}>`, (from: BigintValue, to: BigintValue) =>
      series(from, to, from <= to ? 1 : -1),
    ),
    scalar("GENERATE_SERIES", [type, type, "INT"], `ARRAY<${type}>`, series, {
      description: "The numbers from the first to the second argument, in steps of 1 or of the third.",
    }),
  ]),
  scalar(
    "ELT",
    ["INT", "VARCHAR..."],
    "VARCHAR",
    (position: number | null, ...texts: (string | null)[]) => texts[(position ?? 0) - 1] ?? null,
    { description: "The argument at that position; positions start at 1.", takesNull },
  ),
  scalar(
    "FIELD",
    ["VARCHAR", "VARCHAR..."],
    "INT",
    (searched: string | null, ...texts: (string | null)[]) => (searched === null ? 0 : texts.indexOf(searched) + 1),
    { description: "The position of the first argument among the others, or 0.", takesNull },
  ),
];

function ofSets(name: string, description: string, combine: (items: Row, others: Row) => Row): SqlFunction {
  return scalar(name, ["ARRAY<T>", "ARRAY<T>"], "ARRAY<T>", combine, { description });
}

/** Uses a Set for primitive values, and a linear search for all others. */
function membership(items: Row): (value: SqlValue) => boolean {
  const plain = new Set(items);
  const nested = items.filter(isNested);
  return (value) => (isNested(value) ? nested.some((item) => isSameValue(item, value)) : plain.has(value));
}

function isNested(value: SqlValue): boolean {
  return typeof value === "object" && value !== null;
}

function distinct(items: Row): Row {
  if (!items.some(isNested)) return [...new Set(items)];
  return items.filter((item, index) => items.findIndex((other) => isSameValue(item, other)) === index);
}

function sorted(items: Row, direction: 1 | -1 = 1): Row {
  const present = items.filter((item) => item !== null).sort((one, other) => compareValues(one, other) * direction);
  return [...present, ...items.filter((item) => item === null)];
}

function directionOf(text: string): 1 | -1 {
  const word = text.toUpperCase();
  if (word.startsWith("ASC")) return 1;
  if (word.startsWith("DESC")) return -1;
  throw new Error(`'${text}' is not a sort order. Expected 'ASC' or 'DESC'.`);
}

function arrayJoin(parameters: readonly string[]): SqlFunction {
  return typedScalar(
    "ARRAY_JOIN",
    parameters,
    "VARCHAR",
    ({ arguments: [type] }) => {
      const itemType: SqlType = (type as ArraySqlType).items;
      return (items: Row | null, delimiter: string | null = ",") =>
        items?.map((item) => formatSqlValue(item, itemType)).join(delimiter ?? "") ?? null;
    },
    { description: "Joins all items to one text, separated by a comma or the second argument.", takesNull },
  );
}

function series(from: BigintValue, to: BigintValue, step: number): Row {
  if (step === 0) throw new Error("The step of a series must not be 0.");
  if (step > 0 ? from > to : from < to) return [];
  const length = (BigInt(to) - BigInt(from)) / BigInt(step) + 1n;
  if (length > arrayItemsMax)
    throw new Error(`This sequence would have ${length} items, but the limit is ${arrayItemsMax}.`);
  return Array.from({ length: Number(length) }, (_, index) => normalizeInteger(BigInt(from) + BigInt(index * step)));
}
