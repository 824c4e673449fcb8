/**
 * Formats records as lines of JSON or CSV. Keys and values are the JSON that their schema makes of them, text if their
 * bytes are valid text, or base64; an additional field indicates which. Numbers keep all their digits.
 * What was decoded by a schema also keeps its bytes: a 64-bit integer, for example, can begin like a schema id.
 *
 * CSV: spreadsheets evaluate a cell that begins like a formula. Such cells are prefixed with an apostrophe, and so are
 * those that begin with one. Readers of the file must remove one leading apostrophe from a cell.
 */
import { isUtf8 } from "node:buffer";
import type { SchemaReader } from "../context.ts";
import { findInvalidHeaderNames } from "../records/header-names.ts";
import type { RecordWithPartition } from "../records/read-page.ts";
import { decodeWithSchema } from "../records/record-schemas.ts";

export type ExportFormat = "jsonl" | "csv";

type Encoding = "schema" | "text" | "base64" | "null";

interface ExportedHeader {
  readonly name: string;
  /** Only if the name has invalid UTF-8. */
  readonly nameBase64?: string | undefined;
  readonly value: string | null;
  readonly encoding: Encoding;
}

interface ExportedRecord {
  readonly partition: number;
  readonly offset: number;
  readonly timestamp: number;
  readonly timestampType: "create" | "append";
  readonly key: string | null;
  readonly keyEncoding: Encoding;
  readonly value: string | null;
  readonly valueEncoding: Encoding;
  readonly headers: readonly ExportedHeader[];
  /** Only with the encoding `schema`. */
  readonly keyBase64?: string | undefined;
  readonly valueBase64?: string | undefined;
}

const columns = [
  "partition",
  "offset",
  "timestamp",
  "timestampType",
  "key",
  "keyEncoding",
  "value",
  "valueEncoding",
  "headers",
  "keyBase64",
  "valueBase64",
] as const satisfies readonly (keyof ExportedRecord)[];

/** Bytes with other control characters are not text, but for example numbers that happen to be valid UTF-8. */
const tab = 0x09;
const lineFeed = 0x0a;
const carriageReturn = 0x0d;
const space = 0x20;
const del = 0x7f;

export const exportContentTypes = { jsonl: "application/jsonl", csv: "text/csv" } as const;

export function exportHeaderLine(format: ExportFormat): string {
  return format === "csv" ? `${columns.join(",")}\r\n` : "";
}

export function formatExportLine(format: ExportFormat, record: RecordWithPartition, schemas?: SchemaReader): string {
  const exported = exportedRecord(record, schemas);
  if (format === "jsonl") return `${JSON.stringify(exported)}\n`;
  const cells = columns.map((column) => {
    const cell = exported[column] ?? null;
    return typeof cell === "number" ? String(cell) : quoted(typeof cell === "object" ? jsonOf(cell) : cell);
  });
  return `${cells.join(",")}\r\n`;
}

/** Null is an empty cell; the column beside it distinguishes it from an empty text. */
function jsonOf(cell: object | null): string {
  return cell === null ? "" : JSON.stringify(cell);
}

function quoted(cell: string): string {
  const safe = /^['=+\-@\t\r\n＝＋－＠]/.test(cell) ? `'${cell}` : cell;
  return `"${safe.replaceAll('"', '""')}"`;
}

function exportedRecord({ partition, record }: RecordWithPartition, schemas: SchemaReader | undefined): ExportedRecord {
  const { offset, timestamp, timestampType, headers } = record;
  const decoded = (part: "key" | "value"): ReturnType<typeof written> => {
    const text = decodeWithSchema(part, record, schemas)?.text;
    return text === undefined ? written(record[part]) : { text, encoding: "schema" };
  };
  const [key, value] = [decoded("key"), decoded("value")];
  const invalidNames = findInvalidHeaderNames(record);
  return {
    partition,
    offset,
    timestamp,
    timestampType,
    key: key.text,
    keyEncoding: key.encoding,
    value: value.text,
    valueEncoding: value.encoding,
    headers: (headers?.headers ?? []).map((header, index) => {
      const { text, encoding } = written(header.value);
      return { name: header.key, nameBase64: invalidNames.get(index)?.toString("base64"), value: text, encoding };
    }),
    keyBase64: key.encoding === "schema" ? record.key?.toString("base64") : undefined,
    valueBase64: value.encoding === "schema" ? record.value?.toString("base64") : undefined,
  };
}

function written(bytes: Buffer | null): { readonly text: string | null; readonly encoding: Encoding } {
  if (bytes === null) return { text: null, encoding: "null" };
  if (isText(bytes)) return { text: bytes.toString(), encoding: "text" };
  return { text: bytes.toString("base64"), encoding: "base64" };
}

function isText(bytes: Buffer): boolean {
  for (const byte of bytes)
    if ((byte < space && byte !== tab && byte !== lineFeed && byte !== carriageReturn) || byte === del) return false;
  return isUtf8(bytes);
}
