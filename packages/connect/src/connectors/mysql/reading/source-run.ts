/** What the snapshot and the binlog's reader share in one run of the connector: settings, position and the next batch. */

import { createProblem, type Problem } from "@samsa/health/problems";
import type { ConnectorContext, SourceBatch, SourceContext } from "../../../connector/index.ts";
import type { InternalSourceContext } from "../../../connector/internal-source-context.ts";
import type { BoundaryMarker, SourceTables } from "../../../connector/rows/boundaries.ts";
import { type ProblemReporter, problemReporterOf } from "../../../problems/problem-reporter.ts";
import { tableKeyChangedWarning } from "../../debezium/earlier-rows.ts";
import { sanitizeTopicName } from "../../debezium/envelope-schema.ts";
import { SnapshottedTables } from "../../debezium/known-tables.ts";
import { type Outdated, PublishedDefinitions } from "../../debezium/published-definitions.ts";
import { ReplacedRows } from "../../debezium/replaced-rows.ts";
import { ignoredKeyColumnCheck, parseMessageKeyColumns, sharedTopicProblems } from "../../debezium/table-names.ts";
import type { TableName } from "../binlog/statements.ts";
import { CascadeFinder } from "../cascades/cascade-finder.ts";
import {
  type CatalogTable,
  currentColumnRoles,
  fullTableName,
  isDefinitionHidden,
  readCatalogColumns,
  readCatalogTables,
  type SpecialColumnRoles,
} from "../catalog.ts";
import { type TrackedColumns, trackColumns } from "../columns/tracked-columns.ts";
import type { MysqlDatabase } from "../database.ts";
import { binlogPositionToSourceOffset, type MysqlSourcePosition } from "../position.ts";
import { ReadTables } from "../read-tables.ts";
import { MysqlRecordBuilder, type MysqlRecordSettings } from "../records/change-records.ts";
import type { MysqlValueHandlingModes } from "../records/column-codec.ts";
import {
  buildMysqlTableMapping,
  type MysqlColumn,
  type MysqlTableMapping,
  type TableMappingSettings,
} from "../records/table-mapping.ts";
import { isSnapshotEnabled, type mysqlSettingDefinitions, trustedEngineFilter } from "../settings.ts";
import { BinlogProbe } from "./binlog-probe.ts";
import { ColumnTypeHistory } from "./column-types.ts";
import { FollowedColumns } from "./followed-columns.ts";

export type MysqlConnectorContext = ConnectorContext<typeof mysqlSettingDefinitions>;
export type MysqlSourceContext = SourceContext<typeof mysqlSettingDefinitions>;
export type SourceBatches<Result = void> = AsyncGenerator<SourceBatch, Result, undefined>;

export const topicPrefixOf = ({ config, name }: MysqlConnectorContext): string => config["topic.prefix"] ?? name;

export function createMysqlRecordParts(
  context: MysqlConnectorContext,
  { flavor, version, raise }: Pick<MysqlRecordSettings, "flavor" | "version" | "raise">,
  { exclusions, renames }: TrackedColumns,
): Pick<MysqlSourceRun, "shapeSettings" | "records"> {
  const { config, clock } = context;
  const prefix = topicPrefixOf(context);
  const shapeSettings: TableMappingSettings = {
    flavor,
    prefix,
    // The settings allow only the names of modes.
    modes: config as unknown as MysqlValueHandlingModes,
    hasOptionalValues: config.profile === "copy",
    namesTypes: config["column.propagate.source.type"] !== "",
    isIncluded: exclusions.isIncluded,
    formerNamesOf: renames.formerNamesOf,
    keyColumnsOf: parseMessageKeyColumns(config["message.key.columns"]),
    raise,
  };
  const skipped = new Set(config["skipped.operations"].map((operation) => operation.toLowerCase()));
  const { "tombstones.on.delete": hasTombstones, "max.batch.size": batchRecordsMax } = config;
  const settings = {
    version,
    flavor,
    prefix,
    hasTombstones,
    skipped,
    batchRecordsMax,
    raise,
  };
  return { shapeSettings, records: new MysqlRecordBuilder(settings, () => clock.nowMs()) };
}

const commitPollMs = 100;

export class MysqlSourceRun {
  readonly context: MysqlSourceContext;
  readonly database: MysqlDatabase;
  readonly isRead: (name: TableName) => boolean;
  readonly readTables: ReadTables;
  readonly shapeSettings: TableMappingSettings;
  readonly records: MysqlRecordBuilder;
  /** Behind the collected records. */
  position: MysqlSourcePosition;
  /** The tables that have a snapshot, need none, or are listed as unfinished. */
  readonly tables: Map<string, SpecialColumnRoles>;
  /** Whether a run has stored them. */
  readonly hasStoredTables: boolean;
  readonly cascades: CascadeFinder;
  /** By the names of their tables. Their rows can change without row events. */
  readonly untrustedEngines: Map<string, string> = new Map();
  /** Set if the user may not see which databases the binlog omits. */
  hiddenFiltersProblem: string | undefined;
  /** The databases that the binlog omits. */
  filterProblems: readonly Problem[] = [];
  /** The columns that were dropped from each table, in upper case. */
  readonly droppedColumns: Map<string, readonly string[]>;
  /** The tables that were read until the settings excluded them. */
  readonly excludedTables: Map<string, true>;
  readonly problems: ProblemReporter;
  readonly columnTypes: ColumnTypeHistory;
  readonly definitions: PublishedDefinitions;
  readonly replacedRows: ReplacedRows;
  readonly columns: FollowedColumns;
  /** The tables whose requested snapshots are due or under way. An earlier run may have begun them. */
  requestedTables: readonly string[] = [];
  #boundaries: BoundaryMarker<MysqlSourcePosition> | undefined;
  /** Those of `tables` that the binlog has dropped or renamed. They stay there until their changes are read. */
  readonly #dropped = new Set<string>();
  /** The tables that this run has found, and that were not dropped since. */
  readonly #present = new Set<string>();
  /** Undefined after a change. */
  #boundaryTables: SourceTables | undefined;
  readonly #hasTrustedEngine: (table: CatalogTable) => boolean;
  readonly #known: SnapshottedTables<SpecialColumnRoles>;
  /** The key columns of each table's last records. */
  readonly #keys: Map<string, readonly string[]>;
  readonly #knownKeys: SnapshottedTables<readonly string[]>;
  readonly #knownDropped: SnapshottedTables<readonly string[]>;
  readonly #knownExcluded: SnapshottedTables<true>;
  readonly #ignoredKeyColumnWarnings: ReturnType<typeof ignoredKeyColumnCheck>;

  /** `version`: the connector's, for the records. */
  constructor(context: MysqlSourceContext, database: MysqlDatabase, version: string, position: MysqlSourcePosition) {
    const { config } = context;
    const prefix = topicPrefixOf(context);
    this.context = context;
    this.database = database;
    this.position = position;
    this.problems = problemReporterOf(context);
    this.columnTypes = new ColumnTypeHistory(context, prefix, (table, detail, outdated) => {
      if (outdated === "keys" ? this.followsKeys : this.followsMigrations) this.repair(table, outdated);
      else this.problems.raise(createProblem(outdated === "keys" ? "keys-changed" : "rows-outdated", table, detail));
    });
    this.definitions = new PublishedDefinitions(context, this.followsMigrations);
    this.replacedRows = new ReplacedRows(context, prefix);
    const { raise } = this.problems;
    this.readTables = new ReadTables(config, prefix, context.offsetOf);
    this.isRead = this.readTables.has;
    this.#hasTrustedEngine = trustedEngineFilter(config);
    const { offsetOf } = context;
    const isNew = offsetOf({ server: prefix }) === undefined;
    const wasWritten = (table: string, column: string): boolean => isNew || this.definitions.hadColumn(table, column);
    const writesFormerNames = this.followsMigrations && (context as InternalSourceContext).writesFormerNames === true;
    const tracked = trackColumns(context, { prefix, raise, wasWritten, writesFormerNames });
    this.columns = new FollowedColumns(this, tracked, prefix);
    const parts = createMysqlRecordParts(context, { flavor: database.flavor, version, raise }, tracked);
    this.shapeSettings = parts.shapeSettings;
    this.records = parts.records;
    this.#known = new SnapshottedTables(context, prefix);
    this.tables = new Map(this.#known.tables);
    this.hasStoredTables = this.#known.tables !== undefined;
    this.#knownKeys = new SnapshottedTables(context, prefix, "keys");
    this.#keys = new Map(this.#knownKeys.tables);
    this.#knownDropped = new SnapshottedTables(context, prefix, "dropped columns");
    this.droppedColumns = new Map(this.#knownDropped.tables);
    this.#knownExcluded = new SnapshottedTables(context, prefix, "excluded tables");
    this.excludedTables = new Map(this.#knownExcluded.tables);
    this.#ignoredKeyColumnWarnings = ignoredKeyColumnCheck(config["message.key.columns"]);
    this.cascades = new CascadeFinder(this);
  }

  /** Statements do not show each change of a key: a unique index can become one, and `message.key.columns` can change. */
  noteKey(shape: MysqlTableMapping): void {
    const name = fullTableName(shape);
    const key = shape.keySchema?.fields?.map(({ field }) => field) ?? [];
    if ((this.#keys.get(name) ?? key).join() !== key.join() && !this.followsKeys)
      this.problems.raise(createProblem("keys-changed", name, tableKeyChangedWarning(name)));
    this.#keys.set(name, key);
    for (const text of this.#ignoredKeyColumnWarnings(name, shape.columns))
      this.problems.raise(createProblem("keys-collide", name, text));
  }

  /** Whether a table with another key is emptied and read again. */
  get followsKeys(): boolean {
    return this.definitions.isEnabled && this.followsMigrations;
  }

  /**
   * Compares the table's columns in the catalog with the stored ones, and lists it as unfinished if rows are outdated.
   * Returns whether they are the columns at the reader's position.
   */
  async noteCatalog(table: TableName, listed?: CatalogTable, listedColumns?: readonly MysqlColumn[]): Promise<boolean> {
    const name = fullTableName(table);
    const columns = listedColumns ?? (await readCatalogColumns(this.database, table));
    this.columnTypes.note(name, columns);
    const isCurrent = await this.columns.noteCatalog(name, columns);
    if (!this.definitions.isEnabled || columns.length === 0) return isCurrent;
    const { roles = {} } = listed ?? (await readCatalogTables(this.database, table))[0] ?? {};
    const shape = buildMysqlTableMapping(
      table,
      columns,
      currentColumnRoles(roles, this.tables.get(name)),
      this.shapeSettings,
    );
    this.repair(name, this.definitions.define(name, shape));
    return isCurrent;
  }

  /** For a source that takes no snapshots after migrations. */
  reportUnloggedChange(table: string): void {
    this.problems.raise(
      createProblem(
        "changes-missing",
        table,
        `A DDL statement may have added, changed or removed rows of ${table} without row events. If its key has changed, first delete its topic and its rows in the sinks, which would have them twice.`,
      ),
    );
  }

  repair(table: string, outdated: Outdated | "values"): void {
    if (outdated !== undefined) this.readAgain(table);
    if (outdated === "keys")
      this.position = { ...this.position, rekeyed: [...new Set(this.position.rekeyed).add(table)] };
  }

  async noteHiddenDefinition(table: TableName): Promise<void> {
    if (!(await isDefinitionHidden(this.database, table))) return;
    this.problems.raise(
      createProblem(
        "changes-missing",
        fullTableName(table),
        `The user lacks SELECT on the whole table ${fullTableName(table)}, so its topic can lack rows, changes and columns. Grant it.`,
      ),
    );
  }

  noteEngine(table: CatalogTable): void {
    if (this.#hasTrustedEngine(table)) this.untrustedEngines.delete(fullTableName(table));
    else this.untrustedEngines.set(fullTableName(table), table.engine);
  }

  /** Must be called before the first record. `stack` gets what must be closed at the end of the run. */
  async openBoundaries(stack: AsyncDisposableStack): Promise<void> {
    if (this.context.config["snapshot.mode"] === "initial_only") return;
    (this.context as InternalSourceContext).offerRepairs?.(() =>
      [...this.#present].filter((name) => this.tables.has(name) && !this.position.unfinished.includes(name)),
    );
    const binlog = stack.use(new BinlogProbe(this.database));
    const opening = (this.context as InternalSourceContext).openBoundaries?.<MysqlSourcePosition>({
      topicPrefix: sanitizeTopicName(this.shapeSettings.prefix),
      topicOf: (table) => this.topicOf(table),
      topics: () => this.#topicsOf([...this.tables.keys()]),
      formerTopics: () => this.#topicsOf([...this.excludedTables.keys()]),
      probe: () => binlog.probe(),
    });
    this.#boundaries = stack.use(await opening);
  }

  /** Must be called between transactions. It does nothing while records wait, or a resumed transaction has not come. */
  markBoundary(): void {
    const { rows, events, unfinished, outdatedColumns = {} } = this.position;
    if (this.records.fill > 0 || rows > 0 || events) return;
    this.#boundaryTables ??= {
      topics: this.#topicsOf([...this.tables.keys()].filter((name) => !this.#dropped.has(name))),
      faults: new Map(),
      droppedColumns: this.columns.droppedAtPosition(this.definitions.droppedColumns),
      newKeys: this.definitions.newKeys,
    };
    const outdated = Object.entries(outdatedColumns).filter(([, columns]) => columns.length > 0);
    this.#boundaries?.mark(
      this.position,
      this.#topicsOf([...unfinished.filter((table) => outdatedColumns[table]?.length !== 0), ...this.requestedTables]),
      this.#boundaryTables,
      new Map(outdated.map(([table, columns]) => [this.topicOf(table), columns])),
    );
  }

  noteExistence(table: string, exists: boolean): void {
    if (exists) this.#dropped.delete(table);
    else this.#dropped.add(table);
    if (exists) this.#present.add(table);
    else this.#present.delete(table);
    this.#boundaryTables = undefined;
  }

  #topicsOf(tables: readonly string[]): string[] {
    return tables.map((table) => this.topicOf(table));
  }

  topicOf(table: string): string {
    return sanitizeTopicName(`${this.shapeSettings.prefix}.${table}`);
  }

  batch(): SourceBatch {
    const offset = binlogPositionToSourceOffset(this.position, this.context.clock.nowMs());
    return { records: this.records.take(), partition: { server: this.shapeSettings.prefix }, offset };
  }

  /** Yields the batch, and waits until it is committed. */
  async *commit(): SourceBatches {
    const batch = this.batch();
    let isCommitted = false;
    this.context.onCommitted((offset) => {
      isCommitted ||= offset === batch.offset;
    });
    yield batch;
    while (!isCommitted) await this.context.sleep(commitPollMs);
  }

  /** Returns batches if `tables` or their keys or dropped columns have changed. Reports tables that share a topic. */
  storeTables(): SourceBatch[] {
    this.#boundaryTables = undefined;
    for (const name of this.#dropped) if (!this.tables.has(name)) this.#dropped.delete(name);
    const ofKnown = (columns: ReadonlyMap<string, readonly string[]>) =>
      new Map([...columns].filter(([name]) => this.tables.has(name)));
    const hasDropped = this.droppedColumns.size > 0 || this.#knownDropped.tables !== undefined;
    const hasExcluded = this.excludedTables.size > 0 || this.#knownExcluded.tables !== undefined;
    for (const problem of sharedTopicProblems(this.shapeSettings.prefix, this.tables.keys()))
      this.problems.raise(problem);
    return [
      ...(hasExcluded ? this.#knownExcluded.store(new Map(this.excludedTables)) : []),
      ...this.#known.store(new Map(this.tables)),
      ...this.columnTypes.store(this.tables),
      ...this.readTables.store(),
      ...this.columns.store(),
      ...this.definitions.store(this.tables),
      ...this.#knownKeys.store(ofKnown(this.#keys)),
      ...(hasDropped ? this.#knownDropped.store(ofKnown(this.droppedColumns)) : []),
    ];
  }

  /** Whether a table is read again after a statement has changed its rows without row events. */
  get followsMigrations(): boolean {
    const { config } = this.context;
    return config.profile === "copy" && config["snapshot.on.alter"] && isSnapshotEnabled(config);
  }

  /** The unfinished tables whose whole rows can be missing or outdated. The binlog stops for their snapshot. */
  get unreadTables(): readonly string[] {
    return this.position.unfinished.filter((table) => this.position.outdatedColumns?.[table] === undefined);
  }

  /** With `columns`, the table's topic lacks only the values of these. With none, no reader waits for the snapshot. */
  readAgain(table: string, columns?: readonly string[]): void {
    const isUnread = this.unreadTables.includes(table) || this.requestedTables.includes(table);
    const earlier = this.position.outdatedColumns?.[table] ?? [];
    const { replaced = [] } = this.position;
    this.finish(table);
    const { unfinished, begun, outdatedColumns } = this.position;
    const own = columns === undefined || isUnread ? {} : { [table]: [...new Set([...earlier, ...columns])] };
    this.position = {
      ...this.position,
      unfinished: [...unfinished, table],
      begun: [...begun, table],
      replaced,
      outdatedColumns: { ...outdatedColumns, ...own },
    };
  }

  /**
   * Lists a snapshot for which no reader waits. With `replaces`, it ends with deletions for the rows that it lacks.
   * Returns false if the topic may differ from the table, or if no unique key identifies its rows.
   */
  async *readInBackground(table: string, { replaces }: { readonly replaces: boolean }): SourceBatches<boolean> {
    const hasUniqueKey = Boolean(this.#keys.get(table)?.length) && !this.shapeSettings.keyColumnsOf(table);
    const isWhole = this.tables.has(table) && !this.unreadTables.includes(table) && !this.position.lastKey?.request;
    if (!hasUniqueKey || !isWhole || !this.replacedRows.isExact(table)) return false;
    if (replaces) await this.replacedRows.begin(table, this.topicOf(table));
    yield* this.replacedRows.store();
    this.readAgain(table, []);
    yield this.batch();
    return true;
  }

  /** Reads the table again, and then deletes the rows that it no longer has. */
  replace(table: string): void {
    this.readAgain(table);
    this.position = { ...this.position, replaced: [...(this.position.replaced ?? []), table] };
  }

  /** Whether a transform has sent rows of the table to another topic. */
  isRouted(table: string): boolean {
    const topic = this.topicOf(table);
    return this.context.hasTransforms === true && (this.context.routesOf?.(topic) ?? []).some((each) => each !== topic);
  }

  /** All other tables count as finished. */
  setUnfinished(unfinished: readonly string[]): void {
    const { begun, outdatedColumns = {}, replaced = [] } = this.position;
    const listed = new Set(unfinished);
    this.position = {
      ...this.position,
      unfinished,
      begun: begun.filter((table) => listed.has(table)),
      replaced: replaced.filter((table) => listed.has(table)),
      outdatedColumns: Object.fromEntries(Object.entries(outdatedColumns).filter(([table]) => listed.has(table))),
    };
  }

  finish(table: string): void {
    this.setUnfinished(this.position.unfinished.filter((each) => each !== table));
    if (this.position.lastKey?.table === table) this.position = { ...this.position, lastKey: undefined };
  }
}
