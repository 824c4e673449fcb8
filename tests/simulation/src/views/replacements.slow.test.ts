/** CREATE OR REPLACE, REFRESH and DROP of views that are in use. `epochs.slow.test.ts` has the random cases. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { StreamsNode } from "../streams/streams-node.ts";
import { SqlServers } from "./sql-servers.ts";

const sources = `CREATE TABLE t (id int PRIMARY KEY, a int) WITH (STORED = false); INSERT INTO t VALUES (1, 10), (2, 20), (3, NULL);
  CREATE STREAM s (a int) WITH (KAFKA_TOPIC = 's', FORMAT = 'JSON'); INSERT INTO s VALUES (1), (2), (3);`;
const view = (text: string): string => `CREATE OR REPLACE MATERIALIZED VIEW ${text};`;
const session = () => ({ properties: new Map([["samsa.sql.dialect", "postgresql"]]), variables: new Map() });

interface Scene {
  readonly node: StreamsNode;
  readonly servers: SqlServers;
  /** Returns the results in JSON. */
  readonly run: (text: string) => Promise<string>;
  readonly rows: (name: string) => Promise<string>;
}

function scenario(title: string, play: (scene: Scene) => Promise<void>): void {
  test(title, () =>
    StreamsNode.with({ s: 1 }, async (node) => {
      const servers = new SqlServers(node);
      const run = async (text: string) => JSON.stringify(await servers.on("one").execute(text, session()));
      const rows = async (name: string) => (await servers.select("one", `SELECT * FROM ${name}`, "on")).join(" ");
      await servers.start("one");
      await run(sources);
      await play({ node, servers, run, rows });
      for (const host of [...servers.running.keys()]) await servers.stop(host);
    }),
  );
}

async function internalTopics(node: StreamsNode): Promise<string[]> {
  await node.sleep(3000);
  return (await node.kafka.admin().topics.list())
    .flatMap(({ name }) => /VIEW_.*(state|progress)/.exec(name)?.[1] ?? [])
    .sort();
}

scenario(
  "a replacement writes only the difference, views on it follow, and it leaves no topics",
  async ({ node, run, rows }) => {
    await run(view("v AS SELECT a, count(*) AS n FROM t GROUP BY a") + view("w AS SELECT sum(n)::int AS n FROM v"));
    assert.equal(await rows("w"), "[3]");
    const second = view("v AS SELECT a, count(*) AS n FROM t WHERE id < 3 GROUP BY a");
    await run(second);
    assert.equal(await rows("w"), "[2]");
    assert.match(await run(second.toLowerCase()), /has this definition already/);
    await run("REFRESH MATERIALIZED VIEW CONCURRENTLY v");
    assert.equal((await node.values("v")).length, 3, "no row is written twice");
    assert.match(await run("CREATE MATERIALIZED VIEW IF NOT EXISTS v AS SELECT a FROM t"), /has another query/);
    await run(view("v AS SELECT max(id) AS m, a, count(*) AS n FROM t GROUP BY a") + view("w AS SELECT max(m) FROM v"));
    await run("INSERT INTO t VALUES (7, 1)");
    assert.equal(await rows("w"), "[7]");
    assert.deepEqual(await internalTopics(node), ["progress", "progress", "state", "state"]);
    for (const group of ["connect-report", "app"])
      await node.kafka.admin().groups.alterOffsets(group, [{ topic: "w", partition: 0, offset: 0 }]);
    assert.match(await run("DROP TABLE t CASCADE"), /w was dropped too.*group app reads w.*sink report reads w/);
    assert.deepEqual(await internalTopics(node), []);
  },
);

scenario("a replacement that would break a reader is refused", async ({ run }) => {
  await run(view("v AS SELECT id, a, 1 AS b FROM t") + view("w AS SELECT id, a FROM v"));
  for (const [text, reason] of Object.entries({
    "v AS SELECT a FROM t GROUP BY a": /key of V would change from \(id integer\) to \(a integer\).*another name/,
    "v AS SELECT id FROM t": /W reads the column a.*lacks it/,
    "v AS SELECT id, a::text FROM t": /from integer to text/,
    "v AS SELECT id, a FROM w": /cannot read itself/,
    "v WITH (KAFKA_TOPIC = 'x') AS SELECT id, a FROM t": /keeps the topic v/,
    "v WITH (TASKS = 2) AS SELECT id, a FROM t": /runs as one task/,
    "t AS SELECT a FROM s": /is a table/,
  }))
    await assert.rejects(run(view(text)), reason);
  await run(view("v AS SELECT id, a FROM t"));
});

scenario("a view with a stream over its topic can be replaced, but cannot read that stream", async ({ run, rows }) => {
  await run(view("v AS SELECT id FROM t"));
  await run("CREATE STREAM changes (id int) WITH (KAFKA_TOPIC = 'v', VALUE_FORMAT = 'JSON')");
  await assert.rejects(run(view("v AS SELECT id FROM t WHERE id IN (SELECT id FROM changes)")), /cannot read itself/);
  await assert.rejects(run(view("w WITH (KAFKA_TOPIC = 'v') AS SELECT id FROM t")), /is in use/);
  assert.match(await run(view("v AS SELECT id, a FROM t WHERE id = 1")), /Replaced v\./);
  assert.equal(await rows("v"), "[1,10]");
});

scenario(
  "the readers of a view that only inserts lose the rows that its replacement removes",
  async ({ run, rows }) => {
    await run(
      view("v AS SELECT a FROM s") +
        view("w AS SELECT a + 1 AS a FROM v") +
        view("x AS SELECT min(a), count(*) FROM w"),
    );
    assert.equal(await rows("x"), "[2,3]");
    assert.match(await run(view("v AS SELECT 10 * a AS a FROM s WHERE a > 1")), /w is refreshed too/);
    await run("INSERT INTO s VALUES (4)");
    assert.deepEqual([await rows("v"), await rows("x")], ["[20] [30] [40]", "[21,3]"]);
  },
);

scenario("REFRESH makes a view in stages consistent, and repairs its topic", async ({ node, run, rows }) => {
  await run(view("v WITH (TASKS = 2) AS SELECT id, a FROM t") + view("w AS SELECT count(*) FROM v"));
  await node.kafka.producer().send("v", { key: "9", value: '{"id":9,"a":9}' });
  assert.equal(await rows("w"), "[4]");
  await run("REFRESH MATERIALIZED VIEW v");
  assert.match(await run("DESCRIBE w"), /The view is consistent/);
  assert.equal(await rows("w"), "[3]");
  assert.equal((await node.values("v")).length, 4);
});

scenario("a replacement loses history only on request", async ({ node, run, rows }) => {
  await run(view("v AS SELECT count(*) FROM s"));
  assert.equal(await rows("v"), "[3]");
  await node.kafka.admin().records.delete([{ topic: "s", partition: 0, offset: 2 }]);
  for (const text of ["REFRESH MATERIALIZED VIEW v", view("v AS SELECT sum(a) FROM s")])
    await assert.rejects(run(text), /would lose history.*offsets 0 to 1.*ALLOW_HISTORY_LOSS/);
  await run("REFRESH MATERIALIZED VIEW v WITH (ALLOW_HISTORY_LOSS = true); REFRESH MATERIALIZED VIEW v");
  assert.equal(await rows("v"), "[1]");
});

scenario(
  "a version that is building shows its progress and can be cancelled, while the old one works",
  async ({ node, run, rows }) => {
    await run(
      `${view("held AS SELECT id FROM t")} PAUSE ALL; INSERT INTO t VALUES (4, 4); ${view("v AS SELECT count(*) AS n FROM t")}`,
    );
    const refused = assert.rejects(run(view("v AS SELECT max(id) FROM held")), /not published.*cancelled/);
    await node.sleep(2000);
    await run("INSERT INTO t VALUES (5, 5)");
    assert.equal(await rows("v"), "[5]");
    await assert.rejects(run(view("w AS SELECT n FROM v")), /new version of V lacks it/);
    await run(/(TERMINATE \w+) cancels it.*read of held/.exec(await run("DESCRIBE v"))?.[1] ?? "");
    await refused;
    await run("DROP MATERIALIZED VIEW held; DELETE FROM t WHERE id = 1");
    assert.deepEqual([await rows("v"), await internalTopics(node)], ["[4]", ["progress", "state"]]);
  },
);

scenario(
  "reads on each server see the old or the new columns while these change under writes",
  async ({ node, servers, run }) => {
    await servers.start("two");
    await run(view("v WITH (TASKS = 2) AS SELECT id, 'old' AS x FROM t"));
    // A view in stages has no rows until its first commit.
    await servers.select("two", "SELECT * FROM v", "on");
    const seen = new Set<string>();
    let isOver = false;
    const repeat = async (work: () => Promise<unknown>): Promise<void> => {
      while (!isOver) await work().then(() => node.sleep(50));
    };
    const read = (host: string, fresh: "on" | "off") =>
      repeat(async () => seen.add(String(await servers.select(host, "SELECT * FROM v WHERE id = 1", fresh))));
    const load = Promise.all([
      read("one", "on"),
      read("two", "on"),
      read("two", "off"),
      repeat(() => run("UPDATE t SET a = a + 1 WHERE id = 2")),
    ]);
    for (const columns of ["id, 'x' AS x", "'y' AS y, id, 'x' AS x", "id, 7 AS y"])
      await run(view(`v AS SELECT ${columns} FROM t`));
    await node.sleep(300);
    isOver = true;
    await load;
    assert.deepEqual([...seen], ['[1,"old"]', '[1,"x"]', '["y",1,"x"]', "[1,7]"]);
  },
);

scenario(
  "a SELECT that has begun ends with the old version, and indexes stay with their columns",
  async ({ node, servers, run, rows }) => {
    await run(view("v AS SELECT g, count(*) AS n, 0 AS b FROM t, generate_series(1, 2500) g GROUP BY g"));
    await run("CREATE INDEX by_n ON v (n); CREATE INDEX by_b ON v (b)");
    const scan = (await servers.on("one").prepare("SELECT b FROM v", session())).run([], new AbortController());
    let count = (await scan.next()).value.length;
    assert.match(
      await run(view("v AS SELECT -g AS n, g FROM t, generate_series(1, 9) g GROUP BY g")),
      /index by_b is dropped/,
    );
    await node.sleep(3000);
    for await (const { length } of scan) count += length;
    assert.equal(count, 2500);
    assert.match(await run("EXPLAIN SELECT * FROM v WHERE n = -2"), /by_n/);
    assert.equal(await rows("v WHERE n = -2"), "[-2,2]");
  },
);

scenario("a view follows the clock once its input is replaced by one with now()", async ({ node, run, rows }) => {
  await run("CREATE TABLE e (id int PRIMARY KEY, at timestamptz)");
  await run(`INSERT INTO e VALUES (1, to_timestamp(${node.nowMs / 1000 + 6}))`);
  await run(view("v AS SELECT id FROM e") + view("w AS SELECT count(*) FROM v"));
  await run(view("v AS SELECT id FROM e WHERE at > now()"));
  assert.equal(await rows("w"), "[1]");
  await node.sleep(7000);
  assert.equal(await rows("w"), "[0]");
  await run(view("v AS SELECT id FROM e"));
  assert.equal(await rows("w, v"), "[1,1]");
});
