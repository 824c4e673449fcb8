/**
 * Reads the children of a row in a read view, by the index that each foreign key has.
 *
 * Invariant: afterwards the view holds no metadata lock. DDL would wait for it, and all queries of the table behind that.
 */
import { backquoteIdentifier } from "@samsa/env";
import { estimateValueBytes } from "../../../connector/values/value-bytes.ts";
import { type MysqlDatabase, quoteQualifiedName } from "../database.ts";
import type { Row } from "../records/change-records.ts";
import type { MysqlColumn } from "../records/table-mapping.ts";
import type { ForeignKey } from "./foreign-keys.ts";

/** How much may still be read. */
export interface Room {
  rows: number;
  bytes: number;
}

/** Subtracts the row, and returns whether it fits. */
export function takeRoom(room: Room, row: Row): boolean {
  room.bytes -= estimateValueBytes(row);
  room.rows -= 1;
  return room.rows >= 0 && room.bytes >= 0;
}

/** Returns undefined if the rows do not fit, or cannot be read exactly. The view must have the savepoint `unlocked`. */
export async function readChildren(
  database: MysqlDatabase,
  key: ForeignKey,
  literals: readonly string[],
  room: Room,
): Promise<Row[] | undefined> {
  const { child, columns } = key;
  const conditions = columns.map(
    ({ name }, at) => `${backquoteIdentifier(child.table)}.${backquoteIdentifier(name)} = ${literals[at]}`,
  );
  const clauses = ` WHERE ${conditions.join(" AND ")} LIMIT ${Math.max(0, room.rows) + 1}`;
  if (database.flavor === "mariadb") return await readByHandler(database, key, `(${literals})${clauses}`, room);
  const rows = await collect(database.rows(child, child.columns, clauses), room);
  await database.query("ROLLBACK TO SAVEPOINT unlocked");
  return rows;
}

/** With a binlog, MariaDB keeps the lock of a SELECT until the end of its transaction. HANDLER has no select list. */
async function readByHandler(
  database: MysqlDatabase,
  { child, index }: ForeignKey,
  search: string,
  room: Room,
): Promise<Row[] | undefined> {
  const read = `HANDLER ${backquoteIdentifier(child.table)} READ ${backquoteIdentifier(index)} = ${search}`;
  const isExact = !child.columns.some(needsSelectList);
  await database.query(`HANDLER ${quoteQualifiedName(child)} OPEN`);
  let rows = await collect(database.rowsOf(read, isExact ? child.columns : []), room);
  const floats = child.columns.filter(({ type }) => /^(?:float|double)/.test(type.text));
  if (rows?.length && floats.length > 0) {
    // The text of a FLOAT has only six digits.
    const exact = await database.execute(read);
    rows = rows.map((row, at) => ({
      ...row,
      ...Object.fromEntries(floats.map(({ name }) => [name, exact[at]?.[name]])),
    }));
  }
  await database.query(`HANDLER ${backquoteIdentifier(child.table)} CLOSE`);
  // A statement that the reader has not come to can have renamed a column.
  const hasColumns = child.columns.every(({ name }) => Object.hasOwn(rows?.[0] ?? {}, name));
  return (isExact && hasColumns) || rows?.length === 0 ? rows : undefined;
}

const needsSelectList = ({ type, isUcs2, isInvisible, isLoggedAsBytes }: MysqlColumn): boolean =>
  isUcs2 || isInvisible || isLoggedAsBytes || /^year\(2\)|^(?:decimal|bigint).*zerofill/.test(type.text);

/** It reads to the end, because the connection is only usable then. */
async function collect(rows: AsyncIterable<Row>, room: Room): Promise<Row[] | undefined> {
  let collected: Row[] | undefined = [];
  for await (const row of rows)
    if (takeRoom(room, row)) collected?.push(row);
    else collected = undefined;
  return collected;
}
