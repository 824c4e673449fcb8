/** Deletes a group without members, and all its offsets. */
import { Type } from "typebox";
import { operation } from "../operation.ts";
import { itemErrorsOf } from "../refusals.ts";

export const deleteGroup = operation({
  access: "write",
  input: Type.Object({ group: Type.String() }),
  needs: ({ group }) => ({ group: ["Delete", group] }),
  handle: async ({ admin }, { group }) => itemErrorsOf(await admin.groups.delete([group])),
});
