/** The ends that an epoch takes from a sample with parts of commits. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { type CommitParts, endsBeforeSplitCommits } from "./commit-log.ts";

const commits: CommitParts[] = [
  [
    ["b", 0, 7, 8],
    ["c", 0, 0, 1],
  ],
  [
    ["a", 0, 2, 4],
    ["a", 1, 0, 1],
    ["b", 0, 5, 6],
  ],
];
const lowered = (sampled: Record<string, number[]>): object =>
  Object.fromEntries(endsBeforeSplitCommits(new Map(Object.entries(sampled)), commits));

test("a sample with all records of each commit, or with none, keeps its ends", () => {
  assert.deepEqual(lowered({ a: [5, 2], b: [7], c: [0] }), {});
  assert.deepEqual(lowered({ a: [2, 0], b: [5], c: [0] }), {});
});

test("a commit that one partition lacks is left out, and so is a commit behind it", () => {
  assert.deepEqual(lowered({ a: [5, 0], b: [9], c: [2], d: [3] }), { a: [2, 0], b: [5], c: [0] });
});

test("a topic that no view reads holds back no commit", () => {
  assert.deepEqual(lowered({ b: [9] }), {});
});
