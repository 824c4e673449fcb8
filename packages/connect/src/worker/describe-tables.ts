/** The tables of a database source as its records will have them. Stored definitions can be seconds behind a migration. */
import { mapConcurrently } from "@samsa/env";
import { sanitizeName } from "@samsa/registry/types";
import { readConnectorConfiguration } from "../configuration/connector-configuration.ts";
import { publishesDefinitions } from "../configuration/copy-profile.ts";
import { ConnectError, messageWithCauses } from "../connect-error.ts";
import type { ConnectorContext, SettingDefinitions } from "../connector/index.ts";
import type {
  ComparableSource,
  DatabaseLocale,
  DatabaseTable,
  Descendant,
  IndexedColumn,
  OtherIndex,
  OtherRelation,
  TablesContext,
} from "../connector/rows/comparable.ts";
import type { TableDefinition } from "../connector/rows/table-definition.ts";
import { defineColumns } from "../connectors/debezium/published-definitions.ts";
import type { ConfiguredConnector } from "../storage/configurations.ts";
import { createConnectorContext } from "../tasks/task-context.ts";
import { writesFormerNames } from "../tasks/types-header.ts";
import { formatConfigurationErrors } from "./check-configuration.ts";
import type { WorkerContext } from "./connector-setup.ts";

type DescribedTable = Pick<TableDefinition, "table" | "topic" | "columns" | "key"> & {
  readonly id: number | undefined;
  readonly unread: string | undefined;
  readonly needed_statements?: readonly string[];
  readonly not_null: readonly string[];
  readonly unique: readonly (readonly string[])[];
  readonly indexes: readonly (readonly IndexedColumn[])[];
  readonly other_indexes?: readonly OtherIndex[];
  readonly inherited_by?: readonly Descendant[];
  readonly row_security?: true;
  readonly collations?: Readonly<Record<string, string>>;
  readonly key_statement?: string;
};

export type DescribedTables =
  | { readonly unsupported: string }
  | {
      readonly key_format: string;
      readonly value_format: string;
      /** Whether the source also creates the topic of an empty table. */
      readonly creates_topics: boolean;
      readonly locale: DatabaseLocale | undefined;
      readonly tables: readonly DescribedTable[];
      readonly other_relations?: readonly OtherRelation[];
    };

/** The tables depend on what the source has stored about its exclusions. */
export async function withOffsets(
  context: ConnectorContext<SettingDefinitions>,
  { storage }: WorkerContext,
): Promise<TablesContext<SettingDefinitions>> {
  await storage.notesLoaded;
  return { ...context, offsetOf: (partition) => storage.offsets.get(context.name, partition) };
}

/** `topics` is empty for all tables. Rejects with ConnectError. */
export async function describeTables(
  setup: WorkerContext,
  { name, config }: ConfiguredConnector,
  topics: readonly string[],
): Promise<DescribedTables> {
  const configuration = await readConnectorConfiguration(config, setup);
  const { connector, plugin, errors, framework, converters, hide } = configuration;
  if (!("openTables" in connector) || plugin.name === "mongodb")
    return { unsupported: "it is no source for PostgreSQL, MySQL or MariaDB" };
  if (errors.length > 0) throw new ConnectError(400, formatConfigurationErrors(errors));
  if (framework.transforms.length > 0) return { unsupported: "its transforms can change topics and columns" };
  const { signal } = new AbortController();
  const context = createConnectorContext({ ...setup, configuration, connectorName: name, signal });
  const nameOf = converters.value.structs?.sanitizesNames ? sanitizeName : String;
  const hasFormerNames = writesFormerNames(configuration);
  let tables: readonly DescribedTable[];
  let locale: DatabaseLocale | undefined;
  let others: readonly OtherRelation[] = [];
  try {
    await using database = await (connector as ComparableSource).openTables(await withOffsets(context, setup));
    const wanted = database.tables.filter(({ topic }) => topics.length === 0 || topics.includes(topic));
    tables = await mapConcurrently(wanted, database.concurrency ?? 1, (table) =>
      describeTable(table, nameOf, hasFormerNames),
    );
    if (topics.length === 0) others = (await database.listOtherRelations?.()) ?? [];
    locale = await database.readLocale?.();
  } catch (error) {
    throw new ConnectError(500, `The tables of ${name} could not be listed: ${hide(messageWithCauses(error))}`);
  }
  return {
    key_format: configuration.keyFormat,
    value_format: configuration.valueFormat,
    creates_topics: publishesDefinitions(configuration.written),
    locale,
    tables,
    ...(others.length > 0 && { other_relations: others }),
  };
}

async function describeTable(
  table: DatabaseTable,
  nameOf: (name: string) => string,
  hasFormerNames: boolean,
): Promise<DescribedTable> {
  const { fields, columnTypes, keySchema } = await table.open();
  const key = keySchema?.fields ?? [];
  const excludedKey = key.filter(({ field }) => fields.every((each) => each.field !== field));
  const columns = [...defineColumns(excludedKey, undefined), ...defineColumns(fields, columnTypes)];
  const otherIndexes = (await table.listOtherIndexes?.()) ?? [];
  const { descendants = [], neededStatements = [] } = table;
  const collations = Object.entries((await table.listCollations?.()) ?? {})
    .filter(([name]) => columns.some((each) => each.name === name))
    .map(([name, own]) => [nameOf(name), own]);
  return {
    table: table.name,
    topic: table.topic,
    id: table.id,
    unread: table.unread,
    ...(neededStatements.length > 0 && { needed_statements: neededStatements }),
    columns: columns.map(({ formerNames, missingValue, ...column }) => ({
      ...column,
      name: nameOf(column.name),
      ...(hasFormerNames && formerNames && { formerNames }),
      ...(hasFormerNames && missingValue && { missingValue }),
    })),
    not_null: fields.filter(({ optional }) => !optional).map(({ field }) => nameOf(field)),
    key: key.map(({ field }) => nameOf(field)),
    unique: ((await table.listUniqueKeys?.()) ?? []).map((names) => names.map((name) => nameOf(name))),
    indexes: ((await table.listIndexes?.()) ?? []).map((own) =>
      own.map((each) => ({ ...each, name: nameOf(each.name) })),
    ),
    ...(otherIndexes.length > 0 && { other_indexes: otherIndexes }),
    ...(collations.length > 0 && { collations: Object.fromEntries(collations) }),
    ...(descendants.length > 0 && { inherited_by: descendants }),
    ...(table.hasRowSecurity && { row_security: true }),
    ...(key.length === 0 && table.keyStatement && { key_statement: table.keyStatement }),
  };
}
