/** A busy stored table shows its steps from memory, and no reader goes back when its owner ends between two checkpoints. */
import assert from "node:assert/strict";
import { tableScenario as scenario, type TableServers } from "./table-servers.ts";

const query = "SELECT n FROM t WHERE id = 1";
const stepIntervalMs = 50;

/** A table with one counter, which only rises. */
class Counter {
  n = 0;
  readonly #sql: TableServers;
  readonly #changelog: string;

  private constructor(sql: TableServers, changelog: string) {
    this.#sql = sql;
    this.#changelog = changelog;
  }

  static async create(sql: TableServers, otherHosts: readonly string[] = []): Promise<Counter> {
    await sql.run(`CREATE TABLE t (id int PRIMARY KEY, n int, note text)
      WITH (KAFKA_TOPIC = 't', FORMAT = 'JSON', PARTITIONS = 1, STORED = true)`);
    await sql.fresh(query);
    for (const host of otherHosts) await sql.start(host);
    const topics = await sql.node.kafka.admin().topics.list();
    const counter = new Counter(sql, topics.find(({ name }) => name.endsWith("-changelog"))?.name ?? "");
    await counter.count(50);
    return counter;
  }

  /** Each value is a step that a reader has seen. */
  async count(steps: number, host = "one"): Promise<void> {
    for (let step = 0; step < steps; step++) {
      await this.#sql.node.sleep(stepIntervalMs);
      await this.#sql.put("t", 1, { n: ++this.n });
      assert.equal(await this.#sql.fresh(query, host), String(this.n));
    }
  }

  /** Ends a few steps after a checkpoint. */
  async countBeyondCheckpoint(host = "one"): Promise<void> {
    for (const before = await this.changelogEnd(); before === (await this.changelogEnd()); ) await this.count(1, host);
    await this.count(2, host);
    const end = await this.changelogEnd();
    await this.count(3, host);
    assert.equal(await this.changelogEnd(), end, "the last steps are only in memory");
  }

  changelogEnd(): Promise<number> {
    return this.#sql.countOffsets([this.#changelog]);
  }

  /** Each transaction has a marker in the progress topic. */
  async countProgress(): Promise<{ readonly records: number; readonly transactions: number }> {
    const topics = this.#changelog.replace("-state-changelog", "-progress");
    let records = 0;
    for await (const _ of this.#sql.node.kafka.consumer({ topics, from: "earliest", until: "end" })) records++;
    return { records, transactions: (await this.#sql.countOffsets([topics])) - records };
  }

  /** Reads until the server has the task. A read may fail meanwhile. */
  async expectUntilOwner(host: string): Promise<void> {
    const sql = this.#sql;
    const isOwner = (): boolean => [...sql.on(host).tableCopies.values()].some(({ view }) => view?.task);
    const reads: Promise<string | undefined>[] = [];
    for (let left = 20; left > 0; await sql.node.sleep(isOwner() ? 1 : 5)) {
      if (isOwner()) left--;
      if (isOwner() || reads.length === 0) reads.push(sql.read(query, {}, host).catch(() => undefined));
    }
    const seen = (await Promise.all(reads)).flatMap((rows) => rows?.split(" ")[0] ?? []);
    assert.deepEqual([...new Set(seen)], [String(this.n)], "a reader has gone back");
  }

  /** Returns the results, and the position by which a client orders them. */
  follow(host: string): { rows: string; view: string; step: number }[] {
    const results: ReturnType<Counter["follow"]> = [];
    this.#sql.on(host).live.follow({ sql: [query], values: [] }, (update) => {
      if ("rows" in update) results.push({ rows: update.rows.join(), view: update.view, step: update.step });
    });
    return results;
  }
}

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
      await sql.node.sleep(120_000);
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

scenario(
  "after a crash between checkpoints, no read and no subscriber goes back",
  async (sql) => {
    const counter = await Counter.create(sql);
    const before = counter.follow("one");
    await counter.countBeyondCheckpoint();
    await sql.node.until("the subscriber is current", () => before.at(-1)?.rows === `[${counter.n}]`);
    sql.kill("one");
    await sql.start("one");
    const after = counter.follow("one");
    await counter.expectUntilOwner("one");
    await sql.node.until("the subscriber has rows", () => after.length > 0);
    assert.deepEqual({ ...after[0], step: 0 }, { ...before.at(-1), step: 0 });
    assert(Number(after[0]?.step) > Number(before.at(-1)?.step), "a client drops a result with a lower step");
  },
  "disk",
);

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
