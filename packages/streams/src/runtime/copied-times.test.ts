/** The event times of copies, whose headers any producer can write. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { withOriginalTime } from "./copied-times.ts";

function timeOf(topic: string, named: Record<string, string>): number {
  const headers = Object.entries(named).map(([key, value]) => ({ key, value }));
  return withOriginalTime({ topic, partition: 0, offset: 9, timestamp: 100, key: null, value: null, headers })
    .timestamp;
}

test("a late record has its original time, unless it was sent back to its topic", () => {
  const headers = { "samsa.late.topic": "orders", "samsa.late.timestamp": "7" };
  assert.deepEqual([timeOf("orders-late", headers), timeOf("orders", headers)], [7, 100]);
});

test("a redriven record has its original time, unless its header is inherited, ahead or invalid", () => {
  const origin = { topic: "orders", partition: 0, offset: 1, timestamp: 7, to: "orders" };
  const changes = [{}, { to: "other" }, { timestamp: 900 }, { timestamp: "7" }, { timestamp: -7 }];
  const texts = [...changes.map((change) => JSON.stringify({ ...origin, ...change })), "null", "{"];
  assert.deepEqual(
    texts.map((text) => timeOf("orders", { "samsa.redrive": text })),
    [7, 100, 100, 100, 100, 100, 100],
  );
});
