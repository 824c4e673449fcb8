/** Power failures of a single node under stored tables, views and their readers. `SAMSA_SEEDS=50` runs more seeds. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { isOneSeed, seedsOf } from "@samsa/env/seeds";
import { type TableServers, tableScenario } from "../views/table-servers.ts";
import { runSqlPowerScenario } from "./sql-scenario.ts";

test("no table, view or subscriber has a record that a power failure removes from its topic", async (context) => {
  let lost = 0;
  for (const seed of seedsOf([1, 2]))
    await context.test(`seed ${seed}`, async () => {
      lost += await runSqlPowerScenario(seed);
    });
  assert(lost > 0 || isOneSeed, "no record with acks=1 was lost, so the test shows nothing");
});

const createTable = (isStored: boolean): string => `CREATE TABLE t (id int PRIMARY KEY, n int)
  WITH (KAFKA_TOPIC = 't', FORMAT = 'JSON', PARTITIONS = 1, STORED = ${isStored});`;

/** The SQL server outlives the node. */
async function cutPower({ node }: TableServers): Promise<void> {
  node.node.crash("lost");
  await node.node.start();
}

tableScenario("an INSERT of a single row survives a power failure", async (sql) => {
  await sql.run(`${createTable(false)} INSERT INTO t VALUES (1, 1)`);
  await cutPower(sql);
  assert.equal(await sql.read("SELECT * FROM t"), "1,1");
});

for (const isStored of [false, true])
  tableScenario(
    `a write to a table with STORED = ${isStored} finds the rows of its topic after a power failure`,
    async (sql) => {
      await sql.run(`${createTable(isStored)} INSERT INTO t VALUES (1, 1)`);
      await sql.putUnsynced("t", 2, { n: 2 });
      // It reads the rows, and changes none.
      await sql.run("UPDATE t SET n = 0 WHERE n < 0");
      await cutPower(sql);
      await sql.put("t", 3, { n: 3 });
      await sql.run("UPDATE t SET n = n + 1");
      assert.equal(await sql.fresh("SELECT * FROM t ORDER BY id"), "1,2 2,3 3,4");
    },
  );

tableScenario("a view goes on after a power failure has removed records of the newest epoch", async (sql) => {
  await sql.run(`${createTable(false)} CREATE MATERIALIZED VIEW v AS SELECT id, n FROM t; INSERT INTO t VALUES (1, 1)`);
  assert.equal(await sql.fresh("SELECT id FROM v"), "1");
  const [{ query, view } = assert.fail("no query")] = sql.on("one").runningQueries.values();
  await sql.run(`PAUSE ${query.id}`);
  for (const id of [2, 3, 4]) await sql.putUnsynced("t", id, { n: id });
  await sql.node.until("an epoch has the records", () => view?.lag === 3);
  await cutPower(sql);
  await sql.run(`RESUME ${query.id}`);
  assert.equal(await sql.fresh("SELECT id FROM v"), "1");
  await sql.run("INSERT INTO t VALUES (5, 5), (6, 6), (7, 7), (8, 8)");
  assert.equal(await sql.fresh("SELECT id FROM v ORDER BY id"), "1 5 6 7 8");
});

tableScenario("a stored table adds no sync to the transactions of its topic", async (sql) => {
  await sql.run(createTable(true));
  await sql.node.createTopic("unread", 0);
  assert.equal(await sql.fresh("SELECT count(*) FROM t"), "0");
  await using producer = sql.node.kafka.producer({ transactionalId: "connector" });
  const write = (id: number): Promise<void> =>
    producer.transaction(async (transaction) => {
      for (const part of [0, 1])
        for (const topic of ["t", "unread"]) await transaction.send(topic, { key: `${2 * id + part}`, value: "{}" });
    });
  await write(0);
  await sql.node.sleep(1000);
  const syncs = countSyncs(sql);
  for (let id = 1; id <= 20; id++) await write(id);
  assert.equal(await sql.fresh("SELECT count(*) FROM t"), "42");
  assert.deepEqual([syncs("t"), syncs("unread")], [40, 40]);
});

tableScenario("a stored table that reads up to an open transaction does not sync that", async (sql) => {
  await sql.node.createTopic("t", 0, { configs: { "retention.ms": "-1" } });
  await using producer = sql.node.kafka.producer({ transactionalId: "connector" });
  await producer.transaction((transaction) => transaction.send("t", { key: "1", value: "{}" }));
  await producer.transaction(async (transaction) => {
    await transaction.send("t", { key: "2", value: "{}" });
    const syncs = countSyncs(sql);
    await sql.run(createTable(true));
    assert.match(await sql.read("SELECT count(*) FROM t"), /^1\b/);
    assert.equal(syncs("t"), 0);
  });
});

/** Returns a function that has the syncs of a topic from now on: each adds an entry with its name to the journal. */
function countSyncs({ node }: TableServers): (topic: string) => number {
  const readJournal = (): string =>
    node.simulation.files("node").content("/data/.samsa_journal_0")?.toString("latin1") ?? "";
  const before = readJournal();
  return (topic) => {
    const name = `\0${String.fromCharCode(topic.length + 2)}${topic}-0`;
    return readJournal().split(name).length - before.split(name).length;
  };
}
