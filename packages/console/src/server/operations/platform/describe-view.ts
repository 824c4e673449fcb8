/** A materialized view or a stored table with its columns, indexes, problems and plan. */
import { Type } from "typebox";
import { defineApiOperation } from "../../operation.ts";
import { requireSqlServer } from "../../sql-server.ts";

export const describeView = defineApiOperation({
  access: "read",
  input: Type.Object({ name: Type.String() }),
  needs: () => ({ cluster: ["Alter"] }),
  async handle(context, { name }) {
    const view = await requireSqlServer(context).view(name);
    // The browser's clock may be wrong.
    return { ...view, completeAgoMs: view.completeMs === undefined ? null : context.clock.nowMs() - view.completeMs };
  },
});
