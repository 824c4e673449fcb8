/** Tells the planner whether a scan by a key or an index returns its rows in the order that a query needs. */

import type { BoundKind } from "../../../language/postgresql/relations/bounds.ts";
import type { Scan, SortColumn } from "../../../language/postgresql/relations/relation.ts";
import type { Column } from "../../../language/postgresql/relations/scalar.ts";
import type { SortIndex } from "../../../storage/stores/sort-keys.ts";

export interface OrderNeeds {
  readonly order?: readonly SortColumn[] | undefined;
  /** Only the first rows in that order are needed. */
  readonly isLimited?: boolean | undefined;
  /** Rows that tie are needed together, because they can be in one group. */
  readonly holdsTies?: boolean | undefined;
  /** The ranges are merged with those of other branches of an OR. */
  readonly isBranch?: boolean | undefined;
}

export interface PathOrder {
  /** Whether the rows come in the needed order, or only in that of its first columns. */
  readonly order: "whole" | "first columns" | "none";
  /** The columns that are in order, by their positions in the scan. */
  readonly orderedBy: readonly SortIndex[];
  /** False if any order would do. */
  readonly isOrderUsed: boolean;
  readonly isBackward: boolean;
  /**
   * Set if the rows are in order only within each range, so that the ranges must be merged. The first `fixedColumns`
   * columns have one value in a range. With `splitsNulls`, the next column has NULL at the wrong end, so its NULL rows
   * get a range of their own.
   */
  readonly merge: { readonly fixedColumns: number; readonly splitsNulls: boolean } | undefined;
}

export function matchOrder(
  scan: Scan,
  stored: readonly SortColumn[],
  needs: OrderNeeds,
  kindOf: (column: Column) => BoundKind | undefined,
): PathOrder {
  const plain = match(scan, stored, needs, (column) => kindOf(column) === "value", undefined);
  if (!needs.isLimited) return plain;
  const varying = stored.findIndex(({ column }) => (kindOf(column) ?? "range") === "range");
  const fixed = (varying < 0 ? stored : stored.slice(0, varying)).map(({ column }) => column);
  const merged = match(scan, stored, needs, (column) => fixed.includes(column), fixed.length);
  return needs.isBranch || (merged.isOrderUsed && merged.orderedBy.length > plain.orderedBy.length) ? merged : plain;
}

function match(
  scan: Scan,
  stored: readonly SortColumn[],
  { order: needed, holdsTies }: OrderNeeds,
  isFixed: (column: Column) => boolean,
  fixedColumns: number | undefined,
): PathOrder {
  const isFirst = (order: readonly SortColumn[], at: number): boolean =>
    order.findIndex(({ column }) => column === order[at]?.column) === at;
  const have = stored.filter(
    ({ column }, at) =>
      !isFixed(column) && !stored.slice(0, at).some((each) => each.column === column && !each.collation?.isLoose),
  );
  const orderedBy: SortIndex[] = [];
  let [used, isBackward, splitsNulls] = [0, false, false];
  for (const [at, { column, isDescending, areNullsFirst, collation }] of (needed ?? []).entries()) {
    // Texts that are equal in a loose collation have no order in another.
    const indexed = stored.find((each) => each.column === column)?.collation;
    if (indexed?.isLoose && indexed.version !== collation?.version) break;
    if (!isFixed(column) && isFirst(needed ?? [], at)) {
      const own = have[used];
      if (own?.column !== column || own.collation?.version !== collation?.version) break;
      if (used === 0) isBackward = own.isDescending !== isDescending;
      const hasNulls = (own.areNullsFirst !== areNullsFirst) === isBackward;
      const canSplit = used === 0 && fixedColumns !== undefined;
      if ((own.isDescending !== isDescending) !== isBackward || !(hasNulls || canSplit)) break;
      splitsNulls ||= !hasNulls;
      used++;
    }
    orderedBy.push({
      index: scan.columns.indexOf(column),
      isDescending,
      areNullsFirst,
      ...(collation && { collation }),
    });
  }
  return {
    order: orderedBy.length === needed?.length && !holdsTies ? "whole" : used > 0 ? "first columns" : "none",
    orderedBy,
    isOrderUsed: used > 0,
    isBackward: isBackward && used > 0,
    merge: fixedColumns === undefined ? undefined : { fixedColumns, splitsNulls },
  };
}
