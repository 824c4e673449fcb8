/** Binds a plain (not materialized) view in FROM, by planning its query in that place. */

import type { NamedTable } from "../../../common/parser/query-tree.ts";
import { conditionOf } from "../../../common/parser/sql-state.ts";
import { StatementError } from "../../../common/statement-error.ts";
import { type BindContext, type BoundTable, withAlias } from "./scope.ts";

export function tryBindPlainView(
  { name, schema = "public" }: NamedTable,
  context: BindContext,
): BoundTable | undefined {
  const view = schema === "public" ? context.plan.findPlainView?.(name) : undefined;
  if (view === undefined) return undefined;
  context.countTable(name);
  try {
    const bound = context.bindQuery(view.create.query, context.enterView(view));
    context.twins.addUse(view, bound.relation);
    return withKnownColumns(withAlias(bound, view.create), context);
  } catch (error) {
    // Its position is in the view's text, unless the view is being created.
    if (!(error instanceof StatementError) || view.columns.length === 0) throw error;
    throw new StatementError(name, `In the view ${name.written}: ${error.message}`, conditionOf(error));
  }
}

/** As in PostgreSQL, a column that a table gains or renames changes neither `*` nor the names in a view. The first use notes them. */
export function withKnownColumns(bound: BoundTable, { view }: BindContext): BoundTable {
  const table = bound.fields[0]?.table;
  if (view === undefined || table === undefined) return bound;
  const known = view.reads.get(table) ?? bound.fields.map(({ name, written }) => ({ name, inView: { name, written } }));
  view.reads.set(table, known);
  const namesInView = new Map(known.map(({ name, inView }) => [name, inView]));
  const fields = bound.fields.filter(({ name }) => namesInView.has(name));
  return { ...bound, fields: fields.map((field) => ({ ...field, ...namesInView.get(field.name) })) };
}
