/** The options of `samsa gateway`. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { parseMetricsAddress } from "./run-standalone.ts";

test("the gateway's --metrics accepts the port 80, and refuses an address without a valid port", () => {
  assert.deepEqual(parseMetricsAddress("80"), { hostname: "127.0.0.1", port: 80 });
  assert.deepEqual(parseMetricsAddress("[::1]:80"), { hostname: "[::1]", port: 80 });
  assert.deepEqual(parseMetricsAddress("LocalHost:0"), { hostname: "localhost", port: 0 });
  for (const text of ["localhost", "localhost:", "65536"])
    assert.throws(() => parseMetricsAddress(text), /neither a port/);
});
