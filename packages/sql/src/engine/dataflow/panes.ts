/**
 * Saves work in an aggregate over hopping windows. A pane is a slice of time whose rows are all in the same windows.
 * With windows of an hour that start every minute, a row is in 60 windows. Instead of being copied 60 times, the rows
 * of each minute are combined once, and only their partial result is copied to each window.
 */

import { intType } from "../../common/values/sql-type.ts";
import type { Row } from "../../common/values/sql-value.ts";
import { followsClock, withFacts } from "../../language/postgresql/relations/facts.ts";
import type { Relation } from "../../language/postgresql/relations/relation.ts";
import type { Column } from "../../language/postgresql/relations/scalar.ts";
import type { Flow } from "./flow.ts";

export interface Panes {
  /** The aggregate's input, in which a row has only its first window, and in `count` the number of its windows. */
  readonly relation: Relation;
  readonly count: Column;
  readonly bounds: readonly Column[];
  readonly slideMs: number;
}

/**
 * Returns undefined without hopping windows, or if an expression needs a window's bounds. `read` has the columns that
 * the expressions above `relation` read.
 */
export function findPanes(relation: Relation, read: readonly Column[]): Panes | undefined {
  if (followsClock(relation)) return undefined;
  if (relation.type === "extend" || relation.type === "filter") {
    const scalars = relation.type === "extend" ? [relation.definition] : relation.conditions;
    const panes = findPanes(relation.input, [...read, ...scalars.flatMap(({ inputs }) => inputs)]);
    return panes && { ...panes, relation: withFacts({ ...relation, input: panes.relation }) };
  }
  if (relation.type !== "expand" || relation.window?.slideMs === undefined) return undefined;
  const { added: bounds, window } = relation;
  if (bounds.some((column) => read.includes(column))) return undefined;
  const count: Column = { name: "windows", type: intType };
  const paned = withFacts({ ...relation, added: [...bounds, count], window: { ...window, hasPanes: true } });
  return { relation: paned, count, bounds, slideMs: relation.window.slideMs };
}

/** Copies the partial result of each pane to its windows. The first column of `flow` is `count`. */
export function withWindowsOfPanes(flow: Flow, { bounds, slideMs }: Panes): Flow {
  const layout = flow.layout.slice(1);
  const moved = [...layout.keys()].filter((index) => bounds.includes(layout[index] as Column));
  return flow.withRowNode(layout, { text: "COMBINE BY PANE", signature: moved }, ({ emit }) => (pane: Row) => {
    for (let window = 0; window < (pane[0] as number); window++) {
      const partial = pane.slice(1);
      for (const index of moved) (partial[index] as number) += window * slideMs;
      emit(partial, 1);
    }
  });
}
