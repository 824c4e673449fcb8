/** The columns by which a table with the latest rows finds the row that a record replaces. Engines can drop columns. */
import { kafkaMetadataColumns } from "../columns/column.ts";
import { committedOffsetsOf, currentSchema, keepsOnlyLatestRows, type TableMetadata } from "../table/table-metadata.ts";

const [partitionColumn, , timestampColumn, keyColumn] = kafkaMetadataColumns;

export function lacksKeyColumn(metadata: TableMetadata): boolean {
  return keepsOnlyLatestRows(metadata) && !hasColumn(metadata, keyColumn.id);
}

/** Returns the original name of a dropped column that orders the records of different partitions. */
export function findMissingOrderColumn(metadata: TableMetadata): string | undefined {
  if (!keepsOnlyLatestRows(metadata) || ![...committedOffsetsOf(metadata).keys()].some((partition) => partition > 0))
    return undefined;
  return [partitionColumn, timestampColumn].find(({ id }) => !hasColumn(metadata, id))?.name;
}

function hasColumn(metadata: TableMetadata, id: number): boolean {
  return currentSchema(metadata).fields.some((column) => column.id === id);
}
