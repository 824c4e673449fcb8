/**
 * The calendar, time zones, and PostgreSQL's texts of times. A time is milliseconds since 1970, with microseconds as a
 * fraction, and a date is days since 1970. A `Zone` returns its offset from UTC at an instant. `digits` are the
 * decimals of a second that the dialect keeps, 3 or 6.
 */

import { ZoneId } from "@js-joda/core";
import { type CalendarDate, dateOfEpochDay, epochDayOf, formatIsoDate } from "@samsa/values";
import { conditionError } from "../../../common/parser/sql-state.ts";
import { isInfinite } from "../../../common/values/infinite-times.ts";
import {
  addMs,
  addTimes,
  clockText,
  compareTimes,
  floorMs,
  roundToMicros,
  type SecondDigits,
  type Time,
} from "../../../common/values/microseconds.ts";
import type { Zone } from "../../../common/values/sql-type.ts";
import { utcOffsetSecondsAt } from "../../../common/values/time-patterns/time-zones.ts";
import { parseTimestamp } from "../../../common/values/time-text.ts";
import { memoizeLast } from "../../functions/collections/memoize-last.ts";

export const dayMs = 86_400_000;
export const hourMs = 3_600_000;
/** The offsets of all of today's zones are multiples of this. */
export const quarterHourMs = 900_000;

export const floorTo = (value: Time, step: number): number => Math.floor(Number(value) / step) * step;
export const modulo = (value: Time, step: number): number => addMs(value, -floorTo(value, step));
export const dayOf = (ms: Time): number => Math.floor(Number(ms) / dayMs);
export const dateOf = (ms: Time): CalendarDate => dateOfEpochDay(dayOf(ms));

export function checkedTimestamp<Value extends Time>(ms: Value): Value {
  if (!Number.isSafeInteger(floorMs(ms)))
    throw conditionError("datetime_field_overflow", "The timestamp is out of range.");
  return typeof ms === "number" ? (roundToMicros(ms) as Value) : ms;
}

/** The number of months since January of the year 0. */
export function monthOf(ms: Time): number {
  const { year, month } = dateOf(ms);
  return year * 12 + month - 1;
}

export function startOfMonth(months: number): number {
  return makeDate(Math.floor(months / 12), modulo(months, 12) + 1, 1) * dayMs;
}

export function makeDate(year: number, month: number, day: number): number {
  const days = epochDayOf(year, month, day);
  if (days === undefined)
    throw conditionError("datetime_field_overflow", `The date ${year}-${month}-${day} does not exist.`);
  return checkedTimestamp(days * dayMs) / dayMs;
}

export function makeTime(hour: number, minute: number, second: number, digits: SecondDigits): number {
  if (!(Math.min(hour, minute, second) >= 0 && hour < 24 && minute < 60 && second < 60))
    throw conditionError("datetime_field_overflow", `The time ${hour}:${minute}:${second} does not exist.`);
  const ms = ((hour * 60 + minute) * 60 + second) * 1000;
  return digits === 3 ? Math.min(dayMs - 1, Math.round(ms)) : roundToMicros(Math.min(dayMs - 0.001, ms));
}

/** A day that the new month lacks becomes its last one. */
export function addMonths(ms: Time, count: number): Time {
  const month = monthOf(ms);
  const sameDay = addTimes(startOfMonth(month + count) - startOfMonth(month), ms);
  const lastDay = addTimes(startOfMonth(month + count + 1) - dayMs, modulo(ms, dayMs));
  return compareTimes(sameDay, lastDay) < 0 ? sameDay : lastDay;
}

export function timestampText(ms: Time): string {
  return `${formatIsoDate(dayOf(ms))} ${clockText(modulo(ms, dayMs))}`;
}

const timestampPattern =
  /^(\d{4})(?:[-/](\d\d?)[-/](\d\d?)|(\d\d)(\d\d))(?:(?:T| +)(\d\d?:\d\d(?::\d\d(?:\.\d{1,9})?)?)(?: ?([ap]m)\b)?)? *(?:([+-][\d:]+)|([a-z][\w/+-]*))?$/i;

/** The text of an instant, such as `2026-03-29 03:00:00+02`. */
export function instantText(ms: Time, zone: Zone | undefined): string {
  if (zone === undefined) return `${timestampText(ms)}+00`;
  const offsetMs = zone(floorMs(ms));
  const offset = clockText(Math.abs(offsetMs)).replace(/(?::00)+$/, "");
  return `${timestampText(localTimeOf(ms, zone))}${offsetMs < 0 ? "-" : "+"}${offset}`;
}

/** A type without a zone ignores that of the text, as in PostgreSQL. `defaultZone` is for a text that has none. */
export function timestampOfText(
  text: string,
  zone: "applied" | "ignored",
  digits: SecondDigits,
  defaultZone: Zone = utc,
): Time {
  if (text === "epoch") return 0;
  const match = timestampPattern.exec(text.trim());
  if (match === null)
    throw conditionError(
      "invalid_datetime_format",
      `'${text}' is not a date or timestamp. Expected for example '2026-03-17 08:06:05'.`,
    );
  const [, year, month = match[4], day = match[5], , , time = "0:00", half = "", offset, name] = match;
  const local = addTimes(makeDate(Number(year), Number(month), Number(day)) * dayMs, timeOfText(time + half, digits));
  const instant =
    offset === undefined
      ? instantOf(local, name === undefined ? defaultZone : findZone(name))
      : addTimes(local, parseTimestamp(`1970-01-01T00:00${offset.replace(/\b\d\b/, "0$&")}`));
  return zone === "applied" ? instant : local;
}

export function timeOfText(text: string, digits: SecondDigits): number {
  // JDBC appends its offset, which a time ignores.
  const clock = digits === 3 ? text : text.replace(/(?:[+-]\d\d(?::?\d\d){0,2}|Z)$/, "");
  const [, hour, minute, second = "0", finer = "", half] =
    /^(\d\d?):(\d\d)(?::(\d\d(?:\.\d{1,3})?)(\d{0,6}))? ?(?:([ap])m)?$/.exec(clock.trim().toLowerCase()) ?? [];
  if (hour === undefined)
    throw conditionError("invalid_datetime_format", `'${text}' is not a time. Expected for example '08:06:05'.`);
  return makeTime(
    half === undefined ? Number(hour) : hourOfHalfDay(Number(hour), half === "p"),
    Number(minute),
    Number(digits === 3 ? second : second + finer),
    digits,
  );
}

export function hourOfHalfDay(hour: number, isAfternoon: boolean): number {
  if (hour > 12)
    throw conditionError("datetime_field_overflow", `The hour ${hour} does not exist on a clock with 12 hours.`);
  return (hour % 12) + (isAfternoon ? 12 : 0);
}

export const utc: Zone = () => 0;

/** An abbreviation has the same offset all year. */
const abbreviationHours = {
  wet: 0,
  bst: 1,
  cet: 1,
  met: 1,
  cest: 2,
  eet: 2,
  eest: 3,
  jst: 9,
  edt: -4,
  est: -5,
  cdt: -5,
  cst: -6,
  mdt: -6,
  mst: -7,
  pdt: -7,
  pst: -8,
};

const zones = new Map<string, Zone>([
  ...["utc", "z", "gmt", "etc/utc"].map((name) => [name, utc] as const),
  ...Object.entries(abbreviationHours).map(([name, hours]) => [name, () => hours * hourMs] as const),
]);

export const findZone: (name: string) => Zone = memoizeLast((name) => {
  const key = name.toLowerCase();
  const known = zones.get(key);
  if (known !== undefined) return known;
  // As in POSIX, a positive number is west of Greenwich.
  const [, sign, hours, minutes = 0] = /^(?:utc|gmt|<[^>]*>)?([+-]?)(\d\d?)(?::(\d\d))?$/.exec(key) ?? [];
  if (hours !== undefined) return () => (Number(hours) * 60 + Number(minutes)) * (sign === "-" ? 60_000 : -60_000);
  const id = ZoneId.getAvailableZoneIds().find((each) => each.toLowerCase() === key);
  if (id === undefined)
    throw conditionError("invalid_parameter_value", `Unknown time zone '${name}'. Use for example Europe/London.`);
  const zone = regionZone(ZoneId.of(id));
  zones.set(key, zone);
  return zone;
});

/** Undefined for a session in UTC. */
export function zoneOfSession({ timeZone }: { readonly timeZone?: string | undefined }): Zone | undefined {
  return timeZone === undefined ? undefined : findZone(timeZone);
}

export const localTimeOf = (ms: Time, zone: Zone): Time => (isInfinite(ms) ? ms : addTimes(ms, zone(floorMs(ms))));

/** Keeps the offset of the days around the last time, unless the clocks change in them. */
function regionZone(id: ZoneId): Zone {
  const reachMs = 3 * dayMs;
  let [middle, offset] = [Number.NaN, 0];
  return (time) => {
    const ms = Math.floor(time);
    if (Math.abs(ms - middle) <= reachMs) return offset;
    const seconds = utcOffsetSecondsAt(id, ms - reachMs);
    if (seconds !== utcOffsetSecondsAt(id, ms + reachMs)) return utcOffsetSecondsAt(id, ms) * 1000;
    [middle, offset] = [ms, seconds * 1000];
    return offset;
  };
}

/** A local time that occurs twice is the later one, and one that is skipped has the offset before the change. */
export function instantOf(local: Time, zone: Zone): Time {
  if (isInfinite(local)) return local;
  const localMs = floorMs(local);
  const after = zone(localMs + dayMs);
  return addTimes(local, -(zone(localMs - after) === after ? after : zone(localMs - dayMs)));
}
