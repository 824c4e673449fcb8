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
  if (depth > jsonDepthMax) throw new Error(`The JSON has more than ${jsonDepthMax} levels.`);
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
