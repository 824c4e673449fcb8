/**
 * Decides whether the arguments of a call match the signature of a function of ksqlDB's dialect, and at which *cost*.
 * The overload with the lowest cost wins. An exact type is free, a wider type costs more, and a repeated parameter such
 * as `T...` costs most. NULL matches every type. `bindings` are the types that the call gives to type variables like
 * `T`.
 */

import type { LambdaExpression } from "../../../common/parser/expression-tree.ts";
import { isMoment, isSameType, type SqlType } from "../../../common/values/sql-type.ts";
import { asDecimalType, isNumericType, numericKinds, wideningConversion } from "../../../common/values/widening.ts";
import type { SqlFunction } from "../../functions/sql-function.ts";
import { commonSupertype } from "../coerce.ts";
import type { CompiledExpression } from "../compiled.ts";
import { formatTypePattern, parseTypePattern, type TypeBindings, type TypePattern } from "./type-pattern.ts";

export type CallArgument = CompiledExpression | LambdaExpression;

export interface FunctionSignature {
  readonly definition: SqlFunction;
  readonly parameters: readonly TypePattern[];
  /** The index of the variadic parameter. */
  readonly repeated: number | undefined;
  /** Undefined if the function derives its result type from the argument types. */
  readonly result: TypePattern | undefined;
}

export interface SignatureMatch {
  readonly signature: FunctionSignature;
  /** One for each argument. */
  readonly parameters: readonly TypePattern[];
  readonly bindings: TypeBindings;
  /** Lower is better. */
  readonly cost: number;
}

/** The cost of each kind of conversion. The sum of cheaper ones must stay below the next. */
const costs = { variable: 1, widening: 100, textToTime: 10_000, repeated: 1_000_000 };

export function parseFunctionSignature(definition: SqlFunction): FunctionSignature {
  const repeated = definition.parameters.findIndex((parameter) => parameter.endsWith("..."));
  const { result } = definition;
  return {
    // Unquoted names are upper case in every call.
    definition: { ...definition, name: definition.name.toUpperCase() },
    parameters: definition.parameters.map((parameter) => parseTypePattern(parameter.replace("...", ""))),
    repeated: repeated === -1 ? undefined : repeated,
    result: typeof result === "string" ? parseTypePattern(result) : undefined,
  };
}

export function formatSignature({ definition, parameters, repeated, result }: FunctionSignature): string {
  const texts = parameters.map(
    (parameter, index) => `${formatTypePattern(parameter)}${index === repeated ? "..." : ""}`,
  );
  return `${definition.name}(${texts.join(", ")})${result === undefined ? "" : ` => ${formatTypePattern(result)}`}`;
}

/** Returns undefined if the arguments do not match. */
export function matchSignature(
  signature: FunctionSignature,
  given: readonly CallArgument[],
): SignatureMatch | undefined {
  const parameters = parametersFor(signature, given.length);
  if (parameters === undefined) return undefined;
  const bindings: TypeBindings = new Map();
  let cost = signature.repeated === undefined ? 0 : costs.repeated;
  for (const [index, argument] of given.entries()) {
    const parameter = parameters[index];
    const added = parameter && costOf(parameter, argument, bindings);
    if (added === undefined) return undefined;
    cost += added;
  }
  return { signature, parameters, bindings, cost };
}

/** Expands the variadic parameter, so that each of `count` arguments has a parameter. */
function parametersFor({ parameters, repeated }: FunctionSignature, count: number): readonly TypePattern[] | undefined {
  const more = count - parameters.length;
  if (repeated === undefined || more === 0) return more === 0 ? parameters : undefined;
  const again = parameters[repeated];
  if (more < 0 || again === undefined) return undefined;
  return [...parameters.slice(0, repeated), ...Array<TypePattern>(more).fill(again), ...parameters.slice(repeated)];
}

function costOf(parameter: TypePattern, argument: CallArgument, bindings: TypeBindings): number | undefined {
  if (argument.type === "lambda") {
    return parameter.kind === "lambda" && parameter.parameters.length === argument.parameters.length ? 0 : undefined;
  }
  if (parameter.kind === "lambda") return undefined;
  if (argument.type === null) return 0;
  if (parameter.kind !== "any") return costOfType(parameter, argument.type, bindings);
  return bindVariable(parameter.name, argument, bindings);
}

/** Widens the type variable so that it takes the value too. Returns the cost; undefined if no type takes all its values. */
function bindVariable(name: string, value: CompiledExpression, bindings: TypeBindings): number | undefined {
  const bound = bindings.get(name);
  const type = commonSupertype(bound ?? null, value);
  if (!type) return undefined;
  bindings.set(name, type);
  return bound === undefined || isSameType(bound, type) ? costs.variable : costs.widening;
}

function costOfType(parameter: TypePattern, type: SqlType, bindings: TypeBindings): number | undefined {
  switch (parameter.kind) {
    case "type":
      return costOfWidening(type, parameter.type);
    case "unit":
      return 0;
    case "any":
      return bindVariable(parameter.name, { type, evaluate: () => null }, bindings);
    case "any DECIMAL": {
      const decimal = asDecimalType(type);
      return decimal && costOfWidening(type, decimal);
    }
    case "array":
      return type.kind === "ARRAY" ? costOfType(parameter.items, type.items, bindings) : undefined;
    case "map": {
      if (type.kind !== "MAP") return undefined;
      const keys = costOfType(parameter.keys, type.keys, bindings);
      const values = costOfType(parameter.values, type.values, bindings);
      return keys === undefined || values === undefined ? undefined : keys + values;
    }
    default:
      return undefined;
  }
}

function costOfWidening(from: SqlType, to: SqlType): number | undefined {
  if (isSameType(from, to)) return 0;
  if (from.kind === "VARCHAR" && isMoment(to)) return costs.textToTime;
  if (wideningConversion(from, to) === undefined) return undefined;
  const steps = isNumericType(from) ? numericKinds.indexOf(to.kind) - numericKinds.indexOf(from.kind) : 0;
  return Math.max(steps, 1) * costs.widening;
}
