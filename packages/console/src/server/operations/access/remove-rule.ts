/** Removes an access rule (ACL). */
import { Type } from "typebox";
import { aclSchema } from "../../access/rule-input.ts";
import { collectItemErrors } from "../../item-errors.ts";
import { defineApiOperation } from "../../operation.ts";

export const removeRule = defineApiOperation({
  access: "write",
  input: Type.Object({ rule: aclSchema }),
  needs: () => ({ cluster: ["Alter"] }),
  handle: async ({ admin }, { rule: removed }) => collectItemErrors(await admin.acls.delete([removed])),
});
