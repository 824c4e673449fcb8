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
    // The error's position is in the view's text, so it moves to the view's name, unless the view is being created.
    if (!(error instanceof StatementError) || view.columns.length === 0) throw error;
    throw new StatementError(name, `In the view ${name.written}: ${error.message}`, conditionOf(error));
  }
}

/**
 * Gives a table within a view the columns that it had at the view's first use, which notes them. As in PostgreSQL, a
 * column that the table gains or renames later changes neither `*` nor the names in the view.
 */
export function withKnownColumns(bound: BoundTable, { view }: BindContext): BoundTable {
  const table = bound.fields[0]?.table;
  if (view === undefined || table === undefined) return bound;
  const known = view.reads.getOrInsertComputed(table, () =>
    bound.fields.map(({ name, written }) => ({ name, inView: { name, written } })),
  );
  const namesInView = new Map(known.map(({ name, inView }) => [name, inView]));
  const fields = bound.fields.filter(({ name }) => namesInView.has(name));
  return { ...bound, fields: fields.map((field) => ({ ...field, ...namesInView.get(field.name) })) };
}
