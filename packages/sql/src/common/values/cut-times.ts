/**
 * Samsa 0.13 and earlier cut the microseconds of a far time, in rows and in literals alike. The tables and views that
 * these releases have created keep doing so, because their stored rows would otherwise be neither found nor retracted.
 * The types of their columns have `isCut`, and so does any value that is compared with them or computed from them.
 */
import { isFarTime } from "./microseconds.ts";
import { isInterval, mapScalarSqlTypes } from "./postgresql-types.ts";
import { type SqlType, varcharType } from "./sql-type.ts";
import type { SqlValue } from "./sql-value.ts";

/** Returns the same object if the type has no other times. */
export function withCutTimes(type: SqlType): SqlType {
  return mapScalarSqlTypes(type, (each) =>
    each.isExact && !each.isCut && (each.kind === "TIMESTAMP" || isInterval(each)) ? { ...each, isCut: true } : each,
  );
}

export function hasCutTimes(type: SqlType): boolean {
  return mapScalarSqlTypes(type, (each) => (each.isCut ? varcharType : each)) !== type;
}

export function cutTimes(value: SqlValue): SqlValue {
  if (Array.isArray(value)) return value.map(cutTimes);
  return isFarTime(value) ? Number(value) : value;
}
