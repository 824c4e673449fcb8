/**
 * Compiles the parts of a java.time pattern to a parser, which ignores case. The parser only collects the fields by
 * their letters, and does not check them yet: `yyyy-MM` reads `2026-03` as y = 2026 and M = 3.
 */
import { calendarNamesByLetter, isTextPatternField, namesForPatternWidth } from "./names.ts";
import type { FieldPatternPart, TimePatternPart } from "./read-pattern.ts";
import { setParsedField } from "./resolve-fields.ts";
import { timeZonesByName, unlistedZoneNames } from "./time-zones.ts";

/** The parsed fields, by pattern letter; also `offset`, `zone` and `zoneName`. */
export type ParsedTimeFields = Map<string, number | string>;

/** Returns the index after the parsed text; undefined if it does not match. `zoneId` is the default zone. */
export type TimeFieldParser = (
  text: string,
  at: number,
  fields: ParsedTimeFields,
  zoneId?: string,
) => number | undefined;

const digitsMax = 19;

export function compileTimePatternParser(parts: readonly TimePatternPart[]): TimeFieldParser {
  const readers = parts.map((part, index) => {
    if (part.kind === "literal") return literalReader(part.text);
    if (part.kind === "optional") return optionalReader(part.parts);
    return part.of === "zone" ? zoneReader(part, parts[index + 1]) : fieldReader(part, digitsBehind(parts, index));
  });
  return (text, start, fields, zoneId) => {
    let at: number | undefined = start;
    for (const read of readers) {
      at = read(text, at, fields, zoneId);
      if (at === undefined) return undefined;
    }
    return at;
  };
}

function literalReader(literal: string): TimeFieldParser {
  const expected = literal.toUpperCase();
  return (text, at) => {
    const end = at + literal.length;
    return text.slice(at, end).toUpperCase() === expected ? end : undefined;
  };
}

function optionalReader(parts: readonly TimePatternPart[]): TimeFieldParser {
  const read = compileTimePatternParser(parts);
  return (text, at, fields, zoneId) => {
    const found: ParsedTimeFields = new Map();
    const end = read(text, at, found, zoneId);
    if (end === undefined) return at;
    for (const [letter, value] of found) setParsedField(fields, letter, value);
    return end;
  };
}

function fieldReader(part: FieldPatternPart, reserved: number): TimeFieldParser {
  const { letter, count } = part;
  const isNamed = isTextPatternField(letter, count);
  const names = isNamed && count < 5 && "MLEGa".includes(letter) ? calendarNamesByLetter.get(letter) : undefined;
  if (names !== undefined) return nameReader(letter, namesForPatternWidth(names, count), names.first);
  if (isNamed || !"yuMLdDHkKhmsSAnN".includes(letter))
    throw new Error(`${letter.repeat(count)} is only supported for formatting, not for parsing.`);
  return letter === "y" || letter === "u" ? yearReader(part, reserved) : numberReader(part, reserved);
}

function nameReader(letter: string, names: readonly string[], first: number): TimeFieldParser {
  const expected = names.map((name) => name.toUpperCase());
  return (text, at, fields) => {
    const found = expected.findIndex((name) => text.slice(at, at + name.length).toUpperCase() === name);
    if (found === -1) return undefined;
    setParsedField(fields, letter, found + first);
    return at + (expected[found]?.length ?? 0);
  };
}

/** One letter accepts any number of digits, two letters exactly two. */
function digitsOf({ letter, count }: FieldPatternPart): { readonly min: number; readonly max: number } {
  if (letter === "D") return { min: count, max: 3 };
  const isOpen = count === 1 ? letter !== "S" : "AnN".includes(letter) || ("yu".includes(letter) && count > 2);
  return { min: count, max: isOpen ? digitsMax : count };
}

/** In `yyyyMMdd` the year must leave four digits for the other fields. */
function digitsBehind(parts: readonly TimePatternPart[], index: number): number {
  let digits = 0;
  for (const part of parts.slice(index + 1)) {
    if (part.kind !== "field" || part.of === "zone" || isTextPatternField(part.letter, part.count)) return digits;
    const { min, max } = digitsOf(part);
    if (min !== max) return digits;
    digits += max;
  }
  return digits;
}

function numberReader(part: FieldPatternPart, reserved: number): TimeFieldParser {
  const { letter } = part;
  const { min, max } = digitsOf(part);
  return (text, at, fields) => {
    const end = endOfDigits(text, at, max + reserved) - reserved;
    const length = Math.max(end - at, min);
    const value = length <= max ? wholeNumber(text, at, at + length) : undefined;
    if (value === undefined) return undefined;
    setParsedField(fields, letter, letter === "S" ? value * 10 ** (9 - length) : value);
    return at + length;
  };
}

/** With four letters or more, a longer year needs a plus sign. No other year may have one. */
function yearReader(part: FieldPatternPart, reserved: number): TimeFieldParser {
  const { letter, count } = part;
  const readNumber = numberReader(part, reserved);
  return (text, at, fields) => {
    const sign = count !== 2 && (text[at] === "+" || text[at] === "-") ? text[at] : "";
    const start = at + sign.length;
    const digits: ParsedTimeFields = new Map();
    const end = readNumber(text, start, digits);
    if (end === undefined) return undefined;
    const isLong = count >= 4 && end - start > count;
    if (sign !== "-" && isLong !== (sign === "+")) return undefined;
    const year = Number(digits.get(letter));
    setParsedField(fields, letter, count === 2 ? 2000 + year : sign === "-" ? -year : year);
    return end;
  };
}

function endOfDigits(text: string, start: number, lengthMax: number): number {
  let end = start;
  while (end - start < lengthMax && isDigit(text.charCodeAt(end))) end++;
  return end;
}

/** Returns undefined if one of the characters is not a digit. */
function wholeNumber(text: string, start: number, end: number): number | undefined {
  let value = 0;
  for (let at = start; at < end; at++) {
    const code = text.charCodeAt(at);
    if (!isDigit(code)) return undefined;
    value = value * 10 + code - 48;
  }
  return value;
}

function isDigit(code: number): boolean {
  return code >= 48 && code <= 57;
}

/** `Z`, `+01`, `+0100`, `+01:00` and `GMT+1`, for every zone letter. */
const offset = /(?:GMT|UTC)?(?<sign>[+-])(?<hours>\d\d?)(?::?(?<minutes>\d\d)(?::?(?<seconds>\d\d))?)?|GMT|UTC|Z/iy;

function readOffset(text: string, at: number, fields: ParsedTimeFields): number | undefined {
  offset.lastIndex = at;
  const found = offset.exec(text);
  if (found === null) return undefined;
  const { sign, hours = "", minutes = "00", seconds = "00" } = found.groups ?? {};
  fields.set("offset", sign === undefined ? "Z" : `${sign}${hours.padStart(2, "0")}:${minutes}:${seconds}`);
  return at + found[0].length;
}

/** `WEST` is also the start of `Western European Summer Time`. */
const zoneNamesLongestFirst = [...timeZonesByName.keys()].sort((one, other) => other.length - one.length);

const wordOfZone = /[A-Za-z][\w/+-]*(?::\d\d)*/y;

function zoneReader({ letter }: FieldPatternPart, next: TimePatternPart | undefined): TimeFieldParser {
  if (letter !== "z" && letter !== "V") return readOffset;
  const isOffsetNext = next?.kind === "field" && next.of === "zone";
  return (text, at, fields, zoneId) => {
    if (!isOffsetNext && /^(?:GMT|UTC)[+-]\d\d?(?!\d)/i.test(text.slice(at))) return readOffset(text, at, fields);
    const end = readUnlistedZoneName(text, at, fields, zoneId) ?? readZone(text, at, fields);
    if (letter === "z") fields.set("zoneName", text.slice(at, end).toUpperCase());
    return end;
  };
}

function readUnlistedZoneName(text: string, at: number, fields: ParsedTimeFields, zoneId = "UTC"): number | undefined {
  const name = unlistedZoneNames(zoneId).find((each) => text.slice(at, at + each.length).toUpperCase() === each);
  if (name === undefined) return undefined;
  fields.set("zone", zoneId);
  return at + name.length;
}

/** `PST`, `Pacific Standard Time`, `America/Los_Angeles`, or an offset. */
function readZone(text: string, at: number, fields: ParsedTimeFields): number | undefined {
  wordOfZone.lastIndex = at;
  const word = wordOfZone.exec(text)?.[0];
  if (word === undefined) return readOffset(text, at, fields);
  const rest = text.slice(at).toUpperCase();
  // Ids such as EST5EDT only begin with an abbreviation.
  const name = /^.ST\d.DT$/.test(word) ? word : zoneNamesLongestFirst.find((each) => rest.startsWith(each));
  fields.set("zone", name ?? word);
  return at + (name ?? word).length;
}
