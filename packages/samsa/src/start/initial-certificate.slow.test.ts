/** An embedded node with TLS provides the options that its clients need. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { Kafka, KafkaError } from "@samsa/client";
import { silentLogger } from "@samsa/env";
import { startNode } from "./start-node.ts";

test("startNode with tls: true accepts clients with its clientOptions and rejects clients without those options", async () => {
  await using node = await startNode({
    tls: true,
    topics: { orders: 1 },
    properties: { "ssl.client.auth": "required" },
  });
  await using kafka = new Kafka(node.clientOptions);
  assert.equal((await kafka.producer().send("orders", { value: "1" })).offset, 0);
  await using anonymousClient = new Kafka({ brokers: node.bootstrapServers, tls: true });
  await assert.rejects(anonymousClient.admin().topics.list(), KafkaError.is);
});

test("startNode with users and tls accepts SASL logins over TLS", async () => {
  await using node = await startNode({ tls: true, users: { shop: "secret" } });
  await using kafka = new Kafka(node.clientOptions);
  assert.deepEqual(await kafka.admin().topics.list(), []);
});

for (const year of [1970, 2100])
  test(`the certificate of startNode is valid under a fake Date of ${year}`, async (t) => {
    t.mock.timers.enable({ apis: ["Date"], now: Date.UTC(year, 0, 1) });
    const lines: string[] = [];
    const log = (line: string) => void lines.push(line);
    await using node = await startNode({ tls: true, logger: { ...silentLogger, warn: log, error: log } });
    await using kafka = new Kafka(node.clientOptions);
    assert.deepEqual(await kafka.admin().topics.list(), []);
    assert.doesNotMatch(lines.join(), /certificate/);
  });
