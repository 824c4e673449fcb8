/** Whether the registry would accept a schema as the next version of a subject, and why not. */
import { defineApiOperation } from "../../operation.ts";
import { newSchemaInputSchema, requiredSubjectPermissions, requireRegistry } from "../../schema-registry.ts";

export const checkSchema = defineApiOperation({
  access: "read",
  input: newSchemaInputSchema,
  needs: ({ subject }) => requiredSubjectPermissions("Describe", subject),
  handle: async (context, schema) => requireRegistry(context).check(schema),
});
