/** A node with little memory has smaller buffers, and accepts the same records. */
import assert from "node:assert/strict";
import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { bytes, Kafka } from "@samsa/client";
import { silentLogger } from "@samsa/env";
import { startNode } from "./start-node.ts";

const mebibyte = 1024 * 1024;

test("a node below its least memory warns, and serves a record that is larger than each of its budgets", async () => {
  const warnings: string[] = [];
  const logger = { ...silentLogger, warn: (message: string) => void warnings.push(message), child: () => logger };
  const properties = { "samsa.memory.bytes": String(128 * mebibyte), "message.max.bytes": String(50 * mebibyte) };
  await using node = await startNode({ properties, logger, topics: { films: 1 } });
  assert.match(warnings.join("\n"), /^The memory limit of 128 MiB is too small: a node needs 224 MiB/m);
  await using kafka = new Kafka({ brokers: node.bootstrapServers });
  const value = Buffer.alloc(40 * mebibyte, "film");
  const producer = kafka.producer({ value: bytes, requestBytesMax: 50 * mebibyte, bufferBytes: 128 * mebibyte });
  await producer.send("films", { value });
  for await (const record of kafka.consumer({ topics: "films", from: "earliest", value: bytes })) {
    assert(record.value !== null && value.equals(record.value));
    break;
  }
});

test("a node with too little memory for the server of the tables warns at its first table", async () => {
  const warnings: string[] = [];
  const logger = { ...silentLogger, warn: (message: string) => void warnings.push(message), child: () => logger };
  using folder = mkdtempDisposableSync(join(tmpdir(), "samsa-tables-"));
  const properties = {
    "samsa.memory.bytes": String(256 * mebibyte),
    "samsa.tables.location": folder.path,
    "samsa.tables.port": "-1",
  };
  await using node = await startNode({ properties, logger });
  assert.doesNotMatch(warnings.join("\n"), /memory limit/);
  await using kafka = new Kafka({ brokers: node.bootstrapServers });
  await kafka.admin().topics.create([{ name: "orders", configs: { "samsa.table.name": "orders" } }]);
  await kafka.producer().send("orders", { value: "book" });
  assert.match(warnings.join("\n"), /^The memory limit of 256 MiB is too small: a node with tables needs 300 MiB/m);
});
