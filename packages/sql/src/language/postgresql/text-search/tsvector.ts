/**
 * Parses and prints a tsvector, such as `'cat':3 'fat':2A`: the lexemes (normalized words) of a document, with their
 * positions and weights. Rows have it as PostgreSQL's text.
 */
import { compareStandard } from "../expressions/comparisons.ts";
import { quoteLexeme, unquoteLexeme } from "./lexemes.ts";

export interface Occurrence {
  readonly position: number;
  /** From A to D. */
  readonly weight: string;
}

export type SearchVector = Map<string, Occurrence[]>;

/** PostgreSQL's limits. */
export const positionMax: number = 16_383;
const occurrencesMax = 255;

function addOccurrences(vector: SearchVector, lexeme: string, added: readonly Occurrence[], shift = 0): void {
  const known = vector.getOrInsert(lexeme, []);
  for (const { position, weight } of added)
    if (known.length < occurrencesMax && known.at(-1)?.position !== positionMax)
      known.push({ position: Math.min(position + shift, positionMax), weight });
}

export function vectorOfLexemes(lexemes: readonly (string | undefined)[]): SearchVector {
  const vector: SearchVector = new Map();
  for (const [index, lexeme] of lexemes.entries())
    if (lexeme !== undefined) addOccurrences(vector, lexeme, [{ position: index + 1, weight: "D" }]);
  return vector;
}

export function parseVector(text: string, vector: SearchVector = new Map()): SearchVector {
  // The positions continue after those that the vector has.
  const shift = lastPosition(vector);
  for (const [, lexeme = "", list] of text.matchAll(/('(?:[^'\\]|''|\\.)+'|[^\s:]+)(?::([\dA-D,]+))?/gis)) {
    const occurrences = list
      ?.toUpperCase()
      .split(",")
      .map((each) => ({ position: Number.parseInt(each, 10), weight: /[A-C]/.exec(each)?.[0] ?? "D" }));
    addOccurrences(vector, unquoteLexeme(lexeme), occurrences ?? [], shift);
  }
  return vector;
}

/** A vector is mostly read right after it was printed, as in `to_tsvector(body) @@ query`. */
let lastPrinted: { readonly text: string; readonly vector: SearchVector } | undefined;

/** Like `parseVector`, for a caller that does not change it. */
export function readVector(text: string): SearchVector {
  return text === lastPrinted?.text ? lastPrinted.vector : parseVector(text);
}

function lastPosition(vector: SearchVector): number {
  return [...vector.values()].flat().reduce((last, { position }) => Math.max(last, position), 0);
}

/** `newWeight` replaces all weights. */
export function printVector(vector: SearchVector, newWeight?: string): string {
  let text = "";
  for (const lexeme of [...vector.keys()].sort(compareStandard)) {
    text += (text && " ") + quoteLexeme(lexeme);
    let separator = ":";
    for (const { position, weight } of vector.get(lexeme) ?? []) {
      text += separator + position + ((newWeight ?? weight) === "D" ? "" : (newWeight ?? weight));
      separator = ",";
    }
  }
  lastPrinted = newWeight === undefined ? { text, vector } : undefined;
  return text;
}
