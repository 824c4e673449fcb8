/** Tells whether a type has all values of another, so that ALTER or OR REPLACE may widen a column to it. */
import { isUndetermined } from "../../common/values/postgresql-types.ts";
import { isInteger, isSameType, type SqlType } from "../../common/values/sql-type.ts";

const integerDigits: Partial<Record<SqlType["kind"], number>> = { INT: 10, BIGINT: 19 };

export function hasAllValuesOf(next: SqlType, old: SqlType): boolean {
  if (isUndetermined(old)) return true;
  if (next.kind === "ARRAY" && old.kind === "ARRAY") return hasAllValuesOf(next.items, old.items);
  if (next.kind !== "DECIMAL")
    return isSameType(next, old) || (old.kind === "INT" && ["BIGINT", "DOUBLE"].includes(next.kind));
  const { precision = Infinity, scale } =
    old.kind === "DECIMAL" ? old : { precision: integerDigits[old.kind], scale: 0 };
  return next.scale >= scale && next.precision - next.scale >= precision - scale;
}

export const isExactNumber = (type: SqlType): boolean => isInteger(type) || type.kind === "DECIMAL";

export const isText = ({ kind, variant }: SqlType): boolean =>
  kind === "VARCHAR" && (variant === undefined || variant === "varchar");

/** Such keys keep their JSON and their order, so each row stays in its partition. */
export function isWiderKey(next: SqlType, old: SqlType): boolean {
  if (isText(next) && isText(old)) return (next.modifier ?? Infinity) >= (old.modifier ?? Infinity);
  const bytesOf = ({ kind, variant }: SqlType): number => (kind === "BIGINT" ? 8 : variant === "int2" ? 2 : 4);
  return isInteger(next) && isInteger(old) && bytesOf(next) >= bytesOf(old);
}
