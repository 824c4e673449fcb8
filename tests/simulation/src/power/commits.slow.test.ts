/** The commits that a single node syncs, and those that it does not. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { text } from "@samsa/client";
import { Builder, run } from "@samsa/streams";
import { OneNode } from "../client/one-node.ts";

test("a power failure keeps a group's first commit and those of streams, and loses a group's later ones", async () => {
  const scene = new OneNode();
  await scene.start();
  await scene.play(async () => {
    const { groups } = scene.kafka.admin();
    const offsetOf = async (group: string) => (await groups.offsets(group))[0]?.offset;
    const commit = (offset: number) => groups.alterOffsets("billing", [{ topic: "orders", partition: 0, offset }]);
    await scene.createTopic("orders", 0, { configs: { "flush.messages": "1" } });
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
    assert.deepEqual([await offsetOf("shop"), await offsetOf("billing")], [10, 3]);
  });
});
