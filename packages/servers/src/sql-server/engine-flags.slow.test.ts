/** V8 only prints a warning for an unknown flag. */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { test } from "node:test";

test("V8 accepts all flags of the SQL server", () => {
  const program = `(await import(${JSON.stringify(import.meta.resolve("./engine-flags.ts"))})).setV8FlagsForSqlServer();`;
  const { status, stderr } = spawnSync(process.execPath, ["--input-type=module", "-e", program], { encoding: "utf8" });
  assert.deepEqual([status, stderr], [0, ""]);
});
