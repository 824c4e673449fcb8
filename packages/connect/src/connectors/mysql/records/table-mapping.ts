/** How the rows of one table become records: topic, schemas, and a codec for each column. */

import { createProblem, type RaiseProblem } from "@samsa/health/problems";
import { ConfigurationRefused, type Schema, type SchemaField } from "../../../connector/index.ts";
import { withFormerNames } from "../../../connector/rows/former-names.ts";
import { withLogicalColumnType } from "../../../connector/values/types.ts";
import {
  createEnvelopeSchema,
  createKeySchema,
  createSchemaField,
  createSourceInfoField,
  formatSourceColumnsField,
  sanitizeTopicName,
} from "../../debezium/envelope-schema.ts";
import type { TableName } from "../binlog/statements.ts";
import type { SpecialColumnRoles } from "../catalog.ts";
import type { MysqlServerFlavor } from "../settings.ts";
import { type ColumnCodec, type ColumnType, createColumnCodec, type MysqlValueHandlingModes } from "./column-codec.ts";

export interface MysqlColumn {
  readonly name: string;
  readonly type: ColumnType;
  readonly isNullable: boolean;
  /** The optional fields are only known for columns of the catalog. */
  readonly isUcs2?: boolean;
  readonly isInvisible?: boolean;
  /** The server shows its values as text, like those of MariaDB's INET6. */
  readonly isLoggedAsBytes?: boolean;
  readonly collation?: string | undefined;
  /** The expression of a generated column. */
  readonly generation?: string | undefined;
  /** The position in the primary key, from 0 on; -1 if it is not part of it. */
  readonly keyPosition: number;
}

export interface MappedColumn {
  readonly name: string;
  /** Undefined if the column is left out. */
  readonly codec: ColumnCodec | undefined;
}

export interface MysqlTableMapping {
  readonly database: string;
  readonly table: string;
  readonly topic: string;
  readonly columns: readonly MappedColumn[];
  /** In a system-versioned table, the column that distinguishes current rows from history. */
  readonly periodEnd: string | undefined;
  readonly keySchema: Schema | undefined;
  readonly envelope: Schema;
  /** The SQL types of the columns that are written; undefined if records do not name them. */
  readonly columnTypes: string | undefined;
}

export interface TableMappingSettings {
  readonly flavor: MysqlServerFlavor;
  readonly prefix: string;
  readonly modes: MysqlValueHandlingModes;
  /** Whether records without a schema specify the types of their columns. */
  readonly namesTypes: boolean;
  /** Schemas allow null outside the key, so that they stay compatible when a column is added or renamed. */
  readonly hasOptionalValues?: boolean;
  isIncluded(table: string, column: string): boolean;
  formerNamesOf(table: string, column: string): readonly string[];
  /** The columns of `message.key.columns`; undefined if the table's own key counts. */
  keyColumnsOf(table: string): readonly string[] | undefined;
  readonly raise: RaiseProblem;
}

const ownFields: readonly SchemaField[] = [
  createSchemaField("table", "string", true),
  createSchemaField("server_id", "int64", false),
  createSchemaField("gtid", "string", true),
  createSchemaField("file", "string", false),
  createSchemaField("pos", "int64", false),
  createSchemaField("row", "int32", false),
  createSchemaField("thread", "int64", true),
  createSchemaField("query", "string", true),
];

export function buildMysqlTableMapping(
  { database, table }: TableName,
  all: readonly MysqlColumn[],
  roles: SpecialColumnRoles,
  settings: TableMappingSettings,
): MysqlTableMapping {
  const { flavor, prefix, modes, namesTypes, hasOptionalValues, isIncluded, keyColumnsOf, raise } = settings;
  const name = `${database}.${table}`;
  const topic = sanitizeTopicName(`${prefix}.${name}`);
  const roleOf = (column: MysqlColumn): string => (Object.hasOwn(roles, column.name) ? (roles[column.name] ?? "") : "");
  const periodEnd = all.find((column) => roleOf(column).endsWith("end") && column.type.text.startsWith("timestamp"));
  const columns = all.filter((column) => !roleOf(column).startsWith("hidden"));
  const primaryKey = primaryKeyOf(columns.filter((column) => column !== periodEnd));
  const keys = keyColumnsOf(name) ?? primaryKey;
  const fields: SchemaField[] = [];
  const types: [string, string][] = [];
  const shaped = columns.map((column): MappedColumn => {
    const isWritten = keys.includes(column.name) || isIncluded(name, column.name);
    const isUuid = roleOf(column) === "uuid" && column.type.text === "binary(16)";
    const type = isUuid ? { text: "uuid", labels: [] } : column.type;
    const codec = isWritten ? createColumnCodec(type, modes, column.isNullable) : undefined;
    if (codec !== undefined) {
      const optional = column.isNullable || (hasOptionalValues === true && !keys.includes(column.name));
      const field = { ...withLogicalColumnType(codec.schema), optional, field: column.name };
      fields.push(withFormerNames(field, settings.formerNamesOf(name, column.name)));
      types.push([column.name, codec.sqlType]);
    } else if (isWritten)
      raise(
        createProblem(
          "column-omitted",
          name,
          `The column ${name}.${column.name} is left out, because its type ${type.text} is not supported.`,
        ),
      );
    return { name: column.name, codec };
  });
  const present = keys.filter((key) => fields.some(({ field }) => field === key));
  const isUnique = primaryKey.length > 0 && primaryKey.every((key) => present.includes(key));
  if (present.length < keys.length && !isUnique && all.length > 0)
    throw new ConfigurationRefused(
      `The rows of ${name} lack the key column ${keys.find((key) => !present.includes(key))}. Set message.key.columns to some of these: ${fields.map(({ field }) => field).join(", ")}. The connector continues with these rows.`,
    );
  return {
    database,
    table,
    topic,
    columns: shaped,
    periodEnd: periodEnd?.name,
    keySchema: createKeySchema(topic, fields, keys),
    envelope: createEnvelopeSchema(topic, fields, createSourceInfoField(flavor, ownFields, namesTypes)),
    columnTypes: namesTypes ? formatSourceColumnsField(types) : undefined,
  };
}

function primaryKeyOf(columns: readonly MysqlColumn[]): readonly string[] {
  const keys = columns.filter(({ keyPosition }) => keyPosition >= 0);
  return keys.toSorted((a, b) => a.keyPosition - b.keyPosition).map(({ name }) => name);
}
