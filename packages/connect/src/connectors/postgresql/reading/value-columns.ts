/** The columns that records have outside their key. SQL follows a rename only of these. */
import { type CatalogColumn, formatTableName, type TableName } from "../catalog/table-catalog.ts";
import type { TableMappingSettings } from "../records/table-mapping.ts";
import type { PublicationEntry } from "../replication/publication.ts";

/** A table with `message.key.columns` has no such column, because that setting goes by names too. */
export function valueColumnTest(
  table: TableName & { readonly published: PublicationEntry | undefined },
  { isIncluded, keyColumnsOf }: Pick<TableMappingSettings, "isIncluded" | "keyColumnsOf">,
): (column: CatalogColumn) => boolean {
  const tableName = formatTableName(table);
  return ({ name, isPrimaryKey, isInIdentityIndex }) =>
    !isPrimaryKey &&
    !isInIdentityIndex &&
    keyColumnsOf(tableName) === undefined &&
    isIncluded(tableName, name) &&
    (table.published?.columns?.includes(name) ?? true);
}
