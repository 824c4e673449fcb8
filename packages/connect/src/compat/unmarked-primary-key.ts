/** The `postgresql-sink` of 0.9 did not mark its primary keys. It registered a table in the transaction that created it. */
import type { Queries } from "../connectors/postgresql/connections/statements.ts";

export async function isKeyOfRelease09(sql: Queries, quotedTable: string): Promise<boolean> {
  const readable = await sql.query(
    "SELECT 1 AS found WHERE has_table_privilege(to_regclass('samsa_connect_tables'), 'SELECT')",
  );
  if (readable.length === 0) return false;
  // A dump that is restored in one transaction creates the register in it too.
  const rows = await sql.query(
    `SELECT 1 AS found FROM samsa_connect_tables w JOIN pg_constraint k ON k.xmin = w.xmin JOIN pg_type r ON r.typrelid = w.tableoid
      WHERE w.target = $1 AND k.conrelid = to_regclass($1) AND k.contype = 'p' AND NOT r.xmin = w.xmin`,
    [quotedTable],
  );
  return rows.length > 0;
}
