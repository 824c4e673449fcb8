/** Removes a member from a group. If it is still running, it joins again. */
import { Type } from "typebox";
import { collectItemErrors } from "../../item-errors.ts";
import { defineApiOperation } from "../../operation.ts";

export const removeGroupMember = defineApiOperation({
  access: "write",
  input: Type.Object({ group: Type.String(), memberId: Type.String() }),
  needs: ({ group }) => ({ group: ["Read", group] }),
  handle: async ({ admin }, { group, memberId }) =>
    collectItemErrors(await admin.groups.removeMembers(group, [{ memberId }])),
});
