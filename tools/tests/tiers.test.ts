/** No test file is left out, and a change selects the tests that it can affect. */
import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { fileOf } from "../../tests/interop/src/suite-steps.ts";
import { suites } from "../../tests/interop/src/suites.ts";
import { glob } from "../glob.ts";
import { affectedSuites, affectedTests, allSuites } from "./changed.ts";
import { ciSteps } from "./ci.ts";
import { leftOutOfCi, titlesInCi } from "./shortened.ts";
import { testSteps } from "./test-steps.ts";
import { filesOfTier, packageOf, quickAndSlowFiles, root, testFiles, tierOf } from "./tiers.ts";

test("each test file belongs to a tier whose runner starts it", () => {
  const started = new Set([
    ...testSteps(testFiles).flatMap(({ node, environment }) => environment?.SAMSA_TEST_FILES?.split(",") ?? node),
    ...allSuites.map(fileOf),
  ]);
  const files = glob("**/*.test.{ts,tsx,mts}", { cwd: root, exclude: ["**/node_modules/**", "dist/**"] });
  assert(files.length > 900);
  assert.deepEqual(
    files.filter((file) => !started.has(file)),
    [],
  );
});

test("the file of an interop suite or a browser test has the suffix of its tier", () => {
  const interop = suites.filter(({ soak }) => !soak).map(fileOf);
  assert.deepEqual(
    interop.filter((file) => tierOf(file) !== "interop"),
    [],
  );
  assert.deepEqual(
    testFiles.filter((file) => packageOf(file) === "tests/browser" && tierOf(file) !== "browser"),
    [],
  );
});

test("a misspelled tier is refused", () => {
  assert.throws(() => tierOf("packages/log/src/log.slwo.test.ts"), /"slwo" is not a tier/);
});

test("a changed source affects its package and the dependents, but not its dependencies", () => {
  const packages = new Set(affectedTests(["packages/sql/src/index.ts"]).map(packageOf));
  for (const name of ["sql", "servers", "samsa"]) assert(packages.has(`packages/${name}`), name);
  assert(!packages.has("packages/env"));
});

test("a changed test file affects only itself, and the lock file affects all tests", () => {
  assert.deepEqual(affectedTests(testFiles.slice(0, 1)), testFiles.slice(0, 1));
  assert.deepEqual(affectedTests(["package-lock.json"]), quickAndSlowFiles);
});

test("a changed page affects the tests that read it", () => {
  const affected = affectedTests(["README.md"]);
  assert(affected.some((file) => file.includes("first-screen")));
  assert(affected.length < testFiles.length / 10);
});

test("a changed page affects the test that reads all pages", () => {
  assert(affectedTests(["docs/develop/sql.md"]).includes("tests/interop/src/manual/pages.test.ts"));
});

test("a picture, the API report and a scratch file affect few tests", () => {
  for (const file of ["docs/pictures/topic.png", "api/current.txt", "orders.test.mjs"])
    assert(affectedTests([file]).length < testFiles.length / 10, file);
});

test("a change of the broker affects the tests that start one, and a change of the console does not", () => {
  const ofConsole = affectedTests(["packages/console/src/server/index.ts"]);
  assert(affectedTests(["packages/log/src/index.ts"]).map(packageOf).includes("packages/streams"));
  assert(!ofConsole.map(packageOf).includes("packages/streams"));
  assert(ofConsole.length < quickAndSlowFiles.length / 4, `${ofConsole.length} files`);
});

test("a change selects the suites that cover its folder, without short forms and soaks", () => {
  const selected = (file: string) => affectedSuites([file]).map(({ name }) => name);
  assert.deepEqual(selected("packages/commands/src/standby/promote.ts").sort(), [
    "cluster-commands",
    "command-line",
    "drills",
    "standby",
  ]);
  assert.deepEqual(selected("tests/crash/src/kill-loop.interop.test.ts"), ["kill-loop"]);
  assert.deepEqual(selected("packages/log/README.md"), []);
});

test("the folders that suites cover exist, and each package has a core suite", () => {
  assert.deepEqual(
    allSuites.flatMap(({ covers }) => covers).filter((path) => !existsSync(join(root, path))),
    [],
  );
  const covered = allSuites.flatMap(({ core, covers }) => (core ? covers.map(packageOf) : []));
  assert.deepEqual(
    glob("packages/*", { cwd: root }).filter((folder) => !covered.includes(folder)),
    [],
  );
});

test("CI has each slow file, or the test that covers its feature", () => {
  const names = ciSteps.flatMap(({ name, environment }) => environment?.SAMSA_TEST_FILES?.split(",") ?? name);
  const isMissing = (step: string) => !names.includes(step) && !names.includes(`interop ${step} on samsa`);
  assert.equal(new Set(names).size, names.length);
  assert.deepEqual(
    Object.keys(titlesInCi).filter((file) => !testFiles.includes(file)),
    [],
  );
  assert.deepEqual(filesOfTier("slow").filter(isMissing).sort(), Object.values(leftOutOfCi).flat().sort());
  assert.deepEqual(Object.keys({ ...leftOutOfCi, ...titlesInCi }).filter(isMissing), []);
});
