/**
 * Checks the columns that a user lists by hand for a table over a connector's topic. A database can add a column with a
 * default and rewrite no row. The table must learn that default, the *missing value*, when it gets the column, or its
 * older rows would have NULL. So the database must have the column first.
 */

import type { ColumnDefinition } from "../../../common/parser/columns.ts";
import { printAsWritten } from "../../../common/parser/names.ts";
import type { Identifier } from "../../../common/parser/tree.ts";
import { StatementError } from "../../../common/statement-error.ts";
import type { DataSource } from "../../../language/sources/source.ts";
import { readSourceProperties } from "../../../language/sources/source-properties.ts";
import type { CreateSource } from "../../../language/statements/create-source.ts";
import type { DefinedTable } from "./defined-columns.ts";

export function checkListedColumns(create: CreateSource, table: DefinedTable, old: DataSource | undefined): void {
  const { kind, columns, properties } = create;
  const { envelope, valueFormat } = readSourceProperties(properties);
  // Without ENVELOPE, a statement with a format or with these columns reads the change events as they are.
  const readsEvents =
    valueFormat !== undefined || columns.some(({ name }) => /^(?:BEFORE|AFTER|PAYLOAD)$/.test(name.name));
  if (kind !== "TABLE" || (envelope === undefined && readsEvents)) return;
  for (const name of newNamesOf(columns, old)) requireColumn(name, table);
}

/** For ALTER TABLE, which cannot pass a missing value on. */
export function checkAddedColumns(added: readonly ColumnDefinition[], table: DefinedTable, old: DataSource): void {
  for (const name of newNamesOf(added, old))
    if (requireColumn(name, table).missingValue !== undefined)
      throw new StatementError(
        name,
        `The older rows of ${table.table} have a default in ${printAsWritten(name)}. Import the table again, or list the column in CREATE OR REPLACE TABLE.`,
        "feature_not_supported",
      );
}

/** A table can keep a column that its database has dropped. */
function newNamesOf(columns: readonly ColumnDefinition[], old: DataSource | undefined): Identifier[] {
  const known = old?.declaration?.columns.map(({ name }) => name) ?? old?.columns ?? [];
  return columns.flatMap(({ name, role }) => (role || known.some((each) => each.name === name.name) ? [] : name));
}

function requireColumn(listed: Identifier, table: DefinedTable): DefinedTable["columns"][number] {
  const found = table.columns.find(({ name, formerNames = [] }) =>
    [name, ...formerNames].some((each) => each.toUpperCase() === listed.name.toUpperCase()),
  );
  if (found !== undefined) return found;
  throw new StatementError(
    listed,
    `${table.table} has no column ${printAsWritten(listed)} that its connector reads. Migrate the database first, or leave the column out.`,
    "undefined_column",
  );
}
