/** Whether the registry would accept a schema as the next version of a subject, and why not. */
import { defineApiOperation } from "../../operation.ts";
import { newSchemaInputSchema, requiredSubjectPermissions, requireRegistry } from "../../schema-registry.ts";

export const checkSchema = defineApiOperation({
  access: "read",
  input: newSchemaInputSchema,
  needs: ({ subject }) => requiredSubjectPermissions("Describe", subject),
  async handle(context, schema) {
    const registry = requireRegistry(context);
    const [check, latest] = await Promise.all([registry.check(schema), registry.readLatest(schema.subject)]);
    return {
      ...check,
      /** Null for a new subject. */
      latest,
      /** The version that has this schema already. Registering it again would change nothing. */
      sameVersion: check.outcome === "invalid" || latest === null ? null : await registry.findVersion(schema),
    };
  },
});
