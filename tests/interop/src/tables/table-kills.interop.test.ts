/**
 * A topic under load is a table, while the writer of the table, the broker and the object store are killed in turn. In
 * the end each record of the topic is one row, and each key has its latest row in a table with only those.
 *
 * 6 kills by default; `SAMSA_TABLE_KILLS=100` for more. The store is a folder, which nobody can kill, or an S3 server with
 * `SAMSA_TABLE_STORE=bucket`.
 */

import assert from "node:assert/strict";
import { createServer } from "node:net";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import type { Kafka } from "@samsa/client";
import { randomInt } from "@samsa/env/seeds";
import { TableFixture } from "./table-fixture.ts";
import { openReaders } from "./table-readers.ts";

const kills = Number(process.env.SAMSA_TABLE_KILLS ?? 6);
const partitions = 3;
const customers = 100;

/** Sends records until `end` is called, which resolves to their number. */
function startLoad(kafka: Kafka): { end(): Promise<number> } {
  const producer = kafka.producer();
  let sent = 0;
  let isOver = false;
  const load = async () => {
    while (!isOver) {
      const values = Array.from({ length: 50 }, () => JSON.stringify({ n: ++sent, [`x${sent >> 10}`]: 1 }));
      await Promise.all(values.map((value) => producer.send("orders", { value })));
      const changes = Array.from({ length: values.length }, (_, index) => sent - values.length + 1 + index);
      await Promise.all(
        changes.map((n) => producer.send("customers", { key: `c${n % customers}`, value: JSON.stringify({ n }) })),
      );
      await sleep(20);
    }
  };
  const ended = load();
  ended.catch(() => {});
  return {
    async end() {
      isOver = true;
      await ended;
      return sent;
    },
  };
}

test(`each record is exactly one table row after ${kills} kills`, { timeout: 1_200_000 }, async () => {
  await using fixture = await TableFixture.open({ "samsa.tables.commit.interval.ms": "200" });
  const { store, kafka, catalog } = fixture;
  await kafka.admin().topics.create([{ name: "orders", partitions, configs: { "samsa.table.name": "orders" } }]);
  const latest = { "samsa.table.name": "customers", "samsa.table.latest": "true" };
  await kafka.admin().topics.create([{ name: "customers", partitions, configs: latest }]);
  const load = startLoad(kafka);
  const killed = { writer: 0, broker: 0, store: 0 };
  const victims = store === undefined ? (["writer", "broker"] as const) : (["writer", "broker", "store"] as const);
  for (let kill = 0; kill < kills; kill++) {
    await sleep(randomInt(500, 3000));
    const victim = victims[kill % victims.length] ?? "writer";
    if (victim === "broker") {
      await fixture.broker.kill();
      await fixture.startBroker();
    } else if (victim === "store") {
      await store?.kill();
      await sleep(randomInt(3000));
      await store?.start();
    } else {
      process.kill(await fixture.writer(), "SIGKILL");
    }
    killed[victim]++;
  }
  const sent = await load.end();
  console.log(`${sent} records, kills: ${JSON.stringify(killed)}`);
  const targets = Array.from({ length: partitions }, (_, partition) => ({ topic: "orders", partition }));
  const ends = await kafka.admin().records.offsets(targets, "latest");
  const expected = ends.map(({ partition, offset }) => [partition, offset, offset, offset]);
  await using readers = openReaders();
  const sql = `SELECT kafka_partition, count(*), count(DISTINCT kafka_offset), max(kafka_offset) + 1
    FROM samsa.kafka.orders GROUP BY 1 ORDER BY 1`;
  const sum = () => readers.query({ engine: "duckdb", catalog, sql });
  const endMs = Date.now() + 60_000;
  // A killed writer is started again after a pause, and a reader gets what is there after some seconds.
  while (JSON.stringify(await sum().catch(String)) !== JSON.stringify(expected) && Date.now() < endMs) await sleep(500);
  assert.deepEqual(await sum(), expected);
  const lastOfEach = [[customers, customers, customers * sent - (customers * (customers - 1)) / 2]];
  const counts = "SELECT count(*)::INT, count(DISTINCT kafka_key)::INT, sum(n)::INT";
  const queryLatest = () => readers.query({ engine: "duckdb", catalog, sql: `${counts} FROM samsa.kafka.customers` });
  while (JSON.stringify(await queryLatest().catch(String)) !== JSON.stringify(lastOfEach) && Date.now() < endMs)
    await sleep(500);
  assert.deepEqual(await queryLatest(), lastOfEach);
  const byPyiceberg = { engine: "pyiceberg", catalog, table: "customers", sql: `${counts} FROM iceberg` } as const;
  assert.deepEqual(await readers.query(byPyiceberg), lastOfEach);
  const distinct = "SELECT count(DISTINCT n) FROM iceberg";
  assert.deepEqual(await readers.query({ engine: "pyiceberg", catalog, table: "orders", sql: distinct }), [[sent]]);
});

test("the Iceberg catalog starts listening as soon as another process releases its port", async () => {
  await using fixture = await TableFixture.open();
  const holder = createServer()
    .listen(Number(new URL(fixture.catalog).port), "127.0.0.1")
    .unref();
  await fixture.kafka.admin().topics.create([{ name: "orders", configs: { "samsa.table.name": "orders" } }]);
  await fixture.broker.daemon.printed(/The catalog of the tables cannot listen on port/);
  holder.close();
  await fixture.broker.daemon.printed(/The catalog of the tables is ready/);
  assert.equal((await fixture.shown("orders")).rows, 0);
});
