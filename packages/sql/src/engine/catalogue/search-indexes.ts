/**
 * Defines a *search index* from CREATE INDEX … USING gin. Each item of that statement, such as `to_tsvector('english',
 * title)`, is a *document*. The index has an entry for each of its *terms*, which are words or trigrams.
 */

import { hash } from "node:crypto";
import { defineDocument } from "../../language/postgresql/text-search/search-index.ts";
import { termsVersion } from "../../language/postgresql/text-search/terms.ts";
import type { DataSource, ViewIndex } from "../../language/sources/source.ts";
import { ascending } from "../../storage/stores/sort-keys.ts";

export interface DefinedSearch extends Pick<ViewIndex, "columns" | "search"> {
  /** For each item that the index leaves out. `search` is undefined if that is true of all. */
  readonly reasons: readonly (readonly [item: string, reason: string])[];
}

/** As in PostgreSQL. */
const documentsMax = 32;
const numbersMax = 2 ** 32;
let idOffset: number | undefined;

/** The id depends on how this server computes terms. So a server never reads entries that were computed otherwise. */
export function idOfSearchIndex(statementNumber: number): number {
  // The id stays below those of the indexes that views derive for their joins.
  idOffset ??= numbersMax * (1 + (hash("sha256", `${termsVersion} ${countLetters()}`, "buffer").readUInt16BE() >> 3));
  return idOffset + statementNumber;
}

/** Node's version of Unicode decides the terms too, and each version adds letters to the first two planes. */
function countLetters(): number {
  const letter = /[\p{L}\p{M}\p{Nd}]/u;
  let count = 0;
  for (let code = 0; code < 0x2_0000; code++) count += Number(letter.test(String.fromCodePoint(code)));
  return count;
}

export function defineSearch(items: readonly string[], source: DataSource): DefinedSearch {
  const defined = items.map((item, at) =>
    at < documentsMax ? defineDocument(item, source) : `an index can have at most ${documentsMax} columns`,
  );
  const documents = defined.filter((each) => typeof each !== "string");
  const names = [...new Set(documents.flatMap(({ columns }) => columns))];
  const search = documents.map((each) => ({ ...each, columns: each.columns.map((name) => names.indexOf(name)) }));
  return {
    columns: names.map((name) => ({ name, ...ascending })),
    ...(search.length > 0 && { search }),
    reasons: defined.flatMap((each, at) => (typeof each === "string" ? [[items[at] as string, each] as const] : [])),
  };
}
