/**
 * Values in JSON as Connect's JsonConverter writes them: bytes and decimals in Base64, 64-bit integers digit for digit.
 * Each schema is compiled once.
 */
import type { Schema } from "../connector/index.ts";
import { bytesToDecimal, decimalName, decimalToBytes, scaleOf } from "./decimals.ts";

type Change = (value: unknown) => unknown;
export type DecimalFormat = "BASE64" | "NUMERIC";

const rawJson = (text: string): unknown => (JSON as unknown as { rawJSON(text: string): unknown }).rawJSON(text);
const depthMax = 100;

/** By the rules in effect. */
const encoders = new Map<string, WeakMap<Schema, Change>>();
const decoders = new Map<boolean, WeakMap<Schema, Change>>();
const schemaTexts = new WeakMap<Schema, string>();

interface WritingRules {
  readonly decimals: DecimalFormat;
  readonly replacesNull: boolean;
}

/**
 * Returns what JSON.stringify takes. `replacesNull`: a field that is null gets its default, as those that are missing.
 */
export function toJsonValue(
  schema: Schema | undefined,
  value: unknown,
  decimals: DecimalFormat,
  replacesNull = false,
): unknown {
  if (schema === undefined) return withoutSchema(value);
  const compile = () => encoderOf(schema, { decimals, replacesNull });
  return compiled(encoders, `${decimals} ${replacesNull}`, schema, compile)(value);
}

export function fromJsonValue(schema: Schema, value: unknown, replacesNull = false): unknown {
  return compiled(decoders, replacesNull, schema, () => decoderOf(schema, replacesNull, 0))(value);
}

function compiled<Rules>(
  changes: Map<Rules, WeakMap<Schema, Change>>,
  rules: Rules,
  schema: Schema,
  compile: () => Change,
): Change {
  const ofRules = changes.get(rules) ?? new WeakMap<Schema, Change>();
  changes.set(rules, ofRules);
  const change = ofRules.get(schema) ?? compile();
  ofRules.set(schema, change);
  return change;
}

/** The names are in the order in which Connect writes them. */
export function schemaText(schema: Schema): string {
  const known = schemaTexts.get(schema);
  if (known !== undefined) return known;
  const text = JSON.stringify(schemaJson(schema));
  schemaTexts.set(schema, text);
  return text;
}

function schemaJson(schema: Schema, field?: string): Record<string, unknown> {
  const {
    type,
    fields,
    items,
    keys,
    values,
    optional = false,
    name,
    version,
    doc,
    parameters,
    default: usual,
  } = schema;
  return {
    type,
    ...(fields && { fields: fields.map((each) => schemaJson(each, each.field)) }),
    ...(items && { items: schemaJson(items) }),
    ...(keys && { keys: schemaJson(keys) }),
    ...(values && { values: schemaJson(values) }),
    optional,
    name,
    version,
    doc,
    parameters,
    default: usual === undefined ? undefined : toJsonValue(schema, usual, "BASE64"),
    field,
  };
}

function withoutSchema(value: unknown, depth = 0): unknown {
  if (typeof value === "bigint") return rawJson(String(value));
  if (typeof value !== "object" || value === null) return value;
  if (depth > depthMax) throw new Error(`The value has more than ${depthMax} levels.`);
  if (Buffer.isBuffer(value)) return value.toString("base64");
  if (Array.isArray(value)) return value.map((item) => withoutSchema(item, depth + 1));
  const isPlain = Object.getPrototypeOf(value) !== null;
  if (!isPlain) return value;
  return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, withoutSchema(each, depth + 1)]));
}

function encoderOf(schema: Schema, rules: WritingRules): Change {
  const change = presentEncoderOf(schema, rules);
  const usual = schema.default;
  return (value) => {
    if (value !== null && value !== undefined) return change(value);
    const isReplaced = value === undefined || rules.replacesNull || schema.optional !== true;
    if (usual !== undefined && usual !== null && isReplaced) return change(usual);
    if (schema.optional === true) return null;
    throw new Error(`A value is missing that ${schema.name ?? schema.type} requires.`);
  };
}

function presentEncoderOf(schema: Schema, rules: WritingRules): Change {
  if (schema.name === decimalName) {
    const scale = scaleOf(schema);
    if (rules.decimals === "NUMERIC") return decimalNumber;
    return (value) => decimalToBytes(value, scale).toString("base64");
  }
  switch (schema.type) {
    case "bytes":
      return (value) => (Buffer.isBuffer(value) ? value : Buffer.from(value as Uint8Array)).toString("base64");
    case "int64":
      return (value) => (typeof value === "bigint" ? rawJson(String(value)) : value);
    case "float":
    case "double":
      // JSON has no NaN and Infinity. Kafka Connect writes them as strings, too.
      return (value) => (typeof value === "number" && !Number.isFinite(value) ? String(value) : value);
    case "array": {
      const item = schema.items && encoderOf(schema.items, rules);
      return (value) => (item === undefined ? value : listIn(value).map(item));
    }
    case "map": {
      const change = schema.values ? encoderOf(schema.values, rules) : withoutSchema;
      if (schema.keys === undefined || schema.keys.type === "string")
        return (value) =>
          Object.fromEntries(Object.entries(value as object).map(([name, each]) => [name, change(each)]));
      const key = schema.keys.type === "boolean" ? (name: string) => name === "true" : Number;
      return (value) => Object.entries(value as object).map(([name, each]) => [key(name), change(each)]);
    }
    case "struct": {
      const fields = (schema.fields ?? []).map((field) => ({ name: field.field, change: encoderOf(field, rules) }));
      return (value) => {
        if (typeof value !== "object") throw new Error(`${schema.name ?? "A struct"} is not an object.`);
        const given = value as Record<string, unknown>;
        const written: Record<string, unknown> = {};
        for (const { name, change } of fields) written[name] = change(given[name]);
        return written;
      };
    }
    default:
      return (value) => value;
  }
}

/** A decimal as a number in JSON, with all its digits. */
export function decimalNumber(value: unknown): unknown {
  const text = String(value);
  if (/^-?(?:0|[1-9]\d*)(?:\.\d+)?$/.test(text)) return rawJson(text);
  throw new Error(`${text.slice(0, 100)} is not a decimal.`);
}

function listIn(value: unknown): unknown[] {
  if (Array.isArray(value)) return value;
  throw new Error("An array is not a list.");
}

const same: Change = (value) => value;

function decoderOf(schema: Schema, replacesNull: boolean, depth: number): Change {
  if (depth > depthMax) throw new Error(`The schema has more than ${depthMax} levels.`);
  const change = presentDecoderOf(schema, replacesNull, depth);
  const usual = schema.default === undefined || schema.default === null ? null : change(schema.default);
  if (change === same && usual === null) return (value) => value ?? null;
  const forNull = replacesNull || schema.optional !== true ? usual : null;
  return (value) => (value === null ? forNull : value === undefined ? usual : change(value));
}

function presentDecoderOf(schema: Schema, replacesNull: boolean, depth: number): Change {
  if (schema.name === decimalName) {
    const scale = scaleOf(schema);
    return (value) => (typeof value === "string" ? bytesToDecimal(Buffer.from(value, "base64"), scale) : String(value));
  }
  switch (schema.type) {
    case "bytes":
      return (value) => Buffer.from(String(value), "base64");
    case "float":
    case "double":
      return (value) => (value === "NaN" || value === "Infinity" || value === "-Infinity" ? Number(value) : value);
    case "array": {
      const item = schema.items ? decoderOf(schema.items, replacesNull, depth + 1) : same;
      return (value) => listIn(value).map(item);
    }
    case "map": {
      const change = schema.values ? decoderOf(schema.values, replacesNull, depth + 1) : same;
      return (value) => {
        const entries = Array.isArray(value) ? (value as [unknown, unknown][]) : Object.entries(value as object);
        return Object.fromEntries(entries.map(([name, each]) => [String(name), change(each)]));
      };
    }
    case "struct": {
      const fields = (schema.fields ?? []).map((field) => ({
        name: field.field,
        change: decoderOf(field, replacesNull, depth + 1),
      }));
      return (value) => {
        if (typeof value !== "object") throw new Error(`${schema.name ?? "A struct"} is not an object.`);
        const given = value as Record<string, unknown>;
        return Object.fromEntries(fields.map(({ name, change }) => [name, change(given[name])]));
      };
    }
    default:
      return same;
  }
}
