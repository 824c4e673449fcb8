/**
 * Powers and roots of numerics are doubles here, and numerics in PostgreSQL. So such a double also has its `exact`
 * value as a numeric, with which the arithmetic around it continues: `floor(100 * 1.15 ^ 1)` is 115, and not 114.
 */

import { powerOfTen } from "@samsa/values";
import { decimalOfDouble, divideRounded, doubleOfDecimal, rescaleDecimal } from "../../../common/values/decimals.ts";
import { numericType } from "../../../common/values/postgresql-types.ts";
import type { DecimalSqlType } from "../../../common/values/sql-type.ts";
import type { Overload } from "../../expressions/calls/overload.ts";
import type { CompiledExpression } from "../../expressions/compiled.ts";
import type { CompilerContext } from "../../expressions/compiler.ts";
import { dialectOf } from "../../settings/statement-version.ts";
import { cast, numericTypeOf } from "./conversions.ts";
import { computed, constantOf, strict } from "./evaluation.ts";
import { applyOverloads } from "./overloads.ts";
import { withDisplayScale } from "./quotients.ts";

const arithmetic = /^(?:[-+*/]|ABS|FLOOR|CEIL|CEILING|ROUND|TRUNC)$/;
/** Bounds the work for one row. */
const powerDigitsMax = 2000;

/** A greater double has no fraction to lose, and a smaller one more digits than a numeric. */
const isModerate = (value: number): boolean => Math.abs(value) > 1e-15 && Math.abs(value) < 1e15;

/** Like `applyOverloads`. The call in doubles remains for the rows without an exact value. */
export function applyWithExactPowers(
  name: string,
  values: readonly CompiledExpression[],
  context: CompilerContext,
  overloads: readonly Overload[],
): CompiledExpression | undefined {
  const plain = applyOverloads(overloads, values, context);
  if (plain?.type?.kind !== "DOUBLE" || !dialectOf(context).hasExactTypes || context.keepsFunctions) return plain;
  const exact = compileExact(name, values, context, overloads);
  if (exact?.type?.kind !== "DECIMAL") return plain;
  // A root alone is as near as before, so it does not count as a corrected function.
  if (name === "SQRT") return { ...plain, exact };
  const { scale } = exact.type;
  const result = computed(plain.type, [plain, exact], (row) => {
    const digits = exact.evaluate(row) as bigint | null;
    return digits === null ? plain.evaluate(row) : doubleOfDecimal(digits, scale);
  });
  if (!result.isLiteral || constantOf(result) !== constantOf(plain)) context.onCorrection?.();
  return { ...result, exact };
}

function compileExact(
  name: string,
  values: readonly CompiledExpression[],
  context: CompilerContext,
  overloads: readonly Overload[],
): CompiledExpression | undefined {
  const operands = values.map((value) => value.exact ?? value);
  const kinds = operands.map(({ type }) => type?.kind);
  if (!kinds.includes("DECIMAL") || !kinds.every((kind) => kind === "DECIMAL" || kind?.endsWith("INT")))
    return undefined;
  if (arithmetic.test(name))
    try {
      return applyOverloads(overloads, operands, context);
    } catch {
      // The type would have too many digits.
      return undefined;
    }
  const decimals = operands.map((operand) => cast(operand, numericTypeOf(operand, true)));
  const [base, exponent] = decimals.map(({ type }) => type) as [DecimalSqlType, DecimalSqlType];
  if (name === "SQRT") return strict(numericType, decimals, (digits: bigint) => exactRoot(digits, base));
  if (!/^(?:\^|POW|POWER)$/.test(name)) return undefined;
  return strict(numericType, decimals, (digits: bigint, count: bigint) =>
    exactPower(digits, base, doubleOfDecimal(count, exponent.scale)),
  );
}

function exactPower(given: bigint, type: DecimalSqlType, exponent: number): bigint | null {
  const { digits, scale } = withDisplayScale(given, type);
  const count = Math.abs(exponent);
  const isFeasible = Number.isInteger(count) && count * String(digits).length <= powerDigitsMax;
  if (!isFeasible || !isModerate(doubleOfDecimal(digits, scale) ** exponent)) return null;
  const power = digits ** BigInt(count);
  return exponent < 0
    ? divideRounded(powerOfTen(numericType.scale + scale * count), power, "half up")
    : rescaleDecimal(power, scale * count, numericType.scale);
}

function exactRoot(square: bigint, type: DecimalSqlType): bigint | null {
  const root = Math.sqrt(doubleOfDecimal(square, type.scale));
  if (!isModerate(root)) return null;
  const { digits, scale } = decimalOfDouble(Number(root.toPrecision(15)));
  const isExact = digits * digits * powerOfTen(type.scale) === square * powerOfTen(2 * scale);
  return isExact ? rescaleDecimal(digits, scale, numericType.scale) : null;
}
