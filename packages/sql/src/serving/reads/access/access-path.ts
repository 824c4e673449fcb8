/**
 * Chooses the *access path* of one scan: whether it reads a view by the key or by an index, in which direction, and
 * which ranges. For `WHERE customer = 7 ORDER BY at DESC LIMIT 10`, an index on (customer, at) gives one range, which
 * is read backwards.
 *
 * There are no statistics, so each path gets a score from the kinds of its conditions. A *trial* is a second plan that
 * a slow query tries once these guesses have proved wrong (`../cursors/trial-plans.ts`).
 *
 * Invariant: the paths contain every row that can match. The scan's filter still checks all conditions.
 */

import { defaultSpelling } from "../../../common/parser/names.ts";
import { namesOf } from "../../../engine/dataflow/flow.ts";
import { rowLayoutOf } from "../../../language/planning/read-source.ts";
import {
  allBounds,
  type BoundKind,
  type Bounds,
  kindIn,
  noRows,
  notNullBounds,
} from "../../../language/postgresql/relations/bounds.ts";
import type { Scan, SortColumn } from "../../../language/postgresql/relations/relation.ts";
import { type Column, isSubset, type Scalar } from "../../../language/postgresql/relations/scalar.ts";
import { type IndexColumn, sortedKeyOf, type ViewIndex } from "../../../language/sources/source.ts";
import { ascending, type SortIndex } from "../../../storage/stores/sort-keys.ts";
import { type JoinSearch, type PlannedSearch, planSearch } from "../search/plan-search.ts";
import { matchOrder, type OrderNeeds, type PathOrder } from "./path-order.ts";

/** A scan with the conditions of the filter above it, and the indexes of its store. */
export interface IndexedScan {
  readonly scan: Scan;
  readonly conditions: readonly Scalar[];
  readonly indexes: readonly ViewIndex[];
}

/** What the nodes above a scan can make use of. */
export interface AccessNeeds extends OrderNeeds {
  /** A join has values for these columns, and needs no other rows. */
  readonly keys: readonly (Column | undefined)[];
  /** The order is needed among the rows of each key, and not among all rows. */
  readonly isPerKey?: boolean | undefined;
  /** A join needs only the rows that these searches find for its keys. */
  readonly joinSearch?: JoinSearch | undefined;
  /** Set for a trial: the conditions on these columns have left many rows. */
  readonly wide?: ReadonlySet<Column> | undefined;
}

export interface AccessPath extends PathOrder {
  /** Undefined for the view's key. */
  readonly index: ViewIndex | undefined;
  /** `key` is the position of the column's value in a join's key. With `isKeyCollated`, the value is a sort key. */
  readonly columns: readonly (SortColumn & { readonly key: number; readonly isKeyCollated?: boolean })[];
  readonly bounds: Bounds;
  /** The leading columns that narrow the ranges. */
  readonly bounded: readonly Column[];
  /** Higher for a path that probably reads fewer rows. */
  readonly score: number;
  /** A guess of the rows that the path reads for one key, in a table of `tableRows` rows. */
  readonly rows: number;
  /** Set if the path serves a branch of an OR in a join, and reads nothing for a key with NULL in its column. */
  readonly skipsNullKeys?: boolean | undefined;
  /**
   * Set if this path has the order for a limit, and other paths have conditions that it lacks. Both are read in turns.
   */
  readonly filter?: FilterPaths | undefined;
  /** Set if search indexes narrow the ranges. All paths of a scan have the same search. */
  readonly search?: PlannedSearch | undefined;
  /** As in `RangeRequest`. */
  readonly isExtra?: boolean | undefined;
}

export interface FilterPaths {
  readonly paths: readonly AccessPath[];
  /** The order of the ordered path, with the columns that break its ties. */
  readonly order: readonly SortIndex[];
  /** Whether `paths` have a higher score than the ordered path. */
  readonly isProbablyNarrow: boolean;
}

/** There are no statistics, so each table is taken to have this many rows. */
export const tableRows = 1e6;
/**
 * Each point stands for a condition that leaves a tenth of the rows. A boolean or an enum has few values, so it counts
 * less than a limit.
 */
const scores = {
  wholeKey: 100,
  joinKey: 5,
  equality: 4,
  limit: 3,
  range: 2,
  fewValues: 1,
  order: 0.5,
  wide: 0.1,
  or: -0.25,
};
/** The share of the rows that a limit reads. Conditions on other tables can drop most of them. */
const limitShare = 1 / 200;
/** A guess of the rows that a search finds. */
export const searchedRows = 100;

/** Returns one path, or one path for each branch of an OR. These paths can have rows in common. */
export function chooseAccessPaths(table: IndexedScan, given: AccessNeeds): readonly AccessPath[] {
  const ordered = { ...table, indexes: table.indexes.filter(({ search }) => !search) };
  const paths = chooseOrderedPaths(ordered, given);
  if (paths.every(({ rows }) => rows <= 1)) return paths;
  const join = hasRowKey(table.scan) ? given.joinSearch : undefined;
  const search = planSearch(table, join, (branch) => pathOfBranch(ordered, branch));
  if (search === undefined) return paths;
  // Of two joins that are equally good otherwise, the one with the search wins.
  const share = search.usedKeys.length > 0 ? 0.75 : 1;
  return paths.map((path) => ({ ...path, search, rows: share * Math.min(path.rows, searchedRows) }));
}

/** The best path that the branch of an OR narrows, together with the scan's other conditions. */
function pathOfBranch({ scan, conditions, indexes }: IndexedScan, branch: Bounds): AccessPath | undefined {
  if (branch.kinds.size === 0) return undefined;
  const all = [branch, ...conditions.flatMap(({ bounds }) => bounds ?? [])];
  const paths = [undefined, ...indexes].map((index) => pathOf(scan, all, index, { keys: [] }));
  const narrowed = paths.filter(({ bounded }) => bounded.some((column) => branch.kinds.has(column)));
  return bestOf(narrowed.map((path) => [path]))?.[0];
}

/** The positions in a join's key that narrow what the paths read. */
export function usedKeysOf(paths: readonly AccessPath[]): number[] {
  const all = paths.flatMap(({ columns, search }) => [...columns.map(({ key }) => key), ...(search?.usedKeys ?? [])]);
  return [...new Set(all)].filter((key) => key >= 0).sort((one, other) => one - other);
}

/** Whether `path` is better than `other` by more than the sort that it may save. */
export const readsLess = (path: AccessPath, other: AccessPath): boolean =>
  path.score > other.score + scores.order || !isSubset(path.bounded, other.bounded);

function chooseOrderedPaths(table: IndexedScan, given: AccessNeeds): Paths {
  const { scan, conditions } = table;
  const all = conditions.flatMap(({ bounds }) => (bounds === undefined ? [] : given.wide ? asRange(bounds) : bounds));
  if (all.includes(noRows)) return [{ ...pathOf(scan, [], undefined, given), bounds: noRows, rows: 0 }];
  const { kinds } = allBounds(all);
  const needs = { ...given, order: given.order?.filter(({ column }) => kinds.get(column) !== "value") };
  const best = bestOf(candidatesOf(table, all, needs)) as Paths;
  const mayRace = needs.isLimited && !needs.isPerKey && hasRowKey(scan) && !best.some(takesKeys);
  const paths = (mayRace && withFilterPaths(best, table, all, { ...needs, keys: [] })) || best;
  return paths.map((path) => withoutNulls(path, conditions));
}

/** A trial also takes IS NOT NULL for narrow. */
function asRange(bounds: Bounds): Bounds {
  return bounds.notNull ? { ...bounds, kinds: new Map([[bounds.notNull, "range"]]) } : bounds;
}

/** An order can begin with many NULLs that a condition drops, as in `at IS NOT NULL ORDER BY at DESC`. */
function withoutNulls(path: AccessPath, conditions: readonly Scalar[]): AccessPath {
  const next = path.columns.find(({ column }) => !path.bounded.includes(column))?.column;
  if (!path.isOrderUsed || !next || !conditions.some(({ strictIn }) => strictIn?.includes(next))) return path;
  return { ...path, bounds: allBounds([path.bounds, notNullBounds(next)]) };
}

type Paths = readonly AccessPath[];

/** Only the rows of a table have a key, which is needed to recognize a row that two paths return. */
export const hasRowKey = ({ source }: Scan): boolean => source.kind === "TABLE";
const takesKeys = ({ columns }: AccessPath): boolean => columns.some(({ key }) => key >= 0);

/** The key, each index, and for each OR the best paths of its branches. */
function candidatesOf({ scan, indexes }: IndexedScan, all: readonly Bounds[], needs: AccessNeeds): Paths[] {
  const singles = (bounds: readonly Bounds[], own: AccessNeeds): Paths[] =>
    [undefined, ...indexes].map((index) => [pathOf(scan, bounds, index, own)]);
  const disjunctions = hasRowKey(scan) ? all.filter(({ branches }) => branches !== undefined) : [];
  const unions = disjunctions.map(({ branches = [] }) =>
    branches.flatMap((branch) => bestOf(singles([branch, ...all], { ...needs, keys: [], isBranch: true })) ?? []),
  );
  return [...singles(all, needs), ...unions];
}

/** Among equally good candidates, the first wins. */
function bestOf(candidates: readonly Paths[]): Paths | undefined {
  const scoreOf = (paths: Paths): number =>
    Math.min(...paths.map(({ score }) => score)) + (paths.length > 1 ? scores.or : 0);
  return candidates.reduce<Paths | undefined>(
    (best, paths) => (best === undefined || scoreOf(paths) > scoreOf(best) ? paths : best),
    undefined,
  );
}

/** Returns undefined unless the order and a condition need different indexes. Only the rows can tell which is better. */
function withFilterPaths(
  best: Paths,
  table: IndexedScan,
  all: readonly Bounds[],
  needs: AccessNeeds,
): Paths | undefined {
  const isOrdered = (paths: Paths): boolean => paths.every(({ order }) => order !== "none");
  const isProbablyNarrow = !isOrdered(best);
  if (best.every(({ score }) => score >= scores.wholeKey)) return undefined;
  const singles = (): Paths[] => candidatesOf(table, all, needs).filter(({ length }) => length === 1);
  const [ordered, second] = (isProbablyNarrow ? bestOf(singles().filter(isOrdered)) : best) ?? [];
  if (ordered === undefined || second !== undefined || !ordered.isOrderUsed) return undefined;
  const isNarrower = ({ bounded }: AccessPath): boolean => bounded.some((column) => !ordered.bounded.includes(column));
  const unordered = candidatesOf(table, all, { keys: [], wide: needs.wide });
  const paths = bestOf(unordered.filter((each) => each.every(isNarrower)));
  if (paths === undefined) return undefined;
  const ties = ordered.columns.map(({ column, isDescending, areNullsFirst, collation }) => ({
    collation,
    index: table.scan.columns.indexOf(column),
    isDescending: isDescending !== ordered.isBackward,
    areNullsFirst: areNullsFirst !== ordered.isBackward,
  }));
  const filter = {
    paths: isProbablyNarrow ? paths : paths.map((path) => ({ ...path, isExtra: true })),
    order: [...ordered.orderedBy, ...ties],
    isProbablyNarrow,
  };
  const isExtra = isProbablyNarrow || ordered.isExtra;
  return [{ ...ordered, rows: best.reduce((sum, { rows }) => sum + rows, 0), filter, isExtra }];
}

function pathOf(scan: Scan, all: readonly Bounds[], index: ViewIndex | undefined, needs: AccessNeeds): AccessPath {
  const { source } = scan;
  const names = rowLayoutOf(source);
  const ofKey = sortedKeyOf(source).map((name) => ({ name, ...ascending }));
  const bounds = allBounds(all);
  const kinds = new Map<Column, BoundKind | undefined>(bounds.kinds);
  // A join's key follows only single values, so that no two keys share a range.
  let followsKeys = true;
  const columns = [...(index?.columns ?? []), ...ofKey].map(({ name, ...order }: IndexColumn, at, stored) => {
    const column = scan.columns[names.indexOf(name)] as Column;
    const version = order.collation?.version;
    if (stored.findIndex((each) => each.name === name) === at) kinds.set(column, kindIn(bounds, column, version));
    const isItsKey = ({ keyOf }: Partial<Scalar> = {}): boolean =>
      keyOf?.column === column && keyOf.collation.version === version;
    const key = followsKeys ? needs.keys.findIndex((each) => each === column || isItsKey(each?.definition)) : -1;
    followsKeys &&= key >= 0 || kinds.get(column) === "value";
    return { column, ...order, key, ...(key >= 0 && needs.keys[key] !== column && { isKeyCollated: true }) };
  });
  const keyed = columns.flatMap(({ column, key }) => (key < 0 ? [] : [column]));
  const kindOf = (column: Column): BoundKind | undefined =>
    keyed.includes(column) ? (needs.isPerKey ? "value" : "list") : kinds.get(column);
  const bounded: Column[] = [];
  for (const { column } of columns) {
    if (kindOf(column) !== undefined && !bounded.includes(column)) bounded.push(column);
    if ((kindOf(column) ?? "range") === "range") break;
  }
  const scoreOf = (column: Column): number => {
    if (needs.wide?.has(column) && !keyed.includes(column)) return scores.wide;
    if (kindOf(column) === "range") return scores.range;
    if (column.type.kind === "BOOLEAN" || column.type.variant === "enum") return scores.fewValues;
    return keyed.includes(column) ? scores.joinKey : scores.equality;
  };
  const isUnique = scan.keys[0].every((column) => bounded.includes(column) && kindOf(column) !== "range");
  const ofBounds = isUnique ? scores.wholeKey : bounded.reduce((sum, column) => sum + scoreOf(column), 0);
  const order = matchOrder(scan, columns, needs, kindOf);
  const stopsEarly = needs.isLimited && order.order !== "none";
  // A limit reads as many rows from a range as from all rows.
  const narrowing = stopsEarly ? bounded.filter((column) => kindOf(column) !== "range") : bounded;
  const share = (stopsEarly ? limitShare : 1) / 10 ** narrowing.reduce((sum, column) => sum + scoreOf(column), 0);
  return {
    index,
    columns,
    bounds: allBounds(all.filter((each) => bounded.some((column) => each.kinds.has(column)))),
    bounded,
    ...order,
    score: ofBounds + (order.order === "whole" ? scores.order : 0) + (stopsEarly ? scores.limit : 0),
    rows: isUnique ? 1 : Math.max(2, tableRows * share),
    isExtra: needs.wide && true,
  };
}

export function printAccessPaths(paths: readonly AccessPath[]): string {
  if (paths.every(({ bounds }) => bounds === noRows)) return " SKIPPED";
  const used = paths.filter(({ bounded, isOrderUsed }) => bounded.length > 0 || isOrderUsed);
  const parts = [used.map(printAccessPath).join(" OR "), paths[0]?.search && printSearch(paths[0].search)].filter(
    Boolean,
  );
  return parts.length === 0 ? "" : ` USING ${parts.join(" AND ")}`;
}

function printSearch({ indexes, branches, usedKeys }: PlannedSearch): string {
  const names = indexes.map(({ name }) => defaultSpelling(name)).join(", ");
  const search = `SEARCH INDEX ${names}${usedKeys.length > 0 ? " FOR EACH ROW OF THE JOIN" : ""}`;
  return [search, ...new Set(branches.map(printAccessPath))].join(" WITH ");
}

function printAccessPath({ index, bounded, columns, isOrderUsed, isBackward, merge, filter }: AccessPath): string {
  return [
    index === undefined ? "KEY" : `INDEX ${defaultSpelling(index.name)}`,
    bounded.length > 0 ? ` (${namesOf(bounded)})` : "",
    columns.some(({ key }) => key >= 0) ? " FOR EACH KEY OF THE JOIN" : "",
    isOrderUsed ? `${merge ? " MERGED" : ""} IN ${isBackward ? "REVERSE " : ""}ORDER` : "",
    filter ? `, IN TURNS WITH ${filter.paths.map(printAccessPath).join(" OR ")}` : "",
  ].join("");
}
