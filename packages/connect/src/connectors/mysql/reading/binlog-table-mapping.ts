/** The shapes of tables as they were when they were changed. Only the roles of columns come from the catalog. */

import { ConfigurationRefused } from "../../../connector/index.ts";
import type { BinlogTable } from "../binlog/table-map.ts";
import {
  currentColumnRoles,
  fullTableName,
  readCatalogColumns,
  readCatalogTables,
  type SpecialColumnRoles,
} from "../catalog.ts";
import { resetOffsetsHint } from "../position.ts";
import { findMysqlProvider } from "../providers.ts";
import { buildMysqlTableMapping, type MysqlColumn, type MysqlTableMapping } from "../records/table-mapping.ts";
import type { MysqlSourceRun, SourceBatches } from "./source-run.ts";

/** A unique index on a long column has such a column, which only the binlog shows. */
const hashColumn = /^DB_ROW_HASH_\d+$/;

export async function* buildBinlogTableMapping(
  reading: MysqlSourceRun,
  table: BinlogTable,
): SourceBatches<MysqlTableMapping> {
  const { database, tables } = reading;
  const name = fullTableName(table);
  const { columns } = table;
  if (columns === undefined)
    throw new ConfigurationRefused(
      `The binlog does not name the columns of ${name}. Future changes need binlog_row_metadata=FULL. ${(await findMysqlProvider(database)).setVariable("binlog_row_metadata", "FULL")} ${resetOffsetsHint}`,
    );
  const [listed] = await readCatalogTables(database, table);
  if (listed === undefined) await reading.noteHiddenDefinition(table);
  const stored = tables.get(name) ?? {};
  const current = await readCatalogColumns(database, table);
  const roles = rolesOf(columns, current, currentColumnRoles(listed?.roles ?? {}, stored), stored);
  if (tables.has(name)) tables.set(name, { ...tables.get(name), ...roles });
  // Neither statements nor the catalog have the hidden columns.
  const isDeclared = ({ name: own }: MysqlColumn): boolean =>
    !/^hi(?:dden|story)/.test(String(roles[own])) || current.some((each) => each.name === own);
  yield* reading.columns.noteRows(name, columns.filter(isDeclared), current);
  return buildMysqlTableMapping(table, columns, roles, reading.shapeSettings);
}

/** `remembered`: from earlier times, for columns and tables that are renamed or dropped by now. */
function rolesOf(
  logged: readonly MysqlColumn[],
  current: readonly MysqlColumn[],
  listed: SpecialColumnRoles,
  remembered: SpecialColumnRoles,
): SpecialColumnRoles {
  const names = new Set(current.map(({ name }) => name));
  const [now, before] = [new Map(Object.entries(listed)), new Map(Object.entries(remembered))];
  const roles = logged.flatMap(({ name }, at) => {
    const successor = logged.length === current.length ? now.get(current[at]?.name ?? "") : undefined;
    const earlier = hashColumn.test(name) ? "hidden" : (before.get(name) ?? successor);
    const role = now.get(name) ?? (names.has(name) ? undefined : earlier);
    return role === undefined ? [] : [[name, role] as const];
  });
  return Object.fromEntries(roles);
}
