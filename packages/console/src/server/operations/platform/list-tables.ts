/** The tables whose topics the user may read; null if no catalog runs. */
import { Type } from "typebox";
import { defineApiOperation } from "../../operation.ts";
import { readTables } from "../../status/table-status.ts";

export const listTables = defineApiOperation({
  access: "read",
  input: Type.Object({}),
  handle: async (context) => ({ tables: await readTables(context) }),
});
