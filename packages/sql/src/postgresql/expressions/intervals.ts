/** Intervals: their arithmetic and their text. */

import type { SqlValue } from "../../values/sql-value.ts";
import { type IntervalParts, wholeParts } from "../parser/interval-text.ts";
import { addMonths, checkedTimestamp, clockText, dayMs } from "./times.ts";

/** The whole length comes first, with 30 days to a month, so that intervals are sorted like any STRUCT. */
export type Interval = readonly [totalMs: number, months: number, days: number];

export function intervalOf({ months = 0, days = 0, ms = 0 }: Partial<IntervalParts>): Interval {
  const totalMs = (months * 30 + days) * dayMs + ms;
  if (!Number.isSafeInteger(totalMs)) throw new Error("The interval is out of range.");
  return [totalMs + 0, months + 0, days + 0];
}

export function partsOf(interval: SqlValue): IntervalParts {
  const [totalMs, months, days] = interval as Interval;
  return { months, days, ms: totalMs - (months * 30 + days) * dayMs };
}

/** Returns `one + weight × other`. The weight is a whole number. */
export function addIntervals(one: SqlValue, other: SqlValue, weight = 1): Interval {
  const [first, second] = [partsOf(one), partsOf(other)];
  return intervalOf({
    months: first.months + weight * second.months,
    days: first.days + weight * second.days,
    ms: first.ms + weight * second.ms,
  });
}

export function multiplyInterval(interval: SqlValue, factor: number): Interval {
  const { months, days, ms } = partsOf(interval);
  return intervalOf(wholeParts(months * factor, days * factor, ms * factor));
}

export function divideInterval(interval: SqlValue, divisor: number): Interval {
  const { months, days, ms } = partsOf(interval);
  return intervalOf(wholeParts(months / divisor, days / divisor, ms / divisor));
}

export function shiftTimestamp(ms: number, interval: Interval, sign: 1 | -1): number {
  const months = interval[1];
  return checkedTimestamp(
    (months === 0 ? ms : addMonths(ms, sign * months)) + sign * (interval[0] - months * 30 * dayMs),
  );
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
