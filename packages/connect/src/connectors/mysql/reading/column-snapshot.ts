/**
 * The snapshot of a table whose topic has all rows, while changes continue.
 *
 * 1. No row is written until the binlog is read up to all changes that the snapshot can have.
 * 2. The snapshot skips the rows that have changed since its position, because their changes have all columns.
 * 3. So each row is written as it is at that point of the binlog, and the other columns stay exact between transactions.
 * 4. It can end after any batch. The next snapshot continues after the last key, and earlier rows get all their changes.
 *    If the type of the key has no usable order, the next snapshot begins again.
 * 5. If no column is outdated for SQL, it runs *in the background*: no reader waits for it, so it ends no problem.
 */

import { SnapshotMeter } from "../../../connector/snapshot-meter.ts";
import {
  type CatalogTable,
  currentColumnRoles,
  estimateRows,
  fullTableName,
  readCatalogColumns,
  readCatalogTables,
} from "../catalog.ts";
import { MysqlDatabase } from "../database.ts";
import { buildMysqlTableMapping } from "../records/table-mapping.ts";
import type { BinlogChangeReader } from "./change-reader.ts";
import { encodeKey, keyOrderClauses, orderedKeyOf } from "./key-order.ts";
import { beginRepair, changedKeysMax, lockWaitSeconds } from "./requested-snapshot.ts";
import { reportInexactSnapshot, snapshotChangeOrigin } from "./snapshot.ts";
import { beginUpToDateSnapshot, readBinlogEnd, SnapshotLockTimeout } from "./snapshot-start.ts";
import type { MysqlSourceRun, SourceBatches } from "./source-run.ts";

/** Ends early if the tables have changed. A table without transactions or without a unique key becomes an unread one. */
export async function* renewColumns(reading: MysqlSourceRun, changes: BinlogChangeReader, name: string): SourceBatches {
  changes.markBoundary();
  const table = (await readCatalogTables(reading.database)).find((each) => fullTableName(each) === name);
  if (!table?.isTransactional) return reading.readAgain(name);
  const { address, flavor, clock } = reading.database;
  // The run's own connection reads the catalog for the changes.
  await using database = await MysqlDatabase.open(address, flavor, clock);
  await reading.database.query(`SET lock_wait_timeout = ${lockWaitSeconds}`);
  try {
    yield* writeRows(reading, changes, database, table);
  } catch (error) {
    if (!SnapshotLockTimeout.is(error)) throw error;
    reading.context.logger.warn(`The snapshot of ${name} is postponed, because other sessions block its lock.`);
    yield* changes.followDuringPause();
  }
  reading.records.endTracking();
  await reading.database.query("SET lock_wait_timeout = DEFAULT");
  yield reading.batch();
  yield* reading.replacedRows.store();
}

async function* writeRows(
  reading: MysqlSourceRun,
  changes: BinlogChangeReader,
  database: MysqlDatabase,
  table: CatalogTable,
): SourceBatches {
  const { context, records, problems } = reading;
  const name = fullTableName(table);
  const outdated = reading.position.outdatedColumns?.[name];
  const isInBackground = outdated?.length === 0;
  const isAlteredAgain = (): boolean => reading.position.outdatedColumns?.[name] !== outdated;
  const start = await beginUpToDateSnapshot(reading, database, async () => [table]);
  const end = start.isExact ? start : await readBinlogEnd(reading.database);
  // The catalog of the snapshot's own connection could lack a rename.
  const columns =
    (await database.access(table)) === "readable" ? await readCatalogColumns(reading.database, table) : [];
  const key = orderedKeyOf(reading, name, columns);
  const hasUniqueKey = columns.some(({ keyPosition }) => keyPosition >= 0) && !reading.shapeSettings.keyColumnsOf(name);
  if (!hasUniqueKey) return reading.readAgain(name);
  yield* changes.catchUp(start);
  yield* changes.checkRedefinedTables();
  const isCurrent = await reading.noteCatalog(table, table, columns);
  yield reading.batch();
  yield* reading.storeTables();
  if (!isCurrent) return;
  const roles = currentColumnRoles(table.roles, reading.tables.get(name));
  const shape = buildMysqlTableMapping(table, columns, roles, reading.shapeSettings);
  const { lastKey } = reading.position;
  const last = lastKey?.table === name && lastKey.request === undefined ? lastKey.values : undefined;
  // The binlog may have had further rows since the request, which the table no longer has.
  if (last === undefined && reading.replacedRows.has(name)) yield* beginRepair(reading, name, shape.topic);
  const changedKeys = records.trackChangedKeys(shape);
  if (end !== start) yield* changes.catchUp(end);
  if (isAlteredAgain()) return;
  // Only a snapshot of all rows ends the table's problems.
  if (last === undefined && !isInBackground) problems.beginSnapshot(name);
  reading.noteKey(shape);
  reportInexactSnapshot(reading, table, shape, start);
  const origin = snapshotChangeOrigin(reading, start);
  using meter = new SnapshotMeter(context, await estimateRows(database, [table]));
  let rows = 0;
  for await (const row of database.rows(table, columns, keyOrderClauses(table, key, last))) {
    records.add(shape, null, row, origin);
    rows++;
    meter.add(name, 1);
    if (records.fill < 1) continue;
    if (key.length > 0)
      reading.position = { ...reading.position, lastKey: { table: name, values: encodeKey(key, row) } };
    yield reading.batch();
    changes.markBoundary();
    context.signal.throwIfAborted();
    for await (const batch of changes.followWaiting()) {
      // One transaction can change any number of rows.
      if (changedKeys.size >= changedKeysMax) records.endTracking();
      yield batch;
    }
    yield* changes.checkRedefinedTables();
    // Each new beginning could meet as many changes again, so the changes must wait for the next snapshot.
    if (changedKeys.size >= changedKeysMax && key.length === 0) return reading.readAgain(name);
    if (changes.haveTablesChanged || isAlteredAgain() || changedKeys.size >= changedKeysMax) return;
  }
  records.append(reading.replacedRows.finish(name, () => records.ofTruncate(shape, origin)));
  if (!isInBackground) problems.endSnapshot(name, { hasTruncated: false });
  reading.finish(name);
  context.logger.info(`The rows of ${name} are read`, { rows });
}
