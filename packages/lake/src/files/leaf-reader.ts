/** Reads the values and levels of one Parquet column through all row groups. One page is decoded at a time. */

import { brotliDecompressSync, gunzipSync, zstdDecompressSync } from "node:zlib";
import { fromTwosComplement, isUtf8, toBufferView } from "@samsa/values";
import type { ColumnMetaData, SchemaElement, SchemaTree } from "hyparquet";
import { parquetHeader } from "hyparquet/src/column.js";
import { DEFAULT_PARSERS } from "hyparquet/src/convert.js";
import { decompressPage, readDataPage, readDataPageV2 } from "hyparquet/src/datapage.js";
import { readPlain } from "hyparquet/src/plain.js";
import { getMaxDefinitionLevel } from "hyparquet/src/schema.js";
import type { Cell, ColumnType } from "../columns/column.ts";
import { cellOverheadBytes, type RowGroupByteCounter } from "./leaf-writer.ts";

type Stored = boolean | number | bigint | Uint8Array;

/** The library has snappy itself. Spark's default is gzip. */
const compressors = {
  ZSTD: (part: Uint8Array) => zstdDecompressSync(part),
  GZIP: (part: Uint8Array) => gunzipSync(part),
  BROTLI: (part: Uint8Array) => brotliDecompressSync(part),
};
/** By default, a byte order mark at the start of a value would be removed. */
const utf8 = new TextDecoder("utf-8", { ignoreBOM: true });

export function isSupportedCodec(codec: string): boolean {
  return codec === "UNCOMPRESSED" || codec === "SNAPPY" || codec in compressors;
}

/** Iceberg's own unit is microseconds. */
export function parquetTimeUnitOf({ logical_type: logical, converted_type: converted }: SchemaElement): string {
  if (logical !== undefined && "unit" in logical) return logical.unit;
  return converted?.endsWith("_MILLIS") === true ? "MILLIS" : "MICROS";
}

export interface StoredLeafColumn {
  readonly file: Buffer;
  /** From the root of the file's schema to the leaf. */
  readonly path: SchemaTree[];
  /** One for each row group. */
  readonly chunks: readonly ColumnMetaData[];
}

/** All members throw if the file is corrupt, or if its compression is not supported. */
export class LeafColumnReader {
  readonly #leaf: StoredLeafColumn;
  readonly #cellOf: (stored: Stored) => Cell;
  readonly #part: RowGroupByteCounter;
  readonly #definitionMax: number;
  readonly #reader: { readonly view: DataView; offset: number };
  #chunk = -1;
  /** The values of the row group that are in later pages. */
  #remaining = 0;
  #dictionary: readonly Cell[] = [];
  #values: ArrayLike<Stored> = [];
  #isDictionary = false;
  /** Empty if no value of the page is null. */
  #definitions: ArrayLike<number> = [];
  #repetitions: ArrayLike<number> = [];
  #count = 0;
  #index = 0;
  #valueIndex = 0;

  /** `part` counts the size of the values that are taken. */
  constructor(leaf: StoredLeafColumn, type: ColumnType, part: RowGroupByteCounter) {
    this.#leaf = leaf;
    this.#cellOf = cellDecoder(type, (leaf.path.at(-1) as SchemaTree).element);
    this.#part = part;
    this.#definitionMax = getMaxDefinitionLevel(leaf.path);
    this.#reader = { view: new DataView(leaf.file.buffer, leaf.file.byteOffset, leaf.file.length), offset: 0 };
  }

  /** The level of the next value. */
  get definition(): number {
    if (!this.#hasNext()) throw new Error("a column of the Parquet file has too few values");
    return this.#definitions.length === 0 ? this.#definitionMax : (this.#definitions[this.#index] as number);
  }

  /** The level of the next value; 0 at the end. */
  get repetition(): number {
    return this.#hasNext() ? (this.#repetitions[this.#index] ?? 0) : 0;
  }

  take(): Cell {
    const isNull = this.definition < this.#definitionMax;
    this.#index++;
    this.#part.bytes += cellOverheadBytes;
    if (isNull) return null;
    const stored = this.#values[this.#valueIndex++] as Stored;
    const cell = this.#isDictionary ? (this.#dictionary[stored as number] as Cell) : this.#cellOf(stored);
    if (typeof cell === "string" || typeof cell === "object") this.#part.bytes += (cell as string).length;
    return cell;
  }

  #hasNext(): boolean {
    while (this.#index === this.#count) {
      if (this.#remaining > 0) {
        this.#readPage();
        continue;
      }
      const chunk = this.#leaf.chunks[this.#chunk + 1];
      if (chunk === undefined) return false;
      this.#chunk++;
      this.#remaining = Number(chunk.num_values);
      this.#reader.offset = Number(chunk.dictionary_page_offset || chunk.data_page_offset);
    }
    return true;
  }

  #readPage(): void {
    const { file, path: schemaPath, chunks } = this.#leaf;
    const { type, codec } = chunks[this.#chunk] as ColumnMetaData;
    const { element } = schemaPath.at(-1) as SchemaTree;
    const header = parquetHeader(this.#reader);
    const bytes = file.subarray(this.#reader.offset, this.#reader.offset + header.compressed_page_size);
    this.#reader.offset += header.compressed_page_size;
    const decompressed = () => decompressPage(bytes, header.uncompressed_page_size, codec, compressors);
    if (header.dictionary_page_header !== undefined) {
      const page = decompressed();
      const reader = { view: new DataView(page.buffer, page.byteOffset, page.length), offset: 0 };
      const values = readPlain(reader, type, header.dictionary_page_header.num_values, element.type_length);
      this.#dictionary = Array.from(values as ArrayLike<Stored>, this.#cellOf);
      return;
    }
    const decoder = { type, element, schemaPath, codec, compressors, pathInSchema: [], parsers: DEFAULT_PARSERS };
    const { data_page_header: first, data_page_header_v2: second } = header;
    const page = first ? readDataPage(decompressed(), first, decoder) : readDataPageV2(bytes, header, decoder);
    const { num_values: count = 0, encoding = "" } = first ?? second ?? {};
    this.#values = page.dataPage;
    this.#isDictionary = encoding.endsWith("_DICTIONARY");
    this.#definitions = page.definitionLevels ?? [];
    this.#repetitions = page.repetitionLevels;
    this.#count = count;
    this.#remaining -= count;
    this.#index = 0;
    this.#valueIndex = 0;
  }
}

/** The file may have a narrower type than the column. */
function cellDecoder(type: ColumnType, element: SchemaElement): (stored: Stored) => Cell {
  switch (type) {
    case "string":
      return (stored) => textOf(stored as Uint8Array);
    case "uuid":
      return (stored) => hexOf(stored as Uint8Array).replace(/^(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-");
    case "binary":
      return (stored) => Buffer.from(stored as Uint8Array);
    case "long":
      return integerOf;
    case "time":
    case "timestamp":
    case "timestamptz":
      return timeDecoder(element);
    default:
      return typeof type === "string" && type.startsWith("decimal") ? unscaledOf : (stored) => stored;
  }
}

/** Spark can store any bytes as text. They remain bytes, so that a merge writes them unchanged. */
function textOf(bytes: Uint8Array): Cell {
  const text = utf8.decode(bytes);
  return text.includes("\ufffd") && !isUtf8(toBufferView(bytes)) ? Buffer.from(bytes) : text;
}

function integerOf(stored: Stored): Cell {
  return Number.isSafeInteger(Number(stored)) ? Number(stored) : stored;
}

const julianDayOfEpoch = 2_440_588n;
const microsPerDay = 86_400_000_000n;

/** Imported files can have other units. Nanoseconds are cut, so such files must not be written again. */
function timeDecoder(element: SchemaElement): (stored: Stored) => Cell {
  if (element.type === "INT96")
    return (stored) => {
      const [day, nanos] = [(stored as bigint) >> 64n, BigInt.asUintN(64, stored as bigint)];
      return integerOf((day - julianDayOfEpoch) * microsPerDay + nanos / 1000n);
    };
  const unit = parquetTimeUnitOf(element);
  if (unit === "MILLIS") return (stored) => integerOf(BigInt(stored as bigint) * 1000n);
  return unit === "NANOS" ? (stored) => integerOf((stored as bigint) / 1000n) : integerOf;
}

/** Decimals in bytes are big-endian, in two's complement. */
function unscaledOf(stored: Stored): bigint {
  if (typeof stored !== "object") return BigInt(stored);
  return fromTwosComplement(stored);
}

function hexOf(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString("hex");
}
