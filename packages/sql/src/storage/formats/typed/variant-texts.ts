/** Converts PostgreSQL's types to and from texts for a schema's codec, so that no unit or scale loses digits. */
import { findCast, identityConversion, type ValueConversion } from "../../../common/values/casts.ts";
import { trimIfValidJson } from "../../../common/values/json-parts.ts";
import { isJsonType, mapScalarSqlTypes } from "../../../common/values/postgresql-types.ts";
import { type SqlType, varcharType } from "../../../common/values/sql-type.ts";
import { formatSqlValue } from "../../../common/values/value-text.ts";
import { variantParser } from "../../../common/values/variant-values.ts";

export function withVariantsAsText(type: SqlType): SqlType {
  return mapScalarSqlTypes(type, (each) => (variantParser(each) === undefined ? each : varcharType));
}

/** A string that contains JSON is that document, and any other is a string in JSON. */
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
