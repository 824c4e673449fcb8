/** Adds access rules (ACLs). */
import { Type } from "typebox";
import { aclListSchema } from "../access/rule-input.ts";
import { operation } from "../operation.ts";
import { itemErrorsOf } from "../refusals.ts";

export const addRules = operation({
  access: "write",
  input: Type.Object({ rules: aclListSchema }),
  needs: () => ({ cluster: ["Alter"] }),
  handle: async ({ admin }, { rules: added }) => itemErrorsOf(await admin.acls.create(added)),
});
