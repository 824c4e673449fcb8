/**
 * Warns where a pull query in ksqlDB's dialect has another result than in standard SQL. Its expressions are evaluated
 * in both ways until they differ for a row, so a query whose data never shows the difference gets no warning.
 */

import type { Expression } from "../../common/parser/expression-tree.ts";
import { findOutermostCalls } from "../../common/parser/visit.ts";
import { isSameValue } from "../../common/values/comparing.ts";
import { isSameType, type SqlType } from "../../common/values/sql-type.ts";
import type { Row, SqlValue } from "../../common/values/sql-value.ts";
import { reportValueLoss } from "../../common/values/value-losses.ts";
import { formatSqlValue } from "../../common/values/value-text.ts";
import { isNumericType } from "../../common/values/widening.ts";
import { type CompiledExpression, nullOperandError } from "../expressions/compiled.ts";
import type { CompilerContext } from "../expressions/compiler.ts";
import type { ColumnScope } from "../expressions/scope.ts";
import type { ExpressionUse } from "../planning/plan-context.ts";
import { isComparison } from "../postgresql/expressions/comparisons.ts";
import { compileStandardExpression } from "../postgresql/expressions/compile.ts";
import { isVolatile } from "../postgresql/expressions/volatile.ts";

export const dialectHint = "For that, run SET 'samsa.sql.dialect' = 'postgresql';";

/** The standard's result of an aggregate function, from ksqlDB's and the number of values that were not NULL. */
type StandardResult = (result: SqlValue, count: number) => SqlValue;

export const standardResults: ReadonlyMap<string, StandardResult> = new Map<string, StandardResult>([
  ["SUM", (sum, count) => (count === 0 ? null : sum)],
  ["AVG", (mean, count) => (count === 0 ? null : mean)],
  ["STDDEV_SAMP", (variance, count) => (count < 2 ? null : Math.sqrt(variance as number))],
]);

/** For the row of a group, the one with the standard's aggregates. `COALESCE(SUM(a), 0)` is the same for both. */
export const standardRows: WeakMap<Row, Row> = new WeakMap();

/**
 * `own` is the node as ksqlDB's dialect has compiled it. The result has the same values, and reports the first
 * difference.
 */
export function withDifferenceWarning(
  own: CompiledExpression,
  node: Expression,
  scope: ColumnScope,
  context: CompilerContext,
  use: ExpressionUse,
): CompiledExpression {
  if (own.isLiteral || isAlwaysSame(node, use) || !isRepeatable(node, context)) return own;
  let standard = attempt(() => compileStandardExpression(node, scope, context));
  const [type, otherType] = [own.type, standard?.type];
  if (!type || !otherType) return own;
  const isSame = use === "condition" ? (one: SqlValue, other: SqlValue) => !one === !other : sameness(type, otherType);
  const check = (value: SqlValue, row: Row): SqlValue => {
    const other = attempt(() => standard?.evaluate(standardRows.get(row) ?? row));
    // Errors are slow, so the first one ends the comparison too.
    if (other !== undefined && isSame(value, other)) return value;
    if (other !== undefined)
      reportValueLoss(
        `It is ${shown(value, type)} for a row, but ${shown(other, otherType)} in standard SQL. ${dialectHint}`,
      );
    standard = undefined;
    return value;
  };
  return {
    type,
    evaluate: (row) => {
      try {
        return check(own.evaluate(row), row);
      } catch (error) {
        if (error === nullOperandError) check(null, row);
        throw error;
      }
    },
  };
}

/** What the standard refuses has no result to compare. */
function attempt<Result>(work: () => Result): Result | undefined {
  try {
    return work();
  } catch {
    return undefined;
  }
}

/** Spares key lookups and plain filters the second evaluation. */
function isAlwaysSame(node: Expression, use: ExpressionUse): boolean {
  if (node.type !== "infix" || use === "value") return ["column", "number", "text", "boolean"].includes(node.type);
  const inner = isComparison(node.operator) ? "value" : "condition";
  return isAlwaysSame(node.left, inner) && isAlwaysSame(node.right, inner);
}

/** A user's function may have side effects. */
function isRepeatable(node: Expression, { functions }: CompilerContext): boolean {
  return findOutermostCalls([node], (call) => isVolatile(call) || functions.isUserDefined(call.name.name)).length === 0;
}

/** Numbers are the same if they only differ in the digits that ksqlDB's type lacks. */
function sameness(type: SqlType, otherType: SqlType): (one: SqlValue, other: SqlValue) => boolean {
  if (isSameType(type, otherType) && type.kind !== "DOUBLE") return isSameValue;
  const unitOf = (of: SqlType): number => (of.kind === "DECIMAL" ? 10 ** -of.scale : 1);
  const [unit, otherUnit] = [unitOf(type), unitOf(otherType)];
  return (one, other) => {
    if (one === null || other === null || !isNumericType(type)) return (one === null) === (other === null);
    const number = Number(one) * unit;
    return !(Math.abs(number - Number(other) * otherUnit) > Math.abs(number) * 1e-12 + (unit < 1 ? unit / 2 : 0));
  };
}

function shown(value: SqlValue, type: SqlType): string {
  const text = value === null ? "NULL" : formatSqlValue(value, type).slice(0, 100);
  return typeof value === "string" ? `'${text}'` : text;
}
