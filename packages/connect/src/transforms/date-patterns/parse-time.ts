/** Reads a time by a date pattern. A time without a zone is in UTC. */
import { dateOfEpochDay } from "@samsa/values";
import { dayMs, lenientEpochDayOf, modulo, weekdayOf, weekStartEpochDay } from "./calendar.ts";
import { type DatePattern, type DatePatternField, isNumeric, monthNames, weekdayNames } from "./date-pattern.ts";

/** By pattern letter, in the order in which they were read. `z` is the offset in minutes. */
type Fields = Map<string, number>;
type Read = readonly [value: number, length: number] | undefined;

const sameField: Readonly<Record<string, string>> = { L: "M", u: "E", k: "H", h: "K", Z: "z", X: "z" };

/** What may follow the last field without changing the time, such as `.000Z`. */
const meaninglessRest = /^[\s.:T0+-]*(?:Z|UTC|GMT)?\s*$/;
/** The largest value of a field, and the fields that it would carry over into. 60 seconds are a leap second. */
const ranges: readonly (readonly [letter: string, max: number, larger: string])[] = [
  ["H", 24, "dD"],
  ["K", 24, "dD"],
  ["K", 11, "a"],
  ["m", 59, "HK"],
  ["s", 60, "m"],
  ["S", 999, "s"],
];

/**
 * `nowMs` decides the century of a two-digit year. Throws if the text does not have this format, if that time does not
 * exist, or if the text goes on with a time or a zone that would be lost.
 */
export function parseTime(text: string, pattern: DatePattern, nowMs: number, ignoresRest = false): number {
  const fields: Fields = new Map();
  let rest = text;
  let shortYearLetter: string | undefined;
  const hasHalfOfDay = pattern.some((part) => typeof part !== "string" && part.letter === "a");
  for (const [index, part] of pattern.entries()) {
    const width = fixedWidthOf(rest, pattern, index);
    if (typeof part !== "string") rest = rest.replace(/^[ \t]+/, "");
    const read = typeof part === "string" ? literalIn(rest, part) : fieldIn(rest, part, width, nowMs);
    if (read === undefined) {
      const position = text.length - rest.length + 1;
      throw new Error(`${text.slice(0, 100)} does not match the date format at character ${position}.`);
    }
    if (typeof part !== "string") fields.set(sameField[part.letter] ?? part.letter, read[0]);
    // 12 is 0 only beside AM or PM. Without them, Java reads 13:30 as it stands, but 12:30 as half past midnight.
    if (typeof part !== "string" && part.letter === "h" && hasHalfOfDay && read[0] === 12) fields.set("K", 0);
    if (typeof part !== "string" && isShortYear(part, rest.slice(0, read[1]))) shortYearLetter = part.letter;
    rest = rest.slice(read[1]);
  }
  if (!ignoresRest && !meaninglessRest.test(rest))
    throw new Error(`${text.slice(0, 100)} goes on after the date format. Add its other fields to the format.`);
  if (shortYearLetter !== undefined) {
    // The hundred years begin at this moment 80 years ago.
    const { year, month, day } = dateOfEpochDay(Math.floor(nowMs / dayMs));
    const startMs = lenientEpochDayOf(year - 80, month, day) * dayMs + modulo(nowMs, dayMs);
    if (fields.get(shortYearLetter) === year - 80 && daysOf(fields) * dayMs + timeOfDayMs(fields) < startMs)
      fields.set(shortYearLetter, year + 20);
  }
  const timeMs = daysOf(fields) * dayMs + timeOfDayMs(fields);
  if (!Number.isSafeInteger(timeMs))
    throw new Error(`${text.slice(0, 100)} is too far in the past or future for a timestamp.`);
  if (carriesOver(fields)) throw new Error(`${text.slice(0, 100)} is a date or a time that does not exist.`);
  return timeMs;
}

/** Java would read 30 February as 1 March. */
function carriesOver(fields: Fields): boolean {
  for (const [letter, max, larger] of ranges) {
    const value = fields.get(letter) ?? 0;
    if ((value < 0 || value > max) && [...larger].some((each) => fields.has(each))) return true;
  }
  const { year, month } = dateOfEpochDay(daysOf(fields));
  if (fields.has("D") && fields.has("y") && !fields.has("G")) return year !== fields.get("y");
  return fields.has("M") && !fields.has("w") && !fields.has("W") && month !== fields.get("M");
}

const isShortYear = ({ letter, count, countsFrom2000 }: DatePatternField, digits: string): boolean =>
  (letter === "y" || letter === "Y") && count <= 2 && !countsFrom2000 && /^\d\d$/.test(digits);

const literalIn = (text: string, literal: string): Read => (text.startsWith(literal) ? [0, literal.length] : undefined);

/** The digits of a number that another one follows without a separator. Spaces before it stand for missing digits. */
function fixedWidthOf(text: string, pattern: DatePattern, index: number): number | undefined {
  const field = pattern[index];
  if (typeof field !== "object" || !isNumeric(pattern[index + 1])) return undefined;
  const [, spaces = "", sign = "", digits = ""] = /^([ \t]*)([+-]?)(\d*)/.exec(text) ?? [];
  let missing = field.count - digits.length;
  let isRestFixed = true;
  for (let next = index + 1; isNumeric(pattern[next]); next++) {
    const { letter, count } = pattern[next] as DatePatternField;
    missing += count;
    isRestFixed &&= count >= (letter === "S" || letter === "D" ? 3 : 2);
  }
  if (field.letter === "y" && missing <= 0) {
    // `y`, `yyy` and a year with a sign have all digits that the next fields leave.
    const width = sign.length + field.count - missing;
    // If a next field could own the extra digits too, the width 0 refuses the text.
    if (sign !== "") return isRestFixed || -missing <= (sign === "+" ? 1 : 0) ? width : 0;
    if (isRestFixed && (field.count === 1 || field.count === 3)) return width;
  }
  return Math.max(field.count - (missing > 0 ? spaces.length : 0), 0);
}

function fieldIn(text: string, field: DatePatternField, width: number | undefined, nowMs: number): Read {
  const { letter, isFraction } = field;
  if (!isNumeric(field)) return namedIn(text, field);
  if (width !== undefined && text.length < width) return undefined;
  const [digits] = (letter === "y" ? /^(?:-?\d+|\+\d{5,})/ : /^-?\d+/).exec(text.slice(0, width)) ?? [];
  if (digits === undefined) return undefined;
  let value = Number(isFraction ? digits.slice(0, 3).padEnd(3, "0") : digits);
  if (letter === "k" && value === 24) value = 0;
  if (field.countsFrom2000 && /^\d\d$/.test(digits)) value += 2000;
  if (isShortYear(field, digits)) {
    const earliest = dateOfEpochDay(Math.floor(nowMs / dayMs)).year - 80;
    value = earliest + modulo(value - earliest, 100);
  }
  return [letter === "u" ? modulo(value, 7) : value, digits.length];
}

/** The offsets of common zone names, in hours. */
const zoneHours: Readonly<Record<string, number>> = {
  UTC: 0,
  GMT: 0,
  WET: 0,
  WEST: 1,
  CET: 1,
  CEST: 2,
  EET: 2,
  EEST: 3,
  MSK: 3,
  JST: 9,
  KST: 9,
  AEST: 10,
  AEDT: 11,
  NZST: 12,
  NZDT: 13,
  HST: -10,
  AKST: -9,
  AKDT: -8,
  PST: -8,
  PDT: -7,
  MST: -7,
  MDT: -6,
  CST: -6,
  CDT: -5,
  EST: -5,
  EDT: -4,
  "COORDINATED UNIVERSAL TIME": 0,
};
/** For `X`, `XX` and `XXX`. SimpleDateFormat's `X` would drop the minutes of `+0530`. */
const isoOffsets = [/^([+-])(\d\d)(?::?(\d\d)\b)?/, /^([+-])(\d\d)(\d\d)/, /^([+-])(\d\d):(\d\d)/] as const;

function namedIn(text: string, { letter, count }: DatePatternField): Read {
  const among = (names: readonly string[], valueAt: (index: number) => number): Read => {
    const index = names.findIndex((name) => text.slice(0, name.length).toUpperCase() === name.toUpperCase());
    return index < 0 ? undefined : [valueAt(index), names[index]?.length ?? 0];
  };
  const withShort = (names: readonly string[]): string[] => [...names, ...names.map((name) => name.slice(0, 3))];
  if (letter === "G") return among(["BC", "AD"], (index) => index);
  if (letter === "a") return among(["AM", "PM"], (index) => index);
  if (letter === "E") return among(withShort(weekdayNames), (index) => index % 7);
  if (letter === "M" || letter === "L") return among(withShort(monthNames), (index) => (index % 12) + 1);
  if (letter === "X") return text.startsWith("Z") ? [0, 1] : offsetIn(text, isoOffsets[count - 1] ?? isoOffsets[0]);
  if (/^GMT[+-]/i.test(text)) return offsetIn(text, /^GMT([+-])(\d\d?):(\d\d)/i);
  const offset = offsetIn(text, isoOffsets[1]);
  return offset ?? among(Object.keys(zoneHours), (index) => (Object.values(zoneHours)[index] ?? 0) * 60);
}

function offsetIn(text: string, form: RegExp): Read {
  const [whole, sign, hours, minutes = "0"] = form.exec(text) ?? [];
  if (whole === undefined || Number(hours) > 23 || Number(minutes) > 59) return undefined;
  return [(Number(hours) * 60 + Number(minutes)) * (sign === "-" ? -1 : 1), whole.length];
}

/** Of several ways to name a day or an hour, the complete one that was read last counts. */
function lastOf(fields: Fields, ways: readonly string[]): string | undefined {
  const order = [...fields.keys()];
  const position = (way: string): number => Math.max(...[...way].map((letter) => order.indexOf(letter)));
  const complete = ways.filter((way) => [...way].every((letter) => fields.has(letter)));
  return complete.toSorted((a, b) => position(b) - position(a))[0];
}

function daysOf(fields: Fields): number {
  const get = (letter: string, otherwise = 1): number => fields.get(letter) ?? otherwise;
  const inWeek = (first: number, week: number): number => weekStartEpochDay(first) + (week - 1) * 7 + get("E", 0);
  if (lastOf(fields, ["y", "Y"]) === "Y") return inWeek(lenientEpochDayOf(get("Y"), 1, 1), get("w"));
  const year = get("G") === 0 ? 1 - get("y", 1970) : get("y", 1970);
  const first = lenientEpochDayOf(year, get("M"), 1);
  switch ((lastOf(fields, ["d", "WE", "FE", "D", "wE"]) ?? lastOf(fields, ["W", "F", "E", "w"]))?.[0]) {
    case "W":
      return inWeek(first, get("W"));
    case "F":
    case "E":
      return first + modulo(get("E", 0) - weekdayOf(first), 7) + (get("F") - 1) * 7;
    case "D":
      return lenientEpochDayOf(year, 1, get("D"));
    case "w":
      return inWeek(lenientEpochDayOf(year, 1, 1), get("w"));
    default:
      return lenientEpochDayOf(year, get("M"), get("d"));
  }
}

function timeOfDayMs(fields: Fields): number {
  const get = (letter: string): number => fields.get(letter) ?? 0;
  const hours = lastOf(fields, ["H", "Ka"]) === "H" ? get("H") : get("K") + get("a") * 12;
  return ((hours * 60 + get("m") - get("z")) * 60 + get("s")) * 1000 + get("S");
}
