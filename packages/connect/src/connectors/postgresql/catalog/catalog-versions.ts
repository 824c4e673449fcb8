/** Quick queries that tell whether the catalog has changed. PostgreSQL's log has no DDL. */
import type { Queries } from "../connections/statements.ts";

const ids = "ANY(string_to_array($1, ',')::oid[])";
/** Lower ids belong to the system. */
const firstUserId = 16_384;

/**
 * It changes when one of these tables or partitions is dropped, renamed, detached, unlogged or unpublished, or gets
 * row-level security or other privileges.
 */
export async function readTableIdentities(database: Queries, relationIds: readonly number[]): Promise<string> {
  const [row] = await database.query<{ readonly version: string }>(
    `SELECT concat_ws(' ',
       (SELECT sum(hashtext(concat_ws(' ', c.oid, relname, nspname, relpersistence, relispartition, relrowsecurity, relacl)))
          FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace WHERE c.oid = ${ids}),
       (SELECT sum(oid::int8) FROM pg_publication_rel WHERE prrelid = ${ids})) AS version`,
    [relationIds.join()],
  );
  return row?.version ?? "";
}

/** It stays the same until a transaction that has written ends. A standby lists no open transactions, so it has none. */
export async function readSnapshot(database: Queries): Promise<string | undefined> {
  const [row] = await database.query<{ readonly snapshot: string }>(
    "SELECT txid_current_snapshot()::text AS snapshot WHERE NOT pg_is_in_recovery()",
  );
  return row?.snapshot;
}

/**
 * It changes with any DDL that concerns a survey, and with some more. A changed row has another `xmin`. `tableIds` need
 * no partitions, which have the columns and the key of their table.
 */
export async function readCatalogVersion(
  database: Queries,
  tableIds: readonly number[],
  hasSchemaPublications: boolean,
): Promise<string> {
  const catalogs = [
    `pg_class WHERE oid >= ${firstUserId} AND relpersistence <> 't'`,
    `pg_attribute WHERE attrelid = ${ids} AND attnum > 0`,
    `pg_index WHERE indrelid = ${ids}`,
    "pg_namespace",
    "pg_inherits",
    "pg_enum",
    "pg_auth_members",
    "pg_publication",
    "pg_publication_rel",
    ...(hasSchemaPublications ? ["pg_publication_namespace"] : []),
  ];
  const sums = catalogs.map((rows) => `(SELECT concat(count(*), ':', sum(xmin::text::int8)) FROM ${rows})`);
  const [row] = await database.query<{ readonly version: string }>(`SELECT concat_ws(' ', ${sums}) AS version`, [
    tableIds.join(),
  ]);
  return row?.version ?? "";
}

export async function hasSchemaPublications(database: Queries): Promise<boolean> {
  return (
    (await database.query("SELECT WHERE to_regclass('pg_catalog.pg_publication_namespace') IS NOT NULL")).length > 0
  );
}
