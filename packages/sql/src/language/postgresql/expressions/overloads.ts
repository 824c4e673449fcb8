/**
 * Defines PostgreSQL's functions and operators, and chooses among their overloads. They are apart from the registry of
 * ksqlDB's functions, where they would change the calls of that dialect and the users' functions of the same names.
 *
 *     simple("lpad", "text integer text?", "text", (text, length, fill = " ") => …)
 *
 * A parameter is the name of a type, or `any`. `?` marks an optional parameter, and `*` one that repeats. Each argument
 * has a *cost* for the conversion to its parameter, and the overload with the lowest sum wins.
 */

import { withCollationOf } from "../../../common/values/collations/collated-types.ts";
import { canBeInfinite, isInfinite, requireFinite } from "../../../common/values/infinite-times.ts";
import { checkValueSize } from "../../../common/values/limits.ts";
import {
  exactType,
  hasExactType,
  isInstant,
  postgresqlTypes,
  withZone,
} from "../../../common/values/postgresql-types.ts";
import type { SqlType, Zone } from "../../../common/values/sql-type.ts";
import type { Argument, Overload } from "../../expressions/calls/overload.ts";
import type { CompiledExpression } from "../../expressions/compiled.ts";
import type { CompilerContext } from "../../expressions/compiler.ts";
import { memoizeLast } from "../../functions/collections/memoize-last.ts";
import type { DatabaseSettings } from "../../settings/database-settings.ts";
import { dialectOf } from "../../settings/statement-version.ts";
import { cast, isUntyped, numericTypeOf, withoutModifiers } from "./conversions.ts";
import { type Implementation, strict } from "./evaluation.ts";
import { zoneOfSession } from "./times.ts";
import { typeName, types, typesByName } from "./types.ts";

/**
 * Like `onlyPostgresql`, but a user's function of the same name comes first, because stored views can call that one.
 */
export function unlessUserDefined(overloads: readonly Overload[]): Overload[] {
  return onlyPostgresql(overloads).map((overload) => ({ ...overload, yieldsToUsers: true }));
}

/** Only the dialect `postgresql` has these. There they replace later overloads with the same parameters. */
export function onlyPostgresql(overloads: readonly Overload[]): Overload[] {
  return overloads.map((overload) => ({ ...overload, isExtended: true }));
}

/** These get the times `infinity` and `-infinity`, which are an error of all others. */
export function takingInfinity(...overloads: readonly Overload[]): Overload[] {
  return overloads.map((overload) => ({ ...overload, takesInfinity: true }));
}

/** For functions whose results depend on the settings of a database. */
export function byDatabaseSettings(define: (database: DatabaseSettings) => readonly Overload[]): Overload[] {
  const defined = memoizeLast(define);
  return define({}).map((each, at) => ({
    ...each,
    compileFor: (database) => (defined(database)[at] as Overload).compile,
  }));
}

/** Defines an overload by how it compiles its arguments. Commas separate the names, and spaces the parameters. */
export function prepared(names: string, parameters: string, compile: Overload["compile"]): Overload {
  return { names: names.toUpperCase().split(","), parameters: parameters.split(" "), compile };
}

/** A function that returns NULL for NULL. A number as `result` is the index of the argument whose type it has. */
export function simple(
  names: string,
  parameters: string,
  result: keyof typeof types | number,
  call: Implementation,
): Overload {
  const overload = prepared(names, parameters, (...values) =>
    strict(typeof result === "number" ? (values[result] as Argument).type : types[result], values, call),
  );
  return { ...overload, result: typeof result === "number" ? overload.parameters[result] : result };
}

/** The implicit conversions, the preferred one first. Counts are bigints, so those also serve as integers. */
const conversions: Readonly<Record<string, readonly string[]>> = {
  integer: ["bigint", "double", "numeric"],
  bigint: ["double", "numeric", "integer"],
  numeric: ["double"],
  date: ["timestamp"],
  // An inferred source has nested values and times as texts.
  text: ["json", "timestamp"],
};

/** A value of such a variant prefers the parameter to that of its kind. */
const variantParameters: readonly string[] = ["int2", "float4", "char", "jsonb"];

function costOf(value: CompiledExpression, parameter: string, given: readonly string[]): number {
  if (parameter === "any") return 50;
  if (variantParameters.includes(parameter)) return value.type?.variant === parameter ? -1 : Number.POSITIVE_INFINITY;
  if (isUntyped(value)) {
    if (!typesByName.has(parameter)) return parameter === "array" ? 60 : Number.POSITIVE_INFINITY;
    return parameter === "text" ? 0 : 2 - Number(given.includes(parameter));
  }
  const name = typeName(value.type);
  const rank = conversions[name]?.indexOf(parameter) ?? -1;
  if (rank >= 0) return 10 + rank;
  return name === parameter ? 0 : Number.POSITIVE_INFINITY;
}

function asArgument(value: CompiledExpression, parameter: string, isExact: boolean): Argument {
  const type = parameterType(value, parameter, isExact);
  if (value.infer !== undefined && (parameter === "any" || parameter === "array")) {
    // The function may still adapt it to its other arguments.
    value.infer(type, "tentative");
    return { ...value, type };
  }
  return (type === value.type ? value : cast(value, isExact ? exactType(type) : type)) as Argument;
}

function parameterType(value: CompiledExpression, parameter: string, isExact: boolean): SqlType {
  const { type } = value;
  if (type !== null && typeName(type) === parameter) {
    if (!type.isExact && type.systemName === undefined) return type;
    // A result can have the type of its argument, but neither its length nor its precision.
    if (parameter === "text") return withCollationOf([value], types.text);
    return parameter === "double" ? types.double : withoutModifiers(type);
  }
  if (parameter === "json" && value.infer !== undefined) return types.jsonb;
  if (parameter === "numeric") return numericTypeOf(value, isExact);
  if (parameter === "timestamp") return types.timestamptz;
  if (parameter === "array") return types["text[]"];
  return typesByName.get(parameter) ?? type ?? types.text;
}

/** Compiles the overload that needs the fewest conversions, the first of several; undefined if none takes the values. */
export function applyOverloads(
  overloads: readonly Overload[],
  values: readonly CompiledExpression[],
  context: Pick<CompilerContext, "version" | "timeZone" | "database">,
): CompiledExpression | undefined {
  // ksqlDB's dialect can read a source of the dialect `postgresql`.
  const isExact = dialectOf(context).hasExtendedFunctions || values.some(({ type }) => hasExactType(type));
  const given = values.map(({ type }) => typeName(type));
  let best: Overload | undefined;
  let lowest = Number.POSITIVE_INFINITY;
  for (const overload of overloads.filter((each) => takesCount(each, values.length) && (isExact || !each.isExtended))) {
    const cost = values.reduce((sum, value, index) => sum + costOf(value, parameterAt(overload, index), given), 0);
    if (cost < lowest) [best, lowest] = [overload, cost];
  }
  if (best === undefined) return undefined;
  const zone = zoneOfSession(context);
  const time = zone && timeTypeOf(values, zone);
  const converted = values.map((value, at) => {
    const parameter = parameterAt(best, at);
    const argument =
      time && parameter === "timestamp" ? (cast(value, time) as Argument) : asArgument(value, parameter, isExact);
    return parameter === "any" || best.takesInfinity ? argument : asFinite(argument);
  });
  const compile = (context.database && best.compileFor?.(context.database)) ?? best.compile;
  const result = withSizeLimit(
    zone && best.compileInZone ? best.compileInZone(zone, ...converted) : compile(...converted),
  );
  return isExact && result.type !== null
    ? { ...result, type: withCollationOf(values, exactType(result.type)) }
    : result;
}

/** Calendar arithmetic would turn an infinite time into any value. */
function asFinite(argument: Argument): Argument {
  const { type, evaluate, isLiteral } = argument;
  if (!canBeInfinite(type) || (isLiteral && !isInfinite(evaluate([])))) return argument;
  return { type, evaluate: (row) => requireFinite(evaluate(row)) };
}

/** Outside UTC the times of one call must all be local, or all be instants. */
function timeTypeOf(values: readonly CompiledExpression[], zone: Zone): SqlType {
  const areLocal = values.some(({ type }) => type?.variant === "local") && !values.some(({ type }) => isInstant(type));
  return areLocal ? postgresqlTypes.timestamp : withZone(postgresqlTypes.timestamptz, zone);
}

/** Arguments of a function with any number of them. */
export const argumentsMax = 1_000;

function takesCount({ parameters }: Overload, count: number): boolean {
  const countMax = parameters.at(-1)?.endsWith("*") ? argumentsMax : parameters.length;
  return count <= countMax && count >= parameters.filter((parameter) => !/[?*]/.test(parameter)).length;
}

function parameterAt({ parameters }: Overload, index: number): string {
  return (parameters[index] ?? parameters.at(-1) ?? "").replace(/[?*]/, "");
}

function withSizeLimit(result: CompiledExpression): CompiledExpression {
  const { type, evaluate } = result;
  if (result.isLiteral) checkValueSize(evaluate([]));
  else if (type?.kind === "VARCHAR" || type?.kind === "ARRAY")
    return { type, evaluate: (row) => checkValueSize(evaluate(row)) };
  return result;
}
