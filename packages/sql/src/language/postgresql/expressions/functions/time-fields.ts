/**
 * Reads and truncates the fields of times and intervals, for `extract`, `date_trunc` and `to_char`. A time is
 * milliseconds since 1970, and an interval is [its whole length with 30 days to a month, months, days].
 */

import { conditionError } from "../../../../common/parser/sql-state.ts";
import { findTimeUnit } from "../../../../common/values/interval-text.ts";
import { type Interval, intervalOf, partsOf } from "../../../../common/values/intervals.ts";
import { addTimes, floorMs, microsOf, type Time } from "../../../../common/values/microseconds.ts";
import type { Zone } from "../../../../common/values/sql-type.ts";
import {
  dateOf,
  dayMs,
  dayOf,
  floorTo,
  hourMs,
  localTimeOf,
  makeDate,
  modulo,
  monthOf,
  startOfMonth,
  utc,
} from "../times.ts";

type Field = (ms: Time) => number;
/** It gets a time of day, an offset, or the hours of an interval. */
type ClockField = (ms: number) => number;

/** The unit in the singular. */
export const unitName = (text: string): string => findTimeUnit(text.toLowerCase())?.name ?? text.toLowerCase();

const startOfWeek: Field = (ms) => floorTo(floorMs(ms) + 3 * dayMs, 7 * dayMs) - 3 * dayMs;
/** A week belongs to the year of its Thursday. */
const thursdayOf: Field = (ms) => startOfWeek(ms) + 3 * dayMs;
const yearOf: Field = (ms) => dateOf(ms).year;
const dayOfYear: Field = (ms) => dayOf(ms) - makeDate(yearOf(ms), 1, 1) + 1;

const wholeMicros: Field = (ms) => floorMs(ms) * 1000 + microsOf(ms);
const secondsOf: Field = (ms) => (Number.isInteger(ms) ? Number(ms) / 1000 : wholeMicros(ms) / 1e6);

const clockFields = new Map<string, ClockField>([
  ["hour", (ms) => Math.trunc(ms / hourMs)],
  ["minute", (ms) => Math.trunc(ms / 60_000) % 60],
  ["second", (ms) => secondsOf(ms % 60_000)],
  ["millisecond", (ms) => wholeMicros(ms % 60_000) / 1000],
  ["microsecond", (ms) => wholeMicros(ms % 60_000)],
  ["epoch", secondsOf],
]);

const calendarFields = new Map<string, Field>([
  ["epoch", secondsOf],
  ["day", (ms) => dateOf(ms).day],
  ["dow", (ms) => modulo(dayOf(ms) + 4, 7)],
  ["isodow", (ms) => modulo(dayOf(ms) + 3, 7) + 1],
  ["doy", dayOfYear],
  ["week", (ms) => Math.ceil(dayOfYear(thursdayOf(ms)) / 7)],
  ["month", (ms) => dateOf(ms).month],
  ["quarter", (ms) => Math.ceil(dateOf(ms).month / 3)],
  ["year", yearOf],
  ["isoyear", (ms) => yearOf(thursdayOf(ms))],
  ["decade", (ms) => Math.floor(yearOf(ms) / 10)],
  ["century", (ms) => Math.ceil(yearOf(ms) / 100)],
  ["millennium", (ms) => Math.ceil(yearOf(ms) / 1000)],
]);

/** A year has 365.25 days here, which is 5.25 more than its months. */
export const epochMsOf = ([totalMs, months]: Interval): Time =>
  addTimes(totalMs, Math.trunc(months / 12) * 5.25 * dayMs);

const intervalFields = new Map<string, (interval: Interval) => number>([
  ["epoch", (interval) => secondsOf(epochMsOf(interval))],
  ["year", ([, months]) => Math.trunc(months / 12)],
  ["month", ([, months]) => months % 12],
  ["day", ([, , days]) => days],
]);

function unsupported(unit: string, type: string): never {
  throw conditionError("invalid_parameter_value", `The unit '${unit}' is not supported for the type ${type}.`);
}

export const typesWithFields = ["timestamp", "date", "time", "interval"] as const;

/** Returns the reader of a field for the values of that type. */
export function fieldReader(unit: string, type: (typeof typesWithFields)[number]): (value: never) => number {
  const [ofClock, ofCalendar] = [clockFields.get(unit), calendarFields.get(unit)];
  const readers = {
    timestamp: ofCalendar ?? (ofClock && ((ms: Time) => ofClock(modulo(ms, dayMs)))),
    date: ofCalendar && ((days: number) => ofCalendar(days * dayMs)),
    time: ofClock,
    interval: intervalFields.get(unit) ?? (ofClock && ((interval: Interval) => ofClock(partsOf(interval).ms))),
  };
  return readers[type] ?? unsupported(unit, type);
}

const offsetFields = new Map<string, ClockField>([
  ["timezone", (offsetMs) => offsetMs / 1000],
  ["timezone_hour", (offsetMs) => Math.trunc(offsetMs / hourMs)],
  ["timezone_minute", (offsetMs) => Math.trunc(offsetMs / 60_000) % 60],
]);

export function instantFieldReader(unit: string, zone: Zone = utc): Field {
  const ofOffset = offsetFields.get(unit);
  if (ofOffset !== undefined) return (ms) => ofOffset(zone(floorMs(ms)));
  const read = fieldReader(unit, "timestamp") as Field;
  return zone === utc || unit === "epoch" ? read : (ms) => read(localTimeOf(ms, zone));
}

export function truncation(unit: string): (ms: Time) => Time {
  if (unit === "week") return startOfWeek;
  if (unit === "microsecond") return (ms) => ms;
  const { part, size } =
    unit === "quarter" ? { part: "months", size: 3 } : (findTimeUnit(unit) ?? unsupported(unit, "timestamp"));
  // Centuries start with the year 1.
  const first = size >= 1200 ? 12 : 0;
  if (part === "months") return (ms) => startOfMonth(floorTo(monthOf(ms) - first, size) + first);
  const step = part === "days" ? dayMs : size;
  return (ms) => floorTo(ms, step);
}

export function truncateInterval(unit: string, interval: Interval): Interval {
  const { part, size } = (unitName(unit) !== "week" && findTimeUnit(unitName(unit))) || unsupported(unit, "interval");
  const { months, days, ms } = partsOf(interval);
  if (part === "months") return intervalOf({ months: months - (months % size) });
  return intervalOf({ months, days, ms: part === "days" ? 0 : ms - (size < 1 ? 0 : ms % size) });
}
