/**
 * A writer at each of two SQL servers inserts and updates rows of a stored table with a view. No statement is repeated.
 * An acknowledged one must have its effect once, and a failed one has all of it or none.
 */
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import type { KillableSqlServers } from "./killed-servers.ts";

const indexes = [0, 1];
const pauseMs = 20;
const progressMsMax = 120_000;
const fresh = { "samsa.sql.dialect": "postgresql", "samsa.fresh": "on", "samsa.wait.timeout.ms": "120000" };
/** Both writers add to all these rows, which are in several partitions. */
const counterIds = [-1, -2, -3, -4];

export class CheckedWrites {
  readonly #servers: KillableSqlServers;
  /** By the id of each acknowledged row, its least value. It is 0 when inserted, and 1 when updated. */
  readonly #rows = new Map<number, number>();
  readonly #increments = { acknowledged: 0, sent: 0 };
  /** For each server, the rounds in which all statements were acknowledged. */
  readonly #rounds = indexes.map(() => 0);
  readonly #failures: string[] = [];
  readonly #writers: readonly Promise<void>[];
  #nextId = 1;
  #isStopped = false;

  private constructor(servers: KillableSqlServers) {
    this.#servers = servers;
    this.#writers = indexes.map((index) => this.#write(index));
  }

  static async start(servers: KillableSqlServers): Promise<CheckedWrites> {
    const failure = await servers.attempt(
      0,
      `CREATE TABLE accounts (id int PRIMARY KEY, n int) WITH (STORED = true, PARTITIONS = 3);
      CREATE INDEX ON accounts (n);
      CREATE MATERIALIZED VIEW totals AS SELECT count(*) AS accounts, sum(n) AS n FROM accounts;
      INSERT INTO accounts VALUES ${counterIds.map((id) => `(${id}, 0)`)};`,
    );
    assert.equal(failure, undefined);
    return new CheckedWrites(servers);
  }

  /** Waits until each server has acknowledged further writes. */
  async goOn(): Promise<void> {
    const [before, endMs] = [[...this.#rounds], Date.now() + progressMsMax];
    while (this.#rounds.some((rounds, index) => rounds < (before[index] ?? 0) + 3)) {
      this.#servers.mustRun();
      assert(Date.now() < endMs, `No write is acknowledged:\n${this.#failures.slice(-5).join("\n")}\n${this.#servers}`);
      await sleep(pauseMs);
    }
  }

  /** Each server must have what was acknowledged before this call, and a view that equals its table. */
  async compare(): Promise<void> {
    const [expected, { acknowledged }] = [[...this.#rows], this.#increments];
    for (const index of indexes) {
      const read = async (sql: string) => (await this.#servers.rows(index, sql, fresh)).map((row) => JSON.parse(row));
      const found = new Map<number, number>(await read("SELECT id, n FROM accounts;"));
      const lost = expected.filter(([id, least]) => !((found.get(id) ?? -1) >= least));
      const repeated = [...found].filter(([id, n]) => id > 0 && n > 1);
      assert.deepEqual({ lost, repeated }, { lost: [], repeated: [] });
      const [count = -1, ...others] = new Set(counterIds.map((id) => found.get(id)));
      assert.deepEqual(others, [], "An UPDATE has changed only some of its rows.");
      assert(acknowledged <= count && count <= this.#increments.sent, `${count} of ${acknowledged} increments`);
      const differences = await read(`SELECT t.accounts - a.accounts, t.n - a.n
        FROM totals t, (SELECT count(*) AS accounts, sum(n) AS n FROM accounts) a;`);
      assert.equal(differences.join(), "0,0");
    }
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await Promise.all(this.#writers);
  }

  /** Also compares with a copy that is made from the topic again. Returns a summary. */
  async endAndCompare(): Promise<string> {
    await this.stop();
    await this.compare();
    assert.equal(await this.#servers.attempt(0, "REFRESH TABLE accounts;"), undefined);
    await this.compare();
    const reasons = Map.groupBy(this.#failures, (failure) => /"message":"([^"]{0,80})/.exec(failure)?.[1] ?? failure);
    const failures = Array.from(reasons, ([reason, { length }]) => `${length} of "${reason}"`).join(", ");
    return `${this.#rows.size} rows and ${this.#increments.acknowledged} increments were acknowledged; failures: ${failures}`;
  }

  async #write(index: number): Promise<void> {
    const succeeds = async (statement: string): Promise<boolean> => {
      const failure = await this.#servers.attempt(index, statement);
      if (failure !== undefined) this.#failures.push(failure);
      return failure === undefined;
    };
    for (; !this.#isStopped; await sleep(pauseMs)) {
      const [one, other] = [this.#nextId++, this.#nextId++];
      if (!(await succeeds(`INSERT INTO accounts VALUES (${one}, 0), (${other}, 0);`))) continue;
      this.#rows.set(one, 0).set(other, 0);
      if (!(await succeeds(`UPDATE accounts SET n = n + 1 WHERE id = ${one};`))) continue;
      this.#rows.set(one, 1);
      this.#increments.sent++;
      if (!(await succeeds(`UPDATE accounts SET n = n + 1 WHERE id IN (${counterIds});`))) continue;
      this.#increments.acknowledged++;
      this.#rounds[index] = (this.#rounds[index] ?? 0) + 1;
    }
  }
}
