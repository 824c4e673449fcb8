/** Combines the parsed fields. Missing ones have their minimum, and the year is 1970. */

import { LocalDate, type ZoneId } from "@js-joda/core";
import { reportValueLoss } from "../value-losses.ts";
import { parseTimeZone } from "./time-zones.ts";

type Fields = ReadonlyMap<string, number | string>;

/** Returns the days since 1970-01-01. As in java.time, the 31st of a shorter month is its last day. */
export function resolveEpochDay(fields: Fields): number {
  const year = yearOf(fields);
  const dayOfYear = numberOf(fields, "D", 1, LocalDate.of(year, 1, 1).lengthOfYear());
  const first = LocalDate.of(year, numberOf(fields, "M", 1, 12) ?? numberOf(fields, "L", 1, 12) ?? 1, 1);
  const day = Math.min(numberOf(fields, "d", 1, 31) ?? 1, first.lengthOfMonth());
  if (day < Number(fields.get("d")))
    reportValueLoss(`The month has no day ${fields.get("d")}, so the date is ${first.withDayOfMonth(day)}.`);
  const date = dayOfYear === undefined ? first.withDayOfMonth(day) : LocalDate.ofYearDay(year, dayOfYear);
  const weekday = (date.dayOfWeek().value() % 7) + 1;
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

/** Returns the milliseconds since midnight; 24:00 is a whole day. */
export function resolveTimeOfDayMs(fields: Fields): number {
  const ms = numberOf(fields, "A", 0, 86_399_999);
  if (ms !== undefined) return ms;
  const nanosOfDay = numberOf(fields, "N", 0, 86_399_999_999_999);
  if (nanosOfDay !== undefined) return Math.floor(nanosOfDay / 1e6);
  const minutes = hourOf(fields) * 60 + (numberOf(fields, "m", 0, 59) ?? 0);
  const nanos = numberOf(fields, "S", 0, 999_999_999) ?? numberOf(fields, "n", 0, 999_999_999) ?? 0;
  const time = (minutes * 60 + (numberOf(fields, "s", 0, 59) ?? 0)) * 1000 + Math.floor(nanos / 1e6);
  if (time > 86_400_000) throw new Error("The time of day must not be later than 24:00.");
  return time;
}

function hourOf(fields: Fields): number {
  const hour = numberOf(fields, "H", 0, 24) ?? numberOf(fields, "k", 1, 24);
  if (hour !== undefined) return fields.has("k") ? hour % 24 : hour;
  const hourOfHalf = numberOf(fields, "h", 1, 12) ?? numberOf(fields, "K", 0, 11);
  if (hourOfHalf === undefined) return 0;
  const half = numberOf(fields, "a", 0, 1);
  if (half === undefined)
    throw new Error(
      "The pattern contains h or K, so it also needs the letter a for AM or PM. For hours from 0 to 23 use HH.",
    );
  return (hourOfHalf % 12) + 12 * half;
}

export function resolveTimeZone(fields: Fields): ZoneId | undefined {
  const name = fields.get("zone");
  return name === undefined ? undefined : parseTimeZone(String(name));
}

function numberOf(fields: Fields, letter: string, min: number, max: number): number | undefined {
  const value = fields.get(letter);
  if (value === undefined) return undefined;
  if (Number(value) < min || Number(value) > max)
    throw new Error(`The text has ${value} for the pattern letter ${letter}, which must be from ${min} to ${max}.`);
  return Number(value);
}
