/**
 * Reads data files, also those that other engines wrote. Columns and nested fields are found by their ids: names change,
 * and a file may be older than a column.
 */
import { type FileMetaData, parquetMetadata, parquetSchema, type SchemaTree } from "hyparquet";
import { getMaxDefinitionLevel, getMaxRepetitionLevel } from "hyparquet/src/schema.js";
import { type Cell, type Column, type ColumnType, childColumnsOf, isKafkaMetadataColumn } from "../columns/column.ts";
import { LeafColumnReader } from "./leaf-reader.ts";
import { cellOverheadBytes, type RowGroupByteCounter } from "./leaf-writer.ts";
import { rowsPerRowGroup } from "./parquet-file.ts";

/** The limit of the decoded cells of one part. A part has at least one row. */
export const decodedPartBytesMax = 8 * 1024 * 1024;

/** Returns the ids of columns by their names. It is only called for an imported file. */
type MappedIds = () => ReadonlyMap<string, number>;

const same = <Value>(value: Value): Value => value;
/** Statistics keep the form in which they were written, instead of becoming dates and strings. */
const parsers = { timestampFromMicroseconds: same, dateFromDays: same, stringFromBytes: same };

/** Throws if the file is corrupt. */
export function readParquetFooter(bytes: Buffer): FileMetaData {
  return parquetMetadata(bytes, { parsers, geoparquet: false });
}

/**
 * Yields the values of each column, for a part of the rows at a time: decoded rows take many times their size in the file.
 * Throws if the file is corrupt, or if its compression is not supported.
 */
export function* readParquetInRowChunks(
  bytes: Buffer,
  columns: readonly Column[],
  mappedIds: MappedIds = () => new Map(),
): Generator<Cell[][]> {
  const footer = readParquetFooter(bytes);
  const part: RowGroupByteCounter = { bytes: 0 };
  const readers = new CellReaders(bytes, footer, part).of(columns, mappedIds);
  for (let remaining = Number(footer.num_rows); remaining > 0; part.bytes = 0) {
    const cells = columns.map((): Cell[] => []);
    for (let rows = 0; remaining > 0 && rows < rowsPerRowGroup && part.bytes < decodedPartBytesMax; rows++, remaining--)
      for (let index = 0; index < readers.length; index++) cells[index]?.push((readers[index] as ReadCell)());
    yield cells;
  }
}

/** Like `readParquetInRowChunks`, with all rows at once. */
export function readParquet(bytes: Buffer, columns: readonly Column[]): Cell[][] {
  const parts = [...readParquetInRowChunks(bytes, columns)];
  return columns.map((_, index) => parts.flatMap((part) => part[index] ?? []));
}

type ReadCell = () => Cell;

/** Assembles cells from the values and levels of a file's leaves. */
class CellReaders {
  readonly #file: Buffer;
  readonly #footer: FileMetaData;
  readonly #part: RowGroupByteCounter;
  readonly #chunkIndexes: ReadonlyMap<object, number>;
  readonly #leaves: LeafColumnReader[] = [];

  constructor(file: Buffer, footer: FileMetaData, part: RowGroupByteCounter) {
    this.#file = file;
    this.#footer = footer;
    this.#part = part;
    const leaves = footer.schema.filter(({ type }) => type !== undefined);
    this.#chunkIndexes = new Map(leaves.map((element, index) => [element, index]));
  }

  of(columns: readonly Column[], mappedIds: MappedIds): readonly ReadCell[] {
    const root = parquetSchema(this.#footer);
    const byId = new Map(root.children.map((child) => [child.element.field_id, child]));
    // Files that an engine has imported have no ids. They are never written again, but their keys must be found.
    const imported = root.children.filter(({ element }) => element.field_id === undefined);
    const ids = imported.length > 0 ? mappedIds() : undefined;
    return columns.map((column) => {
      const { id, name, type } = column;
      const isMapped = ({ element }: SchemaTree) =>
        ids?.has(element.name) ? ids.get(element.name) === id : element.name === name;
      const node = byId.get(id) ?? (isKafkaMetadataColumn(column) ? imported.find(isMapped) : undefined);
      if (node !== undefined) return this.#reader([root, node], type);
      return () => {
        this.#part.bytes += cellOverheadBytes;
        return null;
      };
    });
  }

  /** `type` is undefined for a field that was dropped. It is read all the same, for its levels. */
  #reader(path: SchemaTree[], type: ColumnType | undefined): ReadCell {
    const node = path.at(-1) as SchemaTree;
    const index = this.#chunkIndexes.get(node.element);
    if (index !== undefined) {
      const chunks = this.#footer.row_groups.flatMap(({ columns }) => columns[index]?.meta_data ?? []);
      const leaf = new LeafColumnReader({ file: this.#file, path, chunks }, type ?? "int", this.#part);
      this.#leaves.push(leaf);
      return () => leaf.take();
    }
    const firstLeaf = this.#leaves.length;
    const isRepeated = node.children[0]?.element.repetition_type === "REPEATED";
    const read = isRepeated ? this.#repeatedReader(path, type) : this.#structReader(path, type);
    const leaves = this.#leaves.slice(firstLeaf);
    const definition = getMaxDefinitionLevel(path);
    const isMap = typeof type === "object" && type.type === "map";
    return () => {
      const level = (leaves[0] as LeafColumnReader).definition;
      if (level >= (isRepeated ? definition + 1 : definition)) return read();
      for (const leaf of leaves) leaf.take();
      return level < definition ? null : isMap ? new Map() : [];
    };
  }

  #structReader(path: SchemaTree[], type: ColumnType | undefined): ReadCell {
    const fields = type === undefined ? [] : childColumnsOf(type);
    const children = (path.at(-1) as SchemaTree).children.map((child) => {
      const position = fields.findIndex(({ id }) => id === child.element.field_id);
      return { position, read: this.#reader([...path, child], fields[position]?.type) };
    });
    return () => {
      const cells = new Array<Cell>(fields.length).fill(null);
      for (const { position, read } of children) {
        const cell = read();
        if (position >= 0) cells[position] = cell;
      }
      return cells;
    };
  }

  /** For a list or a map with at least one entry. Iceberg requires the form with a repeated group. */
  #repeatedReader(path: SchemaTree[], type: ColumnType | undefined): ReadCell {
    const repeated = path.at(-1)?.children[0] as SchemaTree;
    const inner = [...path, repeated];
    const children = type === undefined ? [] : childColumnsOf(type);
    const firstLeaf = this.#leaves.length;
    const [first, second] = repeated.children.map((child, at) => this.#reader([...inner, child], children[at]?.type));
    const leaf = this.#leaves[firstLeaf];
    if (first === undefined || leaf === undefined)
      throw new Error("the Parquet file has a list in the legacy two-level encoding, which is not supported");
    const repetition = getMaxRepetitionLevel(inner);
    return () => {
      const entries: Cell[] = [];
      do entries.push(second === undefined ? first() : [first(), second()]);
      while (leaf.repetition === repetition);
      return second === undefined ? entries : mapOrEntries(entries as [Cell, Cell][]);
    };
  }
}

/** Other engines can write the key -0 and repeated keys, which a Map cannot hold. Merges write such entries unchanged. */
function mapOrEntries(entries: [Cell, Cell][]): Cell {
  const map = new Map(entries);
  return map.size < entries.length || entries.some(([key]) => Object.is(key, -0)) ? entries : map;
}
