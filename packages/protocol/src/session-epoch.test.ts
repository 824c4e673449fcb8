/** Session epochs wrap around. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { nextSessionEpoch } from "./session-epoch.ts";

test("the fetch session epoch wraps to 1 after its maximum, never to 0", () => {
  assert.deepEqual([0, 1, 2 ** 31 - 2, 2 ** 31 - 1].map(nextSessionEpoch), [1, 2, 2 ** 31 - 1, 1]);
});
