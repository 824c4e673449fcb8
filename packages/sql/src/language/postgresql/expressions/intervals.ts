/**
 * The arithmetic of intervals. An interval has months, days and milliseconds, and is stored as [its whole length with
 * 30 days to a month, months, days]. `digits` are the decimals of a second that the dialect keeps, 3 or 6.
 */

import { isInfinite } from "../../../common/values/infinite-times.ts";
import { wholeParts } from "../../../common/values/interval-text.ts";
import { type Interval, intervalOf, partsOf } from "../../../common/values/intervals.ts";
import {
  addMs,
  addTimes,
  microsOf,
  roundHalfEven,
  type SecondDigits,
  type Time,
  withMicros,
} from "../../../common/values/microseconds.ts";
import type { Zone } from "../../../common/values/sql-type.ts";
import type { SqlValue } from "../../../common/values/sql-value.ts";
import { addMonths, checkedTimestamp, dayMs, instantOf, localTimeOf } from "./times.ts";

/** Returns `one + weight × other`. The weight is a whole number. */
export function addIntervals(one: SqlValue, other: SqlValue, weight = 1): Interval {
  const [first, second] = [partsOf(one), partsOf(other)];
  return intervalOf({
    months: first.months + weight * second.months,
    days: first.days + weight * second.days,
    ms: addMs(first.ms, withMicros(weight * Math.floor(second.ms), weight * microsOf(second.ms))),
  });
}

export const negateInterval = (interval: SqlValue): Interval => addIntervals(intervalOf({}), interval, -1);

export function multiplyInterval(interval: SqlValue, factor: number, digits: SecondDigits): Interval {
  return scaleInterval(interval, digits, (units) => units * factor);
}

export function divideInterval(interval: SqlValue, divisor: number, digits: SecondDigits): Interval {
  return scaleInterval(interval, digits, (units) => units / divisor);
}

function scaleInterval(interval: SqlValue, digits: SecondDigits, scale: (units: number) => number): Interval {
  const { months, days, ms } = partsOf(interval);
  // Whole microseconds are exact, so half of one is rounded as in PostgreSQL.
  const time =
    digits === 3 ? scale(ms) : Number(withMicros(0, roundHalfEven(scale(Math.floor(ms) * 1000 + microsOf(ms)))));
  return intervalOf(wholeParts(scale(months), scale(days), time, digits));
}

export function shiftTimestamp(ms: Time, interval: Interval, sign: 1 | -1, zone?: Zone): Time {
  if (isInfinite(ms)) return ms;
  if (zone !== undefined) return shiftInZone(ms, interval, sign, zone);
  const months = interval[1];
  return checkedTimestamp(
    addTimes(months === 0 ? ms : addMonths(ms, sign * months), addTimes(interval[0], -months * 30 * dayMs), sign),
  );
}

/** Months and days keep the local time, so a day can have 23 or 25 hours. */
function shiftInZone(start: Time, interval: Interval, sign: 1 | -1, zone: Zone): Time {
  const { months, days, ms } = partsOf(interval);
  let time = start;
  if (months !== 0) time = instantOf(addMonths(localTimeOf(time, zone), sign * months), zone);
  if (days !== 0) time = instantOf(checkedTimestamp(addTimes(localTimeOf(time, zone), sign * days * dayMs)), zone);
  return checkedTimestamp(addTimes(time, ms, sign));
}
