/** Each test gets its turn, and a failure can be repeated. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Passes } from "./passes.ts";
import { rotate } from "./rotate.ts";
import { rotatedSteps } from "./rotated-steps.ts";
import { testFiles, tierOf } from "./tiers.ts";

const times: Readonly<Record<string, number>> = { a: 60, long: 150, b: 60, c: 60, d: 60 };
const steps = Object.keys(times).map((name) => ({ name, node: [], command: `run ${name}` }));

/** Returns a function that runs a rotation of 150 s, and resolves with the names that ran. */
function nights(failing = ""): () => Promise<{ ran: string; repeats: readonly string[] }> {
  const passes: Passes = new Map();
  let clock = 1000;
  return async () => {
    const end = clock + 150;
    const reported: string[] = [];
    let failures = 0;
    const { results, repeats } = await rotate({
      ...{ steps, passes, seed: 77, concurrency: 1 },
      secondsLeft: () => end - clock,
      secondsOf: ({ name }) => times[name]!,
      onFailed: (_, repeat) => reported.push(repeat),
      async run(step) {
        assert.equal(reported.length, failures, "a failure is reported before the next step");
        if (step.name === failing) failures++;
        assert.equal(step.environment?.SAMSA_FIRST_SEED, "77");
        clock += times[step.name]!;
        if (step.name !== failing) passes.set(step.name, { commit: "abc", time: `${clock}` });
        return { step, status: step.name === failing ? "FAILED" : "ok", seconds: 0, output: "" };
      },
    });
    assert.deepEqual(reported, repeats);
    return { ran: results.map(({ step }) => step.name).join(), repeats };
  };
}

test("rotations run each step in turn, and a step that does not fit is the first of the next one", async () => {
  const night = nights();
  for (const expected of ["a,b", "long", "c,d", "a,b"]) assert.equal((await night()).ran, expected);
});

test("a failed step has a command with its seed, stops no other, and runs again in the next rotation", async () => {
  const night = nights("a");
  assert.deepEqual(await night(), { ran: "a,b", repeats: ["SAMSA_FIRST_SEED=77 run a"] });
  assert.equal((await night()).ran, "a,c");
});

test("the rotation has each test file, starts with those outside CI, and has soaks only on request", () => {
  const all = rotatedSteps({ hasSoaks: true });
  const commands = all.map(({ command }) => command);
  assert.deepEqual(
    testFiles.filter((file) => tierOf(file) !== "quick" && !all.some(({ node }) => node.includes(file))),
    [],
  );
  assert.equal(new Set(all.map(({ name }) => name)).size, all.length);
  const indexOf = (broker: string) => commands.indexOf(`SAMSA_INTEROP_BROKER=${broker} npm run interop -- queue-kills`);
  assert(0 <= indexOf("apache-kafka") && indexOf("apache-kafka") < commands.indexOf("npm test"));
  assert(commands.indexOf("npm test") < indexOf("samsa"));
  assert(all.some(({ name }) => name.includes("long-kill-loop")));
  assert(!rotatedSteps({ hasSoaks: false }).some(({ name }) => name.includes("long-kill-loop")));
});
