/**
 * Tables together with other features.
 *   npm run simulate -- 100 --of combinations    more seeds
 */

import assert from "node:assert/strict";
import { test } from "node:test";
import { isOneSeed, seedsOf } from "@samsa/env/seeds";
import { createSimulation } from "@samsa/env/simulated";
import { singleSeedLogger } from "../chosen-seeds.ts";
import { runCombinationsScenario } from "./combinations-scenario.ts";
import { LakeCluster } from "./lake-cluster.ts";

for (const seed of seedsOf([1, 2, 4, 8])) {
  test(`seed ${seed}: with random feature combinations, table rows and fetched records equal the committed records`, async () => {
    const { records } = await runCombinationsScenario(seed, isOneSeed ? { logger: singleSeedLogger } : {});
    assert(records > 30);
  });
}

function withCluster(body: (lake: LakeCluster) => Promise<void>): Promise<void> {
  const simulation = createSimulation({ seed: 1 });
  const run = async (): Promise<void> => {
    const lake = new LakeCluster(simulation);
    await lake.start();
    await body(lake);
    await lake.stop();
  };
  return simulation.settle(run(), { eventsMax: 3_000_000 });
}

test("a node with 80 Iceberg tables commits a new record to each table in the background", () =>
  withCluster(async (lake) => {
    const names = Array.from({ length: 80 }, (_, index) => `t${index}`);
    const topics = names.map((name) => ({ name, assignments: [[1]], configs: { "samsa.table.name": name } }));
    await lake.kafka.admin().topics.create(topics);
    for (const name of names)
      await lake.until(`${name} exists`, async () => (await lake.versionOf(name)) !== undefined);
    const producer = lake.kafka.producer();
    await Promise.all(names.map((name) => producer.send(name, { value: '{"n":1}' })));
    for (const name of names)
      await lake.until(`${name} has its row`, async () => (await lake.rowsOf(name)).length === 1);
  }));

test("a table whose records are in unavailable remote storage reports a problem and commits nothing", () =>
  withCluster(async (lake) => {
    const { topics, configs, records } = lake.kafka.admin();
    const tiered = { "remote.storage.enable": "true", "internal.segment.bytes": "1024", "local.retention.bytes": "1" };
    await topics.create([{ name: "orders", assignments: [[1]], configs: tiered }]);
    const producer = lake.kafka.producer();
    for (let n = 0; n < 40; n++) await producer.send("orders", { value: JSON.stringify({ n }) });
    const localStart = async () =>
      (await records.offsets([{ topic: "orders", partition: 0 }], "earliest-local"))[0]?.offset;
    await lake.until("a segment is only remote", async () => ((await localStart()) ?? 0) > 0);
    lake.remoteStorage.faultOf = () => "unavailable";
    await configs.alter([{ type: "topic", name: "orders", set: { "samsa.table.name": "orders" } }]);
    await lake.until(
      "there is a problem",
      async () => typeof (await lake.tablesAt(1).state("orders"))?.problem === "string",
    );
    assert(((await lake.versionOf("orders"))?.number ?? 0) <= 2);
    lake.remoteStorage.faultOf = () => undefined;
    await lake.until("the table catches up", async () => (await lake.rowsOf("orders")).length === 40);
  }));
