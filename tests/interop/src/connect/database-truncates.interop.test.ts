/** A TRUNCATE that PostgreSQL sends must not hide what else its transaction does without sending it. */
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

const whileUnlogged = (statement: string): string =>
  `ALTER TABLE plain SET UNLOGGED; ${statement}; ALTER TABLE plain SET LOGGED`;
const reloadParted = "TRUNCATE parted; INSERT INTO parted VALUES (1), (2)";
const reloadPlain = "TRUNCATE plain; INSERT INTO plain VALUES (1), (2)";

for (const [event, transactions] of Object.entries({
  "a partition is truncated": [`${reloadParted}; TRUNCATE low`],
  "a partition is truncated and partly filled again": [`${reloadParted}; TRUNCATE low; INSERT INTO parted VALUES (1)`],
  "a partition is truncated, although as many rows follow": [
    `${reloadParted}; TRUNCATE low`,
    "INSERT INTO parted VALUES (3), (4)",
  ],
  "a subtransaction updates rows without the WAL": [
    `BEGIN; ${reloadPlain}; SAVEPOINT s; ${whileUnlogged("UPDATE plain SET v = 1")}; RELEASE s;
    GRANT SELECT ON plain TO public; COMMIT`,
  ],
  "rows are inserted without the WAL": [`TRUNCATE plain; ${whileUnlogged("INSERT INTO plain VALUES (1)")}`],
  "rows are updated without the WAL": [`${reloadPlain}; ${whileUnlogged("UPDATE plain SET v = 1")}`],
  "rows are deleted without the WAL": [`${reloadPlain}; ${whileUnlogged("DELETE FROM plain")}`],
})) {
  cases.set(`the status names a table in whose truncating transaction ${event}`, async (create) => {
    const shop = await start(create);
    await runWhileStopped(shop, transactions);
    assert.match(await shop.status(), /public.(parted|plain) may have changed after its TRUNCATE/);
  });
}

for (const [event, transactions] of Object.entries({
  "fill and truncate a partition": ["TRUNCATE parted", "INSERT INTO parted VALUES (1)", "TRUNCATE low"],
  "update rows without the WAL": [reloadPlain, whileUnlogged("UPDATE plain SET v = 1"), "VACUUM FULL plain"],
})) {
  cases.set(`the status names a table if transactions after its TRUNCATE ${event}`, async (create) => {
    const shop = await start(create);
    await runWhileStopped(shop, transactions);
    assert.match(await shop.status(), /public.(parted|plain) may have changed after its TRUNCATE/);
  });
}

cases.set("the status names a table in which an attached partition replaces truncated rows", async (create) => {
  const shop = await start(create);
  await runWhileStopped(shop, [
    `ALTER TABLE parted ADD note text; ${reloadParted}`,
    "CREATE TABLE staged (LIKE parted); INSERT INTO staged VALUES (100), (101)",
    "TRUNCATE low; ALTER TABLE parted ATTACH PARTITION staged DEFAULT",
  ]);
  await shop.operations("parted", "r101");
  // The status is published after the records, so it could still have a warning that was withdrawn.
  await shop.sql.unsafe("DROP TABLE plain");
  await shop.untilStatus(/public.plain was dropped/);
  assert.match(await shop.status(), /public.parted may have changed after its TRUNCATE/);
});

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

cases.set("changes continue while a truncated table is locked, and its rows are counted later", async (create) => {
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
const fillAndTruncate = "INSERT INTO parted VALUES (100); TRUNCATE high";

for (const [event, statements] of Object.entries({
  "filled and truncated": `${newPartition}; ${fillAndTruncate}`,
  "filled, truncated and filled again": `${newPartition}; ${fillAndTruncate}; INSERT INTO parted VALUES (101)`,
  "without an index, and truncated between two inserts": `ALTER TABLE parted DROP CONSTRAINT parted_pkey;
    BEGIN; SAVEPOINT s; ${newPartition}; ${fillAndTruncate}; INSERT INTO parted VALUES (101); COMMIT`,
})) {
  cases.set(`the status names a partition that one transaction has created, ${event}`, async (create) => {
    const shop = await start(create);
    await runWhileStopped(shop, [statements]);
    assert.match(await shop.status(), /public.high was created and filled in one transaction/);
  });
}

cases.set("the status names a truncated new partition that a later transaction has filled", async (create) => {
  const shop = await start(create);
  await runWhileStopped(shop, [`${newPartition}; ${fillAndTruncate}`, "INSERT INTO parted VALUES (101)"]);
  assert.match(await shop.status(), /public.high was created and filled in one transaction/);
});

cases.set("the status names a truncated new partition that is locked, and that no list names", async (create) => {
  const shop = await create(tables);
  await shop.configure({ "table.include.list": "public.parted,public.marks" });
  await shop.operations("marks", "r0");
  await shop.sql.unsafe(`${newPartition}; ${fillAndTruncate}; COMMIT; LOCK high; SELECT pg_sleep(3)`);
  await shop.untilStatus(/public.high was created and filled in one transaction/);
});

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

testDatabaseCases("the PostgreSQL source reports changes that a TRUNCATE in the same transaction hides", cases);
