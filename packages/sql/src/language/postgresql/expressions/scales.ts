/**
 * Computes the *scale* of an expression of the type `numeric`, which is the number of decimals that PostgreSQL prints:
 * 2 for 1.50, and 3 for `1.50 * 1.5`. A value does not have its scale, so that equal numbers are identical in keys,
 * indexes and groups. The scale of a column is *kept* in a hidden column, and only adds zeros to the text of a value.
 *
 * The binder asks for a scale by wrapping an expression in a call that no user can write, `scaleCall` or `pairCall`.
 */

import { type Decimal, formatDecimal, powerOfTen } from "@samsa/values";
import type { CaseExpression, Expression, FunctionCall } from "../../../common/parser/expression-tree.ts";
import { parseDecimal } from "../../../common/values/decimals.ts";
import { type DecimalSqlType, intType, isInteger, type SqlType } from "../../../common/values/sql-type.ts";
import type { Row, SqlValue } from "../../../common/values/sql-value.ts";
import { asDecimalType } from "../../../common/values/widening.ts";
import type { CompiledExpression } from "../../expressions/compiled.ts";
import type { QueryParameters } from "../../expressions/parameters.ts";
import type { ColumnScope } from "../../expressions/scope.ts";
import { directOperandsOf, nameOfNode, operatorCall, parameterIndexOf, resultsOfCase } from "../parser/nodes.ts";
import { cast } from "./conversions.ts";
import { tryEvaluate } from "./evaluation.ts";
import { printedTypeOf } from "./printed-operands.ts";
import { quotientScale, withDisplayScale } from "./quotients.ts";
import { types } from "./types.ts";

/** Returns NULL if and only if the value is NULL. */
type Scale = CompiledExpression["evaluate"];

interface OperandCompiler {
  compile(node: Expression): CompiledExpression;
  /** The CASE with other results. */
  choose(node: CaseExpression, results: readonly CompiledExpression[]): CompiledExpression;
  readonly parameters: QueryParameters | undefined;
}

const [scaleName, pairName] = ["SCALE OF", "WITH SCALE"];

export const scaleCall = (value: Expression): FunctionCall => operatorCall(scaleName, [value], value.at);

export const isScaleCall = (node: Expression): boolean => node.type === "call" && node.name.name === scaleName;

/** Its result is the tuple of the value and its scale, or NULL. It sorts like the value. */
export const pairCall = (value: Expression): FunctionCall => operatorCall(pairName, [value], value.at);

export const pairedValueOf = (node: Expression | undefined): Expression | undefined =>
  node?.type === "call" && node.name.name === pairName ? directOperandsOf(node)[0] : undefined;

/** Each returns the first argument that equals its result. */
const choices: readonly string[] = ["COALESCE", "NULLIF", "GREATEST", "LEAST"];

export class ScaleCompiler {
  readonly #scope: ColumnScope;
  readonly #compiler: OperandCompiler;
  /** The number of scales that were taken from the row. */
  #slotCount = 0;

  constructor(scope: ColumnScope, compiler: OperandCompiler) {
    this.#scope = scope;
    this.#compiler = compiler;
  }

  /** Undefined unless it is a `scaleCall` or a `pairCall`. */
  compileCall(call: FunctionCall): CompiledExpression | undefined {
    const { name } = call.name;
    const [operand] = directOperandsOf(call);
    if (operand === undefined || (name !== scaleName && name !== pairName)) return undefined;
    const [{ evaluate }, scale] = [this.#compiler.compile(operand), this.#scaleOf(operand)];
    // The value reports its own error, and only if it is needed.
    if (name === scaleName) return { type: intType, evaluate: (row) => tryEvaluate(scale, row) ?? null };
    return {
      type: types["text[]"],
      evaluate(row) {
        const value = evaluate(row);
        return value === null ? null : [value, scale(row)];
      },
    };
  }

  /** Returns the operands that the node turns into text or JSON, with their trailing zeros. */
  printedOperandsOf(node: Expression): (readonly [Expression, CompiledExpression])[] {
    const type = printedTypeOf(node, (operand) => this.#compiler.compile(operand));
    if (type === undefined) return [];
    const hasKeys = node.type === "call" && node.name.name.endsWith("_OBJECT");
    return directOperandsOf(node).flatMap((operand, at) => {
      const value = this.#compiler.compile(operand);
      if (value.type?.variant !== "numeric") return [];
      const [own, slotCount] = [value.type, this.#slotCount];
      const scale = this.#scaleOf(operand);
      if (this.#slotCount === slotCount) return [];
      const evaluate = (row: Row): SqlValue => textWithScale(value.evaluate(row), own, scale(row));
      return [[operand, { type: hasKeys && at % 2 === 0 ? types.text : type, evaluate }] as const];
    });
  }

  #scaleOf(node: Expression): Scale {
    const value = this.#compiler.compile(node);
    const { type } = value;
    if (type?.kind !== "DECIMAL" || type.variant === "decimal") return ownScaleOf(value);
    const parameter = parameterIndexOf(node);
    if (parameter !== undefined)
      return (row) => this.#compiler.parameters?.scaleOf(parameter) ?? ownScaleOf(value)(row);
    if (node.type !== "column" && this.#scope.known(node) === undefined)
      return this.#derivedScaleOf(node, value) ?? ownScaleOf(value);
    const index = this.#scope.scaleOf?.(node);
    if (index === undefined) return ownScaleOf(value);
    this.#slotCount++;
    const own = ownScaleOf(value);
    return (row) => (value.evaluate(row) === null ? null : (row[index] ?? own(row)));
  }

  #derivedScaleOf(node: Expression, value: CompiledExpression): Scale | undefined {
    const operands = node.type === "case" ? resultsOfCase(node) : directOperandsOf(node);
    const scales = (): Scale[] => operands.map((operand) => this.#scaleOf(operand));
    if (node.type === "case") {
      const results = scales().map((evaluate) => ({ type: intType, evaluate }));
      return this.#compiler.choose(node, results).evaluate;
    }
    const name = nameOfNode(node);
    const values = operands.map((operand) => this.#compiler.compile(operand));
    if (choices.includes(name)) return chosenScale(value, values, scales());
    switch (name) {
      case "cast":
        return ["DECIMAL", "VARCHAR"].includes(values[0]?.type?.kind ?? "") ? scales()[0] : undefined;
      case "prefix":
      case "ABS":
        return operands[0]?.type === "number" ? undefined : scales()[0];
      case "+":
      case "-":
      case "%":
      case "MOD":
        return combined(scales(), Math.max);
      case "*":
        return combined(scales(), (one: number, other: number) => one + other);
      case "/":
        // Like the quotient, it depends on the values alone. The operands only show whether they have kept scales.
        scales();
        return combined(values.map(decimalsOf), quotientScale);
      default:
        return undefined;
    }
  }
}

function combined<Part>(
  [left, right]: readonly ((row: Row) => unknown)[],
  combine: (one: Part, other: Part) => number,
): Scale {
  return (row) => {
    const [one = null, other = null] = [left?.(row), right?.(row)];
    return one === null || other === null ? null : combine(one as Part, other as Part);
  };
}

function chosenScale(result: CompiledExpression, values: readonly CompiledExpression[], scales: Scale[]): Scale {
  const candidates = values.map((value) => cast(value, result.type as SqlType).evaluate);
  return (row) => {
    const chosen = result.evaluate(row);
    return chosen === null ? null : (scales[candidates.findIndex((each) => each(row) === chosen)]?.(row) ?? 0);
  };
}

function decimalsOf({ type, evaluate }: CompiledExpression): (row: Row) => Decimal | null {
  return (row) => decimalOf(evaluate(row), type);
}

/** The scale without a kept one: that of the type or the literal, or the least that the value needs. */
function ownScaleOf({ type, evaluate }: CompiledExpression): Scale {
  return (row) => decimalOf(evaluate(row), type)?.scale ?? null;
}

export function decimalOf(value: SqlValue, type: SqlType | null): Decimal | null {
  if (value === null || type === null) return null;
  if (typeof value === "string") return parseDecimal(value.trim()) ?? null;
  if (type.kind !== "DECIMAL" && !isInteger(type)) return null;
  if (value === 0n && type.variant === "numeric") return { digits: 0n, scale: 0 };
  return withDisplayScale(BigInt(value as bigint), asDecimalType(type) as DecimalSqlType);
}

/** No scale removes a digit. */
function textWithScale(value: SqlValue, type: SqlType, scale: SqlValue): string | null {
  const own = decimalOf(value, type);
  if (own === null) return null;
  const places = Math.max(own.scale, Number(scale));
  return formatDecimal(own.digits * powerOfTen(places - own.scale), places);
}
