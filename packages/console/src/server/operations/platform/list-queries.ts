/** The persistent queries, with their lag and the rows that they could not process. */

import { Type } from "typebox";
import { sumPartitionLags } from "../../groups/group-lag.ts";
import { defineApiOperation } from "../../operation.ts";
import { requireSqlServer } from "../../sql-server.ts";
import { readQueries } from "../../status/sql-status.ts";

export const listQueries = defineApiOperation({
  access: "read",
  input: Type.Object({}),
  needs: () => ({ cluster: ["Alter"] }),
  async handle(context) {
    const queries = await readQueries(context, requireSqlServer(context));
    const groups =
      queries.length === 0 ? [] : await context.admin.groups.offsetsOf(queries.map(({ groupId }) => groupId));
    const offsetsOf = new Map(groups.map(({ groupId, offsets = [] }) => [groupId, offsets]));
    return queries.map((query) => {
      // The group has the tasks of all servers, also while the query is paused. Not every user may describe it.
      const offsets = offsetsOf.get(query.groupId) ?? [];
      const { lag, trouble } = sumPartitionLags(query.groupId, offsets);
      return offsets.length === 0 ? query : { ...query, lag: trouble === null ? lag : null };
    });
  },
});
