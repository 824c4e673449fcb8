/** Views in the task of their stored tables: what they cost, and that none holds up the tables or another view. */
import assert from "node:assert/strict";
import { slice } from "../../../../packages/sql/src/engine/views/task/whole-circuit.ts";
import { type TableServers, tableScenario } from "./table-servers.ts";

const lasting = { "retention.ms": "-1" };

slice.work = 2000;

const join = "SELECT t.id, u.n FROM t JOIN u ON u.id = t.n";

async function declare(sql: TableServers, rows: number, groups = 10): Promise<void> {
  for (const name of ["t", "u"]) await sql.node.createTopic(name, 0, { partitions: 1, configs: lasting });
  await sql.fill("t", rows, (id) => ({ n: id % groups }), 1);
  await sql.fill("u", groups, undefined, 1);
  for (const name of ["t", "u"])
    await sql.run(
      `CREATE TABLE ${name} (id int PRIMARY KEY, n int, note int) WITH (KAFKA_TOPIC = '${name}', FORMAT = 'JSON', STORED = true)`,
    );
}

const runningOf = (sql: TableServers, name: string) =>
  [...sql.on("one").runningQueries.values()].find(({ query }) => query.into === name) ?? assert.fail(name);
const circuitOf = (sql: TableServers, name: string) => runningOf(sql, name).view?.task?.circuit ?? assert.fail(name);

tableScenario(
  "a view over stored tables shares their task unless SHARED = false, and a replacement converts it",
  async (sql) => {
    await declare(sql, 20);
    await sql.run(`CREATE MATERIALIZED VIEW v AS ${join}`);
    assert.equal(await sql.fresh("SELECT count(*), sum(n) FROM v"), "20,90");
    assert.match(
      await sql.run("EXPLAIN v"),
      /LOOKUP JOIN.*STORED TABLE T \(.*\) by an index on \(n\).*STORED TABLE U .* by its key/,
    );
    assert.match(await sql.run("DESCRIBE v"), /It shares the task of the set default/);
    const changelogs = async () =>
      (await sql.node.kafka.admin().topics.list()).filter(({ name }) => /VIEW_.*changelog/.test(name));
    assert.deepEqual(await changelogs(), []);
    for (const [property, count] of [
      ["WITH (SHARED = false)", 1],
      ["WITH (SHARED = true)", 0],
    ] as const) {
      await sql.run(`CREATE OR REPLACE MATERIALIZED VIEW v ${property} AS ${join}`);
      await sql.put("u", 0, { n: 100 + count });
      assert.equal(await sql.fresh("SELECT max(n) FROM v"), String(100 + count));
      await sql.node.sleep(30_000);
      assert.equal((await changelogs()).length, count);
    }
    await assert.rejects(
      sql.run("CREATE MATERIALIZED VIEW w WITH (SHARED = true) AS SELECT * FROM v"),
      /v is no stored table/,
    );
    await sql.run("CREATE MATERIALIZED VIEW w AS SELECT sum(n) AS n FROM v");
    assert.equal(await sql.fresh("SELECT n FROM w"), "290");
  },
);

tableScenario(
  "a join view keeps only its result, a change costs the same at ten times the rows, and DROP removes its state",
  async (sql) => {
    await declare(sql, 200);
    await sql.fresh("SELECT count(*) FROM t JOIN u USING (id)");
    await sql.run("CREATE MATERIALIZED VIEW v AS SELECT u.n, count(*) FROM t JOIN u ON u.id = t.n GROUP BY u.n");
    const costs: number[][] = [];
    for (const rows of [200, 2000]) {
      await sql.fill("t", rows, (id) => ({ n: id % 10 }), 1);
      assert.equal(await sql.fresh("SELECT sum(count) FROM v"), String(rows));
      const { tables, stores } = circuitOf(sql, "V");
      const before = tables?.work ?? 0;
      await sql.put("t", 5, { n: 6 });
      assert.equal(await sql.fresh("SELECT count FROM v WHERE n = 6"), String(rows / 10 + 1));
      costs.push([(tables?.work ?? 0) - before, ...Array.from(stores.values(), ({ size }) => size)]);
    }
    assert.deepEqual(costs[1], costs[0]);
    const stored = await sql.countStoredRows();
    await sql.run("DROP MATERIALIZED VIEW v");
    await sql.node.sleep(5000);
    assert((await sql.countStoredRows()) < stored);
    for (const { view } of sql.on("one").tableCopies.values())
      assert.deepEqual(view?.task?.circuit.result?.indexes.readyAt(Number.POSITIVE_INFINITY), []);
  },
);

tableScenario(
  "a table and a view take their steps while another view works off one change with many results",
  async (sql) => {
    await declare(sql, 300, 1);
    await sql.run(`CREATE MATERIALIZED VIEW light AS SELECT max(id) AS id FROM u;
    CREATE MATERIALIZED VIEW careless AS SELECT count(*), sum(u.n) FROM u JOIN t ON t.n = u.id JOIN t AS s ON s.n = t.n`);
    assert.equal(await sql.fresh("SELECT * FROM careless"), "90000,0");
    const { tables } = circuitOf(sql, "CARELESS");
    await sql.put("u", 0, { n: 1 });
    await sql.node.until("the view has begun", () => tables?.isInPassage === true);
    await sql.put("u", 7, { n: 0 });
    assert.equal(await sql.fresh("SELECT light.id, u.n FROM light JOIN u USING (id)"), "7,0");
    assert(tables?.isInPassage, "the others have waited for it");
    assert.equal(await sql.read("SELECT * FROM careless"), "90000,0");
    sql.kill("one");
    await sql.start("one");
    assert.equal(await sql.fresh("SELECT * FROM careless"), "90000,90000");
  },
);

tableScenario("a table takes its steps while a ranking is renumbered, which continues after a kill", async (sql) => {
  const { rowsMax } = slice;
  using stack = new DisposableStack();
  stack.defer(() => void Object.assign(slice, { rowsMax }));
  slice.rowsMax = 2;
  await declare(sql, 300, 1);
  await sql.run("CREATE MATERIALIZED VIEW ranking AS SELECT id, rank() OVER (ORDER BY n, id) AS place FROM t");
  const places = "SELECT min(place - id), max(place - id), count(*) FROM ranking WHERE id < 299";
  assert.equal(await sql.fresh(places), "1,1,299");
  const circuit = circuitOf(sql, "RANKING");
  await sql.put("t", 299, { n: -1 });
  await sql.node.until("the view has begun", () => circuit.hasBacklog);
  await sql.put("u", 7, { n: 0 });
  assert.equal(await sql.fresh("SELECT max(id) FROM u"), "7");
  assert(circuit.hasBacklog, "the table has waited for it");
  assert.equal(await sql.read(places), "1,1,299");
  sql.kill("one");
  await sql.start("one");
  assert.equal(await sql.fresh(places), "2,2,299");
});

tableScenario("a paused view holds up no other, and then reads each changed row once", async (sql) => {
  await declare(sql, 50);
  await sql.run(
    `CREATE MATERIALIZED VIEW v AS SELECT sum(n) FROM t; CREATE MATERIALIZED VIEW w AS SELECT sum(n) FROM t`,
  );
  await sql.fresh("SELECT * FROM v, w");
  const [{ id }, { tables }] = [runningOf(sql, "V").query, circuitOf(sql, "V")];
  await sql.run(`PAUSE ${id}`);
  const before = tables?.work ?? 0;
  for (let n = 1; n <= 10; n++) {
    await sql.fill("t", 50, () => ({ n }), 1);
    assert.equal(await sql.fresh("SELECT * FROM w"), String(50 * n));
  }
  assert.match(await sql.read("SELECT * FROM v"), /^225/);
  await sql.run(`RESUME ${id}`);
  assert.equal(await sql.fresh("SELECT * FROM v"), "500");
  assert((tables?.work ?? 0) - before <= 200);
});

tableScenario(
  "a view that fails in a commit leaves nothing of it, and the task of the others continues",
  async (sql) => {
    await declare(sql, 20);
    await sql.run(`CREATE MATERIALIZED VIEW v AS ${join}; CREATE MATERIALIZED VIEW w AS ${join}`);
    await sql.fresh("SELECT * FROM v, w");
    const [broken, other] = [circuitOf(sql, "V"), circuitOf(sql, "W")];
    broken.publish = () => assert.fail("planted");
    await sql.put("u", 0, { n: 100 });
    assert.equal(await sql.fresh("SELECT sum(n) FROM w"), "290");
    assert.equal(circuitOf(sql, "W"), other);
    assert.equal(await sql.fresh("SELECT sum(n) FROM v"), "290");
    assert.notEqual(circuitOf(sql, "V"), broken);
  },
);

tableScenario("a view whose topic refuses a record or is deleted stops no table", async (sql) => {
  await declare(sql, 20);
  await sql.run(`CREATE MATERIALIZED VIEW v AS ${join}; CREATE MATERIALIZED VIEW w AS ${join}`);
  await sql.fresh("SELECT * FROM v, w");
  const admin = sql.node.kafka.admin();
  const breakings = [
    () => admin.configs.alter([{ type: "topic", name: "v", set: { "max.message.bytes": "100" } }]),
    () => admin.topics.delete(["v"]),
  ];
  for (const [round, breakTopic] of breakings.entries()) {
    await breakTopic();
    const startMs = sql.node.nowMs;
    await sql.put("u", 0, { n: 100 + round });
    assert.equal(await sql.fresh("SELECT max(n) FROM w"), String(100 + round));
    assert(
      sql.node.nowMs - startMs <= (round === 0 ? 5000 : 2000),
      `round ${round} took ${sql.node.nowMs - startMs} ms of simulated time`,
    );
    assert.notDeepEqual(runningOf(sql, "V").listProblems(), []);
  }
});

tableScenario(
  "a view keeps its copy of a table that is changed or no longer stored, until it is refreshed",
  async (sql) => {
    await declare(sql, 20);
    await sql.run(`CREATE MATERIALIZED VIEW v AS ${join}`);
    assert.match(await sql.run("ALTER TABLE u ADD COLUMN c text"), /The former copy of u stays for v/);
    await sql.run("ALTER TABLE t SET (STORED = false)");
    await sql.stop("one");
    await sql.start("one");
    await sql.put("u", 0, { n: 100 });
    await sql.put("t", 20, { n: 0 });
    assert.equal(await sql.fresh("SELECT sum(n) FROM v"), "390");
    assert.match(await sql.run("DESCRIBE v"), /It keeps a former copy of u/);
    await sql.run("REFRESH MATERIALIZED VIEW v");
    await sql.node.until("only the newest copy is left", () => sql.on("one").tableCopies.size === 1);
    assert.equal(await sql.fresh("SELECT sum(n) FROM v"), "390");
  },
);

tableScenario(
  "a bad value fails the reads of a view only if it reads that column, until its row changes",
  async (sql) => {
    await declare(sql, 20);
    await sql.run("CREATE MATERIALIZED VIEW v AS SELECT count(*), sum(n) FROM t");
    await sql.put("t", 1, { n: 1, note: "bad" });
    assert.equal(await sql.fresh("SELECT * FROM v"), "20,90");
    await sql.put("t", 2, { n: "bad" });
    await assert.rejects(sql.fresh("SELECT * FROM v"), /t.n has a value that is no integer, in the row with id = 2/);
    assert.match(JSON.stringify(runningOf(sql, "V").listProblems()), /rows-failed/);
    await sql.put("t", 2, { n: 2 });
    assert.equal(await sql.fresh("SELECT * FROM v"), "20,90");
  },
);

tableScenario("DROP of a busy view through another server does not restart the task of its set", async (sql) => {
  await declare(sql, 20);
  await sql.run(`CREATE MATERIALIZED VIEW v AS ${join}; CREATE MATERIALIZED VIEW w AS ${join}`);
  await sql.fresh("SELECT * FROM v, w");
  await sql.start("two");
  const [other, startMs] = [circuitOf(sql, "W"), sql.node.nowMs];
  await sql.whileRunning(sql.run("DROP MATERIALIZED VIEW v", "two"), async (n) => {
    await sql.put("u", 0, { n });
  });
  assert(sql.node.nowMs - startMs < 2000);
  await sql.node.sleep(5000);
  assert.equal(circuitOf(sql, "W"), other);
  assert(!(await sql.node.kafka.admin().topics.list()).some(({ name }) => name === "v" || name.includes("VIEW_V_")));
});

tableScenario("a view over a table that a query writes has a completeness time", async (sql) => {
  await declare(sql, 20);
  await sql.run(`CREATE MATERIALIZED VIEW v AS SELECT sum(n) FROM t`);
  await sql.execute(
    "one",
    `CREATE STREAM s (id INT KEY, n INT) WITH (KAFKA_TOPIC = 's', FORMAT = 'JSON', PARTITIONS = 1);
    CREATE STREAM copy WITH (KAFKA_TOPIC = 't') AS SELECT * FROM s;`,
  );
  await sql.node.sleep(5000);
  const sinceMs = sql.node.nowMs;
  await sql.put("s", 0, { n: 10 });
  await sql.node.until("it is complete", () => runningOf(sql, "V").completeness.lastCompleteMs > sinceMs + 1000);
  assert.match(await sql.read("SELECT * FROM v"), /^100/);
});

const ofDatabase = "WITH (KAFKA_TOPIC = 't', FORMAT = 'JSON', ENVELOPE = 'DEBEZIUM', STORED = true)";
const change = (sql: TableServers, id: number, row: object, partition = 0) =>
  sql.put("t", { id }, { op: "u", source: {}, before: null, after: { id, ...row } }, partition);

tableScenario("a view stops while a database's records lack a column that it reads, also after a kill", async (sql) => {
  await sql.node.createTopic("t", 0, { partitions: 2, configs: lasting });
  await change(sql, 1, { m: 1 });
  await change(sql, 2, { m: 2, n: 2 });
  await change(sql, 3, { m: 3 }, 1);
  await sql.run(`CREATE TABLE t (id int PRIMARY KEY, m int, n int) ${ofDatabase};
    CREATE MATERIALIZED VIEW v AS SELECT sum(n) FROM t; CREATE MATERIALIZED VIEW w AS SELECT sum(m) FROM t`);
  assert.equal(await sql.fresh("SELECT * FROM v, w"), "2,6", "the records from before a new column are valid");
  sql.kill("one");
  await sql.start("one");
  await change(sql, 4, { m: 4 });
  assert.equal(await sql.fresh("SELECT * FROM w"), "10");
  for (const query of ["SELECT * FROM v", "SELECT sum(n) FROM t"])
    await assert.rejects(sql.fresh(query), /t\.n was renamed or dropped in the database/);
  await assert.rejects(sql.read("SELECT * FROM v"), /The view v is stopped/);
  await change(sql, 4, { m: 4, n: 4 });
  await sql.node.until("it continues", () => runningOf(sql, "V").stopReason === undefined);
  assert.equal(await sql.fresh("SELECT * FROM v"), "6");
});

tableScenario(
  "a view fails for the records that its table cannot read, and for bad values that it loads",
  async (sql) => {
    await declare(sql, 20);
    await sql.put("u", 0, { n: "bad" });
    await sql.run(`CREATE MATERIALIZED VIEW v AS ${join}; CREATE MATERIALIZED VIEW w AS SELECT count(*) FROM t`);
    await assert.rejects(sql.fresh("SELECT count(*) FROM v"), /u.n has a value that is no integer/);
    assert.equal(await sql.fresh("SELECT * FROM w"), "20");
    await sql.put("t", "no number", { n: 1 });
    await assert.rejects(sql.fresh("SELECT * FROM w"), /The table t has rows with errors/);
  },
);

tableScenario("DESCRIBE shows how far a paused view is, and what its table keeps for views", async (sql) => {
  await declare(sql, 50);
  await sql.run("CREATE MATERIALIZED VIEW v AS SELECT sum(n) FROM t");
  await sql.fresh("SELECT * FROM v");
  await sql.run(`PAUSE ${runningOf(sql, "V").query.id}`);
  await sql.fill("t", 50, () => ({ n: 100 }), 1);
  await sql.fresh("SELECT count(*) FROM t");
  assert.match(await sql.run("DESCRIBE v"), /read of t: 50 %/);
  assert.match(await sql.run("SHOW QUERIES EXTENDED"), /"lag":50/);
  assert.match(await sql.run("DESCRIBE t"), /old rows and index entries for views that are behind: 50/);
  await sql.run("CREATE MATERIALIZED VIEW w AS SELECT max(n) FROM t; DROP MATERIALIZED VIEW v");
  await sql.fresh("SELECT * FROM w");
  assert.doesNotMatch(await sql.run("DESCRIBE t"), /old rows|former copy/);
  await sql.run("ALTER TABLE t ADD COLUMN c text");
  assert.match(await sql.run("DESCRIBE t"), /A former copy stays for w\./);
});

tableScenario("a view over a doubtful copy stays in doubt after REFRESH TABLE, until it is refreshed", async (sql) => {
  await declare(sql, 20);
  await sql.run("CREATE MATERIALIZED VIEW v AS SELECT count(*) FROM t");
  await sql.fresh("SELECT * FROM v");
  await sql.node.kafka.admin().topics.delete(["t"]);
  await sql.node.createTopic("t", 0, { partitions: 1 });
  await sql.put("t", 0, { n: 0 });
  await sql.node.until("the view is in doubt", () => runningOf(sql, "V").viewProblems.length > 0);
  const [ofTable = "", ofView = ""] = (await sql.fresh("SELECT * FROM v").catch(String)).match(/REFRESH [^;]*;/g) ?? [];
  await sql.run(ofTable);
  await sql.stop("one");
  await sql.start("one");
  assert.equal(await sql.fresh("SELECT count(*) FROM t"), "1");
  await assert.rejects(sql.fresh("SELECT * FROM v"), /may be wrong.*REFRESH MATERIALIZED VIEW v /);
  assert.match(JSON.stringify(runningOf(sql, "V").viewProblems), /REFRESH MATERIALIZED VIEW v .*the query TABLE_T_/);
  await sql.run(ofView);
  assert.equal(await sql.fresh("SELECT * FROM v"), "1");
});

tableScenario("a view stops at a value that only the wider type of a column that it reads can have", async (sql) => {
  for (const [type, value] of [
    ["numeric", "0.5"],
    ["text", "'007'"],
    ["text", "'x'"],
  ]) {
    await sql.run(`CREATE TABLE t (id int PRIMARY KEY, n int) WITH (STORED = true); INSERT INTO t VALUES (1, 1);
      CREATE MATERIALIZED VIEW v AS SELECT id, n::text FROM t; CREATE MATERIALIZED VIEW w AS SELECT count(*) FROM t`);
    await sql.run(`ALTER TABLE t ALTER n TYPE ${type}; INSERT INTO t VALUES (2, '2')`);
    assert.equal(await sql.fresh("SELECT n FROM v ORDER BY id"), "1 2");
    await sql.run(`INSERT INTO t VALUES (3, ${value})`);
    assert.equal(await sql.fresh("SELECT * FROM w"), "3");
    await assert.rejects(sql.fresh("SELECT * FROM v"), /t\.n is integer in the view.*REFRESH MATERIALIZED VIEW v;/);
    await sql.run("REFRESH MATERIALIZED VIEW v");
    assert.equal(await sql.fresh("SELECT n FROM v WHERE id = 3"), value?.replaceAll("'", ""));
    await sql.run("DROP TABLE t CASCADE");
  }
});
