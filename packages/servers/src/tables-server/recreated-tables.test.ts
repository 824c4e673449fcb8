/** A node that does not find the table of a topic, for example because it was started with another location. */
import assert from "node:assert/strict";
import { mkdtempDisposableSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { Kafka } from "@samsa/client";
import { silentLogger } from "@samsa/env";
import { type RunningNode, startNode } from "samsa";

/** Resolves to the warnings when the table has all records of its topic. */
async function warningsOf({ tablesAddress }: RunningNode, topic: string): Promise<string> {
  for (;;) {
    await (await fetch(`${tablesAddress}/v1/namespaces/kafka/tables/${topic}`)).text();
    const state = JSON.parse(await (await fetch(`${tablesAddress}/samsa/topics/${topic}`)).text());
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
  const warning = /earlier table.*--tables/;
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
