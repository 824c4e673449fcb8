/** Removes a member from a group. If it is still running, it joins again. */
import { Type } from "typebox";
import { operation } from "../operation.ts";
import { itemErrorsOf } from "../refusals.ts";

export const removeGroupMember = operation({
  access: "write",
  input: Type.Object({ group: Type.String(), memberId: Type.String() }),
  needs: ({ group }) => ({ group: ["Read", group] }),
  handle: async ({ admin }, { group, memberId }) =>
    itemErrorsOf(await admin.groups.removeMembers(group, [{ memberId }])),
});
