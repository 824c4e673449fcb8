/** Connectors of 0.4 in today's worker. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { SinkRecord } from "../connector/index.ts";
import { S3ObjectKeys } from "../connectors/s3/object-names.ts";

const recordOf = (value: unknown) =>
  ({
    topic: "orders",
    originalTopic: "shop.orders",
    key: { value: null },
    value: { value },
    headers: [],
  }) as unknown as SinkRecord;

/** Starts a task on a store with these keys, and returns the folder of its first object. */
async function writeObject(keys: string[], isUpgraded: boolean, settings = {}): Promise<string> {
  const store = {
    put: async (key: string) => keys.push(key),
    list: (prefix: string) => keys.filter((key) => key.startsWith(prefix)).map((key) => ({ key })),
  };
  const config = { "topics.dir": "topics", "directory.delim": "/", "file.delim": "+", ...settings };
  const names = new S3ObjectKeys({ config } as never, { store: store as never, prefix: "" });
  const folder = await names.folderOf(recordOf(1), isUpgraded);
  keys.push(await names.keyOf({ folder, topic: "shop.orders", topicId: "a", partition: 0, firstOffset: 1 }));
  return folder;
}

const objectOf04 = "topics/shop.orders/partition=0/shop.orders+0+0000000000.json";

test("an s3 sink with a router keeps the folder of 0.4, also after a restart", async () => {
  const keys = [objectOf04];
  assert.deepEqual([await writeObject(keys, true), await writeObject(keys, true)], ["shop.orders", "shop.orders"]);
});

test("an s3 sink uses the routed folder if it is new, or if 0.5 or Kafka Connect has written last", async () => {
  assert.equal(await writeObject([objectOf04], false), "orders");
  assert.equal(await writeObject([objectOf04, "topics/_topic-ids/shop.orders/id=a"], true), "orders");
  assert.equal(await writeObject(["topics/orders/partition=0/orders+0+0000000000.json"], true), "orders");
});

test("folder.topic overrides the folder of an s3 sink", async () => {
  assert.equal(await writeObject([objectOf04], true, { "folder.topic": "routed" }), "orders");
  assert.equal(await writeObject([], false, { "folder.topic": "original" }), "shop.orders");
});
