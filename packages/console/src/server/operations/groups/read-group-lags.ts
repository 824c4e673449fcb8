/** The lag of many groups, for lists that are sorted by it. The page requests thousands of groups in several calls. */
import { Type } from "typebox";
import { fetchGroupLags, type GroupLag } from "../../groups/group-lag.ts";
import { defineApiOperation } from "../../operation.ts";

const groupsMax = 500;

export const readGroupLags = defineApiOperation({
  access: "read",
  input: Type.Object({ groups: Type.Array(Type.String(), { maxItems: groupsMax }) }),
  async handle({ admin }, { groups }): Promise<GroupLag[]> {
    return fetchGroupLags(admin, groups);
  },
});
