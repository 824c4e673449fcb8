/** The aggregate functions. */
import type { World } from "@samsa/env";
import { latestAndEarliestFunctions } from "./aggregates/by-offset.ts";
import { collectionAggregateFunctions } from "./aggregates/collections.ts";
import { countDistinct } from "./aggregates/count-distinct.ts";
import { minMaxFunctions } from "./aggregates/min-max.ts";
import { statisticFunctions } from "./aggregates/statistics.ts";
import { sumFunctions } from "./aggregates/sums.ts";
import type { SqlFunction } from "./sql-function.ts";

export function aggregateFunctions(world: Pick<World, "clock">): readonly SqlFunction[] {
  return [
    ...sumFunctions,
    ...statisticFunctions,
    ...collectionAggregateFunctions,
    ...minMaxFunctions,
    ...latestAndEarliestFunctions(world),
    countDistinct,
  ];
}
