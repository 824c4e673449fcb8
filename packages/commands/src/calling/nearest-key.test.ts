/** Typos are recognized, different words are not. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { findMostSimilarName } from "./nearest-key.ts";

test("findMostSimilarName suggests the closest name within an edit distance of two", () => {
  const names = ["num.partitions", "num.io.threads", "log.dir", "log.dirs"];
  const cases = [
    ["num.partition", "num.partitions"],
    ["nun.partitons", "num.partitions"],
    ["num.io.thread", "num.io.threads"],
    ["log.dirss", "log.dirs"],
    ["Num.Partitions", "num.partitions"],
    ["partitions", undefined],
    ["num.i.thre", undefined],
    ["", undefined],
  ] as const;
  for (const [written, suggestion] of cases) assert.equal(findMostSimilarName(written, names), suggestion, written);
});
