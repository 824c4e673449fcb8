/** The test file on README's first screen runs in a clone that has not been built. */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { forwardToSources } from "../tools/forward-to-sources.mjs";

test("the README's first example test runs with its own embedded broker", (context) => {
  const root = join(import.meta.dirname, "../../..");
  const clone = mkdtempSync(join(tmpdir(), "samsa-first-screen-"));
  context.after(() => rmSync(clone, { recursive: true, force: true }));
  cpSync(join(root, "package.json"), join(clone, "package.json"));
  forwardToSources(join(clone, "dist"));

  const [, name = "", code = ""] =
    /`(\S+\.mjs)`[^`]*```js\n(.*?)```/s.exec(readFileSync(join(root, "README.md"), "utf8")) ?? [];
  writeFileSync(join(clone, name), code);
  // Without this variable the inner run reports for itself.
  const { NODE_TEST_CONTEXT: _, ...env } = process.env;
  const { status, stdout, stderr } = spawnSync(process.execPath, ["--test", name], {
    cwd: clone,
    env,
    encoding: "utf8",
  });
  assert.equal(status, 0, stdout + stderr);
  assert.match(stdout, /pass 1\b/);
});
