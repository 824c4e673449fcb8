/** Decodes integers, floats and decimals from any exact form of a number, including its text. */
import { isPlainObject, isRawJsonNumber } from "../json/exact-number.ts";
import { decodeTextToBytes, fromTwosComplement } from "../scalars/bytes.ts";
import {
  type Decimal,
  decimalDigitsMax,
  exceedsDecimalDigits,
  formatDecimal,
  parseDecimal,
  powerOfTen,
  rescaleDecimalExactly,
} from "../scalars/decimals.ts";
import { parseFloatExactly } from "../scalars/floats.ts";
import { type Integer, isInIntegerRange, normalizeInteger } from "../scalars/integers.ts";
import type { DecimalType, IntegerKind, NumericType } from "../type.ts";
import { shortTypeName } from "../types/type-text.ts";
import { UnconvertibleValue } from "../unconvertible-value.ts";
import type { ValueDecoder } from "./compiled.ts";

/** The digits of 2^64. */
const integerDigitsMax = 20;

function textOfNumber(plain: unknown): string | undefined {
  if (typeof plain === "string") return plain;
  if (typeof plain === "number" || typeof plain === "bigint") return String(plain);
  return isRawJsonNumber(plain) ? plain.rawJSON : undefined;
}

export function decodeInteger(plain: unknown, kind: IntegerKind): Integer | UnconvertibleValue {
  // Adding zero turns -0 into 0.
  const value = Number.isSafeInteger(plain) ? (plain as number) + 0 : longInteger(plain);
  if (value === undefined) return new UnconvertibleValue(plain, "is not an integer");
  return isInIntegerRange(value, kind) ? value : new UnconvertibleValue(plain, `is outside the range of ${kind}`);
}

function longInteger(plain: unknown): Integer | undefined {
  if (typeof plain === "bigint") return normalizeInteger(plain);
  // The text of a large double ends with zeros, which are not its digits.
  if (typeof plain === "number") return Number.isInteger(plain) ? BigInt(plain) : undefined;
  const decimal = parseDecimal(textOfNumber(plain) ?? "");
  if (decimal === undefined) return undefined;
  if (exceedsDecimalDigits(decimal, integerDigitsMax))
    return decimal.scale < 0 ? powerOfTen(integerDigitsMax) : undefined;
  const digits = rescaleDecimalExactly(decimal, 0);
  return digits === undefined ? undefined : normalizeInteger(digits);
}

export function decodeFloat(plain: unknown, kind: "float32" | "float64"): number | UnconvertibleValue {
  if (typeof plain === "number" && (kind === "float64" || Object.is(Math.fround(plain), plain))) return plain;
  const text = textOfNumber(plain) ?? "";
  const value = parseFloatExactly(text, kind);
  if (value !== undefined) return value;
  return new UnconvertibleValue(
    plain,
    parseDecimal(text) === undefined ? "is not a number" : `does not fit ${kind} exactly`,
  );
}

export function decimalDecoder(type: DecimalType): ValueDecoder {
  const limit = powerOfTen(type.precision);
  const digitsMax = type.precision + Math.abs(type.scale);
  return (plain) => {
    const decimal = readDecimal(plain, type);
    if (decimal === undefined) return new UnconvertibleValue(plain, "is not a decimal");
    const digits = exceedsDecimalDigits(decimal, digitsMax) ? undefined : rescaleDecimalExactly(decimal, type.scale);
    if (digits !== undefined && digits < limit && digits > -limit) return digits;
    const original = textOfNumber(plain) === undefined || type.encoding === "bytes" ? printed(decimal) : plain;
    return new UnconvertibleValue(original, `has more digits than ${shortTypeName(type)}`);
  };
}

export function numericDecoder(type: NumericType): ValueDecoder {
  return (plain) => {
    const decimal = readDecimal(plain, type);
    return decimal === undefined ? new UnconvertibleValue(plain, "is not a decimal") : printed(decimal);
  };
}

const printed = ({ digits, scale }: Decimal): string => formatDecimal(digits, scale);

function readDecimal(plain: unknown, type: DecimalType | NumericType): Decimal | undefined {
  if (isPlainObject(plain)) {
    if (type.encoding === "message") return ofBytes(plain.value, plain.scale ?? 0);
    // An amount such as { value: "1234" } is valid base64, too.
    const isAmount = typeof plain.value === "string" && parseDecimal(plain.value) !== undefined;
    return isAmount ? undefined : ofBytes(plain.value, plain.scale);
  }
  if (type.encoding === "ambiguous" && typeof plain === "string") return undefined;
  const isBytes = ArrayBuffer.isView(plain) || (typeof plain === "string" && isBase64Of(type, plain));
  if (isBytes) return type.kind === "decimal" ? ofBytes(plain, type.scale) : undefined;
  return parseDecimal(textOfNumber(plain) ?? "");
}

const isBase64Of = (type: DecimalType | NumericType, text: string): boolean =>
  type.encoding === "bytes" ||
  (type.kind === "decimal" && type.acceptsBase64 === true && /^[a-z\d+/=]+$/i.test(text) && text.length % 4 === 0);

function ofBytes(plain: unknown, scale: unknown): Decimal | undefined {
  const bytes = typeof plain === "string" ? decodeTextToBytes(plain, "base64") : plain;
  if (!ArrayBuffer.isView(bytes) || bytes.byteLength > decimalDigitsMax / 2) return undefined;
  if (typeof scale !== "number" || !Number.isInteger(scale) || Math.abs(scale) > decimalDigitsMax) return undefined;
  return { digits: fromTwosComplement(bytes as Uint8Array), scale };
}
