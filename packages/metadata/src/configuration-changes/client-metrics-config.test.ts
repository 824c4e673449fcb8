/** The errors for invalid settings of a client metrics subscription. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { errorCode } from "@samsa/protocol";
import { clientMetricsConfigError } from "./client-metrics-config.ts";

test("an interval.ms that is no number gets INVALID_CONFIG, and one out of bounds INVALID_REQUEST", () => {
  const codes = ["abc", "99", "100"].map((text) => clientMetricsConfigError(new Map([["interval.ms", text]]))?.code);
  assert.deepEqual(codes, [errorCode.INVALID_CONFIG, errorCode.INVALID_REQUEST, undefined]);
});
