/**
 * The key of a materialized view can have NULL, which a primary key cannot. A unique constraint then takes its place.
 *
 * Invariant: only a primary key that the sink has created is replaced.
 */
import { quoteIdentifier } from "@samsa/env";
import { createProblem, type Problem } from "@samsa/health/problems";
import { nullKeyHeaderName } from "@samsa/values";
import { isKeyOfRelease09 } from "../../compat/unmarked-primary-key.ts";
import type { RowChange } from "../../connector/rows/row-change.ts";
import { formatTableName, quoteTableName, type TableName } from "../postgresql/catalog/table-catalog.ts";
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

const ownKeyComment = "Created by Samsa";

interface PrimaryKey {
  readonly name: string;
  readonly id: string;
  readonly comment: string | null;
  /** A foreign key refers to it. */
  readonly isReferenced: boolean;
}

async function readPrimaryKey(sql: Queries, table: TableName): Promise<PrimaryKey | undefined> {
  const [primary] = await sql.query<PrimaryKey>(
    `SELECT conname AS name, oid::text AS id, obj_description(oid, 'pg_constraint') AS comment,
            EXISTS (SELECT FROM pg_constraint f WHERE f.contype = 'f' AND f.conindid = p.conindid) AS "isReferenced"
       FROM pg_constraint p WHERE conrelid = to_regclass($1) AND contype = 'p'`,
    [quoteTableName(table)],
  );
  return primary;
}

/** For a table that the sink has just created. */
export async function markOwnKey(sql: Queries, table: TableName): Promise<void> {
  const primary = await readPrimaryKey(sql, table);
  if (primary !== undefined)
    await sql.query(
      `COMMENT ON CONSTRAINT ${quoteIdentifier(primary.name)} ON ${quoteTableName(table)} IS '${ownKeyComment}'`,
    );
}

export async function readKeyKind(sql: Queries, table: TableName): Promise<"nullable" | "replaceable" | "fixed"> {
  const primary = await readPrimaryKey(sql, table);
  if (primary === undefined) return "nullable";
  if (primary.isReferenced) return "fixed";
  const isOwn = primary.comment === ownKeyComment || (await isKeyOfRelease09(sql, quoteTableName(table)));
  return isOwn ? "replaceable" : "fixed";
}

export function nullKeyProblem(table: TableName): Problem {
  return createProblem(
    "records-skipped",
    formatTableName(table),
    `Rows with NULL in their key are left out, because the primary key of ${formatTableName(table)} refuses them. Use coalesce in the view, or replace the key with a unique constraint whose name begins with ${nullableKeyPrefix}, and drop NOT NULL.`,
  );
}

export async function makeKeyNullable(sql: Queries, table: TableName, key: readonly string[]): Promise<void> {
  const [quoted, columns] = [quoteTableName(table), key.map(quoteIdentifier)];
  // The tasks of other partitions may do the same.
  await sql.query(`LOCK TABLE ${quoted}`);
  const primary = await readPrimaryKey(sql, table);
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
