/** Parses JSON without the losses of `JSON.parse`. All functions throw SyntaxError. */
import { toBufferView } from "../scalars/bytes.ts";
import { normalizeInteger } from "../scalars/integers.ts";
import { setOwnField } from "./exact-number.ts";
import { type JsonNumberMode, JsonScanner } from "./json-scanner.ts";

/** V8 searches several times faster for this than for `\d{16}`. */
const longNumber = new RegExp("\\d".repeat(16));
/** Without one of these, JavaScript prints each number as it is written. */
const changedNumber = /[\d.]{16}|\.\d*0\b|\d[eE]|-0|\.0{6}/;

const escapedName = /\\.[^"\\]*"\s*:/;

/** `JSON.parse` can replace a name that has an escape by one of an earlier object (nodejs/node#63785). */
const hasEscapedName = (json: string): boolean => json.includes("\\") && escapedName.test(json);

/** All numbers are rounded to doubles, as by `JSON.parse`. */
export function parseRoundedJson(json: string): unknown {
  const value: unknown = JSON.parse(json);
  // A replaced name has a backslash.
  return hasEscapedName(json) && JSON.stringify(value).includes("\\\\") ? scan(json, "double") : value;
}

/** Integers beyond 2^53 become bigints. Other numbers are rounded to doubles. */
export function parseJson(json: string | Uint8Array): unknown {
  return typeof json === "string" && !longNumber.test(json) ? parseRoundedJson(json) : scan(json, "bigint");
}

/** No number changes: where a double would, the result has a RawJsonNumber. With `text`, it has one for each number. */
export function parseExactJson(json: string | Uint8Array, numbers: "exact" | "text" = "exact"): unknown {
  const isPlain = numbers === "exact" && typeof json === "string" && !changedNumber.test(json);
  return isPlain ? parseRoundedJson(json) : scan(json, numbers);
}

/** A double prints every number with at most 15 digits and an exponent of two digits as the same number. */
const roundedNumber = new RegExp(`${"[\\d.]".repeat(16)}|\\d[eE][+-]?\\d\\d\\d`);

/**
 * Like `parseJson`, but a number that a double would round is a RawJsonNumber. `12.30` is the number 12.3. A double only
 * prints as the same number: the integer of `1.790000000123457e18` is `BigInt(String(value))`, not `BigInt(value)`.
 */
export function parseLosslessJson(json: string | Uint8Array): unknown {
  if (typeof json !== "string") return scan(json, "lossless");
  if (!roundedNumber.test(json)) return parseRoundedJson(json);
  if (!needsScanner.test(json) && !hasEscapedName(json))
    try {
      return unmarked(JSON.parse(json.replace(longToken, '"\\u0000$&"')));
    } catch {
      // A mark within a string ends it before a backslash, which is a syntax error. The scanner decides.
    }
  return scan(json, "lossless");
}

/** Long numbers are parsed as strings behind a NUL, because `JSON.parse` is twice as fast as the scanner. */
const longToken = new RegExp(String.raw`(?<![^:,[\s])-?${"[\\d.]".repeat(16)}[\d.eE+-]*(?![^,\]}\s]|\s+:)`, "g");
const needsScanner = /\\u0000|\d[eE][+-]?\d\d\d+(?![^,\]}\s])/;

/** Changes objects and lists in place. */
function unmarked(value: unknown): unknown {
  if (typeof value === "string" && value.charCodeAt(0) === 0) {
    const text = value.slice(1);
    return /^-?[1-9]\d*$/.test(text) ? normalizeInteger(BigInt(text)) : scan(text, "lossless");
  }
  if (typeof value !== "object" || value === null) return value;
  const members = value as Record<string, unknown>;
  for (const name of Object.keys(members)) {
    const member = unmarked(members[name]);
    if (member !== members[name]) setOwnField(members, name, member);
  }
  return value;
}

/** Halves of surrogate pairs have no UTF-8, so they are escaped. */
const loneSurrogate = /\p{Surrogate}/gu;

function scan(json: string | Uint8Array, numbers: JsonNumberMode): unknown {
  const bytes = typeof json === "string" ? Buffer.from(wellFormed(json)) : toBufferView(json);
  const scanner = new JsonScanner().reset(bytes);
  const value = scanner.readValue(numbers);
  scanner.finish();
  return value;
}

const wellFormed = (text: string): string =>
  text.isWellFormed() ? text : text.replace(loneSurrogate, (half) => `\\u${half.charCodeAt(0).toString(16)}`);
