/** Binds the parent of a database's INHERITS as the UNION ALL of its own rows and those of its descendants. */

import { defaultSpelling } from "../../../common/parser/names.ts";
import type { NamedTable, QueryBody, QueryItem } from "../../../common/parser/query-tree.ts";
import { StatementError } from "../../../common/statement-error.ts";
import type { DataSource } from "../../sources/source.ts";
import { type BindContext, type BoundTable, withAlias } from "./scope.ts";
import { spellingOfColumn } from "./sources.ts";

export function bindWithDescendants(parent: DataSource, { name, at }: NamedTable, context: BindContext): BoundTable {
  const descendants = (parent.inheritedBy ?? []).map((topic) => {
    const found = context.plan.findImportedTable?.(topic);
    if (found !== undefined) return found;
    throw new StatementError(
      name,
      `${defaultSpelling(parent.name)} has the rows of ${topic} by inheritance, but that table is not imported, or you may not read it. Import it, or write ONLY before the name.`,
      "undefined_table",
    );
  });
  const items = parent.columns.map((column): QueryItem => {
    const own = { name: column.name, written: spellingOfColumn(parent, column.name), at };
    return { type: "value", value: { type: "column", name: own, at }, alias: own, at };
  });
  const selects = [parent, ...descendants].map((each): QueryBody => {
    const from: NamedTable = { type: "named", schema: "public", name: { name: each.name, at }, isOnly: true, at };
    return { type: "select", items, from, groupBy: [], at };
  });
  const body = selects.reduce(
    (left, right): QueryBody => ({ type: "set operation", operator: "UNION", isAll: true, left, right, at }),
  );
  // A plain view depends on the parent alone, whichever tables inherit from the parent.
  const own: BindContext = { ...context, view: undefined, outer: [] };
  const bound = context.bindQuery({ type: "query", with: [], body, orderBy: [], at }, own);
  return withAlias(bound, { name: { name: parent.name, at }, columns: [] });
}
