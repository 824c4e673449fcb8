/** What changes while a query does not run is reported after its next start. */
import assert from "node:assert/strict";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { Kafka } from "@samsa/client";
import { silentLogger } from "@samsa/env";
import { FakeSchemasTopic, openTestRegistry } from "@samsa/registry/testing";
import { createAuthenticator, createRegistryServer } from "@samsa/servers/registry";
import { startNode } from "samsa";
import { partitionOfKey } from "../engine/records/partition-samples.ts";
import { type SqlFunction, scalar } from "../language/functions/sql-function.ts";
import { openSql } from "../serving/program/open-sql.ts";

const node = await startNode({
  properties: { "group.streams.heartbeat.interval.ms": "100", "group.streams.min.heartbeat.interval.ms": "100" },
});
const stateDirectory = await mkdtemp(join(tmpdir(), "samsa-sql-"));
const registry = await openTestRegistry(new FakeSchemasTopic());
const server = createRegistryServer({ registry, authenticate: createAuthenticator(undefined, "_schemas") });
const url = await server.listen({ host: "127.0.0.1", port: 0 });
const kafka = new Kafka({ brokers: node.bootstrapServers });
after(async () => {
  await kafka.close();
  await server.close();
  await registry[Symbol.asyncDispose]();
  await node.stop();
  await rm(stateDirectory, { recursive: true, force: true });
});

async function open(serviceId: string, functions: SqlFunction[] = []) {
  const warnings: string[] = [];
  const logger = { ...silentLogger, warn: (text: string) => void warnings.push(text) };
  const options = { brokers: node.bootstrapServers, stateDirectory, logger, registry: { url } };
  const db = await openSql({ ...options, serviceId, functions, dialect: "ksqldb" });
  return {
    warnings,
    run: (text: string) => db.run([text] as never),
    async waitForRows(stream: string, count: number) {
      const earliest = db.with({ properties: { "auto.offset.reset": "earliest" } });
      for await (const _row of earliest.query([`SELECT * FROM ${stream} EMIT CHANGES LIMIT ${count};`] as never));
    },
    [Symbol.asyncDispose]: () => db[Symbol.asyncDispose](),
  };
}

test("a query reports a user-defined overload that was added after its creation", async () => {
  const functions = [scalar("SQRT", ["INT"], "DOUBLE", () => -1)];
  {
    await using first = await open("added");
    await first.run(`CREATE STREAM areas (n INT) WITH (KAFKA_TOPIC='areas', PARTITIONS=1, VALUE_FORMAT='JSON');
      CREATE STREAM sides AS SELECT SQRT(n) AS side FROM areas;`);
  }
  {
    await using second = await open("added", functions);
    const [described] = await second.run("DESCRIBE sides;");
    assert.match(described?.warnings[0]?.message ?? "", /now calls the user-defined SQRT/);
    await second.run("CREATE OR REPLACE STREAM sides AS SELECT SQRT(n) AS side FROM areas;");
  }
  await using third = await open("added", functions);
  assert.equal(third.warnings.join(), "");
});

test("a join reports another partitioner after a restart, unless its table was produced again", async (context) => {
  const usual = partitionOfKey(Buffer.from("a"), 2);
  const produce = (topic: string, partition: number, timestamp: number) =>
    kafka.producer().send(topic, { key: "a", value: '{"n":1}', partition, timestamp });
  const properties = "PARTITIONS=2, VALUE_FORMAT='JSON'";
  const nowMs = Date.now();
  {
    await using first = await open("joined");
    await first.run(`CREATE STREAM clicks (id VARCHAR KEY, n INT) WITH (KAFKA_TOPIC='clicks', ${properties});`);
    for (const table of ["repaired", "misplaced"]) {
      await first.run(`CREATE TABLE ${table} (id VARCHAR PRIMARY KEY, n INT) WITH (KAFKA_TOPIC='${table}', ${properties});
        CREATE STREAM with_${table} AS SELECT * FROM clicks a LEFT JOIN ${table} b ON a.id = b.id;`);
      await produce(table, 1 - usual, nowMs);
    }
    await produce("clicks", 1 - usual, nowMs + 1);
    await produce("repaired", usual, nowMs + 2);
    for (const stream of ["with_repaired", "with_misplaced"]) await first.waitForRows(stream, 1);
  }
  await produce("clicks", usual, nowMs + 3);
  await using second = await open("joined");
  await second.waitForRows("with_repaired", 2);
  const reported = () => assert.match(second.warnings.join(), /_MISPLACED.*partitioned differently/);
  await context.waitFor(reported, { timeout: 10_000 });
  assert.doesNotMatch(second.warnings.join(), /_REPAIRED/);
});
