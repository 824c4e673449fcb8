/**
 * Replaces asyncpg's query for types by one that this engine can run. asyncpg looks up each array type with a recursive
 * query, and recursion is not built. Types nest only once here, as the items of an array, so a query without recursion
 * has the same rows.
 */

const withoutRecursion = `SELECT t.oid, n.nspname AS ns, t.typname AS name, t.typtype AS kind, NULL::oid AS basetype,
  t.typelem AS elemtype, t.typdelim AS elemdelim, NULL::oid AS range_subtype, NULL::oid[] AS attrtypoids,
  NULL::text[] AS attrnames, (t.oid <> ALL($1::oid[]))::int AS depth, t.typelem::regtype::text AS elemtype_name
FROM pg_catalog.pg_type t JOIN pg_catalog.pg_namespace n ON n.oid = t.typnamespace
WHERE t.oid = ANY($1::oid[]) OR t.typarray = ANY($1::oid[]) ORDER BY depth DESC`;

/** Returns any other statement as it is. */
export function replaceTypeLookup(text: string): string {
  return /^\s*WITH RECURSIVE typeinfo_tree\(/.test(text) ? withoutRecursion : text;
}
