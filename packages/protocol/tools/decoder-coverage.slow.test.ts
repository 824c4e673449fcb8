/** Runs `decoder-coverage.ts` in a process without a compile cache, which would make the coverage less exact. */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { test } from "node:test";

test("generated and mutated messages reach 95% of the decoders' branches", () => {
  const { status, stdout, stderr } = spawnSync(process.execPath, [join(import.meta.dirname, "decoder-coverage.ts")], {
    env: { ...process.env, NODE_DISABLE_COMPILE_CACHE: "1" },
    encoding: "utf8",
  });
  assert.equal(status, 0, stdout + stderr);
});
