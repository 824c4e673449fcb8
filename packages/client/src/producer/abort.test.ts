/** A caller that aborts learns of it at once. Records that are in no batch yet are not sent; all others are. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { startNode } from "samsa";
import { Kafka } from "../kafka.ts";

test("an AbortSignal rejects a pending send, and a record that still waits for metadata is not sent", async () => {
  const node = await startNode({ topics: { there: 1 }, properties: { "auto.create.topics.enable": "false" } });
  await using kafka = new Kafka({ brokers: node.bootstrapServers });
  const producer = kafka.producer();
  const caller = new AbortController();
  const sent = await producer.send("there", { value: "first" }, { signal: caller.signal });
  const given = producer.send("later", { value: "given up" }, { signal: caller.signal });
  const waits = producer.send("later", { value: "kept" });
  caller.abort();
  await assert.rejects(given, { code: "ABORTED", message: "the call was aborted; the record was not sent" });
  await assert.rejects(producer.send("there", { value: "never" }, { signal: caller.signal }), { code: "ABORTED" });
  await kafka.admin().topics.create([{ name: "later", partitions: 1 }]);
  assert.deepEqual([sent.offset, (await waits).offset], [0, 0]);
  await kafka.close();
  await node.stop();
});
