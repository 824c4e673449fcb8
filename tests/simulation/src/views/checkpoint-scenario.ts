/** A stored table with a counter, whose owner ends between two checkpoints. */
import assert from "node:assert/strict";
import { StreamsNode } from "../streams/streams-node.ts";
import { TableServers } from "./table-servers.ts";

export const query = "SELECT n FROM t WHERE id = 1";
const stepIntervalMs = 50;

/** A table with one counter, which only rises. */
export class Counter {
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
    for (const before = await this.changelogEnd(); before === (await this.changelogEnd());) await this.count(1, host);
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

export function runCrashBetweenCheckpoints(): Promise<void> {
  return StreamsNode.with({}, async (node) => {
    const sql = new TableServers(node, "disk");
    await sql.start("one");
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
    await sql.stop("one");
  });
}
