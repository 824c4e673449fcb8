/** Plans the reading of a stream or table. */
import { columnsOf, type Source } from "../sources/source.ts";
import { bigint, int, type SqlType } from "../values/sql-type.ts";
import { columnText } from "./expression-text.ts";
import type { Relation, RelationColumn } from "./relation.ts";

/** The pseudocolumns, in the order of the row. */
const pseudoColumns: ReadonlyMap<string, SqlType> = new Map([
  ["ROWTIME", bigint],
  ["ROWPARTITION", int],
  ["ROWOFFSET", bigint],
]);

/** Further pseudocolumns of rows with windowed keys. */
export const windowColumns = ["WINDOWSTART", "WINDOWEND"] as const;

/** Names that are reserved for pseudocolumns. */
export const pseudoColumnNames: ReadonlySet<string> = new Set([...pseudoColumns.keys(), ...windowColumns]);

/** The columns are laid out as in `Read`. */
export function relationOf(source: Source, alias: string): Relation {
  const named = { source: alias, ...(alias === source.name ? {} : { sourceName: source.name }) };
  const own = (columns: readonly { name: string; type: SqlType }[], isKey: boolean): RelationColumn[] =>
    columns.map(({ name, type }) => ({ ...named, name, type, isPseudo: false, isKey }));
  const pseudo = (name: string, type: SqlType): RelationColumn => ({
    ...named,
    name,
    type,
    isPseudo: true,
    isKey: false,
  });
  const headers = source.columns.filter(({ role }) => role !== "key" && role !== "value");
  const keys = own(columnsOf(source, "key"), true);
  const before = [
    ...own(columnsOf(source, "value"), false),
    ...own(headers, false),
    ...[...pseudoColumns].map(([name, type]) => pseudo(name, type)),
  ];
  const window = source.window === undefined ? [] : windowColumns.map((name) => pseudo(name, bigint));
  return {
    kind: source.kind,
    columns: [...before, ...keys, ...window],
    keys: keys.map(({ name, type }, index) => ({ name, type, texts: [columnText(before.length + index)] })),
    window: source.window,
  };
}
