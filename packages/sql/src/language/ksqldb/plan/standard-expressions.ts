/**
 * A stream's query in the dialect `postgresql` has ksqlDB's clauses and PostgreSQL's expressions. What these cannot
 * compute is refused. An expression that fails stops the query, because a result in a topic cannot be taken back.
 */

import type { ColumnReference, Expression, FunctionCall } from "../../../common/parser/expression-tree.ts";
import { printExpression } from "../../../common/parser/print-expression.ts";
import type { SyntaxNode } from "../../../common/parser/tree.ts";
import { findOutermostCalls, subexpressionsOf } from "../../../common/parser/visit.ts";
import { StatementError } from "../../../common/statement-error.ts";
import { withoutCollation } from "../../../common/values/collations/collated-types.ts";
import { formatPostgresqlType, withZone } from "../../../common/values/postgresql-types.ts";
import { type SqlType, varcharType } from "../../../common/values/sql-type.ts";
import type { Row } from "../../../common/values/sql-value.ts";
import { readSlot } from "../../expressions/compiled.ts";
import type { ColumnScope } from "../../expressions/scope.ts";
import { canonicalExpressionText } from "../../planning/expression-text.ts";
import { planTableFunctionCall } from "../../planning/plan-calls.ts";
import { type PlanContext, planExpression } from "../../planning/plan-context.ts";
import type { TableFunctionCall } from "../../planning/plan-nodes.ts";
import type { Relation } from "../../planning/relation.ts";
import { isAggregateCall } from "../../postgresql/binding/aggregate-calls.ts";
import { keyFunctionOf } from "../../postgresql/binding/comparable.ts";
import { collatedTypeOf, withDatabase } from "../../postgresql/binding/sources.ts";
import { isSetFunction, withImplicitClock, withPlainOperands } from "../../postgresql/expressions/calls.ts";
import { createStandardCompiler } from "../../postgresql/expressions/compile.ts";
import { isClockCall } from "../../postgresql/expressions/volatile.ts";
import { mergeSettings } from "../../settings/database-settings.ts";
import { expressionsOfSelect, type SelectStatement } from "../parser/select.ts";

const inView = "Use CREATE MATERIALIZED VIEW.";

function refuse(node: SyntaxNode, what: string, remedy: string): never {
  throw new StatementError(
    node,
    `${what} is not supported in the query of a stream. ${remedy}`,
    "feature_not_supported",
  );
}

/** Returns the context in which the query is planned. Throws StatementError for a part that it cannot have. */
export function withStandardExpressions(select: SelectStatement, given: PlanContext): PlanContext {
  const tables = [select.from, ...select.joins.map(({ source }) => source)];
  const sources = tables.map(({ name, alias = name }) => ({ alias: alias.name, source: given.source(name) }));
  const database = sources.map(({ source }) => source.database).reduce(mergeSettings, undefined);
  const context: PlanContext = { ...withDatabase(given, database), numbering: "refused", keepsFunctions: false };
  const typeOf = ({ name: { name }, source: table }: ColumnReference, type: SqlType): SqlType => {
    const own = sources.find(({ alias, source }) =>
      table ? table.name === alias : source.columns.some((each) => each.name === name),
    );
    return own === undefined ? type : collatedTypeOf({ name, type }, own.source, context);
  };
  for (const part of select.joins.flatMap(({ on }) => subexpressionsOf(on)))
    if (part.type === "column" && typeOf(part, varcharType).collation?.isLoose)
      refuse(part, "A join by a text whose collation ignores case or padding", inView);
  const [grouped] = select.groupBy;
  if (grouped !== undefined) refuse(grouped, "GROUP BY", inView);
  for (const part of expressionsOfSelect(select).flatMap(subexpressionsOf)) requireOfOneRow(part, context);
  return {
    ...context,
    // A whole column keeps its type, and so its form in a record or a key.
    compileStandard(node, scope) {
      if (node.type === "column") return readSlot(scope.column(node));
      const column: ColumnScope["column"] = (part) => {
        const { index, type } = scope.column(part);
        return { index, type: typeOf(part, type) };
      };
      const value = createStandardCompiler({ known: (part) => scope.known(part), column }, context).compile(node);
      return { ...value, type: value.type && withZone(withoutCollation(value.type), undefined) };
    },
  };
}

function requireOfOneRow(node: Expression, context: PlanContext): void {
  if (node.type === "subquery") refuse(node, "A subquery", "Join its table, or use CREATE MATERIALIZED VIEW.");
  if (node.plainCollation !== undefined && context.database !== undefined)
    refuse(node, "COLLATE", "Use it in the SELECT that reads the stream.");
  if (node.type !== "call") return;
  const name = node.name.name.toLowerCase();
  if (node.over !== undefined) refuse(node, `The window function ${name}`, inView);
  if (isAggregateCall(node, context)) refuse(node, `The aggregate function ${name}`, inView);
  if (name === "collate") refuse(node, "COLLATE", "Use it in the SELECT that reads the stream.");
  if (isClockCall(node) || withImplicitClock(node, context) !== node)
    refuse(node, `The clock, as in ${name},`, "The time of a record is to_timestamp(ROWTIME / 1000.0).");
}

/** A join compares the bytes of keys. */
export function requireJoinKey(node: SyntaxNode, type: SqlType): void {
  if (keyFunctionOf(node, type, "equality") !== undefined)
    refuse(
      node,
      `A join by the type ${formatPostgresqlType(type)}`,
      "Join by a text, or use CREATE MATERIALIZED VIEW.",
    );
}

/** EXPLODE is ksqlDB's name for it. */
const setFunctionOf = ({ name: { name } }: FunctionCall): string => (name === "EXPLODE" ? "UNNEST" : name);

/** The calls that return several rows, by their canonical texts. */
export function findSetCalls(
  expressions: readonly Expression[],
  relation: Relation,
  context: PlanContext,
): Map<string, FunctionCall> {
  const returnsRows = (call: FunctionCall): boolean =>
    context.functions.find(call.name.name)[0]?.kind === "table" || isSetFunction(setFunctionOf(call), context);
  const calls = findOutermostCalls(expressions, returnsRows);
  return new Map(calls.map((call) => [canonicalExpressionText(call, relation), call]));
}

export function planSetCall(call: FunctionCall, scope: ColumnScope, context: PlanContext): TableFunctionCall {
  const name = setFunctionOf(call);
  if (!isSetFunction(name, context)) {
    const compiler = withPlainOperands(createStandardCompiler(scope, context));
    return { ...planTableFunctionCall(call, scope, context, compiler), stopsQuery: true };
  }
  const array = planExpression({ ...call, name: { name: `SETOF ${name}`, at: call.name.at } }, scope, context);
  const { items: type } = array.type as Extract<SqlType, { kind: "ARRAY" }>;
  return { text: printExpression(call), type, arguments: [array], call: (items: Row) => items, stopsQuery: true };
}
