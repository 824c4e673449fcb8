/**
 * PostgreSQL's operators and functions of dates, times and intervals. A time is milliseconds, a date is days, and an
 * interval is [its whole length, months, days]. `local` is a timestamp without a zone.
 *
 * `simple(names, parameters, result, code)` defines a function of values that is NULL if an argument is. `prepared`
 * defines one that gets its compiled arguments once, and builds a `strict` (NULL for NULL) or `lenient` expression.
 */

import { conditionError } from "../../../../common/parser/sql-state.ts";
import { isInfinite } from "../../../../common/values/infinite-times.ts";
import { findTimeUnit } from "../../../../common/values/interval-text.ts";
import { type Interval, intervalOf, partsOf } from "../../../../common/values/intervals.ts";
import {
  addMs,
  addTimes,
  compareTimes,
  floorMs,
  microsOf,
  type SecondDigits,
  type Time,
  withMicros,
} from "../../../../common/values/microseconds.ts";
import { isInstant } from "../../../../common/values/postgresql-types.ts";
import type { Zone } from "../../../../common/values/sql-type.ts";
import type { Argument, Overload } from "../../../expressions/calls/overload.ts";
import type { CompiledExpression } from "../../../expressions/compiled.ts";
import { asInstant, asLocalTime, cast } from "../conversions.ts";
import { constantOf, prepareOnce, strict } from "../evaluation.ts";
import { addIntervals, divideInterval, multiplyInterval, negateInterval, shiftTimestamp } from "../intervals.ts";
import { onlyPostgresql, prepared, simple, takingInfinity, unlessUserDefined } from "../overloads.ts";
import {
  checkedTimestamp,
  dayMs,
  dayOf,
  findZone,
  floorTo,
  instantOf,
  localTimeOf,
  makeDate,
  makeTime,
  modulo,
  monthOf,
  startOfMonth,
  utc,
} from "../times.ts";
import { decimalType, types } from "../types.ts";
import { divisor } from "./numbers.ts";
import {
  epochMsOf,
  fieldReader,
  instantFieldReader,
  truncateInterval,
  truncation,
  typesWithFields,
  unitName,
} from "./time-fields.ts";

function commutative(overload: Overload): Overload[] {
  return [
    overload,
    {
      ...overload,
      parameters: overload.parameters.toReversed(),
      compile: (one, other) => overload.compile(other, one),
    },
  ];
}

function shifts(name: string, sign: 1 | -1): Overload[] {
  return [
    prepared(name, "timestamp interval", (time, interval) => {
      const { zone } = time.type;
      return strict(time.type, [time, interval], (ms: Time, by: Interval) => shiftTimestamp(ms, by, sign, zone));
    }),
    simple(name, "date interval", "local", (days: number, by: Interval) => shiftTimestamp(days * dayMs, by, sign)),
    simple(name, "date integer", "date", (days: number, by: number) =>
      isInfinite(days) ? days : checkedTimestamp((days + sign * by) * dayMs) / dayMs,
    ),
    simple(name, "date time", "local", (days: number, ms: number) =>
      isInfinite(days) ? days : addTimes(days * dayMs, ms, sign),
    ),
    simple(name, "time interval", "time", (ms: number, by: Interval) => modulo(addTimes(ms, by[0], sign), dayMs)),
    simple(name, "interval interval", "interval", (one: Interval, other: Interval) => addIntervals(one, other, sign)),
  ];
}

function inDays(time: Time, months = 0): Interval {
  const isNegative = floorMs(time) < 0;
  const days = isNegative ? -dayOf(addTimes(0, time, -1)) : dayOf(time);
  return intervalOf({ months, days, ms: addMs(time, -days * dayMs) });
}

/** A month that is not complete counts with the days of the earlier time's month. */
function age(later: Time, earlier: Time): Interval {
  if (compareTimes(later, earlier) < 0) return negateInterval(age(earlier, later));
  const [last, first] = [monthOf(later), monthOf(earlier)];
  const rest = addMs(addMs(later, -startOfMonth(last)), -addMs(earlier, -startOfMonth(first)));
  return rest >= 0
    ? inDays(rest, last - first)
    : inDays(addMs(rest, startOfMonth(first + 1) - startOfMonth(first)), last - first - 1);
}

/** A column is an instant. It stays one in UTC, so that `AT TIME ZONE 'UTC' AT TIME ZONE zone` is its local time too. */
function atTimeZone(zone: Argument, time: Argument): CompiledExpression {
  const zoneOf = prepareOnce(zone, findZone);
  const [variant, name] = [time.type.variant, constantOf(zone)];
  if (variant === "local")
    return strict(types.timestamptz, [time, zone], (ms: Time, id: string) => instantOf(ms, zoneOf(id)));
  if (variant === undefined && typeof name === "string" && zoneOf(name) === utc) return time;
  return strict(types.local, [time, zone], (ms: Time, id: string) => localTimeOf(ms, zoneOf(id)));
}

function dateTrunc(unit: Argument, time: Argument, zone?: Argument): CompiledExpression {
  const unitOf = prepareOnce(unit, (text) => ({
    truncate: truncation(unitName(text)),
    keepsOffset: findTimeUnit(unitName(text))?.part === "ms",
  }));
  const truncateIn = (own: Zone, ms: Time, text: string): Time => {
    const { truncate, keepsOffset } = unitOf(text);
    if (isInfinite(ms)) return ms;
    const offset = own(floorMs(ms));
    const local = truncate(addTimes(ms, offset));
    return keepsOffset ? addTimes(local, -offset) : instantOf(local, own);
  };
  if (zone !== undefined) {
    const zoneOf = prepareOnce(zone, findZone);
    return strict(types.timestamptz, [time, unit, zone], (ms: Time, text: string, id: string) =>
      truncateIn(zoneOf(id), ms, text),
    );
  }
  const own = time.type.zone;
  return strict(time.type, [time, unit], (ms: Time, text: string) =>
    own === undefined && !isInfinite(ms) ? unitOf(text).truncate(ms) : truncateIn(own ?? utc, ms, text),
  );
}

function dateBin([step, months]: Interval, ms: Time, origin: Time): Time {
  const stepMs = Number(step);
  if (months !== 0 || stepMs <= 0)
    throw conditionError(
      "feature_not_supported",
      "The interval of date_bin must be positive, and without months or years.",
    );
  return addTimes(origin, floorTo(addTimes(ms, origin, -1), stepMs));
}

const fieldScales: Readonly<Record<string, number>> = { epoch: 6, second: 6, millisecond: 3 };

function extracting(type: (typeof typesWithFields)[number]): Overload[] {
  const readerOf = (unit: string, time: Argument): ((value: never) => number) =>
    isInstant(time.type) ? instantFieldReader(unit, time.type.zone) : fieldReader(unit, type);
  const extract = prepared("extract", `text ${type}`, (unit, time) => {
    const name = unitName(String(constantOf(unit)));
    const read = readerOf(name, time);
    const scale = type === "date" ? 0 : (fieldScales[name] ?? 0);
    if (scale === 0) return strict(decimalType(13, 0), [time], (value: never) => BigInt(read(value)));
    return strict(decimalType(13, scale), [time], (value: never) => {
      const epochMs = name === "epoch" ? (type === "interval" ? epochMsOf(value) : (value as Time)) : 0;
      if (typeof epochMs === "string") return BigInt(floorMs(epochMs)) * 1000n + BigInt(microsOf(epochMs));
      const number = read(value);
      // The double of a larger number has only milliseconds.
      const places = Math.abs(number) < 2 ** 33 ? scale : 3;
      return BigInt(number.toFixed(places).replace(".", "")) * 10n ** BigInt(scale - places);
    });
  });
  const datePart = prepared("date_part", `text ${type}`, (unit, time) => {
    const readerFor = prepareOnce(unit, (text) => readerOf(unitName(text), time));
    return strict(types.double, [time, unit], (value: never, text: string) => readerFor(text)(value) + 0);
  });
  return type === "date" ? [extract] : [extract, datePart];
}

function roundSeconds(ms: Time, places: number): number {
  const step = 10 ** Math.max(0, 3 - places);
  return floorTo(Number(ms) + step / 2, step);
}

/** The functions whose results can be finer than their arguments. */
function rounding(digits: SecondDigits): Overload[] {
  type Clock = [hour: number, minute: number, second: number];
  return [
    ...commutative(
      simple("*", "interval double", "interval", (one: Interval, by: number) => multiplyInterval(one, by, digits)),
    ),
    simple("/", "interval double", "interval", (one: Interval, by: number) => divideInterval(one, divisor(by), digits)),
    simple("to_timestamp", "double", "timestamptz", (seconds: number) => {
      const micros = Math.round(seconds * 1e6);
      return checkedTimestamp(digits === 3 ? Math.floor(micros / 1000) : withMicros(0, micros));
    }),
    simple("make_time", "integer integer double", "time", (...clock: Clock) => makeTime(...clock, digits)),
    simple(
      "make_timestamp",
      "integer integer integer integer integer double",
      "local",
      (year: number, month: number, day: number, ...clock: Clock) =>
        addTimes(makeDate(year, month, day) * dayMs, makeTime(...clock, digits)),
    ),
  ];
}

/** A month has 30 days. The days get the sign of the months. */
function justifyDays(interval: Interval): Interval {
  const { months, days, ms } = partsOf(interval);
  const total = 30 * months + days;
  return intervalOf({ months: Math.trunc(total / 30), days: total % 30, ms });
}

function makeTimestamptz(own: Zone, ...values: Argument[]): CompiledExpression {
  type Parts = [year: number, month: number, day: number, hour: number, minute: number, second: number, zone?: string];
  return strict(types.timestamptz, values, (...[year, month, day, hour, minute, second, name]: Parts) => {
    const local = addTimes(makeDate(year, month, day) * dayMs, makeTime(hour, minute, second, 6));
    // Here an offset is east of Greenwich, as in the text of a time.
    const zone = name === undefined ? own : findZone(name.replace(/^[+-]/, (sign) => (sign === "+" ? "-" : "+")));
    return instantOf(local, zone);
  });
}

export const timeFunctions: readonly Overload[] = [
  ...unlessUserDefined([
    simple("justify_days", "interval", "interval", justifyDays),
    simple("justify_interval", "interval", "interval", ([totalMs]: Interval) => justifyDays(inDays(totalMs))),
    {
      ...prepared("make_timestamptz", `${"integer ".repeat(5)}double text?`, (...values) =>
        makeTimestamptz(utc, ...values),
      ),
      result: "timestamptz",
      compileInZone: makeTimestamptz,
    },
  ]),
  ...takingInfinity(...shifts("+", 1).flatMap(commutative), ...shifts("-", -1)),
  ...unlessUserDefined(
    takingInfinity(
      ...["timestamp", "date", "interval"].map((type) =>
        simple("isfinite", type, "boolean", (time) => !isInfinite(time)),
      ),
    ),
  ),
  simple("-", "timestamp timestamp", "interval", (one: Time, other: Time) => inDays(addTimes(one, other, -1))),
  simple("-", "date date", "integer", (one: number, other: number) => one - other),
  simple("-", "time time", "interval", (one: number, other: number) => intervalOf({ ms: one - other })),
  simple("-", "interval", "interval", negateInterval),
  ...takingInfinity(simple("::", "timestamp integer", 0, roundSeconds)),
  simple("::", "time integer", 0, (ms: number, places: number) => roundSeconds(ms, places) % dayMs),
  {
    ...prepared("age", "timestamp timestamp", (...times) => strict(types.interval, times.map(asLocalTime), age)),
    result: "interval",
  },
  simple("justify_hours", "interval", "interval", ([totalMs, months]: Interval) =>
    inDays(addTimes(totalMs, -months * 30 * dayMs), months),
  ),
  ...takingInfinity(prepared("timezone", "text timestamp", atTimeZone), {
    ...prepared("date_trunc", "text timestamp text?", dateTrunc),
    compileInZone: (own, unit, time, zone?: Argument) =>
      dateTrunc(unit, zone === undefined ? time : asInstant(time, own), zone),
  }),
  simple("date_trunc", "text interval", "interval", truncateInterval),
  simple("date_bin", "interval timestamp timestamp", 1, dateBin),
  ...typesWithFields.flatMap(extracting),
  prepared("date", "any", (value) => cast(value, types.date)),
  simple("make_date", "integer integer integer", "date", makeDate),
  ...onlyPostgresql([
    simple("make_interval", `${"integer? ".repeat(6)}double?`, "interval", (...parts: number[]) => {
      const [years = 0, months = 0, weeks = 0, days = 0, hours = 0, minutes = 0, seconds = 0] = parts;
      return intervalOf({
        months: 12 * years + months,
        days: 7 * weeks + days,
        ms: addMs((60 * hours + minutes) * 60_000, seconds * 1000),
      });
    }),
  ]),
  ...onlyPostgresql(rounding(6)),
  ...rounding(3),
];
