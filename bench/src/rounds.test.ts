/** Which rounds count if some are void. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { runRounds } from "./rounds.ts";

/** Letters stand for rounds in their order, lower case for noisy ones. */
async function rounds(count: number, letters: string) {
  const reported: [round: number, quiet: number][] = [];
  const { taken, isVoid, counting } = await runRounds({
    count,
    take: async (round, quiet) => {
      reported.push([round, quiet]);
      return letters[round - 1] ?? "?";
    },
    isNoisy: (letter) => letter === letter.toLowerCase(),
  });
  return { taken, isVoid, counting: counting.join(""), reported };
}

test("the benchmark runs the requested number of rounds if no round is disturbed", async () => {
  const reported = [
    [1, 0],
    [2, 1],
    [3, 2],
  ];
  assert.deepEqual(await rounds(3, "ABCD"), { taken: 3, isVoid: false, counting: "ABC", reported });
});

test("a disturbed benchmark round is repeated and does not count", async () => {
  const reported = [
    [1, 0],
    [2, 1],
    [3, 1],
    [4, 1],
    [5, 2],
  ];
  assert.deepEqual(await rounds(3, "AbcDE"), { taken: 5, isVoid: false, counting: "ADE", reported });
});

test("the benchmark stops after twice the requested rounds and uses the undisturbed ones", async () => {
  const { taken, isVoid, counting } = await rounds(2, "abCde");
  assert.deepEqual({ taken, isVoid, counting }, { taken: 4, isVoid: false, counting: "C" });
});

test("if all benchmark rounds are disturbed, all are shown and the result is marked void", async () => {
  const { taken, isVoid, counting } = await rounds(2, "abcde");
  assert.deepEqual({ taken, isVoid, counting }, { taken: 4, isVoid: true, counting: "abcd" });
});
