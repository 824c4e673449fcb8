/** Which attempt of a run counts if the machine stalls. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { attemptsMax, runWithoutStalls, stallThresholdMs } from "./host-stalls.ts";

/** Runs the work with the given stall during each attempt. */
async function takes(seenMs: readonly number[]) {
  let run = 0;
  let filled = 0;
  const take = await runWithoutStalls(async () => run++, {
    before: () => filled++,
    witness: async (work) => ({ result: await work(), longestMs: seenMs[run - 1] ?? Number.NaN }),
  });
  assert.equal(filled, run);
  return take;
}

test("a benchmark run is kept if the machine did not stall during it", async () => {
  assert.deepEqual(await takes([0.4]), { result: 0, retaken: 0, longestMs: 0.4 });
});

test("a benchmark run with a host stall is repeated", async () => {
  assert.deepEqual(await takes([stallThresholdMs, 40, 0.3]), { result: 2, retaken: 2, longestMs: 0.3 });
});

test("the last benchmark run counts if the host stalls in every attempt", async () => {
  const seen = new Array(attemptsMax).fill(stallThresholdMs + 1);
  assert.deepEqual(await takes(seen), {
    result: attemptsMax - 1,
    retaken: attemptsMax - 1,
    longestMs: stallThresholdMs + 1,
  });
});

test("the stall detector samples while the benchmark runs", async () => {
  const { longestMs } = await runWithoutStalls(() => new Promise((resolve) => setTimeout(resolve, 60)), {
    before: () => {},
  });
  assert(longestMs > 0);
});
