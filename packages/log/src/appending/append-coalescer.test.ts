/** The appends of a turn are written once, at its end, by the right writer. */
import assert from "node:assert";
import { test } from "node:test";
import { frozenClock } from "../test-log.ts";
import { AppendCoalescer, type CoalescedAppendWriter } from "./append-coalescer.ts";

/** Writers that record their calls; `then` is called after the first one. */
function fixture() {
  const { clock, runTurns } = frozenClock();
  const turns = new AppendCoalescer<string>(clock);
  const written: string[] = [];
  const writer = (name: string, then: () => void = () => {}): CoalescedAppendWriter<string> => {
    let times = 0;
    return {
      writeTurn(appends) {
        written.push(`${name}: ${appends.join(" ")}`);
        if (times++ === 0) then();
      },
    };
  };
  return { turns, written, writer, runTurns };
}

test("each scheduled writer gets its own items, never synchronously", async () => {
  const { turns, written, writer, runTurns } = fixture();
  const a = turns.enter(writer("a"), ["1"]);
  const b = turns.enter(writer("b"), []);
  turns.add(a, "2");
  turns.add(b, "3");
  turns.add(a, "4");
  assert.deepStrictEqual(written, []);
  await runTurns();
  assert.deepStrictEqual(written, ["a: 1 2 4", "b: 3"]);
});

test("during a write round, items join writers that have not run yet, and new writers join the next round", async () => {
  const { turns, written, writer, runTurns } = fixture();
  let b = -1;
  let later = -1;
  const a = writer("a", () => {
    later = turns.enter(a, ["again"]);
    turns.add(b, "3");
    turns.add(later, "4");
  });
  turns.enter(a, ["1"]);
  b = turns.enter(
    writer("b", () => turns.add(later, "5")),
    ["2"],
  );
  await runTurns();
  assert.deepStrictEqual(written, ["a: 1", "b: 2 3", "a: again 4 5"]);
});

test("appends that are taken back from a write round are not written", async () => {
  const { turns, written, writer, runTurns } = fixture();
  const a = turns.enter(writer("a"), ["1"]);
  assert.deepStrictEqual(turns.takeBack(a), ["1"]);
  turns.add(a, "2");
  await runTurns();
  assert.deepStrictEqual(written, ["a: 2"]);
});

test("a writer's exception is thrown after the other writers have run", async () => {
  const { turns, written, writer, runTurns } = fixture();
  const mistaken = writer("a", () => {
    throw new Error("a mistake");
  });
  turns.enter(mistaken, ["1"]);
  turns.enter(writer("b"), ["2"]);
  await assert.rejects(runTurns, /a mistake/);
  assert.deepStrictEqual(written, ["a: 1", "b: 2"]);
  turns.enter(mistaken, ["3"]);
  await runTurns();
  assert.deepStrictEqual(written.at(-1), "a: 3");
});
