/**
 * Turns CREATE STREAM or CREATE TABLE with explicit columns into a `DataSource`, the catalogue's description of a
 * topic: its columns, the formats of its keys and values, and its event time. The statement's WITH clause gives the
 * *properties*, and the session the default formats.
 *
 * A column's *role* says where a record has it: in the key, the value or the headers, or nowhere if it is computed. An
 * `envelope` means that the records are a database's change events. A *wrapped* value is an object even if it has only
 * one column.
 */

import { messageOf } from "@samsa/env";
import type { ColumnDefinition } from "../../common/parser/columns.ts";
import type { SyntaxNode } from "../../common/parser/tree.ts";
import { StatementError } from "../../common/statement-error.ts";
import { bigintType, formatSqlType, varcharType } from "../../common/values/sql-type.ts";
import type { PlanContext } from "../../language/planning/plan-context.ts";
import { pseudoColumnNames, relationOfSource } from "../../language/planning/read-source.ts";
import { planTimestampColumn } from "../../language/planning/row-time.ts";
import { matchingName } from "../../language/postgresql/binding/scope.ts";
import type { DefaultFormats } from "../../language/settings/settings.ts";
import { dialectOf, versionOf } from "../../language/settings/statement-version.ts";
import {
  columnsWithRole,
  type DataSource,
  type SourceColumn,
  type SourceColumnRole,
} from "../../language/sources/source.ts";
import { readSourceProperties, type SourceProperties } from "../../language/sources/source-properties.ts";
import type { CreateSource } from "../../language/statements/create-source.ts";
import { readMissingValue } from "../../storage/formats/change-events/missing-values.ts";
import { createRowFormat, isRegistryFormat, type RecordPart } from "../../storage/formats/create-format.ts";
import type { FormatSettings } from "../../storage/formats/format-settings.ts";
import { RegistrySubject } from "../../storage/formats/registry/subject.ts";
import { scaleOf } from "../records/record-scales.ts";
import { withDeclaration, withDeclaredDefaults, withGeneratedKey } from "./declared-source.ts";

export function defineSource(
  create: CreateSource,
  context: PlanContext,
  defaults: DefaultFormats,
): { readonly source: DataSource; readonly properties: SourceProperties } {
  const { kind, name, columns: definitions, isReadOnly } = create;
  const given = readSourceProperties(create.properties);
  const isDeclared = dialectOf(context).hasStandardDdl;
  const ownsTopic = isDeclared && given.topic === undefined;
  if (definitions.length === 0)
    throw new StatementError(
      name,
      `${name.name} needs columns. They are only inferred for JSON, AVRO, JSON_SR and PROTOBUF.`,
    );
  const omitted = definitions.find((each) => given.omittedColumns?.includes(each.name.name.toUpperCase()));
  if (omitted !== undefined)
    throw new StatementError(
      name,
      `OMIT_COLUMNS has ${omitted.name.written ?? omitted.name.name}, which is a key or a declared column. It only leaves out other columns of a connector's table.`,
    );
  const listed = definitions.map((definition): SourceColumn => {
    const plain = columnOf(definition, create, context);
    // A stream has each event as it was written.
    const column = kind === "TABLE" && plain.role === "value" ? withMissingValue(plain, definition, given) : plain;
    const formerNames = column.role === "value" ? given.formerNames?.get(column.name.toUpperCase()) : undefined;
    return formerNames === undefined ? column : { ...column, formerNames };
  });
  const written = ownsTopic ? withGeneratedKey(listed, create) : listed;
  checkColumns(written, create);
  // ksqlDB has the key columns first, as in SELECT *. INSERT without column names relies on this order.
  const columns = isDeclared
    ? written
    : [...columnsWithRole({ columns: written }, "key"), ...written.filter(({ role }) => role !== "key")];
  const properties = isDeclared ? withDeclaredDefaults(given, create, columns, defaults) : given;
  const { topic, window, envelope, keyFormat = defaults.key ?? "KAFKA", valueFormat = defaults.value } = properties;
  if (topic === undefined)
    throw new StatementError(name, `${name.name} needs a topic: add WITH (KAFKA_TOPIC = '…') after the columns.`);
  if (valueFormat === undefined)
    throw new StatementError(name, `${name.name} needs a format: add VALUE_FORMAT = 'JSON', or another one, to WITH.`);
  const hasKey = columns.some(({ role }) => role === "key");
  const isWatched = kind === "TABLE" && envelope === "DEBEZIUM" && versionOf(context).watchesFirstChild;
  // An empty INHERITED_BY asks for the table's own rows, whatever inherits from it.
  const inheritedBy = given.inheritedBy?.length === 0 ? undefined : (given.inheritedBy ?? (isWatched ? [] : undefined));
  const plain: DataSource = {
    name: name.name,
    kind,
    isReadOnly,
    columns,
    topic,
    ...keyAndValueFormatsOf({ ...properties, topic, keyFormat, valueFormat }, columns, defaults, context),
    ...(envelope === undefined ? {} : { envelope, isOfDatabase: true }),
    ...(window === undefined ? {} : { window }),
    ...timestampColumnOf(properties),
    ...(ownsTopic && { ownsTopic }),
    ...(given.omittedColumns && { omittedColumns: given.omittedColumns }),
    ...(inheritedBy && { inheritedBy }),
    ...(given.keepsScales && { keepsScales: true }),
    ...((given.database ?? given.collations) && { database: { collation: "C", ...given.database } }),
    ...(given.databaseTypes && {
      databaseTypes: new Map(Object.entries(given.databaseTypes).map(([column, type]) => [column.toUpperCase(), type])),
    }),
    ...(given.collations && {
      collations: new Map(Object.entries(given.collations).map(([column, own]) => [column.toUpperCase(), own.name])),
      labels: new Map(
        Object.entries(given.collations).flatMap(([column, { labels }]) =>
          labels ? [[column.toUpperCase(), labels]] : [],
        ),
      ),
    }),
    ...(kind === "TABLE" &&
      (properties.retentionMs ?? properties.cleanupPolicy) !== undefined && { hasStatedCleanup: true }),
  };
  const complete = isDeclared ? withDeclaration(plain, create, context) : plain;
  const source = { ...complete, ...watermarkOf(create, complete, properties) };
  if (!hasKey && window !== undefined)
    throw new StatementError(name, `${name.name} needs a key column, because it has a WINDOW_TYPE.`);
  if (envelope !== undefined && valueFormat !== "JSON" && !isRegistryFormat(valueFormat))
    throw new StatementError(name, `ENVELOPE needs the format JSON, AVRO, JSON_SR or PROTOBUF, not ${valueFormat}.`);
  const ofDatabase = given.inheritedBy ? "INHERITED_BY" : given.keepsScales && "KEEP_SCALES";
  if (ofDatabase && (kind !== "TABLE" || envelope !== "DEBEZIUM"))
    throw new StatementError(name, `Only a table of a database can have ${ofDatabase}.`);
  checkSourceFormats(source, name);
  if (source.timestamp !== undefined)
    planTimestampColumn(source.timestamp, relationOfSource(source, source.name), context, name);
  return { source, properties };
}

function watermarkOf(
  { kind, watermark }: CreateSource,
  { columns, declaration }: DataSource,
  { timestampColumn, window }: SourceProperties,
): Pick<DataSource, "watermark"> {
  if (watermark === undefined) return {};
  if (kind !== "STREAM" || window !== undefined)
    throw new StatementError(watermark, "Only a stream without a WINDOW_TYPE can have a WATERMARK.");
  const [column] = matchingName([...columns, { name: "ROWTIME", type: bigintType }], watermark.column);
  if (column === undefined || !["TIMESTAMP", "BIGINT", "VARCHAR"].includes(column.type.kind))
    throw new StatementError(
      watermark.column,
      `A WATERMARK needs a column of the stream with the type TIMESTAMP, BIGINT or VARCHAR, or ROWTIME.${declaration ? " It can be a computed one, such as at AS to_timestamp(seconds)." : ""}`,
    );
  if (timestampColumn !== undefined && timestampColumn !== column.name)
    throw new StatementError(
      watermark.column,
      `The WATERMARK must be for ${timestampColumn}, which is the stream's TIMESTAMP.`,
    );
  return { watermark: { column: column.name, delayMs: watermark.delayMs } };
}

/** Keys and values whose schemas are in the registry are read and written by them. */
export function keyAndValueFormatsOf(
  properties: SourceProperties & Required<Pick<SourceProperties, "topic" | "keyFormat" | "valueFormat">>,
  columns: readonly SourceColumn[],
  { registry, isWrapped: isWrappedByDefault }: DefaultFormats,
  context: PlanContext,
): Pick<DataSource, "keyFormat" | "valueFormat"> {
  const formatOf = (part: RecordPart, isWrapped?: boolean): FormatSettings => {
    const name = properties[`${part}Format`];
    const [fieldNames, delimiter] = [properties[`${part}FieldNames`], properties[`${part}Delimiter`]];
    const format = {
      name,
      schemaId: properties[`${part}SchemaId`],
      fullName: properties[`${part}FullName`],
      nullable: properties[`${part}Nullable`],
      ...(fieldNames !== undefined && { fieldNames }),
      ...(delimiter !== undefined && { delimiter }),
      ...(isWrapped !== undefined && { isWrapped }),
    };
    if (registry === undefined || !isRegistryFormat(name)) return format;
    return { ...format, schemas: new RegistrySubject(registry, `${properties.topic}-${part}`, { ...format, name }) };
  };
  // The default applies to a single column in a format that supports both wrapped and unwrapped values.
  const isSingle = columnsWithRole({ columns }, "value").length === 1;
  const takesDefault = isSingle && versionOf(context).wrappedFormats.includes(properties.valueFormat);
  const isWrapped = properties.isWrapped ?? (takesDefault ? isWrappedByDefault : undefined);
  return { keyFormat: formatOf("key"), valueFormat: formatOf("value", isWrapped) };
}

export function timestampColumnOf({
  timestampColumn,
  timestampFormat,
}: SourceProperties): Pick<DataSource, "timestamp"> {
  if (timestampColumn === undefined) return {};
  const format = timestampFormat === undefined ? {} : { format: timestampFormat };
  return { timestamp: { column: timestampColumn, ...format } };
}

/** Throws StatementError with the reason if a format does not support the columns. */
export function checkSourceFormats(source: DataSource, node: SyntaxNode): void {
  for (const part of ["key", "value"] as const) {
    const columns = columnsWithRole(source, part);
    if (part === "key" && columns.length === 0 && source.keyFormat.schemaId === undefined) continue;
    try {
      createRowFormat(source[`${part}Format`], columns, part);
    } catch (error) {
      throw Error.isError(error) ? new StatementError(node, error.message) : error;
    }
  }
}

const headersType = "ARRAY<STRUCT<`KEY` STRING, `VALUE` BYTES>>";

function columnOf(definition: ColumnDefinition, { kind }: CreateSource, context: PlanContext): SourceColumn {
  const { name, role } = definition;
  const type = context.resolveType(definition.dataType);
  if (pseudoColumnNames.has(name.name))
    throw new StatementError(name, `${name.name} is reserved for a pseudo column. Choose another name.`);
  const expected = kind === "STREAM" ? "KEY" : "PRIMARY KEY";
  if ((role === "KEY" || role === "PRIMARY KEY") && role !== expected)
    throw new StatementError(
      name,
      `The key column of a ${kind.toLowerCase()} must be marked ${expected}, not ${role}.`,
    );
  if (role === "HEADERS" && formatSqlType(type) !== headersType)
    throw new StatementError(
      name,
      `A column with all headers must have the type ARRAY<STRUCT<key STRING, value BYTES>>.`,
    );
  if (typeof role === "object" && type.kind !== "BYTES")
    throw new StatementError(name, "A column with one header must have the type BYTES.");
  return { name: name.name, type, role: roleOf(role) };
}

/** Gives a database's column the default that it has in the rows from before it was added. */
function withMissingValue(column: SourceColumn, { name }: ColumnDefinition, given: SourceProperties): SourceColumn {
  const entry = Object.entries(given.missingValues ?? {}).find(
    ([each]) => each.toUpperCase() === name.name.toUpperCase(),
  );
  if (entry === undefined) return column;
  try {
    const { plain, value } = readMissingValue(entry[1], column.type);
    return { ...column, missingValue: value, missingScale: scaleOf(plain) };
  } catch (error) {
    throw new StatementError(
      name,
      `The default in MISSING_VALUES does not fit the column ${entry[0]}. ${messageOf(error)}`,
    );
  }
}

function roleOf(role: ColumnDefinition["role"]): SourceColumnRole {
  if (role === undefined) return "value";
  if (typeof role === "object") return role;
  if (role === "COMPUTED") return "computed";
  return role === "HEADERS" ? "headers" : "key";
}

function checkColumns(columns: readonly SourceColumn[], { kind, name, columns: definitions }: CreateSource): void {
  const names = new Set<string>();
  for (const [index, column] of columns.entries()) {
    if (names.has(column.name))
      throw new StatementError(
        definitions[index] ?? name,
        `${name.name} has the column ${column.name} twice.`,
        "duplicate_column",
      );
    names.add(column.name);
  }
  if (kind === "TABLE" && !columns.some(({ role }) => role === "key"))
    throw new StatementError(
      name,
      `A table needs a key: mark a column as PRIMARY KEY, for example (id ${formatSqlType(varcharType)} PRIMARY KEY, …).`,
    );
  const single = columns.flatMap(({ role }) => (typeof role === "object" ? [role.header] : []));
  const twice = single.find((header, index) => single.indexOf(header) !== index);
  if (twice !== undefined) throw new StatementError(name, `${name.name} has two columns for the header '${twice}'.`);
  const headers = columns.filter(({ role }) => role === "headers");
  if (headers.length > 1 || (headers.length === 1 && columns.some(({ role }) => typeof role === "object")))
    throw new StatementError(
      name,
      `${name.name} can have either one column with all headers, or columns with one header each.`,
    );
}
