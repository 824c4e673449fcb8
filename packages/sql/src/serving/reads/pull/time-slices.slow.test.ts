/** A query over many rows does not block the event loop. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { createRealWorld, silentLogger } from "@samsa/env";
import { withEventLoopYields } from "./time-slices.ts";

async function* many(): AsyncGenerator<number> {
  for (let number = 0; number < 100_000; number++) yield number;
}

test("a pull query that reads many rows yields to the event loop", async () => {
  const { clock } = createRealWorld({ logger: silentLogger });
  let timeSlice = 0;
  let isDone = false;
  const count = (): void => {
    timeSlice++;
    if (!isDone) setImmediate(count);
  };
  setImmediate(count);
  let sum = 0;
  for await (const number of withEventLoopYields(many(), clock)) sum += number;
  isDone = true;
  assert.equal(sum, (100_000 * 99_999) / 2);
  assert(timeSlice > 3, `${timeSlice} turns`);
});
