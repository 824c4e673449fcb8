/** The stored tables of the SQL service. */

import { Type } from "typebox";
import { defineApiOperation } from "../../operation.ts";
import { requireSqlServer } from "../../sql-server.ts";
import { readStoredTables } from "../../status/sql-status.ts";

export const listStoredTables = defineApiOperation({
  access: "read",
  input: Type.Object({}),
  needs: () => ({ cluster: ["Alter"] }),
  handle: (context) => readStoredTables(context, requireSqlServer(context)),
});
