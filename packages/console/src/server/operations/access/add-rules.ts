/** Adds access rules (ACLs). */
import { ineffectiveAclReason, normalizeHostAddress } from "@samsa/metadata/acls";
import { Type } from "typebox";
import { aclListSchema } from "../../access/rule-input.ts";
import type { ErrorDto } from "../../failure.ts";
import { collectItemErrors } from "../../item-errors.ts";
import { defineApiOperation } from "../../operation.ts";

export const addRules = defineApiOperation({
  access: "write",
  input: Type.Object({ rules: aclListSchema }),
  needs: () => ({ cluster: ["Alter"] }),
  async handle({ admin }, { rules }): Promise<readonly ErrorDto[]> {
    const [message] = rules.flatMap((rule) => ineffectiveAclReason(rule) ?? []);
    if (message !== undefined) return [{ code: "INVALID_REQUEST", message }];
    const added = rules.map((rule) => ({ ...rule, host: normalizeHostAddress(rule.host) }));
    return collectItemErrors(await admin.acls.create(added));
  },
});
