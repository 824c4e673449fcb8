/**
 * Recognizes and compiles the calls whose results do not follow from their arguments: the clock, `random()` and UUIDs.
 * As in PostgreSQL, `now()` has one value throughout a statement or a transaction.
 */

import type { FunctionCall } from "../../../common/parser/expression-tree.ts";
import type { SqlType } from "../../../common/values/sql-type.ts";
import type { SqlValue } from "../../../common/values/sql-value.ts";
import { compileCall } from "../../expressions/calls/compile-call.ts";
import { type CompiledExpression, compiledLiteral } from "../../expressions/compiled.ts";
import type { CompilerContext, ExpressionCompiler } from "../../expressions/compiler.ts";
import { dialectOf } from "../../settings/statement-version.ts";
import { cast, inZone } from "./conversions.ts";
import { zoneOfSession } from "./times.ts";
import { types } from "./types.ts";

const clockTypes = new Map<string, SqlType>([
  ...["NOW", "CURRENT_TIMESTAMP", "STATEMENT_TIMESTAMP", "TRANSACTION_TIMESTAMP"].map(
    (name) => [name, types.timestamptz] as const,
  ),
  ["LOCALTIMESTAMP", types.local],
  ["CURRENT_DATE", types.date],
  ["CURRENT_TIME", types.time],
  ["LOCALTIME", types.time],
]);

const otherNames = ["RANDOM", "UUID", "GEN_RANDOM_UUID", "UNIX_DATE", "UNIX_TIMESTAMP"];

export function isVolatile({ name: { name }, arguments: given }: FunctionCall): boolean {
  return (given === "*" || given.length === 0) && (clockTypes.has(name) || otherNames.includes(name));
}

/** Undefined unless the call returns the current date or time. */
export function clockTypeOf(call: FunctionCall): SqlType | undefined {
  return isVolatile(call) ? clockTypes.get(call.name.name) : undefined;
}

/** Each query has its own context, and so one time. */
const startTimes = new WeakMap<CompilerContext, CompiledExpression>();

/** The clock and the random numbers are those of the registry's functions. */
export function compileVolatile(call: FunctionCall, compiler: ExpressionCompiler): CompiledExpression {
  const callOf = (name: string): CompiledExpression => compileCall({ ...call, name: { ...call.name, name } }, compiler);
  const type = clockTypes.get(call.name.name);
  if (call.name.name === "GEN_RANDOM_UUID" && dialectOf(compiler.context).hasExactTypes)
    return cast(callOf("UUID"), types.uuid);
  if (type === undefined) return callOf(call.name.name.replace("GEN_RANDOM_", ""));
  const { parameters } = compiler.context;
  const { name } = call.name;
  const ofStatement = parameters?.timeOfRun(types.timestamp, () => callOf("UNIX_TIMESTAMP").evaluate([]));
  const evaluate = (): SqlValue =>
    (name === "STATEMENT_TIMESTAMP" ? undefined : parameters?.transactionStartMs) ?? ofStatement?.evaluate([]) ?? null;
  const now =
    (ofStatement && { ...ofStatement, evaluate }) ??
    startTimes.get(compiler.context) ??
    compiledLiteral(types.timestamp, compiler.context.nowMs ?? callOf("UNIX_TIMESTAMP").evaluate([]));
  startTimes.set(compiler.context, now);
  return cast(inZone(now, zoneOfSession(compiler.context)), type);
}

export function isClockCall(call: FunctionCall): boolean {
  return isVolatile(call) && clockTypes.has(call.name.name);
}
