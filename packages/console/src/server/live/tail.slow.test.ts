/** Follows the records of a real node. */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { type ConsoleTestNode, startConsoleTestNode } from "../testing/console-node.ts";
import { collectFeedStates } from "../testing/follow-feed.ts";
import { tail } from "./tail.ts";

let running: ConsoleTestNode;

before(async () => {
  running = await startConsoleTestNode({ topics: { live: 2, fast: 1 } });
});

after(() => running?.[Symbol.asyncDispose]());

const start = [
  { partition: 0, offset: 0 },
  { partition: 1, offset: 0 },
];

test("the live tail delivers new records in partition order", async () => {
  const producer = running.context.kafka.producer();
  const offsets: string[] = [];
  const send = (index: number) =>
    producer.send("live", { value: `${index}`, partition: index % 2, timestamp: 1000 - index });
  await send(0);
  await collectFeedStates(tail, running.context, { topic: "live", from: start }, ({ records, skipped }) => {
    assert.equal(skipped, 0);
    offsets.push(...records.map(({ partition, offset }) => `${partition}:${offset}`));
    if (offsets.length < 20) void send(offsets.length);
    return offsets.length === 20;
  });
  const ofFirst = offsets.filter((each) => each.startsWith("0:"));
  assert.deepEqual(
    ofFirst,
    Array.from({ length: 10 }, (_, index) => `0:${index}`),
  );
});

test("a live tail that is far behind gets the newest 500 records and the number of skipped ones", async () => {
  const producer = running.context.kafka.producer();
  const value = "x".repeat(1000);
  for (let index = 0; index < 5000; index++) producer.send("fast", { value });
  await producer.flush();
  const input = { topic: "fast", from: start.slice(0, 1) };
  const isLast = (offset: number | undefined) => offset === 4999;
  const states = await collectFeedStates(tail, running.context, input, ({ records }) => isLast(records.at(-1)?.offset));
  const shown = states.reduce((sum, { records }) => sum + records.length, 0);
  const skipped = states.reduce((sum, state) => sum + state.skipped, 0);
  assert.equal(shown + skipped, 5000);
  assert(states.every(({ records }) => records.length <= 500));
});

test("pending live tail updates for a slow browser are merged into one that has the newest 500 records", () => {
  const record = (offset: number) => ({ partition: 0, offset }) as never;
  const state = (from: number) => ({
    records: Array.from({ length: 300 }, (_, index) => record(from + index)),
    skipped: 1,
  });
  const joined = tail.join?.(state(0), state(300));
  assert.deepEqual([joined?.records.length, joined?.records[0]?.offset, joined?.skipped], [500, 100, 102]);
});

test("the live tail of a missing topic fails at once", async () => {
  await assert.rejects(collectFeedStates(tail, running.context, { topic: "missing", from: start }), {
    code: "UNKNOWN_TOPIC_OR_PARTITION",
  });
});
