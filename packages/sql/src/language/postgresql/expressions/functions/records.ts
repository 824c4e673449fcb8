/**
 * `jsonb_to_recordset` and its like, which turn JSON objects into rows. The parser passes the declared columns as
 * further arguments: `jsonb_to_recordset(j) AS t (id int)` becomes `jsonb_to_recordset(j, 'id', NULL::int)`. `SETOF
 * name` returns the rows as an array, which the query then expands.
 */

import { conditionError } from "../../../../common/parser/sql-state.ts";
import type { ValueConversion } from "../../../../common/values/casts.ts";
import { splitJsonArray, splitJsonObject } from "../../../../common/values/json-parts.ts";
import { isJsonType } from "../../../../common/values/postgresql-types.ts";
import type { SqlType } from "../../../../common/values/sql-type.ts";
import type { Row, SqlValue } from "../../../../common/values/sql-value.ts";
import type { Argument, Overload } from "../../../expressions/calls/overload.ts";
import type { CompiledExpression } from "../../../expressions/compiled.ts";
import { findStandardCast } from "../casts.ts";
import { cast, convertAssigned } from "../conversions.ts";
import { constantOf, strict } from "../evaluation.ts";
import { prepared, unlessUserDefined } from "../overloads.ts";
import { types } from "../types.ts";
import { requireJsonArray, unquotedJson } from "./json.ts";

function readerOf(type: SqlType): (json: string) => SqlValue {
  if (isJsonType(type)) {
    const convert = findStandardCast(types.text, type) as ValueConversion;
    return (json) => (json === "null" ? null : convert(json));
  }
  const readItem = type.kind === "ARRAY" ? readerOf(type.items) : undefined;
  const text: CompiledExpression = { type: types.text, evaluate: ([json]) => unquotedJson(json as string) };
  const { evaluate } = type.kind === "VARCHAR" ? convertAssigned(text, type) : cast(text, type);
  return (json) => (readItem && splitJsonArray(json)?.map(readItem)) ?? evaluate([json]);
}

function toRecords(name: "json" | "jsonb", suffix: "record" | "recordset"): Overload {
  return prepared(`SETOF ${name}_to_${suffix}`, "any any*", (value, ...columns) => {
    if (columns.length === 0 || columns.length % 2 === 1)
      throw conditionError(
        "syntax_error",
        `${name}_to_${suffix} needs its columns in FROM, as in AS item (id int, name text).`,
      );
    const fields = columns.flatMap((each, at) =>
      at % 2 === 0 ? { name: String(constantOf(each)), type: (columns[at + 1] as Argument).type } : [],
    );
    const readers = fields.map(({ name: key, type }) => ({ key, read: readerOf(type) }));
    const recordOf = (json: string): Row => {
      const members = splitJsonObject(json);
      if (members === undefined)
        throw conditionError("invalid_parameter_value", "The JSON of a record is not an object.");
      return readers.map(({ key, read }) => read(members.get(key) ?? "null"));
    };
    const type: SqlType = { kind: "ARRAY", items: { kind: "STRUCT", fields } };
    return strict(type, [cast(value, types[name])], (json: string) =>
      (suffix === "record" ? [json] : requireJsonArray(json)).map(recordOf),
    );
  });
}

export const recordFunctions: readonly Overload[] = unlessUserDefined(
  (["json", "jsonb"] as const).flatMap((name) => [toRecords(name, "record"), toRecords(name, "recordset")]),
);
