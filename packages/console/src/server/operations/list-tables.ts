/** The tables whose topics the user may read; null if no catalog runs. */
import { Type } from "typebox";
import { operation } from "../operation.ts";
import { visibleTables } from "../platform/visible-tables.ts";

export const listTables = operation({
  access: "read",
  input: Type.Object({}),
  handle: async (context) => ({ tables: await visibleTables(context) }),
});
