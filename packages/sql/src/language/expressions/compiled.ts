/**
 * A compiled expression: its type, and a function from a row to the value. The compilers for ksqlDB's and for
 * PostgreSQL's expressions both produce these. ksqlDB's operators know only *plain* types, so they take a `uuid` or an
 * interval as a text. A *value loss* is a warning that a result may be wrong, and does not stop the evaluation.
 */

import { hasOtherOrderThanText, plainConversion, plainType } from "../../common/values/plain-types.ts";
import { formatPostgresqlType, hasExactType } from "../../common/values/postgresql-types.ts";
import { formatSqlType, type SqlType } from "../../common/values/sql-type.ts";
import type { Row, SqlValue } from "../../common/values/sql-value.ts";
import { reportValueLoss } from "../../common/values/value-losses.ts";

export interface CompiledExpression {
  /** Null for a bare NULL, which matches any type. */
  readonly type: SqlType | null;
  /** Throws an Error with the reason if there is no value; the whole expression is NULL then. */
  readonly evaluate: (row: Row) => SqlValue;
  /** Consists of literals only, which have more implicit conversions. The value does not depend on the row. */
  readonly isLiteral?: true;
  /** Set for the result of a cast, which a `citext` must not take as a literal of its own type. */
  readonly isCast?: true;
  /** Set for a double that is a numeric in PostgreSQL. It is NULL where only the double is known. */
  readonly exact?: CompiledExpression | undefined;
  /** Set for the `${value}` of a program's SQL template: the text that a driver would send for it. */
  readonly sentText?: string | undefined;
  /** Set for a parameter that takes its type from its use. */
  readonly infer?: (type: SqlType, certainty: "tentative" | "certain") => void;
}

/**
 * Thrown by arithmetic with NULL. As in ksqlDB, the whole expression becomes NULL, not only the operation: IFNULL(a +
 * 1, 0) is NULL if `a` is. It is common, so it is created once, and only null-operands.ts reports it.
 */
export const nullOperandError: Error = new Error("An operand is NULL.");

export function compiledLiteral(type: SqlType | null, value: SqlValue): CompiledExpression {
  return { type, evaluate: () => value, isLiteral: true };
}

/** The name of an expression's type in the messages of ksqlDB's dialect. */
export const formatTypeOf = ({ type }: CompiledExpression): string => (type === null ? "NULL" : formatSqlType(type));

/** A literal if all its parts are. */
export function composeExpression(
  type: SqlType,
  parts: readonly CompiledExpression[],
  evaluate: CompiledExpression["evaluate"],
): CompiledExpression {
  return parts.every((part) => part.isLiteral) ? { type, evaluate, isLiteral: true } : { type, evaluate };
}

/** Converts a value of the dialect `postgresql` for the operators and functions of ksqlDB. */
export function asPlainOperand(value: CompiledExpression): CompiledExpression {
  const { type, evaluate } = value;
  if (type === null || !hasExactType(type)) return value;
  const convert = plainConversion(type);
  return composeExpression(plainType(type), [value], (row) => {
    const given = evaluate(row);
    return given === null ? null : convert(given);
  });
}

/** For a value that ksqlDB's dialect compares or sorts. */
export function reportingTextOrder<Value extends CompiledExpression>(value: Value): Value {
  const { type, evaluate } = value;
  if (type === null || !hasOtherOrderThanText(type)) return value;
  const warning = `The type ${formatPostgresqlType(type)} is compared as text here. Use a view or a SELECT in the dialect postgresql.`;
  return {
    ...value,
    evaluate(row) {
      reportValueLoss(warning);
      return evaluate(row);
    },
  };
}

/** Reads the value at a position of the row. */
export function readSlot({ index, type }: { readonly index: number; readonly type: SqlType }): CompiledExpression {
  return { type, evaluate: (row) => row[index] ?? null };
}
