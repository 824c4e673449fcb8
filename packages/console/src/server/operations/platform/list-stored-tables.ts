/** The stored tables of the SQL service. */
import { Type } from "typebox";
import { defineApiOperation } from "../../operation.ts";
import { requireSqlServer } from "../../sql-server.ts";

export const listStoredTables = defineApiOperation({
  access: "read",
  input: Type.Object({}),
  needs: () => ({ cluster: ["Alter"] }),
  handle: (context) => requireSqlServer(context).storedTables(),
});
