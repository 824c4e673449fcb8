/**
 * EARLIEST_BY_OFFSET and LATEST_BY_OFFSET. Sessions may be merged long after their rows have arrived, so each value is
 * stored with a sequence number. It starts at the clock's time, so it also grows across restarts and servers.
 */
import type { World } from "@samsa/env";
import type { Row, SqlValue } from "../../../common/values/sql-value.ts";
import { type AggregateFunction, typedAggregate } from "../sql-function.ts";
import { requireCountArgument } from "./constants.ts";

type Arrival = readonly [number: number, value: SqlValue];

/** Sequence numbers for each millisecond. Up to this rate of rows they do not run ahead of the clock. */
const rowsEachMs = 1_000;

/** INT is the number of values to return as an array, and BOOLEAN is whether NULL is ignored. */
const signatures = [["T"], ["T", "BOOLEAN"], ["T", "INT"], ["T", "INT", "BOOLEAN"]];

export function latestAndEarliestFunctions({ clock }: Pick<World, "clock">): readonly AggregateFunction[] {
  let last = 0;
  const nextNumber = () => {
    last = Math.max(last + 1, clock.nowMs() * rowsEachMs);
    return last;
  };
  const functions = (name: string, isFirst: boolean, description: string) =>
    signatures.map((parameters) => {
      const isList = parameters.includes("INT");
      return typedAggregate(
        name,
        parameters,
        isList ? "ARRAY<T>" : "T",
        (_, constants) => {
          const count = isList ? requireCountArgument(constants[0]) : 1;
          const ignoresNull = constants[isList ? 1 : 0] !== false;
          return {
            initial: (): readonly Arrival[] => [],
            add: (kept: readonly Arrival[], value: SqlValue) => {
              if ((value === null && ignoresNull) || (isFirst && kept.length === count)) return kept;
              return [...kept, [nextNumber(), value] as const].slice(-count);
            },
            merge: (one, other): readonly Arrival[] => {
              const all = [...one, ...other].sort(([first], [second]) => first - second);
              return isFirst ? all.slice(0, count) : all.slice(-count);
            },
            result: (kept): Row | SqlValue => {
              const values = kept.map(([, value]) => value);
              return isList ? values : (values[0] ?? null);
            },
          };
        },
        { description, constantParameters: parameters.length - 1 },
      );
    });
  const more = "A number returns that many values, and FALSE includes NULL.";
  return [
    ...functions("EARLIEST_BY_OFFSET", true, `The earliest value. ${more}`),
    ...functions("LATEST_BY_OFFSET", false, `The latest value. ${more}`),
  ];
}
