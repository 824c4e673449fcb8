/** Queries whose next records are deleted before they read them. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { silentLogger } from "@samsa/env";
import {
  fromBeginningSession,
  querySortedJsonRows,
  startTestNodeFixture,
  waitUntil,
} from "../../../tools/node-fixture.ts";
import { openSqlService } from "../../serving/service/open-service.ts";
import type { SqlService } from "../../serving/service/sql-service.ts";

const { brokers, kafka, directory } = await startTestNodeFixture();
const open = () => openSqlService({ brokers, stateDirectory: directory, logger: silentLogger });

test("SHOW QUERIES reports only the unread ones of the records that were deleted while the server was stopped", async () => {
  const producer = kafka.producer();
  const send = (partition: number, key: string) => producer.send("stock", { partition, key, value: '{"n":1}' });
  {
    await using service = await open();
    await service.execute(
      `CREATE TABLE stock (id VARCHAR PRIMARY KEY, n INT) WITH (KAFKA_TOPIC='stock', VALUE_FORMAT='JSON', PARTITIONS=2, CLEANUP_POLICY='delete');
       CREATE TABLE copied AS SELECT * FROM stock;`,
      fromBeginningSession,
    );
    await Promise.all([send(0, "a"), send(1, "b")]);
    await waitUntil(async () => (await querySortedJsonRows(service, "SELECT * FROM copied;")).length === 2);
  }
  await send(0, "unread");
  await kafka.admin().records.delete([2, 1].map((offset, partition) => ({ topic: "stock", partition, offset })));
  await Promise.all([send(0, "c"), send(1, "d")]);
  await using service = await open();
  await waitUntil(async () => (await querySortedJsonRows(service, "SELECT * FROM copied;")).length === 4);
  const status = JSON.stringify(await service.execute("SHOW QUERIES;", fromBeginningSession));
  assert.match(status, /stock-0 no longer has offset 1, so the query continues at 2/);
  assert.doesNotMatch(status, /stock-1/);
});

test("a push query reports records that were deleted while its reader was slow", async () => {
  await using service = await open();
  await service.execute(
    "CREATE STREAM lines (line VARCHAR) WITH (KAFKA_TOPIC='lines', VALUE_FORMAT='KAFKA', PARTITIONS=1);",
    fromBeginningSession,
  );
  const producer = kafka.producer();
  // These are more than the query fetches ahead.
  const count = 30;
  for (let index = 0; index < count; index++) await producer.send("lines", { value: "x".repeat(900_000) });
  await producer.send("lines", { value: "x" });
  const { signal } = new AbortController();
  const result = await service.query("SELECT LEN(line) FROM lines EMIT CHANGES;", fromBeginningSession, { signal });
  assert(result.type === "rows");
  for await (const { columns } of result.rows) {
    if (columns[0] === 1) break;
    await kafka.admin().records.delete([{ topic: "lines", partition: 0, offset: count }]);
  }
  assert.match(result.problems?.summary ?? "", /lines-0 no longer has offset \d+, so the query continues at 30/);
});

test("SHOW QUERIES reports a query whose offsets were lost while the server was stopped, but no new query", async () => {
  {
    await using service = await open();
    await service.execute(
      `CREATE STREAM visits (n INT) WITH (KAFKA_TOPIC='visits', VALUE_FORMAT='JSON', PARTITIONS=1);
       INSERT INTO visits VALUES (1);
       CREATE STREAM expired AS SELECT * FROM visits;`,
      fromBeginningSession,
    );
    await waitUntil(async () => (await querySortedJsonRows(service, "SELECT * FROM expired;")).length === 1);
  }
  const { groups } = kafka.admin();
  await groups.delete((await groups.list()).map(({ groupId }) => groupId).filter((id) => id.includes("CSAS_EXPIRED")));
  await using service = await open();
  await service.execute("INSERT INTO expired SELECT * FROM visits;", fromBeginningSession);
  await waitUntil(async () => (await querySortedJsonRows(service, "SELECT * FROM expired;")).length === 3);
  const status = JSON.stringify(await service.execute("SHOW QUERIES;", fromBeginningSession));
  assert.match(status, /In CSAS_EXPIRED[^"]*no committed offsets/);
  assert.equal(status.match(/no committed offsets/g)?.length, 1);
});

test("a query's problem outlasts a restart of the server, and its acknowledgement does too", async () => {
  const codesOf = async ({ problems }: SqlService) =>
    (await problems.list()).filter((each) => /CSAS_PAID/.test(JSON.stringify(each))).map(({ code }) => code);
  {
    await using service = await open();
    await service.execute(
      `CREATE STREAM payments (n INT) WITH (KAFKA_TOPIC='payments', VALUE_FORMAT='JSON', PARTITIONS=1);
       CREATE STREAM paid AS SELECT * FROM payments;`,
      fromBeginningSession,
    );
    const producer = kafka.producer();
    for (const value of ["{", '{"n":1}']) await producer.send("payments", { value });
    await waitUntil(async () => (await querySortedJsonRows(service, "SELECT * FROM paid;")).length === 1);
    assert.equal((await codesOf(service)).length, 1);
  }
  {
    await using service = await open();
    await waitUntil(async () => (await codesOf(service)).length === 1);
    const [id = ""] = /CSAS_PAID_\d+/.exec(JSON.stringify(await service.problems.list())) ?? [];
    await service.problems.acknowledge(id, {});
  }
  await using service = await open();
  await service.execute("INSERT INTO payments VALUES (2);", fromBeginningSession);
  await waitUntil(async () => (await querySortedJsonRows(service, "SELECT * FROM paid;")).length === 2);
  assert.deepEqual(await codesOf(service), []);
});

async function recreate(name: string): Promise<void> {
  await kafka.admin().topics.delete([name]);
  await kafka.admin().topics.create([{ name, partitions: 1 }]);
}

const waitForReport = (service: SqlService, report: RegExp) =>
  waitUntil(async () => report.test(JSON.stringify(await service.execute("SHOW QUERIES;", fromBeginningSession))));

test("a query that began at the end of a topic reads all records of the recreated topic, also after CREATE OR REPLACE", async () => {
  {
    await using service = await open();
    await service.execute(
      `CREATE STREAM clicks (n INT) WITH (KAFKA_TOPIC='clicks', VALUE_FORMAT='JSON', PARTITIONS=1);
       INSERT INTO clicks VALUES (0);
       CREATE STREAM later AS SELECT * FROM clicks;
       CREATE OR REPLACE STREAM later AS SELECT * FROM clicks WHERE n >= 0;`,
      { ...fromBeginningSession, properties: new Map([["auto.offset.reset", "latest"]]) },
    );
  }
  await recreate("clicks");
  const producer = kafka.producer();
  for (const n of [1, 2]) await producer.send("clicks", { value: JSON.stringify({ n }) });
  await using service = await open();
  await waitUntil(async () => (await querySortedJsonRows(service, "SELECT * FROM later;")).length === 2);
  await waitForReport(service, /In CSAS_LATER[^"]*clicks was deleted and created again/);
});

test("SHOW QUERIES reports a source table whose topic was recreated and is still empty", async () => {
  {
    await using service = await open();
    await service.execute(
      "CREATE SOURCE TABLE prices (id VARCHAR PRIMARY KEY, n INT) WITH (KAFKA_TOPIC='prices', VALUE_FORMAT='JSON', PARTITIONS=1);",
      fromBeginningSession,
    );
  }
  await recreate("prices");
  await using service = await open();
  await waitForReport(service, /In CST_PRICES[^"]*prices was deleted and created again/);
});

test("SHOW QUERIES reports lost offsets of a query that has written no row, if records were deleted", async () => {
  const { groups } = kafka.admin();
  const groupIds = async () => (await groups.list()).map(({ groupId }) => groupId).filter((id) => id.includes("RARE"));
  {
    await using service = await open();
    await service.execute(
      `CREATE STREAM levels (n INT) WITH (KAFKA_TOPIC='levels', VALUE_FORMAT='JSON', PARTITIONS=1);
       INSERT INTO levels VALUES (1);
       CREATE STREAM rare AS SELECT * FROM levels WHERE n > 1;`,
      fromBeginningSession,
    );
    await waitUntil(
      async () => (await Promise.all((await groupIds()).map((id) => groups.offsets(id)))).flat().length > 0,
    );
  }
  await groups.delete(await groupIds());
  await kafka.admin().records.delete([{ topic: "levels", partition: 0, offset: 1 }]);
  await using service = await open();
  await waitForReport(service, /In CSAS_RARE[^"]*no committed offsets/);
});

test("a join of a stream and a table over one topic reads all records of the recreated topic", async () => {
  {
    await using service = await open();
    await service.execute(
      `CREATE STREAM moves (id VARCHAR KEY, n INT) WITH (KAFKA_TOPIC='moves', VALUE_FORMAT='JSON', PARTITIONS=1);
       CREATE TABLE places (id VARCHAR PRIMARY KEY, n INT) WITH (KAFKA_TOPIC='moves', VALUE_FORMAT='JSON');
       INSERT INTO moves VALUES ('old', 0);
       CREATE STREAM placed AS SELECT m.id, m.n FROM moves m LEFT JOIN places p ON m.id = p.id;`,
      { ...fromBeginningSession, properties: new Map([["auto.offset.reset", "latest"]]) },
    );
  }
  await recreate("moves");
  await kafka.producer().send("moves", { key: "new", value: '{"n":1}' });
  await using service = await open();
  await waitUntil(async () => (await querySortedJsonRows(service, "SELECT * FROM placed;")).length === 1);
});
