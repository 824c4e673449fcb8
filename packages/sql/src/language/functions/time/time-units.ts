/** Date arithmetic: DATEADD(DAYS, 10, day) and the like. */
import { dayMs } from "../../../common/values/microseconds.ts";
import { reportInexactTimestamp } from "../../../common/values/value-losses.ts";
import { type SqlFunction, scalar } from "../sql-function.ts";

export const timeUnitFunctions: readonly SqlFunction[] = [
  ...addAndSubtract("DATE", (days, ms) => days + Math.floor(ms / dayMs)),
  // Wraps around at midnight.
  ...addAndSubtract("TIME", (time, ms) => (time + (ms % dayMs) + dayMs) % dayMs),
  ...addAndSubtract("TIMESTAMP", (timestamp, ms) => reportInexactTimestamp(timestamp + ms)),
];

function addAndSubtract(type: string, add: (moment: number, ms: number) => number): readonly SqlFunction[] {
  const define = (name: string, sign: 1 | -1, description: string): SqlFunction => {
    const evaluate = (unitMs: number, count: number, moment: number): number => add(moment, sign * count * unitMs);
    return scalar(name, ["UNIT", "INT", type], type, evaluate, { description });
  };
  return [
    define(`${type}ADD`, 1, `Adds a number of DAYS, HOURS, MINUTES, SECONDS or MILLISECONDS to a ${type}.`),
    define(`${type}SUB`, -1, `Subtracts a number of DAYS, HOURS, MINUTES, SECONDS or MILLISECONDS from a ${type}.`),
  ];
}
