/** The writes, transactions and settings of drivers' sessions. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { TransactionMarkerAppender } from "@samsa/broker/simulated";
import { assertGrowth } from "@samsa/env/simulated";
import { endSession, failTransaction, type Session, sqlStateOf } from "@samsa/sql";
import { OneNode } from "../client/one-node.ts";
import { readWholeTopic } from "../streams/read-whole.ts";
import { SqlServers } from "./sql-servers.ts";

/** Resolves to the tag, the names and the rows, or to the SQLSTATE. */
type Connection = ((text: string, ...values: (string | number)[]) => Promise<string>) & { readonly session: Session };

async function play<Result>(
  work: (connect: () => Connection, node: OneNode, servers: SqlServers) => Promise<Result>,
): Promise<Result> {
  const node = new OneNode();
  await node.start();
  const servers = new SqlServers(node);
  const connect = (): Connection => {
    const session = { properties: new Map([["samsa.sql.dialect", "postgresql"]]), variables: new Map() };
    const run = async (text: string, ...values: (string | number)[]): Promise<string> => {
      try {
        const statement = await servers.on("sql").prepare(text, session);
        const rows: unknown[] = statement.columns ? [statement.columns.map(({ name }) => name)] : [];
        for (const batches = statement.run(values, new AbortController()); ;) {
          const { done, value } = await batches.next();
          if (done) return [value, ...rows].join(" | ");
          rows.push(...value);
        }
      } catch (error) {
        failTransaction(session);
        if (["XX000", "42000"].includes(sqlStateOf(error))) return String(error);
        return sqlStateOf(error);
      }
    };
    return Object.assign(run, { session });
  };
  const result = await node.play(async () => {
    await servers.start("sql");
    await connect()("CREATE TABLE a (id serial PRIMARY KEY, n int, note text) WITH (PARTITIONS = 3)");
    assert.equal(await connect()("INSERT INTO a (n) VALUES (0), (0), (0)"), "INSERT 0 3");
    return work(connect, node, servers).finally(() => servers.stop("sql"));
  });
  await node.stop();
  return result;
}

const add = "UPDATE a SET n = n + $1 WHERE id = $2";

test("the statements of a session have PostgreSQL's rows, tags and error codes", () =>
  play(async (connect) => {
    const sql = connect();
    const recorded = readFileSync(new URL("testdata/session.txt", import.meta.url), "utf8");
    const differences: string[] = [];
    for (const [, text = "", expected] of recorded.matchAll(/^(.+)\n {2}(.+)$/gm)) {
      const found = await sql(text);
      if (found !== expected) differences.push(`${text}: ${found}, but expected ${expected}`);
    }
    assert.deepEqual(differences, []);
    assert.match(recorded, /^ {2}DROP TABLE$/m);
  }));

test("a session reads its commits through views, and is refused a view that lacks its open writes", () =>
  play(async (connect) => {
    const [sql, other] = [connect(), connect()];
    await sql("CREATE MATERIALIZED VIEW total AS SELECT sum(n) FROM a");
    await sql("CREATE MATERIALIZED VIEW top AS SELECT sum FROM total");
    assert.equal(await sql("REFRESH MATERIALIZED VIEW total"), "REFRESH MATERIALIZED VIEW");
    for (const sum of [1, 2, 3]) {
      await sql("INSERT INTO a (n, note) VALUES ($1, $2)", 1, "x");
      assert.equal(await sql("SELECT * FROM top"), `SELECT 1 | sum | ${sum}`);
    }
    await sql("BEGIN");
    await sql(add, 1, 1);
    assert.equal(await other("SELECT n FROM a WHERE id = 1"), "SELECT 1 | n | 0");
    assert.equal(await sql("SELECT * FROM top"), "0A000");
    assert.match(await other("SHOW VIEWS"), /^SHOW \| name,topic.* \| TOP,top/);
    assert.match(await other("DESCRIBE a"), /\| n,integer/);
    assert.match(await other("EXPLAIN SELECT n FROM a"), /^EXPLAIN \| QUERY PLAN .*READ A/);
  }));

test("concurrent transfers lose no update, and a view never shows half of one", () =>
  play(async (connect) => {
    await connect()("CREATE MATERIALIZED VIEW total AS SELECT sum(n) FROM a");
    const transfer = async (sql: Connection): Promise<void> => {
      for (let round = 0; round < 5; round++) {
        const tags = [
          await sql("BEGIN"),
          await sql(add, 1, 1),
          await sql(add, -1, 2),
          await sql("COMMIT"),
          await sql("INSERT INTO a (n) VALUES (0)"),
        ];
        assert.equal(tags.join(), "BEGIN,UPDATE 1,UPDATE 1,COMMIT,INSERT 0 1");
        assert.equal(await sql("SELECT * FROM total"), "SELECT 1 | sum | 0");
      }
    };
    await Promise.all(Array.from({ length: 4 }, connect).map(transfer));
    assert.equal(await connect()("SELECT max(n), count(*) FROM a"), "SELECT 1 | max,count | 20,23");
  }));

test("a wait for a row ends with a deadlock, with lock_timeout, or with the other session", () =>
  play(async (connect) => {
    const [one, two, three] = [connect(), connect(), connect()];
    await Promise.all([one("BEGIN"), two("BEGIN"), three("SET lock_timeout = 500")]);
    await Promise.all([one(add, 1, 1), two(add, 1, 2)]);
    assert.deepEqual((await Promise.all([one(add, 1, 2), two(add, 1, 1)])).sort(), ["40P01", "UPDATE 1"]);
    assert.equal(await three(add, 1, 1), "55P03");
    for (const { session } of [one, two]) await endSession(session);
    assert.equal(await three(`${add} RETURNING n`, 5, 1), "UPDATE 1 | n | 5");
  }));

test("a statement writes no row if the broker refuses one, and the next sees other producers", () =>
  play(async (connect, { kafka }) => {
    const sql = connect();
    await kafka.admin().configs.alter([{ type: "topic", name: "a", set: { "max.message.bytes": "1000" } }]);
    assert.equal(await sql("INSERT INTO a (note) VALUES ('a'), ($1), ('b')", "x".repeat(5000)), "58000");
    await kafka.producer().send("a", [
      { key: "50", value: '{"n":1}' },
      { key: "1", value: null },
    ]);
    assert.equal(await sql("INSERT INTO a VALUES (1), (DEFAULT) RETURNING id"), "INSERT 0 2 | id | 1 | 51");
    assert.equal(await sql("SELECT count(*) FROM a"), "SELECT 1 | count | 5");
  }));

test("a transaction with a serial number commits after the server has renewed its fence on the table", () =>
  play(async (connect, { sleep }) => {
    const sql = connect();
    await sql("CREATE TABLE b (name text PRIMARY KEY, number serial)");
    for (const text of ["INSERT INTO b VALUES ('x')", "BEGIN", "INSERT INTO b VALUES ('y')"]) await sql(text);
    await sleep(301_000);
    assert.equal(await sql("COMMIT"), "COMMIT");
    assert.equal(await sql("SELECT number FROM b ORDER BY 1"), "SELECT 2 | number | 1 | 2");
  }));

test("a request without a connection is a transaction, and must end one that it begins", () =>
  play(async (connect, _, servers) => {
    const sql = connect();
    const execute = (text: string) => servers.on("sql").execute(text, sql.session);
    await execute("BEGIN; DELETE FROM a; ROLLBACK");
    await assert.rejects(
      execute("BEGIN; DELETE FROM a WHERE id = 2; INSERT INTO a VALUES (1); COMMIT"),
      /Duplicate key/,
    );
    await assert.rejects(execute("BEGIN; DELETE FROM a"), /BEGIN without COMMIT/);
    await assert.rejects(execute("ROLLBACK"), /not supported here/);
    await assert.rejects(execute("DELETE FROM a WHERE id = 2; SHOW TABLES; INSERT INTO a VALUES (3)"), /Duplicate key/);
    assert.equal((await execute("DELETE FROM a WHERE id = 1; DELETE FROM a WHERE id = 9")).length, 2);
    assert.equal(await sql("SELECT id FROM a ORDER BY id"), "SELECT 2 | id | 2 | 3");
  }));

test("other isolation levels are refused", () =>
  play(async (connect) => {
    const sql = connect();
    assert.equal(await sql("BEGIN ISOLATION LEVEL SERIALIZABLE"), "0A000");
    assert.equal(await sql("SET default_transaction_isolation = 'serializable'"), "22023");
  }));

test("a prepared statement follows each later SET TIME ZONE, and its instants stay in UTC", () =>
  play(async (connect, _, servers) => {
    const sql = connect();
    await sql("SET TIME ZONE 'Europe/Berlin'");
    const statement = await servers
      .on("sql")
      .prepare("SELECT coalesce($1, now())::timestamp::text, now()", sql.session);
    const found: unknown[] = [];
    for (const zone of ["'Europe/Berlin'", "'+02'", "-8", "INTERVAL '+05:30' HOUR TO MINUTE", "DEFAULT"]) {
      await sql(`SET TIME ZONE ${zone}`);
      for await (const [row] of statement.run([0], new AbortController())) found.push(String(row?.[0]).slice(11, 16));
    }
    assert.deepEqual(found, ["01:00", "02:00", "16:00", "05:30", "00:00"]);
    assert.equal(statement.columns?.[1]?.type.zone, undefined);
  }));

test("writes by key cost the same at ten times the rows", async () => {
  const measure = (rows: number) =>
    play(async (connect, { simulation }) => {
      const sql = connect();
      await sql(
        "INSERT INTO a (note) SELECT md5(i::text) || repeat('x', 100) FROM generate_series(1, $1::int) i",
        rows,
      );
      await sql(add, 1, 1);
      simulation.startCounting();
      // The first condition fails for any other row that it gets.
      const tags = [
        await sql("INSERT INTO a (n) VALUES (1)"),
        await sql(add, 1, 2),
        await sql("DELETE FROM a WHERE 1 / (id = 3)::int = 1 AND id = $1", 3),
      ];
      assert.equal(tags.join(), "INSERT 0 1,UPDATE 1,DELETE 1");
      return simulation.costs("sql");
    });
  await assertGrowth(100, measure, { roundTrips: "constant", networkBytes: "constant" });
});

test("no epoch splits a commit whose markers are written at different times, while another session causes epochs", (t) =>
  play(async (connect, node) => {
    const [writer, other] = [connect(), connect()];
    for (const name of ["b", "c"]) await writer(`CREATE TABLE ${name} (id int PRIMARY KEY, n int)`);
    await writer("INSERT INTO b VALUES (1, 0)");
    await writer(
      "CREATE MATERIALIZED VIEW spread AS SELECT min(n), max(n) FROM (SELECT n FROM a UNION SELECT n FROM b) x",
    );
    await writer("CREATE MATERIALIZED VIEW busy AS SELECT count(*) FROM c");
    await writer("SELECT * FROM spread, busy");
    // In a cluster, the leaders of the partitions get their markers one after the other.
    const { append } = TransactionMarkerAppender.prototype;
    t.mock.method(
      TransactionMarkerAppender.prototype,
      "append",
      async function (this: TransactionMarkerAppender, ...[marker, at]: Parameters<typeof append>) {
        if (at.topic === "b") await node.sleep(300);
        return append.call(this, marker, at);
      },
    );
    let isWriting = true;
    const causeEpochs = async (): Promise<void> => {
      for (let id = 0; isWriting; id++) {
        await other("INSERT INTO c VALUES ($1, 0)", id);
        await other("SELECT * FROM busy");
      }
    };
    const causing = causeEpochs();
    for (let count = 1; count <= 3; count++) {
      for (const text of ["BEGIN", "UPDATE a SET n = n + 1", "UPDATE b SET n = n + 1", "COMMIT"]) await writer(text);
      assert.equal(await writer("SELECT * FROM spread"), `SELECT 1 | min,max | ${count},${count}`);
    }
    isWriting = false;
    await causing;
    assert.deepEqual(
      (await readWholeTopic(node.kafka, "spread")).map(({ value }) => Object.values(JSON.parse(String(value))).join()),
      ["0,0", "1,1", "2,2", "3,3"],
    );
  }));
