/** The program that `samsa dev` prints for one of the project's tables. */
import { quoteIdentifier } from "@samsa/env";
import type { DatabaseTable } from "./table-changes.ts";

/** The parts of a table's name in queries. In MySQL, the schema is the database. */
export function nameInQueries({ table, importedAs }: DatabaseTable, hasSchemas: boolean): string[] {
  if (importedAs !== undefined) return [importedAs];
  const dot = table.indexOf(".");
  const [schema, name] = [table.slice(0, dot), table.slice(dot + 1)];
  return hasSchemas && schema !== "public" ? [schema, name] : [name];
}

export const quotedNameInQueries = (table: DatabaseTable, hasSchemas: boolean): string =>
  nameInQueries(table, hasSchemas).map(quoteIdentifier).join(".");

export function selectFirstRows(table: DatabaseTable, hasSchemas: boolean): string {
  const name = quotedNameInQueries(table, hasSchemas);
  // A stored table is sorted by its key, in the order of its columns.
  const key = table.columns.flatMap((column) => (table.key.includes(column.name) ? quoteIdentifier(column.name) : []));
  return `SELECT * FROM ${name} ORDER BY ${key.join(", ")} LIMIT 10`;
}

/** The best examples come first: tables of the main schema, and none that look like those of logins or joins. */
export function sortExamples(tables: readonly DatabaseTable[], mainSchema: string): DatabaseTable[] {
  const rankOf = ({ table, columns, key }: DatabaseTable): number =>
    (table.startsWith(`${mainSchema}.`) ? 0 : 4) +
    (columns.some(({ name }) => /password|secret|token/i.test(name)) ? 2 : 0) +
    (key.length > 1 ? 1 : 0);
  return tables.toSorted((a, b) => rankOf(a) - rankOf(b));
}

export function printFirstProgram(select: string, url: string): string {
  return [
    'import { connectSql } from "samsa/live";',
    `const db = connectSql({ url: "${url}" });`,
    `db.live\`${select.replaceAll(/[\\`]|\$(?=\{)/g, "\\$&")}\`.subscribe((rows) => console.log(rows));`,
  ].join("\n");
}
