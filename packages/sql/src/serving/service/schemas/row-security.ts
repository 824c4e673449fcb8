/** The policies of a database do not apply to its copy, so a table with row-level security needs the user's decision. */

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

/** `properties` are what the table would get. A table that was logged without its constraints counts as accepted. */
export function lacksRowSecurityDecision(
  table: DefinedTable,
  properties: readonly WithClauseProperty[],
  old: DataSource | undefined,
): boolean {
  const isFormer = old !== undefined && (old.declaration === undefined || old.declaration.hasLostConstraints === true);
  return table.row_security === true && !(readSourceProperties(properties).ignoresRowSecurity ?? isFormer);
}

export const rowSecurityText = ({ table }: DefinedTable): string =>
  `${table} has row-level security, which does not apply here: whoever may read the copy gets all rows.`;
