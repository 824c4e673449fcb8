/**
 * `+ - * / %` and signs. Integers overflow as in Java, which is reported. DECIMAL follows SQL's usual rules for precision
 * and scale.
 */

import { powerOfTen } from "@samsa/values";
import type { Infix, Prefix } from "../parser/expression-tree.ts";
import { StatementError } from "../refusal.ts";
import { type BigintValue, bigintOperators, fittedInt } from "../values/bigints.ts";
import { divideRounded, rescale } from "../values/decimals.ts";
import { precisionMax, withinLimits } from "../values/limits.ts";
import { bigint, type DecimalSqlType, double, int, type SqlType, typeText, varchar } from "../values/sql-type.ts";
import type { SqlValue } from "../values/sql-value.ts";
import { asDecimal, isNumber } from "../values/widening.ts";
import { coerce } from "./coerce.ts";
import { type CompiledExpression, composeExpression, nullOperand } from "./compiled.ts";

type Operator = "+" | "-" | "*" | "/" | "%";
type Operation<Value> = (left: Value, right: Value) => Value;

const intOperators: Readonly<Record<Operator, Operation<number>>> = {
  "+": (left, right) => fittedInt(left + right),
  "-": (left, right) => fittedInt(left - right),
  "*": (left, right) => {
    const product = Math.imul(left, right);
    return product === left * right ? product : fittedInt(bigintOperators["*"](left, right));
  },
  "/": (left, right) => fittedInt(Math.trunc(left / right)),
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
  node: Infix,
  operator: Operator,
  left: CompiledExpression,
  right: CompiledExpression,
): CompiledExpression {
  const [leftType, rightType] = [left.type, right.type];
  if (leftType === null || rightType === null) throw new StatementError(node, `${operator} with NULL is always NULL.`);
  if (operator === "+" && leftType.kind === "VARCHAR" && rightType.kind === "VARCHAR") {
    return operation(varchar, left, right, (one: string, other: string) => withinLimits(one + other));
  }
  if (!isNumber(leftType) || !isNumber(rightType)) {
    throw new StatementError(
      node,
      `${operator} requires numbers, not ${typeText(leftType)} and ${typeText(rightType)}.`,
    );
  }
  const [leftDecimal, rightDecimal] = [asDecimal(leftType), asDecimal(rightType)];
  if (leftDecimal === undefined || rightDecimal === undefined) {
    return operation(double, coerce(left, double, node), coerce(right, double, node), doubleOperators[operator]);
  }
  if (leftType.kind === "DECIMAL" || rightType.kind === "DECIMAL") {
    const { type, calculate } = decimalOperation(node, operator, leftDecimal, rightDecimal);
    return operation(type, coerce(left, leftDecimal, node), coerce(right, rightDecimal, node), calculate);
  }
  return leftType.kind === "INT" && rightType.kind === "INT"
    ? operation(int, left, right, dividing(operator, intOperators[operator]))
    : operation(bigint, left, right, dividing<BigintValue>(operator, bigintOperators[operator]));
}

function operation<Value extends SqlValue>(
  type: SqlType,
  left: CompiledExpression,
  right: CompiledExpression,
  calculate: Operation<Value>,
): CompiledExpression {
  return composeExpression(type, [left, right], (row) => {
    const one = left.evaluate(row);
    const other = right.evaluate(row);
    if (one === null || other === null) throw nullOperand;
    return calculate(one as Value, other as Value);
  });
}

/** Only DOUBLE can be divided by zero. */
function dividing<Value>(operator: Operator, calculate: Operation<Value>): Operation<Value> {
  if (operator !== "/" && operator !== "%") return calculate;
  return (left, right) => {
    if (right === 0 || right === 0n) throw new Error("Division by zero.");
    return calculate(left, right);
  };
}

/** Precision and scale follow SQL Server's rules, as in ksqlDB. Only division rounds its result. */
function decimalOperation(
  node: Infix,
  operator: Operator,
  left: DecimalSqlType,
  right: DecimalSqlType,
): { readonly type: SqlType; readonly calculate: Operation<bigint> } {
  const widerScale = Math.max(left.scale, right.scale);
  const wholes = [left.precision - left.scale, right.precision - right.scale];
  const align = (calculate: Operation<bigint>): Operation<bigint> => {
    if (left.scale === right.scale) return calculate;
    return (one, other) => calculate(rescale(one, left.scale, widerScale), rescale(other, right.scale, widerScale));
  };
  switch (operator) {
    case "+":
    case "-": {
      const type = decimal(node, Math.max(...wholes) + widerScale + 1, widerScale);
      return { type, calculate: align(operator === "+" ? (one, other) => one + other : (one, other) => one - other) };
    }
    case "*": {
      const type = decimal(node, left.precision + right.precision + 1, left.scale + right.scale);
      return { type, calculate: (one, other) => one * other };
    }
    case "/": {
      const scale = Math.max(6, left.scale + right.precision + 1);
      const type = decimal(node, left.precision - left.scale + right.scale + scale, scale);
      const factor = powerOfTen(scale + right.scale - left.scale);
      return { type, calculate: dividing(operator, (one, other) => divideRounded(one * factor, other, "half up")) };
    }
    case "%": {
      const type = decimal(node, Math.min(...wholes) + widerScale, widerScale);
      return {
        type,
        calculate: dividing(
          operator,
          align((one, other) => one % other),
        ),
      };
    }
  }
}

/** Each operation adds digits, so a long product could otherwise get a precision that takes forever to calculate. */
function decimal(node: Infix, precision: number, scale: number): SqlType {
  if (precision > precisionMax) {
    throw new StatementError(
      node,
      `This DECIMAL would have ${precision} digits, but the limit is ${precisionMax}. Reduce them with CAST.`,
    );
  }
  return { kind: "DECIMAL", precision, scale };
}

export function compileSign(node: Prefix, value: CompiledExpression): CompiledExpression {
  if (value.type === null || !isNumber(value.type)) {
    throw new StatementError(
      node,
      `${node.operator} requires a number${value.type === null ? "" : `, not ${typeText(value.type)}`}.`,
    );
  }
  if (node.operator === "+") return value;
  const { type, evaluate } = value;
  const negate = negations[type.kind] ?? ((number: number) => -number);
  return composeExpression(type, [value], (row) => {
    const number = evaluate(row);
    if (number === null) throw nullOperand;
    return negate(number as never);
  });
}

const negations: Partial<Record<SqlType["kind"], (number: never) => SqlValue>> = {
  INT: (number: number) => fittedInt(-number),
  BIGINT: (number: BigintValue) => bigintOperators["-"](0, number),
  DECIMAL: (digits: bigint) => -digits,
};
