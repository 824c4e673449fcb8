/** What the options of IMPORT FOREIGN SCHEMA add to a table: properties, and the indexes of a stored one. */
import { indexesMax } from "../../catalogue/indexes.ts";
import { printAsWritten } from "../../parser/names.ts";
import type { Identifier, WithClauseProperty } from "../../parser/tree.ts";
import { isIndexable } from "../../postgresql/binding/condition-bounds.ts";
import { type DataSource, sortedKeyOf } from "../../sources/source.ts";
import { splitNames, withProperties } from "../../sources/source-properties.ts";
import { StatementError } from "../../statement-error.ts";
import type { ImportSchema } from "../../statements/postgresql/import-schema.ts";
import type { CreateIndex } from "../../statements/postgresql/indexes.ts";
import type { DefinedTable } from "./defined-columns.ts";

export const tableNameOf = ({ table }: DefinedTable): string => table.slice(table.indexOf(".") + 1);

const qualifiedNameOf = (table: DefinedTable, column: string): string =>
  `${tableNameOf(table)}.${column}`.toUpperCase();

/** A misspelled name must not let a secret through. */
export function requireOmittedColumns({ omitted }: ImportSchema, tables: readonly DefinedTable[]): void {
  const known = new Set(tables.flatMap((table) => table.columns.map(({ name }) => qualifiedNameOf(table, name))));
  const unknown = splitNames(omitted?.value.value ?? "").find((name) => !known.has(name.toUpperCase()));
  if (omitted !== undefined && unknown !== undefined)
    throw new StatementError(omitted, `The connector reads no column ${unknown}. Write each as table.column.`);
}

/** A table keeps its earlier properties unless the statement has the option. So an import without it adds no secret. */
export function importedPropertiesOf(
  table: DefinedTable,
  { properties = [], omitted }: ImportSchema,
  old: readonly WithClauseProperty[],
): WithClauseProperty[] {
  if (omitted === undefined) return withProperties(old, properties);
  const given = splitNames(omitted.value.value.toUpperCase());
  const names = table.columns.flatMap(({ name }) => (given.includes(qualifiedNameOf(table, name)) ? name : []));
  const own = { ...omitted, value: { type: "text", value: names.join(", "), at: omitted.at } } as const;
  const others = old.filter(({ name }) => name.name.toUpperCase() !== omitted.name.name);
  return withProperties(others, names.length === 0 ? properties : [...properties, own]);
}

/** They have no names, since those of a database need not be unique here. One that the key's order covers is left out. */
export function importedIndexesOf(table: DefinedTable, on: Identifier, source: DataSource): CreateIndex[] {
  const key = sortedKeyOf(source);
  const statements = (source.stored ? (table.indexes ?? []) : []).flatMap((index): CreateIndex[] => {
    const columns = index.flatMap(({ name, descending, nulls_first }) => {
      const at = source.columns.findIndex((each) => each.name.toUpperCase() === name.toUpperCase());
      const [column, declared] = [source.columns[at], source.declaration?.columns[at]];
      if (column === undefined || declared === undefined || !isIndexable(column.type)) return [];
      return { name: declared.name, isDescending: descending, areNullsFirst: nulls_first };
    });
    const isOfKey = columns.every(({ name, isDescending }, at) => name.name === key[at] && !isDescending);
    if (columns.length < index.length || isOfKey) return [];
    const list = columns.map(({ name, isDescending, areNullsFirst }) => {
      const nulls = areNullsFirst === isDescending ? "" : ` NULLS ${areNullsFirst ? "FIRST" : "LAST"}`;
      return `${printAsWritten(name)}${isDescending ? " DESC" : ""}${nulls}`;
    });
    const text = `CREATE INDEX ON ${printAsWritten(on)} (${list.join(", ")})`;
    const flags = { isUnique: false, ifNotExists: true, isPartial: false, isImported: true } as const;
    return [{ type: "create index", name: undefined, on, ...flags, columns, text, at: on.at }];
  });
  return statements.slice(0, indexesMax);
}
