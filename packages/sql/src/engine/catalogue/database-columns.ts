/**
 * Lets a stream or table over a database's change events (it has an `envelope`) follow renamed and dropped columns.
 * Older records still have the old names, so `formerColumns` maps each old name to the current one, or to undefined
 * after a drop. Each view keeps the columns that it was planned with.
 */
import type { DataSource } from "../../language/sources/source.ts";
import { hadName } from "../../storage/formats/row-format.ts";
import { type Catalogue, queriesUsingSource } from "./catalogue.ts";

/**
 * Whether the source's value columns may change freely. Only views may read it, whose plans have a `relation`: a query
 * in ksqlDB's language needs the positions of the columns for its state.
 */
export function followsDatabase(source: DataSource, catalogue: Catalogue): boolean {
  return (
    source.envelope !== undefined &&
    queriesUsingSource(source, catalogue).readers.every(({ plan }) => "relation" in plan)
  );
}

/** Remembers the columns of `old` that `next` lacks. `renames` has their new names, as far as they are known. */
export function withFormerColumns(
  next: DataSource,
  old: DataSource | undefined,
  renames: ReadonlyMap<string, string> = new Map(),
): DataSource {
  if (old?.envelope === undefined) return next;
  const exists = (name: string): boolean =>
    next.columns.some((column) => column.name === name || hadName(column, name));
  const formerColumns = new Map<string, string | undefined>();
  for (const former of [
    ...(old.formerColumns?.keys() ?? []),
    ...old.columns.flatMap(({ name, formerNames = [] }) => [name, ...formerNames]),
    ...renames.keys(),
  ]) {
    const last = old.formerColumns?.get(former) ?? former;
    const current = renames.get(last) ?? last;
    if (current !== former || !exists(former)) formerColumns.set(former, current === former ? undefined : current);
  }
  return formerColumns.size === 0 ? next : { ...next, formerColumns };
}
