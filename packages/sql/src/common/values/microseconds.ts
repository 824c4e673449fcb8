/**
 * Computes and prints times with microseconds. A time is always a number of milliseconds, so that windows and
 * watermarks have one unit in all dialects. Microseconds are its fraction: 1.5 stands for 1,500 microseconds. Each
 * result is rounded to whole microseconds, so that equal times have equal doubles.
 */
import { formatIsoDate } from "@samsa/values";

/** The decimal places of a second: 3 in ksqlDB's dialect, and 6 in PostgreSQL's. */
export type SecondDigits = 3 | 6;

export const dayMs = 86_400_000;
/** Below this a double has every microsecond: from 1691 to 2248, and in intervals of 278 years. Others are cut. */
const microsecondsLimitMs = 2 ** 43;

/** Adds the whole milliseconds and the microseconds apart, so that no rounding errors add up. */
export function addMs(one: number, other: number): number {
  return withMicros(Math.floor(one) + Math.floor(other), microsOf(one) + microsOf(other));
}

export const roundToMicros = (ms: number): number => withMicros(Math.floor(ms), microsOf(ms));

export function withMicros(wholeMs: number, micros: number): number {
  const carry = Math.floor(micros / 1000);
  const ms = wholeMs + carry;
  return Math.abs(ms) < microsecondsLimitMs ? ms + (micros - carry * 1000) / 1000 : ms;
}

/** The microseconds after the last whole millisecond. */
export const microsOf = (ms: number): number => Math.round((ms - Math.floor(ms)) * 1000);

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
export function isoTimestampText(ms: number): string {
  const day = Math.floor(ms / dayMs);
  return `${formatIsoDate(day)}T${fullClockText(ms - day * dayMs)}`;
}
