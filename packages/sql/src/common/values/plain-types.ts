/**
 * Shows a column with one of PostgreSQL's types to a query in ksqlDB's dialect, which lacks these types. The *plain*
 * type is the nearest of ksqlDB's. So a `uuid` or an interval becomes VARCHAR, and a time loses its microseconds.
 */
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

/** Whether ksqlDB's dialect compares the type's values wrongly, because it sees them as texts. */
export function hasOtherOrderThanText({ variant }: SqlType): boolean {
  return variant === "enum" || variant === "interval" || variant === "opaque";
}
