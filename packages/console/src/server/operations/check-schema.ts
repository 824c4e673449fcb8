/** Whether the registry would accept a schema as the next version of a subject, and why not. */
import { operation } from "../operation.ts";
import { requireRegistry, schemaInput } from "../schema-registry.ts";

export const checkSchema = operation({
  access: "read",
  input: schemaInput,
  handle: async (context, schema) => requireRegistry(context).check(schema),
});
