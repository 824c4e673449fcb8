/**
 * Builds the closures that evaluate PostgreSQL's expressions from those of their operands. An expression whose operands
 * are all literals is computed once, and then counts as a literal.
 */

import { messageOf } from "@samsa/env";
import { conditionOf } from "../../../common/parser/sql-state.ts";
import type { SyntaxNode } from "../../../common/parser/tree.ts";
import { StatementError } from "../../../common/statement-error.ts";
import type { SqlType } from "../../../common/values/sql-type.ts";
import type { Row, SqlValue } from "../../../common/values/sql-value.ts";
import { type CompiledExpression, compiledLiteral } from "../../expressions/compiled.ts";
import { memoizeLast } from "../../functions/collections/memoize-last.ts";

type Evaluate = CompiledExpression["evaluate"];

/** A function of values whose types its caller has checked. */
export type Implementation = (...values: never[]) => SqlValue;

/** Returns undefined if the value depends on the row. */
export function constantOf(value: CompiledExpression | undefined): SqlValue | undefined {
  return value?.isLiteral ? value.evaluate([]) : undefined;
}

/** `evaluate` reads the parts itself. A constant that fails does so for each row, since no row may take its branch. */
export function computed(type: SqlType, parts: readonly CompiledExpression[], evaluate: Evaluate): CompiledExpression {
  const constant = parts.every((part) => part.isLiteral) ? tryEvaluate(evaluate, []) : undefined;
  return constant === undefined ? { type, evaluate } : compiledLiteral(type, constant);
}

/** The result is NULL if one of the values is. */
export function strict(type: SqlType, values: readonly CompiledExpression[], call: Implementation): CompiledExpression {
  return computed(type, values, strictEvaluator(values, call as (...values: SqlValue[]) => SqlValue));
}

function strictEvaluator(values: readonly CompiledExpression[], call: (...values: SqlValue[]) => SqlValue): Evaluate {
  const evaluators = values.map(({ evaluate }) => evaluate);
  const [first, second] = evaluators;
  const constants = values.slice(1).map(constantOf);
  if (first !== undefined && values.length <= 3 && constants.every((value) => value !== undefined && value !== null)) {
    const [other, third] = constants as [SqlValue, SqlValue];
    return (row) => {
      const one = first(row);
      return one === null ? null : call(one, other, third);
    };
  }
  if (first !== undefined && second !== undefined && values.length === 2)
    return (row) => {
      const one = first(row);
      const other = second(row);
      return one === null || other === null ? null : call(one, other);
    };
  return (row) => {
    const all = evaluators.map((evaluate) => evaluate(row));
    return all.includes(null) ? null : call(...all);
  };
}

/** The function also gets NULL. */
export function lenient(
  type: SqlType,
  values: readonly CompiledExpression[],
  call: (values: SqlValue[]) => SqlValue,
): CompiledExpression {
  return computed(type, values, (row) => call(values.map(({ evaluate }) => evaluate(row))));
}

/** Returns undefined if the expression fails for the row. */
export function tryEvaluate(evaluate: Evaluate, row: Row): SqlValue | undefined {
  try {
    return evaluate(row);
  } catch {
    return undefined;
  }
}

/** Caches what `prepare` makes of a text. A constant is prepared at once, so that a wrong one refuses the statement. */
export function prepareOnce<Result>(
  value: CompiledExpression,
  prepare: (text: string) => Result,
): (text: string) => Result {
  const cached = memoizeLast(prepare);
  const constant = constantOf(value);
  if (typeof constant === "string") cached(constant);
  return cached;
}

/** Gives an error of `prepare` the position of the node. */
export function refusingAt<Result>(node: SyntaxNode, prepare: () => Result): Result {
  try {
    return prepare();
  } catch (error) {
    throw Error.isError(error) && error.name === "Error"
      ? new StatementError(node, messageOf(error), conditionOf(error))
      : error;
  }
}
