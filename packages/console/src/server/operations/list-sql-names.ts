/** The streams, tables, columns and functions that the SQL editor completes. */
import { Type } from "typebox";
import { operation } from "../operation.ts";
import { requireSqlServer } from "../sql-server.ts";

export const listSqlNames = operation({
  access: "read",
  input: Type.Object({}),
  needs: () => ({ cluster: ["Alter"] }),
  handle: async (context) => requireSqlServer(context).names(),
});
