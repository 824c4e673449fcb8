/** Views that change with the clock, and steps with far more results than input. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { StreamsNode } from "../streams/streams-node.ts";
import { SqlServers } from "./sql-servers.ts";

const stream = `SET 'samsa.sql.dialect' = 'postgresql';
  CREATE STREAM s (id int, at timestamptz) WITH (KAFKA_TOPIC = 's', FORMAT = 'JSON');`;

test("rows move between two views on time and in one step, also after a kill, and idle views write nothing", () =>
  StreamsNode.with({ s: 1 }, async (node) => {
    const servers = new SqlServers(node);
    const total = "SELECT coming.n + past.n AS n FROM coming, past";
    const rows = [...Array.from({ length: 20 }, (_, id) => 15 + id / 7), 22, 9000].map(
      (seconds, id) => `(${id}, now() + interval '${seconds.toFixed(3)} seconds')`,
    );
    await servers.start("one");
    const { clock } = node.kafka.cluster.world;
    const startMs = clock.nowMs();
    await servers.execute(
      "one",
      `${stream} INSERT INTO s VALUES ${rows};
      CREATE MATERIALIZED VIEW open AS SELECT id FROM s WHERE at > now();
      CREATE MATERIALIZED VIEW coming AS SELECT count(*) AS n FROM open;
      CREATE MATERIALIZED VIEW past AS SELECT count(*) AS n FROM s WHERE at <= now();
      CREATE MATERIALIZED VIEW total AS ${total};`,
    );
    await servers.start("two");
    const count = async (query: string, fresh: "on" | "off" = "off"): Promise<number> =>
      JSON.parse((await servers.select("two", query, fresh)).join())[0];
    assert.equal(await count("SELECT n FROM coming"), 22);
    await node.sleep(startMs + 15_000 - clock.nowMs());
    for (let due = 0, turn = 0; due < 20; turn++) {
      due = await count("SELECT count(*) FROM s WHERE at <= now()");
      if (turn % 4 === 0) await node.sleep(400);
      assert((await count("SELECT n FROM past", turn % 4 === 0 ? "off" : "on")) >= due);
      assert.equal(await count(total), 22);
      await node.sleep(30);
    }
    servers.kill("one");
    await node.sleep(6000);
    assert.equal(await count("SELECT coming.n FROM coming, total", "on"), 1);
    assert.deepEqual(await node.values("total"), ['{"n":22}']);
    const written = async (): Promise<number[]> => {
      const topics = (await node.kafka.admin().topics.list()).filter(({ name }) => name.startsWith("_samsa-sql"));
      return Promise.all(topics.map(async ({ name }) => (await node.values(name)).length));
    };
    await node.sleep(3000);
    const before = await written();
    await node.sleep(5000);
    assert.equal(await count("SELECT n FROM total", "on"), 22);
    assert.deepEqual(await written(), before);
    await servers.stop("two");
  }));

test("a cross join takes several transactions, continues after a kill, and publishes only its result", (t) =>
  StreamsNode.with({ s: 1 }, async (node) => {
    const servers = new SqlServers(node);
    await servers.start("one");
    await servers.execute(
      "one",
      `${stream} INSERT INTO s (id) VALUES ${Array.from({ length: 1200 }, (_, id) => `(${id})`)};
      CREATE MATERIALIZED VIEW pairs AS SELECT count(a.id + b.id) AS n FROM s a, s b;`,
    );
    const [running] = servers.on("one").runningQueries.values();
    while (!running?.view?.task?.circuit.hasBacklog) {
      assert.equal(running?.view?.steps.length, 0);
      await node.sleep(1);
    }
    const { mock } = t.mock.method(running.view.task, "committed");
    while (mock.callCount() === 0) await node.sleep(1);
    assert(running.view.task.circuit.hasBacklog);
    servers.kill("one");
    await servers.start("one");
    assert.deepEqual(await servers.select("one", "SELECT n FROM pairs", "on"), ["[1440000]"]);
    assert.deepEqual(await node.values("pairs"), ['{"n":1440000}']);
    await servers.stop("one");
  }));
