/** Changes that PostgreSQL does not send, and whose traces are gone or older than what the connector has stored. */
import assert from "node:assert/strict";
import { type CopiedDatabase, eventually } from "./copied-database.ts";
import { type DatabaseCase, testDatabaseCases } from "./database-cases.ts";

const cases = new Map<string, DatabaseCase>();

const tables = `CREATE TABLE parted (id int PRIMARY KEY, v int) PARTITION BY RANGE (id);
  CREATE TABLE low PARTITION OF parted FOR VALUES FROM (0) TO (100); CREATE TABLE plain (LIKE parted INCLUDING ALL);
  CREATE TABLE keyless (LIKE parted); ALTER TABLE keyless REPLICA IDENTITY FULL;
  CREATE TYPE state AS ENUM ('new'); CREATE TYPE pair AS (a state, b int);
  CREATE TABLE items (id int PRIMARY KEY, v state, w state[]); CREATE TABLE pairs (id int PRIMARY KEY, v pair);
  CREATE TABLE marks (id int PRIMARY KEY); INSERT INTO marks VALUES (0); CREATE TABLE last (id int PRIMARY KEY);
  CREATE PUBLICATION whole FOR ALL TABLES WITH (publish_via_partition_root)`;

async function start(create: Parameters<DatabaseCase>[0], settings = {}): Promise<CopiedDatabase> {
  const shop = await create(tables);
  await shop.configure({ "publication.name": "whole", "skipped.operations": "none", ...settings });
  await shop.untilStreaming();
  if (!("snapshot.mode" in settings)) await shop.operations("marks", "r0");
  await shop.sql.unsafe("INSERT INTO marks VALUES (1)");
  await shop.operations("marks", "c1");
  await shop.stop();
  return shop;
}

/** Resolves when the status is newer than the transactions. It names a dropped table then. */
async function runAndResume(shop: CopiedDatabase, transactions: readonly string[]): Promise<void> {
  for (const statements of [...transactions, "INSERT INTO marks VALUES (2)"]) await shop.sql.unsafe(statements);
  await shop.request("PUT", "/resume");
  await shop.operations("marks", "c2");
  await shop.sql.unsafe("INSERT INTO marks VALUES (3)");
  await shop.operations("marks", "c3");
  await shop.sql.unsafe("DROP TABLE last");
  await shop.untilStatus(/public.last was dropped/);
}

const reload = (table: string): string => `TRUNCATE ${table}; INSERT INTO ${table} VALUES (1), (2)`;

const inSubtransaction = (statement: string, after = ""): string =>
  `BEGIN; SAVEPOINT s; ${statement}; RELEASE s; ${after}; COMMIT`;
const newPartition = "CREATE TABLE high PARTITION OF parted DEFAULT";

for (const [event, transactions] of Object.entries({
  "all rows of a reloaded table are updated": [reload("plain"), reload("parted"), "UPDATE plain SET v = 1"],
  "the rows of a partitioned table are reloaded in a subtransaction and changed": [
    inSubtransaction(`${reload("parted")}; UPDATE parted SET v = 1`),
    "UPDATE parted SET id = 3 WHERE id = 2",
    "DELETE FROM parted WHERE id = 3",
  ],
  "a table without an index is reloaded and changed": [
    reload("keyless"),
    "UPDATE keyless SET v = 1 WHERE id = 1; ANALYZE keyless; INSERT INTO keyless VALUES (3)",
  ],
  "a table without an index is truncated and then filled": ["TRUNCATE keyless", "INSERT INTO keyless VALUES (1)"],
  "a subtransaction fills a new partition": [
    `BEGIN; ${newPartition}; SAVEPOINT s; INSERT INTO parted VALUES (100); COMMIT`,
    "INSERT INTO parted VALUES (101)",
  ],
  "the only row of a new partition is updated": [
    `${newPartition}; INSERT INTO parted VALUES (100)`,
    "INSERT INTO parted VALUES (101)",
    "UPDATE parted SET v = 1",
  ],
})) {
  cases.set(`there is no warning if ${event}`, async (create) => {
    const shop = await start(create);
    await runAndResume(shop, transactions);
    await eventually(async () => assert.doesNotMatch(await shop.status(), /samsa connect snapshot/));
  });
}

cases.set("there is no warning for a new partition that the user may read only through its table", async (create) => {
  const shop = await start(create);
  await shop.sql.unsafe("CREATE ROLE reader LOGIN REPLICATION; GRANT SELECT ON ALL TABLES IN SCHEMA public TO reader");
  await shop.request("PATCH", "/config", { url: shop.url.replace("postgres@", "reader@") });
  await runAndResume(shop, [
    `${newPartition}; INSERT INTO parted VALUES (1), (100)`,
    "INSERT INTO parted VALUES (101)",
  ]);
  assert.doesNotMatch(await shop.status(), /samsa connect snapshot/);
});

const addLabel = "ALTER TYPE state ADD VALUE 'old'";
const renameLabel = "ALTER TYPE state RENAME VALUE 'old' TO 'stale'";

for (const [place, table, row] of [
  ["a column", "items", "1, 'old'"],
  ["an array", "items", "1, NULL, '{new,old}'"],
  ["a composite type", "pairs", "1, '(old,1)'"],
] as const) {
  cases.set(`a table is read again if a new label is used in ${place} and renamed`, async (create) => {
    const shop = await start(create);
    await shop.addSink(table);
    await runAndResume(shop, [addLabel, `INSERT INTO ${table} VALUES (${row})`, renameLabel]);
    await shop.untilCopied(`(SELECT id, ${table === "items" ? "w," : ""} v::text FROM ${table})`);
  });
}

cases.set("a table is read again if a new label is used, renamed and added again", async (create) => {
  const shop = await start(create);
  await shop.addSink("items");
  await runAndResume(shop, [addLabel, "INSERT INTO items VALUES (1, 'old')", renameLabel, addLabel]);
  await shop.untilCopied("items");
});

cases.set("a table is not read again if a new label is used", async (create) => {
  const shop = await start(create);
  await runAndResume(shop, [addLabel, "INSERT INTO items VALUES (1, 'old', '{old,NULL}')"]);
  await shop.sql.unsafe("INSERT INTO items VALUES (2)");
  assert.deepEqual(await shop.operations("items", "c2"), ["c1", "c2"]);
});

const alterations = ["ALTER TYPE pair DROP ATTRIBUTE b", "ALTER TABLE plain ADD n int DEFAULT 1"];

async function assertAlterationsReported(shop: CopiedDatabase): Promise<void> {
  const outdated = [...(await shop.status()).matchAll(/The records of (\S+) may be outdated/g)];
  assert.deepEqual(outdated.map(([, name]) => name).toSorted(), ["public.pairs", "public.plain"]);
}

cases.set("the status names altered tables and types with snapshot.mode=no_data", async (create) => {
  const shop = await start(create, { "snapshot.mode": "no_data" });
  await runAndResume(shop, alterations);
  await assertAlterationsReported(shop);
});

cases.set("the status names tables and types that are altered before their definitions are stored", async (create) => {
  const shop = await start(create, { "snapshot.on.alter": "false" });
  const partition = { server: shop.name, samsa: "tables" };
  await shop.request("PATCH", "/offsets", { offsets: [{ partition, offset: null }] });
  await runAndResume(shop, [...alterations, "CREATE TABLE later (id int PRIMARY KEY, v state)"]);
  await assertAlterationsReported(shop);
});

cases.set("the status names a column of message.key.columns that its table lacks", async (create) => {
  const shop = await start(create, { "message.key.columns": "public.plain:v,ID" });
  await runAndResume(shop, []);
  assert.match(await shop.status(), /public.plain has no column ID/);
});

cases.set("the status names a listed partition and a listed table without a WAL", async (create) => {
  const shop = await start(create, {
    "table.include.list": "public.marks,public.la.*,public.low,public\\.cache",
    "optional.inclusions": "public.la.*,public\\.cache",
  });
  await runAndResume(shop, ["CREATE UNLOGGED TABLE cache (id int); CREATE VIEW latest AS SELECT 1"]);
  assert.match(await shop.status(), /"public.cache is not read[^\\]*\\npublic.low is a partition/);
  assert.doesNotMatch(await shop.status(), /latest/);
});

const largeList = `CREATE TABLE routes (id int PRIMARY KEY, n int, stops point[], codes bytea[]);
  ALTER TABLE routes ALTER stops SET STORAGE EXTERNAL, ALTER codes SET STORAGE EXTERNAL;
  INSERT INTO routes SELECT id, 0, array_agg(point(x, id)), array_agg(int4send(x))
    FROM generate_series(1, 2) id, generate_series(1, 500) x GROUP BY id`;

cases.set("an unchanged large list of structs or bytes is queried, also if its row is gone", async (create) => {
  const shop = await create(largeList);
  await shop.configure();
  await shop.addSink("routes");
  await shop.untilCopied("routes");
  await shop.sql.unsafe("UPDATE routes SET n = 1; DELETE FROM routes WHERE id = 2");
  await shop.untilCopied("routes");
  assert.doesNotMatch(await shop.status(), /could not be queried/);
  await shop.stop();
  await shop.sql.unsafe("UPDATE routes SET n = 2; ALTER TABLE routes DROP stops; INSERT INTO routes VALUES (3)");
  await shop.request("PUT", "/resume");
  await shop.operations("routes", "c3");
  await shop.untilStatus(/routes.stops unchanged, and it could not be queried/);
});

cases.set("intervals that are written as microseconds are copied without a schema", async (create) => {
  const shop = await create(`CREATE TABLE trips (length interval PRIMARY KEY, legs interval[]);
    INSERT INTO trips VALUES ('1 hour', '{NULL,1.5 seconds}'), ('2 hours', NULL)`);
  await shop.configure({ "interval.handling.mode": "numeric" });
  await shop.addSink("trips");
  await shop.untilCopied("trips");
  await shop.sql.unsafe("DELETE FROM trips WHERE legs IS NULL");
  await shop.untilCopied("trips");
});

cases.set("the lag includes the log that PostgreSQL has not sent", async (create, { worker }) => {
  const shop = await create(largeList);
  await shop.configure();
  await shop.operations("routes", "r2");
  await shop.stop();
  await shop.sql.unsafe("UPDATE routes SET id = 3 WHERE id = 2");
  await shop.sql.unsafe("SELECT pg_logical_emit_message(true, 'test', repeat('x', 4000000))");
  const behindBytes = async (): Promise<number> => {
    const all = await worker.call("GET", "/connectors?expand=progress");
    return (all as Record<string, { progress: { behind_bytes: number } }>)[shop.name]?.progress.behind_bytes ?? -1;
  };
  // The query for the large value waits for the lock.
  await shop.sql.begin(async (transaction) => {
    await transaction.unsafe("LOCK routes");
    await shop.request("PUT", "/resume");
    await eventually(async () => assert((await behindBytes()) > 4_000_000));
  });
  await eventually(async () => assert.equal(await behindBytes(), 0));
});

testDatabaseCases("the PostgreSQL source corrects or reports changes that leave few traces", cases);
