/**
 * A view writes a `json` or `jsonb` value inline into its JSON record, where the document `null` looks like SQL's NULL.
 * So a header of the record lists the fields whose null is a document. For `{"a":null,"b":null}`, the header `["a"]`
 * means that a is JSON's null and b is SQL's NULL.
 */

import { toBufferView } from "@samsa/values";
import { isJsonType } from "../../common/values/postgresql-types.ts";
import type { Row, SqlValue } from "../../common/values/sql-value.ts";
import { type FormatColumn, fieldNameOf } from "../../storage/formats/row-format.ts";

export const nullDocumentsHeaderName = "__samsa.json.nulls";

type Headers = readonly { readonly key: string; readonly value: string | Uint8Array | null }[];

/** A `json` keeps the white space around its value. */
const nullDocument = /^\s*null\s*$/;

const documentsAmong = (columns: readonly FormatColumn[]): { readonly name: string; readonly at: number }[] =>
  columns.flatMap((column, at) => (isJsonType(column.type) ? { name: fieldNameOf(column), at } : []));

/** The function returns the header's value, or undefined if the row needs none. */
export function nullDocumentsWriter(fields: readonly FormatColumn[]): (row: Row) => string | undefined {
  const documents = documentsAmong(fields);
  if (documents.length === 0) return () => undefined;
  return (row) => {
    const nulls = documents.filter(({ at }) => typeof row[at] === "string" && nullDocument.test(row[at]));
    return nulls.length === 0 ? undefined : JSON.stringify(nulls.map(({ name }) => name));
  };
}

export function nullDocumentsIn(headers: Headers): string | undefined {
  const value = headers.find(({ key }) => key === nullDocumentsHeaderName)?.value ?? undefined;
  return typeof value === "object" ? toBufferView(value).toString() : value;
}

/** The function completes a row that begins with these columns. Undefined if none of them has documents. */
export function nullDocumentsReader(
  columns: readonly FormatColumn[],
): ((row: SqlValue[], headers: Headers) => void) | undefined {
  const documents = documentsAmong(columns);
  if (documents.length === 0) return undefined;
  return (row, headers) => {
    const listed = nullDocumentsIn(headers);
    if (listed === undefined) return;
    const parsed: unknown = JSON.parse(listed);
    if (!Array.isArray(parsed)) throw new Error(`The header ${nullDocumentsHeaderName} is no list of fields.`);
    // Readers of JSON ignore case.
    const names = parsed.map((name) => String(name).toUpperCase());
    for (const { name, at } of documents) if (names.includes(name.toUpperCase())) row[at] ??= "null";
  };
}
