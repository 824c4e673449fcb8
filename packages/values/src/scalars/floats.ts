/** Floats from decimal texts, and back. A text fits if the float has all of its digits. */

const floatPattern = /^[+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:[eE][+-]?\d+)?$/;
const specials: ReadonlySet<string> = new Set(["NaN", "Infinity", "-Infinity"]);
/** The limit of `toPrecision`. */
const precisionMax = 100;

const significantDigits = (text: string): string => {
  const digits = text.replace(/[eE].*|\D/g, "").replace(/^0+/, "");
  let end = digits.length;
  while (digits[end - 1] === "0") end--;
  return digits.slice(0, end);
};

/**
 * Returns a double that rounds to the same float32 as the text of `number` does. Of the shortest texts of floats, only
 * 7.038531e-26 is rounded twice: its double is halfway between two floats.
 */
export const withoutDoubleRounding = (number: number): number =>
  Math.abs(number) === 7.038_531e-26 ? Math.sign(number) * 7.038_530_7e-26 : number;

export const toFloat32 = (number: number): number => Math.fround(withoutDoubleRounding(number));

/** Returns undefined if the text is not a number, or has digits that the float would lose. */
export function parseFloatExactly(text: string, kind: "float32" | "float64"): number | undefined {
  if (specials.has(text)) return Number(text);
  if (!floatPattern.test(text)) return undefined;
  const value = kind === "float32" ? toFloat32(Number(text)) : Number(text);
  const digits = significantDigits(text);
  if (digits === "") return value;
  if (!Number.isFinite(value) || digits.length > precisionMax) return undefined;
  // C and Java write more digits than the shortest text has, such as 0.10000000000000001.
  const texts = [formatFloat(value, kind), value.toPrecision(digits.length)];
  if (texts.some((each) => significantDigits(each) === digits)) return value;
  // JavaScript rounds a tie up. PostgreSQL and Java round it to the even digit, so they print 150039.125 as 150039.12.
  const isTie = digits.endsWith("2") && significantDigits(value.toPrecision(precisionMax)) === `${digits}5`;
  return isTie ? value : undefined;
}

/** Whether JavaScript prints `value`, the double nearest to `text`, as the same number: true for `12.30` and `1e3`. */
export function roundTripsAsDouble(value: number, text: string): boolean {
  const printed = String(value);
  return printed === text || (Number.isFinite(value) && significantDigits(printed) === significantDigits(text));
}

/** The shortest text that reads as this float again: 12.3, not 12.300000190734863. */
export function formatFloat(value: number, kind: "float32" | "float64"): string {
  if (Object.is(value, -0)) return "-0.0";
  return String(kind === "float32" ? shortestFloat32(value) : value);
}

/**
 * Floats are twice as far apart above a power of two as below it. For these three, the nearest text of eight digits is
 * another float, but the next higher text is not.
 */
const roundedUpPowers: ReadonlyMap<number, number> = new Map(
  [1.262_177_5e-29, 1.547_425_1e26, 1.237_940_1e27].map((short) => [toFloat32(short), short]),
);

/** The double with the fewest digits that rounds to this float32. A tie gets the even digit, as in PostgreSQL and Java. */
export function shortestFloat32(value: number): number {
  const power = roundedUpPowers.get(Math.abs(value));
  if (power !== undefined) return Math.sign(value) * power;
  const short = shortestFloat32HalfUp(value);
  // A tie has at most ten digits, so it has fewer than 16 binary places.
  if (short === value || !Number.isInteger(value * 2 ** 16)) return short;
  const even = value.toExponential().replace("25e", "2e");
  const isTie = even.length === short.toExponential().length && toFloat32(Number(even)) === value;
  return isTie ? Number(even) : short;
}

/** Like `shortestFloat32`, but always with the nearest digits, and 150039.125 becomes 150039.13. */
export function shortestFloat32HalfUp(value: number): number {
  if (value === 0 || !Number.isFinite(value)) return value;
  for (let digits = 1; digits <= 9; digits++) {
    const short = Number(value.toPrecision(digits));
    if (toFloat32(short) === value) return short;
  }
  return value;
}
