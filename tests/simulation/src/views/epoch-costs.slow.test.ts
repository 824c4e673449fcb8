/** What epochs cost, and how soon a change has one. */

import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { sleep } from "@samsa/env";
import { StreamsNode } from "../streams/streams-node.ts";
import { boundariesTopic, SourceWriter } from "./source-writer.ts";
import { SqlServers } from "./sql-servers.ts";

const topics = { s: 1, t: 3, u: 3, [boundariesTopic]: 1 };
const schema = `SET 'samsa.sql.dialect' = 'postgresql';
  CREATE TABLE s (id int PRIMARY KEY, a int) WITH (KAFKA_TOPIC = 's', FORMAT = 'JSON', STORED = false);
  CREATE TABLE t (id int PRIMARY KEY, a int) WITH (KAFKA_TOPIC = 't', FORMAT = 'JSON', CLEANUP_POLICY = 'delete');
  CREATE MATERIALIZED VIEW of_s AS SELECT count(*) AS n FROM s;
  CREATE MATERIALIZED VIEW of_t AS SELECT count(*) AS n FROM t;`;

/** A connector writes `t`, and a plain producer `s`. The server `one` has all tasks. */
async function start(node: StreamsNode) {
  const servers = new SqlServers(node, "memory");
  const connector = new SourceWriter(node.kafka);
  const producer = node.kafka.producer({ lingerMs: 0 });
  const { clock } = node.kafka.cluster.world;
  const counts = { s: 0, t: 0 };
  const insert = async (topic: "s" | "t"): Promise<void> => {
    const record = { key: String(++counts[topic]), value: '{"a":1}' };
    if (topic === "s") await producer.send(topic, record);
    else await connector.write([{ topic, partition: 0, timestamp: 0, ...record }], "boundary");
  };
  await insert("t");
  await servers.start("one");
  await servers.execute("one", schema);
  const views = [...servers.on("one").runningQueries.values()].flatMap(({ view }) => view ?? []);
  const viewOf = (name: string) => views.find(({ topic }) => topic === name) ?? assert.fail(name);
  await node.until("each view has a step", () => views.every(({ steps }) => steps.length > 0));
  await node.sleep(1000);

  /** Inserts 20 rows a second for two seconds. Returns the median of the times until a live query has one. */
  async function delayMsOf(host: string, topic: "s" | "t", query: string): Promise<number> {
    const [writtenMs, delaysMs] = [new Map<number, number>(), [] as number[]];
    const end = servers.on(host).live.follow({ sql: [query], values: [] }, (update) => {
      const count = "rows" in update ? Number(/\d+/.exec(update.rows.join())) : 0;
      for (const [row, ms] of writtenMs)
        if (row <= count && writtenMs.delete(row)) delaysMs.push(clock.monotonicMs() - ms);
    });
    await node.sleep(200);
    for (let left = 40; left > 0; left--) {
      writtenMs.set(counts[topic] + 1, clock.monotonicMs());
      await Promise.all([insert(topic), node.sleep(50)]);
    }
    await node.until("the live query has all rows", () => writtenMs.size === 0);
    end();
    return delaysMs.sort((one, other) => one - other)[20] ?? assert.fail();
  }
  return { servers, connector, producer, insert, viewOf, delayMsOf };
}

/** Returns a function that counts the requests of a host since then, by their API. */
function countRequests(t: TestContext, node: StreamsNode, host: string) {
  const { cluster } = node.kafka;
  const { mock } = t.mock.method(Object.getPrototypeOf(cluster) as typeof cluster, "send");
  const { clock } = node.simulation.world(host);
  return (name = /./): number =>
    mock.calls.filter(
      (call) => (call.this as typeof cluster).world.clock === clock && name.test(call.arguments[1]?.request.name ?? ""),
    ).length;
}

test("a connector's commit reaches a live query without a sample, and other views take at most ten steps a second", (t) =>
  StreamsNode.with(topics, async (node) => {
    const { servers, viewOf, delayMsOf } = await start(node);
    const count = countRequests(t, node, "one");
    const before = viewOf("of_t").steps.at(-1)?.step ?? 0;
    const delayMs = await delayMsOf("one", "t", "SELECT count(*) FROM t");
    assert(delayMs < 20, `${delayMs} ms`);
    assert(count(/Fetch/) > 40 && count(/Metadata|ListOffsets/) < 25, `${count(/Metadata|ListOffsets/)} requests`);
    await node.sleep(200);
    const steps = (viewOf("of_t").steps.at(-1)?.step ?? 0) - before;
    assert(steps >= 18 && steps <= 21, `${steps} steps`);
    assert.deepEqual(await servers.select("one", "SELECT * FROM of_t", "off"), ["[41]"]);
    await servers.stop("one");
  }));

test("without a waiting reader, a view has a commit after half an epoch on average, and its server fetches few epochs", (t) =>
  StreamsNode.with(topics, async (node) => {
    const { servers, insert, viewOf } = await start(node);
    const { clock } = node.kafka.cluster.world;
    const count = countRequests(t, node, "one");
    const [commits, startMs] = [100, clock.monotonicMs()];
    let [written, waitedMs] = [1, 0];
    const read = (): number =>
      (viewOf("of_t").steps.at(-1)?.sources.get("t") ?? []).reduce((sum, end) => sum + end, 0) / 2;
    const writing = (async () => {
      // Uneven gaps, so that the commits do not keep step with the epochs.
      for (; written <= commits; written++) await Promise.all([insert("t"), node.sleep(20 + ((written * 37) % 61))]);
    })();
    for (; read() <= commits; await node.sleep(5)) waitedMs += 5 * (Math.min(written, commits) + 1 - read());
    await writing;
    assert(waitedMs / commits < 70, `${waitedMs / commits} ms`);
    // Each commit takes a fetch of its records and one of its progress, and each step one of its own progress.
    const steps = (clock.monotonicMs() - startMs) / 100;
    assert(count(/Fetch/) < 2 * commits + 1.5 * steps, `${count(/Fetch/)} fetches`);
    await servers.stop("one");
  }));

test("a live query is quick on a server without the task, for a connector's table and for a plain topic", () =>
  StreamsNode.with(topics, async (node) => {
    const { servers, delayMsOf } = await start(node);
    await servers.start("two");
    await servers.select("two", "SELECT * FROM of_s, of_t", "off");
    for (const topic of ["s", "t"] as const) {
      const delayMs = await delayMsOf("two", topic, `SELECT n FROM of_${topic}`);
      assert(delayMs < 25, `${topic}: ${delayMs} ms`);
    }
    for (const host of ["one", "two"]) await servers.stop(host);
  }));

test("beside a busy connector, the records of a plain topic and of another writer get their epoch within 100 ms", () =>
  StreamsNode.with(topics, async (node) => {
    const { servers, producer, insert } = await start(node);
    await insert("t");
    await insert("s");
    for (let left = 4; left > 0; left--) await Promise.all([insert("t"), node.sleep(30)]);
    assert.deepEqual(await servers.select("one", "SELECT * FROM of_s", "off"), ["[1]"]);
    await node.sleep(200);
    await producer.send("t", { key: "100", value: '{"a":1}' });
    await node.sleep(100);
    assert.deepEqual(await servers.select("one", "SELECT * FROM of_t", "off"), ["[7]"]);
    await servers.stop("one");
  }));

test("a server with slow samples gets its epochs while another one writes those of a busy connector", (t) =>
  StreamsNode.with(topics, async (node) => {
    const { servers, insert, viewOf } = await start(node);
    await servers.start("two");
    servers.on("two").live.follow({ sql: ["SELECT count(*) FROM t"], values: [] }, () => {});
    await node.sleep(1000);
    const { clock } = node.simulation.world("one");
    const prototype = Object.getPrototypeOf(node.kafka.cluster) as typeof node.kafka.cluster;
    const { uncachedMetadata } = prototype;
    t.mock.method(
      prototype,
      "uncachedMetadata",
      async function (this: typeof prototype, ...args: Parameters<typeof uncachedMetadata>) {
        if (this.world.clock === clock) await sleep(clock, 60);
        return uncachedMetadata.apply(this, args);
      },
    );
    let isWriting = true;
    const writing = (async () => {
      while (isWriting) await Promise.all([insert("t"), node.sleep(25)]);
    })();
    for (let rows = 1; rows <= 3; rows++) {
      await node.sleep(200);
      await insert("s");
      await node.sleep(250);
      assert.deepEqual(viewOf("of_s").steps.at(-1)?.sources.get("s"), [rows]);
    }
    const startMs = clock.monotonicMs();
    // That waits for a sample, as a task does when it opens.
    await viewOf("of_s").skipStepsBeforeNow();
    assert(clock.monotonicMs() - startMs < 300, `${clock.monotonicMs() - startMs} ms`);
    isWriting = false;
    await writing;
    for (const host of ["one", "two"]) await servers.stop(host);
  }));

test("an idle server sends few requests, finds an added partition, and reports a quiet source as current", (t) =>
  StreamsNode.with(topics, async (node) => {
    const { servers, viewOf } = await start(node);
    const count = countRequests(t, node, "one");
    await node.sleep(20_000);
    // The groups' heartbeats have their own setting.
    const perSecond = (count() - count(/Heartbeat/)) / 20;
    assert(perSecond > 1 && perSecond < 3.5, `${perSecond} requests a second`);
    for (let left = 4; left > 0; left--) {
      await node.sleep(1100);
      assert(node.nowMs - ((await viewOf("of_s").running.completeness.completeMs(1000)) ?? 0) <= 1000);
    }
    await node.kafka.admin().topics.addPartitions([{ name: "s", partitions: 2 }]);
    await node.kafka.producer().send("s", { partition: 1, key: "1", value: '{"a":1}' });
    await node.sleep(4200);
    assert.deepEqual(await servers.select("one", "SELECT * FROM of_s", "off"), ["[1]"]);
    await servers.stop("one");
  }));

for (const topic of ["s", "t"] as const)
  test(`an added partition of ${topic === "s" ? "a plain" : "a connector's"} topic is in a fresh read at once, and in live queries and repeated reads within a second`, (t) =>
    StreamsNode.with(topics, async (node) => {
      const { servers, connector, viewOf } = await start(node);
      const query = `SELECT * FROM of_${topic}`;
      let [partitions, rows, writtenMs] = [topics[topic], Number(topic === "t"), 0];
      const insertIntoNewPartition = async (): Promise<void> => {
        await node.kafka.admin().topics.addPartitions([{ name: topic, partitions: ++partitions }]);
        const record = { partition: partitions - 1, key: String(100 + ++rows), value: '{"a":1}' };
        if (topic === "s") await node.kafka.producer().send(topic, record);
        else await connector.write([{ topic, timestamp: 0, ...record }], "boundary");
        writtenMs = node.nowMs;
      };
      await insertIntoNewPartition();
      // The test's connector answers no request for a fresh boundary.
      if (topic === "s") assert.deepEqual(await servers.select("one", query, "on"), [`[${rows}]`]);
      await node.sleep(10_000);
      await insertIntoNewPartition();
      const completeMs = (await viewOf(`of_${topic}`).running.completeness.completeMs(1000)) ?? 0;
      if (completeMs > writtenMs) assert.deepEqual(await servers.select("one", query, "off"), [`[${rows}]`]);
      for (let left = 4; left > 0; left--) {
        await servers.select("one", query, "off");
        await insertIntoNewPartition();
        await node.sleep(1200);
        assert.deepEqual(await servers.select("one", query, "off"), [`[${rows}]`]);
      }
      await node.sleep(5000);
      const count = countRequests(t, node, "one");
      await node.sleep(12_000);
      assert(count(/ListOffsets/) <= 8, `${count(/ListOffsets/)} requests after the last read`);
      let shown = "";
      const end = servers.on("one").live.follow({ sql: [query], values: [] }, (update) => {
        if ("rows" in update) shown = update.rows.join();
      });
      await node.sleep(5000);
      for (let left = 4; left > 0; left--) {
        await insertIntoNewPartition();
        await node.sleep(1200);
        assert.equal(Number(/\d+/.exec(shown)), rows);
      }
      end();
      await servers.stop("one");
    }));
