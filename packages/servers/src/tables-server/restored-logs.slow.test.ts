/** After a start, a table checks its last batch: a restored log uses offsets and leader epochs a second time. */
import assert from "node:assert/strict";
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { Kafka } from "@samsa/client";
import { createRealWorld, silentLogger } from "@samsa/env";
import { FileMetadataStore, jsonOnlyValueReader, TableService, Warehouse } from "@samsa/lake";
import { FolderStore } from "@samsa/stores";
import { startNode } from "samsa";

const world = createRealWorld({ logger: silentLogger });

/** Starts a node with this data directory, and the writer of the table `orders`. */
async function start(folder: string, directory: string) {
  const node = await startNode({ logger: silentLogger, directory: join(folder, directory) });
  const kafka = new Kafka({ ...node.clientOptions, logger: silentLogger });
  const warehouse = new Warehouse({ store: new FolderStore(world.files, folder), url: `file://${folder}`, prefix: "" });
  const released: number[] = [];
  const tables = new TableService({
    ...{ world, kafka, values: jsonOnlyValueReader, commitIntervalMs: 1_000_000 },
    versionsOf: (table) => new FileMetadataStore(warehouse, table),
    committed: (_, offsets) => released.push(...offsets.values()),
  });
  await kafka.admin().topics.create([{ name: "orders", partitions: 1, configs: { "segment.ms": "1" } }]);
  const producer = kafka.producer();
  return {
    tables,
    released,
    producer,
    /** Resolves to the table's state after its next commit. */
    async send(...numbers: readonly number[]) {
      for (const n of numbers) await producer.send("orders", { partition: 0, value: JSON.stringify({ n }) });
      const [found] = await kafka.admin().topics.describe(["orders"]);
      tables.setTopics([{ topic: "orders", topicId: found?.id ?? "", name: "orders", isLed: false }]);
      await tables.loadForReader("orders");
      const { rows, problem } = (await tables.state("orders")) ?? assert.fail("the topic has no table");
      return { rows, problem };
    },
    async [Symbol.asyncDispose]() {
      await tables.close();
      await kafka.close();
      await node.stop();
    },
  };
}

test("an Iceberg table stops until it is rebuilt if a restored log has other records below its offset", async (context) => {
  const folder = mkdtempSync(join(tmpdir(), "samsa-tables-"));
  context.after(() => rmSync(folder, { recursive: true, force: true }));
  {
    await using first = await start(folder, "data");
    await first.send(1);
  }
  cpSync(join(folder, "data"), join(folder, "copy"), { recursive: true });
  {
    await using restarted = await start(folder, "data");
    assert.deepEqual(await restarted.send(2, 3), { rows: 3, problem: null });
  }
  await using restored = await start(folder, "copy");
  for (const numbers of [[4, 5], [6]]) {
    const { rows, problem } = await restored.send(...numbers);
    assert.match(String(problem), /offset 3, which is from another log.*unclean elections.*samsa tables rebuild/);
    assert.equal(rows, 3);
  }
  assert.deepEqual(restored.released, [], "retention waits");
  await restored.tables.rebuild("orders");
  assert.deepEqual(await restored.send(), { rows: 4, problem: null });
});

test("an Iceberg table continues after a start if the broker cannot read its last batch", async (context) => {
  const folder = mkdtempSync(join(tmpdir(), "samsa-tables-"));
  context.after(() => rmSync(folder, { recursive: true, force: true }));
  {
    await using first = await start(folder, "data");
    await first.send(1);
    await first.producer.send("orders", { partition: 0, value: "{}", timestamp: Date.now() + 1000 });
  }
  const closedSegment = join(folder, "data", "orders-0", "00000000000000000000.log");
  writeFileSync(closedSegment, readFileSync(closedSegment).fill(0));
  await using restarted = await start(folder, "data");
  assert.deepEqual(await restarted.send(3), { rows: 3, problem: null });
});

test("an Iceberg table stores the CRC of the last batch that a truncated log has kept", async (context) => {
  const folder = mkdtempSync(join(tmpdir(), "samsa-tables-"));
  context.after(() => rmSync(folder, { recursive: true, force: true }));
  {
    await using first = await start(folder, "data");
    await first.send(1);
    // The table has read records that the log loses.
    const updates = [
      { action: "set-properties", updates: { "samsa.offset.0": "5", "samsa.leader.epoch.0": "0@5" } },
    ] as const;
    const version = await first.tables.loadForReader("orders");
    await first.tables.writerOf("orders").versions.commit(version, { updates, nowMs: 0 });
  }
  await using restarted = await start(folder, "data");
  await restarted.send();
  const { properties } = (await restarted.tables.loadForReader("orders")).metadata;
  assert.match(properties["samsa.leader.epoch.0"] ?? "", /^\d+@1@\d+$/);
});
