/** Deletes a group without members, and all its offsets. */
import { Type } from "typebox";
import { collectItemErrors } from "../../item-errors.ts";
import { defineApiOperation } from "../../operation.ts";

export const deleteGroup = defineApiOperation({
  access: "write",
  input: Type.Object({ group: Type.String() }),
  needs: ({ group }) => ({ group: ["Delete", group] }),
  handle: async ({ admin }, { group }) => collectItemErrors(await admin.groups.delete([group])),
});
