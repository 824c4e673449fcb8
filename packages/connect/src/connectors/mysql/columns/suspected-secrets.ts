/**
 * Which columns can be an excluded one if no statement says what has become of it. Each function returns the excluded
 * column's full name by the names of those columns.
 */
import { ConfigurationRefused } from "../../../connector/index.ts";
import type { ColumnExclusions } from "../../debezium/exclusions/column-exclusions.ts";
import { isSameName, type NumberedColumn } from "./table-layout.ts";

export type Origins = ReadonlyMap<string, string>;

/** The table was created again. If it lacks an excluded column, a dump may have that column under a new name. */
export function suspectsInCreatedTable(exclusions: ColumnExclusions, table: string, names: readonly string[]): Origins {
  const { current, former } = exclusions.namesOf(table);
  const [, origin] = [...exclusions.secretsOf(table)].find(([secret]) => !has(names, secret)) ?? [];
  const unknown = names.filter((name) => !has(current, name) && !has(former, name));
  return new Map(origin === undefined ? [] : unknown.map((name) => [name, origin]));
}

/**
 * The table has other columns, and the binlog does not say why. If columns were only dropped or appended, and all
 * excluded ones remain, then only the appended ones are suspects. Otherwise any column is one, and the user must decide.
 */
export function suspectsAfterUnseenChange(
  exclusions: ColumnExclusions,
  table: string,
  columns: readonly NumberedColumn[],
): Origins {
  const secrets = exclusions.secretsOf(table);
  const [origin] = secrets.values();
  if (origin === undefined) return new Map();
  const { current } = exclusions.namesOf(table);
  // The columns of the key are copied in any case.
  const names = columns.flatMap(({ name, isKey }) => (isKey && !has([...secrets.keys()], name) ? [] : name));
  const appended = names.filter((name) => !has(current, name));
  const remaining = current.filter((name) => has(names, name));
  const isPlain =
    remaining.every((name, at) => isSameName(name, names[at] ?? "")) &&
    [...secrets.keys()].every((secret) => has(names, secret));
  if (!isPlain)
    refuseUndecided(
      exclusions,
      `The columns of ${table} have changed, and the binlog does not show which of them is now the excluded ${origin}.`,
      names.filter((name) => !secrets.has(name)).map((name) => `${table}.${name}`),
    );
  return new Map(appended.map((name) => [name, origin]));
}

/** Takes the full names of columns, and stops the connector unless the lists decide about each of them. */
export function refuseUndecided(exclusions: ColumnExclusions, fact: string, columns: readonly string[]): void {
  const undecided = columns.filter((column) => !exclusions.isDecided(column));
  if (undecided.length === 0) return;
  throw new ConfigurationRefused(
    `${fact} If that column was renamed or dropped, replace or remove its entry in column.exclude.list. Otherwise confirm the columns that may be copied, until the connector runs again: column.include.list=.*,${undecided.join()}`,
  );
}

const has = (names: readonly string[], name: string): boolean => names.some((each) => isSameName(each, name));
