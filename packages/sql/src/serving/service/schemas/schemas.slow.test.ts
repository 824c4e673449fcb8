/** Streams and tables whose schemas are in the registry, together with other producers of the same topics. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { Kafka } from "@samsa/client";
import { silentLogger } from "@samsa/env";
import { Registry } from "@samsa/registry";
import { FakeSchemasTopic, openTestRegistry } from "@samsa/registry/testing";
import { createAuthenticator, createRegistryServer } from "@samsa/servers/registry";
import { startNode } from "samsa";
import { scalar } from "../../../language/functions/sql-function.ts";
import { openSql } from "../../program/open-sql.ts";

const node = await startNode({
  properties: {
    "group.streams.heartbeat.interval.ms": "100",
    "group.streams.min.heartbeat.interval.ms": "100",
    "group.streams.initial.rebalance.delay.ms": "0",
  },
});
const stateDirectory = await mkdtemp(join(tmpdir(), "samsa-sql-"));
const registry = await openTestRegistry(new FakeSchemasTopic());
const server = createRegistryServer({ registry, authenticate: createAuthenticator(undefined, "_schemas") });
const url = await server.listen({ host: "127.0.0.1", port: 0 });
const kafka = new Kafka({ brokers: node.bootstrapServers });
const common = { brokers: node.bootstrapServers, stateDirectory, logger: silentLogger, dialect: "ksqldb" } as const;
const service = await openSql({
  ...common,
  registry: { url, timeoutMs: 2000 },
});
const db = service.with({ properties: { "auto.offset.reset": "earliest" } });
after(async () => {
  await db[Symbol.asyncDispose]();
  await kafka.close();
  await server.close();
  await registry[Symbol.asyncDispose]();
  await node.stop();
  await rm(stateDirectory, { recursive: true, force: true });
});

function schemaOf(subject: string): string | undefined {
  return registry.parts.state.versionsOf(subject).at(-1)?.identified.content.schema;
}

for (const format of ["AVRO", "PROTOBUF", "JSON_SR"])
  test(`${format} round-trips each SQL type in inserted rows and query results`, async () => {
    const name = `all_${format}`;
    const columns =
      "id STRING KEY, flag BOOLEAN, small INT, large BIGINT, ratio DOUBLE, city STRING, raw BYTES, day DATE, clock TIME, at TIMESTAMP, tags ARRAY<STRING>, place STRUCT<x INT, y STRING>, counts MAP<STRING, INT>";
    const text = `CREATE STREAM ${name} (${columns}, price DECIMAL(9, 2)) WITH (KAFKA_TOPIC='${name}', PARTITIONS=1, FORMAT='${format}');`;
    const values = `'a', true, -7, 9007199254740993, 1.5, 'Oslo', 'AQI=', '2026-12-22', '07:30:00', '2026-12-22T07:30:00', ARRAY['x', 'y'], STRUCT(x := 1, y := 'z'), MAP('k' := 5), -12.30`;
    await db.run([text] as never);
    const results = await db.run([
      `INSERT INTO ${name} VALUES (${values}); INSERT INTO ${name} (id) VALUES ('b');`,
    ] as never);
    assert.deepEqual(
      results.flatMap(({ warnings }) => warnings.map(({ message }) => message.split(" ")[0])),
      format === "PROTOBUF" ? ["TAGS", "COUNTS"] : [],
    );
    const copy = `copy_${format}`;
    await db.run([`CREATE STREAM ${copy} AS SELECT * FROM ${name};`] as never);
    const rows: object[] = [];
    for await (const row of db.with({ bigints: true }).query([`SELECT * FROM ${copy} EMIT CHANGES LIMIT 2;`] as never))
      rows.push(row as object);
    const inserted = await db.with({ bigints: true }).all([`SELECT * FROM ${name};`] as never);
    assert.deepEqual(rows, inserted);
    assert.partialDeepStrictEqual(rows[0], {
      ID: "a",
      FLAG: true,
      SMALL: -7,
      LARGE: 9007199254740993n,
      CITY: "Oslo",
      TAGS: ["x", "y"],
      PRICE: "-12.30",
    });
    assert.partialDeepStrictEqual(rows[1], { ID: "b", SMALL: null, CITY: null });
    const lines: string[] = [];
    for await (const line of db.print(name, { from: "earliest", limit: 1 })) lines.push(line);
    assert.deepEqual(lines.slice(0, 2), [`Key format: ${format}`, `Value format: ${format}`]);
    assert.match(lines[2] ?? "", /key: \S*"a".*"CITY":"Oslo"/);
    assert.notEqual(schemaOf(`${copy.toUpperCase()}-value`), undefined);
  });

test("columns are inferred from the schema registry, and INSERT uses the topic's schema", async () => {
  await kafka.admin().topics.create([{ name: "visits", partitions: 1 }]);
  const schema = {
    type: "record",
    name: "Visit",
    namespace: "shop",
    fields: [
      { name: "page", type: "string" },
      { name: "ms", type: ["null", "long"], default: null },
    ],
  };
  const value = await new Registry({ url }).avro<{ page: string; ms: number | null }>("visits-value", schema);
  await kafka.producer({ value }).send("visits", { value: { page: "home", ms: 5 } });
  await db.run`CREATE STREAM visits WITH (KAFKA_TOPIC = 'visits', VALUE_FORMAT = 'AVRO');`;
  await db.run`INSERT INTO visits (page) VALUES ('about');`;
  assert.deepEqual(await db.all`SELECT * FROM visits;`, [
    { PAGE: "home", MS: 5 },
    { PAGE: "about", MS: null },
  ]);
  const read: unknown[] = [];
  for await (const record of kafka.consumer({ topics: "visits", from: "earliest", value })) {
    read.push({ ...record.value });
    if (read.length === 2) break;
  }
  assert.deepEqual(read, [
    { page: "home", ms: 5 },
    { page: "about", ms: null },
  ]);
  await assert.rejects(db.run`INSERT INTO visits (ms) VALUES (5);`, /page/);
  await assert.rejects(
    db.run`CREATE STREAM x WITH (KAFKA_TOPIC = 'nothing', VALUE_FORMAT = 'AVRO');`,
    /no schema nothing-value/,
  );
  assert.equal((await db.run`ASSERT SCHEMA SUBJECT 'visits-value';`)[0]?.["@type"], "assert_schema");
  await db.run`DROP STREAM visits DELETE TOPIC;`;
  await db.run`ASSERT NOT EXISTS SCHEMA SUBJECT 'visits-value';`;
});

test("a SQL stream's schema can be registered before its topic exists", async () => {
  await new Registry({ url }).avro("planned-value", {
    type: "record",
    name: "Plan",
    fields: [{ name: "day", type: "string" }],
  });
  await db.run`CREATE STREAM planned WITH (KAFKA_TOPIC = 'planned', PARTITIONS = 1, VALUE_FORMAT = 'AVRO');`;
  await db.run`INSERT INTO planned (day) VALUES ('Monday');`;
  assert.deepEqual(await db.all`SELECT * FROM planned;`, [{ DAY: "Monday" }]);
});

test("a CDC table with several partitions is joined by its key, and DESCRIBE warns of lossy columns", async () => {
  await kafka.admin().topics.create([{ name: "shop.orders", partitions: 4 }]);
  const value = "struct<id int32,price decimal(10,2) as text,placed timestamptz(6) as text>";
  const types = JSON.stringify({ topic: "shop.orders", envelope: "debezium", key: "struct<id int32>", value });
  const producer = kafka.producer();
  const ids = [1, 2, 3, 4, 5, 6];
  for (const id of ids) {
    const after = { id, price: id === 6 ? "NaN" : `${id}.50`, placed: "2026-01-05T10:15:32.299686Z" };
    const change = JSON.stringify({ before: null, after, source: {}, op: "c" });
    await producer.send("shop.orders", { key: `{"id":${id}}`, value: change, headers: { "samsa.types": types } });
  }
  const [created] = await db.run`CREATE TABLE orders WITH (KAFKA_TOPIC = 'shop.orders');`;
  assert.match(created?.warnings[0]?.message ?? "", /cut to milliseconds in PLACED/);
  await db.run`CREATE TABLE notes (id INT PRIMARY KEY, note STRING) WITH (KAFKA_TOPIC = 'notes', PARTITIONS = 4, VALUE_FORMAT = 'JSON');
    CREATE TABLE noted AS SELECT n.id, note, price FROM notes n JOIN orders o ON n.id = o.id;`;
  await db.insert(
    "notes",
    ids.map((id) => ({ id, note: "x" })),
  );
  const prices = new Map<unknown, unknown>();
  for await (const { N_ID, PRICE } of db.query`SELECT * FROM noted EMIT CHANGES;`)
    if (prices.set(N_ID, PRICE).size === ids.length) break;
  assert.deepEqual(
    ids.map((id) => prices.get(id)),
    ["1.50", "2.50", "3.50", "4.50", "5.50", null],
  );
  const [described] = await db.run`DESCRIBE orders;`;
  assert.match(
    described?.warnings[1]?.message ?? "",
    /In CTAS_NOTED_\d+, 1 problem .*\n.*`PRICE` is DECIMAL\(10, 2\), but the JSON has "NaN"/,
  );
});

const templateOf = (text: string): TemplateStringsArray => Object.assign([text], { raw: [text] });

for (const guarantee of ["exactly_once_v2", "at_least_once"])
  test(`with ${guarantee}, a stream-table join finds the earlier CDC table row for each stream row`, async () => {
    const [table, stream, result] = [`items_${guarantee}`, `sales_${guarantee}`, `sold_${guarantee}`];
    await kafka.admin().topics.create([table, stream].map((name) => ({ name, partitions: 3 })));
    await using producer = kafka.producer();
    const write = async (ids: number[]): Promise<void> => {
      const changeOf = (id: number): string =>
        JSON.stringify({ before: null, after: { id, n: id }, source: {}, op: "c" });
      await Promise.all(ids.map((id) => producer.send(table, { key: `{"id":${id}}`, value: changeOf(id) })));
      // Another partitioner than Samsa's.
      await Promise.all(
        ids.map((id) => producer.send(stream, { key: `${id}`, value: '{"amount":1}', partition: id % 3 })),
      );
    };
    await write(Array.from({ length: 200 }, (_, id) => id));
    await db.with({ properties: { "processing.guarantee": guarantee } }).run(
      templateOf(`
      CREATE TABLE ${table} (id INT PRIMARY KEY, n INT) WITH (KAFKA_TOPIC = '${table}', FORMAT = 'JSON', ENVELOPE = 'DEBEZIUM');
      CREATE STREAM ${stream} (id INT KEY, amount INT) WITH (KAFKA_TOPIC = '${stream}', FORMAT = 'JSON');
      CREATE STREAM ${result} AS SELECT s.id AS id, n FROM ${stream} s LEFT JOIN ${table} t ON s.id = t.id;`),
    );
    let count = 0;
    for await (const { ID, N } of db.query(templateOf(`SELECT * FROM ${result} EMIT CHANGES LIMIT 205;`))) {
      assert.equal(N, ID);
      // These rows are written while the query is running.
      if (++count >= 200) await write([count]);
    }
    assert.equal(count, 205);
  });

test("a stream-table join over one topic sees the table's earlier rows although the stream starts at the latest offset", async () => {
  await kafka.admin().topics.create([{ name: "staff", partitions: 1 }]);
  await service.run`CREATE TABLE staff (id INT PRIMARY KEY, name STRING) WITH (KAFKA_TOPIC = 'staff', FORMAT = 'JSON');
    CREATE STREAM hires (id INT KEY, boss INT, name STRING) WITH (KAFKA_TOPIC = 'staff', FORMAT = 'JSON');
    INSERT INTO hires VALUES (1, 1, 'Ada');
    CREATE STREAM led AS SELECT boss, h.name AS name, s.name AS head FROM hires h LEFT JOIN staff s ON h.boss = s.id;
    INSERT INTO hires VALUES (2, 1, 'Bob');`;
  assert.deepEqual(await db.one`SELECT name, head FROM led EMIT CHANGES;`, { NAME: "Bob", HEAD: "Ada" });
});

test("a stream-table join waits for a table row that is behind an open transaction", async () => {
  await kafka.admin().topics.create(["stock", "sales"].map((name) => ({ name, partitions: 1 })));
  await db.run`CREATE TABLE stock (id INT PRIMARY KEY, n INT) WITH (KAFKA_TOPIC = 'stock', FORMAT = 'JSON', ENVELOPE = 'UNWRAPPED');
    CREATE STREAM sales (id INT KEY, amount INT) WITH (KAFKA_TOPIC = 'sales', FORMAT = 'JSON');
    CREATE STREAM sold AS SELECT s.id AS id, n FROM sales s LEFT JOIN stock t ON s.id = t.id;
    INSERT INTO sales VALUES (0, 1);`;
  await db.one`SELECT * FROM sold EMIT CHANGES;`;
  await using producer = kafka.producer();
  await using other = kafka.producer({ transactionalId: "stock" });
  const joined = db.one`SELECT n FROM sold WHERE id = 2 EMIT CHANGES;`;
  await other.transaction(async (transaction) => {
    await transaction.send("stock", { key: '{"id":1}', value: '{"n":1}' });
    await producer.send("stock", { key: '{"id":2}', value: '{"n":2}' });
    await producer.send("sales", { key: "2", value: '{"amount":1}' });
    // A join that does not wait has its result within this time.
    await Promise.race([joined, once(AbortSignal.timeout(1000), "abort")]);
  });
  assert.deepEqual(await joined, { N: 2 });
});

for (const format of ["AVRO", "JSON_SR"]) {
  test(`on a server without a registry, a query over ${format} fails instead of skipping or changing records`, async () => {
    const options = { ...common, serviceId: format };
    {
      await using first = await openSql({ ...options, registry: { url } });
      const topic = `encoded-${format}`;
      await first.run`CREATE STREAM encoded (n INT) WITH (KAFKA_TOPIC = ${topic}, PARTITIONS = 1, VALUE_FORMAT = ${format});`;
      await first.run`CREATE STREAM decoded WITH (VALUE_FORMAT = 'JSON') AS SELECT * FROM encoded;`;
    }
    const failure = Promise.withResolvers<string>();
    await using _second = await openSql({ ...options, logger: { ...silentLogger, error: failure.resolve } });
    assert.match(await failure.promise, /CSAS_DECODED.*ENCODED.*no schema registry/);
  });
}

test("on a SQL server without a user-defined function, the queries that depend on the function fail", async () => {
  const options = { ...common, serviceId: "replaced" };
  {
    await using first = await openSql({ ...options, functions: [scalar("HIDE", ["VARCHAR"], "VARCHAR", () => "***")] });
    await first.run`CREATE STREAM cards (card VARCHAR) WITH (KAFKA_TOPIC = 'cards', PARTITIONS = 1, VALUE_FORMAT = 'JSON');`;
    await first.run`CREATE STREAM added AS SELECT card FROM cards;`;
    await first.run`CREATE OR REPLACE STREAM added AS SELECT HIDE(card) AS card FROM cards;`;
    await first.run`CREATE STREAM removed AS SELECT HIDE(card) AS card FROM cards;`;
    await first.run`CREATE OR REPLACE STREAM removed AS SELECT card FROM cards;`;
    await first.run`CREATE STREAM unrelated AS SELECT card FROM cards;`;
    await first.run`CREATE STREAM unknown AS SELECT HIDE(card) AS card FROM unrelated;`;
    await first.run`CREATE STREAM downstream AS SELECT * FROM added;`;
  }
  const failed = new Set<string>();
  const { promise, resolve } = Promise.withResolvers<void>();
  const error = (message: string) => {
    const name = /^CSAS_([A-Z]+)_.*cannot execute.*HIDE/.exec(message)?.[1];
    if (name !== undefined) failed.add(name);
    // The queries fail in any order.
    if (failed.size === 3) resolve();
  };
  await using second = await openSql({ ...options, logger: { ...silentLogger, error } });
  await promise;
  await assert.rejects(second.run`DROP STREAM unrelated;`, /UNRELATED cannot be changed on this server/);
  await assert.rejects(second.run`CREATE STREAM unknown AS SELECT card FROM cards;`, /UNKNOWN cannot be changed/);
  assert.deepEqual([...failed].sort(), ["ADDED", "DOWNSTREAM", "REMOVED"]);
});

test("a SQL server that could not execute a DROP STREAM fails the stream's query instead of writing duplicates", async () => {
  const options = { ...common, serviceId: "dropped" };
  const functions = [scalar("HIDE", ["VARCHAR"], "VARCHAR", () => "***")];
  {
    await using first = await openSql({ ...options, functions });
    await first.run`CREATE STREAM pins (pin VARCHAR) WITH (KAFKA_TOPIC = 'pins', PARTITIONS = 1, VALUE_FORMAT = 'JSON');`;
    await first.run`CREATE STREAM copied AS SELECT pin FROM pins;`;
    await first.run`CREATE OR REPLACE STREAM copied AS SELECT HIDE(pin) AS pin FROM pins;`;
    await first.run`CREATE STREAM reader AS SELECT HIDE(pin) AS pin FROM copied;`;
  }
  {
    await using second = await openSql(options);
    await second.run`DROP STREAM copied;`;
  }
  const failure = Promise.withResolvers<string>();
  const error = (message: string) => message.startsWith("CSAS_") && failure.resolve(message);
  await using third = await openSql({ ...options, functions, logger: { ...silentLogger, error } });
  assert.match(await failure.promise, /^CSAS_COPIED.*COPIED is used by CSAS_READER/);
  await third.run`TERMINATE CSAS_READER_3; DROP STREAM copied; DROP STREAM reader; DROP STREAM pins;`;
});

test("a server that cannot execute an INSERT INTO query refuses DROP until the query is terminated", async () => {
  const options = { ...common, serviceId: "inserted" };
  await using first = await openSql({ ...options, functions: [scalar("HIDE", ["VARCHAR"], "VARCHAR", () => "***")] });
  await first.run`CREATE STREAM codes (code VARCHAR) WITH (KAFKA_TOPIC = 'codes', PARTITIONS = 1, VALUE_FORMAT = 'JSON');`;
  await first.run`CREATE STREAM merged AS SELECT code FROM codes;`;
  await first.run`INSERT INTO merged SELECT HIDE(code) AS code FROM codes;`;
  await first.run`INSERT INTO merged SELECT HIDE(code) AS code FROM codes;`;
  await first.run`TERMINATE INSERTQUERY_2;`;
  await using second = await openSql(options);
  await assert.rejects(second.run`DROP STREAM merged;`, /MERGED cannot be changed on this server.*INSERTQUERY_3/);
  await second.run`TERMINATE ALL;`;
  await second.run`DROP STREAM merged;`;
});

test("a SQL server without a schema registry names the missing registry when it cannot infer a topic's columns", async () => {
  await kafka.producer().send("with-schema", { value: Buffer.from([0, 0, 0, 0, 1, 14]) });
  await using plain = await openSql({
    ...common,
    logger: silentLogger,
    serviceId: "plain",
  });
  await assert.rejects(plain.run`CREATE STREAM inferred WITH (KAFKA_TOPIC = 'with-schema');`, /has no schema registry/);
});

test("a SQL server that lacks a user-defined overload does not fall back to the built-in function of the same name", async () => {
  const options = { ...common, serviceId: "overloaded" };
  const functions = [scalar("SQRT", ["INT"], "DOUBLE", () => -1)];
  await using first = await openSql({ ...options, functions });
  await first.run`CREATE STREAM areas (n INT, x DOUBLE) WITH (KAFKA_TOPIC = 'areas', PARTITIONS = 1, VALUE_FORMAT = 'JSON');`;
  await first.run`CREATE STREAM built_in AS SELECT SQRT(x) AS side FROM areas;`;
  await first.run`CREATE STREAM overloaded AS SELECT SQRT(n) AS side FROM areas;`;
  const errors: string[] = [];
  await using _second = await openSql({ ...options, logger: { ...silentLogger, error: (text) => errors.push(text) } });
  assert.equal(errors.length, 1);
  assert.match(
    errors.join(),
    /Statement 2 cannot be executed here: The user-defined function SQRT\(INT\w*\) does not exist/,
  );
});

test("CREATE infers no key format while the registry is unavailable, and PRINT still shows the records", async () => {
  await db.run`CREATE STREAM longs (id BIGINT KEY, n INT)
    WITH (KAFKA_TOPIC = 'longs', PARTITIONS = 1, KEY_FORMAT = 'AVRO', VALUE_FORMAT = 'JSON');`;
  await db.run`INSERT INTO longs VALUES (10000, 1);`;
  const options = { ...common, serviceId: "outage" };
  await using other = await openSql({ ...options, registry: { url: `${url}/gone` } });
  await assert.rejects(
    other.run`CREATE STREAM longs (id BIGINT KEY) WITH (KAFKA_TOPIC = 'longs');`,
    /cannot be fetched/,
  );
  const lines: string[] = [];
  for await (const line of other.print("longs", { from: "earliest", limit: 1 })) lines.push(line);
  assert.match(lines.join(), /"N":1/);
});

async function warningsOf(statements: string): Promise<string> {
  const results = await db.run([statements] as never);
  return results.flatMap(({ warnings }) => warnings.map(({ message }) => message)).join();
}

test("CREATE warns of cut times in Protobuf only if SQL has not generated the schema", async () => {
  const own = `CREATE STREAM moments (t TIMESTAMP) WITH (KAFKA_TOPIC='moments', PARTITIONS=1, VALUE_FORMAT='PROTOBUF');
    INSERT INTO moments VALUES ('2026-01-01T00:00:00.123'); DESCRIBE moments;
    CREATE STREAM named_moments WITH (VALUE_SCHEMA_FULL_NAME='Moment') AS SELECT * FROM moments;
    CREATE STREAM reread (t TIMESTAMP) WITH (KAFKA_TOPIC='NAMED_MOMENTS', VALUE_FORMAT='PROTOBUF');`;
  assert.equal(await warningsOf(own), "");
  const finer = `CREATE STREAM finer (t VARCHAR) WITH (KAFKA_TOPIC='moments', VALUE_FORMAT='PROTOBUF');
    INSERT INTO finer VALUES ('2026-01-01T00:00:00.123456Z'); DESCRIBE moments;`;
  assert.match(await warningsOf(finer), /Times are cut/);
  const named = `CREATE STREAM shared_moments (t TIMESTAMP)
    WITH (KAFKA_TOPIC='shared_moments', PARTITIONS=1, VALUE_FORMAT='PROTOBUF', VALUE_SCHEMA_FULL_NAME='Moment');`;
  assert.match(await warningsOf(named), /Times are cut/);
});

test("CREATE with PROTOBUF_NOSR warns once if the topic has records already", async () => {
  const create = (name: string): string =>
    `CREATE STREAM ${name} (n INT) WITH (KAFKA_TOPIC='bare', PARTITIONS=1, VALUE_FORMAT='PROTOBUF_NOSR');`;
  assert.equal(await warningsOf(`${create("bare")} INSERT INTO bare VALUES (1);`), "");
  assert.match(await warningsOf(create("bare_again")), /sint32/);
  assert.equal(await warningsOf(`DESCRIBE bare_again; ${create("IF NOT EXISTS bare_again")}`), "");
  assert.equal(await warningsOf(create("bare").replace("CREATE", "CREATE OR REPLACE")), "");
});

test("CREATE warns if a result gives the Protobuf field numbers of its topic to other columns or types", async () => {
  await db.run`CREATE STREAM pairs (a BIGINT, b BIGINT) WITH (KAFKA_TOPIC='pairs', PARTITIONS=1, VALUE_FORMAT='PROTOBUF');`;
  for (const [index, columns] of ["a, b, 1 AS c", "b, a", "a, b > 0 AS b"].entries()) {
    const create = (name: string, list: string): string =>
      `CREATE STREAM ${name}${index} WITH (KAFKA_TOPIC='pairs${index}') AS SELECT ${list} FROM pairs;`;
    const results = await db.run([create("earlier", "a, b") + create("later", columns)] as never);
    const counts = results.map(
      ({ warnings }) => warnings.filter(({ message }) => /field numbers/.test(message)).length,
    );
    assert.deepEqual(counts, [0, index === 0 ? 0 : 1], columns);
  }
});

test("CREATE does not warn of Protobuf field numbers if names differ only in case, or if a result keeps its columns", async () => {
  await db.run`CREATE STREAM twins (a BIGINT, b BIGINT) WITH (KAFKA_TOPIC='twins', PARTITIONS=1, VALUE_FORMAT='PROTOBUF');`;
  const statements = [
    ["capitals", "a, b"],
    ["lowered", "a AS `a`, b AS `b`"],
    ["swapped", "b, a"],
    ["swapped", "b, a"],
  ].map(([name, list]) => `CREATE OR REPLACE STREAM ${name} WITH (KAFKA_TOPIC='copies') AS SELECT ${list} FROM twins;`);
  const results = await db.run([statements.join("")] as never);
  const warned = results.map(({ warnings }) => warnings.some(({ message }) => /field numbers/.test(message)));
  assert.deepEqual(warned, [false, false, true, false]);
});
