/** All access rules (ACLs) of the cluster. */
import { type Admin, KafkaError } from "@samsa/client";
import { Type } from "typebox";
import { defineApiOperation } from "../../operation.ts";

export const listRules = defineApiOperation({
  access: "read",
  input: Type.Object({}),
  needs: () => ({ cluster: ["Describe"] }),
  /** Null if the cluster has no authorizer, so that everybody may do everything. */
  async handle({ admin }): Promise<Awaited<ReturnType<Admin["acls"]["list"]>> | null> {
    return admin.acls.list().catch((error: unknown) => {
      if (KafkaError.is(error) && error.code === "SECURITY_DISABLED") return null;
      throw error;
    });
  },
});
