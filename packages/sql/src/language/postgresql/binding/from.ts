/**
 * Binds the FROM clause: turns its tables, subqueries, functions and joins into one relational plan. The result also
 * has *fields*, which are the names by which the rest of the query can use the plan's columns.
 */

import type { ColumnReference } from "../../../common/parser/expression-tree.ts";
import { withoutSchema } from "../../../common/parser/qualified-names.ts";
import type {
  DerivedTable,
  FromItem,
  JoinedTable,
  NamedTable,
  WindowTable,
} from "../../../common/parser/query-tree.ts";
import type { Identifier } from "../../../common/parser/tree.ts";
import { StatementError } from "../../../common/statement-error.ts";
import { dialectOf, versionOf } from "../../settings/statement-version.ts";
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
import { dependsOn, requireFewNodes } from "../relations/traverse.ts";
import { join } from "../rules/place-join-condition.ts";
import { filter } from "../rules/push-down-filter.ts";
import { unnestLateralJoin } from "../rules/unnest-lateral-join.ts";
import { comparedScalars } from "./comparable.ts";
import { ExpressionBinder, hasSubquery } from "./expression-binder.ts";
import { bindWithDescendants } from "./inherited-tables.ts";
import { tryBindPlainView, withKnownColumns } from "./plain-views.ts";
import {
  type BindContext,
  type BoundTable,
  type Field,
  matchingName,
  requireField,
  requireUncorrelated,
  spelling,
  withAlias,
} from "./scope.ts";
import { bindFunctionTable } from "./set-functions.ts";
import { bindSource, findSourceIgnoringCase } from "./sources.ts";
import { tryBindSystemRelation } from "./system-relations.ts";
import { withWholeRow } from "./whole-rows.ts";
import { bindWindowTable } from "./window-tables.ts";

/** `preceding` are the fields to the left, which functions and LATERAL subqueries can use. */
export function bindFrom(
  node: FromItem | undefined,
  context: BindContext,
  preceding: readonly Field[] = [],
): BoundTable {
  if (node === undefined) return { relation: singleRow(), fields: [] };
  switch (node.type) {
    case "function":
      return bindFunctionTable(node, new ExpressionBinder(bindFrom(undefined, context), lateralTo(preceding, context)));
    case "join":
      return bindJoin(node, context, preceding);
    default:
      return withWholeRow(withAlias(bindTable(node, context, preceding), node.alias), context);
  }
}

function bindTable(
  node: NamedTable | DerivedTable | WindowTable,
  context: BindContext,
  preceding: readonly Field[],
): BoundTable {
  if (node.type === "named") return bindNamed(node, context);
  if (node.type === "window") return bindWindowTable(node, bindFrom(node.source, context), context);
  const bound = context.bindQuery(node.query, node.isLateral ? lateralTo(preceding, context) : context);
  return requireUncorrelated(bound, node, "a subquery in FROM");
}

function lateralTo(preceding: readonly Field[], context: BindContext): BindContext {
  return versionOf(context.plan).unnestsSubqueries ? { ...context, outer: [preceding, ...context.outer] } : context;
}

function bindNamed(node: NamedTable, context: BindContext): BoundTable {
  const { name, schema } = node;
  const [common] = matchingName(context.commonTables, name);
  if (common === undefined || schema !== undefined)
    return tryBindSystemRelation(node, context) ?? bindInCatalogue(inSearchPath(node, context), context);
  context.countTable(name);
  // Each reference to a WITH query gets its own plan, so that its conditions can move into that plan. The plans are
  // registered as twins, so that a view stores their unchanged parts once.
  const bound = requireUncorrelated(context.bindQuery(common.query, common.context), common, "WITH");
  context.twins.addUse(common, bound.relation);
  return withAlias(bound, common.alias);
}

/** Applies the session's search path, except within a view, whose names must not depend on its reader. */
function inSearchPath(node: NamedTable, { plan, view }: BindContext): NamedTable {
  if (plan.findInSearchPath === undefined || (view ?? node.schema ?? node.name.schema) !== undefined) return node;
  return { ...node, name: plan.findInSearchPath(node.name) };
}

function bindInCatalogue(node: NamedTable, context: BindContext): BoundTable {
  const bound = tryBindPlainView(node, context) ?? withKnownColumns(bindSourceOrParent(node, context), context);
  return withUnqualifiedName(bound, node.name);
}

function bindSourceOrParent(node: NamedTable, context: BindContext): BoundTable {
  const source = findSourceIgnoringCase(node.name, context.plan);
  return source.inheritedBy?.length && !node.isOnly
    ? bindWithDescendants(source, node, context)
    : bindSource(node.name, context);
}

function withUnqualifiedName(bound: BoundTable, name: Identifier): BoundTable {
  if (name.schema === undefined) return bound;
  const unqualifiedTable = withoutSchema(name).name;
  return { ...bound, fields: bound.fields.map((field) => ({ ...field, unqualifiedTable })) };
}

function startsWithFunction(node: FromItem): boolean {
  if (node.type !== "join") return node.type === "function";
  return node.kind !== "RIGHT" && node.kind !== "FULL" && startsWithFunction(node.left);
}

function bindJoin(node: JoinedTable, context: BindContext, preceding: readonly Field[]): BoundTable {
  const { kind, on, using } = node;
  const isInner = kind === "INNER" || kind === "CROSS";
  // In `a, unnest(a.items) JOIN b` the JOIN binds first, but the function needs `a`.
  if (kind === "CROSS" && node.right.type === "join" && startsWithFunction(node.right))
    return bindJoin({ ...node.right, left: { ...node, right: node.right.left } }, context, preceding);
  const left = bindFrom(node.left, context, preceding);
  const isOnTrue = on?.type === "boolean" && on.value;
  const canExpand = using === undefined && (isInner || isOnTrue);
  if (
    node.right.type === "function" &&
    (isInner || kind === "LEFT") &&
    (canExpand || !dialectOf(context.plan).hasFunctionsInFrom)
  ) {
    if (!canExpand)
      throw new StatementError(
        node.right,
        "A function is not supported with USING, and in a LEFT JOIN only with ON TRUE.",
        "feature_not_supported",
      );
    const expanded = bindFunctionTable(node.right, new ExpressionBinder(left, lateralTo(preceding, context)), !isInner);
    return filteredBy(node, new ExpressionBinder(expanded, context));
  }
  const right = bindFrom(node.right, context, [...preceding, ...left.fields]);
  const twice = right.fields.find(
    ({ table }) => table !== undefined && left.fields.some((field) => field.table === table),
  );
  if (twice !== undefined)
    throw new StatementError(
      node.right,
      `FROM has ${twice.table} twice. Give one of them an alias.`,
      "duplicate_alias",
    );
  if (using !== undefined) return joinUsing(node, left, right);
  const fields = [...left.fields, ...right.fields];
  // PostgreSQL runs a LATERAL subquery for each left row in turn, and query builders rely on that order.
  const order = dependsOn(right.relation, left.relation) ? (left.order ?? []) : [];
  if (isOnTrue && versionOf(context.plan).unnestsSubqueries)
    return { relation: joinAs(node, left.relation, right.relation, []), fields, order };
  if (!isInner) return { relation: outerJoin(node, left, right, context), fields, order };
  return filteredBy(
    node,
    new ExpressionBinder({ relation: joinAs(node, left.relation, right.relation, []), fields, order }, context),
  );
}

function outerJoin(node: JoinedTable, left: BoundTable, right: BoundTable, context: BindContext): Relation {
  const { kind, on } = node;
  const fields = [...left.fields, ...right.fields];
  if (versionOf(context.plan).unnestsSubqueries && kind !== "FULL" && on !== undefined && hasSubquery(on)) {
    // The condition filters the padded side, as in a LATERAL subquery.
    requireLateralKind(node, left.relation, right.relation);
    const [kept, padded] = kind === "LEFT" ? [left, right] : [right, left];
    const binder = new ExpressionBinder({ relation: padded.relation, fields }, lateralTo(kept.fields, context));
    return joinAs({ ...node, kind: "LEFT" }, kept.relation, filteredBy(node, binder).relation, []);
  }
  const cross = join("inner", left.relation, right.relation, []);
  const binder = new ExpressionBinder({ relation: cross, fields }, context);
  const conditions = [...binder.conditions(on)].map((condition) => binder.requireOwn(condition, on ?? node));
  if (binder.relation !== cross)
    throw new StatementError(
      on ?? node,
      `A subquery in the ON of ${versionOf(context.plan).unnestsSubqueries ? "a FULL" : "an outer"} join is not supported. Move it into a subquery in FROM.`,
      "feature_not_supported",
    );
  return joinAs(node, left.relation, right.relation, conditions);
}

function filteredBy(node: JoinedTable, binder: ExpressionBinder): BoundTable {
  for (const condition of binder.conditions(node.on))
    binder.relation = filter(binder.relation, binder.requireOwn(condition, node.on ?? node));
  return binder;
}

function joinAs(node: JoinedTable, left: Relation, right: Relation, conditions: readonly Scalar[]): Relation {
  requireLateralKind(node, left, right);
  if (node.kind === "RIGHT") return join("left", right, left, conditions);
  if (node.kind === "FULL") return join("full", left, right, conditions);
  if (dependsOn(right, left)) for (const side of [left, right]) requireFewNodes(side, node);
  return unnestLateralJoin(node.kind === "LEFT" ? "left" : "inner", left, right, conditions);
}

function requireLateralKind(node: JoinedTable, left: Relation, right: Relation): void {
  if ((node.kind === "RIGHT" || node.kind === "FULL") && dependsOn(right, left))
    throw new StatementError(
      node.right,
      `The right side of a ${node.kind} JOIN cannot refer to its left side.`,
      "invalid_column_reference",
    );
}

function joinUsing(node: JoinedTable, left: BoundTable, right: BoundTable): BoundTable {
  const { kind, using = [], at } = node;
  const visibleOf = ({ fields }: BoundTable): Field[] => fields.filter(({ visibility }) => visibility === undefined);
  const names =
    using === "natural" ? visibleOf(left).filter((field) => matchingName(visibleOf(right), field).length > 0) : using;
  const pairs = names.map((name): [Field, Field] => {
    const reference: ColumnReference = { type: "column", name: { ...spelling(name), at }, at };
    return [requireField(left.fields, reference), requireField(right.fields, reference)];
  });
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
  const { input, columns } = withColumns(joinAs(node, left.relation, right.relation, conditions), merged);
  const others = [...left.fields, ...right.fields].map(
    (field): Field => (pairs.flat().includes(field) ? { ...field, visibility: "qualified" } : field),
  );
  return {
    relation: input,
    fields: [...pairs.map(([field], index) => ({ ...spelling(field), column: columns[index] as Column })), ...others],
  };
}
