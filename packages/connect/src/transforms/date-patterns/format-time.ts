/** Prints a time by a date pattern, in UTC. */
import { dateOfEpochDay } from "@samsa/values";
import { dayMs, lenientEpochDayOf, weekdayOf, weekStartEpochDay } from "./calendar.ts";
import { type DatePattern, type DatePatternField, isNumeric, monthNames, weekdayNames } from "./date-pattern.ts";

export function formatTime(timeMs: number, pattern: DatePattern): string {
  const days = Math.floor(timeMs / dayMs);
  const hasEra = pattern.some((part) => typeof part !== "string" && part.letter === "G");
  const moment = { ...dateOfEpochDay(days), days, ms: timeMs - days * dayMs, hasEra };
  return pattern
    .map((part, index) => (typeof part === "string" ? part : fieldText(part, moment, isNumeric(pattern[index + 1]))))
    .join("");
}

type Moment = ReturnType<typeof dateOfEpochDay> & {
  readonly days: number;
  readonly ms: number;
  readonly hasEra: boolean;
};

function fieldText({ letter, count, isFraction }: DatePatternField, moment: Moment, isBeforeNumber: boolean): string {
  const { year, month, days, ms } = moment;
  const name = (full = ""): string => (count >= 4 ? full : full.slice(0, 3));
  if (isFraction) return `${ms % 1000}`.padStart(3, "0").replace(/0+$/, "").padEnd(count, "0");
  if ((letter === "M" || letter === "L") && count >= 3) return name(monthNames[month - 1]);
  if (letter === "E") return name(weekdayNames[weekdayOf(days)]);
  if (letter === "G") return year > 0 ? "AD" : "BC";
  if (letter === "a") return ms < dayMs / 2 ? "AM" : "PM";
  if (letter === "z") return count >= 4 ? "Coordinated Universal Time" : "UTC";
  if (letter === "Z") return "+0000";
  if (letter === "X") return "Z";
  const number = numbers[letter]?.(moment) ?? 0;
  const digits = String(Math.abs(number)).padStart(count, "0");
  if (letter === "y" && count === 2) return digits.slice(-2);
  // Without a sign, an extra digit would be read as a part of the next field.
  if (letter === "y" && count >= 4 && number >= 10 ** count && isBeforeNumber) return `+${digits}`;
  return (number < 0 ? "-" : "") + (count === 2 && letter === "Y" ? digits.slice(-2) : digits);
}

const hourOf = ({ ms }: Moment): number => Math.floor(ms / 3_600_000);
const weeksSince = (first: number, days: number): number => Math.floor((days - weekStartEpochDay(first)) / 7) + 1;
/** The first week of a year is that of 1 January. */
const weekYearOf = ({ year, days }: Moment): number =>
  days >= weekStartEpochDay(lenientEpochDayOf(year + 1, 1, 1)) ? year + 1 : year;

const numbers: Readonly<Record<string, (moment: Moment) => number>> = {
  y: ({ year, hasEra }) => (year > 0 || !hasEra ? year : 1 - year),
  Y: weekYearOf,
  M: ({ month }) => month,
  L: ({ month }) => month,
  w: (moment) => weeksSince(lenientEpochDayOf(weekYearOf(moment), 1, 1), moment.days),
  W: ({ year, month, days }) => weeksSince(lenientEpochDayOf(year, month, 1), days),
  D: ({ year, days }) => days - lenientEpochDayOf(year, 1, 1) + 1,
  d: ({ day }) => day,
  F: ({ day }) => Math.ceil(day / 7),
  u: ({ days }) => weekdayOf(days) || 7,
  H: hourOf,
  k: (moment) => hourOf(moment) || 24,
  K: (moment) => hourOf(moment) % 12,
  h: (moment) => hourOf(moment) % 12 || 12,
  m: ({ ms }) => Math.floor(ms / 60_000) % 60,
  s: ({ ms }) => Math.floor(ms / 1000) % 60,
  S: ({ ms }) => ms % 1000,
};
