/**
 * The years before 1 and after 9999 in results, literals and parameters: `0044-03-15 BC` and `20240-01-01`. Only
 * literals and parameters can have these forms or be `infinity`, because a stored view retracts a row by computing it
 * again, and so its casts must keep failing.
 */

import { canBeInfinite, infinityOfText } from "../../../common/values/infinite-times.ts";
import { addTimes, padded, type Time } from "../../../common/values/microseconds.ts";
import type { SqlType } from "../../../common/values/sql-type.ts";
import type { Row, SqlValue } from "../../../common/values/sql-value.ts";
import { textOf, withEra } from "./texts.ts";
import { checkedTimestamp, dayMs } from "./times.ts";
import { hasDate } from "./types.ts";

/** JavaScript writes such a year with a sign. */
const writtenYear = /^([+-]?\d{4,7})(-\d\d?-\d.*?)( +BC)?$/i;
/** The calendar repeats after 400 years. */
const cycle = { years: 400, days: 146_097 };

/** The text that a client gets. The value is not NULL. */
export function resultTextOf(value: SqlValue, type: SqlType): string {
  if (type.kind === "ARRAY" && hasDate(type.items)) {
    const texts = (value as Row).map((item) => (item === null ? "NULL" : resultTextOf(item, type.items)));
    return `{${texts.map((text) => (text.includes(" ") ? `"${text}"` : text))}}`;
  }
  return hasDate(type) ? withEra(textOf(value, type)) : textOf(value, type);
}

/** `parse` gets the same day of a year with four digits. */
export function parseWithFarYears(text: string, type: SqlType, parse: (text: string) => SqlValue): SqlValue {
  const infinity = canBeInfinite(type) ? infinityOfText(text) : undefined;
  if (infinity !== undefined) return infinity;
  const [, written = "", rest, era] = (hasDate(type) && writtenYear.exec(text.trim())) || [];
  if (rest === undefined || (era === undefined ? written.length === 4 : !/^\d*[1-9]/.test(written))) return parse(text);
  const year = era === undefined ? Number(written) : 1 - Number(written);
  // A zone has its first rule in the years from 400, and its last one in those from 9600.
  const cycles = year > 0 && year < 10_000 ? 0 : Math.floor(year / cycle.years) - (year > 0 ? 24 : 1);
  const near = parse(`${padded(year - cycles * cycle.years, 4)}${rest}`) as Time;
  const days = cycles * cycle.days;
  if (type.kind === "DATE") return checkedTimestamp((Number(near) + days) * dayMs) / dayMs;
  return checkedTimestamp(addTimes(near, days * dayMs));
}
