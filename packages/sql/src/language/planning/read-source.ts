/**
 * Lists the columns of a row as it is read from a stream or table. Their order is: the value's columns, the headers,
 * ROWTIME, ROWPARTITION, ROWOFFSET, the key's columns, and the key's window. A *pseudocolumn* describes the record, and
 * is not declared by the user.
 */

import { bigintType, intType, type SqlType } from "../../common/values/sql-type.ts";
import { columnsWithRole, type DataSource } from "../sources/source.ts";
import { canonicalColumnText } from "./expression-text.ts";
import type { Relation, RelationColumn } from "./relation.ts";

/** The pseudocolumns, in the order of the row. */
const pseudoColumns: ReadonlyMap<string, SqlType> = new Map([
  ["ROWTIME", bigintType],
  ["ROWPARTITION", intType],
  ["ROWOFFSET", bigintType],
]);

/** Further pseudocolumns of rows with windowed keys. */
export const windowColumnNames = ["WINDOWSTART", "WINDOWEND"] as const;

export function pseudoColumn(source: string, name: string, type: SqlType): RelationColumn {
  return { source, name, type, isPseudo: true, isKey: false };
}

export function isWindowColumn({ name, isPseudo }: RelationColumn): boolean {
  return isPseudo && windowColumnNames.some((each) => each === name);
}

/** Names that are reserved for pseudocolumns. */
export const pseudoColumnNames: ReadonlySet<string> = new Set([...pseudoColumns.keys(), ...windowColumnNames]);

export function relationOfSource(source: DataSource, alias: string): Relation {
  const named = { source: alias, ...(alias === source.name ? {} : { sourceName: source.name }) };
  const own = (columns: readonly { name: string; type: SqlType }[], isKey: boolean): RelationColumn[] =>
    columns.map(({ name, type }) => ({ ...named, name, type, isPseudo: false, isKey }));
  const pseudo = (name: string, type: SqlType): RelationColumn => ({ ...named, ...pseudoColumn(alias, name, type) });
  const headers = source.columns.filter(({ role }) => role !== "key" && role !== "value");
  const keys = own(columnsWithRole(source, "key"), true);
  const before = [
    ...own(columnsWithRole(source, "value"), false),
    ...own(headers, false),
    ...[...pseudoColumns].map(([name, type]) => pseudo(name, type)),
  ];
  const window = source.window === undefined ? [] : windowColumnNames.map((name) => pseudo(name, bigintType));
  return {
    kind: source.kind,
    columns: [...before, ...keys, ...window],
    keys: keys.map(({ name, type }, index) => ({ name, type, texts: [canonicalColumnText(before.length + index)] })),
    window: source.window,
  };
}

/** The names of the values in a row that is read from the source, with pseudo columns such as ROWTIME. */
export function rowLayoutOf(source: DataSource): string[] {
  return relationOfSource(source, source.name).columns.map(({ name }) => name);
}
