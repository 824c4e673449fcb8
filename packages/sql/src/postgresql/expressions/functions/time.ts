/** The operators and functions of dates, times and intervals. The zone of the session is UTC. */

import type { CompiledExpression } from "../../../expressions/compiled.ts";
import { findTimeUnit } from "../../parser/interval-text.ts";
import { cast } from "../conversions.ts";
import { constantOf, strict } from "../evaluation.ts";
import {
  addIntervals,
  divideInterval,
  type Interval,
  intervalOf,
  multiplyInterval,
  shiftTimestamp,
} from "../intervals.ts";
import { type Argument, type Overload, prepared, simple } from "../overloads.ts";
import {
  checkedTimestamp,
  dayMs,
  findZone,
  floorTo,
  instantOf,
  makeDate,
  makeTime,
  modulo,
  monthOf,
  startOfMonth,
  utc,
} from "../times.ts";
import { decimalType, types, variantOf } from "../types.ts";
import { divisor } from "./numbers.ts";
import { preparing } from "./patterns.ts";
import { fieldReader, truncateInterval, truncation, typesWithFields, unitName } from "./time-fields.ts";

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
    simple(name, "timestamp interval", 0, (ms: number, by: Interval) => shiftTimestamp(ms, by, sign)),
    simple(name, "date interval", "local", (days: number, by: Interval) => shiftTimestamp(days * dayMs, by, sign)),
    simple(
      name,
      "date integer",
      "date",
      (days: number, by: number) => checkedTimestamp((days + sign * by) * dayMs) / dayMs,
    ),
    simple(name, "date time", "local", (days: number, ms: number) => days * dayMs + sign * ms),
    simple(name, "time interval", "time", (ms: number, by: Interval) => modulo(ms + sign * by[0], dayMs)),
    simple(name, "interval interval", "interval", (one: Interval, other: Interval) => addIntervals(one, other, sign)),
  ];
}

const inDays = (ms: number, months = 0): Interval =>
  intervalOf({ months, days: Math.trunc(ms / dayMs), ms: ms % dayMs });

/** A month that is not complete counts with the days of the earlier time's month. */
function age(later: number, earlier: number): Interval {
  if (later < earlier) return multiplyInterval(age(earlier, later), -1);
  const [last, first] = [monthOf(later), monthOf(earlier)];
  const rest = later - startOfMonth(last) - (earlier - startOfMonth(first));
  return rest >= 0
    ? inDays(rest, last - first)
    : inDays(rest + startOfMonth(first + 1) - startOfMonth(first), last - first - 1);
}

/** A column is an instant. It stays one in UTC, so that `AT TIME ZONE 'UTC' AT TIME ZONE zone` is its local time too. */
function atTimeZone(zone: Argument, time: Argument): CompiledExpression {
  const zoneOf = preparing(zone, findZone);
  const [variant, name] = [variantOf(time.type), constantOf(zone)];
  if (variant === "local")
    return strict(types.timestamptz, [time, zone], (ms: number, id: string) => instantOf(ms, zoneOf(id)));
  if (variant === undefined && typeof name === "string" && zoneOf(name) === utc) return time;
  return strict(types.local, [time, zone], (ms: number, id: string) => ms + zoneOf(id)(ms));
}

function dateTrunc(unit: Argument, time: Argument, zone?: Argument): CompiledExpression {
  const unitOf = preparing(unit, (text) => ({
    truncate: truncation(unitName(text)),
    keepsOffset: findTimeUnit(unitName(text))?.part === "ms",
  }));
  if (zone === undefined)
    return strict(time.type, [time, unit], (ms: number, text: string) => unitOf(text).truncate(ms));
  const zoneOf = preparing(zone, findZone);
  return strict(types.timestamptz, [time, unit, zone], (ms: number, text: string, id: string) => {
    const { truncate, keepsOffset } = unitOf(text);
    const offset = zoneOf(id)(ms);
    return keepsOffset ? truncate(ms + offset) - offset : instantOf(truncate(ms + offset), zoneOf(id));
  });
}

function dateBin([stepMs, months]: Interval, ms: number, origin: number): number {
  if (months !== 0 || stepMs <= 0)
    throw new Error("The interval of date_bin must be positive, and without months or years.");
  return origin + floorTo(ms - origin, stepMs);
}

const fieldScales: Readonly<Record<string, number>> = { epoch: 6, second: 6, millisecond: 3 };

function extracting(type: (typeof typesWithFields)[number]): Overload[] {
  const extract = prepared("extract", `text ${type}`, (unit, time) => {
    const name = unitName(String(constantOf(unit)));
    const read = fieldReader(name, type);
    const scale = type === "date" ? 0 : (fieldScales[name] ?? 0);
    if (scale === 0) return strict(decimalType(13, 0), [time], (value: never) => BigInt(read(value)));
    const factor = 10n ** BigInt(scale - 3);
    return strict(decimalType(13, scale), [time], (value: never) => BigInt(Math.round(read(value) * 1000)) * factor);
  });
  const datePart = prepared("date_part", `text ${type}`, (unit, time) => {
    const readerOf = preparing(unit, (text) => fieldReader(unitName(text), type));
    return strict(types.double, [time, unit], (value: never, text: string) => readerOf(text)(value) + 0);
  });
  return type === "date" ? [extract] : [extract, datePart];
}

function roundSeconds(ms: number, places: number): number {
  const step = 10 ** Math.max(0, 3 - places);
  return floorTo(ms + step / 2, step);
}

export const timeFunctions: readonly Overload[] = [
  ...shifts("+", 1).flatMap(commutative),
  ...shifts("-", -1),
  simple("-", "timestamp timestamp", "interval", (one: number, other: number) => inDays(one - other)),
  simple("-", "date date", "integer", (one: number, other: number) => one - other),
  simple("-", "time time", "interval", (one: number, other: number) => intervalOf({ ms: one - other })),
  simple("-", "interval", "interval", (interval: Interval) => multiplyInterval(interval, -1)),
  ...commutative(simple("*", "interval double", "interval", multiplyInterval)),
  simple("/", "interval double", "interval", (interval: Interval, by: number) => divideInterval(interval, divisor(by))),
  simple("::", "timestamp integer", 0, roundSeconds),
  simple("::", "time integer", 0, (ms: number, places: number) => roundSeconds(ms, places) % dayMs),
  simple("age", "timestamp timestamp", "interval", age),
  simple("justify_hours", "interval", "interval", ([totalMs, months]: Interval) =>
    inDays(totalMs - months * 30 * dayMs, months),
  ),
  prepared("timezone", "text timestamp", atTimeZone),
  prepared("date_trunc", "text timestamp text?", dateTrunc),
  simple("date_trunc", "text interval", "interval", truncateInterval),
  simple("date_bin", "interval timestamp timestamp", 1, dateBin),
  ...typesWithFields.flatMap(extracting),
  prepared("date", "any", (value) => cast(value, types.date)),
  simple("to_timestamp", "double", "timestamptz", (seconds: number) =>
    checkedTimestamp(Math.floor(Math.round(seconds * 1e6) / 1000)),
  ),
  simple("make_date", "integer integer integer", "date", makeDate),
  simple("make_time", "integer integer double", "time", makeTime),
  simple(
    "make_timestamp",
    "integer integer integer integer integer double",
    "local",
    (...parts: [number, number, number, number, number, number]) =>
      makeDate(parts[0], parts[1], parts[2]) * dayMs + makeTime(parts[3], parts[4], parts[5]),
  ),
];
