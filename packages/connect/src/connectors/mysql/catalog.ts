/** The tables as they are now, as far as the user may see them. */
import type { IndexedColumn } from "../../connector/rows/comparable.ts";
import { type CharacterSet, type CharacterSets, loadCharsetDecoder } from "./binlog/character-sets.ts";
import type { TableName } from "./binlog/statements.ts";
import { MysqlDatabase } from "./database.ts";
import type { Row } from "./records/change-records.ts";
import type { MysqlColumn } from "./records/table-mapping.ts";

/**
 * What the binlog omits about columns, by their names. A system-versioned table has a column for the end of each
 * row's period. Unless that is declared, it and the column for the start are hidden.
 */
export type SpecialColumnRoles = Readonly<Record<string, "uuid" | "end" | "hidden end" | "hidden" | "history">>;

/** The period columns count as ordinary ones, so history rows are written, and the end is part of the key. */
export function columnRolesWithHistoryRows(roles: SpecialColumnRoles): SpecialColumnRoles {
  return Object.fromEntries(Object.entries(roles).map(([name, role]) => [name, role === "uuid" ? role : "history"]));
}

/** A table that is written with its history stays so, because its key would change. */
export function currentColumnRoles(listed: SpecialColumnRoles, stored: SpecialColumnRoles = {}): SpecialColumnRoles {
  return Object.values(stored).includes("history") ? columnRolesWithHistoryRows(listed) : listed;
}

export interface CatalogTable extends TableName {
  readonly roles: SpecialColumnRoles;
  readonly engine: string;
  /** The engine has consistent snapshots. */
  readonly isTransactional: boolean;
}

export const fullTableName = ({ database, table }: TableName): string => `${database}.${table}`;

/** The inverse of `fullTableName`, unless the name of the database has a dot. */
export function parseTableName(name: string): TableName {
  const dot = name.indexOf(".");
  return { database: name.slice(0, dot), table: name.slice(dot + 1) };
}

const ofTable = "TABLE_SCHEMA = ? AND TABLE_NAME = ?";

/** In the order of their names. With `only`, the result has at most that table. */
export async function readCatalogTables(server: MysqlDatabase, only?: TableName): Promise<readonly CatalogTable[]> {
  const where = only === undefined ? "TABLE_SCHEMA NOT IN ('information_schema', 'performance_schema')" : ofTable;
  const values = only === undefined ? [] : [only.database, only.table];
  const tables = await server.query(
    `SELECT TABLE_SCHEMA, TABLE_NAME, TABLE_TYPE, ENGINE, TRANSACTIONS FROM information_schema.TABLES
      LEFT JOIN information_schema.ENGINES USING (ENGINE)
      WHERE TABLE_TYPE IN ('BASE TABLE', 'SYSTEM VERSIONED') AND ${where} ORDER BY 1, 2`,
    values,
  );
  const special = await server.query(
    `SELECT TABLE_SCHEMA, TABLE_NAME, COLUMN_NAME, DATA_TYPE FROM information_schema.COLUMNS
      WHERE (DATA_TYPE = 'uuid' OR GENERATION_EXPRESSION = 'ROW END') AND ${where}`,
    values,
  );
  const columns = Map.groupBy(special, (row) => `${row.TABLE_SCHEMA}.${row.TABLE_NAME}`);
  return tables.map((row) => {
    const name = { database: String(row.TABLE_SCHEMA), table: String(row.TABLE_NAME) };
    const declared: SpecialColumnRoles = Object.fromEntries(
      (columns.get(fullTableName(name)) ?? []).map((each) => [
        each.COLUMN_NAME,
        each.DATA_TYPE === "uuid" ? "uuid" : "end",
      ]),
    );
    const hasHidden = row.TABLE_TYPE === "SYSTEM VERSIONED" && !Object.values(declared).includes("end");
    const roles: SpecialColumnRoles = hasHidden
      ? { ...declared, row_start: "hidden", row_end: "hidden end" }
      : declared;
    return { ...name, roles, engine: String(row.ENGINE ?? "unknown"), isTransactional: row.TRANSACTIONS === "YES" };
  });
}

/** MariaDB's binlog has values of these types as bytes. */
const loggedTypes: ReadonlyMap<string, string> = new Map([
  ["inet4", "binary(4)"],
  ["inet6", "binary(16)"],
  ["vector", "blob"],
]);

export async function readCatalogColumns(server: MysqlDatabase, table: TableName): Promise<readonly MysqlColumn[]> {
  return (await readColumnsOfTables(server, [table])).get(fullTableName(table)) ?? [];
}

/**
 * The columns that a SELECT finds now, also within a snapshot. With the snapshot's columns, a SELECT would read an
 * excluded column after a swap of two names.
 */
export async function readCurrentColumns(server: MysqlDatabase, table: TableName): Promise<readonly MysqlColumn[]> {
  if (!server.hasOutdatedCatalog) return await readCatalogColumns(server, table);
  await using current = await MysqlDatabase.open(server.address, server.flavor, server.clock);
  return await readCatalogColumns(current, table);
}

/** By the tables' full names. It takes two queries for each database. */
export async function readColumnsOfTables(
  server: MysqlDatabase,
  tables: readonly TableName[],
): Promise<ReadonlyMap<string, readonly MysqlColumn[]>> {
  const columns = new Map<string, readonly MysqlColumn[]>();
  for (const [database, own] of Map.groupBy(tables, (each) => each.database)) {
    const where = own.length === 1 ? ofTable : `TABLE_SCHEMA = ? AND TABLE_NAME IN (${own.map(() => "?")})`;
    // The server can have another spelling of a name that a statement has used.
    const byTable = async (query: string) =>
      Map.groupBy(await server.query(query, [database, ...own.map(({ table }) => table)]), (row) =>
        own.length === 1 ? own[0]?.table : row.TABLE_NAME,
      );
    const found = await byTable(
      `SELECT TABLE_NAME, COLUMN_NAME, DATA_TYPE, COLUMN_TYPE, IS_NULLABLE, COLUMN_KEY, CHARACTER_SET_NAME,
              COLLATION_NAME, GENERATION_EXPRESSION, EXTRA
         FROM information_schema.COLUMNS WHERE ${where} ORDER BY ORDINAL_POSITION`,
    );
    const parts = await byTable(
      `SELECT TABLE_NAME, INDEX_NAME, COLUMN_NAME, SEQ_IN_INDEX FROM information_schema.STATISTICS WHERE ${where} AND NON_UNIQUE = 0`,
    );
    for (const each of own)
      columns.set(fullTableName(each), columnsOf(server, found.get(each.table) ?? [], parts.get(each.table) ?? []));
  }
  return columns;
}

/** `parts`: those of the table's unique indexes. */
function columnsOf(server: MysqlDatabase, found: readonly Row[], parts: readonly Row[]): MysqlColumn[] {
  // Without a primary key, the server and its binlog take the first unique index whose columns are NOT NULL.
  const primary = found.filter((row) => row.COLUMN_KEY === "PRI").map((row) => row.COLUMN_NAME);
  const indexes = Map.groupBy(parts, (part) => part.INDEX_NAME);
  const key =
    indexes.get("PRIMARY") ??
    [...indexes.values()].find(
      (index) => index.length === primary.length && index.every((part) => primary.includes(part.COLUMN_NAME)),
    );
  return found.map(
    ({
      COLUMN_NAME: name,
      DATA_TYPE: base,
      COLUMN_TYPE: type,
      IS_NULLABLE: isNullable,
      CHARACTER_SET_NAME: characterSet,
      COLLATION_NAME: collation,
      GENERATION_EXPRESSION: generation,
      EXTRA: extra,
    }) => ({
      name: String(name),
      type: {
        text: (server.flavor === "mariadb" && loggedTypes.get(String(base))) || String(type),
        labels: labelsIn(String(type)),
      },
      isNullable: isNullable === "YES",
      isUcs2: characterSet === "ucs2",
      isInvisible: String(extra).includes("INVISIBLE"),
      isLoggedAsBytes: server.flavor === "mariadb" && loggedTypes.has(String(base)),
      collation: collation ? String(collation) : undefined,
      generation: generation ? String(generation) : undefined,
      keyPosition: Number(key?.find((part) => part.COLUMN_NAME === name)?.SEQ_IN_INDEX ?? 0) - 1,
    }),
  );
}

/** The columns of each unique index besides the primary key. A part that is an expression has no column. */
export async function readUniqueKeys(server: MysqlDatabase, { database, table }: TableName): Promise<string[][]> {
  const parts = await server.query(
    `SELECT INDEX_NAME, COLUMN_NAME FROM information_schema.STATISTICS
      WHERE ${ofTable} AND NON_UNIQUE = 0 AND INDEX_NAME <> 'PRIMARY' ORDER BY INDEX_NAME, SEQ_IN_INDEX`,
    [database, table],
  );
  return [...Map.groupBy(parts, (part) => part.INDEX_NAME).values()]
    .filter((index) => index.every((part) => part.COLUMN_NAME !== null))
    .map((index) => index.map((part) => String(part.COLUMN_NAME)));
}

/** NULL gets the place that it has in PostgreSQL, whose SQL reads the copy. */
export async function readIndexes(server: MysqlDatabase, { database, table }: TableName): Promise<IndexedColumn[][]> {
  const parts = await server.query(
    `SELECT INDEX_NAME, COLUMN_NAME, COLLATION FROM information_schema.STATISTICS
      WHERE ${ofTable} AND INDEX_TYPE IN ('BTREE', 'HASH') ORDER BY INDEX_NAME, SEQ_IN_INDEX`,
    [database, table],
  );
  return [...Map.groupBy(parts, (part) => part.INDEX_NAME).values()]
    .filter((index) => index.every((part) => part.COLUMN_NAME !== null))
    .map((index) =>
      index.map(({ COLUMN_NAME, COLLATION }) => {
        const descending = COLLATION === "D";
        return { name: String(COLUMN_NAME), descending, nulls_first: descending };
      }),
    );
}

/** The unique indexes of NOT NULL columns that have only a prefix of one. They are keys for Debezium, but not for the server. */
export async function readUniquePrefixIndexes(
  server: MysqlDatabase,
): Promise<(TableName & { readonly key: string })[]> {
  const found = await server.query(
    `SELECT TABLE_SCHEMA, TABLE_NAME, GROUP_CONCAT(COLUMN_NAME ORDER BY SEQ_IN_INDEX) AS parts FROM information_schema.STATISTICS
      WHERE NON_UNIQUE = 0 GROUP BY TABLE_SCHEMA, TABLE_NAME, INDEX_NAME HAVING MAX(NULLABLE) = '' AND COUNT(SUB_PART) > 0`,
  );
  return found.map((row) => ({
    database: String(row.TABLE_SCHEMA),
    table: String(row.TABLE_NAME),
    key: String(row.parts),
  }));
}

/** Without SELECT on the whole table, the user may not see its foreign keys, or some of its columns. */
export async function isDefinitionHidden(server: MysqlDatabase, table: TableName): Promise<boolean> {
  const declared = await server.countDeclaredColumns(table);
  if (declared === undefined) {
    // The definition of a view needs another privilege.
    const views = await server.query(
      `SELECT 1 FROM information_schema.TABLES WHERE ${ofTable} AND TABLE_TYPE = 'VIEW'`,
      [table.database, table.table],
    );
    return views.length === 0;
  }
  // The second count differs if a column was dropped meanwhile.
  return (
    declared > (await readCatalogColumns(server, table)).length &&
    declared === (await server.countDeclaredColumns(table))
  );
}

export function labelsIn(type: string): readonly string[] {
  if (!/^(?:enum|set)\(/.test(type)) return [];
  return Array.from(type.matchAll(/'((?:[^']|'')*)'/g), ([, label = ""]) => label.replaceAll("''", "'"));
}

/**
 * Whether DDL can change the values of a generated column. A rebuild computes stored ones again, with the settings of its
 * session, such as the time zone. A virtual one can read the default of another column.
 */
export async function hasUnstableGeneratedColumn(
  server: MysqlDatabase,
  { database, table }: TableName,
): Promise<boolean> {
  const found = await server.query(
    `SELECT 1 FROM information_schema.COLUMNS
      WHERE ${ofTable} AND GENERATION_EXPRESSION NOT IN ('ROW START', 'ROW END')
      AND (EXTRA LIKE '%STORED GENERATED%' OR GENERATION_EXPRESSION LIKE '%default(%')`,
    [database, table],
  );
  return found.length > 0;
}

/** Returns undefined if the user may not see the binlog's filters. */
export async function unloggedDatabaseProblems(
  server: MysqlDatabase,
  tables: readonly TableName[],
): Promise<string[] | undefined> {
  const filters = await server.binlogFilters();
  if (filters === undefined) return undefined;
  const [only = [], ignored = []] = filters.map((list) => (list ? String(list).split(",") : []));
  return [...new Set(tables.map(({ database }) => database))]
    .filter((name) => (only.length > 0 ? !only.includes(name) : ignored.includes(name)))
    .map(
      (name) => `The binlog lacks the database ${name}. Start the server without binlog-do-db and binlog-ignore-db.`,
    );
}

export async function readCharacterSets(server: MysqlDatabase): Promise<CharacterSets> {
  const collations = [
    ...(await server.query("SELECT * FROM information_schema.COLLATIONS")),
    // Since MariaDB 10.10, only this table has the ids of the UCA 14 collations.
    ...(await server.query("SELECT * FROM information_schema.COLLATION_CHARACTER_SET_APPLICABILITY")),
  ].filter(({ ID }) => ID !== null && ID !== undefined);
  const small = await server.query(
    "SELECT CHARACTER_SET_NAME AS name FROM information_schema.CHARACTER_SETS WHERE MAXLEN = 1 AND CHARACTER_SET_NAME <> 'binary'",
  );
  const sets = new Map<number, CharacterSet>();
  for (const [name, own] of Map.groupBy(collations, (row) => String(row.CHARACTER_SET_NAME))) {
    const ids = own.map(({ ID }) => Number(ID));
    const isSingleByte = small.some((each) => each.name === name);
    const decode = await loadCharsetDecoder(name, isSingleByte, async (bytes) => {
      const text = `CONVERT(CONVERT(x'${bytes.toString("hex")}' USING ${name}) USING utf8mb4)`;
      return String((await server.query(`SELECT ${text} AS text`))[0]?.text ?? "");
    });
    const set = { firstCollation: Math.min(...ids), decode };
    for (const id of ids) sets.set(id, set);
  }
  return sets;
}

/** Returns the rows by the full names of the tables, according to the server's statistics. */
export async function estimateRows(server: MysqlDatabase, tables: readonly TableName[]): Promise<Map<string, number>> {
  const estimates = new Map(tables.map((table) => [fullTableName(table), 0]));
  for (const [database, own] of Map.groupBy(tables, (table) => table.database)) {
    const rows = await server.query(
      `SELECT TABLE_NAME, TABLE_ROWS FROM information_schema.TABLES
        WHERE TABLE_SCHEMA = ? AND TABLE_NAME IN (${own.map(() => "?")})`,
      [database, ...own.map(({ table }) => table)],
    );
    for (const row of rows) {
      const name = fullTableName({ database, table: String(row.TABLE_NAME) });
      if (estimates.has(name)) estimates.set(name, Number(row.TABLE_ROWS ?? 0));
    }
  }
  return estimates;
}
