/** The foreign keys whose actions can change a table that is read, also through tables that are not. */
import { type ForeignKeyClause, parseForeignKeys, type TableName } from "../binlog/statements.ts";
import { type CatalogTable, fullTableName, readCatalogTables, readColumnsOfTables } from "../catalog.ts";
import type { MysqlDatabase } from "../database.ts";
import type { MysqlColumn } from "../records/table-mapping.ts";

export interface ForeignKey extends Pick<ForeignKeyClause, "index" | "onDelete" | "onUpdate"> {
  readonly child: ChildTable;
  /** The full name. */
  readonly parent: string;
  readonly columns: readonly ReferencingColumn[];
  /** The server computes other values of a row when these columns change. */
  readonly hasComputedValues: boolean;
  /** The binlog has the history rows of a system-versioned table among its changes. */
  readonly isVersioned: boolean;
  /** In a system-versioned parent, a deletion is an update of this column. */
  readonly parentPeriodEnd: string | undefined;
}

export interface ReferencingColumn extends MysqlColumn {
  readonly parentColumn: string;
}

export interface ChildTable extends CatalogTable {
  readonly columns: readonly MysqlColumn[];
}

export interface ForeignKeys {
  readonly keys: readonly ForeignKey[];
  /** The user may not see whether other foreign keys change these parents. */
  readonly hiddenParents: readonly string[];
}

/** Since MySQL 9.6, the server executes and logs the actions of foreign keys by default. */
const areCascadesInBinlog = async (server: MysqlDatabase): Promise<boolean> =>
  (await server.variable("innodb_native_foreign_keys")) === "OFF";

/** The result is empty if the binlog has the changes of foreign keys. */
export async function readForeignKeys(
  server: MysqlDatabase,
  isRead: (table: TableName) => boolean,
): Promise<ForeignKeys> {
  if (await areCascadesInBinlog(server)) return { keys: [], hiddenParents: [] };
  const found = await server.query(
    `SELECT DISTINCT TABLE_SCHEMA, TABLE_NAME FROM information_schema.KEY_COLUMN_USAGE
      WHERE REFERENCED_TABLE_NAME IS NOT NULL ORDER BY 1, 2`,
  );
  const children = found.map((row) => ({ database: String(row.TABLE_SCHEMA), table: String(row.TABLE_NAME) }));
  const visited = new Map(children.filter(isRead).map((table) => [fullTableName(table), table]));
  const clauses = new Map<string, readonly ForeignKeyClause[]>();
  const hiddenParents: string[] = [];
  for (const [name, table] of visited) {
    // MariaDB hides REFERENTIAL_CONSTRAINTS, which has the actions, from users who only have SELECT.
    const definition = await server.definition(table);
    if (definition === "" && !isRead(table) && (await server.access(table)) !== "missing") hiddenParents.push(name);
    const own = parseForeignKeys(definition, table.database).filter((each) => each.onDelete ?? each.onUpdate);
    if (own.length > 0) clauses.set(name, own);
    for (const { parent } of own) visited.set(fullTableName(parent), parent);
  }
  if (clauses.size === 0) return { keys: [], hiddenParents };
  const listed = (await readCatalogTables(server)).filter((table) => visited.has(fullTableName(table)));
  const columns = await readColumnsOfTables(server, listed);
  const tables = new Map(
    listed.map((table) => [fullTableName(table), { ...table, columns: columns.get(fullTableName(table)) ?? [] }]),
  );
  const keys = [...tables].flatMap(([name, child]) =>
    (clauses.get(name) ?? []).flatMap((clause) => resolve(clause, child, tables.get(fullTableName(clause.parent)))),
  );
  return { keys, hiddenParents };
}

const columnOf = (table: ChildTable | undefined, name = ""): MysqlColumn | undefined =>
  table?.columns.find((column) => column.name.toLowerCase() === name.toLowerCase());

const periodEndOf = (table: ChildTable | undefined): string | undefined =>
  Object.entries(table?.roles ?? {}).find(([, role]) => role.endsWith("end"))?.[0];

/** Returns none if the child was altered meanwhile. The binlog then has that statement. */
function resolve(clause: ForeignKeyClause, child: ChildTable, parent: ChildTable | undefined): ForeignKey[] {
  const columns = clause.columns.flatMap((name, at) => {
    const column = columnOf(child, name);
    const parentColumn = columnOf(parent, clause.parentColumns[at])?.name ?? clause.parentColumns[at] ?? "";
    return column === undefined ? [] : [{ ...column, parentColumn }];
  });
  if (columns.length < clause.columns.length) return [];
  const isComputed = ({ name, type, parentColumn }: ReferencingColumn): boolean =>
    child.columns.some(({ generation }) => generation?.toLowerCase().includes(name.toLowerCase())) ||
    // InnoDB copies the padding of a CHAR.
    (type.text.startsWith("varchar") && columnOf(parent, parentColumn)?.type.text.startsWith("char") === true);
  const parentPeriodEnd = periodEndOf(parent);
  return [
    {
      child,
      parent: fullTableName(clause.parent),
      columns,
      index: clause.index,
      onDelete: clause.onDelete,
      onUpdate: clause.onUpdate,
      hasComputedValues: columns.some(isComputed),
      isVersioned: (parentPeriodEnd ?? periodEndOf(child)) !== undefined,
      parentPeriodEnd,
    },
  ];
}

/** Returns the keys whose actions can follow from those of `first`, with these. `isDeletion`: of their parent's row. */
export function chainOf(keys: readonly ForeignKey[], first: ForeignKey, isDeletion: boolean): Set<ForeignKey> {
  const [afterDeletion, afterUpdate] = [new Set<ForeignKey>(), new Set<ForeignKey>()];
  function visit(key: ForeignKey, followsDeletion: boolean): void {
    const visited = followsDeletion ? afterDeletion : afterUpdate;
    const action = followsDeletion ? key.onDelete : key.onUpdate;
    if (action === undefined || visited.has(key)) return;
    visited.add(key);
    const deletes = followsDeletion && action === "cascade";
    const isChanged = ({ parentColumn }: ReferencingColumn): boolean =>
      key.columns.some(({ name }) => name === parentColumn);
    for (const next of keys)
      if (next.parent === fullTableName(key.child) && (deletes || next.columns.some(isChanged))) visit(next, deletes);
  }
  visit(first, isDeletion);
  return new Set([...afterDeletion, ...afterUpdate]);
}
