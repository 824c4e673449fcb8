/**
 * The foreign keys of tables that own their topics. They are not enforced, and only tell TRUNCATE … CASCADE which
 * tables to empty.
 *
 * The log has them beside the statement. Earlier releases have logged no DROP CONSTRAINT, so the text cannot tell.
 */

import { defaultSpelling } from "../../common/parser/names.ts";
import { matchingName } from "../../language/postgresql/binding/scope.ts";
import type { ForeignKeyChange } from "../../language/sources/declaration.ts";
import type { DataSource } from "../../language/sources/source.ts";
import type { TableChange } from "../../language/statements/postgresql/alter-table.ts";
import { type Catalogue, type ForeignKey, tryFindSource, withMapEntry } from "./catalogue.ts";
import type { CatalogueStatement, StatementOutcome } from "./catalogue-statement.ts";

/** `logged` are the new keys of the statement's table, from the log. */
export function withForeignKeys(
  outcome: StatementOutcome,
  before: Catalogue,
  statement: CatalogueStatement,
  logged: readonly ForeignKey[] | "unchanged" | undefined,
): StatementOutcome {
  const { catalogue } = outcome;
  if (statement.type === "drop source") return { ...outcome, catalogue: withoutDroppedTables(catalogue) };
  if (logged === "unchanged" || (statement.type !== "alter table" && statement.type !== "create source"))
    return outcome;
  const table = tryFindSource(statement.name, catalogue);
  if (!table?.ownsTopic || (statement.type === "create source" && catalogue === before)) return outcome;
  const old = catalogue.foreignKeys?.get(table.name) ?? [];
  const kept = statement.type === "alter table" ? statement.changes.reduce(afterColumnChange, old) : [];
  const foreignKeys =
    logged ?? (statement.foreignKeys ?? []).reduce((keys, each) => afterChange(keys, each, table, catalogue), kept);
  if (JSON.stringify(foreignKeys) === JSON.stringify(old)) return outcome;
  // It is a change of the table, which needs the permissions of one.
  const sources = withMapEntry(catalogue.sources, table.name, { ...table });
  const all = withMapEntry(catalogue.foreignKeys ?? new Map<string, readonly ForeignKey[]>(), table.name, foreignKeys);
  return { ...outcome, foreignKeys, catalogue: { ...catalogue, sources, foreignKeys: all } };
}

/** The other visible tables whose foreign keys lead to one of these, directly or not. */
export function referencingTables(tables: readonly string[], { foreignKeys, sources }: Catalogue): string[] {
  const reached = new Set(tables);
  for (const table of reached)
    for (const [name, keys] of foreignKeys ?? [])
      if (keys.some(({ referencedTable }) => referencedTable === table)) reached.add(name);
  return [...reached].filter((name) => sources.has(name) && !tables.includes(name));
}

function withoutDroppedTables(catalogue: Catalogue): Catalogue {
  const { sources, foreignKeys = [] } = catalogue;
  const exists = (key: ForeignKey): boolean => sources.has(key.referencedTable);
  if ([...foreignKeys].every(([name, keys]) => sources.has(name) && keys.every(exists))) return catalogue;
  const kept = [...foreignKeys].filter(([name]) => sources.has(name));
  return { ...catalogue, foreignKeys: new Map(kept.map(([name, keys]) => [name, keys.filter(exists)])) };
}

function afterColumnChange(keys: readonly ForeignKey[], change: TableChange): readonly ForeignKey[] {
  if (change.type === "add" || change.type === "key") return keys;
  const isChanged = (name: string): boolean => matchingName([{ name }], change.name).length > 0;
  if (change.type === "drop") return keys.filter(({ columns }) => !columns.some(isChanged));
  const renamed = (name: string): string => (isChanged(name) && change.to.name?.name) || name;
  return keys.map((key) => ({ ...key, columns: key.columns.map(renamed) }));
}

function afterChange(
  keys: readonly ForeignKey[],
  change: ForeignKeyChange,
  table: DataSource,
  catalogue: Catalogue,
): readonly ForeignKey[] {
  const given = change.name && defaultSpelling(change.name.name);
  if (change.type === "drop") return keys.filter(({ name }) => name !== given);
  if (change.type === "rename")
    return keys.map((key) => (key.name === given ? { ...key, name: defaultSpelling(change.to.name) } : key));
  const referencedTable = tryFindSource(change.referencedTable, catalogue)?.name;
  if (referencedTable === undefined) return keys;
  const columns = change.columns.map(({ name }) => name);
  const name = given ?? `${[table.name, ...columns].map(defaultSpelling).join("_")}_fkey`;
  const exists = keys.some((key) => key.name === name && key.referencedTable === referencedTable);
  return exists ? keys : [...keys, { name, columns, referencedTable }];
}
