/** Chooses how one scan reads a view: by its key or by an index, in which direction, and which ranges. */

import { namesOf } from "../../dataflow/flow.ts";
import { defaultSpelling } from "../../parser/names.ts";
import { relationOfSource } from "../../planning/read-source.ts";
import { allBounds, type Bound, type BoundKind, type Bounds } from "../../postgresql/relations/bounds.ts";
import type { Scan, SortColumn } from "../../postgresql/relations/relation.ts";
import type { Column, Scalar } from "../../postgresql/relations/scalar.ts";
import type { ViewIndex } from "../../sources/source.ts";
import type { KeyRange } from "../../storage/key-ranges.ts";
import { afterAllKeys, ascending, nonNullKeys, orderedKey, type SortOrder } from "../../storage/sort-keys.ts";
import type { Row } from "../../values/sql-value.ts";
import { indexPrefix, rowsPrefix } from "../../views/task/result-indexes.ts";

/** What the steps above a scan can make use of. */
export interface AccessNeeds {
  /** A join has values for these columns, and needs no other rows. */
  readonly keys: readonly (Column | undefined)[];
  readonly order?: readonly SortColumn[] | undefined;
  /** Only the first rows in that order are needed. */
  readonly isLimited?: boolean;
}

export interface AccessPath {
  /** Undefined for the view's key. */
  readonly index: ViewIndex | undefined;
  /** `key` is the position in a join's key from which the column gets its value. */
  readonly columns: readonly (SortColumn & { readonly key: number })[];
  readonly bounds: Bounds;
  /** The leading columns that narrow the ranges. */
  readonly bounded: readonly Column[];
  readonly isBackward: boolean;
  /** Whether the rows come in the needed order, or only in that of its first columns. */
  readonly order: "whole" | "first columns" | "none";
  /** The positions of those columns in the scan. */
  readonly orderedBy: readonly number[];
  /** Higher for a path that probably reads fewer rows. */
  readonly score: number;
}

/** There are no statistics. A boolean or an enum has few values, so it counts less than a limit. */
const scores = { wholeKey: 100, joinKey: 5, equality: 4, limit: 3, range: 2, fewValues: 1, order: 0.5 };

export function chooseAccessPath(
  scan: Scan,
  conditions: readonly Scalar[],
  indexes: readonly ViewIndex[],
  needs: AccessNeeds,
): AccessPath {
  const all = conditions.flatMap(({ bounds }) => bounds ?? []);
  return [undefined, ...indexes]
    .map((index) => pathOf(scan, all, index, needs))
    .reduce((best, path) => (path.score > best.score ? path : best));
}

function pathOf(scan: Scan, all: readonly Bounds[], index: ViewIndex | undefined, needs: AccessNeeds): AccessPath {
  const { source } = scan;
  const names = relationOfSource(source, source.name).columns.map(({ name }) => name);
  const ofKey = (source.view?.sortedBy ?? []).map((name) => ({ name, ...ascending }));
  const { kinds } = allBounds(all);
  // A join's key follows only single values, so that no two keys share a range.
  let takesKeys = true;
  const columns = [...(index?.columns ?? []), ...ofKey].map(({ name, isDescending, areNullsFirst }) => {
    const column = scan.columns[names.indexOf(name)] as Column;
    const key = takesKeys ? needs.keys.indexOf(column) : -1;
    takesKeys &&= key >= 0 || kinds.get(column) === "value";
    return { column, isDescending, areNullsFirst, key };
  });
  const keyed = columns.flatMap(({ column, key }) => (key < 0 ? [] : [column]));
  const kindOf = (column: Column): BoundKind | undefined => (keyed.includes(column) ? "value" : kinds.get(column));
  const bounded: Column[] = [];
  for (const { column } of columns) {
    if (kindOf(column) !== undefined && !bounded.includes(column)) bounded.push(column);
    if ((kindOf(column) ?? "range") === "range") break;
  }
  const scoreOf = (column: Column): number => {
    if (kindOf(column) === "range") return scores.range;
    if (column.type.kind === "BOOLEAN" || column.type.variant === "enum") return scores.fewValues;
    return keyed.includes(column) ? scores.joinKey : scores.equality;
  };
  const isUnique = scan.keys[0].every((column) => bounded.includes(column) && kindOf(column) !== "range");
  const order = matchOrder(scan, columns, needs.order, (column) => kindOf(column) === "value");
  const ofOrder =
    (order.order === "whole" ? scores.order : 0) + (needs.isLimited && order.order !== "none" ? scores.limit : 0);
  return {
    index,
    columns,
    bounds: allBounds(all.filter((each) => bounded.some((column) => each.kinds.has(column)))),
    bounded,
    ...order,
    score: (isUnique ? scores.wholeKey : bounded.reduce((sum, column) => sum + scoreOf(column), 0)) + ofOrder,
  };
}

function matchOrder(
  scan: Scan,
  stored: readonly SortColumn[],
  needed: readonly SortColumn[] | undefined,
  isFixed: (column: Column) => boolean,
): Pick<AccessPath, "order" | "orderedBy" | "isBackward"> {
  const varying = (order: readonly SortColumn[]): SortColumn[] =>
    order.filter(({ column }, at) => !isFixed(column) && order.findIndex((each) => each.column === column) === at);
  const [have, want] = [varying(stored), varying(needed ?? [])];
  const isBackward = have[0]?.isDescending !== want[0]?.isDescending;
  const matched: Column[] = [];
  for (const [at, { column, isDescending, areNullsFirst }] of want.entries()) {
    const own = have[at];
    if (
      own?.column !== column ||
      (own.isDescending !== isDescending) !== isBackward ||
      (own.areNullsFirst !== areNullsFirst) !== isBackward
    )
      break;
    matched.push(column);
  }
  const isWhole = needed !== undefined && matched.length === want.length;
  return {
    order: isWhole ? "whole" : matched.length > 0 ? "first columns" : "none",
    orderedBy: matched.map((column) => scan.columns.indexOf(column)),
    isBackward: isBackward && matched.length > 0,
  };
}

/** Returns the range of one alternative, for one key of a join. */
export function keyRangeOf({ index, columns }: AccessPath, bounds: readonly Bound[], joinKey: Row): KeyRange {
  let prefix = index === undefined ? rowsPrefix : indexPrefix(index.id);
  for (const each of columns) {
    const own = bounds.filter(({ column }) => column === each.column);
    const value = each.key >= 0 ? joinKey[each.key] : own.find(({ operator }) => operator === "=")?.value;
    if (value === undefined) return rangeWithin(prefix, own, each);
    prefix += orderedKey(value, each);
  }
  return [prefix, prefix + afterAllKeys];
}

function rangeWithin(prefix: string, bounds: readonly Bound[], order: SortOrder): KeyRange {
  let [first, end] = bounds.length === 0 ? ["", afterAllKeys] : nonNullKeys;
  for (const { operator, value } of bounds) {
    const key = orderedKey(value, order);
    // The last character of a text's key marks its end, and is `afterAllKeys` in a descending order.
    const [before, after] =
      operator === "begins with"
        ? [key.slice(0, -1), key.slice(0, -1) + afterAllKeys.repeat(2)]
        : [key, key + afterAllKeys];
    const [lowest, highest] = operator === "<" || operator === ">" ? [after, before] : [before, after];
    if (operator[0] !== (order.isDescending ? ">" : "<") && lowest > first) first = lowest;
    if (operator[0] !== (order.isDescending ? "<" : ">") && highest < end) end = highest;
  }
  return [prefix + first, prefix + end];
}

export function printAccessPath({ index, bounded, columns, orderedBy, isBackward }: AccessPath): string {
  if (bounded.length === 0 && orderedBy.length === 0) return "";
  return [
    ` USING ${index === undefined ? "KEY" : `INDEX ${defaultSpelling(index.name)}`}`,
    bounded.length > 0 ? ` (${namesOf(bounded)})` : "",
    columns.some(({ key }) => key >= 0) ? " FOR EACH KEY OF THE JOIN" : "",
    orderedBy.length === 0 ? "" : ` IN ${isBackward ? "REVERSE " : ""}ORDER`,
  ].join("");
}
