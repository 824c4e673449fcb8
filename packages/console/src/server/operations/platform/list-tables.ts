/** The tables whose topics the user may read; null if no catalog runs. */
import { Type } from "typebox";
import { defineApiOperation } from "../../operation.ts";
import { visibleTables } from "../../platform/visible-tables.ts";

export const listTables = defineApiOperation({
  access: "read",
  input: Type.Object({}),
  handle: async (context) => ({ tables: await visibleTables(context) }),
});
