/**
 * `to_char`, `to_timestamp` and `to_date`. A template such as 'YYYY-MM-DD' is split once into plain texts and
 * *keywords*, each of which stands for one field of a time. The rarer keywords are refused. `prepared(names,
 * parameters, compile)` defines a function that gets its compiled arguments once. A `strict` expression is NULL if an
 * argument is.
 */

import { formatDecimal } from "@samsa/values";
import { conditionError } from "../../../../common/parser/sql-state.ts";
import { rescaleDecimal } from "../../../../common/values/decimals.ts";
import { addTimes, padded, type SecondDigits, type Time } from "../../../../common/values/microseconds.ts";
import { postgresqlTypes } from "../../../../common/values/postgresql-types.ts";
import type { DecimalSqlType } from "../../../../common/values/sql-type.ts";
import { calendarNamesByLetter } from "../../../../common/values/time-patterns/names.ts";
import type { Overload } from "../../../expressions/calls/overload.ts";
import { memoizeLast } from "../../../functions/collections/memoize-last.ts";
import { asInstant, asLocalTime, cast, numericTypeOf } from "../conversions.ts";
import { prepareOnce, strict } from "../evaluation.ts";
import { onlyPostgresql, prepared } from "../overloads.ts";
import { dayMs, dayOf, hourOfHalfDay, makeDate, makeTime } from "../times.ts";
import { types } from "../types.ts";
import { fieldReader } from "./time-fields.ts";

interface TemplateField {
  readonly unit: string;
  readonly width: number;
  readonly toDisplay?: (value: number) => number;
  /** The first name is that of 1. */
  readonly names?: readonly string[] | undefined;
}

const [months, days] = [calendarNamesByLetter.get("M"), calendarNamesByLetter.get("E")];
const hour12: TemplateField = { unit: "hour", width: 2, toDisplay: (hour) => hour % 12 || 12 };
const halfDay: TemplateField = {
  unit: "hour",
  width: 2,
  toDisplay: (hour) => (hour % 24 < 12 ? 1 : 2),
  names: ["AM", "PM"],
};

/** A keyword is before the shorter ones that it starts with. */
const fields: Readonly<Record<string, TemplateField>> = {
  YYYY: { unit: "year", width: 4 },
  YY: { unit: "year", width: 2, toDisplay: (year) => year % 100 },
  IYYY: { unit: "isoyear", width: 4 },
  Q: { unit: "quarter", width: 1 },
  MONTH: { unit: "month", width: 9, names: months?.long },
  MON: { unit: "month", width: 3, names: months?.short },
  MM: { unit: "month", width: 2 },
  IW: { unit: "week", width: 2 },
  WW: { unit: "doy", width: 2, toDisplay: (day) => Math.ceil(day / 7) },
  W: { unit: "day", width: 1, toDisplay: (day) => Math.ceil(day / 7) },
  DAY: { unit: "dow", width: 9, toDisplay: (day) => day + 1, names: days?.long },
  DY: { unit: "dow", width: 3, toDisplay: (day) => day + 1, names: days?.short },
  DDD: { unit: "doy", width: 3 },
  DD: { unit: "day", width: 2 },
  D: { unit: "dow", width: 1, toDisplay: (day) => day + 1 },
  ID: { unit: "isodow", width: 1 },
  HH24: { unit: "hour", width: 2 },
  HH12: hour12,
  HH: hour12,
  AM: halfDay,
  PM: halfDay,
  MI: { unit: "minute", width: 2 },
  SS: { unit: "second", width: 2, toDisplay: Math.trunc },
  MS: { unit: "millisecond", width: 3, toDisplay: (ms) => Math.trunc(ms % 1000) },
  US: { unit: "microsecond", width: 6, toDisplay: (micros) => micros % 1e6 },
};

/** `isBare` is the prefix FM, which removes the padding. */
type Keyword = TemplateField & { readonly key: string; readonly written: string; readonly isBare: boolean };

const templateToken = new RegExp(
  `"([^"]*)"?|(FM)?(?:(SSSS|IDDD|YYY(?!Y)|${Object.keys(fields).join("|")}|TZ[HM]?|TM|OF|FF\\d|FX|CC|BC|AD|RM|[AP]\\.M\\.|[IJY])(TH)?|(.))`,
  "gis",
);

function readTemplate(template: string): (string | Keyword)[] {
  return Array.from(template.matchAll(templateToken), ([all, quoted, bare, written, suffix, other = ""]) => {
    if (written === undefined) return quoted ?? other;
    const key = written.toUpperCase();
    const field = fields[key];
    if (field === undefined || suffix !== undefined)
      throw conditionError(
        "feature_not_supported",
        `${all} is not supported in a template. Plain text needs double quotes.`,
      );
    return { ...field, key, written, isBare: bare !== undefined };
  });
}

function keywordWriter(
  { toDisplay, names, key, written, isBare, ...field }: Keyword,
  read: (value: never) => number,
): (value: never) => string {
  const width = isBare && key !== "MS" && key !== "US" ? 0 : field.width;
  const texts = names?.map((name) => {
    if (written === key) return name.toUpperCase().padEnd(width);
    return (written === key.toLowerCase() ? name.toLowerCase() : name).padEnd(width);
  });
  return (value) => {
    const number = toDisplay === undefined ? read(value) : toDisplay(read(value));
    return texts?.[number - 1] ?? (number < 0 ? `-${padded(-number, width)}` : padded(number, width));
  };
}

function timeWriter(template: string, type: "timestamp" | "time" | "interval"): (value: never) => string {
  const parts = readTemplate(template);
  const writers = parts.map((part) =>
    typeof part === "string" ? part : keywordWriter(part, fieldReader(part.unit, type)),
  );
  const write = (value: never): string => {
    let result = "";
    for (const writer of writers) result += typeof writer === "string" ? writer : writer(value);
    return result;
  };
  const units = parts.flatMap((part) => (typeof part === "string" ? [] : [part.unit]));
  if (type !== "timestamp" || units.some((unit) => unit.endsWith("second"))) return write;
  // Most rows of a stream have the day or the minute of the row before them.
  const stepMs = units.includes("hour") || units.includes("minute") ? 60_000 : dayMs;
  const ofStep = memoizeLast((step: number) => write((step * stepMs) as never));
  return (ms: number) => ofStep(Math.floor(ms / stepMs));
}

const readableKeys = /^(?:YY|M|DD$|DAY|DY|HH|[AP]M|SS|US)/;

function timeParser(template: string, secondDigits: SecondDigits): (text: string) => Time {
  const parts = readTemplate(template);
  const steps = parts.map((part, index) => {
    if (typeof part === "string")
      return { key: "", pattern: /^\W$/.test(part) ? /\W?/y : new RegExp(`.{0,${part.length}}`, "y") };
    if (!readableKeys.test(part.key))
      throw conditionError("feature_not_supported", `${part.written} is only supported in to_char.`);
    const digits = `\\d{1,${typeof parts[index + 1] === "object" ? part.width : 9}}`;
    return { key: part.key, pattern: new RegExp(`\\s*(${part.names?.join("|") ?? digits})`, "iy") };
  });
  return (text) => {
    const found: Record<string, string | undefined> = {};
    let at = 0;
    for (const { key, pattern } of steps) {
      if (at === text.length) break;
      pattern.lastIndex = at;
      const match = pattern.exec(text);
      if (match === null)
        throw conditionError(
          "invalid_datetime_format",
          `'${text}' has no valid ${key} for the template '${template}'.`,
        );
      found[key] = match[1]?.toUpperCase();
      at = pattern.lastIndex;
    }
    return timeOfFields(found, secondDigits);
  };
}

function timeOfFields(found: Readonly<Record<string, string | undefined>>, digits: SecondDigits): Time {
  const shortYear = Number(found.YY);
  const year = shortYear < 100 ? shortYear + (shortYear < 70 ? 2000 : 1900) : Number(found.YYYY ?? found.YY ?? 0);
  const monthName = found.MON ?? found.MONTH ?? "JAN";
  const month = Number(
    found.MM ?? (months?.short ?? []).findIndex((name) => monthName.startsWith(name.toUpperCase())) + 1,
  );
  const hour = Number(
    found.HH24 ?? hourOfHalfDay(Number(found.HH12 ?? found.HH ?? 0), (found.AM ?? found.PM) === "PM"),
  );
  const second = Number(`${found.SS ?? 0}.${(found.MS ?? found.US ?? "").slice(0, digits)}`);
  return addTimes(
    makeDate(year, month, Number(found.DD ?? 1)) * dayMs,
    makeTime(hour, Number(found.MI ?? 0), second, digits),
  );
}

function parsing(name: "to_timestamp" | "to_date", digits: SecondDigits): Overload {
  return prepared(name, "text text", (value, template) => {
    const parserOf = prepareOnce(template, (text) => timeParser(text, digits));
    const time = strict(types.timestamptz, [value, template], (text: string, pattern: string) =>
      parserOf(pattern)(text),
    );
    return name === "to_date" ? strict(types.date, [time], dayOf) : time;
  });
}

/** Templates such as `FM$999,990.00`. A 0 is a digit that is always written. */
function numberWriter(template: string, scale: number): (digits: bigint) => string {
  const match = /^(FM)?([$€£]?)([90][90,]*)(?:\.([90]+))?([ %€]*)$/.exec(
    template.toUpperCase().replaceAll("G", ",").replace("D", "."),
  );
  if (match === null)
    throw conditionError(
      "feature_not_supported",
      `The template '${template}' is not supported. Use FM, 9, 0, commas and a point, as in 'FM999,990.00'.`,
    );
  const [, bare, before, whole = "", fraction = "", after] = match;
  const places = whole.replaceAll(",", "");
  const lengthMin = Math.max(places.replace(/^9*/, "").length, fraction === "" ? 1 : 0);
  const point = fraction === "" ? "" : ".";
  return (digits) => {
    const rounded = rescaleDecimal(digits, scale, fraction.length);
    const [left = "", right = ""] = formatDecimal(rounded, fraction.length).replace(/^-?0?/, "").split(".");
    const decimals = bare ? right.replace(/0+$/, "").padEnd(fraction.lastIndexOf("0") + 1, "0") : right;
    const rest = [...left.padStart(Math.max(lengthMin, Number(decimals === "")), "0").padStart(places.length)];
    const body =
      rest.length > places.length
        ? (whole + point + fraction).replaceAll(/\d/g, "#")
        : whole.replaceAll(/\d/g, () => rest.shift() ?? "").replace(/^[ ,]+/, "") + point + decimals;
    return `${before}${`${rounded < 0 ? "-" : ""}${body}`.padStart(bare ? 0 : (whole + point + fraction).length + 1)}${after}`;
  };
}

export const formattingFunctions: readonly Overload[] = [
  ...(["timestamp", "time", "interval"] as const).map((type) =>
    prepared("to_char", `${type} text`, (time, template) => {
      const writerOf = prepareOnce(template, (text) => timeWriter(text, type));
      return strict(types.text, [asLocalTime(time), template], (value: never, text: string) =>
        text === "" ? null : writerOf(text)(value),
      );
    }),
  ),
  ...["bigint", "numeric", "double"].map((type) =>
    prepared("to_char", `${type} text`, (number, template) => {
      const exact = numericTypeOf(number) as DecimalSqlType;
      const writerOf = prepareOnce(template, (text) => numberWriter(text, exact.scale));
      return strict(types.text, [cast(number, exact), template], (digits: bigint, text: string) =>
        writerOf(text)(digits),
      );
    }),
  ),
  ...onlyPostgresql([
    {
      ...parsing("to_timestamp", 6),
      compileInZone: (zone, ...texts) =>
        asInstant({ ...parsing("to_timestamp", 6).compile(...texts), type: postgresqlTypes.timestamp }, zone),
    },
  ]),
  parsing("to_timestamp", 3),
  parsing("to_date", 3),
];
