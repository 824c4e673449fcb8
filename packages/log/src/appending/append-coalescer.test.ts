/** The appends of a turn are written once, at its end, by the right writer. */
import assert from "node:assert";
import { test } from "node:test";
import { createFrozenClock } from "../test-log.ts";
import { AppendCoalescer, type CoalescedAppendWriter } from "./append-coalescer.ts";

/** Writers that record their calls; `then` is called after the first one. */
function fixture() {
  const { clock, runTurns } = createFrozenClock();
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

test("the append coalescer groups appends by partition, and writes them asynchronously", async () => {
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

test("an append that arrives while the append coalescer is writing joins its partition's next write", async () => {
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

test("appends that are removed from the append coalescer are not written", async () => {
  const { turns, written, writer, runTurns } = fixture();
  const a = turns.enter(writer("a"), ["1"]);
  assert.deepStrictEqual(turns.takeBack(a), ["1"]);
  turns.add(a, "2");
  await runTurns();
  assert.deepStrictEqual(written, ["a: 2"]);
});

test("the append coalescer writes the other partitions before it rethrows one partition's error", async () => {
  const { turns, written, writer, runTurns } = fixture();
  const throwing = writer("a", () => {
    throw new Error("callback failed");
  });
  turns.enter(throwing, ["1"]);
  turns.enter(writer("b"), ["2"]);
  await assert.rejects(runTurns, /callback failed/);
  assert.deepStrictEqual(written, ["a: 1", "b: 2"]);
  turns.enter(throwing, ["3"]);
  await runTurns();
  assert.deepStrictEqual(written.at(-1), "a: 3");
});
