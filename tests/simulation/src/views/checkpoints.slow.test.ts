/** A busy stored table shows its steps from memory, and no reader goes back when its owner ends between two checkpoints. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { ViewProgress } from "@samsa/client/internals";
import { Counter, query, runCrashBetweenCheckpoints } from "./checkpoint-scenario.ts";
import { tableScenario as scenario, type TableServers } from "./table-servers.ts";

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
  const { shownStep } = task;
  sql.node.simulation.freeze("one");
  await counter.expectUntilOwner("two");
  await counter.count(5, "two");
  sql.node.simulation.thaw("one");
  assert.equal(await sql.read(query, {}, "one"), String(counter.n));
  await counter.count(5, "one");
  assert.equal(task.shownStep, shownStep);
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
  "after a crash and a long stop, a table is read with the last rows that were shown while it catches up",
  async (sql) => {
    const counter = await Counter.create(sql);
    await counter.countBeyondCheckpoint();
    sql.kill("one");
    await sql.node.sleep(120_000);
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
