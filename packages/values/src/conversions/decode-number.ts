/** Decodes integers, floats and decimals from any exact form of a number, including its text. */
import { isExactNumber, isPlainObject } from "../json/exact-number.ts";
import { Misfit } from "../misfit.ts";
import { bytesOfText, integerOfTwosComplement } from "../scalars/bytes.ts";
import {
  type Decimal,
  decimalDigitsMax,
  decimalText,
  digitsAtScale,
  exceedsDigits,
  parseDecimal,
  powerOfTen,
} from "../scalars/decimals.ts";
import { floatOfText } from "../scalars/floats.ts";
import { type Integer, integerOf, isInRange } from "../scalars/integers.ts";
import type { DecimalType, IntegerKind, NumericType } from "../type.ts";
import { typeName } from "../types/type-text.ts";
import type { Decode } from "./compiled.ts";

/** The digits of 2^64. */
const integerDigitsMax = 20;

function textOfNumber(plain: unknown): string | undefined {
  if (typeof plain === "string") return plain;
  if (typeof plain === "number" || typeof plain === "bigint") return String(plain);
  return isExactNumber(plain) ? plain.rawJSON : undefined;
}

export function decodeInteger(plain: unknown, kind: IntegerKind): Integer | Misfit {
  // Adding zero turns -0 into 0.
  const value = Number.isSafeInteger(plain) ? (plain as number) + 0 : longInteger(plain);
  if (value === undefined) return new Misfit(plain, "is not an integer");
  return isInRange(value, kind) ? value : new Misfit(plain, `is outside the range of ${kind}`);
}

function longInteger(plain: unknown): Integer | undefined {
  if (typeof plain === "bigint") return integerOf(plain);
  // The text of a large double ends with zeros, which are not its digits.
  if (typeof plain === "number") return Number.isInteger(plain) ? BigInt(plain) : undefined;
  const decimal = parseDecimal(textOfNumber(plain) ?? "");
  if (decimal === undefined) return undefined;
  if (exceedsDigits(decimal, integerDigitsMax)) return decimal.scale < 0 ? powerOfTen(integerDigitsMax) : undefined;
  const digits = digitsAtScale(decimal, 0);
  return digits === undefined ? undefined : integerOf(digits);
}

export function decodeFloat(plain: unknown, kind: "float32" | "float64"): number | Misfit {
  if (typeof plain === "number" && (kind === "float64" || Object.is(Math.fround(plain), plain))) return plain;
  const text = textOfNumber(plain) ?? "";
  const value = floatOfText(text, kind);
  if (value !== undefined) return value;
  return new Misfit(plain, parseDecimal(text) === undefined ? "is not a number" : `does not fit ${kind} exactly`);
}

export function decimalDecoder(type: DecimalType): Decode {
  const limit = powerOfTen(type.precision);
  const digitsMax = type.precision + Math.abs(type.scale);
  return (plain) => {
    const decimal = readDecimal(plain, type);
    if (decimal === undefined) return new Misfit(plain, "is not a decimal");
    const digits = exceedsDigits(decimal, digitsMax) ? undefined : digitsAtScale(decimal, type.scale);
    if (digits !== undefined && digits < limit && digits > -limit) return digits;
    const original = textOfNumber(plain) === undefined || type.encoding === "bytes" ? printed(decimal) : plain;
    return new Misfit(original, `has more digits than ${typeName(type)}`);
  };
}

export function numericDecoder(type: NumericType): Decode {
  return (plain) => {
    const decimal = readDecimal(plain, type);
    return decimal === undefined ? new Misfit(plain, "is not a decimal") : printed(decimal);
  };
}

const printed = ({ digits, scale }: Decimal): string => decimalText(digits, scale);

function readDecimal(plain: unknown, type: DecimalType | NumericType): Decimal | undefined {
  if (isPlainObject(plain)) return ofBytes(plain.value, plain.scale ?? 0);
  const isBytes = ArrayBuffer.isView(plain) || (type.encoding === "bytes" && typeof plain === "string");
  if (isBytes) return type.kind === "decimal" ? ofBytes(plain, type.scale) : undefined;
  return parseDecimal(textOfNumber(plain) ?? "");
}

function ofBytes(plain: unknown, scale: unknown): Decimal | undefined {
  const bytes = typeof plain === "string" ? bytesOfText(plain, "base64") : plain;
  if (!ArrayBuffer.isView(bytes) || bytes.byteLength > decimalDigitsMax / 2) return undefined;
  if (typeof scale !== "number" || !Number.isInteger(scale) || Math.abs(scale) > decimalDigitsMax) return undefined;
  return { digits: integerOfTwosComplement(bytes as Uint8Array), scale };
}
