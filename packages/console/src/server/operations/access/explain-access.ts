/** Whether a user may do something, and what decides it: a rule, or a setting of the brokers. */
import { KafkaError } from "@samsa/client";
import { fetchPrincipalStanding } from "@samsa/client/internals";
import { type AccessExplanation, aclResourcesForAccessQuery, explainAccess as decide } from "@samsa/metadata/acls";
import { Type } from "typebox";
import { allowsEveryoneWithoutAcl } from "../../access/allows-everyone-without-acl.ts";
import { aclOperationSchema, aclResourceSchema, principalSchema } from "../../access/rule-input.ts";
import { defineApiOperation } from "../../operation.ts";

export interface ExplainedAccess {
  /** Null if that depends on a setting that the brokers do not report. */
  readonly isAllowed: boolean | null;
  readonly because: "super-user" | "rule" | "no-rule-allows" | "no-rule" | "no-authorizer";
  readonly rule: AccessExplanation["rule"];
  /** The addresses from which it is otherwise. */
  readonly elsewhere: AccessExplanation["elsewhere"];
  /** The brokers do not say who is a super user, so a refusal holds only for other users. */
  readonly mayBeSuperUser: boolean;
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
  async handle({ admin, kafka }, query): Promise<ExplainedAccess> {
    const none = { rule: null, elsewhere: [], mayBeSuperUser: false };
    try {
      const lists = await Promise.all(
        aclResourcesForAccessQuery(query).map((each) => admin.acls.list({ ...each, patternType: "MATCH" })),
      );
      const standing = await fetchPrincipalStanding(kafka, query.principal);
      if (standing?.isSuperUser) return { isAllowed: true, because: "super-user", ...none };
      const mayBeSuperUser = standing === undefined;
      const { isAllowed, rule, elsewhere } = decide(lists.flat(), query);
      if (isAllowed !== null)
        return { isAllowed, because: rule === null ? "no-rule-allows" : "rule", rule, elsewhere, mayBeSuperUser };
      const isOpen = standing?.allowsWithoutAcl ?? (await allowsEveryoneWithoutAcl(admin));
      return { ...none, isAllowed: isOpen, because: "no-rule", mayBeSuperUser };
    } catch (error) {
      if (!KafkaError.is(error) || error.code !== "SECURITY_DISABLED") throw error;
      return { isAllowed: true, because: "no-authorizer", ...none };
    }
  },
});
