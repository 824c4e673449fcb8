/**
 * PostgreSQL's functions that return rows, such as `unnest`. `SETOF name` returns the rows as an array, which the query
 * then expands. `prepared(names, parameters, compile)` defines a function that gets its compiled arguments once. A
 * `strict` expression is NULL if an argument is, and a `lenient` one gets the NULLs.
 */

import { conditionError } from "../../../../common/parser/sql-state.ts";
import type { Interval } from "../../../../common/values/intervals.ts";
import { splitJsonObject } from "../../../../common/values/json-parts.ts";
import { compareTimes, type Time } from "../../../../common/values/microseconds.ts";
import type { SqlType } from "../../../../common/values/sql-type.ts";
import type { SqlValue } from "../../../../common/values/sql-value.ts";
import type { Argument, Overload } from "../../../expressions/calls/overload.ts";
import type { CompiledExpression } from "../../../expressions/compiled.ts";
import { cast } from "../conversions.ts";
import { lenient, strict } from "../evaluation.ts";
import { shiftTimestamp } from "../intervals.ts";
import { onlyPostgresql, prepared } from "../overloads.ts";
import { types } from "../types.ts";
import { requireJsonArray, unquotedJson } from "./json.ts";

const seriesLengthMax = 100_000;

function series<Value extends Time>(first: Value, last: Value, next: (value: Value) => Value): Value[] {
  if (![first, last].every((end) => Math.abs(Number(end)) <= Number.MAX_SAFE_INTEGER))
    throw conditionError("numeric_value_out_of_range", "The series is out of range.");
  const sign = Math.sign(compareTimes(next(first), first));
  if (sign === 0) throw conditionError("invalid_parameter_value", "The step of a series cannot be zero.");
  const values: Value[] = [];
  for (let value = first; sign * compareTimes(last, value) >= 0; value = next(value))
    if (values.push(value) > seriesLengthMax)
      throw conditionError("program_limit_exceeded", `A series can have at most ${seriesLengthMax} rows.`);
  return values;
}

function jsonElements(name: "json" | "jsonb"): Overload[] {
  const elements = (value: Argument): CompiledExpression =>
    strict({ kind: "ARRAY", items: types[name] }, [cast(value, types[name])], requireJsonArray);
  return [
    // The items of a declared ARRAY keep their type, whose fields match in any case.
    prepared(`SETOF ${name}_array_elements`, "any", (value) => (value.type.kind === "ARRAY" ? value : elements(value))),
    prepared(`SETOF ${name}_array_elements_text`, "any", (value) =>
      strict(types["text[]"], [elements(value)], (items: readonly string[]) => items.map(unquotedJson)),
    ),
  ];
}

function jsonEntries(name: "json" | "jsonb"): Overload[] {
  const overload = (suffix: string, items: SqlType, itemOf: (entry: [string, string]) => SqlValue): Overload =>
    prepared(`SETOF ${name}_${suffix}`, "any", (value) =>
      strict({ kind: "ARRAY", items }, [cast(value, types[name])], (json: string) => {
        const fields = splitJsonObject(json);
        if (fields === undefined) throw conditionError("invalid_parameter_value", "The JSON is not an object.");
        return [...fields].map(itemOf);
      }),
    );
  const entryType = (type: SqlType): SqlType => ({
    kind: "STRUCT",
    fields: [
      { name: "key", type: types.text },
      { name: "value", type },
    ],
  });
  return onlyPostgresql([
    overload("object_keys", types.text, ([key]) => key),
    overload("each", entryType(types[name]), (entry) => entry),
    overload("each_text", entryType(types.text), ([key, json]) => [key, unquotedJson(json)]),
  ]);
}

/** Each item is a struct with those of the arrays. The shorter arrays are padded with NULL. */
function zippedArrays(...arrays: Argument[]): CompiledExpression {
  const fields = arrays.map((array) => ({ name: "unnest", type: itemTypeOf(array) }));
  return lenient({ kind: "ARRAY", items: { kind: "STRUCT", fields } }, arrays, (values) => {
    const lists = values.map((value) => (value ?? []) as readonly SqlValue[]);
    const length = Math.max(...lists.map((list) => list.length));
    return Array.from({ length }, (_, index) => lists.map((list) => list[index] ?? null));
  });
}

function itemTypeOf({ type }: Argument): SqlType {
  if (type.kind === "ARRAY") return type.items;
  throw conditionError(
    "undefined_function",
    `UNNEST takes an ARRAY, not ${type.kind}. For JSON, use jsonb_array_elements.`,
  );
}

export const setFunctions: readonly Overload[] = [
  prepared("SETOF unnest", "any", (value) => {
    itemTypeOf(value);
    return value;
  }),
  ...onlyPostgresql([prepared("SETOF unnest", "any any any*", zippedArrays)]),
  ...jsonElements("json"),
  ...jsonElements("jsonb"),
  ...jsonEntries("json"),
  ...jsonEntries("jsonb"),
  ...(["bigint", "integer"] as const).map((type) =>
    prepared("SETOF generate_series", `${type} ${type} integer?`, (...values) =>
      strict({ kind: "ARRAY", items: types[type] }, values, (first: number, last: number, step: number = 1) =>
        series<number>(first, last, (value) => value + step),
      ),
    ),
  ),
  prepared("SETOF generate_series", "timestamp timestamp interval", (start, ...others) =>
    strict({ kind: "ARRAY", items: start.type }, [start, ...others], (first: Time, last: Time, step: Interval) =>
      series(first, last, (value) => shiftTimestamp(value, step, 1, start.type.zone)),
    ),
  ),
];
