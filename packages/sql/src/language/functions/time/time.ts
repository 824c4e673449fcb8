/**
 * The functions of dates and times: conversions to text and numbers and back, and arithmetic such as DATEADD. The
 * patterns are those of java.time.
 */

import { dayMs } from "../../../common/values/microseconds.ts";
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

/** The method of `TimePattern` that converts the value. */
type Convert = `${"read" | "write"}${"Date" | "Time" | "Timestamp"}` | "readLenientDate";
type PatternFunction = readonly [name: string, from: string, to: string, convert: Convert, description: string];

const patternFunctions: readonly PatternFunction[] = [
  ["FORMAT_DATE", "DATE", "VARCHAR", "writeDate", `Formats a DATE with ${dayPattern}.`],
  ["DATETOSTRING", "INT", "VARCHAR", "writeDate", "FORMAT_DATE for days after 1970-01-01."],
  ["PARSE_DATE", "VARCHAR", "DATE", "readLenientDate", `Parses a DATE with ${dayPattern}.`],
  [
    "STRINGTODATE",
    "VARCHAR",
    "INT",
    "readDate",
    `The number of days from 1970-01-01 to a date, which is parsed with ${dayPattern}.`,
  ],
  ["FORMAT_TIME", "TIME", "VARCHAR", "writeTime", `Formats a TIME with ${timePattern}.`],
  ["PARSE_TIME", "VARCHAR", "TIME", "readTime", `Parses a TIME with ${timePattern}.`],
  ["FORMAT_TIMESTAMP", "TIMESTAMP", "VARCHAR", "writeTimestamp", `Formats a TIMESTAMP with ${timestampPattern}.`],
  ["TIMESTAMPTOSTRING", "BIGINT", "VARCHAR", "writeTimestamp", "FORMAT_TIMESTAMP for UNIX time in milliseconds."],
  ["PARSE_TIMESTAMP", "VARCHAR", "TIMESTAMP", "readTimestamp", `Parses a TIMESTAMP with ${timestampPattern}.`],
  ["STRINGTOTIMESTAMP", "VARCHAR", "BIGINT", "readTimestamp", "PARSE_TIMESTAMP with UNIX time in milliseconds."],
];

export const timeFunctions: readonly SqlFunction[] = [
  scalar("CONVERT_TZ", ["TIMESTAMP", "VARCHAR", "VARCHAR"], "TIMESTAMP", convertZone, {
    description: "Converts a TIMESTAMP from the local time of one time zone to that of another.",
  }),
  scalar("FROM_DAYS", ["INT"], "DATE", (days: number) => days, {
    description: "The DATE that is this number of days after 1970-01-01.",
  }),
  scalar("FROM_UNIXTIME", ["BIGINT"], "TIMESTAMP", timestampOfMs, {
    description: "The TIMESTAMP that is this number of milliseconds after 1970-01-01, in UTC.",
  }),
  scalar("UNIX_DATE", ["DATE"], "INT", (days: number) => days, {
    description: "The number of days from 1970-01-01 to the DATE.",
  }),
  scalar("UNIX_TIMESTAMP", ["TIMESTAMP"], "BIGINT", (ms: number) => ms, {
    description: "The number of milliseconds from 1970-01-01 to the TIMESTAMP, in UTC.",
  }),
  ...patternFunctions.flatMap(withPattern),
  ...addAndSubtract("DATE", (days, ms) => days + Math.floor(ms / dayMs)),
  // Wraps around at midnight.
  ...addAndSubtract("TIME", (time, ms) => (time + (ms % dayMs) + dayMs) % dayMs),
  ...addAndSubtract("TIMESTAMP", (timestamp, ms) => reportInexactTimestamp(timestamp + ms)),
];

/** A function of timestamps has a second overload, which also takes a time zone. */
function withPattern([name, from, to, convert, description]: PatternFunction): readonly SqlFunction[] {
  const create = () => {
    const patternOf = memoizeLast((text) => new TimePattern(text));
    return (value: SqlValue, pattern: string, zoneName?: string) =>
      patternOf(pattern)[convert]((typeof value === "bigint" ? Number(value) : value) as never, zoneName);
  };
  const plain = typedScalar(name, [from, "VARCHAR"], to, create, { description });
  if (!convert.endsWith("Timestamp")) return [plain];
  const more = `${description} The last argument is the time zone, such as Europe/London or +02:00.`;
  return [plain, typedScalar(name, [from, "VARCHAR", "VARCHAR"], to, create, { description: more })];
}

function addAndSubtract(type: string, add: (moment: number, ms: number) => number): readonly SqlFunction[] {
  const define = (name: string, sign: 1 | -1, description: string): SqlFunction => {
    const evaluate = (unitMs: number, count: number, moment: number): number => add(moment, sign * count * unitMs);
    return scalar(name, ["UNIT", "INT", type], type, evaluate, { description });
  };
  return [
    define(`${type}ADD`, 1, `Adds a number of DAYS, HOURS, MINUTES, SECONDS or MILLISECONDS to a ${type}.`),
    define(`${type}SUB`, -1, `Subtracts a number of DAYS, HOURS, MINUTES, SECONDS or MILLISECONDS from a ${type}.`),
  ];
}

function convertZone(timestamp: number, from: string, to: string): number {
  const ms = reportInexactTimestamp(timestamp - utcOffsetOfLocalTime(parseTimeZone(from), timestamp) * 1000);
  return reportInexactTimestamp(ms + utcOffsetSecondsAt(parseTimeZone(to), ms) * 1000);
}

function timestampOfMs(ms: number | bigint): number {
  return typeof ms === "number" ? ms : reportOverflow(ms, "TIMESTAMP", Number(ms));
}
