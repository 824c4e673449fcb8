/** Whether a user may do something, and what decides it: a rule, or a setting of the brokers. */
import { KafkaError } from "@samsa/client";
import { type AccessExplanation, aclResourcesForAccessQuery, explainAccess as decide } from "@samsa/metadata/acls";
import { Type } from "typebox";
import { allowsEveryoneWithoutAcl } from "../../access/allows-everyone-without-acl.ts";
import { aclOperationSchema, aclResourceSchema, principalSchema } from "../../access/rule-input.ts";
import { defineApiOperation } from "../../operation.ts";

export interface ExplainedAccess {
  /** Null if that depends on a setting that the brokers do not report. */
  readonly isAllowed: boolean | null;
  readonly because: "rule" | "no-rule-allows" | "no-rule" | "no-authorizer";
  readonly rule: AccessExplanation["rule"];
  /** The addresses from which it is otherwise. */
  readonly elsewhere: AccessExplanation["elsewhere"];
}

export const explainAccess = defineApiOperation({
  access: "read",
  input: Type.Object({
    principal: principalSchema,
    operation: aclOperationSchema,
    ...aclResourceSchema,
    host: Type.Optional(Type.String()),
  }),
  needs: () => ({ cluster: ["Describe"] }),
  async handle({ admin }, query): Promise<ExplainedAccess> {
    const none = { rule: null, elsewhere: [] };
    try {
      const lists = await Promise.all(
        aclResourcesForAccessQuery(query).map((each) => admin.acls.list({ ...each, patternType: "MATCH" })),
      );
      const { isAllowed, rule, elsewhere } = decide(lists.flat(), query);
      if (isAllowed === null) return { isAllowed: await allowsEveryoneWithoutAcl(admin), because: "no-rule", ...none };
      return { isAllowed, because: rule === null ? "no-rule-allows" : "rule", rule, elsewhere };
    } catch (error) {
      if (!KafkaError.is(error) || error.code !== "SECURITY_DISABLED") throw error;
      return { isAllowed: true, because: "no-authorizer", ...none };
    }
  },
});
