/** A TRUNCATE that PostgreSQL sends gives partitions new files, which must not count as a truncation without a record. */
import assert from "node:assert/strict";
import { type CopiedDatabase, eventually } from "./copied-database.ts";
import { type DatabaseCase, testDatabaseCases } from "./database-cases.ts";

const cases = new Map<string, DatabaseCase>();

const tables = `CREATE TABLE parted (id int PRIMARY KEY, v int) PARTITION BY RANGE (id);
  CREATE TABLE low PARTITION OF parted FOR VALUES FROM (0) TO (100); CREATE TABLE plain (LIKE parted INCLUDING ALL);
  CREATE TABLE marks (id int PRIMARY KEY); INSERT INTO marks VALUES (0);
  CREATE PUBLICATION whole FOR ALL TABLES WITH (publish_via_partition_root)`;

async function start(create: Parameters<DatabaseCase>[0]): Promise<CopiedDatabase> {
  const shop = await create(tables);
  await shop.configure({ "publication.name": "whole", "skipped.operations": "none" });
  await shop.operations("marks", "r0");
  await shop.sql.unsafe("INSERT INTO marks VALUES (1)");
  await shop.operations("marks", "c1");
  return shop;
}

/** Runs the transactions while the connector is stopped, and resolves when it has read them. */
async function runWhileStopped(shop: CopiedDatabase, transactions: readonly string[]): Promise<void> {
  await shop.stop();
  for (const statements of transactions) await shop.sql.unsafe(statements);
  await shop.sql.unsafe("INSERT INTO marks VALUES (2)");
  await shop.request("PUT", "/resume");
  await shop.operations("marks", "c2");
  await shop.sql.unsafe("INSERT INTO marks VALUES (3)");
  await shop.operations("marks", "c3");
}

const reloadParted = "TRUNCATE parted; INSERT INTO parted VALUES (1), (2)";
const reloadPlain = "TRUNCATE plain; INSERT INTO plain VALUES (1), (2)";

const reload = `${reloadParted}; ${reloadPlain}`;
const inBoth = (statement: string): string =>
  ["parted", "plain"].map((table) => statement.replaceAll("$", table)).join(";");

for (const [condition, transactions] of Object.entries({
  "its transaction fills the table": [`${reload}; ${inBoth("UPDATE $ SET v = 1; DELETE FROM $ WHERE id = 1")}`],
  "a subtransaction fills the table": [
    `BEGIN; ${inBoth("TRUNCATE $; SAVEPOINT s; INSERT INTO $ VALUES (1); RELEASE s")}; COMMIT`,
  ],
  "later transactions change the rows": [
    reload,
    inBoth("UPDATE $ SET v = 1 WHERE id = 1; INSERT INTO $ VALUES (3), (4)"),
    inBoth("DELETE FROM $ WHERE id = 4"),
    `BEGIN; ${inBoth("DELETE FROM $")}; ROLLBACK`,
  ],
  "it is in a subtransaction": [`BEGIN; SAVEPOINT s; ${reload}; COMMIT`],
  "its transaction alters the filled table": [`${reload}; ${inBoth("ALTER TABLE $ ADD CHECK (id > 0)")}`],
  "later transactions fill and alter the table": [
    inBoth("TRUNCATE $"),
    inBoth("INSERT INTO $ VALUES (1); CREATE INDEX ON $ (v)"),
    inBoth("ALTER TABLE $ ADD CHECK (id > 0)"),
  ],
  "a partition is attached and then filled": [
    reload,
    `CREATE TABLE high (LIKE parted); ALTER TABLE parted ATTACH PARTITION high DEFAULT;
    INSERT INTO parted VALUES (100), (3)`,
    "INSERT INTO parted VALUES (101)",
  ],
  "another one follows": [`${reload}; TRUNCATE low`, reload],
})) {
  cases.set(`a TRUNCATE leaves no warning if ${condition}`, async (create) => {
    const shop = await start(create);
    await runWhileStopped(shop, transactions);
    await eventually(async () => assert.doesNotMatch(await shop.status(), /trace/));
  });
}

cases.set("a TRUNCATE leaves no warning if the connector restarts right after it", async (create) => {
  const shop = await start(create);
  await shop.sql.unsafe(`${reload}; COMMIT; DELETE FROM marks`);
  await shop.operations("marks", "d1");
  await runWhileStopped(shop, []);
  assert.doesNotMatch(await shop.status(), /trace/);
});

cases.set("changes continue while a truncated table is locked", async (create) => {
  const shop = await start(create);
  await shop.stop();
  await shop.sql.unsafe(reload);
  await shop.sql.begin(async (locking) => {
    await locking.unsafe("LOCK parted, plain");
    await runWhileStopped(shop, ["INSERT INTO marks VALUES (9)"]);
  });
  await eventually(async () => assert.doesNotMatch(await shop.status(), /trace/));
});

const newPartition = "CREATE TABLE high PARTITION OF parted DEFAULT";
cases.set("a new partition that is altered between two inserts leaves no warning", async (create) => {
  const shop = await start(create);
  await runWhileStopped(shop, [
    `${newPartition}; INSERT INTO parted VALUES (100); CREATE INDEX ON high (v); INSERT INTO parted VALUES (101)`,
  ]);
  assert.doesNotMatch(await shop.status(), /trace/);
});

cases.set("a partition that is created, truncated and then filled leaves no warning", async (create) => {
  const shop = await start(create);
  await runWhileStopped(shop, [`${newPartition}; TRUNCATE high; INSERT INTO parted VALUES (100), (1), (101)`]);
  assert.doesNotMatch(await shop.status(), /trace/);
});

testDatabaseCases("the PostgreSQL source reports no problem for a TRUNCATE that it gets", cases);
