/** The calendar of Java's GregorianCalendar, which is Julian before 15 October 1582. The year 0 is 1 BC. */
import { dateOfEpochDay, epochDayOf } from "@samsa/values";

export const dayMs = 86_400_000;
const firstGregorianDay = -141_427;
/** The days from the Julian 1 March of the year 0 to 1970. */
const julianEpochDays = 719_470;
const fourYearsDays = 1461;

export const modulo = (value: number, divisor: number): number => ((value % divisor) + divisor) % divisor;

/** Returns the days since 1970. A month or a day outside its range carries over. */
export function epochDayOfJulianGregorian(givenYear: number, givenMonth: number, day: number): number {
  const year = givenYear + Math.floor((givenMonth - 1) / 12);
  const month = modulo(givenMonth - 1, 12) + 1;
  const gregorian = (epochDayOf(year, month, 1) ?? Number.NaN) + day - 1;
  if (gregorian >= firstGregorianDay) return gregorian;
  const marchYear = month > 2 ? year : year - 1;
  const beforeMonth = Math.floor((153 * ((month + 9) % 12) + 2) / 5);
  return Math.floor((marchYear * fourYearsDays) / 4) + beforeMonth + day - 1 - julianEpochDays;
}

export function julianGregorianOfEpochDay(days: number): {
  readonly year: number;
  readonly month: number;
  readonly day: number;
} {
  if (days >= firstGregorianDay) return dateOfEpochDay(days);
  const marchYear = Math.floor((4 * (days + julianEpochDays) + 3) / fourYearsDays);
  const dayOfYear = days + julianEpochDays - Math.floor((marchYear * fourYearsDays) / 4);
  const monthsSinceMarch = Math.floor((5 * dayOfYear + 2) / 153);
  const month = ((monthsSinceMarch + 2) % 12) + 1;
  const day = dayOfYear - Math.floor((153 * monthsSinceMarch + 2) / 5) + 1;
  return { year: month > 2 ? marchYear : marchYear + 1, month, day };
}

/** 0 is Sunday. */
export const weekdayOf = (days: number): number => modulo(days + 4, 7);

/** The Sunday on or before the day. */
export const weekStartEpochDay = (days: number): number => days - weekdayOf(days);
