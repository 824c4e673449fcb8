/**
 * Prints values as JSON without a copy of them. Each schema is compiled once.
 *
 * Invariant: the text and the errors are those of `JSON.stringify(toJsonValue(…))`. Only plain structs and the usual
 * values of their fields are printed here, and all others go that way.
 */
import type { PlainObject } from "@samsa/values";
import type { Schema, SchemaField } from "../connector/index.ts";
import { missingValueOfField } from "../connector/rows/missing-value.ts";
import { logicalTypeNames } from "../connector/values/logical-names.ts";
import { isSharedStruct } from "../connector/values/value-bytes.ts";
import { createJsonEncoder, type JsonWritingRules } from "./json-values.ts";
import { errorWithin } from "./value-mappers.ts";

/** Returns undefined for a value that JSON leaves out. */
export type JsonPrinter = (value: unknown) => string | undefined;

/** Matches what JSON escapes, and a little more. */
const escaped = /[^ !#-[\]-\ud7ff]/;

export function createJsonPrinter(schema: Schema | undefined, rules: JsonWritingRules): JsonPrinter {
  const encode = createJsonEncoder(schema, rules);
  const printAny: JsonPrinter = (value) => (value === null ? printNull(encode(null)) : JSON.stringify(encode(value)));
  if (schema === undefined || schema.name === logicalTypeNames.decimal) return printAny;
  if (schema.type === "struct") return structPrinter(schema.fields ?? [], rules, printAny);
  return /^(?:string|boolean|double|int\d+)$/.test(schema.type) ? scalarPrinter(printAny) : printAny;
}

/** Returns the JSON that a record would have for the field's missing value; undefined if the field has none. */
export function printMissingValue(field: SchemaField, decimals: JsonWritingRules["decimals"]): string | undefined {
  const value = missingValueOfField(field);
  return value === undefined ? undefined : createJsonPrinter(field, { decimals, replacesNull: false })(value);
}

const printNull = (encoded: unknown): string | undefined => (encoded === null ? "null" : JSON.stringify(encoded));

function scalarPrinter(printAny: JsonPrinter): JsonPrinter {
  // Neighbouring records have the same times, and large numbers are slow to print.
  let [lastNumber, lastText]: [number | bigint, string] = [1, "1"];
  return (value) => {
    if (typeof value === "string") return escaped.test(value) ? JSON.stringify(value) : `"${value}"`;
    if (typeof value === "boolean") return value ? "true" : "false";
    if (value === lastNumber && value !== 0) return lastText;
    if (typeof value !== "bigint" && (!Number.isFinite(value) || Object.is(value, -0))) return printAny(value);
    lastNumber = value as number | bigint;
    lastText = `${lastNumber}`;
    return lastText;
  };
}

function structPrinter(fields: readonly SchemaField[], rules: JsonWritingRules, printAny: JsonPrinter): JsonPrinter {
  // An object has each name once, and names such as `2024` first.
  const order = Object.keys(Object.fromEntries(fields.map(({ field }) => [field, true])));
  if (fields.some(({ field }, index) => field !== order[index] || field in {})) return printAny;
  const steps = fields.map((each) => {
    const label = JSON.stringify(each.field);
    const [first, next] = [flatten(`{${label}:`), flatten(`,${label}:`)];
    return { name: each.field, first, next, print: createJsonPrinter(each, rules) };
  });
  let shared: { readonly value: object; readonly text: string } | undefined;
  return (value) => {
    if (shared !== undefined && value === shared.value) return shared.text;
    if (typeof value !== "object" || value === null || Object.getPrototypeOf(value) !== Object.prototype)
      return printAny(value);
    let text = "";
    for (const { name, first, next, print } of steps) {
      try {
        const member = print((value as PlainObject)[name]);
        if (member !== undefined) text = (text === "" ? first : text + next) + member;
      } catch (error) {
        throw errorWithin(error, name);
      }
    }
    text = text === "" ? "{}" : `${text}}`;
    if (isSharedStruct(value)) shared = { value, text: flatten(text) };
    return text;
  };
}

/** V8 keeps a concatenated string as a tree, and would walk it for each record. */
const flatten = (json: string): string => Buffer.from(json).toString();
