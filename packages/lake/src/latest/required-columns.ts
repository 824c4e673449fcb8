/** The columns by which a table with the latest rows finds the row that a record replaces. Engines can drop columns. */
import { recordColumns } from "../columns/column.ts";
import { currentSchema, hasLatestRows, offsetsOf, type TableMetadata } from "../table/table-metadata.ts";

const [partitionColumn, , timestampColumn, keyColumn] = recordColumns;

/** Returns their original names. Partitions and timestamps only order the records of different partitions. */
export function missingRequiredColumns(metadata: TableMetadata): readonly string[] {
  if (!hasLatestRows(metadata)) return [];
  const hasSeveralPartitions = [...offsetsOf(metadata).keys()].some((partition) => partition > 0);
  const required = hasSeveralPartitions ? [keyColumn, partitionColumn, timestampColumn] : [keyColumn];
  const { fields } = currentSchema(metadata);
  return required.filter(({ id }) => !fields.some((column) => column.id === id)).map(({ name }) => name);
}
