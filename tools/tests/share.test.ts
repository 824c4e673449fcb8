/** CI's share is repeatable and bounded, and leaves no file out for good. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { core, shareOf, shareSecondsMax } from "./share.ts";
import { testFiles, tierOf } from "./tiers.ts";
import { secondsOf } from "./times.ts";

test("a commit always gets the same share, and another commit a different one", () => {
  assert.deepEqual(shareOf("89cf6b55"), shareOf("89cf6b55"));
  assert.notDeepEqual(shareOf("89cf6b55"), shareOf("9b3676c7"));
});

test("each file outside the quick tier is in the core or in the share of some commit", () => {
  const missing = new Set(testFiles.filter((file) => tierOf(file) !== "quick"));
  for (const { node } of core) assert(testFiles.includes(node.at(-1) ?? ""), `${node.at(-1)} does not exist`);
  for (let commit = 0; commit < 3000 && missing.size > 0; commit++)
    for (const { node } of [...core, ...shareOf(String(commit))]) missing.delete(node.at(-1) ?? "");
  assert.deepEqual([...missing], []);
});

test("a share exceeds its time only by a single long suite", () => {
  for (let commit = 0; commit < 50; commit++) {
    const seconds = shareOf(String(commit)).map(secondsOf);
    const limit = shareSecondsMax.slowFiles + Math.max(shareSecondsMax.suites, ...seconds);
    assert(seconds.reduce((sum, each) => sum + each) <= limit);
  }
});
