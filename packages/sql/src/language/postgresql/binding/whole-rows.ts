/**
 * Binds a table's name, or `table.*`, as a value: `json_agg(t)`. It is a hidden STRUCT column, which is computed below
 * the table's joins, so that the padding of an outer join makes the whole row NULL.
 */

import type { ColumnReference, Expression, FunctionCall } from "../../../common/parser/expression-tree.ts";
import type { Query } from "../../../common/parser/query-tree.ts";
import { StatementError } from "../../../common/statement-error.ts";
import type { SqlType } from "../../../common/values/sql-type.ts";
import { allNodes, isRow, negatedIf, rowItems, wholeRowName } from "../parser/nodes.ts";
import { extend } from "../relations/build.ts";
import { columnScalar, computedScalar } from "../relations/scalar.ts";
import type { ExpressionBinder } from "./expression-binder.ts";
import { type BindContext, type BoundTable, type Field, findCurrentField } from "./scope.ts";

/** The names that may stand for a row anywhere in the query, in upper case. Other tables get no such column. */
export function possibleRowNames(query: Query): Set<string> {
  const names = new Set<string>();
  for (const node of allNodes(query))
    if (node.type === "column" && (node.source === undefined || node.name.name === wholeRowName))
      names.add((node.source ?? node.name).name.toUpperCase());
  return names;
}

export function withWholeRow(bound: BoundTable, { rowNames }: BindContext): BoundTable {
  const visible = bound.fields.filter(({ visibility }) => visibility === undefined);
  // A window's columns come last, and no key of its source determines them.
  const { table, unqualifiedTable, tableKey } = visible.at(-1) ?? {};
  if (table === undefined || ![table, unqualifiedTable].some((name) => name && rowNames.has(name.toUpperCase())))
    return bound;
  const type: SqlType = {
    kind: "STRUCT",
    fields: visible.map((field) => ({ name: field.written, type: field.column.type })),
  };
  const written = `${table.toLowerCase()}.*`;
  const values = visible.map((field) => columnScalar(field.column));
  const [relation, column] = extend(
    bound.relation,
    computedScalar(written, type, values, (row) => row),
  );
  const own: Field = { name: wholeRowName, written, column, table, unqualifiedTable, tableKey, visibility: "pseudo" };
  return { ...bound, relation, fields: [...bound.fields.filter(({ name }) => name !== wholeRowName), own] };
}

/** Rewrites a part of an expression that is a whole row or takes one. Returns undefined for any other part. */
export function resolveRow(node: Expression, binder: ExpressionBinder): Expression | undefined {
  switch (node.type) {
    case "column":
      return rowReference(node, binder);
    case "call":
      return withRowsAsStructs(node, binder);
    case "is null":
      return allFields(node.value, "null", binder);
    case "prefix":
      // `t IS NOT NULL` means that no field is NULL, and `NOT t IS NULL` that some field is not. Both are parsed alike,
      // but only the first has the position of its operand.
      return node.operand.type === "is null" && node.at === node.operand.at
        ? allFields(node.operand.value, "not null", binder)
        : undefined;
    case "cast":
      if (rowReference(node.value, binder) === undefined) return undefined;
      throw new StatementError(
        node,
        "A cast of a whole row is not supported. Use to_json or to_jsonb.",
        "feature_not_supported",
      );
    default:
      return undefined;
  }
}

/** A column of that name comes before a table. */
function rowReference(node: Expression, binder: ExpressionBinder): ColumnReference | undefined {
  if (node.type !== "column") return undefined;
  const levels = [binder.fields, ...binder.context.outer];
  if (node.source === undefined ? findCurrentField(levels, node) !== undefined : node.name.name !== wholeRowName)
    return undefined;
  const row = { ...node, source: node.source ?? node.name, name: { name: wholeRowName, at: node.at } };
  return binder.fieldOf(row) && row;
}

function allFields(node: Expression, are: "null" | "not null", binder: ExpressionBinder): Expression | undefined {
  const of = rowReference(node, binder);
  const type = of && binder.fieldOf(of)?.column.type;
  if (of === undefined || type?.kind !== "STRUCT") return undefined;
  const { at } = node;
  return type.fields
    .map(({ name }) =>
      negatedIf(are === "not null", { type: "is null", value: { type: "field", of, name: { name, at }, at }, at }),
    )
    .reduce((left, right) => ({ type: "infix", operator: "AND", left, right, at }));
}

/** The functions of JSON take `ROW(a, b)`, whose fields are `f1` and `f2`. */
function withRowsAsStructs(call: FunctionCall, binder: ExpressionBinder): Expression | undefined {
  const { name, arguments: given, at } = call;
  if (given === "*" || !name.name.includes("JSON") || !given.some(isRow)) return undefined;
  const asStruct = (node: Expression): Expression => {
    if (!isRow(node)) return node;
    const fields = rowItems(node).map((item, index) => ({
      name: { name: `f${index + 1}`, at },
      value: asStruct(item),
      at,
    }));
    return { type: "struct", fields, at: node.at };
  };
  return binder.resolveNames({ ...call, arguments: given.map(asStruct) });
}
