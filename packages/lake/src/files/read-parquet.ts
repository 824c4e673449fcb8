/**
 * Reads data files back, also those that other engines wrote. Columns are found by their field ids: names change, and a
 * file may be older than a column.
 */
import { brotliDecompressSync, gunzipSync, zstdDecompressSync } from "node:zlib";
import { parquetMetadata, parquetReadObjects, type SchemaElement } from "hyparquet";
import type { Cell, Column, ColumnType } from "../columns/column.ts";

const textTypes: ReadonlySet<string | undefined> = new Set(["UTF8", "ENUM", "JSON"]);
/** The library has snappy itself. Spark's default is gzip. */
const compressors = {
  ZSTD: (part: Uint8Array) => zstdDecompressSync(part),
  GZIP: (part: Uint8Array) => gunzipSync(part),
  BROTLI: (part: Uint8Array) => brotliDecompressSync(part),
};

/** Rejects if the file is corrupt, or if its compression is not supported. */
export async function readParquet(bytes: Buffer, columns: readonly Column[]): Promise<Cell[][]> {
  const file = bytes.buffer.slice(bytes.byteOffset, bytes.byteOffset + bytes.length) as ArrayBuffer;
  const metadata = parquetMetadata(file);
  const names = new Map(metadata.schema.map(({ field_id, name }) => [field_id, name]));
  const plain = { ...metadata, schema: metadata.schema.map(withoutMeaning) };
  const wanted = columns.flatMap(({ id }) => names.get(id) ?? []);
  const rows = await parquetReadObjects({ file, metadata: plain, columns: wanted, compressors, utf8: false });
  return columns.map(({ id, type }) => {
    const name = names.get(id);
    return rows.map((row) => (name === undefined ? null : cellOf(type, row[name] as Stored)));
  });
}

type Stored = boolean | number | bigint | string | Uint8Array | null | undefined;

/** Only texts keep their meaning. The others would become dates and rounded numbers. */
function withoutMeaning(element: SchemaElement): SchemaElement {
  if (textTypes.has(element.converted_type) || element.logical_type?.type === "STRING") return element;
  const { converted_type: _, logical_type: __, ...physical } = element;
  return physical;
}

function cellOf(type: ColumnType, value: Stored): Cell {
  if (value === null || value === undefined) return null;
  switch (type) {
    case "boolean":
    case "int":
    case "date":
    case "double":
    case "string":
    case "binary":
      return value;
    default:
      if (typeof value === "bigint") return value;
      return typeof value === "number" ? BigInt(value) : signedOf(value as Uint8Array);
  }
}

/** Decimals in bytes are big-endian, in two's complement. */
function signedOf(bytes: Uint8Array): bigint {
  return BigInt.asIntN(8 * bytes.length, BigInt(`0x${Buffer.from(bytes).toString("hex") || "0"}`));
}
