/** Materialized views on a node. */

import assert from "node:assert/strict";
import { after, type TestContext, test } from "node:test";
import { json } from "@samsa/client";
import { Deadline } from "@samsa/client/internals";
import { silentLogger } from "@samsa/env";
import { rebuild } from "@samsa/streams";
import { describeStreamsGroup } from "@samsa/streams/internals";
import { fromBeginningSession, querySortedJsonRows, startTestNodeFixture } from "../../../tools/node-fixture.ts";
import { readTopicRecords, type TopicRecord } from "../../engine/topics/topic-records.ts";
import { openSql } from "../../serving/program/open-sql.ts";
import { openSqlService } from "../../serving/service/open-service.ts";
import { terminateCluster } from "../../serving/service/statements/terminate-cluster.ts";

after(() => service[Symbol.asyncDispose]());
const { brokers, kafka, directory } = await startTestNodeFixture();
const open = (name: string) =>
  openSqlService({ brokers, stateDirectory: `${directory}/${name}`, logger: silentLogger });
let service = await open("first");
const run = (text: string) => service.execute(text, { properties: new Map(), variables: new Map() });
const waiting = { timeout: 60_000 };
const becomes = (t: TestContext, query: string, rows: readonly string[]) =>
  t.waitFor(async () => assert.deepEqual(await querySortedJsonRows(service, query), rows), waiting);
const described = async (name: string) => JSON.stringify(await run(`DESCRIBE ${name};`));

await run(`CREATE STREAM orders (customer INT, cents INT) WITH (KAFKA_TOPIC = 'orders', FORMAT = 'JSON', PARTITIONS = 3);
  CREATE TABLE customers (id INT PRIMARY KEY, name VARCHAR, city VARCHAR) WITH (KAFKA_TOPIC = 'customers', FORMAT = 'JSON', PARTITIONS = 2);
  INSERT INTO customers VALUES (1, 'Ann', 'Oslo'); INSERT INTO customers VALUES (2, 'Bo', NULL);
  INSERT INTO orders VALUES (1, 500); INSERT INTO orders VALUES (2, 300); INSERT INTO orders VALUES (1, 100);`);

test("a view has the earlier rows, follows an update, and is a table, a push query and a topic", async (t) => {
  await run(`CREATE MATERIALIZED VIEW turnover AS
    SELECT sum(cents) AS totalCents, c.city FROM orders JOIN customers c ON c.id = customer GROUP BY 2;`);
  await becomes(t, "SELECT * FROM turnover;", ["[300,null]", '[600,"Oslo"]']);
  await kafka.admin().groups.caughtUp([...service.runningQueries.values()][0]?.applicationId ?? "");
  const followed = await service.query("SELECT * FROM turnover EMIT CHANGES LIMIT 4;", fromBeginningSession, t);
  assert(followed.type === "rows");
  const changes: string[] = [];
  for await (const { columns, isDeletion } of followed.rows)
    if (changes.push(`${isDeletion ? "-" : "+"}${columns}`) === 2)
      await run("INSERT INTO customers VALUES (1, 'Ann', 'Lund');");
  assert.deepEqual(changes.sort(), ["+300,", "+600,Lund", "+600,Oslo", "-,Oslo"]);
  await becomes(t, "SELECT totalcents FROM turnover WHERE city IN ('Lund', 'Oslo');", ["[600]"]);
  const table = await kafka.table("turnover", { key: json(), value: json() });
  assert.deepEqual(table.rows.get("Lund"), { totalCents: 600, city: "Lund" });
  assert.deepEqual(table.rows.get(null), { totalCents: 300, city: null });
  assert.equal(table.rows.size, 2);
  await table.close();
  await run("CREATE TABLE inferred WITH (KAFKA_TOPIC = 'turnover');");
  await becomes(t, "SELECT totalcents, city FROM inferred;", ["[300,null]", '[600,"Lund"]']);
  await run("DROP TABLE inferred;");
  assert.match(await described("turnover"), /read of ORDERS: 100 % \(3 of 3 offsets\).*result-4: 2 rows/);
});

test("a server that has left a view's group returns with another process id, which decides the next tie", async (t) => {
  const [running] = service.runningQueries.values();
  assert(running !== undefined);
  const processId = (): Promise<string> =>
    t.waitFor(async () => {
      const deadline = new Deadline(kafka.cluster.world.clock, waiting.timeout);
      const [member] = (await describeStreamsGroup(kafka, running.applicationId, deadline))?.members ?? [];
      return member?.processId ?? assert.fail("the group is empty");
    }, waiting);
  const before = await processId();
  await running.leaveUntil(async () => {});
  assert.notEqual(await processId(), before);
  await becomes(t, "SELECT * FROM turnover;", ["[300,null]", '[600,"Lund"]']);
});

test("a view over a view continues on a server without local state, after its source has got more partitions", async (t) => {
  await run("CREATE MATERIALIZED VIEW best AS SELECT max(totalCents), count(*) FROM turnover;");
  await becomes(t, "SELECT * FROM best;", ["[600,2]"]);
  await service[Symbol.asyncDispose]();
  await kafka.admin().topics.addPartitions([{ name: "orders", partitions: 5 }]);
  await t.waitFor(
    () => kafka.producer({ value: json() }).send("orders", { partition: 4, value: { customer: 2, cents: 400 } }),
    waiting,
  );
  service = await open("second");
  await becomes(t, "SELECT * FROM best;", ["[700,2]"]);
  assert.deepEqual(
    [...service.runningQueries.values()].flatMap((query) => query.listProblems()),
    [],
  );
});

test("a dropped view takes its topic along, and no view is created on a topic with other rows", async (t) => {
  await assert.rejects(run("DROP MATERIALIZED VIEW turnover;"), /used by BEST. DROP these views first/);
  await assert.doesNotReject(run("EXPLAIN best;"));
  await run(`DROP MATERIALIZED VIEW best; DROP MATERIALIZED VIEW turnover;
    CREATE MATERIALIZED VIEW turnover AS SELECT count(*) FROM orders WHERE cents < 0 UNION ALL VALUES (7);`);
  await becomes(t, "SELECT count FROM turnover WHERE ROWOFFSET >= 0;", ["[0]", "[7]"]);
  await kafka.producer().send("foreign", { value: "kept" });
  await assert.rejects(
    run("CREATE MATERIALIZED VIEW f WITH (KAFKA_TOPIC = 'foreign') AS SELECT * FROM orders;"),
    /empty and compacted/,
  );
});

test("EMIT FINAL writes each window of a backlog once and releases it, and a late row is counted", async (t) => {
  await run(`CREATE STREAM clicks (page INT, ts TIMESTAMP, WATERMARK FOR ts AS ts - INTERVAL '5' SECOND)
    WITH (KAFKA_TOPIC = 'clicks', FORMAT = 'JSON', PARTITIONS = 3);`);
  const producer = kafka.producer({ value: json() });
  const click = (second: number) =>
    producer.send("clicks", { partition: second % 3, value: { page: second % 2, ts: 1000 * second } });
  await Promise.all([...Array(3610).keys(), 0].map(click));
  await run(`CREATE MATERIALIZED VIEW minutes AS
    SELECT page, window_start, count(*) AS n FROM TUMBLE(clicks, ts, INTERVAL '1' MINUTE) GROUP BY 1, 2 EMIT FINAL;`);
  await becomes(t, "SELECT count(*), min(n), max(n) FROM minutes;", ["[120,30,30]"]);
  assert.match(await described("minutes"), /late rows: 1\\naggregate-1: 2 rows/);
});

test("a template's parameters reach a query that only the standard accepts, and equal names are numbered", async () => {
  await using sql = await openSql({
    brokers,
    stateDirectory: `${directory}/program`,
    logger: silentLogger,
    dialect: "ksqldb",
  });
  assert.deepEqual(await sql.all`SELECT lower(name), lower(${"'X"}) FROM customers WHERE id = ${2}`, [
    { lower: "bo", lower_2: "'x" },
  ]);
});

test("a view whose stored fingerprint differs is stopped with the remedy, and can be dropped", async (t) => {
  await run("CREATE MATERIALIZED VIEW same AS SELECT count(*) FROM orders;");
  const topic = (await kafka.admin().topics.list()).find(({ name }) => name.endsWith("-statements"))?.name ?? "";
  let last: TopicRecord | undefined;
  const reading = { endsWithLast: true, signal: t.signal };
  for await (const records of readTopicRecords(kafka, new Map([[topic, { last: 1 }]]), reading)) last = records.at(-1);
  const logged = JSON.parse(String(last?.value));
  const statement = "CREATE MATERIALIZED VIEW other AS SELECT count(cents) FROM orders;";
  await kafka.admin().topics.create([{ name: "other" }]);
  await kafka.producer().send(topic, { value: JSON.stringify({ ...logged, after: last?.offset, statement }) });
  await t.waitFor(async () => assert.match(await described("other"), /another plan for OTHER.*REFRESH/), waiting);
  await becomes(t, "SELECT * FROM same;", ["[4]"]);
  await run("DROP MATERIALIZED VIEW other; DROP MATERIALIZED VIEW same;");
});

test("a view of 0.10 keeps its functions, also when its statement is repeated, and a new one has the corrected ones", async (t) => {
  const dialect = "SET 'samsa.sql.dialect' = 'postgresql';";
  const define = (name: string): string =>
    `MATERIALIZED VIEW ${name} AS SELECT id, floor(100 * rate ^ 1)::int AS n FROM rates;`;
  await run(`${dialect} CREATE TABLE rates (id int PRIMARY KEY, rate numeric(5, 2)); INSERT INTO rates VALUES (1, 1.15);
    CREATE ${define("corrected")}`);
  const topic = (await kafka.admin().topics.list()).find(({ name }) => name.endsWith("-statements"))?.name ?? "";
  let last: TopicRecord | undefined;
  const reading = { endsWithLast: true, signal: t.signal };
  for await (const records of readTopicRecords(kafka, new Map([[topic, { last: 1 }]]), reading)) last = records.at(-1);
  const { hasCorrections, ...logged } = JSON.parse(String(last?.value));
  assert.equal(hasCorrections, true);
  const statement = logged.statement.replace(/corrected/gi, "kept");
  await kafka.admin().topics.create([{ name: "kept" }]);
  const older = { ...logged, after: last?.offset, statement, fingerprint: logged.fingerprint.replace("+0.11", "") };
  await kafka.producer().send(topic, { value: JSON.stringify(older) });
  await becomes(t, "SELECT n FROM corrected;", ["[115]"]);
  await becomes(t, "SELECT n FROM kept;", ["[114]"]);
  for (const name of ["kept", "corrected"])
    assert.match(
      JSON.stringify(await run(`${dialect} CREATE OR REPLACE ${define(name)}`)),
      /has this definition already/,
    );
  await run(`${dialect} DROP MATERIALIZED VIEW kept; DROP MATERIALIZED VIEW corrected; DROP TABLE rates;`);
});

test("a rebuild of a view's application is refused, because the topic would keep stale rows", async () => {
  const applicationId = [...service.runningQueries.values()][0]?.applicationId ?? "";
  await assert.rejects(rebuild({ kafka, applicationId }), /is a query of SQL/);
});

test("terminating the cluster drops the views, but only if their topics are listed", async () => {
  await assert.rejects(terminateCluster(service, ["turnover"]), /deleteTopicList: .*minutes/);
  await terminateCluster(service, [".*"]);
  assert.match(JSON.stringify(await run("SHOW TABLES;")), /"tables":\[\]/);
  const topics = (await kafka.admin().topics.list()).map(({ name }) => name);
  assert.deepEqual(
    ["orders", "turnover", "minutes"].filter((name) => topics.includes(name)),
    ["orders"],
  );
});
