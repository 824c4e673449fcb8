/** Reads the tables of a PostgreSQL source for a verification. */

import {
  type DatabaseTable,
  type DatabaseTables,
  type OffsetReader,
  rowFieldsOf,
  type TablesContext,
} from "../../connector/rows/comparable.ts";
import { sleepOrThrow } from "../../tasks/task-context.ts";
import { sanitizeTopicName } from "../debezium/envelope-schema.ts";
import { ColumnExclusions } from "../debezium/exclusions/column-exclusions.ts";
import { RenamedTables } from "../debezium/exclusions/renamed-tables.ts";
import { listUnseenTables, SnapshottedTables } from "../debezium/known-tables.ts";
import { FormerColumnNames, findFormerNames } from "../debezium/renamed-columns.ts";
import { listCollations, readDatabaseLocale } from "./catalog/database-locale.ts";
import { listOtherRelations } from "./catalog/other-relations.ts";
import {
  formatTableName,
  listColumns,
  listIndexes,
  listOtherIndexes,
  listTables,
  listUniqueKeys,
  type TableName,
} from "./catalog/table-catalog.ts";
import { withColumnGrants } from "./column-grants.ts";
import type { PostgresAddress } from "./connections/address.ts";
import { atOneMoment, openSourceSession } from "./connections/source-session.ts";
import { keyStatementOf } from "./key-advice.ts";
import { readOutboxWaitingMs } from "./outbox/outbox-backlog.ts";
import { sourceOffsetToWalPosition } from "./position.ts";
import { findProvider } from "./providers.ts";
import { findMissingValues, MissingValues } from "./reading/missing-values.ts";
import { createPostgresRecordBuilder, tableMappingSettingsOf } from "./reading/reader-components.ts";
import type { DiscoveredTable } from "./reading/table-discovery.ts";
import type { TableFingerprint } from "./reading/table-fingerprints.ts";
import { CatalogTableMappings } from "./reading/table-mappings.ts";
import { TableSnapshot } from "./reading/table-snapshot.ts";
import { valueColumnTest } from "./reading/value-columns.ts";
import { findPostgresRepairs, statementsNeededBy } from "./repairs.ts";
import { Publication } from "./replication/publication.ts";
import { readCommittedWalEnd } from "./replication/wal-end.ts";
import { capturedTableFilter, type postgresSettingDefinitions, topicPrefixOf } from "./settings.ts";
import { missingReadPrivilegeProblem } from "./table-problems.ts";

const rowsMax = 1000;
/** Their queries share the round trips of one session. */
const pipelinedTablesMax = 50;

export async function openPostgresTables(
  context: TablesContext<typeof postgresSettingDefinitions>,
  address: PostgresAddress,
  version: string,
): Promise<DatabaseTables> {
  const { config, name, offsetOf } = context;
  const prefix = topicPrefixOf(config, name);
  await using stack = new AsyncDisposableStack();
  const database = stack.use(await openSourceSession(address, name, context.clock));
  // The task reports the problems of these tables.
  const raise = (): void => {};
  const exclusions = new ColumnExclusions({ config, prefix, offsetOf });
  const formerNames = new FormerColumnNames();
  const missingValues = new MissingValues(formerNames);
  const known = new SnapshottedTables<TableFingerprint>(context, prefix).tables;
  const settings = tableMappingSettingsOf(config, prefix, database.moneyScale, exclusions, formerNames, missingValues);
  const shapes = new CatalogTableMappings({ database, settings, exclusions, raise });
  const publication = await new Publication(database, config["publication.name"]).state();

  async function* read(table: DiscoveredTable, losses: Set<string>) {
    const records = createPostgresRecordBuilder(context, {
      address,
      version,
      raise: ({ details }) => void losses.add(details.join(" ")),
    });
    await using session = await openSourceSession(address, name, context.clock);
    using transaction = await session.begin(atOneMoment);
    const snapshot = await TableSnapshot.begin(transaction);
    let hasEnded = false;
    for await (const entries of snapshot.read([table], {
      database,
      shapes,
      rowsMax,
      needsTruncate: async () => false,
    })) {
      hasEnded ||= entries.at(-1)?.type === "end";
      yield entries.flatMap((each) =>
        each.type === "rows" ? records.ofSnapshot(each.shape, each.tuples, each.origin) : [],
      );
    }
    if (!hasEnded) throw new Error("The table was altered or dropped meanwhile, or row-level security hides its rows.");
  }

  const all = await listTables(database);
  const [isListed, renamed] = [capturedTableFilter(config), new RenamedTables(config, prefix, offsetOf)];
  renamed.note(all);
  const isRead = (table: TableName): boolean => isListed(table) && !renamed.isExcluded(table);
  const topicOf = (table: TableName): string => sanitizeTopicName(`${prefix}.${formatTableName(table)}`);
  // A renamed column needs no grant either.
  const partlyGranted = all.filter((table) => isRead(table) && table.deniedColumns !== null);
  for (const table of partlyGranted)
    exclusions.note(formatTableName(table), await listColumns(database, [table.id]), table.id);
  const granted = withColumnGrants(all.filter(isRead), { settings: config, publication }, exclusions.isIncluded);
  const provider = await findProvider(database);
  const tables = granted.map((listed): DatabaseTable => {
    const table = { ...listed, published: publication?.of(listed), isToPublish: false };
    return {
      name: formatTableName(table),
      id: table.id,
      topic: topicOf(table),
      hasRowSecurity: table.hasRowSecurity,
      keyStatement: keyStatementOf(table),
      descendants: table.descendants?.map((each) => ({ table: formatTableName(each), topic: topicOf(each) })),
      unread: missingReadPrivilegeProblem(table, address.user),
      neededStatements: statementsNeededBy(listed, { settings: config, user: address.user, publication }, provider),
      listUniqueKeys: () => listUniqueKeys(database, table.id),
      listIndexes: () => listIndexes(database, table.id),
      listOtherIndexes: () => listOtherIndexes(database, table.id),
      listCollations: () => listCollations(database, table.id),
      async open() {
        const [name, catalog] = [formatTableName(table), await listColumns(database, [table.id])];
        exclusions.note(name, catalog, table.id);
        // The task may not have seen the last migration yet.
        const renamed = { name, id: table.id, columns: catalog, isValue: valueColumnTest(table, settings) };
        const filled = { ...renamed, table, formerNames: findFormerNames(known?.get(name), renamed) };
        formerNames.set(renamed, filled.formerNames);
        missingValues.set(filled, await findMissingValues(database, known?.get(name), filled));
        const { keySchema, envelope, columnTypes, columns } = await shapes.ofCatalog(table, catalog);
        const omitted = columns.filter(
          ({ name, codec }) => !codec && settings.isIncluded(formatTableName(table), name),
        );
        const losses = new Set(omitted.map(({ name }) => `The source leaves out the column ${name}.`));
        const source = { schema: table.schema, table: table.table };
        return {
          keySchema,
          fields: rowFieldsOf(envelope),
          columnTypes,
          losses,
          source,
          read: () => read(table, losses),
        };
      },
    };
  });
  const positionIn = (offsetOf: OffsetReader) => sourceOffsetToWalPosition(offsetOf({ server: prefix }));
  const owned = stack.move();
  return {
    tables,
    concurrency: pipelinedTablesMax,
    unfinished: (offsetOf) => positionIn(offsetOf)?.unfinished ?? tables.map((table) => table.name),
    unseen: (offsetOf) => listUnseenTables({ offsetOf }, prefix, tables),
    findRepairs: (offsetOf) => findPostgresRepairs(context, { database, address }, offsetOf({ server: prefix })),
    readOutboxWaitingMs: async (position) =>
      config["outbox.enabled"] && config["snapshot.mode"] !== "initial_only"
        ? readOutboxWaitingMs(database, position)
        : null,
    readLocale: () => readDatabaseLocale(database),
    listOtherRelations: async () =>
      (await listOtherRelations(database))
        .filter(isRead)
        .map((each) => ({ name: formatTableName(each), kind: each.kind })),
    async mark() {
      const sleep = (delayMs: number) => sleepOrThrow(context.clock, delayMs, context.signal);
      const end = await readCommittedWalEnd(database, { isUrgent: false, sleep });
      return (offsetOf) => (positionIn(offsetOf)?.lsn ?? 0n) >= end;
    },
    [Symbol.asyncDispose]: () => owned.disposeAsync(),
  };
}
