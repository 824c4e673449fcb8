/** A row that cannot be computed or read fails the reads of its view, on each server, until it changes. */
import assert from "node:assert/strict";
import { type TableServers, tableScenario } from "./table-servers.ts";

const acknowledge = (sql: TableServers, id: string) => sql.on("one").problems.acknowledge(id, { code: "rows-failed" });
const idOf = (sql: TableServers, name: string): string =>
  [...sql.on("one").runningQueries.values()].find(({ query }) => query.into === name)?.query.id ?? assert.fail(name);

for (const property of ["SHARED = true", "SHARED = false", "TASKS = 2"])
  tableScenario(
    `a failed expression fails the reads of a view with ${property} and of its readers, until its row changes`,
    async (sql) => {
      await sql.run(`CREATE TABLE t (id int PRIMARY KEY, n int) WITH (STORED = true); INSERT INTO t VALUES (1, 5);
        CREATE MATERIALIZED VIEW v WITH (${property}) AS SELECT id, 10 / n AS x FROM t;
        CREATE MATERIALIZED VIEW above AS SELECT count(*)::int AS n FROM v WHERE x IS NULL;
        CREATE MATERIALIZED VIEW other AS SELECT count(*) FROM t;
        CREATE TABLE kept (n int PRIMARY KEY)`);
      await sql.start("two");
      const live = sql.follow("two", "SELECT n FROM above");
      await live.reaches("[0]");
      await sql.run("INSERT INTO t VALUES (2, 0), (3, 0)");
      await live.reaches("invalid");
      await sql.stop("one");
      await sql.start("one");
      await sql.run("UPDATE t SET n = 1 WHERE id = 2");
      for (const host of ["one", "two"])
        for (const view of ["v", "above"])
          await assert.rejects(sql.fresh(`SELECT * FROM ${view}`, host), /view v has rows with errors.*zero/);
      await assert.rejects(sql.run("INSERT INTO kept SELECT n FROM above"), /view v has rows with errors/);
      await assert.rejects(sql.read("SELECT * FROM v EMIT CHANGES"), /view v has rows with errors/);
      assert.match(await sql.run("DESCRIBE above"), /view v has rows with errors/);
      assert.equal(await sql.fresh("SELECT * FROM other"), "3");
      await sql.run("DELETE FROM t WHERE id = 3");
      await live.reaches("[0]");
      for (const host of ["one", "two"]) assert.equal(await sql.fresh("SELECT sum(x) FROM v", host), "12");
      assert.deepEqual(await sql.on("one").problems.list(), []);
      if (property.startsWith("SHARED")) assert(!live.states.some((state) => /[12]/.test(state)), String(live.states));
    },
    "disk",
  );

tableScenario("a view has the failed rows of its input until it has taken their repair", async (sql) => {
  await sql.run(`CREATE TABLE t (id int PRIMARY KEY, n int) WITH (STORED = true); INSERT INTO t VALUES (1, 0);
    CREATE MATERIALIZED VIEW v AS SELECT id, 10 / n AS x FROM t; CREATE MATERIALIZED VIEW above AS SELECT max(x) FROM v`);
  await assert.rejects(sql.fresh("SELECT * FROM above"), /zero/);
  await sql.run(`PAUSE ${idOf(sql, "ABOVE")}; UPDATE t SET n = 2`);
  assert.equal(await sql.fresh("SELECT x FROM v"), "5");
  await assert.rejects(sql.read("SELECT * FROM above"), /view v has rows with errors/);
  await sql.follow("one", "SELECT * FROM above").reaches("invalid");
  await sql.run(`RESUME ${idOf(sql, "ABOVE")}`);
  assert.equal(await sql.fresh("SELECT * FROM above"), "5");
});

tableScenario(
  "the errors of states that never existed, of aggregates and of joins end with their rows",
  async (sql) => {
    await sql.run(
      `CREATE TABLE t (id int PRIMARY KEY, n int) WITH (STORED = true); INSERT INTO t VALUES (1, 1), (2, 2)`,
    );
    const queries = [
      "SELECT 4 / (count(*) * (3 - count(*))) AS x FROM t",
      "SELECT count(*) AS x FROM t a JOIN t b ON a.id = b.id AND a.n / b.n = 1",
      "SELECT count(*) AS x FROM t a LEFT JOIN t b ON a.id % 2 = b.id % 2 AND a.n / b.n >= 0",
      "SELECT sum(4 / n) AS x FROM t",
      "SELECT id, 4 / min(n) OVER () AS x FROM t",
      "SELECT json_object_agg(nullif(n, 0), id) AS x FROM t",
    ];
    const views = queries.flatMap((query, at) => [
      [`a${at}`, `AS ${query}`],
      [`b${at}`, `WITH (SHARED = false) AS ${query}`],
    ]);
    for (const [name, text] of views) await sql.run(`CREATE MATERIALIZED VIEW ${name} ${text}`);
    const readAll = () => Promise.all(views.map(([name]) => sql.fresh(`SELECT x FROM ${name}`).catch(() => "failed")));
    const before = await readAll();
    assert(!before.includes("failed"), String(before));
    await sql.run("INSERT INTO t VALUES (3, 0)");
    assert.deepEqual(
      await readAll(),
      views.map(() => "failed"),
    );
    await sql.run("UPDATE t SET n = n + 2 WHERE id < 3");
    await readAll();
    await sql.run("UPDATE t SET n = n - 2 WHERE id < 3; DELETE FROM t WHERE id = 3");
    assert.deepEqual(await readAll(), before);
  },
);

tableScenario(
  "a stream's record that does not fit fails its reads until it is acknowledged, and so does the next",
  async (sql) => {
    await sql.run("CREATE STREAM s (n int); CREATE MATERIALIZED VIEW v AS SELECT sum(n) FROM s");
    await sql.run("CREATE MATERIALIZED VIEW above AS SELECT * FROM v");
    await sql.put("s", 0, { n: 5 });
    for (const n of [3e9, "many"]) {
      await sql.put("s", 0, { n });
      await assert.rejects(sql.fresh("SELECT * FROM above"), /offset \d in partition 0 of s.*acknowledge query VIEW_V/);
      assert.equal((await acknowledge(sql, idOf(sql, "V"))).length, 1);
      await sql.stop("one");
      await sql.start("one");
      assert.equal(await sql.fresh("SELECT * FROM above"), "5");
    }
    await assert.rejects(sql.read("SELECT sum(n) FROM s"), /offset 1 in partition 0 of s.*samsa.bad.records/);
    await assert.rejects(sql.read("SELECT n FROM s EMIT CHANGES", { "auto.offset.reset": "earliest" }), /of s cannot/);
    assert.match(await sql.read("SELECT sum(n) FROM s", { "samsa.bad.records": "skip" }), /^5 2 problems/);
  },
);

for (const isStored of [true, false])
  tableScenario(
    `a record that does not fit fails reads until its key is written, with STORED = ${isStored}`,
    async (sql) => {
      await sql.run(`CREATE TABLE t (id text PRIMARY KEY, n int) WITH (STORED = ${isStored});
      CREATE MATERIALIZED VIEW v AS SELECT sum(n) FROM t`);
      await using producer = sql.node.kafka.producer();
      const send = (key: string, value: string) => producer.send("t", { key, value });
      const queries = ["SELECT sum(n) FROM t", "SELECT * FROM v"];
      await send("ann", '{"n":1}');
      for (const value of ["{", '{"n":"x"}']) {
        for (const key of ["bo", "bo", "cy"]) await send(key, value);
        await sql.fresh("SELECT * FROM v").catch(() => {});
        await sql.stop("one");
        await sql.start("one");
        await send('"bo"', '{"n":2}');
        for (const query of queries)
          await assert.rejects(sql.fresh(query), /cannot be read|does not fit|is no integer/);
        await send("cy", '{"n":4}');
        for (const query of queries) assert.equal(await sql.fresh(query), "7");
      }
      await send("1.50", '{"n":0}');
      await sql.run("UPDATE t SET n = 8 WHERE id = 'ann'; DELETE FROM t WHERE id = 'cy'");
      assert.equal(await sql.fresh("SELECT * FROM t ORDER BY id"), "1.50,0 ann,8 bo,2");
      assert.equal(await sql.read("SELECT * FROM t WHERE n > 5 EMIT CHANGES LIMIT 1"), "ann,8");
    },
  );

tableScenario("a live query that only filters a view fails at an expression of its own", async (sql) => {
  await sql.run(`CREATE TABLE t (id int PRIMARY KEY, n int); INSERT INTO t VALUES (1, 1);
    CREATE MATERIALIZED VIEW v AS SELECT * FROM t`);
  const live = sql.follow("one", "SELECT id FROM v WHERE 1 / n IS NULL");
  await live.reaches("");
  await sql.run("UPDATE t SET n = 0");
  await live.reaches("invalid");
  await sql.run("UPDATE t SET n = 1");
  await live.reaches("");
  assert.deepEqual(live.states, ["", "invalid", ""]);
});

for (const isStored of [true, false])
  tableScenario(
    `infinity is a value, and the numeric NaN fails the reads of its column, with STORED = ${isStored}`,
    async (sql) => {
      await sql.run(`CREATE TABLE t (id int PRIMARY KEY, until timestamptz, day date, price numeric(5,2))
        WITH (KAFKA_TOPIC = 't', PARTITIONS = 1, ENVELOPE = 'DEBEZIUM', STORED = ${isStored});
      CREATE MATERIALIZED VIEW banned AS SELECT id, until, day FROM t WHERE until > now() AND day < current_date;
      CREATE MATERIALIZED VIEW above AS SELECT until, min(day) AS day FROM banned GROUP BY until;
      CREATE MATERIALIZED VIEW priced AS SELECT sum(price) FROM t`);
      const change = (price: string) =>
        sql.put("t", { id: 1 }, { op: "u", source: {}, after: { id: 1, until: "infinity", day: "-infinity", price } });
      await change("NaN");
      for (const name of ["t", "above"])
        assert.match(await sql.fresh(`SELECT until::text, day::text FROM ${name}`), /^infinity,-infinity/);
      for (const query of ["SELECT price FROM t", "SELECT * FROM priced"])
        await assert.rejects(sql.fresh(query), /price/i);
      await change("1.50");
      await sql.node.sleep(3000);
      for (const query of ["SELECT price FROM t", "SELECT * FROM priced"]) assert.match(await sql.fresh(query), /^150/);
    },
  );

tableScenario(
  "a table over a topic with a retention is refused, unless it states that or the topic is unused",
  async (sql) => {
    for (const name of ["used", "unused"]) await sql.node.createTopic(name, 0, { partitions: 1 });
    await sql.node.createTopic("chosen", 0, { partitions: 1, configs: { "retention.bytes": "1000000" } });
    await sql.put("used", 1, { n: 1 });
    const create = (topic: string, more = "") =>
      sql.run(`CREATE TABLE ${topic} (id int PRIMARY KEY, n int) WITH (KAFKA_TOPIC = '${topic}'${more})`);
    for (const topic of ["used", "chosen"]) await assert.rejects(create(topic), /would lose.*cleanup.policy=compact/);
    await create("used", ", CLEANUP_POLICY = 'delete'");
    await create("unused");
    assert.deepEqual(await sql.on("one").problems.list(), []);
  },
);

for (const stored of [true, false])
  tableScenario(`a computed column that fails is no NULL in a table with STORED = ${stored}`, async (sql) => {
    await sql.run(`CREATE TABLE t (id int PRIMARY KEY, e text) WITH (STORED = ${stored})`);
    await sql.run("INSERT INTO t VALUES (1, 'x'), (2, '2')");
    await sql.run("ALTER TABLE t ADD q int GENERATED ALWAYS AS (e::int) STORED");
    await sql.run("CREATE MATERIALIZED VIEW v AS SELECT id FROM t WHERE q IS NULL");
    for (const query of ["SELECT id FROM t WHERE q IS NULL", "SELECT * FROM v"])
      await assert.rejects(sql.fresh(query), /\bq\b/i);
    assert.match(await sql.fresh("SELECT max(e) FROM t"), /^x\b/);
    await sql.run("UPDATE t SET e = '1' WHERE id = 1");
    assert.equal(await sql.fresh("SELECT sum(q) FROM t"), "3");
    assert.equal(await sql.fresh("SELECT count(*) FROM v"), "0");
  });
