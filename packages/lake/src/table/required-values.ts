/**
 * Other engines can make a column required. Readers then skip its checks for NULL, and no record may stop a table. So the
 * commit with the first row that lacks a value makes the column optional again, and the table reports that.
 */
import { flattenColumns } from "../columns/column.ts";
import type { ParquetFileWriter } from "../files/parquet-file.ts";
import { currentSchema, type TableMetadata, type TableSchema } from "./table-metadata.ts";

/** A JSON list of the ids of the columns that a commit has made optional. */
const optionalProperty = "samsa.optional.columns";

function optionalIdsOf({ properties }: TableMetadata): readonly number[] {
  return JSON.parse(properties[optionalProperty] ?? "[]");
}

/** Returns a schema that is valid for the rows of the files, and the properties that their commit sets. */
export function relaxSchemaForFiles(
  metadata: TableMetadata,
  schema: TableSchema,
  files: readonly ParquetFileWriter[],
): { readonly schema: TableSchema; readonly properties: Readonly<Record<string, string>> } {
  const violated = schema.fields.filter(({ id, required }) => required && files.some((file) => file.hasNull(id)));
  if (violated.length === 0) return { schema, properties: {} };
  const fields = schema.fields.map((column) => (violated.includes(column) ? { ...column, required: false } : column));
  // Identifier fields must be required, and a part of them identifies no row.
  const losesIdentifier = flattenColumns(violated).some(({ id }) => schema["identifier-field-ids"]?.includes(id));
  const ids = new Set([...optionalIdsOf(metadata), ...violated.map(({ id }) => id)]);
  return {
    schema: { ...schema, fields, ...(losesIdentifier && { "identifier-field-ids": [] }) },
    properties: { [optionalProperty]: JSON.stringify([...ids]) },
  };
}

/** Returns undefined if each such column is required again, or dropped. */
export function relaxedRequiredColumnsWarning(metadata: TableMetadata): string | undefined {
  const ids = optionalIdsOf(metadata);
  const names = currentSchema(metadata).fields.flatMap(({ id, name, required }) =>
    ids.includes(id) && !required ? [name] : [],
  );
  if (names.length === 0) return undefined;
  return `These columns are no longer required, because records had no value that fits: ${names.join(", ")}. If one was an identifier field, the table has none now.`;
}
