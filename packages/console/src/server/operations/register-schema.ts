/** Registers a schema as the next version of a subject. */
import { defineApiOperation } from "../operation.ts";
import { newSchemaInputSchema, requireRegistry, subjectPermissionsOf } from "../schema-registry.ts";

export const registerSchema = defineApiOperation({
  access: "write",
  input: newSchemaInputSchema,
  needs: ({ subject }) => subjectPermissionsOf("Write", subject),
  handle: async (context, schema) => ({ version: await requireRegistry(context).register(schema) }),
});
