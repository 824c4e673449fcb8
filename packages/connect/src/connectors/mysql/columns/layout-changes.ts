/** What a statement does to the layouts of tables, step by step. */
import type { BinlogStatement, TableName } from "../binlog/statements.ts";
import { fullTableName } from "../catalog.ts";
import type { ColumnHistory, LayoutChange } from "./column-history.ts";

/** `stored` returns a name as the server stores it. */
export function layoutChangesOf(
  statement: BinlogStatement,
  history: ColumnHistory,
  stored: (table: TableName) => TableName,
): LayoutChange[] {
  const nameOf = (table: TableName): string => fullTableName(stored(table));
  const dropAll = (tables: readonly string[]): LayoutChange[] => tables.map((table) => ({ type: "drop", table }));
  if (statement.type === "dropDatabase") {
    const prefix = nameOf({ database: statement.database, table: "" });
    return dropAll(history.tables.filter((table) => table.startsWith(prefix)));
  }
  if (statement.type === "create") {
    const { definition, isEmpty } = statement;
    const table = nameOf(statement.table);
    // IF NOT EXISTS leaves a table as it is.
    if (!isEmpty && history.layoutOf(table) !== undefined) return [];
    if ("table" in definition) return [{ type: "copy", table, source: nameOf(definition) }];
    return [{ type: "create", table, names: definition }];
  }
  if (statement.type !== "alter" && statement.type !== "dropOrRename") return [];
  const [tables, { edits = [] }] = [statement.tables.map(nameOf), statement];
  const altered = tables.slice(0, edits.length > 0 ? 1 : 0).map((table) => ({ type: "alter", table, edits }) as const);
  if (statement.type === "alter") return altered;
  if (statement.targets.length === 0) return dropAll(tables);
  const moved = statement.targets.map(
    (target, at) => ({ type: "move", table: nameOf(target), source: tables[at] ?? "" }) as const,
  );
  return [...altered, ...moved.filter(({ table, source }) => table !== source)];
}
