/** Removes an access rule (ACL). */
import { Type } from "typebox";
import { rule } from "../access/rule-input.ts";
import { operation } from "../operation.ts";
import { refusalsOf } from "../refusals.ts";

export const removeRule = operation({
  access: "write",
  input: Type.Object({ rule }),
  needs: () => ({ cluster: ["Alter"] }),
  handle: async ({ admin }, { rule: removed }) => refusalsOf(await admin.acls.delete([removed])),
});
