/** Adds access rules (ACLs). */
import { Type } from "typebox";
import { aclListSchema } from "../../access/rule-input.ts";
import { collectItemErrors } from "../../item-errors.ts";
import { defineApiOperation } from "../../operation.ts";

export const addRules = defineApiOperation({
  access: "write",
  input: Type.Object({ rules: aclListSchema }),
  needs: () => ({ cluster: ["Alter"] }),
  handle: async ({ admin }, { rules: added }) => collectItemErrors(await admin.acls.create(added)),
});
