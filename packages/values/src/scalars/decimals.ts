/** Decimals: all digits as a bigint, and the number of decimal places. Nothing is rounded. */

export interface Decimal {
  readonly digits: bigint;
  readonly scale: number;
}

/** PostgreSQL's numeric has up to 131,072 digits before the point and 16,383 after it. */
export const decimalDigitsMax = 150_000;

/** The powers that were needed, up to the precision of the widest column. All of them would have 210 KB. */
const powers = new Array<bigint | undefined>(1001).fill(undefined);

export function powerOfTen(exponent: number): bigint {
  if (exponent >= powers.length) return 10n ** BigInt(exponent);
  powers[exponent] ??= 10n ** BigInt(exponent);
  return powers[exponent];
}

const decimalPattern = /^([+-]?)(\d*)(?:\.(\d*))?(?:[eE]([+-]?\d{1,6}))?$/;

/** Parses `-12.50` and `1.25e3`. The scale is negative if the exponent requires it. */
export function parseDecimal(text: string): Decimal | undefined {
  const parts = text.length > decimalDigitsMax ? null : decimalPattern.exec(text);
  if (parts === null) return undefined;
  const [, sign = "", whole = "", fraction = "", exponent = "0"] = parts;
  const scale = fraction.length - Number(exponent);
  if (whole + fraction === "" || Math.abs(scale) > decimalDigitsMax) return undefined;
  return { digits: BigInt(sign + whole + fraction), scale };
}

/** Without an exponent, such as `-0.50`. */
export function formatDecimal(digits: bigint, scale: number): string {
  if (scale <= 0) return String(digits * powerOfTen(-scale));
  const text = String(digits < 0n ? -digits : digits).padStart(scale + 1, "0");
  return `${digits < 0n ? "-" : ""}${text.slice(0, -scale)}.${text.slice(-scale)}`;
}

/** For the text of a decimal or a time: `1.50` becomes `1.5`, and `12:00:00.000` becomes `12:00:00`. */
export function withoutTrailingZeros(text: string): string {
  if (!text.includes(".")) return text;
  let end = text.length;
  while (text[end - 1] === "0") end--;
  return text.slice(0, text[end - 1] === "." ? end - 1 : end);
}

/** The digits at another scale; undefined if digits other than 0 would be lost. */
export function rescaleDecimalExactly({ digits, scale }: Decimal, to: number): bigint | undefined {
  if (to === scale || digits === 0n) return digits;
  if (to > scale) return digits * powerOfTen(to - scale);
  const divisor = powerOfTen(scale - to);
  return digits % divisor === 0n ? digits / divisor : undefined;
}

/** Whether an exponent alone puts the number outside every type with this many digits. It saves computing 10^100000. */
export function exceedsDecimalDigits({ digits, scale }: Decimal, digitsMax: number): boolean {
  return digits !== 0n && (-scale > digitsMax || (scale > 2 * digitsMax && scale - String(digits).length > digitsMax));
}
