/** The columns of a table that is written. Missing ones are created, and narrow ones are widened. */

import { quoteIdentifier } from "@samsa/env";
import type { RaiseProblem } from "@samsa/health/problems";
import { RecordRefused } from "../../connector/index.ts";
import type { RowChange } from "../../connector/rows/row-change.ts";
import { formatTableName, quoteTableName, type TableName } from "../postgresql/catalog/table-catalog.ts";
import { withTypeParts } from "../postgresql/catalog/type-catalog.ts";
import type { Queries } from "../postgresql/connections/statements.ts";
import { inferPostgresColumnType, isSafeTypeName } from "./column-type.ts";
import { markOwnKey, nullableKeyPrefix } from "./nullable-key.ts";
import { type ColumnType, toPostgresValue } from "./sql-value.ts";
import { fitsColumnType, isStoredExactly, widerColumnType } from "./widening.ts";

export interface TargetTableOptions {
  /** Whether a value stands for a large one that did not change. */
  isPlaceholder(value: unknown): boolean;
  readonly decodesKeys: boolean;
  /** Whether the topic keeps only the last record of each key. */
  isCompacted(topic: string): Promise<boolean>;
  /** Returns the tables to which a topic has written. */
  filterWritten(sql: Queries, tables: readonly TableName[]): Promise<TableName[]>;
  /** Whether tables and columns are created and widened. */
  readonly isEvolving: boolean;
  /** For the status: the table may differ from its topic. */
  readonly report: RaiseProblem;
}

export interface TargetColumn extends ColumnType {
  /** Such as `numeric(10,2)`. */
  readonly typeText: string;
  /** With each domain replaced by the type that it is based on. */
  readonly baseTypeText: string;
  readonly isComposite: boolean;
  readonly isGenerated: boolean;
  /** GENERATED ALWAYS AS IDENTITY, which UPDATE cannot set. */
  readonly isAlwaysIdentity: boolean;
  /** NOT NULL without a default. */
  readonly isRequired: boolean;
  /** The user has the privilege SELECT. */
  readonly isReadable: boolean;
  readonly isKey: boolean;
  /** ON CONFLICT cannot use a deferrable key. */
  readonly isKeyDeferrable: boolean;
  /** The quoted name; null for a type without collations. */
  readonly collation: string | null;
  /** Different texts can be equal. */
  readonly hasNondeterministicCollation: boolean;
}

/** Empty if there is no such table. */
export type TargetColumns = ReadonlyMap<string, TargetColumn>;

export async function readTargetColumns(sql: Queries, table: TableName): Promise<TargetColumns> {
  const rows = await sql.query<Omit<TargetColumn, "length"> & { column: string; length: number | null }>(
    `SELECT a.attname AS column, CASE WHEN b.arrays > 0 THEN '_' ELSE '' END || t.typname AS name,
            t.typtype = 'c' AS "isComposite", NULLIF(b.modifier, -1) AS length, b.arrays AS "arrayDepth",
            format_type(a.atttypid, a.atttypmod) AS "typeText", a.attgenerated <> '' AS "isGenerated",
            format_type(b.type, b.modifier) || CASE WHEN b.arrays > 0 THEN '[]' ELSE '' END AS "baseTypeText",
            a.attidentity = 'a' AS "isAlwaysIdentity", NOT COALESCE(i.indimmediate, true) AS "isKeyDeferrable",
            a.attnotnull AND NOT a.atthasdef AND a.attidentity = '' AS "isRequired",
            has_column_privilege(a.attrelid, a.attnum, 'SELECT') AS "isReadable",
            c.collnamespace::regnamespace || '.' || quote_ident(c.collname) AS collation,
            c.collisdeterministic IS FALSE AS "hasNondeterministicCollation",
            COALESCE(a.attnum = ANY((i.indkey::int2[])[0:i.indnkeyatts - 1]), false) AS "isKey"
       FROM pg_attribute a CROSS JOIN LATERAL (
         WITH RECURSIVE bases (type, modifier, arrays, depth) AS (
           SELECT a.atttypid, a.atttypmod, 0, 0 UNION ALL
           SELECT CASE typtype WHEN 'd' THEN typbasetype ELSE typelem END, greatest(typtypmod, modifier), arrays + (typtype <> 'd')::int, depth + 1
             FROM bases JOIN pg_type ON oid = type WHERE typtype = 'd' OR typinput = 'array_in'::regproc)
         SELECT * FROM bases ORDER BY depth DESC LIMIT 1) b
       JOIN pg_type t ON t.oid = b.type
       LEFT JOIN pg_collation c ON c.oid = a.attcollation
       LEFT JOIN (SELECT indkey, indnkeyatts, indimmediate FROM pg_index JOIN pg_class x ON x.oid = indexrelid
                   WHERE indrelid = to_regclass($1) AND (indisprimary OR indisunique AND x.relname ~ '^${nullableKeyPrefix}')
                   ORDER BY indisprimary DESC, indexrelid LIMIT 1) i ON true
      WHERE a.attrelid = to_regclass($1) AND a.attnum > 0 AND NOT a.attisdropped ORDER BY a.attnum`,
    [quoteTableName(table)],
  );
  return new Map(rows.map(({ column, length, ...others }) => [column, { ...others, length: length ?? undefined }]));
}

export const tableExists = async (sql: Queries, quotedName: string): Promise<boolean> =>
  (await sql.query("SELECT WHERE to_regclass($1) IS NOT NULL", [quotedName])).length > 0;

/** Returns the columns that contain `money`, also inside an array, a range or a composite type. */
export async function readMoneyColumnNames(sql: Queries, table: TableName): Promise<string[]> {
  const columns = "pg_attribute WHERE attrelid = to_regclass($1) AND attnum > 0";
  const rows = await sql.query<{ column: string }>(
    `${withTypeParts(`ARRAY(SELECT atttypid FROM ${columns})`, 1)}
     SELECT attname AS column FROM ${columns} AND atttypid IN (SELECT root FROM parts WHERE id = 'pg_catalog.money'::regtype)`,
    [quoteTableName(table)],
  );
  return rows.map(({ column }) => column);
}

/** An empty name, that of a system column, or one with U+0000 or half of a surrogate pair. */
const impossibleName = /^(?:[cx]m(?:in|ax)|ctid|tableoid)?$|\0|\p{Surrogate}/u;

/**
 * Returns whether the table was created or altered. Throws RecordRefused if that is needed but not allowed.
 * `mayHaveKey`: whether a new table gets the key of the records as its primary key.
 */
export async function createOrAlterTable(
  sql: Queries,
  {
    table,
    columns,
    options,
  }: { readonly table: TableName; readonly columns: TargetColumns; readonly options: TargetTableOptions },
  changes: readonly RowChange[],
  mayHaveKey: boolean,
  isLocked = false,
): Promise<boolean> {
  const added = new Map<string, string>();
  const widened = new Map<string, string>();
  for (const { row, record } of changes) {
    for (const [name, value] of row ?? []) {
      const column = columns.get(name);
      if (column?.isGenerated || (column !== undefined && column.typeText === value.sourceType)) continue;
      // Without a declared type, the target's column decides how values are rounded.
      if (column !== undefined && value.sourceType === undefined && value.type === undefined) continue;
      const type = inferPostgresColumnType(value);
      if (type === undefined || options.isPlaceholder(value.value)) continue;
      if (column === undefined) {
        if (impossibleName.test(name))
          throw new RecordRefused(
            record,
            `PostgreSQL cannot have a column with the name ${JSON.stringify(name)}. Rename the field with the transform ReplaceField`,
          );
        const first = added.get(name);
        added.set(name, first === undefined || first === type ? type : (widerColumnType(first, type) ?? first));
      } else if (column.typeText !== type) {
        const wider = widerColumnType(widened.get(name) ?? column.typeText, type);
        if (wider === undefined || wider === column.typeText) continue;
        const fits = options.isEvolving ? isStoredExactly : fitsColumnType;
        if (fits(toPostgresValue(value, column, name), column.typeText)) continue;
        widened.set(name, wider);
      } else continue;
      if (options.isEvolving) continue;
      const problem = column === undefined ? `has no column for ${name}` : `needs the type ${type} for ${name}`;
      throw new RecordRefused(record, `${formatTableName(table)} ${problem}, and schema.evolution is none`);
    }
  }
  if (added.size === 0 && widened.size === 0) return false;
  if (widened.size > 0 && !isLocked) {
    // If another task has widened a column meanwhile, the new type could round its values.
    await sql.query(`LOCK TABLE ${quoteTableName(table)}`);
    await createOrAlterTable(
      sql,
      { table, columns: await readTargetColumns(sql, table), options },
      changes,
      mayHaveKey,
      true,
    );
    return true;
  }
  const available = await readAvailableTypes(sql, added.values());
  const definitions = [...added].map(([name, type]) => `${quoteIdentifier(name)} ${available(type)}`);
  if (columns.size === 0 && !(await tableExists(sql, quoteTableName(table)))) {
    const key = [...(changes.find((change) => change.key !== undefined)?.key?.keys() ?? [])];
    if (mayHaveKey && key.length > 0 && key.every((name) => added.has(name)))
      definitions.push(`PRIMARY KEY (${key.map(quoteIdentifier).join(", ")})`);
    await createTable(sql, table, definitions);
    await markOwnKey(sql, table);
    return true;
  }
  const actions = [
    ...definitions.map((definition) => `ADD COLUMN IF NOT EXISTS ${definition}`),
    ...[...widened].map(([name, type]) => {
      const column = columns.get(name);
      // Without COLLATE, the column would get the default collation.
      const collation = column?.collation ? ` COLLATE ${column.collation}` : "";
      // A direct cast turns the real 0.1 into the double 0.10000000149011612, and gives a numeric only six digits.
      const isReal = column?.name.endsWith("float4");
      return `ALTER COLUMN ${quoteIdentifier(name)} TYPE ${type}${collation}${isReal ? ` USING ${quoteIdentifier(name)}::text::${type}` : ""}`;
    }),
  ];
  await sql.query(`ALTER TABLE ${quoteTableName(table)} ${actions.join(", ")}`);
  return true;
}

/** A type of the source database, such as an extension's, may be missing here. */
export async function readAvailableTypes(sql: Queries, types: Iterable<string>): Promise<(type: string) => string> {
  const rows = await sql.query<{ type: string }>(
    "SELECT type FROM unnest(string_to_array($1, '|')) type WHERE to_regtype(type) IS NOT NULL",
    [[...new Set(types)].filter(isSafeTypeName).join("|")],
  );
  const found = new Set(rows.map(({ type }) => type));
  const fallback = (type: string): string => (type.endsWith("[]") ? "text[]" : "text");
  return (type) => (found.has(type) ? type : fallback(type));
}

export async function createTable(sql: Queries, table: TableName, definitions: readonly string[]): Promise<void> {
  // CREATE SCHEMA IF NOT EXISTS needs a privilege also if the schema exists.
  const schemas = await sql.query("SELECT FROM pg_namespace WHERE nspname = $1", [table.schema]);
  if (schemas.length === 0) await sql.query(`CREATE SCHEMA IF NOT EXISTS ${quoteIdentifier(table.schema)}`);
  await sql.query(`CREATE TABLE IF NOT EXISTS ${quoteTableName(table)} (${definitions.join(", ")})`);
}
