/**
 * Turns the ranges of an access path into posting lists, which are sorted lists of row keys. For a condition such as
 * `body @@ 'refund' OR customer = 7`, the path's rows can then be merged with the rows of the search.
 */

import type { Row } from "../../../common/values/sql-value.ts";
import { indexPrefix } from "../../../engine/views/task/result-indexes.ts";
import type { Column } from "../../../language/postgresql/relations/scalar.ts";
import { combine } from "../../../language/postgresql/text-search/terms.ts";
import { orderedKeyOfColumns } from "../../../storage/stores/sort-keys.ts";
import type { AccessPath } from "../access/access-path.ts";
import { prefixOf, rangesOf } from "../access/path-ranges.ts";
import type { Postings } from "./posting-lists.ts";

/** Each batch of an OR reads all its lists. */
const listsMax = 16;

/** `layout` has the columns of the rows. */
export function postingsOfPath(path: AccessPath, layout: readonly Column[]): Postings {
  const { index, bounds } = path;
  const alternatives = bounds.alternatives();
  const ranges = rangesOf(path, alternatives, [[]]);
  if (index === undefined) return { type: "key ranges", ranges };
  // The entries with a single value in each column of the index are sorted by the rows' keys, like a term's entries.
  const prefixes = alternatives.map((each) => prefixOf(path, each, [], index.columns.length));
  if (prefixes.length > listsMax || prefixes.some(({ length }) => length < index.columns.length))
    return { type: "index ranges", index: index.id, ranges, prefixOf: entryPrefixOf(path, layout) };
  return combine(
    "or",
    prefixes.map(({ prefix }): Postings => ({ type: "term", term: prefix, index: index.id })),
  );
}

/** The returned function gives the key of a row's entry in the path's index, without the row's key at its end. */
export function entryPrefixOf({ index, columns }: AccessPath, layout: readonly Column[]): (row: Row) => string {
  const order = columns
    .slice(0, index?.columns.length)
    .map((each) => ({ ...each, index: layout.indexOf(each.column) }));
  const prefix = indexPrefix(index?.id as number);
  return (row) => prefix + orderedKeyOfColumns(row, order);
}
