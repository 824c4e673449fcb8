/** Parses the text of an interval: `1 day 2 hours`, `1.5h`, `2 days 03:04:05 ago`, `1-6` or ISO 8601's `P1DT2H`. */
import { roundToMicros, type SecondDigits } from "./microseconds.ts";

/** Months and days are apart from the time, because their length varies. */
export interface IntervalParts {
  readonly months: number;
  readonly days: number;
  readonly ms: number;
}

const units: readonly (readonly [names: string, part: keyof IntervalParts, size: number])[] = [
  ["microsecond us usec", "ms", 0.001],
  ["millisecond ms msec", "ms", 1],
  ["second s sec", "ms", 1000],
  ["minute m min", "ms", 60_000],
  ["hour h hr", "ms", 3_600_000],
  ["day d", "days", 1],
  ["week w", "days", 7],
  ["month mon", "months", 1],
  ["year y yr", "months", 12],
  ["decade", "months", 120],
  ["century centuries", "months", 1200],
  ["millennium millennia", "months", 12_000],
];

export interface TimeUnit {
  readonly name: string;
  readonly part: keyof IntervalParts;
  readonly size: number;
}

const unitsByName = new Map<string, TimeUnit>(
  units.flatMap(([names, part, size]) =>
    names.split(" ").map((word, _, [name = ""]) => [word, { name, part, size }] as const),
  ),
);

/** Accepts abbreviations and plurals in lower case. */
export function findTimeUnit(word: string): TimeUnit | undefined {
  return unitsByName.get(word) ?? unitsByName.get(word.replace(/s$/, ""));
}

const intervalLengthMax = 256;
const fieldPattern =
  /[\s,]*([+-]?)\s*(?:(\d+):([0-5]?\d)(?::([0-5]?\d(?:\.\d+)?))?(?!\d)|(\d+)-(\d+)|(\d+(?:\.\d*)?|\.\d+)\s*([a-z]*))/y;

/** Returns undefined if the text is no interval. */
export function parseIntervalText(text: string, digits: SecondDigits = 3): IntervalParts | undefined {
  if (text.length > intervalLengthMax) return undefined;
  const lower = text.trim().toLowerCase();
  const fields = lower.replace(/^@| ago$/g, "").replace(/^p([^t]*)t?/, (_, date: string) => date.replace("m", "mon"));
  const sum = { months: 0, days: 0, ms: 0 };
  fieldPattern.lastIndex = 0;
  do {
    const match = fieldPattern.exec(fields);
    const field = match && partsOfField(match, fieldPattern.lastIndex === fields.length ? "second" : "day", digits);
    if (!field) return undefined;
    const sign = (match[1] === "-") === lower.endsWith(" ago") ? 1 : -1;
    for (const part of ["months", "days", "ms"] as const) sum[part] += sign * field[part];
  } while (fieldPattern.lastIndex < fields.length);
  return sum;
}

function partsOfField(match: RegExpExecArray, defaultUnit: string, digits: SecondDigits): IntervalParts | undefined {
  const [, , hours, minutes, seconds = 0, years, months, count, word] = match;
  if (hours !== undefined)
    return wholeParts(0, 0, ((Number(hours) * 60 + Number(minutes)) * 60 + Number(seconds)) * 1000, digits);
  if (years !== undefined) return wholeParts(Number(years) * 12 + Number(months), 0, 0, digits);
  const unit = findTimeUnit(word || defaultUnit);
  if (unit === undefined) return undefined;
  const parts = { months: 0, days: 0, ms: 0, [unit.part]: Number(count) * unit.size };
  return wholeParts(unit.size === 1 ? parts.months : Math.round(parts.months), parts.days, parts.ms, digits);
}

/** The fraction of a month becomes days, 30 to a month, and that of a day becomes time. */
export function wholeParts(months: number, days: number, ms: number, digits: SecondDigits): IntervalParts {
  const monthDays = Math.round((months % 1) * 30e6) / 1e6;
  const restMs = Math.round(((days % 1) + (monthDays % 1)) * 86_400e6) / 1000;
  return {
    months: Math.trunc(months) + 0,
    days: Math.trunc(days) + Math.trunc(monthDays) + Math.trunc(restMs / 86_400_000) + 0,
    ms: (digits === 3 ? Math.round : roundToMicros)(ms + (restMs % 86_400_000)) + 0,
  };
}
