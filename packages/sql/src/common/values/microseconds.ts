/**
 * Computes and prints times with microseconds. A time is a number of milliseconds, so that windows and
 * watermarks have one unit in all dialects. Microseconds are its fraction: 1.5 stands for 1,500 microseconds. Each
 * result is rounded to whole microseconds, so that equal times have equal doubles. Only a `FarTime` is no number.
 */
import { formatIsoDate } from "@samsa/values";

/** The decimal places of a second: 3 in ksqlDB's dialect, and 6 in PostgreSQL's. */
export type SecondDigits = 3 | 6;

export const dayMs = 86_400_000;
/** Below this a double has every microsecond: from 1691 to 2248, and in intervals of 278 years. */
const microsecondsLimitMs = 2 ** 43;

/**
 * A timestamp or the length of an interval beyond that limit, if it has microseconds. It is the text
 * `\v<whole milliseconds>.000000<microseconds>`, so it is stored and tested for equality like any value. JavaScript
 * converts it to its whole milliseconds, which is all that windows, watermarks and calendars need. Rows store this form.
 */
type FarTime = `\v${string}`;
export type Time = number | FarTime;

const farTimePattern = /^\v-?\d{13,16}\.0{6}\d{3}$/;

export const isFarTime = (value: unknown): value is FarTime =>
  typeof value === "string" && value.charCodeAt(0) === 0x0b && farTimePattern.test(value);

export const floorMs = (time: Time): number => Math.floor(time as number);

/** The microseconds after the last whole millisecond. */
export const microsOf = (time: Time): number =>
  typeof time === "number" ? Math.round((time - Math.floor(time)) * 1000) : Number(time.slice(-3));

export function withMicros(wholeMs: number, micros: number): Time {
  const carry = Math.floor(micros / 1000);
  const ms = wholeMs + carry;
  const rest = micros - carry * 1000;
  if (Math.abs(ms) < microsecondsLimitMs) return ms + rest / 1000;
  return rest > 0 && Number.isSafeInteger(ms) && Number.isSafeInteger(micros) ? `\v${ms}.${padded(rest, 9)}` : ms;
}

/** Adds the whole milliseconds and the microseconds apart, so that no rounding errors add up. */
export function addTimes(one: Time, other: Time, sign: 1 | -1 = 1): Time {
  return withMicros(floorMs(one) + sign * floorMs(other), microsOf(one) + sign * microsOf(other));
}

/** For a sum that is a time of day, or the like. A far one loses its microseconds. */
export const addMs = (one: Time, other: Time): number => Number(addTimes(one, other));

export const roundToMicros = (ms: number): number => Number(withMicros(Math.floor(ms), microsOf(ms)));

/** Returns a negative number if `one` is earlier. */
export function compareTimes(one: Time, other: Time): number {
  return one === other ? 0 : floorMs(one) - floorMs(other) || microsOf(one) - microsOf(other);
}

/** The order of two values of any one type, if one of them is a far time. */
export function orderOfFarTimes(one: unknown, other: unknown): number | undefined {
  const areTimes = isFarTime(one)
    ? typeof other === "number" || isFarTime(other)
    : typeof one === "number" && isFarTime(other);
  return areTimes ? compareTimes(one as Time, other as Time) : undefined;
}

export function roundHalfEven(value: number): number {
  return Math.abs(value % 1) === 0.5 ? 2 * Math.round(value / 2) : Math.round(value);
}

export const padded = (value: number, length = 2): string => String(value).padStart(length, "0");

/** For example `36:05:06.7`. */
export function clockText(time: number): string {
  const ms = Math.floor(time);
  let [fraction, digits] = [(ms % 1000) * 1000 + microsOf(time), 6];
  if (fraction === 0) return wholeSecondsText(ms);
  for (; fraction % 10 === 0; digits--) fraction /= 10;
  return `${wholeSecondsText(ms)}.${padded(fraction, digits)}`;
}

/** The texts `:00` to `:59`. They are built once, because a result can have a time in each of many rows. */
const sixtieths = Array.from({ length: 60 }, (_, count) => `:${padded(count)}`);

function wholeSecondsText(ms: number): string {
  const seconds = Math.floor(ms / 1000);
  return `${padded(Math.floor(seconds / 3600))}${sixtieths[Math.floor(seconds / 60) % 60]}${sixtieths[seconds % 60]}`;
}

function fullClockText(time: number): string {
  const [ms, micros] = [Math.floor(time), microsOf(time)];
  return `${wholeSecondsText(ms)}.${padded(ms % 1000, 3)}${micros === 0 ? "" : padded(micros, 3)}`;
}

/** For example `2026-01-31T12:00:00.000`, with three more digits if it has microseconds. */
export function isoTimestampText(time: Time): string {
  const day = Math.floor(floorMs(time) / dayMs);
  return `${formatIsoDate(day)}T${fullClockText(addMs(time, -day * dayMs))}`;
}
