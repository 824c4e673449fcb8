/** The patterns of Java's SimpleDateFormat, which Kafka's transforms use, with the names and weeks of the United States. */

export interface DatePatternField {
  readonly letter: string;
  readonly count: number;
  /** `S` after the decimal point of the seconds, or more than three. Java would read `.123456` as two minutes. */
  readonly isFraction: boolean;
  /** `uu` of java.time, whose two digits are a year from 2000 to 2099. */
  readonly countsFrom2000: boolean;
}

/** A string is literal text. */
export type DatePattern = readonly (DatePatternField | string)[];

export const monthNames: readonly string[] =
  "January February March April May June July August September October November December".split(" ");
export const weekdayNames: readonly string[] = "Sunday Monday Tuesday Wednesday Thursday Friday Saturday".split(" ");

const letters = "GyYMLwWDdFEuaHkKhmsSzZX";

/** Throws if the pattern is invalid. */
export function parseDatePattern(pattern: string): DatePattern {
  const invalid = (reason: string): Error => new Error(`${pattern} is not a date format: ${reason}.`);
  const parts: (DatePatternField | string)[] = [];
  // Java's `YYYY-MM-dd` reads no month and day, and prints the next year in the last days of December.
  const hasWeek = pattern.replaceAll(/'[^']*'/g, "").includes("w");
  for (const match of pattern.matchAll(/([A-Za-z])\1*|''|'((?:[^']|'')*)'|./gs)) {
    const [text, letter, quoted] = match;
    if (text === "'") throw invalid("a quote is not closed");
    if (letter === undefined) parts.push((quoted ?? text).replaceAll("''", "'"));
    else if (!letters.includes(letter))
      throw invalid(`${letter} is not a pattern letter; write '${letter}' for literal text`);
    else if (letter === "X" && text.length > 3) throw invalid("the letter X can be repeated at most three times");
    else {
      const count = text.length;
      const isFraction = letter === "S" && (count > 3 || /s'?[.,]'?$/.test(pattern.slice(0, match.index)));
      // `uu` and `uuuu` are the years of java.time. A single `u` is the day of the week.
      parts.push({
        letter: (letter === "u" && count > 1) || (letter === "Y" && !hasWeek) ? "y" : letter,
        count,
        isFraction,
        countsFrom2000: text === "uu",
      });
    }
  }
  return parts;
}

export function isNumeric(part: DatePattern[number] | undefined): boolean {
  if (typeof part !== "object") return false;
  return "ML".includes(part.letter) ? part.count <= 2 : !"GEazZX".includes(part.letter);
}
