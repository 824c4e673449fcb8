/**
 * Kafka's nine configuration types: parses and formats values as its ConfigDef does.
 *
 * Invariants: `parseConfigText` never throws, but returns Kafka's error message; `formatConfigValue(parse(x))` is the
 * text that Kafka shows for x. A LONG beyond 2^53 is a bigint, every other numeric value a number.
 */

export type ConfigType = "BOOLEAN" | "STRING" | "INT" | "SHORT" | "LONG" | "DOUBLE" | "LIST" | "CLASS" | "PASSWORD";

/** What parsing a value needs to know about its key. */
export interface ConfigNameAndType {
  readonly name: string;
  readonly type: ConfigType;
}

export type ConfigValue = boolean | number | bigint | string | readonly string[] | null;

export type ConfigParseResult =
  { readonly value: ConfigValue; readonly error?: undefined } | { readonly value?: undefined; readonly error: string };

/** Kafka's message for an invalid value. */
export function formatInvalidConfigValueError(name: string, value: string, reason: string): string {
  return `Invalid value ${value} for configuration ${name}: ${reason}`;
}

const wholeNumberRanges: Readonly<Record<"INT" | "LONG" | "SHORT", readonly [bigint, bigint]>> = {
  SHORT: [-(2n ** 15n), 2n ** 15n - 1n],
  INT: [-(2n ** 31n), 2n ** 31n - 1n],
  LONG: [-(2n ** 63n), 2n ** 63n - 1n],
};

/** Java's String.trim removes every character up to the space, but not all Unicode white space. */
const trimmable = /^[\0- ]+|[\0- ]+$/g;

/** Parses `text` by the key's type alone; `createConfigValidator` checks whether the value is valid. */
export function parseConfigText(key: ConfigNameAndType, text: string): ConfigParseResult {
  const trimmed = text.replace(trimmable, "");
  switch (key.type) {
    case "BOOLEAN": {
      const lower = trimmed.toLowerCase();
      if (lower === "true" || lower === "false") return { value: lower === "true" };
      return { error: formatInvalidConfigValueError(key.name, text, "Expected value to be either true or false") };
    }
    case "SHORT":
    case "INT":
    case "LONG": {
      const value = parseWholeNumber(trimmed, wholeNumberRanges[key.type]);
      if (value !== undefined) return { value };
      return { error: formatInvalidConfigValueError(key.name, text, `Not a number of type ${key.type}`) };
    }
    case "DOUBLE": {
      const value = parseDouble(trimmed);
      if (value !== undefined) return { value };
      return { error: formatInvalidConfigValueError(key.name, text, "Not a number of type DOUBLE") };
    }
    case "LIST":
      return { value: trimmed === "" ? [] : trimmed.split(/[ \t\n\v\f\r]*,[ \t\n\v\f\r]*/) };
    case "STRING":
    case "CLASS":
    case "PASSWORD":
      return { value: trimmed };
  }
}

function parseWholeNumber(text: string, [lowest, highest]: readonly [bigint, bigint]): number | bigint | undefined {
  if (!/^[+-]?[0-9]+$/.test(text)) return undefined;
  const value = BigInt(text.startsWith("+") ? text.slice(1) : text);
  if (value < lowest || value > highest) return undefined;
  const narrow = Number(value);
  return Number.isSafeInteger(narrow) ? narrow : value;
}

function parseDouble(text: string): number | undefined {
  const special = /^([+-]?)(NaN|Infinity)$/.exec(text);
  if (special !== null) {
    if (special[2] === "NaN") return Number.NaN;
    return special[1] === "-" ? Number.NEGATIVE_INFINITY : Number.POSITIVE_INFINITY;
  }
  return /^[+-]?([0-9]+\.?[0-9]*|\.[0-9]+)([eE][+-]?[0-9]+)?[fFdD]?$/.test(text)
    ? Number(text.replace(/[fFdD]$/, ""))
    : undefined;
}

/** Formats a value as Kafka does; null (a key without a default) stays null. */
export function formatConfigValue(type: ConfigType, value: ConfigValue): string | null {
  if (value === null) return null;
  if (typeof value === "object") return value.join(",");
  if (type === "DOUBLE" && typeof value === "number") return formatJavaDouble(value);
  return String(value);
}

/** Formats as Java's Double.toString: always with a fraction, with an exponent below 10^-3 and from 10^7 on. */
export function formatJavaDouble(value: number): string {
  if (!Number.isFinite(value)) return String(value);
  const magnitude = Math.abs(value);
  if (magnitude === 0) return Object.is(value, -0) ? "-0.0" : "0.0";
  if (magnitude >= 1e-3 && magnitude < 1e7) {
    const plain = String(value);
    return plain.includes(".") ? plain : `${plain}.0`;
  }
  const [digits = "", exponent = "0"] = value.toExponential().split("e");
  return `${digits.includes(".") ? digits : `${digits}.0`}E${Number(exponent)}`;
}
