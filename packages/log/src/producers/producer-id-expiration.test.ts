/** The expiration of a store's producers, and changing it while the store is open. */

import assert from "node:assert";
import { test } from "node:test";
import { sleep } from "@samsa/env";
import { createBufferPool, createSimulation } from "@samsa/env/simulated";
import { LogStore } from "../store/log-store.ts";
import { buildTestBatch, smallTestLogConfig } from "../test-log.ts";

const topicId = "kiRzcid2TNO3JShn3dDf-A";

test("a change of producer.id.expiration.ms applies from the next check on, in all log directories", async () => {
  const simulation = createSimulation({ seed: 1 });
  const world = simulation.world("disk");
  const settle = <T>(promise: Promise<T>): Promise<T> => simulation.settle(promise, { eventsMax: 100_000 });
  const passes = (durationMs: number) => settle(sleep(world.clock, durationMs));
  const store = await settle(
    LogStore.open(world, {
      directories: ["/one", "/two"],
      clusterId: "vQ2leTyNSiq5v2Bf6-Ir4Q",
      nodeId: 1,
      configFor: () => smallTestLogConfig,
      pool: createBufferPool({ bytesMax: 1 << 24, poison: true }),
      limits: { producerIdExpirationMs: 60_000, producerIdExpirationCheckIntervalMs: 1000 },
    }),
  );
  const produce = async (topic: string) => {
    const log = await settle(store.create({ topic, topicId, partition: 0, config: smallTestLogConfig }));
    const producer = { producerId: 7, producerEpoch: 0, baseSequence: 0, timestamp: world.clock.nowMs() };
    const records = buildTestBatch({ values: ["a"], ...producer });
    const append = { records, owner: undefined, leaderEpoch: 0, origin: "client" } as const;
    await settle(new Promise((resolve) => log.append(append, resolve)));
  };
  const remembered = () => store.partitions.map(({ name, activeProducers }) => [name, activeProducers.length]);
  for (const topic of ["a", "b"]) await produce(topic);
  assert.deepStrictEqual(
    store.directories.map(({ partitions }) => partitions.size),
    [1, 1],
  );
  await passes(10_000);
  assert.deepStrictEqual(remembered(), [
    ["a-0", 1],
    ["b-0", 1],
  ]);
  store.updateProducerIdExpiration(5000);
  await passes(2000);
  assert.deepStrictEqual(remembered(), [
    ["a-0", 0],
    ["b-0", 0],
  ]);
  await produce("c");
  await passes(3000);
  assert.deepStrictEqual(remembered()[2], ["c-0", 1]);
  await passes(4000);
  assert.deepStrictEqual(remembered()[2], ["c-0", 0]);
  await settle(store.close());
});
