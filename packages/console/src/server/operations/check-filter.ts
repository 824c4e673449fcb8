/** Says what is wrong with a filter, and where, before a search begins. */
import { Type } from "typebox";
import { operation } from "../operation.ts";
import { type FilterError, filterErrorIn } from "../search/record-filter.ts";

export const checkFilter = operation({
  access: "read",
  input: Type.Object({ filter: Type.String({ minLength: 1, maxLength: 10_000 }) }),
  /** Null if the filter is valid. */
  handle: async (_, { filter }): Promise<FilterError | null> => filterErrorIn(filter) ?? null,
});
