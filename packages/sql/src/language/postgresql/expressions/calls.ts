/**
 * Compiles the calls and operators of PostgreSQL's expressions. An operator is a call of its sign, and a function that
 * returns rows has the name `SETOF name`. A name is looked up in `standardFunctions`, which has PostgreSQL's overloads,
 * then in the *registry* of ksqlDB's and users' functions, and then among those of `pg_catalog`.
 *
 * A value with a `sentText` comes from a program's SQL template. If no overload takes its type, it is tried as that
 * text.
 */

import { messageOf } from "@samsa/env";
import type { Expression, FunctionCall } from "../../../common/parser/expression-tree.ts";
import { formatDidYouMeanHint } from "../../../common/parser/nearest-name.ts";
import { conditionError, conditionOf } from "../../../common/parser/sql-state.ts";
import { argumentsOf } from "../../../common/parser/visit.ts";
import { applyFunction } from "../../expressions/calls/apply-function.ts";
import { resolveCall } from "../../expressions/calls/compile-call.ts";
import type { Overload } from "../../expressions/calls/overload.ts";
import { asPlainOperand, type CompiledExpression } from "../../expressions/compiled.ts";
import type { CompilerContext, ExpressionCompiler } from "../../expressions/compiler.ts";
import { dialectOf } from "../../settings/statement-version.ts";
import { operatorCall, parameterIndexOf } from "../parser/nodes.ts";
import { callOnCitext } from "./citext.ts";
import { collated } from "./collation.ts";
import { cast } from "./conversions.ts";
import { applyWithExactPowers } from "./exact-powers.ts";
import { arrayFunctions } from "./functions/arrays.ts";
import { bitOperators } from "./functions/bits.ts";
import { conditionalFunctions } from "./functions/conditionals.ts";
import { formattingFunctions } from "./functions/formatting.ts";
import { jsonFunctions } from "./functions/json.ts";
import { jsonPathFunctions } from "./functions/json-paths.ts";
import { numberFunctions } from "./functions/numbers.ts";
import { patternFunctions } from "./functions/patterns.ts";
import { recordFunctions } from "./functions/records.ts";
import { setFunctions } from "./functions/sets.ts";
import { textFunctions } from "./functions/text.ts";
import { textSearchFunctions } from "./functions/text-search.ts";
import { timeFunctions } from "./functions/time.ts";
import { argumentsMax } from "./overloads.ts";
import { asSentText } from "./template-values.ts";
import { typeName } from "./types.ts";
import { compileVolatile, isVolatile } from "./volatile.ts";

export const standardFunctions: Map<string, Overload[]> = new Map<string, Overload[]>();
for (const overload of [
  numberFunctions,
  textFunctions,
  patternFunctions,
  timeFunctions,
  formattingFunctions,
  jsonFunctions,
  jsonPathFunctions,
  arrayFunctions,
  conditionalFunctions,
  setFunctions,
  recordFunctions,
  bitOperators,
  textSearchFunctions,
].flat())
  for (const name of overload.names) standardFunctions.set(name, [...(standardFunctions.get(name) ?? []), overload]);

const isInDialect = ({ isExtended }: Overload, context: Pick<CompilerContext, "version">): boolean =>
  !isExtended || dialectOf(context).hasExtendedFunctions;

export function isSetFunction(
  name: string,
  context: Pick<CompilerContext, "version" | "functions" | "findSystemFunction">,
): boolean {
  if (context.findSystemFunction?.(`SETOF ${name}`) !== undefined) return true;
  const applies = (each: Overload): boolean =>
    isInDialect(each, context) && !(each.yieldsToUsers && context.functions.find(name).length > 0);
  return standardFunctions.get(`SETOF ${name}`)?.some(applies) ?? false;
}

/** `age(time)` is `age(current_date, time)`, which a view follows like any other use of the clock. */
export function withImplicitClock(
  call: FunctionCall,
  context: Pick<CompilerContext, "version" | "functions">,
): FunctionCall {
  const { name, arguments: given, at } = call;
  if (name.name !== "AGE" || given === "*" || given.length !== 1) return call;
  if (!dialectOf(context).hasExtendedFunctions || context.functions.find(name.name).length > 0) return call;
  return { ...call, arguments: [operatorCall("CURRENT_DATE", [], at), ...given] };
}

export function applyOperator(
  name: string,
  values: readonly CompiledExpression[],
  context: CompilerContext,
  overloads: readonly Overload[] = standardFunctions.get(name) ?? [],
): CompiledExpression {
  const real = /^[-+*/]$/.test(name) ? values.find(({ type }) => type?.variant === "float4")?.type : undefined;
  const operands = real ? values.map((value) => (value.sentText === undefined ? value : cast(value, real))) : values;
  const hasSentTexts = values.some(({ sentText }) => sentText !== undefined);
  const result =
    applyWithExactPowers(name, operands, context, overloads) ??
    (hasSentTexts ? applyWithExactPowers(name, values.map(asSentText), context, overloads) : undefined);
  if (result !== undefined) return result;
  const ofTexts = callOnCitext(name, values);
  if (ofTexts !== undefined) return applyOperator(ofTexts.name, ofTexts.values, context);
  const signatures = overloads
    .filter((overload) => isInDialect(overload, context))
    .map(({ parameters }) => `(${parameters.join(", ")})`);
  const hint = /^\w/.test(name) ? `It accepts ${[...new Set(signatures)].join(", ")}` : "Use a CAST";
  throw conditionError(
    "undefined_function",
    `${name} does not accept (${values.map(({ type }) => typeName(type)).join(", ")}). ${hint}.`,
  );
}

export function compileStandardCall(written: FunctionCall, compiler: ExpressionCompiler): CompiledExpression {
  const { context } = compiler;
  const { functions, parameters } = context;
  const call = withImplicitClock(written, context);
  const { name } = call.name;
  const overloads = standardFunctions.get(name);
  const nodes = argumentsOf(call);
  if (call.over ?? call.filter ?? call.isDistinct ?? call.orderBy ?? call.withinGroup)
    throw conditionError("wrong_object_type", `${name} cannot be used as an aggregate or window function here.`);
  if (nodes.length > argumentsMax)
    throw conditionError("too_many_arguments", `A function can have at most ${argumentsMax} arguments.`);
  const parameter = parameterIndexOf(call);
  if (parameter !== undefined) {
    if (parameters === undefined) throw conditionError("undefined_parameter", `There is no parameter ${name}.`);
    return parameters.compile(parameter);
  }
  if (isVolatile(call)) return compileVolatile(call, compiler);
  const compileArguments = (): CompiledExpression[] => nodes.map((node) => compiler.compile(node));
  if (name === "COLLATE" && dialectOf(context).hasCollations && nodes[1]?.type === "text")
    return collated(compiler.compile(nodes[0] as Expression), nodes[1].value, context);
  if (functions.find(name).length > 0) {
    const earlier = overloads?.filter(({ yieldsToUsers }) => !yieldsToUsers) ?? [];
    const standard = earlier.length > 0 ? applyWithExactPowers(name, compileArguments(), context, earlier) : undefined;
    return standard ?? compileRegistered(call, compiler);
  }
  if (overloads?.some((each) => dialectOf(context).hasExtendedFunctions || !each.yieldsToUsers))
    return applyOperator(name, compileArguments(), context);
  const system = context.findSystemFunction?.(name);
  if (system !== undefined) return applyOperator(name, compileArguments(), context, [system]);
  if (isSetFunction(name, context))
    throw conditionError("feature_not_supported", `${name} returns several rows. Call it in FROM.`);
  if (name.startsWith("TS_") && dialectOf(context).hasExtendedFunctions)
    throw conditionError("feature_not_supported", `${name} is not supported.`);
  if (name === "ROW")
    throw conditionError("feature_not_supported", "A row is only supported in comparisons. Use STRUCT(a := …).");
  const hint = formatDidYouMeanHint(name, [...standardFunctions.keys(), ...functions.names()]);
  throw conditionError("undefined_function", `Function ${name} does not exist.${hint}`);
}

function compileRegistered(call: FunctionCall, compiler: ExpressionCompiler): CompiledExpression {
  const { definition, types, arguments: values } = resolveCall(call, withPlainOperands(compiler));
  if (definition.kind === "aggregate")
    throw conditionError("grouping_error", `The aggregate function ${definition.name} is not allowed here.`);
  if (definition.kind !== "scalar")
    throw conditionError("feature_not_supported", `${definition.name} returns several rows. Use UNNEST in FROM.`);
  const evaluate = applyFunction(definition, types, values, (cause) => {
    const message = `${definition.name} failed: ${messageOf(cause)}`;
    throw conditionError(conditionOf(cause) ?? "data_exception", message, { cause });
  });
  return { type: types.result, evaluate };
}

/** The registry's functions know only ksqlDB's types. */
export function withPlainOperands(compiler: ExpressionCompiler): ExpressionCompiler {
  return {
    context: compiler.context,
    compile: (node) => asPlainOperand(compiler.compile(node)),
    withVariables: (variables) => withPlainOperands(compiler.withVariables(variables)),
  };
}
