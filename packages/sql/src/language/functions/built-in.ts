/**
 * The built-in functions. Each family has a file of its own.
 *
 * - Regular expressions are RE2's: without `(?=…)` and `\1`, and in linear time.
 * - Numbers in JSON text are not parsed, so `EXTRACTJSONFIELD` returns `1.10` unchanged.
 * - Lambdas get the entries of a map in insertion order, in ksqlDB in the order of Java's hashing.
 * - `GREATEST(int, bigint)` is a BIGINT, while ksqlDB requires a CAST.
 */

import type { World } from "@samsa/env";
import { latestAndEarliestFunctions } from "./aggregates/by-offset.ts";
import { collectionAggregateFunctions } from "./aggregates/collections.ts";
import { countDistinct } from "./aggregates/count-distinct.ts";
import { minMaxFunctions } from "./aggregates/min-max.ts";
import { statisticFunctions } from "./aggregates/statistics.ts";
import { sumFunctions } from "./aggregates/sums.ts";
import { arrayFunctions } from "./collections/arrays.ts";
import { lambdaFunctions } from "./collections/lambdas.ts";
import { mapFunctions } from "./collections/maps.ts";
import { nullFunctions } from "./collections/nulls.ts";
import { tableFunctions } from "./collections/table-functions.ts";
import { jsonFunctions } from "./json/json.ts";
import { nondeterministicFunctions } from "./nondeterministic.ts";
import { numberFunctions } from "./numbers.ts";
import type { SqlFunction } from "./sql-function.ts";
import { bytesFunctions } from "./text/bytes.ts";
import { regexpFunctions } from "./text/patterns.ts";
import { textFunctions } from "./text/text.ts";
import { maskFunctions } from "./text/text-mask.ts";
import { textOrBytesFunctions } from "./text/text-or-bytes.ts";
import { urlFunctions } from "./text/url.ts";
import { timeFunctions } from "./time/time.ts";

export function builtInFunctions(world: Pick<World, "clock" | "random">, nowMs?: () => number): readonly SqlFunction[] {
  return [
    numberFunctions(world),
    arrayFunctions,
    mapFunctions,
    lambdaFunctions,
    nullFunctions,
    textFunctions,
    textOrBytesFunctions,
    maskFunctions,
    regexpFunctions,
    jsonFunctions,
    bytesFunctions,
    urlFunctions,
    timeFunctions,
    nondeterministicFunctions(world, nowMs),
    sumFunctions,
    statisticFunctions,
    collectionAggregateFunctions,
    minMaxFunctions,
    latestAndEarliestFunctions(world),
    countDistinct,
    tableFunctions,
  ].flat();
}
