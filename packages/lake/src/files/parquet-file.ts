/** Data files: writes rows as Parquet, with the field ids by which Iceberg finds columns. */
import { zstdCompressSync } from "node:zlib";
import type { SchemaElement } from "hyparquet";
import { ByteWriter, type ColumnSource, ParquetWriter } from "hyparquet-writer";
import { type Cell, type Column, type ColumnType, decimalIn } from "../columns/column.ts";
import { type ColumnMetrics, MetricsCollector } from "./column-metrics.ts";

type Physical = Omit<SchemaElement, "name" | "repetition_type" | "field_id">;

const physicalTypes: Readonly<Record<string, Physical>> = {
  boolean: { type: "BOOLEAN" },
  int: { type: "INT32" },
  long: { type: "INT64" },
  double: { type: "DOUBLE" },
  string: { type: "BYTE_ARRAY", converted_type: "UTF8" },
  binary: { type: "BYTE_ARRAY" },
  date: { type: "INT32", converted_type: "DATE" },
  time: {
    type: "INT64",
    converted_type: "TIME_MICROS",
    logical_type: { type: "TIME", isAdjustedToUTC: false, unit: "MICROS" },
  },
  timestamptz: {
    type: "INT64",
    converted_type: "TIMESTAMP_MICROS",
    logical_type: { type: "TIMESTAMP", isAdjustedToUTC: true, unit: "MICROS" },
  },
};

export const rowGroupRows = 100_000;
/** A row group is encoded and decoded at once. This limits its values before compression. */
export const rowGroupBytes = 32 * 1024 * 1024;
/** What a cell takes in memory besides its text or bytes, also if it is null. */
export const cellBytes = 8;
const sampleRows = 1000;
/** The precision up to which a decimal fits into 64 bits. */
const longPrecisionMax = 18;
const largeDecimalBytes = 16;

/** Writes a data file in parts, so that neither memory nor the event loop needs room for the whole. */
export class ParquetFile {
  readonly #columns: readonly Column[];
  readonly #bytes = new ByteWriter();
  readonly #writer: ParquetWriter;
  readonly #metrics: MetricsCollector;
  #rows = 0;

  constructor(columns: readonly Column[]) {
    this.#columns = columns;
    this.#metrics = new MetricsCollector(columns);
    const fields = columns.map(
      ({ id, name, type }): SchemaElement => ({
        name,
        repetition_type: "OPTIONAL",
        field_id: id,
        ...physicalTypeOf(type),
      }),
    );
    this.#writer = new ParquetWriter({
      writer: this.#bytes,
      schema: [{ name: "root", num_children: fields.length }, ...fields],
      codec: "ZSTD",
      compressors: { ZSTD: (bytes) => zstdCompressSync(bytes) },
      createdBy: "samsa",
    });
  }

  /** `cells`: the values of each column. */
  add(cells: readonly (readonly Cell[])[]): void {
    const rows = cells[0]?.length ?? 0;
    let [first, bytes] = [0, 0];
    for (let row = 0; row < rows; row++) {
      for (const values of cells) bytes += sizeOfCell(values[row] ?? null);
      if (bytes < rowGroupBytes && row < rows - 1) continue;
      this.#addGroup(first === 0 && row === rows - 1 ? cells : cells.map((values) => values.slice(first, row + 1)));
      [first, bytes] = [row + 1, 0];
    }
  }

  #addGroup(cells: readonly (readonly Cell[])[]): void {
    const columnData = this.#columns.map(({ name, type }, index) => {
      const data = (cells[index] ?? []) as Cell[];
      return type === "string" ? textColumn(name, data) : { name, data };
    });
    void this.#writer.write({ columnData, rowGroupSize: rowGroupRows });
    this.#metrics.add(cells);
    this.#rows += cells[0]?.length ?? 0;
  }

  finish(): FinishedFile {
    void this.#writer.finish();
    const sizes = this.#columns.map(({ id }, index) => ({
      key: id,
      value: this.#writer.row_groups.reduce(
        (sum, { columns }) => sum + Number(columns[index]?.meta_data?.total_compressed_size ?? 0),
        0,
      ),
    }));
    const metrics = { ...this.#metrics.metrics, column_sizes: sizes };
    return { bytes: Buffer.from(this.#bytes.getBuffer()), rows: this.#rows, metrics };
  }
}

export function sizeOfCell(cell: Cell): number {
  return cellBytes + (typeof cell === "string" || (typeof cell === "object" && cell !== null) ? cell.length : 0);
}

export interface FinishedFile {
  readonly bytes: Buffer;
  readonly rows: number;
  readonly metrics: ColumnMetrics;
}

/**
 * The library's bounds and encoding of texts would take a third of a commit's time. The manifest has the bounds of the
 * whole file. Texts that repeat stay as they are, for the library's dictionary.
 */
function textColumn(name: string, texts: Cell[]): ColumnSource {
  const sample = texts.slice(0, sampleRows);
  if (new Set(sample).size < sampleRows * 0.9) return { name, data: texts, statistics: false };
  const data = texts.map((text) => (text === null ? null : Buffer.from(text as string)));
  return { name, data, statistics: false, encoding: "PLAIN" };
}

function physicalTypeOf(type: ColumnType): Physical {
  const decimal = decimalIn(type);
  if (decimal === undefined) return physicalTypes[type] ?? {};
  const { precision, scale } = decimal;
  const stored: Physical =
    precision <= longPrecisionMax
      ? { type: "INT64" }
      : { type: "FIXED_LEN_BYTE_ARRAY", type_length: largeDecimalBytes };
  return { ...stored, converted_type: "DECIMAL", precision, scale };
}
