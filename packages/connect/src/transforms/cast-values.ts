/** The conversions of `Cast`. Where Java's number classes would wrap or guess, the value is refused. */
import {
  createDecoder,
  createValuePrinter,
  defaultUnavailablePlaceholder,
  isRawJsonNumber,
  placeholderPredicate,
  shortestFloat32,
  type Type,
  throwIfUnconvertible,
  toBufferView,
  toFloat32,
  toRawJsonNumber,
  typeOfConnectLogicalName,
} from "@samsa/values";
import type { Data, Schema, SchemaType } from "../connector/index.ts";
import { memoize } from "../connector/memoize.ts";
import { logicalTypeNames } from "../connector/values/logical-names.ts";
import { valueTypeOfConnectData } from "../connector/values/types.ts";
import { isDate } from "../converters/plain-forms.ts";
import { dateValueMapper } from "../converters/value-mappers.ts";
import { formatLogicalTime, valueToText } from "../converters/value-text.ts";
import { dayMs } from "./date-patterns/calendar.ts";

const integerBits: Partial<Record<SchemaType, number>> = { int8: 8, int16: 16, int32: 32, int64: 64 };

/** An empty cell of a table is no zero. */
export const isBlankText = (value: unknown): boolean => typeof value === "string" && value.trim() === "";

/** A bigint for integers, a number for floats, and `{ decimal }` for the text of a decimal. */
type Operand = bigint | number | boolean | string | { readonly decimal: string };

/** Throws if the value cannot be cast. */
export function castValue(type: SchemaType, data: Data): unknown {
  const { schema, value } = data;
  if (value === null || value === undefined) return null;
  if (isDate(value) && schema !== undefined) {
    const isMapped = hasNumberOfDate(type, schema, Number(value));
    return castValue(type, isMapped ? { schema, value: dateValueMapper(schema)(value) } : { value });
  }
  const decimal = decodedDecimalOf(data);
  if (type === "string") return decimal ?? stringOf(data);
  if (isBlankText(value)) return null;
  const operand = decimal === undefined ? operandOf(data) : { decimal };
  if (operand === undefined) throw new Error("Bytes, lists and structs can only be cast to string.");
  const bits = integerBits[type];
  if (bits !== undefined) {
    const integer = integerOf(operand, bits);
    return Number.isSafeInteger(Number(integer)) ? Number(integer) : integer;
  }
  if (type === "boolean") return booleanOf(operand);
  const number = floatOf(operand);
  if (type === "double") return number;
  const narrow = toFloat32(number);
  if (Number.isFinite(number) && !Number.isFinite(narrow))
    throw new Error(`${number} is outside the range of float32.`);
  return shortestFloat32(narrow);
}

/** The texts are those that PostgreSQL reads. */
function booleanOf(operand: Operand): boolean {
  if (typeof operand !== "string") {
    const number = floatOf(operand);
    if (Number.isNaN(number)) throw new Error("NaN is neither true nor false.");
    return number !== 0;
  }
  if (/^\s*(?:true|t|yes|y|on|1)\s*$/i.test(operand)) return true;
  if (/^\s*(?:false|f|no|n|off|0)\s*$/i.test(operand)) return false;
  throw new Error(`${operand.slice(0, 100)} is neither true nor false.`);
}

/** Whether the schema's time type decides how a Date is cast. Otherwise it is a timestamp, as without a schema. */
function hasNumberOfDate(target: SchemaType, { type, name }: Schema, timeMs: number): boolean {
  if (target !== "string") return type !== "string" && typeOfConnectLogicalName(name) !== undefined;
  if (name === logicalTypeNames.date) return timeMs % dayMs === 0;
  return name === logicalTypeNames.timestamp || (name === logicalTypeNames.time && timeMs >= 0 && timeMs < dayMs);
}

const decimalReaders = new WeakMap<Type, (value: unknown) => string>();

/** The text of a decimal that is in bytes, a message or a JSON number. Undefined for other values. */
function decodedDecimalOf(data: Data): string | undefined {
  const type = isBlankText(data.value) ? undefined : valueTypeOfConnectData(data);
  if ((type?.kind !== "decimal" && type?.kind !== "numeric") || (type.encoding ?? "text") === "text") return undefined;
  return memoize(decimalReaders, type, () => {
    const [decode, print] = [createDecoder(type), createValuePrinter(type)];
    return (value) => print(throwIfUnconvertible(decode(value)));
  })(data.value);
}

function operandOf({ schema, value }: Data): Operand | undefined {
  if (schema?.name === logicalTypeNames.decimal) return { decimal: String(value) };
  if (isRawJsonNumber(value)) return Number(value.rawJSON);
  if (typeof value === "object") {
    const number = numberOfObject(value);
    return isRawJsonNumber(number) ? { decimal: number.rawJSON } : (number as Operand | undefined);
  }
  if (typeof value !== "number") return value as Operand;
  if (schema?.type === "float") return toFloat32(value);
  return schema?.type !== "double" && Number.isSafeInteger(value) ? BigInt(value) : value;
}

/** The number that a Date or a library's decimal or long stands for, with all its digits. Undefined for other values. */
export function numberOfObject(value: unknown): unknown {
  if (typeof value !== "object" || value === null || Symbol.iterator in value || !("valueOf" in value))
    return undefined;
  const number = Number(value);
  if (Number.isNaN(number)) return undefined;
  if (isDate(value)) return BigInt(number);
  const text = String(value);
  if (/^-?\d+$/.test(text)) return BigInt(text);
  return /^-?(?:0|[1-9]\d*)\.\d+$/.test(text) ? toRawJsonNumber(text) : number;
}

function integerOf(operand: Operand, bits: number): bigint {
  const integer = wholePartOf(operand);
  if (BigInt.asIntN(bits, integer) === integer) return integer;
  throw new Error(`${String(integer).slice(0, 100)} is outside the range of int${bits}.`);
}

function wholePartOf(operand: Operand): bigint {
  if (typeof operand === "object") return BigInt(operand.decimal.replace(/\..*/, ""));
  if (typeof operand === "number" && Number.isFinite(operand)) return BigInt(Math.trunc(operand));
  if (typeof operand === "bigint" || typeof operand === "boolean") return BigInt(operand);
  const text = String(operand).trim();
  if (/^[+-]?\d+$/.test(text)) return BigInt(text);
  throw new Error(`${text.slice(0, 100)} is not a whole number.`);
}

function floatOf(operand: Operand): number {
  if (typeof operand !== "string") return Number(typeof operand === "object" ? operand.decimal : operand);
  const [, special, digits] =
    /^(?:([+-]?(?:NaN|Infinity))|([+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:[eE][+-]?\d+)?)[fFdD]?)$/.exec(operand.trim()) ?? [];
  if (special === undefined && digits === undefined) throw new Error(`${operand.slice(0, 100)} is not a number.`);
  return Number(special ?? digits);
}

const isPlaceholder = placeholderPredicate();

function stringOf(data: Data): string {
  const { schema, value } = data;
  // Sinks would take the JSON text of this list for the new value.
  if (Array.isArray(value) && isPlaceholder(value)) return defaultUnavailablePlaceholder;
  if (ArrayBuffer.isView(value)) return toBufferView(value).toString("base64");
  if (typeof value !== "number") return valueToText(schema, value);
  if (typeof operandOf(data) === "bigint") return formatLogicalTime(schema, value) ?? String(value);
  return javaFloatText(schema?.type === "float" ? shortestFloat32(toFloat32(value)) : value);
}

/** Java prints a decimal point, and an exponent from 10^7 on and below 10^-3. */
function javaFloatText(value: number): string {
  if (!Number.isFinite(value)) return String(value);
  const size = Math.abs(value);
  if (size === 0) return Object.is(value, -0) ? "-0.0" : "0.0";
  const [digits = "", exponent] = (size >= 1e-3 && size < 1e7 ? String(value) : value.toExponential()).split("e");
  return `${digits}${digits.includes(".") ? "" : ".0"}${exponent === undefined ? "" : `E${Number(exponent)}`}`;
}
