/** Prints JSON without the losses of `JSON.stringify`. */
import { toBufferView } from "../scalars/bytes.ts";
import { formatFloat } from "../scalars/floats.ts";
import { isMap, isOpaqueObject, isRawJsonNumber } from "./exact-number.ts";

/**
 * Bigints and exact numbers keep their digits, and -0 its sign. NaN and infinities become strings, bytes base64, a
 * Map an object, and a Set a list. `toJSON` is used, so a Date becomes ISO text. `undefined` is null, and left out of
 * objects.
 */
export function printJson(value: unknown): string {
  return isNative(value) ? JSON.stringify(value) : printValue(value);
}

/** Whether `JSON.stringify`, which is several times faster, prints the same. */
function isNative(value: unknown): boolean {
  if (typeof value === "number") return Number.isFinite(value) && !Object.is(value, -0);
  if (typeof value !== "object") return typeof value === "string" || typeof value === "boolean";
  if (value === null) return true;
  if (Array.isArray(value)) return value.every(isNative);
  if (Object.getPrototypeOf(value) !== Object.prototype) return isRawJsonNumber(value);
  for (const name in value) if (!isNative((value as Record<string, unknown>)[name])) return false;
  return true;
}

function printValue(value: unknown): string {
  switch (typeof value) {
    case "string":
      return JSON.stringify(value);
    case "number":
      return Number.isFinite(value) ? formatFloat(value, "float64") : `"${value}"`;
    case "bigint":
    case "boolean":
      return String(value);
    case "object":
      return value === null ? "null" : printObject(value);
    default:
      return "null";
  }
}

/** Like `printJson`, but a string has no quotes. */
export function printUnquotedJson(plain: unknown): string {
  if (typeof plain === "string") return plain;
  const json = printJson(plain);
  return json.startsWith('"') ? JSON.parse(json) : json;
}

function printObject(value: object): string {
  if (Array.isArray(value)) return `[${Array.from(value, printValue).join(",")}]`;
  if (ArrayBuffer.isView(value)) return `"${toBufferView(value).toString("base64")}"`;
  if (isRawJsonNumber(value)) return value.rawJSON;
  if ("toJSON" in value && typeof value.toJSON === "function") return printJson(value.toJSON());
  if (isOpaqueObject(value)) {
    if ("byteLength" in value) return printObject(Buffer.from(value as ArrayBuffer));
    // An iterator can be read only once.
    if (Symbol.iterator in value && !("next" in value)) return printObject([...(value as Iterable<unknown>)]);
  }
  let members = "";
  for (const [key, member] of isMap(value) ? value : Object.entries(value)) {
    if (member === undefined) continue;
    members += `${members === "" ? "" : ","}${JSON.stringify(typeof key === "string" ? key : printJson(key))}:`;
    members += printValue(member);
  }
  return `{${members}}`;
}
