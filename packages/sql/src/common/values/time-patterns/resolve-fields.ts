/**
 * Combines the fields that a java.time pattern has parsed into a date, a time of day and an offset from UTC. The fields
 * are keyed by the pattern's letters, such as `y` for the year and `H` for the hour. A missing field has its minimum,
 * and the year is 1970. A field that is out of range or contradicts another throws.
 */

import { LocalDate } from "@js-joda/core";
import { dayMs } from "../microseconds.ts";
import { reportValueLoss } from "../value-losses.ts";
import {
  findOffsetWithZoneName,
  findTimeZoneIdByName,
  hasZoneName,
  parseTimeZone,
  utcOffsetOfLocalTime,
  utcOffsetSecondsAt,
} from "./time-zones.ts";
import { dateFieldValue } from "./write-text.ts";

type Fields = ReadonlyMap<string, number | string>;

const hourMs = 3_600_000;

/** Throws if the pattern repeats the letter and the values differ, as with MM for minutes. */
export function setParsedField<Value>(fields: Map<string, Value>, letter: string, value: Value): void {
  if (letter.length === 1 && (fields.get(letter) ?? value) !== value) throw contradictionError(letter);
  fields.set(letter, value);
}

/** Throws if the field of one of the letters differs from the date, as the month does with DD for its day. */
export function checkDateFields(fields: Fields, letters: string, date: LocalDate): void {
  for (const letter of letters)
    if (fields.has(letter) && fields.get(letter) !== dateFieldValue(letter, date)) throw contradictionError(letter);
}

function contradictionError(letter: string): Error {
  return new Error(
    `The value for the pattern letter ${letter} contradicts another field. A usual pattern is yyyy-MM-dd HH:mm:ss, or hh:mm a.`,
  );
}

/** Returns the days since 1970-01-01. As in java.time, the 31st of a shorter month is its last day. */
export function resolveEpochDay(fields: Fields): number {
  const year = yearOf(fields);
  const dayOfYear = numberOf(fields, "D", 1, LocalDate.of(year, 1, 1).lengthOfYear());
  const first = LocalDate.of(year, numberOf(fields, "M", 1, 12) ?? numberOf(fields, "L", 1, 12) ?? 1, 1);
  const day = Math.min(numberOf(fields, "d", 1, 31) ?? 1, first.lengthOfMonth());
  if (day < Number(fields.get("d")))
    reportValueLoss(`The month has no day ${fields.get("d")}, so the date is ${first.withDayOfMonth(day)}.`);
  const date = dayOfYear === undefined ? first.withDayOfMonth(day) : LocalDate.ofYearDay(year, dayOfYear);
  checkDateFields(fields, dayOfYear === undefined ? "yGL" : "yGLMd", date);
  const weekday = dateFieldValue("E", date);
  if ((fields.get("E") ?? weekday) !== weekday)
    throw new Error(`The day of the week in the text does not match the date ${date}.`);
  return date.toEpochDay();
}

function yearOf(fields: Fields): number {
  const year = numberOf(fields, "u", -999_999, 999_999);
  if (year !== undefined) return year;
  const yearOfEra = numberOf(fields, "y", 1, 999_999) ?? 1970;
  return fields.get("G") === 0 ? 1 - yearOfEra : yearOfEra;
}

/** The unit of each field, and the number of units after which it repeats. */
const clockFields = [
  ["H", hourMs, 24],
  ["k", hourMs, 24],
  ["h", hourMs, 12],
  ["K", hourMs, 12],
  ["a", 12 * hourMs, 2],
  ["m", 60_000, 60],
  ["s", 1000, 60],
] as const;

/** Returns the milliseconds since midnight; 24:00 is a whole day. */
export function resolveTimeOfDayMs(fields: Fields): number {
  const ms = timeOfDayMs(fields);
  for (const [letter, unitMs, cycle] of clockFields)
    if (fields.has(letter) && Number(fields.get(letter)) % cycle !== Math.floor(ms / unitMs) % cycle)
      throw contradictionError(letter);
  return ms;
}

function timeOfDayMs(fields: Fields): number {
  const ms = numberOf(fields, "A", 0, 86_399_999);
  if (ms !== undefined) return ms;
  const nanosOfDay = numberOf(fields, "N", 0, 86_399_999_999_999);
  if (nanosOfDay !== undefined) return Math.floor(nanosOfDay / 1e6);
  const minutes = hourOf(fields) * 60 + (numberOf(fields, "m", 0, 59) ?? 0);
  const nanos = numberOf(fields, "S", 0, 999_999_999) ?? numberOf(fields, "n", 0, 999_999_999) ?? 0;
  const time = (minutes * 60 + (numberOf(fields, "s", 0, 59) ?? 0)) * 1000 + Math.floor(nanos / 1e6);
  if (time > dayMs) throw new Error("The time of day must not be later than 24:00.");
  return time;
}

function hourOf(fields: Fields): number {
  const hour = numberOf(fields, "H", 0, 24) ?? numberOf(fields, "k", 1, 24);
  if (hour !== undefined) return fields.has("k") ? hour % 24 : hour;
  const hourOfHalf = numberOf(fields, "h", 1, 12) ?? numberOf(fields, "K", 0, 11);
  const half = numberOf(fields, "a", 0, 1);
  if (hourOfHalf === undefined) return 12 * (half ?? 0);
  if (half === undefined)
    throw new Error(
      "The pattern contains h or K, so it also needs the letter a for AM or PM. For hours from 0 to 23 use HH.",
    );
  return (hourOfHalf % 12) + 12 * half;
}

/** An offset in the text overrides its zone. In the hour that a clock change repeats, a name such as PST decides. */
export function resolveOffsetSeconds(fields: Fields, localMs: number, defaultZone: string): number {
  const written = (fields.get("offset") ?? fields.get("zone"))?.toString();
  const zone = parseTimeZone(
    written === undefined ? defaultZone : (findTimeZoneIdByName(written, defaultZone) ?? written),
  );
  const earlier = utcOffsetOfLocalTime(zone, localMs);
  const name = fields.get("zoneName")?.toString();
  if (name === undefined) return earlier;
  const own = fields.has("offset") ? undefined : findOffsetWithZoneName(defaultZone, localMs, name);
  if (own !== undefined) return own;
  // Lisbon has not always had Western European time, nor have the Canary Islands. Where they differ, the name decides.
  const isWestern = /^WE(?:S?T$|STERN EUROPEAN )/i.test(written ?? "");
  if (isWestern && earlier !== utcOffsetOfLocalTime(parseTimeZone("Atlantic/Canary"), localMs))
    return /^WEST$|SUMMER/.test(name) ? 3600 : 0;
  const later = utcOffsetSecondsAt(zone, localMs + dayMs);
  if (later === earlier || utcOffsetSecondsAt(zone, localMs - later * 1000) !== later) return earlier;
  return hasZoneName(zone.id(), later, name) ? later : earlier;
}

function numberOf(fields: Fields, letter: string, min: number, max: number): number | undefined {
  const value = fields.get(letter);
  if (value === undefined) return undefined;
  if (Number(value) < min || Number(value) > max)
    throw new Error(`The text has ${value} for the pattern letter ${letter}, which must be from ${min} to ${max}.`);
  return Number(value);
}
