/**
 * Computes the entries of a search index. A row has one entry for each of its *terms*, which are lexemes or trigrams.
 * The key of an entry consists of the index's prefix, the term and the row's key. The value is empty.
 */

import type { Row } from "../../../common/values/sql-value.ts";
import { compileSearchIndex } from "../../../language/postgresql/text-search/search-index.ts";
import type { DataSource, ViewIndex } from "../../../language/sources/source.ts";
import { isIdentical } from "../../../storage/stores/row-map.ts";
import { currentResult } from "../../dataflow/operators/result-rows.ts";

export type EntryChange = readonly [key: string, entry: Row | undefined, before?: Row | undefined];

/** Returns the entries that differ between two versions of a row. `rowKey` has no prefix. */
export type SearchEntries = (rowKey: string, before: Row | undefined, after: Row | undefined) => EntryChange[];

const present: Row = [];
const noTerms: ReadonlySet<string> = new Set();

export const isSearchEntry = (entry: Row | undefined): boolean => entry?.length === 0;

/** Returns undefined for an ordered index, and if this version of the view lacks a column. */
export function searchEntriesOf(
  index: ViewIndex,
  view: Pick<DataSource, "columns">,
  prefix: string,
  rowOf: (entry: Row) => Row = (entry) => currentResult(entry).value,
): SearchEntries | undefined {
  const compiled = index.search && compileSearchIndex(index, view);
  if (compiled === undefined) return undefined;
  const { inputs, termsOf } = compiled;
  return (rowKey, before, after) => {
    const [oldRow, newRow] = [before && rowOf(before), after && rowOf(after)];
    if (oldRow && newRow && inputs.every((at) => isIdentical(oldRow[at] ?? null, newRow[at] ?? null))) return [];
    const [old, added] = [oldRow ? termsOf(oldRow) : noTerms, newRow ? termsOf(newRow) : noTerms];
    const changes: EntryChange[] = [];
    for (const term of old) if (!added.has(term)) changes.push([prefix + term + rowKey, undefined, present]);
    for (const term of added) if (!old.has(term)) changes.push([prefix + term + rowKey, present]);
    return changes;
  };
}
