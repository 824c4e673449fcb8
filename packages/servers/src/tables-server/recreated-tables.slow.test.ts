/** A node that does not find the table of a topic, for example because it was started with another location. */
import assert from "node:assert/strict";
import { mkdtempDisposableSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { Kafka } from "@samsa/client";
import { silentLogger } from "@samsa/env";
import { type RunningNode, startNode } from "samsa";

const warning = /earlier table.*--tables/;

async function stateOf({ tablesAddress }: RunningNode, topic: string) {
  return JSON.parse(await (await fetch(`${tablesAddress}/samsa/topics/${topic}`)).text());
}

/** Resolves to the warnings when the table has all records of its topic. */
async function warningsOf(node: RunningNode, topic: string): Promise<string> {
  for (;;) {
    await (await fetch(`${node.tablesAddress}/v1/namespaces/kafka/tables/${topic}`)).text();
    const state = await stateOf(node, topic);
    if (state?.lag === 0) return state.warnings.join();
  }
}

test("a table that is created again warns until a rebuild if its topic has deleted records", async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), "samsa-tables-"));
  const start = (location: string) =>
    startNode({
      ...{ tables: true, logger: silentLogger, directory: join(folder.path, "node") },
      properties: { "samsa.tables.location": join(folder.path, location) },
      topics: { trimmed: 1, complete: 1 },
    });
  {
    await using node = await start("first");
    await using kafka = new Kafka({ ...node.clientOptions, logger: silentLogger });
    const admin = kafka.admin();
    for (const topic of ["trimmed", "complete"]) {
      await kafka.producer().send(topic, { value: "{}" });
      if (topic === "trimmed") await admin.records.delete([{ topic, partition: 0, offset: 1 }]);
      await admin.configs.alter([{ type: "topic", name: topic, set: { "samsa.table.name": topic } }]);
      assert.equal(await warningsOf(node, topic), "");
    }
    rmSync(join(folder.path, "first", "trimmed"), { recursive: true });
    assert.match(await warningsOf(node, "trimmed"), warning);
  }
  await using node = await start("second");
  assert.match(await warningsOf(node, "trimmed"), warning);
  assert.equal(await warningsOf(node, "complete"), "");
  assert((await fetch(`${node.tablesAddress}/samsa/topics/trimmed/rebuild`, { method: "POST" })).ok);
  assert.equal(await warningsOf(node, "trimmed"), "");
});

test("a new writer warns of a deleted table, unless the topic has had no table in between", async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), "samsa-tables-"));
  await using node = await startNode({
    ...{ tables: true, logger: silentLogger, topics: { orders: 1 } },
    properties: { "samsa.tables.location": folder.path },
  });
  await using kafka = new Kafka({ ...node.clientOptions, logger: silentLogger });
  const { configs, records } = kafka.admin();
  const topic = { type: "topic", name: "orders" } as const;
  const alter = async (change: { set?: Record<string, string>; remove?: string[] }, listedColumns?: string) => {
    await configs.alter([{ ...topic, ...change }]);
    while ((await stateOf(node, "orders"))?.listedColumns !== listedColumns);
  };
  const deleteTable = () => rmSync(join(folder.path, "orders"), { recursive: true });
  await kafka.producer().send("orders", { value: "{}" });
  await alter({ set: { "samsa.table.name": "orders" } }, "");
  assert.equal(await warningsOf(node, "orders"), "");
  await records.delete([{ topic: "orders", partition: 0, offset: 1 }]);
  deleteTable();
  await alter({ set: { "samsa.table.columns": "id long" } }, "id long");
  assert.match(await warningsOf(node, "orders"), warning);
  await alter({ remove: ["samsa.table.name"] });
  deleteTable();
  await alter({ set: { "samsa.table.name": "orders" } }, "id long");
  assert.equal(await warningsOf(node, "orders"), "");
});
