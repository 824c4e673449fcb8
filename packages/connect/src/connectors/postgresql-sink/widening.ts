/** Finds values that a column would round or refuse, and a type that holds them. Types are those of `format_type`. */
import { shortestFloat32 } from "@samsa/values";
import { numericDigitsMax } from "./column-type.ts";

interface ParsedType {
  readonly name: string;
  /** The length or precision; undefined if there is no limit. */
  readonly size: number | undefined;
  readonly scale: number;
  readonly suffix: string;
}

const aliases: Readonly<Record<string, string>> = {
  timestamp: "timestamp without time zone",
  timestamptz: "timestamp with time zone",
  time: "time without time zone",
  varchar: "character varying",
  varbit: "bit varying",
};

function parsed(type: string): ParsedType {
  const [, size, scale = "0"] = /\((\d+)(?:,(-?\d+))?\)/.exec(type) ?? [];
  const name = type.replace(/\([\d,-]+\)/, "").replace(/(?:\[\])+$/, "");
  const suffix = type.endsWith("[]") ? "[]" : "";
  return {
    name: aliases[name] ?? name,
    size: size === undefined ? undefined : Number(size),
    scale: Number(scale),
    suffix,
  };
}

export const isSameColumnType = (a: string, b: string): boolean =>
  JSON.stringify(parsed(a)) === JSON.stringify(parsed(b));

const integerBits: Readonly<Record<string, number>> = { smallint: 16, integer: 32, bigint: 64 };

/** Each type holds all values of those before it. */
const ladders: readonly (readonly string[])[] = [
  ["smallint", "integer", "bigint", "numeric", "text"],
  ["smallint", "integer", "double precision"],
  ["real", "double precision"],
  ["character", "character varying", "text"],
  ["date", "timestamp without time zone", "timestamp with time zone"],
  ["time without time zone"],
  ["bit varying"],
];

/** Returns a type for the values of both; undefined if there is none. */
export function widerColumnType(first: string, second: string): string | undefined {
  const [a, b] = [parsed(first), parsed(second)];
  if (a.suffix !== b.suffix) return undefined;
  const ladder = ladders.find((names) => names.includes(a.name) && names.includes(b.name));
  const isNumber = ({ name }: ParsedType): boolean =>
    name in integerBits || /^(?:numeric|real|double precision)$/.test(name);
  if (ladder === undefined) return isNumber(a) && isNumber(b) ? `numeric${a.suffix}` : undefined;
  const name = ladder[Math.max(ladder.indexOf(a.name), ladder.indexOf(b.name))] ?? "";
  if (a.size === undefined || b.size === undefined) return name + a.suffix;
  if (name !== "numeric") return name.replace(/(?= with)|$/, `(${Math.max(a.size, b.size)})`) + a.suffix;
  const scale = Math.max(a.scale, b.scale);
  const size = Math.max(a.size - a.scale, b.size - b.scale) + scale;
  return `${size > numericDigitsMax ? name : `numeric(${size},${scale})`}${a.suffix}`;
}

/** PostgreSQL never prints a number that is halfway between two floats, such as 33554450. */
function isShortestReal(number: number): boolean {
  const isHalfway =
    Math.fround(Math.abs(number) * (1 - Number.EPSILON)) < Math.fround(Math.abs(number) * (1 + Number.EPSILON));
  return !isHalfway && Object.is(shortestFloat32(Math.fround(number)), number);
}

/** Whether the value fits, and is still the same after the column has been widened. */
export function isStoredExactly(value: unknown, type: string): boolean {
  if (Array.isArray(value)) return value.every((item) => isStoredExactly(item, type));
  if (value === null) return true;
  const { name, size } = parsed(type);
  // A real is widened by its shortest text.
  if (name === "real") return isShortestReal(Number(value));
  const losesSpaces = name === "character" && String(value).endsWith(" ") && [...String(value)].length !== size;
  return !losesSpaces && fitsColumnType(value, type);
}

/** Whether the column stores the value unchanged. `value`: a result of `toPostgresValue`. */
export function fitsColumnType(value: unknown, type: string): boolean {
  if (Array.isArray(value)) return value.every((item) => fitsColumnType(item, type));
  if (typeof value !== "string" && typeof value !== "number") return true;
  const text = String(value);
  const { name, size, scale } = parsed(type);
  const bits = integerBits[name];
  if (bits !== undefined) return /^-?\d+$/.test(text) && BigInt.asIntN(bits, BigInt(text)) === BigInt(text);
  if (name === "real")
    return (
      Object.is(Math.fround(Number(text)), Number(text)) ||
      Number(Math.fround(Number(text)).toPrecision(6)) === Number(text)
    );
  if (name === "date") return !/\d\d:/.test(text) || /[T ]00:00:00(?:\.0+)?(?![.\d])/.test(text);
  if (name === "numeric" && /^nan$/i.test(text)) return true;
  if (size === undefined)
    return name !== "numeric" || /^[+-]?inf(?:inity)?$/i.test(text) || !Number.isNaN(Number(text));
  if (/^(?:character|bit)/.test(name)) return text.length <= size || [...text].length <= size;
  if (name.startsWith("time")) return (/\.(\d+)/.exec(text)?.[1] ?? "").replace(/0+$/, "").length <= size;
  if (name !== "numeric") return true;
  if (!decimalNumber.test(text)) return false;
  const own = significantDigitsOf(text);
  return own.digits === "" || (own.scale <= scale && own.digits.length - own.scale <= size - scale);
}

const decimalNumber = /^[+-]?(\d*)(?:\.(\d*))?(?:e([+-]?\d+))?$/i;

/** Without leading and trailing zeros, so 0 and NaN have no digits. */
export function significantDigitsOf(text: string): { readonly digits: string; readonly scale: number } {
  const [, whole = "", fraction = "", exponent = 0] = decimalNumber.exec(text) ?? [];
  const all = whole + fraction;
  let end = all.length;
  while (all[end - 1] === "0") end--;
  return { digits: all.slice(0, end).replace(/^0+/, ""), scale: end - whole.length - Number(exponent) };
}
