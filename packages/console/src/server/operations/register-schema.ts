/** Registers a schema as the next version of a subject. */
import { defineApiOperation } from "../operation.ts";
import { newSchemaInputSchema, requireRegistry } from "../schema-registry.ts";

export const registerSchema = defineApiOperation({
  access: "write",
  input: newSchemaInputSchema,
  handle: async (context, schema) => ({ version: await requireRegistry(context).register(schema) }),
});
