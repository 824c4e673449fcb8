/** Converts compiled expressions to other types. Numbers and dates widen, and a constant text becomes what is needed. */

import { type CompiledExpression, compiledLiteral } from "../../expressions/compiled.ts";
import type { SyntaxNode } from "../../parser/tree.ts";
import { decimalOfText, identityConversion } from "../../values/casts.ts";
import { typeOfDecimal } from "../../values/decimals.ts";
import type { SqlType } from "../../values/sql-type.ts";
import { asDecimalType, widerType } from "../../values/widening.ts";
import { findStandardCast } from "./casts.ts";
import { constantOf, refusingAt, strict } from "./evaluation.ts";
import { isInterval, typeName, types, variantOf } from "./types.ts";

/** Whether the value takes its type from its use. */
export function isUntyped({ type, isLiteral }: CompiledExpression): boolean {
  return type === null || (isLiteral === true && type.kind === "VARCHAR" && variantOf(type) === undefined);
}

export function cast(value: CompiledExpression, type: SqlType): CompiledExpression {
  if (value.type === null) return compiledLiteral(type, null);
  const convert = findStandardCast(value.type, type);
  if (convert === undefined) throw new Error(`The type ${typeName(value.type)} cannot be cast to ${typeName(type)}.`);
  if (convert === identityConversion) return { ...value, type };
  const constant = constantOf(value);
  return typeof constant === "string" ? compiledLiteral(type, convert(constant)) : strict(type, [value], convert);
}

/** The type of `value::numeric`. */
export function numericTypeOf(value: CompiledExpression): SqlType {
  const constant = constantOf(value);
  return typeof constant === "string"
    ? typeOfDecimal(decimalOfText(constant))
    : (asDecimalType(value.type ?? types.integer) ?? types.numeric);
}

function wider(one: SqlType, other: SqlType): SqlType {
  const names = [typeName(one), typeName(other)];
  if (names.includes("text") && (names.includes("timestamp") || names.includes("date"))) return types.timestamp;
  if (one.kind === "DATE" && other.kind === "TIMESTAMP") return other;
  if (one.kind === "TIMESTAMP" && other.kind === "DATE") return one;
  const type = isInterval(one) === isInterval(other) ? widerType(one, other) : undefined;
  if (type === undefined)
    throw new Error(`The types ${typeName(one)} and ${typeName(other)} do not match. Use a CAST.`);
  return variantOf(one) === variantOf(other) || variantOf(type) === undefined ? type : plainType(type);
}

export function sharedType(values: readonly CompiledExpression[]): SqlType {
  const known = values.flatMap((value) => (isUntyped(value) ? [] : (value.type ?? [])));
  const type = known.length === 0 ? types.text : known.reduce(wider);
  return type.kind === "DECIMAL"
    ? values
        .filter((value) => !isUntyped(value) || constantOf(value) !== null)
        .map(numericTypeOf)
        .reduce(wider)
    : type;
}

/** Converts all values to their common type. */
export function unify<const Values extends readonly CompiledExpression[]>(
  values: Values,
): { readonly type: SqlType; readonly values: Values } {
  const type = sharedType(values);
  return { type, values: values.map((value) => cast(value, type)) as readonly CompiledExpression[] as Values };
}

/** The type of the values in UNION, CASE and `=`. Throws StatementError if there is none. */
export function commonType(node: SyntaxNode, values: readonly CompiledExpression[]): SqlType {
  return refusingAt(node, () => sharedType(values));
}

/** Converts as an assignment does. Throws StatementError if that needs a CAST, as from a number to a boolean. */
export function convertTo(node: SyntaxNode, value: CompiledExpression, type: SqlType): CompiledExpression {
  return refusingAt(node, () => {
    if (value.type !== null && !isUntyped(value)) wider(type, value.type);
    return cast(value, type);
  });
}

/** Converts a column of a result to a type that clients and formats know. An interval becomes its text. */
export function asResult(value: CompiledExpression): CompiledExpression & { readonly type: SqlType } {
  const type = plainType(value.type ?? types.text);
  return { ...cast(value, type), type };
}

function plainType(type: SqlType): SqlType {
  if (isInterval(type)) return types.text;
  if (type.kind === "ARRAY") return { ...type, items: plainType(type.items) };
  if (type.kind === "MAP") return { ...type, keys: plainType(type.keys), values: plainType(type.values) };
  if (type.kind === "STRUCT")
    return { ...type, fields: type.fields.map((field) => ({ ...field, type: plainType(field.type) })) };
  return type.kind === "DECIMAL" ? type : { kind: type.kind };
}
