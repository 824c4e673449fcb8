/** Writes to stored tables on a node with two servers. The same statements on a table without a copy are the reference. */

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { json } from "@samsa/client";
import { messageOf, silentLogger } from "@samsa/env";
import { testSeed } from "@samsa/env/seeds";
import { createSimulation } from "@samsa/env/simulated";
import { startTestNodeFixture } from "../../../tools/node-fixture.ts";
import { TableSet } from "../../engine/running/table-set.ts";
import { LsmStore } from "../../storage/stores/lsm/lsm-store.ts";
import type { QueryForwarder } from "../reads/pull/forward-query.ts";
import { openSqlService } from "../service/open-service.ts";
import type { SqlService } from "../service/sql-service.ts";
import { PendingWrites } from "./pending-writes.ts";
import { TableCache } from "./table-cache.ts";

const servers = new Map<string, SqlService>();
after(() => Promise.all([...servers.values()].map((each) => each[Symbol.asyncDispose]())));
const { brokers, kafka, directory } = await startTestNodeFixture();
const sessionOf = (settings: object) => ({
  properties: new Map(Object.entries({ "samsa.sql.dialect": "postgresql", ...settings })),
  variables: new Map(),
});
const forwardQuery: QueryForwarder = async function* ({ endpoint, body, signal }) {
  const { sql, properties } = JSON.parse(body);
  const result = await servers.get(endpoint)?.query(sql, sessionOf(properties), { signal });
  assert(result?.type === "rows");
  for await (const { columns } of result.rows) yield JSON.stringify(columns);
};

async function open(name: string): Promise<SqlService> {
  const viewEndpoint = `${name}:1`;
  const stateDirectory = `${directory}/${name}`;
  const server = await openSqlService({ brokers, stateDirectory, logger: silentLogger, viewEndpoint, forwardQuery });
  servers.set(viewEndpoint, server);
  return server;
}

/** The function returns the rows of a statement, or its error. */
function connect(server: SqlService, settings: object = {}): (text: string) => Promise<string> {
  const session = sessionOf(settings);
  return async (text) => {
    const rows: string[] = [];
    try {
      for await (const batch of (await server.prepare(text, session)).run([], new AbortController()))
        rows.push(...batch.map(String));
      return (text.startsWith("SELECT") ? rows : rows.sort()).join(" ");
    } catch (error) {
      return `error: ${messageOf(error)
        .split("\n")[0]
        ?.replace(/line \d+:\d+/i, "")}`;
    }
  };
}

const first = await open("first");
const [sql, fresh] = [connect(first), connect(first, { "samsa.fresh": "on" })];
const producer = kafka.producer({ key: json(), value: json() });

test("random writes have the same effects with and without a copy, on either server and in transactions", async (t) => {
  const columns = "(id serial PRIMARY KEY, team int, n int)";
  await first.execute(
    `CREATE TABLE plain ${columns} WITH (STORED = false); CREATE TABLE kept ${columns} WITH (PARTITIONS = 3);
    CREATE INDEX ON kept (team, n DESC);`,
    sessionOf({}),
  );
  for (const table of ["plain", "kept"])
    await sql(`INSERT INTO ${table} (team, n) SELECT id % 5, id FROM generate_series(1, 30) id`);
  const second = await open("second");
  for (const server of [first, second])
    assert.equal(await connect(server, { "samsa.fresh": "on" })("SELECT count(*) FROM kept"), "30");
  const { mock } = t.mock.method(TableCache.prototype, "current");
  const { random } = createSimulation({ seed: testSeed }).world("writes");
  const pick = <Item>(...items: Item[]): Item => items[random.integer(items.length)] as Item;
  const [id, team] = [() => 1 + random.integer(40), () => random.integer(5)];
  const where = (): string =>
    pick(`id = ${id()}`, `id IN (${id()}, ${id()})`, `team = ${team()} AND n > ${id()}`, `id BETWEEN ${id()} AND 9`);
  const firstRows = (): string => `SELECT id FROM @ WHERE team = ${team()} ORDER BY n ${pick("", "DESC")}, id LIMIT 3`;
  const statement = (): string =>
    pick(
      `INSERT INTO @ (team, n) VALUES (${team()}, ${id()}) RETURNING *`,
      `INSERT INTO @ VALUES (${id()}, ${team()}, 1) ON CONFLICT (id) DO UPDATE SET n = @.n + 7 RETURNING *`,
      `UPDATE @ SET n = n + 3, team = (team + 1) % 5 WHERE ${where()} RETURNING *`,
      `UPDATE @ SET n = ${id()} WHERE id IN (${firstRows()}) RETURNING *`,
      `DELETE FROM @ WHERE ${pick(`id = ${id()}`, `team = ${team()} AND n > 28`)} RETURNING *`,
    );
  for (let round = 0; round < 24; round++) {
    const connection = connect(pick(first, second));
    const isTransaction = round % 4 === 0;
    const texts = isTransaction ? [statement(), statement(), firstRows(), statement(), firstRows()] : [statement()];
    if (isTransaction) await connection("BEGIN");
    for (const text of texts) {
      const [kept, plain] = [
        await connection(text.replaceAll("@", "kept")),
        await connection(text.replaceAll("@", "plain")),
      ];
      assert.doesNotMatch(kept, /^error/, text);
      assert.equal(kept, plain, text);
    }
    if (isTransaction) await connection(pick("COMMIT", "COMMIT", "ROLLBACK"));
    // A connection reads its own writes.
    if (round % 10 === 1)
      assert.equal(
        await connection("SELECT * FROM kept ORDER BY id"),
        await connection("SELECT * FROM plain ORDER BY id"),
      );
  }
  // While the task moves, a small table is read from its topic.
  const ofTopic = mock.calls.filter(({ arguments: [source] }) => source.name === "KEPT");
  assert(ofTopic.length < mock.callCount() / 4, `${ofTopic.length} reads of the topic`);
  await second[Symbol.asyncDispose]();
  servers.delete("second:1");
});

test("a write by key, by index or with a serial number takes the same work at ten times the rows", async (t) => {
  for (const rows of [300, 3000]) {
    const table = `rows${rows}`;
    await first.execute(
      `CREATE TABLE ${table} (id serial PRIMARY KEY, team int, n int) WITH (STORED = true); CREATE INDEX ON ${table} (team);`,
      sessionOf({}),
    );
    await Promise.all(
      Array.from({ length: rows }, (_, at) => producer.send(table, { key: at + 1, value: { team: at >> 2, n: 0 } })),
    );
    assert.equal(await fresh(`SELECT count(*) FROM ${table} WHERE team >= 0`), String(rows));
    for (const [text, result] of Object.entries({
      [`UPDATE ${table} SET n = n + 1 WHERE id = 7 RETURNING n`]: "1",
      [`DELETE FROM ${table} WHERE team = 3 RETURNING id`]: "13 14 15 16",
      [`INSERT INTO ${table} (team) VALUES (1) RETURNING id`]: String(rows + 1),
    })) {
      await fresh(`SELECT 1 FROM ${table} LIMIT 1`);
      const [take, whole] = [t.mock.method(LsmStore.prototype, "take"), t.mock.method(TableCache.prototype, "current")];
      assert.equal(await sql(text), result);
      const entries = take.mock.calls.reduce((sum, call) => sum + (call.result?.entries.length ?? 0), 0);
      assert(entries <= 20, `${entries} entries for ${text}`);
      assert.equal(whole.mock.callCount(), 0, "the topic is not read whole");
      t.mock.restoreAll();
    }
  }
});

test("a row stays in its partition after partitions were added, and one with a bad value can be replaced", async () => {
  await first.execute(
    "CREATE TABLE grown (id int PRIMARY KEY, n int) WITH (STORED = true, PARTITIONS = 1);",
    sessionOf({}),
  );
  await sql("INSERT INTO grown SELECT id, 0 FROM generate_series(1, 8) id");
  await kafka.admin().topics.addPartitions([{ name: "grown", partitions: 4 }]);
  await fresh("SELECT count(*) FROM grown");
  for (const text of ["BEGIN", "UPDATE grown SET n = 1", "UPDATE grown SET n = 2 WHERE id > 4", "COMMIT"])
    await sql(text);
  assert.equal(await fresh("SELECT rowpartition, sum(n) FROM grown GROUP BY 1"), "0,12");
  await producer.send("grown", { key: 1, value: { n: "many" }, partition: 0 });
  assert.match(await fresh("SELECT sum(n) FROM grown"), /has a value that is no integer/);
  assert.equal(await sql("INSERT INTO grown VALUES (1, 5) ON CONFLICT (id) DO UPDATE SET n = 5 RETURNING n"), "5");
  assert.equal(await fresh("SELECT sum(n) FROM grown"), "16");
});

test("ADD COLUMN to a large table does not wait for its new copy, and statements have the column meanwhile", async (t) => {
  await first.execute(
    "CREATE TABLE wide (id int PRIMARY KEY, team int) WITH (STORED = true); CREATE INDEX ON wide (team);",
    sessionOf({}),
  );
  await sql("INSERT INTO wide SELECT id, id / 2 FROM generate_series(1, 10500) id");
  assert.equal(await fresh("SELECT count(*) FROM wide"), "10500");
  const [join, whole] = [
    t.mock.method(TableSet.prototype, "join", () => {}),
    t.mock.method(TableCache.prototype, "current"),
  ];
  await sql("ALTER TABLE wide ADD n int NOT NULL DEFAULT 5");
  assert.equal(await sql("UPDATE wide SET n = n + 1 WHERE id = 2 RETURNING n"), "6");
  const [added] = await first.execute("ALTER TABLE wide ADD note text", sessionOf({ "samsa.wait.timeout.ms": "1" }));
  assert.deepEqual(added?.warnings, []);
  assert.equal(await sql("UPDATE wide SET note = 'x' || n WHERE team = 1 RETURNING note"), "x5 x6");
  await sql("INSERT INTO wide VALUES (0, 0, 7)");
  // The former copy has these records now, but not their new fields.
  assert.equal(await fresh("SELECT count(*) FROM wide"), "10501");
  const check = async (): Promise<void> => {
    assert.equal(await sql("SELECT * FROM wide WHERE id = 9"), "9,4,5,");
    assert.equal(await sql("SELECT * FROM wide WHERE team < 2 ORDER BY id"), "0,0,7, 1,0,5, 2,1,6,x6 3,1,5,x5");
    const result = await first.query("SELECT * FROM wide WHERE id = 2", sessionOf({}), new AbortController());
    assert(result.type === "rows");
    for await (const { columns } of result.rows) assert.deepEqual(columns, [2, 1, 6, "x6"]);
  };
  await check();
  assert.equal(whole.mock.callCount(), 0, "the topic is not read whole");
  const [whileWaiting, withoutColumn] = [connect(first), connect(first)];
  for (const each of [whileWaiting, withoutColumn]) await each("BEGIN ISOLATION LEVEL REPEATABLE READ");
  const repeatable = whileWaiting("SELECT * FROM wide WHERE id = 9");
  assert.equal(await withoutColumn("SELECT team FROM wide WHERE id = 9"), "4");
  t.mock.restoreAll();
  const last = join.mock.calls.at(-1) ?? assert.fail("the new copy joins its set");
  Reflect.apply(TableSet.prototype.join, last.this, last.arguments);
  await first.wait("wide", { timeoutMs: 60_000 });
  assert.equal(await repeatable, "9,4,5,", "REPEATABLE READ waits for the copy with the columns");
  for (const each of [whileWaiting, withoutColumn]) await each("COMMIT");
  await check();
});

test("TRUNCATE of a large table keeps no record in memory, and does not read its topic", async (t) => {
  const [add, whole] = [t.mock.method(PendingWrites.prototype, "add"), t.mock.method(TableCache.prototype, "current")];
  assert.equal(await sql("TRUNCATE wide"), "");
  assert.deepEqual([add.mock.callCount(), whole.mock.callCount()], [0, 0]);
  assert.equal(await fresh("SELECT count(*) FROM wide"), "0");
});

test("a row of 2 MB is stored", async () => {
  await first.execute("CREATE TABLE large (id int PRIMARY KEY, body text) WITH (STORED = true);", sessionOf({}));
  assert.equal(await sql("INSERT INTO large VALUES (1, repeat('x', 2000000))"), "");
  assert.equal(await sql("SELECT length(body) FROM large"), "2000000");
});
