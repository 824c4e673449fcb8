/** What many views cost at a low rate, and how long their readers wait. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { javaStringHashCode } from "@samsa/protocol";
import { readWholeTopic } from "../streams/read-whole.ts";
import { StreamsNode } from "../streams/streams-node.ts";
import { LiveNetwork } from "./live-network.ts";
import { SqlServers } from "./sql-servers.ts";

const table = "CREATE TABLE t (id int PRIMARY KEY, a int) WITH (KAFKA_TOPIC = 't', FORMAT = 'JSON');";
const counting = (name: string): string => `CREATE MATERIALIZED VIEW ${name} AS SELECT count(*) AS n FROM t;`;

/** The server `one` has all tasks. */
async function startViews(node: StreamsNode, count: number, others = "") {
  const servers = new SqlServers(node, "memory");
  const producer = node.kafka.producer({ lingerMs: 0 });
  const views = () => [...servers.on("one").runningQueries.values()].flatMap(({ view }) => view ?? []);
  let rows = 0;
  const insert = async (): Promise<number> => {
    await producer.send("t", { key: String(++rows), value: '{"a":1}' });
    return rows;
  };
  await servers.start("one");
  const statements = Array.from({ length: count }, (_, index) => counting(`v${index}`));
  await servers.execute("one", table + statements.join("") + others);
  await node.until("each view has a step", () => views().every(({ steps }) => steps.length > 0));

  /** Inserts 20 rows a second. Returns the steps a second of each view. */
  async function stepsDuring(seconds: number): Promise<Record<string, number>> {
    const before = views().map(({ steps }) => steps.at(-1)?.step ?? 0);
    for (let left = 20 * seconds; left > 0; left--) await Promise.all([insert(), node.sleep(50)]);
    const rates = views().map(({ topic, steps }, at) => [
      topic,
      ((steps.at(-1)?.step ?? 0) - (before[at] ?? 0)) / seconds,
    ]);
    return Object.fromEntries(rates);
  }
  return { servers, views, insert, stepsDuring };
}

function assertBetween(least: number, value: number | undefined, most: number, what: string): void {
  assert(value !== undefined && value >= least && value <= most, `${what}: ${value}`);
}

/** The size of all partitions' files. The journal has a second copy of their batches, which no view can change. */
function partitionBytes({ simulation }: StreamsNode): number {
  const disk = simulation.files("node");
  const paths = disk
    .list("/data")
    .flatMap((folder) => disk.list(`/data/${folder}`).map((name) => `/data/${folder}/${name}`));
  return paths.reduce((sum, path) => sum + (disk.content(path)?.length ?? 0), 0);
}

test("30 views at 20 changes a second take 50 steps a second, and paused ones do not slow the others", () =>
  StreamsNode.with({ t: 1 }, async (node) => {
    const { servers, views, insert, stepsDuring } = await startViews(node, 30);
    await stepsDuring(1);
    node.simulation.startCounting();
    const bytesBefore = partitionBytes(node);
    assertBetween(1.3, (await stepsDuring(3)).v29, 1.7, "steps a second");
    const { fileSyncs, networkBytes } = node.simulation.costs("node");
    assertBetween(1, fileSyncs / 3, 400, "syncs a second");
    assertBetween(1, (partitionBytes(node) - bytesBefore) / 3, 180_000, "bytes a second to files");
    assertBetween(1, networkBytes / 3, 250_000, "bytes a second on the network");
    const partitions = (await node.kafka.admin().transactions.list())
      .filter(({ transactionalId }) => transactionalId.includes("VIEW_"))
      .map(({ transactionalId }) => Math.abs(javaStringHashCode(transactionalId)) % 50);
    assert.deepEqual(partitions, Array(30).fill(partitions[0]), "the views have several coordinators");

    const rows = await insert();
    await node.sleep(700);
    assert.deepEqual(await servers.select("one", "SELECT * FROM v0, v29", "off"), [`[${rows},${rows}]`]);
    await node.sleep(1000);
    node.simulation.startCounting();
    await node.sleep(5000);
    assertBetween(1, node.simulation.costs("one").roundTrips / 5, 50, "round trips a second without changes");
    for (const { running } of views().slice(3)) await servers.execute("one", `PAUSE ${running.query.id};`);
    await stepsDuring(1);
    assertBetween(8, (await stepsDuring(1)).v0, 11, "steps a second beside paused views");
    await servers.stop("one");
  }));

test("among many views, fresh reads, live queries and commit.interval.ms hurry only their own, on any server", () =>
  StreamsNode.with({ t: 1 }, async (node) => {
    const others = `CREATE MATERIALIZED VIEW top AS SELECT n FROM v1;
      CREATE MATERIALIZED VIEW gap AS SELECT v0.n - v9.n AS n FROM v0, v9;
      SET 'commit.interval.ms' = '100'; ${counting("quick")}`;
    const { servers, views, insert, stepsDuring } = await startViews(node, 17, others);
    const { clock, random } = node.simulation.world("client");
    const stepOfBystander = (): number => views()[9]?.steps.at(-1)?.step ?? 0;
    await servers.start("two");
    await servers.select("two", "SELECT * FROM top, v0", "on");
    for (const host of ["one", "two"]) {
      const [firstStep, firstMs] = [stepOfBystander(), clock.monotonicMs()];
      for (let reads = 0; reads < 10; reads++) {
        const [rows, startMs] = [await insert(), clock.monotonicMs()];
        assert.deepEqual(await servers.select(host, "SELECT * FROM top, v0", "on"), [`[${rows},${rows}]`]);
        assertBetween(0, clock.monotonicMs() - startMs, 60, "ms of a fresh read");
        assert.deepEqual(await servers.select(host, "SELECT * FROM top, v0", "off"), [`[${rows},${rows}]`]);
        assert.deepEqual(await servers.select("one", "SELECT v0.n - v9.n FROM v0, v9", "off"), ["[0]"]);
      }
      assertBetween(
        0,
        stepOfBystander() - firstStep,
        2 + (clock.monotonicMs() - firstMs) / 400,
        "steps of another view",
      );
    }

    const query = new LiveNetwork(node, servers, random).query("SELECT * FROM top");
    const unsubscribe = query.subscribe(() => {});
    await node.until("the live query has its row", () => query.getSnapshot().rows?.length === 1);
    const steps = await stepsDuring(2);
    for (const name of ["top", "quick"]) assertBetween(9, steps[name], 20, `steps a second of ${name}`);
    for (const name of ["v0", "gap"]) assertBetween(2, steps[name], 3, `steps a second of ${name}`);
    unsubscribe();
    await node.sleep(5000);
    assertBetween(2, (await stepsDuring(1)).top, 3, "steps a second without the live query");
    assert.deepEqual(await node.values("gap"), ['{"n":0}']);
    for (const host of ["one", "two"]) await servers.stop(host);
  }));

test("a small step compresses its changelog, and has the ends of its topic also after that gets more partitions", () =>
  StreamsNode.with({ t: 1 }, async (node) => {
    const { servers, views, insert } = await startViews(
      node,
      0,
      "CREATE MATERIALIZED VIEW v AS SELECT id, repeat('x', 2000) AS text FROM t;",
    );
    const step = () => insert().then(() => node.sleep(150));
    await step();
    node.simulation.startCounting();
    const bytesBefore = partitionBytes(node);
    await step();
    assertBetween(1, partitionBytes(node) - bytesBefore, 6000, "bytes to files");
    assertBetween(1, node.simulation.costs("one").roundTrips, 8, "round trips");
    await node.kafka.admin().topics.addPartitions([{ name: "v", partitions: 3 }]);
    await node.sleep(310_000);
    for (let count = 0; count < 8; count++) await step();
    const ends = views()[0]?.steps.at(-1)?.ends ?? [];
    const records = await readWholeTopic(node.kafka, "v");
    assert.equal(ends.length, 3);
    assert.equal(records.filter(({ partition, offset }) => offset < (ends[partition] ?? 0)).length, 10);
    await servers.stop("one");
  }));

test("a SELECT of two views reads their stores at once while one of them is a hundred steps behind", (t) =>
  StreamsNode.with({ t: 1 }, async (node) => {
    const { servers, views, stepsDuring } = await startViews(node, 2);
    await stepsDuring(1);
    await node.sleep(1000);
    t.mock.method(views()[1] ?? assert.fail(), "barriersFrom", () => []);
    await stepsDuring(11);
    const { mock } = t.mock.method(views()[0]?.task?.circuit.result ?? assert.fail(), "snapshot");
    assert.deepEqual(await servers.select("one", "SELECT * FROM v0, v1", "off"), ["[20,20]"]);
    assert.deepEqual(
      mock.calls.map(({ result }) => result !== undefined),
      [true],
    );
    await servers.stop("one");
  }));

test("running views take turns at a backlog, unless they are urgent", (t) =>
  StreamsNode.with({ t: 1 }, async (node) => {
    const { servers, views } = await startViews(node, 3, `SET 'commit.interval.ms' = '100'; ${counting("quick")}`);
    const earlyReaders = new Set<string>();
    const stepCount = (): number => views().flatMap(({ steps }) => steps).length;
    const stepsBefore = stepCount();
    for (const { topic, task = assert.fail(topic) } of views()) {
      const process = task.process.bind(task);
      t.mock.method(task, "process", () => {
        const hasRead = process();
        if (hasRead && stepCount() === stepsBefore) earlyReaders.add(topic);
        return hasRead;
      });
    }
    const producer = node.kafka.producer({ transactionalId: "bulk" });
    await producer.transaction(async (transaction) => {
      for (let id = 0; id < 10_000; id++) void transaction.send("t", { key: String(id), value: '{"a":1}' });
    });
    await node.sleep(1000);
    assert.match([...earlyReaders].sort().join(), /^quick,v\d,v\d$/);
    const counts = await servers.select("one", "SELECT * FROM v0, v1, v2, quick", "off");
    assert.deepEqual(counts, [JSON.stringify(Array(4).fill(10_000))]);
    await servers.stop("one");
  }));
