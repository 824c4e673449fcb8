/** What counts as a difference, and which differences fail a release. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { type Comparison, compare, type Run, wholeStep } from "./compare.ts";
import { differencesFile, parseDifferences, reportOf } from "./report.ts";

/** The output of Node's runner. A title that begins with `!` has failed. */
function runOf(...titles: string[]): Run {
  const lines = titles.map((title) => (title.startsWith("!") ? `✖ ${title.slice(1)} (1.5ms)` : `✔ ${title} (2ms)`));
  const failed = lines.filter((line) => line.startsWith("✖"));
  if (failed.length === 0) return { status: "ok", output: lines.join("\n") };
  return { status: "FAILED", output: [...lines, "✖ failing tests:", ...failed].join("\n") };
}

const none: Comparison = { passed: 1, differing: [], failingInBoth: [], flaky: [] };
const compareRuns = (underTest: Run[], release?: Run): Promise<Comparison> =>
  compare(
    async () => underTest.shift() ?? assert.fail("a run too many"),
    async () => release ?? assert.fail("the release has run"),
  );

test("a step that passes runs once, and not with the release's package", async () => {
  assert.deepEqual(await compareRuns([runOf("a")]), none);
});

test("a test differs only if it fails twice, and passes with the release's package", async () => {
  const underTest = [runOf("a", "!broken", "!flaky", "!old"), runOf("a", "!broken", "flaky", "!old")];
  assert.deepEqual(await compareRuns(underTest, runOf("a", "broken", "flaky", "!old")), {
    passed: 1,
    differing: ["broken"],
    failingInBoth: ["old"],
    flaky: ["flaky"],
  });
});

test("a crash or a hang differs, unless the release's package gets no further", async () => {
  const crash = runOf("a", "!src/a.slow.test.ts");
  const hang: Run = { ...runOf("a"), status: "HANGS" };
  for (const run of [crash, hang]) {
    assert.deepEqual(await compareRuns([run, run], runOf("a", "b")), { ...none, differing: [wholeStep] });
    assert.deepEqual(await compareRuns([run, run], runOf("a", "b", "!c")), { ...none, differing: [wholeStep] });
    assert.deepEqual(await compareRuns([run], run), { ...none, failingInBoth: [wholeStep] });
  }
  assert.deepEqual(await compareRuns([runOf("a", "!b")], crash), { ...none, failingInBoth: ["b"] });
});

const changelog = ["0.11", "0.10"]
  .map((release) => `### Upgrading from ${release}\n\n- **Keys.** Set them.\n`)
  .join("");

function report(differing: string[], accepted: string, notInstalled: string[] = []) {
  const comparisons = new Map([["sql", { ...none, differing }]]);
  return reportOf(
    { release: "0.11", steps: ["sql", "not run"], comparisons, notInstalled },
    parseDifferences(accepted, changelog),
  );
}

test("a difference fails the run, unless it is listed for this release", () => {
  assert.match(report(["a"], "").text, /^DIFFERENT.*\n0\.11\tsql\ta\n/);
  assert(!report(["a"], "").hasPassed);
  assert(!report(["a"], "0.10\tsql\ta\tStep: Keys").hasPassed);
  assert(report(["a"], "# A comment\n0.11\tsql\ta\tStep: Keys\n").hasPassed);
});

test("a listed difference needs its upgrade step in the changelog, or the reason why it is no break", () => {
  assert.throws(() => report(["a"], "0.11\tsql\ta\tStep: Values"), /no step "Values" in "Upgrading from 0\.11"/);
  assert.throws(() => report(["a"], "0.9\tsql\ta\tStep: Keys"), /no step "Keys" in "Upgrading from 0\.9"/);
  for (const explanation of ["", "\tIt was wrong.", "\tNo break: "])
    assert.throws(() => report(["a"], `0.11\tsql\ta${explanation}`), /must end with "Step: TITLE"/);
  assert(report(["a"], "0.11\tsql\ta\tNo break: The test counts the metrics.").hasPassed);
});

test("the listed differences have their upgrade steps", () => {
  const read = (path: string): string => readFileSync(join(import.meta.dirname, "../..", path), "utf8");
  assert.doesNotThrow(() => parseDifferences(read(differencesFile), read("CHANGELOG.md")));
});

test("an accepted difference fails the run if it is gone, but not if its step has not run", () => {
  for (const step of ["sql", "removed"]) {
    const { text, hasPassed } = report([], `0.11\t${step}\ta\tStep: Keys`);
    assert.match(text, /^NO LONGER DIFFERENT/);
    assert(!hasPassed);
  }
  assert(report([], "0.11\tnot run\ta\tStep: Keys").hasPassed);
});

test("a step whose programs cannot be installed fails the run", () => {
  assert(!report([], "", ["not run"]).hasPassed);
});
