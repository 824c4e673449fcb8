/** The rates and lags on the arrows of the data flow. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { ConsoleContext } from "../context.ts";
import { type DataFlowTopic, readDataFlowEdges } from "./flow-edges.ts";

test("a quiet topic has the rate 0, and an offline topic has neither a rate nor a lag of 0", async () => {
  let nowMs = 0;
  const context = { clock: { monotonicMs: () => nowMs } } as ConsoleContext;
  const inputs = new Map([["orders", { position: 50, lag: 0 }]]);
  const reader = { id: "group:a", kind: "group", name: "a", problem: null, inputs, outputs: [] } as const;
  async function edgeWith(leader: number) {
    nowMs += 1000;
    const topic = { name: "orders", nodeId: "topic:orders", partitions: [{ partition: 0, leader }] };
    const [edge] = await readDataFlowEdges(context, [topic as unknown as DataFlowTopic], [reader]);
    return [edge?.recordsPerSecond, edge?.lag];
  }
  await edgeWith(1);
  assert.deepEqual(await edgeWith(1), [0, 0]);
  assert.deepEqual(await edgeWith(-1), [null, null]);
});
