/** Every kind of run records its passes, and a release needs them. The real tools run in a small repository. */
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterEach, beforeEach, test } from "node:test";
import { glob } from "../glob.ts";
import { root } from "./tiers.ts";

const slowOfA = "packages/a/src/a.slow.test.ts";
const slowOfB = "packages/b/src/b.slow.test.ts";
const suiteOfA = ["interop first on apache-kafka", "interop first on samsa"];
const suiteOfB = "browser second on samsa";
const allSteps = [suiteOfB, ...suiteOfA, "npm test", slowOfA, slowOfB];

const toolFiles = glob(
  [
    "tools/{glob,release,releases,rotation,steps,test}.ts",
    "tools/tests/*.ts",
    "tests/interop/src/{main,suite-steps,suites/suite}.ts",
    ".gitignore",
  ],
  { cwd: root, exclude: ["**/*.test.ts"] },
);

/** The variable `FAILING` names the test files that fail, and `EDITING` makes a test change a source. */
const testFile = `import assert from "node:assert";
  import { writeFileSync } from "node:fs";
  import { test } from "node:test";
  test("one", () => assert(!import.meta.filename.includes(process.env.FAILING)));
  test("two", () => { if (process.env.EDITING) writeFileSync("packages/a/src/a.ts", "// edited") });`;

const projectFiles: Readonly<Record<string, string>> = {
  "package.json": JSON.stringify({ version: "1.2.0", type: "module", scripts: { test: "node tools/test.ts" } }),
  "CHANGELOG.md": "## 1.2\n",
  "docs/upgrading.md": "\n| 1.1 | `abc` |\n| 1.2 | `main` |\n",
  "docs/reference/guarantees.md": "",
  "packages/a/package.json": JSON.stringify({ name: "a", type: "module" }),
  "packages/b/package.json": JSON.stringify({ name: "b", type: "module" }),
  "packages/a/src/quick.test.ts": testFile,
  [slowOfA]: testFile,
  [slowOfB]: testFile,
  "tests/interop/src/first/first.interop.test.ts": testFile,
  "tests/browser/src/second.browser.test.ts": testFile,
  "tests/interop/src/install.ts": "export const install = () => {};",
  "tests/interop/src/suites.ts": `import { both, covering } from "./suites/suite.ts";
    export const suites = covering(["packages/a/src/covered"], [
      { name: "first", brokers: both, short: { only: /one/ } },
      { name: "long-first", file: "first", soak: true },
    ]);`,
  "tests/browser/src/suites.ts": `export const browserSuites = [
    { name: "second", covers: ["packages/b"], needs: [], brokers: ["samsa"], core: true }];`,
  "tools/tests/shortened.ts": `export const leftOutOfCi = {}, titlesInCi = { "${slowOfB}": /one/ };`,
  "tools/tests/seed-properties.ts": "",
  "tools/tests/seconds.json": "{}",
  "tools/check.ts": `export { testSteps as withChecks } from "./tests/test-steps.ts";
    if (import.meta.main) { console.log("The checks have started."); process.exit(1) }`,
};

let directory: string;

function git(...args: string[]): string {
  const author = ["-c", "user.name=Test", "-c", "user.email=test@example.com", "-c", "commit.gpgsign=false"];
  return execFileSync("git", [...author, ...args], { cwd: directory, encoding: "utf8" });
}

function write(file: string, text: string): void {
  mkdirSync(dirname(join(directory, file)), { recursive: true });
  writeFileSync(join(directory, file), text);
}

function commit(...options: string[]): void {
  git("add", ".");
  git("commit", "--message=change", ...options);
}

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "samsa-recording-"));
  for (const file of toolFiles) cpSync(join(root, file), join(directory, file));
  for (const [file, text] of Object.entries(projectFiles)) write(file, text);
  git("init", "--quiet");
  commit();
});

afterEach(() => rmSync(directory, { recursive: true }));

/** `command` has the arguments of Node. Returns what it has printed. */
function run(command: string, variables: Readonly<Record<string, string>> = {}, expectedStatus = 0): string {
  const inherited = Object.entries(process.env).filter(([name]) => !/^(SAMSA_|NODE_TEST_|INIT_CWD$)/.test(name));
  const env = { ...Object.fromEntries(inherited), ...variables };
  const { status, stdout, stderr } = spawnSync(process.execPath, command.split(" "), { cwd: directory, env });
  assert.equal(status, expectedStatus, `${stdout}${stderr}`);
  return `${stdout}${stderr}`;
}

/** The names of the steps that `npm run rotation -- --save` writes. */
function passed(): string[] {
  run("tools/rotation.ts --save");
  return readFileSync(join(directory, "tools/tests/passes.tsv"), "utf8").match(/^[^\t\n]+/gm) ?? [];
}

/** The steps for which `npm run release` refuses. If there are none, it must have reached its checks. */
function refused(variables: Readonly<Record<string, string>> = {}): string[] {
  const output = run("tools/release.ts", variables, 1);
  const steps = output.match(/(?<=^ {2})\S.*/gm) ?? [];
  assert.equal(output.includes("The checks have started."), steps.length === 0, output);
  assert.equal(output.includes("Run them with: npm run rotation -- --due\n"), steps.length > 0, output);
  return steps.toSorted();
}

for (const [title, command, expected] of [
  ["npm test", "tools/test.ts", ["npm test"]],
  ["npm test -- PACKAGE", "tools/test.ts a", [slowOfA]],
  ["npm test -- FILE", `tools/test.ts ${slowOfB}`, [slowOfB]],
  ["npm test -- --all", "tools/test.ts --all", allSteps],
  ["npm run interop", "tests/interop/src/main.ts first", suiteOfA],
  // CI shortens the other slow file, and the suite of the package a.
  [".ci/run", "tools/tests/ci.ts", [suiteOfB, "npm test", slowOfA]],
  ["the rotation", "tools/rotation.ts 60", allSteps],
] as const)
  test(`${title} records its whole steps, and leaves the work tree clean`, () => {
    run(command);
    assert.equal(git("status", "--porcelain"), "");
    assert.deepEqual(passed(), expected);
  });

test("a shortened step records nothing", () => {
  run("tests/interop/src/main.ts short-first");
  run(`tools/test.ts ${slowOfA} --test-name-pattern=one`);
  assert.match(run("tools/test.ts a", { SAMSA_SEED: "7" }), /not recorded, because SAMSA_SEED is set/);
  run("tools/test.ts a", { NODE_OPTIONS: "--test-name-pattern=one" });
  run("tools/test.ts a", { SAMSA_INTEROP_BROKER: "apache-kafka" });
  assert.deepEqual(passed(), []);
});

test("a suite on one broker, with other seeds, records that step", () => {
  run("tests/interop/src/main.ts first", { SAMSA_INTEROP_BROKER: "apache-kafka", SAMSA_FIRST_SEED: "900" });
  assert.deepEqual(passed(), ["interop first on apache-kafka"]);
});

test("a run records nothing if the files differ from the commit at its start or at its end", () => {
  assert.match(run("tools/test.ts a", { EDITING: "1" }), /not recorded, because the files have changed during the run/);
  assert.match(run("tools/test.ts"), /not recorded, because the files are not those of a commit/);
  commit();
  write("packages/a/src/a.ts", "// not committed");
  run(`tools/test.ts ${slowOfA}`);
  assert.deepEqual(passed(), []);
});

test("the tests pass in a copy without a repository", () => {
  rmSync(join(directory, ".git"), { recursive: true });
  assert.match(run("tools/test.ts --slow"), /npm test passed/);
  assert.deepEqual(passed(), []);
});

test("a failure cancels the earlier pass of its step, also a saved one", () => {
  run("tools/test.ts --slow");
  assert.deepEqual(passed(), ["npm test", slowOfA, slowOfB]);
  run("tools/test.ts --slow", { FAILING: "a.slow" }, 1);
  assert.deepEqual(passed(), ["npm test", slowOfB]);
  run("tools/test.ts", { FAILING: "quick.test" }, 1);
  run(`tools/test.ts ${slowOfB}`, { FAILING: "b.slow" }, 1);
  assert.deepEqual(passed(), []);
});

test("a release refuses the steps that a change affects, until the command that it names has run them", () => {
  assert.deepEqual(refused({ SAMSA_INTEROP_BROKER: "samsa" }), allSteps);
  run("tools/rotation.ts --due");
  assert.deepEqual(refused(), []);

  write("packages/a/src/a.ts", "// changed");
  commit();
  const affected = [...suiteOfA, "npm test", slowOfA];
  assert.deepEqual(refused(), affected);
  const output = run("tools/rotation.ts --due", { FAILING: "a.slow" }, 1);
  assert.deepEqual(output.match(/(?<=^ok +[\d.]+ s {2})[^(\n]+(?= \()/gm)?.sort(), [...suiteOfA, "npm test"]);
  assert.deepEqual(refused(), [slowOfA]);
  run(`tools/test.ts ${slowOfA}`);
  assert.deepEqual(refused(), []);
});

test("saved passes count in another clone and after a rebase, but not if their commit is unknown", () => {
  run("tools/test.ts --all");
  passed();
  rmSync(join(directory, "tools/tests/passes.local.tsv"));
  commit("--amend");
  assert.deepEqual(refused(), []);

  rmSync(join(directory, ".git"), { recursive: true });
  git("init", "--quiet");
  commit();
  assert.deepEqual(refused(), allSteps);
});
