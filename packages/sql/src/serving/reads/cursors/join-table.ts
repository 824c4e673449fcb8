/**
 * The hash table of a join. It holds the kept rows, which come from one input, and finds the matches of the probing
 * rows, which come from the other input.
 *
 * The join's equalities form the hash key. If the join also has an inequality, the kept rows of each key are sorted by
 * its column, and a binary search finds the matching range. All other conditions are tested for each pair of rows.
 */

import { newRow } from "../../../common/values/new-row.ts";
import type { Row, SqlValue } from "../../../common/values/sql-value.ts";
import { indexIn } from "../../../engine/dataflow/flow.ts";
import { concatRows, type Evaluate } from "../../../engine/dataflow/operators/operator.ts";
import type { Join } from "../../../language/postgresql/relations/relation.ts";
import {
  type Column,
  type Comparison,
  columnComparison,
  isEquality,
} from "../../../language/postgresql/relations/scalar.ts";
import { ascending, compareSortValues } from "../../../storage/stores/sort-keys.ts";
import type { Waits } from "../select/waits.ts";
import { type Batches, batchLength, hasNullIn, holdsAll } from "./cursor.ts";
import { type CursorRun, type Expression, expressionOf } from "./cursor-run.ts";
import { DistinctRows } from "./distinct-rows.ts";

export interface JoinColumns {
  /** The positions of the columns that the join's equalities compare. */
  readonly keys: readonly number[];
  /** A row with NULL at one of these positions has no match. */
  readonly required: readonly number[];
}

export interface JoinTablePlan {
  readonly kind: Join["kind"];
  /** The columns of the join's result. */
  readonly layout: readonly Column[];
  /**
   * The positions that a result takes from the probing row, and then from the kept row. A mark join, which computes
   * EXISTS, has a row with just true or false in place of the kept row.
   */
  readonly picked: Readonly<Record<"probing" | "kept", readonly number[]>>;
  readonly probing: JoinColumns;
  readonly kept: JoinColumns;
  /** The NULLs that stand for the kept row if a left join finds no match. */
  readonly padding: Row;
  /** The position in a kept row by which the rows of a key are sorted: the column of the first inequality. */
  readonly sortedBy: number | undefined;
  /** The inequalities on the column `sortedBy`. `index` is the position of the other operand in a probing row. */
  readonly bounds: readonly { readonly index: number; readonly operator: string }[];
  /** The remaining conditions, which read a probing row followed by a kept row. */
  readonly conditions: readonly Expression[];
}

const noRows: readonly Row[] = [];
const marks = { matched: [true], unmatched: [false] } as const;

/** The left operands of `comparisons` are probing columns. Only a probing row can appear without a match. */
export function planJoinTable(
  { kind, mark, conditions }: Join,
  comparisons: readonly Comparison<Column>[],
  probing: readonly Column[],
  kept: readonly Column[],
  needed: readonly Column[],
): JoinTablePlan {
  const columnsOf = (layout: readonly Column[], side: "left" | "right"): JoinColumns => {
    const indexOf = (each: Comparison<Column>): number => indexIn({ layout })(each[side]);
    const required = comparisons.filter(({ operator }) => operator !== "IS NOT DISTINCT FROM");
    return { keys: comparisons.filter(isEquality).map(indexOf), required: required.map(indexOf) };
  };
  const inequalities = comparisons.filter((each) => !isEquality(each));
  const sorted = inequalities[0]?.right;
  const unsorted = inequalities.filter(({ right }) => right !== sorted);
  const pair = [...probing, ...kept];
  const [own, other] = [probing, kind === "mark" ? [] : kept].map((layout) =>
    layout.filter((column) => needed.includes(column)),
  ) as [Column[], Column[]];
  return {
    kind,
    layout: [...own, ...(kind === "mark" ? [mark as Column] : other)],
    picked: {
      probing: own.map(indexIn({ layout: probing })),
      kept: kind === "mark" ? [0] : other.map(indexIn({ layout: kept })),
    },
    probing: columnsOf(probing, "left"),
    kept: columnsOf(kept, "right"),
    padding: newRow(kept.length),
    sortedBy: sorted && kept.indexOf(sorted),
    bounds: inequalities
      .filter(({ right }) => right === sorted)
      .map(({ left, operator }) => ({ index: probing.indexOf(left), operator })),
    conditions: [...unsorted.map(columnComparison), ...conditions].map((each) => expressionOf(each, pair)),
  };
}

export class JoinTable {
  readonly #plan: JoinTablePlan;
  readonly #run: CursorRun;
  readonly #conditions: readonly Evaluate[];
  /** The first kept row of each key. Most keys have only one row, and then need no list. */
  readonly #firstRows: DistinctRows;
  /** All rows of each key that has several, at the key's position in `#firstRows`. The array can be shorter. */
  readonly #lists: (Row[] | undefined)[] = [];
  /** The positions of the lists that have gained rows, and must be sorted before the next probe. */
  readonly #unsorted = new Set<number>();
  #pairs = 0;

  constructor(plan: JoinTablePlan, run: CursorRun) {
    this.#plan = plan;
    this.#run = run;
    this.#conditions = plan.conditions.map((each) => each(run));
    this.#firstRows = new DistinctRows(plan.kept.keys, run.seed);
  }

  add(rows: readonly Row[]): void {
    const { kept, sortedBy } = this.#plan;
    const [firstRows, lists] = [this.#firstRows, this.#lists];
    this.#run.keep(rows);
    for (const row of rows) {
      if (hasNullIn(row, kept.required)) continue;
      const position = firstRows.find(row, kept.keys);
      if (position < 0) {
        firstRows.add(row);
        continue;
      }
      while (lists.length <= position) lists.push(undefined);
      const list = lists[position];
      if (list === undefined) lists[position] = [firstRows.rows[position] as Row, row];
      else list.push(row);
      if (sortedBy !== undefined) this.#unsorted.add(position);
    }
  }

  /** Yields the join's results for these probing rows, in their order. */
  *probe(rows: readonly Row[]): Batches {
    if (this.#unsorted.size > 0) yield* this.#sort();
    const { kind, probing, padding, bounds } = this.#plan;
    let results: Row[] = [];
    const single: Row[] = [padding];
    for (let index = 0; index < rows.length; index++) {
      const row = rows[index] as Row;
      const position = hasNullIn(row, probing.required) ? -1 : this.#firstRows.find(row, probing.keys);
      if (position >= 0) single[0] = this.#firstRows.rows[position] as Row;
      const candidates =
        position < 0 ? noRows : position < this.#lists.length ? (this.#lists[position] ?? single) : single;
      const end = bounds.length === 0 ? candidates.length : this.#boundary(candidates, row, ">");
      let hasMatch = false;
      for (let at = bounds.length === 0 ? 0 : this.#boundary(candidates, row, "<"); at < end; at++) {
        const candidate = candidates[at] as Row;
        if (this.#conditions.length === 0 || holdsAll(this.#conditions, concatRows(row, candidate))) {
          hasMatch = true;
          if (kind === "mark") break;
          results.push(this.#resultOf(row, candidate));
        }
        if (++this.#pairs % batchLength > 0) continue;
        yield results;
        results = [];
        yield* this.#run.pause(batchLength);
      }
      if (kind === "mark") results.push(this.#resultOf(row, hasMatch ? marks.matched : marks.unmatched));
      else if (kind === "left" && !hasMatch) results.push(this.#resultOf(row, padding));
    }
    yield results;
  }

  #resultOf(row: Row, match: Row): Row {
    const { probing, kept } = this.#plan.picked;
    const result = newRow(probing.length + kept.length);
    for (let at = 0; at < probing.length; at++) result[at] = row[probing[at] as number] as SqlValue;
    for (let at = 0; at < kept.length; at++) result[probing.length + at] = match[kept[at] as number] as SqlValue;
    return result;
  }

  *#sort(): Waits {
    const index = this.#plan.sortedBy as number;
    for (const position of this.#unsorted) {
      const list = this.#lists[position] as Row[];
      if (list.length > batchLength || !sortIfMonotonic(list, index))
        this.#lists[position] = yield* this.#run.sort(list, [{ ...ascending, index }]);
      yield* this.#run.pause();
    }
    this.#unsorted.clear();
  }

  /**
   * Searches the sorted candidates for one end of the row's matches. `"<"` applies the bounds `<` and `<=`, and returns
   * the first match. `">"` applies the bounds `>` and `>=`, and returns the position after the last match.
   */
  #boundary(candidates: readonly Row[], row: Row, sign: "<" | ">"): number {
    const column = this.#plan.sortedBy as number;
    let boundary = sign === "<" ? 0 : candidates.length;
    for (const { index, operator } of this.#plan.bounds) {
      if (operator[0] !== sign) continue;
      const isAfterEqual = operator === "<" || operator === ">=";
      let [low, high] = sign === "<" ? [boundary, candidates.length] : [0, boundary];
      while (low < high) {
        const middle = (low + high) >>> 1;
        const order = compareSortValues((candidates[middle] as Row)[column] as SqlValue, row[index] as SqlValue);
        if (order < 0 || (order === 0 && isAfterEqual)) low = middle + 1;
        else high = middle;
      }
      boundary = low;
    }
    return boundary;
  }
}

/**
 * Rows from an index usually arrive in ascending or descending order, and then need no real sort. Makes such rows
 * ascending, and returns false for any other order.
 */
function sortIfMonotonic(rows: Row[], index: number): boolean {
  let descents = 0;
  for (let at = 1; at < rows.length; at++) {
    if (compareSortValues((rows[at - 1] as Row)[index] ?? null, (rows[at] as Row)[index] ?? null) > 0) descents++;
    if (descents > 0 && descents < at) return false;
  }
  if (descents > 0) rows.reverse();
  return true;
}
