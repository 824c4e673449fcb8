/** Tables and their columns, as PostgreSQL's catalogue has them now. */
import type { PostgresDatabase } from "../connections/database.ts";

export interface TableName {
  readonly schema: string;
  readonly table: string;
}

export interface TablePartition extends TableName {
  readonly id: number;
  /** The partition itself, and the tables above it up to the root. */
  readonly ancestors: readonly (readonly [id: number, schemaId: number])[];
  /** The transaction that has last changed its definition or its file. */
  readonly version: string;
  /** Changes when it is rewritten. */
  readonly fileId: number;
  /** It was a table of its own before, so it may have brought rows. */
  readonly isAttached: boolean;
}

export interface PostgresTableInfo extends TableName {
  readonly id: number;
  readonly schemaId: number;
  /** Changes when the table is rewritten; 0 for a partitioned table. */
  readonly fileId: number;
  readonly isPartitioned: boolean;
  /** Those that hold rows. */
  readonly partitions: readonly TablePartition[];
  /** Unlogged and foreign partitions. Queries return their rows, but the WAL lacks their changes. */
  readonly partitionsWithoutWal: readonly TableName[];
  /** The table or a partition whose old rows PostgreSQL cannot identify. Its updates fail once it is published. */
  readonly withoutIdentity: TableName | undefined;
  readonly isReadable: boolean;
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
  /** For casts, without a modifier. */
  readonly typeName: string;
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
}

/** "schema.table", as the settings have it. */
export const formatTableName = ({ schema, table }: TableName): string => `${schema}.${table}`;

const quoted = (name: string): string => `"${name.replaceAll('"', '""')}"`;

/** For statements. */
export const quoteTableName = ({ schema, table }: TableName): string => `${quoted(schema)}.${quoted(table)}`;
export const quoteIdentifier = quoted;

// No query of this file but `isTableEmpty` locks a table, so none waits for an ALTER TABLE that itself waits for a snapshot.

/** The columns of an index `i`, without those of INCLUDE. */
const indexKey = "(i.indkey::int2[])[0:i.indnkeyatts - 1]";

/** Whether row-level security applies to the table `c`, and no policy shows all rows. */
const hidesRows = `row_security_active(c.oid) AND NOT COALESCE((
    SELECT bool_or(polpermissive AND CASE WHEN polqual::text LIKE '{CONST%' THEN pg_get_expr(polqual, 0) = 'true' END)
           AND bool_and(polpermissive)
      FROM pg_policy WHERE polrelid = c.oid AND polcmd IN ('r', '*')
       AND EXISTS (SELECT FROM unnest(polroles) r WHERE CASE r WHEN 0 THEN true ELSE pg_has_role(r, 'USAGE') END)), false)`;

interface RelationRow extends Omit<PostgresTableInfo, "partitions" | "withoutIdentity">, TablePartition {
  readonly rootId: number | null;
  readonly hasWal: boolean;
  readonly isFull: boolean;
  /** Whether an index is its replica identity. A deferrable primary key is none. */
  readonly hasKey: boolean;
  readonly hasPrimaryKey: boolean;
  /** According to PostgreSQL's statistics. */
  readonly isInsertOnly: boolean;
}

/** All tables of applications. The rows of partitions come under the name of the partitioned table. */
export async function listTables(database: PostgresDatabase): Promise<PostgresTableInfo[]> {
  const rows = await database.query<RelationRow>(
    `SELECT c.oid::int8::float8 AS id, n.oid::int8::float8 AS "schemaId", c.relfilenode::int8::float8 AS "fileId",
            n.nspname AS schema, c.relname AS table, c.relkind = 'p' AS "isPartitioned",
            CASE WHEN c.relispartition THEN pg_partition_root(c.oid)::oid::int8::float8 END AS "rootId",
            to_json(ARRAY(SELECT json_build_array(relid::oid::int8, (SELECT relnamespace::int8 FROM pg_class WHERE oid = relid))
                            FROM pg_partition_ancestors(c.oid))) AS ancestors,
            c.xmin::text AS version, c.relkind <> 'f' AND c.relpersistence = 'p' AS "hasWal",
            EXISTS (SELECT FROM pg_inherits h, pg_type t
                     WHERE h.inhrelid = c.oid AND t.oid = c.reltype AND NOT h.xmin = t.xmin) AS "isAttached",
            c.relreplident = 'f' AS "isFull",
            EXISTS (SELECT FROM pg_index WHERE indrelid = c.oid AND CASE c.relreplident WHEN 'i' THEN indisreplident
                      WHEN 'n' THEN false WHEN 'f' THEN indisprimary ELSE indisprimary AND indimmediate END) AS "hasKey",
            EXISTS (SELECT FROM pg_index WHERE indrelid = c.oid AND indisprimary) AND c.relreplident = 'd' AS "hasPrimaryKey",
            pg_stat_get_tuples_updated(c.oid) + pg_stat_get_tuples_deleted(c.oid) = 0 AS "isInsertOnly",
            has_table_privilege(c.oid, 'SELECT') AND has_schema_privilege(n.oid, 'USAGE') AS "isReadable",
            ${hidesRows} AS "hidesRows",
            pg_has_role(c.relowner, 'USAGE') AS "isOwned"
       FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
      WHERE c.relkind IN ('r', 'p', 'f') AND (c.relispartition OR c.relkind <> 'f' AND c.relpersistence = 'p')
        AND n.nspname NOT IN ('pg_catalog', 'information_schema') AND n.nspname NOT LIKE 'pg\\_toast%'
      ORDER BY n.nspname, c.relname`,
  );
  const byRoot = Map.groupBy(rows, ({ rootId }) => rootId);
  return (byRoot.get(null) ?? []).map((table): PostgresTableInfo => {
    const leaves = (byRoot.get(table.id) ?? []).filter(({ isPartitioned }) => !isPartitioned);
    const partitions = leaves.filter(({ hasWal }) => hasWal);
    const withRows = table.isPartitioned ? partitions : [table];
    // The key of one partition does not identify a row of the whole table.
    const unidentified = withRows.filter(({ isFull, hasKey }) => !isFull && !(hasKey && table.hasKey));
    // Inserts need no identity. A table that declares one is only refused if it is known to get other changes.
    const isDeclared = table.isFull || table.hasKey || table.hasPrimaryKey;
    const withoutIdentity = unidentified.find(({ isInsertOnly }) => !(isDeclared && isInsertOnly));
    return { ...table, partitions, partitionsWithoutWal: leaves.filter(({ hasWal }) => !hasWal), withoutIdentity };
  });
}

export interface CatalogTableState extends TableName {
  readonly id: number;
  readonly isPartitioned: boolean;
  readonly hidesRows: boolean;
}

/** The table with this id, or its root if it is a partition. Undefined if it was dropped. */
export async function findRootTable(database: PostgresDatabase, id: number): Promise<CatalogTableState | undefined> {
  const [found] = await database.query<CatalogTableState>(
    `SELECT c.oid::int8::float8 AS id, n.nspname AS schema, c.relname AS table, c.relkind = 'p' AS "isPartitioned",
            ${hidesRows} AS "hidesRows"
       FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
      WHERE c.oid = COALESCE(pg_partition_root($1::text::oid)::oid, $1::text::oid)`,
    [String(id)],
  );
  return found;
}

export function listColumns(database: PostgresDatabase, tableIds: readonly number[]): Promise<CatalogColumn[]> {
  const isIn = (index: string): string =>
    `EXISTS (SELECT FROM pg_index i WHERE indrelid = a.attrelid AND ${index} AND a.attnum = ANY(${indexKey}))`;
  return database.query<CatalogColumn>(
    `SELECT a.attrelid::int8::float8 AS "tableId", a.attnum AS position, a.attname AS name,
            a.atttypid::int8::float8 AS "typeId", a.atttypmod AS "typeModifier", format_type(a.atttypid, -1) AS "typeName",
            a.attnotnull AS "isNotNull", a.attgenerated <> '' AS "isGenerated",
            CASE WHEN a.attgenerated = '' THEN pg_get_expr(d.adbin, 0) END AS "defaultText",
            a.atthasmissing OR a.attgenerated = 'v' OR CASE WHEN pg_partition_root(a.attrelid) IS NULL THEN false
              ELSE (a.attrelid, a.attname) IN (SELECT COALESCE(pg_partition_root(attrelid)::oid, 0), attname
                                                 FROM pg_attribute WHERE atthasmissing) END AS "isFilled",
            a.xmin::text AS version, ${isIn("indisprimary AND NOT indimmediate")} AS "isInDeferrableKey",
            ${isIn("indisprimary")} AS "isPrimaryKey", ${isIn("indisreplident")} AS "isInIdentityIndex"
       FROM pg_attribute a LEFT JOIN pg_attrdef d ON d.adrelid = a.attrelid AND d.adnum = a.attnum
      WHERE a.attrelid = ANY(string_to_array($1, ',')::oid[]) AND a.attnum > 0 AND NOT a.attisdropped
      ORDER BY a.attrelid, a.attnum`,
    [tableIds.join()],
  );
}

const emptyLockTimeoutMs = 1000;
const lockNotAvailable = "55P03";

/** False if the table may have rows, or is locked. It needs no privilege. */
export async function isTableEmpty(database: PostgresDatabase, id: number): Promise<boolean> {
  try {
    const [row] = await database.textRows("SELECT pg_relation_size($1::text::oid)", [String(id)], emptyLockTimeoutMs);
    return row?.[0] === "0";
  } catch (error) {
    if ((error as { readonly code?: unknown }).code === lockNotAvailable) return false;
    throw error;
  }
}
