/**
 * Turns the options of IMPORT FOREIGN SCHEMA into the WITH properties of each table. For example, `OPTIONS
 * (omit_columns 'users.password')` gives `users` the property `OMIT_COLUMNS = 'password'`. An omitted column can be a
 * secret, so the import fails where a wrong or changed name would let that column through.
 */

import { parseType } from "@samsa/values";
import { printAsWritten } from "../../../common/parser/names.ts";
import type { WithClauseProperty } from "../../../common/parser/tree.ts";
import { StatementError } from "../../../common/statement-error.ts";
import type { DataSource } from "../../../language/sources/source.ts";
import {
  isNamed,
  readSourceProperties,
  splitNames,
  textProperties,
  withDefaultProperties,
  withProperties,
} from "../../../language/sources/source-properties.ts";
import type { CreateSource } from "../../../language/statements/create-source.ts";
import type { ImportSchema } from "../../../language/statements/postgresql/import-schema.ts";
import { type DefinedTable, settingPropertiesOf } from "./defined-columns.ts";
import { rowSecurityPropertiesOf } from "./row-security.ts";

export const tableNameOf = ({ table }: Pick<DefinedTable, "table">): string => table.slice(table.indexOf(".") + 1);

/** Without its schema, it means the tables of all schemas. */
const qualifiedNamesOf = (table: DefinedTable, column: string): string[] =>
  [tableNameOf(table), table.table].map((name) => `${name}.${column}`.toUpperCase());

/** A misspelled name must not let a secret through. */
export function requireOmittedColumns({ omitted }: ImportSchema, tables: readonly DefinedTable[]): void {
  const known = new Set(tables.flatMap((table) => table.columns.flatMap(({ name }) => qualifiedNamesOf(table, name))));
  const unknown = splitNames(omitted?.value.value ?? "").find((name) => !known.has(name.toUpperCase()));
  if (omitted !== undefined && unknown !== undefined)
    throw new StatementError(omitted, `The connector reads no column ${unknown}. Write each as table.column.`);
}

/** Throws if the table gets a new column while it lacks an omitted one, which may have been renamed. */
export function requireNoRenamedSecret(create: CreateSource, table: DefinedTable, old: DataSource | undefined): void {
  const { omittedColumns = [] } = readSourceProperties(create.properties);
  const lacking = omittedColumns.find((name) => !table.columns.some((each) => each.name.toUpperCase() === name));
  const known = [...omittedColumns, ...(old?.columns ?? []).map(({ name }) => name.toUpperCase())];
  const added = table.columns.flatMap(({ name }) => (known.includes(name.toUpperCase()) ? [] : name));
  if (lacking === undefined || added.length === 0) return;
  const suspects = old === undefined ? "" : ` It could be ${added.join(" or ")} now.`;
  throw new StatementError(
    create.name,
    `OMIT_COLUMNS of ${printAsWritten(create.name)} has ${lacking.toLowerCase()}, which the database lacks.${suspects} Name all columns to leave out, in an import with OPTIONS (omit_columns '…').`,
  );
}

/** A CREATE that takes its columns from a connector keeps these properties, as an import does. */
export function withKeptProperties(create: CreateSource, old: DataSource | undefined): CreateSource {
  const names = ["STORED_SET", "OMIT_COLUMNS", "INHERITED_BY", "KEEP_SCALES", "IGNORE_ROW_SECURITY"];
  const kept = old?.envelope && old.declaration?.properties.filter((each) => isNamed(each, ...names));
  return kept?.length ? { ...create, properties: withDefaultProperties(create.properties, kept) } : create;
}

/** The topics of the descendants whose rows the table gets. */
export function inheritedTopicsOf(table: DefinedTable, { inherits }: ImportSchema): string[] {
  return inherits ? (table.inherited_by ?? []).map(({ topic }) => topic) : [];
}

/**
 * A table keeps its earlier properties unless the statement has the option. So an import without it adds no secret.
 * `ancestors` are the tables that have its rows: their omitted columns are its own too.
 */
export function importedPropertiesOf(
  table: DefinedTable,
  statement: ImportSchema,
  old: DataSource | undefined,
  ancestors: readonly DefinedTable[],
): WithClauseProperty[] {
  const { properties = [], omitted, at } = statement;
  const withList = (
    all: readonly WithClauseProperty[],
    name: string,
    items: readonly string[],
  ): WithClauseProperty[] =>
    items.length === 0
      ? all.filter((each) => !isNamed(each, name))
      : withProperties(all, textProperties({ [name]: items.join(", ") }, at));
  // The settings keep their places, so that an import without a change has the same text.
  const settings = settingPropertiesOf(table);
  const earlier = ["DATABASE_SETTINGS", "DATABASE_TYPES", "COLLATIONS", "FORMER_NAMES", "MISSING_VALUES"].reduce<
    readonly WithClauseProperty[]
  >((all, name) => withList(all, name, [settings[name] ?? []].flat()), old?.declaration?.properties ?? []);
  // An existing table would need a new copy, unless it is just getting its first numeric column.
  const numerics = table.columns.filter(({ type }) => parseType(type).kind === "numeric");
  const needsNewCopy =
    old?.columns.some(({ type }) => type.variant === "numeric") ||
    numerics.every(({ name }) => old?.omittedColumns?.includes(name.toUpperCase()));
  const scales: WithClauseProperty[] =
    (statement.keepsScales || !needsNewCopy) && numerics.length > 0
      ? [{ name: { name: "KEEP_SCALES", at }, value: { type: "boolean", value: true, at }, at }]
      : [];
  const kept = withProperties(omitted ? withList(earlier, "OMIT_COLUMNS", []) : earlier, [
    ...properties,
    ...scales,
    ...rowSecurityPropertiesOf(table, statement, old),
  ]);
  const given = splitNames(omitted?.value.value.toUpperCase() ?? "");
  const isOmitted = (column: string): boolean =>
    [table, ...ancestors].some((each) => qualifiedNamesOf(each, column).some((name) => given.includes(name)));
  const names = table.columns.map(({ name }) => name).filter(isOmitted);
  const withOmitted = omitted ? withList(kept, "OMIT_COLUMNS", names) : kept;
  if (!statement.inherits && table.inherited_by !== undefined)
    return withProperties(withOmitted, textProperties({ INHERITED_BY: "" }, at));
  return withList(withOmitted, "INHERITED_BY", inheritedTopicsOf(table, statement));
}
