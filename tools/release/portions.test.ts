/** A release's run leaves out no test. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { fileOf } from "../../tests/interop/src/suite-steps.ts";
import { allSuites } from "../tests/changed.ts";
import { testFiles, tierOf } from "../tests/tiers.ts";
import { minutesOf, portionMinutesMax, portionsOf, releaseSteps } from "./portions.ts";

const portions = portionsOf(releaseSteps("/last-manual"));
const steps = portions.flat();

test("the portions have npm test and every other test file but the soaks, and no step twice", () => {
  const covered = new Set([
    ...steps.map(({ node }) => node.at(-1)),
    ...allSuites.filter(({ soak }) => soak).map(fileOf),
  ]);
  assert(covered.has("tools/test.ts"));
  assert.deepEqual(
    testFiles.filter((file) => tierOf(file) !== "quick" && !covered.has(file)),
    [],
  );
  assert.equal(new Set(steps.map(({ name }) => name)).size, steps.length);
  assert(steps.some(({ name }) => name.endsWith(" on apache-kafka")));
});

test("the portions follow the steps and the programs of the last release's manual", () => {
  const files = steps.flatMap(({ node, environment }) => (environment?.SAMSA_MANUAL ? node.slice(-1) : []));
  assert.deepEqual(files.sort(), [
    "tests/interop/src/manual/manual.interop.test.ts",
    "tests/interop/src/manual/programs.slow.test.ts",
  ]);
});

test("no portion exceeds its time", () => {
  for (const portion of portions) assert(minutesOf(portion) <= portionMinutesMax, portion[0]?.name);
});
