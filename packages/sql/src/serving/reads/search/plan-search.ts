/**
 * Matches the text searches in a scan's conditions with the table's search indexes. A search is not an access path of
 * its own. It narrows the ranges of any path, so the path keeps its order, its limit and the keys of its join. If the
 * search is one branch of an OR, the other branches add the keys that their own paths find, as in PostgreSQL's
 * BitmapOr.
 */

import type { Row } from "../../../common/values/sql-value.ts";
import { indexPrefix } from "../../../engine/views/task/result-indexes.ts";
import { rowLayoutOf } from "../../../language/planning/read-source.ts";
import type { Bounds } from "../../../language/postgresql/relations/bounds.ts";
import type { Column, Scalar } from "../../../language/postgresql/relations/scalar.ts";
import type { Search, SearchCondition } from "../../../language/postgresql/relations/search.ts";
import { documentPrefix, failureTerm } from "../../../language/postgresql/text-search/search-index.ts";
import { anyRow, combine, noRow, type TermCondition } from "../../../language/postgresql/text-search/terms.ts";
import type { SearchDocument, ViewIndex } from "../../../language/sources/source.ts";
import { orderedKeyOfColumns } from "../../../storage/stores/sort-keys.ts";
import type { AccessPath, IndexedScan } from "../access/access-path.ts";
import { prefixOf, rangesOf } from "../access/path-ranges.ts";
import type { Postings } from "./posting-lists.ts";

export interface PlannedSearch {
  readonly indexes: readonly ViewIndex[];
  /** The paths of an OR's other branches, which are not searches. */
  readonly branches: readonly AccessPath[];
  /** The positions in a join's key from which the search's queries get their values. */
  readonly usedKeys: readonly number[];
  /** Depends on the parameters. A key without values stands for all keys. */
  readonly postings: (key: Row) => Postings;
}

/** The searches among the conditions of a join. */
export interface JoinSearch {
  readonly conditions: readonly Scalar[];
  /** The outer column of each value in a key. The values of equalities come first, and are undefined here. */
  readonly keyLayout: readonly (Column | undefined)[];
}

/** Each batch of an OR reads all its lists. */
const listsMax = 16;

/** `pathOf` returns undefined unless the bounds narrow a path. */
export function planSearch(
  { scan, conditions, indexes }: IndexedScan,
  join: JoinSearch | undefined,
  pathOf: (bounds: Bounds) => AccessPath | undefined,
): PlannedSearch | undefined {
  const parts = [...conditions, ...(join?.conditions ?? [])].flatMap(({ search }) => search ?? []);
  if (parts.length === 0 || !indexes.some(({ search }) => search)) return undefined;
  const names = rowLayoutOf(scan.source);
  const planBranch = (bounds: Bounds): PlannedSearch | undefined => {
    const path = pathOf(bounds);
    return path && { indexes: [], branches: [path], usedKeys: [], postings: () => postingsOfPath(path, scan.columns) };
  };
  const plan = (condition: SearchCondition): PlannedSearch | undefined => {
    if (condition.type === "bounds")
      return allOrAny("or", condition.bounds.branches?.map(planBranch) ?? []) ?? planBranch(condition.bounds);
    if (condition.type !== "search") return allOrAny(condition.type, condition.parts.map(plan));
    const read = condition.columns.map((column) => names[scan.columns.indexOf(column)]);
    const fitting = indexes.flatMap((index) =>
      (index.search ?? []).map((document, position) => {
        const hasColumns = document.columns.every((own, at) => index.columns[own]?.name === read[at]);
        return hasColumns ? searchIn(index, document, position, condition, join?.keyLayout ?? []) : undefined;
      }),
    );
    return allOrAny("and", fitting);
  };
  // An OR that uses no search index is left to the access paths.
  return allOrAny(
    "and",
    parts.map(plan).filter((part) => part !== undefined && part.indexes.length > 0),
  );
}

function allOrAny(type: "and" | "or", all: readonly (PlannedSearch | undefined)[]): PlannedSearch | undefined {
  const parts = all.filter((part) => part !== undefined);
  if (parts.length === 0 || (type === "or" && parts.length < all.length)) return undefined;
  return {
    indexes: [...new Set(parts.flatMap(({ indexes }) => indexes))],
    branches: parts.flatMap(({ branches }) => branches),
    usedKeys: [...new Set(parts.flatMap(({ usedKeys }) => usedKeys))],
    postings: (key) =>
      combine(
        type,
        parts.map((part) => part.postings(key)),
      ),
  };
}

function searchIn(
  index: ViewIndex,
  { kind, shape, constants, settings }: SearchDocument,
  position: number,
  search: Search,
  keyLayout: JoinSearch["keyLayout"],
): PlannedSearch | undefined {
  const fits = (value: Search["constants"][number], at: number): boolean => value.evaluate([]) === constants[at];
  const usedKeys = search.query.inputs.map((column) => keyLayout.indexOf(column));
  if (kind !== search.kind || shape !== search.shape || usedKeys.includes(-1)) return undefined;
  if (shape !== "$" && JSON.stringify(settings) !== JSON.stringify(search.settings)) return undefined;
  if (!search.constants.every((value, at) => !value.isLiteral || fits(value, at))) return undefined;
  const query = search.query.compile((column) => keyLayout.indexOf(column));
  const prefix = indexPrefix(index.id) + documentPrefix(position);
  const located = (condition: TermCondition): Postings =>
    "parts" in condition
      ? combine(condition.type, condition.parts.map(located))
      : { type: condition.type, term: prefix + condition.term, index: index.id };
  // Only the operators of JSON can fail, so other searches save this read.
  const failed: Postings = shape.includes("->")
    ? { type: "term", term: indexPrefix(index.id) + failureTerm(position), index: index.id }
    : noRow;
  const postings: PlannedSearch["postings"] = (key) => {
    try {
      if ((usedKeys.length > 0 && key.length === 0) || !search.constants.every(fits)) return anyRow;
      const text = query.evaluate(key);
      return text === null ? noRow : combine("or", [located(search.termsOf(text as string)), failed]);
    } catch {
      // The recheck reports the error, if a row needs the value.
      return anyRow;
    }
  };
  const isLiteral = usedKeys.length === 0 && [query, ...search.constants].every((value) => value.isLiteral);
  return isLiteral && postings([]) === anyRow ? undefined : { indexes: [index], branches: [], usedKeys, postings };
}

/**
 * Turns the ranges of a path into posting lists, which are sorted lists of row keys. For a condition such as
 * `body @@ 'refund' OR customer = 7`, the path's rows can then be merged with the rows of the search. `layout` has the
 * columns of the rows.
 */
function postingsOfPath(path: AccessPath, layout: readonly Column[]): Postings {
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

/** Whether these paths search with queries that come from a join. */
export const searchesForKeys = (paths: readonly AccessPath[]): boolean => (paths[0]?.search?.usedKeys.length ?? 0) > 0;
