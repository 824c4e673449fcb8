/** No test of a guarantee can leave CI unnoticed. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { ciSteps } from "./ci.ts";
import { checkGuarantees, guarantees, parseGuarantees, runsFile } from "./guarantees.ts";
import { root, tierOf } from "./tiers.ts";

test("the file of each guarantee has its title, and runs in CI", () => {
  assert(guarantees.length >= 30);
  for (const { file, title } of guarantees) {
    assert(readFileSync(join(root, file), "utf8").includes(title), `${file} has no test "${title}"`);
    assert(tierOf(file) === "quick" || ciSteps.some((step) => runsFile(step, file)), `CI does not run ${file}`);
  }
});

test("a row of the guarantees without a test is refused", () => {
  assert.throws(
    () => parseGuarantees("| guarantee | test |\n|---|---|\n| Nothing is lost. | soon |"),
    /without a test/,
  );
});

test("a guarantee fails the run if its test is skipped, a todo, not selected, or passes only in another file", () => {
  const file = "log.slow.test.ts";
  const statusAfter = (output: string, ran = file) => {
    const result = { step: { name: ran, node: [ran] }, status: "ok", seconds: 1, output } as const;
    return checkGuarantees([result], ["slow"], [{ file, title: "survives" }]).status;
  };
  assert.equal(statusAfter("▶ a kill\n  ✔ a record survives (1.5ms)\n"), "ok");
  assert.equal(statusAfter("﹣ a record survives (0.1ms) # SKIP\n"), "FAILED");
  assert.equal(statusAfter("✔ a record survives (0.1ms) # TODO\n"), "FAILED");
  assert.equal(statusAfter("✔ a segment rolls (1.5ms)\n"), "FAILED");
  assert.equal(statusAfter("✔ a record survives (1.5ms)\n", "other.slow.test.ts"), "FAILED");
});
