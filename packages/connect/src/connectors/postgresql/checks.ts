/** Looks for what would make the connector fail or lose changes, and names the statement that cures it. */
import { formatCommaList, quoteIdentifier } from "@samsa/env";
import type { SettingError } from "../../connector/index.ts";
import { excludableColumnsOf, unmatchedExclusionErrors } from "../debezium/exclusions/unmatched-exclusions.ts";
import { parseMessageKeyColumns } from "../debezium/table-names.ts";
import { unmatchedInclusionErrors } from "../debezium/unmatched-inclusions.ts";
import { listOtherRelations } from "./catalog/other-relations.ts";
import {
  formatTableName,
  listColumns,
  listTables,
  type PostgresTableInfo,
  quoteTableName,
} from "./catalog/table-catalog.ts";
import { withColumnGrants } from "./column-grants.ts";
import type { PostgresSession } from "./connections/session.ts";
import { rowLayoutOfCatalog } from "./records/row-layout.ts";
import { Publication } from "./replication/publication.ts";
import { ReplicationSlot } from "./replication/slot.ts";
import {
  hostSetting,
  oldestVersion,
  readServerState,
  type ServerState,
  serverErrorsOf,
  userSetting,
} from "./server-checks.ts";
import { capturedTableFilter, type PostgresSettings } from "./settings.ts";
import {
  missingReadPrivilegeProblem,
  type PublicationContext,
  replicaIdentityProblem,
  unpublishableTableProblem,
} from "./table-problems.ts";

/** More errors of one kind are counted, not listed. */
const listedMax = 10;

/** `findProxyProblem` opens a replication connection. */
export async function validatePostgresSettings(
  database: PostgresSession,
  settings: PostgresSettings,
  findProxyProblem: (remedy: string) => Promise<string | undefined>,
): Promise<SettingError[]> {
  const server = await readServerState(database);
  // The catalogue of older servers lacks columns that are read below.
  if (server.version < oldestVersion) return serverErrorsOf(server, true);
  const isRead = capturedTableFilter(settings);
  const all = await listTables(database);
  const publication = new Publication(database, settings["publication.name"]);
  const published = await publication.state();
  const publisher = { settings, user: server.user, publication: published };
  const matched = withColumnGrants(all.filter(isRead), publisher);
  const providerSchemas = providerSchemasOf(matched, server, publisher);
  const tables = matched.filter(({ schema }) => !providerSchemas.includes(schema));
  // A temporary publication cannot be prepared by hand. The status names the tables that it lacks.
  const hasForeignTable = !settings["slot.temporary"] && tables.some(({ isOwned }) => !isOwned);
  const needsOwnPublication =
    published === undefined && (settings["publication.autocreate.mode"] === "disabled" || hasForeignTable);
  const slot = await new ReplicationSlot(database, settings["slot.name"]).state();
  const proxyProblem = server.hasFreeSender ? await findProxyProblem(server.provider.connectDirectly) : undefined;
  return [
    ...(proxyProblem === undefined ? [] : [{ setting: hostSetting, message: proxyProblem }]),
    ...serverErrorsOf(server, slot !== undefined),
    ...(slot === undefined || (slot.database === server.database && slot.plugin === "pgoutput")
      ? []
      : [
          {
            setting: "slot.name",
            message: `the slot ${settings["slot.name"]} already exists for the plugin ${slot.plugin} in the database ${slot.database}; choose another name`,
          },
        ]),
    ...(providerSchemas.length === 0
      ? []
      : [
          {
            setting: "schema.exclude.list",
            message: `${server.provider.name} owns the tables of ${providerSchemas.join(", ")}: set schema.exclude.list=${[...settings["schema.exclude.list"], ...providerSchemas].join()}`,
          },
        ]),
    ...(needsOwnPublication ? [ownPublicationError(tables, publisher)] : []),
    ...(published !== undefined || server.mayCreate || needsOwnPublication
      ? []
      : [
          {
            setting: userSetting,
            message: `${server.user} may not create a publication: GRANT CREATE ON DATABASE ${quoteIdentifier(server.database)} TO ${quoteIdentifier(server.user)}`,
          },
        ]),
    ...tableErrorsOf(tables, publisher, needsOwnPublication),
    ...(await listErrorsOf(database, all, settings)),
  ];
}

async function listErrorsOf(
  database: PostgresSession,
  tables: readonly PostgresTableInfo[],
  settings: PostgresSettings,
): Promise<SettingError[]> {
  const names = new Map(tables.map((table) => [table.id, formatTableName(table)]));
  const catalog = settings["column.exclude.list"].length === 0 ? [] : await listColumns(database, [...names.keys()]);
  const customKeyOf = parseMessageKeyColumns(settings["message.key.columns"]);
  const columns = [...Map.groupBy(catalog, ({ tableId }) => names.get(tableId) ?? "")].flatMap(([table, own]) => {
    const key = customKeyOf(table) ?? rowLayoutOfCatalog(own).key;
    return own.map(({ name }) => ({ name: `${table}.${name}`, isKey: key.includes(name) }));
  });
  const schemas = await database.query<{ name: string }>("SELECT nspname AS name FROM pg_namespace");
  // Views are not read anyway, but an entry for one ends the warning of an import.
  const others = (await listOtherRelations(database)).map(formatTableName);
  const ofSchemas = { form: "SCHEMA", names: schemas.map(({ name }) => name) };
  const partitions = tables.flatMap((table) => table.partitions).map(formatTableName);
  return [
    // In development, the first migration may create the schema.
    ...(settings["slot.temporary"] ? [] : unmatchedInclusionErrors(settings, "schema.include.list", ofSchemas)),
    // The status explains why a partition or a view is not read.
    ...unmatchedInclusionErrors(settings, "table.include.list", {
      form: "SCHEMA.TABLE",
      names: [...names.values(), ...partitions, ...others],
    }),
    ...unmatchedExclusionErrors(settings, "schema.exclude.list", ofSchemas),
    ...unmatchedExclusionErrors(settings, "table.exclude.list", {
      form: "SCHEMA.TABLE",
      names: [...names.values(), ...others],
    }),
    ...unmatchedExclusionErrors(settings, "column.exclude.list", excludableColumnsOf("SCHEMA.TABLE.COLUMN", columns)),
  ];
}

/** Without a list, the user has chosen no table, so the fault is in what the role may do. */
const tablesSettingOf = (settings: PostgresSettings): string =>
  settings["table.include.list"].length > 0 ? "table.include.list" : settings.url === undefined ? userSetting : "url";

/** Without an include list, the tables of a provider match too, which no user may alter. */
function providerSchemasOf(
  tables: readonly PostgresTableInfo[],
  { provider }: ServerState,
  publisher: PublicationContext,
): string[] {
  const { settings } = publisher;
  if (settings["schema.include.list"].length + settings["table.include.list"].length > 0) return [];
  const refused = tables.filter(
    (table) => provider.ownSchemas?.includes(table.schema) && tableErrorsOf([table], publisher).length > 0,
  );
  return [...new Set(refused.map(({ schema }) => schema))].sort();
}

/** Only a role that owns both the publication and a table can add it, so the owner of the tables must create it. */
function ownPublicationError(
  tables: readonly PostgresTableInfo[],
  { settings, user }: PublicationContext,
): SettingError {
  const name = settings["publication.name"];
  // The updates of a published table fail without a replica identity.
  const listed = tables.filter((table) => replicaIdentityProblem(table, undefined) === undefined).map(quoteTableName);
  const list = listed.length === 0 ? "" : ` FOR TABLE ${listed.join(", ")}`;
  const foreign = tables.filter(({ isOwned }) => !isOwned).map(formatTableName);
  const cause =
    foreign.length === 0
      ? ":"
      : `, and ${user} does not own ${formatCommaList(foreign, listedMax)}: add those to table.exclude.list, or`;
  return {
    setting: "publication.name",
    message: `the publication ${name} does not exist${cause} as the owner of the tables, with CREATE on the database, CREATE PUBLICATION ${quoteIdentifier(name)}${list} WITH (publish_via_partition_root = true)`,
  };
}

/** `needsOwnPublication`: another error has the statement that publishes the tables. */
function tableErrorsOf(
  tables: readonly PostgresTableInfo[],
  publisher: PublicationContext,
  needsOwnPublication = false,
): SettingError[] {
  const { settings, user, publication } = publisher;
  if (settings["skip.unreadable.tables"]) return [];
  const tablesSetting = tablesSettingOf(settings);
  const errors = (problemOf: (table: PostgresTableInfo) => string | undefined): SettingError[] => {
    const found = tables.flatMap((table) => problemOf(table) ?? []);
    const more = found.length > listedMax ? [`${found.length - listedMax} more tables have the same error`] : [];
    return [...found.slice(0, listedMax), ...more].map((message) => ({ setting: tablesSetting, message }));
  };
  const mode = settings["snapshot.mode"];
  // Without a list, the publication may be meant as the list. The status names the other tables.
  const isListed = settings["table.include.list"].length > 0 && mode !== "initial_only";
  const needsPublishing = (table: PostgresTableInfo): boolean =>
    !needsOwnPublication && publication?.of(table) === undefined && (isListed || !table.isOwned);
  return [
    // The status says that a connector waits for its first table.
    ...(tables.length === 0 && mode === "initial_only"
      ? [{ setting: tablesSetting, message: "no table matches" }]
      : []),
    ...errors((table) =>
      table.isReadable && !mode.startsWith("initial") ? undefined : missingReadPrivilegeProblem(table, user),
    ),
    ...errors((table) => (needsPublishing(table) ? unpublishableTableProblem(table, publisher) : undefined)),
    ...errors((table) =>
      publication?.of(table) === undefined ? replicaIdentityProblem(table, publication) : undefined,
    ),
  ];
}
