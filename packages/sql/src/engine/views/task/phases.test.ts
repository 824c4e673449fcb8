/** The assertions on the order of a view's phases and steps. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { InMemoryStoreRows } from "@samsa/streams/internals";
import type { Barrier } from "./barriers.ts";
import { assertFollows, type Phase } from "./phases.ts";
import { rowsPrefix } from "./result-indexes.ts";
import { ResultStore } from "./result-store.ts";

const barrierAt = (epoch: number): Barrier => ({ epoch, completeMs: 0, sources: new Map(), views: new Map() });
const [early, late] = [barrierAt(7), barrierAt(9)];
const phases = {
  published: { name: "published" },
  "no barrier": { name: "reading", barrier: undefined },
  "reading 7": { name: "reading", barrier: early },
  "reading 9": { name: "reading", barrier: late },
  "publishing 9": { name: "publishing", barrier: late, afterKey: "" },
  "after a": { name: "publishing", barrier: late, afterKey: "a" },
  "after b": { name: "publishing", barrier: late, afterKey: "b" },
} as const satisfies Record<string, Phase>;
const successors: Readonly<Record<string, readonly string[]>> = {
  published: ["no barrier", "reading 7", "reading 9"],
  "no barrier": ["no barrier", "reading 7", "reading 9"],
  "reading 7": ["no barrier", "reading 7", "reading 9"],
  "reading 9": ["no barrier", "reading 9", "publishing 9"],
  "publishing 9": ["published", "no barrier", "reading 9", "publishing 9", "after a", "after b"],
  "after a": ["published", "after a", "after b"],
  "after b": ["published", "after b"],
};

test("a step fails an assertion if it skips a phase, goes to an earlier epoch, or reads after it has published rows", () => {
  for (const [from, before] of Object.entries(phases))
    for (const [to, after] of Object.entries(phases))
      if (successors[from]?.includes(to)) assertFollows(before, after);
      else assert.throws(() => assertFollows(before, after), /a view cannot go from/, `${from} to ${to}`);
});

test("a result fails an assertion if a step repeats, or begins before the last one's undo log is cleared", () => {
  const storage = () => ({ rows: new InMemoryStoreRows(() => 1), writeChange() {} });
  const result = new ResultStore(storage(), storage(), 1, false);
  assert.throws(() => result.published(1), /must ascend/);
  result.put(`${rowsPrefix}a`, [0, 1, [1]]);
  result.storeUndoLog();
  result.published(2);
  assert.throws(() => result.put(`${rowsPrefix}a`, undefined), /must be cleared/);
});
