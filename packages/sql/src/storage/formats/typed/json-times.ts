/**
 * Lets a VARCHAR column be written to a JSON schema's time field that is finer than milliseconds. Such a field of a key
 * is inferred as VARCHAR, so that different keys stay different. Read from JSON, the column then has the field's number
 * as text, such as '1700000000000001'. So a writer must accept that text as well as ISO 8601.
 */
import type { AnnotatedType } from "@samsa/registry/types";
import { createConverter, createValuePrinter, UnconvertibleValue } from "@samsa/values";
import { findCast, identityConversion, type ValueConversion } from "../../../common/values/casts.ts";
import type { SqlType } from "../../../common/values/sql-type.ts";
import { mapScalarColumns } from "./aligned-types.ts";

/** The returned function replaces such numbers in a value of `column` with ISO 8601. It is never called with NULL. */
export function createJsonTimeNormalizer(column: SqlType, type: AnnotatedType): ValueConversion {
  const conversions = new Map<SqlType, ValueConversion>();
  const marked = mapScalarColumns(type, column, (field, own) => {
    if (own.kind !== "VARCHAR" || !("digits" in field) || field.digits <= 3) return own;
    // All VARCHAR columns can share one type object.
    const copy = { ...own };
    conversions.set(copy, numberToIsoText(field));
    return copy;
  });
  return findCast(column, marked, (_from, to) => conversions.get(to) ?? identityConversion) ?? identityConversion;
}

function numberToIsoText(type: AnnotatedType): ValueConversion {
  const toInteger = createConverter({ kind: "string" }, { kind: "int64" });
  const [toTime, print] = [createConverter({ kind: "int64" }, type), createValuePrinter(type)];
  return (text) => {
    if (!/^(0|-?[1-9]\d*)$/.test(text as string)) return text;
    const integer = toInteger(text);
    const time = integer instanceof UnconvertibleValue ? integer : toTime(integer);
    return time instanceof UnconvertibleValue ? text : print(time);
  };
}
