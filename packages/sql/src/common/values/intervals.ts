/** Builds and prints the values of PostgreSQL's `interval`. An interval has months, days and milliseconds. */
import { conditionError } from "../parser/sql-state.ts";
import type { IntervalParts } from "./interval-text.ts";
import { addMs, addTimes, clockText, dayMs, floorMs, type Time } from "./microseconds.ts";
import type { SqlValue } from "./sql-value.ts";

/** The whole length comes first, with 30 days to a month, so that intervals are sorted like any STRUCT. */
export type Interval = readonly [totalMs: Time, months: number, days: number];

export function intervalOf({ months = 0, days = 0, ms = 0 }: { months?: number; days?: number; ms?: Time }): Interval {
  const totalMs = addTimes((months * 30 + days) * dayMs, ms);
  if (!Number.isSafeInteger(floorMs(totalMs)))
    throw conditionError("datetime_field_overflow", "The interval is out of range.");
  return [totalMs, months + 0, days + 0];
}

export function partsOf(interval: SqlValue): IntervalParts {
  const [totalMs, months, days] = interval as Interval;
  return { months, days, ms: addMs(totalMs, -(months * 30 + days) * dayMs) };
}

/** For example `1 year 2 mons -3 days +04:05:06.7`. */
export function intervalText(interval: SqlValue): string {
  const { months, days, ms } = partsOf(interval);
  const fields = Object.entries({ year: Math.trunc(months / 12), mon: months % 12, day: days, clock: ms }).filter(
    ([, count]) => count !== 0,
  );
  const texts = fields.map(([unit, count], index) => {
    const signOfPositive = (fields[index - 1]?.[1] ?? 0) < 0 ? "+" : "";
    const text = unit === "clock" ? clockText(Math.abs(count)) : `${Math.abs(count)} ${unit}${count === 1 ? "" : "s"}`;
    return `${count < 0 ? "-" : signOfPositive}${text}`;
  });
  return texts.join(" ") || clockText(0);
}
