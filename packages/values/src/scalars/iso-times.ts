/** Dates and times as ISO 8601 text. Parsers return undefined for invalid text, and cut digits beyond the unit. */
import type { FractionalSecondDigits } from "../type.ts";
import { dateOfEpochDay, epochDayOf } from "./calendar.ts";
import { floorDivide, type Integer, multiplyAdd } from "./integers.ts";

export const secondsPerDay = 86_400;
export const unitsPerSecond: Readonly<Record<FractionalSecondDigits, number>> = { 3: 1e3, 6: 1e6, 9: 1e9 };

const clock = String.raw`(\d\d):(\d\d)(?::(\d\d)(?:[.,](\d{1,18}))?)?`;
const zone = String.raw`(?:[Zz]| ?([+-])(\d\d)(?::?(\d\d)(?::?(\d\d))?)?)?`;
const timePattern = new RegExp(`^${clock}(?:[Zz]|[+-]00(?::?00)?)?$`);
const timestampPattern = new RegExp(String.raw`^([+-]?\d{4,9})-(\d\d)-(\d\d)(?:[Tt ]${clock})?${zone}$`);

/** Units since 1970 in UTC. A text without an offset is in UTC, and a date alone is its midnight. */
export function parseIsoTimestamp(text: string, digits: FractionalSecondDigits): Integer | undefined {
  const parts = timestampPattern.exec(text);
  if (parts === null) return undefined;
  const days = epochDayOf(Number(parts[1]), Number(parts[2]), Number(parts[3]));
  const seconds = secondOfDay(parts[4], parts[5], parts[6]);
  const offset = secondOfDay(parts[9], parts[10], parts[11]);
  if (days === undefined || seconds === undefined || offset === undefined) return undefined;
  const epochSecond = multiplyAdd(days, secondsPerDay, parts[8] === "-" ? seconds + offset : seconds - offset);
  return multiplyAdd(epochSecond, unitsPerSecond[digits], unitsOf(parts[7], digits));
}

/** Days since 1970. `2026-02-28Z` and the midnight of a day in UTC are dates, too. */
export function parseIsoDate(text: string): number | undefined {
  const nanos = parseIsoTimestamp(text, 9);
  if (nanos === undefined) return undefined;
  const [days, rest] = floorDivide(nanos, secondsPerDay * 1e9);
  return rest === 0 ? Number(days) : undefined;
}

/** Units since midnight. 24:00 and offsets other than 0 are invalid. */
export function parseIsoTime(text: string, digits: FractionalSecondDigits): number | undefined {
  const parts = timePattern.exec(text);
  const seconds = parts === null ? undefined : secondOfDay(parts[1], parts[2], parts[3]);
  return seconds === undefined ? undefined : seconds * unitsPerSecond[digits] + unitsOf(parts?.[4], digits);
}

function secondOfDay(hours = "0", minutes = "0", seconds = "0"): number | undefined {
  if (Number(hours) > 23 || Number(minutes) > 59 || Number(seconds) > 59) return undefined;
  return Number(hours) * 3600 + Number(minutes) * 60 + Number(seconds);
}

const unitsOf = (fraction: string | undefined, digits: FractionalSecondDigits): number =>
  fraction === undefined ? 0 : Number(fraction.slice(0, digits).padEnd(digits, "0"));

const padded = (value: number, length = 2): string => String(value).padStart(length, "0");

/** Such as `2026-02-28`. Years outside 0 to 9999 have a sign. */
export function formatIsoDate(epochDay: number): string {
  const { year, month, day } = dateOfEpochDay(epochDay);
  const sign = year < 0 ? "-" : year > 9999 ? "+" : "";
  return `${sign}${padded(Math.abs(year), 4)}-${padded(month)}-${padded(day)}`;
}

/** Such as `08:06:05.120`, with all digits of the unit. */
export function formatIsoTime(units: number, digits: FractionalSecondDigits): string {
  const fraction = units % unitsPerSecond[digits];
  const seconds = (units - fraction) / unitsPerSecond[digits];
  const minutes = Math.floor(seconds / 60);
  return `${padded(Math.floor(minutes / 60))}:${padded(minutes % 60)}:${padded(seconds % 60)}.${padded(fraction, digits)}`;
}

/** Such as `2026-02-28T08:06:05.120`, without a zone. */
export function formatIsoTimestamp(units: Integer, digits: FractionalSecondDigits): string {
  const [days, time] = floorDivide(units, secondsPerDay * unitsPerSecond[digits]);
  return `${formatIsoDate(Number(days))}T${formatIsoTime(time, digits)}`;
}
