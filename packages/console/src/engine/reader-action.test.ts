/** Actions survive a round trip through the URL, and invalid ones in a URL are ignored. */
import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { decodeUserActions, encodeUserActions } from "./reader-action.ts";
import { SimulationSession } from "./session.ts";

const action = fc.record(
  {
    atMs: fc.integer({ min: 0, max: 999_999_999 }),
    name: fc.constantFrom("append", "restart"),
    argument: fc.string({ unit: "grapheme" }),
  },
  { noNullPrototype: true },
);

test("the introduction's user actions survive a round trip through the URL", async () => {
  await fc.assert(
    fc.property(fc.array(action), (actions) => {
      const text = encodeUserActions(actions);
      assert.match(text, /^[\w.~%!'()*-]*$/);
      assert.deepEqual(decodeUserActions(text), actions);
    }),
  );
});

test("invalid actions in the introduction's URL are ignored", () => {
  assert.deepEqual(decodeUserActions("soon.append.a~12.append.%E0~7.flip.3~~-1.flip"), [
    { atMs: 7, name: "flip", argument: "3" },
  ]);
});

test("the introduction replays a user action from its URL without waiting for the action's time if the simulation is idle", async () => {
  const start = { call: "begin", chapter: "log", seed: 1, untilMs: 0 } as const;
  const session = new SimulationSession();
  const { nowMs } = await session.respond({ ...start, actions: [] });
  const { actions } = await session.respond({
    ...start,
    actions: decodeUserActions("999999999.append.late~5.nothing"),
  });
  assert.deepEqual(actions, [{ atMs: Math.ceil(nowMs), name: "append", argument: "late" }]);
});
