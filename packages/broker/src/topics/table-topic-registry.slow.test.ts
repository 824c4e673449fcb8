/** A node reports which topics are tables, and keeps their records until the tables have them. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { Kafka } from "@samsa/client";
import { sleep } from "@samsa/env";
import { createSimulation } from "@samsa/env/simulated";
import { createNode } from "../node/node.ts";
import { testNodeConfig, testNodeHost } from "../node/test-node.ts";
import { formatSimulatedNode, simulatedClientPort } from "../simulated/index.ts";
import type { RegisteredTableTopic } from "./table-topic-registry.ts";

test("retention keeps a topic's records until they are in its Iceberg table", async () => {
  const simulation = createSimulation({ seed: 1 });
  const config = { ...testNodeConfig, logs: { ...testNodeConfig.logs, retentionCheckIntervalMs: 500 } };
  await simulation.settle(
    formatSimulatedNode(simulation.world(testNodeHost), config, { clusterId: "testclustertestcluster" }),
    { eventsMax: 100_000 },
  );
  await simulation.settle(check(), { eventsMax: 2_000_000 });

  async function check(): Promise<void> {
    const node = await createNode(simulation.world(testNodeHost), config);
    await node.start();
    let tables: readonly RegisteredTableTopic[] = [];
    const world = simulation.world("client");
    const kafka = new Kafka({ brokers: `${testNodeHost}:${simulatedClientPort}`, world });
    const configs = {
      "segment.bytes": "1048576",
      "retention.bytes": "1",
      "samsa.table.name": "shop",
      "samsa.table.latest": "true",
    };
    await kafka.admin().topics.create([{ name: "orders", partitions: 1, configs }]);
    const producer = kafka.producer();
    for (let sent = 0; sent < 4; sent++) await producer.send("orders", { value: Buffer.alloc(800_000) });
    const pause = (ms: number) => sleep(world.clock, ms);
    const start = async () =>
      (await kafka.admin().records.offsets([{ topic: "orders", partition: 0 }], "earliest"))[0]?.offset;
    await pause(60_000);
    assert.equal(await start(), 0, "although nobody writes tables on this node");
    node.tables.follow((changed) => {
      tables = changed;
    });
    assert.deepEqual(
      tables.map(({ topic, name, isLed, isLatest }) => ({ topic, name, isLed, isLatest })),
      [{ topic: "orders", name: "shop", isLed: true, isLatest: true }],
    );
    node.tables.written(tables[0]?.topicId ?? "", new Map([[0, 2]]));
    await pause(60_000);
    assert.equal(await start(), 2);
    node.tables.written(tables[0]?.topicId ?? "", new Map([[0, 3]]));
    await kafka.admin().configs.alter([{ type: "topic", name: "orders", set: { "samsa.table.name": "second" } }]);
    await pause(60_000);
    assert.equal(await start(), 2, "the topic's new table has no records yet");
    await kafka.admin().configs.alter([{ type: "topic", name: "orders", remove: ["samsa.table.name"] }]);
    assert.deepEqual(tables, []);
    await pause(60_000);
    assert.equal(await start(), 3);
    await kafka.close();
    await node.stop();
  }
});
