/** What the snapshot and the binlog's reader share in one run of the connector: settings, position and the next batch. */
import type { SourceBatch, SourceContext } from "../../../connector/index.ts";
import { changedKeyMessage } from "../../debezium/earlier-rows.ts";
import { KnownTables } from "../../debezium/known-tables.ts";
import { keyColumns, tableNameMatcher } from "../../debezium/table-names.ts";
import { SourceStatus } from "../../source-status.ts";
import { warnOnce } from "../../warn-once.ts";
import type { TableName } from "../binlog/statements.ts";
import { type ColumnRoles, fullName } from "../catalog.ts";
import type { Database } from "../database.ts";
import { offsetOf, type Position } from "../position.ts";
import { ChangeRecords } from "../records/change-records.ts";
import type { MysqlValueModes } from "../records/column-codec.ts";
import type { MappingSettings, TableMapping } from "../records/table-shape.ts";
import { isTableCaptured, type settingDefinitions } from "../settings.ts";

export type MysqlSourceContext = SourceContext<typeof settingDefinitions>;
export type SourceBatches<Result = void> = AsyncGenerator<SourceBatch, Result, undefined>;

export const topicPrefixOf = ({ config, name }: MysqlSourceContext): string => config["topic.prefix"] ?? name;

export class SourceRun {
  readonly context: MysqlSourceContext;
  readonly database: Database;
  readonly isRead: (name: TableName) => boolean;
  readonly shapeSettings: MappingSettings;
  readonly records: ChangeRecords;
  /** Behind the collected records. */
  position: Position;
  /** The tables that have a snapshot, need none, or are listed as unfinished. */
  readonly tables: Map<string, ColumnRoles>;
  /** Whether a run has stored them. */
  readonly hasStoredTables: boolean;
  readonly status: SourceStatus;
  /** Logs each text once. */
  readonly warn: (text: string) => void;
  readonly #known: KnownTables<ColumnRoles>;
  /** The key columns of each table's last records. */
  readonly #keys: Map<string, readonly string[]>;
  readonly #knownKeys: KnownTables<readonly string[]>;

  /** `version`: the connector's, for the records. */
  constructor(context: MysqlSourceContext, database: Database, version: string, position: Position) {
    const { config, clock } = context;
    const prefix = topicPrefixOf(context);
    this.context = context;
    this.database = database;
    this.position = position;
    this.warn = warnOnce(context.logger);
    const owner = { server: prefix };
    this.status = new SourceStatus(context, { owner, warn: this.warn, isFirst: context.offsetOf(owner) === undefined });
    this.isRead = isTableCaptured(config);
    this.shapeSettings = {
      flavor: database.flavor,
      prefix,
      // The settings allow only the names of modes.
      modes: config as unknown as MysqlValueModes,
      namesTypes: config["column.propagate.source.type"] !== "",
      isIncluded: tableNameMatcher(config["column.include.list"], config["column.exclude.list"]),
      keyColumnsOf: keyColumns(config["message.key.columns"]),
      warn: (message) => this.status.addDifference(message),
    };
    const skipped = new Set(config["skipped.operations"].map((operation) => operation.toLowerCase()));
    const { "tombstones.on.delete": hasTombstones, "max.batch.size": batchRecordsMax } = config;
    const addDifference = (text: string): void => this.status.addDifference(text);
    const settings = {
      version,
      flavor: database.flavor,
      prefix,
      hasTombstones,
      skipped,
      batchRecordsMax,
      addDifference,
    };
    this.records = new ChangeRecords(settings, () => clock.nowMs());
    this.#known = new KnownTables(context, prefix);
    this.tables = new Map(this.#known.tables);
    this.hasStoredTables = this.#known.tables !== undefined;
    this.#knownKeys = new KnownTables(context, prefix, "keys");
    this.#keys = new Map(this.#knownKeys.tables);
  }

  /** Statements do not show each change of a key: a unique index can become one, and `message.key.columns` can change. */
  noteKey(shape: TableMapping): void {
    const name = fullName(shape);
    const key = shape.keySchema?.fields?.map(({ field }) => field) ?? [];
    if ((this.#keys.get(name) ?? key).join() !== key.join()) this.status.addDifference(changedKeyMessage(name));
    this.#keys.set(name, key);
  }

  batch(): SourceBatch {
    const offset = offsetOf(this.position, this.context.clock.nowMs());
    return { records: this.records.take(), partition: { server: this.shapeSettings.prefix }, offset };
  }

  /** Returns batches if `tables` or their keys have changed. */
  storeTables(): SourceBatch[] {
    const keys = new Map([...this.#keys].filter(([name]) => this.tables.has(name)));
    return [...this.#known.store(new Map(this.tables)), ...this.#knownKeys.store(keys)];
  }

  finish(table: string): void {
    const without = (tables: readonly string[]): string[] => tables.filter((each) => each !== table);
    const { unfinished, begun } = this.position;
    this.position = { ...this.position, unfinished: without(unfinished), begun: without(begun) };
  }
}
