/** Adds access rules (ACLs). */
import { Type } from "typebox";
import { rules } from "../access/rule-input.ts";
import { operation } from "../operation.ts";
import { refusalsOf } from "../refusals.ts";

export const addRules = operation({
  access: "write",
  input: Type.Object({ rules }),
  needs: () => ({ cluster: ["Alter"] }),
  handle: async ({ admin }, { rules: added }) => refusalsOf(await admin.acls.create(added)),
});
