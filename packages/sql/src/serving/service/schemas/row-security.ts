/** Turns the option `ignore_row_security` of an import into the property of each table. */

import type { WithClauseProperty } from "../../../common/parser/tree.ts";
import { StatementError } from "../../../common/statement-error.ts";
import type { DataSource } from "../../../language/sources/source.ts";
import { readSourceProperties, splitNames } from "../../../language/sources/source-properties.ts";
import type { ImportSchema } from "../../../language/statements/postgresql/import-schema.ts";
import type { DefinedTable } from "./defined-columns.ts";

const namesOf = ({ table }: DefinedTable): string[] =>
  [table, table.slice(table.indexOf(".") + 1)].map((name) => name.toLowerCase());

const entriesOf = ({ withoutPolicies }: ImportSchema): string[] =>
  splitNames(withoutPolicies?.value.value.toLowerCase() ?? "");

export function requireRowSecurityTables(statement: ImportSchema, tables: readonly DefinedTable[]): void {
  const known = new Set(["true", "false", ...tables.flatMap(namesOf)]);
  const unknown = entriesOf(statement).find((name) => !known.has(name));
  if (unknown !== undefined)
    throw new StatementError(statement.withoutPolicies ?? statement, `The connector reads no table ${unknown}.`);
}

/** Without the option, a table keeps its earlier decision. */
export function rowSecurityPropertiesOf(
  table: DefinedTable,
  statement: ImportSchema,
  old: DataSource | undefined,
): WithClauseProperty[] {
  const { at, withoutPolicies } = statement;
  const isDecided = readSourceProperties(old?.declaration?.properties ?? []).ignoresRowSecurity !== undefined;
  if (withoutPolicies === undefined || !(table.row_security || isDecided)) return [];
  const value = entriesOf(statement).some((name) => name === "true" || namesOf(table).includes(name));
  return [{ name: { name: "IGNORE_ROW_SECURITY", at }, value: { type: "boolean", value, at }, at }];
}
