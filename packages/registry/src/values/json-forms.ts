/** The forms of bytes and numbers in JSON that users write. Other values are returned unchanged. */
import {
  decodeTextToBytes,
  isRawJsonNumber,
  type PlainObject,
  parseFloatExactly,
  withoutDoubleRounding,
} from "@samsa/values";

export function jsonToBytes(json: unknown): unknown {
  if (typeof json !== "string") return json;
  const bytes = decodeTextToBytes(json, "base64");
  if (bytes !== undefined) return bytes;
  throw new Error(`${JSON.stringify(json.slice(0, 60))} is not base64; the schema has bytes there`);
}

/** Fractions are rounded. Doubles below 10^21 are printed as integers, which the parser returns as bigints. */
export function jsonToFloat(json: unknown, type: "float" | "double" = "double"): unknown {
  if (type === "float" && typeof json === "number") return withoutDoubleRounding(json);
  if (isRawJsonNumber(json)) return Number.isFinite(Number(json.rawJSON)) ? Number(json.rawJSON) : json;
  const isSpecial = json === "NaN" || json === "Infinity" || json === "-Infinity";
  const isDouble = typeof json === "bigint" && parseFloatExactly(String(json), "float64") !== undefined;
  return isSpecial || isDouble ? Number(json) : json;
}

/** Protobuf's JSON mapping and `samsa consume --json` have integers of 64 bits as strings. */
export const isIntegerText = (json: unknown): json is string => typeof json === "string" && /^-?\d{1,20}$/.test(json);

export function mapObjectValues(json: PlainObject, convert: (name: string, item: unknown) => unknown): PlainObject {
  return Object.fromEntries(Object.entries(json).map(([name, item]) => [name, convert(name, item)]));
}
