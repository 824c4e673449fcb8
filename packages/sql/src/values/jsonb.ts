/** The texts of `json` and `jsonb`. */

import { formatDecimal } from "@samsa/values";
import { conditionError } from "../parser/sql-state.ts";
import { parseDecimal } from "./decimals.ts";
import { compactJson, splitJsonArray, splitJsonObject, trimIfValidJson } from "./json-parts.ts";

export function objectText(entries: readonly (readonly [string, string])[], colon = ":", comma = ","): string {
  return `{${entries.map(([key, json]) => JSON.stringify(key) + colon + json).join(comma)}}`;
}

export function checkedJson(text: string): string {
  const json = trimIfValidJson(text);
  if (json === undefined)
    throw conditionError("invalid_text_representation", `'${text.slice(0, 100)}' is not valid JSON.`);
  return json;
}

/** Each level of a jsonb value reads its text once more. */
export const jsonDepthMax = 100;

/** The one spelling that jsonb has for valid JSON. Shorter keys come first. */
export function jsonbOf(json: string, depth = 0): string {
  if (depth > jsonDepthMax)
    throw conditionError("program_limit_exceeded", `The JSON has more than ${jsonDepthMax} levels.`);
  const items = splitJsonArray(json);
  if (items !== undefined) return `[${items.map((item) => jsonbOf(item, depth + 1)).join(", ")}]`;
  const fields = splitJsonObject(json);
  if (fields === undefined) {
    const number = parseDecimal(json);
    return number === undefined ? compactJson(json) : formatDecimal(number.digits, number.scale);
  }
  const sorted = [...fields].sort(
    ([one], [other]) => Buffer.byteLength(one) - Buffer.byteLength(other) || (one < other ? -1 : 1),
  );
  return objectText(
    sorted.map(([key, item]) => [key, jsonbOf(item, depth + 1)]),
    ": ",
    ", ",
  );
}

const plainName = /"[ !#-[\]-~]*": /y;
const plainScalar =
  /"[ !#-[\]-\ud7ff]*(?:\\["\\nrt][ !#-[\]-\ud7ff]*){0,1000}"|(?:0|-?[1-9]\d{0,17})(?:\.\d{1,18})?|true|false|null/y;

/** True only for valid JSON that `jsonbOf` would not change, as most of PostgreSQL's is. It reads the text once. */
export const isPlainJsonb = (text: string): boolean => plainValueEnd(text, 0, 0) === text.length;

/** Negative if the value has another spelling. */
function plainValueEnd(text: string, start: number, depth: number): number {
  if (depth > jsonDepthMax) return -1;
  const closing = text[start] === "{" ? "}" : text[start] === "[" ? "]" : undefined;
  if (closing === undefined) return matchEnd(plainScalar, text, start);
  if (text[start + 1] === closing) return start + 2;
  for (let at = start + 1, previous = ""; ; at += 2) {
    if (closing === "}") {
      const end = matchEnd(plainName, text, at);
      if (end < 0) return -1;
      const name = text.slice(at, end);
      if (name.length === previous.length ? name <= previous : name.length < previous.length) return -1;
      previous = name;
      at = end;
    }
    at = plainValueEnd(text, at, depth + 1);
    if (text[at] === closing) return at + 1;
    if (at < 0 || !text.startsWith(", ", at)) return -1;
  }
}

function matchEnd(sticky: RegExp, text: string, start: number): number {
  sticky.lastIndex = start;
  return sticky.test(text) ? sticky.lastIndex : -1;
}
