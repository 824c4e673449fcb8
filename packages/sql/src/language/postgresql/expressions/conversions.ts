/**
 * Converts compiled expressions to other types, and finds the common type of several, by PostgreSQL's rules. Numbers
 * and dates widen. An *untyped* value, which is NULL, a text literal or a new parameter, becomes what its place needs:
 * in `day > '2026-01-01'` the text is a date.
 *
 * A type has a `kind`, which is its form in JavaScript, and may have a `variant` of that kind, such as `char`, and a
 * `modifier`, such as a length. *Exact* types are those of the dialect `postgresql`, and *plain* ones those of ksqlDB.
 */

import { conditionError, conditionOf, withCondition } from "../../../common/parser/sql-state.ts";
import type { SyntaxNode } from "../../../common/parser/tree.ts";
import { decimalOfText, findCast, identityConversion } from "../../../common/values/casts.ts";
import { withCollationOf, withoutCollation } from "../../../common/values/collations/collated-types.ts";
import { cutTimes, hasCutTimes, withCutTimes } from "../../../common/values/cut-times.ts";
import { typeOfDecimal } from "../../../common/values/decimals.ts";
import { plainConversion, plainType } from "../../../common/values/plain-types.ts";
import {
  exactType,
  formatPostgresqlType,
  hasExactType,
  isJsonType,
  mapScalarSqlTypes,
  numericType,
  postgresqlTypes,
  withZone,
} from "../../../common/values/postgresql-types.ts";
import { isSameType, type SqlType, type Zone } from "../../../common/values/sql-type.ts";
import { withoutPadding } from "../../../common/values/variant-values.ts";
import { asDecimalType, widerType } from "../../../common/values/widening.ts";
import { type CompiledExpression, compiledLiteral } from "../../expressions/compiled.ts";
import { findStandardCast } from "./casts.ts";
import { constantOf, refusingAt, strict } from "./evaluation.ts";
import { parseWithFarYears } from "./far-years.ts";
import { inPlaceOf } from "./template-values.ts";
import { isCitext, isInterval, typeName, types } from "./types.ts";

/** Whether the value takes its type from its use. */
export function isUntyped({ type, isLiteral }: CompiledExpression): boolean {
  return type === null || (isLiteral === true && type.kind === "VARCHAR" && type.variant === undefined);
}

/** The `${values}` of a program's SQL template, which have a `sentText`, take the type of the other values. */
function inTheirPlace(values: readonly CompiledExpression[]): readonly CompiledExpression[] {
  if (values.every(({ sentText }) => sentText === undefined)) return values;
  const typed = values.filter((value) => value.sentText === undefined && !isUntyped(value));
  if (typed.length === 0) return values;
  const place = widestType(typed);
  return values.map((value) => inPlaceOf(place, value));
}

export function cast(given: CompiledExpression, type: SqlType): CompiledExpression {
  const value = inPlaceOf(type, given);
  value.infer?.(typeOfParameter(type), "certain");
  if (value.type === null || value.infer !== undefined) return compiledLiteral(type, null);
  const convert = findStandardCast(value.type, type);
  if (convert === undefined)
    throw conditionError("cannot_coerce", `The type ${typeName(value.type)} cannot be cast to ${typeName(type)}.`);
  if (convert === identityConversion) {
    const retyped = { ...value, type, sentText: undefined };
    return hasCutTimes(type) && !hasCutTimes(value.type) ? cuttingTimes(retyped) : retyped;
  }
  const constant = constantOf(value);
  return typeof constant === "string" && value.type.kind !== "TIMESTAMP"
    ? compiledLiteral(type, parseWithFarYears(constant, type, convert))
    : strict(type, [value], convert);
}

export function cuttingTimes(value: CompiledExpression): CompiledExpression {
  const { evaluate } = value;
  return { ...value, evaluate: (row) => cutTimes(evaluate(row)) };
}

/** A parameter is neither rounded nor cut to fit the other operand. */
function typeOfParameter(used: SqlType): SqlType {
  return mapScalarSqlTypes(exactType(withoutModifiers(withoutCollation(used))), (each) =>
    each.kind === "DECIMAL" ? numericType : each,
  );
}

/** The type of `value::numeric`. */
export function numericTypeOf(value: CompiledExpression, isExact = false): SqlType {
  const constant = constantOf(value);
  return typeof constant === "string"
    ? typeOfDecimal(decimalOfText(constant))
    : asPlainNumber(
        withoutModifiers(asDecimalType(value.type ?? types.integer) ?? (isExact ? numericType : types.numeric)),
      );
}

const asPlainNumber = (type: SqlType): SqlType => (type.databaseType ? { ...type, databaseType: undefined } : type);

/** The type of a computed value, which has no declared length or precision. */
export function withoutModifiers(type: SqlType): SqlType {
  return mapScalarSqlTypes(type, (each) => {
    if (each.systemName === "char") return types.text;
    if (each.variant === "decimal") return { ...each, variant: undefined };
    return each.modifier === undefined ? each : { ...each, modifier: undefined };
  });
}

function mismatch(one: SqlType, other: SqlType): never {
  throw conditionError(
    "datatype_mismatch",
    `The types ${typeName(one)} and ${typeName(other)} do not match. Use a CAST.`,
  );
}

function wider(one: SqlType, other: SqlType): SqlType {
  const [widest, zone] = [widerInUtc(one, other), one.zone ?? other.zone];
  const type = hasCutTimes(one) || hasCutTimes(other) ? withCutTimes(widest) : widest;
  return zone === undefined ? type : withZone(type, zone);
}

function widerInUtc(one: SqlType, other: SqlType): SqlType {
  if (!hasExactType(one) && !hasExactType(other)) return widerKind(one, other);
  if (one.kind === "ARRAY" && other.kind === "ARRAY") return { kind: "ARRAY", items: wider(one.items, other.items) };
  if ([one, other].some(isCitext) && [one, other].some(isCharacterType)) return types.text;
  if (one.name !== other.name) return mismatch(one, other);
  // A table that was declared later can have more labels.
  if (one.labels && other.labels) return one.labels.length < other.labels.length ? other : one;
  const both = [one, other];
  if (one.objectName ?? other.objectName) return both.find(({ kind }) => kind.endsWith("INT")) ?? types.text;
  if (one.kind !== "DECIMAL" && one.variant !== undefined && one.variant === other.variant) return exactType(one);
  if (both.every(isJsonType)) return postgresqlTypes.jsonb;
  if (both.every(isCharacterType)) return one;
  const type = exactType(widerKind(one, other));
  const isReal = type.kind === "DOUBLE" && both.every(({ kind, variant }) => kind !== "DOUBLE" || variant === "float4");
  return isReal ? postgresqlTypes.real : type;
}

const isCharacterType = ({ kind, variant = "varchar" }: SqlType): boolean =>
  kind === "VARCHAR" && (variant === "varchar" || variant === "char");

function widerKind(one: SqlType, other: SqlType): SqlType {
  const names = [typeName(one), typeName(other)];
  if (names.includes("text") && (names.includes("timestamp") || names.includes("date"))) return types.timestamp;
  if (one.kind === "DATE" && other.kind === "TIMESTAMP") return other;
  if (one.kind === "TIMESTAMP" && other.kind === "DATE") return one;
  const type = isInterval(one) === isInterval(other) ? widerType(one, other) : undefined;
  if (type === undefined) return mismatch(one, other);
  return one.variant === other.variant || type.variant === undefined ? type : plainType(type);
}

/** The type of the values in UNION, CASE and arrays. A length or precision only remains if all values have it. */
export function sharedType(given: readonly CompiledExpression[]): SqlType {
  const values = inTheirPlace(given);
  const first = values[0]?.type ?? types.text;
  const isLikeFirst = ({ type }: CompiledExpression): boolean =>
    type === first ||
    (type !== null &&
      isSameType(type, first) &&
      hasCutTimes(type) === hasCutTimes(first) &&
      formatPostgresqlType(type) === formatPostgresqlType(first));
  return withCollationOf(
    values,
    hasExactType(first) && values.every(isLikeFirst) ? first : withoutModifiers(widestType(values)),
  );
}

/** The type in which two values are compared. A real meets other numbers as a double, and a char a text as a text. */
export function comparedType(given: readonly CompiledExpression[]): SqlType {
  let values: readonly CompiledExpression[];
  let type: SqlType;
  try {
    values = inTheirPlace(given);
    type = sharedType(values);
  } catch (error) {
    // PostgreSQL finds no operator for them.
    throw conditionOf(error) === "datatype_mismatch" ? withCondition("undefined_function", error as Error) : error;
  }
  const variants = values.filter((value) => !isUntyped(value)).map((value) => value.type?.variant);
  if (type.variant === "float4" && variants.some((each) => each !== "float4")) return types.double;
  if (
    isCitext(type) &&
    values.some((value) => value.isCast && typeName(value.type) === "text" && !isCitext(value.type))
  )
    return withCollationOf(values, types.text);
  if (type.variant === "varchar" && values.some(({ infer }) => infer !== undefined))
    return withCollationOf(values, types.text);
  if (!variants.includes("char") || !isCharacterType(type)) return type;
  return withCollationOf(values, variants.includes(undefined) ? types.text : postgresqlTypes.bpchar);
}

function widestType(values: readonly CompiledExpression[]): SqlType {
  const known = values
    .filter((value) => !isUntyped(value))
    .map(({ type }) => type as SqlType)
    // A list can have thousands of items of one type.
    .filter((type, index, all) => type !== all[index - 1] || type !== all[index - 2]);
  const type = known.length === 0 ? types.text : known.reduce(wider);
  return type.kind === "DECIMAL"
    ? values
        .filter((value) => !isUntyped(value) || constantOf(value) !== null)
        .map((value) => numericTypeOf(value))
        .reduce(wider)
    : type;
}

/** Values that were converted to one type. */
export interface Unified<Values = readonly CompiledExpression[]> {
  readonly type: SqlType;
  readonly values: Values;
}

/** Converts all values to their common type. */
export function unify<const Values extends readonly CompiledExpression[]>(
  values: Values,
  typeOf: typeof sharedType = sharedType,
): Unified<Values> {
  const type = typeOf(values);
  return { type, values: values.map((value) => cast(value, type)) as readonly CompiledExpression[] as Values };
}

/** Gives the instants in a value the zone of the session. */
export function inZone(value: CompiledExpression, zone: Zone | undefined): CompiledExpression {
  return zone === undefined || value.type === null ? value : { ...value, type: withZone(value.type, zone) };
}

/** The time on the clocks of the session. */
export function asLocalTime(time: CompiledExpression): CompiledExpression {
  return time.type?.zone === undefined ? time : cast(time, postgresqlTypes.timestamp);
}

export function asInstant(local: CompiledExpression, zone: Zone): CompiledExpression & { readonly type: SqlType } {
  const type = withZone(postgresqlTypes.timestamptz, zone);
  return { ...cast(local, type), type };
}

/** Converts as an assignment does. Throws StatementError if that needs a CAST, as from a number to a boolean. */
export function convertTo(node: SyntaxNode, given: CompiledExpression, type: SqlType): CompiledExpression {
  return refusingAt(node, () => {
    const value = inPlaceOf(type, given);
    if (value.type !== null && !isUntyped(value)) wider(type, value.type);
    return convertAssigned(value, type);
  });
}

export function convertAssigned(value: CompiledExpression, type: SqlType): CompiledExpression {
  return cast(requiringLength(value, type), type);
}

/** A cast cuts a text, while an assignment only cuts spaces. */
function requiringLength(value: CompiledExpression, type: SqlType): CompiledExpression {
  const unlimited = withoutModifiers(type);
  const check = findCast(unlimited, type, (_, to) => {
    const { kind, modifier } = to;
    if (kind !== "VARCHAR" || modifier === undefined) return identityConversion;
    return (text) => {
      if ([...withoutPadding(text as string)].length <= modifier) return text;
      throw conditionError(
        "string_data_right_truncation",
        `The value is too long for the type ${formatPostgresqlType(to)}.`,
      );
    };
  });
  return check === undefined || check === identityConversion
    ? value
    : strict(unlimited, [cast(value, unlimited)], check);
}

/** Converts a column of a result in ksqlDB's dialect, whose clients and formats know only ksqlDB's types. */
export function asResult(value: CompiledExpression): CompiledExpression & { readonly type: SqlType } {
  const given = value.type ?? types.text;
  const [type, convert] = [plainType(given), plainConversion(given)];
  return { ...(convert === identityConversion ? value : strict(type, [value], convert)), type };
}
