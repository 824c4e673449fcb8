/** `samsa.compatibility` reaches the servers of a node. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { Kafka } from "@samsa/client";
import { silentLogger } from "@samsa/env";
import { startNode } from "samsa";

test("an unknown release in samsa.compatibility fails the start", async () => {
  await assert.rejects(startNode({ properties: { "samsa.compatibility": "4" } }), /expected one of 0.4, 0.5, 0.6/);
});

test("samsa.health.compatibility is validated, and visible to samsa health", async () => {
  const key = "samsa.health.compatibility";
  await assert.rejects(startNode({ properties: { [key]: "4" } }), /samsa.health.compatibility: expected one of/);
  await using node = await startNode({ logger: silentLogger, properties: { [key]: "0.9" } });
  await using kafka = new Kafka(node.clientOptions);
  const [broker] = await kafka.admin().configs.describe([{ type: "broker", name: "1" }]);
  assert.equal(broker?.configs?.find(({ name }) => name === key)?.value, "0.9");
});

test("with samsa.compatibility=0.4, tables, SQL and Connect behave as in that release", async (context) => {
  const properties = { "samsa.compatibility": "0.4" };
  await using node = await startNode({ logger: silentLogger, tables: true, sql: true, connect: true, properties });
  await using kafka = new Kafka(node.clientOptions);
  const call = async (url: string, body?: object) =>
    (await fetch(url, body && { method: "POST", body: JSON.stringify(body) })).text();
  const configs = { "samsa.table.name": "orders", "samsa.table.latest": "true" };
  await kafka.admin().topics.create([{ name: "orders", partitions: 1, configs }]);
  await kafka.producer().send("orders", {
    key: '{"id":1}',
    value: '{"before":null,"after":{"id":1},"source":{"table":"orders"},"op":"c"}',
  });
  await context.waitFor(
    async () => assert.match(await call(`${node.tablesAddress}/v1/namespaces/kafka/tables/orders`), /"name":"after"/),
    { timeout: 60_000 },
  );

  await call(`${node.sqlAddress}/ksql`, {
    ksql: "CREATE STREAM s (op STRING) WITH (KAFKA_TOPIC='orders', VALUE_FORMAT='JSON');",
  });
  const query = { sql: `SELECT 'over $\${n}' FROM s;`, sessionVariables: { n: "5" } };
  assert.match(await call(`${node.sqlAddress}/query-stream`, query), /"over \$5"/);

  const settings: { name: string; default_value: string }[] = JSON.parse(
    await call(`${node.connectAddress}/connector-plugins/file-source/config`),
  );
  assert.equal(settings.find(({ name }) => name === "last.line")?.default_value, "read");
});

test("with samsa.compatibility=0.7, INSERT into an inferred stream writes upper case", async () => {
  const properties = { "samsa.compatibility": "0.7" };
  await using node = await startNode({ logger: silentLogger, sql: true, topics: { orders: 1 }, properties });
  await using kafka = new Kafka(node.clientOptions);
  const orders = kafka.topic("orders");
  await orders.send({ value: '{"item":"a book"}' });
  const ksql = "CREATE STREAM orders WITH (KAFKA_TOPIC='orders'); INSERT INTO orders (item) VALUES ('a pen');";
  const response = await fetch(`${node.sqlAddress}/ksql`, { method: "POST", body: JSON.stringify({ ksql }) });
  assert.equal(response.status, 200, await response.text());
  const values: unknown[] = [];
  for await (const { value } of orders.consumer({ from: "earliest", until: "end" })) values.push(value);
  assert.deepEqual(values, ['{"item":"a book"}', '{"ITEM":"a pen"}']);
});
