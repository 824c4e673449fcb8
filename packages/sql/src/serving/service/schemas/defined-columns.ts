/**
 * Completes a CREATE with the columns, key and formats that a connector reports for a table of its database. If the
 * table exists here already, `migrate` follows the database's added, dropped, renamed and retyped columns. It gives a
 * notice for each change that affects readers, and refuses a change that they cannot follow.
 */

import { type Field, parseType, withSqlType } from "@samsa/values";
import { postgresqlDialect } from "../../../common/dialects.ts";
import type { ColumnDefinition } from "../../../common/parser/columns.ts";
import { printDataType } from "../../../common/parser/data-types.ts";
import { defaultSpelling, foldName } from "../../../common/parser/names.ts";
import type { Identifier, WithClauseProperty } from "../../../common/parser/tree.ts";
import { StatementError } from "../../../common/statement-error.ts";
import { postgresqlDataType } from "../../../common/values/postgresql-types.ts";
import { resolveType } from "../../../common/values/resolve-type.ts";
import { isSameType } from "../../../common/values/sql-type.ts";
import { type Catalogue, queriesUsingSource } from "../../../engine/catalogue/catalogue.ts";
import { followsDatabase } from "../../../engine/catalogue/database-columns.ts";
import { earlierTypeWarning, readersOfColumn } from "../../../engine/catalogue/replacement-checks.ts";
import { hasAllValuesOf, isWiderKey } from "../../../engine/catalogue/wider-types.ts";
import { pseudoColumnNames } from "../../../language/planning/read-source.ts";
import { areUsualSettings } from "../../../language/settings/database-settings.ts";
import { isUtc } from "../../../language/settings/time-zone.ts";
import type { DataSource } from "../../../language/sources/source.ts";
import {
  readSourceProperties,
  type SourceProperties,
  textProperties,
  withDefaultProperties,
} from "../../../language/sources/source-properties.ts";
import type { CreateSource } from "../../../language/statements/create-source.ts";
import { printMissingValues } from "../../../storage/formats/change-events/missing-values.ts";
import { type FormatName, hadName } from "../../../storage/formats/row-format.ts";
import { columnsOfFields } from "../../../storage/formats/typed/sql-types.ts";
import type { ConnectorTable, DatabaseLocale } from "../statements/connect-api.ts";

export interface DefinedTable extends ConnectorTable {
  readonly connector: string;
  readonly keyFormat: FormatName;
  readonly valueFormat: FormatName;
  /** Whether the connector creates the topic while the table is empty. */
  readonly getsTopic: boolean;
  readonly locale?: DatabaseLocale | undefined;
}

export function withDefinedColumns(create: CreateSource, table: DefinedTable, catalogue: Catalogue): CreateSource {
  const { at } = create.name;
  const old = catalogue.sources.get(create.name.name);
  const { omittedColumns = [] } = readSourceProperties(create.properties);
  const defined = columnsOfTable(create, table).filter((column) => !isOmitted(column, omittedColumns));
  const { columns, notices } = old?.declaration
    ? migrate(create, old, table, defined, omittedColumns, catalogue)
    : { columns: defined, notices: [] };
  const { topic, keyFormat, valueFormat } = table;
  const added = {
    KAFKA_TOPIC: topic,
    KEY_FORMAT: keyFormat,
    VALUE_FORMAT: valueFormat,
    ENVELOPE: "DEBEZIUM",
    ...settingPropertiesOf(table),
  };
  const properties = withDefaultProperties(create.properties, textProperties(added, at));
  // The deletions in a stream can lack all but their key.
  const withNullability = (column: ColumnDefinition): ColumnDefinition => ({
    ...column,
    isNotNull: create.kind === "TABLE" && !column.role && table.not_null?.includes(column.name.written ?? "") === true,
  });
  const uniqueKeys = (create.kind === "TABLE" ? (table.unique ?? []) : [])
    .map((names) => names.map((written) => columns.find(({ name }) => name.written === written)?.name))
    .filter((names) => names.every((name) => name !== undefined));
  const ofSettings = old ? changedSettingsNotices(old, table, properties, catalogue) : [];
  return {
    ...create,
    ...(uniqueKeys.length > 0 && { uniqueKeys }),
    columns: [...columns.map(withNullability), ...create.columns],
    properties,
    notices: [...(create.notices ?? []), ...notices, ...ofSettings],
    createsTopic: !table.getsTopic,
    isFromDefinition: true,
    connector: table.connector,
  };
}

const zonedTime = /^(?:timetz|time(?:\(\d\))? with time zone)/;

/** A database that computes as Samsa does adds none, so its earlier imports stay unchanged. */
export function settingPropertiesOf({ locale, columns, collations = {} }: DefinedTable): Record<string, string> {
  const own = Object.entries(collations).filter(([column]) => columns.some(({ name }) => name === column));
  const settings = locale && {
    collation: locale.collation ?? "C",
    timezone: normalizeZoneName(locale.time_zone),
    ...locale.settings,
  };
  const converted = columns.flatMap(({ name, sqlType }) => {
    const type = /^(?:money|point|bit\(\d+\))(?=$|\[)/.exec(sqlType)?.[0] ?? (zonedTime.test(sqlType) && "timetz");
    return type ? [[name, type]] : [];
  });
  return {
    ...(converted.length > 0 && { DATABASE_TYPES: JSON.stringify(Object.fromEntries(converted)) }),
    ...(settings && !areUsualSettings(settings) && { DATABASE_SETTINGS: JSON.stringify(settings) }),
    ...(own.length > 0 && { COLLATIONS: JSON.stringify(Object.fromEntries(own)) }),
    ...migrationPropertiesOf(columns),
  };
}

/** The properties with which a table reads the records from before a rename, or from before a column with a default. */
export function migrationPropertiesOf(columns: DefinedTable["columns"]): Record<string, string> {
  const renames = columns.flatMap(({ name, formerNames = [] }) => formerNames.map((former) => [former, name]));
  const missingValues = printMissingValues(columns);
  return {
    ...(renames.length > 0 && { FORMER_NAMES: JSON.stringify(Object.fromEntries(renames)) }),
    ...(missingValues !== undefined && { MISSING_VALUES: missingValues }),
  };
}

/** Names the views whose results the new settings would change. The collation of a new column concerns no view. */
function changedSettingsNotices(
  old: DataSource,
  table: DefinedTable,
  properties: readonly WithClauseProperty[],
  catalogue: Catalogue,
): string[] {
  const [before, after] = [readSourceProperties(old.declaration?.properties ?? []), readSourceProperties(properties)];
  const collationOf = ({ collations = {} }: SourceProperties, column: string): string =>
    JSON.stringify(Object.entries(collations).find(([name]) => name.toUpperCase() === column.toUpperCase())?.[1]);
  const affected = old.columns.flatMap(({ name }) => {
    const current =
      table.columns.find((each) => each.name.toUpperCase() === name.toUpperCase()) ??
      table.columns.find((each) => hadName(each, name));
    const isChanged = current !== undefined && collationOf(before, name) !== collationOf(after, current.name);
    return isChanged ? readersOfColumn(old, name, catalogue) : [];
  });
  const affectsAll = JSON.stringify(before.database) !== JSON.stringify(after.database);
  const readers = queriesUsingSource(old, catalogue).readers.filter(
    ({ plan, into }) => "relation" in plan && (affectsAll || affected.includes(into)),
  );
  if (readers.length === 0) return [];
  return [
    `${defaultSpelling(old.name)} has other collations or settings now. These views keep the earlier ones until REFRESH MATERIALIZED VIEW: ${readers.map(({ into }) => defaultSpelling(into)).join(", ")}.`,
  ];
}

const normalizeZoneName = (zone: string): string => (isUtc(zone) ? "UTC" : zone);

/** A key column stays, so that CREATE refuses it. */
const isOmitted = ({ name, role }: ColumnDefinition, names: readonly string[]): boolean =>
  role === undefined && names.includes(name.name.toUpperCase());

function columnsOfTable({ kind, name: { at } }: CreateSource, table: DefinedTable): ColumnDefinition[] {
  const fields = table.columns.map(
    ({ name, type, sqlType, ownType }): Field => ({
      name,
      type: withSqlType(parseType(type), ownType ?? { name: sqlType.replaceAll("[]", "") }),
    }),
  );
  // A stream begins with each change's operation. Its name is in upper case if the table has a column __op itself.
  if (kind === "STREAM")
    fields.unshift({ name: fields.some(({ name }) => name === "__op") ? "__OP" : "__op", type: { kind: "string" } });
  const role = kind === "TABLE" ? "PRIMARY KEY" : "KEY";
  const options = { dialect: postgresqlDialect, isJson: table.valueFormat.startsWith("JSON") };
  return columnsOfFields(fields, options).map(({ type, ...name }) => ({
    name: { ...apartFromPseudocolumns(name), at },
    dataType: postgresqlDataType(type, at),
    ...(table.key.includes(name.written ?? name.name) && { role }),
    at,
  }));
}

/** `rowtime` would fold to ROWTIME. In backticks it is another name, which queries find before the pseudocolumn. */
function apartFromPseudocolumns(name: Omit<Identifier, "at">): Omit<Identifier, "at"> {
  const { written = "" } = name;
  return pseudoColumnNames.has(name.name) && written !== name.name ? foldName(written, `\`${written}\``) : name;
}

/** Existing columns keep their order, and new ones follow. */
function migrate(
  create: CreateSource,
  old: DataSource,
  { columns: described }: DefinedTable,
  defined: readonly ColumnDefinition[],
  omittedColumns: readonly string[],
  catalogue: Catalogue,
): { readonly columns: ColumnDefinition[]; readonly notices: string[] } {
  const { written: table, at } = create.name;
  const refuse = (change: string): never => {
    throw new StatementError(
      create.name,
      `${change} in the database. DROP ${table} and its views, and declare them again.`,
    );
  };
  // A query in ksqlDB's dialect stores rows by position. While one reads the table, no column is dropped or renamed.
  const isFollowing = followsDatabase(old, catalogue);
  const notices: string[] = [];
  const added = new Set(defined);
  const findRenamed = (former: string): ColumnDefinition | undefined => {
    const current = described.find((each) => hadName(each, former))?.name.toUpperCase();
    const isNew = !old.columns.some(({ name }) => name.toUpperCase() === current);
    return isNew ? [...added].find(({ name }) => name.name.toUpperCase() === current) : undefined;
  };
  const kept = old.columns.flatMap(({ name, type, role }, index): ColumnDefinition[] => {
    const column = old.declaration?.columns[index];
    if (column === undefined || role === "computed") return [];
    if (isOmitted(column, omittedColumns)) {
      notices.push(
        `${table}.${column.name.written ?? name} is left out, but the topic ${old.topic} keeps its values. To remove them, use the connector's column.exclude.list instead.`,
      );
      return [];
    }
    // A column for the record's headers is not the database's.
    if (role !== "key" && role !== "value") return [column];
    const renamed = findRenamed(name);
    // The database's column has the same name, or that name in another case, or it was renamed.
    const next =
      defined.find((each) => each.name.name === name) ??
      [...added].find((each) => each.name.name.toUpperCase() === name.toUpperCase()) ??
      renamed;
    const subject = `${table}.${column.name.written ?? name}`;
    if (next?.role !== column.role) refuse(`The key of ${table} has changed`);
    if (next === undefined && isFollowing) {
      const rename = `ALTER STREAM ${table} RENAME COLUMN ${column.name.token ?? name} TO …`;
      const ofStream = old.kind === "STREAM" ? ` If it was renamed, ${rename} gives older records the new name.` : "";
      notices.push(
        `${subject} is no longer in the database, and is removed. Replace the views that read it.${ofStream}`,
      );
      return [];
    }
    if (next === undefined) {
      notices.push(`${subject} is no longer in the database. It stays here, and is NULL in new rows.`);
      return [column];
    }
    added.delete(next);
    if (next === renamed && !isFollowing)
      notices.push(
        `${subject} is ${next.name.written} in the database now. It keeps its name while a query of ksqlDB's dialect reads ${table}.`,
      );
    const named = next === renamed && isFollowing ? { ...column, name: next.name } : column;
    const [from, to] = [postgresqlDataType(type, at), next.dataType].map((each) => printDataType(each));
    if (from === to) return [named];
    const fits = role === "key" ? isSameType : hasAllValuesOf;
    const nextType = resolveType(next.dataType, catalogue.types);
    const mayChange = isFollowing && (role !== "key" || (old.kind === "TABLE" && isWiderKey(nextType, type)));
    if (!mayChange && !fits(nextType, type)) refuse(`${subject} is ${from} here, but ${to}`);
    const readers = readersOfColumn(old, name, catalogue);
    if (readers.length > 0) notices.push(earlierTypeWarning(subject, String(from), String(to), readers));
    return [{ ...named, dataType: next.dataType }];
  });
  if ([...added].some(({ role }) => role !== undefined)) refuse(`The key of ${table} has changed`);
  for (const column of added)
    if (isOmitted(column, old.omittedColumns ?? []))
      notices.push(`${table}.${column.name.written} is no longer left out.`);
  return { columns: [...kept, ...added], notices };
}
