/** The runner reports each kind of failure, in its output and in its exit code. */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import type { Step } from "../steps.ts";
import { testArguments } from "./test-steps.ts";

const directory = mkdtempSync(join(tmpdir(), "samsa-steps-"));
after(() => rmSync(directory, { recursive: true }));

function run(...steps: Step[]): { status: number | null; stdout: string } {
  const program = `import { report, runSteps } from ${JSON.stringify(import.meta.resolve("../steps.ts"))};
    report("steps", await runSteps(${JSON.stringify(steps)}));`;
  const { NODE_TEST_CONTEXT: _, ...env } = process.env;
  return spawnSync(process.execPath, ["--input-type=module", "-e", program], { env, encoding: "utf8" });
}

function bundle(...sources: string[]): Step {
  const files = sources.map((source, index) => {
    const file = join(directory, `${index}.mjs`);
    writeFileSync(file, `import { beforeEach, test } from "node:test"; ${source}`);
    return file;
  });
  const node = testArguments("quick", "tools/tests/bundle.ts");
  return { name: "bundle", node, environment: { SAMSA_TEST_FILES: files.join() } };
}

test("a failing hook fails the run and its own file's test, but not the next file's", () => {
  const step = bundle(`beforeEach(() => { throw Error("no disk") }); test("a", () => {})`, `test("b", () => {})`);
  const { status, stdout } = run(step);
  assert.equal(status, 1);
  assert.match(stdout, /no disk.*ℹ tests 2\n.*ℹ pass 1\nℹ fail 1\n/s);
});

test("a test file that cannot be loaded fails the run", () => {
  const { status, stdout } = run(bundle(`import "./missing.mjs"`, `test("b", () => {})`));
  assert.equal(status, 1);
  assert.match(stdout, /missing\.mjs/);
});

test("a property has the same values in each run, and others with SAMSA_FIRST_SEED", () => {
  const step = bundle(`import * as fc from ${JSON.stringify(import.meta.resolve("fast-check"))};
    test("a", async () => { throw Error("values " + await fc.sample(fc.nat(), 5)) })`);
  const valuesOf = (seed: string) =>
    /values [\d,]+/.exec(run({ ...step, environment: { ...step.environment, SAMSA_FIRST_SEED: seed } }).stdout)?.[0];
  const [first, again, other] = ["1", "1", "2"].map(valuesOf);
  assert(first !== undefined);
  assert.equal(again, first);
  assert.notEqual(other, first);
});

test("a step in an endless loop is killed at its timeout, fails, and is not repeated", () => {
  const { status, stdout } = run({ name: "loop", node: ["-e", "for (;;);"], timeoutMs: 50, mayRepeat: true });
  assert.equal(status, 1);
  assert.match(stdout, /killed after 0.05 s.*HANGS/s);
  assert.doesNotMatch(stdout, /second run/);
});

test("a suite fails if its pattern selects no test", () => {
  const file = join(directory, "renamed.test.ts");
  writeFileSync(file, `import { test } from "node:test"; test("new", () => {})`);
  const steps = ["old", "new"].map((name) => ({
    name,
    node: testArguments("quick", `--test-name-pattern=${name}`, file),
  }));
  const { status, stdout } = run(...steps);
  assert.equal(status, 1);
  assert.match(stdout, /old failed\nNo test has run/);
  assert.match(stdout, /^ok .* new/m);
});

/** The file runs `source` only at its first run. */
function failingOnce(name: string, source: string): Step {
  const file = join(directory, `${name}.mjs`);
  const imports = `import assert from "node:assert"; import fs from "node:fs"; import { test } from "node:test";`;
  writeFileSync(
    file,
    `${imports}\nif (fs.mkdirSync(import.meta.filename + ".ran", { recursive: true })) { ${source} }`,
  );
  return { name, node: testArguments("quick", file), mayRepeat: true };
}

const timesOut = `test("slow", { timeout: 1 }, () => new Promise((resolve) => setTimeout(resolve, 50)));`;

test("an assertion or another error that occurs only at the first run fails, also beside a timeout", () => {
  const { status, stdout } = run(
    failingOnce("assertion", `${timesOut} test("a", () => assert.fail("EADDRINUSE"))`),
    failingOnce("error", `${timesOut} test("a", () => { throw Error("a record is lost") })`),
    failingOnce("wait", `test("a", (t) => t.waitFor(() => assert(false), { timeout: 1 }))`),
    failingOnce("result", `test("a", () => { throw Error("it said /is fenced/: not within 1 ms") })`),
    failingOnce("log", `test("a", () => { throw Error("all rows: not within 1 ms\\nWARN the port is in use") })`),
  );
  assert.equal(status, 1);
  assert.doesNotMatch(stdout, /second run|^ok/m);
});

test("a timeout and a failed start are repeated once, and are named in the summary", () => {
  const { status, stdout } = run(
    failingOnce("late", timesOut),
    failingOnce("port", `throw Error("listen EADDRINUSE")`),
    failingOnce("start", `test("a", () => { throw Error("it said /Samsa is ready/: not within 1 ms") })`),
  );
  assert.equal(status, 0, stdout);
  assert.match(stdout, /timed out after 1ms.*\nrepeated [ \d.]+s +late/s);
  assert.match(stdout, /EADDRINUSE.*\nrepeated [ \d.]+s +port/s);
});
