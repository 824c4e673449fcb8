/**
 * Decides after each statement which copy a stored table has in the catalogue. A table gets a new copy when its records
 * are decoded in another way. It keeps its copy if its database has only renamed columns, or has added columns whose
 * fields the copy has kept.
 */

import { defaultSpelling, spelledLike } from "../../common/parser/names.ts";
import type { Identifier, SyntaxNode, WithClauseProperty } from "../../common/parser/tree.ts";
import { StatementError } from "../../common/statement-error.ts";
import { isInteger } from "../../common/values/sql-type.ts";
import { formatSqlValue } from "../../common/values/value-text.ts";
import { dialectOf, postgresqlVersion, versionOf } from "../../language/settings/statement-version.ts";
import { indexesIn } from "../../language/sources/record-fields.ts";
import {
  asInCopy,
  columnsWithRole,
  type DataSource,
  declaredKeyOf,
  isStoredTable,
  type SourceColumn,
  type StoredTable,
  scaledColumnsOf,
  type TableCopy,
  type ViewIndex,
} from "../../language/sources/source.ts";
import { isNamed, readSourceProperties, withProperties } from "../../language/sources/source-properties.ts";
import { type CreateSource, hasStoredProperty } from "../../language/statements/create-source.ts";
import type { AlterTable } from "../../language/statements/postgresql/alter-table.ts";
import { withKeyOrder } from "../../language/statements/postgresql/columns.ts";
import { fieldNameOf, hadName } from "../../storage/formats/row-format.ts";
import { type Catalogue, withMapEntry, withSource } from "./catalogue.ts";
import {
  type ApplyStatementOptions,
  type CatalogueStatement,
  type StatementOutcome,
  type StatementScope,
  withChangedSources,
} from "./catalogue-statement.ts";
import { canHaveIndex } from "./indexes.ts";
import { allowsHistoryLoss } from "./view-definition.ts";
import { formerCopyWarnings } from "./view-sharing.ts";
import { isText } from "./wider-types.ts";

const storageProperties = ["STORED", "STORED_SET"];
const defaultTableSet = "DEFAULT";
/** A server that starts reads the last step of each from the end of the table set's progress topic. */
export const tablesPerSetMax = 1000;
/** After more changes during one load, reads wait for the newest copy. */
const formersMax = 8;

export function requireStorable(create: CreateSource, options: Pick<ApplyStatementOptions, "version">): void {
  const property = create.properties.find((each) => isNamed(each, ...storageProperties));
  const ofImport = ["OMIT_COLUMNS", "INHERITED_BY", "KEEP_SCALES", "DATABASE_SETTINGS", "DATABASE_TYPES", "COLLATIONS"];
  const own = property ?? create.properties.find((each) => isNamed(each, ...ofImport));
  if (own && !dialectOf(options).hasStandardDdl)
    throw new StatementError(own, `${own.name.name} needs the dialect postgresql.`);
  if (property !== undefined && !canBeStored(create))
    throw new StatementError(
      property,
      "Only a table without SOURCE, AS SELECT and WINDOW_TYPE can be stored. A materialized view can store any rows.",
      "feature_not_supported",
    );
}

const canBeStored = ({ kind, isReadOnly, query, properties }: CreateSource): boolean =>
  kind === "TABLE" && !isReadOnly && query === undefined && readSourceProperties(properties).window === undefined;

/** Adds the STORED that a statement leaves out. An existing table keeps its own, so that a file can be applied again. */
export function withDefaultStorage(
  create: CreateSource,
  old: DataSource | undefined,
  options: Pick<ApplyStatementOptions, "version">,
): CreateSource {
  if (hasStoredProperty(create.properties)) return create;
  const { at } = create.name;
  const stored: WithClauseProperty | undefined =
    old === undefined
      ? { name: { name: "STORED", at }, value: { type: "boolean", value: true, at }, at }
      : old.declaration?.properties.find((each) => isNamed(each, "STORED"));
  return stored !== undefined && versionOf(options).storesTables && canBeStored(create)
    ? { ...create, properties: [...create.properties, { ...stored, at }] }
    : { ...create, columns: withKeyOrder(create.columns, []) };
}

/** ALTER TABLE … SET (…). */
export function withStorageProperties(
  old: DataSource,
  changed: readonly WithClauseProperty[],
  name: Identifier,
  catalogue: Catalogue,
): Catalogue {
  const other = changed.find((property) => !isNamed(property, ...storageProperties));
  if (other !== undefined)
    throw new StatementError(other, `SET can only change ${storageProperties.join(" and ")}.`, "feature_not_supported");
  if (old.declaration === undefined)
    throw new StatementError(
      name,
      old.view
        ? `${spelledLike(name)} is a view. Use CREATE OR REPLACE MATERIALIZED VIEW.`
        : `${spelledLike(name)} was created in another dialect. Declare it with CREATE OR REPLACE TABLE … WITH (STORED = true).`,
      "wrong_object_type",
    );
  const before = readSourceProperties(old.declaration.properties);
  const { isStored = before.isStored ?? false, storedSet = before.storedSet } = readSourceProperties(changed);
  if (isStored === (before.isStored ?? false) && storedSet === before.storedSet) return catalogue;
  const declaration = { ...old.declaration, properties: withProperties(old.declaration.properties, changed) };
  requireStorable(
    { ...declaration, properties: withProperties(changed, declaration.properties) },
    { version: postgresqlVersion },
  );
  return withSource(catalogue, { ...old, declaration });
}

/** `withTableCopies` gives it the new copy. */
export function refreshTable(old: DataSource, statement: AlterTable, catalogue: Catalogue): StatementOutcome {
  const { name, properties = [] } = statement;
  if (old.stored === undefined)
    throw new StatementError(
      name,
      `${spelledLike(name)} is ${old.view ? "a view. Use REFRESH MATERIALIZED VIEW" : "not stored, so each SELECT reads its topic"}.`,
      "wrong_object_type",
    );
  return {
    catalogue: withSource(catalogue, { ...old }),
    message: "REFRESH TABLE",
    allowsRowLoss: allowsHistoryLoss(properties, { isRefresh: true }),
  };
}

export function withTableCopies(
  given: StatementOutcome,
  statement: CatalogueStatement,
  scope: StatementScope,
): StatementOutcome {
  const warnings = [...(given.warnings ?? [])];
  const outcome = withChangedSources(given, scope.catalogue, (source, old) => {
    if (source.declaration === undefined) return undefined;
    const { isStored, storedSet = defaultTableSet } = readSourceProperties(source.declaration.properties);
    const known = source.stored ?? (old && withRenamedIndexes(old, source));
    if (!isStored && known === undefined) return undefined;
    const indexes: ViewIndex[] = [];
    for (const index of known?.indexes ?? [])
      if (isStored && canHaveIndex({ ...source, stored: known }, index)) indexes.push(index);
      else warnings.push(`The index ${defaultSpelling(index.name)} is dropped too.`);
    if (!isStored) return { ...source, stored: undefined };
    const isRefresh = statement.type === "alter table" && statement.isRefresh === true;
    const stored = { ...copyAfter(old, source, newCopyOf(source, storedSet, statement, scope), isRefresh), indexes };
    const former = old?.stored;
    if (scope.endOffsets !== undefined && former !== undefined && stored.formers[0]?.stored.id === former.id)
      stored.extendedFormers = withMapEntry(former.extendedFormers ?? new Map(), former.id, scope.endOffsets);
    return { ...source, stored };
  });
  if (outcome === given) return outcome;
  return { ...outcome, warnings: [...warnings, ...formerCopyWarnings(scope.catalogue, outcome.catalogue)] };
}

/**
 * Only an imported table has all of its database's columns. A table that lists its own columns would keep the others
 * for ever, and these can be secrets. A field in a binary format cannot be kept apart from its record.
 */
const canKeepUnknownFields = ({ declaration, envelope, valueFormat }: DataSource): boolean =>
  declaration?.connector !== undefined && envelope === "DEBEZIUM" && valueFormat.name === "JSON";

/** An index follows a column that the database has renamed. */
function withRenamedIndexes({ stored, columns }: DataSource, source: DataSource): TableCopy | undefined {
  if (stored === undefined || source.envelope === undefined) return stored;
  return { ...stored, indexes: stored.indexes.map((index) => indexesIn(source, [index], { columns })[0] ?? index) };
}

/** The tables whose copy in `after` is new. */
export function tablesWithNewCopies(before: Catalogue, after: Catalogue): StoredTable[] {
  return [...after.sources.values()]
    .filter(isStoredTable)
    .filter(({ name, stored }) => before.sources.get(name)?.stored?.id !== stored.id);
}

/** Returns the copy that the table gets if it has no earlier one. The copy joins the set with that name. */
function newCopyOf(table: DataSource, setName: string, node: SyntaxNode, scope: StatementScope): TableCopy {
  const { catalogue, number, historyStart, topicIds } = scope;
  const members = [...catalogue.sources.values()].filter(({ stored }) => stored?.set.name === setName);
  if (members.filter(({ name }) => name !== table.name).length >= tablesPerSetMax)
    throw new StatementError(node, `A set can have at most ${tablesPerSetMax} tables. Name another with STORED_SET.`);
  return {
    id: `TABLE_${table.name}_${number}`,
    number,
    set: members[0]?.stored?.set ?? { name: setName, id: `TABLES_${setName}_${number}` },
    startOffsets: historyStart?.offsets[table.topic] ?? [],
    origin: { clusterId: historyStart?.clusterId, topicId: topicIds?.get(table.topic) },
    keepsUnknownFields: versionOf(scope).widensCopies && canKeepUnknownFields(table),
    indexes: [],
    formers: [],
    isConverted: false,
  };
}

function copyAfter(old: DataSource | undefined, source: DataSource, copy: TableCopy, isRefresh: boolean): TableCopy {
  if (
    old === undefined ||
    !isStoredTable(old) ||
    old.stored.set.id !== copy.set.id ||
    identityOf(old) !== identityOf(source)
  )
    return { ...copy, isConverted: old !== undefined };
  const kept = isRefresh ? undefined : keptCopyOf(old, source);
  if (kept !== undefined) return kept;
  const { formers, isConverted } = old.stored;
  const former = { ...old, stored: { ...old.stored, formers: [] } };
  return { ...copy, formers: [former, ...formers].slice(0, formersMax), isConverted };
}

/** Returns undefined unless the copy of `old` can continue for `source`. */
function keptCopyOf(old: StoredTable, source: DataSource): TableCopy | undefined {
  // The fields of omitted columns were not kept.
  const revealsColumn = old.omittedColumns?.some((name) => !source.omittedColumns?.includes(name));
  const stored = revealsColumn ? { ...old.stored, keepsUnknownFields: false } : old.stored;
  if (decodingOf(old) === decodingOf(source)) return stored;
  const original = stored.original ?? old;
  if (decodingOf(old) === decodingOf(withNamesBeforeRenames(source, old))) return { ...stored, original };
  if (!stored.keepsUnknownFields || !hasOnlyGainedColumns(source, old)) return undefined;
  const added = source.columns.slice(old.columns.length);
  return { ...stored, original, addedColumns: [...(stored.addedColumns ?? []), ...added] };
}

/** Whether `source` begins with the columns of `old`, reads them in the same way, and then has new fields. */
function hasOnlyGainedColumns(source: DataSource, old: DataSource): boolean {
  const columns = withNamesBeforeRenames(source, old).columns.slice(0, old.columns.length);
  const added = source.columns.slice(old.columns.length);
  // A field that has any name of another column was read as that column, and not kept.
  const others = [...asInCopy(old).columns, ...old.columns, ...source.columns];
  const namesOf = ({ name, formerNames = [] }: SourceColumn) =>
    [name, ...formerNames].map((each) => each.toUpperCase());
  const isNew = (column: SourceColumn): boolean =>
    others.every((other) => other === column || !namesOf(other).some((name) => namesOf(column).includes(name)));
  if (added.length === 0 || !added.every((column) => column.role === "value" && isNew(column))) return false;
  // An import adds KEEP_SCALES with the first `numeric` column.
  const { keepsScales } = scaledColumnsOf({ ...old, keepsScales: true }).length > 0 ? source : old;
  return decodingOf(old) === decodingOf({ ...source, columns }, keepsScales === true);
}

/** The records after a rename list the former names, so the copy of `old` has read them all. */
function withNamesBeforeRenames(source: DataSource, old: DataSource): DataSource {
  const columns = source.columns.map((column, at) => {
    const before = old.columns[at];
    return before && hadName(column, before.name)
      ? { ...column, name: before.name, formerNames: before.formerNames }
      : column;
  });
  return { ...source, columns };
}

/** Copies that agree in this have the same rows under the same keys. */
function identityOf(source: DataSource): string {
  return JSON.stringify([
    source.topic,
    source.envelope,
    // A wider key has the same values in the same order.
    columnsWithRole(source, "key").map((key) => [
      fieldNameOf(key),
      isInteger(key.type) ? "integer" : isText(key.type) ? "text" : key.type,
    ]),
    declaredKeyOf(source).map((name) => columnsWithRole(source, "key").findIndex((key) => key.name === name)),
  ]);
}

function decodingOf(source: DataSource, keepsScales = source.keepsScales === true): string {
  const { columns, declaration, keyFormat, valueFormat, formerColumns = new Map() } = source;
  return JSON.stringify([
    columns.map(({ name, formerNames, type, role, field, missingValue = null }, index) => [
      name,
      formerNames,
      type,
      role,
      field,
      missingValue === null ? null : formatSqlValue(missingValue, type),
      declaration?.columns[index]?.computed?.text,
    ]),
    [keyFormat, valueFormat].map(({ name, delimiter, isWrapped, nullable }) => [name, delimiter, isWrapped, nullable]),
    [...formerColumns],
    keepsScales,
  ]);
}
