/** `samsa topics alter --table`, with a real node and a fake catalog. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { test } from "node:test";
import { Kafka } from "@samsa/client";
import { silentLogger } from "@samsa/env";
import { startNode } from "samsa";
import { callCommand } from "../testing/call-command.ts";
import { describeTableConfigs } from "./with-table.ts";

test("a topic keeps its earlier table settings if topics alter --table is refused", async (context) => {
  await using node = await startNode({ logger: silentLogger });
  await using kafka = new Kafka({ ...node.clientOptions, logger: silentLogger });
  const admin = kafka.admin();
  let states: readonly object[] = [];
  const server = createServer((_, response) => response.end(JSON.stringify(states))).listen(0, "127.0.0.1");
  context.after(() => server.close());
  await once(server, "listening");
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const topics = { orders: { "samsa.table.name": "orders", "samsa.table.latest": "true" }, notes: {} };
  for (const [topic, configs] of Object.entries(topics)) {
    await admin.topics.create([{ name: topic, partitions: 1, configs }]);
    const [described] = await admin.topics.describe([topic]);
    const refusal = { problem: "It is taken.", isRefused: true };
    states = [{ name: "taken", topic, topicId: described?.id, listedColumns: "n long", ...refusal }];
    const flags = ["--table", "--table-name", "taken", "--columns", "n long", "--tables-url", url];
    const { stderr } = await callCommand({ brokers: node.bootstrapServers }, ["topics", "alter", topic, ...flags]);
    assert.match(stderr, /It is taken/);
    assert.deepEqual(await describeTableConfigs(admin, topic), configs);
  }
});
