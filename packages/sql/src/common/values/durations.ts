/** Converts durations in statements to milliseconds. */

import { SqlError } from "../parser/sql-error.ts";
import { TokenReader } from "../parser/token-reader.ts";
import type { SyntaxNode } from "../parser/tree.ts";
import { type Duration, printDuration, readDuration, type TimeUnit } from "../parser/windows.ts";
import { StatementError } from "../statement-error.ts";
import { dayMs } from "./microseconds.ts";

/** Months and years have the length of Java's ChronoUnit. */
const unitsMs: Readonly<Record<TimeUnit, number>> = {
  MILLISECOND: 1,
  SECOND: 1000,
  MINUTE: 60_000,
  HOUR: 3_600_000,
  DAY: dayMs,
  MONTH: 2_629_746_000,
  YEAR: 31_556_952_000,
};

/** The units whose length does not vary, from the longest. */
const fixedUnits = ["DAY", "HOUR", "MINUTE", "SECOND", "MILLISECOND"] as const;

/** Returns the milliseconds of DAY, DAYS and the like; undefined if the word is no such unit. */
export function timeUnitMs(word: string): number | undefined {
  const unit = fixedUnits.find((each) => word === each || word === `${each}S`);
  return unit && unitsMs[unit];
}

export function durationToMs(duration: Duration): number {
  const result = Number(duration.count) * unitsMs[duration.unit];
  if (Number.isSafeInteger(result)) return result;
  throw new StatementError(
    duration,
    `${duration.count} ${duration.unit} is not a whole number of milliseconds up to 2^53.`,
  );
}

/** Parses a text such as `1 HOUR`. Throws StatementError at `node` if it is invalid. */
export function parseDurationMs(text: string, node: SyntaxNode): number {
  try {
    return durationToMs(readDuration(new TokenReader(text)));
  } catch (error) {
    if (!(error instanceof SqlError)) throw error;
    throw new StatementError(node, `'${text}' is not a duration. Expected for example '1 HOUR'.`);
  }
}

/** Formats a duration in the largest unit that divides it: `1 HOUR`. */
export function formatDuration(ms: number): string {
  const unit = fixedUnits.find((each) => ms > 0 && ms % unitsMs[each] === 0) ?? "MILLISECOND";
  return printDuration({ count: String(ms / unitsMs[unit]), unit });
}
