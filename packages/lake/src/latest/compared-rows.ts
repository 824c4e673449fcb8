/** For `samsa connect verify`: the rows that a reader of a table gets. */
import { createValuePrinter } from "@samsa/values";
import { type Column, isKafkaMetadataColumn, isSupportedColumn, kafkaMetadataColumns } from "../columns/column.ts";
import { valueTypeOfColumn } from "../columns/column-types.ts";
import { readParquetInRowChunks } from "../files/read-parquet.ts";
import { isDeleteManifest, readCurrentManifests, readDeletedRows } from "../table/live-files.ts";
import { fieldIdsFromNameMapping } from "../table/name-mapping.ts";
import {
  committedOffsetsOf,
  currentSchema,
  keepsOnlyLatestRows,
  type TableMetadata,
  typeMappingVersionOf,
} from "../table/table-metadata.ts";
import type { Warehouse } from "../table/warehouse.ts";

export interface ComparedState {
  readonly isLatest: boolean;
  /** A table of an earlier release has the columns of Debezium's envelope instead. */
  readonly hasRowColumns: boolean;
  /** Before which the table has all records, by partition. */
  readonly offsets: readonly [number, number][];
  readonly columns: readonly Column[];
}

export interface ComparedPage {
  readonly columns: readonly Column[];
  /** The texts of the columns, followed by `kafka_key` and `kafka_unfit`. Nested values are JSON, and bytes base64. */
  readonly rows: readonly (readonly (string | null)[])[];
}

const pageRowsMax = 2000;
const pageCharactersMax = 4 * 1024 * 1024;

const columnsOf = (metadata: TableMetadata): Column[] =>
  currentSchema(metadata).fields.filter((column) => isSupportedColumn(column) && !isKafkaMetadataColumn(column));

export const comparedStateOf = (metadata: TableMetadata): ComparedState => ({
  isLatest: keepsOnlyLatestRows(metadata),
  hasRowColumns: typeMappingVersionOf(metadata) > 1,
  offsets: [...committedOffsetsOf(metadata)],
  columns: columnsOf(metadata),
});

export async function* readComparedRows(
  metadata: TableMetadata,
  warehouse: Warehouse,
): AsyncGenerator<ComparedPage, void> {
  const columns = columnsOf(metadata);
  const read = [...columns, kafkaMetadataColumns[3], kafkaMetadataColumns[5]];
  const printers = read.map(({ type }) => createValuePrinter(valueTypeOfColumn(type)));
  const manifests = await readCurrentManifests(warehouse, metadata);
  const deleted = await readDeletedRows(warehouse, manifests);
  const mappedIds = () => fieldIdsFromNameMapping(metadata);
  let rows: (string | null)[][] = [];
  let characters = 0;
  for (const { data_file: file } of manifests.flatMap((each) => (isDeleteManifest(each) ? [] : each.entries))) {
    const gone = deleted?.get(file.file_path);
    let position = 0;
    for (const cells of readParquetInRowChunks(await warehouse.read(file.file_path), read, mappedIds))
      for (let row = 0; row < (cells[0]?.length ?? 0); row++, position++) {
        if (gone?.has(position)) continue;
        const texts = printers.map((print, at) => {
          const cell = cells[at]?.[row] ?? null;
          return cell === null ? null : typeof cell === "number" && !Number.isFinite(cell) ? String(cell) : print(cell);
        });
        for (const text of texts) characters += text?.length ?? 0;
        if (rows.push(texts) < pageRowsMax && characters < pageCharactersMax) continue;
        yield { columns, rows };
        [rows, characters] = [[], 0];
      }
  }
  yield { columns, rows };
}
