/** Writes the rows of the unread tables, as they are in the open snapshot. */

import { createProblem } from "@samsa/health/problems";
import { ConfigurationRefused } from "../../../connector/index.ts";
import { SnapshotMeter } from "../../../connector/snapshot-meter.ts";
import { tableTopicsHaveRecords } from "../../debezium/earlier-rows.ts";
import { type CatalogTable, estimateRows, fullTableName, readCurrentColumns } from "../catalog.ts";
import type { ChangeOrigin } from "../records/change-records.ts";
import { buildMysqlTableMapping, type MysqlColumn, type MysqlTableMapping } from "../records/table-mapping.ts";
import { encodeKey, keyOrderClauses, orderedKeyOf } from "./key-order.ts";
import type { SnapshotBinlogPosition } from "./snapshot-start.ts";
import type { MysqlConnectorContext, MysqlSourceRun, SourceBatches } from "./source-run.ts";

/** `at`: the snapshot's position. */
export async function* writeSnapshot(
  reading: MysqlSourceRun,
  tables: readonly CatalogTable[],
  at: SnapshotBinlogPosition,
): SourceBatches {
  const { database } = reading;
  const unfinished = new Set(reading.unreadTables);
  const unread = tables.filter((each) => unfinished.has(fullTableName(each)) && reading.isRead(each));
  using meter = new SnapshotMeter(reading.context, await estimateRows(database, unread));
  // Readers get the faults of the tables with a boundary.
  reading.markBoundary();
  for (const table of unread) {
    const name = fullTableName(table);
    // Without it, the table could not be altered until the end of the snapshot.
    await database.query("SAVEPOINT before_table");
    const access = await database.access(table);
    if (access === "denied")
      throw new ConfigurationRefused(
        `The user may not read ${name}. Grant SELECT on it, or exclude it with table.include.list or table.exclude.list.`,
      );
    const columns = access === "readable" ? await readCurrentColumns(database, table) : [];
    // A table that was altered since the snapshot's position stays unread, until the reader has come to that statement.
    const isCurrent = await reading.columns.noteCatalog(name, columns);
    if (access === "readable" && isCurrent) yield* writeTable(reading, table, columns, at, meter);
    await database.query("ROLLBACK TO SAVEPOINT before_table");
    if (!isCurrent) continue;
    reading.finish(name);
    meter.finish(name);
    yield reading.batch();
    reading.markBoundary();
    yield* reading.replacedRows.store();
  }
  yield* reading.storeTables();
}

async function* writeTable(
  reading: MysqlSourceRun,
  table: CatalogTable,
  columns: readonly MysqlColumn[],
  start: SnapshotBinlogPosition,
  meter: SnapshotMeter,
): SourceBatches {
  const { database, records, context } = reading;
  const name = fullTableName(table);
  const shape = buildMysqlTableMapping(table, columns, table.roles, reading.shapeSettings);
  reading.columnTypes.note(name, columns);
  if (reading.definitions.isEnabled) {
    reading.repair(name, reading.definitions.define(name, shape));
    yield reading.batch();
    yield* reading.definitions.store(reading.tables);
  }
  const isFirstCopy = reading.replacedRows.needsRepair(name) && !(await tableTopicsHaveRecords(context, shape.topic));
  reading.problems.beginSnapshot(name);
  reading.noteKey(shape);
  const origin = snapshotChangeOrigin(reading, start);
  if (reading.position.replaced?.includes(name)) yield* beginReplacement(reading, shape);
  const { begun, rekeyed = [], lastKey } = reading.position;
  // Without a key, a sink cannot detect that it already has a row.
  const hasTruncated =
    rekeyed.includes(name) ||
    (shape.keySchema === undefined && (begun.includes(name) || (await tableTopicsHaveRecords(context, shape.topic))));
  if (hasTruncated) records.addTruncate(shape, origin);
  reportInexactSnapshot(reading, table, shape, start);
  reading.position = {
    ...reading.position,
    begun: [...new Set([...begun, name])],
    rekeyed: rekeyed.filter((each) => each !== name),
  };
  const key = orderedKeyOf(reading, name, columns);
  const last = lastKey?.table === name && begun.includes(name) && !hasTruncated ? lastKey.values : undefined;
  let rows = 0;
  for await (const row of database.rows(table, columns, keyOrderClauses(table, key, last))) {
    records.add(shape, null, row, origin);
    rows++;
    meter.add(name, 1);
    if (records.fill < 1) continue;
    if (key.length > 0)
      reading.position = { ...reading.position, lastKey: { table: name, values: encodeKey(key, row) } };
    yield reading.batch();
    context.signal.throwIfAborted();
    await reading.cascades.keepAlive();
  }
  const deletions = reading.replacedRows.finish(name, () => records.ofTruncate(shape, origin));
  records.append(deletions);
  reading.problems.endSnapshot(name, {
    hasTruncated: hasTruncated || isFirstCopy || deletions.length > 0,
    listTables: () => [...reading.tables.keys()],
  });
  context.logger.info(`The rows of ${name} are read`, { rows });
}

/** A key that gets a record from here on is kept, so all earlier records must be in the topic first. */
async function* beginReplacement(reading: MysqlSourceRun, shape: MysqlTableMapping): SourceBatches {
  const name = fullTableName(shape);
  reading.readAgain(name);
  if (shape.keySchema !== undefined) {
    yield* reading.commit();
    await reading.replacedRows.begin(name, shape.topic);
    yield* reading.replacedRows.store();
  }
  reading.position = {
    ...reading.position,
    replaced: (reading.position.replaced ?? []).filter((each) => each !== name),
  };
}

export function snapshotChangeOrigin(
  { context }: { readonly context: MysqlConnectorContext },
  { file, pos }: Pick<SnapshotBinlogPosition, "file" | "pos">,
): ChangeOrigin {
  const timestampMs = context.clock.nowMs();
  return { snapshot: "true", timestampMs, serverId: 0, threadId: null, gtid: null, file, pos, row: 0 };
}

export function reportInexactSnapshot(
  { problems, context }: MysqlSourceRun,
  table: CatalogTable,
  shape: MysqlTableMapping,
  start: SnapshotBinlogPosition,
): void {
  const name = fullTableName(table);
  if (start.warning !== undefined && context.config["snapshot.mode"] !== "initial_only")
    problems.raise(createProblem("changes-missing", name, start.warning));
  // Changes that a snapshot already has are harmless only with a key.
  if (shape.keySchema !== undefined) return;
  if (!table.isTransactional)
    problems.raise(
      createProblem(
        "rows-not-deleted",
        name,
        `${name} has neither transactions nor a key, so rows that have changed during its snapshot are duplicated. Add a primary key and reset the offsets.`,
      ),
    );
  else if (!start.isExact)
    problems.raise(
      createProblem(
        "rows-not-deleted",
        name,
        `${name} has no key, and its snapshot had no lock, so rows that have changed while it began are duplicated. Grant RELOAD, allow locks in snapshot.locking.mode, and request another snapshot.`,
      ),
    );
}
