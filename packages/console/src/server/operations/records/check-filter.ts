/** Reports what is wrong with a filter, and where, before a search begins. */
import { Type } from "typebox";
import { defineApiOperation } from "../../operation.ts";
import { type FilterError, findFilterError } from "../../search/record-filter.ts";

export const checkFilter = defineApiOperation({
  access: "read",
  input: Type.Object({ filter: Type.String({ minLength: 1, maxLength: 10_000 }) }),
  /** Null if the filter is valid. */
  handle: async (_, { filter }): Promise<FilterError | null> => findFilterError(filter) ?? null,
});
