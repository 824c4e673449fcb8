/** The start of a worker whose predecessor has left a transaction open. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { Kafka } from "@samsa/client";
import { startNode } from "samsa";
import { source } from "../connector/index.ts";
import { openTestWorker } from "../testing/open-worker.ts";

test("a worker starts before its killed task's transaction expires, at the last committed offset", async (t) => {
  await using node = await startNode();
  await using kafka = new Kafka({ brokers: node.bootstrapServers });
  const starts: unknown[] = [];
  const counter = source({
    config: { topic: "string" },
    async *read({ offsetOf }) {
      starts.push(offsetOf({})?.at);
      yield { records: [{ value: { value: "" } }], offset: { at: "new" } };
    },
  });
  const open = () => openTestWorker(node.bootstrapServers, { connectors: { counter } });
  {
    await using first = await open();
    await first.worker.configure("counter", { "connector.class": "counter", topic: "counted" });
    await first.read("counted", 1);
  }
  const offset = (at: string) => ({ key: '["counter",{}]', value: JSON.stringify({ at }) });
  const killed = kafka.producer({ transactionalId: "connect-cluster-counter-0", transactionTimeoutMs: 600_000 });
  await using stack = new AsyncDisposableStack();
  const unfinished = killed.transaction(async (transaction) => {
    await transaction.send("connect-offsets", offset("aborted"));
    await kafka.producer().send("connect-offsets", offset("committed"));
    const opening = open();
    stack.defer(async () => (await opening)[Symbol.asyncDispose]());
    await t.waitFor(() => assert.equal(starts.length, 2), { timeout: 40_000 });
  });
  await assert.rejects(unfinished, { code: "PRODUCER_FENCED" });
  assert.deepEqual(starts, [undefined, "committed"]);
});
