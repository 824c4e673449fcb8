/** Tables and their columns, as PostgreSQL's catalogue has them now. */
import { quoteIdentifier } from "@samsa/env";
import type { IndexedColumn, OtherIndex } from "../../../connector/rows/comparable.ts";
import type { PostgresSession } from "../connections/session.ts";
import { isLockTimeout, type Queries } from "../connections/statements.ts";

export interface TableName {
  readonly schema: string;
  readonly table: string;
}

/** A table or a partition. */
export interface CatalogRelation extends TableName {
  readonly id: number;
  readonly schemaId: number;
  /** Changes when it is truncated or rewritten; 0 if it is partitioned. */
  readonly fileId: number;
  /** Changes when ALTER TABLE rewrites it, but not with TRUNCATE or VACUUM FULL. 0 if it has no TOAST table. */
  readonly toastId: number;
  /** The transaction that has last changed its definition or its file. */
  readonly version: string;
  /** The transaction that has made it a partition; null if it is none. */
  readonly attachment: string | null;
  /** The transaction that has created it in its schema, or moved it there. */
  readonly placement: string | null;
  /** From PostgreSQL 14 on, TRUNCATE deletes them until the next ANALYZE, and VACUUM FULL does not. */
  readonly hasStatistics: boolean;
  /** It was a table of its own before, so it may have brought rows. */
  readonly isAttached: boolean;
  /** Its replica identity has a virtual column, or only stored generated ones. Null before PostgreSQL 18, which checks that. */
  readonly generatedIdentity: "v" | "s" | null;
  /** According to PostgreSQL's statistics. */
  readonly isInsertOnly: boolean;
}

export interface TablePartition extends CatalogRelation {
  /** The partition itself, and the tables above it up to the root. */
  readonly ancestors: readonly CatalogRelation[];
}

export interface PostgresTableInfo extends CatalogRelation {
  readonly isPartitioned: boolean;
  /** Those that hold rows. */
  readonly partitions: readonly TablePartition[];
  /** Unlogged and foreign partitions. Queries return their rows, but the WAL lacks their changes. */
  readonly partitionsWithoutWal: readonly TableName[];
  /** The table or a partition whose old rows PostgreSQL cannot identify. Its updates fail once it is published. */
  readonly withoutIdentity: TableName | undefined;
  /** `relreplident`: the default, an index, full, or nothing. */
  readonly identity: "d" | "i" | "f" | "n";
  /** Whether an index is its replica identity. A deferrable primary key is none. */
  readonly hasKey: boolean;
  readonly hasPrimaryKey: boolean;
  readonly hasImmediatePrimaryKey: boolean;
  /** For a table without a primary key: a unique index that can be its replica identity, or else its parent's key. */
  readonly possibleKey: { readonly index: string | null; readonly columns: readonly string[] } | null;
  /** The tables whose rows a SELECT of it has by INHERITS, at any depth. Null if it has not had a child lately. */
  readonly descendants: readonly TableName[] | null;
  readonly hasRowSecurity: boolean;
  readonly isReadable: boolean;
  /** The columns that the user may not read. Null with SELECT on the whole table. See `withColumnGrants`. */
  readonly deniedColumns: readonly { readonly name: string; readonly isKey: boolean }[] | null;
  /** The grants of single columns suffice if the user may use its schema. */
  readonly hasSchemaUsage: boolean;
  /** The columns to grant, if the source needs only some. */
  readonly neededGrants?: readonly string[];
  /** Row-level security may hide rows from the user. */
  readonly hidesRows: boolean;
  readonly isOwned: boolean;
}

export interface CatalogColumn {
  readonly tableId: number;
  /** `attnum`, which survives a rename. */
  readonly position: number;
  readonly name: string;
  readonly typeId: number;
  readonly typeModifier: number;
  readonly isNotNull: boolean;
  /** Generated columns are missing in changes. */
  readonly isGenerated: boolean;
  /** The expression, such as `'new'::text`. */
  readonly defaultText: string | null;
  /** Rows that existed when the column was added have got a value without a rewrite. */
  readonly isFilled: boolean;
  /** The transaction that has last changed its definition. */
  readonly version: string;
  readonly isPrimaryKey: boolean;
  readonly isInDeferrableKey: boolean;
  /** It is part of the index of `REPLICA IDENTITY USING INDEX`. */
  readonly isInIdentityIndex: boolean;
  /** The tables from which it has this column by INHERITS, at any depth. */
  readonly inheritedFrom?: readonly string[] | null;
}

/** "schema.table", as the settings have it. */
export const formatTableName = ({ schema, table }: TableName): string => `${schema}.${table}`;

/** For statements. */
export const quoteTableName = ({ schema, table }: TableName): string =>
  `${quoteIdentifier(schema)}.${quoteIdentifier(table)}`;

// No query of this file but `isTableEmpty` locks a table, so none waits for an ALTER TABLE that itself waits for a snapshot.

/** The columns of an index `i`, without those of INCLUDE. */
const indexKey = "(i.indkey::int2[])[0:i.indnkeyatts - 1]";

/** Whether row-level security applies to the table `c`, and no policy shows all rows. */
const hidesRows = `row_security_active(c.oid) AND NOT COALESCE((
    SELECT bool_or(polpermissive AND CASE WHEN polqual::text LIKE '{CONST%' THEN pg_get_expr(polqual, 0) = 'true' END)
           AND bool_and(polpermissive)
      FROM pg_policy WHERE polrelid = c.oid AND polcmd IN ('r', '*')
       AND EXISTS (SELECT FROM unnest(polroles) r WHERE CASE r WHEN 0 THEN true ELSE pg_has_role(r, 'USAGE') END)), false)`;

/**
 * Whether the partition `c` was attached. CREATE TABLE writes its columns before its row `h` in `pg_inherits`. ATTACH
 * PARTITION updates them in the same command as that row, also if the table is from the same transaction.
 */
const isAttached = `c.relispartition AND NOT EXISTS (
    SELECT FROM pg_attribute a WHERE a.attrelid = c.oid AND a.attnum > 0 AND NOT a.attisdropped
       AND a.xmin = h.xmin AND a.cmin::text::int8 < h.cmin::text::int8)`;

const generatedIdentity = `(SELECT max(attgenerated::text) FROM pg_attribute
    WHERE attrelid = c.oid AND attnum > 0 AND attgenerated <> '' AND current_setting('server_version_num')::int >= 180000
      AND (c.relreplident = 'f' OR EXISTS (SELECT FROM pg_index i WHERE indrelid = c.oid AND attnum = ANY(${indexKey})
            AND CASE c.relreplident WHEN 'i' THEN indisreplident WHEN 'd' THEN indisprimary END)))`;

/** Of several unique indexes, that with the fewest columns is the least likely to change its values. */
const possibleKey = `CASE WHEN NOT c.relispartition AND NOT EXISTS (SELECT FROM pg_index WHERE indrelid = c.oid AND indisprimary) THEN (
    SELECT json_build_object('index', CASE WHEN indrelid = c.oid THEN x.relname END, 'columns', json_agg(attname ORDER BY attnum))
      FROM pg_index i JOIN pg_class x ON x.oid = indexrelid JOIN pg_attribute ON attrelid = indrelid AND attnum = ANY(${indexKey})
     WHERE indrelid = ANY(c.oid || ARRAY(SELECT inhparent FROM pg_inherits WHERE inhrelid = c.oid))
       AND (indrelid = c.oid OR indisprimary) AND indisunique AND indimmediate AND indisvalid AND indpred IS NULL AND indexprs IS NULL
     GROUP BY indrelid, x.relname HAVING bool_and(attnotnull AND attgenerated = '')
     ORDER BY indrelid <> c.oid, count(*), x.relname LIMIT 1) END`;

const descendants = `CASE WHEN c.relhassubclass AND c.relkind = 'r' THEN (
    WITH RECURSIVE tree AS (
         SELECT inhrelid FROM pg_inherits WHERE inhparent = c.oid
          UNION SELECT i.inhrelid FROM pg_inherits i JOIN tree ON i.inhparent = tree.inhrelid)
    SELECT coalesce(json_agg(json_build_object('schema', s.nspname, 'table', d.relname) ORDER BY s.nspname, d.relname), '[]')
      FROM tree JOIN pg_class d ON d.oid = tree.inhrelid JOIN pg_namespace s ON s.oid = d.relnamespace
     WHERE d.relpersistence <> 't') END`;

const inheritedFrom = `CASE WHEN a.attinhcount > 0 AND pg_partition_root(a.attrelid) IS NULL THEN (
    WITH RECURSIVE tree AS (
         SELECT inhparent FROM pg_inherits WHERE inhrelid = a.attrelid
          UNION SELECT i.inhparent FROM pg_inherits i JOIN tree ON i.inhrelid = tree.inhparent)
    SELECT json_agg(s.nspname || '.' || p.relname ORDER BY s.nspname, p.relname)
      FROM tree JOIN pg_class p ON p.oid = tree.inhparent JOIN pg_namespace s ON s.oid = p.relnamespace
      JOIN pg_attribute o ON o.attrelid = p.oid AND o.attname = a.attname) END`;

const deniedColumns = `CASE WHEN NOT c.relispartition AND NOT has_table_privilege(c.oid, 'SELECT') THEN (
    SELECT coalesce(json_agg(json_build_object('name', attname, 'isKey', EXISTS (SELECT FROM pg_index i WHERE indrelid = c.oid
             AND (indisprimary OR indisreplident) AND attnum = ANY(${indexKey}))) ORDER BY attnum), '[]')
      FROM pg_attribute WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped
       AND NOT has_column_privilege(c.oid, attnum, 'SELECT')) END`;

interface RelationRow extends Omit<PostgresTableInfo, "partitions" | "withoutIdentity"> {
  /** Also null for a partition that is being detached. */
  readonly parentId: number | null;
  readonly hasWal: boolean;
}

/** All tables of applications. The rows of partitions come under the name of the partitioned table. */
export async function listTables(database: Queries): Promise<PostgresTableInfo[]> {
  const rows = await database.query<RelationRow>(
    `SELECT c.oid::int8::float8 AS id, n.oid::int8::float8 AS "schemaId", c.relfilenode::int8::float8 AS "fileId",
            n.nspname AS schema, c.relname AS table, c.relkind = 'p' AS "isPartitioned",
            CASE WHEN pg_partition_root(c.oid) <> c.oid THEN h.inhparent::int8::float8 END AS "parentId",
            h.xmin::text AS attachment, ${isAttached} AS "isAttached", c.reltoastrelid::int8::float8 AS "toastId",
            c.xmin::text AS version, c.relkind <> 'f' AND c.relpersistence = 'p' AS "hasWal",
            (SELECT d.xmin::text FROM pg_depend d WHERE d.classid = 'pg_class'::regclass AND d.objid = c.oid
                AND d.refclassid = 'pg_namespace'::regclass LIMIT 1) AS placement,
            ${generatedIdentity} AS "generatedIdentity",
            c.reltuples >= 0 AS "hasStatistics", c.relreplident::text AS identity, ${possibleKey} AS "possibleKey",
            ${descendants} AS descendants, c.relrowsecurity AS "hasRowSecurity",
            EXISTS (SELECT FROM pg_index WHERE indrelid = c.oid AND indisprimary AND indimmediate) AS "hasImmediatePrimaryKey",
            EXISTS (SELECT FROM pg_index WHERE indrelid = c.oid AND CASE c.relreplident WHEN 'i' THEN indisreplident
                      WHEN 'n' THEN false WHEN 'f' THEN indisprimary ELSE indisprimary AND indimmediate END) AS "hasKey",
            EXISTS (SELECT FROM pg_index WHERE indrelid = c.oid AND indisprimary) AS "hasPrimaryKey",
            pg_stat_get_tuples_updated(c.oid) + pg_stat_get_tuples_deleted(c.oid) = 0 AS "isInsertOnly",
            has_table_privilege(c.oid, 'SELECT') AND has_schema_privilege(n.oid, 'USAGE') AS "isReadable",
            ${deniedColumns} AS "deniedColumns", has_schema_privilege(n.oid, 'USAGE') AS "hasSchemaUsage",
            ${hidesRows} AS "hidesRows",
            pg_has_role(c.relowner, 'USAGE') AS "isOwned"
       FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
       LEFT JOIN pg_inherits h ON h.inhrelid = c.oid AND c.relispartition
      WHERE c.relkind IN ('r', 'p', 'f') AND (c.relispartition OR c.relkind <> 'f' AND c.relpersistence = 'p')
        AND n.nspname NOT IN ('pg_catalog', 'information_schema') AND n.nspname NOT LIKE 'pg\\_toast%'
      ORDER BY n.nspname, c.relname`,
  );
  const byId = new Map<number | null, RelationRow>(rows.map((row) => [row.id, row]));
  const ancestorsOf = (row: RelationRow | undefined): RelationRow[] =>
    row === undefined ? [] : [row, ...ancestorsOf(byId.get(row.parentId))];
  const byRoot = Map.groupBy(
    rows.map((row) => ({ ...row, ancestors: ancestorsOf(row) })),
    ({ ancestors }) => ancestors.at(-1)?.id,
  );
  const roots = rows.filter(({ attachment }) => attachment === null);
  return roots.map((table): PostgresTableInfo => {
    const leaves = (byRoot.get(table.id) ?? []).filter(({ id, isPartitioned }) => !isPartitioned && id !== table.id);
    const partitions = leaves.filter(({ hasWal }) => hasWal);
    const withRows = table.isPartitioned ? partitions : [table];
    // The key of one partition does not identify a row of the whole table.
    const withoutIdentity = withRows.find(({ identity, hasKey }) => identity !== "f" && !(hasKey && table.hasKey));
    return { ...table, partitions, partitionsWithoutWal: leaves.filter(({ hasWal }) => !hasWal), withoutIdentity };
  });
}

/** The views, foreign tables and unlogged tables with these names in any case. The WAL lacks their changes. */
export function findRelationsWithoutWal(database: Queries, names: readonly string[]): Promise<TableName[]> {
  return database.query<TableName>(
    `SELECT nspname AS schema, relname AS table FROM pg_class JOIN pg_namespace n ON n.oid = relnamespace
      WHERE (relkind IN ('v', 'm', 'f') OR relkind IN ('r', 'p') AND relpersistence = 'u') AND NOT relispartition
        AND lower(nspname || '.' || relname) IN (SELECT lower(jsonb_array_elements_text($1::text::jsonb)))`,
    [JSON.stringify(names)],
  );
}

interface DebeziumKey extends TableName {
  readonly key: string;
  /** All columns of the table. */
  readonly columns: readonly string[];
}

/**
 * Debezium orders a key's columns like its index. Without a primary key it takes the first unique index with its included
 * columns, whatever the replica identity is.
 */
export function listDifferentDebeziumKeys(database: Queries): Promise<DebeziumKey[]> {
  return database.query<DebeziumKey>(
    `SELECT nspname AS schema, relname AS table, key, columns FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace,
            LATERAL (SELECT CASE WHEN indisprimary THEN ${indexKey} ELSE indkey::int2[] END AS taken
                       FROM pg_index i JOIN pg_class x ON x.oid = indexrelid
                      WHERE indrelid = c.oid AND indisunique AND indexprs IS NULL
                      ORDER BY indisprimary DESC, indisclustered DESC, x.relname LIMIT 1) debezium,
            LATERAL (SELECT string_agg(attname, ',' ORDER BY array_position(taken, attnum)) FILTER (WHERE attnum = ANY(taken)) AS key,
                            json_agg(attname) AS columns FROM pg_attribute WHERE attrelid = c.oid AND attnum > 0) names
      WHERE relkind IN ('r', 'p') AND relpersistence = 'p' AND NOT relispartition AND nspname <> 'pg_catalog'
        AND key IS DISTINCT FROM (SELECT string_agg(attname, ',' ORDER BY attnum) FROM pg_index i
                                    JOIN pg_attribute ON attrelid = indrelid AND attnum = ANY(${indexKey})
                                   WHERE indrelid = c.oid AND (indisprimary OR indisreplident)
                                   GROUP BY indisprimary ORDER BY indisprimary DESC LIMIT 1)
      ORDER BY 1, 2`,
  );
}

export interface CatalogTableState extends TableName {
  readonly id: number;
  readonly isPartitioned: boolean;
  readonly hidesRows: boolean;
}

/** The table with this id, or its root if it is a partition. Undefined if it was dropped. */
export async function findRootTable(database: Queries, id: number): Promise<CatalogTableState | undefined> {
  const [found] = await database.query<CatalogTableState>(
    `SELECT c.oid::int8::float8 AS id, n.nspname AS schema, c.relname AS table, c.relkind = 'p' AS "isPartitioned",
            ${hidesRows} AS "hidesRows"
       FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
      WHERE c.oid = COALESCE(pg_partition_root($1::text::oid)::oid, $1::text::oid)`,
    [String(id)],
  );
  return found;
}

export function listColumns(database: Queries, tableIds: readonly number[]): Promise<CatalogColumn[]> {
  const isIn = (index: string): string =>
    `EXISTS (SELECT FROM pg_index i WHERE indrelid = a.attrelid AND ${index} AND a.attnum = ANY(${indexKey}))`;
  return database.query<CatalogColumn>(
    `SELECT a.attrelid::int8::float8 AS "tableId", a.attnum AS position, a.attname AS name,
            a.atttypid::int8::float8 AS "typeId", a.atttypmod AS "typeModifier",
            a.attnotnull AS "isNotNull", a.attgenerated <> '' AS "isGenerated",
            CASE WHEN a.attgenerated = '' THEN pg_get_expr(d.adbin, 0) END AS "defaultText",
            a.atthasmissing OR a.attgenerated = 'v' OR CASE WHEN pg_partition_root(a.attrelid) IS NULL THEN false
              ELSE (a.attrelid, a.attname) IN (SELECT COALESCE(pg_partition_root(attrelid)::oid, 0), attname
                                                 FROM pg_attribute WHERE atthasmissing) END AS "isFilled",
            a.xmin::text AS version, ${isIn("indisprimary AND NOT indimmediate")} AS "isInDeferrableKey",
            ${isIn("indisprimary")} AS "isPrimaryKey", ${isIn("indisreplident")} AS "isInIdentityIndex",
            ${inheritedFrom} AS "inheritedFrom"
       FROM pg_attribute a LEFT JOIN pg_attrdef d ON d.adrelid = a.attrelid AND d.adnum = a.attnum
      WHERE a.attrelid = ANY(string_to_array($1, ',')::oid[]) AND a.attnum > 0 AND NOT a.attisdropped
      ORDER BY a.attrelid, a.attnum`,
    [tableIds.join()],
  );
}

/** The columns of each unique index that covers all rows, besides the primary key. */
export async function listUniqueKeys(database: Queries, tableId: number): Promise<string[][]> {
  const indexes = await database.query<{ columns: string[] }>(
    `SELECT json_agg(a.attname ORDER BY a.attnum) AS columns
       FROM pg_index i JOIN pg_attribute a ON a.attrelid = indrelid AND a.attnum = ANY(${indexKey})
      WHERE indrelid = $1::text::oid AND indisunique AND indisvalid AND NOT indisprimary AND indpred IS NULL AND indexprs IS NULL
      GROUP BY indexrelid ORDER BY array_agg(a.attnum ORDER BY a.attnum)`,
    [String(tableId)],
  );
  return indexes.map(({ columns }) => columns);
}

/** The columns of INCLUDE have no `indoption`. */
export async function listIndexes(database: Queries, tableId: number): Promise<IndexedColumn[][]> {
  const indexes = await database.query<{ columns: IndexedColumn[] }>(
    `SELECT json_agg(json_build_object('name', a.attname, 'descending', indoption[k.n - 1] & 1 = 1, 'nulls_first', indoption[k.n - 1] & 2 = 2) ORDER BY k.n) AS columns
       FROM pg_index i JOIN pg_class c ON c.oid = indexrelid JOIN pg_am m ON m.oid = c.relam
       CROSS JOIN unnest(indkey) WITH ORDINALITY k (attnum, n) JOIN pg_attribute a ON a.attrelid = indrelid AND a.attnum = k.attnum
      WHERE indrelid = $1::text::oid AND indisvalid AND indpred IS NULL AND indexprs IS NULL AND amname IN ('btree', 'hash')
        AND indoption[k.n - 1] IS NOT NULL
      GROUP BY indexrelid ORDER BY indexrelid`,
    [String(tableId)],
  );
  return indexes.map(({ columns }) => columns);
}

export async function listOtherIndexes(database: Queries, tableId: number): Promise<readonly OtherIndex[]> {
  const indexes = await database.query<{ index: OtherIndex }>(
    `SELECT json_build_object('name', c.relname, 'method', amname, 'is_partial', indpred IS NOT NULL, 'items',
              ARRAY(SELECT pg_get_indexdef(indexrelid, n::int, false) || ' ' || opcname
                      FROM unnest(indclass::oid[]) WITH ORDINALITY k (class, n) JOIN pg_opclass o ON o.oid = class ORDER BY n)) AS index
       FROM pg_index JOIN pg_class c ON c.oid = indexrelid JOIN pg_am m ON m.oid = c.relam
      WHERE indrelid = $1::text::oid AND indisvalid AND NOT (indpred IS NULL AND indexprs IS NULL AND amname IN ('btree', 'hash'))
      ORDER BY indexrelid`,
    [String(tableId)],
  );
  return indexes.map(({ index }) => index);
}

/** The stream waits meanwhile. */
const lockTimeout = { lock_timeout: "1s" };

/** False if the table may have rows, or is locked. It needs no privilege. */
export async function isTableEmpty(database: PostgresSession, id: number): Promise<boolean> {
  try {
    const query = "SELECT WHERE pg_relation_size($1::text::oid) = 0";
    return (await database.onOneConnection((queriesWith) => queriesWith(lockTimeout).query(query, [id]))).length > 0;
  } catch (error) {
    if (isLockTimeout(error)) return false;
    throw error;
  }
}

/** Returns the rows by the names of the tables. The count of live rows can be twice too high after a load, or reset by a crash. */
export async function estimateRows(
  database: Queries,
  tables: readonly PostgresTableInfo[],
): Promise<Map<string, number>> {
  const idsOf = (table: PostgresTableInfo): number[] =>
    (table.isPartitioned ? table.partitions : [table]).map(({ id }) => id);
  const found = await database.query<{ id: string; rows: string }>(
    `SELECT oid::text AS id, (CASE WHEN reltuples > 0 THEN reltuples::int8 ELSE pg_stat_get_live_tuples(oid) END)::text AS rows
       FROM pg_class WHERE oid = ANY(string_to_array($1, ',')::oid[])`,
    [tables.flatMap(idsOf).join()],
  );
  const rows = new Map(found.map((each) => [Number(each.id), Number(each.rows)]));
  return new Map(
    tables.map((table) => [formatTableName(table), idsOf(table).reduce((sum, id) => sum + (rows.get(id) ?? 0), 0)]),
  );
}
