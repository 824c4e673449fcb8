/** An outdated Node is refused with one sentence, and package.json gives npm the same minimum version. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { nodeVersionError } from "./node-version.ts";

test("the error for an old Node names the required and the running version", () => {
  assert.equal(nodeVersionError("22.20.1"), "Samsa requires Node 24 or newer; this is Node 22.20.1.");
  assert.equal(nodeVersionError("24.0.0"), undefined);
  assert.equal(nodeVersionError(), undefined);
});

test("engines in package.json has the same minimum Node version as the runtime check", () => {
  const { engines } = JSON.parse(readFileSync(join(import.meta.dirname, "../../../../package.json"), "utf8"));
  const oldest = /^>=(\d+)$/.exec(engines.node)?.[1];
  assert.equal(nodeVersionError(`${oldest}.0.0`), undefined);
  assert.notEqual(nodeVersionError(`${Number(oldest) - 1}.0.0`), undefined);
});
