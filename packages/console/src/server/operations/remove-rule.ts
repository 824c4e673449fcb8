/** Removes an access rule (ACL). */
import { Type } from "typebox";
import { aclSchema } from "../access/rule-input.ts";
import { operation } from "../operation.ts";
import { itemErrorsOf } from "../refusals.ts";

export const removeRule = operation({
  access: "write",
  input: Type.Object({ rule: aclSchema }),
  needs: () => ({ cluster: ["Alter"] }),
  handle: async ({ admin }, { rule: removed }) => itemErrorsOf(await admin.acls.delete([removed])),
});
