/** The connector's role needs no privilege for a column that the publication or the settings leave out. */
import { quoteIdentifier } from "@samsa/env";
import { parseMessageKeyColumns, tableNameMatcher } from "../debezium/table-names.ts";
import { formatTableName, type PostgresTableInfo, quoteTableName } from "./catalog/table-catalog.ts";
import type { PublicationState } from "./replication/publication.ts";
import type { PostgresSettings } from "./settings.ts";

/** Returns the tables with `isReadable` for the columns that the source reads. By default, the lists decide these. */
export function withColumnGrants(
  tables: readonly PostgresTableInfo[],
  {
    settings,
    publication,
  }: { readonly settings: PostgresSettings; readonly publication: PublicationState | undefined },
  isIncluded?: (table: string, column: string) => boolean,
): PostgresTableInfo[] {
  const isListed = tableNameMatcher(settings["column.include.list"], settings["column.exclude.list"]);
  const customKeyOf = parseMessageKeyColumns(settings["message.key.columns"]);
  return tables.map((table) => {
    const { deniedColumns, hasKey, hasSchemaUsage } = table;
    if (deniedColumns === null) return table;
    const name = formatTableName(table);
    const published = publication?.of(table)?.columns;
    const needed = deniedColumns.filter(({ name: column, isKey }) => {
      if (published?.includes(column) === false) return false;
      // Without a key, the snapshot compares whole rows with the changes.
      if (isKey || !hasKey || customKeyOf(name)?.includes(column)) return true;
      return isIncluded?.(name, column) ?? isListed(`${name}.${column}`);
    });
    const isPartial = needed.length > 0 && needed.length < deniedColumns.length;
    const isReadable = hasSchemaUsage && needed.length === 0;
    return { ...table, isReadable, ...(isPartial && { neededGrants: needed.map((each) => each.name) }) };
  });
}

export function grantSelectStatement(table: PostgresTableInfo, user: string): string {
  const columns = table.neededGrants === undefined ? "" : ` (${table.neededGrants.map(quoteIdentifier).join(", ")})`;
  return `GRANT SELECT${columns} ON ${quoteTableName(table)} TO ${quoteIdentifier(user)}`;
}
