/** Decodes dates and times from ISO text, a number of their unit, or Google's messages, whichever the value is. */
import { isPlainObject, type PlainObject } from "../json/exact-number.ts";
import { epochDayOf } from "../scalars/calendar.ts";
import { floorDivide, type Integer, isInIntegerRange, multiplyAdd } from "../scalars/integers.ts";
import { parseIsoDate, parseIsoTime, parseIsoTimestamp, secondsPerDay, unitsPerSecond } from "../scalars/iso-times.ts";
import type { DateType, FractionalSecondDigits, TimeType } from "../type.ts";
import { shortTypeName } from "../types/type-text.ts";
import { UnconvertibleValue } from "../unconvertible-value.ts";
import type { ValueDecoder } from "./compiled.ts";
import { decodeInteger } from "./decode-number.ts";

/** Debezium's numbers for PostgreSQL's infinities, in its several versions. */
const infiniteDays: ReadonlyMap<Integer, string> = new Map([
  [2_147_483_647, "infinity"],
  [-2_147_472_691, "-infinity"],
]);
const infiniteTimestamps: ReadonlyMap<Integer, string> = new Map([
  [2n ** 63n - 1n, "infinity"],
  [-(2n ** 63n), "-infinity"],
  [9_223_372_036_825_200_000n, "infinity"],
  [-9_223_372_036_832_400_000n, "-infinity"],
]);

export function timeDecoder(type: DateType | TimeType): ValueDecoder {
  const infinities =
    type.encoding !== "debezium" ? undefined : type.kind === "date" ? infiniteDays : infiniteTimestamps;
  const invalid = `is not a valid ${type.kind === "timestamptz" ? "timestamp" : type.kind}`;
  return (plain) => {
    if (type.encoding === "ambiguous" && typeof plain !== "string")
      return new UnconvertibleValue(plain, "has several time units in its schema");
    const value = readTime(plain, type);
    if (value === undefined) return new UnconvertibleValue(plain, invalid);
    const infinity = infinities?.get(value);
    if (infinity !== undefined) return new UnconvertibleValue(infinity, invalid);
    return isValidTime(value, type)
      ? value
      : new UnconvertibleValue(plain, `is outside the range of ${shortTypeName(type)}`);
  };
}

export function isValidTime(value: Integer, type: DateType | TimeType): boolean {
  if (type.kind === "time") return value >= 0 && value < secondsPerDay * unitsPerSecond[type.digits];
  // A message counts seconds, so its nanoseconds are not limited to the years 1677 to 2262.
  if (type.kind !== "date" && type.encoding === "message")
    return isInIntegerRange(floorDivide(value, unitsPerSecond[type.digits])[0], "int64");
  return isInIntegerRange(value, type.kind === "date" ? "int32" : "int64");
}

function readTime(plain: unknown, type: DateType | TimeType): Integer | undefined {
  if (typeof plain === "string") {
    if (type.kind === "date") return parseIsoDate(plain);
    return type.kind === "time" ? parseIsoTime(plain, type.digits) : parseIsoTimestamp(plain, type.digits);
  }
  if (isPlainObject(plain)) return type.encoding === "message" ? readMessage(plain, type) : undefined;
  const value = decodeInteger(plain, "int64");
  return value instanceof UnconvertibleValue ? undefined : value;
}

/** Protobuf omits fields that are 0. */
function readMessage(message: PlainObject, type: DateType | TimeType): Integer | undefined {
  const part = (name: string): number => Number(message[name] ?? 0);
  if (type.kind === "date") return epochDayOf(part("year"), part("month"), part("day"));
  const seconds = decodeInteger(message.seconds ?? 0, "int64");
  if (seconds instanceof UnconvertibleValue) return undefined;
  if (type.kind !== "time") return withNanos(seconds, part("nanos"), type.digits);
  const [hours, minutes] = [part("hours"), part("minutes")];
  const isValid = hours >= 0 && minutes >= 0 && minutes < 60 && seconds >= 0 && seconds < 60;
  return isValid ? withNanos(hours * 3600 + minutes * 60 + Number(seconds), part("nanos"), type.digits) : undefined;
}

function withNanos(seconds: Integer, nanos: number, digits: FractionalSecondDigits): Integer | undefined {
  if (!(nanos >= 0 && nanos < 1e9)) return undefined;
  return multiplyAdd(seconds, unitsPerSecond[digits], Math.floor(nanos / 10 ** (9 - digits)));
}
