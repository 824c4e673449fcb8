/** For `samsa connect verify`: the rows that a table has, and those that records would give it, in one form. */
import { hash } from "node:crypto";
import type { RawRecord } from "@samsa/client/internals";
import {
  type Cell,
  type Column,
  isKafkaMetadataColumn,
  isSupportedColumn,
  kafkaMetadataColumns,
} from "../columns/column.ts";
import type { DecodedRecord } from "../columns/decoded-record.ts";
import { toTableRows } from "../columns/table-rows.ts";
import { readParquetInRowChunks } from "../files/read-parquet.ts";
import { isDeleteManifest, readCurrentManifests, readDeletedRows } from "../table/live-files.ts";
import { fieldIdsFromNameMapping } from "../table/name-mapping.ts";
import { currentSchema, type TableMetadata, typeMappingVersionOf } from "../table/table-metadata.ts";
import type { Warehouse } from "../table/warehouse.ts";
import { RecordDecoder, type RecordDecoderOptions } from "../values/record-decoder.ts";

/** The text of `kafka_key`, and a hash of the values. */
export type RowDigest = readonly [key: string, digest: string];

export interface RecordToCompare {
  readonly key: Buffer | null;
  readonly value: Buffer | null;
  readonly headers: readonly { readonly key: string; readonly value: Buffer | null }[];
}

const pageRows = 5000;
const [keyColumn, unfitColumn] = [kafkaMetadataColumns[3], kafkaMetadataColumns[5]];

/** A long is a number or a bigint. */
function textOf(cell: Cell | undefined): unknown {
  if (cell === null || cell === undefined) return null;
  if (typeof cell !== "object") return String(cell);
  if (ArrayBuffer.isView(cell)) return Buffer.from(cell).toString("base64");
  return Array.from(Symbol.iterator in cell ? (cell as Iterable<Cell>) : Object.values<Cell>(cell), textOf);
}

export class ComparedRows {
  readonly #metadata: TableMetadata;
  readonly #decoder: RecordDecoder;

  constructor(metadata: TableMetadata, options: Pick<RecordDecoderOptions, "topic" | "values" | "listed">) {
    this.#metadata = metadata;
    this.#decoder = new RecordDecoder({ ...options, mapping: typeMappingVersionOf(metadata), isLatest: true });
  }

  /** Only the fields of `sample` are compared, because the table keeps columns that its source has dropped. */
  async expected(sample: RecordToCompare | undefined, records: readonly RecordToCompare[]): Promise<RowDigest[]> {
    const columns = currentSchema(this.#metadata).fields.filter(isSupportedColumn);
    const indexes = (await this.#columnsOf(sample)).map(({ id }) => columns.findIndex((each) => each.id === id));
    const { rows } = toTableRows(columns, await this.#decode(records));
    return Array.from(rows, ({ cells }) => digestOf(indexes.map((at) => cells[at])));
  }

  async *stored(sample: RecordToCompare | undefined, warehouse: Warehouse): AsyncGenerator<RowDigest[], void> {
    const columns = await this.#columnsOf(sample);
    const manifests = await readCurrentManifests(warehouse, this.#metadata);
    const deleted = await readDeletedRows(warehouse, manifests);
    const mappedIds = () => fieldIdsFromNameMapping(this.#metadata);
    let page: RowDigest[] = [];
    for (const { data_file: file } of manifests.flatMap((each) => (isDeleteManifest(each) ? [] : each.entries))) {
      const gone = deleted?.get(file.file_path);
      let position = 0;
      for (const cells of readParquetInRowChunks(await warehouse.read(file.file_path), columns, mappedIds))
        for (let row = 0; row < (cells[0]?.length ?? 0); row++, position++) {
          if (gone?.has(position) || page.push(digestOf(cells.map((column) => column[row]))) < pageRows) continue;
          yield page;
          page = [];
        }
    }
    yield page;
  }

  /** The key comes first. A value without a column is in `kafka_unfit`. */
  async #columnsOf(sample: RecordToCompare | undefined): Promise<Column[]> {
    const [decoded] = await this.#decode(sample === undefined ? [] : [sample]);
    const names = new Set(Array.from(decoded?.fields?.keys() ?? [], (name) => name.toLowerCase()));
    const isCompared = (column: Column): boolean =>
      isSupportedColumn(column) && !isKafkaMetadataColumn(column) && names.has(column.name.toLowerCase());
    return [keyColumn, unfitColumn, ...currentSchema(this.#metadata).fields.filter(isCompared)];
  }

  async #decode(records: readonly RecordToCompare[]): Promise<DecodedRecord[]> {
    const decoded: DecodedRecord[] = [];
    for (const { key, value, headers } of records) {
      const view = { headers } as RawRecord["headers"];
      const raw = {
        offset: 0,
        timestamp: 0,
        timestampType: "create",
        leaderEpoch: 0,
        key,
        value,
        headers: view,
      } as const;
      await this.#decoder.prepare(raw);
      decoded.push(this.#decoder.decode(0, raw));
    }
    return decoded;
  }
}

function digestOf([key, ...values]: readonly (Cell | undefined)[]): RowDigest {
  return [String(key), hash("sha1", JSON.stringify(values.map(textOf)), "base64")];
}
