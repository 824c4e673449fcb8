/**
 * `+ - * / %` and signs. Integers overflow as in Java, which is reported. DECIMAL follows SQL's usual rules for precision
 * and scale.
 */

import { powerOfTen } from "@samsa/values";
import type { InfixExpression, PrefixExpression } from "../../common/parser/expression-tree.ts";
import { StatementError } from "../../common/statement-error.ts";
import { type BigintValue, bigintOperators, toIntReportingOverflow } from "../../common/values/bigints.ts";
import { divideRounded, rescaleDecimal } from "../../common/values/decimals.ts";
import { checkValueSize, decimalPrecisionMax } from "../../common/values/limits.ts";
import {
  bigintType,
  type DecimalSqlType,
  doubleType,
  formatSqlType,
  intType,
  type SqlType,
  varcharType,
} from "../../common/values/sql-type.ts";
import type { SqlValue } from "../../common/values/sql-value.ts";
import { asDecimalType, isNumericType } from "../../common/values/widening.ts";
import { coerceToType } from "./coerce.ts";
import { type CompiledExpression, composeExpression, nullOperandError } from "./compiled.ts";

type Operator = "+" | "-" | "*" | "/" | "%";
type Operation<Value> = (left: Value, right: Value) => Value;

const intOperators: Readonly<Record<Operator, Operation<number>>> = {
  "+": (left, right) => toIntReportingOverflow(left + right),
  "-": (left, right) => toIntReportingOverflow(left - right),
  "*": (left, right) => {
    const product = Math.imul(left, right);
    return product === left * right ? product : toIntReportingOverflow(bigintOperators["*"](left, right));
  },
  "/": (left, right) => toIntReportingOverflow(Math.trunc(left / right)),
  "%": (left, right) => (left % right) | 0,
};

const doubleOperators: Readonly<Record<Operator, Operation<number>>> = {
  "+": (left, right) => left + right,
  "-": (left, right) => left - right,
  "*": (left, right) => left * right,
  "/": (left, right) => left / right,
  "%": (left, right) => left % right,
};

export function compileArithmetic(
  node: InfixExpression,
  operator: Operator,
  left: CompiledExpression,
  right: CompiledExpression,
): CompiledExpression {
  const [leftType, rightType] = [left.type, right.type];
  if (leftType === null || rightType === null)
    throw new StatementError(
      node,
      `NULL is not allowed as an operand of ${operator}, because the result would always be NULL.`,
    );
  if (operator === "+" && leftType.kind === "VARCHAR" && rightType.kind === "VARCHAR") {
    return binaryOperation(varcharType, left, right, (one: string, other: string) => checkValueSize(one + other));
  }
  if (!isNumericType(leftType) || !isNumericType(rightType)) {
    throw new StatementError(
      node,
      `${operator} requires numbers, not ${formatSqlType(leftType)} and ${formatSqlType(rightType)}.`,
    );
  }
  const [leftDecimal, rightDecimal] = [asDecimalType(leftType), asDecimalType(rightType)];
  if (leftDecimal === undefined || rightDecimal === undefined) {
    const [one, other] = [coerceToType(left, doubleType, node), coerceToType(right, doubleType, node)];
    return binaryOperation(doubleType, one, other, doubleOperators[operator]);
  }
  if (leftType.kind === "DECIMAL" || rightType.kind === "DECIMAL") {
    const { type, calculate } = decimalOperation(node, operator, leftDecimal, rightDecimal);
    const [one, other] = [coerceToType(left, leftDecimal, node), coerceToType(right, rightDecimal, node)];
    return binaryOperation(type, one, other, refusingZeroDivisor(operator, calculate));
  }
  return leftType.kind === "INT" && rightType.kind === "INT"
    ? binaryOperation(intType, left, right, refusingZeroDivisor(operator, intOperators[operator]))
    : binaryOperation(bigintType, left, right, refusingZeroDivisor<BigintValue>(operator, bigintOperators[operator]));
}

function binaryOperation<Value extends SqlValue>(
  type: SqlType,
  left: CompiledExpression,
  right: CompiledExpression,
  calculate: Operation<Value>,
): CompiledExpression {
  return composeExpression(type, [left, right], (row) => {
    const one = left.evaluate(row);
    const other = right.evaluate(row);
    if (one === null || other === null) throw nullOperandError;
    return calculate(one as Value, other as Value);
  });
}

/** Only DOUBLE can be divided by zero. */
function refusingZeroDivisor<Value>(operator: Operator, calculate: Operation<Value>): Operation<Value> {
  if (operator !== "/" && operator !== "%") return calculate;
  return (left, right) => {
    if (right === 0 || right === 0n) throw new Error("Division by zero.");
    return calculate(left, right);
  };
}

/** Precision and scale follow SQL Server's rules, as in ksqlDB. Only division rounds its result. */
function decimalOperation(
  node: InfixExpression,
  operator: Operator,
  left: DecimalSqlType,
  right: DecimalSqlType,
): { readonly type: SqlType; readonly calculate: Operation<bigint> } {
  const widerScale = Math.max(left.scale, right.scale);
  const wholes = [left.precision - left.scale, right.precision - right.scale];
  const align = (calculate: Operation<bigint>): Operation<bigint> => {
    if (left.scale === right.scale) return calculate;
    return (one, other) =>
      calculate(rescaleDecimal(one, left.scale, widerScale), rescaleDecimal(other, right.scale, widerScale));
  };
  switch (operator) {
    case "+":
    case "-": {
      const type = checkedDecimalType(node, Math.max(...wholes) + widerScale + 1, widerScale);
      return { type, calculate: align(operator === "+" ? (one, other) => one + other : (one, other) => one - other) };
    }
    case "*": {
      const type = checkedDecimalType(node, left.precision + right.precision + 1, left.scale + right.scale);
      return { type, calculate: (one, other) => one * other };
    }
    case "/": {
      const scale = Math.max(6, left.scale + right.precision + 1);
      const type = checkedDecimalType(node, left.precision - left.scale + right.scale + scale, scale);
      const factor = powerOfTen(scale + right.scale - left.scale);
      return { type, calculate: (one, other) => divideRounded(one * factor, other, "half up") };
    }
    case "%": {
      const type = checkedDecimalType(node, Math.min(...wholes) + widerScale, widerScale);
      return { type, calculate: align((one, other) => one % other) };
    }
  }
}

/** Each operation adds digits, so a long product could otherwise get a precision that takes forever to calculate. */
function checkedDecimalType(node: InfixExpression, precision: number, scale: number): SqlType {
  if (precision > decimalPrecisionMax) {
    throw new StatementError(
      node,
      `This DECIMAL would have ${precision} digits, but the limit is ${decimalPrecisionMax}. Reduce them with CAST.`,
    );
  }
  return { kind: "DECIMAL", precision, scale };
}

export function compileUnarySign(node: PrefixExpression, value: CompiledExpression): CompiledExpression {
  if (value.type === null || !isNumericType(value.type)) {
    throw new StatementError(
      node,
      `${node.operator} requires a number${value.type === null ? "" : `, not ${formatSqlType(value.type)}`}.`,
    );
  }
  if (node.operator === "+") return value;
  const { type, evaluate } = value;
  const negate = negations[type.kind] ?? ((number: number) => -number);
  return composeExpression(type, [value], (row) => {
    const number = evaluate(row);
    if (number === null) throw nullOperandError;
    return negate(number as never);
  });
}

const negations: Partial<Record<SqlType["kind"], (number: never) => SqlValue>> = {
  INT: (number: number) => toIntReportingOverflow(-number),
  BIGINT: (number: BigintValue) => bigintOperators["-"](0, number),
  DECIMAL: (digits: bigint) => -digits,
};
