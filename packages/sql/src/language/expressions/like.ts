/**
 * LIKE: `%` matches any text and `_` any one character. Each text between two `%` is searched once, from the end of the
 * previous match, so the time is at most pattern length × text length.
 */

import type { LikePredicate } from "../../common/parser/expression-tree.ts";
import { StatementError } from "../../common/statement-error.ts";
import { booleanType, formatSqlType } from "../../common/values/sql-type.ts";
import { memoizeLast } from "../functions/collections/memoize-last.ts";
import type { CompiledExpression } from "./compiled.ts";

/** Characters between two `%`; null matches any character. */
type Piece = readonly (string | null)[];

export function compileLike(
  node: LikePredicate,
  value: CompiledExpression,
  pattern: CompiledExpression,
): CompiledExpression {
  for (const [part, { type }] of [[node.value, value] as const, [node.pattern, pattern] as const]) {
    if (type !== null && type.kind !== "VARCHAR")
      throw new StatementError(part, `LIKE requires a text, but this is ${formatSqlType(type)}.`);
  }
  const { escape: escapeSign } = node;
  if (escapeSign !== undefined && [...escapeSign].length !== 1)
    throw new StatementError(node, "ESCAPE requires one character.");
  const piecesOfPattern = memoizeLast((text: string) => piecesOf(text, escapeSign));
  return {
    type: booleanType,
    evaluate: (row) => {
      const text = value.evaluate(row);
      const searched = pattern.evaluate(row);
      return text !== null && searched !== null && isLike(text as string, piecesOfPattern(searched as string));
    },
  };
}

/** Prepares a pattern for many texts. */
export function likeMatcher(pattern: string, escapeSign: string): (text: string) => boolean {
  const pieces = piecesOf(pattern, escapeSign);
  const [first, middle = [], last] = pieces;
  if (pieces.length === 3 && first?.length === 0 && last?.length === 0 && !middle.includes(null)) {
    const part = middle.join("");
    return (text) => text.includes(part);
  }
  return (text) => isLike(text, pieces);
}

function piecesOf(pattern: string, escapeSign: string | undefined): Piece[] {
  const pieces: (string | null)[][] = [[]];
  let isEscaped = false;
  for (const character of pattern) {
    if (!isEscaped && character === escapeSign) {
      isEscaped = true;
      continue;
    }
    if (!isEscaped && character === "%") pieces.push([]);
    else pieces.at(-1)?.push(!isEscaped && character === "_" ? null : character);
    isEscaped = false;
  }
  return pieces;
}

function isLike(text: string, pieces: readonly Piece[]): boolean {
  let at = 0;
  for (const [index, piece] of pieces.entries()) {
    if (index > 0 && index === pieces.length - 1) return endsWith(text, at, piece);
    let end = endOf(text, at, piece);
    while (end === undefined && index > 0 && at < text.length) {
      at += lengthAt(text, at);
      end = endOf(text, at, piece);
    }
    if (end === undefined) return false;
    at = end;
  }
  return at === text.length;
}

/** Returns the end of the piece if it matches at `at`. */
function endOf(text: string, at: number, piece: Piece): number | undefined {
  let end = at;
  for (const character of piece) {
    const isThere = character === null ? end < text.length : text.startsWith(character, end);
    if (!isThere) return undefined;
    end += character === null ? lengthAt(text, end) : character.length;
  }
  return end;
}

function endsWith(text: string, from: number, piece: Piece): boolean {
  let start = text.length;
  for (let count = 0; count < piece.length && start > 0; count++) {
    start -= start > 1 ? lengthAt(text, start - 2) : 1;
  }
  return start >= from && endOf(text, start, piece) === text.length;
}

/** Characters above U+FFFF are two code units long. */
function lengthAt(text: string, at: number): number {
  return (text.codePointAt(at) ?? 0) > 0xffff ? 2 : 1;
}
