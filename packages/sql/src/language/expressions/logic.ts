/** Compiles AND, OR and NOT with SQL's three-valued logic: the result is NULL if a NULL operand leaves it open. */
import type { Expression } from "../../common/parser/expression-tree.ts";
import { StatementError } from "../../common/statement-error.ts";
import { booleanType, formatSqlType } from "../../common/values/sql-type.ts";
import type { CompiledExpression } from "./compiled.ts";

/** Checks that `value` is a BOOLEAN. `word` names the operator or clause in the error. */
export function compileCondition(node: Expression, value: CompiledExpression, word: string): CompiledExpression {
  if (value.type === null || value.type.kind === "BOOLEAN") return value;
  throw new StatementError(
    node,
    `${word} requires a condition, but this is ${formatSqlType(value.type)}.`,
    "datatype_mismatch",
  );
}

export function compileAnd(left: CompiledExpression, right: CompiledExpression): CompiledExpression {
  return {
    type: booleanType,
    evaluate: (row) => {
      const one = left.evaluate(row);
      if (one === false) return false;
      const other = right.evaluate(row);
      return other === false ? false : one && other;
    },
  };
}

export function compileOr(left: CompiledExpression, right: CompiledExpression): CompiledExpression {
  return {
    type: booleanType,
    evaluate: (row) => {
      const one = left.evaluate(row);
      if (one === true) return true;
      const other = right.evaluate(row);
      return other === true ? true : one === null ? null : other;
    },
  };
}

export function compileNot({ evaluate }: CompiledExpression): CompiledExpression {
  return {
    type: booleanType,
    evaluate: (row) => {
      const value = evaluate(row);
      return value === null ? null : !value;
    },
  };
}
