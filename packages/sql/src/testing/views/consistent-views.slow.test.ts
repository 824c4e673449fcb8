/** Views with epochs, on a node. */

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { json } from "@samsa/client";
import { fetchCompleteness, SourceBoundaries } from "@samsa/client/internals";
import { silentLogger } from "@samsa/env";
import { startTestNodeFixture } from "../../../tools/node-fixture.ts";
import { countTopicOffsets } from "../../engine/topics/topic-records.ts";
import { ViewTaskMoved } from "../../engine/views/task/result-snapshot.ts";
import { openSql } from "../../serving/program/open-sql.ts";
import { openSqlService } from "../../serving/service/open-service.ts";
import type { SqlService } from "../../serving/service/sql-service.ts";

after(() => service[Symbol.asyncDispose]());
const { brokers, kafka, directory } = await startTestNodeFixture();
const open = (name: string) =>
  openSqlService({ brokers, stateDirectory: `${directory}/${name}`, logger: silentLogger });
let service = await open("first");
const sessionOf = (settings: object) => ({ properties: new Map(Object.entries(settings)), variables: new Map() });
const run = async (text: string, on = service) => JSON.stringify(await on.execute(text, sessionOf({})));
const fresh = { "samsa.fresh": "on", "samsa.wait.timeout.ms": "120000" };
const postgresql = { "samsa.sql.dialect": "postgresql" };
const waiting = { timeout: 120_000, interval: 5 };
const producer = kafka.producer({ value: json() });
const runningOf = (name: string) =>
  [...service.runningQueries.values()].find(({ target }) => target.topic === name) ?? assert.fail(name);

async function select(text: string, settings: object = fresh, on: SqlService = service): Promise<string> {
  const result = await on.query(`${text};`, sessionOf(settings), { signal: new AbortController().signal });
  assert(result.type === "rows");
  const rows: string[] = [];
  for await (const { columns } of result.rows) rows.push(columns.join());
  return [...rows, result.problems?.summary ?? []].flat().join(" ");
}

await run(`CREATE STREAM transfers (payer INT, payee INT, cents INT) WITH (KAFKA_TOPIC = 'transfers', FORMAT = 'JSON', PARTITIONS = 3);
  CREATE STREAM numbers (n INT) WITH (KAFKA_TOPIC = 'numbers', FORMAT = 'JSON', PARTITIONS = 2);
  INSERT INTO transfers VALUES (1, 2, 5);`);

test("a view on views and a SELECT from two views never show a wrong total, on either server", async () => {
  const total =
    "SELECT sum(coalesce(c.cents, 0) - coalesce(d.cents, 0)) AS total, sum(n) AS seen FROM credits c FULL JOIN debits d USING (id)";
  const created = await run(`
    CREATE MATERIALIZED VIEW credits AS SELECT payee AS id, sum(cents) AS cents, count(*) AS n FROM transfers GROUP BY 1;
    CREATE MATERIALIZED VIEW debits AS SELECT payer AS id, sum(cents) AS cents FROM transfers GROUP BY 1;
    CREATE MATERIALIZED VIEW balance AS ${total};`);
  assert.match(created, /The view is consistent/);
  assert.equal(await select("SELECT * FROM balance", postgresql), "0,1");
  await using second = await open("second");
  for (let count = 2; count <= 40; count++) {
    await producer.send("transfers", {
      partition: count % 3,
      value: { payer: count % 5, payee: count % 7, cents: count },
    });
    const on = count % 2 === 0 ? service : second;
    assert.match(await select(total, postgresql, on), /^0,/);
    if (count % 5 === 0) assert.equal(await select("SELECT * FROM balance", fresh, on), `0,${count}`);
  }
  await using totals = await kafka.table("balance", {
    value: json<{ total: number }>(),
    allowExpiry: true,
    by: ({ total: each }) => String(each),
    initial: () => 0,
    evolve: (count) => count + 1,
  });
  assert.deepEqual([...totals.rows.keys()], ["0"]);
});

test("a view's changelog has small segments, so that it is compacted soon", async () => {
  await run("CREATE MATERIALIZED VIEW payers AS SELECT DISTINCT payer FROM transfers;");
  await select("SELECT * FROM payers");
  const name = `${runningOf("payers").applicationId}-state-changelog`;
  const [topic] = await kafka.admin().configs.describe([{ type: "topic", name }], { keys: ["segment.bytes"] });
  assert.equal(topic?.configs?.[0]?.value, "52428800");
  await run("DROP MATERIALIZED VIEW payers;");
});

test("a SELECT starts again if its view's task closes before the first row", async (t) => {
  const result = await t.waitFor(
    () => runningOf("balance").view?.task?.circuit.result ?? assert.fail("no task"),
    waiting,
  );
  const snapshot = result.snapshot.bind(result);
  const failing: typeof snapshot = (step, memory) => {
    const opened = snapshot(step, memory);
    opened?.fail(new ViewTaskMoved("REBALANCE_IN_PROGRESS", "moved"));
    return opened;
  };
  const { mock } = t.mock.method(result, "snapshot", failing, { times: 1 });
  assert.equal(await select("SELECT * FROM balance"), "0,40");
  assert.equal(mock.callCount(), 1);
});

test("a program moves the clock of its views, is told if it goes back, and then refreshes them", async (t) => {
  let nowMs = 1_700_000_000_000;
  const warnings: string[] = [];
  const logger = { ...silentLogger, warn: (text: string) => void warnings.push(text) };
  const options = { brokers, logger, serviceId: "clock_", stateDirectory: `${directory}/clock` };
  await using sql = await openSql({ ...options, dialect: "postgresql", now: () => nowMs });
  await sql.run`CREATE TABLE logins (id int PRIMARY KEY, at timestamptz DEFAULT now());
    INSERT INTO logins (id) VALUES (1);
    CREATE MATERIALIZED VIEW active AS SELECT id FROM logins WHERE at > now() - interval '1 hour';`;
  for (const [laterMs, rows] of [
    [3_599_999, [{ id: 1 }]],
    [1, []],
  ] as const) {
    nowMs += laterMs;
    await sql.wait("active");
    assert.deepEqual(await sql.all`SELECT id FROM active;`, rows);
  }
  nowMs -= 3_600_000;
  await t.waitFor(() => assert.match(warnings.join(), /The clock has gone back/), waiting);
  await sql.run`REFRESH MATERIALIZED VIEW active;`;
  await t.waitFor(async () => assert.deepEqual(await sql.all`SELECT id FROM active;`, [{ id: 1 }]), waiting);
  nowMs += 3_600_000;
  await sql.wait("active");
  assert.deepEqual(await sql.all`SELECT id FROM active;`, []);
});

test("a program's wait resolves for a view in doubt, and passes the reason to onNotice", async (t) => {
  const options = { brokers, logger: silentLogger, serviceId: "doubt_", stateDirectory: `${directory}/doubt` };
  await using sql = await openSql({ ...options, dialect: "ksqldb" });
  await sql.run`CREATE STREAM clicks (n INT) WITH (KAFKA_TOPIC = 'clicks', FORMAT = 'JSON', PARTITIONS = 1);
    INSERT INTO clicks VALUES (1);
    CREATE MATERIALIZED VIEW clicked AS SELECT count(*) AS n FROM clicks;`;
  const notices: string[] = [];
  const wait = () => sql.wait("clicked", { onNotice: (message) => notices.push(message) });
  await wait();
  assert.equal(notices.join(), "");
  await kafka.admin().topics.delete(["clicks"]);
  await kafka.admin().topics.create([{ name: "clicks", partitions: 1 }]);
  await t.waitFor(async () => {
    await wait();
    assert.match(notices.join(), /may be wrong/);
  }, waiting);
});

test("a quiet view is current, and writes no progress while other views change", async (t) => {
  await run("CREATE MATERIALIZED VIEW quiet AS SELECT count(*) FROM numbers;");
  assert.equal(await select("SELECT * FROM quiet"), "0");
  const { view } = runningOf("quiet");
  const [steps, beforeMs] = [view?.steps.length, kafka.cluster.world.clock.nowMs()];
  await run("INSERT INTO transfers VALUES (1, 2, 5);");
  assert.equal(await select("SELECT count, seen FROM quiet, balance"), "0,41");
  await t.waitFor(() => assert((view?.completeMs ?? 0) > beforeMs), waiting);
  assert.equal(view?.steps.length, steps);
});

test("a timeout names the paused view, and a SELECT before the first step warns in ksqlDB's dialect", async () => {
  const { id } = runningOf("debits").query;
  const waitingView = (name: string): string =>
    `SET 'samsa.sql.dialect' = 'postgresql'; CREATE MATERIALIZED VIEW ${name} AS SELECT count(*) FROM debits;`;
  await run(`PAUSE ${id}; INSERT INTO transfers VALUES (1, 2, 5); ${waitingView("late")}`);
  const impatient = { "samsa.wait.timeout.ms": "1500" };
  await assert.rejects(select("SELECT * FROM late", { ...fresh, ...impatient }), /The view DEBITS is paused/);
  await assert.rejects(select("SELECT * FROM late", { ...postgresql, ...impatient }), /The view DEBITS is paused/);
  assert.match(await select("SELECT * FROM late", {}), /no rows before its first step/);
  await run(waitingView("doomed"));
  const ended = assert.rejects(select("SELECT * FROM doomed", postgresql), /DOOMED was dropped/);
  await select("SELECT * FROM doomed", {});
  await run("DROP MATERIALIZED VIEW doomed;");
  await ended;
  await run(`RESUME ${id};`);
  assert.equal(await select("SELECT count, seen FROM late, balance"), "5,42");
});

test("the reader of a paused or terminated view goes on with its last rows, waits in the dialect postgresql, and names it", async (t) => {
  const query = "SELECT sum(cents) AS cents FROM sales JOIN prices USING (item)";
  await run(`CREATE TABLE offers (id INT PRIMARY KEY, item INT, cents INT) WITH (KAFKA_TOPIC = 'offers', FORMAT = 'JSON', PARTITIONS = 1);
    CREATE STREAM sales (item INT) WITH (KAFKA_TOPIC = 'sales', FORMAT = 'JSON', PARTITIONS = 1);
    INSERT INTO offers VALUES (1, 1, 5); INSERT INTO sales VALUES (1);
    CREATE MATERIALIZED VIEW prices AS SELECT item, min(cents) AS cents FROM offers GROUP BY item;
    CREATE MATERIALIZED VIEW going AS ${query};
    CREATE MATERIALIZED VIEW above AS SELECT cents FROM going;
    SET 'samsa.sql.dialect' = 'postgresql'; CREATE MATERIALIZED VIEW waiting AS ${query};
    CREATE MATERIALIZED VIEW topmost AS SELECT cents FROM above;`);
  assert.equal(await select("SELECT * FROM above, waiting, topmost"), "5,5,5");
  const { id } = runningOf("prices").query;
  const shows = (view: string, expected: RegExp) =>
    t.waitFor(async () => assert.match(await select(`SELECT * FROM ${view}`, {}), expected), {
      ...waiting,
      interval: 200,
    });

  await run(`PAUSE ${id};`);
  const pausedMs = kafka.cluster.world.clock.nowMs();
  await run("INSERT INTO offers VALUES (2, 1, 4); INSERT INTO sales VALUES (1);");
  await shows("above", /^10 .*The view prices is paused, so going goes on with its last rows/s);
  await shows("waiting", /^5 .*The view prices is paused, so waiting waits for it/s);
  await shows("topmost", /^5 .*The view prices is paused, so topmost waits for it/s);
  assert.match(await run("DESCRIBE going;"), /The view prices is paused/);
  await assert.rejects(select("SELECT * FROM above", { ...fresh, "samsa.wait.timeout.ms": "500" }), /PRICES is paused/);
  const boundaries = new SourceBoundaries(kafka, { logger: silentLogger, changed() {} });
  const ofSinks = await fetchCompleteness(kafka, boundaries, ["above"]).finally(() => boundaries.close());
  assert(ofSinks.completeMs <= pausedMs, "a sink of the reader is not current");
  await run(`RESUME ${id};`);
  assert.equal(await select("SELECT * FROM above, waiting, topmost"), "8,8,8");

  await run(`TERMINATE ${id}; INSERT INTO offers VALUES (3, 1, 3); INSERT INTO sales VALUES (1);`);
  for (const view of ["above", "waiting", "topmost"])
    await assert.rejects(select(`SELECT * FROM ${view}`, {}), /The view prices is stopped. Its query was terminated/);
  assert.match(await run("DESCRIBE waiting;"), /The view prices is terminated, so waiting waits/);
  const valuesOf = async (topic: string): Promise<string[]> => {
    const values: string[] = [];
    for await (const { value } of kafka.consumer({ topics: topic, from: "earliest", until: "end" }))
      if (value !== null) values.push(String(value));
    return values;
  };
  await t.waitFor(async () => assert.equal((await valuesOf("above")).at(-1), '{"cents":12}'), waiting);
  assert.deepEqual(await valuesOf("topmost"), ['{"cents":5}', '{"cents":8}'], "it has had no state that never existed");
});

test("the rows of a filter have the times of their records, also if they are stored or come from a replacement", async () => {
  await run("CREATE STREAM times (ms BIGINT) WITH (KAFKA_TOPIC = 'times', FORMAT = 'JSON', PARTITIONS = 2);");
  const nowMs = Math.floor(kafka.cluster.world.clock.nowMs());
  for (const [index, age] of [1, 3, 4, 2].entries()) {
    const ms = nowMs - 60_000 * age;
    await producer.send("times", { partition: index % 2, timestamp: ms, value: { ms } });
  }
  const view = "MATERIALIZED VIEW ticked WITH (STORED = true) AS SELECT ms";
  for (const text of [`CREATE ${view} FROM times;`, `CREATE OR REPLACE ${view}, 1 AS n FROM times;`]) {
    await run(text);
    assert.equal(await select("SELECT count(*) FROM ticked WHERE ROWTIME = ms"), "4");
  }
  const offsetsMs: number[] = [];
  const records = kafka.consumer({ topics: "ticked", value: json<{ ms: number }>(), from: "earliest", until: "end" });
  for await (const { timestamp, value } of records) offsetsMs.push(timestamp - (value?.ms ?? 0));
  assert.deepEqual(offsetsMs, Array(8).fill(0));
});

test("a step of several transactions stays hidden, continues on another server, and publishes each row once", async (t) => {
  await run(
    "CREATE MATERIALIZED VIEW wide AS SELECT i, sum(n) AS total FROM numbers, generate_series(1, 60000) i GROUP BY i;",
  );
  const summary = "SELECT count(*), min(total), max(total) FROM wide";
  assert.equal(await select(summary), "0,,");
  await producer.send("numbers", { value: { n: 1 } });
  await t.waitFor(async () => assert((await countTopicOffsets(kafka, "wide")) > 0), waiting);
  await service[Symbol.asyncDispose]();
  service = await open("third");
  assert.match(await select(summary, postgresql), /^(0,,|60000,1,1)$/);
  await producer.send("numbers", { value: { n: 2 } });
  const caughtUp = kafka.admin().groups.caughtUp(runningOf("wide").applicationId, { timeoutMs: waiting.timeout });
  assert.match(await select(summary, postgresql), /^(0,,|60000,(\d),\2)$/);
  await caughtUp;
  assert.equal(await select(summary, {}), "60000,3,3");
  await run("CREATE STREAM wide_records (total INT) WITH (KAFKA_TOPIC = 'wide', FORMAT = 'JSON');");
  assert.equal(await select("SELECT count(*) FROM wide_records"), "120000");
  await run("DROP STREAM wide_records; DROP MATERIALIZED VIEW wide;");
});

test("only TASKS decides whether a view has stages, and a fresh read waits for them", async () => {
  const create = (name: string, properties: string, from = "numbers") =>
    run(
      `CREATE MATERIALIZED VIEW ${name} ${properties && `WITH (${properties})`} AS SELECT sum(n)::int AS n FROM ${from};`,
    );
  assert.match(await create("a", "PARTITIONS = 3, TASKS = 3"), /eventually consistent, because it runs in stages/);
  assert.match(await create("b", "PARTITIONS = 3"), /The view is consistent/);
  assert.match(await create("c", "TASKS = 2", "b"), /runs in stages/);
  assert.match(await create("d", "", "c"), /it reads C, which runs in stages/);
  await assert.rejects(create("e", "TASKS = 0"), /at least 1/);
  await run("INSERT INTO numbers VALUES (4);");
  assert.equal(await select("SELECT * FROM a, d"), "7,7");
  assert.match(await run("DESCRIBE d;"), /it reads C/);
  await run(["d", "c", "b", "a"].map((name) => `DROP MATERIALIZED VIEW ${name};`).join(""));
});

test("a view counts each record once after its group's offsets were deleted, and follows a recreated source", async () => {
  const { applicationId } = runningOf("quiet");
  assert.equal(await select("SELECT * FROM quiet"), "3");
  await service[Symbol.asyncDispose]();
  assert.equal((await kafka.admin().groups.delete([applicationId]))[0]?.error, undefined);
  service = await open("third");
  await run("INSERT INTO numbers VALUES (5);");
  assert.equal(await select("SELECT * FROM quiet"), "4");
  await kafka.admin().topics.delete(["numbers"]);
  await kafka.admin().topics.create([{ name: "numbers", partitions: 1 }]);
  await kafka.producer().send("numbers", { value: '{"n":1}' });
  await assert.rejects(select("SELECT * FROM quiet"), /quiet may be wrong. The topic numbers was deleted/);
  await service.problems.acknowledge(runningOf("quiet").query.id, {});
  assert.equal(await select("SELECT * FROM quiet"), "5");
});

test("views with long commit intervals have epochs in common under steady input", async (t) => {
  await run("CREATE STREAM ticks (n INT) WITH (KAFKA_TOPIC = 'ticks', FORMAT = 'JSON', PARTITIONS = 1);");
  const create = (name: string) =>
    run(`SET 'commit.interval.ms' = '1000'; CREATE MATERIALIZED VIEW ${name} AS SELECT count(*) AS n FROM ticks;`);
  const sendUntil = (condition: () => boolean) =>
    t.waitFor(async () => {
      await producer.send("ticks", { value: { n: 1 } });
      assert(condition());
    }, waiting);
  await create("one");
  await sendUntil(() => (runningOf("one").view?.steps.length ?? 0) > 1);
  await create("other");
  await run("CREATE MATERIALIZED VIEW gap AS SELECT one.n - other.n AS n FROM one, other;");
  await sendUntil(() => (runningOf("gap").view?.steps.length ?? 0) > 2);
  assert.equal(await select("SELECT * FROM gap", postgresql), "0");
});
