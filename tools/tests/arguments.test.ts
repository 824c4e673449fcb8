/** The arguments of `npm test` select tests or are refused, and none is ignored. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { test } from "node:test";
import { argumentsForNode, filesIn, UsageError } from "./arguments.ts";
import { root } from "./tiers.ts";

const file = "tools/tests/tiers.test.ts";
const forNode = (...args: string[]) => argumentsForNode(args, root);

test("a package can be named by its folder, its npm name or its path", () => {
  for (const name of ["connect/", "@samsa/connect", "packages/connect"])
    assert.deepEqual(filesIn(name, root), filesIn("connect", root));
  assert.throws(() => filesIn("conect", root), /The packages are .*connect/);
});

test("options after a file are passed before it, with their values", () => {
  assert.deepEqual(forNode(file, "--test-name-pattern", "a"), ["--test-name-pattern", "a", file]);
  assert.deepEqual(forNode("--test-only", file), ["--test-only", file]);
});

test("a package beside a file or an option stands for its test files", () => {
  const files = filesIn("values", root).map((each) => join(root, each));
  assert.deepEqual(forNode("values", file, "--test-name-pattern=a"), ["--test-name-pattern=a", ...files, file]);
});

test("a test file is found without its folder, with another tier, and by its source file", () => {
  for (const name of ["tiers.test.ts", "tools/tests/tiers.slow.test.ts", "tools/tests/tiers.ts"])
    assert.deepEqual(forNode(name), [join(root, file)]);
});

test("a source file without tests, a pattern without matches and a missing file are refused", () => {
  for (const name of ["tools/release.ts", "tools/none*.test.ts", "none.test.mjs"])
    assert.throws(() => forNode(file, name), UsageError);
  assert.throws(() => forNode("--test-name-pattern=a"), UsageError);
});
