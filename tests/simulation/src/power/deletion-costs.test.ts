/** The workers of queues delete records every few seconds, and each deletion is durable before its response. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { assertGrowth, type Costs } from "@samsa/env/simulated";
import { OneNode } from "../client/one-node.ts";

async function costsOfDeletion({ partitions = 1, idlePartitions = 1 }): Promise<Costs> {
  const scene = new OneNode();
  await scene.start();
  return scene.play(async () => {
    await scene.createTopic("idle", 0, { partitions: idlePartitions });
    await scene.createTopic("jobs", 1, { partitions });
    const offsets = Array.from({ length: partitions }, (_, partition) => ({ topic: "jobs", partition, offset: 1 }));
    scene.simulation.startCounting();
    for (const { error } of await scene.kafka.admin().records.delete(offsets)) assert.ifError(error);
    return scene.simulation.costs("node");
  });
}

test("the partitions of a deletion share its syncs", async () => {
  await assertGrowth(2, (partitions) => costsOfDeletion({ partitions }), { fileSyncs: "constant" });
});

test("a deletion writes nothing for partitions whose records nobody has deleted", async () => {
  await assertGrowth(2, (idlePartitions) => costsOfDeletion({ idlePartitions }), { fileBytesWritten: "constant" });
});
