/** Conversions of dates and times to text and numbers, and back. The patterns are those of java.time. */

import type { SqlValue } from "../../../common/values/sql-value.ts";
import { TimePattern } from "../../../common/values/time-patterns/time-pattern.ts";
import {
  parseTimeZone,
  utcOffsetOfLocalTime,
  utcOffsetSecondsAt,
} from "../../../common/values/time-patterns/time-zones.ts";
import { reportInexactTimestamp, reportOverflow } from "../../../common/values/value-losses.ts";
import { memoizeLast } from "../collections/memoize-last.ts";
import { type SqlFunction, scalar, typedScalar } from "../sql-function.ts";

const dayPattern = "a pattern such as dd.MM.yyyy";
const timePattern = "a pattern such as HH:mm";
const timestampPattern = "a pattern such as dd.MM.yyyy HH:mm";

export const timeFunctions: readonly SqlFunction[] = [
  scalar("CONVERT_TZ", ["TIMESTAMP", "VARCHAR", "VARCHAR"], "TIMESTAMP", convertZone, {
    description: "Converts a TIMESTAMP from the local time of one time zone to that of another.",
  }),
  scalar("FROM_DAYS", ["INT"], "DATE", (days: number) => days, {
    description: "The DATE that is this number of days after 1970-01-01.",
  }),
  scalar(
    "FROM_UNIXTIME",
    ["BIGINT"],
    "TIMESTAMP",
    (ms: number | bigint) => (typeof ms === "number" ? ms : reportOverflow(ms, "TIMESTAMP", Number(ms))),
    {
      description: "The TIMESTAMP that is this number of milliseconds after 1970-01-01, in UTC.",
    },
  ),
  scalar("UNIX_DATE", ["DATE"], "INT", (days: number) => days, {
    description: "The number of days from 1970-01-01 to the DATE.",
  }),
  scalar("UNIX_TIMESTAMP", ["TIMESTAMP"], "BIGINT", (ms: number) => ms, {
    description: "The number of milliseconds from 1970-01-01 to the TIMESTAMP, in UTC.",
  }),
  withPattern("FORMAT_DATE", "DATE", "VARCHAR", "writeDate", `Formats a DATE with ${dayPattern}.`),
  withPattern("DATETOSTRING", "INT", "VARCHAR", "writeDate", "FORMAT_DATE for days after 1970-01-01."),
  withPattern("PARSE_DATE", "VARCHAR", "DATE", "readLenientDate", `Parses a DATE with ${dayPattern}.`),
  withPattern(
    "STRINGTODATE",
    "VARCHAR",
    "INT",
    "readDate",
    `The number of days from 1970-01-01 to a date, which is parsed with ${dayPattern}.`,
  ),
  withPattern("FORMAT_TIME", "TIME", "VARCHAR", "writeTime", `Formats a TIME with ${timePattern}.`),
  withPattern("PARSE_TIME", "VARCHAR", "TIME", "readTime", `Parses a TIME with ${timePattern}.`),
  ...withZone(
    "FORMAT_TIMESTAMP",
    "TIMESTAMP",
    "VARCHAR",
    "writeTimestamp",
    `Formats a TIMESTAMP with ${timestampPattern}.`,
  ),
  ...withZone(
    "TIMESTAMPTOSTRING",
    "BIGINT",
    "VARCHAR",
    "writeTimestamp",
    "FORMAT_TIMESTAMP for UNIX time in milliseconds.",
  ),
  ...withZone(
    "PARSE_TIMESTAMP",
    "VARCHAR",
    "TIMESTAMP",
    "readTimestamp",
    `Parses a TIMESTAMP with ${timestampPattern}.`,
  ),
  ...withZone(
    "STRINGTOTIMESTAMP",
    "VARCHAR",
    "BIGINT",
    "readTimestamp",
    "PARSE_TIMESTAMP with UNIX time in milliseconds.",
  ),
];

/** The method of `TimePattern` that converts the value. */
type Convert = `${"read" | "write"}${"Date" | "Time" | "Timestamp"}` | "readLenientDate";

function withPattern(
  name: string,
  from: string,
  to: string,
  convert: Convert,
  description: string,
  ...zone: readonly string[]
): SqlFunction {
  const create = () => {
    const patternOf = memoizeLast((text) => new TimePattern(text));
    return (value: SqlValue, pattern: string, zoneName?: string) =>
      patternOf(pattern)[convert]((typeof value === "bigint" ? Number(value) : value) as never, zoneName);
  };
  return typedScalar(name, [from, "VARCHAR", ...zone], to, create, { description });
}

function withZone(
  name: string,
  from: string,
  to: string,
  convert: Convert,
  description: string,
): readonly SqlFunction[] {
  const more = `${description} The last argument is the time zone, such as Europe/London or +02:00.`;
  return [withPattern(name, from, to, convert, description), withPattern(name, from, to, convert, more, "VARCHAR")];
}

function convertZone(timestamp: number, from: string, to: string): number {
  const ms = reportInexactTimestamp(timestamp - utcOffsetOfLocalTime(parseTimeZone(from), timestamp) * 1000);
  return reportInexactTimestamp(ms + utcOffsetSecondsAt(parseTimeZone(to), ms) * 1000);
}
