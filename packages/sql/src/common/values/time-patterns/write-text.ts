/** Formats a date or time as java.time does. In the pattern's field `MMM`, `letter` is M and `count` is 3. */

import type { LocalDate } from "@js-joda/core";
import { padded } from "../microseconds.ts";
import { calendarNamesByLetter, dayPeriodName, isTextPatternField, namesForPatternWidth } from "./names.ts";
import type { FieldPatternPart, TimePatternPart } from "./read-pattern.ts";
import { timeZoneDisplayName } from "./time-zones.ts";

/** A DATE has no `ms`, and a TIME no date. */
export interface DateTimeFields {
  readonly date?: LocalDate;
  /** Since midnight. */
  readonly ms?: number;
  readonly zone?: MomentZone;
}

interface MomentZone {
  readonly id: string;
  readonly offsetSeconds: number;
}

export function formatDateTime(parts: readonly TimePatternPart[], moment: DateTimeFields): string {
  let text = "";
  for (const part of parts) {
    if (part.kind === "literal") text += part.text;
    else if (part.kind === "field") text += fieldText(part, moment);
    else if (part.parts.every((inner) => inner.kind !== "field" || moment[inner.of] !== undefined))
      text += formatDateTime(part.parts, moment);
  }
  return text;
}

function fieldText({ letter, count, of }: FieldPatternPart, { date, ms, zone }: DateTimeFields): string {
  if (of === "date" && date !== undefined) return dateText(letter, count, date);
  if (of === "ms" && ms !== undefined) return timeText(letter, count, ms);
  if (of === "zone" && zone !== undefined) return zoneText(letter, count, zone);
  const missing = { date: "date", ms: "time", zone: "time zone" }[of];
  throw new Error(`The pattern contains the letter ${letter}, but the value has no ${missing}.`);
}

function dateText(letter: string, count: number, date: LocalDate): string {
  const value = dateFieldValue(letter, date);
  const names = isTextPatternField(letter, count) ? calendarNamesByLetter.get(letter) : undefined;
  if (names !== undefined) return namesForPatternWidth(names, count)[value - names.first] ?? "";
  if ("uyY".includes(letter)) return yearText(value, count);
  return value < 0 ? `-${padded(-value, count)}` : padded(value, count);
}

const dateFields: Readonly<Record<string, (date: LocalDate) => number>> = {
  G: (date) => (date.year() > 0 ? 1 : 0),
  y: (date) => (date.year() > 0 ? date.year() : 1 - date.year()),
  u: (date) => date.year(),
  M: (date) => date.monthValue(),
  L: (date) => date.monthValue(),
  Q: (date) => Math.ceil(date.monthValue() / 3),
  q: (date) => Math.ceil(date.monthValue() / 3),
  D: (date) => date.dayOfYear(),
  d: (date) => date.dayOfMonth(),
  F: (date) => ((date.dayOfMonth() - 1) % 7) + 1,
  g: (date) => date.toEpochDay() + 40_587,
  W: (date) => Math.ceil((date.dayOfMonth() + 7 - weekday(date)) / 7),
  w: (date) => Math.ceil(lastOfWeek(date).dayOfYear() / 7),
  Y: (date) => lastOfWeek(date).year(),
};

/** The letters that the table lacks stand for the day of the week. */
export const dateFieldValue = (letter: string, date: LocalDate): number => (dateFields[letter] ?? weekday)(date);

/** Weeks follow US rules: they start on Sunday, which is 1, and the first week contains the first of January. */
function weekday(date: LocalDate): number {
  return (date.dayOfWeek().value() % 7) + 1;
}

function lastOfWeek(date: LocalDate): LocalDate {
  return date.plusDays(7 - weekday(date));
}

function yearText(year: number, count: number): string {
  const size = Math.abs(year);
  if (count === 2) return padded(size % 100, 2);
  const isLong = count >= 4 && String(size).length > count;
  const sign = year < 0 ? "-" : isLong ? "+" : "";
  return sign + padded(size, count);
}

const hourOf = (ms: number): number => Math.floor(ms / 3_600_000);

const clockNumbers: Readonly<Record<string, (ms: number) => number>> = {
  H: hourOf,
  k: (ms) => (hourOf(ms) === 0 ? 24 : hourOf(ms)),
  K: (ms) => hourOf(ms) % 12,
  h: (ms) => (hourOf(ms) % 12 === 0 ? 12 : hourOf(ms) % 12),
  m: (ms) => Math.floor(ms / 60_000) % 60,
  s: (ms) => Math.floor(ms / 1000) % 60,
  A: (ms) => ms,
  n: (ms) => (ms % 1000) * 1_000_000,
  N: (ms) => ms * 1_000_000,
};

function timeText(letter: string, count: number, ms: number): string {
  const numberOf = clockNumbers[letter];
  if (numberOf !== undefined) return padded(numberOf(ms), count);
  if (letter === "a") return hourOf(ms) < 12 ? "AM" : "PM";
  if (letter === "B") return dayPeriodName(ms, count === 5);
  const fraction = padded(ms % 1000, 3);
  return fraction.padEnd(count, "0").slice(0, count);
}

function zoneText(letter: string, count: number, { id, offsetSeconds }: MomentZone): string {
  switch (letter) {
    case "V":
      return id;
    case "z":
      return timeZoneDisplayName(id, offsetSeconds, count === 4);
    case "O":
      return localOffset(offsetSeconds, count === 4);
    case "Z":
      if (count === 4) return localOffset(offsetSeconds, true);
      return count === 5 ? offset(offsetSeconds, 5, "Z") : offset(offsetSeconds, 2, "+0000");
    case "X":
      return offset(offsetSeconds, count, "Z");
    default:
      return offset(offsetSeconds, count, count === 1 ? "+00" : count % 2 === 0 ? "+0000" : "+00:00");
  }
}

/** The number of letters determines the form: 1 omits zero minutes, 3 and 5 have colons, 4 and 5 seconds. */
function offset(offsetSeconds: number, count: number, zero: string): string {
  const { sign, hours, minutes, seconds } = offsetParts(offsetSeconds);
  const hasSeconds = count >= 4 && seconds > 0;
  if (hours === 0 && minutes === 0 && !hasSeconds) return zero;
  const colon = count === 3 || count === 5 ? ":" : "";
  const parts = [hours, ...(count > 1 || minutes > 0 ? [minutes] : []), ...(hasSeconds ? [seconds] : [])];
  return sign + parts.map((part) => padded(part, 2)).join(colon);
}

/** `GMT+5:45`, in full `GMT+05:45`. */
function localOffset(offsetSeconds: number, isFull: boolean): string {
  if (offsetSeconds === 0) return "GMT";
  const { sign, hours, minutes, seconds } = offsetParts(offsetSeconds);
  const rest = [...(isFull || minutes > 0 || seconds > 0 ? [minutes] : []), ...(seconds > 0 ? [seconds] : [])];
  return `GMT${sign}${[padded(hours, isFull ? 2 : 1), ...rest.map((part) => padded(part, 2))].join(":")}`;
}

function offsetParts(offsetSeconds: number) {
  const size = Math.abs(offsetSeconds);
  return {
    sign: offsetSeconds < 0 ? "-" : "+",
    hours: Math.floor(size / 3600),
    minutes: Math.floor(size / 60) % 60,
    seconds: size % 60,
  };
}
