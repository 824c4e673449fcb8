/** The streams, tables, columns and functions that the SQL editor completes. */
import { Type } from "typebox";
import { defineApiOperation } from "../../operation.ts";
import { requireSqlServer } from "../../sql-server.ts";

export const listSqlNames = defineApiOperation({
  access: "read",
  input: Type.Object({}),
  needs: () => ({ cluster: ["Alter"] }),
  handle: async (context) => requireSqlServer(context).names(),
});
