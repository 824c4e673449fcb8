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
  const unquoted = pattern.replaceAll(/'[^']*'/g, "");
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
      parts.push({
        letter: meantLetterOf(letter, count, unquoted),
        count,
        isFraction,
        countsFrom2000: text === "uu",
      });
    }
  }
  return parts;
}

/** Other libraries write `YYYY-MM-DD` or `yyyy-mm-dd`, by which Java reads each date as one of January or December. */
function meantLetterOf(letter: string, count: number, pattern: string): string {
  const hasSmallMonth = pattern.includes("m") && /[yY]/.test(pattern) && !/[MLHhKk]/.test(pattern);
  const hasMonth = hasSmallMonth || /[ML]/.test(pattern);
  // `uu` and `uuuu` are the years of java.time. A single `u` is the day of the week.
  if ((letter === "u" && count > 1) || (letter === "Y" && !pattern.includes("w"))) return "y";
  if (letter === "D" && count <= 2 && !pattern.includes("d") && hasMonth) return "d";
  return letter === "m" && hasSmallMonth ? "M" : letter;
}

export function isNumeric(part: DatePattern[number] | undefined): boolean {
  if (typeof part !== "object") return false;
  return "ML".includes(part.letter) ? part.count <= 2 : !"GEazZX".includes(part.letter);
}
