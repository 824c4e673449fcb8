/**
 * Decides what IMPORT FOREIGN SCHEMA does with one table of a database. The table is *declared* by a CREATE OR REPLACE
 * TABLE and its indexes, *skipped* as one without a key is, or *refused* until the user acts. `old` is the table of an
 * earlier import. If its key has changed, it is dropped first, or its views are refreshed.
 */

import type { Identifier } from "../../../common/parser/tree.ts";
import { StatementError } from "../../../common/statement-error.ts";
import { applyStatement } from "../../../engine/catalogue/apply-statement.ts";
import { type Catalogue, findSource, queriesUsingSource } from "../../../engine/catalogue/catalogue.ts";
import type { ApplyStatementOptions } from "../../../engine/catalogue/catalogue-statement.ts";
import { hasOtherKeyColumns } from "../../../engine/catalogue/replace.ts";
import { acceptsRowSecurity, rowSecurityText } from "../../../language/sources/row-security.ts";
import type { DataSource } from "../../../language/sources/source.ts";
import { readSourceProperties } from "../../../language/sources/source-properties.ts";
import type { CreateSource } from "../../../language/statements/create-source.ts";
import type { ImportSchema } from "../../../language/statements/postgresql/import-schema.ts";
import type { Statement } from "../../../language/statements/statement.ts";
import type { RefreshView } from "../../../language/statements/views.ts";
import { type DefinedTable, withDefinedColumns } from "./defined-columns.ts";
import { importedPropertiesOf, inheritedTopicsOf, requireNoRenamedSecret } from "./import-options.ts";
import { importedIndexesOf } from "./imported-indexes.ts";

interface TableImportContext {
  readonly catalogue: Catalogue;
  readonly applyOptions: ApplyStatementOptions;
  readonly statement: ImportSchema;
  /** All of the import. */
  readonly tables: readonly NamedTable[];
}

interface NamedTable {
  readonly table: DefinedTable;
  readonly name: Identifier;
}

export interface TableImport extends NamedTable {
  readonly outcome:
    | { readonly type: "declared"; readonly statements: readonly Statement[] }
    /** The table is not meant to be imported. */
    | { readonly type: "skipped"; readonly reason: string }
    /** `isExposed`: its earlier copy has rows that policies now hide. */
    | { readonly type: "refused"; readonly reason: string; readonly isExposed?: boolean };
}

export const missingKeyText = ({ table, topic, key_statement: statement }: DefinedTable): string =>
  `${table} has no primary key, so it cannot be a table here. ${statement ? `Run ${statement} in the database` : "Add one"}, or read its changes with CREATE STREAM … WITH (KAFKA_TOPIC = '${topic}').`;

const isImported = ({ declaration, kind, isReadOnly, envelope }: DataSource): boolean =>
  declaration !== undefined && kind === "TABLE" && !isReadOnly && envelope === "DEBEZIUM";

const isUsed = (source: DataSource, catalogue: Catalogue): boolean =>
  Object.values(queriesUsingSource(source, catalogue)).some((queries) => queries.length > 0);

/** Throws if it is unclear which table a name means. */
export function importTable(table: DefinedTable, name: Identifier, context: TableImportContext): TableImport {
  const old = context.catalogue.sources.get(name.name);
  const ending = (type: "skipped" | "refused", reason: string): TableImport => ({
    table,
    name,
    outcome: { type, reason },
  });
  if (table.key.length === 0) return ending("skipped", missingKeyText(table));
  const namesakes = context.tables.filter((each) => each.name.name === name.name && each.table.key.length > 0);
  const { topic } = old ?? namesakes[0]?.table ?? table;
  if (topic !== table.topic) {
    const reason = `The name ${name.written} is needed for both ${topic} and ${table.topic}. Use EXCEPT, or OPTIONS (prefix '…'). With OPTIONS (keep_schemas 'true') or INTO, tables are in their own schemas.`;
    // A view or an earlier table of this import keeps its name. Views could mean either of two databases.
    if (old && (old.envelope === undefined || namesakes.some((each) => each.table.topic === topic)))
      return ending("refused", reason);
    throw new Error(reason);
  }
  if (old !== undefined && !isImported(old))
    return ending(
      "skipped",
      `${name.written} stays as it is, because it was declared in another dialect or form. DROP it to import it.`,
    );
  if (table.row_security && !acceptsRowSecurity(importedPropertiesOf(table, context.statement, old, []), old)) {
    const reason = `${rowSecurityText(table.table)} To accept that, import it with OPTIONS (ignore_row_security '${table.table}'), or 'true' for all tables.${old ? ` Otherwise DROP ${name.written}, whose reads fail until then.` : ""}`;
    return { table, name, outcome: { type: "refused", reason, isExposed: old !== undefined } };
  }
  try {
    return { table, name, outcome: { type: "declared", statements: declare(table, name, context) } };
  } catch (error) {
    if (error instanceof StatementError) return ending("refused", error.message);
    throw error;
  }
}

function declare(
  table: DefinedTable,
  name: Identifier,
  { catalogue, applyOptions, statement, tables }: TableImportContext,
): Statement[] {
  const { at } = name;
  const old = catalogue.sources.get(name.name);
  const flags = { isReplacing: true, isReadOnly: false, isIfNotExists: false };
  const ancestors = tables.flatMap((each) =>
    inheritedTopicsOf(each.table, statement).includes(table.topic) ? each.table : [],
  );
  const properties = importedPropertiesOf(table, statement, old, ancestors);
  const create: CreateSource = { type: "create source", kind: "TABLE", ...flags, name, columns: [], properties, at };
  requireNoRenamedSecret(create, table, old);
  const empty = { ...catalogue, sources: new Map() };
  const asNew = withDefinedColumns(create, table, empty);
  // It throws for columns that no table can have.
  const source = findSource(name, applyStatement(asNew, empty, applyOptions).catalogue);
  const isStored = old === undefined || readSourceProperties(properties).isStored === true;
  const indexes = isStored ? importedIndexesOf(statement, table, name, source) : [];
  try {
    return [withDefinedColumns(create, table, catalogue), ...indexes];
  } catch (error) {
    if (!(error instanceof StatementError) || old === undefined) throw error;
    if (isUsed(old, catalogue)) {
      if (!hasOtherKeyColumns(old, source)) throw error;
      const refreshes = findRefreshes(old, asNew, catalogue, applyOptions);
      if (refreshes === undefined) throw error;
      return [asNew, ...indexes, ...refreshes];
    }
    // Nothing depends on its earlier key, and its topic stays.
    return [
      { type: "drop source", kind: "TABLE", isIfExists: true, name, isTopicDeleted: false, isImported: true, at },
      asNew,
      ...importedIndexesOf(statement, table, name, source, old.stored?.indexes),
    ];
  }
}

/** The views of a table with another key are computed again. Undefined if one cannot be, as when its own key would change. */
function findRefreshes(
  old: DataSource,
  create: CreateSource,
  catalogue: Catalogue,
  options: ApplyStatementOptions,
): RefreshView[] | undefined {
  const { readers, writers } = queriesUsingSource(old, catalogue);
  const isConsistent = (query: (typeof readers)[number]): boolean =>
    query.stopsAtSchemaChanges && catalogue.sources.get(query.into)?.view?.hasEpochs === true;
  if (writers.length > 0 || !readers.every(isConsistent)) return undefined;
  const { at } = create;
  const refreshes = [...new Set(readers.map(({ into }) => into))].map(
    (name): RefreshView => ({ type: "refresh view", name: { name, at }, properties: [], at }),
  );
  try {
    const changed = applyStatement(create, catalogue, options).catalogue;
    for (const refresh of refreshes) applyStatement(refresh, changed, options);
    return refreshes;
  } catch (error) {
    if (error instanceof StatementError) return undefined;
    throw error;
  }
}

/** A view can read several of the tables, and other views that are refreshed. So it comes once, after all of these. */
export function withRefreshesLast(statements: readonly Statement[], { queries }: Catalogue): Statement[] {
  const waiting = new Map(statements.flatMap((each) => (each.type === "refresh view" ? [[each.name.name, each]] : [])));
  const ordered: Statement[] = statements.filter(({ type }) => type !== "refresh view");
  const visited = new Set<string>();
  const visit = (name: string): void => {
    if (visited.has(name)) return;
    visited.add(name);
    for (const { into, reads } of queries.values()) if (into === name) reads.forEach(visit);
    const refresh = waiting.get(name);
    if (refresh !== undefined) ordered.push(refresh);
  };
  for (const name of waiting.keys()) visit(name);
  return ordered;
}

/** Queries that read a table by an outdated definition can be wrong, so a deploy must not succeed. */
export function failureOf({ table, name, outcome }: TableImport, catalogue: Catalogue): string | undefined {
  const old = catalogue.sources.get(name.name);
  if (outcome.type !== "refused" || old?.topic !== table.topic) return undefined;
  if (!outcome.isExposed && !isUsed(old, catalogue)) return undefined;
  return `${outcome.reason} The other tables are not affected.`;
}

export function statementsOf(
  { table, name, outcome }: TableImport,
  { text, at }: ImportSchema,
  catalogue: Catalogue,
): readonly Statement[] {
  if (outcome.type === "declared") return outcome.statements;
  const notices = [outcome.type === "refused" ? `${table.table} is not imported. ${outcome.reason}` : outcome.reason];
  const old = catalogue.sources.get(name.name);
  if (outcome.type === "skipped" || old?.declaration === undefined || old.topic !== table.topic)
    return [{ type: "without effect", text, status: `Table ${table.table} skipped`, notices, at }];
  // `apply --drop` would otherwise drop it.
  return [{ ...old.declaration, name, isReplacing: true, isIfNotExists: false, isFromDefinition: true, notices, at }];
}
