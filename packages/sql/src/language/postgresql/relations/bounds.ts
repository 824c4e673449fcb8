/**
 * The ranges of column values that a condition allows, from which an index scan is chosen. Bounds can let more rows
 * pass than the condition, but never fewer.
 *
 * For example, `a IN (1, 2) AND b > 5` has two *alternatives*: [a = 1, b > 5] and [a = 2, b > 5]. It restricts `a` with
 * the *kind* `list`, and `b` with the kind `range`. The kinds are known at planning, but the values can be parameters.
 */
import type { Collation } from "../../../common/values/sql-type.ts";
import type { SqlValue } from "../../../common/values/sql-value.ts";
import type { Column } from "./scalar.ts";

/** `=` with NULL stands for IS NULL. `like` is equality in a loose collation, which can equate different texts. */
export interface Bound {
  readonly column: Column;
  readonly operator: "=" | "like" | "<" | "<=" | ">" | ">=" | "begins with" | "is not null";
  readonly value: SqlValue;
  /** The collation of the comparison, if it matters. */
  readonly collation?: Collation | undefined;
}

/** How a column is restricted. The narrowest kind comes first. */
const boundKinds = ["value", "list", "range"] as const;
export type BoundKind = (typeof boundKinds)[number];

export interface Bounds {
  /** The columns that all alternatives restrict. */
  readonly kinds: ReadonlyMap<Column, BoundKind>;
  /**
   * For a column that `kinds` has as a range: its kind in an index with this collation. Other indexes cannot use it.
   */
  readonly collated?: readonly CollatedKind[];
  /**
   * A matching row satisfies all bounds of one alternative. This is a function because bounds can depend on parameters.
   */
  readonly alternatives: () => readonly (readonly Bound[])[];
  /** Set for an OR over different columns: its alternatives, grouped by the columns that they restrict. */
  readonly branches?: readonly Bounds[] | undefined;
  /** Set if the bounds only leave out the NULLs of this column. */
  readonly notNull?: Column | undefined;
}

export interface CollatedKind {
  readonly column: Column;
  readonly version: string | undefined;
  readonly kind: BoundKind;
}

/** Beyond this many combinations, a further list is left to the filter. */
const combinationsMax = 10_000;
const branchesMax = 16;

export const unbounded: Bounds = { kinds: new Map(), alternatives: () => [[]] };
/** The bounds of a condition that is false for all rows. */
export const noRows: Bounds = { kinds: new Map(), alternatives: () => [] };

/** The bounds of IS NOT NULL. They give the column no kind, because they rarely narrow a scan much. */
export function notNullBounds(column: Column): Bounds {
  return {
    kinds: new Map(),
    alternatives: () => [[{ column, operator: "is not null", value: null }]],
    notNull: column,
  };
}

export function allBounds(parts: readonly Bounds[]): Bounds {
  if (parts.includes(noRows)) return noRows;
  const kinds = new Map<Column, BoundKind>();
  for (const [column, kind] of parts.flatMap((part) => [...part.kinds]))
    if (boundKinds.indexOf(kind) <= boundKinds.indexOf(kinds.get(column) ?? "range")) kinds.set(column, kind);
  const alternatives: Bounds["alternatives"] = () => {
    let all = unbounded.alternatives();
    for (const part of parts) {
      const own = part.alternatives();
      if (all.length * own.length <= Math.max(combinationsMax, all.length, own.length))
        all = all.flatMap((bounds) => own.map((more) => [...bounds, ...more]));
    }
    return all;
  };
  return (
    (parts.length === 1 && parts[0]) || {
      kinds,
      collated: parts.flatMap(({ collated = [] }) => collated),
      alternatives,
    }
  );
}

/** Like `allBounds`, but it keeps the branches of one OR among the parts, each with the bounds of the other parts. */
export function allBoundsWithBranches(parts: readonly Bounds[]): Bounds {
  const all = allBounds(parts);
  const split = parts.find(({ branches }) => branches !== undefined);
  if (split === undefined || all === noRows) return all;
  const others = parts.filter((part) => part !== split);
  return { ...all, branches: split.branches?.map((branch) => allBounds([branch, ...others])) };
}

export function anyBounds(given: readonly Bounds[]): Bounds {
  const parts = given.flatMap((part) => part.branches ?? [part]);
  const columns = [...new Set(parts.flatMap(({ kinds }) => [...kinds.keys()]))];
  const groups = [...Map.groupBy(parts, ({ kinds }) => columns.map((column) => kinds.has(column)).join()).values()];
  const canSplit = groups.length > 1 && groups.length <= branchesMax && parts.every(({ kinds }) => kinds.size > 0);
  return canSplit ? { ...commonBounds(given), branches: groups.map(commonBounds) } : commonBounds(given);
}

function commonBounds(parts: readonly Bounds[]): Bounds {
  const kinds = new Map<Column, BoundKind>();
  for (const column of parts[0]?.kinds.keys() ?? []) {
    const own = parts.map((part) => part.kinds.get(column));
    if (!own.includes(undefined)) kinds.set(column, own.includes("range") ? "range" : "list");
  }
  if (kinds.size === 0) return unbounded;
  const collated = (parts[0]?.collated ?? []).flatMap(({ column, version }): CollatedKind[] => {
    const own = parts.map((part) => kindIn(part, column, version));
    return own.includes(undefined) ? [] : [{ column, version, kind: own.includes("range") ? "range" : "list" }];
  });
  const alternatives: Bounds["alternatives"] = () => parts.flatMap((part) => part.alternatives());
  return (parts.length === 1 && parts[0]) || { kinds, collated, alternatives };
}

/** Returns how the bounds restrict the column in an index whose collation has this version. */
export function kindIn(
  { kinds, collated = [] }: Bounds,
  column: Column,
  version: string | undefined,
): BoundKind | undefined {
  const own = collated.filter((each) => each.column === column);
  if (own.length === 0 || kinds.get(column) !== "range") return kinds.get(column);
  return boundKinds.find((kind) => own.some((each) => each.kind === kind && each.version === version));
}
