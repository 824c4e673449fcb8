/** Limits on the size of a value. Without them, a few doublings in an expression would exhaust the server's memory. */
import { conditionError } from "../parser/sql-state.ts";
import type { SqlValue } from "./sql-value.ts";

/** The maximum precision of a DECIMAL: far more than any amount needs, and fast to calculate with. */
export const decimalPrecisionMax = 1_000;

/** Characters in the text result of an expression: sixteen times the default size limit of a record. */
const textLengthMax = 16 * 1024 * 1024;

/** Items in the array result of an expression. */
export const arrayItemsMax = 1_000_000;

export function checkTextLength(length: number): void {
  if (length > textLengthMax)
    throw conditionError(
      "program_limit_exceeded",
      `The text would have ${length} characters, but the limit is ${textLengthMax}.`,
    );
}

/** Returns the value; throws if it is too large. */
export function checkValueSize<Value extends SqlValue>(value: Value): Value {
  if (typeof value === "string") checkTextLength(value.length);
  if (Array.isArray(value) && value.length > arrayItemsMax) {
    throw conditionError(
      "program_limit_exceeded",
      `The array would have ${value.length} items, but the limit is ${arrayItemsMax}.`,
    );
  }
  return value;
}
