/** Combined batches are compared with a simple model that tracks each record separately. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { createSimulation } from "@samsa/env/simulated";
import { mergeShareStateBatches } from "./combined-batches.ts";
import type { ShareStateBatch } from "./share-state-store.ts";

const offsets = 30;
const states = [0, 2, 4];

/** The batches that describe all records of `model`. */
function batchesOf(model: ReadonlyMap<number, Omit<ShareStateBatch, "first" | "last">>): ShareStateBatch[] {
  const batches: ShareStateBatch[] = [];
  for (const [offset, { state, deliveries }] of [...model].sort(([one], [other]) => one - other)) {
    const before = batches.at(-1);
    const isMore = before?.last === offset - 1 && before.state === state && before.deliveries === deliveries;
    batches.splice(isMore ? -1 : batches.length, 1, {
      ...{ first: isMore ? before.first : offset, last: offset },
      ...{ state, deliveries },
    });
  }
  return batches;
}

test("combining share state batches in any order keeps the latest state of each record", () => {
  for (let seed = 1; seed <= 300; seed++) {
    const { random } = createSimulation({ seed }).world("test");
    const model = new Map<number, Omit<ShareStateBatch, "first" | "last">>();
    let known: readonly ShareStateBatch[] = [];
    let startOffset = 0;
    for (let round = 0; round < 8; round++) {
      const changes = Array.from({ length: random.integer(5) }, () => {
        const first = startOffset + random.integer(offsets);
        const state = states[random.integer(states.length)] ?? 0;
        return { first, last: first + random.integer(8), state, deliveries: 1 + random.integer(3) };
      });
      for (const { first, last, state, deliveries } of changes)
        for (let offset = first; offset <= last; offset++) {
          const before = model.get(offset) ?? { state: 0, deliveries: 0 };
          const isLater = deliveries > before.deliveries || (deliveries === before.deliveries && state > before.state);
          if (isLater) model.set(offset, { state, deliveries });
        }
      startOffset += random.integer(6);
      for (const offset of [...model.keys()]) if (offset < startOffset) model.delete(offset);
      known = mergeShareStateBatches(known, changes, startOffset);
      assert.deepEqual(known, batchesOf(model), `seed ${seed}, round ${round}`);
    }
  }
});

test("a share state batch whose last offset is below its first offset is ignored", () => {
  const backwards = { first: 9, last: 3, state: 2, deliveries: 1 };
  const valid = { first: 4, last: 5, state: 2, deliveries: 1 };
  assert.deepEqual(mergeShareStateBatches([], [backwards, valid], -1), [valid]);
});
