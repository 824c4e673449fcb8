/** Properties of BIGINT and DECIMAL arithmetic, compared with BigInt and with fractions. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { formatDecimal, normalizeInteger } from "@samsa/values";
import * as fc from "fast-check";
import { bigintOperators } from "./bigints.ts";
import { divideRounded, parseDecimal, type RoundingMode } from "./decimals.ts";

const settings = { numRuns: 5_000 };

/** Mostly near the limits where numbers become bigints, and where both overflow. */
const anyBigint = fc
  .oneof(
    fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n }),
    fc.bigInt({ min: -9n, max: 9n }),
    fc
      .tuple(fc.constantFrom(2n ** 31n, 2n ** 32n, 2n ** 53n, 2n ** 62n, 2n ** 63n), fc.bigInt({ min: -3n, max: 3n }))
      .map(([border, near]) => BigInt.asIntN(64, border + near)),
  )
  .chain((value) => fc.constantFrom(value, BigInt.asIntN(64, -value)));

test("BIGINT arithmetic wraps at 64 bits, and equal values have one representation", async () => {
  const exact = {
    "+": (left: bigint, right: bigint) => left + right,
    "-": (left: bigint, right: bigint) => left - right,
    "*": (left: bigint, right: bigint) => left * right,
    "/": (left: bigint, right: bigint) => left / right,
    "%": (left: bigint, right: bigint) => left % right,
  };
  const operators = fc.constantFrom("+", "-", "*", "/", "%");
  const property = fc.property(operators, anyBigint, anyBigint, (operator, left, right) => {
    if (right === 0n && (operator === "/" || operator === "%")) return;
    const result = bigintOperators[operator](normalizeInteger(left), normalizeInteger(right));
    const expected = BigInt.asIntN(64, exact[operator](left, right));
    assert.equal(BigInt(result), expected);
    assert(!Object.is(result, -0));
    assert.equal(typeof result, expected >= -(2n ** 53n) + 1n && expected < 2n ** 53n ? "number" : "bigint");
  });
  await fc.assert(property, settings);
});

test("decimals round-trip through strings without losing digits", async () => {
  const property = fc.property(fc.bigInt({ min: -(10n ** 40n), max: 10n ** 40n }), fc.nat(50), (digits, scale) => {
    assert.deepEqual(parseDecimal(formatDecimal(digits, scale)), { digits, scale });
  });
  await fc.assert(property, settings);
});

test("each decimal rounding mode rounds to the adjacent integer in its direction", async () => {
  const small = fc.bigInt({ min: -60n, max: 60n });
  const roundings = fc.constantFrom<RoundingMode[]>("half up", "half towards positive", "down", "floor", "ceiling");
  const property = fc.property(roundings, small, small, (rounding, dividend, divisor) => {
    if (divisor === 0n) return;
    const exact = Number(dividend) / Number(divisor);
    const expected = {
      "half up": Math.sign(exact) * Math.round(Math.abs(exact)),
      "half towards positive": Math.round(exact),
      down: Math.trunc(exact),
      floor: Math.floor(exact),
      ceiling: Math.ceil(exact),
    };
    assert.equal(Number(divideRounded(dividend, divisor, rounding)), expected[rounding] + 0);
  });
  await fc.assert(property, settings);
});
