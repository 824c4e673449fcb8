/**
 * Formats and parses dates and times with java.time patterns, for example `dd MMM yyyy 'at' HH:mm`. Months and days
 * have English names. Fields that are not in the pattern have their minimum.
 *
 * The letters `B`, `F`, `Q`, `W`, `Y`, `e`, `g` and `w` are supported for formatting, but not for parsing. `p` and `v`
 * are not supported. `tools/RecordMoments.java` records the results of java.time.
 */
import { LocalDate } from "@js-joda/core";
import { dayMs } from "../microseconds.ts";
import { reportInexactTimestamp } from "../value-losses.ts";
import { parseDateWithPattern } from "./read-date.ts";
import { parseTimePattern } from "./read-pattern.ts";
import { compileTimePatternParser, type TimeFieldParser } from "./read-text.ts";
import { resolveEpochDay, resolveOffsetSeconds, resolveTimeOfDayMs } from "./resolve-fields.ts";
import { parseTimeZone, utcOffsetSecondsAt } from "./time-zones.ts";
import { formatDateTime } from "./write-text.ts";

export class TimePattern {
  readonly #pattern: string;
  readonly #parts: ReturnType<typeof parseTimePattern>;
  #reader: TimeFieldParser | undefined;

  /** Throws an Error that names the invalid letter. */
  constructor(pattern: string) {
    this.#pattern = pattern;
    this.#parts = parseTimePattern(pattern);
  }

  writeDate(days: number): string {
    return formatDateTime(this.#parts, { date: LocalDate.ofEpochDay(days) });
  }

  writeTime(ms: number): string {
    return formatDateTime(this.#parts, { ms });
  }

  /** The zone is a name like Europe/London or PST, or an offset like +02:00. */
  writeTimestamp(ms: number, zoneName = "UTC"): string {
    const zone = parseTimeZone(zoneName);
    const offsetSeconds = utcOffsetSecondsAt(zone, reportInexactTimestamp(ms));
    const localMs = reportInexactTimestamp(ms + offsetSeconds * 1000);
    const days = Math.floor(localMs / dayMs);
    return formatDateTime(this.#parts, {
      date: LocalDate.ofEpochDay(days),
      ms: localMs - days * dayMs,
      zone: { id: zone.id(), offsetSeconds },
    });
  }

  readDate(text: string): number {
    return resolveEpochDay(this.#read(text));
  }

  /** Parses like PARSE_DATE; see `read-date.ts`. */
  readLenientDate(text: string): number {
    return parseDateWithPattern(this.#pattern, this.#parts, text);
  }

  readTime(text: string): number {
    return resolveTimeOfDayMs(this.#read(text)) % dayMs;
  }

  /** The zone applies if the text has none. */
  readTimestamp(text: string, zoneName = "UTC"): number {
    const fields = this.#read(text, zoneName);
    const localMs = reportInexactTimestamp(resolveEpochDay(fields) * dayMs + resolveTimeOfDayMs(fields));
    return reportInexactTimestamp(localMs - resolveOffsetSeconds(fields, localMs, zoneName) * 1000);
  }

  #read(text: string, zoneName?: string): ReadonlyMap<string, number | string> {
    this.#reader ??= compileTimePatternParser(this.#parts);
    const fields = new Map<string, number | string>();
    const end = this.#reader(text, 0, fields, zoneName);
    if (end !== text.length) throw new Error(`'${text}' does not match the pattern '${this.#pattern}'.`);
    return fields;
  }
}
