/** Compiles calls and operators. PostgreSQL's functions come first, then those of the registry. */

import { messageOf } from "@samsa/env";
import { applyFunction } from "../../expressions/calls/apply-function.ts";
import { resolveCall } from "../../expressions/calls/compile-call.ts";
import { asPlainOperand, type CompiledExpression } from "../../expressions/compiled.ts";
import type { CompilerContext, ExpressionCompiler } from "../../expressions/compiler.ts";
import type { Expression, FunctionCall } from "../../parser/expression-tree.ts";
import { findClosestName } from "../../parser/nearest-name.ts";
import { conditionError } from "../../parser/sql-state.ts";
import { isPostgresql } from "../../settings/statement-version.ts";
import type { SqlValue } from "../../values/sql-value.ts";
import { parameterIndexOf } from "../parser/nodes.ts";
import { collated } from "./collation.ts";
import { arrayFunctions } from "./functions/arrays.ts";
import { bitOperators } from "./functions/bits.ts";
import { conditionalFunctions } from "./functions/conditionals.ts";
import { formattingFunctions } from "./functions/formatting.ts";
import { jsonFunctions } from "./functions/json.ts";
import { numberFunctions } from "./functions/numbers.ts";
import { patternFunctions } from "./functions/patterns.ts";
import { setFunctions } from "./functions/sets.ts";
import { textFunctions } from "./functions/text.ts";
import { textSearchFunctions } from "./functions/text-search.ts";
import { timeFunctions } from "./functions/time.ts";
import { applyOverloads, argumentsMax, type Overload } from "./overloads.ts";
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
  arrayFunctions,
  conditionalFunctions,
  setFunctions,
  bitOperators,
  textSearchFunctions,
].flat())
  for (const name of overload.names) standardFunctions.set(name, [...(standardFunctions.get(name) ?? []), overload]);

export function isSetFunction(name: string, context: Pick<CompilerContext, "version" | "findSystemFunction">): boolean {
  if (context.findSystemFunction?.(`SETOF ${name}`) !== undefined) return true;
  return standardFunctions.get(`SETOF ${name}`)?.some((each) => isPostgresql(context) || !each.isPostgresql) ?? false;
}

export function applyOperator(
  name: string,
  values: readonly CompiledExpression[],
  context: CompilerContext,
  overloads: readonly Overload[] = standardFunctions.get(name) ?? [],
): CompiledExpression {
  const result = applyOverloads(overloads, values, context);
  if (result !== undefined) return result;
  const shown = overloads
    .filter((overload) => isPostgresql(context) || !overload.isPostgresql)
    .map(({ parameters }) => `(${parameters.join(", ")})`);
  const hint = /^\w/.test(name) ? `It accepts ${[...new Set(shown)].join(", ")}` : "Use a CAST";
  throw conditionError(
    "undefined_function",
    `${name} does not accept (${values.map(({ type }) => typeName(type)).join(", ")}). ${hint}.`,
  );
}

export function compileStandardCall(call: FunctionCall, compiler: ExpressionCompiler): CompiledExpression {
  const { name } = call.name;
  const { functions } = compiler.context;
  const overloads = standardFunctions.get(name);
  const nodes = call.arguments === "*" ? [] : call.arguments;
  if (call.over ?? call.filter ?? call.isDistinct ?? call.orderBy ?? call.withinGroup)
    throw new Error(`${name} cannot be used as an aggregate or window function here.`);
  if (nodes.length > argumentsMax) throw new Error(`A function can have at most ${argumentsMax} arguments.`);
  const parameter = parameterIndexOf(call);
  if (parameter !== undefined) {
    if (compiler.context.parameters === undefined) throw new Error(`There is no parameter ${name}.`);
    return compiler.context.parameters.compile(parameter);
  }
  if (isVolatile(call)) return compileVolatile(call, compiler);
  const compileArguments = (): CompiledExpression[] => nodes.map((node) => compiler.compile(node));
  if (name === "COLLATE" && isPostgresql(compiler.context) && nodes[1]?.type === "text")
    return collated(compiler.compile(nodes[0] as Expression), nodes[1].value, compiler.context);
  if (functions.find(name).length > 0)
    return (
      (overloads && applyOverloads(overloads, compileArguments(), compiler.context)) ??
      compileRegistered(call, compiler)
    );
  if (overloads !== undefined) return applyOperator(name, compileArguments(), compiler.context);
  const system = compiler.context.findSystemFunction?.(name);
  if (system !== undefined) return applyOperator(name, compileArguments(), compiler.context, [system]);
  if (isSetFunction(name, compiler.context)) throw new Error(`${name} returns several rows. Call it in FROM.`);
  if (name.startsWith("TS_") && isPostgresql(compiler.context))
    throw conditionError("feature_not_supported", `${name} is not supported.`);
  if (name === "ROW")
    throw conditionError("feature_not_supported", "A row is only supported in comparisons. Use STRUCT(a := …).");
  const nearest = findClosestName(name, [...standardFunctions.keys(), ...functions.names()]);
  throw conditionError(
    "undefined_function",
    `Function ${name} does not exist.${nearest === undefined ? "" : ` Did you mean ${nearest}?`}`,
  );
}

function compileRegistered(call: FunctionCall, compiler: ExpressionCompiler): CompiledExpression {
  const { definition, types, arguments: values } = resolveCall(call, withPlainOperands(compiler));
  if (definition.kind === "aggregate")
    throw new Error(`The aggregate function ${definition.name} is not allowed here.`);
  if (definition.kind !== "scalar") throw new Error(`${definition.name} returns several rows. Use UNNEST in FROM.`);
  const fail = (cause: unknown): never => {
    throw new Error(`${definition.name} failed: ${messageOf(cause)}`, { cause });
  };
  const implementation = definition.create(types) as (...values: SqlValue[]) => SqlValue;
  return {
    type: types.result,
    evaluate: applyFunction({ call: implementation, takesNull: definition.takesNull, fail }, values),
  };
}

/** The registry's functions know only ksqlDB's types. */
function withPlainOperands(compiler: ExpressionCompiler): ExpressionCompiler {
  return {
    context: compiler.context,
    compile: (node) => asPlainOperand(compiler.compile(node)),
    withVariables: (variables) => withPlainOperands(compiler.withVariables(variables)),
  };
}
