/** A view that is not known to be current says so, and a healthy one does not. */
import assert from "node:assert/strict";
import { test } from "node:test";
import {
  Deadline,
  fetchCompleteness,
  SourceBoundaries,
  type SourceProgress,
  StableEnds,
  sourceProgressTopic,
  type TableFault,
} from "@samsa/client/internals";
import { silentLogger } from "@samsa/env";
import { checkHealth, readClusterState } from "@samsa/health";
import { FileMetadataStore, jsonOnlyValueReader, TableService } from "@samsa/lake";
import { listOffsetsRequest } from "@samsa/protocol/messages/list-offsets-request";
import { StreamsNode } from "../streams/streams-node.ts";
import { LossyStore } from "../tables/lossy-store.ts";
import { warehouseIn } from "../tables/simulated-writer.ts";
import { SqlServers } from "./sql-servers.ts";

const dialect = "SET 'samsa.sql.dialect' = 'postgresql';";
const tables = `${dialect}
  CREATE TABLE t (id int PRIMARY KEY, n int) WITH (KAFKA_TOPIC = 't', FORMAT = 'JSON', CLEANUP_POLICY = 'delete', STORED = false);
  CREATE TABLE u (id int PRIMARY KEY, n int) WITH (KAFKA_TOPIC = 'u', FORMAT = 'JSON', CLEANUP_POLICY = 'delete', STORED = false);`;
const total = "SELECT sum(n) AS total FROM t";
const progressTopic = sourceProgressTopic({ owner: "00000000", topicPrefix: "db" });

function driverOf(node: StreamsNode) {
  const servers = new SqlServers(node, "memory");
  const producer = node.kafka.producer();
  return {
    node,
    servers,
    put: (topic: string, id: number, n: number) => producer.send(topic, { key: `${id}`, value: JSON.stringify({ n }) }),
    /** Writes a row of `t` in a transaction that stays open so long. */
    async transact(transactionalId: string, id: number, ms: number): Promise<void> {
      await using own = node.kafka.producer({ transactionalId, transactionTimeoutMs: 600_000 });
      await own.transaction(async (transaction) => {
        await transaction.send("t", { key: `${id}`, value: '{"n":0}' });
        await node.sleep(ms);
      });
    },
    findings: async () =>
      checkHealth(await readClusterState(node.kafka)).filter(({ code }) => code === "transaction-open"),
    /** A heartbeat of a connector that reads `t`. One of 0.10 does not report faults. */
    async publish(fault?: TableFault, { reportsFaults = true } = {}): Promise<void> {
      const [progress, table] = await node.kafka.admin().topics.describe([progressTopic, "t"]);
      const [end] = await node.kafka.admin().records.offsets([{ topic: "t", partition: 0 }], "latest");
      const ends = [end?.offset ?? 0];
      const value = JSON.stringify({ topicId: table?.id, written: ends, ends, fault });
      const { offset } = await producer.send(progressTopic, { key: "topic:t", value });
      const source: SourceProgress = {
        version: 1,
        connector: "db",
        progressTopicId: progress?.id ?? "",
        completeMs: Math.floor(node.nowMs),
        completeOffset: offset,
        reportsFaults,
      };
      await producer.send(progressTopic, { key: "source", value: JSON.stringify(source) });
    },
    /** Returns the rows and the warnings. */
    async select(host: string, view: string): Promise<string> {
      const session = { properties: new Map([["samsa.sql.dialect", "postgresql"]]), variables: new Map() };
      const result = await servers.on(host).query(`SELECT * FROM ${view};`, session, new AbortController());
      assert(result.type === "rows");
      const rows: string[] = [];
      for await (const { columns } of result.rows) rows.push(columns.join());
      return [...rows, result.problems?.summary ?? []].flat().join(" ");
    },
    /** Collects the changes of a live query's warning. */
    follow(host: string, view: string): string[] {
      const warnings: string[] = [];
      servers.on(host).live.follow({ sql: [`SELECT * FROM ${view}`], values: [] }, (update) => {
        const warning = "error" in update ? update.error : (update.warning ?? "none");
        if (warnings.at(-1) !== warning) warnings.push(warning);
      });
      return warnings;
    },
    problemCodes: async (host: string) => (await servers.on(host).problems.list()).map(({ code }) => code).sort(),
  };
}

function scenario(title: string, play: (sql: ReturnType<typeof driverOf>) => Promise<void>): void {
  test(title, () =>
    StreamsNode.with({ t: 1, u: 1, [progressTopic]: 1 }, async (node) => {
      const sql = driverOf(node);
      await sql.put("t", 1, 1);
      await sql.servers.start("one");
      await play(sql);
      for (const host of [...sql.servers.running.keys()]) await sql.servers.stop(host);
    }),
  );
}

scenario(
  "healthy views of quiet sources have no warning, also in stages or after a long time without reads",
  async (sql) => {
    await sql.servers.execute(
      "one",
      `${tables} CREATE MATERIALIZED VIEW whole AS ${total};
      CREATE MATERIALIZED VIEW staged WITH (TASKS = 2) AS ${total};
      CREATE MATERIALIZED VIEW mixed AS SELECT * FROM staged;`,
    );
    await sql.servers.select("one", "SELECT * FROM mixed", "on");
    const warnings = sql.follow("one", "whole");
    for (const seconds of [1, 25, 130]) {
      await sql.node.sleep(1000 * seconds);
      for (const view of ["whole", "staged", "mixed"]) assert.equal(await sql.select("one", view), "1");
      assert.deepEqual(await sql.problemCodes("one"), []);
    }
    assert.deepEqual(warnings, ["none"]);
  },
);

scenario("a session reads its own write through a view whose other table has a silent connector", async (sql) => {
  await sql.publish();
  await sql.servers.execute(
    "one",
    `${tables} CREATE MATERIALIZED VIEW joined AS SELECT t.n + u.n AS n FROM t JOIN u USING (id);`,
  );
  await sql.node.sleep(2000);
  const session = { properties: new Map([["samsa.sql.dialect", "postgresql"]]), variables: new Map() };
  const rows: unknown[] = [];
  for (const text of ["INSERT INTO u VALUES (1, 2)", "SELECT * FROM joined"]) {
    const statement = await sql.servers.on("one").prepare(text, session);
    for await (const batch of statement.run([], new AbortController())) rows.push(...batch);
  }
  assert.equal(rows.join(), "3");
});

scenario("behind a silent connector, SELECTs, live queries and problems warn until its next heartbeat", async (sql) => {
  await sql.publish();
  await sql.servers.execute(
    "one",
    `${tables} CREATE MATERIALIZED VIEW whole AS ${total}; CREATE MATERIALIZED VIEW staged WITH (TASKS = 2) AS ${total};`,
  );
  const warnings = sql.follow("one", "whole");
  await sql.node.sleep(8000);
  for (const view of ["whole", "staged"]) assert.equal(await sql.select("one", view), "1");
  await sql.node.sleep(12_000);
  for (const view of ["whole", "staged"])
    assert.match(await sql.select("one", view), /^1 .*only complete up to .*waits for the connector db/s);
  assert.deepEqual(await sql.problemCodes("one"), ["source-silent", "source-silent", "view-stale", "view-stale"]);
  await sql.publish();
  await sql.node.sleep(8000);
  for (const view of ["whole", "staged"]) assert.equal(await sql.select("one", view), "1");
  assert.deepEqual(warnings, ["none", "view-stale", "none"]);
});

scenario("a view stops before later changes while a table is not read, and continues by itself", async (sql) => {
  await sql.put("u", 1, 10);
  await sql.publish();
  const joined = "SELECT t.n + u.n AS total FROM t JOIN u USING (id)";
  await sql.servers.execute(
    "one",
    `${tables} CREATE MATERIALIZED VIEW whole AS ${joined}; CREATE MATERIALIZED VIEW staged WITH (TASKS = 2) AS ${joined};
      CREATE MATERIALIZED VIEW other AS SELECT n FROM u;`,
  );
  const warnings = sql.follow("one", "whole");
  await sql.node.sleep(4000);
  const removed = { kind: "removed", reason: "It is gone." } as const;
  await sql.publish(removed);
  await sql.put("u", 1, 20);
  await sql.node.sleep(4000);
  await assert.rejects(sql.select("one", "whole"), /is stopped.*It is gone/s);
  await assert.rejects(sql.select("one", "staged"), /may be wrong.*It is gone/s);
  assert.equal(await sql.select("one", "other"), "20");
  // A worker of 0.10 leaves the record with the fault in the topic.
  await sql.publish(removed, { reportsFaults: false });
  await sql.node.sleep(4000);
  assert.equal(await sql.select("one", "whole"), "21");
  await sql.publish({ kind: "differs", reason: "It lacks rows." });
  await sql.put("u", 1, 30);
  await sql.node.sleep(4000);
  await assert.rejects(sql.select("one", "whole"), /may be wrong.*It lacks rows/s);
  assert.deepEqual(warnings, ["none", "invalid", "none", "invalid"]);
});

scenario("after a connector's repair, reads fail until each view has applied the repair", async (sql) => {
  await sql.publish();
  await sql.servers.execute(
    "one",
    `${tables} CREATE MATERIALIZED VIEW whole AS ${total}; CREATE MATERIALIZED VIEW above AS SELECT total FROM whole;`,
  );
  await sql.node.sleep(4000);
  await sql.publish({ kind: "differs", reason: "It lacks rows." });
  await sql.node.sleep(4000);
  await assert.rejects(sql.select("one", "above"), /It lacks rows/);
  const slowId = [...sql.servers.on("one").runningQueries.keys()].find((id) => id.includes("ABOVE"));
  await sql.servers.execute("one", `PAUSE ${slowId};`);
  await sql.put("t", 1, 5);
  await sql.publish();
  await sql.node.sleep(4000);
  assert.equal(await sql.select("one", "whole"), "5");
  await assert.rejects(sql.select("one", "above"), /may be wrong.*repairing the topic t/s);
  await sql.servers.execute("one", `RESUME ${slowId};`);
  await sql.node.sleep(4000);
  assert.equal(await sql.select("one", "above"), "5");
  assert.deepEqual(await sql.problemCodes("one"), []);
});

scenario("a server that is cut off from the brokers warns about its rows", async (sql) => {
  await sql.servers.execute("one", `${tables} CREATE MATERIALIZED VIEW whole AS ${total};`);
  assert.equal(await sql.select("one", "whole"), "1");
  const warnings = sql.follow("one", "whole");
  await sql.node.sleep(2000);
  sql.node.simulation.network.isolate("one");
  await sql.node.sleep(18_000);
  assert.match(await sql.select("one", "whole"), /^1 .*only complete up to/s);
  sql.node.simulation.network.healAll();
  await sql.node.until("the warning has ended", () => warnings.length > 2, 120_000);
  assert.deepEqual(warnings, ["none", "view-stale", "none"]);
});

scenario("the first read of a server that was paused does not go back behind its view's new task", async (sql) => {
  await sql.servers.execute("one", `${tables} CREATE MATERIALIZED VIEW whole AS ${total};`);
  assert.equal(await sql.select("one", "whole"), "1");
  await sql.servers.start("two");
  sql.node.simulation.freeze("one");
  await sql.put("t", 2, 1);
  assert.deepEqual(await sql.servers.select("two", "SELECT total::int FROM whole", "on"), ["[2]"]);
  sql.node.simulation.thaw("one");
  assert.match(await sql.select("one", "whole"), /^2/);
});

const readers = `${tables} CREATE MATERIALIZED VIEW whole AS ${total}; CREATE MATERIALIZED VIEW above AS SELECT * FROM whole;
  CREATE MATERIALIZED VIEW staged WITH (TASKS = 2) AS ${total}; CREATE MATERIALIZED VIEW other AS SELECT count(*) FROM u;
  CREATE TABLE stored (id int PRIMARY KEY, n int) WITH (KAFKA_TOPIC = 't', FORMAT = 'JSON', CLEANUP_POLICY = 'delete', STORED = true);
  CREATE MATERIALIZED VIEW shared AS SELECT sum(n) FROM stored;`;
const readersOfT = ["whole", "above", "staged", "stored", "shared"];

scenario(
  "an open transaction holds the time of each reader of its topic, also after a restart, and health names it",
  async (sql) => {
    const { node, servers } = sql;
    await servers.execute("one", readers);
    await node.sleep(5000);
    const warnings = sql.follow("one", "above");
    for (const view of readersOfT) assert.match(await sql.select("one", view), /^[\d,]+$/);
    const open = sql.transact("job", 2, 70_000);
    await node.sleep(500);
    const sentMs = node.nowMs;
    await sql.put("t", 3, 1);
    const assertHeld = async (): Promise<void> => {
      for (const view of readersOfT)
        assert.match(await sql.select("one", view), /^(1,)?1 .*The topic t has an open transaction/s, view);
      assert.equal(await sql.select("one", "other"), "0");
      const boundaries = new SourceBoundaries(node.kafka, { logger: silentLogger, changed() {} });
      const ofSink = await fetchCompleteness(node.kafka, boundaries, ["above"]).finally(() => boundaries.close());
      assert(ofSink.completeMs < sentMs, "a sink of the view is not current");
    };
    await node.sleep(30_000);
    await assertHeld();
    assert.deepEqual(warnings, ["none", "view-stale"]);
    assert.match((await sql.findings())[0]?.cause ?? "", /transaction of job has been open .* offset 1 of t-0/);
    await assert.rejects(servers.on("one").wait("stored", { timeoutMs: 500 }), /t has an open transaction/);
    await servers.stop("one");
    await servers.start("one");
    await sql.select("one", "staged");
    await node.sleep(25_000);
    await assertHeld();
    await open;
    await node.sleep(12_000);
    for (const view of ["whole", "above", "staged", "shared"]) assert.equal(await sql.select("one", view), "2");
    assert.deepEqual([await sql.problemCodes("one"), await sql.findings()], [[], []]);
  },
);

scenario("short transactions that always overlap make no reader stale", async (sql) => {
  await sql.servers.execute("one", readers);
  const warnings = sql.follow("one", "above");
  const open: Promise<void>[] = [];
  for (let round = 0; round < 45; round++) {
    open.push(sql.transact(`job-${round}`, 2, 5000));
    await sql.node.sleep(2000);
    assert.deepEqual([await sql.problemCodes("one"), await sql.findings()], [[], []]);
  }
  await Promise.all(open);
  assert.deepEqual(warnings, ["none"]);
});

for (const count of [1, 3, 5])
  for (const claim of ["a wait", "DESCRIBE"])
    scenario(
      `${claim} calls no reader of 3 records current when their topic is created again with ${count}`,
      async (sql) => {
        const { node, servers } = sql;
        for (const id of [2, 3]) await sql.put("t", id, 1);
        await servers.execute("one", readers);
        await node.sleep(5000);
        await node.kafka.admin().topics.delete(["t"]);
        await node.createTopic("t", 0);
        for (let id = 1; id <= count; id++) await sql.put("t", id, 10);
        const writtenMs = node.nowMs;
        async function isCurrent(view: string): Promise<boolean> {
          const server = servers.on("one");
          if (claim === "a wait") return server.wait(view, { timeoutMs: 20_000 }).then(() => true);
          const described = await server.execute(`DESCRIBE ${view};`, { properties: new Map(), variables: new Map() });
          return Number(/"completeMs":(\d+)/.exec(JSON.stringify(described))?.[1]) > writtenMs;
        }
        // With a live query, the sources are sampled before the tasks notice the new topic.
        sql.follow("one", "whole");
        const views = ["whole", "above", "stored", "shared"];
        await Promise.all(
          views.map(async (view) => {
            while (!(await isCurrent(view))) await node.sleep(5);
            await assert.rejects(sql.select("one", view), /may be wrong. The topic t was deleted/, view);
          }),
        );
      },
    );

scenario("a sink of a view is not current while the view is beyond the end of its source", async (sql) => {
  const { node, servers } = sql;
  await servers.execute("one", `${tables} CREATE MATERIALIZED VIEW whole AS ${total};`);
  await servers.select("one", "SELECT * FROM whole", "on");
  await servers.stop("one");
  await node.kafka.admin().topics.delete(["t"]);
  const deletedMs = node.nowMs;
  await node.createTopic("t", 0);
  await node.sleep(1000);
  const boundaries = new SourceBoundaries(node.kafka, { logger: silentLogger, changed() {} });
  const ofSink = await fetchCompleteness(node.kafka, boundaries, ["whole"]).finally(() => boundaries.close());
  assert(ofSink.completeMs < deletedMs);
});

scenario("an Iceberg table is not current while its source is silent or deleted, also behind a view", async (sql) => {
  const { node, servers } = sql;
  const { topics } = node.kafka.admin();
  await servers.execute("one", `${tables} CREATE MATERIALIZED VIEW whole AS ${total};`);
  await sql.publish();
  const { world } = node.kafka.cluster;
  const warehouse = warehouseIn(new LossyStore(node.simulation).from(world.clock));
  const described = await topics.describe(["t", "u", "whole"]);
  const start = (): TableService => {
    const service = new TableService({
      ...{ world, kafka: node.kafka, values: jsonOnlyValueReader, commitIntervalMs: 10_000, committed() {} },
      versionsOf: (table) => new FileMetadataStore(warehouse, table),
    });
    service.setTopics(described.map(({ name, id = "" }) => ({ name, topic: name, topicId: id, isLed: true })));
    return service;
  };
  let service = start();
  async function warningsAfter(seconds: number): Promise<string[]> {
    await node.sleep(1000 * seconds);
    const states = await service.states({ readable: async (names) => new Set(names) });
    return states.flatMap(({ name, warnings }) => warnings.map((text) => `${name}: ${text}`));
  }
  assert.deepEqual(await warningsAfter(5), []);
  const silent = "The connector db publishes no progress.";
  assert.deepEqual(await warningsAfter(20), [`t: ${silent}`, `whole: ${silent}`]);
  await sql.publish({ kind: "removed", reason: "It is gone." });
  assert.equal((await warningsAfter(1))[0], "t: It is gone.");
  await sql.publish();
  assert.deepEqual(await warningsAfter(1), []);
  await topics.delete([progressTopic]);
  await service.close();
  service = start();
  assert.match((await warningsAfter(25)).join(), /^t: The connector db was deleted[^:]*$/);
  // Another producer continues the topic.
  await sql.put("t", 2, 2);
  assert.deepEqual(await warningsAfter(25), []);
  await service.close();
});

test("a sample of quiet topics lists their offsets once", (t) =>
  StreamsNode.with({ t: 1 }, async ({ kafka: { cluster } }) => {
    const ends = new StableEnds(cluster);
    const sample = () => ends.sample(["t"], 1, new Deadline(cluster.world.clock, 1000));
    await sample();
    const { mock } = t.mock.method(cluster, "send");
    await sample();
    assert.equal(mock.calls.filter(({ arguments: [, api] }) => api?.request === listOffsetsRequest).length, 1);
  }));
