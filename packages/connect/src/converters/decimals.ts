/** Connect's Decimal: its text in values, and in JSON and Avro the bytes of its digits at the schema's scale. */
import {
  decimalDigitsMax,
  decimalText,
  digitsAtScale,
  exactNumber,
  integerOfTwosComplement,
  Misfit,
  MisfitError,
  parseDecimal,
  printUnquoted,
  twosComplementOf,
} from "@samsa/values";
import type { Schema } from "../connector/index.ts";

export function scaleOf({ parameters }: Schema): number {
  const scale = Number(parameters?.scale ?? 0);
  if (Number.isSafeInteger(scale) && Math.abs(scale) <= decimalDigitsMax) return scale;
  throw new Error(`The decimal schema has the invalid scale ${parameters?.scale}.`);
}

function decimalOf(value: unknown) {
  const decimal = parseDecimal(printUnquoted(value));
  if (decimal === undefined) throw new MisfitError(new Misfit(value, "is not a decimal"));
  return decimal;
}

/** Throws if the value is not a decimal, or if it has more decimal places than the scale. */
export function decimalToBytes(value: unknown, scale: number): Buffer {
  const digits = digitsAtScale(decimalOf(value), scale);
  if (digits === undefined) throw new MisfitError(new Misfit(value, `has more digits than the scale ${scale} allows`));
  return twosComplementOf(digits);
}

/** The text of a number, with at least the decimal places of the scale. */
export function decimalAtScale(value: unknown, scale: number): string {
  const decimal = decimalOf(value);
  const digits = digitsAtScale(decimal, scale);
  return digits === undefined ? decimalText(decimal.digits, decimal.scale) : decimalText(digits, scale);
}

/** A decimal as a number in JSON, with all its digits. */
export function decimalNumber(value: unknown): unknown {
  if (typeof value === "string" && /^-?(?:0|[1-9]\d*)(?:\.\d+)?$/.test(value)) return exactNumber(value);
  const { digits, scale } = decimalOf(value);
  return exactNumber(decimalText(digits, scale));
}

export const decimalOfBytes = (bytes: Uint8Array, scale: number): string =>
  decimalText(integerOfTwosComplement(bytes), scale);
