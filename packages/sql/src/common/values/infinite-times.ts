/** PostgreSQL's `infinity` and `-infinity` of dates and timestamps. They are JavaScript's infinite numbers here. */

import { conditionError } from "../parser/sql-state.ts";
import type { SqlType } from "./sql-type.ts";

/** Only the types of the dialect `postgresql`, which have `isExact`, can be infinite. */
export const canBeInfinite = ({ kind, isExact }: SqlType): boolean =>
  isExact === true && (kind === "DATE" || kind === "TIMESTAMP");

export const isInfinite = (time: unknown): boolean =>
  time === Number.POSITIVE_INFINITY || time === Number.NEGATIVE_INFINITY;

export const infinityText = (time: number): string => (time > 0 ? "infinity" : "-infinity");

/** Undefined for any other text. */
export function infinityOfText(text: unknown): number | undefined {
  if (typeof text !== "string" || !/^\s*[+-]?infinity\s*$/i.test(text)) return undefined;
  return text.includes("-") ? Number.NEGATIVE_INFINITY : Number.POSITIVE_INFINITY;
}

export function requireFinite<Time>(time: Time): Time {
  if (!isInfinite(time)) return time;
  throw conditionError(
    "datetime_field_overflow",
    `The time ${infinityText(time as number)} is not supported here. Test for it with isfinite.`,
  );
}
