/** Stored tables follow their topics in one task, and do not hold each other up. */
import assert from "node:assert/strict";
import { mock } from "node:test";
import { silentLogger } from "@samsa/env";
import { bulkLoad, LsmStore } from "@samsa/sql/testing";
import { tableScenario as scenario, type TableServers } from "./table-servers.ts";

const over = (topic: string, more = "STORED = true"): string =>
  `WITH (KAFKA_TOPIC = '${topic}', FORMAT = 'JSON', PARTITIONS = 2, ${more})`;
const lasting = { "retention.ms": "-1" };
const topicsOf = async ({ node }: TableServers): Promise<string[]> =>
  (await node.kafka.admin().topics.list()).map(({ name }) => name).sort();

scenario("stored tables share one changelog, follow writes, and are read by their keys and indexes", async (sql) => {
  await sql.run(`CREATE TABLE members (person text, team int, PRIMARY KEY (person, team)) WITH (STORED = true);
    CREATE TABLE teams (id int PRIMARY KEY, name text) WITH (STORED = true);
    CREATE INDEX ON members (team);
    INSERT INTO teams VALUES (1, 'red'), (2, 'blue');
    INSERT INTO members VALUES ('ann', 1), ('bob', 1), ('ann', 2);
    UPDATE teams SET name = 'green' WHERE id = 1; DELETE FROM members WHERE person = 'bob'`);
  const query = "SELECT t.name, m.person FROM teams t JOIN members m ON m.team = t.id WHERE t.id = 1";
  assert.equal(await sql.fresh(query), "green,ann");
  assert.match(await sql.run(`EXPLAIN ${query}`), /USING INDEX members_team_idx.*USING KEY|USING KEY.*USING INDEX/);
  assert.deepEqual(
    (await topicsOf(sql))
      .filter((name) => /TABLE|members|teams/.test(name))
      .map((name) => name.replace(/.*query_/, "")),
    ["TABLES_DEFAULT_0-progress", "TABLES_DEFAULT_0-state-changelog", "members", "teams"],
  );
  await sql.run("DROP TABLE teams; CREATE TABLE teams (id int PRIMARY KEY, n int) WITH (STORED = true)");
  await sql.run("CREATE INDEX by_n ON teams (n); ALTER TABLE teams RENAME n TO size; INSERT INTO teams VALUES (3, 4)");
  assert.equal(await sql.fresh("SELECT * FROM teams"), "3,4");
  assert.match(await sql.run("DESCRIBE teams"), /by_n \(size\)/);
  await sql.run("DROP TABLE members; DROP TABLE teams");
  await sql.node.sleep(5000);
  assert.deepEqual(
    (await topicsOf(sql)).filter((name) => name.includes("TABLE")),
    [],
  );
});

scenario(
  "any server reads a stored table, and restores it from the changelog after a kill",
  async (sql) => {
    await sql.run(`CREATE TABLE t (id int PRIMARY KEY, n int) ${over("t", "STORED = true, CLEANUP_POLICY = 'delete'")};
    CREATE INDEX ON t (n)`);
    for (const id of [1, 2, 3]) await sql.put("t", id, { n: 10 - id });
    assert.equal(await sql.fresh("SELECT id FROM t ORDER BY n"), "3 2 1");
    // Only the copy has these rows now.
    await sql.node.kafka.admin().records.delete([{ topic: "t", partition: 0, offset: 3 }]);
    await sql.start("two");
    await sql.put("t", 2, null);
    assert.equal(await sql.fresh("SELECT id FROM t ORDER BY n", "two"), "3 1");
    assert.equal(sql.ownerOf("T"), "one");
    sql.kill("one");
    await sql.put("t", 4, { n: 8 }, 1);
    assert.equal(await sql.fresh("SELECT id, rowpartition FROM t WHERE n >= 8 ORDER BY n", "two"), "4,1 1,0");
  },
  "disk",
);

scenario("a table that is in use is converted without a missing row, and EXPLAIN names that remedy", async (sql) => {
  await sql.run(`CREATE TABLE t (id int PRIMARY KEY, n int) ${over("t", "STORED = false")}`);
  await sql.fill("t", 2000);
  assert.match(await sql.run("EXPLAIN SELECT n FROM t WHERE id = 1"), /Hint: .*ALTER TABLE t SET \(STORED = true\)/);
  assert.match(await sql.run("CREATE INDEX ON t (n)"), /has no effect/);
  await sql.whileRunning(sql.run("ALTER TABLE t SET (STORED = true)"), async (round) => {
    await sql.put("t", 0, { n: round });
    assert.equal(await sql.fresh("SELECT n FROM t WHERE id = 0"), String(round));
    await sql.node.sleep(100);
  });
  assert.doesNotMatch(await sql.run("EXPLAIN SELECT n FROM t WHERE id = 1"), /Hint/);
  assert.match(await sql.run("CREATE INDEX ON t (n); DESCRIBE t"), /t_n_idx \(n\).*/);
  assert.match(await sql.run("DESCRIBE t"), /read of t: 100 %.*size: 2000 rows/);
  assert.match(await sql.run("ALTER TABLE t SET (STORED = false)"), /The index t_n_idx is dropped too/);
  assert.equal(await sql.read("SELECT count(*) FROM t"), "2000");
  await sql.node.sleep(5000);
  assert.equal((await topicsOf(sql)).join().includes("TABLE"), false);
});

scenario("a migration builds a new copy while the former one is read, and then removes that", async (sql) => {
  await sql.run(`CREATE TABLE t (id int PRIMARY KEY, n int) ${over("t")}; CREATE INDEX ON t (n)`);
  await sql.fill("t", 4000, (id) => ({ n: id, note: `n${id}` }));
  await sql.start("two");
  assert.equal(await sql.fresh("SELECT count(*) FROM t", "two"), "4000");
  const before = await sql.countStoredRows();
  const notice = await sql.run("SET 'samsa.wait.timeout.ms' = '1'; ALTER TABLE t ADD COLUMN note text");
  assert.match(notice, /The copy of t is still being built/);
  assert.equal(await sql.read("SELECT * FROM t WHERE n = 7"), "7,7");
  await sql.whileRunning(sql.read("SELECT note FROM t WHERE n = 7"), async (round) => {
    await sql.put("t", 0, { n: -round });
    assert.equal(await sql.fresh(`SELECT id FROM t WHERE n = ${-round}`, round % 2 ? "one" : "two"), "0");
  });
  assert.equal(await sql.read("SELECT * FROM t WHERE n = 7"), "7,7,n7");
  await sql.run("ALTER TABLE t DROP COLUMN note");
  await sql.node.sleep(10_000);
  assert.deepEqual([...sql.on("one").tableCopies.keys()], ["TABLE_T_3"]);
  assert((await sql.countStoredRows()) < 1.5 * before, "the former copies are removed");
  await sql.stop("one");
  await sql.start("three");
  assert.equal(await sql.fresh("SELECT * FROM t WHERE n = 7", "three"), "7,7");
});

for (const [kind, properties, write] of [
  ["a plain topic", "STORED = true", (sql, id, row) => sql.put("t", id, row)],
  [
    "a database",
    "STORED = true, ENVELOPE = 'DEBEZIUM'",
    (sql, id, row) => sql.put("t", { id }, { op: "u", source: {}, before: null, after: { id, ...row } }),
  ],
] satisfies [string, string, (sql: TableServers, id: number, row: object) => Promise<unknown>][])
  scenario(`a bad value of ${kind} fails only the reads of its column, until its row is written again`, async (sql) => {
    await sql.run(
      `CREATE TABLE t (id int PRIMARY KEY, n int, name text) ${over("t", properties)}; CREATE INDEX ON t (n)`,
    );
    await sql.start("two");
    const problemsOn = (host: string) =>
      [...sql.on(host).tableCopies.values()].flatMap((copy) => copy.listProblems().map(({ code }) => code));
    await write(sql, 1, { n: 1, name: "old" });
    await write(sql, 2, { n: 2, name: "good" });
    await write(sql, 1, { n: "many", name: "new" });
    for (const host of ["one", "two"]) {
      assert.equal(await sql.fresh("SELECT id, name FROM t", host), "1,new 2,good");
      assert.equal(await sql.fresh("SELECT n FROM t WHERE id = 2", host), "2");
      for (const query of ["SELECT n FROM t", "SELECT id FROM t WHERE n > 0"])
        await assert.rejects(sql.fresh(query, host), /t\.n has a value that is no integer, in the row with id = 1/);
      assert.match(await sql.run("DESCRIBE t", host), /bad values in n: 1/);
      assert.deepEqual(problemsOn(host), ["column-unreadable"]);
    }
    await write(sql, 1, { n: 3, name: "new" });
    assert.equal(await sql.fresh("SELECT id FROM t WHERE n > 0 ORDER BY n"), "2 1");
    assert.doesNotMatch(await sql.run("DESCRIBE t"), /bad values/);
    assert.deepEqual(problemsOn("one"), []);
  });

scenario("a database's value that SQL lacks fails the reads of its column until its row changes", async (sql) => {
  await sql.run(`CREATE TABLE t (id int PRIMARY KEY, at timestamptz, n numeric) ${over("t", "ENVELOPE = 'DEBEZIUM'")};
    CREATE INDEX ON t (at); CREATE MATERIALIZED VIEW v AS SELECT count(*), count(n) AS known FROM t`);
  const write = (id: number, at: string, n: string) =>
    sql.put("t", { id }, { op: "u", source: {}, before: null, after: { id, at, n } });
  await write(0, "infinity", "NaN");
  await write(1, "2030-01-01T00:00:00Z", "1");
  assert.equal(await sql.fresh("SELECT id FROM t WHERE at > '2040-01-01'"), "0");
  for (const query of ["SELECT n FROM t", "SELECT * FROM v"]) await assert.rejects(sql.fresh(query), /t\.n\b/);
  await write(0, "infinity", "2");
  assert.equal(await sql.fresh("SELECT n::text FROM t"), "2 1");
  assert.equal(await sql.fresh("SELECT * FROM v"), "2,2");
});

scenario(
  "a table is sorted in the order of its PRIMARY KEY, which leaves its records' keys as they are",
  async (sql) => {
    const create = (key: string) =>
      `CREATE OR REPLACE TABLE t (a int, b text, n int, PRIMARY KEY (${key})) WITH (STORED = true, PARTITIONS = 3)`;
    await sql.run(
      `${create("b, a")}; CREATE INDEX ON t (n); INSERT INTO t VALUES (1, 'y', 0), (2, 'x', 0), (3, 'x', 0)`,
    );
    await sql.start("two");
    const query = "SELECT a, n FROM t WHERE b = 'x' ORDER BY a DESC";
    assert.match(await sql.run(`EXPLAIN ${query}`, "two"), /USING KEY \(b\) IN REVERSE ORDER/);
    assert.equal(await sql.fresh(query, "two"), "3,0 2,0");
    await assert.rejects(sql.run("INSERT INTO t VALUES (2, 'x', 1)"), /duplicate key|already exists/i);
    await sql.run("UPDATE t SET n = 1 WHERE a = 2 AND b = 'x'; UPDATE t SET n = n + 1 WHERE b = 'x'");
    await sql.run("DELETE FROM t WHERE n = 1; UPDATE t SET n = n + 1 WHERE b >= 'x'");
    assert.equal(await sql.fresh("SELECT * FROM t ORDER BY b, a"), "2,x,3 1,y,1");
    const keys = new Set<string>();
    for await (const { key } of sql.node.kafka.consumer({ topics: "t", from: "earliest", until: "end" }))
      keys.add(String(key));
    assert.deepEqual([...keys].sort(), ['{"a":1,"b":"y"}', '{"a":2,"b":"x"}', '{"a":3,"b":"x"}']);
    await sql.run(create("a, b"));
    assert.match(await sql.run("EXPLAIN SELECT n FROM t WHERE a = 2"), /USING KEY \(a\)/);
    assert.equal(await sql.fresh("SELECT * FROM t WHERE a >= 1 ORDER BY a, b"), "1,y,1 2,x,3");
  },
);

scenario(
  "the records from before a column's rename cause a warning only while the copy has their rows",
  async (sql) => {
    const write = (id: number, row: object) =>
      sql.put("t", { id }, { op: "u", source: {}, before: null, after: { id, ...row } });
    await sql.node.createTopic("t", 0, { partitions: 2, configs: lasting });
    for (const id of [1, 2]) await write(id, { name: "old" });
    await write(1, { title: "new" });
    await sql.run(
      `CREATE TABLE t (id int PRIMARY KEY, title text) ${over("t", "STORED = true, ENVELOPE = 'DEBEZIUM'")}`,
    );
    const warning = /rows with errors.*may have been renamed/;
    assert.match(await sql.fresh("SELECT * FROM t"), warning);
    await write(2, { title: "new" });
    await sql.run("REFRESH TABLE t");
    assert.equal(await sql.fresh("SELECT * FROM t"), "1,new 2,new");
    await write(2, { heading: "newer" });
    await assert.rejects(sql.fresh("SELECT *, rowoffset FROM t"), /t\.title was renamed or dropped in the database/);
  },
);

scenario("a deleted topic stops only its table, and REFRESH TABLE must then allow the loss", async (sql) => {
  await sql.run(["a", "b"].map((name) => `CREATE TABLE ${name} (id int PRIMARY KEY, n int) ${over(name)};`).join(""));
  await Promise.all([sql.put("a", 1, { n: 1 }), sql.put("b", 1, { n: 1 })]);
  assert.equal(await sql.fresh("SELECT * FROM a JOIN b USING (id)"), "1,1,1");
  await sql.node.kafka.admin().topics.delete(["a"]);
  await sql.put("b", 1, { n: 2 });
  assert.equal(await sql.fresh("SELECT n FROM b"), "2");
  await sql.node.sleep(20_000);
  assert.match(await sql.read("SELECT n FROM a"), /^1 .*The table is only complete up to/);
  await sql.stop("one");
  await sql.start("two");
  await sql.put("b", 1, { n: 3 });
  assert.equal(await sql.fresh("SELECT n FROM b"), "3");
  await assert.rejects(sql.read("SELECT n FROM a"), /topic a/);
  await sql.node.createTopic("a", 0, { partitions: 2 });
  await sql.put("a", 2, { n: 2 });
  await sql.node.sleep(65_000);
  await assert.rejects(sql.fresh("SELECT n FROM a"), /The table a may be wrong.*was deleted.*REFRESH TABLE a WITH/);
  assert.equal(await sql.fresh("SELECT n FROM b"), "3");
  for (const text of ["REFRESH TABLE a", "ALTER TABLE a ADD note text"])
    await assert.rejects(sql.run(text), /a would lose rows: the topic a was deleted and created again/);
  await sql.run("REFRESH TABLE a WITH (ALLOW_HISTORY_LOSS = true); REFRESH TABLE a");
  assert.equal(await sql.fresh("SELECT n FROM a"), "2");
});

scenario("no statement rebuilds a copy that has rows which its topic has lost, unless it allows that", async (sql) => {
  await sql.node.createTopic("t", 0, { partitions: 2 });
  await sql.run(`CREATE TABLE t (id int PRIMARY KEY, n int) ${over("t")}`);
  for (const id of [1, 2]) await sql.put("t", id, { n: id });
  assert.equal(await sql.fresh("SELECT id FROM t"), "1 2");
  await sql.node.kafka.admin().records.delete([{ topic: "t", partition: 0, offset: 1 }]);
  for (const text of ["ALTER TABLE t ADD COLUMN note text", "ALTER TABLE t SET (STORED_SET = 'b')", "REFRESH TABLE t"])
    await assert.rejects(sql.run(text), /t would lose rows: the topic t no longer has the offsets 0 to 0/, text);
  await sql.run("CREATE INDEX ON t (n); ALTER TABLE t ALTER n SET DEFAULT 1");
  assert.equal(await sql.fresh("SELECT id FROM t"), "1 2");
  await sql.put("t", 1, { n: 1 });
  assert.match(await sql.run("REFRESH TABLE t WITH (ALLOW_HISTORY_LOSS = true)"), /first records of t were deleted/);
  await sql.stop("one");
  await sql.start("two");
  assert.doesNotMatch(await sql.run("ALTER TABLE t ADD COLUMN note text"), /first records/);
  assert.equal(await sql.fresh("SELECT id, note FROM t"), "1, 2,");
});

scenario(
  "tables in a snapshot that fill the reader's buffer, and their first load, delay no other table",
  async (sql) => {
    const [waiting, value] = [["w0", "w1", "w2", "w3", "w4", "w5", "w6", "w7", "w8"], { note: "x".repeat(100_000) }];
    const tables = [...waiting, "small"].map(
      (name) =>
        `CREATE TABLE ${name} (id int PRIMARY KEY, note text) WITH (KAFKA_TOPIC = '${name}', FORMAT = 'JSON', STORED = true);`,
    );
    for (const name of [...waiting, "small"])
      await sql.node.createTopic(name, 0, { partitions: name === "small" ? 1 : 4, configs: lasting });
    const ids = Array.from({ length: 68 }, (_, id) => id);
    await Promise.all(waiting.flatMap((name) => ids.map((id) => sql.put(name, id, value, id % 4))));
    await sql.reportSnapshot(waiting, "running");
    await sql.run(tables.join(""));
    await sql.node.sleep(5000);
    const change = async (round: number): Promise<void> => {
      const startMs = sql.node.nowMs;
      await sql.put("small", 1, { note: String(round) });
      assert.equal(await sql.fresh("SELECT note FROM small"), String(round));
      assert(sql.node.nowMs - startMs < 2000, `the change took ${sql.node.nowMs - startMs} ms`);
    };
    for (const round of [1, 2, 3]) await change(round);
    await assert.rejects(
      sql.read("SELECT id FROM w0", { "samsa.wait.timeout.ms": "1000" }),
      /table W0 waits for the snapshot/,
    );
    await sql.reportSnapshot(waiting, "complete");
    await sql.whileRunning(Promise.all(waiting.map((name) => sql.read(`SELECT count(*) FROM ${name}`))), change);
    assert.equal(await sql.read("SELECT count(*) FROM w8"), "68");
  },
);

scenario("a server that starts late finds the step of an idle table among those of a busy one", async (sql) => {
  await sql.run(
    ["idle", "busy"].map((name) => `CREATE TABLE ${name} (id int PRIMARY KEY, n int) ${over(name)};`).join(""),
  );
  await sql.put("idle", 1, { n: 1 });
  assert.equal(await sql.fresh("SELECT n FROM idle"), "1");
  const topic = (await topicsOf(sql)).find((name) => name.endsWith("-progress")) as string;
  await sql.fill(topic, 6000, () => "another step", 1);
  await sql.put("busy", 1, { n: 1 });
  await sql.node.sleep(1000);
  await sql.put("busy", 1, { n: 2 });
  await sql.fresh("SELECT n FROM busy");
  await sql.node.kafka
    .admin()
    .configs.alter([{ type: "topic", name: topic, set: { "cleanup.policy": "compact,delete" } }]);
  await sql.node.kafka.admin().records.delete([{ topic, partition: 0, offset: 6000 }]);
  await sql.start("two");
  assert.equal(await sql.read("SELECT idle.n, busy.n FROM idle, busy", {}, "two"), "1,2");
});

scenario("a step writes the same records at ten times the rows, and at ten times the idle tables", async (sql) => {
  const measure = async (
    set: string,
    rows: number,
    idle: number,
  ): Promise<readonly [records: number, searches: number]> => {
    const names = Array.from({ length: idle + 1 }, (_, index) => `${set}${index}`);
    const properties = `STORED = true, STORED_SET = '${set}'`;
    await sql.run(
      names.map((name) => `CREATE TABLE ${name} (id int PRIMARY KEY, n int) ${over(name, properties)};`).join(""),
    );
    await sql.run(`CREATE INDEX ON ${set}0 (n)`);
    await sql.fill(`${set}0`, rows);
    for (const name of names) await sql.fresh(`SELECT count(*) FROM ${name}`);
    const own = (await topicsOf(sql)).filter((name) => name.includes(`TABLES_${set.toUpperCase()}_`));
    const views = [...sql.on("one").tableCopies.values()].flatMap(({ view }) => view ?? []);
    const others = views.filter(({ running }) => running.target.name !== `${set.toUpperCase()}0`);
    const searches = others.map((view) => mock.method(view, "barriersFrom"));
    const taken = mock.method(
      views.find((view) => !others.includes(view))?.task?.circuit.result ?? assert.fail(),
      "take",
    );
    const before = await sql.countOffsets(own);
    for (let n = 1; n <= 5; n++) {
      await sql.put(`${set}0`, 0, { n: -n });
      assert.equal(await sql.fresh(`SELECT id FROM ${set}0 WHERE n = ${-n}`), "0");
    }
    assert.equal(taken.mock.calls.flatMap(({ result }) => result?.entries ?? []).length, 5);
    const counts = [
      (await sql.countOffsets(own)) - before,
      searches.reduce((sum, each) => sum + each.mock.callCount(), 0),
    ] as const;
    mock.reset();
    return counts;
  };
  const [records, searches] = await measure("a", 200, 2);
  assert.deepEqual([records > 0, searches], [true, 0]);
  assert.deepEqual(await measure("b", 2000, 2), [records, 0]);
  assert.deepEqual(await measure("c", 200, 20), [records, 0]);
});

scenario("a TRUNCATE takes several transactions, also across a kill, and an index shows its progress", async (sql) => {
  await sql.run(
    `CREATE TABLE t (id int PRIMARY KEY, n int) ${over("t", "STORED = true, CLEANUP_POLICY = 'delete', ENVELOPE = 'DEBEZIUM'")}`,
  );
  const change = (id: number, op = "c") =>
    sql.put("t", { id }, { op, source: {}, before: null, after: op === "t" ? null : { id, n: id } });
  await Promise.all(Array.from({ length: 21_000 }, (_, id) => change(id)));
  assert.equal(await sql.fresh("SELECT n FROM t WHERE id = 20999"), "20999");
  const [copy] = sql.on("one").tableCopies.values();
  const slices = mock.property(bulkLoad, "sliceBytes", 100_000);
  const building = sql.run("CREATE INDEX ON t (n)");
  // A single part can end between two looks.
  const isPart = (rows = 0): boolean => rows > 0 && rows < 21_000;
  await sql.node.until("a part is built", () => isPart(copy?.longWork?.indexes[0]?.[1]));
  await building;
  slices.mock.restore();
  await sql.start("two");
  await Promise.all([change(0, "t"), change(5)]);
  await sql.node.until("a part is deleted", () => isPart(copy?.longWork?.rows));
  sql.kill("one");
  assert.equal(await sql.fresh("SELECT id FROM t WHERE n >= 0"), "5");
  assert.equal(await sql.fresh("SELECT id FROM t"), "5");
});

scenario("a row that the changelog refuses raises its limits, and is stored whole", async (sql) => {
  await sql.run(`CREATE TABLE t (id int PRIMARY KEY, note text) ${over("t")}`);
  assert.equal(await sql.fresh("SELECT count(*) FROM t"), "0");
  const name = (await topicsOf(sql)).find((each) => each.endsWith("-changelog")) as string;
  await sql.node.kafka.admin().configs.alter([{ type: "topic", name, set: { "max.message.bytes": "2000" } }]);
  const { random } = sql.node.simulation.world("client");
  await sql.put("t", 1, { note: Array.from({ length: 9000 }, () => random.integer(10)).join("") });
  assert.equal(await sql.fresh("SELECT length(note) FROM t"), "9000");
});

scenario(
  "a wait ends when a stored table has all records, its new copy and its new index, on any server",
  async (sql) => {
    await sql.run(`CREATE TABLE t (id int PRIMARY KEY, n int) ${over("t")}; CREATE VIEW listed AS SELECT * FROM t`);
    await sql.start("two");
    assert.equal(await sql.fresh("SELECT count(*) FROM t", "two"), "0");
    const wait = (name: string, host: string) => sql.on(host).wait(name, { timeoutMs: 60_000 });
    for (const [id, [name, host]] of (
      [
        ["t", "one"],
        ["t", "two"],
        ["listed", "one"],
      ] as const
    ).entries()) {
      await sql.put("t", id, { n: id });
      await wait(name, host);
      assert.equal(await sql.read("SELECT count(*) FROM t", {}, host), `${id + 1}`);
    }
    await sql.fill("t", 30_000);
    await wait("t", "one");
    const impatient = "SET samsa.wait.timeout.ms = 1;";
    // A build takes no virtual time, so its server is frozen meanwhile.
    sql.node.simulation.freeze("one");
    const created = sql.run(`${impatient} CREATE INDEX by_n ON t (n)`, "two");
    await sql.node.sleep(100);
    sql.node.simulation.thaw("one");
    assert.match(await created, /still being built/);
    await wait("t", "one");
    const copies = () => [...sql.on("one").tableCopies.values()];
    const { steps, task } = copies()[0]?.view ?? assert.fail("no copy");
    assert.equal(task?.circuit.result?.indexes.readyAt(steps.at(-1)?.step ?? 0).length, 1);
    assert.match(await sql.run(`${impatient} REFRESH TABLE t`), /still being built/);
    await wait("t", "one");
    assert.equal(copies().at(-1)?.view?.steps.length, 1);
  },
);

scenario("servers without the task of a stored table log no warning", async (sql) => {
  const warnings: string[] = [];
  const logger = { ...silentLogger, warn: (message: string) => void warnings.push(message) };
  for (const host of ["two", "three"]) await sql.start(host, { logger });
  await sql.run("CREATE TABLE t (id int PRIMARY KEY) WITH (STORED = true)");
  await sql.node.sleep(15_000);
  assert.deepEqual(warnings, []);
});

scenario("a range in a subquery reads few rows on any server, and has a transaction's own writes", async (sql) => {
  await sql.run(`CREATE TABLE channels (id int PRIMARY KEY, last_read int) WITH (STORED = true);
    CREATE TABLE messages (id int PRIMARY KEY, channel int) WITH (STORED = true);
    CREATE INDEX ON messages (channel, id);
    INSERT INTO channels VALUES (0, 396), (1, 400);
    INSERT INTO messages SELECT n, n % 2 FROM generate_series(1, 400) n`);
  const query = `SELECT id, (SELECT count(*) FROM messages x WHERE x.channel = c.id AND x.id > c.last_read)
    FROM channels c ORDER BY id`;
  assert.equal(await sql.fresh(query), "0,2 1,0");
  await sql.start("two");
  assert.equal(await sql.fresh(query, "two"), "0,2 1,0");
  for (const host of ["one", "two"]) {
    const session = { properties: new Map([["samsa.sql.dialect", "postgresql"]]), variables: new Map() };
    const run = async (text: string): Promise<string> => {
      const statement = await sql.on(host).prepare(text, session);
      const rows: string[] = [];
      for await (const batch of statement.run([], new AbortController())) rows.push(...batch.map(String));
      return rows.join(" ");
    };
    const select = async (expected: string): Promise<void> => {
      const take = mock.method(LsmStore.prototype, "take");
      const rows = await run(query);
      const entries = take.mock.calls.reduce((sum, { result }) => sum + (result?.entries.length ?? 0), 0);
      take.mock.restore();
      assert.equal(rows, expected, host);
      assert(entries > 0 && entries <= 10, `${entries} entries on ${host}`);
    };
    await select("0,2 1,0");
    for (const text of ["BEGIN", "INSERT INTO messages VALUES (401, 1)", "DELETE FROM messages WHERE id = 398"])
      await run(text);
    await select("0,1 1,1");
    await run("ROLLBACK");
  }
});
