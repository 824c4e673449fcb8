/** A view commits all of its state or none, whatever the sizes of its rows and the defaults of the cluster are. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { readWholeTopic } from "../streams/read-whole.ts";
import { StreamsNode } from "../streams/streams-node.ts";
import { SqlServers } from "./sql-servers.ts";

const dialect = "SET 'samsa.sql.dialect' = 'postgresql';";
const table = `${dialect}
  CREATE TABLE t (id int PRIMARY KEY, n int, note text) WITH (KAFKA_TOPIC = 't', FORMAT = 'JSON', CLEANUP_POLICY = 'delete', STORED = false);`;
const total = "SELECT sum(n) AS total, max(length(note)) AS longest FROM t";
const anyRecord = { "max.message.bytes": "83886080", "message.timestamp.before.max.ms": "86400000" };

async function driverOf(node: StreamsNode) {
  await node.createTopic("t", 0, { configs: anyRecord });
  const servers = new SqlServers(node, "memory");
  const producer = node.kafka.producer({ requestBytesMax: 80_000_000 });
  await servers.start("one");
  return {
    servers,
    put: (id: number, n: number, bytes: number, timestamp = node.nowMs) =>
      producer.send("t", { key: `${id}`, value: JSON.stringify({ n, note: "x".repeat(bytes) }), timestamp }),
    select: async (query: string) => (await servers.select("one", query, "on")).join().replaceAll('"', ""),
    /** The next server restores the state from the changelogs. */
    async restart(between: () => Promise<unknown> = async () => {}) {
      await servers.stop("one");
      await between();
      await servers.start("one");
    },
    changelogs: async () =>
      (await node.kafka.admin().topics.list()).map(({ name }) => name).filter((name) => name.endsWith("-changelog")),
  };
}

test("a view and a view on it take a row of 16 MB, and continue after a restore", () =>
  StreamsNode.with(
    {},
    async (node) => {
      const sql = await driverOf(node);
      await sql.put(1, 1, 10);
      await sql.servers.execute(
        "one",
        `${table} CREATE MATERIALIZED VIEW copy AS SELECT * FROM t;
      CREATE MATERIALIZED VIEW total AS ${total.replace("FROM t", "FROM copy")};`,
      );
      await sql.put(2, 2, 16_000_000);
      assert.equal(await sql.select("SELECT * FROM total"), "[3,16000000]");
      await sql.restart();
      await sql.put(2, 5, 20);
      assert.equal(await sql.select("SELECT * FROM total"), "[6,20]");
      assert.deepEqual(await sql.servers.on("one").problems.list(), []);
      await sql.servers.stop("one");
    },
    { "socket.request.max.bytes": "104857600" },
  ));

for (const [kind, properties] of Object.entries({ consistent: "", staged: "WITH (TASKS = 2)" }))
  test(`a ${kind} view raises the limits of a changelog that refuses its state, and skips nothing`, () =>
    StreamsNode.with(
      {},
      async (node) => {
        const sql = await driverOf(node);
        await sql.put(1, 1, 10);
        await sql.servers.execute("one", `${table} CREATE MATERIALIZED VIEW total ${properties} AS ${total};`);
        assert.equal(await sql.select("SELECT * FROM total"), "[1,10]");
        // Those of release 0.10 have the defaults of the cluster.
        const remove = Object.keys(anyRecord);
        const changelogs = await sql.changelogs();
        await node.kafka.admin().configs.alter(changelogs.map((name) => ({ type: "topic", name, remove })));
        await sql.put(2, 2, 300_000);
        assert.equal(await sql.select("SELECT * FROM total"), "[3,300000]");
        await sql.restart();
        await sql.put(2, 5, 20);
        assert.equal(await sql.select("SELECT * FROM total"), "[6,20]");
        assert.deepEqual(await sql.servers.on("one").problems.list(), []);
        await sql.servers.stop("one");
      },
      { "message.max.bytes": "100000" },
    ));

test("a view takes old records although the cluster refuses them by default", () =>
  StreamsNode.with(
    {},
    async (node) => {
      const sql = await driverOf(node);
      await sql.put(1, 1, 10, node.nowMs - 7_200_000);
      await sql.servers.execute("one", `${table} CREATE MATERIALIZED VIEW copy AS SELECT id, n FROM t;`);
      assert.equal(await sql.select("SELECT * FROM copy"), "[1,1]");
      assert.deepEqual(await node.values("copy"), ['{"id":1,"n":1}']);
      await sql.servers.stop("one");
    },
    { "log.message.timestamp.before.max.ms": "60000" },
  ));

test("a view whose changelog lacks a block fails, and so do its reads, with the statement that repairs it", () =>
  StreamsNode.with({}, async (node) => {
    const sql = await driverOf(node);
    await sql.put(1, 1, 10);
    await sql.put(2, 2, 300_000);
    await sql.servers.execute("one", `${table} CREATE MATERIALIZED VIEW total AS ${total};`);
    assert.equal(await sql.select("SELECT * FROM total"), "[3,300000]");
    await sql.restart(async () => {
      const [changelog = ""] = await sql.changelogs();
      for (const { key, value } of await readWholeTopic(node.kafka, changelog))
        if (String(value).length > 300_000) await node.kafka.producer().send(changelog, { key, value: null });
    });
    await sql.put(2, 5, 20);
    const failure = () => [...sql.servers.on("one").runningQueries.values()].find(({ failure }) => failure)?.failure;
    await node.until("the view fails", () => failure() !== undefined);
    const [remedy] = /REFRESH MATERIALIZED VIEW .*;/.exec(failure()?.reason ?? "") ?? assert.fail(failure()?.reason);
    await node.sleep(30_000);
    // Also between two of its failures.
    for (let second = 0; second < 90; second += 3) {
      await assert.rejects(sql.servers.select("one", "SELECT * FROM total", "off"), /total keeps failing.*REFRESH/);
      await node.sleep(3000);
    }
    await sql.servers.execute("one", dialect + remedy);
    assert.equal(await sql.select("SELECT * FROM total"), "[6,20]");
    await sql.servers.stop("one");
  }));
