/** Formats values of any schema as JSON, with bytes in base64. */
import { isRawJsonNumber, parseLosslessJson } from "@samsa/values";

export { hasSchemaId, readSchemaPrefix } from "./values/wire-format.ts";

/** Converts NaN, and numbers that a double would round, to strings, for programs whose JSON parsers would lose them. */
export function toJsonSafeValue(value: unknown): unknown {
  if (typeof value === "bigint" || (typeof value === "number" && !Number.isFinite(value))) return String(value);
  if (typeof value !== "object" || value === null) return value;
  if (isRawJsonNumber(value)) {
    const number = parseLosslessJson(value.rawJSON);
    return typeof number === "number" ? number : value.rawJSON;
  }
  if (Buffer.isBuffer(value)) return value.toString("base64");
  if (Array.isArray(value)) return value.map(toJsonSafeValue);
  return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, toJsonSafeValue(each)]));
}
