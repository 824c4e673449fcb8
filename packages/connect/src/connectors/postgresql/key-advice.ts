/** The statement that gives a table a key or a replica identity, with as little change to its schema as possible. */
import { quoteIdentifier } from "@samsa/env";
import { type PostgresTableInfo, quoteTableName, type TableName } from "./catalog/table-catalog.ts";

/** Undefined unless the table lacks a primary key, and an index or its parent shows which columns are one. */
export function keyStatementOf(table: PostgresTableInfo): string | undefined {
  const { possibleKey: key, isPartitioned } = table;
  if (key === null) return undefined;
  // A new partition inherits a primary key, but no replica identity.
  const change =
    key.index === null || isPartitioned
      ? `ADD PRIMARY KEY (${key.columns.map(quoteIdentifier).join(", ")})`
      : `REPLICA IDENTITY USING INDEX ${quoteIdentifier(key.index)}`;
  return `ALTER TABLE ${quoteTableName(table)} ${change}`;
}

/** `unidentified`: the table, or one of its partitions. */
export function replicaIdentityStatementOf(table: PostgresTableInfo, unidentified: TableName): string {
  if (table.hasImmediatePrimaryKey && !table.isPartitioned)
    return `ALTER TABLE ${quoteTableName(table)} REPLICA IDENTITY DEFAULT`;
  const forKey = keyStatementOf(table);
  // A new primary key only becomes the identity of a table that has the default.
  const isEnough = table.identity === "d" || (table.possibleKey?.index && !table.isPartitioned);
  return (isEnough && forKey) || `ALTER TABLE ${quoteTableName(unidentified)} REPLICA IDENTITY FULL`;
}
