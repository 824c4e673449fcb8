/** Builds the parts that turn rows and changes into records from the connector's settings. */
import type { SourceContext } from "../../../connector/index.ts";
import { keyColumns, tableNameMatcher } from "../../debezium/table-names.ts";
import { SourceStatus } from "../../source-status.ts";
import { warnOnce } from "../../warn-once.ts";
import type { Address } from "../connections/address.ts";
import type { Position } from "../position.ts";
import { ChangeRecords } from "../records/change-records.ts";
import type { MappingSettings } from "../records/table-shape.ts";
import { rowFilter } from "../replication/publication.ts";
import type { Replication } from "../replication/start-position.ts";
import { isTableCaptured, type PostgresSettings, type settingDefinitions, topicPrefix } from "../settings.ts";
import { waitUntilTransactionsVisible } from "../snapshot-visibility.ts";
import type { ValueModes } from "../values/codec.ts";
import { ChangeReader } from "./change-reader.ts";
import { TablesInSnapshot } from "./loading-tables.ts";
import { PendingChanges } from "./pending-changes.ts";
import { reselect } from "./reselect.ts";
import { TableMappings } from "./shapes.ts";
import { TableDiscovery } from "./table-discovery.ts";

/** An ALTER TABLE that waits for the snapshot blocks queries of its table, and the snapshot waits for those queries. */
const lockTimeoutInSnapshotMs = 10_000;

export interface ReaderComponents {
  readonly loading: TablesInSnapshot;
  readonly survey: TableDiscovery;
  readonly status: SourceStatus;
  readonly shapes: TableMappings;
  readonly records: ChangeRecords;
  readonly changes: ChangeReader;
}

interface PartsOptions {
  readonly position: Position;
  /** There was no position before. */
  readonly isFirst: boolean;
  readonly address: Address;
  readonly version: string;
}

export function createReaderComponents(
  context: SourceContext<typeof settingDefinitions>,
  { database, publication, user }: Replication,
  { position, isFirst, address, version }: PartsOptions,
): ReaderComponents {
  const { config, name, clock, logger, sleep } = context;
  const prefix = topicPrefix(config, name);
  const warn = warnOnce(logger);
  const loading = new TablesInSnapshot(position.unfinished);
  const status = new SourceStatus(context, { owner: { server: prefix }, warn, isFirst });
  const addDifference = (text: string): void => status.addDifference(text);
  const survey = new TableDiscovery(context, { database, publication, loading, status, user });
  const shapes = new TableMappings({
    database,
    settings: shapeSettings(config, prefix),
    survey,
    isRead: isTableCaptured(config),
    addDifference,
  });
  const records = new ChangeRecords(
    {
      version,
      prefix,
      database: address.database,
      hasTombstones: config["tombstones.on.delete"],
      placeholder: config["unavailable.value.placeholder"],
      addDifference,
    },
    () => clock.nowMs(),
  );
  const skipped = new Set(config["skipped.operations"].map((operation) => operation.toLowerCase()));
  const pending = new PendingChanges({
    records,
    loading,
    skipped,
    batchSize: config["max.batch.size"],
    async reselect(rows, transactionIds) {
      await waitUntilTransactionsVisible(database, transactionIds, sleep);
      const lockTimeoutMs = loading.has(rows.shape) ? lockTimeoutInSnapshotMs : 0;
      // Unlike the row of a change, the row that has a key now may be one that the publication hides.
      const table = rows.isByKey ? survey.readable.find(({ id }) => id === rows.shape.tableId) : undefined;
      const filter = table === undefined ? "true" : await rowFilter(database, table, table.published);
      return reselect(database, rows, { user, lockTimeoutMs, filter });
    },
  });
  const changes = new ChangeReader(position, {
    shapes,
    pending,
    addDifference,
    writesTruncates: !skipped.has("t"),
    unfinished: () => loading.unfinished,
    untilVisible: (transactionId) => waitUntilTransactionsVisible(database, [transactionId], sleep),
  });
  return { loading, survey, status, shapes, records, changes };
}

function shapeSettings(config: PostgresSettings, prefix: string): MappingSettings {
  return {
    prefix,
    // The settings allow only the names of modes.
    modes: config as unknown as ValueModes,
    namesTypes: config["column.propagate.source.type"] !== "",
    includesUnknownTypes: config["include.unknown.datatypes"],
    reselectsGenerated: config["reselect.generated.columns"],
    isIncluded: tableNameMatcher(config["column.include.list"], config["column.exclude.list"]),
    keyColumnsOf: keyColumns(config["message.key.columns"]),
  };
}
