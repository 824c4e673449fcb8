/**
 * PostgreSQL's operators and functions of JSON, whose values are texts. They also take a plain text, and the STRUCT,
 * MAP or ARRAY that a source has made of JSON. `splitJsonObject` and `splitJsonArray` return the texts of the parts, or
 * undefined for another kind of value.
 *
 * `simple(names, parameters, result, code)` defines a function of values that is NULL if an argument is. `prepared`
 * defines one that gets its compiled arguments once, and builds a `strict` (NULL for NULL) or `lenient` expression.
 */

import { conditionError, type SqlCondition } from "../../../../common/parser/sql-state.ts";
import { splitJsonArray, splitJsonObject } from "../../../../common/values/json-parts.ts";
import { jsonbObjectText, jsonbOf, jsonDepthMax, objectText } from "../../../../common/values/jsonb.ts";
import { checkValueSize } from "../../../../common/values/limits.ts";
import { findEqualMapKey } from "../../../../common/values/maps.ts";
import type { Row, SqlValue } from "../../../../common/values/sql-value.ts";
import type { Argument, Overload } from "../../../expressions/calls/overload.ts";
import { type CompiledExpression, compiledLiteral } from "../../../expressions/compiled.ts";
import { cast } from "../conversions.ts";
import { constantOf, lenient, strict } from "../evaluation.ts";
import { onlyPostgresql, prepared, simple, unlessUserDefined } from "../overloads.ts";
import { jsonOf, textOf } from "../texts.ts";
import { typeName, types } from "../types.ts";

/** The names of fields are mostly in upper case, so any case matches unless a field has exactly that name. */
export function fieldOf(struct: CompiledExpression, name: string): CompiledExpression {
  if (struct.type?.kind !== "STRUCT")
    throw conditionError(
      "wrong_object_type",
      `Only a STRUCT has fields, but this is ${typeName(struct.type)}. For a key, use ->'name' or ->(column).`,
    );
  const { fields } = struct.type;
  const field =
    fields.find((each) => each.name === name) ?? fields.find((each) => each.name.toUpperCase() === name.toUpperCase());
  if (field === undefined)
    throw conditionError(
      "undefined_column",
      `Field ${name} does not exist. Expected one of ${fields.map((each) => each.name).join(", ")}.`,
    );
  const index = fields.indexOf(field);
  return strict(field.type, [struct], (values: Row) => values[index] ?? null);
}

/** Indexes start at 0. In a path, a text can be an index too. */
function member(value: CompiledExpression, key: CompiledExpression, isPath = false): CompiledExpression {
  const { type } = value;
  if (type?.kind === "STRUCT") {
    if (!key.isLiteral)
      throw conditionError("feature_not_supported", "The name of a STRUCT's field must be a constant.");
    return fieldOf(value, String(constantOf(key)));
  }
  if (type?.kind === "MAP")
    return strict(
      type.values,
      [value, cast(key, type.keys)],
      (map: ReadonlyMap<SqlValue, SqlValue>, name: SqlValue) => map.get(findEqualMapKey(map, name)) ?? null,
    );
  if (type?.kind === "ARRAY")
    return strict(
      type.items,
      [value, cast(key, types.integer)],
      (items: Row, index: number) => items.at(index) ?? null,
    );
  if (type?.kind !== "VARCHAR")
    throw conditionError(
      "undefined_function",
      `Expected JSON, a STRUCT, a MAP or an ARRAY, but this is ${typeName(type)}.`,
    );
  const result = typeName(type) === "json" ? type : types.json;
  return strict(result, [cast(value, result), key], (json: string, name: string | number) =>
    jsonMember(json, name, isPath),
  );
}

function jsonMember(json: string, name: string | number, isPath: boolean): string | null {
  const isIndex = typeof name === "number" || (isPath && json.startsWith("[") && /^-?\d+$/.test(name));
  return (isIndex ? splitJsonArray(json)?.at(Number(name)) : splitJsonObject(json)?.get(name)) ?? null;
}

function unquoted(value: CompiledExpression): CompiledExpression {
  if (typeName(value.type) === "text") return value;
  return strict(types.text, [typeName(value.type) === "json" ? value : cast(value, types.json)], unquotedJson);
}

export function unquotedJson(json: string): string | null {
  return json === "null" || json.startsWith('"') ? JSON.parse(json) : json;
}

function follow(value: CompiledExpression, ...keys: CompiledExpression[]): CompiledExpression {
  return keys.reduce(
    (inner, key) => member(inner, key, true),
    typeName(value.type) === "text" ? cast(value, types.json) : value,
  );
}

function followPath(value: Argument, path: Argument): CompiledExpression {
  const texts = cast(path, types["text[]"]);
  const keys = constantOf(texts);
  if (!Array.isArray(keys) && value.type.kind === "VARCHAR") {
    const json = follow(value);
    return strict(json.type ?? types.json, [json, texts], (text: string, all: readonly (string | null)[]) =>
      all.reduce((inner, key) => (inner === null || key === null ? null : jsonMember(inner, key, true)), text),
    );
  }
  if (!Array.isArray(keys) || keys.length > jsonDepthMax)
    throw conditionError(
      "feature_not_supported",
      `The path must be a constant such as '{a,0}', with at most ${jsonDepthMax} keys.`,
    );
  return follow(value, ...keys.map((key) => compiledLiteral(types.text, key)));
}

function contains(json: string, part: string): boolean {
  const [fields, items] = [splitJsonObject(json), splitJsonArray(json)];
  const wantedFields = splitJsonObject(part);
  if (fields && wantedFields) return [...wantedFields].every(([key, item]) => contains(fields.get(key) ?? "", item));
  if (items !== undefined)
    return splitJsonArray(part)?.every((wanted) => items.some((item) => contains(item, wanted))) ?? false;
  return withoutZeros(json) === withoutZeros(part);
}

const withoutZeros = (json: string): string => (/^-?\d+\.\d{1,2000}$/.test(json) ? json.replace(/\.?0+$/, "") : json);

function containment(whole: Argument, part: Argument): CompiledExpression {
  return strict(types.boolean, [cast(whole, types.jsonb), cast(part, types.jsonb)], (json: string, wanted: string) =>
    contains(json, json.startsWith("[") && !/^[[{]/.test(wanted) ? `[${wanted}]` : wanted),
  );
}

function builders(name: "json" | "jsonb"): Overload[] {
  const finish = (json: string): string => (name === "jsonb" ? jsonbOf(json) : json);
  const jsonsOf = (values: readonly Argument[], row: Row): string[] =>
    values.map(({ type }, index) => jsonOf(row[index] ?? null, type));
  return [
    prepared(`to_${name}`, "any", (value) =>
      strict(types[name], [value], (each: SqlValue) => finish(jsonOf(each, value.type))),
    ),
    prepared(`${name}_build_array`, "any*", (...values) =>
      lenient(types[name], values, (row) => finish(`[${jsonsOf(values, row).join(", ")}]`)),
    ),
    prepared(`${name}_build_object`, "any*", (...values) => {
      if (values.length % 2 === 1) throw conditionError("invalid_parameter_value", "Each key needs a value.");
      const keys = values.filter((_, index) => index % 2 === 0);
      return lenient(types[name], values, (row) => {
        const jsons = jsonsOf(values, row);
        const entries = keys.map(
          ({ type }, index) =>
            [textOf(row[2 * index] ?? fail("A key cannot be NULL."), type), jsons[2 * index + 1] ?? ""] as const,
        );
        return name === "jsonb" ? jsonbOf(jsonbObjectText(entries)) : objectText(entries, " : ", ", ");
      });
    }),
  ];
}

/** Two objects are merged. Anything else becomes an array. */
function concatenation(...values: Argument[]): CompiledExpression {
  if (!values.every(({ type, isLiteral }) => isLiteral || type.variant === "jsonb"))
    fail("|| needs jsonb on both sides. For the text of JSON, use ->> or ::text.", "undefined_function");
  return strict(
    types.jsonb,
    values.map((value) => cast(value, types.jsonb)),
    (one: string, other: string) => {
      const [first, second] = [splitJsonObject(one), splitJsonObject(other)];
      if (first && second) return jsonbOf(objectText([...new Map([...first, ...second])]));
      return `[${[one, other].flatMap((json) => splitJsonArray(json) ?? json).join(", ")}]`;
    },
  );
}

/** An array loses the texts among its items that equal a key. */
function withoutKeys(json: string, keys: Row): string {
  const fields = splitJsonObject(json);
  if (fields !== undefined)
    return objectText(
      [...fields].filter(([key]) => !keys.includes(key)),
      ": ",
      ", ",
    );
  const items = splitJsonArray(json) ?? fail("Keys can only be removed from an object or an array.");
  return `[${items.filter((item) => !item.startsWith('"') || !keys.includes(unquotedJson(item))).join(", ")}]`;
}

export function requireJsonArray(json: string): readonly string[] {
  return splitJsonArray(json) ?? fail("The JSON is not an array.");
}

function hasKey(json: string, key: string): boolean {
  return splitJsonObject(json)?.has(key) ?? (splitJsonArray(json) ?? [json]).includes(JSON.stringify(key));
}

/** Arrays keep their nulls. */
function withoutNulls(json: string, depth = 0): string {
  if (depth > jsonDepthMax) fail(`The JSON has more than ${jsonDepthMax} levels.`, "program_limit_exceeded");
  const [fields, items] = [splitJsonObject(json), splitJsonArray(json)];
  if (items !== undefined) return `[${items.map((item) => withoutNulls(item, depth + 1)).join()}]`;
  if (fields === undefined) return json;
  return objectText(
    [...fields].filter(([, item]) => item !== "null").map(([key, item]) => [key, withoutNulls(item, depth + 1)]),
  );
}

/** Only the last key of the path is created. An index beyond an array adds the value at that end. */
function withValueAt(json: string, [first, ...rest]: Row, value: string, creates: boolean): string {
  if (first === undefined) return json;
  const key = String(first ?? fail("A key cannot be NULL.", "null_value_not_allowed"));
  const [fields, items] = [splitJsonObject(json), splitJsonArray(json)];
  if (items !== undefined && !/^[-+]?\d+$/.test(key))
    fail(`'${key}' is not an index of an array.`, "invalid_text_representation");
  const index = Number(key);
  const old = fields?.get(key) ?? items?.at(index);
  if (old === undefined && (!creates || rest.length > 0)) return json;
  const item = old === undefined || rest.length === 0 ? value : withValueAt(old, rest, value, creates);
  if (fields !== undefined) return objectText([...new Map(fields).set(key, item)]);
  return items === undefined ? json : `[${items.toSpliced(index, old === undefined ? 0 : 1, item).join()}]`;
}

function prettyJson(json: string, indent = ""): string {
  const inner = `${indent}    `;
  const fields = splitJsonObject(json);
  const lines = fields
    ? Array.from(fields, ([key, item]) => `${JSON.stringify(key)}: ${prettyJson(item, inner)}`)
    : splitJsonArray(json)?.map((item) => prettyJson(item, inner));
  if (lines === undefined) return json;
  return checkValueSize(`${json[0]}${lines.map((line) => `\n${inner}${line}`).join()}\n${indent}${json.at(-1)}`);
}

function toJson(value: Argument): CompiledExpression {
  return strict(types.json, [value], (each: SqlValue) => jsonOf(each, value.type));
}

function fail(reason: string, condition: SqlCondition = "invalid_parameter_value"): never {
  throw conditionError(condition, reason);
}

const kindsByStart: Readonly<Record<string, string>> = {
  "{": "object",
  "[": "array",
  '"': "string",
  t: "boolean",
  f: "boolean",
  n: "null",
};

export const jsonFunctions: readonly Overload[] = [
  ...["text", "integer"].flatMap((key) => [
    prepared("->", `any ${key}`, (value, name) => member(value, name)),
    prepared("->>", `any ${key}`, (value, name) => unquoted(member(value, name))),
    prepared("[]", `json ${key}`, follow),
  ]),
  ...["map any", "struct text"].map((parameters) => prepared("[]", parameters, (value, name) => member(value, name))),
  prepared("#>", "any array", followPath),
  prepared("#>>", "any array", (value, path) => unquoted(followPath(value, path))),
  prepared("json_extract_path,jsonb_extract_path", "any text text*", follow),
  prepared("json_extract_path_text,jsonb_extract_path_text", "any text text*", (value, ...keys) =>
    unquoted(follow(value, ...keys)),
  ),
  prepared("@>", "json json", containment),
  prepared("<@", "json json", (part, whole) => containment(whole, part)),
  simple("?", "json text", "boolean", hasKey),
  simple("?", "map text", "boolean", (map: ReadonlyMap<SqlValue, SqlValue>, key: string) => map.has(key)),
  ...onlyPostgresql([
    simple("?|", "json array", "boolean", (json: string, keys: Row) =>
      keys.some((key) => key !== null && hasKey(json, String(key))),
    ),
    simple("?&", "json array", "boolean", (json: string, keys: Row) =>
      keys.every((key) => key === null || hasKey(json, String(key))),
    ),
    simple("json_strip_nulls", "json", "json", (json: string) => withoutNulls(json)),
    simple("jsonb_strip_nulls", "json", "jsonb", (json: string) => jsonbOf(withoutNulls(json))),
    simple(
      "jsonb_set",
      "json array json boolean?",
      "jsonb",
      (json: string, path: Row, value: string, creates: boolean = true) =>
        /^[[{]/.test(json)
          ? jsonbOf(withValueAt(jsonbOf(json), path, value, creates))
          : fail("A path can only be set in an object or an array."),
    ),
    prepared("||", "json json", concatenation),
    simple("-", "jsonb text", "jsonb", (json: string, key: string) => withoutKeys(json, [key])),
    simple("-", "jsonb array", "jsonb", withoutKeys),
  ]),
  prepared("||", "json json", () =>
    fail("|| is not supported for JSON. For its text, use ->> or ::text.", "feature_not_supported"),
  ),
  simple("json_typeof,jsonb_typeof", "json", "text", (json: string) => kindsByStart[json.charAt(0)] ?? "number"),
  simple("json_array_length,jsonb_array_length", "json", "integer", (json: string) => requireJsonArray(json).length),
  simple("json_array_length,jsonb_array_length", "array", "integer", (items: Row) => items.length),
  ...onlyPostgresql([prepared("row_to_json", "struct", toJson), prepared("array_to_json", "array", toJson)]),
  ...unlessUserDefined([simple("jsonb_pretty", "json", "text", (json: string) => prettyJson(jsonbOf(json)))]),
  ...builders("json"),
  ...builders("jsonb"),
];
