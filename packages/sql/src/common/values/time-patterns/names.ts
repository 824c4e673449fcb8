/** The English names of months, days and other fields for java.time patterns, where `MMM` prints `Jan`. */

const months = "January February March April May June July August September October November December".split(" ");
const days = "Sunday Monday Tuesday Wednesday Thursday Friday Saturday".split(" ");
const quarters = ["1st quarter", "2nd quarter", "3rd quarter", "4th quarter"];

export interface CalendarFieldNames {
  /** The number of the first name. */
  readonly first: number;
  readonly long: readonly string[];
  readonly short: readonly string[];
  /** One letter, which may be ambiguous. */
  readonly narrow: readonly string[];
}

function namesOf(long: readonly string[], short = long.map((name) => name.slice(0, 3))): CalendarFieldNames {
  return { first: 1, long, short, narrow: long.map((name) => name.slice(0, 1)) };
}

const monthNames = namesOf(months);
const dayNames = namesOf(days);
const quarterNames = namesOf(quarters, ["Q1", "Q2", "Q3", "Q4"]);

/** By pattern letter. */
export const calendarNamesByLetter: ReadonlyMap<string, CalendarFieldNames> = new Map([
  ["M", monthNames],
  ["L", monthNames],
  ["E", dayNames],
  ["e", dayNames],
  ["c", dayNames],
  ["Q", quarterNames],
  ["q", quarterNames],
  ["G", { first: 0, long: ["Before Christ", "Anno Domini"], short: ["BC", "AD"], narrow: ["B", "A"] }],
  ["a", { first: 0, long: [], short: ["AM", "PM"], narrow: [] }],
]);

/** Whether the field is written as a name. Fewer than three letters, and all other letters, mean a number. */
export function isTextPatternField(letter: string, count: number): boolean {
  return calendarNamesByLetter.has(letter) && (count >= 3 || "EGa".includes(letter));
}

export function namesForPatternWidth({ long, short, narrow }: CalendarFieldNames, count: number): readonly string[] {
  if (count === 5) return narrow;
  return count === 4 ? long : short;
}

/** The period of the day, for the letter B. */
export function dayPeriodName(ms: number, isNarrow: boolean): string {
  const minutes = Math.floor(ms / 60_000);
  if (minutes === 0) return isNarrow ? "mi" : "midnight";
  if (minutes === 12 * 60) return isNarrow ? "n" : "noon";
  const hour = minutes / 60;
  if (hour < 6 || hour >= 21) return "at night";
  if (hour < 12) return "in the morning";
  return hour < 18 ? "in the afternoon" : "in the evening";
}
