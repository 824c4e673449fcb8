/** Prints JSON without the losses of `JSON.stringify`. */
import { toBufferView } from "../scalars/bytes.ts";
import { formatFloat } from "../scalars/floats.ts";
import { isMap, isOpaqueObject, isRawJsonNumber } from "./exact-number.ts";

/**
 * Bigints and exact numbers keep their digits, and -0 its sign. NaN and infinities become strings, bytes base64, a
 * Map an object, and a Set a list. `toJSON` is used, so a Date becomes ISO text. `undefined` is null, and left out of
 * objects. Throws for other objects whose content is not in their properties, such as a Promise.
 */
export function printJson(value: unknown): string {
  return isNative(value) ? JSON.stringify(value) : printValue(value, true);
}

/** For error messages and dead letters: where `printJson` throws, it prints a text such as "Error: timeout". */
export function printDiagnosticJson(value: unknown): string {
  return isNative(value) ? JSON.stringify(value) : printValue(value, false);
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

function printValue(value: unknown, isStrict: boolean): string {
  switch (typeof value) {
    case "string":
      return JSON.stringify(value);
    case "number":
      return Number.isFinite(value) ? formatFloat(value, "float64") : `"${value}"`;
    case "bigint":
    case "boolean":
      return String(value);
    case "object":
      return value === null ? "null" : printObject(value, isStrict);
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

function printObject(value: object, isStrict: boolean): string {
  if (Array.isArray(value)) return `[${Array.from(value, (item) => printValue(item, isStrict)).join(",")}]`;
  if (ArrayBuffer.isView(value)) return `"${toBufferView(value).toString("base64")}"`;
  if (isRawJsonNumber(value)) return value.rawJSON;
  if ("toJSON" in value && typeof value.toJSON === "function") return printValue(value.toJSON(), isStrict);
  if (value instanceof String || value instanceof Number || value instanceof Boolean || value instanceof BigInt)
    return printValue(value.valueOf(), isStrict);
  if (isOpaqueObject(value)) {
    if ("byteLength" in value) return printObject(Buffer.from(value as ArrayBuffer), isStrict);
    // An iterator can be read only once.
    if (Symbol.iterator in value && !("next" in value)) return printObject([...(value as Iterable<unknown>)], isStrict);
    if (!isStrict) return JSON.stringify(String(value));
    throw new Error(`An object of the class ${value.constructor?.name} cannot be represented in JSON.`);
  }
  let members = "";
  for (const [key, member] of isMap(value) ? value : Object.entries(value)) {
    if (member === undefined) continue;
    members += `${members === "" ? "" : ","}${JSON.stringify(typeof key === "string" ? key : printValue(key, isStrict))}:`;
    members += printValue(member, isStrict);
  }
  return `{${members}}`;
}
