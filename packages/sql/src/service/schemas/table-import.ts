/** What IMPORT FOREIGN SCHEMA does with one table of a database. */

import { type ApplyStatementOptions, applyStatement } from "../../catalogue/apply-statement.ts";
import { type Catalogue, findSource, queriesUsingSource } from "../../catalogue/catalogue.ts";
import type { Identifier } from "../../parser/tree.ts";
import type { DataSource } from "../../sources/source.ts";
import { StatementError } from "../../statement-error.ts";
import type { CreateSource } from "../../statements/create-source.ts";
import type { ImportSchema } from "../../statements/postgresql/import-schema.ts";
import type { Statement } from "../../statements/statement.ts";
import { type DefinedTable, withDefinedColumns } from "./defined-columns.ts";
import { importedIndexesOf, importedPropertiesOf, requireNoRenamedSecret } from "./import-options.ts";

interface TableImportContext {
  readonly catalogue: Catalogue;
  readonly applyOptions: ApplyStatementOptions;
  readonly statement: ImportSchema;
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
    | { readonly type: "refused"; readonly reason: string };
}

export const missingKeyText = ({ table, topic }: DefinedTable): string =>
  `${table} has no primary key, so it cannot be a table here. Add one, or read its changes with CREATE STREAM … WITH (KAFKA_TOPIC = '${topic}').`;

const isImported = ({ declaration, kind, isReadOnly, envelope }: DataSource): boolean =>
  declaration !== undefined && kind === "TABLE" && !isReadOnly && envelope === "DEBEZIUM";

const isUsed = (source: DataSource, catalogue: Catalogue): boolean =>
  Object.values(queriesUsingSource(source, catalogue)).some((queries) => queries.length > 0);

/** `tables`: all of the import. Throws if it is unclear which table a name means. */
export function importTable(
  table: DefinedTable,
  name: Identifier,
  context: TableImportContext & { readonly tables: readonly NamedTable[] },
): TableImport {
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
    const reason = `The name ${name.written} is needed for both ${topic} and ${table.topic}. Use EXCEPT, or OPTIONS (prefix '…').`;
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
  { catalogue, applyOptions, statement }: TableImportContext,
): Statement[] {
  const { at } = name;
  const old = catalogue.sources.get(name.name);
  const flags = { isReplacing: true, isReadOnly: false, isIfNotExists: false };
  const properties = importedPropertiesOf(table, statement, old?.declaration?.properties ?? []);
  const create: CreateSource = { type: "create source", kind: "TABLE", ...flags, name, columns: [], properties, at };
  requireNoRenamedSecret(create, table, old);
  const empty = { ...catalogue, sources: new Map() };
  const asNew = withDefinedColumns(create, table, empty);
  // It throws for columns that no table can have.
  const source = findSource(name, applyStatement(asNew, empty, applyOptions).catalogue);
  try {
    return [withDefinedColumns(create, table, catalogue), ...importedIndexesOf(table, name, source)];
  } catch (error) {
    if (!(error instanceof StatementError) || old === undefined) throw error;
    if (isUsed(old, catalogue)) throw error;
    // Nothing depends on its earlier key, and its topic stays.
    return [
      { type: "drop source", kind: "TABLE", isIfExists: true, name, isTopicDeleted: false, isImported: true, at },
      asNew,
      ...importedIndexesOf(table, name, source, old.stored?.indexes),
    ];
  }
}

/** Queries that read a table by an outdated definition can be wrong, so a deploy must not succeed. */
export function failureOf({ table, name, outcome }: TableImport, catalogue: Catalogue): string | undefined {
  const old = catalogue.sources.get(name.name);
  if (outcome.type !== "refused" || old?.topic !== table.topic || !isUsed(old, catalogue)) return undefined;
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
    return [{ type: "without effect", text, notices, at }];
  // `apply --drop` would otherwise drop it.
  return [{ ...old.declaration, name, isReplacing: true, isIfNotExists: false, isFromDefinition: true, notices, at }];
}
