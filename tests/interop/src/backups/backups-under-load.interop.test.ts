/**
 * Backups while records are tiered and processed, and restores while leaders change. What the restored cluster
 * has is compared with what was written.
 */
import assert from "node:assert/strict";
import { appendFileSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { Kafka } from "@samsa/client";
import { openSql } from "@samsa/sql/program";
import { startNode } from "samsa";
import { longTimeoutSettings, RunningCluster } from "../cluster/running-cluster.ts";
import { eventuallyEquals } from "../connect/conditions.ts";
import { run } from "../processes.ts";
import { S3Server } from "../tables/s3-server.ts";
import { samsaCommand } from "../targets.ts";

const directory = mkdtempSync(join(tmpdir(), "samsa-backups-"));
after(() => rmSync(directory, { recursive: true }));

async function samsa(brokers: string, args: readonly string[], env: Record<string, string> = {}): Promise<string> {
  const [command, all] = samsaCommand([...args, "--bootstrap-server", brokers]);
  return (await run(command, all, { env, timeoutMs: 180_000 })).stdout.toString();
}

async function offsetOf(kafka: Kafka, topic: string, at: "latest" | "earliest" | "earliest-local"): Promise<number> {
  return (await kafka.admin().records.offsets([{ topic, partition: 0 }], at))[0]?.offset ?? -1;
}

/** The last offset of the topic's only partition must have a record. */
async function readAll(kafka: Kafka, topic: string) {
  const end = await offsetOf(kafka, topic, "latest");
  const records: { offset: number; key: string; value: string }[] = [];
  for await (const { offset, key, value } of kafka.consumer({ topics: topic, from: "earliest" })) {
    records.push({ offset, key: String(key), value: String(value).trim() });
    if (offset === end - 1) break;
  }
  return records;
}

test("a restore of a tiered topic from S3 to three nodes keeps all records and offsets, even if the leader stops meanwhile", async () => {
  await using s3 = await S3Server.start();
  const properties = {
    "remote.log.storage.system.enable": "true",
    "rsm.config.storage.backend.class": "io.aiven.kafka.tieredstorage.storage.filesystem.FileSystemStorage",
    "rsm.config.storage.root": mkdtempSync(join(directory, "tiered-")),
    "remote.log.manager.task.interval.ms": "200",
    "log.retention.check.interval.ms": "200",
    "log.initial.task.delay.ms": "0",
  };
  await using old = await startNode({ properties });
  await using source = new Kafka(old.clientOptions);
  const configs = { "remote.storage.enable": "true", "local.retention.bytes": "1", "segment.bytes": String(4 << 20) };
  await source.admin().topics.create([{ name: "events", configs }]);
  const count = 1200;
  const producer = source.producer();
  for (let number = 0; number < count; number++)
    await producer.send("events", { value: String(number).padEnd(50_000) });
  await source.admin().records.delete([{ topic: "events", partition: 0, offset: 100 }]);
  await eventuallyEquals(async () => (await offsetOf(source, "events", "earliest-local")) > count / 2, true);
  await samsa(old.bootstrapServers, ["backup", "s3://lake/shop"], s3.environment);
  // The only node has one replica, so the second backup is taken from a cluster with three.
  const cluster = await RunningCluster.start({ nodes: 3, kind: "samsa", properties: longTimeoutSettings });
  try {
    await using kafka = new Kafka({ brokers: cluster.bootstrap });
    const { topics, partitions, logDirs } = kafka.admin();
    await samsa(cluster.bootstrap, ["restore", "s3://lake/shop"], s3.environment);
    await partitions.reassign([{ topic: "events", partition: 0, replicas: cluster.ids }]);
    await eventuallyEquals(
      async () => (await topics.describe(["events"]))[0]?.partitions?.[0]?.inSyncReplicas.length,
      3,
    );
    await samsa(cluster.bootstrap, ["backup", "s3://lake/shop", "--force", "--keep", "1"], s3.environment);
    await topics.delete(["events"]);
    const restoring = samsa(cluster.bootstrap, ["restore", "s3://lake/shop"], s3.environment);
    const hasBegun = async () => /"size\w*":[1-9]\d{6}/.test(JSON.stringify(await logDirs.describe()));
    await eventuallyEquals(async () => (await topics.describe(["events"]))[0]?.error, undefined);
    while (!(await hasBegun()));
    await cluster.stop((await topics.describe(["events"]))[0]?.partitions?.[0]?.leader ?? -1);
    await restoring;
    const expected = Array.from({ length: count - 100 }, (_, index) => `${index + 100} ${index + 100}`);
    assert.deepEqual(
      (await readAll(kafka, "events")).map(({ offset, value }) => `${offset} ${value}`),
      expected,
    );
  } finally {
    await cluster.close();
  }
});

test("a source connector and an exactly-once query continue after a restore without a lost or doubled row", async () => {
  const location = join(directory, "pipeline");
  const file = join(directory, "orders.jsonl");
  writeFileSync(file, "");
  const options = { connect: true, properties: { "samsa.connect.files": directory } };
  const data = mkdtempSync(join(directory, "data-"));
  let written = 0;
  const sqlOf = (brokers: string) =>
    openSql({ brokers, stateDirectory: mkdtempSync(join(directory, "state-")), dialect: "ksqldb" });
  const strict = { "samsa.sql.dialect": "postgresql" };
  const total = async (db: Awaited<ReturnType<typeof sqlOf>>) => {
    const rows = await db.all<{ ORDERS: number }>`SELECT * FROM counts`.catch(() => []);
    return rows.reduce((sum, { ORDERS }) => sum + ORDERS, 0);
  };
  {
    await using old = await startNode({ ...options, topics: { orders: 2 } });
    await samsa(old.bootstrapServers, ["connect", "add", "orders-in", "file-source", `file=${file}`, "topic=orders"]);
    await using db = await sqlOf(old.bootstrapServers);
    const properties = {
      "auto.offset.reset": "earliest",
      "commit.interval.ms": "50",
    };
    await db.run`CREATE STREAM orders (city VARCHAR) WITH (KAFKA_TOPIC = 'orders', VALUE_FORMAT = 'JSON')`;
    await db.with({ properties }).run`CREATE TABLE counts AS SELECT city, COUNT(*) AS orders FROM orders GROUP BY city`;
    await db.with({ properties: strict }).run`CREATE TABLE cities (city text PRIMARY KEY, orders bigint)
      WITH (KAFKA_TOPIC = 'COUNTS', KEY_FORMAT = 'KAFKA', STORED = true)`;
    const appending = setInterval(() => appendFileSync(file, `{"city":"city ${written++ % 7}"}\n`), 2);
    try {
      await eventuallyEquals(async () => (await total(db)) > 0, true);
      await samsa(old.bootstrapServers, ["backup", location]);
    } finally {
      clearInterval(appending);
    }
  }
  {
    await using empty = await startNode({ directory: data });
    assert.match(await samsa(empty.bootstrapServers, ["restore", location]), /These connectors are paused.*orders-in/);
  }
  await using restored = await startNode({ ...options, directory: data });
  assert.match(await samsa(restored.bootstrapServers, ["connect"]), /orders-in.*paused/i);
  await samsa(restored.bootstrapServers, ["connect", "resume", "orders-in"]);
  await using db = await sqlOf(restored.bootstrapServers);
  appendFileSync(file, '{"city":"last"}\n');
  await eventuallyEquals(() => db.all`SELECT orders FROM counts WHERE city = 'last'`.catch(() => []), [{ ORDERS: 1 }]);
  await eventuallyEquals(() => total(db), written + 1);
  const stored = () => db.with({ properties: strict }).all`SELECT sum(orders)::int AS n FROM cities`.catch(String);
  await eventuallyEquals(stored, [{ n: written + 1 }]);
  assert.match(
    JSON.stringify(await db.with({ properties: strict }).run`DESCRIBE cities`),
    /"problems":\[\].*size: 8 rows|size: 8 rows.*"problems":\[\]/,
  );
});
