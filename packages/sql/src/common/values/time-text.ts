/**
 * Dates and times as ISO 8601 text, for casts, comparisons and formats. The default zone is UTC. Missing trailing
 * fields have their minimum, so `2021` is the start of that year.
 */

import { epochDayOf, formatIsoTime as isoTime, formatIsoTimestamp as isoTimestamp } from "@samsa/values";
import { conditionError } from "../parser/sql-state.ts";
import { dayMs } from "./microseconds.ts";

const datePart = /^(?<year>\d{4})(?:-(?<month>\d\d)(?:-(?<day>\d\d))?)?/;
const timePart = /^(?<hour>\d\d)(?::(?<minute>\d\d)(?::(?<second>\d\d)(?:[.,](?<fraction>\d{1,9}))?)?)?/;
const zonePart = /^(?<sign>[+-])(?<hours>\d\d)(?::?(?<minutes>\d\d))?$/;

/** For example `2021-03-17T08:06:05.120`. */
export function formatTimestamp(ms: number): string {
  return isoTimestamp(ms, 3);
}

/** Whether a value of a program is a `Date`, also one of another realm. */
export function isDate(value: unknown): value is { toISOString(): string } {
  return (
    typeof value === "object" && value !== null && "toISOString" in value && typeof value.toISOString === "function"
  );
}

export const isTimeOfDay = (ms: number): boolean => ms >= 0 && ms < dayMs;

/** For example `08:06:05.120`. Zero seconds and milliseconds are omitted. */
export function formatTime(ms: number): string {
  if (!isTimeOfDay(ms))
    throw conditionError(
      "datetime_field_overflow",
      `${ms} milliseconds are outside the range of TIME, which is one day.`,
    );
  return isoTime(ms, 3).replace(/(?::00)?\.000$/, "");
}

/** Parses `2021-03-17T08:06:05.123Z`, `2021-03-17T08:06:05+0100` and everything shorter. */
export function parseTimestamp(text: string): number {
  const [date = "", time, ...more] = text.split("T");
  const days = daysOf(date);
  const timeMs = time === undefined || time === "" ? 0 : zonedMsOf(time);
  if (days === undefined || timeMs === undefined || more.length > 0)
    throw wrong(text, "TIMESTAMP", "2021-03-17T08:06:05.123");
  return days * dayMs + timeMs;
}

export function parseDate(text: string): number {
  const days = daysOf(text);
  if (days === undefined) throw wrong(text, "DATE", "2021-03-17");
  return days;
}

export function parseTime(text: string): number {
  const time = readTime(text);
  if (time === undefined || time.rest !== "" || time.ms === dayMs) throw wrong(text, "TIME", "08:06:05.123");
  return time.ms;
}

function daysOf(text: string): number | undefined {
  const parts = datePart.exec(text);
  if (parts === null || parts[0] !== text) return undefined;
  const { year, month = "1", day = "1" } = parts.groups ?? {};
  return epochDayOf(Number(year), Number(month), Number(day));
}

/** Milliseconds since midnight in UTC, which the zone offset can make negative or more than a day. */
function zonedMsOf(text: string): number | undefined {
  const time = readTime(text);
  if (time === undefined) return undefined;
  if (time.rest === "" || time.rest === "Z") return time.ms;
  const zone = zonePart.exec(time.rest);
  if (zone === null) return undefined;
  const { sign, hours, minutes = "0" } = zone.groups ?? {};
  if (Number(hours) > 18 || Number(minutes) > 59) return undefined;
  const offsetMs = (Number(hours) * 60 + Number(minutes)) * 60_000;
  return sign === "+" ? time.ms - offsetMs : time.ms + offsetMs;
}

/** 24:00 is the end of the day. */
function readTime(text: string): { readonly ms: number; readonly rest: string } | undefined {
  const parts = timePart.exec(text);
  if (parts === null) return undefined;
  const { hour, minute = "0", second = "0", fraction = "" } = parts.groups ?? {};
  if (Number(hour) > 24 || Number(minute) > 59 || Number(second) > 59) return undefined;
  const seconds = (Number(hour) * 60 + Number(minute)) * 60 + Number(second);
  const ms = seconds * 1000 + Number(fraction.slice(0, 3).padEnd(3, "0"));
  return ms > dayMs ? undefined : { ms, rest: text.slice(parts[0].length) };
}

function wrong(text: string, type: string, example: string): Error {
  return conditionError("invalid_datetime_format", `'${text}' is not a ${type}. Expected for example '${example}'.`);
}
