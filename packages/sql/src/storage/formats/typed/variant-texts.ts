/**
 * Converts the values of *variants* to and from texts. A variant is one of PostgreSQL's types that refines a basic
 * kind, such as a timestamp with microseconds. It passes a schema's codec as text, so that no unit or scale loses
 * digits.
 */
import { findCast, identityConversion, type ValueConversion } from "../../../common/values/casts.ts";
import { trimIfValidJson } from "../../../common/values/json-parts.ts";
import { isJsonType, mapScalarSqlTypes } from "../../../common/values/postgresql-types.ts";
import { type SqlType, varcharType } from "../../../common/values/sql-type.ts";
import { formatSqlValue } from "../../../common/values/value-text.ts";
import { variantParser } from "../../../common/values/variant-values.ts";

export function withVariantsAsText(type: SqlType): SqlType {
  return mapScalarSqlTypes(type, (each) => (variantParser(each) === undefined ? each : varcharType));
}

/** Returns the text itself if it is valid JSON, and otherwise the JSON of that string. */
export const jsonInString = (text: string): string => trimIfValidJson(text) ?? JSON.stringify(text);

export function variantsFromText(type: SqlType): ValueConversion {
  const ofScalar = (_: SqlType, to: SqlType): ValueConversion => {
    const parse = variantParser(to);
    if (parse === undefined) return identityConversion;
    return (text) => parse(isJsonType(to) ? jsonInString(text as string) : (text as string));
  };
  return findCast(withVariantsAsText(type), type, ofScalar) ?? identityConversion;
}

export function variantsToText(type: SqlType): ValueConversion {
  const ofScalar = (from: SqlType): ValueConversion =>
    variantParser(from) === undefined ? identityConversion : (value) => formatSqlValue(value, from);
  return findCast(type, withVariantsAsText(type), ofScalar) ?? identityConversion;
}
