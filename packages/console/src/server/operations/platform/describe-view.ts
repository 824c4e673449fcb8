/** A materialized view or a stored table with its columns, indexes, status and plan; null if there is none. */

import { Type } from "typebox";
import { defineApiOperation } from "../../operation.ts";
import { requireSqlServer } from "../../sql-server.ts";
import { readQueries, readStoredTables } from "../../status/sql-status.ts";

export const describeView = defineApiOperation({
  access: "read",
  input: Type.Object({ name: Type.String() }),
  needs: () => ({ cluster: ["Alter"] }),
  async handle(context, { name }) {
    const sql = requireSqlServer(context);
    const [queries, tables] = await Promise.all([readQueries(context, sql), readStoredTables(context, sql)]);
    // While a view is replaced, it has a second query.
    const versions = queries.filter(({ view }) => view === name);
    const listed = versions[0] ?? tables.find((table) => table.name === name);
    if (listed === undefined) return null;
    const view = await sql.view(name);
    const { status } = versions.find(({ id }) => id === view.queryId) ?? listed;
    // The browser's clock may be wrong.
    const completeAgoMs = view.completeMs === undefined ? null : context.clock.nowMs() - view.completeMs;
    return { ...view, status, completeAgoMs };
  },
});
