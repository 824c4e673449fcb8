/**
 * Parses a date by a pattern such as `yyyy-MM-dd`, as ksqlDB's PARSE_DATE does. That is far more lenient than
 * java.time: a number may have fewer digits than letters, the 31st of June is the 1st of July, and text after the date
 * is ignored. The pattern's letters are java.time's: `y` and `u` the year, `M` and `L` the month, `d` and `D` the day
 * of the month and of the year, and `G` the era.
 */

import { LocalDate } from "@js-joda/core";
import { reportValueLoss } from "../value-losses.ts";
import { calendarNamesByLetter, isTextPatternField } from "./names.ts";
import type { FieldPatternPart, TimePatternPart } from "./read-pattern.ts";
import { checkDateFields, setParsedField } from "./resolve-fields.ts";

/** The fields by pattern letter. */
type Fields = Map<string, number>;

/** Two-digit years are in the hundred years from this one on. */
const firstShortYear = 1950;

/** Returns the days since 1970-01-01. Throws an Error if the text does not match. */
export function parseDateWithPattern(pattern: string, parts: readonly TimePatternPart[], text: string): number {
  const fields = readFields(pattern, parts, text);
  const year = fields.get("y") ?? fields.get("u") ?? 1970;
  const month = fields.get("M") ?? fields.get("L") ?? 1;
  const first = LocalDate.of(fields.get("G") === 0 ? 1 - year : year, 1, 1);
  const dayOfYear = fields.get("D");
  const date =
    dayOfYear === undefined
      ? first.plusMonths(month - 1).plusDays((fields.get("d") ?? 1) - 1)
      : first.plusDays(dayOfYear - 1);
  if (dayOfYear !== undefined) checkDateFields(fields, "MLd", date);
  const isValid =
    dayOfYear === undefined
      ? date.monthValue() === month && date.dayOfMonth() === (fields.get("d") ?? 1)
      : date.dayOfYear() === dayOfYear;
  if (!isValid) reportValueLoss(`The date '${text}' does not exist, so it is ${date}.`);
  return date.toEpochDay();
}

/** Prefers a match in which each number has as many digits as letters. */
function readFields(pattern: string, parts: readonly TimePatternPart[], text: string): Fields {
  const fields: Fields = new Map();
  const exactEnd = readParts(parts, text, 0, fields, "all");
  if (exactEnd) {
    const rest = text.slice(exactEnd);
    if (rest.trim() === "" || !(/^\d/.test(rest) || lacksField(parts, fields))) return fields;
  }
  fields.clear();
  const end = readParts(parts, text, 0, fields, "none");
  if (!end) throw new Error(`'${text}' does not match the pattern '${pattern}'.`);
  // The remaining text may be meant for an optional section.
  const rest = text.slice(end).trimEnd();
  if (rest !== "" && parts.at(-1)?.kind === "optional" && (/^[-./:]\d/.test(rest) || lacksField(parts, fields)))
    reportValueLoss(`'${rest}' does not match the pattern '${pattern}', so it is ignored.`);
  return fields;
}

/** Whether the pattern has an era, year, month or day that was not read. */
function lacksField(parts: readonly TimePatternPart[], fields: Fields): boolean {
  const unread = ["G", "yu", "MLD", "dD"].filter((letters) => ![...letters].some((each) => fields.has(each))).join("");
  return parts.some((part) =>
    part.kind === "optional" ? lacksField(part.parts, fields) : part.kind === "field" && unread.includes(part.letter),
  );
}

/**
 * Returns the index after the parsed text; undefined if it does not match. `needsDigits` says which fields must not be
 * shortened, which selects the right one of several optional sections.
 */
function readParts(
  parts: readonly TimePatternPart[],
  text: string,
  start: number,
  fields: Fields,
  needsDigits: "all" | "year" | "none",
): number | undefined {
  let at: number | undefined = start;
  for (const [index, part] of parts.entries()) {
    if (part.kind === "literal") at = endOfWord(text, at, part.text);
    else if (part.kind === "field") {
      const hasWidth = needsDigits === "all" && part.count > 1 && isNumber(part, false);
      const end = readField(part, hasWidth || isNumber(parts[index + 1], part.count > 1), text, at, fields);
      if (end === undefined || (hasWidth && end !== at + part.count)) return undefined;
      const lacksCentury =
        "yu".includes(part.letter) && text.slice(at, end).trim().length <= 2 && Number(fields.get(part.letter)) < 100;
      at = lacksCentury && needsDigits === "year" ? undefined : end;
    } else {
      const found: Fields = new Map();
      const end = readParts(part.parts, text, at, found, needsDigits === "all" ? "all" : "year");
      if (end === undefined) continue;
      for (const [letter, value] of found) setParsedField(fields, letter, value);
      at = end;
    }
    if (at === undefined) return undefined;
  }
  return at;
}

/** With `mayBeOptional`, a number at the start of an optional section counts too. */
function isNumber(part: TimePatternPart | undefined, mayBeOptional: boolean): boolean {
  if (part?.kind === "optional") return mayBeOptional && isNumber(part.parts[0], true);
  return part?.kind === "field" && !isTextPatternField(part.letter, part.count);
}

/** Case-insensitive. */
function endOfWord(text: string, at: number, word: string): number | undefined {
  const end = at + word.length;
  return text.slice(at, end).toUpperCase() === word.toUpperCase() ? end : undefined;
}

/** `isCounted`: a number follows directly, so this one has at most as many digits as letters. */
function readField(
  { letter, count, of }: FieldPatternPart,
  isCounted: boolean,
  text: string,
  at: number,
  fields: Fields,
): number | undefined {
  if (of !== "date") throw new Error(`The pattern letter ${letter} is for times, but this is a date.`);
  const isNamed = isTextPatternField(letter, count);
  if (!(isNamed ? "MLEG" : "yuMLdD").includes(letter))
    throw new Error(`${letter.repeat(count)} is only supported for formatting, not for parsing.`);
  if (isNamed) return readName(letter, text, at, fields);
  const digits = /^\s*(\d{1,9})/.exec(text.slice(at, isCounted ? at + count : undefined));
  if (digits === null || (letter === "D" && digits[0].trim().length > 3)) return undefined;
  const value = Number(digits[1]);
  const isShortYear = ["y", "yy", "uu"].includes(letter.repeat(count)) && digits[0].trim().length <= 2;
  setParsedField(fields, letter, isShortYear ? firstShortYear + ((value + 100 - (firstShortYear % 100)) % 100) : value);
  return at + digits[0].length;
}

/** Accepts long and short names. */
function readName(letter: string, text: string, at: number, fields: Fields): number | undefined {
  const { first, long, short } = calendarNamesByLetter.get(letter) ?? { first: 0, long: [], short: [] };
  for (const names of [long, short])
    for (const [index, name] of names.entries()) {
      const end = endOfWord(text, at, name);
      if (end === undefined) continue;
      setParsedField(fields, letter, index + first);
      return end;
    }
  return undefined;
}
