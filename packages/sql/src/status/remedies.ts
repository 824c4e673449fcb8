/** The statements that make a view right again. */
import { defaultSpelling } from "../parser/names.ts";
import type { DataSource } from "../sources/source.ts";

/** Backticks keep the case in all dialects. */
export function statementNameOf({ name }: Pick<DataSource, "name">): string {
  return /^[A-Z_][A-Z0-9_]*$/.test(name) ? defaultSpelling(name) : `\`${name.replaceAll("`", "``")}\``;
}

export const columnNameOf = (column: { readonly source: DataSource; readonly name: string }): string =>
  `${statementNameOf(column.source)}.${statementNameOf(column)}`;

export const missingColumnCause = "was renamed or dropped in the database";

export const refreshStatementOf = (view: DataSource): string =>
  `REFRESH ${view.stored ? "TABLE" : "MATERIALIZED VIEW"} ${statementNameOf(view)};`;

export function migrationRemedyOf(source: DataSource, view: DataSource): string {
  const declare = `CREATE OR REPLACE ${source.kind} ${statementNameOf(source)} WITH (KAFKA_TOPIC = '${source.topic}');`;
  return `Run ${declare} and then CREATE OR REPLACE MATERIALIZED VIEW ${statementNameOf(view)} with the new columns, or, if its query still fits, ${refreshStatementOf(view)}`;
}
