/**
 * What both planners need besides the statement: the catalogue's names, the version, and all that expressions need. The
 * functions below compile one expression of a ksqlDB plan, and keep its text for EXPLAIN and for errors.
 */

import type { Expression } from "../../common/parser/expression-tree.ts";
import { printExpression } from "../../common/parser/print-expression.ts";
import type { Identifier } from "../../common/parser/tree.ts";
import { StatementError } from "../../common/statement-error.ts";
import type { StructField } from "../../common/values/sql-type.ts";
import type { Row } from "../../common/values/sql-value.ts";
import { compileExpression } from "../expressions/compile.ts";
import type { CompiledExpression } from "../expressions/compiled.ts";
import type { CompilerContext } from "../expressions/compiler.ts";
import type { ColumnScope } from "../expressions/scope.ts";
import type { SqlSemanticsVersion } from "../settings/statement-version.ts";
import type { DataSource } from "../sources/source.ts";
import type { PlainView } from "./plain-view.ts";
import type { PlannedExpression } from "./plan-nodes.ts";

export interface PlanContext extends CompilerContext {
  /** Results keep the trailing zeros of `numeric` columns, as in 1.50. No stored plan has this. */
  readonly showsScales?: boolean | undefined;
  /** Such a column is no part of `*`. */
  readonly isPendingColumn?: ((source: DataSource, name: string) => boolean) | undefined;
  /** Throws StatementError if there is no such stream or table. */
  readonly source: (name: Identifier) => DataSource;
  readonly findPlainView?: (name: Identifier) => PlainView | undefined;
  /** Returns the name with the schema that `search_path` gives it. */
  readonly findInSearchPath?: (name: Identifier) => Identifier;
  readonly findImportedTable?: (topic: string) => DataSource | undefined;
  /** Only a one-off SELECT in the dialect `postgresql` can read `pg_catalog` and `information_schema`. */
  readonly findSystemRelation?: (
    name: Identifier,
    schema: string | undefined,
  ) => { readonly columns: readonly StructField[]; readonly rows: readonly Row[] } | undefined;
  /** For the next version of a view: the positions of its key's columns. They stay its key if they are unique. */
  readonly keptKey?: readonly number[];
  readonly version: SqlSemanticsVersion;
  /** As in `ApplyStatementOptions`. */
  readonly foldsDefaultNames?: boolean | undefined;
  /** The types whose SUM is wider than its argument. By default none is, as in ksqlDB. */
  readonly wideSums?: readonly ("INT" | "DECIMAL")[];
  /** Set for a stream's query with PostgreSQL's expressions. It replaces ksqlDB's compiler. */
  readonly compileStandard?: ((expression: Expression, scope: ColumnScope) => CompiledExpression) | undefined;
  /** Reports the results that differ in standard SQL. */
  readonly withDifferenceWarning?: (
    own: CompiledExpression,
    node: Expression,
    scope: ColumnScope,
    context: CompilerContext,
    use: ExpressionUse,
  ) => CompiledExpression;
}

export function compileForPlan(
  expression: Expression,
  scope: ColumnScope,
  context: PlanContext,
  use: ExpressionUse = "value",
): CompiledExpression {
  if (context.compileStandard !== undefined) return context.compileStandard(expression, scope);
  const compiled = compileExpression(expression, scope, context);
  return context.withDifferenceWarning?.(compiled, expression, scope, context, use) ?? compiled;
}

/** Compiles an expression. Throws StatementError if it is invalid. */
export function planExpression(
  expression: Expression,
  scope: ColumnScope,
  context: PlanContext,
  use?: ExpressionUse,
): PlannedExpression {
  const { type, evaluate } = compileForPlan(expression, scope, context, use);
  const text = printExpression(expression);
  if (type === null) throw new StatementError(expression, `The type of ${text} is unknown. Use CAST(${text} AS …).`);
  return { text, type, evaluate, ...(context.compileStandard && { stopsQuery: true }) };
}

export function planCondition(
  expression: Expression,
  scope: ColumnScope,
  context: PlanContext,
  clause: string,
): PlannedExpression {
  const result = planExpression(expression, scope, context, "condition");
  if (result.type.kind !== "BOOLEAN")
    throw new StatementError(expression, `${clause} needs a condition, but ${result.text} is not a BOOLEAN.`);
  return result;
}

/** In a condition, NULL has the same effect as false. */
export type ExpressionUse = "value" | "condition";
