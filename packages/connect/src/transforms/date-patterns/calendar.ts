/**
 * The Gregorian calendar, also before 1582. Java's is Julian there, but sources and sinks have that of ISO 8601, so
 * 0001-01-01 would move by two days. The year 0 is 1 BC.
 */
import { epochDayOf } from "@samsa/values";

export const dayMs = 86_400_000;

export const modulo = (value: number, divisor: number): number => ((value % divisor) + divisor) % divisor;

/** Returns the days since 1970. A month or a day outside its range carries over. */
export function lenientEpochDayOf(givenYear: number, givenMonth: number, day: number): number {
  const year = givenYear + Math.floor((givenMonth - 1) / 12);
  const month = modulo(givenMonth - 1, 12) + 1;
  return (epochDayOf(year, month, 1) ?? Number.NaN) + day - 1;
}

/** 0 is Sunday. */
export const weekdayOf = (days: number): number => modulo(days + 4, 7);

/** The Sunday on or before the day. */
export const weekStartEpochDay = (days: number): number => days - weekdayOf(days);
