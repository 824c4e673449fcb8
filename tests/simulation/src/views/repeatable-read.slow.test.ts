/** A REPEATABLE READ transaction reads one epoch, or fails with a serialization failure. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { failTransaction, sqlStateOf } from "@samsa/sql";
import { StreamsNode } from "../streams/streams-node.ts";
import { tableScenario as scenario, TableServers } from "./table-servers.ts";

/** A driver's session. It runs the statements in turn, and resolves to their rows, or to the first SQLSTATE. */
function connect(servers: TableServers, host = "one"): (text: string) => Promise<string> {
  const session = { properties: new Map([["samsa.sql.dialect", "postgresql"]]), variables: new Map() };
  return async (text) => {
    const rows: unknown[] = [];
    try {
      for (const each of text.split(";"))
        for await (const batch of (await servers.on(host).prepare(each, session)).run([], new AbortController()))
          rows.push(...batch);
      return rows.join(" ");
    } catch (error) {
      failTransaction(session);
      return sqlStateOf(error);
    }
  };
}

const begin = "BEGIN ISOLATION LEVEL REPEATABLE READ";
const schema = `CREATE TABLE plain (id int PRIMARY KEY, n int); CREATE TABLE kept (id int PRIMARY KEY, n int) WITH (STORED = true);
  CREATE TABLE apart (id int PRIMARY KEY, n int) WITH (STORED = false); CREATE INDEX ON kept (n);
  CREATE MATERIALIZED VIEW total AS SELECT sum(n) AS n FROM plain; CREATE MATERIALIZED VIEW top AS SELECT n FROM total;
  INSERT INTO plain VALUES (1, 0); INSERT INTO kept VALUES (1, 0); INSERT INTO apart VALUES (1, 0)`;
const increment = "BEGIN; UPDATE plain SET n = n + 1; UPDATE kept SET n = n + 1; UPDATE apart SET n = n + 1; COMMIT";
const readAll =
  "SELECT n FROM top; SELECT n FROM total; SELECT n FROM kept ORDER BY n; SELECT n FROM plain WHERE id = 1";

async function advance(sql: TableServers, steps: number): Promise<void> {
  const writer = connect(sql);
  for (let step = 0; step < steps; step++) assert.match(await writer(`${increment}; ${readAll}`), /^(\d+) \1 \1 \1$/);
}

scenario(
  "REPEATABLE READ stays at the epoch of its first read, also for later sources and other servers",
  async (sql) => {
    await sql.run(schema);
    await advance(sql, 1);
    await sql.start("two");
    await sql.fresh("SELECT * FROM top, total, kept", "two");
    const sessions = [connect(sql), connect(sql, "two")];
    for (const session of sessions) assert.equal(await session(`${begin}; SELECT n FROM total`), "1");
    await advance(sql, 1);
    for (const session of sessions) {
      assert.equal(await session(`${readAll}; SELECT n FROM apart`), "1 1 1 1 1");
      assert.equal(await session(`COMMIT; ${begin}; ${readAll}; COMMIT`), "2 2 2 2");
    }
  },
);

scenario(
  "REPEATABLE READ sees each commit in all views and stored tables or in none, while writes go on",
  async (sql) => {
    await sql.run(schema);
    await sql.fresh("SELECT * FROM top, total, kept");
    const [writer, reader] = [connect(sql), connect(sql)];
    let isWriting = true;
    const writing = (async () => {
      while (isWriting) await writer(increment).then(() => sql.node.sleep(60));
    })();
    const seen = new Set<string>();
    for (let round = 0; round < 3; round++) {
      const first = await reader(`${begin}; SELECT n FROM kept`);
      await sql.node.sleep(200);
      assert.equal(await reader(`${readAll}; COMMIT`), Array(4).fill(first).join(" "));
      seen.add(first);
    }
    isWriting = false;
    await writing;
    assert.equal(seen.size, 3);
  },
);

scenario(
  "REPEATABLE READ keeps local rows beyond 256 steps, and is refused those of another server's table",
  async (sql) => {
    await sql.run(schema);
    await sql.fresh("SELECT * FROM top, total, kept");
    await sql.start("two");
    await sql.fresh("SELECT * FROM top, total, kept", "two");
    const owner = sql.ownerOf("KEPT");
    const [near, far] = [connect(sql, owner), connect(sql, owner === "one" ? "two" : "one")];
    for (const session of [near, far]) assert.equal(await session(`${begin}; SELECT n FROM apart`), "0");
    for (let n = 1; n <= 258; n++) {
      await sql.put("kept", 1, { n });
      await sql.node.sleep(150);
    }
    assert.equal(await near(`${readAll}; COMMIT`), "0 0 0 0");
    assert.equal(await far("SELECT n FROM kept"), "40001");
    await far("ROLLBACK");
  },
);

scenario("REPEATABLE READ refuses writes, a late change of its level, and sources that it cannot hold", async (sql) => {
  await sql.run(schema);
  const session = connect(sql);
  const refusalOf = (text: string) => session(text).finally(() => session("ROLLBACK"));
  assert.equal(await refusalOf(`${begin}; DELETE FROM plain`), "0A000");
  assert.equal(await refusalOf("BEGIN; SELECT 1; SET TRANSACTION ISOLATION LEVEL REPEATABLE READ"), "25001");
  assert.equal(await refusalOf("BEGIN; SELECT 1; SET TRANSACTION ISOLATION LEVEL READ COMMITTED"), "1");
  await session("SET SESSION CHARACTERISTICS AS TRANSACTION ISOLATION LEVEL REPEATABLE READ");
  assert.equal(
    await session("UPDATE plain SET n = 5; BEGIN; SHOW transaction_isolation; SELECT n FROM top"),
    "repeatable read 5",
  );
  await sql.run("CREATE TABLE newer (id int PRIMARY KEY)");
  assert.equal(await refusalOf("SELECT * FROM newer"), "40001");
  await sql.run("PAUSE ALL");
  await connect(sql)("UPDATE plain SET n = 6");
  assert.equal(await refusalOf("BEGIN; SELECT n FROM top"), "40001");
  assert.equal(await session("BEGIN; SELECT n FROM apart"), "0");
  assert.equal(await refusalOf("SELECT n FROM total"), "40001");
});

scenario("a request whose properties name REPEATABLE READ has that level in its transactions", async (sql) => {
  const properties = new Map([
    ["samsa.sql.dialect", "postgresql"],
    ["default_transaction_isolation", "repeatable read"],
  ]);
  const execute = (text: string) => sql.on("one").execute(text, { properties, variables: new Map() });
  await execute("CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (1); INSERT INTO t VALUES (2)");
  await assert.rejects(execute("BEGIN; INSERT INTO t VALUES (3); COMMIT"), /can only read. Use READ COMMITTED/);
  assert.equal(await sql.fresh("SELECT * FROM t ORDER BY id"), "1 2");
});

scenario("now() is the start of the transaction at each isolation level", async (sql) => {
  await sql.run("CREATE TABLE times (at timestamptz PRIMARY KEY DEFAULT now(), n int)");
  const session = connect(sql);
  const ages = ["now()", "transaction_timestamp()"].map((time) => `${time} < statement_timestamp() - interval '1 s'`);
  const areOld = `SELECT pg_sleep(1.5); SELECT ${ages}`;
  assert.equal(await session(`BEGIN; SELECT pg_sleep(1.5); SELECT ${ages.join("; SELECT ")}; COMMIT`), " true true");
  const others = ["now()", "current_timestamp", "localtimestamp"].map((time) => `${time} = transaction_timestamp()`);
  const write = "INSERT INTO times VALUES (now(), (now() = transaction_timestamp())::int) RETURNING n";
  assert.equal(await session(`BEGIN; ${areOld}; SELECT ${others}; ${write}; ROLLBACK`), " true,true true,true,true 1");
  assert.equal(await session(`${begin}; ${areOld}; COMMIT`), " true,true");
  const text = `BEGIN; INSERT INTO times (n) VALUES (1); ${areOld}; SELECT at = now() FROM times`;
  assert.equal(await session(`${text}; COMMIT; ${areOld}`), " true,true true  false,false");
});

test("REPEATABLE READ never returns the later rows of a compacted topic after it has read another state", () =>
  StreamsNode.with(
    {},
    async (node) => {
      const sql = new TableServers(node, "memory");
      await sql.start("one");
      const configs = { "cleanup.policy": "compact", "segment.ms": "100", "min.cleanable.dirty.ratio": "0" };
      await node.kafka.admin().topics.create([{ name: "t", partitions: 1, configs }]);
      await sql.run(
        "CREATE TABLE t (id int PRIMARY KEY, n int) WITH (KAFKA_TOPIC = 't', FORMAT = 'JSON', STORED = false)",
      );
      await sql.put("t", 1, { n: 0 });
      const session = connect(sql);
      assert.equal(await session(`${begin}; SELECT n FROM t`), "0");
      for (const n of [1, 2, 3]) await sql.put("t", 1, { n }).then(() => node.sleep(1000));
      assert.equal(await session("SELECT n FROM t"), "40001");
      assert.equal(await session(`ROLLBACK; ${begin}; SELECT n FROM t; SELECT n FROM t; COMMIT`), "3 3");
      await sql.stop("one");
    },
    { "log.cleaner.backoff.ms": "200" },
  ));
