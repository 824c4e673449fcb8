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
import { type SqlFunction, scalar } from "../functions/sql-function.ts";
import { partitionOfKey } from "../graph/partition-samples.ts";
import { openSql } from "../program/open-sql.ts";
import { avroRecordSchema } from "./schema-records.ts";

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
  const db = await openSql({ ...options, serviceId, functions });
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

async function register(topic: string, schemaType: string, schema: object): Promise<number> {
  const response = await fetch(`${url}/subjects/${topic}-value/versions`, {
    method: "POST",
    headers: { "content-type": "application/json" },
    body: JSON.stringify({ schemaType, schema: JSON.stringify(schema) }),
  });
  return ((await response.json()) as { id: number }).id;
}

async function send(topic: string, format: string, type: string, partition: number): Promise<unknown> {
  if (format === "JSON") {
    const headers = { "samsa.types": JSON.stringify({ topic, value: `struct<v ${type}>` }) };
    return kafka.producer().send(topic, { value: '{"v":"abcd"}', headers, partition });
  }
  const id = await register(topic, "AVRO", avroRecordSchema({ v: type }));
  return kafka.producer().send(topic, { value: Buffer.of(0, 0, 0, 0, id, 2, 97), partition });
}

const createCopy = (topic: string, format: string, more = ""): string =>
  `CREATE STREAM ${topic} (v VARCHAR) WITH (KAFKA_TOPIC='${topic}', VALUE_FORMAT='${format}'${more});
  CREATE STREAM ${topic}_copy WITH (VALUE_FORMAT='JSON') AS SELECT * FROM ${topic};`;

for (const [topic, condition, format, more] of [
  ["avro", "in a schema", "AVRO", ""],
  ["expired", "after the earlier records were deleted", "AVRO", ""],
  ["typed", "in samsa.types", "JSON", ""],
  ["enveloped", "in samsa.types with an ENVELOPE", "JSON", ", ENVELOPE='UNWRAPPED'"],
] as const)
  test(`a change from string to bytes ${condition} is reported after a restart, unless the query is newer`, async (context) => {
    await kafka.admin().topics.create([{ name: topic, partitions: 2 }]);
    await send(topic, format, "string", 0);
    {
      await using first = await open(topic);
      await first.run(createCopy(topic, format, more));
      await send(topic, format, "string", 0);
      await first.waitForRows(`${topic}_copy`, 1);
      await first.run(`CREATE STREAM ${topic}_newer WITH (VALUE_FORMAT='JSON') AS SELECT * FROM ${topic};`);
      assert.equal(first.warnings.join(), "");
    }
    if (topic === "expired") await kafka.admin().records.delete([{ topic, partition: 0, offset: 2 }]);
    await send(topic, format, "bytes", 1);
    await using second = await open(topic);
    await second.waitForRows(`${topic}_newer`, 1);
    const reported = () => assert.match(second.warnings.join(), /_COPY.*`V` has changed from a string to bytes/);
    await context.waitFor(reported, { timeout: 10_000 });
    assert.doesNotMatch(second.warnings.join(), /_NEWER/);
  });

for (const format of ["JSON", "JSON_SR"])
  test(`a ${format} query of an earlier release reports hexadecimal after its records were deleted`, async (context) => {
    const topic = `upgraded_${format}`;
    const log = `_samsa-sql-${topic}-statements`;
    await kafka.admin().topics.create([topic, log].map((name) => ({ name, partitions: 1 })));
    const statements = [
      `CREATE STREAM t (v BYTES, placed TIMESTAMP) WITH (KAFKA_TOPIC='${topic}', VALUE_FORMAT='${format}')`,
      `CREATE STREAM ${topic}_copy WITH (VALUE_FORMAT='JSON') AS SELECT * FROM t`,
    ];
    await kafka.admin().topics.create([{ name: `${topic}_copy`.toUpperCase(), partitions: 1 }]);
    const properties = { "auto.offset.reset": "earliest" };
    for (const [at, statement] of statements.entries())
      await kafka
        .producer()
        .send(log, { value: JSON.stringify({ version: 2, after: at - 1, id: `${at}`, statement, properties }) });
    const id = await register(topic, "JSON", { type: "object", properties: { v: { type: "string" } } });
    const value = Buffer.concat([Buffer.from(format === "JSON" ? [] : [0, 0, 0, 0, id]), Buffer.from('{"v":"abcd"}')]);
    await kafka.producer().send(topic, { value });
    {
      await using first = await open(topic);
      await first.waitForRows(`${topic}_copy`, 1);
    }
    await kafka.admin().records.delete([{ topic, partition: 0, offset: 1 }]);
    const types = JSON.stringify({ topic, value: "struct<v bytes as hex, placed timestamp(3)>" });
    await kafka.producer().send(topic, { value, headers: { "samsa.types": types } });
    await using second = await open(topic);
    const reported = () => assert.match(second.warnings.join(), /`V`.* \(read as base64\) to bytes/);
    await context.waitFor(reported, { timeout: 10_000 });
    assert.doesNotMatch(second.warnings.join(), /PLACED/);
  });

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

test("a DOUBLE reports the first header with base64 after a restart, also if its last values were NULL", async (context) => {
  const topic = "digits";
  await kafka.admin().topics.create([{ name: topic, partitions: 1 }]);
  {
    await using first = await open(topic);
    await first.run(createCopy(topic, "JSON").replace("VARCHAR", "DOUBLE"));
    const values = ['{"v":"1234"}', ...Array.from({ length: 60 }, () => '{"v":null}')];
    const producer = kafka.producer();
    await Promise.all(values.map((value) => producer.send(topic, { value })));
    await first.waitForRows(`${topic}_copy`, values.length);
  }
  await send(topic, "JSON", "decimal(10,2) as bytes", 0);
  await using second = await open(topic);
  const reported = () => assert.match(second.warnings.join(), /read as digits\) to a decimal in base64/);
  await context.waitFor(reported, { timeout: 10_000 });
});
