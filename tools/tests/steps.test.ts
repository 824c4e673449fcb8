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

test("a step in an endless loop is killed at its timeout, and fails although it is retried", () => {
  const { status, stdout } = run({ name: "loop", node: ["-e", "for (;;);"], timeoutMs: 50, isRetried: true });
  assert.equal(status, 1);
  assert.match(stdout, /killed after 0.05 s/);
});

test("a step that passes only its retry, and one that reaches its deadline, are named in the summary", () => {
  const marker = JSON.stringify(join(directory, "marker"));
  const failsOnce = `if (fs.mkdirSync(${marker}, { recursive: true })) throw Error("first run")`;
  const { status, stdout } = run(
    { name: "race", node: ["-e", failsOnce], isRetried: true },
    { name: "late", node: ["-e", "for (;;);"], deadlineMs: 500 },
  );
  assert.equal(status, 0);
  assert.match(stdout, /Error: first run.*\nflaky [ \d.]+s +race\n/s);
  assert.match(stdout, /no time .* late\n/);
});
