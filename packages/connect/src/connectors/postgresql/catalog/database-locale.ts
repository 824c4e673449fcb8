/** The time zone and the order of texts that the users of a database have by default. */
import type { DatabaseLocale } from "../../../connector/rows/comparable.ts";
import type { Queries } from "../connections/statements.ts";

// Our sessions set TimeZone, which leaves `reset_val`. The columns of `pg_database` differ among versions.
const localeQuery = `SELECT (SELECT reset_val FROM pg_catalog.pg_settings WHERE name = 'TimeZone') AS time_zone,
    CASE d->>'datlocprovider' WHEN 'i' THEN coalesce(d->>'datlocale', d->>'daticulocale') || '-x-icu' WHEN 'b' THEN 'C'
      ELSE d->>'datcollate' END AS collation
  FROM (SELECT to_jsonb(db) AS d FROM pg_catalog.pg_database db WHERE datname = current_database()) AS own`;

export async function readDatabaseLocale(database: Queries): Promise<DatabaseLocale | undefined> {
  const [row] = await database.query<{ readonly time_zone: string; readonly collation: string }>(localeQuery);
  return (
    row && { time_zone: row.time_zone, collation: /^(?:C|POSIX)(?:\.|$)/.test(row.collation) ? null : row.collation }
  );
}
