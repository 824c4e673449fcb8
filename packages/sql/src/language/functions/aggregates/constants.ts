/** Checks the literal that says how many values an aggregate function returns, such as the 3 in TOPK(price, 3). */
import type { SqlValue } from "../../../common/values/sql-value.ts";

/** Upper bound of the number of values that a literal requests. */
const countMax = 1_000;

export function requireCountArgument(constant: SqlValue | undefined): number {
  if (typeof constant === "number" && constant >= 1 && constant <= countMax) return constant;
  throw new Error(`The number of values must be from 1 to ${countMax}, not ${constant}.`);
}
