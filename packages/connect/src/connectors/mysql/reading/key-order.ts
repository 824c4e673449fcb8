/** Reads a table in the order of its primary key, so that its snapshot can continue after the last written row. */
import { backquoteIdentifier } from "@samsa/env";
import type { TableName } from "../binlog/statements.ts";
import { quoteQualifiedName } from "../database.ts";
import type { Row } from "../records/change-records.ts";
import type { MysqlColumn } from "../records/table-mapping.ts";
import type { MysqlSourceRun } from "./source-run.ts";

/** These compare with a literal as they are sorted, unlike ENUM and FLOAT. */
const orderedTypes = /^(?:\w*int|decimal|(?:var)?(?:char|binary)|date|datetime|timestamp|uuid)\b/;

/** Empty if the snapshot cannot continue. */
export function orderedKeyOf(
  { context, shapeSettings }: MysqlSourceRun,
  table: string,
  columns: readonly MysqlColumn[],
): readonly MysqlColumn[] {
  if (context.config.profile !== "copy" || shapeSettings.keyColumnsOf(table) !== undefined) return [];
  const key = columns.filter(({ keyPosition }) => keyPosition >= 0).toSorted((a, b) => a.keyPosition - b.keyPosition);
  return key.every(({ type, isUcs2 }) => orderedTypes.test(type.text) && !isUcs2) ? key : [];
}

/** Returns the bytes of each value as hexadecimal. */
export const encodeKey = (key: readonly MysqlColumn[], row: Row): string[] =>
  key.map(({ name }) => Buffer.from(row[name] as Buffer).toString("hex"));

/** `last`: a result of `encodeKey`. MariaDB uses no index to compare whole rows, so each column has a condition. */
export function keyOrderClauses(table: TableName, key: readonly MysqlColumn[], last: readonly string[] = []): string {
  if (key.length === 0) return "";
  // A bare name would mean the selected expression.
  const names = key.map(({ name }) => `${quoteQualifiedName(table)}.${backquoteIdentifier(name)}`);
  const conditions = key.map((_, end) =>
    key
      .slice(0, end + 1)
      .map(
        (column, at) => `${names[at]} ${at < end ? "=" : ">"} ${literalOf(column, Buffer.from(last[at] ?? "", "hex"))}`,
      )
      .join(" AND "),
  );
  return `${last.length === key.length ? ` WHERE ${conditions.join(" OR ")}` : ""} ORDER BY ${names.join(", ")}`;
}

function literalOf({ type }: MysqlColumn, bytes: Buffer): string {
  // A number in a text would be compared as a double.
  if (/int|decimal/.test(type.text) && /^-?\d+(?:\.\d+)?$/.test(bytes.toString())) return bytes.toString();
  return `${type.text.includes("binary") ? "_binary" : "_utf8mb4"} X'${bytes.toString("hex")}'`;
}
