/**
 * Finds the *collation* of a text expression: the rules by which its values are compared. A text's type carries its
 * collation and that collation's *origin*. Where texts meet, as in `a || b`, the strongest origin wins. From weak to
 * strong, these are a constant, a column without a database, the database's default, a column's own collation, and
 * COLLATE.
 */

import { conditionError } from "../../parser/sql-state.ts";
import { mapScalarSqlTypes } from "../postgresql-types.ts";
import { type Collation, type CollationOrigin, collationOrigins, type SqlType } from "../sql-type.ts";
import { codePointCollation, ignoringPadding, prevailingInMysql } from "./collations.ts";

export const isCollatable = ({ kind, variant = "varchar", name }: SqlType): boolean =>
  kind === "VARCHAR" && (variant === "varchar" || variant === "char" || (variant === "opaque" && name === "citext"));

/** Equal types stay one object, by which the items of a long list share their casts. */
const lastCollated = new WeakMap<SqlType, SqlType>();

/**
 * Gives the collation to all texts in a type. The origin `constant` replaces no other collation. The strings in a
 * `jsonb` take only that origin, because PostgreSQL always sorts them by the database's collation.
 */
export function withCollation(type: SqlType, collation: Collation, collationOrigin: CollationOrigin): SqlType {
  const hasIt = (each: SqlType): boolean => each.collation === collation && each.collationOrigin === collationOrigin;
  return mapScalarSqlTypes(type, (each) => {
    const takesIt = isCollatable(each) || (each.variant === "jsonb" && collationOrigin === "constant");
    if (!takesIt || hasIt(each) || (collationOrigin === "constant" && each.collation)) return each;
    const last = lastCollated.get(each);
    const collated = last && hasIt(last) ? last : { ...each, collation, collationOrigin };
    lastCollated.set(each, collated);
    return collated;
  });
}

export function withoutCollation(type: SqlType): SqlType {
  return mapScalarSqlTypes(type, (each) => {
    const { collation, collationOrigin: _, ...plain } = each;
    return collation === undefined ? each : plain;
  });
}

/** An array has the collation of its items. */
export const collatedPartOf = (type: SqlType): SqlType => (type.kind === "ARRAY" ? collatedPartOf(type.items) : type);

const isSameCollation = (one: Collation, other: Collation): boolean =>
  (one.version ?? one.name) === (other.version ?? other.name);

const conflictOf = (one: Collation, other: Collation): Collation => ({
  name: `${one.name} or ${other.name}`,
  isLoose: one.isLoose === true || other.isLoose === true,
});

/** A text that is computed from others has their collation. If two columns differ, only a comparison fails. */
export function withCollationOf(values: readonly { readonly type: SqlType | null }[], type: SqlType): SqlType {
  let [found, rank]: [Collation | undefined, number] = [undefined, -1];
  for (const value of values) {
    const { collation, collationOrigin = "constant" } = value.type === null ? {} : collatedPartOf(value.type);
    const own = collationOrigins.indexOf(collationOrigin);
    if (collation === undefined || own < rank) continue;
    if (found === undefined || own > rank) [found, rank] = [collation, own];
    else if (isSameCollation(found, collation)) continue;
    else if (collationOrigin === "COLLATE")
      throw conditionError("collation_mismatch", "The texts have different collations.");
    else found = prevailingInMysql(found, collation) ?? conflictOf(found, collation);
  }
  return found === undefined || collatedPartOf(type).kind !== "VARCHAR"
    ? type
    : withCollation(type, found, collationOrigins[rank] as CollationOrigin);
}

/** The rules by which the values of a text type are compared. Undefined for the order of code points. */
export function collationOf({ collation, variant }: SqlType): Collation | undefined {
  if (collation === undefined || collation === codePointCollation || variant === "jsonb") return undefined;
  return variant === "char" ? ignoringPadding(collation) : collation;
}

/** Like `collationOf`, for the strings and names in a `jsonb`. */
export const jsonbCollationOf = ({ collation, variant }: SqlType): Collation | undefined =>
  variant === "jsonb" && collation !== codePointCollation ? collation : undefined;

/** Returns the function that gives a text's sort key. Throws for a collation that is not supported. */
export function requireKeys({ name, keyOf }: Collation): NonNullable<Collation["keyOf"]> {
  if (keyOf !== undefined) return keyOf;
  throw conditionError(
    "feature_not_supported",
    `This query cannot compare texts in the collation ${name}. Choose one with COLLATE, such as "en-x-icu", or "C" for code points.`,
  );
}
