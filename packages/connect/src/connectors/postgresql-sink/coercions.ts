/**
 * Finds values that PostgreSQL may read as other values.
 *
 * Invariant: a value is only trusted in a form that is listed for its column's type, or if the source's column has the same
 * type. Any other one is read back, and is reported unless it has the same text then. `rounding.ts` checks the listed forms.
 */

import { createProblem, type Problem } from "@samsa/health/problems";
import { isPlainObject, printUnquotedJson } from "@samsa/values";
import type { TypedColumnValue } from "../../connector/rows/row-change.ts";
import type { TargetColumn } from "./target-columns.ts";
import { significantDigitsOf } from "./widening.ts";

export const replacedValuesProblem = (table: string, name: string, column: TargetColumn): Problem =>
  createProblem(
    "values-changed",
    table,
    `The column ${name} of ${table} has the type ${column.typeText}, so it returns some values in another form, which may mean something else, such as y as true or today as a date. To keep them as they are, give it the type ${column.name.includes("json") ? "text" : "text or jsonb"}, and reset the offsets.`,
  );

export const unitlessIntervalsProblem = (table: string, name: string): Problem =>
  createProblem(
    "risky-setting",
    table,
    `The column ${name} of ${table} reads numbers without a unit as seconds. If they are the microseconds of a database source, set interval.handling.mode=string there.`,
  );

/** `written`: the result of `toPostgresValue`. */
export const isUnitlessInterval = (written: unknown, { typeText }: TargetColumn): boolean =>
  // The last field of a type such as `interval day` is the unit.
  /^interval(?:\(\d\))?(?:\[\])?$/.test(typeText) &&
  [written].flat(Infinity).some((each) => /^-?\d+$/.test(String(each)));

export const base64TextsProblem = (table: string, name: string): Problem =>
  createProblem(
    "values-changed",
    table,
    `The column ${name} of ${table} gets base64 instead of the text of its values. Set binary.handling.mode=hex in the source.`,
  );

/** With `binary.handling.mode=bytes`, a source writes the text of a type that it does not know as bytes. */
export const isBase64OfText = ({ value, type, sourceType = "bytea" }: TypedColumnValue): boolean =>
  typeof value === "string" && type?.kind === "bytes" && !type.encoding && !/^(?:bytea|bit)\b/.test(sourceType);

export const untypedBytesProblem = (table: string, name: string): Problem =>
  createProblem(
    "risky-setting",
    table,
    `The column ${name} of ${table} gets bytes that may be base64, which is not decoded without their type. Set types.header=true in the source.`,
  );

/** `source.columns` lacks the encoding of bytes. The source's default is hexadecimal, in lower case. */
export function isUntypedBase64({ value, type, sourceType }: TypedColumnValue): boolean {
  if (!sourceType?.startsWith("bytea") || isBytes(type)) return false;
  return [value]
    .flat(Infinity)
    .some((text) => typeof text === "string" && !text.startsWith("\\x") && /[^\da-f]/.test(text));
}

const isBytes = (type: TypedColumnValue["type"]): boolean =>
  type?.kind === "list" ? isBytes(type.items) : type?.kind === "bytes";

const day = String.raw`\d{4,}-\d\d-\d\d`;
const time = String.raw`\d\d:\d\d(?::[0-5]\d(?:\.\d+)?)?`;
const zone = String.raw`(?:Z| UTC|[+-]\d\d(?::?\d\d){0,2})?`;
const unit = String.raw`[+-]?\d+ (?:year|mon|month|week|day|hour|minute|second|millisecond|microsecond)s? ?`;

/** An exponent has a sign or follows a fraction, unlike in the code 12E4. */
const number = /^(?:-?(?:0|[1-9]\d*)(?:\.\d+(?:e[+-]?\d+)?|e[+-]\d+)?|NaN|-?Infinity)$/i;
const timestamp = new RegExp(`^(?:${day}(?:[T ](?!24)${time})?${zone}(?: BC)?|-?infinity)$`, "i");
const timeOfDay = new RegExp(`^${time}${zone}$`);
const interval = new RegExp(
  String.raw`^(?:P(?:-?\d+[YMWD])*(?:T(?:-?\d+[HM])*(?:-?\d+(?:\.\d+)?S)?)?|(?:${unit})*(?:[+-]?\d*${time})?)$`,
);

const listedForms: ReadonlyMap<string, RegExp> = new Map(
  Object.entries({
    int2: number,
    int4: number,
    int8: number,
    float4: number,
    float8: number,
    numeric: number,
    money: number,
    date: timestamp,
    timestamp,
    timestamptz: timestamp,
    time: timeOfDay,
    timetz: timeOfDay,
    interval,
    bool: /^(?:t|f|true|false|0|1)$/i,
    uuid: /^[\da-f-]+$/i,
  }),
);

/**
 * `written`: the result of `toPostgresValue`. Adds the values that must be read back to `unlisted`, those of an array
 * one by one. Returns true if the value is known to be replaced.
 */
export function isValueReplaced(
  given: TypedColumnValue,
  written: unknown,
  column: TargetColumn,
  unlisted: { readonly items: unknown[]; readonly wholes: unknown[] },
  depth = 0,
): boolean {
  const { value, type, schema, sourceType } = given;
  const { arrayDepth = 0 } = column;
  // A list does not show whether a further dimension belongs to the outer or the inner array.
  if (depth === 0 && arrayDepth > 1 && [written].flat(arrayDepth).some(Array.isArray)) return true;
  // The source's type does not say how bytes are encoded.
  if (written === null || (sourceType === column.typeText && !column.name.endsWith("bytea"))) return false;
  const isItem = depth >= Math.max(arrayDepth, 1);
  if (column.name.startsWith("_") && Array.isArray(written) && Array.isArray(value)) {
    // PostgreSQL has no empty inner arrays.
    if (isItem && written.length === 0) return true;
    const inner = { ...given, schema: schema?.items ?? schema, type: type?.kind === "list" ? type.items : type };
    return written.some((item, at) =>
      isValueReplaced({ ...inner, value: value[at] }, item, column, unlisted, depth + 1),
    );
  }
  const verdict = verdictOf(given, written, isItem ? column.name.slice(1) : column.name);
  if (verdict === "unlisted") (isItem ? unlisted.items : unlisted.wholes).push(written);
  return verdict === "replaced";
}

function verdictOf(given: TypedColumnValue, written: unknown, name: string): "kept" | "replaced" | "unlisted" {
  const { value, schema, type, sourceType, isFromDebezium } = given;
  // Other columns read the bytes of a bit string as characters, so 49 becomes 1.
  if (schema?.name === "io.debezium.data.Bits" && Buffer.isBuffer(value) && !/^(?:bit|varbit|bytea|jsonb?)$/.test(name))
    return "replaced";
  if (name === "text" || name === "citext") return "kept";
  const text = printUnquotedJson(written);
  const isText = sourceType ? /^(?:text|character varying|varchar)/.test(sourceType) : type?.kind === "string";
  const isBinary = Buffer.isBuffer(value) || type?.kind === "bytes" || sourceType?.startsWith("bytea") === true;
  switch (name) {
    case "varchar":
      // Spaces beyond the limit are cut.
      return text.endsWith(" ") ? "unlisted" : "kept";
    case "bpchar":
      // Trailing spaces mean nothing in this type. Without the source's type, a text may come from a character(n).
      if (isText && sourceType !== undefined) return text.endsWith(" ") ? "replaced" : "unlisted";
      return sourceType === undefined && text.endsWith(" ") ? "unlisted" : "kept";
    case "json":
    case "jsonb": {
      if (written !== value) return "kept";
      const isUntyped = !isFromDebezium && schema?.name === undefined && (type === undefined || type.kind === "union");
      if ((sourceType ? isText : isUntyped) && !/^\s*[[{]/.test(text)) return "replaced";
      return name === "jsonb" && hasDuplicateKeys(text) ? "replaced" : "kept";
    }
    case "bytea":
      // Without its type, a text can be hexadecimal, base64, or escaped.
      return text.startsWith("\\x") && (isBinary || value === "" || written === value) ? "kept" : "replaced";
    case "bit":
    case "varbit": {
      const isBits =
        schema?.name === "io.debezium.data.Bits" || sourceType?.startsWith("bit") || (isFromDebezium && !isText);
      if (written === value) return "unlisted";
      // After `unwrap` they are plain bytes, whose leading zeros only a fixed length restores.
      if (name === "bit" && isBinary && String(value) !== "") return "kept";
      return isBits || typeof value === "boolean" ? "kept" : "replaced";
    }
    case "point":
      if (!isPlainObject(value)) return "unlisted";
      return value.srid || ![value.x, value.y].every(isDouble) ? "replaced" : "kept";
    case "hstore":
      if (written === value) return "unlisted";
      return typeof value === "string" && hasDuplicateKeys(value) ? "replaced" : "kept";
  }
  // A column respells a text such as 1.1 as 1.10.
  const isSpelled = isBinary || (isText && written === value);
  if (isSpelled && listedForms.get(name) === number && /\d/.test(text)) return "unlisted";
  return listedForms.get(name)?.test(text) ? "kept" : "unlisted";
}

function isDouble(value: unknown): boolean {
  const text = printUnquotedJson(value);
  return significantDigitsOf(text).digits === significantDigitsOf(String(Number(text))).digits;
}

/** `jsonb` keeps only the last value of a key. Each key is followed by a colon outside of strings. */
function hasDuplicateKeys(json: string): boolean {
  const countKeys = (text: string): number => text.replaceAll(/\\./g, "").replaceAll(/"[^"]*"|[^":]+/g, "").length;
  return countKeys(json) !== countKeys(JSON.stringify(JSON.parse(json)));
}
