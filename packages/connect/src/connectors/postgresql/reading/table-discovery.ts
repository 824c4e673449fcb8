/**
 * Compares the catalogue and the publication with the tables that are known, and finds those that need a snapshot.
 *
 * Invariant: a table is only stored as known if its topic has all its rows, or if it is listed as unfinished. A table
 * whose rows or changes cannot be read is named in the connector's status.
 */

import type { TableFault } from "@samsa/client/internals";
import { createProblem, type Problem, problemIfAny } from "@samsa/health/problems";
import {
  ConfigurationRefused,
  type SnapshotRequest,
  type SourceBatch,
  type SourceContext,
} from "../../../connector/index.ts";
import type { InternalSourceContext } from "../../../connector/internal-source-context.ts";
import { tablesBeforeResetKind } from "../../../connector/rows/table-lists.ts";
import type { ProblemReporter } from "../../../problems/problem-reporter.ts";
import { earlierRecordsProblem, findTruncateProblem, tableTopicsHaveRecords } from "../../debezium/earlier-rows.ts";
import { sanitizeTopicName } from "../../debezium/envelope-schema.ts";
import type { ColumnExclusions } from "../../debezium/exclusions/column-exclusions.ts";
import { RenamedTables } from "../../debezium/exclusions/renamed-tables.ts";
import { WithdrawnColumns } from "../../debezium/exclusions/withdrawn-columns.ts";
import { listTablesBeforeReset, SnapshottedTables } from "../../debezium/known-tables.ts";
import { findFormerNames, type RenamedColumns, type SurveyedRenames } from "../../debezium/renamed-columns.ts";
import { ReplacedRows } from "../../debezium/replaced-rows.ts";
import { droppedSnapshotRequestProblem, planTruncateRecord } from "../../debezium/requested-snapshots.ts";
import { ignoredKeyColumnCheck, parseMessageKeyColumns, sharedTopicProblems } from "../../debezium/table-names.ts";
import { readTableIdentities } from "../catalog/catalog-versions.ts";
import {
  type CatalogColumn,
  type CatalogRelation,
  findRelationsWithoutWal,
  formatTableName,
  isTableEmpty,
  listColumns,
  listTables,
  type PostgresTableInfo,
  type TableName,
  type TablePartition,
} from "../catalog/table-catalog.ts";
import { findTablesAlteredSinceSlot, readTypeVersions } from "../catalog/type-catalog.ts";
import { withColumnGrants } from "../column-grants.ts";
import { QueryCache } from "../connections/query-cache.ts";
import type { PostgresSession } from "../connections/session.ts";
import { atOneMoment } from "../connections/source-session.ts";
import type { PgoutputRelation } from "../pgoutput.ts";
import { hasLostIndex, unpublishLostIdentities } from "../replication/lost-identities.ts";
import type { Publication, PublicationEntry } from "../replication/publication.ts";
import { resnapshotHint } from "../replication/start-position.ts";
import { capturedTableFilter, type postgresSettingDefinitions, topicPrefixOf } from "../settings.ts";
import {
  absentStandbyProblem,
  alteredPublicationProblem,
  droppedPrimaryKeyProblem,
  droppedTablePartitionProblem,
  droppedTableProblem,
  generatedIdentityProblems,
  interruptedSnapshotWarning,
  listedPartitionWarnings,
  lockedTableProblem,
  lostIdentityProblems,
  missingKeyColumnWarnings,
  missingReadPrivilegeProblem,
  newPartitionFileProblem,
  type PublicationContext,
  partitionWarnings,
  partlyPublishedKeyWarnings,
  redefinedPrimaryKeyProblem,
  relationWithoutWalWarning,
  replicaIdentityProblem,
  temporaryColumnProblem,
  temporaryKeyProblem,
  temporaryNameProblem,
  unpublishableTableProblem,
  unpublishedOperationWarnings,
} from "../table-problems.ts";
import { EnumLabels } from "./enum-labels.ts";
import { findMisnamedColumns } from "./misnamed-columns.ts";
import { findMissingValues, type MissingValues } from "./missing-values.ts";
import { partitionMarksOf, type RewrittenFiles, type SurveyedFiles } from "./rewritten-files.ts";
import type { TableIdentities } from "./survey-schedule.ts";
import type { SurveyedDefinitions } from "./surveyed-definitions.ts";
import {
  type AlterTableChecks,
  type CurrentTableDefinition,
  describeTableAlteration,
  fingerprintAfterReset,
  isKeyRedefined,
  isRepublished,
  isTypeAltered,
  type MissingValue,
  mayHaveRows,
  removedTableFingerprint,
  type SnapshotCause,
  type TableFingerprint,
  tableFingerprintOf,
} from "./table-fingerprints.ts";
import type { TablesInSnapshot } from "./tables-in-snapshot.ts";
import { valueColumnTest } from "./value-columns.ts";

/** So many tables are remembered that are no longer read. */
const formerTablesMax = 1000;

export interface DiscoveredTable extends PostgresTableInfo {
  readonly published: PublicationEntry | undefined;
  /** The connector has to add it to the publication. */
  readonly isToPublish: boolean;
}

/** For the changes of a table or partition that is gone when they are read. */
interface RememberedTable extends TableName {
  readonly id: number;
  readonly key: readonly string[];
  readonly publishedColumns: readonly string[] | undefined;
}

interface SurveyedRelation {
  readonly relation: CatalogRelation;
  readonly root: PostgresTableInfo;
}

/** A relation as the stream has announced it, and its table as the catalog has it now. */
interface AnnouncedColumns {
  readonly table: TableName & { readonly id: number };
  readonly relation: PgoutputRelation;
  readonly catalog: readonly CatalogColumn[];
  /** The relation's columns in the catalog, which a partition can order differently. */
  readonly own: readonly CatalogColumn[];
}

interface SurveyOptions {
  /** There was no position before. */
  readonly isFirst: boolean;
  /** The result of `readDatabaseIdentity`. */
  readonly database: string | undefined;
}

export interface TableDiscoveryOptions {
  readonly database: PostgresSession;
  readonly publication: Publication;
  readonly loading: TablesInSnapshot;
  readonly definitions: SurveyedDefinitions;
  readonly exclusions: ColumnExclusions;
  readonly renames: RenamedColumns;
  readonly missingValues: MissingValues;
  readonly files: RewrittenFiles;
  readonly problems: ProblemReporter;
  readonly user: string;
  /** The table whose changes wait for a lock. */
  lockedTable(): TableName | undefined;
}

const noTablesProblem = createProblem(
  "source-waiting",
  "",
  "No table matches the include and exclude lists yet. The entries of table.include.list are SCHEMA.TABLE.",
);

export class TableDiscovery {
  /** The tables whose topics were empty when their current snapshots were requested. */
  readonly firstCopies = new Set<string>();
  readonly replacedRows: ReplacedRows;
  readonly #context: SourceContext<typeof postgresSettingDefinitions> & InternalSourceContext;
  readonly #options: TableDiscoveryOptions;
  readonly #isRead: (table: TableName) => boolean;
  readonly #withdrawn: WithdrawnColumns;
  readonly #renamed: RenamedTables;
  #renameProblems: readonly Problem[] = [];
  readonly #customKeyOf: (table: string) => readonly string[] | undefined;
  readonly #ignoredKeyColumnWarnings: ReturnType<typeof ignoredKeyColumnCheck>;
  readonly #known: SnapshottedTables<TableFingerprint>;
  readonly #catalog = new QueryCache();
  readonly #remembered = new Map<number, RememberedTable>();
  /** All tables and partitions at the last survey, by their ids. A table is its own root. */
  #relations = new Map<number, SurveyedRelation>();
  #readable: readonly DiscoveredTable[] = [];
  /** The ids of tables whose changes under an earlier name may still be in the stream. Their snapshot has these. */
  readonly #newlyNamed = new Set<number>();
  #hasRun = false;
  /** The last announcement was of a partitioned table that is read, so that of its partition follows. */
  #followsRoot = false;
  /** The ids of the tables whose TRUNCATE was sent since the last survey. It explains their new files. */
  readonly #truncated = new Set<number>();
  /** The ids of the tables whose new files a survey has reported. Their TRUNCATE may still be in the stream. */
  readonly #withNewFiles = new Set<number>();
  /** A partition that is stored as empty has had a change since the last survey. */
  #hasFilledPartition = false;
  /** The tables in which a lock has kept the last survey from ruling out a TRUNCATE. */
  unverified: readonly string[] = [];
  readonly labels = new EnumLabels();
  /** The slots of the standbys that the stream waits for. The next survey reports them. */
  absentStandbys: readonly string[] = [];
  identities: TableIdentities = { relationIds: [], tableIds: [], version: "" };
  /** By table: why some of its rows or changes are not read, as of the last survey. */
  faults: ReadonlyMap<string, TableFault> = new Map();

  constructor(context: SourceContext<typeof postgresSettingDefinitions>, options: TableDiscoveryOptions) {
    this.#context = context;
    this.#options = options;
    const isListed = capturedTableFilter(context.config);
    this.#renamed = new RenamedTables(context.config, topicPrefixOf(context.config, context.name), context.offsetOf);
    this.#isRead = (table) => isListed(table) && !this.#renamed.isExcluded(table);
    this.#withdrawn = new WithdrawnColumns(context, topicPrefixOf(context.config, context.name));
    this.#customKeyOf = parseMessageKeyColumns(context.config["message.key.columns"]);
    this.#ignoredKeyColumnWarnings = ignoredKeyColumnCheck(context.config["message.key.columns"]);
    this.#known = new SnapshottedTables(context, topicPrefixOf(context.config, context.name));
    this.replacedRows = new ReplacedRows(context, topicPrefixOf(context.config, context.name));
    for (const [name, mark] of this.#known.tables ?? []) {
      const dot = name.indexOf(".");
      this.#remember({ schema: name.slice(0, dot), table: name.slice(dot + 1) }, mark, undefined);
    }
  }

  /** The tables whose rows can be read, as of the last survey. */
  get readable(): readonly DiscoveredTable[] {
    return this.#readable;
  }

  /** The tables that earlier surveys have read, and the last one has not. */
  get formerNames(): string[] {
    return [...(this.#known.tables ?? [])].flatMap(([name, { id }]) => (id === removedTableFingerprint.id ? name : []));
  }

  /** For the stream, in which an excluded table can have a name that no survey has seen. */
  isRead(table: TableName & { readonly id?: number }): boolean {
    const { id = 0 } = table;
    const current = this.#remembered.has(id) ? undefined : this.surveyed(id)?.root;
    return this.#isRead(table) && !(current?.id === id && this.#renamed.isExcluded(current));
  }

  remembered(relationId: number): RememberedTable | undefined {
    return this.#remembered.get(relationId);
  }

  surveyed(relationId: number): SurveyedRelation | undefined {
    return this.#relations.get(relationId);
  }

  /** A restart would forget a TRUNCATE and then report the new files, or take a partition with rows for an empty one. */
  get isSurveyDue(): boolean {
    if (this.#truncated.size > 0 || this.#hasFilledPartition) return true;
    return this.labels.hasUnknown || this.#options.definitions.isSurveyDue;
  }

  /** Whether the table's next snapshot must replace its rows. That of a table without a key has a truncate record. */
  needsRepair(table: TableName): boolean {
    const name = formatTableName(table);
    const { key = [], customKey = [] } = this.#known.tables?.get(name) ?? {};
    return key.length + customKey.length > 0 && this.replacedRows.needsRepair(name);
  }

  noteAnnouncement(relationId: number): void {
    const table = this.#remembered.get(relationId);
    const mark = table && this.#known.tables?.get(formatTableName(table));
    this.#options.files.noteAnnouncement(relationId);
    if (mark?.emptyPartitions?.includes(relationId)) this.#hasFilledPartition = true;
  }

  noteTruncate(tableId: number): void {
    const table = this.#remembered.get(tableId);
    if (this.surveyed(tableId)?.root.isPartitioned) this.#truncated.add(tableId);
    if (!this.#withNewFiles.delete(tableId) || table === undefined) return;
    for (const code of ["rows-not-deleted", "partition-rewritten"] as const)
      this.#options.problems.end(code, formatTableName(table));
  }

  /** A table can lose its name and get it back between two surveys. `isNew` has caused the second one. */
  reportTemporaryName(relation: PgoutputRelation): void {
    const { loading, problems } = this.#options;
    const current = this.#remembered.get(relation.id) ?? relation;
    const name = formatTableName(current);
    if (name === formatTableName(relation) || this.#known.tables?.get(name)?.id !== relation.id) return;
    if (!this.#newlyNamed.has(relation.id) || !loading.isIncomplete(current))
      problems.raise(temporaryNameProblem(current, relation));
  }

  /** A column can lose its name and get it back, too. Otherwise its table has got a snapshot, or a report. */
  reportTemporaryColumn(announced: AnnouncedColumns): void {
    const { table, relation, catalog } = announced;
    const namesOf = (column: CatalogColumn): readonly string[] => this.#namesInRecords(table, column);
    const other = this.#unknownColumnsOf(relation).find(
      (name) => !catalog.some((each) => namesOf(each).includes(name)),
    );
    const isWritten = ({ name, isPrimaryKey, isInIdentityIndex }: CatalogColumn): boolean =>
      isPrimaryKey ||
      isInIdentityIndex ||
      this.#customKeyOf(formatTableName(table)) !== undefined ||
      this.#options.exclusions.isIncluded(formatTableName(table), name);
    const unsent = catalog
      .filter((column) => !column.isGenerated && isWritten(column))
      .filter((column) => !relation.columns.some(({ name }) => namesOf(column).includes(name)));
    if (other !== undefined && unsent.length > 0) this.#reportMisnamed(announced, other, unsent);
  }

  /** A former name is no loss while a snapshot is still to write the row again. */
  #namesInRecords(table: TableName, { name }: CatalogColumn): readonly string[] {
    const { loading, renames } = this.#options;
    return loading.awaitsRows(table) ? renames.allNamesOf(formatTableName(table), name) : [name];
  }

  /** Two columns can swap their names and swap them back. */
  reportSwappedColumns(announced: AnnouncedColumns): void {
    const { table, relation, catalog, own } = announced;
    const marks = this.#known.tables?.get(formatTableName(table))?.columns ?? [];
    const isKept = ({ name, position }: CatalogColumn) =>
      marks.some(([at, known]) => at === position && known === name);
    const kept = new Set(catalog.filter(isKept).map(({ name }) => name));
    const sent = relation.columns.map(({ name }) => name).filter((name) => kept.has(name));
    const moved = own.filter(({ name }) => sent.includes(name)).filter(({ name }, index) => name !== sent[index]);
    if (moved[0] !== undefined) this.#reportMisnamed(announced, moved[0].name, moved);
  }

  /** Changes have had the column `sentName`, and not the values of `columns`. */
  #reportMisnamed(announced: AnnouncedColumns, sentName: string, columns: readonly CatalogColumn[]): void {
    const { loading, problems } = this.#options;
    const { table } = announced;
    const outdated = this.#repairsRows ? this.#findOutdatedNames(announced, columns) : undefined;
    // A snapshot that is under way may have promised that these columns are exact.
    if (this.#repairsRows && loading.isIncomplete(table)) loading.outdate(table, outdated);
    if (loading.isIncomplete(table) && (!this.#repairsRows || loading.awaitsRows(table))) return;
    if (outdated !== undefined) {
      const cause = `it was changed while a column was named ${sentName}`;
      this.#context.logger.info("A table needs a snapshot", { table: formatTableName(table), cause });
      loading.expect(table, { isStreamed: true, hasRows: true }, outdated);
      return;
    }
    problems.raise(temporaryColumnProblem(table, sentName));
    const customKey = this.#customKeyOf(formatTableName(table));
    const isKey = ({ name, isPrimaryKey, isInIdentityIndex }: CatalogColumn): boolean =>
      customKey?.includes(name) ?? (isPrimaryKey || isInIdentityIndex);
    // The repair has no truncate record, so records with other keys would stay unreported.
    if (this.#repairsRows && columns.some(isKey)) problems.raise(temporaryKeyProblem(table));
  }

  /** Returns all names of the columns that the changes may have wrong, or undefined if whole rows can be wrong. */
  #findOutdatedNames(
    { table, relation, catalog, own }: AnnouncedColumns,
    unsent: readonly CatalogColumn[],
  ): string[] | undefined {
    const name = formatTableName(table);
    const mark = this.#known.tables?.get(name);
    if (mark?.id !== table.id || mark.entry === null || mark.key.length === 0 || this.#customKeyOf(name) !== undefined)
      return undefined;
    const listed = this.#remembered.get(table.id)?.publishedColumns;
    const isPublished = (column: CatalogColumn): boolean => listed?.includes(column.name) ?? true;
    const misnamed = findMisnamedColumns(mark, {
      sent: relation.columns.map((column) => column.name),
      catalog: catalog.filter(isPublished),
      own: own.filter(isPublished),
      namesOf: (column) => this.#namesInRecords(table, column),
    });
    const columns = [...unsent, ...misnamed];
    if (columns.some(({ isPrimaryKey, isInIdentityIndex }) => isPrimaryKey || isInIdentityIndex)) return undefined;
    // The catalog can be ahead of the last survey.
    const surveyed = mark.columns.filter(([at]) => columns.some(({ position }) => position === at));
    return [...columns.map((column) => column.name), ...surveyed.map(([, column]) => column)].flatMap((column) =>
      this.#options.renames.allNamesOf(name, column),
    );
  }

  /** PostgreSQL has not announced the relation under its table's new name, so its changes since then were misplaced. */
  reportLateName(table: TableName, former: TableName): void {
    if (!this.#takesSnapshots && this.#isRead(table)) this.#options.problems.raise(temporaryNameProblem(table, former));
  }

  #unknownColumnsOf({ id, columns }: PgoutputRelation): string[] {
    const root = this.surveyed(id)?.root;
    const mark = root && this.#known.tables?.get(formatTableName(root));
    if (mark === undefined || mark.id !== root?.id) return [];
    const known = new Set(mark.columns.map(([, name]) => name));
    return columns.map(({ name }) => name).filter((name) => !known.has(name));
  }

  isNew(relation: PgoutputRelation): boolean {
    const { relation: surveyed, root } = this.surveyed(relation.id) ?? {};
    const isRelevant =
      this.#followsRoot || this.#isRead(relation) || this.#remembered.get(relation.id)?.id === relation.id;
    this.#followsRoot = root?.id === relation.id && root.isPartitioned && this.#isRead(root);
    if (this.#unknownColumnsOf(relation).length > 0) return true;
    return isRelevant && (surveyed === undefined || formatTableName(surveyed) !== formatTableName(relation));
  }

  /** `position` returns a batch with the current position. */
  async *run(position: () => SourceBatch, { isFirst, database }: SurveyOptions): AsyncGenerator<SourceBatch> {
    const { loading, problems } = this.#options;
    const requests = new Map(this.#context.takeSnapshotRequests?.().map((request) => [request.table, request]));
    const { states, publisher, all } = await this.#read(!isFirst && this.#known.tables === undefined);
    if (!isFirst) this.#reportRemovedRows(states, new Set(all.map(formatTableName)));
    if (!isFirst) this.#reportAlteredPublication(publisher);
    const progress = (): string => JSON.stringify(loading.progress);
    const progressBefore = progress();
    const marks = new Map<string, TableFingerprint>();
    const current = problemIfAny("source-not-read", "", [
      ...unpublishedOperationWarnings(publisher),
      ...(await this.#unreadRelationWarnings(all)),
    ]);
    const locked = this.#options.lockedTable();
    if (locked !== undefined) current.push(lockedTableProblem(locked));
    current.push(...this.absentStandbys.map(absentStandbyProblem), ...this.#renameProblems);
    const readable: DiscoveredTable[] = [];
    const faults = new Map<string, TableFault>();
    const prefix = topicPrefixOf(this.#context.config, this.#context.name);
    const replacesRows = isFirst && this.#takesSnapshots && this.replacedRows.isEnabled;
    const beforeReset = replacesRows ? listTablesBeforeReset(this.#context, prefix) : undefined;
    const storedBeforeReset =
      isFirst && this.#takesSnapshots
        ? (this.#known.tables ??
          new SnapshottedTables<TableFingerprint>(this.#context, prefix, tablesBeforeResetKind).tables)
        : undefined;
    const unverified: string[] = [];
    for (const listed of states) {
      const name = formatTableName(listed.table);
      const published = publisher.publication?.of(listed.table);
      const earlier = isFirst ? undefined : (this.#known.tables ?? adopted(listed)).get(name);
      const files = await this.#surveyFiles(listed.table, published?.hiddenPartitions ?? [], earlier);
      if (files.isLocked) unverified.push(name);
      const state = { ...listed, hasMovedRows: files.hasMovedRows };
      const denied = missingReadPrivilegeProblem(state.table, publisher.user);
      const unpublishable = published
        ? undefined
        : (replicaIdentityProblem(state.table, publisher.publication) ??
          unpublishableTableProblem(state.table, publisher) ??
          denied);
      // The snapshot of a table that is only partly published would ignore the filters of its partitions.
      // That of a table whose only key was a dropped index would write records without keys to its topic.
      const isSnapshotWrong =
        publisher.publication?.restrictsPartitions(state.table) ||
        (hasLostIndex(state.table) && !state.table.hasImmediatePrimaryKey);
      const unreadable = denied ?? (isSnapshotWrong ? unpublishable : undefined);
      const table = { ...state.table, published, isToPublish: published === undefined && unpublishable === undefined };
      // Views keep the former names of columns, although all rows are read again.
      const migrated = earlier ?? fingerprintAfterReset(storedBeforeReset?.get(name), state, database);
      const customKey = (this.#customKeyOf(name) ?? []).filter((each) =>
        state.columns.some((column) => column.name === each),
      );
      const { isWritten } = this.#alterationChecks(table);
      const omitted = state.columns.filter((column) => !isWritten(column)).map(({ position }) => position);
      const mark = {
        ...tableFingerprintOf(state, migrated),
        ...(omitted.length > 0 && { omitted }),
        customKey,
        publication: publisher.publication?.version,
      };
      this.#remember(table, mark, published);
      const hasNewKey = earlier?.id === table.id && earlier.entry !== null && isKeyRedefined(earlier, state, customKey);
      const request = requests.get(name);
      const migrations = await this.#surveyMigrations(table, state, migrated);
      const found = isFirst ? this.#firstCause(table) : await this.#causeOfSnapshot(table, state, earlier, hasNewKey);
      const outdated = unreadable === undefined ? await this.#options.definitions.survey(table, state) : undefined;
      const hasLostRows =
        outdated === "keys" || (this.#followsLostRows && earlier !== undefined && this.#hasRemovedRows(earlier, state));
      // Only a unique key lets a snapshot replace each row by itself.
      const hasUniqueKey = mark.key.length > 0 && customKey.length === 0 && !hasNewKey;
      const mayRunInBackground = request !== undefined && hasUniqueKey && this.replacedRows.keepsReadable(request);
      const cause = mergeCauses([
        found,
        migrations.cause,
        await this.#causeOfWithdrawal(table, state),
        outdated && { reason: "a type or its key has changed", ...(outdated !== "keys" && { columns: outdated }) },
        hasLostRows ? { reason: "rows were removed without changes" } : undefined,
        request && { reason: "it was requested", ...(mayRunInBackground && { columns: [] }) },
      ]);
      const revoked = published !== undefined && this.#hasLostPrivilege(table) ? denied : undefined;
      const unread = [
        unpublishable && `Changes are not read: ${unpublishable}`,
        revoked && cause === undefined && !loading.has(table) ? `Rows are not read: ${revoked}` : undefined,
        ...partitionWarnings(table, published),
      ];
      const [gap] = [...unpublishedOperationWarnings(publisher), ...partitionWarnings(table, undefined)];
      if (unpublishable !== undefined) faults.set(name, unreadFault(unpublishable));
      else if (revoked !== undefined) faults.set(name, unreadFault(revoked));
      else if (gap !== undefined) faults.set(name, { kind: "differs", reason: gap });
      current.push(
        ...problemIfAny("source-not-read", name, unread),
        ...problemIfAny("key-incomplete", name, this.#keyWarnings(table, state.columns, publisher)),
      );
      if (earlier?.id !== table.id) this.#newlyNamed.add(table.id);
      else if (!loading.has(table)) this.#newlyNamed.delete(table.id);
      if (unreadable !== undefined && (cause !== undefined || loading.has(table))) {
        if (unreadable !== unpublishable)
          current.push(createProblem("source-not-read", name, `Rows are not read: ${unreadable}`));
        faults.set(name, unreadFault(unpublishable ?? unreadable));
        continue;
      }
      const canTruncate = hasNewKey && cause !== undefined && (await this.#canTruncate(table, mark));
      if (hasNewKey && !canTruncate) problems.raise(redefinedPrimaryKeyProblem(table));
      if (hasNewKey && mark.key.length + customKey.length === 0) problems.raise(droppedPrimaryKeyProblem(table));
      const isInterrupted = earlier?.isRekeyed && loading.has(table) && (!this.#hasRun || cause !== undefined);
      if (isInterrupted && mark.key.length + customKey.length === 0)
        this.#context.logger.warn(interruptedSnapshotWarning(name));
      const isInBackground =
        mayRunInBackground && cause?.columns?.length === 0 && earlier !== undefined && !loading.isIncomplete(table);
      const isTruncateRequested =
        request !== undefined && !isInBackground && (await this.#canTruncate(table, mark, request));
      const isRekeyed =
        canTruncate || hasLostRows || isTruncateRequested || (earlier?.isRekeyed === true && loading.has(table));
      const hasRows = published === undefined && (mayHaveRows(earlier) || (cause !== undefined && !table.isToPublish));
      const { formerNames, missingValues } = migrations;
      marks.set(name, {
        ...mark,
        ...partitionMarksOf(mark, earlier, files),
        ...(isRekeyed && { isRekeyed }),
        ...(hasRows && { hasRows }),
        ...(formerNames.length > 0 && { formerNames }),
        ...(missingValues.length > 0 && { missingValues }),
        ...(formerNames.length + missingValues.length > 0 && database !== undefined && { database }),
      });
      readable.push(table);
      if (
        (beforeReset?.has(name) || (isInBackground && request.truncate)) &&
        !isRekeyed &&
        mark.key.length + customKey.length > 0
      )
        await this.replacedRows.begin(name, this.#topicOf(table));
      if (cause !== undefined) {
        if (!isFirst && !loading.isIncomplete(table))
          this.#context.logger.info("A table needs a snapshot", { table: name, cause: cause.reason });
        const history = { isStreamed: !isFirst && published !== undefined, hasRows: mayHaveRows(earlier) };
        // A view can read a column under a former name.
        const columns = cause.columns?.flatMap((column) => this.#options.renames.allNamesOf(name, column));
        loading.expect(table, history, hasUniqueKey && history.isStreamed ? columns : undefined);
      }
      // A column can be renamed while it is outdated.
      if (formerNames.length > 0 && loading.has(table))
        loading.outdate(
          table,
          loading.outdatedColumns[name]?.flatMap((column) => this.#options.renames.allNamesOf(name, column)),
        );
      if (isRekeyed) loading.requireTruncate(table);
    }
    // The changes of a table without a key are held until its rows are written, so it is read first.
    const hasKey = (table: TableName): number => Math.sign(marks.get(formatTableName(table))?.key.length ?? 0);
    this.#readable = readable.toSorted((a, b) => hasKey(a) - hasKey(b));
    this.faults = faults;
    this.#hasRun = true;
    this.unverified = unverified;
    this.#truncated.clear();
    this.#hasFilledPartition = false;
    problems.setCurrent(marks.size + current.length === 0 ? [noTablesProblem] : current);
    for (const name of requests.keys()) if (!marks.has(name)) problems.raise(droppedSnapshotRequestProblem(name));
    for (const problem of sharedTopicProblems(prefix, marks.keys())) problems.raise(problem);
    if (isFirst) await this.#reportEarlierRecords(marks);
    yield* this.replacedRows.store();
    if (isFirst || progress() !== progressBefore) yield position();
    // A table can return after the reset of a database, when its topic still has the earlier rows.
    const earlierNames = isFirst ? [...(beforeReset ?? [])] : this.#namesWithRows();
    yield* this.#known.store(new Map([...marks, ...formerTablesOf(earlierNames, marks)]));
    await this.#withdrawn.advance((table) => loading.unfinished.includes(table));
    yield* this.#withdrawn.store();
    yield* this.#options.exclusions.store(marks);
    yield* this.#renamed.store();
    yield* this.#options.definitions.store(marks);
    // The tables are stored as unfinished.
    for (const { completion } of requests.values()) yield completion;
    const gone = loading.unfinished.filter((name) => !marks.has(name));
    for (const name of gone) loading.forget(name);
    if (gone.length > 0) yield position();
  }

  /**
   * PostgreSQL keeps sending the changes of a table after a REVOKE. A source without snapshots has never needed SELECT,
   * and a new column that has no grant yet is in no copy.
   */
  #hasLostPrivilege(table: DiscoveredTable): boolean {
    if (table.isReadable || !this.#takesSnapshots) return false;
    const isCopied = (column: string): boolean => this.#options.definitions.hadColumn(formatTableName(table), column);
    return !table.hasSchemaUsage || (table.deniedColumns ?? []).some(({ name, isKey }) => isKey || isCopied(name));
  }

  /** Finds the migrations that the header of the records can tell to SQL. */
  async #surveyMigrations(
    table: DiscoveredTable,
    state: CurrentTableDefinition,
    earlier: TableFingerprint | undefined,
  ): Promise<SurveyedRenames & { readonly missingValues: readonly MissingValue[] }> {
    const { database, definitions, exclusions, renames, missingValues: current } = this.#options;
    const name = formatTableName(table);
    const isValue = valueColumnTest(table, { isIncluded: exclusions.isIncluded, keyColumnsOf: this.#customKeyOf });
    const renamed = { name, id: table.id, columns: state.columns, isValue };
    const known = this.#context.writesFormerNames ? earlier : undefined;
    const filled = { ...renamed, table, formerNames: findFormerNames(known, renamed) };
    const missingValues = await findMissingValues(database, known, {
      ...filled,
      isTypeAltered: (typeId) => known !== undefined && isTypeAltered(known, state, typeId),
      isNameWritten: (column) => current.wasMapped(name, column) || definitions.hadColumn(name, column),
    });
    current.set(state, missingValues);
    const { formerNames, cause } = renames.survey(renamed, earlier);
    const hasNewDefault = missingValues.some(([position]) => earlier?.columns.every(([at]) => at !== position));
    const ofDefault = hasNewDefault ? { reason: "a column with a default was added", columns: [] } : undefined;
    return { formerNames, missingValues, cause: cause ?? ofDefault };
  }

  #keyWarnings(
    table: DiscoveredTable,
    columns: readonly CatalogColumn[],
    { publication }: PublicationContext,
  ): string[] {
    const { published } = table;
    const name = formatTableName(table);
    return [
      ...(published ? lostIdentityProblems(table, publication) : []),
      // A column list can have generated columns.
      ...(published && !published.columns ? generatedIdentityProblems(table, publication) : []),
      ...partlyPublishedKeyWarnings(table, columns, published?.columns),
      ...missingKeyColumnWarnings(table, columns, this.#customKeyOf(name)),
      ...this.#ignoredKeyColumnWarnings(name, columns),
    ];
  }

  /** A snapshot does not show deletions. That of a table without a key begins with a truncate record, as a requested one can. */
  async #reportEarlierRecords(marks: ReadonlyMap<string, TableFingerprint>): Promise<void> {
    for (const table of this.#readable) {
      const { key = [], customKey = [], isRekeyed } = marks.get(formatTableName(table)) ?? {};
      if (isRekeyed || (this.#takesSnapshots && key.length + customKey.length === 0)) continue;
      if (this.replacedRows.has(formatTableName(table))) continue;
      if (!(await tableTopicsHaveRecords(this.#context, this.#topicOf(table)))) continue;
      this.#options.problems.raise(earlierRecordsProblem(formatTableName(table), this.#takesSnapshots));
    }
  }

  #topicOf(table: TableName): string {
    const { config, name } = this.#context;
    return sanitizeTopicName(`${topicPrefixOf(config, name)}.${formatTableName(table)}`);
  }

  /** `request`: undefined if the table's key was redefined. */
  async #canTruncate(
    table: TableName,
    { key, customKey = [] }: TableFingerprint,
    request?: SnapshotRequest,
  ): Promise<boolean> {
    if (key.length + customKey.length === 0) return true;
    const topic = this.#topicOf(table);
    if (request === undefined) return (await findTruncateProblem(this.#context, topic)) === undefined;
    const { truncates, isFirstCopy, warning } = await planTruncateRecord(this.#context, request, topic);
    if (isFirstCopy) this.firstCopies.add(request.table);
    else this.firstCopies.delete(request.table);
    if (warning !== undefined) this.#options.problems.raise(createProblem("rows-not-deleted", request.table, warning));
    return truncates;
  }

  /** PostgreSQL sends no changes for the rows of a table or partition that is dropped or detached. */
  #reportRemovedRows(states: readonly CurrentTableDefinition[], existing: ReadonlySet<string>): void {
    const { problems } = this.#options;
    const current = new Map(states.map(({ table }) => [formatTableName(table), table]));
    for (const [name, mark] of this.#known.tables ?? []) {
      if (mark.entry === null || mark.id === removedTableFingerprint.id) continue;
      if (!existing.has(name)) problems.raise(droppedTableProblem(name));
      const table = current.get(name);
      if (!this.#followsLostRows && table?.id === mark.id && this.#options.files.hasLostPartition(mark, table))
        problems.raise(droppedTablePartitionProblem(table));
    }
  }

  /** The table was replaced or not published for some time, or a partition with rows was dropped or detached. */
  #hasRemovedRows(earlier: TableFingerprint, state: CurrentTableDefinition): boolean {
    if (!mayHaveRows(earlier)) return false;
    if (earlier.id !== state.table.id || isRepublished(earlier, state)) return true;
    return this.#options.files.hasLostPartition(earlier, state.table);
  }

  /** A view that only matches a wildcard is not meant. */
  async #unreadRelationWarnings(all: readonly PostgresTableInfo[]): Promise<string[]> {
    const { config } = this.#context;
    const names = config["table.include.list"].map((pattern) => pattern.replaceAll("\\", ""));
    const catalog = this.#catalog.over(this.#options.database);
    const withoutWal = names.length === 0 ? [] : await findRelationsWithoutWal(catalog, names);
    return [...withoutWal.map(relationWithoutWalWarning), ...listedPartitionWarnings(all, config)];
  }

  /** Its options can change and change back between two surveys. */
  #reportAlteredPublication({ settings, publication }: PublicationContext): void {
    const marks = [...(this.#known.tables?.values() ?? [])];
    if (marks.some((mark) => mark.publication !== undefined && publication?.isAlteredSince(mark.publication)))
      this.#options.problems.raise(alteredPublicationProblem(settings["publication.name"]));
  }

  /** PostgreSQL sends no TRUNCATE of a partition that is published through its table. */
  async #surveyFiles(
    table: PostgresTableInfo,
    hidden: readonly TablePartition[],
    earlier: TableFingerprint | undefined,
  ): Promise<SurveyedFiles> {
    const isComparable = earlier?.id === table.id && earlier.entry !== null && !this.#truncated.has(table.id);
    const files = await this.#options.files.survey(table, hidden, isComparable ? earlier : undefined);
    for (const partition of files.unexplained) {
      this.#withNewFiles.add(table.id);
      this.#options.problems.raise(newPartitionFileProblem(table, partition));
    }
    return files;
  }

  /** `all` also has the tables that are not read. `isAdopting`: see `adopted`. */
  async #read(isAdopting: boolean): Promise<{
    readonly states: readonly CurrentTableDefinition[];
    readonly publisher: PublicationContext;
    readonly all: readonly PostgresTableInfo[];
  }> {
    const { database, user } = this.#options;
    const settings = this.#context.config;
    await this.#catalog.revalidate((query) => database.query(query));
    // A rewrite is only recognized if the new file and the altered column are in the same survey.
    const { all, catalog, typeVersions } = await database.transaction(atOneMoment, async (transaction) => {
      const moment = this.#catalog.over(transaction);
      const all = await listTables(moment);
      this.#renameProblems = this.#renamed.note(all);
      const ids = all.filter(this.#isRead).map(({ id }) => id);
      const relationIds = [
        ...ids,
        ...all.filter(this.#isRead).flatMap(({ partitions }) => partitions.map(({ id }) => id)),
      ];
      this.identities = { relationIds, tableIds: ids, version: await readTableIdentities(moment, relationIds) };
      const catalog = await listColumns(moment, ids);
      const typeIds = catalog.map(({ typeId }) => typeId);
      return { all, catalog, typeVersions: await readTypeVersions(moment, typeIds) };
    });
    const publication = await this.#options.publication.state(this.#catalog.over(database));
    if (publication === undefined) {
      throw new ConfigurationRefused(
        `the publication ${settings["publication.name"]} was dropped, and changes were lost. ${resnapshotHint}`,
      );
    }
    this.#relations = new Map(
      all.flatMap((root) => [root, ...root.partitions].map((relation) => [relation.id, { relation, root }] as const)),
    );
    const tables = all.filter(this.#isRead);
    const publisher = { settings, user, publication };
    if (await unpublishLostIdentities(tables, publisher, this.#options.publication, this.#context.name))
      return this.#read(isAdopting);
    const columns = Map.groupBy(catalog, ({ tableId }) => tableId);
    for (const table of tables)
      this.#options.exclusions.note(formatTableName(table), columns.get(table.id) ?? [], table.id);
    const relabelledTypes = this.labels.noteSurvey(typeVersions);
    const altered = isAdopting
      ? await findTablesAlteredSinceSlot(database, [...columns.keys()], settings["slot.name"])
      : undefined;
    const granted = withColumnGrants(tables, publisher, this.#options.exclusions.isIncluded);
    const states = granted.map((table): CurrentTableDefinition => {
      const { id: entry = null, partitionEntries } = publication.of(table) ?? {};
      return {
        table,
        columns: columns.get(table.id) ?? [],
        typeVersions,
        relabelledTypes,
        isAlteredUnseen: altered?.has(table.id) === true,
        entry,
        partitionEntries,
      };
    });
    return { states, publisher, all };
  }

  #namesWithRows(): string[] {
    return [...(this.#known.tables ?? [])].flatMap(([name, mark]) => (mayHaveRows(mark) ? name : []));
  }

  get #takesSnapshots(): boolean {
    return this.#context.config["snapshot.mode"].startsWith("initial");
  }

  /** Whether a table is truncated and read again when it has lost rows without change events. */
  get #followsLostRows(): boolean {
    return this.#takesSnapshots && this.#context.config.profile === "copy" && !this.#context.keepsHistory;
  }

  /** Whether a table is read again when it has the problem `rows-outdated`. */
  get #repairsRows(): boolean {
    return this.#context.offerRepairs !== undefined;
  }

  /** The rows are written again without the columns that are now excluded. */
  async #causeOfWithdrawal(table: DiscoveredTable, state: CurrentTableDefinition): Promise<SnapshotCause | undefined> {
    const name = formatTableName(table);
    const { withdrawn } = this.#options.exclusions.takeChanges(name);
    const { isWritten } = this.#alterationChecks(table);
    const columns = state.columns.flatMap((each) =>
      withdrawn.includes(each.name) && !isWritten(each) ? each.name : [],
    );
    const readsAgain = this.#takesSnapshots && this.#context.config["snapshot.on.alter"];
    const hasRecords = await this.#withdrawn.begin(name, this.#topicOf(table), columns, readsAgain);
    return hasRecords && readsAgain ? { reason: `the column ${columns[0]} is now excluded`, columns } : undefined;
  }

  #firstCause({ isToPublish }: DiscoveredTable): SnapshotCause | undefined {
    return this.#takesSnapshots || isToPublish ? { reason: "the connector is new" } : undefined;
  }

  async #causeOfSnapshot(
    table: DiscoveredTable,
    state: CurrentTableDefinition,
    earlier: TableFingerprint | undefined,
    hasNewKey: boolean,
  ): Promise<SnapshotCause | undefined> {
    const { problems } = this.#options;
    const name = formatTableName(table);
    const isReplaced =
      earlier !== undefined && mayHaveRows(earlier) && (earlier.id !== table.id || isRepublished(earlier, state));
    // A truncate record precedes the snapshot of a table without a key.
    const hasKey = tableFingerprintOf(state, undefined).key.length > 0 || this.#customKeyOf(name) !== undefined;
    if (isReplaced && !this.#followsLostRows && (hasKey || !this.#takesSnapshots)) {
      problems.raise(
        createProblem(
          "rows-not-deleted",
          name,
          `${name} was replaced, or was not read or published for some time. Sinks keep the rows that were deleted then, so delete those there.`,
        ),
      );
    }
    if (table.isToPublish) return { reason: "it is not published yet" };
    if (table.published === undefined) return undefined;
    if (earlier?.id !== table.id) return this.#takesSnapshots ? { reason: "it is new" } : undefined;
    if (isRepublished(earlier, state))
      return this.#takesSnapshots ? { reason: "its entry in the publication is new" } : undefined;
    const readsAgain = this.#takesSnapshots && this.#context.config["snapshot.on.alter"];
    if (hasNewKey) return readsAgain ? { reason: "its key has changed" } : undefined;
    const alteration = await describeTableAlteration(earlier, state, this.#alterationChecks(table));
    if (alteration === undefined || readsAgain) return alteration;
    problems.raise(
      createProblem(
        "rows-outdated",
        name,
        `The records of ${name} may be outdated, because ${alteration.reason}. With snapshot.on.alter=true and snapshot.mode=initial, such tables are read again.`,
      ),
    );
    return undefined;
  }

  #alterationChecks(table: DiscoveredTable): AlterTableChecks {
    const customKey = this.#customKeyOf(formatTableName(table));
    return {
      isWritten: ({ name, isPrimaryKey, isInIdentityIndex }) =>
        (customKey?.includes(name) ?? (isPrimaryKey || isInIdentityIndex)) ||
        (this.#options.exclusions.isIncluded(formatTableName(table), name) &&
          (table.published?.columns?.includes(name) ?? true)),
      hasFormerNames: ({ name }) => this.#options.renames.allNamesOf(formatTableName(table), name).length > 1,
      hasMissingValue: ({ name }) => this.#options.missingValues.has(formatTableName(table), name),
      isEmpty: ({ id }) => isTableEmpty(this.#options.database, id),
    };
  }

  #remember({ schema, table }: TableName, mark: TableFingerprint, published: PublicationEntry | undefined): void {
    const key = mark.columns.filter(([position]) => mark.key.includes(position)).map(([, name]) => name);
    const remembered = { schema, table, id: mark.id, key, publishedColumns: published?.columns };
    for (const id of [mark.id, ...mark.partitions.map(([each]) => each)]) this.#remembered.set(id, remembered);
  }
}

const unreadFault = (cause: string): TableFault => ({
  kind: "unread",
  reason: `The cause is that ${cause}. samsa connect repair prints the statements for all tables.`,
});

/** The result has the first reason. */
function mergeCauses(given: readonly (SnapshotCause | undefined)[]): SnapshotCause | undefined {
  const causes = given.filter((cause) => cause !== undefined);
  const hasColumns = causes.every(({ columns }) => columns !== undefined);
  const columns = causes.flatMap((cause) => cause.columns ?? []);
  return causes[0] && { reason: causes[0].reason, ...(hasColumns && { columns }) };
}

/** The most recent ones first. Their deletions are lost, which the status reports if they are read again. */
function formerTablesOf(
  names: readonly string[],
  marks: ReadonlyMap<string, TableFingerprint>,
): (readonly [string, TableFingerprint])[] {
  return names
    .filter((name) => !marks.has(name))
    .slice(0, formerTablesMax)
    .map((name) => [name, removedTableFingerprint]);
}

/** Debezium and earlier versions stored no tables. Those that are published count as known. */
function adopted(state: CurrentTableDefinition): ReadonlyMap<string, TableFingerprint> {
  return new Map([[formatTableName(state.table), tableFingerprintOf(state, undefined)]]);
}
