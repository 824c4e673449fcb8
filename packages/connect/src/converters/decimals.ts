/** Connect's Decimal: its text in values, and in JSON and Avro the bytes of its digits at the schema's scale. */
import {
  ConversionError,
  decimalDigitsMax,
  formatDecimal,
  fromTwosComplement,
  parseDecimal,
  printUnquotedJson,
  rescaleDecimalExactly,
  toRawJsonNumber,
  toTwosComplement,
  UnconvertibleValue,
} from "@samsa/values";
import type { Schema } from "../connector/index.ts";

export function decimalScaleOf({ parameters }: Schema): number {
  const scale = Number(parameters?.scale ?? 0);
  if (Number.isSafeInteger(scale) && Math.abs(scale) <= decimalDigitsMax) return scale;
  throw new Error(`The decimal schema has the invalid scale ${parameters?.scale}.`);
}

function decimalOf(value: unknown) {
  // The base64 of bytes can look like a number.
  const decimal = ArrayBuffer.isView(value) ? undefined : parseDecimal(printUnquotedJson(value));
  if (decimal === undefined) throw new ConversionError(new UnconvertibleValue(value, "is not a decimal"));
  return decimal;
}

/** Throws if the value is not a decimal, or if it has more decimal places than the scale. */
export function decimalToBytes(value: unknown, scale: number): Buffer {
  const digits = rescaleDecimalExactly(decimalOf(value), scale);
  if (digits === undefined)
    throw new ConversionError(new UnconvertibleValue(value, `has more digits than the scale ${scale} allows`));
  return toTwosComplement(digits);
}

/** The text of a number, with at least the decimal places of the scale. */
export function formatDecimalAtScale(value: unknown, scale: number): string {
  const decimal = decimalOf(value);
  const digits = rescaleDecimalExactly(decimal, scale);
  return digits === undefined ? formatDecimal(decimal.digits, decimal.scale) : formatDecimal(digits, scale);
}

/** A decimal as a number in JSON, with all its digits. */
export function decimalToJsonNumber(value: unknown): unknown {
  if (typeof value === "string" && /^-?(?:0|[1-9]\d*)(?:\.\d+)?$/.test(value)) return toRawJsonNumber(value);
  const { digits, scale } = decimalOf(value);
  return toRawJsonNumber(formatDecimal(digits, scale));
}

export const decimalBytesToText = (bytes: Uint8Array, scale: number): string =>
  formatDecimal(fromTwosComplement(bytes), scale);
