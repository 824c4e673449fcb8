/**
 * Prints the CREATE statement of a stream or table as it is now, with the columns from ALTER or from its query. A
 * source of the dialect `postgresql` keeps its `declaration`. For any other, the statement is rebuilt from its fields.
 */
import { backquoteIdentifier } from "@samsa/env";
import { printIdentifier, printTextLiteral } from "../../common/parser/names.ts";
import { formatDuration } from "../../common/values/durations.ts";
import { formatSqlType } from "../../common/values/sql-type.ts";
import type { DataSource, SourceColumn } from "../sources/source.ts";
import { printCreateSource } from "./create-source.ts";
import { printWatermark } from "./watermark.ts";

export function printSourceDefinition(source: DataSource): string {
  if (source.declaration !== undefined) return printCreateSource(source.declaration);
  const { kind, isReadOnly, columns, watermark } = source;
  const list = columns.map(
    (column) => `${printIdentifier(column)} ${formatSqlType(column.type)}${roleText(column, kind)}`,
  );
  if (watermark !== undefined) list.push(printWatermark({ ...watermark, column: { name: watermark.column } }));
  const properties = propertiesOf(source).map(([property, value]) => `${property} = ${value}`);
  const what = `${isReadOnly ? "SOURCE " : ""}${kind}`;
  return `CREATE ${what} ${printIdentifier(source)} (${list.join(", ")}) WITH (${properties.join(", ")})`;
}

function roleText({ role }: SourceColumn, kind: DataSource["kind"]): string {
  if (role === "value" || role === "computed") return "";
  if (role === "key") return kind === "TABLE" ? " PRIMARY KEY" : " KEY";
  return role === "headers" ? " HEADERS" : ` HEADER(${printTextLiteral(role.header)})`;
}

/** The WITH properties, with their values as SQL. */
function propertiesOf({ topic, keyFormat, valueFormat, envelope, timestamp, window }: DataSource): [string, string][] {
  const texts: [string, string | undefined][] = [
    ["KAFKA_TOPIC", topic],
    ["KEY_FORMAT", keyFormat.name],
    ["KEY_DELIMITER", keyFormat.delimiter],
    ["VALUE_FORMAT", valueFormat.name],
    ["VALUE_DELIMITER", valueFormat.delimiter],
    ...(["KEY", "VALUE"] as const).flatMap((part): [string, string | undefined][] => {
      const { fieldNames, schemaId, fullName, nullable } = part === "KEY" ? keyFormat : valueFormat;
      return [
        [`${part}_FIELD_NAMES`, fieldNames && JSON.stringify(fieldNames)],
        [`${part}_SCHEMA_ID`, schemaId?.toString()],
        [`${part}_SCHEMA_FULL_NAME`, fullName],
        [`${part}_PROTOBUF_NULLABLE_REPRESENTATION`, nullable],
      ];
    }),
    ["ENVELOPE", envelope],
    ["TIMESTAMP", timestamp === undefined ? undefined : backquoteIdentifier(timestamp.column)],
    ["TIMESTAMP_FORMAT", timestamp?.format],
    ["WINDOW_TYPE", window?.type],
    ["WINDOW_SIZE", window !== undefined && "sizeMs" in window ? formatDuration(window.sizeMs) : undefined],
  ];
  const written = texts.flatMap(([name, value]): [string, string][] =>
    value === undefined ? [] : [[name, printTextLiteral(value)]],
  );
  const { isWrapped } = valueFormat;
  return isWrapped === undefined ? written : [...written, ["WRAP_SINGLE_VALUE", String(isWrapped).toUpperCase()]];
}
