/**
 * Declares tables with the definitions that a source connector reads from its database. IMPORT FOREIGN SCHEMA becomes a
 * CREATE TABLE for each table, and a last statement "without effect" that carries the warnings. A CREATE without
 * columns over a connector's topic gets the columns of that topic's table.
 */

import { type Clock, messageOf, sleep } from "@samsa/env";
import { nameInSchema } from "../../../common/parser/qualified-names.ts";
import type { Identifier } from "../../../common/parser/tree.ts";
import { StatementError } from "../../../common/statement-error.ts";
import { type Catalogue, hasSourceOrPlainView } from "../../../engine/catalogue/catalogue.ts";
import type { ApplyStatementOptions } from "../../../engine/catalogue/catalogue-statement.ts";
import { acceptsRowSecurity, rowSecurityText } from "../../../language/sources/row-security.ts";
import type { DataSource } from "../../../language/sources/source.ts";
import {
  isNamed,
  readSourceProperties,
  textProperties,
  withDefaultProperties,
} from "../../../language/sources/source-properties.ts";
import type { CreateSource } from "../../../language/statements/create-source.ts";
import type { AlterTable } from "../../../language/statements/postgresql/alter-table.ts";
import type { ImportSchema } from "../../../language/statements/postgresql/import-schema.ts";
import type { Statement } from "../../../language/statements/statement.ts";
import type { FormatName } from "../../../storage/formats/row-format.ts";
import { ConnectApi, type ConnectRequestSender, type OtherRelation } from "../statements/connect-api.ts";
import { type DefinedTable, migrationPropertiesOf, withDefinedColumns } from "./defined-columns.ts";
import {
  goneTableNotices,
  inheritanceNotices,
  missingTablesText,
  neededStatementsText,
  otherRelationNotices,
  otherRelationText,
} from "./import-notices.ts";
import { requireNoRenamedSecret, requireOmittedColumns, tableNameOf, withKeptProperties } from "./import-options.ts";
import { checkAddedColumns, checkListedColumns } from "./listed-columns.ts";
import { requireRowSecurityTables } from "./row-security.ts";
import {
  failureOf,
  importTable,
  missingKeyText,
  statementsOf,
  type TableImport,
  withRefreshesLast,
} from "./table-import.ts";

export interface ConnectorTablesContext {
  readonly catalogue: Catalogue;
  readonly applyOptions: ApplyStatementOptions;
  readonly sendToConnect: ConnectRequestSender | undefined;
  readonly clock: Clock;
  /** With the permissions of the user. */
  readonly listTopics: () => Promise<readonly { readonly name: string }[]>;
}

interface ConnectorRelations {
  readonly tables: readonly DefinedTable[];
  readonly others: readonly OtherRelation[];
}

/** A running source finds a new table within five seconds. */
const topicWaitMsMax = 20_000;
const pollMs = 200;

const formatsByConverter: ReadonlyMap<string, FormatName> = new Map([
  ["plain", "JSON"],
  ["json", "JSON"],
  ["avro", "AVRO"],
  ["json-schema", "JSON_SR"],
  ["protobuf", "PROTOBUF"],
]);

/** Returns other statements unchanged. Rejects with StatementError. */
export async function declareConnectorTables(
  statement: Statement,
  context: ConnectorTablesContext,
): Promise<Statement[]> {
  try {
    if (statement.type === "import schema") return await importSchema(statement, context);
    if (statement.type === "alter table") await checkAlteration(statement, context);
    return [statement.type === "create source" ? await completeCreate(statement, context) : statement];
  } catch (error) {
    throw error instanceof StatementError ? error : new StatementError(statement, messageOf(error));
  }
}

/** One table's problem only leaves out that table, unless the statement names it, or no other table remains. */
async function importSchema(statement: ImportSchema, context: ConnectorTablesContext): Promise<Statement[]> {
  const api = new ConnectApi(statement, context.sendToConnect);
  const connector = requireName(
    statement.connector,
    await api.names(statement.connector.written),
    "There is no connector",
  );
  const found = await fetchTables(api, connector);
  if (typeof found === "string") throw new Error(`The tables of ${connector} cannot be imported, because ${found}.`);
  const { tables: all } = found;
  const others = selectOtherRelations(statement, found);
  readSourceProperties(statement.properties ?? []);
  requireOmittedColumns(statement, all);
  requireRowSecurityTables(statement, all);
  requireExceptedTables(statement, found);
  // A parent that has the rows of a new table cannot be read until that exists.
  const descendantsOf = (table: DefinedTable): number => table.inherited_by?.length ?? 0;
  const tables = selectTables(statement, all)
    .sort((one, other) => descendantsOf(one) - descendantsOf(other))
    .map((table) => ({ table, name: importedNameOf(table, statement) }));
  const imports = tables.map(({ table, name }) => importTable(table, name, { ...context, tables, statement }));
  const declared = imports.filter(({ outcome }) => outcome.type === "declared").map(({ table }) => table);
  const missing = await waitForTopics(declared, context);
  const blockers = missing.length === 0 ? [] : await api.blockers(connector);
  const finished = imports.map((each): TableImport => {
    if (!missing.includes(each.table)) return each;
    return { ...each, outcome: { type: "refused", reason: missingTopicText(each.table, blockers) } };
  });
  const refusals = finished.flatMap(({ outcome }) => (outcome.type === "refused" ? outcome.reason : []));
  const unprepared = neededStatementsText(connector, imports);
  if (refusals[0] !== undefined && (statement.only !== undefined || refusals.length === finished.length))
    throw new Error(unprepared === undefined ? refusals[0] : `${refusals[0]} ${unprepared}`);
  const statements = withRefreshesLast(
    finished.flatMap((each) => statementsOf(each, statement, context.catalogue)),
    context.catalogue,
  );
  const { text, at } = statement;
  const imported = finished.filter(({ outcome }) => outcome.type === "declared");
  const notices = [
    ...goneTableNotices(connector, all, context.catalogue),
    ...otherRelationNotices(others.filter(({ name }) => !hasStandIn(name, statement, context.catalogue))),
    ...inheritanceNotices(imported, statement, context.catalogue),
  ];
  const [failure] = finished.flatMap((each) => failureOf(each, context.catalogue) ?? []);
  if (unprepared !== undefined) notices.push(unprepared);
  if (notices.length === 0 && refusals.length === 0) return statements;
  const missingTables = missingTablesText(finished);
  const status = `Import from ${connector} finished with warnings`;
  return [
    ...statements,
    { type: "without effect", text, status, notices, ...(failure && { failure }), unprepared, missingTables, at },
  ];
}

/** A misspelt or renamed table would be imported. */
function requireExceptedTables({ except }: ImportSchema, { tables, others }: ConnectorRelations): void {
  const qualified = [...tables.map(({ table }) => table), ...others.map(({ name }) => name)];
  const names = [...qualified, ...qualified.map((table) => tableNameOf({ table }))];
  const unknown = except.find((each) => findName(each, names) === undefined);
  if (unknown !== undefined && tables.length > 0)
    throw new StatementError(
      unknown,
      `The connector reads no table ${unknown.written}, so EXCEPT would keep nothing out.`,
    );
}

/** Whether a view of that name has been created here instead. */
function hasStandIn(table: string, statement: ImportSchema, catalogue: Catalogue): boolean {
  return hasSourceOrPlainView(catalogue, importedNameOf({ table }, statement).name);
}

/** Throws if LIMIT TO names one of them. */
function selectOtherRelations(
  { schema, only, except }: ImportSchema,
  { tables, others }: ConnectorRelations,
): OtherRelation[] {
  const isIn = (list: readonly Identifier[], table: string): boolean =>
    list.some((each) => findName(each, [table, tableNameOf({ table })]) !== undefined);
  const isInSchema = (table: string): boolean => !schema || findName(schema, [schemaNameOf({ table })]) !== undefined;
  const own = others.filter(({ name }) => isInSchema(name) && !isIn(except, name));
  const unknown = only?.filter((each) => !tables.some(({ table }) => isInSchema(table) && isIn([each], table)));
  const named = own.find(({ name }) => isIn(unknown ?? [], name));
  if (named !== undefined) throw new Error(otherRelationText(named.kind, [named]));
  return only === undefined ? own : [];
}

function importedNameOf(table: Pick<DefinedTable, "table">, { into, prefix, at }: ImportSchema): Identifier {
  return nameInSchema(into ?? schemaNameOf(table), prefix + tableNameOf(table), at);
}

const schemaNameOf = ({ table }: Pick<DefinedTable, "table">): string => table.slice(0, table.indexOf("."));

const missingTopicText = ({ topic, unread }: DefinedTable, blockers: readonly string[]): string =>
  unread === undefined
    ? `The connector has not created the topic ${topic}${blockers.length > 0 ? ` yet. ${blockers.join(" ")}` : ", or you may not describe it. samsa health shows its problems."}`
    : `The connector has not created the topic ${topic}, because ${unread}.`;

function selectTables({ schema, only, except }: ImportSchema, all: readonly DefinedTable[]): DefinedTable[] {
  if (all.length === 0) throw new Error("The connector reads no tables.");
  const chosen = schema && requireName(schema, all.map(schemaNameOf), "The connector reads no schema");
  const tables = all.filter((table) => chosen === undefined || schemaNameOf(table) === chosen);
  const names = tables.map(tableNameOf);
  const qualified = tables.map(({ table }) => table);
  const included = only?.map(
    (name) => findName(name, qualified) ?? requireName(name, names, "The connector reads no table"),
  );
  const excluded = except.flatMap((name) => findName(name, qualified) ?? findName(name, names) ?? []);
  const isIn = (table: DefinedTable, list: readonly string[]): boolean =>
    list.includes(table.table) || list.includes(tableNameOf(table));
  return tables.filter((table) => isIn(table, included ?? names) && !isIn(table, excluded));
}

function findName({ name, written = name }: Identifier, names: readonly string[]): string | undefined {
  return names.includes(written) ? written : names.find((each) => each.toLowerCase() === written.toLowerCase());
}

function requireName(name: Identifier, names: readonly string[], refusal: string): string {
  const found = findName(name, names);
  if (found !== undefined) return found;
  const others = names.length === 0 ? "" : `, only ${[...new Set(names)].join(", ")}`;
  throw new StatementError(name, `${refusal} ${name.written ?? name.name}${others}.`);
}

async function completeCreate(given: CreateSource, context: ConnectorTablesContext): Promise<CreateSource> {
  const { catalogue, sendToConnect } = context;
  const old = catalogue.sources.get(given.name.name);
  if (given.query || (old && !given.isReplacing)) return given;
  if (given.columns.some(({ role }) => role !== "COMPUTED")) return withMigrations(given, old, sendToConnect);
  const create = withKeptProperties(given, old);
  if (sendToConnect === undefined) return create;
  const { topic, envelope, valueFormat = "JSON", keySchemaId, valueSchemaId } = readSourceProperties(create.properties);
  const wantsRows = envelope === undefined ? valueFormat === "JSON" : envelope === "DEBEZIUM";
  if (!topic?.includes(".") || !wantsRows || (keySchemaId ?? valueSchemaId) !== undefined) return create;
  const api = new ConnectApi(create, sendToConnect);
  const table = await findTable(api, topic).catch(messageOf);
  if (table === undefined) return create;
  if (typeof table === "string")
    return { ...create, notices: [...(create.notices ?? []), `The columns are those of the newest records. ${table}`] };
  if (create.kind === "TABLE" && table.key.length === 0) throw new Error(missingKeyText(table));
  if (table.row_security && !acceptsRowSecurity(create.properties, old))
    throw new Error(`${rowSecurityText(table.table)} To accept that, add IGNORE_ROW_SECURITY = true to WITH.`);
  if ((await waitForTopics([table], context)).length > 0)
    throw new Error(missingTopicText(table, await api.blockers(table.connector)));
  requireNoRenamedSecret(create, table, old);
  return withDefinedColumns(create, table, catalogue);
}

/** A column that the statement lists would otherwise be NULL in the rows from before it was renamed or added. */
async function withMigrations(
  create: CreateSource,
  old: DataSource | undefined,
  sendToConnect: ConnectRequestSender | undefined,
): Promise<CreateSource> {
  const { properties, at } = create;
  const { topic } = readSourceProperties(properties);
  if (!topic?.includes(".")) return create;
  const api = sendToConnect && new ConnectApi(create, sendToConnect);
  const table = api && (await findTable(api, topic).catch(() => undefined));
  if (table !== undefined) checkListedColumns(create, table, old);
  const known =
    table === undefined
      ? (old?.declaration?.properties ?? [])
      : textProperties(migrationPropertiesOf(table.columns), at);
  const migrations = known.filter((each) => isNamed(each, "FORMER_NAMES", "MISSING_VALUES"));
  return { ...create, properties: withDefaultProperties(properties, migrations) };
}

async function checkAlteration(alter: AlterTable, { catalogue, sendToConnect }: ConnectorTablesContext): Promise<void> {
  const old = catalogue.sources.get(alter.name.name);
  const added = alter.changes.flatMap((change) => (change.type === "add" ? change.column : []));
  if (old?.kind !== "TABLE" || old.envelope === undefined || added.length === 0 || sendToConnect === undefined) return;
  const table = await findTable(new ConnectApi(alter, sendToConnect), old.topic).catch(() => undefined);
  if (table !== undefined) checkAddedColumns(added, table, old);
}

async function findTable(api: ConnectApi, topic: string): Promise<DefinedTable | undefined> {
  // Most topics have no connector, so CREATE needs neither a running worker nor access to it.
  for (const { info } of await api.all().catch(() => [])) {
    const prefix = (info.config["topic.prefix"] ?? info.name).replaceAll(/[^\w.-]/g, "_");
    const found = topic.startsWith(`${prefix}.`) ? await fetchTables(api, info.name, topic) : undefined;
    if (typeof found === "object" && found.tables.length > 0) return found.tables[0];
  }
  return undefined;
}

/** Returns the reason if the connector has no definitions. */
async function fetchTables(api: ConnectApi, connector: string, topic?: string): Promise<ConnectorRelations | string> {
  const found = await api.tables(connector, topic);
  if ("unsupported" in found) return found.unsupported;
  const [keyFormat, valueFormat] = [found.key_format, found.value_format].map((name) =>
    formatsByConverter.get(name.replace(" with schema", "")),
  );
  if (keyFormat === undefined || valueFormat === undefined) return "one of its converters writes no fields";
  const tables = found.tables.map((table) => ({
    ...table,
    connector,
    keyFormat,
    valueFormat,
    getsTopic: found.creates_topics,
    locale: found.locale,
  }));
  return { tables, others: found.other_relations ?? [] };
}

/** The connector gives a topic the settings that its copies need. Returns the tables that have not got theirs. */
async function waitForTopics(
  tables: readonly DefinedTable[],
  { clock, listTopics }: ConnectorTablesContext,
): Promise<DefinedTable[]> {
  const endMs = clock.monotonicMs() + topicWaitMsMax;
  for (;;) {
    const existing = new Set((await listTopics()).map(({ name }) => name));
    const missing = tables.filter(({ topic, getsTopic }) => getsTopic && !existing.has(topic));
    if (
      missing.every((table) => (table.unread ?? table.needed_statements) !== undefined) ||
      clock.monotonicMs() >= endMs
    )
      return missing;
    await sleep(clock, pollMs);
  }
}
