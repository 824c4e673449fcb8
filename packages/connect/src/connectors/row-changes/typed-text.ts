/** The texts of decimals, dates and times that a record has as numbers, bytes or messages. */

import { createProblem, type Problem } from "@samsa/health/problems";
import {
  createDecoder,
  createValuePrinter,
  type DateType,
  formatIsoDate,
  formatIsoTime,
  formatIsoTimestamp,
  type Integer,
  isPlainObject,
  type PlainObject,
  parseDecimal,
  type TimeType,
  type Type,
  typeOfConnectLogicalName,
  UnconvertibleValue,
} from "@samsa/values";
import { RecordRefused, type Schema } from "../../connector/index.ts";
import type { TypedColumnValue } from "../../connector/rows/row-change.ts";
import { logicalTypeNames } from "../../connector/values/logical-names.ts";

const variableDecimal: Type = { kind: "numeric", encoding: "message" };
const endlessDate: Type = { kind: "date", encoding: "debezium" };
const endlessTimestamp: Type = { kind: "timestamptz", digits: 3, encoding: "debezium" };

/** The type that the name of a schema stands for. Debezium writes its infinities with Connect's names, too. */
export function logicalTypeOfSchemaName(schema: Schema | undefined): Type | undefined {
  const name = schema?.name;
  if (name === logicalTypeNames.date) return endlessDate;
  if (name === logicalTypeNames.timestamp) return endlessTimestamp;
  return name === logicalTypeNames.decimal ? undefined : typeOfConnectLogicalName(name);
}

/**
 * Returns undefined if the value is of another type, or is text or a decimal number already. Timestamps end with Z.
 * Throws RecordRefused if the value is not valid for its type.
 */
export function formatTypedValue(plain: unknown, declared: Type | undefined, path: string): string | undefined {
  const mayBeDecimal = declared === undefined || isUnnamedDecimalType(declared);
  const type = mayBeDecimal && isVariableDecimal(plain) && !isAmount(plain) ? variableDecimal : declared;
  if (type === undefined || plain === null || plain === undefined) return undefined;
  if (type.kind === "decimal" || type.kind === "numeric") {
    const isBinary =
      typeof plain === "string" ? type.encoding === "bytes" : isPlainObject(plain) || Buffer.isBuffer(plain);
    return isBinary ? createValuePrinter(type)(convertOrRejectRecord(createDecoder(type)(plain), path)) : undefined;
  }
  if (typeof plain === "string" || !(type.kind === "date" || "digits" in type)) return undefined;
  // PostgreSQL's times include the end of the day.
  if (type.kind === "time" && plain === 86_400 * 10 ** type.digits) return formatIsoTime(plain, type.digits);
  const value = createDecoder(type)(plain);
  if (value instanceof UnconvertibleValue && /^-?infinity$/.test(String(value.original))) return String(value.original);
  return isoText(convertOrRejectRecord(value, path) as Integer, type);
}

function isoText(value: Integer, type: DateType | TimeType): string {
  if (type.kind === "date") return formatIsoDate(Number(value));
  return type.kind === "time"
    ? formatIsoTime(Number(value), type.digits)
    : `${formatIsoTimestamp(value, type.digits)}Z`;
}

/** ISO 8601 has the year 0 for 1 BC, and a sign before other years outside 1 to 9999. PostgreSQL reads neither. */
export function toPostgresEraNotation(text: string): string {
  const [, year, rest] = /^([+-]\d{4,}|0000)(-\d\d-\d\d.*)$/.exec(text) ?? [];
  if (year === undefined) return text;
  return Number(year) > 0 ? `${Number(year)}${rest}` : `${String(1 - Number(year)).padStart(4, "0")}${rest} BC`;
}

/** The worker finds the record by halving the batch. */
export function convertOrRejectRecord<Result>(result: Result | UnconvertibleValue, path: string): Result {
  if (result instanceof UnconvertibleValue) throw new RecordRefused(undefined, result.within(path).message);
  return result;
}

/** Debezium's form of a decimal with its own scale, in a record without types. */
const isVariableDecimal = (plain: unknown): plain is PlainObject =>
  isPlainObject(plain) &&
  Object.keys(plain).length === 2 &&
  Number.isInteger(plain.scale) &&
  (Buffer.isBuffer(plain.value) || (typeof plain.value === "string" && base64.test(plain.value)));

/** Debezium's decimal with its own scale, in a schema without Connect's names, as in Protobuf. */
export const isUnnamedDecimalType = (type: Type): boolean =>
  type.kind === "struct" &&
  type.fields.length === 2 &&
  type.fields.some(({ name, type }) => name === "scale" && type.kind.includes("int")) &&
  type.fields.some(({ name, type }) => name === "value" && type.kind === "bytes" && type.encoding !== "hex");

/** Confluent's Decimal keeps its form in the recursive part of a Protobuf message. */
export const typeOfDecimalMessage = (plain: unknown): Type | undefined =>
  isPlainObject(plain) &&
  Buffer.isBuffer(plain.value) &&
  Number.isInteger(plain.scale) &&
  Object.keys(plain).sort().join() === "precision,scale,value"
    ? variableDecimal
    : undefined;

const base64 = /^(?=.)(?:[A-Za-z\d+/]{4})*(?:[A-Za-z\d+/]{2}==|[A-Za-z\d+/]{3}=)?$/;
/** An amount such as "1234" is valid base64, too. */
const isAmount = ({ value }: PlainObject): boolean => typeof value === "string" && parseDecimal(value) !== undefined;

/** Base64 without padding may also be a word or a number. */
export const isAmbiguousDecimal = (plain: unknown): boolean =>
  isVariableDecimal(plain) && typeof plain.value === "string" && !plain.value.endsWith("=");

/** An object that is only decoded where it must be a decimal. */
export const isAmountOrDecimal = (plain: unknown): boolean => isVariableDecimal(plain) && isAmount(plain);

export const ambiguousDecimalsProblem = (column: string, place: string): Problem =>
  createProblem(
    "risky-setting",
    place,
    `The column ${column} of ${place} has objects of scale and value without a type, which may be Debezium's decimals. They are decoded as base64 unless the value is a number and the column accepts objects. Write the records with a schema, or with decimal.handling.mode=string.`,
  );

/** Returns the value with bytes in place of base64, if its type, its origin or its target shows that it has decimals. */
export function resolveAmbiguousDecimals(
  column: Omit<TypedColumnValue, "sourceType">,
  isTargetNumeric = false,
): unknown {
  const { value, type, isFromDebezium } = column;
  if (Array.isArray(value) && value.some((item) => typeof item === "object")) {
    const items = type?.kind === "list" ? type.items : type;
    return value.map((item) => resolveAmbiguousDecimals({ ...column, value: item, type: items }));
  }
  const isDecimal =
    type === undefined ? isFromDebezium || isTargetNumeric : type.kind === "numeric" || type.kind === "decimal";
  if (!isDecimal || !isVariableDecimal(value) || typeof value.value !== "string") return value;
  return { ...value, value: Buffer.from(value.value, "base64") };
}
