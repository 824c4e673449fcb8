/** COALESCE, IFNULL and NULLIF, and AS_VALUE, which copies a key column into the value. */
import { isSameValue } from "../../../common/values/comparing.ts";
import type { SqlValue } from "../../../common/values/sql-value.ts";
import { type SqlFunction, scalar } from "../sql-function.ts";

const takesNull = true;

export const nullFunctions: readonly SqlFunction[] = [
  scalar("AS_VALUE", ["T"], "T", (value: SqlValue) => value, {
    description: "Copies a key column into the value.",
  }),
  scalar("COALESCE", ["T..."], "T", (...values: SqlValue[]) => values.find((value) => value !== null) ?? null, {
    description: "The first argument that is not NULL.",
    takesNull,
  }),
  scalar("IFNULL", ["T", "T"], "T", (value: SqlValue, otherwise: SqlValue) => value ?? otherwise, {
    description: "The first argument, or the second if the first is NULL.",
    takesNull,
  }),
  scalar("NULLIF", ["T", "T"], "T", (one: SqlValue, other: SqlValue) => (isSameValue(one, other) ? null : one), {
    description: "NULL if both arguments are equal, otherwise the first one.",
    takesNull,
  }),
];
