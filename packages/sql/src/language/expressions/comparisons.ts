/**
 * Compiles comparisons, IS DISTINCT FROM, BETWEEN and IN in ksqlDB's dialect, where a comparison with NULL is false.
 */

import { messageOf } from "@samsa/env";
import type { BetweenPredicate, Expression, InPredicate } from "../../common/parser/expression-tree.ts";
import type { SyntaxNode } from "../../common/parser/tree.ts";
import { StatementError } from "../../common/statement-error.ts";
import { findCast } from "../../common/values/casts.ts";
import { compareValues, isSameValue } from "../../common/values/comparing.ts";
import {
  bigintType,
  booleanType,
  formatSqlType,
  isMoment,
  type SqlType,
  timestampType,
} from "../../common/values/sql-type.ts";
import type { SqlValue } from "../../common/values/sql-value.ts";
import { parseTimestamp } from "../../common/values/time-text.ts";
import { takeValueLosses } from "../../common/values/value-losses.ts";
import { isNumericType, widerType } from "../../common/values/widening.ts";
import { evaluatingOnce } from "./cached-operand.ts";
import { coerceToType, commonTypeOfValues, withConversion } from "./coerce.ts";
import { type CompiledExpression, compiledLiteral } from "./compiled.ts";

type Operator = "=" | "<>" | "<" | "<=" | ">" | ">=";

/** An operand and its node, for errors. */
export interface ComparisonOperand {
  readonly node: Expression;
  readonly value: CompiledExpression;
}

/** For types whose values JavaScript's operators compare correctly. */
export const plainTests: Readonly<Record<Operator, (left: number, right: number) => boolean>> = {
  "=": (left, right) => left === right,
  "<>": (left, right) => left !== right,
  "<": (left, right) => left < right,
  "<=": (left, right) => left <= right,
  ">": (left, right) => left > right,
  ">=": (left, right) => left >= right,
};

export function compileComparison(
  node: SyntaxNode,
  operator: Operator,
  one: ComparisonOperand,
  other: ComparisonOperand,
): CompiledExpression {
  const compared = inComparedType(node, one, other);
  if (compared === undefined) throw new StatementError(node, "A comparison with NULL is never true. Use IS NULL.");
  const { left, right, type } = compared;
  const test = testOf(node, operator, type);
  return {
    type: booleanType,
    evaluate: (row) => {
      const leftValue = left.evaluate(row);
      const rightValue = right.evaluate(row);
      return leftValue !== null && rightValue !== null && test(leftValue as never, rightValue as never);
    },
  };
}

function testOf(node: SyntaxNode, operator: Operator, type: SqlType): (left: never, right: never) => boolean {
  const isNested = type.kind === "ARRAY" || type.kind === "MAP" || type.kind === "STRUCT";
  if (operator === "=" && (isNested || type.kind === "BYTES")) return isSameValue;
  if (operator === "<>" && (isNested || type.kind === "BYTES")) return (left, right) => !isSameValue(left, right);
  if (isNested || (type.kind === "BOOLEAN" && operator !== "=" && operator !== "<>")) {
    throw new StatementError(node, `Values of ${formatSqlType(type)} are not ordered; only = and <> can compare them.`);
  }
  return type.kind === "BYTES"
    ? (left, right) => plainTests[operator](compareValues(left, right), 0)
    : plainTests[operator];
}

export function compileIsDistinct(
  node: SyntaxNode,
  one: ComparisonOperand,
  other: ComparisonOperand,
): CompiledExpression {
  const { left, right } = inComparedType(node, one, other) ?? { left: one.value, right: other.value };
  return { type: booleanType, evaluate: (row) => !isSameValue(left.evaluate(row), right.evaluate(row)) };
}

/** Converts both sides to one type. Returns undefined if a side is a bare NULL. */
function inComparedType(
  node: SyntaxNode,
  left: ComparisonOperand,
  right: ComparisonOperand,
): { readonly left: CompiledExpression; readonly right: CompiledExpression; readonly type: SqlType } | undefined {
  const type = comparedType(left, right);
  if (type !== undefined) return { left: convertOperand(left, type), right: convertOperand(right, type), type };
  const [one, other] = [left.value.type, right.value.type];
  if (one === null || other === null) return undefined;
  throw new StatementError(node, `${formatSqlType(one)} and ${formatSqlType(other)} cannot be compared. Try CAST.`);
}

function convertOperand({ node, value }: ComparisonOperand, type: SqlType): CompiledExpression {
  if (value.type?.kind === "VARCHAR" && type.kind === "BIGINT") return msOfTimestampLiteral(node, value);
  const cast = value.type !== null && isMoment(type) && !value.isLiteral ? findCast(value.type, type) : undefined;
  return cast === undefined ? coerceToType(value, type, node) : withConversion(value, type, cast);
}

function comparedType(left: ComparisonOperand, right: ComparisonOperand): SqlType | undefined {
  const [one, other] = [left.value.type, right.value.type];
  if (one === null || other === null) return undefined;
  if (isMoment(one) && other.kind === "VARCHAR") return one;
  if (isMoment(other) && one.kind === "VARCHAR") return other;
  if (isTimeAndText(left.node, right.node) || isTimeAndText(right.node, left.node)) return bigintType;
  const days = [one.kind, other.kind].sort();
  return days[0] === "DATE" && days[1] === "TIMESTAMP" ? timestampType : widerType(one, other);
}

/** These BIGINT columns can also be compared with texts like `'2021-03-17T08:00'`. */
const systemTimes: ReadonlySet<string> = new Set(["ROWTIME", "WINDOWSTART", "WINDOWEND"]);

function isTimeAndText(time: Expression, text: Expression): boolean {
  return time.type === "column" && systemTimes.has(time.name.name) && text.type === "text";
}

function msOfTimestampLiteral(node: SyntaxNode, { evaluate }: CompiledExpression): CompiledExpression {
  try {
    return compiledLiteral(bigintType, parseTimestamp(evaluate([]) as string));
  } catch (error) {
    throw new StatementError(node, messageOf(error));
  }
}

export function compileBetween(
  node: BetweenPredicate,
  value: CompiledExpression,
  low: CompiledExpression,
  high: CompiledExpression,
): CompiledExpression {
  return evaluatingOnce([value], ([subject = value]) => {
    const operand = { node: node.value, value: subject };
    const isAbove = compileComparison(node, ">=", operand, { node: node.low, value: low });
    const isBelow = compileComparison(node, "<=", operand, { node: node.high, value: high });
    return { type: booleanType, evaluate: (row) => isAbove.evaluate(row) === true && isBelow.evaluate(row) === true };
  });
}

export function compileIn(
  node: InPredicate,
  value: CompiledExpression,
  list: readonly CompiledExpression[],
): CompiledExpression {
  const type = commonTypeOfValues([value, ...list], [node.value, ...node.list]);
  if (value.type === null || type === null) throw new StatementError(node.value, "IN never matches NULL. Use IS NULL.");
  const subject = coerceToType(value, type, node.value);
  const items = list.map((item, index) => coerceToType(item, type, node.list[index] ?? node));
  return { type: booleanType, evaluate: fitsSet(items, type) ? inSet(subject, items) : inList(subject, items) };
}

/** Whether the items are constants that a JavaScript Set compares correctly. */
function fitsSet(items: readonly CompiledExpression[], type: SqlType): boolean {
  const isPlain = isNumericType(type) || isMoment(type) || type.kind === "VARCHAR" || type.kind === "BOOLEAN";
  if (!isPlain || !items.every((item) => item.isLiteral)) return false;
  // An item that overflows is evaluated for each row, which reports it.
  takeValueLosses();
  for (const { evaluate } of items) evaluate([]);
  return takeValueLosses().length === 0;
}

function inSet(subject: CompiledExpression, items: readonly CompiledExpression[]): CompiledExpression["evaluate"] {
  const values = new Set<SqlValue>(items.map((item) => item.evaluate([])));
  return (row) => {
    const value = subject.evaluate(row);
    return value !== null && values.has(value);
  };
}

function inList(subject: CompiledExpression, items: readonly CompiledExpression[]): CompiledExpression["evaluate"] {
  return (row) => {
    const value = subject.evaluate(row);
    return value !== null && items.some((item) => isSameValue(value, item.evaluate(row)));
  };
}
