/** The live query of a template or a builder. The SQL server writes the final rows of a template, and a builder converts its own. */
import { createBuiltQuery } from "./exact/built-query.ts";
import { createLiveQuery, type LiveQuery } from "./live-query.ts";
import type { SharedQueries } from "./shared-queries.ts";
import { templateText } from "./sql-text.ts";

export function createSqlQuery<Row>(
  queries: SharedQueries,
  query: unknown,
  values: readonly unknown[],
  timeZone: string | undefined,
): LiveQuery<Row> {
  return Array.isArray(query)
    ? createLiveQuery(queries, { ...templateText(query, values), timeZone, exact: "template" })
    : createBuiltQuery(queries, query, timeZone);
}
