/**
 * The date formats of transforms. The first release had the patterns of java.time, so these apply where Kafka's
 * SimpleDateFormat fails.
 */
import {
  ChronoField,
  DateTimeFormatter,
  Instant,
  LocalDate,
  LocalTime,
  ResolverStyle,
  TemporalQueries,
  ZoneOffset,
} from "@js-joda/core";
import { parseDatePattern } from "./date-pattern.ts";
import { formatTime } from "./format-time.ts";
import { parseTime } from "./parse-time.ts";

export interface DateFormat {
  readonly pattern: string;
  format(timeMs: number): string;
  /** See `parseTime`. */
  parse(text: string, nowMs: number, ignoresRest?: boolean): number;
}

/** Throws if the pattern is invalid. */
export function compileDateFormat(pattern: string): DateFormat {
  return withFallback(
    () => simpleDateFormat(pattern),
    () => javaTimeFormat(pattern),
  );
}

/** Throws the first error if both fail. */
function withFallback<T>(first: () => T, second: () => T): T {
  try {
    return first();
  } catch (error) {
    try {
      return second();
    } catch {
      throw error;
    }
  }
}

function simpleDateFormat(pattern: string): DateFormat {
  const parts = parseDatePattern(pattern);
  // In java.time, brackets enclose optional parts, and ZZZZZ is an offset with a colon.
  // It also ends a number before literal digits, as in `SSS000`.
  const hasJavaTimeMeaning = /\[|Z{5}|\d/.test(pattern);
  let javaTime: DateFormat | undefined;
  return {
    pattern,
    format: (timeMs) => formatTime(timeMs, parts),
    parse(text, nowMs, ignoresRest) {
      if (!hasJavaTimeMeaning) return parseTime(text, parts, nowMs, ignoresRest);
      return withFallback(
        () => parseTime(text, parts, nowMs, ignoresRest),
        () => {
          javaTime ??= javaTimeFormat(pattern);
          return javaTime.parse(text, nowMs);
        },
      );
    },
  };
}

const dateFields = [ChronoField.YEAR, ChronoField.MONTH_OF_YEAR, ChronoField.DAY_OF_MONTH, ChronoField.DAY_OF_YEAR];
const timeFields = [
  ChronoField.HOUR_OF_DAY,
  ChronoField.HOUR_OF_AMPM,
  ChronoField.MINUTE_OF_HOUR,
  ChronoField.SECOND_OF_MINUTE,
];

function javaTimeFormat(pattern: string): DateFormat {
  // java.time needs `u` for a year without an era.
  const formatter = DateTimeFormatter.ofPattern(
    pattern.replaceAll(/'[^']*'|y/g, (text) => (text === "y" ? "u" : text)),
  );
  const format = (timeMs: number): string => Instant.ofEpochMilli(timeMs).atZone(ZoneOffset.UTC).format(formatter);
  // The library refuses some letters only when it uses them.
  format(0);
  const parse = (text: string): number => {
    const found = formatter.withResolverStyle(ResolverStyle.STRICT).parse(text);
    const has = (field: ChronoField): boolean => found.isSupported(field);
    const date = dateFields.some(has) ? LocalDate.from(found) : LocalDate.EPOCH_0;
    const time = timeFields.some(has) ? LocalTime.from(found) : LocalTime.MIDNIGHT;
    const zone = found.query(TemporalQueries.offset()) ?? found.query(TemporalQueries.zone()) ?? ZoneOffset.UTC;
    return date.atTime(time).atZone(zone).toInstant().toEpochMilli();
  };
  return { pattern, format, parse };
}
