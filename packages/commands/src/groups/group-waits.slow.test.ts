/** `groups describe` and `share-groups describe` show why members get no records. */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { Kafka, silentLogger } from "@samsa/client";
import { type RunningNode, startNode } from "samsa";
import { callCommand } from "../testing/call-command.ts";

let node: RunningNode;
let kafka: Kafka;

before(async () => {
  node = await startNode({ topics: { orders: 1 } });
  kafka = new Kafka({ brokers: node.bootstrapServers, logger: silentLogger });
  await kafka.producer().send("orders", { value: "a book" });
});

after(async () => {
  await kafka?.close();
  await node?.stop();
});

async function messagesOf(...args: string[]): Promise<string> {
  const { code, output, stderr } = await callCommand({ brokers: node.bootstrapServers }, [...args, "--json"]);
  assert.deepEqual([code, Array.isArray(JSON.parse(output.toString()))], [0, true]);
  return stderr.trim();
}

async function readOne(records: AsyncIterable<unknown>): Promise<void> {
  for await (const _ of records) break;
}

const missingLines = (group: string): string =>
  `Group ${group} subscribes to order, orders.\nGroup ${group}: The topic order does not exist. Check its name, or create it.`;

test("samsa groups describe names the subscription and its missing topic", async () => {
  await readOne(kafka.consumer({ group: "billing", topics: ["orders", "order"], from: "earliest" }));
  assert.equal(await messagesOf("groups", "describe", "billing"), missingLines("billing"));
});

test("samsa share-groups describe names the subscription and its missing topic", async () => {
  await kafka
    .admin()
    .configs.alter([{ type: "group", name: "workers", set: { "share.auto.offset.reset": "earliest" } }]);
  await readOne(kafka.shareConsumer({ group: "workers", topics: ["orders", "order"] }));
  assert.equal(await messagesOf("share-groups", "describe", "workers"), missingLines("workers"));
});

test("samsa groups describe says nothing about a healthy group, and names a member without partitions", async () => {
  const options = { group: "shipping", topics: /ord.*/, from: "earliest", protocol: "consumer" } as const;
  await readOne(kafka.consumer(options));
  assert.equal(await messagesOf("groups", "describe", "shipping"), "");
  void kafka.consumer(options).run(() => {});
  let messages = "";
  while (messages === "") messages = await messagesOf("groups", "describe", "shipping", "--members");
  assert.match(
    messages,
    /^Group shipping subscribes to \/ord\.\*\/\.\nGroup shipping: The member .* has no partitions, because/,
  );
});
