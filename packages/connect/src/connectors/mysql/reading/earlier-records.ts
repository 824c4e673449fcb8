/** Reports earlier records of tables that the next ones do not replace. */

import { createProblem } from "@samsa/health/problems";
import { repairable } from "../../../problems/problem-reporter.ts";
import { droppedTableProblems } from "../../debezium/dropped-tables.ts";
import {
  differentDebeziumKeysProblem,
  earlierRecordsProblem,
  tableTopicsHaveRecords,
} from "../../debezium/earlier-rows.ts";
import { sanitizeTopicName } from "../../debezium/envelope-schema.ts";
import { listTablesBeforeReset } from "../../debezium/known-tables.ts";
import type { TableName } from "../binlog/statements.ts";
import { fullTableName, readCatalogColumns, readCatalogTables, readUniquePrefixIndexes } from "../catalog.ts";
import { isSnapshotEnabled } from "../settings.ts";
import type { MysqlSourceRun } from "./source-run.ts";

/** For a start without offsets. With `profile=copy`, the snapshot of a table that this connector has read before replaces its rows. */
export async function handleEarlierRecords(reading: MysqlSourceRun, tables: readonly TableName[]): Promise<void> {
  const dropped = await droppedTableProblems(reading.context, {
    noun: "table",
    prefix: reading.shapeSettings.prefix,
    schemas: (await reading.database.query("SELECT SCHEMA_NAME FROM information_schema.SCHEMATA")).map((row) =>
      String(row.SCHEMA_NAME),
    ),
    tables: (await readCatalogTables(reading.database)).map(fullTableName),
    isRead: (database, table) => reading.isRead({ database, table }),
  });
  for (const problem of dropped) reading.problems.raise(problem);
  const { config } = reading.context;
  const ownTables = listTablesBeforeReset(reading.context, reading.shapeSettings.prefix);
  for (const table of tables) {
    const name = fullTableName(table);
    if (!(await keepsEarlierRows(reading, table))) continue;
    if (reading.replacedRows.isEnabled && isSnapshotEnabled(config) && ownTables.has(name)) {
      await reading.replacedRows.begin(name, topicOf(reading, table));
      reading.readAgain(name);
    } else reading.problems.raise(earlierRecordsProblem(name, isSnapshotEnabled(config)));
  }
}

export async function reportReturnedTables(reading: MysqlSourceRun, tables: readonly TableName[]): Promise<void> {
  for (const table of tables) {
    const name = fullTableName(table);
    if (reading.excludedTables.delete(name) && (await keepsEarlierRows(reading, table)))
      reading.problems.raise(
        repairable(
          createProblem(
            "rows-not-deleted",
            name,
            `${name} was not read for some time. Copies keep the rows that were deleted then.`,
          ),
        ),
      );
  }
}

export async function reportDifferentDebeziumKeys(reading: MysqlSourceRun): Promise<void> {
  const entries: string[] = [];
  for (const index of await readUniquePrefixIndexes(reading.database))
    if (reading.isRead(index) && !(await hasKey(reading, index))) entries.push(`${fullTableName(index)}:${index.key}`);
  if (entries.length > 0) reading.problems.raise(differentDebeziumKeysProblem(entries));
}

/** A snapshot does not show deletions, but that of a table without a key begins with a truncate record. */
async function keepsEarlierRows(reading: MysqlSourceRun, table: TableName): Promise<boolean> {
  const { context } = reading;
  if (!(await tableTopicsHaveRecords(context, topicOf(reading, table)))) return false;
  return !isSnapshotEnabled(context.config) || (await hasKey(reading, table));
}

const topicOf = ({ shapeSettings }: MysqlSourceRun, table: TableName): string =>
  sanitizeTopicName(`${shapeSettings.prefix}.${fullTableName(table)}`);

async function hasKey({ database, shapeSettings }: MysqlSourceRun, table: TableName): Promise<boolean> {
  if (shapeSettings.keyColumnsOf(fullTableName(table)) !== undefined) return true;
  return (await readCatalogColumns(database, table)).some(({ keyPosition }) => keyPosition >= 0);
}
