/** Whether the registry would accept a schema as the next version of a subject, and why not. */
import { defineApiOperation } from "../operation.ts";
import { newSchemaInputSchema, requireRegistry, subjectPermissionsOf } from "../schema-registry.ts";

export const checkSchema = defineApiOperation({
  access: "read",
  input: newSchemaInputSchema,
  needs: ({ subject }) => subjectPermissionsOf("Describe", subject),
  handle: async (context, schema) => requireRegistry(context).check(schema),
});
