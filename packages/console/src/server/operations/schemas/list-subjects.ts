/** The subjects of the schema registry that the user may see. */
import { Type } from "typebox";
import { defineApiOperation } from "../../operation.ts";
import { requireRegistry } from "../../schema-registry.ts";

export const listSubjects = defineApiOperation({
  access: "read",
  input: Type.Object({}),
  handle: async (context) => requireRegistry(context).subjects(),
});
