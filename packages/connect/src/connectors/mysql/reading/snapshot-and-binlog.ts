/**
 * One run of the connector: the rows of the tables that have no snapshot yet, and the changes.
 *
 * Invariant: the position never jumps. Before the rows of a later snapshot are written, the binlog is read up to it.
 */

import { formatCommaList } from "@samsa/env";
import { createProblem, problemIfAny } from "@samsa/health/problems";
import { ConfigurationRefused, type SnapshotRequest } from "../../../connector/index.ts";
import { reportSourceAlive } from "../../../connector/internal-source-context.ts";
import { verifyBinlogIdentity } from "../binlog/binlog-identity.ts";
import { BinlogStream } from "../binlog/binlog-stream.ts";
import { CommittedTransactionReader } from "../binlog/committed-transactions.ts";
import type { BinlogStreamOpener } from "../binlog/event-groups.ts";
import {
  type CatalogTable,
  columnRolesWithHistoryRows,
  currentColumnRoles,
  fullTableName,
  parseTableName,
  readCatalogTables,
  readCharacterSets,
  readColumnsOfTables,
  unloggedDatabaseProblems,
} from "../catalog.ts";
import type { MysqlDatabase } from "../database.ts";
import {
  initialBinlogPosition,
  isOffsetWrittenByDebezium,
  type StoredBinlogPosition,
  sourceOffsetToBinlogPosition,
} from "../position.ts";
import { findRetentionWarning } from "../providers.ts";
import { capturedTableFilter, isSnapshotEnabled, productNamesByFlavor } from "../settings.ts";
import { BinlogChangeReader } from "./change-reader.ts";
import { renewColumns } from "./column-snapshot.ts";
import { handleEarlierRecords, reportDifferentDebeziumKeys, reportReturnedTables } from "./earlier-records.ts";
import { writeRequestedSnapshot } from "./requested-snapshot.ts";
import { writeSnapshot } from "./snapshot.ts";
import { beginSnapshot, beginUpToDateSnapshot, type SnapshotBinlogPosition } from "./snapshot-start.ts";
import { type MysqlSourceContext, MysqlSourceRun, type SourceBatches, topicPrefixOf } from "./source-run.ts";

/** A larger transaction is read twice. */
const heldBytesMax = 32 * 1024 * 1024;
const namedTablesMax = 10;
/** After foreign keys have caused a snapshot, their next one waits for a multiple of its duration. Other tables continue. */
const replacementPause = { factor: 4, msMin: 1000, msMax: 3_600_000 };

/** `version`: the connector's, for the records. */
export async function* readSnapshotAndBinlog(
  context: MysqlSourceContext,
  database: MysqlDatabase,
  version: string,
): SourceBatches {
  const offset = context.offsetOf({ server: topicPrefixOf(context) });
  const stored = sourceOffsetToBinlogPosition(offset);
  const isSnapshotOnly = context.config["snapshot.mode"] === "initial_only";
  if (isSnapshotOnly && stored?.isInSnapshot === false) return;
  const isRead = capturedTableFilter(context.config);
  const tables = isSnapshotEnabled(context.config)
    ? async () => (await readCatalogTables(database)).filter(isRead)
    : undefined;
  const start = stored ?? (await beginSnapshot(context, database, tables));
  const reading = new MysqlSourceRun(
    context,
    database,
    version,
    "position" in start ? start.position : initialBinlogPosition(start),
  );
  // The server would refuse the GTIDs.
  if (database.flavor === "mysql" && (await database.variable("gtid_mode")) !== "ON")
    reading.position = { ...reading.position, gtids: "" };
  if (context.config["include.schema.changes"])
    context.logger.warn("include.schema.changes has no effect: DDL statements are not written to a topic.");
  const retentionWarning = stored === undefined ? await findRetentionWarning(database) : undefined;
  if (retentionWarning !== undefined) context.logger.warn(retentionWarning);
  if (stored?.isForeign && isOffsetWrittenByDebezium(offset)) await reportDifferentDebeziumKeys(reading);
  let isFirst = true;
  for await (const batch of readRowsAndChanges(reading, start)) {
    // The first batch precedes the first list of tables.
    const hasTables = reading.tables.size > 0 || (isFirst && !reading.hasStoredTables);
    isFirst = false;
    const unlogged = [...cascadeProblems(reading), ...engineProblems(reading), reading.hiddenFiltersProblem];
    reading.problems.setCurrent([
      ...(hasTables
        ? problemIfAny("changes-not-logged", "", unlogged)
        : [createProblem("source-waiting", "", noTables)]),
      ...reading.readTables.problems,
    ]);
    yield batch;
  }
}

const noTables =
  "No table matches the include and exclude lists yet, or the user has no SELECT on it. The entries of table.include.list are DATABASE.TABLE.";

async function* readRowsAndChanges(
  reading: MysqlSourceRun,
  start: StoredBinlogPosition | SnapshotBinlogPosition,
): SourceBatches {
  const { database, context } = reading;
  const isSnapshotOnly = context.config["snapshot.mode"] === "initial_only";
  const open = await streamOpener(reading);
  // No stream may be open, because the server allows one for each id.
  const checkBinlog = async (): Promise<void> => {
    // Without changes, the user may lack the privilege to read the binlog.
    if (isSnapshotOnly) return;
    const identity = await verifyBinlogIdentity(database, open, reading.position, reading.problems.raise);
    reading.position = { ...reading.position, identity };
  };
  await checkBinlog();
  await using stack = new AsyncDisposableStack();
  stack.use(reading.cascades);
  if (!("position" in start)) {
    reading.tables.clear();
    const tables = await reading.readTables.list(database, "lost");
    await reading.columns.checkVanishedTables(tables);
    await handleEarlierRecords(reading, tables);
    yield* reading.replacedRows.store();
    yield* addTables(reading, tables);
    await reading.openBoundaries(stack);
    yield* writeSnapshot(reading, tables, start);
    await database.endSnapshot();
    if (isSnapshotOnly) return;
    await checkBinlog();
  } else {
    await takeOver(reading, start);
    await reading.openBoundaries(stack);
  }
  const transactions = new CommittedTransactionReader(open, reading.position, heldBytesMax);
  const changes = new BinlogChangeReader(reading, transactions, {
    id: Number(await database.variable("server_id")),
    hasLowerCaseNames: (await database.variable("lower_case_table_names")) === "1",
  });
  try {
    for (;;) {
      if (yield* updateTables(reading, changes, transactions)) await checkBinlog();
      const [migrated] = Object.keys(reading.position.outdatedColumns ?? {});
      if (migrated !== undefined) {
        yield* renewColumns(reading, changes, migrated);
        continue;
      }
      if (isSnapshotOnly) return;
      const requests: SnapshotRequest[] = [];
      for (const request of yield* changes.follow()) {
        const isListed =
          reading.replacedRows.keepsReadable(request) &&
          (yield* reading.readInBackground(request.table, { replaces: request.truncate }));
        if (isListed) yield request.completion;
        else requests.push(request);
      }
      reading.requestedTables = requests.map(({ table }) => table);
      for (const request of requests) {
        yield* writeRequestedSnapshot(reading, changes, request);
        reading.requestedTables = reading.requestedTables.slice(1);
      }
    }
  } catch (error) {
    // The worker drops uncommitted batches when a source fails.
    if (ConfigurationRefused.is(error)) yield* reading.commit();
    throw error;
  } finally {
    transactions.stop();
  }
}

const listTables = ({ readTables, database }: MysqlSourceRun): Promise<readonly CatalogTable[]> =>
  readTables.list(database);

/** Without a list of tables, all current ones count as known, and as begun if the snapshot was interrupted. */
async function takeOver(reading: MysqlSourceRun, { isForeign, isInSnapshot }: StoredBinlogPosition): Promise<void> {
  if (!isForeign && reading.hasStoredTables) return;
  const tables = await listTables(reading);
  // Debezium and earlier versions write the history of system-versioned tables, and the keys must not change.
  const { isTakenOver } = reading.position;
  for (const table of tables)
    reading.tables.set(fullTableName(table), isTakenOver ? columnRolesWithHistoryRows(table.roles) : table.roles);
  const names = tables.map(fullTableName);
  if (isForeign && isInSnapshot) reading.position = { ...reading.position, unfinished: names, begun: names };
}

/** Lists new tables as unfinished, and forgets those that the settings no longer include. */
async function* addTables(reading: MysqlSourceRun, tables: readonly CatalogTable[]): SourceBatches {
  if (reading.context.config["snapshot.mode"] !== "initial_only") await findUnloggedChanges(reading, tables);
  for (const [database, own] of Map.groupBy(tables, (table) => table.database))
    if (!(await reading.database.mayReadDatabase(database)))
      for (const table of own) await reading.noteHiddenDefinition(table);
  await reportReturnedTables(reading, tables);
  const names = tables.map(fullTableName);
  const listed = new Set(reading.position.unfinished);
  const needed = names.filter((name) => listed.has(name) || !reading.tables.has(name));
  const unfinished = isSnapshotEnabled(reading.context.config) ? needed : [];
  reading.setUnfinished(unfinished);
  yield reading.batch();
  const current = new Set(names);
  for (const name of reading.tables.keys()) {
    if (current.has(name) || reading.isRead(parseTableName(name))) continue;
    reading.tables.delete(name);
    reading.excludedTables.set(name, true);
  }
  const uncompared = tables.filter((table) => !reading.columnTypes.isCompared(fullTableName(table)));
  const columnsOf = await readColumnsOfTables(reading.database, uncompared);
  for (const table of tables) {
    reading.noteExistence(fullTableName(table), true);
    const stored = reading.tables.get(fullTableName(table));
    reading.tables.set(fullTableName(table), { ...stored, ...currentColumnRoles(table.roles, stored) });
    const columns = columnsOf.get(fullTableName(table));
    if (columns !== undefined) await reading.noteCatalog(table, table, columns);
  }
  // A table whose types have changed is stored as unfinished before its new types are.
  if (reading.position.unfinished !== unfinished) yield reading.batch();
  yield* reading.storeTables();
}

/**
 * Takes the snapshots that are missing, such as of a table that was added to the list or renamed.
 * Returns whether it has closed the stream for that.
 */
async function* updateTables(
  reading: MysqlSourceRun,
  changes: BinlogChangeReader,
  transactions: CommittedTransactionReader,
): SourceBatches<boolean> {
  changes.haveTablesChanged = false;
  yield* changes.checkRedefinedTables();
  const tables = await listTables(reading);
  yield* addTables(reading, tables);
  const current = new Set(tables.map(fullTableName));
  const gone = [...reading.tables.keys()].filter((name) => !current.has(name));
  const isSnapshotNeeded = reading.unreadTables.length > 0;
  const { unexplainedTables } = reading.columns;
  if (gone.length + unexplainedTables.length === 0 && !isSnapshotNeeded) return false;
  if (isSnapshotNeeded) await reading.cascades.prepareSnapshot();
  const end = await beginUpToDateSnapshot(reading, reading.database, isSnapshotNeeded ? async () => tables : undefined);
  if (!isSnapshotNeeded) await reading.database.endSnapshot();
  const created = yield* changes.catchUp(end);
  yield* reading.columns.settle(unexplainedTables, tables);
  // Until here, their changes needed the roles of their columns.
  for (const name of gone) if (!created.has(name)) reading.tables.delete(name);
  yield* reading.storeTables();
  // A table that was replaced on the way gets its snapshot in the next call.
  if (!isSnapshotNeeded) return false;
  const isStopped = reading.unreadTables.length > 0;
  if (isStopped) transactions.stop();
  const [hasReplacements, startMs] = [Boolean(reading.position.replaced?.length), reading.context.clock.monotonicMs()];
  yield* writeSnapshot(reading, tables, end);
  await reading.database.endSnapshot();
  if (hasReplacements) yield* pauseReplacements(reading, startMs);
  return isStopped;
}

/** The pause is a part of the position, so it also holds for a source that keeps restarting. */
async function* pauseReplacements(reading: MysqlSourceRun, startMs: number): SourceBatches {
  const { clock } = reading.context;
  const { factor, msMin, msMax } = replacementPause;
  const pauseMs = Math.min(Math.max(factor * (clock.monotonicMs() - startMs), msMin), msMax);
  reading.position = { ...reading.position, replacementDueMs: Math.ceil(clock.nowMs() + pauseMs) };
  yield reading.batch();
}

async function streamOpener({ context, database }: MysqlSourceRun): Promise<BinlogStreamOpener> {
  const { config, name, signal, clock } = context;
  const serverId = config["database.server.id"] ?? serverIdOf(name);
  const { address, flavor } = database;
  const options = { address, flavor, serverId, characterSets: await readCharacterSets(database), signal, clock };
  return (from) => new BinlogStream(from, { ...options, onEvent: () => reportSourceAlive(context) });
}

async function findUnloggedChanges(reading: MysqlSourceRun, tables: readonly CatalogTable[]): Promise<void> {
  const { database, cascades, problems } = reading;
  await cascades.refresh();
  reading.untrustedEngines.clear();
  for (const table of tables) reading.noteEngine(table);
  const unlogged = await unloggedDatabaseProblems(database, tables);
  reading.filterProblems = problemIfAny("changes-missing", "", unlogged ?? []);
  for (const problem of reading.filterProblems) problems.raise(problem);
  if (unlogged === undefined)
    reading.hiddenFiltersProblem = `The user may not see whether binlog-do-db or binlog-ignore-db omits changes. Run this, and restart the connector: GRANT REPLICATION CLIENT ON *.* TO ${await database.user()};`;
}

function cascadeProblems({ database, cascades }: MysqlSourceRun): readonly string[] {
  const tables = cascades.isEnabled ? cascades.hiddenParents : cascades.changedTables;
  if (tables.length === 0) return [];
  const remedy = cascades.isEnabled
    ? "The user may not read these parents, so their children can lack such changes. Grant SELECT on them."
    : "The connector finds such changes with profile=copy, if it takes snapshots and skips no deletions or truncations.";
  return [
    `${productNamesByFlavor[database.flavor]} does not log what ON DELETE and ON UPDATE of foreign keys change in ${tables.slice(0, namedTablesMax).join(", ")}. ${remedy}`,
  ];
}

function engineProblems({ untrustedEngines }: MysqlSourceRun): readonly string[] {
  if (untrustedEngines.size === 0) return [];
  const named = [...untrustedEngines].map(([name, engine]) => `${name} (${engine})`);
  return [
    `The binlog can lack changes of ${formatCommaList(named, namedTablesMax)}, because only InnoDB is known to log all of them. Run ALTER TABLE with ENGINE=InnoDB and then samsa connect snapshot, or accept the risk with engine.ignore.list.`,
  ];
}

/** The same for each start, so that the server ends what is left of the connection before. */
function serverIdOf(name: string): number {
  let hash = 0;
  for (const byte of Buffer.from(name)) hash = (hash * 31 + byte) % 1_000_000_007;
  return 1_000_000 + hash;
}
