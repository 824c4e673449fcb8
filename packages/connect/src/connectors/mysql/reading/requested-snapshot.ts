/**
 * The snapshot of one table on request, while changes continue.
 *
 * 1. The binlog is read up to the snapshot's position, so no older change follows its rows.
 * 2. Later changes are written between the batches of rows, and the snapshot skips the rows that they have changed.
 *
 * The request is completed after the last row, so a restart begins the snapshot again, or continues it after its last key.
 */

import { createProblem } from "@samsa/health/problems";
import type { SnapshotRequest } from "../../../connector/index.ts";
import type { InternalSourceContext } from "../../../connector/internal-source-context.ts";
import { SnapshotMeter } from "../../../connector/snapshot-meter.ts";
import { droppedSnapshotRequestProblem, planTruncateRecord } from "../../debezium/requested-snapshots.ts";
import { currentColumnRoles, estimateRows, fullTableName, readCatalogColumns, readCatalogTables } from "../catalog.ts";
import { MysqlDatabase } from "../database.ts";
import { buildMysqlTableMapping } from "../records/table-mapping.ts";
import type { BinlogChangeReader } from "./change-reader.ts";
import { encodeKey, keyOrderClauses, orderedKeyOf } from "./key-order.ts";
import { reportInexactSnapshot, snapshotChangeOrigin } from "./snapshot.ts";
import { beginUpToDateSnapshot, type SnapshotBinlogPosition, SnapshotLockTimeout } from "./snapshot-start.ts";
import type { MysqlSourceRun, SourceBatches } from "./source-run.ts";

/** With more changed keys than this, changes wait until the rows are written. */
export const changedKeysMax = 500_000;
/** DDL that waits for the snapshot can block a query of the catalog, and the snapshot waits for that query. */
export const lockWaitSeconds = 10;

export async function* writeRequestedSnapshot(
  reading: MysqlSourceRun,
  changes: BinlogChangeReader,
  request: SnapshotRequest,
): SourceBatches {
  const { context, records, problems } = reading;
  const name = request.table;
  await reading.database.reconnect();
  const table = (await readCatalogTables(reading.database)).find(
    (each) => fullTableName(each) === name && reading.isRead(each),
  );
  // The run's own connection reads the catalog for the changes.
  await using database = await MysqlDatabase.open(
    reading.database.address,
    reading.database.flavor,
    reading.database.clock,
  );
  let start: SnapshotBinlogPosition | undefined;
  try {
    start = table && (await beginUpToDateSnapshot(reading, database, async () => [table]));
  } catch (error) {
    if (!SnapshotLockTimeout.is(error)) throw error;
    context.logger.warn(
      `The requested snapshot of ${name} is postponed, because other sessions block the lock that it needs.`,
    );
    return changes.postpone(request);
  }
  if (table === undefined || start === undefined || (await database.access(table)) !== "readable") {
    problems.raise(droppedSnapshotRequestProblem(name));
    return yield request.completion;
  }
  await reading.database.query(`SET lock_wait_timeout = ${lockWaitSeconds}`);
  yield* changes.catchUp(start);
  // The catalog of the snapshot's own connection could lack a rename.
  const columns = await readCatalogColumns(reading.database, table);
  if (!(await reading.columns.noteCatalog(name, columns))) {
    await reading.database.query("SET lock_wait_timeout = DEFAULT");
    return changes.postpone(request);
  }
  const roles = currentColumnRoles(table.roles, reading.tables.get(name));
  const shape = buildMysqlTableMapping(table, columns, roles, reading.shapeSettings);
  const origin = snapshotChangeOrigin(reading, start);
  yield* changes.checkRedefinedTables();
  reading.columnTypes.note(name, columns);
  const isRepair = shape.keySchema !== undefined && !request.truncate && reading.replacedRows.needsRepair(name);
  problems.beginSnapshot(name);
  if (isRepair) yield* beginRepair(reading, name, shape.topic);
  // A snapshot must not end a problem whose cause remains.
  reading.noteKey(shape);
  for (const problem of reading.filterProblems) problems.raise(problem);
  reportInexactSnapshot(reading, table, shape, start);
  const plan = shape.keySchema && (await planTruncateRecord(context, request, shape.topic));
  if (plan?.warning !== undefined) problems.raise(createProblem("rows-not-deleted", name, plan.warning));
  const [key, id] = [orderedKeyOf(reading, name, columns), String(request.completion.offset.id)];
  const last = !isRepair && reading.position.lastKey?.request === id ? reading.position.lastKey.values : undefined;
  if (last === undefined && (plan?.truncates ?? true)) records.addTruncate(shape, origin);
  // Only a unique key identifies which row a change has outdated.
  const hasUniqueKey = shape.keySchema !== undefined && reading.shapeSettings.keyColumnsOf(name) === undefined;
  const changedKeys = hasUniqueKey ? records.trackChangedKeys(shape) : undefined;
  context.logger.info(`The requested snapshot of ${name} begins`);
  using meter = new SnapshotMeter(context, await estimateRows(database, [table]));
  let rows = 0;
  for await (const row of database.rows(table, columns, keyOrderClauses(table, key, last))) {
    records.add(shape, null, row, origin);
    rows++;
    meter.add(name, 1);
    if (records.fill < 1) continue;
    if (key.length > 0)
      reading.position = { ...reading.position, lastKey: { table: name, values: encodeKey(key, row), request: id } };
    yield reading.batch();
    context.signal.throwIfAborted();
    if (changedKeys !== undefined && changedKeys.size < changedKeysMax) yield* changes.followWaiting();
  }
  records.endTracking();
  const deletions = reading.replacedRows.finish(name, () => records.ofTruncate(shape, origin));
  records.append(deletions);
  if (key.length > 0) reading.position = { ...reading.position, lastKey: undefined };
  await reading.database.query("SET lock_wait_timeout = DEFAULT");
  yield reading.batch();
  yield* reading.storeTables();
  problems.endSnapshot(name, {
    hasTruncated: isRepair || deletions.length > 0 || (plan?.isFirstCopy ?? plan?.truncates ?? true),
    listTables: () => [...reading.tables.keys()],
  });
  yield request.completion;
  yield* reading.replacedRows.store();
  context.logger.info(`The rows of ${name} are read`, { rows });
}

/** The snapshot deletes the keys that get no record from here on. */
export async function* beginRepair(reading: MysqlSourceRun, table: string, topic: string): SourceBatches {
  const { waitUntilCommitted } = reading.context as InternalSourceContext;
  yield reading.batch();
  await waitUntilCommitted?.();
  await reading.replacedRows.begin(table, topic);
  yield* reading.replacedRows.store();
  await waitUntilCommitted?.();
}
