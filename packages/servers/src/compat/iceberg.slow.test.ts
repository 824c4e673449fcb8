/** The Iceberg tables that each release has written with default settings continue with their columns and rows. */
import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { createRealWorld, silentLogger } from "@samsa/env";
import { FileMetadataStore, jsonOnlyValueReader, TableService, Warehouse } from "@samsa/lake";
import { readTableRows } from "@samsa/lake/testing";
import { FolderStore } from "@samsa/stores";
import { defaultUnavailablePlaceholder } from "@samsa/values";
import { openStoredNode, releasesSince, type StoredNode, startMsOf } from "../testing/stored-releases.ts";

const world = createRealWorld({ logger: silentLogger });

/** Lets the table take the new records of its topic, and returns its rows without the columns of Kafka. */
async function continueTable({ kafka, folder }: StoredNode, topic: string, isLatest: boolean): Promise<object[]> {
  // After 0.4, a node with remote storage has its tables there.
  const location = existsSync(join(folder, "tables")) ? "tables" : "store/tables";
  const store = new FolderStore(world.files, join(folder, location));
  const warehouse = new Warehouse({ store, url: `file:///tmp/samsa-release/${location}`, prefix: "" });
  assert.notEqual((await readTableRows(warehouse, topic)).length, 0);
  const tables = new TableService({
    world,
    kafka,
    values: jsonOnlyValueReader,
    commitIntervalMs: 1_000_000,
    versionsOf: () => new FileMetadataStore(warehouse, topic),
    committed() {},
  });
  const [found] = await kafka.admin().topics.describe([topic]);
  tables.setTopics([{ topic, topicId: found?.id ?? "", name: topic, isLed: false, isLatest, listedColumns: "" }]);
  try {
    await tables.loadForReader(topic);
    const state = await tables.state(topic);
    assert.deepEqual([state?.problem, state?.warnings], [null, []]);
  } finally {
    await tables.close();
  }
  return (await readTableRows(warehouse, topic))
    .sort((a, b) => `${a.kafka_key}`.localeCompare(`${b.kafka_key}`))
    .map((row) => Object.fromEntries(Object.entries(row).filter(([name]) => !name.startsWith("kafka_"))));
}

for (const release of releasesSince("0.4"))
  test(`the Iceberg tables of ${release} continue`, async (context) => {
    await using stored = await openStoredNode(`defaults/${release}`);
    const producer = stored.kafka.producer();
    // The tables of 0.4 are flat, and have nested values as JSON text.
    const isFlat = release === "0.4";

    await context.test("a new row has the form of the stored ones", async () => {
      await producer.send("sales", { key: "c", value: '{"cents":150,"tags":[1.50, "new"]}' });
      const rows = await continueTable(stored, "sales", false);
      assert.partialDeepStrictEqual(rows, [{ cents: 150n }, { cents: 2000n }, { cents: 150n }]);
      assert.deepEqual(rows[2], rows[0]);
      if (isFlat) assert.deepEqual(rows[2], { cents: 150n, tags: '[1.5,"new"]' });
    });

    await context.test("a change event that leaves a large value out keeps the stored value", async () => {
      const after = { id: 1, body: defaultUnavailablePlaceholder, views: 2 };
      const value = JSON.stringify({ before: null, after, source: {}, op: "u" });
      await producer.send("articles", { key: '{"id":1}', value });
      const row = isFlat ? { after: '{"id":1,"body":"a long text","views":2}' } : { body: "a long text", views: 2n };
      const rows = await continueTable(stored, "articles", true);
      assert.equal(rows.length, 1);
      assert.partialDeepStrictEqual(rows[0], row);
    });

    await context.test("a deleted row stays deleted after an older record in another partition", async () => {
      await stored.kafka.admin().topics.addPartitions([{ name: "members", partitions: 2 }]);
      const late = { partition: 1, timestamp: startMsOf(stored) };
      await producer.send("members", { ...late, key: "bo", value: '{"city":"Bergen"}' });
      await producer.send("members", { ...late, key: "cy", value: '{"city":"Turku"}' });
      assert.deepEqual(await continueTable(stored, "members", true), [{ city: "Oslo" }, { city: "Turku" }]);
    });
  });
