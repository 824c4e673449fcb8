/**
 * A program can put values into a tagged SQL template: sql`… WHERE name = ${5}`. A driver would send such a value as a
 * text, which takes the type of its place. A template's number or boolean has that text as its `sentText`, and uses it
 * wherever its own type would fail or differ. Elsewhere it keeps its type, so `qty * ${1.5}` needs no cast.
 */

import { type SqlType, varcharType } from "../../../common/values/sql-type.ts";
import { isNumericType } from "../../../common/values/widening.ts";
import { type CompiledExpression, compiledLiteral } from "../../expressions/compiled.ts";

/** Values of one family mean the same in each of its types. A `real` has none, because it rounds 0.1 to another number. */
function familyOf(type: SqlType | null): "number" | "boolean" | undefined {
  if (type?.kind === "ARRAY") return familyOf(type.items);
  if (type?.kind === "BOOLEAN") return "boolean";
  return type !== null && isNumericType(type) && type.variant !== "float4" ? "number" : undefined;
}

/** Returns a template's value as a text. Any other one stays. */
export function asSentText(value: CompiledExpression): CompiledExpression {
  return value.sentText === undefined ? value : compiledLiteral(varcharType, value.sentText);
}

/** Returns the value as a text if a place of this type needs that. */
export function inPlaceOf(type: SqlType | null, value: CompiledExpression): CompiledExpression {
  return value.sentText === undefined || familyOf(type) === familyOf(value.type) ? value : asSentText(value);
}

/** The text of an array of a template's values; undefined if it has another item, or only NULLs. */
export function sentTextOfArray(items: readonly CompiledExpression[]): string | undefined {
  if (!items.some(({ sentText }) => sentText !== undefined)) return undefined;
  const texts = items.map(({ sentText, type, infer }) => (type === null && infer === undefined ? "NULL" : sentText));
  return texts.includes(undefined) ? undefined : `{${texts}}`;
}
