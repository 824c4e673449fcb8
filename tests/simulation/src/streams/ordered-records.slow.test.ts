/**
 * Tills send their sales in order, but pause, and one of them has a wrong clock. An earlier application or query mixes
 * the partitions of a backlog. `SAMSA_SEED=17` runs one seed, and `SAMSA_SEEDS=300` as many.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { sleep, type World } from "@samsa/env";
import { seedsOf } from "@samsa/env/seeds";
import { createSimulation } from "@samsa/env/simulated";
import {
  Builder,
  type BuilderOptions,
  json,
  type Stream,
  session,
  text,
  tumbling,
  type Windowed,
} from "@samsa/streams";
import { TableServers } from "../views/table-servers.ts";
import { readWholeTopic } from "./read-whole.ts";
import { StreamsNode } from "./streams-node.ts";

interface Sale {
  readonly id: number;
  readonly till: number;
  readonly city: string;
  readonly ms: number;
}

const [minuteMs, hourMs] = [60_000, 3_600_000];
const tills = 3;
/** Several times the time after which a partition is idle. */
const pauseMs = 20_000;

/** Returns the sales of the last hours in the order in which they are sent, as the part before a pause and the rest. */
function salesOf(seed: number, nowMs: number): readonly [Sale[], Sale[]] {
  const { random } = createSimulation({ seed }).world("tills");
  let ms = nowMs - 3 * hourMs;
  const sales = Array.from({ length: 90 }, (_, id): Sale => {
    ms += 1 + random.integer(40_000);
    return { id, till: id % tills, city: `c${random.integer(3)}`, ms };
  });
  const paused = random.integer(tills);
  const wrongTill = (paused + 1) % tills;
  const wrong = (id: number, timeMs: number): Sale => ({ id, till: wrongTill, city: "c0", ms: timeMs + 30 * minuteMs });
  // In a backlog only the log shows that a time is wrong. The clock also shows it for several records in a row.
  const at = 10 + random.integer(20);
  sales.splice(at, 0, wrong(100, sales[at]?.ms ?? 0));
  sales.splice(60, 0, wrong(101, nowMs), wrong(102, nowMs + 1));
  const pausedFrom = random.integer(20);
  const isHeld = ({ till, id }: Sale): boolean => till === paused && id >= pausedFrom;
  return [sales.filter((each) => !isHeld(each)), sales.filter(isHeld)];
}

async function send(node: StreamsNode, sales: readonly Sale[]): Promise<void> {
  const producer = node.kafka.producer({ key: text, value: json<Sale>() });
  for (const value of sales)
    await producer.send("sales", { key: value.city, value, partition: value.till, timestamp: value.ms });
}

function countsOf(sales: readonly Sale[], startOf: (sale: Sale) => number): string[] {
  const groups = Map.groupBy(sales, (sale) => `${sale.city},${startOf(sale)}`);
  return Array.from(groups, ([window, { length }]) => `${window},${length}`).sort();
}

const minuteOf = ({ ms }: Sale): number => ms - (ms % minuteMs);

function sessionStartOf(sales: readonly Sale[], { city, ms }: Sale): number {
  const earlier = sales.flatMap((each) => (each.city === city && each.ms < ms ? [each.ms] : [])).sort((a, b) => b - a);
  return earlier.reduce((startMs, each) => (each >= startMs - minuteMs ? each : startMs), ms);
}

/** The last value of each key, as `KEY,VALUE`, by the first word of the key. */
async function resultsOf(node: StreamsNode): Promise<Record<string, string[]>> {
  const rows = new Map(
    (await readWholeTopic(node.kafka, "results", "with tombstones")).map(({ key, value }) => [`${key}`, value]),
  );
  const results: Record<string, string[]> = {};
  for (const [key, value] of rows) {
    const [kind = "", rest] = key.split(" ");
    if (value.length > 0) results[kind] = [...(results[kind] ?? []), `${rest},${value}`].sort();
  }
  return results;
}

function addCounts(name: string, sales: Stream<string, Sale>): void {
  const write = (kind: string, counts: Stream<Windowed<string>, number>): void =>
    counts
      .rekey((_, { key, startMs }) => `${name}-${kind} ${key},${startMs}`)
      .to("results", { key: text, value: json() });
  const cities = sales.groupByKey();
  write(
    "minutes",
    cities
      .window(tumbling({ sizeMs: minuteMs, graceMs: 0 }))
      .count()
      .toStream(),
  );
  write(
    "sessions",
    cities
      .window(session({ gapMs: minuteMs, graceMs: 0 }))
      .count()
      .toStream(),
  );
  sales
    .join(sales, (one, other) => `${name}-pairs ${one.id}+${other.id}`, { withinMs: minuteMs, graceMs: 0 })
    .map((pair) => [pair, 1])
    .to("results", { key: text, value: json() });
}

/** The first till is processed much more slowly than the others. */
function mixing({ clock }: World, options: BuilderOptions = {}): Builder {
  const builder = new Builder({ ...options, key: text, value: json<Sale>() });
  builder
    .stream("sales")
    .mapAsync((sale) => sleep(clock, sale.till === 0 ? 500 : 0).then(() => sale), { concurrency: 1 })
    .to("mixed");
  return builder;
}

async function checkApplications(seed: number, planted: { first?: BuilderOptions; second?: BuilderOptions } = {}) {
  await StreamsNode.with({ sales: tills, mixed: 2, results: 1 }, async (node) => {
    const [early, held] = salesOf(seed, node.nowMs);
    const counting = (): Builder => {
      const builder = new Builder({ ...planted.second, key: text, value: json<Sale>() });
      addCounts("direct", builder.stream("sales").repartition({ name: "cities", partitions: 2 }));
      addCounts("chained", builder.stream("mixed"));
      return builder;
    };
    await node.run("second", counting);
    await send(node, early);
    await node.run("first", (world) => mixing(world, planted.first), { applicationId: "first" });
    await node.sleep(2 * pauseMs);
    await node.run("second", counting);
    await node.sleep(pauseMs);
    await send(node, held);
    for (const group of ["first", "app"]) await node.kafka.admin().groups.caughtUp(group, { timeoutMs: 120_000 });
    await node.sleep(1000);
    const all = [...early, ...held];
    const isPair = (one: Sale, other: Sale): boolean =>
      one.city === other.city && Math.abs(one.ms - other.ms) <= minuteMs;
    const batch = {
      minutes: countsOf(all, minuteOf),
      sessions: countsOf(all, (sale) => sessionStartOf(all, sale)),
      pairs: all.flatMap((one) => all.filter((each) => isPair(one, each)).map(({ id }) => `${one.id}+${id},1`)).sort(),
    };
    const results = await resultsOf(node);
    for (const [kind, expected] of Object.entries(batch))
      for (const name of ["direct", "chained"])
        assert.deepEqual(results[`${name}-${kind}`], expected, `${name}-${kind}`);
    assert.deepEqual(await node.values("app-late-records"), []);
  });
}

for (const seed of seedsOf([1])) {
  test(`seed ${seed}: updating windows and joins equal a batch despite a pause, a wrong clock and an earlier application`, () =>
    checkApplications(seed));

  test(`seed ${seed}: updating views and queries equal a batch despite a pause, a wrong clock and an earlier query`, () =>
    StreamsNode.with({ sales: tills }, async (node) => {
      const [early, held] = salesOf(seed, node.nowMs);
      const servers = new TableServers(node, "memory");
      await servers.start("sql");
      await send(node, early);
      const declare = (name: string): string =>
        `CREATE STREAM ${name}_in (id int, city text, ms bigint, WATERMARK FOR ms AS ms) WITH (KAFKA_TOPIC = '${name}', FORMAT = 'JSON');`;
      const window = "WINDOW TUMBLING (SIZE 1 MINUTE, RETENTION 1 DAY, GRACE PERIOD 0 SECONDS)";
      await servers.run(`${declare("sales")}
        CREATE STREAM copied WITH (KAFKA_TOPIC = 'copied', PARTITIONS = 1) AS SELECT id, city, ms FROM sales_in;
        ${declare("copied")}`);
      await servers.execute(
        "sql",
        `SET 'auto.offset.reset' = 'earliest';
        CREATE STREAM raw (id INT, city VARCHAR, ms BIGINT) WITH (KAFKA_TOPIC = 'sales', FORMAT = 'JSON');
        CREATE STREAM mixed WITH (KAFKA_TOPIC = 'mixed', PARTITIONS = 2) AS SELECT * FROM raw PARTITION BY city;
        CREATE TABLE direct AS SELECT city, COUNT(*) AS n FROM raw ${window} GROUP BY city;
        CREATE TABLE chained AS SELECT city, COUNT(*) AS n FROM mixed ${window} GROUP BY city;`,
      );
      const views = { whole: "sales_in", staged: "sales_in", later: "copied_in" };
      for (const [view, source] of Object.entries(views))
        await servers.run(`CREATE MATERIALIZED VIEW ${view} ${view === "staged" ? "WITH (TASKS = 2)" : ""} AS
          SELECT city, window_start, count(*) AS n FROM TUMBLE(${source}, ms, INTERVAL '1' MINUTE) GROUP BY 1, 2;`);
      await servers.run(`CREATE MATERIALIZED VIEW closed AS
        SELECT window_start, count(*) AS n FROM TUMBLE(copied_in, ms, INTERVAL '1' MINUTE) GROUP BY 1 EMIT FINAL;`);
      await node.sleep(pauseMs);
      // Windows have closed by now, and none before the earlier query had written all its rows.
      assert.equal(
        await servers.read("SELECT sum(n) FROM closed"),
        `${early.length - lastMinuteOf(early, node.nowMs)}`,
      );
      await send(node, held);
      await node.sleep(5000);
      const expected = countsOf([...early, ...held], minuteOf);
      const rowsOf = async (query: string, dialect = "postgresql"): Promise<string[]> =>
        (await servers.read(query, { "samsa.sql.dialect": dialect })).split(" ").sort();
      for (const view of Object.keys(views))
        assert.deepEqual(await rowsOf(`SELECT city, window_start, n FROM ${view}`), expected, view);
      for (const table of ["direct", "chained"])
        assert.deepEqual(await rowsOf(`SELECT city, WINDOWSTART, n FROM ${table};`, "ksqldb"), expected, table);
      await servers.stop("sql");
    }));
}

/** The number of sales in the minute of the newest sale that is not ahead of the clock, and after that minute. */
function lastMinuteOf(sales: readonly Sale[], nowMs: number): number {
  const lastMs = Math.max(...sales.filter(({ ms }) => ms <= nowMs).map(minuteOf));
  return sales.filter(({ ms }) => ms >= lastMs).length;
}

test("the comparison fails if idleness closes updating windows, or if the earlier application is not named", async () => {
  await assert.rejects(checkApplications(1, { second: { watermarks: { maxPauseMs: 0 } } }), /direct-minutes/);
  await assert.rejects(checkApplications(1, { first: { watermarks: false } }), /chained-minutes/);
});

test("final windows wait for the slowest task of an earlier application, and a late record is kept by default", () =>
  StreamsNode.with({ sales: tills, mixed: 1, results: 1 }, async (node) => {
    const startMs = minuteMs * Math.floor(node.nowMs / minuteMs) - hourMs;
    const sales = Array.from({ length: 120 }, (_, id) => ({
      id,
      till: id % tills,
      city: "c",
      ms: startMs + id * 10_000,
    }));
    await send(node, sales);
    await node.run("first", mixing, { applicationId: "first" });
    await node.run("second", () => {
      const builder = new Builder({ key: text, value: json<Sale>() });
      const minutes = builder
        .stream("mixed")
        .groupByKey()
        .window(tumbling({ sizeMs: minuteMs, graceMs: 0 }), { emit: "close" });
      minutes.count().toStream().to("results", { value: json() });
      return builder;
    });
    await node.untilWatermark(startMs + 19 * minuteMs);
    const late = { id: 120, till: 1, city: "c", ms: startMs };
    await send(node, [late]);
    await node.sleep(2000);
    assert.deepEqual(await node.values("results"), Array(19).fill("6"));
    assert.deepEqual(await node.values("app-late-records"), [JSON.stringify(late)]);
  }));
