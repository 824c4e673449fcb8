/**
 * Connectors continue with what earlier releases have left in other systems. The files of a PostgreSQL server are too
 * large to keep, and a dump loses slots and transaction ids, so these tests build the release and run its worker.
 */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { Kafka } from "@samsa/client";
import { callWorker, openStoredNode, readValues, traceOf } from "@samsa/servers/stored-releases";
import { nullKeyHeaderName } from "@samsa/values";
import { Redis } from "ioredis";
import { buildCommit } from "../../../../bench/src/against/earlier-build.ts";
import { startDaemon } from "../processes.ts";
import { freePorts, samsaCommand } from "../targets.ts";
import { eventuallyEquals } from "./conditions.ts";
import { PostgresServer } from "./postgres-server.ts";
import { type ConnectWorker, openConnectFixture, startWorkerAt } from "./workers.ts";

const commits = { "0.9": "a3c705ed7", "0.12": "0ed46882a" };

/** Runs a worker of the release until `work` has ended. */
async function withWorkerOf(
  release: keyof typeof commits,
  bootstrap: string,
  work: (worker: ConnectWorker) => Promise<void>,
): Promise<void> {
  const program = buildCommit(commits[release]);
  const [port = 0] = await freePorts(1);
  const args = ["connect", "worker", "--bootstrap-server", bootstrap, "--port", String(port)];
  const worker = await startWorkerAt(port, samsaCommand(args, program));
  try {
    await work(worker);
  } finally {
    await worker.daemon.end("SIGTERM");
  }
}

test("a redis sink of 0.4 replaces the row whose float key had more digits, and warns of its Cast", async (context) => {
  const [port = 0] = await freePorts(1);
  const server = startDaemon("redis-server", ["--port", String(port), "--save", "", "--bind", "127.0.0.1"]);
  context.after(() => server.end("SIGTERM"));
  await server.printed(/Ready to accept connections/);
  const url = `redis://127.0.0.1:${port}`;
  const redis = new Redis(url);
  using _disconnect = { [Symbol.dispose]: () => redis.disconnect() };
  await using stored = await openStoredNode("redis/0.4", { connect: true, registry: true });
  await redis.mset(JSON.parse(readFileSync(join(stored.folder, "redis.json"), "utf8")));
  const readRows = async (): Promise<string[]> =>
    Promise.all((await redis.keys("levels:*")).sort().map(async (key) => `${key} ${await redis.get(key)}`));
  assert.deepEqual(await readRows(), ['levels:0.10000000149011612 {"n":"1"}', 'levels:0.5 {"n":"1"}']);

  const addresses = { url, "key.converter.schema.registry.url": stored.node.registryAddress };
  await callWorker(stored, "PATCH", "cache/config", addresses);
  await callWorker(stored, "PUT", "cache/resume");
  const producer = stored.kafka.producer();
  for await (const { key } of stored.kafka.consumer({ topics: "levels", from: "earliest", until: "end" }))
    await producer.send("levels", { key, value: '{"n":2}' });
  await eventuallyEquals(readRows, ['levels:0.1 {"n":"2"}', 'levels:0.5 {"n":"2"}']);
  const warning = "keys and topics that depend on Cast may have had another form";
  await eventuallyEquals(async () => (await traceOf(stored, "cache")).includes(warning), true);
});

test("connectors of PostgreSQL continue after the workers of earlier releases", async (context) => {
  const [server, fixture] = await Promise.all([PostgresServer.start(), openConnectFixture(context)]);
  const [url, sql] = [server.url("postgres"), server.connect("postgres")];
  context.after(() => sql.end({ timeout: 0 }).then(() => server.close()));
  await using kafka = new Kafka({ brokers: fixture.bootstrap });
  const readTotals = async () => (await sql`SELECT t::text FROM totals t ORDER BY n`.catch(() => [])).map(({ t }) => t);
  const readEvents = async () =>
    (await readValues(kafka, "stock.public.products").catch(() => [])).map((value) => {
      const { op, after } = JSON.parse(value);
      return `${op} ${JSON.stringify(after)}`;
    });

  await kafka.producer().send("totals", { key: '{"city":"Oslo"}', value: '{"city":"Oslo","n":1}' });
  await withWorkerOf("0.9", fixture.bootstrap, async (worker) => {
    await worker.call("PUT", "/connectors/totals/config", {
      "connector.class": "postgresql-sink",
      url,
      topics: "totals",
    });
    await eventuallyEquals(readTotals, ["(Oslo,1)"]);
  });
  await sql`CREATE TABLE products AS SELECT 1 AS id, 'pen' AS name`;
  await sql`ALTER TABLE products ADD PRIMARY KEY (id)`;
  await withWorkerOf("0.12", fixture.bootstrap, async (worker) => {
    const config = { "connector.class": "postgresql", url, "table.include.list": "public.products" };
    await worker.call("PUT", "/connectors/stock/config", config);
    await eventuallyEquals(readEvents, ['r {"id":1,"name":"pen"}']);
    await sql`INSERT INTO products VALUES (2, 'ink')`;
    await eventuallyEquals(async () => (await readEvents()).length, 2);
  });
  await sql`UPDATE products SET name = 'pad' WHERE id = 1`;
  await fixture.startSamsa();

  await context.test("a source of 0.12 without a profile continues without a snapshot", () =>
    eventuallyEquals(readEvents, ['r {"id":1,"name":"pen"}', 'c {"id":2,"name":"ink"}', 'u {"id":1,"name":"pad"}']),
  );

  await context.test("a sink replaces the primary key that 0.9 has created when a key is NULL", async () => {
    const headers = { [nullKeyHeaderName]: "true" };
    await kafka.producer().send("totals", { key: '{"city":null}', value: '{"city":null,"n":2}', headers });
    await eventuallyEquals(readTotals, ["(Oslo,1)", "(,2)"]);
  });
});
