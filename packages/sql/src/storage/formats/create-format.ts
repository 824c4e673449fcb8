/**
 * Creates the key or value format of a source, such as JSON or AVRO. Unsupported columns are refused here, before the
 * first row.
 *
 * JSON is read by ksqlDB's lenient rules. The record header `samsa.types`, in which a writer declares the types of its
 * fields, is only used where JSON alone would be misread, so it does not slow down other rows. `typed/` converts values
 * with a known type, and `registry/` finds their schemas. The column decides how a field of a schema is seen, so
 * columns that an earlier release inferred keep working.
 */
import { findClosestName } from "../../common/parser/nearest-name.ts";
import { formatSqlType, type SqlType } from "../../common/values/sql-type.ts";
import { delimitedFormat } from "./delimited.ts";
import type { FormatSettings } from "./format-settings.ts";
import { jsonFormat } from "./json.ts";
import { kafkaFormat } from "./kafka.ts";
import type { FormatColumn, FormatName, FormatReadOptions, RegistryFormatName, RowFormat } from "./row-format.ts";
import { createTypeChangeDetector, detectTypesHeaderChanges } from "./typed/changed-types.ts";
import { protobufNosrFormat } from "./typed/protobuf-nosr.ts";

export type RecordPart = "key" | "value";

export const nullValueSkippedWarning =
  "The only value column is NULL. The format writes that as a record without a value, which queries skip.";

/** Throws an Error with the reason if the format does not support the columns. */
export function createRowFormat(
  settings: FormatSettings,
  columns: readonly FormatColumn[],
  part: RecordPart,
  options: FormatReadOptions = {},
): RowFormat {
  if (part === "key") refuseMaps(columns);
  else refuseWrapping(settings, columns);
  refuseOtherSettings(settings, part);
  const wraps = hasWrappedColumns(settings, columns, part);
  switch (settings.name) {
    case "JSON":
      return jsonFormatWithTypeChanges(
        columns.map((column) =>
          column.field ? { name: column.field.name, type: column.type, missingValue: column.missingValue } : column,
        ),
        wraps,
        options,
      );
    case "DELIMITED":
      return delimitedFormat(columns, settings.delimiter, options);
    case "KAFKA":
      return kafkaFormat(columns, options);
    case "NONE":
      return noneFormat(columns);
    case "PROTOBUF_NOSR":
      return protobufNosrFormat(columns, wraps, settings.nullable, options);
    default:
      if (settings.schemas !== undefined) return settings.schemas.format(columns, wraps, options);
      throw new Error(`The format ${settings.name} needs a schema registry, but none is configured.`);
  }
}

/** NONE: there is no key, or it is ignored. */
function noneFormat(columns: readonly FormatColumn[]): RowFormat {
  if (columns.length === 0) return { decode() {}, encode: () => null };
  const names = columns.map(({ name }) => `\`${name}\``).join(", ");
  throw new Error(`The format NONE does not allow columns. Remove ${names}, or choose another format.`);
}

/** Each header `samsa.types` gets its own format, so its types are compared only once. */
function jsonFormatWithTypeChanges(
  columns: readonly FormatColumn[],
  isWrapped: boolean,
  options: FormatReadOptions,
): RowFormat {
  const format = jsonFormat(columns, isWrapped, options);
  const { written, firstMeanings } = options;
  if (firstMeanings === undefined) return format;
  const ofTypes = createTypeChangeDetector(columns, isWrapped, firstMeanings)(written, true);
  let changes: readonly string[] | undefined;
  return {
    ...format,
    decode(bytes, row, from) {
      // A format is created for records without the header even if there are no such records, so this check waits for
      // the first record.
      changes ??= [...ofTypes, ...detectTypesHeaderChanges(columns, isWrapped, written, firstMeanings)];
      for (const change of changes) options.report?.(change);
      format.decode(bytes, row, from);
    },
  };
}

/** Whether the columns are the fields of an object, a record or a message. A single key column is not, as in ksqlDB. */
export function hasWrappedColumns(
  settings: FormatSettings,
  columns: readonly FormatColumn[],
  part: RecordPart,
): boolean {
  return columns.length !== 1 || settings.name === "PROTOBUF" || (settings.isWrapped ?? part === "value");
}

function refuseOtherSettings(
  { name, delimiter, fieldNames, schemaId, fullName, nullable }: FormatSettings,
  part: RecordPart,
): void {
  if (delimiter !== undefined && name !== "DELIMITED")
    throw new Error(`The format ${name} has no delimiter; only DELIMITED has one.`);
  const refuse = (property: string): never => {
    throw new Error(`The format ${name} does not support ${part.toUpperCase()}_${property}.`);
  };
  if (fieldNames !== undefined && name !== "JSON") refuse("FIELD_NAMES");
  if (schemaId !== undefined && !isRegistryFormat(name)) refuse("SCHEMA_ID");
  if (fullName !== undefined && !isRegistryFormat(name)) refuse("SCHEMA_FULL_NAME");
  if (nullable !== undefined && !name.startsWith("PROTOBUF")) refuse("PROTOBUF_NULLABLE_REPRESENTATION");
}

const registryNames: readonly RegistryFormatName[] = ["AVRO", "JSON_SR", "PROTOBUF"];
const names: readonly FormatName[] = ["JSON", "DELIMITED", "KAFKA", "NONE", ...registryNames, "PROTOBUF_NOSR"];

/** Whether the schemas of the format are in a registry. */
export function isRegistryFormat(name: FormatName): name is RegistryFormatName {
  return (registryNames as readonly FormatName[]).includes(name);
}

/** Whether the format has a schema, in a registry or from the columns. */
export function formatHasSchema(name: FormatName): boolean {
  return isRegistryFormat(name) || name === "PROTOBUF_NOSR";
}

/** Parses the name in KEY_FORMAT, VALUE_FORMAT or FORMAT. */
export function parseFormatName(text: string): FormatName {
  const written = text.toUpperCase();
  const name = names.find((known) => known === written);
  if (name !== undefined) return name;
  const nearest = findClosestName(written, names);
  const advice = nearest === undefined ? `Supported are ${names.join(", ")}.` : `Did you mean ${nearest}?`;
  throw new Error(`Unknown format ${text}. ${advice}`);
}

function refuseMaps(columns: readonly FormatColumn[]): void {
  const column = columns.find(({ type }) => hasMap(type));
  if (column === undefined) return;
  throw new Error(
    `The key column \`${column.name}\` is ${formatSqlType(column.type)}. Keys cannot contain a MAP, because equal maps may be serialized differently.`,
  );
}

export function hasMap(type: SqlType): boolean {
  if (type.kind === "ARRAY") return hasMap(type.items);
  if (type.kind === "STRUCT") return type.fields.some((field) => hasMap(field.type));
  return type.kind === "MAP";
}

function refuseWrapping({ name, isWrapped }: FormatSettings, columns: readonly FormatColumn[]): void {
  if (isWrapped === undefined) return;
  if (columns.length !== 1) throw new Error("WRAP_SINGLE_VALUE requires a value with a single column.");
  if (name === "PROTOBUF" && !isWrapped)
    throw new Error(`The format ${name} does not support WRAP_SINGLE_VALUE = FALSE.`);
  if (isWrapped && name !== "JSON" && !formatHasSchema(name))
    throw new Error(`The format ${name} does not support WRAP_SINGLE_VALUE = TRUE.`);
}
