/** A busy stored table shows its steps from memory, and no reader goes back when its owner ends between two checkpoints. */
import assert from "node:assert/strict";
import { mock, test } from "node:test";
import type { ViewProgress } from "@samsa/client/internals";
import { StreamsNode } from "../streams/streams-node.ts";
import { Counter, query, runCrashBetweenCheckpoints } from "./checkpoint-scenario.ts";
import { tableScenario as scenario, TableServers } from "./table-servers.ts";

for (const others of [[], ["two"]])
  scenario(
    `100 steps take a transaction each second, and an idle table none, on ${others.length + 1} servers`,
    async (sql) => {
      const counter = await Counter.create(sql, others);
      const [before, startMs] = [await counter.countProgress(), sql.node.nowMs];
      await counter.count(100, others[0]);
      const [seconds, after] = [(sql.node.nowMs - startMs) / 1000, await counter.countProgress()];
      const transactions = after.transactions - before.transactions;
      assert(
        transactions >= seconds / 2 && transactions <= seconds + 1,
        `${transactions} transactions in ${seconds} s`,
      );
      assert.equal(
        after.records - before.records - transactions,
        100 * others.length,
        "only other servers need records",
      );
      await sql.node.sleep(15_000);
      const idle = [await counter.countProgress(), await counter.changelogEnd()];
      await sql.node.sleep(40_000);
      assert.deepEqual([await counter.countProgress(), await counter.changelogEnd()], idle);
    },
  );

scenario("steps with many bytes get their checkpoint before the second has passed", async (sql) => {
  const counter = await Counter.create(sql);
  await counter.countBeyondCheckpoint();
  const [before, startMs] = [await counter.countProgress(), sql.node.nowMs];
  for (let id = 2; id < 9; id++) {
    await sql.put("t", id, { note: "x".repeat(800_000) });
    await sql.fresh(query);
  }
  const after = await counter.countProgress();
  assert(sql.node.nowMs - startMs < 600, `${sql.node.nowMs - startMs} ms`);
  assert.equal(after.transactions - before.transactions, 1);
});

test("after a crash between checkpoints, no read and no subscriber goes back", runCrashBetweenCheckpoints);

scenario("after a failover between checkpoints, no read and no subscriber goes back", async (sql) => {
  const counter = await Counter.create(sql, ["two"]);
  const results = counter.follow("two");
  await counter.countBeyondCheckpoint("two");
  sql.kill("one");
  await counter.expectUntilOwner("two");
  await counter.count(3, "two");
  await sql.node.until("the subscriber is current", () => results.at(-1)?.rows === `[${counter.n}]`);
  for (const [at, { rows, step }] of results.slice(1).entries()) {
    const last = results[at] ?? assert.fail();
    const order = [JSON.parse(rows)[0] - JSON.parse(last.rows)[0], step - last.step];
    assert(Math.min(...order) >= 0 && (order[0] === 0 || step > last.step), `${last.rows} is followed by ${rows}`);
  }
});

scenario("a server that starts beside a busy owner has the steps that it has shown alone", async (sql) => {
  const counter = await Counter.create(sql);
  await counter.countBeyondCheckpoint();
  await sql.start("two");
  for (let round = 0; round < 20; round++) {
    await counter.count(1);
    assert.equal(await sql.read(query, {}, "two"), String(counter.n));
  }
});

scenario("an owner that was paused shows no step of its own after the task has moved", async (sql) => {
  const counter = await Counter.create(sql, ["two"]);
  await counter.countBeyondCheckpoint();
  const [copy] = sql.on("one").tableCopies.values();
  const task = copy?.view?.task ?? assert.fail("one is the owner");
  const { publishedStep } = task;
  sql.node.simulation.freeze("one");
  await counter.expectUntilOwner("two");
  await counter.count(5, "two");
  sql.node.simulation.thaw("one");
  assert.equal(await sql.read(query, {}, "one"), String(counter.n));
  await counter.count(5, "one");
  assert.equal(task.publishedStep, publishedStep);
});

scenario("an owner that gets no response from its group publishes no step after its lease has ended", async (sql) => {
  const counter = await Counter.create(sql);
  await counter.countBeyondCheckpoint();
  const [copy] = sql.on("one").tableCopies.values();
  const task = copy?.view?.task ?? assert.fail("one is the owner");
  const stepAfter = async (writes: number): Promise<number> => {
    for (let write = 0; write < writes; write++) {
      await sql.put("t", 1, { n: ++counter.n });
      await sql.node.sleep(250);
    }
    return task.publishedStep;
  };
  const cluster = Object.getPrototypeOf(sql.node.kafka.cluster) as typeof sql.node.kafka.cluster;
  const [{ send }, returned] = [cluster, Promise.withResolvers<void>()];
  const held = mock.method(cluster, "send", function (this: typeof cluster, ...request: Parameters<typeof send>) {
    const isForGroup = typeof request[0] === "object" && "group" in request[0];
    return isForGroup ? returned.promise.then(() => send.apply(this, request)) : send.apply(this, request);
  });
  const steps = [task.publishedStep, await stepAfter(10), await stepAfter(10)];
  held.mock.restore();
  returned.resolve();
  assert(steps[0] !== steps[1], "steps are published from memory while the lease is valid");
  assert.equal(steps[2], steps[1]);
  await counter.count(3);
});

for (const [ending, end] of Object.entries({
  "a clean stop": (sql: TableServers) => sql.stop("one"),
  "a crash of an idle server": (sql: TableServers) => sql.node.sleep(15_000).then(() => sql.kill("one")),
}))
  scenario(`after ${ending}, a table that cannot take a step is read with its last rows`, async (sql) => {
    const counter = await Counter.create(sql);
    await counter.countBeyondCheckpoint();
    await end(sql);
    await sql.reportSnapshot(["t"], "running");
    // Only the copy has the row then.
    await sql.node.kafka.admin().configs.alter([{ type: "topic", name: "t", set: { "cleanup.policy": "delete" } }]);
    await sql.node.kafka.admin().records.delete([{ topic: "t", partition: 0, offset: counter.n }]);
    await sql.start("two");
    await sql.node.until("two is the owner", () => sql.ownerOf("T") === "two", 60_000);
    assert.equal((await sql.read(query, {}, "two")).split(" ")[0], String(counter.n));
  });

scenario(
  "after a crash, a table whose connector has begun a snapshot is read with the last rows that were shown",
  async (sql) => {
    const counter = await Counter.create(sql, ["two"]);
    await sql.run(`CREATE TABLE u (id int PRIMARY KEY, n int)
    WITH (KAFKA_TOPIC = 'u', FORMAT = 'JSON', PARTITIONS = 1, STORED = true)`);
    await sql.fresh("SELECT * FROM u");
    await counter.countBeyondCheckpoint();
    await sql.reportSnapshot(["t"], "running");
    // The epochs of the other table push out the older ones.
    for (let n = 0; n < 70; n++) {
      await sql.put("u", 1, { n });
      await sql.fresh("SELECT * FROM u", n % 2 === 0 ? "one" : "two");
    }
    sql.kill("one");
    await sql.node.until("two is the owner", () => sql.ownerOf("T") === "two", 60_000);
    assert.equal((await sql.read(query, {}, "two")).split(" ")[0], String(counter.n));
  },
);

scenario(
  "after a crash and a stop of two hours, a table is read with the last rows that were shown while it catches up",
  async (sql) => {
    const counter = await Counter.create(sql);
    await counter.countBeyondCheckpoint();
    sql.kill("one");
    await sql.node.sleep(7_200_000);
    await sql.fill("t", 5000, () => ({ n: -1, note: "x".repeat(1000) }), 1);
    await sql.start("one");
    const steps = (): readonly ViewProgress[] => [...sql.on("one").tableCopies.values()][0]?.view?.steps ?? [];
    assert.match(await sql.fresh(query), /^-1$/);
    assert.deepEqual(
      steps()
        .slice(-2)
        .map(({ ends }) => ends[0]),
      [counter.n, counter.n + 5000],
    );
  },
);

/** Then no epoch has the table, and only its copy has the deleted records. */
async function preventReplay(sql: TableServers, deletedBefore: number): Promise<void> {
  const { topics, configs, records } = sql.node.kafka.admin();
  const epochs = (await topics.list()).find(({ name }) => name.endsWith("_epochs"))?.name ?? "";
  await sql.reportSnapshot(["t"], "running");
  await configs.alter([{ type: "topic", name: "t", set: { "cleanup.policy": "delete" } }]);
  for (const [topic, offset] of Object.entries({ t: deletedBefore, [epochs]: await sql.countOffsets([epochs]) }))
    await records.delete([{ topic, partition: 0, offset }]);
}

scenario(
  "after a crash, a table that cannot repeat its steps is read from its checkpoint with a warning",
  async (sql) => {
    const counter = await Counter.create(sql);
    await counter.countBeyondCheckpoint();
    sql.kill("one");
    await preventReplay(sql, 0);
    await sql.start("one");
    const results = counter.follow("one");
    for (const waitMsMax of [25_000, 100]) {
      const startMs = sql.node.nowMs;
      const rows = await sql.read(query);
      assert.match(rows, /^\d+ .*cannot repeat the steps after the last checkpoint/);
      assert(Number.parseInt(rows, 10) > counter.n - 10 && sql.node.nowMs - startMs < waitMsMax, rows);
    }
    const later = counter.follow("one");
    await sql.node.sleep(3000);
    assert.deepEqual([...results, ...later], [], "a live query must not go back");
  },
);

scenario("after a crash, a table whose topic has lost records since its checkpoint is not read", async (sql) => {
  const counter = await Counter.create(sql);
  await counter.countBeyondCheckpoint();
  sql.kill("one");
  await preventReplay(sql, counter.n);
  await sql.start("one");
  await assert.rejects(sql.read(query), /The table t may be wrong. t-0 no longer has offset/);
});

scenario("after a crash, a table whose checkpoint has the last listed step needs no replay", async (sql) => {
  const counter = await Counter.create(sql, ["two"]);
  await sql.node.sleep(2500);
  for (const host of ["one", "two"]) sql.kill(host);
  await preventReplay(sql, counter.n);
  await sql.start("one");
  await sql.node.until("one is the owner", () => sql.ownerOf("T") === "one", 60_000);
  const startMs = sql.node.nowMs;
  const rows = await sql.read(query);
  assert.equal(rows.split(" ")[0], String(counter.n));
  assert.doesNotMatch(rows, /can be older/);
  assert(sql.node.nowMs - startMs < 100);
});

test("after a crash, a read waits for a replay that follows a session of 45 seconds", () =>
  StreamsNode.with(
    {},
    async (node) => {
      const sql = new TableServers(node, "memory");
      await sql.start("one");
      const counter = await Counter.create(sql);
      await counter.countBeyondCheckpoint();
      sql.kill("one");
      await sql.start("two");
      assert.equal((await sql.read(query)).split(" ")[0], String(counter.n));
      await sql.stop("two");
    },
    { "group.streams.session.timeout.ms": "45000" },
  ));

scenario("a table with steps in memory is read with a warning through a long outage of the brokers", async (sql) => {
  const counter = await Counter.create(sql);
  await counter.countBeyondCheckpoint();
  sql.node.node.crash("lost");
  await sql.node.sleep(400_000);
  assert.match(await sql.read(query), new RegExp(`^${counter.n} .* only complete up to`));
  await sql.node.node.start();
  await counter.count(3);
});

scenario("a table's steps between those of its views lose no change, also through a crash", async (sql) => {
  const counter = await Counter.create(sql);
  await sql.run("CREATE MATERIALIZED VIEW v AS SELECT sum(n) AS total FROM t");
  await sql.fresh("SELECT * FROM v");
  const id = [...sql.on("one").runningQueries.keys()].find((each) => each.includes("_V_"));
  await sql.run(`PAUSE ${id}`);
  await counter.countBeyondCheckpoint();
  sql.kill("one");
  await sql.start("one");
  await sql.run(`RESUME ${id}`);
  await counter.count(10);
  assert.equal(await sql.fresh("SELECT total, n FROM v, t"), `${counter.n},${counter.n}`);
});

scenario("a busy table that is dropped through another server leaves no topic of its set", async (sql) => {
  const counter = await Counter.create(sql, ["two"]);
  await counter.countBeyondCheckpoint();
  await sql.run("DROP TABLE t", "two");
  await sql.node.sleep(5000);
  const topics = await sql.node.kafka.admin().topics.list();
  assert.deepEqual(
    topics.filter(({ name }) => name.includes("TABLES_")),
    [],
  );
});
