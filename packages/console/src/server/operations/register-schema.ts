/** Registers a schema as the next version of a subject. */
import { operation } from "../operation.ts";
import { requireRegistry, schemaInput } from "../schema-registry.ts";

export const registerSchema = operation({
  access: "write",
  input: schemaInput,
  handle: async (context, schema) => ({ version: await requireRegistry(context).register(schema) }),
});
