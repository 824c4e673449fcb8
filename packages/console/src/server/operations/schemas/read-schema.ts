/** One version of a subject. */
import { Type } from "typebox";
import { defineApiOperation } from "../../operation.ts";
import { requiredSubjectPermissions, requireRegistry } from "../../schema-registry.ts";

export const readSchema = defineApiOperation({
  access: "read",
  input: Type.Object({
    subject: Type.String({ minLength: 1 }),
    version: Type.Union([Type.Integer({ minimum: 1 }), Type.Literal("latest")]),
  }),
  needs: ({ subject }) => requiredSubjectPermissions("Describe", subject),
  handle: async (context, { subject, version }) => requireRegistry(context).read(subject, version),
});
