/**
 * Reads data files back, also those that other engines wrote. Columns are found by their field ids: names change, and a
 * file may be older than a column.
 */
import { brotliDecompressSync, gunzipSync, zstdDecompressSync } from "node:zlib";
import { type ColumnData, type FileMetaData, parquetMetadata, parquetRead, type SchemaElement } from "hyparquet";
import type { Cell, Column, ColumnType } from "../columns/column.ts";
import { cellBytes, rowGroupBytes, rowGroupRows } from "./parquet-file.ts";

const textTypes: ReadonlySet<string | undefined> = new Set(["UTF8", "ENUM", "JSON"]);
/** The library has snappy itself. Spark's default is gzip. */
const compressors = {
  ZSTD: (part: Uint8Array) => zstdDecompressSync(part),
  GZIP: (part: Uint8Array) => gunzipSync(part),
  BROTLI: (part: Uint8Array) => brotliDecompressSync(part),
};

/**
 * Yields the values of each column, for a part of the rows at a time: decoded rows take many times their size in the file.
 * Rejects if the file is corrupt, or if its compression is not supported.
 */
export async function* readParquetParts(bytes: Buffer, columns: readonly Column[]): AsyncGenerator<Cell[][]> {
  const file = bytes.buffer.slice(bytes.byteOffset, bytes.byteOffset + bytes.length) as ArrayBuffer;
  const metadata = parquetMetadata(file);
  const names = new Map(metadata.schema.map(({ field_id, name }) => [field_id, name]));
  const plain = { ...metadata, schema: metadata.schema.map(withoutMeaning) };
  const wanted = columns.flatMap(({ id }) => names.get(id) ?? []);
  for (const { rowStart, rowEnd } of partsOf(metadata, columns.length)) {
    const chunks: ColumnData[] = [];
    const onChunk = (chunk: ColumnData) => void chunks.push(chunk);
    await parquetRead({ file, metadata: plain, columns: wanted, rowStart, rowEnd, compressors, utf8: false, onChunk });
    const cells = columns.map(({ id, type }) => {
      const values = new Array<Cell>(rowEnd - rowStart).fill(null);
      for (const { columnData, rowStart: first } of chunks.filter(({ columnName }) => columnName === names.get(id)))
        for (let row = 0; row < columnData.length; row++)
          values[first - rowStart + row] = cellOf(type, columnData[row] as Stored);
      return values;
    });
    yield cells;
  }
}

/** Like `readParquetParts`, with all rows at once. */
export async function readParquet(bytes: Buffer, columns: readonly Column[]): Promise<Cell[][]> {
  const parts: Cell[][][] = [];
  for await (const part of readParquetParts(bytes, columns)) parts.push(part);
  return columns.map((_, index) => ([] as Cell[]).concat(...parts.map((part) => part[index] ?? [])));
}

/** Small row groups are read together, so that they become one when they are written again. */
function partsOf({ row_groups: groups }: FileMetaData, columns: number): readonly Part[] {
  const parts: Part[] = [];
  for (const group of groups) {
    const rows = Number(group.num_rows);
    const bytes = Number(group.total_byte_size) + rows * columns * cellBytes;
    const last = parts.at(-1);
    const rowStart = last?.rowEnd ?? 0;
    if (last !== undefined && rowStart + rows - last.rowStart <= rowGroupRows && last.bytes + bytes <= rowGroupBytes) {
      last.rowEnd += rows;
      last.bytes += bytes;
    } else parts.push({ rowStart, rowEnd: rowStart + rows, bytes });
  }
  return parts;
}

interface Part {
  readonly rowStart: number;
  rowEnd: number;
  /** After decoding. */
  bytes: number;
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
