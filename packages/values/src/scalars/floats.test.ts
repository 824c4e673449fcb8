/** The texts of floats, as other systems print them. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { parseFloatExactly, shortestFloat32 } from "./floats.ts";

test("a float halfway between two texts is read from either, as PostgreSQL and Java round to the even one", () => {
  const texts = ["150039.12", "150039.13", "-2659.0312", "2.4414062E-4", "150039.37", "150039.124", "16777217"];
  assert.deepEqual(
    texts.map((text) => parseFloatExactly(text, "float32")),
    [150_039.125, 150_039.125, -2659.031_25, 2 ** -12, undefined, undefined, undefined],
  );
});

test("a float halfway between two shortest texts is printed with the even digit, as in PostgreSQL and Java", () => {
  const printed = [150_039.12, -2659.0312, 150_039.38, 2.441_406_2e-4, 12.3, 0.25, 3e-20];
  assert.deepEqual(printed.map(Math.fround).map(shortestFloat32), printed);
});

test("a power of two has PostgreSQL's shortest text, although a nearer one of that length is another float", () => {
  const powers = [2 ** 87, -(2 ** 90), 2 ** -96];
  const texts = ["1.5474251e+26", "-1.2379401e+27", "1.2621775e-29"];
  assert.deepEqual(powers.map(shortestFloat32).map(String), texts);
  assert.deepEqual(
    texts.map((text) => parseFloatExactly(text, "float32")),
    powers,
  );
});

test("7.038531e-26, whose double is halfway between two floats, is read and printed as in C and Java", () => {
  const [lower = 0, upper = 0] = new Float32Array(Uint32Array.of(0x15ae43fd, 0x15ae43fe).buffer);
  assert.equal(parseFloatExactly("-7.038531e-26", "float32"), -lower);
  assert.deepEqual([lower, upper].map(shortestFloat32), [7.038_531e-26, 7.038_531_3e-26]);
});
