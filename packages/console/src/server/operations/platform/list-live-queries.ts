/** The live queries of the SQL server by their cost. They have no values. */
import { Type } from "typebox";
import { defineApiOperation } from "../../operation.ts";
import { requireSqlServer } from "../../sql-server.ts";

const statementsMax = 100;

export const listLiveQueries = defineApiOperation({
  access: "read",
  input: Type.Object({}),
  needs: () => ({ cluster: ["Alter"] }),
  async handle(context) {
    const all = (await requireSqlServer(context).liveStatements()) ?? [];
    return { statements: all.slice(0, statementsMax), total: all.length };
  },
});
