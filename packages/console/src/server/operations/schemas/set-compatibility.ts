/** Sets the compatibility level of a subject. */
import { Type } from "typebox";
import type { ErrorDto } from "../../failure.ts";
import { defineApiOperation } from "../../operation.ts";
import { requiredSubjectPermissions, requireRegistry } from "../../schema-registry.ts";

export const setCompatibility = defineApiOperation({
  access: "write",
  input: Type.Object({ subject: Type.String({ minLength: 1 }), level: Type.String() }),
  needs: ({ subject }) => requiredSubjectPermissions("Write", subject),
  async handle(context, { subject, level }): Promise<readonly ErrorDto[]> {
    await requireRegistry(context).setCompatibility(subject, level);
    return [];
  },
});
