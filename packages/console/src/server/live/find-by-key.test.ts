/** Finds the newest record with a key on a real node. */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { murmur2PartitionForKey } from "@samsa/client/internals";
import type { RecordDto } from "../records/to-record-dto.ts";
import { type ConsoleTestNode, startConsoleTestNode } from "../testing/console-node.ts";
import { collectFeedStates } from "../testing/follow-feed.ts";
import { findByKey } from "./find-by-key.ts";

let running: ConsoleTestNode;

before(async () => {
  running = await startConsoleTestNode({ topics: { keyed: 4 } });
});

after(() => running?.[Symbol.asyncDispose]());

async function find(key: string): Promise<RecordDto | null | undefined> {
  const input = { topic: "keyed", key: Buffer.from(key).toString("base64") };
  const last = (await collectFeedStates(findByKey, running.context, input)).at(-1);
  assert.equal(last?.isDone, true);
  return last?.found;
}

test("the console's search by key finds the newest record with that key", async () => {
  const producer = running.context.kafka.producer();
  for (let index = 0; index < 3000; index++) producer.send("keyed", { key: `${index % 100}`, value: `${index}` });
  await producer.flush();
  for (const [key, value] of [
    ["7", "2907"],
    ["99", "2999"],
  ] as const)
    assert.equal(Buffer.from((await find(key))?.value?.base64 ?? "", "base64").toString(), value);
  assert.equal(await find("missing"), null);
});

test("the console's search by key finds a key that another partitioner wrote to other partitions", async () => {
  const producer = running.context.kafka.producer();
  const key = "moved";
  const own = murmur2PartitionForKey(Buffer.from(key), 4);
  const [newer = 0, older = 0] = [0, 1, 2, 3].filter((partition) => partition !== own);
  await producer.send("keyed", { key, value: "newer", partition: newer, timestamp: 2000 });
  await producer.send("keyed", { key, value: "older", partition: older, timestamp: 1000 });
  assert.equal((await find(key))?.partition, newer);
});
