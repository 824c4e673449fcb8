/**
 * Writes the values of one Parquet column into pages with the encoding PLAIN. The memory of a page is reused for the
 * next one. A page ends between two rows.
 */
import { zstdCompressSync } from "node:zlib";
import type { ColumnMetaData } from "hyparquet";
import { ByteWriter } from "hyparquet-writer";
import { writePageHeader } from "hyparquet-writer/src/datapage.js";
import { writeRleBitPackedHybrid } from "hyparquet-writer/src/encoding.js";
import type { Cell } from "../columns/column.ts";
import { type ColumnBounds, columnBoundsOfPage, mergeColumnBounds } from "./column-metrics.ts";
import type { ParquetSchemaNode } from "./parquet-schema.ts";

/** What a cell takes in memory besides its text or bytes, also if it is null. */
export const cellOverheadBytes = 8;
const pageBytes = 512 * 1024;
const pageValues = 64 * 1024;
/** Up to this length, a loop is faster than a call that copies. */
const shortBytes = 96;

/** The size of a row group's cells so far. */
export interface RowGroupByteCounter {
  bytes: number;
}

export class LeafColumnWriter {
  readonly node: ParquetSchemaNode;
  readonly #group: RowGroupByteCounter;
  readonly #definition: number;
  #values = Buffer.allocUnsafeSlow(64);
  #view = new DataView(this.#values.buffer);
  #size = 0;
  #definitions = new Uint8Array(16);
  #repetitions = new Uint8Array(16);
  #count = 0;
  #chunk = newChunk();

  constructor(node: ParquetSchemaNode, group: RowGroupByteCounter) {
    this.node = node;
    this.#group = group;
    this.#definition = node.definition;
  }

  /** `definition`: the level of the innermost thing around it that is not null. */
  addNull(definition = 0, repetition = 0): void {
    this.#begin(0, repetition);
    this.#definitions[this.#count - 1] = definition;
    this.#chunk.nulls++;
  }

  /** The cell must be valid for the column's type. */
  add(cell: NonNullable<Cell>, repetition = 0): void {
    switch (this.node.element.type) {
      case "INT64":
        if (typeof cell === "number") this.#addLong(cell, repetition);
        else this.#addBigint(cell as bigint, repetition);
        break;
      case "BYTE_ARRAY":
        if (typeof cell === "string") this.#addText(cell, repetition);
        else this.addBytes(cell as Uint8Array, 0, (cell as Uint8Array).length, repetition);
        break;
      case "FIXED_LEN_BYTE_ARRAY":
        this.#addSixteenBytes(
          typeof cell === "string" ? BigInt(`0x${cell.replaceAll("-", "")}`) : (cell as bigint),
          repetition,
        );
        break;
      default:
        this.#addNumber(Number(cell), repetition);
    }
  }

  /** For a safe integer. */
  #addLong(value: number, repetition: number): void {
    const at = this.#begin(8, repetition);
    this.#view.setUint32(at, value >>> 0, true);
    this.#view.setInt32(at + 4, Math.floor(value / 2 ** 32), true);
  }

  /** For a boolean as 0 or 1, an int, a date, a float or a double. */
  #addNumber(value: number, repetition: number): void {
    const { type } = this.node.element;
    const at = this.#begin(type === "DOUBLE" ? 8 : type === "BOOLEAN" ? 1 : 4, repetition);
    if (type === "DOUBLE") this.#view.setFloat64(at, value, true);
    else if (type === "INT32") this.#view.setInt32(at, value, true);
    else if (type === "FLOAT") this.#view.setFloat32(at, value, true);
    else this.#values[at] = value;
  }

  addBytes(bytes: Uint8Array, start: number, end: number, repetition = 0): void {
    const length = end - start;
    const at = this.#begin(4 + length, repetition);
    const values = this.#values;
    this.#view.setUint32(at, length, true);
    if (length > shortBytes) values.set(bytes.subarray(start, end), at + 4);
    else for (let from = start, to = at + 4; from < end; from++, to++) values[to] = bytes[from] as number;
  }

  #addText(text: string, repetition: number): void {
    const length = Buffer.byteLength(text);
    const at = this.#begin(4 + length, repetition);
    this.#view.setUint32(at, length, true);
    this.#values.write(text, at + 4, length);
  }

  #addBigint(value: bigint, repetition: number): void {
    const at = this.#begin(8, repetition);
    this.#view.setBigInt64(at, value, true);
  }

  #addSixteenBytes(value: bigint, repetition: number): void {
    const at = this.#begin(16, repetition);
    this.#view.setBigUint64(at, BigInt.asUintN(64, value >> 64n));
    this.#view.setBigUint64(at + 8, BigInt.asUintN(64, value));
  }

  /** Adds the levels of a value, and returns the position for its bytes. It may replace the page's memory. */
  #begin(bytes: number, repetition: number): number {
    if (this.#size + bytes > this.#values.length || this.#count === this.#definitions.length)
      this.#makeRoom(bytes, repetition);
    const at = this.#size;
    this.#definitions[this.#count] = this.#definition;
    this.#repetitions[this.#count++] = repetition;
    this.#size = at + bytes;
    this.#group.bytes += cellOverheadBytes + bytes;
    return at;
  }

  #makeRoom(bytes: number, repetition: number): void {
    if (repetition === 0 && (this.#size + bytes > pageBytes || this.#count >= pageValues)) this.#endPage();
    if (this.#size + bytes > this.#values.length) {
      const values = Buffer.allocUnsafeSlow(Math.max(2 * this.#values.length, this.#size + bytes));
      this.#values.copy(values, 0, 0, this.#size);
      this.#values = values;
      this.#view = new DataView(values.buffer);
    }
    if (this.#count < this.#definitions.length) return;
    this.#definitions = doubled(this.#definitions);
    this.#repetitions = doubled(this.#repetitions);
  }

  #endPage(): void {
    if (this.#count === 0) return;
    const { column, element, path, definition, repetition } = this.node;
    const chunk = this.#chunk;
    const values = this.#values.subarray(0, this.#size);
    if (chunk.bounds !== "unknown" && path.length === 1)
      chunk.bounds = mergeColumnBounds(chunk.bounds, columnBoundsOfPage(column.type, values));
    const page = Buffer.concat([
      ...encodedLevels(this.#repetitions.subarray(0, this.#count), repetition),
      ...encodedLevels(this.#definitions.subarray(0, this.#count), definition),
      element.type === "BOOLEAN" ? packedBits(values) : values,
    ]);
    const compressed = zstdCompressSync(page);
    const header = new ByteWriter(32);
    writePageHeader(header, {
      type: "DATA_PAGE",
      uncompressed_page_size: page.length,
      compressed_page_size: compressed.length,
      data_page_header: {
        num_values: this.#count,
        encoding: "PLAIN",
        definition_level_encoding: "RLE",
        repetition_level_encoding: "RLE",
      },
    });
    chunk.parts.push(header.getBytes(), compressed);
    chunk.values += this.#count;
    chunk.bytes += header.offset + page.length;
    this.#size = 0;
    this.#count = 0;
  }

  /** Appends the pages of a row group to the file, and returns their entry for the footer. */
  endChunk(file: ByteWriter): ColumnMetaData {
    this.#endPage();
    const { parts, values, nulls, bytes, bounds } = this.#chunk;
    const { element, path } = this.node;
    const start = file.offset;
    for (const part of parts) file.appendBytes(part);
    this.#chunk = newChunk();
    // A long value has enlarged the page.
    if (this.#values.length > 2 * pageBytes) {
      this.#values = Buffer.allocUnsafeSlow(pageBytes);
      this.#view = new DataView(this.#values.buffer);
    }
    const range = typeof bounds === "string" ? {} : { min_value: bounds[0], max_value: bounds[1] };
    return {
      type: element.type ?? "BYTE_ARRAY",
      encodings: ["PLAIN", "RLE"],
      path_in_schema: [...path],
      codec: "ZSTD",
      num_values: BigInt(values),
      total_uncompressed_size: BigInt(bytes),
      total_compressed_size: BigInt(file.offset - start),
      data_page_offset: BigInt(start),
      ...(path.length === 1 && { statistics: { null_count: BigInt(nulls), ...range } }),
    };
  }
}

function newChunk(): { parts: Uint8Array[]; values: number; nulls: number; bytes: number; bounds: ColumnBounds } {
  return { parts: [], values: 0, nulls: 0, bytes: 0, bounds: "none" };
}

function doubled(levels: Uint8Array): Uint8Array<ArrayBuffer> {
  const larger = new Uint8Array(2 * levels.length);
  larger.set(levels);
  return larger;
}

function encodedLevels(levels: Uint8Array, levelMax: number): readonly Uint8Array[] {
  if (levelMax === 0) return [];
  const writer = new ByteWriter(32);
  writer.appendUint32(0);
  const length = writeRleBitPackedHybrid(writer, levels, 32 - Math.clz32(levelMax));
  writer.view.setUint32(0, length, true);
  return [writer.getBytes()];
}

function packedBits(bits: Uint8Array): Uint8Array {
  const packed = new Uint8Array(Math.ceil(bits.length / 8));
  for (let index = 0; index < bits.length; index++)
    packed[index >> 3] = (packed[index >> 3] as number) | ((bits[index] as number) << (index & 7));
  return packed;
}
