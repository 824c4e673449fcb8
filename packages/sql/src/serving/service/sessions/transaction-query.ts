/**
 * Runs a SELECT of the HTTP API within an open transaction. The SELECT runs as a prepared statement, as for a driver,
 * because that path sees the transaction's uncommitted writes. This file adapts the rows to the API's result.
 */

import { conditionError } from "../../../common/parser/sql-state.ts";
import { formatPostgresqlType } from "../../../common/values/postgresql-types.ts";
import type { ResultRow } from "../../reads/result-row.ts";
import { distinctNames } from "../../reads/select/distinct-names.ts";
import type { PreparedStatement, QueryResult } from "../engine.ts";

export function queryInTransaction(prepared: PreparedStatement, signal: AbortSignal): QueryResult {
  const { columns, parameterTypes } = prepared;
  if (columns === undefined || parameterTypes.length > 0)
    throw conditionError("syntax_error", "The statement must be a SELECT without parameters.");
  const names = distinctNames(columns.map(({ name }) => name));
  const notices: string[] = [];
  async function* rows(): AsyncGenerator<ResultRow> {
    for await (const batch of prepared.run([], { signal, onNotice: (notice) => notices.push(notice) }))
      for (const row of batch) yield { columns: row };
  }
  return {
    type: "rows",
    kind: "pull",
    queryId: "transaction",
    columns: columns.map((column, index) => ({ ...column, name: names[index] as string })),
    postgresqlTypes: columns.map(({ type }) => formatPostgresqlType(type)),
    isTable: true,
    rows: rows(),
    problems: {
      get count() {
        return notices.length;
      },
      get summary() {
        return notices.length > 0 ? notices.join("\n") : undefined;
      },
      listen() {},
    },
  };
}
