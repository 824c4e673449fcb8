/** What a single node has acknowledged with `acks=all` survives a power failure. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { text } from "@samsa/client";
import { Builder, run } from "@samsa/streams";
import { OneNode } from "../client/one-node.ts";

test("a power failure keeps the commits of groups and of streams", async () => {
  const scene = new OneNode();
  await scene.start();
  await scene.play(async () => {
    const { groups } = scene.kafka.admin();
    const offsetOf = async (group: string) => (await groups.offsets(group))[0]?.offset;
    const commit = (offset: number) => groups.alterOffsets("billing", [{ topic: "orders", partition: 0, offset }]);
    await scene.createTopic("orders", 0);
    await scene.createTopic("copies", 0);
    const builder = new Builder({ key: text, value: text });
    builder.stream("orders").to("copies");
    const world = scene.simulation.world("application");
    await run(builder, {
      applicationId: "shop",
      brokers: `node:${scene.node.address.port}`,
      world,
      commitIntervalMs: 100,
    });
    for (const end of [5, 10]) {
      await scene.write("orders", end - 5, end);
      while ((await offsetOf("shop")) !== end) await scene.sleep(100);
    }
    await commit(3);
    await commit(7);
    scene.simulation.crash("application");
    scene.node.crash("lost");
    await scene.node.start();
    assert.deepEqual([await offsetOf("shop"), await offsetOf("billing")], [10, 7]);
  });
});

for (const [name, acks, kept] of [
  ["with default settings", -1, 100],
  ["with acks=1", 1, 0],
] as const)
  test(`${name}, a send costs ${kept > 0 ? "one sync" : "no sync"}, and ${kept} of 100 survive a power failure`, async () => {
    const scene = new OneNode();
    await scene.start();
    await scene.play(async () => {
      await scene.createTopic("orders", 1);
      const producer = scene.kafka.producer({ acks, lingerMs: 0 });
      await producer.send("orders", { value: "first" });
      await scene.sleep(100);
      scene.simulation.startCounting();
      for (let count = 0; count < 100; count++) await producer.send("orders", { value: "order" });
      assert.equal(scene.simulation.costs("node").fileSyncs, kept);
      scene.node.crash("lost");
      await scene.node.start();
      let found = 0;
      for await (const { value } of scene.kafka.consumer({
        topics: "orders",
        from: "earliest",
        until: "end",
        value: text,
      }))
        if (value === "order") found++;
      assert.equal(found, kept);
    });
  });
