/**
 * Validates `json` values, and normalizes `jsonb` values as PostgreSQL does. A row has both as text. Each `jsonb` has
 * one spelling, with sorted keys and fixed spaces: `{"bb":1,"a":2}` becomes `{"a": 2, "bb": 1}`. A text that has this
 * spelling already is called *plain*.
 */

import { formatDecimal } from "@samsa/values";
import { conditionError } from "../parser/sql-state.ts";
import { parseDecimal } from "./decimals.ts";
import { compactJson, refuseJson, trimIfValidJson } from "./json-parts.ts";

export function objectText(entries: readonly (readonly [string, string])[], colon = ":", comma = ","): string {
  return `{${entries.map(([key, json]) => JSON.stringify(key) + colon + json).join(comma)}}`;
}

/** Sorts the entries in place as jsonb does. Entries with equal keys keep their order. */
export function jsonbObjectText(entries: (readonly [string, string])[]): string {
  entries.sort(
    ([one], [other]) => Buffer.byteLength(one) - Buffer.byteLength(other) || (one < other ? -1 : Number(one > other)),
  );
  return objectText(entries, ": ", ", ");
}

export function checkedJson(text: string): string {
  return trimIfValidJson(text) ?? refuseJson(text);
}

/** Each level of a jsonb value copies its text once more. */
export const jsonDepthMax = 100;

/** Skips white space and separators, and captures the next token. */
const nextToken = /[\s,:]*("[^"\\]*(?:\\.[^"\\]*)*"|[^\s,:[\]{}]+|[[\]{}])/y;

/** The one spelling that jsonb has for valid JSON. Shorter keys come first. */
export function jsonbOf(json: string): string {
  if (isPlainJsonb(json)) return json;
  let at = 0;
  const next = (): string => {
    nextToken.lastIndex = at;
    const token = nextToken.exec(json)?.[1];
    if (token === undefined) throw conditionError("invalid_text_representation", "The JSON ends early.");
    at = nextToken.lastIndex;
    return token;
  };
  const spell = (first: string, depth: number): string => {
    if (depth > jsonDepthMax)
      throw conditionError("program_limit_exceeded", `The JSON has more than ${jsonDepthMax} levels.`);
    if (first === "[") {
      const items: string[] = [];
      for (let token = next(); token !== "]"; token = next()) items.push(spell(token, depth + 1));
      return `[${items.join(", ")}]`;
    }
    if (first !== "{") return scalarOf(first);
    const fields = new Map<string, string>();
    for (let token = next(); token !== "}"; token = next())
      fields.set(token.includes("\\") ? JSON.parse(token) : token.slice(1, -1), spell(next(), depth + 1));
    return jsonbObjectText([...fields]);
  };
  return json.startsWith("[") || json.startsWith("{") ? spell(next(), 0) : scalarOf(json);
}

function scalarOf(json: string): string {
  if (matchEnd(plainScalar, json, 0) === json.length) return json;
  const number = parseDecimal(json);
  return number === undefined ? compactJson(json) : formatDecimal(number.digits, number.scale);
}

const plainName = /"[ !#-[\]-~]*": /y;
const plainScalar =
  /"[ !#-[\]-\ud7ff]*(?:\\["\\nrt][ !#-[\]-\ud7ff]*){0,1000}"|(?:0|-?[1-9]\d{0,17})(?:\.\d{1,18})?|true|false|null/y;

/** True only for valid JSON that `jsonbOf` would not change, as most of PostgreSQL's is. It reads the text once. */
export const isPlainJsonb = (text: string): boolean => plainValueEnd(text, 0, 0) === text.length;

/** Returns the position after the value, or a negative number if the value is not plain. */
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
