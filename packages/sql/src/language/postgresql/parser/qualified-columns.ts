/** Tells `schema.table.column` from `table.column.field`. It is the former if FROM has that table. */

import type { ColumnReference } from "../../../common/parser/expression-tree.ts";
import { qualifiedName } from "../../../common/parser/qualified-names.ts";
import type { FromItem, Query, QueryBody } from "../../../common/parser/query-tree.ts";
import type { SyntaxNode } from "../../../common/parser/tree.ts";
import { allNodes } from "./nodes.ts";

/** Changes the nodes in place, because parts of a query share them. */
export function resolveQualifiedColumns(query: Query): Query {
  resolveColumnsOf(qualifiedTablesOf(query.body), query);
  return query;
}

/** `tables` are the names with their schemas. */
export function resolveColumnsOf(tables: readonly string[], root: SyntaxNode): void {
  if (tables.length === 0) return;
  for (const node of allNodes(root)) {
    if (node.type !== "field" || node.of.type !== "column" || node.of.source === undefined) continue;
    const source = qualifiedName(node.of.source, node.of.name);
    if (!tables.includes(source.name)) continue;
    Reflect.deleteProperty(node, "of");
    Object.assign(node, { type: "column", source } satisfies Partial<ColumnReference>);
  }
}

/** A subquery has resolved its own. */
function qualifiedTablesOf(node: QueryBody | FromItem | undefined): string[] {
  switch (node?.type) {
    case "set operation":
    case "join":
      return [...qualifiedTablesOf(node.left), ...qualifiedTablesOf(node.right)];
    case "select":
      return qualifiedTablesOf(node.from);
    case "window":
      return qualifiedTablesOf(node.source);
    case "named":
      return node.name.schema === undefined ? [] : [node.name.name];
    default:
      return [];
  }
}
