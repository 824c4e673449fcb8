/** Data files: writes rows as Parquet. Only the compressed file and one page of each column are in memory. */
import type { ColumnMetaData, FileMetaData, RowGroup, SchemaElement } from "hyparquet";
import { ByteWriter } from "hyparquet-writer";
import { writeMetadata } from "hyparquet-writer/src/metadata.js";
import type { Cell, Column } from "../columns/column.ts";
import { type ColumnMetrics, columnBoundBytesMax, columnMetricsOf } from "./column-metrics.ts";
import { LeafColumnWriter, type RowGroupByteCounter } from "./leaf-writer.ts";
import { type ParquetSchemaNode, toParquetSchema } from "./parquet-schema.ts";

export const rowsPerRowGroup = 100_000;
/** Engines decode a row group at once. This limits its values before compression. */
const rowGroupBytes = 32 * 1024 * 1024;
/** Smaller row groups are decoded in a merge, so that they become larger ones. */
const copiedShareMin = 1 / 5;
/** "PAR1". */
const magic = 0x31524150;
/** The files of earlier releases have `samsa`, and other statistics. */
const createdBy = "samsa version 2";

export interface FinishedParquetFile {
  readonly bytes: Buffer;
  readonly rows: number;
  readonly metrics: ColumnMetrics;
}

type AddCell = (cell: Cell, repetition: number) => void;

export class ParquetFileWriter {
  readonly #elements: SchemaElement[];
  readonly #leaves: LeafColumnWriter[] = [];
  readonly #adders: AddCell[] = [];
  /** Of each column. */
  readonly #firstLeaves: number[] = [];
  readonly #ids: readonly number[];
  /** Of each column, 1 if a null was added. */
  readonly #nulls: Uint8Array;
  readonly #bytes = new ByteWriter();
  readonly #groups: RowGroup[] = [];
  readonly #group: RowGroupByteCounter = { bytes: 0 };
  #groupRows = 0;
  #rows = 0;

  /** All columns must be supported. */
  constructor(columns: readonly Column[]) {
    const { elements, nodes } = toParquetSchema(columns);
    this.#elements = elements;
    this.#ids = columns.map(({ id }) => id);
    this.#nulls = new Uint8Array(columns.length);
    for (const node of nodes) {
      this.#firstLeaves.push(this.#leaves.length);
      this.#adders.push(this.#adderOf(node));
    }
    this.#bytes.appendUint32(magic);
  }

  get rows(): number {
    return this.#rows;
  }

  /** Whether the file lacks the column with this id, or a row has null in it. Copied rows do not count. */
  hasNull(id: number): boolean {
    return this.#nulls[this.#ids.indexOf(id)] !== 0;
  }

  /** `cells`: the values of each column. */
  add(cells: readonly (readonly Cell[])[]): void {
    for (let row = 0, rows = cells[0]?.length ?? 0; row < rows; row++) {
      for (let index = 0; index < this.#adders.length; index++) this.addCell(index, cells[index]?.[row] ?? null);
      this.endRow();
    }
  }

  /** Each column gets one value or null, then `endRow` follows. */
  addCell(column: number, cell: Cell): void {
    if (cell === null) this.#nulls[column] = 1;
    (this.#adders[column] as AddCell)(cell, 0);
  }

  /** Like `addCell`, for a column of text. The bytes must be valid UTF-8. */
  addText(column: number, bytes: Uint8Array, start: number, end: number): void {
    (this.#leaves[this.#firstLeaves[column] as number] as LeafColumnWriter).addBytes(bytes, start, end);
  }

  endRow(): void {
    this.#rows++;
    if (++this.#groupRows >= rowsPerRowGroup || this.#group.bytes >= rowGroupBytes) this.#endGroup();
  }

  /** Appends all rows of another file without decoding them. Returns false if it does not suit, and adds nothing then. */
  copy(bytes: Buffer, { created_by: writer, schema, row_groups: groups }: FileMetaData): boolean {
    const shares = groups.map((group) =>
      Math.max(Number(group.num_rows) / rowsPerRowGroup, Number(group.total_byte_size) / rowGroupBytes),
    );
    const isLarge = shares.reduce((sum, share) => sum + share, 0) >= groups.length * copiedShareMin;
    if (writer !== createdBy || !isLarge || layoutOf(schema) !== layoutOf(this.#elements)) return false;
    this.#endGroup();
    for (const group of groups) {
      const chunks = this.#leaves.map(({ node }, index): ColumnMetaData => {
        const chunk = group.columns[index]?.meta_data as ColumnMetaData;
        const [from, to] = [Number(chunk.data_page_offset), this.#bytes.offset];
        this.#bytes.appendBytes(bytes.subarray(from, from + Number(chunk.total_compressed_size)));
        return { ...chunk, path_in_schema: [...node.path], data_page_offset: BigInt(to) };
      });
      this.#addGroup(chunks, Number(group.num_rows));
      this.#rows += Number(group.num_rows);
    }
    return true;
  }

  finish(): FinishedParquetFile {
    this.#endGroup();
    const footer = { version: 1, created_by: createdBy, num_rows: BigInt(this.#rows), metadata_length: 0 };
    writeMetadata(this.#bytes, { ...footer, schema: this.#elements, row_groups: this.#groups }, columnBoundBytesMax);
    this.#bytes.appendUint32(magic);
    const nodes = this.#leaves.map(({ node }) => node);
    const bytes = Buffer.from(this.#bytes.buffer, 0, this.#bytes.offset);
    return { bytes, rows: this.#rows, metrics: columnMetricsOf(nodes, this.#groups) };
  }

  #endGroup(): void {
    if (this.#groupRows === 0) return;
    const chunks = this.#leaves.map((leaf) => leaf.endChunk(this.#bytes));
    this.#addGroup(chunks, this.#groupRows);
    this.#groupRows = 0;
    this.#group.bytes = 0;
  }

  #addGroup(chunks: readonly ColumnMetaData[], rows: number): void {
    this.#groups.push({
      columns: chunks.map((chunk) => ({ file_offset: chunk.data_page_offset, meta_data: chunk })),
      total_byte_size: chunks.reduce((sum, chunk) => sum + chunk.total_uncompressed_size, 0n),
      total_compressed_size: chunks.reduce((sum, chunk) => sum + chunk.total_compressed_size, 0n),
      num_rows: BigInt(rows),
    });
  }

  /** Splits nested values into the values and levels of their leaves. */
  #adderOf(node: ParquetSchemaNode): AddCell {
    const { column, definition, repetition: depth } = node;
    if (typeof column.type === "string") {
      const leaf = new LeafColumnWriter(node, this.#group);
      this.#leaves.push(leaf);
      return (cell, repetition) =>
        cell === null ? leaf.addNull(definition - 1, repetition) : leaf.add(cell, repetition);
    }
    const firstLeaf = this.#leaves.length;
    const children = node.children.map((child) => this.#adderOf(child));
    const leaves = this.#leaves.slice(firstLeaf);
    const [first, second] = children as [AddCell, AddCell];
    const { type } = column.type;
    return (cell, repetition) => {
      let next = repetition;
      if (cell === null || (type !== "struct" && ((cell as Cell[]).length ?? (cell as Map<Cell, Cell>).size) === 0)) {
        for (const leaf of leaves) leaf.addNull(cell === null ? definition - 1 : definition, repetition);
      } else if (type === "struct") {
        for (const [index, add] of children.entries()) add((cell as Cell[])[index] ?? null, repetition);
      } else if (type === "list") {
        for (const item of cell as Cell[]) {
          first(item, next);
          next = depth + 1;
        }
      } else {
        for (const [key, value] of cell as Map<Cell, Cell>) {
          first(key, next);
          second(value, next);
          next = depth + 1;
        }
      }
    };
  }
}

/** Everything of a schema that decides about its pages. Names do not. */
function layoutOf(elements: readonly SchemaElement[]): string {
  return elements.map((each) => [each.field_id, each.type, each.num_children, each.precision].join()).join(" ");
}
