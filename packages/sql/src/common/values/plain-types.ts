/** Converts PostgreSQL's types for the older dialects: an interval is its text, and a time has whole milliseconds. */
import { findCast, identityConversion, type ValueConversion } from "./casts.ts";
import { intervalText } from "./intervals.ts";
import { isInterval, mapScalarSqlTypes } from "./postgresql-types.ts";
import { type SqlType, varcharType } from "./sql-type.ts";

export function plainType(type: SqlType): SqlType {
  return mapScalarSqlTypes(type, (each) => {
    if (isInterval(each)) return varcharType;
    return each.kind === "DECIMAL"
      ? { kind: each.kind, precision: each.precision, scale: each.scale }
      : ({ kind: each.kind } as SqlType);
  });
}

export function plainConversion(type: SqlType): ValueConversion {
  const ofScalar = (from: SqlType): ValueConversion => {
    if (isInterval(from)) return intervalText;
    return from.isExact && from.kind.startsWith("TIME") ? (ms) => Math.floor(ms as number) : identityConversion;
  };
  return findCast(type, plainType(type), ofScalar) ?? identityConversion;
}

/** Whether the older dialects compare the type's values wrongly. */
export function hasOtherOrderThanText({ variant }: SqlType): boolean {
  return variant === "enum" || variant === "interval" || variant === "opaque";
}
