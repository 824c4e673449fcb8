/** 64-bit whole numbers without bigints have the same bytes as with them, and a number that does not fit is refused. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { bigint64, int64 } from "./numbers.ts";

test("the int64 serde uses the same bytes as the bigint64 serde, and rejects values beyond 2^53", () => {
  const edges = [0, 1, 2 ** 31, 2 ** 32 - 1, 2 ** 32, 2 ** 32 + 1, 1_234_567_890_123, Number.MAX_SAFE_INTEGER];
  for (const value of [...edges, ...edges.map((edge) => 0 - edge)]) {
    const bytes = int64.encode(value) as Buffer;
    assert.deepEqual(bytes, bigint64.encode(BigInt(value)));
    assert.equal(int64.decode(bytes), value);
  }
  for (const beyond of [2n ** 53n, 2n ** 53n + 1n, -(2n ** 53n), 2n ** 63n - 1n, -(2n ** 63n)])
    assert.throws(() => int64.decode(bigint64.encode(beyond) as Buffer), /beyond 2\^53/);
  assert.throws(() => int64.encode(0.5), /not a whole number/);
});
