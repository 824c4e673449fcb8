/**
 * A nested-loop join for outer rows that supply the queries of a search, such as saved searches that are joined with
 * documents. Each outer row is tested only against the inner rows that the search index finds for its query. A hash
 * join would test each outer row against the rows that were found for all queries.
 */

import { newRow } from "../../../common/values/new-row.ts";
import type { Row } from "../../../common/values/sql-value.ts";
import { indexIn } from "../../../engine/dataflow/flow.ts";
import { concatRows, type Evaluate, pickColumns } from "../../../engine/dataflow/operators/operator.ts";
import type { Join } from "../../../language/postgresql/relations/relation.ts";
import { type Column, columnComparison, isEquality } from "../../../language/postgresql/relations/scalar.ts";
import { lookedUpRowsMax } from "../select/feed-runner.ts";
import { isWait, type Waits } from "../select/waits.ts";
import { allKeys, type Batches, type CursorPlan, hasNullIn, holdsAll, wrapped } from "./cursor.ts";
import { type CursorRun, type Expression, expressionOf } from "./cursor-run.ts";
import type { JoinInputs } from "./join-cursors.ts";
import { JoinTable, type JoinTablePlan, planJoinTable } from "./join-table.ts";

interface SearchInputs extends Omit<JoinInputs, "bounded"> {
  /** The outer columns whose values the inner input searches for. They follow the equalities' values in each key. */
  readonly searchedBy: readonly Column[];
}

interface SearchPlan extends SearchInputs {
  /** The hash join that takes over if the inner input is scanned after all. Both ways produce the layout of `table`. */
  readonly table: JoinTablePlan;
  /** The positions in an outer row from which a key takes its values. */
  readonly keyColumns: readonly number[];
  /** `conditions` and `picked` refer to an outer row, followed by an inner row and by the result of EXISTS, if any. */
  readonly conditions: readonly Expression[];
  readonly picked: readonly number[];
}

/** The result has the order of the outer input. */
export function searchJoinPlan(node: Join, inputs: SearchInputs): CursorPlan {
  const { outer, inner, comparisons, needed, searchedBy } = inputs;
  const table = planJoinTable(node, comparisons, outer.layout, inner.layout, needed);
  const layout = [...outer.layout, ...inner.layout, ...(node.mark ? [node.mark] : [])];
  const plan: SearchPlan = {
    ...inputs,
    table,
    keyColumns: [...comparisons.filter(isEquality).map(({ left }) => left), ...searchedBy].map(indexIn(outer)),
    conditions: [...comparisons.map(columnComparison), ...node.conditions].map((each) => expressionOf(each, layout)),
    picked: table.layout.map(indexIn({ layout })),
  };
  return wrapped(outer, table.layout, (run) => {
    const join = new SearchJoin(plan, run);
    return (batches) => join.joinAll(batches);
  });
}

class SearchJoin {
  readonly #plan: SearchPlan;
  readonly #run: CursorRun;
  readonly #conditions: readonly Evaluate[];
  #outerRows = 0;
  /** All inner rows. Set once the outer input has so many rows that a hash join on the equalities costs less. */
  #table: JoinTable | undefined;

  constructor(plan: SearchPlan, run: CursorRun) {
    this.#plan = plan;
    this.#run = run;
    this.#conditions = plan.conditions.map((each) => each(run));
  }

  *joinAll(outer: Batches): Batches {
    for (const item of outer) {
      if (!Array.isArray(item)) {
        yield item;
        continue;
      }
      this.#outerRows += item.length;
      if (this.#plan.mayScan && this.#outerRows > lookedUpRowsMax) this.#table ??= yield* this.#scan();
      if (this.#table !== undefined) yield* this.#table.probe(item);
      else for (const row of item) yield* this.#join(row);
    }
  }

  *#join(row: Row): Batches {
    const { inner, table, keyColumns } = this.#plan;
    const run = this.#run;
    let hasMatch = false;
    if (!hasNullIn(row, table.probing.required))
      for (const item of run.freeing(inner.open(run).read([pickColumns(row, keyColumns)], undefined))) {
        if (isWait(item)) yield item;
        if (!Array.isArray(item)) continue;
        const matches = item.filter((own) => holdsAll(this.#conditions, concatRows(row, own)));
        hasMatch ||= matches.length > 0;
        if (hasMatch && table.kind === "mark") break;
        if (matches.length > 0) yield matches.map((own) => this.#resultOf(row, own, true));
      }
    if (table.kind === "mark" || (table.kind === "left" && !hasMatch))
      yield [this.#resultOf(row, newRow(inner.layout.length), hasMatch)];
  }

  #resultOf(row: Row, match: Row, mark: boolean): Row {
    return pickColumns([...row, ...match, mark], this.#plan.picked);
  }

  *#scan(): Waits<JoinTable> {
    const table = new JoinTable(this.#plan.table, this.#run);
    for (const item of this.#plan.inner.open(this.#run).read(allKeys, undefined))
      if (isWait(item)) yield item;
      else if (Array.isArray(item)) table.add(item);
    return table;
  }
}
