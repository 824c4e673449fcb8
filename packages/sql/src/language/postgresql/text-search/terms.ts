/**
 * The terms of a search index: which ones a value has, and which ones a search needs. A term is a latin1 string, and none
 * is the beginning of another. A row that matches a search always has the needed terms, but not the other way round.
 */

import { sortKey } from "../../../storage/stores/sort-keys.ts";
import { lower } from "../expressions/texts.ts";
import type { SearchQuery } from "./tsquery.ts";
import { readVector } from "./tsvector.ts";

/** The lexemes of a tsvector, or each three characters of a text in lower case. */
export type TermKind = "lexemes" | "trigrams";

/** `and` without parts is true for all rows, and `or` without parts for none. */
export type TermCondition<Leaf = NeededTerm> =
  Leaf | { readonly type: "and" | "or"; readonly parts: readonly TermCondition<Leaf>[] };

export interface NeededTerm {
  readonly type: "term" | "prefix";
  readonly term: string;
}

/** Raise it when a change of a function gives any value other terms. All search indexes are then built again. */
export const termsVersion = 1;
/** Further ones would hardly leave fewer rows. */
const patternTrigramsMax = 8;

export const anyRow: TermCondition<never> = { type: "and", parts: [] };
export const noRow: TermCondition<never> = { type: "or", parts: [] };

/** Flattens the parts, and leaves out those without an effect. */
export function combine<Leaf extends { readonly type: string }>(
  type: "and" | "or",
  given: readonly TermCondition<Leaf>[],
): TermCondition<Leaf> {
  const [neutral, decisive] = type === "and" ? [anyRow, noRow] : [noRow, anyRow];
  if (given.includes(decisive)) return decisive;
  const parts = given.flatMap((part) => ("parts" in part && part.type === type ? part.parts : part));
  return parts.length > 1 ? { type, parts } : (parts[0] ?? neutral);
}

export function termsOf(kind: TermKind, value: string): string[] {
  return kind === "lexemes" ? Array.from(readVector(value).keys(), sortKey) : trigramsOf(lower(value));
}

/** Positions, weights and negations are left to the recheck. */
export function termsOfQuery(query: SearchQuery | undefined): TermCondition {
  if (query === undefined) return noRow;
  if (query.operator === "!") return anyRow;
  if (query.operator !== "term")
    return combine(query.operator === "|" ? "or" : "and", [termsOfQuery(query.left), termsOfQuery(query.right)]);
  const term = sortKey(query.lexeme);
  return query.flags.startsWith("*") ? { type: "prefix", term: term.slice(0, -1) } : { type: "term", term };
}

/** For LIKE and ILIKE. `escapeSign` is one character without case. */
export function termsOfPattern(pattern: string, escapeSign: string): TermCondition {
  const pieces = [""];
  let isEscaped = false;
  for (const character of lower(pattern)) {
    const isEscape: boolean = !isEscaped && character === escapeSign;
    if (!isEscaped && !isEscape && "%_".includes(character)) pieces.push("");
    else if (!isEscape) pieces[pieces.length - 1] += character;
    isEscaped = isEscape;
  }
  // The recheck reports that error.
  if (isEscaped) return anyRow;
  const all = [...new Set(pieces.flatMap(trigramsOf))];
  const length = Math.min(all.length, patternTrigramsMax);
  const spread = Array.from({ length }, (_, at) => all[Math.round((at * (all.length - 1)) / (length - 1 || 1))]);
  return combine(
    "and",
    spread.map((term) => ({ type: "term", term: term as string })),
  );
}

/** They are in UTF-8. */
function trigramsOf(text: string): string[] {
  const bytes = Buffer.byteLength(text) === text.length ? text : Buffer.from(text).toString("latin1");
  const trigrams: string[] = [];
  for (let [end, first, second, third] = [1, -1, -1, 0]; end <= bytes.length; end++) {
    const isContinued = end < bytes.length && (bytes.charCodeAt(end) & 0xc0) === 0x80;
    if (isContinued) continue;
    if (first >= 0) trigrams.push(bytes.slice(first, end));
    first = second;
    second = third;
    third = end;
  }
  return trigrams;
}
