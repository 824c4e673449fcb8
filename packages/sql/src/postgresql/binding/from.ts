/** The tables in FROM, and their joins. */
import type { ColumnReference } from "../../parser/expression-tree.ts";
import type { Identifier } from "../../parser/tree.ts";
import { StatementError } from "../../statement-error.ts";
import type { FromItem, JoinedTable, NamedTable } from "../parser/query-tree.ts";
import { singleRow, withColumns } from "../relations/build.ts";
import type { Relation } from "../relations/relation.ts";
import {
  type Column,
  columnScalar,
  comparisonScalar,
  computedScalar,
  type Scalar,
  unifyScalars,
} from "../relations/scalar.ts";
import { join } from "../rules/place-join-condition.ts";
import { filter } from "../rules/push-down-filter.ts";
import { comparedScalars } from "./comparable.ts";
import { ExpressionBinder } from "./expression-binder.ts";
import {
  type BindContext,
  type BoundTable,
  type Field,
  findField,
  matchingName,
  requireUncorrelated,
  spelling,
  unknownColumnError,
  withAlias,
} from "./scope.ts";
import { bindFunctionTable } from "./set-functions.ts";
import { bindSource } from "./sources.ts";
import { bindWindowTable } from "./window-tables.ts";

export function bindFrom(node: FromItem | undefined, context: BindContext): BoundTable {
  switch (node?.type) {
    case undefined:
      return { relation: singleRow(), fields: [] };
    case "named":
      return withAlias(bindNamed(node, context), node.alias);
    case "derived":
      return withAlias(
        requireUncorrelated(context.bindQuery(node.query, context), node, "a subquery in FROM"),
        node.alias,
      );
    case "window":
      return withAlias(bindWindowTable(node, bindFrom(node.source, context), context), node.alias);
    case "function":
      return bindFunctionTable(node, new ExpressionBinder(bindFrom(undefined, context), context));
    case "join":
      return bindJoin(node, context);
  }
}

function bindNamed({ name, hasSchema }: NamedTable, context: BindContext): BoundTable {
  const [common] = matchingName(context.commonTables, name);
  if (common === undefined || hasSchema) return bindSource(name, context);
  context.useTable(name);
  // Each reference gets its own steps, which keep only the rows and columns that it needs.
  return withAlias(requireUncorrelated(context.bindQuery(common.query, common.context), common, "WITH"), common.alias);
}

function startsWithFunction(node: FromItem): boolean {
  if (node.type !== "join") return node.type === "function";
  return node.kind !== "RIGHT" && node.kind !== "FULL" && startsWithFunction(node.left);
}

function bindJoin(node: JoinedTable, context: BindContext): BoundTable {
  const { kind, on, using } = node;
  const isInner = kind === "INNER" || kind === "CROSS";
  // In `a, unnest(a.items) JOIN b` the JOIN binds first, but the function needs `a`.
  if (kind === "CROSS" && node.right.type === "join" && startsWithFunction(node.right))
    return bindJoin({ ...node.right, left: { ...node, right: node.right.left } }, context);
  const left = bindFrom(node.left, context);
  if (node.right.type === "function" && (isInner || kind === "LEFT")) {
    if (using !== undefined || !(isInner || (on?.type === "boolean" && on.value)))
      throw new StatementError(
        node.right,
        "A function is not supported with USING, and in a LEFT JOIN only with ON TRUE.",
      );
    const expanded = bindFunctionTable(node.right, new ExpressionBinder(left, context), !isInner);
    return filteredBy(node, new ExpressionBinder(expanded, context));
  }
  const right = bindFrom(node.right, context);
  const twice = right.fields.find(
    ({ table }) => table !== undefined && left.fields.some((field) => field.table === table),
  );
  if (twice !== undefined)
    throw new StatementError(node.right, `FROM has ${twice.table} twice. Give one of them an alias.`);
  if (using !== undefined) return joinUsing(node, left, right);
  const cross = {
    relation: join("inner", left.relation, right.relation, []),
    fields: [...left.fields, ...right.fields],
  };
  const binder = new ExpressionBinder(cross, context);
  if (isInner) return filteredBy(node, binder);
  const conditions = [...binder.conditions(on)].map((condition) => binder.requireOwn(condition, on ?? node));
  if (binder.relation !== cross.relation)
    throw new StatementError(
      on ?? node,
      "A subquery in the ON of an outer join is not supported. Move it into a subquery in FROM.",
    );
  return { ...cross, relation: joinAs(kind, left.relation, right.relation, conditions) };
}

function filteredBy(node: JoinedTable, binder: ExpressionBinder): BoundTable {
  for (const condition of binder.conditions(node.on))
    binder.relation = filter(binder.relation, binder.requireOwn(condition, node.on ?? node));
  return binder;
}

function joinAs(kind: JoinedTable["kind"], left: Relation, right: Relation, conditions: readonly Scalar[]): Relation {
  if (kind === "RIGHT") return join("left", right, left, conditions);
  return join(({ INNER: "inner", CROSS: "inner", LEFT: "left", FULL: "full" } as const)[kind], left, right, conditions);
}

function joinUsing(node: JoinedTable, left: BoundTable, right: BoundTable): BoundTable {
  const { kind, using = [], at } = node;
  const shownOf = ({ fields }: BoundTable): Field[] => fields.filter(({ visibility }) => visibility === undefined);
  const names =
    using === "natural" ? shownOf(left).filter((field) => matchingName(shownOf(right), field).length > 0) : using;
  const pairs = names.map(
    (name) => [left, right].map(({ fields }) => requireField(fields, { ...spelling(name), at })) as [Field, Field],
  );
  const operands = pairs.map(([one, other]) =>
    unifyScalars(node, [columnScalar(one.column), columnScalar(other.column)]),
  );
  const conditions = operands
    .map((sides) => comparedScalars(node, sides, "equality"))
    .map(([one, other]) => comparisonScalar({ operator: "=", left: one, right: other }));
  const merged = operands.map(([one, other]) => {
    if (kind !== "FULL") return kind === "RIGHT" ? other : one;
    return computedScalar(one.text, one.type, [one, other], (values) => values[0] ?? values[1] ?? null);
  });
  const { input, columns } = withColumns(joinAs(kind, left.relation, right.relation, conditions), merged);
  const others = [...left.fields, ...right.fields].map(
    (field): Field => (pairs.flat().includes(field) ? { ...field, visibility: "qualified" } : field),
  );
  return {
    relation: input,
    fields: [...pairs.map(([field], index) => ({ ...spelling(field), column: columns[index] as Column })), ...others],
  };
}

function requireField(fields: readonly Field[], name: Identifier): Field {
  const reference: ColumnReference = { type: "column", name, at: name.at };
  const field = findField([fields], reference);
  if (field === undefined) throw unknownColumnError(fields, reference);
  return field;
}
