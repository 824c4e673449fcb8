/** A view is right, or its reads fail, and DESCRIBE and health say why. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { messageOf } from "@samsa/env";
import { acknowledgeInSqlServices, checkHealth, readClusterState } from "@samsa/health";
import { StreamsNode } from "../streams/streams-node.ts";
import { SqlServers } from "./sql-servers.ts";

const compacted = {
  "cleanup.policy": "compact",
  "segment.ms": "100",
  "min.cleanable.dirty.ratio": "0",
  "delete.retention.ms": "20000",
};

function driverOf(node: StreamsNode, dialect: string) {
  const servers = new SqlServers(node);
  const producer = node.kafka.producer<string, string | null>();
  const session = () => ({ properties: new Map([["samsa.sql.dialect", dialect]]), variables: new Map() });
  let host = "";
  const put = (key: unknown, value: unknown, partition = 0) =>
    producer.send("t", { partition, key: JSON.stringify(key), value: value === null ? null : JSON.stringify(value) });
  return {
    node,
    put,
    /** Each server is new, and has no local state. */
    async start(kind: "server" | "program" = "server"): Promise<void> {
      host += "s";
      await servers.start(host);
      servers.on(host).reportProblems(kind);
    },
    stop: () => servers.stop(host),
    run: async (text: string) => JSON.stringify(await servers.on(host).execute(text, session())),
    async apply(text: string): Promise<string> {
      const request = { dryRun: false, drop: false, signal: new AbortController().signal };
      const names: string[] = [];
      for await (const event of servers.on(host).apply(text, session(), request))
        if ("change" in event) names.push(event.change.name);
      return names.join();
    },
    change: (after: { id: number } & Record<string, unknown>) =>
      put({ id: after.id }, { before: null, after, source: {}, op: "u" }, after.id % 2),
    fresh: (view: string) => servers.select(host, `SELECT * FROM ${view}`, "on"),
    /** Returns the rows and the warnings, or the error, once the views had time to catch up. */
    async select(view: string): Promise<string> {
      await node.sleep(6000);
      const result = await servers.on(host).query(`SELECT * FROM ${view};`, session(), new AbortController());
      assert(result.type === "rows");
      const rows: string[] = [];
      try {
        for await (const { columns } of result.rows) rows.push(columns.join());
      } catch (error) {
        return `failed: ${messageOf(error)}`;
      }
      return [...rows, result.problems?.summary ?? []].flat().join(" ");
    },
    /** Returns the warnings or the error codes of a live query and of a read of `samsa/live`. */
    async liveWarnings(view: string): Promise<unknown[]> {
      const [{ live }, query] = [servers.on(host), { sql: [`SELECT * FROM ${view}`], values: [] }];
      let last: unknown = "no rows";
      const stop = live.follow(query, (update) => {
        last = "error" in update ? update.error : update.warning;
      });
      await node.sleep(3000);
      stop();
      return [
        last,
        await live.read(query, false).then(
          ({ warning }) => warning,
          ({ code }) => code,
        ),
      ];
    },
    async health(): Promise<string> {
      const findings = checkHealth(await readClusterState(node.kafka)).filter(({ cause }) => cause.includes("SQL"));
      return findings.map(({ severity, code, cause }) => `${severity} ${code} ${cause}`).join("\n");
    },
  };
}

function scenario(
  title: string,
  play: (sql: ReturnType<typeof driverOf>) => Promise<void>,
  dialect = "postgresql",
): void {
  const playOn = async (node: StreamsNode): Promise<void> => {
    const sql = driverOf(node, dialect);
    await sql.start();
    await play(sql);
    await sql.stop();
  };
  test(title, () => StreamsNode.with({}, playOn, { "log.cleaner.backoff.ms": "500" }));
}

const plain = "WITH (KAFKA_TOPIC = 't', FORMAT = 'JSON', PARTITIONS = 2)";
const ofDatabase = "WITH (KAFKA_TOPIC = 't', FORMAT = 'JSON', ENVELOPE = 'DEBEZIUM', PARTITIONS = 2)";

for (const isLost of [false, true])
  scenario(
    `a stored table and its view ${isLost ? "stay in doubt over a topic that has lost records" : "rebuild themselves after missed deletions"}`,
    async (sql) => {
      const configs = { ...compacted, "cleanup.policy": "compact,delete", "retention.ms": "-1" };
      await sql.node.createTopic("t", 0, { partitions: 2, configs });
      await sql.put(1000, { n: 1000 }, 1);
      await sql.put(10, { n: 10 });
      await sql.run(`CREATE TABLE t (id int PRIMARY KEY, n int) ${plain.replace(")", ", STORED = true)")};
      CREATE MATERIALIZED VIEW v AS SELECT sum(n) FROM t; CREATE MATERIALIZED VIEW w WITH (SHARED = false) AS SELECT sum(n) FROM t;`);
      assert.equal(await sql.select("v, w"), "1010,1010");
      await sql.stop();
      const admin = sql.node.kafka.admin();
      if (isLost) await admin.records.delete([{ topic: "t", partition: 1, offset: 1 }]);
      await admin.configs.alter([{ type: "topic", name: "t", set: { "cleanup.policy": "compact" } }]);
      await sql.put(10, null);
      for (let count = 0; count < 30; count++) await Promise.all([sql.put(1, { n: 1 }), sql.node.sleep(1000)]);
      await sql.start();
      await sql.node.sleep(15_000);
      for (const name of ["(SELECT sum(n) FROM t) s", "v", "w"])
        assert.match(await sql.select(name), isLost ? /^failed: .* may be wrong.*delete.retention.ms/ : /^1001$/, name);
    },
  );

for (const tasks of [1, 2]) {
  const total = `CREATE MATERIALIZED VIEW v WITH (TASKS = ${tasks}) AS SELECT sum(n) AS total FROM t;`;
  const above = "CREATE MATERIALIZED VIEW above AS SELECT total + 1 AS more FROM v;";

  scenario(`a view with ${tasks} tasks is in doubt only after a stop that outlasts its deletions`, async (sql) => {
    const deleteDuringStop = async (key: number, seconds: number): Promise<void> => {
      await sql.stop();
      await sql.put(key, null);
      for (let count = 0; count < seconds; count++) await Promise.all([sql.put(1, { n: 1 }), sql.node.sleep(1000)]);
      const stopped = tasks === 1 ? "TABLES_DEFAULT_0" : "VIEW_V_1";
      assert.match(await sql.health(), new RegExp(`^warning sql-service-stopped .*${stopped}`));
      await sql.start();
    };
    await sql.node.createTopic("t", 0, { partitions: 2, configs: compacted });
    for (const n of [1, 10, 100]) await sql.put(n, { n });
    await sql.run(`CREATE TABLE t (id int PRIMARY KEY, n int) ${plain}; ${total} ${above}`);
    assert.equal(await sql.select("v"), "111");
    await deleteDuringStop(10, 4);
    assert.deepEqual([await sql.select("v"), await sql.health()], ["101", ""]);
    await deleteDuringStop(100, 30);
    const doubt = /delete.retention.ms of t.*REFRESH MATERIALIZED VIEW v;/;
    if (tasks === 1) {
      await sql.node.sleep(10_000);
      assert.deepEqual([await sql.select("above"), await sql.health()], ["2", ""], "it has rebuilt itself");
      return;
    }
    assert.match(await sql.select("v"), doubt);
    await sql.stop();
    await sql.start();
    for (const text of [await sql.run("DESCRIBE v;"), await sql.select("above"), await sql.health()])
      assert.match(text, doubt);
    assert.match(await sql.health(), /also affects above/);
    assert.deepEqual(await sql.liveWarnings("above"), ["invalid", "invalid"]);
    await sql.run("REFRESH MATERIALIZED VIEW v;");
    assert.deepEqual([await sql.select("above"), await sql.health()], ["2", ""]);
    assert.deepEqual(await sql.liveWarnings("above"), [undefined, undefined]);
  });

  scenario(`a view with ${tasks} tasks reads a new column, and keeps its state when that is renamed`, async (sql) => {
    await sql.node.createTopic("t", 0, { partitions: 2, configs: { "retention.ms": "-1" } });
    for (const id of [1, 2]) await sql.change({ id });
    await sql.run(`CREATE TABLE t (id int PRIMARY KEY, n int) ${ofDatabase}; ${total} ${above}
      CREATE MATERIALIZED VIEW other AS SELECT count(*) FROM t;`);
    assert.equal(await sql.select("v"), "");
    await sql.change({ id: 1 });
    await sql.change({ id: 2, n: 5 });
    assert.equal(await sql.select("v"), "5");
    await sql.stop();
    await sql.change({ id: 2, m: 6 });
    await sql.change({ id: 3, m: 1 });
    await sql.start();
    assert.match(await sql.select("v"), /^failed: The view v is stopped. The column t.n was renamed or dropped/s);
    await assert.rejects(sql.fresh("above"), /V cannot advance: The column t.n/);
    await sql.stop();
    await sql.start();
    assert.match(await sql.select("above, other"), /^failed: The view v is stopped/);
    assert.match(await sql.health(), /^critical view-stopped .*t.n/s);
    assert.equal(await sql.select("other"), "3");
    assert.deepEqual(await sql.liveWarnings("above"), ["invalid", "invalid"]);
    await assert.rejects(sql.run("REFRESH MATERIALIZED VIEW v;"), /The column t.n/);
    await sql.run(`ALTER TABLE t RENAME COLUMN n TO m;
      CREATE OR REPLACE MATERIALIZED VIEW v AS SELECT sum(m) AS total FROM t;`);
    assert.deepEqual([await sql.select("above"), await sql.health()], ["8", ""]);
  });
}

scenario(
  "a view of an older dialect is in doubt without a dropped column, which health names",
  async (sql) => {
    await sql.run(`CREATE TABLE t (id INT PRIMARY KEY, n INT, m INT) ${ofDatabase};
    CREATE MATERIALIZED VIEW v AS SELECT count(n) AS n FROM t;`);
    await sql.change({ id: 1, n: 1, m: 2 });
    assert.equal(await sql.select("v"), "1");
    await sql.change({ id: 1, m: 2 });
    assert.match(await sql.select("v"), /^failed: .*may be wrong/);
    assert.match(await sql.health(), /^warning view-in-doubt .*t.n was renamed or dropped.*CREATE OR REPLACE TABLE t/s);
    await sql.run(`CREATE OR REPLACE TABLE t (id INT PRIMARY KEY, m INT) ${ofDatabase};`);
  },
  "ksqldb",
);

scenario("RENAME COLUMN gives the older records of a database's stream the new name", async (sql) => {
  await sql.run(
    `CREATE STREAM t (id int KEY, a int) ${ofDatabase}; CREATE MATERIALIZED VIEW old AS SELECT sum(a) FROM t;`,
  );
  for (const row of [{ a: 1 }, { b: 10 }, { c: 100 }]) await sql.change({ id: 0, ...row });
  await sql.run(`ALTER STREAM t RENAME COLUMN a TO b; CREATE OR REPLACE STREAM t (id int KEY, c int) ${ofDatabase};
    ALTER STREAM t RENAME COLUMN b TO c; CREATE MATERIALIZED VIEW v AS SELECT sum(c) FROM t;`);
  assert.equal(await sql.select("v"), "111");
});

scenario(
  "an expired start is a notice; missed records and a recreated topic are doubts until acknowledged",
  async (sql) => {
    const { records, topics } = sql.node.kafka.admin();
    const putAndDelete = async () =>
      records.delete([{ topic: "t", partition: 0, offset: (await sql.put(0, { n: 1 })).offset + 1 }]);
    const recreate = (topic: string, configs = {}) =>
      topics.delete([topic]).then(() => sql.node.createTopic(topic, 0, { partitions: 2, configs }));
    await sql.run(`CREATE STREAM t (n int) ${plain};`);
    await putAndDelete();
    assert.match(await sql.run("CREATE MATERIALIZED VIEW v AS SELECT count(*) FROM t;"), /first records of t/);
    assert.deepEqual([await sql.select("v"), await sql.health()], ["0", ""]);
    assert.match(await sql.run("DESCRIBE v;"), /first records of t/);
    for (const [incident, cause] of [
      [putAndDelete, /no longer has offset 1/],
      [() => recreate("t"), /topic t was deleted/],
      [() => recreate("v"), /topic v was deleted/],
      [() => recreate("t", { "samsa.standby.state": '{"promotedMs":1,"isForced":true}' }), /promoted with --force/],
    ] as const) {
      await sql.stop();
      assert.match(await sql.health(), /^notice sql-service-stopped/);
      await incident();
      await sql.start();
      assert.match(await sql.select("v"), cause);
      await acknowledgeInSqlServices(sql.node.kafka, { queryId: "VIEW_V_1" });
      await sql.stop();
      await sql.start();
      assert.deepEqual([await sql.select("v"), await sql.health()], ["0", ""]);
    }
  },
);

test("a program that has ended is only a notice, although its view has unread records", () =>
  StreamsNode.with({}, async (node) => {
    const sql = driverOf(node, "ksqldb");
    await sql.start("program");
    await sql.run(
      `CREATE TABLE t (id INT PRIMARY KEY, n INT) ${plain}; CREATE MATERIALIZED VIEW v AS SELECT count(*) FROM t;`,
    );
    await sql.put(1, { n: 1 });
    assert.equal(await sql.select("v"), "1");
    await sql.stop();
    await sql.put(2, { n: 1 });
    assert.match(await sql.health(), /^notice sql-service-stopped/);
  }));

scenario("a file takes views on a stopped view through a dropped and a renamed column", async (sql) => {
  const file = (...columns: string[]): string => `
    CREATE TABLE t (id int PRIMARY KEY, ${columns.map((name) => `${name} int`)}) ${ofDatabase};
    CREATE MATERIALIZED VIEW a AS SELECT id, ${columns} FROM t;
    CREATE MATERIALIZED VIEW b AS SELECT sum(${columns.join("+")}) AS total FROM a;
    CREATE MATERIALIZED VIEW c AS SELECT count(*) FROM a;`;
  await sql.apply(file("n", "x"));
  await sql.change({ id: 1, n: 1, x: 1 });
  assert.equal(await sql.select("b"), "2");
  for (const [column, value] of [
    ["n", 3],
    ["m", 4],
  ] as const) {
    await sql.change({ id: 1, [column]: value });
    assert.match(await sql.select("b, c"), /^failed: The view a is stopped/);
    await assert.rejects(sql.run("REFRESH MATERIALIZED VIEW b;"), /depends on A, which is stopped/);
    await sql.run(
      column === "m"
        ? "ALTER TABLE t RENAME COLUMN n TO m;"
        : `CREATE OR REPLACE TABLE t (id int PRIMARY KEY, n int) ${ofDatabase};`,
    );
    assert.equal(await sql.apply(file(column)), "b,a,b");
    assert.deepEqual([await sql.select("b, c"), await sql.apply(file(column))], [`${value},1`, ""]);
  }
});

scenario("a stopped view and its lagging reader fail a join at once", async (sql) => {
  await sql.run(`CREATE TABLE t (id int PRIMARY KEY, n int) ${ofDatabase};
    CREATE MATERIALIZED VIEW a AS SELECT sum(n) AS n FROM t; CREATE MATERIALIZED VIEW b AS SELECT n AS m FROM a;`);
  await sql.change({ id: 1, n: 1 });
  assert.equal(await sql.select("a, b"), "1,1");
  await sql.run("PAUSE VIEW_B_2;");
  await sql.change({ id: 1, n: 2 });
  assert.equal(await sql.select("a"), "2");
  await sql.change({ id: 1 });
  assert.match(await sql.select("a, b"), /^failed: The view a is stopped/);
});

const members = `CREATE TABLE t (id int PRIMARY KEY, n int); INSERT INTO t VALUES (1, 1);
  CREATE MATERIALIZED VIEW a AS SELECT id FROM t; CREATE MATERIALIZED VIEW b AS SELECT count(*) FROM a;
  CREATE MATERIALIZED VIEW other AS SELECT count(*) FROM t;`;

scenario(
  "a long pause fails the reads of a view and of its readers, also after a restart, until RESUME",
  async (sql) => {
    await sql.run(members);
    assert.equal(await sql.select("b"), "1");
    await sql.run("PAUSE VIEW_A_1; DELETE FROM t");
    assert.match(await sql.select("a"), /^1/, "a short pause is only a delay");
    await sql.node.sleep(10_000);
    for (const view of ["a", "b"])
      assert.match(await sql.select(view), /^failed: The view a is stopped.*RESUME VIEW_A_1/);
    assert.deepEqual(await sql.liveWarnings("b"), ["invalid", "invalid"]);
    assert.equal(await sql.select("other"), "0");
    await sql.stop();
    await sql.start();
    assert.match(await sql.select("a"), /^failed: .*paused/);
    await sql.run("RESUME VIEW_A_1");
    assert.equal(await sql.select("b"), "0");
  },
);

scenario("a terminated view fails its reads and those of its readers", async (sql) => {
  await sql.run(members);
  assert.equal(await sql.select("b"), "1");
  await sql.run("TERMINATE VIEW_A_1; DELETE FROM t");
  for (const view of ["a", "b"]) assert.match(await sql.select(view), /^failed: The view a is stopped.*terminated/);
  assert.deepEqual(await sql.liveWarnings("b"), ["invalid", "invalid"]);
  assert.equal(await sql.select("other"), "0");
});

scenario(
  "a failing query of a stream fails the first read of a view over it, until the query is repaired",
  async (sql) => {
    const shares = (divisor: string): string =>
      `CREATE OR REPLACE STREAM shares AS SELECT 10 / ${divisor} AS n FROM t;`;
    await sql.run(`CREATE STREAM t (n int) ${plain}; ${shares("n")}
    CREATE MATERIALIZED VIEW total AS SELECT sum(n) FROM shares; CREATE MATERIALIZED VIEW other AS SELECT count(*) FROM t;`);
    await sql.put(1, { n: 2 });
    assert.equal(await sql.select("total"), "5");
    await sql.node.sleep(200_000);
    for (const n of [0, 5]) await sql.put(1, { n });
    await sql.node.sleep(30_000);
    assert.match(await sql.select("total"), /^failed: The stream shares keeps failing.*zero/);
    assert.match(await sql.select("shares"), /^5/, "its history stays true");
    assert.equal(await sql.select("other"), "3");
    await sql.run(shares("nullif(n, 0)"));
    await sql.node.sleep(10_000);
    assert.equal(await sql.select("total"), "7");
  },
);

scenario("a file with a new label of an enum replaces the views with that type once", async (sql) => {
  const file = (labels: string): string => `CREATE TYPE mood AS ENUM (${labels});
    CREATE TABLE t (id int PRIMARY KEY, m mood) ${plain};
    CREATE MATERIALIZED VIEW a AS SELECT * FROM t; CREATE MATERIALIZED VIEW b AS SELECT m, count(*) FROM a GROUP BY m;`;
  await sql.apply(file("'sad'"));
  for (const changed of ["mood,a,b", ""]) assert.equal(await sql.apply(file("'sad', 'ok'")), changed);
  await sql.put(1, { m: "ok" });
  assert.equal(await sql.select("b WHERE m = 'ok'"), "ok,1");
});
