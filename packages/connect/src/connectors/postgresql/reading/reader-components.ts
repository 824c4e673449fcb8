/** Builds the parts that turn rows and changes into records from the connector's settings. */

import type { ConnectorContext, SourceContext } from "../../../connector/index.ts";
import type { InternalSourceContext } from "../../../connector/internal-source-context.ts";
import { type ProblemReporter, problemReporterOf } from "../../../problems/problem-reporter.ts";
import { ColumnExclusions } from "../../debezium/exclusions/column-exclusions.ts";
import { PublishedDefinitions } from "../../debezium/published-definitions.ts";
import { type FormerColumnNames, RenamedColumns } from "../../debezium/renamed-columns.ts";
import { parseMessageKeyColumns } from "../../debezium/table-names.ts";
import type { TableName } from "../catalog/table-catalog.ts";
import type { PostgresAddress } from "../connections/address.ts";
import { isLockTimeout } from "../connections/statements.ts";
import type { PostgresSourcePosition } from "../position.ts";
import { PostgresRecordBuilder } from "../records/change-records.ts";
import type { TableMappingSettings } from "../records/table-mapping.ts";
import { readPublicationRowFilter } from "../replication/publication.ts";
import type { ReplicationContext } from "../replication/start-position.ts";
import { type PostgresSettings, type postgresSettingDefinitions, topicPrefixOf } from "../settings.ts";
import { waitUntilTransactionsVisible } from "../snapshot-visibility.ts";
import { invisibleCommitProblem } from "../table-problems.ts";
import type { ValueHandlingModes } from "../values/codec.ts";
import type { BlockingTransactionWatch } from "./blocking-transactions.ts";
import { WalChangeReader } from "./change-reader.ts";
import { MissingValues } from "./missing-values.ts";
import { PendingChangeBuffer } from "./pending-changes.ts";
import { reselectMissingColumns } from "./reselect.ts";
import type { RewrittenFiles } from "./rewritten-files.ts";
import { SurveyedDefinitions } from "./surveyed-definitions.ts";
import { TableDiscovery } from "./table-discovery.ts";
import { CatalogTableMappings, TableMappings } from "./table-mappings.ts";
import { TablesInSnapshot } from "./tables-in-snapshot.ts";

/** An ALTER TABLE that waits for the snapshot blocks queries of its table, and the snapshot waits for those queries. */
const lockTimeoutInSnapshot = { lock_timeout: "10s" };

export interface PostgresReaderComponents {
  readonly loading: TablesInSnapshot;
  readonly survey: TableDiscovery;
  readonly definitions: SurveyedDefinitions;
  readonly problems: ProblemReporter;
  readonly shapes: TableMappings;
  readonly records: PostgresRecordBuilder;
  readonly changes: WalChangeReader;
}

interface PartsOptions {
  readonly position: PostgresSourcePosition;
  readonly address: PostgresAddress;
  readonly version: string;
  readonly blockers: BlockingTransactionWatch;
  readonly files: RewrittenFiles;
}

export function createPostgresReaderComponents(
  context: SourceContext<typeof postgresSettingDefinitions> & InternalSourceContext,
  { database, publication, user }: ReplicationContext,
  { position, address, version, blockers, files }: PartsOptions,
): PostgresReaderComponents {
  const { config, name, sleep, offsetOf } = context;
  const prefix = topicPrefixOf(config, name);
  const loading = new TablesInSnapshot(config.profile === "copy" ? position : { ...position, lastKeys: {} });
  const problems = problemReporterOf(context);
  const { raise } = problems;
  const published = new PublishedDefinitions(
    context,
    config["snapshot.mode"].startsWith("initial") && config["snapshot.on.alter"],
  );
  const renames = new RenamedColumns(context.writesFormerNames === true);
  const missingValues = new MissingValues(renames);
  const isNew = offsetOf({ server: prefix }) === undefined;
  const wasWritten = (table: string, column: string): boolean => isNew || published.hadColumn(table, column);
  const exclusions = new ColumnExclusions({ config, prefix, offsetOf, raise, wasWritten });
  const settings = tableMappingSettingsOf(config, prefix, database.moneyScale, exclusions, renames, missingValues);
  const definitions = new SurveyedDefinitions(
    published,
    new CatalogTableMappings({ database, settings, exclusions, raise }),
  );
  const survey = new TableDiscovery(context, {
    exclusions,
    renames,
    missingValues,
    files,
    definitions,
    database,
    publication,
    loading,
    problems,
    user,
    lockedTable: (): TableName | undefined => pending.held?.shape,
  });
  const shapes = new TableMappings({
    database,
    settings,
    onMapped: (shape) => definitions.announce(shape),
    survey,
    exclusions,
    isRead: (table) => survey.isRead(table),
    raise,
  });
  const records = createPostgresRecordBuilder(context, { address, version, raise });
  const skipped = new Set(config["skipped.operations"].map((operation) => operation.toLowerCase()));
  const pending: PendingChangeBuffer = new PendingChangeBuffer({
    records,
    loading,
    skipped,
    writesWholeRows: config.profile === "copy",
    holdsLockedTables: context.publishesDefinitions === true,
    batchSize: config["max.batch.size"],
    async reselect(groups, transactionIds, lockTimeout) {
      if (!(await waitUntilTransactionsVisible(database, transactionIds, sleep)))
        for (const { shape } of groups) raise(invisibleCommitProblem(shape));
      const reselected = database.onOneConnection((queriesWith) =>
        Promise.all(
          groups.map(async (rows) => {
            const queries = queriesWith({
              ...(loading.has(rows.shape) && lockTimeoutInSnapshot),
              ...(lockTimeout !== undefined && { lock_timeout: lockTimeout }),
            });
            // Unlike the row of a change, the row that has a key now may be one that the publication hides.
            const table = rows.isByKey ? survey.readable.find(({ id }) => id === rows.shape.tableId) : undefined;
            try {
              const filter = table ? await readPublicationRowFilter(queries, table, table.published) : "true";
              return await reselectMissingColumns(queries, rows, { user, filter });
            } catch (error) {
              if (lockTimeout === undefined || !isLockTimeout(error)) throw error;
              return "locked" as const;
            }
          }),
        ),
      );
      return blockers.during(reselected);
    },
  });
  const untilVisible = (transactionId: number) => waitUntilTransactionsVisible(database, [transactionId], sleep);
  const changes = new WalChangeReader(position, {
    shapes,
    pending,
    labels: survey.labels,
    isSurveyDue: () => survey.isSurveyDue,
    raise,
    writesTruncates: !skipped.has("t"),
    noteTruncate: (tableId) => survey.noteTruncate(tableId),
    snapshots: () => loading.progress,
    untilVisible,
  });
  return { loading, survey, definitions, problems, shapes, records, changes };
}

export function createPostgresRecordBuilder(
  { config, name, clock, hasTypesHeader }: ConnectorContext<typeof postgresSettingDefinitions> & InternalSourceContext,
  { address, version, raise }: Pick<PartsOptions, "address" | "version"> & Pick<ProblemReporter, "raise">,
): PostgresRecordBuilder {
  return new PostgresRecordBuilder(
    {
      version,
      prefix: topicPrefixOf(config, name),
      database: address.database,
      hasTombstones: config["tombstones.on.delete"],
      placeholder: config["unavailable.value.placeholder"],
      hasTypesHeader: hasTypesHeader === true,
      raise,
    },
    () => clock.nowMs(),
  );
}

export function tableMappingSettingsOf(
  config: PostgresSettings,
  prefix: string,
  moneyScale: number,
  { isIncluded }: ColumnExclusions,
  names: FormerColumnNames,
  missingValues: MissingValues,
): TableMappingSettings {
  return {
    prefix,
    // The settings allow only the names of modes.
    modes: { ...(config as unknown as ValueHandlingModes), moneyScale },
    namesTypes: config["column.propagate.source.type"] !== "",
    includesUnknownTypes: config["include.unknown.datatypes"],
    reselectsGenerated: config["reselect.generated.columns"],
    isIncluded,
    formerNamesOf: (table, column) => names.formerNamesOf(table, column),
    missingValueOf: (table, column) => missingValues.valueForRecords(table, column),
    keyColumnsOf: parseMessageKeyColumns(config["message.key.columns"]),
  };
}
