/** PostgreSQL cuts the names of tables and columns to 63 bytes, without an error. */
import { RecordRefused } from "../../connector/index.ts";
import { memoize } from "../../connector/memoize.ts";
import type { Row, RowChange } from "../../connector/rows/row-change.ts";

const nameBytesMax = 63;

export function truncatePostgresIdentifier(name: string): string {
  if (Buffer.byteLength(name) <= nameBytesMax) return name;
  return name.slice(0, new TextEncoder().encodeInto(name, new Uint8Array(nameBytesMax)).read);
}

/** Throws RecordRefused if two columns get the same name. */
export function withTruncatedColumnNames(changes: readonly RowChange[]): RowChange[] {
  const names = new Map<string, string>();
  const truncate = (name: string): string => memoize(names, name, () => truncatePostgresIdentifier(name));
  return changes.map((change) => renameColumns(change, truncate));
}

function renameColumns(change: RowChange, truncate: (name: string) => string): RowChange {
  const renamed = (row: Row | undefined): Row | undefined => {
    if (row === undefined || [...row.keys()].every((name) => truncate(name) === name)) return row;
    const stored = new Map(Array.from(row, ([name, value]) => [truncate(name), value]));
    const lost = [...row].find(([name, value]) => stored.get(truncate(name)) !== value);
    if (lost === undefined) return stored;
    throw new RecordRefused(
      change.record,
      `several fields begin with ${truncate(lost[0])}, and PostgreSQL keeps only these ${nameBytesMax} bytes of a name. Rename them with the transform ReplaceField`,
    );
  };
  return { ...change, key: renamed(change.key), row: renamed(change.row), before: renamed(change.before) };
}
