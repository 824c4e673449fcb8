/**
 * Implicit conversions between types. Columns are only widened; literals also convert to what they are used with:
 * `'12'` is a number among numbers, `'yes'` a BOOLEAN among booleans, and `5` a text among texts.
 */

import { messageOf } from "@samsa/env";
import type { SyntaxNode } from "../../common/parser/tree.ts";
import { StatementError } from "../../common/statement-error.ts";
import {
  decimalOfText,
  findCast,
  findScalarCast,
  identityConversion,
  type ValueConversion,
} from "../../common/values/casts.ts";
import {
  parseDecimal,
  rescaleDecimal,
  toDecimalReportingRounding,
  typeOfDecimal,
} from "../../common/values/decimals.ts";
import { bigintType, formatSqlType, intType, isInteger, type SqlType } from "../../common/values/sql-type.ts";
import type { SqlValue } from "../../common/values/sql-value.ts";
import { reportValueLoss, takeValueLosses } from "../../common/values/value-losses.ts";
import { isNumericType, wideningConversion, widerType } from "../../common/values/widening.ts";
import { type CompiledExpression, compiledLiteral } from "./compiled.ts";

/** Converts the value to `type`. Throws a StatementError at `node` if that is impossible. */
export function coerceToType(value: CompiledExpression, type: SqlType, node: SyntaxNode): CompiledExpression {
  if (value.type === null) return compiledLiteral(type, null);
  const convert = wideningConversion(value.type, type);
  if (convert === identityConversion) return { ...value, type };
  if (value.isLiteral) return coerceLiteral(value, value.type, type, node);
  if (convert === undefined) throw noConversion(value.type, type, node);
  return withConversion(value, type, convert);
}

export function withConversion(
  { evaluate }: CompiledExpression,
  type: SqlType,
  convert: ValueConversion,
): CompiledExpression {
  return {
    type,
    evaluate: (row) => {
      const value = evaluate(row);
      return value === null ? null : convert(value);
    },
  };
}

function noConversion(from: SqlType, to: SqlType, node: SyntaxNode): StatementError {
  return new StatementError(node, `Expected ${formatSqlType(to)}, but this is ${formatSqlType(from)}. Try CAST.`);
}

function coerceLiteral(literal: CompiledExpression, from: SqlType, to: SqlType, node: SyntaxNode): CompiledExpression {
  const convert = findCast(from, to, castOfLiteral);
  if (convert === undefined) throw noConversion(from, to, node);
  takeValueLosses();
  let value: SqlValue;
  try {
    value = literal.evaluate([]);
  } catch {
    // A constant such as -(1 % 0) fails for each row, as it does without a conversion.
    return withConversion(literal, to, convert);
  }
  try {
    const converted = value === null ? null : convert(value);
    const losses = takeValueLosses();
    if (losses.length === 0) return compiledLiteral(to, converted);
    const evaluateAgain = () => {
      for (const loss of losses) reportValueLoss(loss);
      return converted;
    };
    return { type: to, evaluate: evaluateAgain, isLiteral: true };
  } catch (error) {
    throw new StatementError(node, messageOf(error));
  }
}

function castOfLiteral(from: SqlType, to: SqlType): ValueConversion | undefined {
  if (from.kind === "VARCHAR" && to.kind === "DECIMAL")
    return (text) => toDecimalReportingRounding(decimalOfText(text as string), to);
  if (from.kind === "VARCHAR") return to.kind === "BOOLEAN" ? yesOrNo : findScalarCast(from, to);
  if (to.kind === "VARCHAR") return findScalarCast(from, to);
  if (to.kind === "DECIMAL" && (from.kind === "DECIMAL" || isInteger(from))) return castWithoutLoss(from, to);
  return wideningConversion(from, to);
}

function castWithoutLoss(from: SqlType, to: SqlType): ValueConversion | undefined {
  const convert = findScalarCast(from, to);
  if (convert === undefined || from.kind !== "DECIMAL" || to.kind !== "DECIMAL" || from.scale <= to.scale)
    return convert;
  return (value) => {
    const result = convert(value) as bigint;
    if (rescaleDecimal(result, to.scale, from.scale) === value) return result;
    throw new Error(`The value has more than ${to.scale} decimal places.`);
  };
}

/** Accepts `yes`, `true`, `no`, `false` and their prefixes, in any case. */
function yesOrNo(value: unknown): boolean {
  const text = String(value).toLowerCase();
  if (text !== "" && ["true", "yes"].some((word) => word.startsWith(text))) return true;
  if (text !== "" && ["false", "no"].some((word) => word.startsWith(text))) return false;
  throw new Error(`'${String(value)}' is not a BOOLEAN. Use true or false.`);
}

/**
 * Returns the type that all values can convert to, based on the first that is not NULL; null if all are NULL. Errors
 * point to `nodes`.
 */
export function commonTypeOfValues(
  values: readonly CompiledExpression[],
  nodes: readonly SyntaxNode[],
): SqlType | null {
  let common: SqlType | null = null;
  for (const [index, value] of values.entries()) {
    const joined = commonSupertype(common, value);
    const node = nodes[index];
    if (joined === undefined && common !== null && value.type !== null && node !== undefined) {
      throw new StatementError(
        node,
        `This is ${formatSqlType(value.type)}, which cannot be combined with ${formatSqlType(common)}. Try CAST.`,
      );
    }
    common = joined ?? common;
  }
  return common;
}

/** Converts all values to one type. `what` names them in an error, as in "All keys are NULL". */
export function coerceToCommonType(
  node: SyntaxNode,
  what: string,
  values: readonly CompiledExpression[],
  nodes: readonly SyntaxNode[],
): { readonly type: SqlType; readonly values: readonly CompiledExpression[] } {
  const type = commonTypeOfValues(values, nodes);
  if (type === null) {
    const reason = values.length === 0 ? `There are no ${what}` : `All ${what} are NULL`;
    throw new StatementError(node, `${reason}, so their type is unknown. Use CAST(NULL AS …).`);
  }
  return { type, values: values.map((value, index) => coerceToType(value, type, nodes[index] ?? node)) };
}

/** Returns undefined if the two have no common type. */
export function commonSupertype(common: SqlType | null, value: CompiledExpression): SqlType | null | undefined {
  if (common === null || value.type === null) return common ?? value.type;
  const wider = widerType(common, value.type);
  if (wider !== undefined || !value.isLiteral) return wider;
  if (value.type.kind === "VARCHAR" && isNumericType(common)) return widerType(common, typeOfText(value));
  return findCast(value.type, common, castOfLiteral) && common;
}

/** The type of the number in the text. If it is not a number, `coerceToType` reports that. */
function typeOfText({ evaluate }: CompiledExpression): SqlType {
  const text = String(evaluate([]));
  const decimal = parseDecimal(text);
  if (decimal === undefined) return intType;
  return /^[+-]?\d+$/.test(text) ? typeOfIntegerLiteral(decimal.digits) : typeOfDecimal(decimal);
}

/** INT or BIGINT; DECIMAL for larger numbers. */
export function typeOfIntegerLiteral(digits: bigint): SqlType {
  if (BigInt.asIntN(32, digits) === digits) return intType;
  return BigInt.asIntN(64, digits) === digits ? bigintType : typeOfDecimal({ digits, scale: 0 });
}
