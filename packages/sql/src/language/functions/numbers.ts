/** Functions of numbers: signs, rounding, powers, trigonometry, distances. */

import type { World } from "@samsa/env";
import { type BigintValue, bigintOperators, toIntReportingOverflow } from "../../common/values/bigints.ts";
import { castDoubleToInteger } from "../../common/values/casts.ts";
import { extremeOf } from "../../common/values/comparing.ts";
import { decimalOfDouble, doubleOfDecimal, type RoundingMode, rescaleDecimal } from "../../common/values/decimals.ts";
import { type DecimalSqlType, doubleType, type SqlType } from "../../common/values/sql-type.ts";
import type { SqlValue } from "../../common/values/sql-value.ts";
import { type FunctionResultType, type SqlFunction, scalar, typedScalar } from "./sql-function.ts";

export function numberFunctions({ random }: Pick<World, "random">): readonly SqlFunction[] {
  return [
    ...ofDoubles,
    ...absolutes,
    ...signs,
    ...roundings,
    extreme("GREATEST", 1, "The greatest of the arguments, ignoring NULL."),
    extreme("LEAST", -1, "The smallest of the arguments, ignoring NULL."),
    scalar("LOG", ["DOUBLE", "DOUBLE"], "DOUBLE", logarithm, { description: logText }),
    scalar("PI", [], "DOUBLE", () => Math.PI, { description: "The number π, about 3.14159." }),
    scalar("RANDOM", [], "DOUBLE", () => random.integer(2 ** 48) / 2 ** 48, {
      description: "A random number from 0 (inclusive) to 1 (exclusive).",
    }),
    scalar("GEO_DISTANCE", Array<string>(4).fill("DOUBLE"), "DOUBLE", geoDistance, { description: distanceText }),
    scalar("GEO_DISTANCE", [...Array<string>(4).fill("DOUBLE"), "VARCHAR"], "DOUBLE", geoDistance, { takesNull: true }),
  ];
}

const logText = "The natural logarithm; with two arguments the logarithm of the second with the first as base.";
const distanceText =
  "The distance between two places on earth: latitude and longitude of each in degrees, then KM (default) or MILES.";

function ofDouble(name: string, evaluate: (...values: number[]) => number, description: string): SqlFunction {
  return scalar(name, Array<string>(evaluate.length).fill("DOUBLE"), "DOUBLE", evaluate, { description });
}

const ofDoubles: readonly SqlFunction[] = [
  ofDouble("ACOS", Math.acos, "The arc cosine, in radians."),
  ofDouble("ASIN", Math.asin, "The arc sine, in radians."),
  ofDouble("ATAN", Math.atan, "The arc tangent, in radians."),
  ofDouble("ATAN2", (y, x) => Math.atan2(y, x), "The angle of the point (x, y) in radians; y is the first argument."),
  ofDouble("CBRT", Math.cbrt, "The cube root."),
  ofDouble("COS", Math.cos, "The cosine of an angle in radians."),
  ofDouble("COSH", Math.cosh, "The hyperbolic cosine."),
  ofDouble("COT", (value) => 1 / Math.tan(value), "The cotangent of an angle in radians."),
  ofDouble("DEGREES", (value) => (value * 180) / Math.PI, "Converts radians to degrees."),
  ofDouble("EXP", Math.exp, "e raised to the power of the argument."),
  ofDouble("LN", Math.log, "The natural logarithm."),
  ofDouble("LOG", Math.log, logText),
  ofDouble("POWER", (base, exponent) => base ** exponent, "The first argument raised to the power of the second."),
  ofDouble("RADIANS", radians, "Converts degrees to radians."),
  ofDouble("SIN", Math.sin, "The sine of an angle in radians."),
  ofDouble("SINH", Math.sinh, "The hyperbolic sine."),
  ofDouble("SQRT", Math.sqrt, "The square root."),
  ofDouble("TAN", Math.tan, "The tangent of an angle in radians."),
  ofDouble("TANH", Math.tanh, "The hyperbolic tangent."),
];

function logarithm(base: number, value: number): number {
  return base <= 0 || base === 1 ? Number.NaN : Math.log(value) / Math.log(base);
}

const sameAsFirst: FunctionResultType = ([first]) => first ?? doubleType;

const absolutes: readonly SqlFunction[] = [
  scalar("ABS", ["INT"], "INT", (value: number) => toIntReportingOverflow(Math.abs(value)), {
    description: "The absolute value.",
  }),
  scalar("ABS", ["BIGINT"], "BIGINT", (value: BigintValue) => (value < 0 ? bigintOperators["-"](0, value) : value)),
  scalar("ABS", ["DECIMAL"], sameAsFirst, (digits: bigint) => (digits < 0n ? -digits : digits)),
  scalar("ABS", ["DOUBLE"], "DOUBLE", (value: number) => Math.abs(value)),
];

function sign(value: number | bigint): number {
  return value > 0 ? 1 : value < 0 ? -1 : 0;
}

const signs: readonly SqlFunction[] = ["INT", "BIGINT", "DECIMAL", "DOUBLE"].map((type) =>
  scalar("SIGN", [type], "INT", sign, { description: "-1, 0 or 1 for a negative number, zero, or a positive number." }),
);

const roundings: readonly SqlFunction[] = [
  ...toWhole("FLOOR", "floor", "The largest whole number that is not above the argument."),
  ...toWhole("CEIL", "ceiling", "The smallest whole number that is not below the argument."),
  ...toDigits(
    "ROUND",
    "half towards positive",
    "Rounds to this number of decimal places, or left of the point if it is negative; halves are rounded up.",
  ),
  ...toDigits("TRUNC", "down", "Truncates to this number of decimal places, 0 by default."),
];

/** The result has the type of the argument. */
function toWhole(name: string, rounding: RoundingMode, description: string): SqlFunction[] {
  const round = rounding === "floor" ? Math.floor : Math.ceil;
  return [
    scalar(name, ["INT"], "INT", (value: number) => value, { description }),
    scalar(name, ["BIGINT"], "BIGINT", (value: SqlValue) => value),
    typedScalar(name, ["DECIMAL"], sameAsFirst, ({ arguments: [type] }) => roundDecimal(type, rounding)),
    scalar(name, ["DOUBLE"], "DOUBLE", (value: number) => round(value)),
  ];
}

function toDigits(name: string, rounding: RoundingMode, description: string): SqlFunction[] {
  return [
    scalar(name, ["BIGINT"], "BIGINT", (value: SqlValue) => value, { description }),
    typedScalar(
      name,
      ["DECIMAL"],
      ([type]) => wholeDecimal(type),
      ({ arguments: [type] }) => {
        const { scale } = type as DecimalSqlType;
        return (digits: bigint) => rescaleDecimal(digits, scale, 0, rounding);
      },
    ),
    typedScalar(name, ["DECIMAL", "INT"], sameAsFirst, ({ arguments: [type] }) => roundDecimal(type, rounding)),
    scalar(name, ["DOUBLE"], "BIGINT", (value: number) =>
      castDoubleToInteger(rounding === "down" ? value : Math.round(value), 64),
    ),
    scalar(name, ["DOUBLE", "INT"], "DOUBLE", (value: number, places: number) => roundDouble(value, places, rounding)),
  ];
}

function wholeDecimal(type: SqlType | undefined): SqlType {
  const { precision, scale } = type as DecimalSqlType;
  return { kind: "DECIMAL", precision: Math.max(precision - scale, 1), scale: 0 };
}

/** Rounds at `places`, and keeps the scale of the type. */
function roundDecimal(type: SqlType | undefined, rounding: RoundingMode): (digits: bigint, places?: number) => bigint {
  const { scale } = type as DecimalSqlType;
  return (digits, places = 0) => {
    if (places >= scale) return digits;
    // No number has that many digits before the decimal point.
    const roundedScale = places >= 0 ? places : Math.max(places, scale - String(digits).length - 1);
    return rescaleDecimal(rescaleDecimal(digits, scale, roundedScale, rounding), roundedScale, scale);
  };
}

/** Rounds the shortest decimal form: 1.005 becomes 1.01, although the double is slightly less than 1.005. */
function roundDouble(value: number, places: number, rounding: RoundingMode): number {
  if (!Number.isFinite(value)) return value;
  const { digits, scale } = decimalOfDouble(value);
  return doubleOfDecimal(roundDecimal({ kind: "DECIMAL", precision: 1, scale }, rounding)(digits, places), scale);
}

function extreme(name: string, sign: 1 | -1, description: string): SqlFunction {
  const evaluate = (...values: SqlValue[]) => values.reduce((found, value) => extremeOf(found, value, sign), null);
  return scalar(name, ["T..."], "T", evaluate, { description, takesNull: true });
}

const earthRadius: ReadonlyMap<string, number> = new Map([
  ["KM", 6371],
  ["KILOMETER", 6371],
  ["KILOMETERS", 6371],
  ["MI", 3959],
  ["MILE", 3959],
  ["MILES", 3959],
]);

/** The haversine formula, for a sphere. */
function geoDistance(
  latitude1: number | null,
  longitude1: number | null,
  latitude2: number | null,
  longitude2: number | null,
  unit: string | null = null,
): number | null {
  if (latitude1 === null || longitude1 === null || latitude2 === null || longitude2 === null) return null;
  const radius = earthRadius.get((unit ?? "KM").toUpperCase());
  if (radius === undefined) throw new Error(`Unknown unit '${unit}'. Expected KM or MILES.`);
  const [from, to] = [radians(latitude1), radians(latitude2)];
  const northwards = Math.sin((to - from) / 2) ** 2;
  const eastwards = Math.sin(radians(longitude2 - longitude1) / 2) ** 2 * Math.cos(from) * Math.cos(to);
  return 2 * radius * Math.asin(Math.sqrt(northwards + eastwards));
}

function radians(degrees: number): number {
  return (degrees * Math.PI) / 180;
}
