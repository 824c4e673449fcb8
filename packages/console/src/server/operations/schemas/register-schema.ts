/** Registers a schema as the next version of a subject. */
import { defineApiOperation } from "../../operation.ts";
import { newSchemaInputSchema, requiredSubjectPermissions, requireRegistry } from "../../schema-registry.ts";

export const registerSchema = defineApiOperation({
  access: "write",
  input: newSchemaInputSchema,
  needs: ({ subject }) => requiredSubjectPermissions("Write", subject),
  handle: async (context, schema) => ({ version: await requireRegistry(context).register(schema) }),
});
