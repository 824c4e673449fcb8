/**
 * Compiles the calls of ksqlDB's and users' functions: chooses the overload, converts the arguments to its types, and
 * compiles lambdas. A signature can have type variables, as in `TRANSFORM(ARRAY<T>, (T) => R)`. The `bindings` of a
 * match are the types that these variables have in one call.
 */

import { messageOf } from "@samsa/env";
import type { Expression, FunctionCall, LambdaExpression } from "../../../common/parser/expression-tree.ts";
import { argumentsOf } from "../../../common/parser/visit.ts";
import { StatementError } from "../../../common/statement-error.ts";
import { findCast } from "../../../common/values/casts.ts";
import { toDecimalReportingRounding } from "../../../common/values/decimals.ts";
import { timeUnitMs } from "../../../common/values/durations.ts";
import { intType, isSameType, type SqlType, varcharType } from "../../../common/values/sql-type.ts";
import type { Row, SqlValue } from "../../../common/values/sql-value.ts";
import { reportValueLoss } from "../../../common/values/value-losses.ts";
import { widerType } from "../../../common/values/widening.ts";
import type { CallTypes, SqlFunction } from "../../functions/sql-function.ts";
import { coerceToType, withConversion } from "../coerce.ts";
import { type CompiledExpression, compiledLiteral, nullOperandError } from "../compiled.ts";
import type { ExpressionCompiler } from "../compiler.ts";
import { nullOperandWarning, withNullOperandReporting } from "../null-operands.ts";
import { applyFunction } from "./apply-function.ts";
import type { CallArgument, SignatureMatch } from "./signatures.ts";
import { type LambdaPattern, resolveTypePattern } from "./type-pattern.ts";

export interface ResolvedCall {
  readonly definition: SqlFunction;
  readonly types: CallTypes;
  /** Converted to the types that the function takes. The value of a lambda is a function. */
  readonly arguments: readonly CompiledExpression[];
}

/**
 * The result of a lambda may widen a type variable, as in REDUCE(bigints, 0, (sum, x) => sum + x). That widens its
 * parameters too, so it is compiled again, at most this many times.
 */
const passesMax = 4;

export function resolveCall(call: FunctionCall, compiler: ExpressionCompiler): ResolvedCall {
  const nodes = argumentsOf(call);
  const given = nodes.map((node, index) => compileArgument(call, node, index, compiler));
  const match = compiler.context.functions.choose(call, given);
  for (let pass = 0; pass < passesMax; pass++) {
    const before = new Map(match.bindings);
    const values = given.map((argument, index) => {
      const node = nodes[index] ?? call;
      if (argument.type === "lambda") return compileLambda(argument, match, index, compiler);
      return coerceToParameter(argument, match, index, node);
    });
    const isSettled = [...before].every(([name, type]) => isSameType(type, match.bindings.get(name) ?? type));
    if (isSettled) return withResultType(call, match, values);
  }
  throw new StatementError(call, "The result type of the lambda changes with each step. Use CAST in the lambda.");
}

function compileArgument(
  call: FunctionCall,
  node: Expression,
  index: number,
  compiler: ExpressionCompiler,
): CallArgument {
  if (node.type === "lambda") return node;
  if (!compiler.context.functions.takesUnit(call.name.name, index)) return compiler.compile(node);
  const ms = node.type === "column" ? timeUnitMs(node.name.name) : undefined;
  if (ms !== undefined) return compiledLiteral(intType, ms);
  throw new StatementError(node, "Unknown unit of time. Expected DAYS, HOURS, MINUTES, SECONDS or MILLISECONDS.");
}

function withResultType(
  call: FunctionCall,
  { signature, bindings }: SignatureMatch,
  values: readonly CompiledExpression[],
): ResolvedCall {
  const { definition, result } = signature;
  const argumentTypes = values.map(({ type }) => type ?? varcharType);
  const { result: given } = definition;
  const type = typeof given === "function" ? given(argumentTypes) : result && resolveTypePattern(result, bindings);
  if (type === undefined) {
    throw new StatementError(call, `The result type of ${definition.name} is unknown for NULL. Use CAST(NULL AS …).`);
  }
  return { definition, types: { arguments: argumentTypes, result: type }, arguments: values };
}

function coerceToParameter(
  value: CompiledExpression,
  { parameters, bindings }: SignatureMatch,
  index: number,
  node: Expression,
): CompiledExpression {
  const parameter = parameters[index];
  const type = parameter && resolveTypePattern(parameter, bindings, value.type ?? undefined);
  if (type === undefined) return value;
  const isText = value.type?.kind === "VARCHAR" && type.kind !== "VARCHAR" && !value.isLiteral;
  const cast = isText ? findCast(varcharType, type) : undefined;
  return cast === undefined ? coerceToType(value, type, node) : withConversion(value, type, cast);
}

function compileLambda(
  lambda: LambdaExpression,
  match: SignatureMatch,
  index: number,
  compiler: ExpressionCompiler,
): CompiledExpression {
  const pattern = match.parameters[index] as LambdaPattern;
  const variables = lambda.parameters.map((parameter, position) => {
    const type = resolveTypePattern(pattern.parameters[position] ?? pattern.result, match.bindings);
    if (type === undefined)
      throw new StatementError(parameter, "The type of this expression is unknown, because the collection is NULL.");
    return { name: parameter.name, type, value: null as SqlValue };
  });
  const body = compiler.withVariables(variables).compile(lambda.body);
  const result = bindResult(pattern, body, match, lambda);
  const type = result.type ?? varcharType;
  // A lambda is no SqlValue, but only the function ever sees it.
  const evaluate = (row: Row) => {
    const call = (...values: SqlValue[]): SqlValue => {
      for (const [position, variable] of variables.entries()) variable.value = values[position] ?? null;
      return result.evaluate(row);
    };
    return call as unknown as SqlValue;
  };
  return { type, evaluate };
}

/** Converts the body to the result type of the signature, widened to what the type variable is bound to. */
function bindResult(
  { result }: LambdaPattern,
  body: CompiledExpression,
  { bindings }: SignatureMatch,
  lambda: LambdaExpression,
): CompiledExpression {
  const expected = resolveTypePattern(result, bindings);
  if (result.kind !== "any") return expected === undefined ? body : coerceToType(body, expected, lambda.body);
  const type = expected && body.type ? stateType(expected, body.type) : (expected ?? body.type);
  if (type === null) throw new StatementError(lambda.body, "The type of this NULL is unknown. Use CAST(NULL AS …).");
  bindings.set(result.name, type);
  if (body.type?.kind !== "DECIMAL" || type.kind !== "DECIMAL" || isSameType(body.type, type))
    return coerceToType(body, type, lambda.body);
  const { scale } = body.type;
  return withConversion(body, type, (digits) => toDecimalReportingRounding({ digits: digits as bigint, scale }, type));
}

/** Sums of DECIMAL get a digit more with each step. This is the precision of the state; sums beyond it fail. */
const stateDigits = 38;

function stateType(state: SqlType, result: SqlType): SqlType {
  const wider = widerType(state, result) ?? state;
  if (state.kind !== "DECIMAL" || wider.kind !== "DECIMAL" || isSameType(state, wider)) return wider;
  return state.precision >= stateDigits ? state : { ...wider, precision: Math.max(wider.precision, stateDigits) };
}

/**
 * A function that fails returns NULL, and the expression around it is still evaluated, unlike with operators:
 * COALESCE(PARSE_DATE(a, …), PARSE_DATE(b, …)) is the second if the first fails.
 */
export function compileCall(call: FunctionCall, compiler: ExpressionCompiler): CompiledExpression {
  const { definition, types, arguments: values } = resolveCall(call, compiler);
  if (definition.kind !== "scalar") {
    const reason =
      definition.kind === "aggregate"
        ? "aggregates several rows, so it is only allowed in SELECT or HAVING of a query with GROUP BY"
        : "returns several rows, so it is only allowed in SELECT, and not inside another expression";
    throw new StatementError(call, `${definition.name} ${reason}.`);
  }
  const evaluate = applyFunction(definition, types, values, (error) => {
    // The name of a TypeError shows that the function is faulty, not its arguments.
    const reason = Error.isError(error) && error.name === "TypeError" ? String(error) : messageOf(error);
    reportValueLoss(error === nullOperandError ? nullOperandWarning : `${definition.name} failed: ${reason}`);
  });
  const compiled = { type: types.result, evaluate };
  return definition.takesNull ? withNullOperandReporting(compiled) : compiled;
}
