/** Binds a table of `pg_catalog` or `information_schema` in FROM. Its rows are part of the plan, as with VALUES. */

import type { NamedTable } from "../../../common/parser/query-tree.ts";
import { StatementError } from "../../../common/statement-error.ts";
import { expandRows, singleRow } from "../relations/build.ts";
import { type Column, computedScalar, tupleType } from "../relations/scalar.ts";
import { type BindContext, type BoundTable, fieldOfColumn } from "./scope.ts";

export function tryBindSystemRelation(node: NamedTable, { plan, countTable }: BindContext): BoundTable | undefined {
  const { name, schema } = node;
  if (schema === "public") return undefined;
  const found = plan.findSystemRelation?.(name, schema);
  if (found === undefined && schema === undefined) return undefined;
  if (found === undefined)
    throw new StatementError(node, `${schema} is only supported in a SELECT that runs once.`, "feature_not_supported");
  countTable(name);
  const columns = found.columns.map((each): Column => ({ name: each.name, type: each.type }));
  const tuples = computedScalar(name.name, tupleType, [], () => found.rows.map((row, at) => [...row, at]));
  const [relation] = expandRows(singleRow(), tuples, columns);
  return { relation, fields: columns.map((column) => ({ ...fieldOfColumn(column), table: name.name })) };
}
