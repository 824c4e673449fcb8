/** Prepares a stream or table for writing if its format has a schema registry, because encoding is synchronous. */
import { hasWrappedColumns } from "../../storage/formats/create-format.ts";
import { columnsWithRole, type DataSource } from "./source.ts";

/** Fetches the schemas with which keys and values are written. Rejects if the columns do not fit them. */
export async function fetchWriterSchemas(source: DataSource): Promise<void> {
  if (source.envelope !== undefined) return;
  for (const part of ["key", "value"] as const) {
    const [format, columns] = [source[`${part}Format`], columnsWithRole(source, part)];
    if (part === "value" || columns.length > 0)
      await format.schemas?.ready(columns, hasWrappedColumns(format, columns, part));
  }
}
