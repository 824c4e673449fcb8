/**
 * Formats and parses dates and times with java.time patterns, for example `dd MMM yyyy 'at' HH:mm`. Months and days
 * have English names. Fields that are not in the pattern have their minimum.
 */
import { LocalDate } from "@js-joda/core";
import { readDate } from "./read-date.ts";
import { readPattern } from "./read-pattern.ts";
import { type FieldParser, patternParserOf } from "./read-text.ts";
import { dateOf, timeOf, zoneOf } from "./resolve-fields.ts";
import { offsetAt, offsetOfLocal, timeZone } from "./time-zones.ts";
import { formatDateTime } from "./write-text.ts";

const dayMs = 86_400_000;

export class TimePattern {
  readonly #parts: ReturnType<typeof readPattern>;
  #reader: FieldParser | undefined;

  /** Throws an Error that names the invalid letter. */
  constructor(pattern: string) {
    this.#parts = readPattern(pattern);
  }

  writeDate(days: number): string {
    return formatDateTime(this.#parts, { date: LocalDate.ofEpochDay(days) });
  }

  writeTime(ms: number): string {
    return formatDateTime(this.#parts, { ms });
  }

  /** The zone is a name like Europe/London or PST, or an offset like +02:00. */
  writeTimestamp(ms: number, zoneName = "UTC"): string {
    const zone = timeZone(zoneName);
    const offsetSeconds = offsetAt(zone, ms);
    const localMs = ms + offsetSeconds * 1000;
    const days = Math.floor(localMs / dayMs);
    return formatDateTime(this.#parts, {
      date: LocalDate.ofEpochDay(days),
      ms: localMs - days * dayMs,
      zone: { id: zone.id(), offsetSeconds },
    });
  }

  readDate(text: string): number {
    return dateOf(this.#read(text));
  }

  /** Parses like PARSE_DATE; see `read-date.ts`. */
  readLenientDate(text: string): number {
    return readDate(this.#parts, text);
  }

  readTime(text: string): number {
    return timeOf(this.#read(text)) % dayMs;
  }

  /** The zone applies if the text has none. */
  readTimestamp(text: string, zoneName = "UTC"): number {
    const fields = this.#read(text);
    const localMs = dateOf(fields) * dayMs + timeOf(fields);
    return localMs - offsetOfLocal(zoneOf(fields) ?? timeZone(zoneName), localMs) * 1000;
  }

  #read(text: string): ReadonlyMap<string, number | string> {
    this.#reader ??= patternParserOf(this.#parts);
    const fields = new Map<string, number | string>();
    const end = this.#reader(text, 0, fields);
    if (end !== text.length) throw new Error(`'${text}' does not match the pattern.`);
    return fields;
  }
}
