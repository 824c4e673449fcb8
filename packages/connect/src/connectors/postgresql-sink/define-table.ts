/**
 * Gives a table the columns, types and key of its source.
 *
 * Invariant: only a type or a key that the source has had is replaced, since any other one is the user's choice. No
 * column, index or view is dropped.
 */

import { quoteIdentifier } from "@samsa/env";
import { isSameKey, isWidening, type TableDefinition, TableRefused } from "../../connector/rows/table-definition.ts";
import { formatTableName, quoteTableName, type TableName } from "../postgresql/catalog/table-catalog.ts";
import type { Queries } from "../postgresql/connections/statements.ts";
import { truncatePostgresIdentifier } from "./stored-names.ts";
import {
  createTable,
  readAvailableTypes,
  readTargetColumns,
  type TargetColumn,
  type TargetColumns,
} from "./target-columns.ts";
import { isSameColumnType } from "./widening.ts";

/** A value is invalid, equals another one in a unique index, or has a wrong syntax. */
const conversionErrors = /^(?:22|23505|42601)/;
export const featureNotSupported = "0A000";
const insufficientPrivilege = "42501";

export async function defineTable(sql: Queries, table: TableName, definition: TableDefinition): Promise<void> {
  const { columns, formerColumns, key } = definition;
  const quoted = quoteTableName(table);
  // The tasks of the table's other partitions do the same.
  await sql.query("SELECT pg_advisory_xact_lock(hashtext('samsa'), hashtext($1))", [quoted]);
  const available = await readAvailableTypes(
    sql,
    [...columns, ...formerColumns].map(({ sqlType }) => sqlType),
  );
  const stored = await readTargetColumns(sql, table);
  const added = columns
    .filter(({ name }) => !stored.has(truncatePostgresIdentifier(name)))
    .map(({ name, sqlType }) => `${quoteIdentifier(name)} ${available(sqlType)}`);
  const primaryKey = key.length === 0 ? [] : [`PRIMARY KEY (${key.map(quoteIdentifier).join(", ")})`];
  if (stored.size === 0) return createTable(sql, table, [...added, ...primaryKey]);
  const hasNewKey = await dropFormerKey(sql, quoted, stored, definition);
  for (const { name, sqlType } of columns) {
    const column = stored.get(truncatePostgresIdentifier(name));
    if (column === undefined || column.isGenerated || isSameColumnType(column.typeText, available(sqlType))) continue;
    const former = formerColumns.find(
      (each) => each.name === name && isSameColumnType(column.typeText, available(each.sqlType)),
    );
    if (former === undefined) continue;
    const isKey = key.includes(name);
    if (isKey && !isWidening(former.sqlType, sqlType)) await sql.query(`DELETE FROM ${quoted}`);
    await changeType(sql, table, { name, column, type: available(sqlType), isKey });
  }
  const actions = [...added, ...(hasNewKey ? primaryKey : [])].map((each) => `ADD ${each}`);
  if (actions.length > 0) await sql.query(`ALTER TABLE ${quoted} ${actions.join(", ")}`);
}

/** Returns whether the table had a former key. It is empty then, until the snapshot arrives. */
async function dropFormerKey(
  sql: Queries,
  quoted: string,
  stored: TargetColumns,
  { formerKeys }: TableDefinition,
): Promise<boolean> {
  const key = [...stored].flatMap(([name, { isKey }]) => (isKey ? [name] : []));
  if (!formerKeys.some((former) => isSameKey(former, key))) return false;
  await sql.query(`DELETE FROM ${quoted}`);
  const [constraint] = await sql.query<{ name: string }>(
    "SELECT conname AS name FROM pg_constraint WHERE conrelid = to_regclass($1) AND contype = 'p'",
    [quoted],
  );
  if (constraint !== undefined)
    await sql.query(`ALTER TABLE ${quoted} DROP CONSTRAINT ${quoteIdentifier(constraint.name)}`);
  for (const name of key) await sql.query(`ALTER TABLE ${quoted} ALTER ${quoteIdentifier(name)} DROP NOT NULL`);
  return true;
}

interface TypeChange {
  readonly name: string;
  readonly column: TargetColumn;
  readonly type: string;
  readonly isKey: boolean;
}

/** If the stored values cannot be converted, the column is NULL until the snapshot arrives. */
async function changeType(sql: Queries, table: TableName, { name, column, type, isKey }: TypeChange): Promise<void> {
  const collation = column.collation && /^(?:text|char|varchar)/.test(type) ? ` COLLATE ${column.collation}` : "";
  const alter = `ALTER TABLE ${quoteTableName(table)} ALTER ${quoteIdentifier(name)} TYPE ${type}${collation}`;
  const isKept = isWidening(column.typeText, type);
  await sql.query("SAVEPOINT unchanged");
  try {
    await sql.query(isKept ? alter : `${alter} USING ${quoteIdentifier(name)}::text::${type}`);
  } catch (error) {
    await sql.query("ROLLBACK TO unchanged").catch(() => Promise.reject(error));
    const { code, detail } = error as { readonly code?: unknown; readonly detail?: string };
    // The column can stay until a value does not fit. A narrower key has emptied the table, which must not be repeated.
    const isResized = isKept || (!isKey && isWidening(type, column.typeText));
    if (isResized && (code === featureNotSupported || code === insufficientPrivilege)) return;
    if (code === featureNotSupported)
      throw new TableRefused(
        `The column ${name} of ${formatTableName(table)} needs the type ${type}, but ${detail ?? "another object depends on it"}. Drop that, and create it again when the column has changed`,
      );
    if (isKept || !conversionErrors.test(String(code))) throw error;
    await sql.query(`${alter} USING NULL`);
  }
}
