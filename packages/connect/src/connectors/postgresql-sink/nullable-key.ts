/** The key of a materialized view can have NULL, which a primary key cannot. A unique constraint then takes its place. */
import { nullKeyHeaderName } from "@samsa/values";
import type { RowChange } from "../../connector/rows/row-change.ts";
import { quoteIdentifier, quoteTableName, type TableName } from "../postgresql/catalog/table-catalog.ts";
import type { Queries } from "../postgresql/connections/statements.ts";

/** In a table without a primary key, a unique index whose name begins with this is the key. */
export const nullableKeyPrefix = "samsa_key_";

/** Whether the change stores a row with NULL in one of these columns, and its record says that this is a valid key. */
export function storesNullKey({ row, record }: RowChange, key: readonly string[]): boolean {
  return (
    key.some((name) => row?.get(name)?.value === null) &&
    record.headers.some((header) => header.key === nullKeyHeaderName)
  );
}

export async function makeKeyNullable(sql: Queries, table: TableName, key: readonly string[]): Promise<void> {
  const [quoted, columns] = [quoteTableName(table), key.map(quoteIdentifier)];
  // The tasks of other partitions may do the same.
  await sql.query(`LOCK TABLE ${quoted}`);
  const [primary] = await sql.query<{ name: string; id: string }>(
    "SELECT conname AS name, oid::text AS id FROM pg_constraint WHERE conrelid = to_regclass($1) AND contype = 'p'",
    [quoted],
  );
  if (primary === undefined) return;
  await sql.query(`ALTER TABLE ${quoted} DROP CONSTRAINT ${quoteIdentifier(primary.name)}`);
  const actions = [
    ...columns.map((column) => `ALTER ${column} DROP NOT NULL`),
    `ADD CONSTRAINT ${quoteIdentifier(nullableKeyPrefix + primary.id)} UNIQUE (${columns.join(", ")})`,
    // Without it, a table in a publication refuses updates.
    "REPLICA IDENTITY FULL",
  ];
  await sql.query(`ALTER TABLE ${quoted} ${actions.join(", ")}`);
}
