/** No test file is left out, and a change selects the tests that it can affect. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { browserSuites } from "../../tests/browser/src/suites.ts";
import { fileOf } from "../../tests/interop/src/suite-steps.ts";
import { suites } from "../../tests/interop/src/suites.ts";
import { glob } from "../glob.ts";
import { affectedTests } from "./changed.ts";
import { testSteps } from "./test-steps.ts";
import { packageOf, root, testFiles, tierOf } from "./tiers.ts";

test("each test file belongs to a tier whose runner starts it", () => {
  const started = new Set([
    ...testSteps(testFiles).flatMap(({ node, environment }) => environment?.SAMSA_TEST_FILES?.split(",") ?? node),
    ...[...suites, ...browserSuites].map(fileOf),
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
  assert.deepEqual(affectedTests(["package-lock.json"]), testFiles);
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
