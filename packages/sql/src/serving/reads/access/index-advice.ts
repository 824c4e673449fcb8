/** Finds the indexes with which a SELECT would read fewer rows, by offering likely indexes to the planner. */

import { defaultSpelling } from "../../../common/parser/names.ts";
import { rowLayoutOf } from "../../../language/planning/read-source.ts";
import { isIndexable } from "../../../language/postgresql/binding/condition-bounds.ts";
import { indexedCollationOf, spellingOfColumn } from "../../../language/postgresql/binding/sources.ts";
import { quoteName, quoteQualifiedName } from "../../../language/postgresql/parser/words.ts";
import { allBounds } from "../../../language/postgresql/relations/bounds.ts";
import type { Relation, Scan, SortColumn } from "../../../language/postgresql/relations/relation.ts";
import { type Column, isEquality, type Scalar } from "../../../language/postgresql/relations/scalar.ts";
import { inputsOf } from "../../../language/postgresql/relations/traverse.ts";
import type { DataSource, IndexColumn, ViewIndex } from "../../../language/sources/source.ts";
import { ascending } from "../../../storage/stores/sort-keys.ts";
import { declaredIndexes, planReads } from "../select/plan-reads.ts";
import type { PlannedStandardSelect } from "../select/plan-select.ts";
import { type AccessPath, readsLess } from "./access-path.ts";
import { rangeFeedsOf } from "./feeds.ts";
import { byCollatedColumn, type IndexesOf } from "./plan-feeds.ts";

/** What the nodes above a relation could make use of. */
interface Uses {
  /** The columns by which each join or group finds its rows. */
  readonly keys: readonly (readonly Column[])[];
  /** The orders in which only the first rows may be needed. */
  readonly orders: readonly (readonly SortColumn[])[];
}

type Candidate = readonly [DataSource, readonly IndexColumn[]];

/** Returns the lines that EXPLAIN adds to the plan. */
export function printHints(plan: PlannedStandardSelect): string[] {
  const indexes = adviseIndexes(plan, declaredIndexes);
  if (indexes.length > 0) return indexes.map((statement) => `Hint: It would read fewer rows after ${statement}`);
  const { feed, isBuffered } = planReads(plan, declaredIndexes);
  const names = rangeFeedsOf(feed).flatMap(({ scan, paths }) => (paths.some(isWhole) ? [scan.source.name] : []));
  if (!isBuffered || names.length === 0) return [];
  const whole = [...new Set(names)].map(defaultSpelling).join(", ");
  return [`Hint: It reads all rows of ${whole}. If it is frequent, keep its result in a materialized view.`];
}

const isWhole = ({ bounded, orderedBy, rows, search }: AccessPath): boolean =>
  rows > 0 && !search && bounded.length === 0 && orderedBy.length === 0;

/** Returns a CREATE INDEX statement for each index that would help. */
export function adviseIndexes(plan: PlannedStandardSelect, indexesOf: IndexesOf): string[] {
  const all = candidatesOf(plan.relation, { keys: [], orders: plan.limit === undefined ? [] : [plan.order] });
  const byText = new Map(all.map((candidate) => [printIndex(...candidate), candidate]));
  // Among equally good indexes the planner takes the first.
  const offered = [...byText]
    .sort(([, [, one]], [, [, other]]) => one.length - other.length)
    .map(([name, [source, columns]], at) => ({ source, index: { id: -1 - at, name, columns } satisfies ViewIndex }));
  const { feed } = planReads(plan, (source) =>
    indexesOf(source)?.concat(offered.flatMap((each) => (each.source === source ? [each.index] : []))),
  );
  const present = rangeFeedsOf(planReads(plan, indexesOf).feed);
  const used = rangeFeedsOf(feed).flatMap(({ relation, paths, rowKey }) => {
    const others = present
      .flatMap((each) => (each.relation.columns[0] === relation.columns[0] ? each.paths : []))
      .flatMap((path) => [path, ...(path.filter?.paths ?? [])]);
    // Few rows tie in all columns but the key.
    const sorted = ({ orderedBy }: AccessPath): number =>
      orderedBy.filter(({ index }) => !rowKey.includes(index)).length;
    return paths
      .flatMap(advisedPathsOf)
      .filter((path) => others.every((other) => readsLess(path, other) || sorted(path) > sorted(other)));
  });
  return [...new Set(used.flatMap(({ index }) => (index !== undefined && index.id < 0 ? [index.name] : [])))];
}

/** Of two paths that are read in turns, a probably narrow filter needs no index for the order. */
function advisedPathsOf(path: AccessPath): readonly AccessPath[] {
  return path.filter?.isProbablyNarrow ? path.filter.paths : [path, ...(path.filter?.paths ?? [])];
}

function candidatesOf(node: Relation, uses: Uses): Candidate[] {
  if (node.type === "scan") return candidatesOfScan(node, [], uses);
  if (node.type === "filter" && node.input.type === "scan") return candidatesOfScan(node.input, node.conditions, uses);
  return inputsOf(node).flatMap((input) => candidatesOf(input, usesBelow(node, uses)));
}

function usesBelow(node: Relation, uses: Uses): Uses {
  switch (node.type) {
    case "join": {
      const columns = node.comparisons.filter(isEquality).flatMap(({ left, right }) => [left, right]);
      return { ...uses, keys: [...uses.keys, columns] };
    }
    case "aggregate": {
      // These orders serve min and max.
      const orders = node.calls.map(({ value }) => value.inputs.map((column) => ({ column, ...ascending })));
      return { ...uses, orders: [...uses.orders, ...orders] };
    }
    case "ordered":
      return { ...uses, orders: node.calls.some(({ limit }) => limit !== undefined) ? [node.order] : [] };
    case "rename": {
      const own = (column: Column): Column => node.input.columns[node.columns.indexOf(column)] ?? column;
      return {
        keys: uses.keys.map((columns) => columns.map(own)),
        orders: uses.orders.map((order) => order.map((each) => ({ ...each, column: own(each.column) }))),
      };
    }
    default:
      return uses;
  }
}

/** An index begins with the columns that have one value, and ends with a list, a range or the order. */
function candidatesOfScan(scan: Scan, conditions: readonly Scalar[], { keys, orders }: Uses): Candidate[] {
  const { source } = scan;
  const names = rowLayoutOf(source);
  const nameOf = (column: Column): string => names[scan.columns.indexOf(column)] ?? "";
  const isUsable = (column: Column): boolean =>
    isIndexable(column.type) && source.columns.some(({ name }) => name === nameOf(column));
  const bounded = [...allBounds(conditions.flatMap(({ bounds }) => bounds ?? [])).kinds];
  const columnsOf = (kind: string): SortColumn[] =>
    bounded.flatMap(([column, own]) => (own === kind && isUsable(column) ? [{ column, ...ascending }] : []));
  const [values, lists, ranges] = [columnsOf("value"), columnsOf("list"), columnsOf("range")];
  const sorted = orders
    .map((order) => order.map(byCollatedColumn))
    .map((order) => order.slice(0, [...order.map(({ column }) => isUsable(column)), false].indexOf(false)));
  const ends = [[], ...ranges.map((range) => [range]), ...sorted];
  return [[], ...keys].flatMap((key) =>
    ends.flatMap((end): Candidate[] => {
      const all = [
        ...values,
        ...key
          .map((each) => each.definition?.keyOf?.column ?? each)
          .filter(isUsable)
          .map((column) => ({ column, ...ascending })),
        ...lists,
        ...end,
      ];
      const columns = all
        .filter(({ column }, at) => all.findIndex((each) => each.column === column) === at)
        .map(({ column, isDescending, areNullsFirst }) => ({
          name: nameOf(column),
          isDescending,
          areNullsFirst,
          ...indexedCollationOf({ name: nameOf(column), type: column.type }, source),
        }));
      return columns.length === 0 ? [] : [[source, columns]];
    }),
  );
}

function printIndex(source: DataSource, columns: readonly IndexColumn[]): string {
  const printed = columns.map((column) => quoteName(spellingOfColumn(source, column.name)) + printSortOrder(column));
  return `CREATE INDEX ON ${quoteQualifiedName(defaultSpelling(source.name))} (${printed.join(", ")});`;
}

/** What follows the name of a column in CREATE INDEX. It is empty for the default order. */
export function printSortOrder({ isDescending, areNullsFirst }: Omit<IndexColumn, "name">): string {
  const nulls = areNullsFirst === isDescending ? "" : ` NULLS ${areNullsFirst ? "FIRST" : "LAST"}`;
  return `${isDescending ? " DESC" : ""}${nulls}`;
}
