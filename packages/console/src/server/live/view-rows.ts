/** The first rows of a materialized view, as they change. */
import { Type } from "typebox";
import { defineLiveFeed } from "../operation.ts";
import { requireSqlServer, type SqlTextRows } from "../sql-server.ts";

const rowsMax = 100;

export const viewRows = defineLiveFeed({
  input: Type.Object({
    view: Type.String(),
    columns: Type.Array(Type.String()),
    limit: Type.Integer({ minimum: 1, maximum: rowsMax }),
    isLive: Type.Boolean(),
  }),
  run: (context, query, push: (state: SqlTextRows) => void, signal) =>
    requireSqlServer(context).followRows(query, push, signal),
});
