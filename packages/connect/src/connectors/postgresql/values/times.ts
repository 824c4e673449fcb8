/** Dates, times and intervals. Dates must have the DateStyle ISO. Offsets and the styles of intervals are read from the text. */
import {
  dateOfEpochDay,
  epochDayOf,
  isInIntegerRange,
  multiplyAdd,
  normalizeInteger,
  type TimeType,
} from "@samsa/values";
import { type PostgresCodec, semanticStringCodec, type ValueHandlingModes, withLogicalType } from "./codec.ts";

/** What PostgreSQL has where no precision is declared, and at most. */
const microsecondDigits = 6;
const daySeconds = 86_400;
const dayMs = daySeconds * 1000;

const two = (value: number): string => String(value).padStart(2, "0");
const clockOf = (seconds: number): string =>
  [Math.floor(seconds / 3600), Math.floor(seconds / 60) % 60, seconds % 60].map(two).join(":");

const integer = (type: "int32" | "int64", name: string, read: PostgresCodec["read"]): PostgresCodec => ({
  schema: { type, name, version: 1 },
  read,
});

function precisionOf(modifier: number): number {
  return modifier < 0 ? microsecondDigits : modifier;
}

const asText = (name: string, kind: TimeType["kind"], modifier: number, read: PostgresCodec["read"]): PostgresCodec =>
  withLogicalType(semanticStringCodec(name, read), {
    kind,
    digits: precisionOf(modifier) <= 3 ? 3 : 6,
    encoding: "text",
  });

export function dateCodec(modes: ValueHandlingModes): PostgresCodec {
  const mode = modes["time.precision.mode"];
  if (mode === "isostring") return semanticStringCodec("io.debezium.time.IsoDate", (text) => isoDate(text));
  const name = mode === "connect" ? "org.apache.kafka.connect.data.Date" : "io.debezium.time.Date";
  return withLogicalType(integer("int32", name, daysOf), { kind: "date", encoding: "debezium" });
}

/** `infinity` and `-infinity` stay as they are. */
function isoDate(text: string): string {
  if (text.endsWith("infinity")) return text;
  const { year, month, day } = dateParts(text);
  return `${yearText(year)}-${month}-${day}Z`;
}

/** Debezium's numbers for dates without an end: the limits of int32, moved from PostgreSQL's epoch to 1970. */
const endlessDays = { infinity: 2_147_483_647, "-infinity": -2_147_472_691 } as const;

function daysOf(text: string): number {
  if (text === "infinity" || text === "-infinity") return endlessDays[text];
  return dateParts(text).epochDay;
}

export function timeCodec(modifier: number, modes: ValueHandlingModes): PostgresCodec {
  const mode = modes["time.precision.mode"];
  if (mode === "isostring") return asText("io.debezium.time.IsoTime", "time", modifier, (text) => `${text}Z`);
  if (mode === "connect") {
    return integer("int32", "org.apache.kafka.connect.data.Time", (text) => Math.floor(microsecondsOfDay(text) / 1000));
  }
  if (mode === "adaptive" && precisionOf(modifier) <= 3) {
    return integer("int32", "io.debezium.time.Time", (text) => Math.floor(microsecondsOfDay(text) / 1000));
  }
  if (mode === "nanoseconds") {
    return integer("int64", "io.debezium.time.NanoTime", (text) => microsecondsOfDay(text) * 1000);
  }
  return integer("int64", "io.debezium.time.MicroTime", microsecondsOfDay);
}

/** The offset that follows a time, such as +02 or -03:30. It is 0 if there is none. */
function offsetSecondsOf(text: string): number {
  const [, sign, hours = "0", minutes = "0", seconds = "0"] =
    /:\d\d(?:\.\d+)?([+-])(\d\d)(?::(\d\d))?(?::(\d\d))?/.exec(text) ?? [];
  return ((Number(hours) * 60 + Number(minutes)) * 60 + Number(seconds)) * (sign === "-" ? -1 : 1);
}

/** In UTC, since Connect has no times with another zone. */
const utcTimeCodec: PostgresCodec = semanticStringCodec("io.debezium.time.ZonedTime", (text) => {
  const dayUs = dayMs * 1000;
  const us = (microsecondsOfDay(text.replace(/[+-].*/, "")) - offsetSecondsOf(text) * 1e6 + dayUs) % dayUs;
  const fraction = String(us % 1e6)
    .padStart(microsecondDigits, "0")
    .replace(/0+$/, "");
  return `${clockOf(Math.floor(us / 1e6))}${fraction === "" ? "" : `.${fraction}`}Z`;
});

export const zonedTimeCodec: PostgresCodec = {
  ...utcTimeCodec,
  lossOf(text) {
    if (!text.endsWith("+00")) return "are written in UTC, without their own time zone";
    return text.startsWith("24") ? "that are 24:00:00 are written as 00:00:00" : undefined;
  },
};

export function timestampCodec(modifier: number, modes: ValueHandlingModes): PostgresCodec {
  const mode = modes["time.precision.mode"];
  const precision = precisionOf(modifier);
  if (mode === "isostring")
    return asText("io.debezium.time.IsoTimestamp", "timestamp", modifier, (text) => isoTimestamp(text, 0));
  if (mode === "connect") return epochCodec("org.apache.kafka.connect.data.Timestamp", 3);
  if (mode === "microseconds") return epochCodec("io.debezium.time.MicroTimestamp", 6);
  if (mode === "nanoseconds") return epochCodec("io.debezium.time.NanoTimestamp", 9);
  if (precision <= 3) return epochCodec("io.debezium.time.Timestamp", 3);
  return epochCodec("io.debezium.time.MicroTimestamp", 6);
}

export function zonedTimestampCodec(modifier: number): PostgresCodec {
  return asText("io.debezium.time.ZonedTimestamp", "timestamptz", modifier, (text) =>
    isoTimestamp(text, precisionOf(modifier)),
  );
}

const usualUtcTimestamp = /^([1-9]\d{3}-(?:0[1-9]|1[0-2])-\d\d) (\d\d:\d\d:\d\d)(?:\.(\d+))?(?:\+00)?$/;

function endOfIsoTime(fraction: string, fractionDigits: number): string {
  const digits = fraction.padEnd(fractionDigits, "0");
  return digits === "" ? "Z" : `.${digits}Z`;
}

/** Writes at least `fractionDigits` digits behind the seconds. */
function isoTimestamp(text: string, fractionDigits: number): string {
  const usual = usualUtcTimestamp.exec(text);
  if (usual !== null) return `${usual[1]}T${usual[2]}${endOfIsoTime(usual[3] ?? "", fractionDigits)}`;
  if (text.endsWith("infinity")) return text;
  const { year, month, day, epochDay } = dateParts(text);
  const [, clock = "00:00:00", fraction = ""] = / (\d\d:\d\d:\d\d)(?:\.(\d+))?/.exec(text) ?? [];
  const end = endOfIsoTime(fraction, fractionDigits);
  const offsetSeconds = offsetSecondsOf(text);
  if (offsetSeconds === 0) return `${yearText(year)}-${month}-${day}T${clock}${end}`;
  const seconds = microsecondsOfDay(clock) / 1e6 - offsetSeconds;
  const days = Math.floor(seconds / daySeconds);
  const utc = dateOfEpochDay(epochDay + days);
  return `${yearText(utc.year)}-${two(utc.month)}-${two(utc.day)}T${clockOf(seconds - days * daySeconds)}${end}`;
}

const longMax = 2n ** 63n - 1n;

function epochCodec(name: string, digits: TimeType["digits"]): PostgresCodec {
  const unitsOf = (text: string): number | bigint => {
    if (text === "infinity") return longMax;
    if (text === "-infinity") return -longMax - 1n;
    const us = microsecondsOfDay(/ ([\d:.]+)/.exec(text)?.[1] ?? "");
    const units = digits === 3 ? Math.floor(us / 1000) : us * 10 ** (digits - 6);
    return multiplyAdd(dateParts(text).epochDay, dayMs * 10 ** (digits - 3), units);
  };
  const codec = boundedCodec(name, "time.precision.mode=isostring", unitsOf);
  return withLogicalType(codec, { kind: "timestamp", digits, encoding: "debezium" });
}

/** An int64 that cannot hold all values. `setting` selects a form that can. */
function boundedCodec(name: string, setting: string, unitsOf: (text: string) => number | bigint | null): PostgresCodec {
  const read = (text: string): unknown => {
    const units = unitsOf(text);
    return units !== null && isInIntegerRange(units, "int64") ? units : null;
  };
  const errorOf = (text: string): string | undefined =>
    read(text) === null ? `${text}, which is outside the range of ${name}. Set ${setting}` : undefined;
  return { ...integer("int64", name, read), errorOf };
}

/** `HH:MM:SS` with up to six digits behind it. 24:00:00 is allowed. */
function microsecondsOfDay(text: string): number {
  const [hours = "0", minutes = "0", seconds = "0"] = text.split(":");
  const [whole = "0", fraction = ""] = seconds.split(".");
  const us = Number(fraction.padEnd(microsecondDigits, "0"));
  return ((Number(hours) * 60 + Number(minutes)) * 60 + Number(whole)) * 1e6 + us;
}

interface DateParts {
  /** 0 is the year 1 BC. */
  readonly year: number;
  readonly month: string;
  readonly day: string;
  readonly epochDay: number;
}

function dateParts(text: string): DateParts {
  const [, years = "", month = "", day = ""] = /^(\d+)-(\d\d)-(\d\d)/.exec(text) ?? [];
  const year = text.endsWith(" BC") ? 1 - Number(years) : Number(years);
  // MariaDB's mode ALLOW_INVALID_DATES stores days such as 30 February, which continue into the next month.
  const firstDay = epochDayOf(year, Number(month), 1);
  if (firstDay === undefined) throw new Error(`PostgreSQL sent a date that cannot be parsed: ${text}`);
  return { year, month, day, epochDay: firstDay + Number(day) - 1 };
}

const yearText = (year: number): string =>
  year < 0 ? `-${String(-year).padStart(4, "0")}` : `${year > 9999 ? "+" : ""}${String(year).padStart(4, "0")}`;

const intervalParts = ["years", "months", "days", "hours", "minutes", "seconds"] as const;
type Interval = Readonly<Record<(typeof intervalParts)[number], string>>;

const part = String.raw`([+-]?\d+(?:\.\d+)?)`;
/** P1Y2M3DT4H5M6.5S, where each part may have a sign and may be missing. */
const isoInterval = new RegExp(
  `^P(?:${part}Y)?(?:${part}M)?(?:${part}D)?(?:T(?:${part}H)?(?:${part}M)?(?:${part}S)?)?$`,
);
/** 1 year 2 mons 3 days -04:05:06.5, which is the default IntervalStyle. The sign of the time is that of all its parts. */
const postgresInterval = new RegExp(
  String.raw`^(?=.)(?:${part} years? ?)?(?:${part} mons? ?)?(?:${part} days? ?)?(?:[+-]?(\d+):(\d\d):([\d.]+))?$`,
);

function readInterval(text: string): Interval {
  const parts = isoInterval.exec(text) ?? postgresInterval.exec(text);
  if (parts === null) throw new Error(`PostgreSQL sent an interval that cannot be parsed: ${text}`);
  const hasNegativeTime = /-\d+:/.test(text);
  const entries = intervalParts.map((name, index) => {
    const number = parts[index + 1]?.replace(/^\+?(?:0(?=\d))?/, "") ?? "0";
    return [name, hasNegativeTime && index >= intervalParts.indexOf("hours") && number !== "0" ? `-${number}` : number];
  });
  return Object.fromEntries(entries) as Interval;
}

const daysPerMonth = 365.25 / 12;

export function intervalCodec(modes: ValueHandlingModes): PostgresCodec {
  if (modes["interval.handling.mode"] === "string") {
    return semanticStringCodec("io.debezium.time.Interval", (text) => {
      if (text.endsWith("infinity")) return text;
      const { years, months, days, hours, minutes, seconds } = readInterval(text);
      return `P${years}Y${months}M${days}DT${hours}H${minutes}M${seconds}S`;
    });
  }
  return boundedCodec("io.debezium.time.MicroDuration", "interval.handling.mode=string", (text) => {
    if (text.endsWith("infinity")) return null;
    const { years, months, days, hours, minutes, seconds } = readInterval(text);
    const wholeDays = (Number(years) * 12 + Number(months)) * daysPerMonth + Number(days);
    const clockUs = (BigInt(hours) * 60n + BigInt(minutes)) * 60_000_000n + BigInt(Math.round(Number(seconds) * 1e6));
    return normalizeInteger(BigInt(Math.round(wholeDays * dayMs)) * 1000n + clockUs);
  });
}
