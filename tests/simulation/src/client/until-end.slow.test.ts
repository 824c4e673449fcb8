/** With `until: "end"` a loop ends by itself after the records that existed at its start. */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { type ConsumerOptions, text } from "@samsa/client";
import { follow, OneNode } from "./one-node.ts";

const scene = new OneNode();
before(() => scene.start());
after(() => scene.stop());

async function readToEnd(options: ConsumerOptions<Buffer, string>): Promise<string> {
  await using consumer = scene.kafka.consumer({ from: "earliest", until: "end", value: text, ...options });
  const { read, over } = follow(consumer);
  await over;
  return read.toSorted().join("");
}

test("a consumer with until: end reads all partitions and stops, and its group's next run gets only new records", () =>
  scene.play(async () => {
    await scene.createTopic("orders", 0, { partitions: 3 });
    assert.equal(await readToEnd({ topics: "orders" }), "");
    await scene.write("orders", 0, 3, 2);
    assert.equal(await readToEnd({ topics: "orders" }), "001122");
    assert.equal(await readToEnd({ topics: "orders", from: "latest" }), "");
    assert.equal(await readToEnd({ topics: "orders", group: "once" }), "001122");
    await scene.write("orders", 3, 4);
    assert.equal(await readToEnd({ topics: "orders", group: "once" }), "3");
    assert.equal(await readToEnd({ partitions: [{ topic: "orders", partition: 0, offset: 99 }] }), "0123", "a reset");
  }));

test("a consumer with until: end stops even if the log ends with transaction markers or aborted records", () =>
  scene.play(async () => {
    await scene.createTopic("payments", 0);
    await using producer = scene.kafka.producer({ transactionalId: "payments" });
    await producer.transaction((transaction) => transaction.send("payments", { value: "a" }));
    const aborted = producer.transaction(async (transaction) => {
      await transaction.send("payments", { value: "b" });
      throw new Error("aborted");
    });
    await assert.rejects(aborted, /aborted/);
    assert.equal(await readToEnd({ topics: "payments" }), "a");
  }));
