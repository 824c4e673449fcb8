/** Builds the parts of messages that tell a user which statements repair a view that is stopped or may be wrong. */

import type { FailedRows } from "@samsa/client/internals";
import { statementNameOf } from "../../common/parser/names.ts";
import { formatPostgresqlType } from "../../common/values/postgresql-types.ts";
import type { DataSource } from "../../language/sources/source.ts";
import { historyLossProperty } from "../catalogue/view-definition.ts";
import type { RetypedColumn } from "../records/retyped-columns.ts";

export const columnNameOf = (column: { readonly source: DataSource; readonly name: string }): string =>
  `${statementNameOf(column.source)}.${statementNameOf(column)}`;

export const missingColumnCause = "was renamed or dropped in the database";

export function refreshStatementOf(view: DataSource, { allowsHistoryLoss = false } = {}): string {
  const properties = allowsHistoryLoss ? ` WITH (${historyLossProperty} = true)` : "";
  return `REFRESH ${view.stored ? "TABLE" : "MATERIALIZED VIEW"} ${statementNameOf(view)}${properties};`;
}

export function migrationRemedyOf(source: DataSource, view: DataSource): string {
  const declare = `CREATE OR REPLACE ${source.kind} ${statementNameOf(source)} WITH (KAFKA_TOPIC = '${source.topic}');`;
  return `Run ${declare} and then CREATE OR REPLACE MATERIALIZED VIEW ${statementNameOf(view)} with the new columns, or, if its query still fits, ${refreshStatementOf(view)}`;
}

export function widerValueReasonOf(source: DataSource, { column, type }: RetypedColumn, view: DataSource): string {
  const cause = `is ${formatPostgresqlType(column.type)} in the view, but ${formatPostgresqlType(type)} in the table, and a value does not fit`;
  const remedy = source.envelope ? migrationRemedyOf(source, view) : `Run ${refreshStatementOf(view)}`;
  return `The column ${columnNameOf({ source, name: column.name })} ${cause}. ${remedy}`;
}

export function failedRowsReasonOf({ doing, reason, events }: FailedRows, queryId: string): string {
  const remedy = events
    ? "To skip this event and earlier unreadable ones in all views of the stream"
    : "Reads work again when those rows have changed. To accept the result as it is";
  return `The last error occurred while ${doing}: ${reason.replace(/\.?$/, ".")} ${remedy}, run samsa health acknowledge query ${queryId}`;
}
