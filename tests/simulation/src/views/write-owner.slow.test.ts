/** Writes through two SQL servers of one service. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { simulatedHostName } from "@samsa/broker/simulated";
import { TopicFence } from "@samsa/client/internals";
import { sleep } from "@samsa/env";
import { seedsOf, testSeed } from "@samsa/env/seeds";
import { readWholeTopic } from "../streams/read-whole.ts";
import { type SqlConnection, SqlFailure, sqlHosts, WritingServers } from "./writing-servers.ts";

const accounts = [1, 2, 3, 4];
const add = (id: number, amount = 1): string => `UPDATE accounts SET n = n + ${amount} WHERE id = ${id} RETURNING n`;
const codeOf = (work: Promise<unknown>): Promise<string> =>
  work.then(
    () => "done",
    (error: unknown) => (error instanceof SqlFailure ? error.code : Promise.reject(error)),
  );

/** The server `one` owns the writes at first. */
function play(
  work: (servers: WritingServers, one: SqlConnection, two: SqlConnection) => Promise<void>,
  servers = new WritingServers(testSeed),
): Promise<void> {
  return servers.play(async () => {
    await servers.define(
      "CREATE TABLE accounts (id int PRIMARY KEY, n int) WITH (PARTITIONS = 3, STORED = false)",
      "CREATE TABLE transfers (id serial PRIMARY KEY, tag text, payer int, payee int, amount int) WITH (STORED = false)",
      `INSERT INTO accounts VALUES (0, 0), ${accounts.map((id) => `(${id}, 0)`)}`,
    );
    await work(servers, servers.connect("one"), servers.connect("two"));
  });
}

/** What the clients have been told. The account 0 is a counter. */
class Bank {
  /** By tag: the acknowledged id, or the error. */
  readonly transfers = new Map<string, string>();
  readonly counts: string[] = [];
  unknownCounts = 0;
  readonly errors: string[] = [];
  readonly #servers: WritingServers;

  constructor(servers: WritingServers) {
    this.#servers = servers;
  }

  async runClient(host: string, name: string, goesOn: (round: number) => boolean, pauseMs: number): Promise<void> {
    const { clock, random } = this.#servers.simulation.world("director");
    for (let round = 0; goesOn(round); round++) {
      await sleep(clock, 1 + random.integer(pauseMs));
      if (!this.#servers.isRunning(host)) continue;
      const sql = this.#servers.connect(host);
      const [payer, payee] = [1 + random.integer(2), 3 + random.integer(2)];
      const kind = random.integer(3);
      if (kind === 0) await this.#count(sql);
      else await this.#transfer(sql, `${name}-${round}`, payer, payee, kind === 1 ? 0 : 1 + random.integer(9));
      sql.close();
    }
  }

  async check(sql: SqlConnection): Promise<void> {
    const rows = (await sql("SELECT tag, id, payer, payee, amount FROM transfers")).map((row) => row.split("|"));
    const ids = new Map(rows.map(([tag, id]) => [tag, id]));
    assert.equal(ids.size, rows.length, "no transfer is stored twice");
    for (const [tag, told] of this.transfers)
      if (told !== "unknown") assert.equal(ids.get(tag) ?? "failed", told, `the transfer ${tag}`);
    const sumOf = (id: number, column: number): number =>
      rows.reduce((sum, row) => sum + (Number(row[column]) === id ? Number(row[4]) : 0), 0);
    const [counter, ...balances] = (await sql("SELECT n FROM accounts ORDER BY id")).map(Number);
    assert.deepEqual(
      balances,
      accounts.map((id) => sumOf(id, 3) - sumOf(id, 2)),
    );
    assert.equal(new Set(this.counts).size, this.counts.length, "no count is returned twice");
    const unacknowledged = Number(counter) - this.counts.length;
    assert(unacknowledged >= 0 && unacknowledged <= this.unknownCounts, `${unacknowledged} further counts`);
  }

  /** Resolves when the view has a count that was made after the call. */
  async countInView(host: string): Promise<void> {
    const sql = this.#servers.connect(host);
    // The commit at the former owner can have an unknown outcome.
    const count = (await this.#count(sql)) ?? (await this.#count(sql)) ?? assert.fail(this.errors.at(-1));
    const [counter] = await sql("SELECT counter FROM totals");
    assert(Number(counter) >= Number(count), "a connection reads its own write");
  }

  async #count(sql: SqlConnection): Promise<string | undefined> {
    try {
      const counts = await sql(add(0));
      this.counts.push(...counts);
      return counts[0];
    } catch (error) {
      if (this.#isUnknown(error)) this.unknownCounts++;
      return undefined;
    }
  }

  /** Without an amount it is a single INSERT. */
  async #transfer(sql: SqlConnection, tag: string, payer: number, payee: number, amount: number): Promise<void> {
    try {
      if (amount > 0) for (const text of ["BEGIN", add(payer, -amount), add(payee, amount)]) await sql(text);
      const [id = ""] = await sql(
        `INSERT INTO transfers (tag, payer, payee, amount) VALUES ('${tag}', ${payer}, ${payee}, ${amount}) RETURNING id`,
      );
      if (amount > 0) await sql("COMMIT");
      this.transfers.set(tag, id);
    } catch (error) {
      this.transfers.set(tag, this.#isUnknown(error) ? "unknown" : "failed");
    }
  }

  #isUnknown(error: unknown): boolean {
    if (!(error instanceof SqlFailure)) throw error;
    this.errors.push(error.message);
    return error.code === "08007" || error.code === "lost";
  }
}

function runClients(bank: Bank, goesOn: (round: number) => boolean, pauseMs: number): Promise<unknown> {
  return Promise.all(
    sqlHosts.flatMap((host) => [1, 2].map((number) => bank.runClient(host, `${host}${number}`, goesOn, pauseMs))),
  );
}

/** The account 0 only counts up, and transfers keep the sum of the others at zero. */
const totalsView = `CREATE MATERIALIZED VIEW totals AS
  SELECT sum(n) FILTER (WHERE id = 0) AS counter, sum(n) FILTER (WHERE id > 0) AS balance FROM accounts`;

/** Returns the number of reads. A connection lasts until its server is killed. */
async function readTotals(servers: WritingServers, host: string, goesOn: () => boolean): Promise<number> {
  let reads = 0;
  while (goesOn()) {
    await sleep(servers.clock, 100);
    if (!servers.isRunning(host)) continue;
    const sql = servers.connect(host);
    for (let last = 0; goesOn() && sql.isOpen(); await sleep(servers.clock, 150)) {
      const rows = await sql("SELECT * FROM totals").catch(ignoreSqlFailure);
      if (rows === undefined) continue;
      const [counter = Number.NaN, balance] = String(rows).split("|").map(Number);
      assert.equal(balance, 0, `the total that ${host} reads`);
      assert(counter >= last, `${host} reads the counter ${counter} after ${last}`);
      [last, reads] = [counter, reads + 1];
    }
  }
  return reads;
}

function ignoreSqlFailure(error: unknown): undefined {
  if (!(error instanceof SqlFailure)) throw error;
}

interface Fault {
  readonly name: string;
  readonly begin: () => unknown;
  readonly end: () => unknown;
}

function faultsOf(servers: WritingServers, host: string, broker: number): Fault[] {
  const { simulation, cluster } = servers;
  const node = simulatedHostName(broker);
  const cut = (isCut: boolean) => () => Object.assign(servers, { isCut });
  return [
    { name: "a frozen server", begin: () => simulation.freeze(host), end: () => simulation.thaw(host) },
    { name: "a cut link between the servers", begin: cut(true), end: cut(false) },
    { name: "a killed server", begin: () => servers.kill(host), end: () => servers.start(host) },
    {
      name: "a server without brokers",
      begin: () => simulation.network.isolate(host),
      end: () => simulation.network.healAll(),
    },
    { name: "a killed broker", begin: () => cluster.kill(broker), end: () => cluster.start() },
    { name: "a frozen broker", begin: () => simulation.freeze(node), end: () => simulation.thaw(node) },
  ];
}

const pauseMsMax = 15_000;

for (const seed of seedsOf(1))
  test(`transfers through two servers lose no acknowledged write under kills, freezes and cut links, and their view is right and pauses for 15 s at most (seed ${seed})`, (t) =>
    play(async (servers, one) => {
      const { clock, random } = servers.simulation.world("director");
      // Four seeds have each combination.
      const stored = ["accounts", "transfers"].filter((_, bit) => (seed >> bit) % 2 === 1);
      await servers.define(...stored.map((name) => `ALTER TABLE ${name} SET (STORED = true)`), totalsView);
      await one("SET samsa.fresh = on");
      await one("SELECT * FROM totals");
      const bank = new Bank(servers);
      let isFaulty = true;
      const causeFaults = async (): Promise<void> => {
        for (let count = 0; count < 6; count++) {
          await sleep(clock, 1000 + random.integer(2000));
          const [host, other] = servers.hasViewTask("one") ? sqlHosts : ["two", "one"];
          const faults = faultsOf(servers, host, 1 + random.integer(3));
          const { name, begin, end } = faults[(seed + count) % faults.length] as Fault;
          const startMs = clock.monotonicMs();
          await begin();
          await bank.countInView(other);
          const pauseMs = Math.round(clock.monotonicMs() - startMs);
          t.diagnostic(`${name}: ${pauseMs} ms`);
          assert(pauseMs <= pauseMsMax, `with ${name}, a write takes ${pauseMs} ms to reach the view`);
          await sleep(clock, random.integer(2000));
          await end();
          while (!servers.cluster.isWhole) await sleep(clock, 100);
        }
      };
      const [reads] = await Promise.all([
        Promise.all(sqlHosts.map((host) => readTotals(servers, host, () => isFaulty))),
        runClients(bank, () => isFaulty, 1000),
        causeFaults().finally(() => {
          isFaulty = false;
        }),
      ]);
      // A commit with an unknown outcome has ended when its rows can be written again.
      for (const host of sqlHosts) await servers.connect(host)("UPDATE accounts SET n = n");
      const sql = servers.connect("two");
      await sql("SET samsa.fresh = on");
      await bank.check(sql);
      assert.deepEqual(await sql("SELECT * FROM totals"), await sql("SELECT n, 0 FROM accounts WHERE id = 0"));
      t.diagnostic(
        `${bank.transfers.size} transfers, ${bank.counts.length} counts, ${bank.errors.length} errors, ${reads} reads`,
      );
      assert(bank.counts.length > 10 && Math.min(...reads) > 10, "the clients have made progress");
    }, new WritingServers(seed, 3)));

test("a view takes a commit in one step although one of its partitions shows it later, also after a restart", () =>
  play(async (servers, one) => {
    await servers.define(totalsView);
    const readEverywhere = async (): Promise<string[]> => {
      await sleep(servers.clock, 2000);
      return (await Promise.all(sqlHosts.map((host) => servers.connect(host)("SELECT * FROM totals")))).flat();
    };
    await one("SET samsa.fresh = on");
    await one("SELECT * FROM totals");
    const kafka = servers.client();
    const [counter] = (await readWholeTopic(kafka, "accounts")).filter(({ key }) => `${key}` === "0");
    const { key, value, partition } = counter ?? assert.fail("no counter");
    for (const text of ["BEGIN", "UPDATE accounts SET n = CASE id WHEN 0 THEN 1 WHEN 1 THEN -9 ELSE id END"])
      await one(text);
    await using producer = kafka.producer({ transactionalId: "other" });
    await producer.transaction(async (transaction) => {
      await transaction.send("accounts", { key, value, partition });
      await one("COMMIT");
      assert.deepEqual(await readEverywhere(), ["0|0", "0|0"]);
      servers.kill("one");
      await servers.start("one");
      await sleep(servers.clock, 15_000);
      assert.deepEqual(await readEverywhere(), ["0|0", "0|0"]);
    });
    assert.deepEqual(await readEverywhere(), ["1|0", "1|0"]);
  }));

test("concurrent writes through two servers get no error", () =>
  play(async (servers, one) => {
    const bank = new Bank(servers);
    await runClients(bank, (round) => round < 10, 5);
    assert.deepEqual(bank.errors, []);
    await bank.check(one);
  }));

test("servers that cannot reach each other both take writes, and fail only conflicting transactions", () =>
  play(async (servers, one) => {
    servers.isCut = true;
    const bank = new Bank(servers);
    await runClients(bank, (round) => round < 15, 500);
    assert.deepEqual(
      bank.errors.filter((error) => !error.startsWith("40001")),
      [],
    );
    await bank.check(one);
  }));

test("row locks, savepoints and deadlocks hold across servers, also in a long transaction", () =>
  play(async ({ clock }, one, two) => {
    for (const text of ["BEGIN", add(1), "SAVEPOINT s", add(2), "ROLLBACK TO s"]) await two(text);
    await sleep(clock, 20_000);
    await one("SET lock_timeout = 2500");
    assert.equal(await codeOf(one(add(1))), "55P03");
    for (const text of ["BEGIN", add(2)]) await one(text);
    const waiting = one(add(1));
    await sleep(clock, 100);
    assert.equal(await codeOf(two(add(2))), "40P01");
    await two("ROLLBACK");
    assert.deepEqual(await waiting, ["1"]);
  }));

test("the locks of a killed server's transaction expire", () =>
  play(async (servers, one, two) => {
    for (const text of ["BEGIN", add(1, 5)]) await two(text);
    servers.kill("two");
    assert.deepEqual(await one(add(1)), ["1"]);
  }));

for (const rows of [[1], [1, 2]])
  test(`a frozen owner that returns commits none of ${rows.length} outdated rows, but those that nobody has changed`, () =>
    play(async (servers, one, two) => {
      const unaffected = servers.connect("one");
      for (const text of ["BEGIN", ...rows.map((id) => add(id, 100))]) await one(text);
      for (const text of ["BEGIN", add(3, 7)]) await unaffected(text);
      servers.simulation.freeze("one");
      assert.deepEqual(await two(add(1)), ["1"]);
      servers.simulation.thaw("one");
      assert.equal(await codeOf(one("COMMIT")), "40001");
      await unaffected("COMMIT");
      assert.deepEqual(await two("SELECT n FROM accounts WHERE id > 0 ORDER BY id"), ["1", "0", "7", "0"]);
    }));

for (const rows of [[1], [1, 2]])
  test(`of two owners that have read a row and write ${rows.length} rows, only the first commits`, () =>
    play(async (servers, one, two) => {
      servers.isCut = true;
      for (const sql of [one, two]) for (const text of ["BEGIN", ...rows.map((id) => add(id))]) await sql(text);
      assert.deepEqual([await codeOf(one("COMMIT")), await codeOf(two("COMMIT"))], ["done", "40001"]);
    }));

test("an owner that is cut off from the brokers, but not from the other server, delays a write by seconds", () =>
  play(async ({ simulation, clock }, _, two) => {
    simulation.network.isolate("one");
    const startMs = clock.monotonicMs();
    // The first commit can have reached the owner.
    await codeOf(two(add(1)));
    assert.deepEqual(await two(add(2)), ["1"]);
    assert(clock.monotonicMs() - startMs < 5000);
  }));

test("a large transaction is passed to the owner in parts", () =>
  play(async (_, one, two) => {
    await two("INSERT INTO transfers (tag) SELECT repeat('x', 100000) FROM generate_series(1, 7)");
    assert.deepEqual(await one("SELECT count(*), sum(length(tag)) FROM transfers"), ["7|700000"]);
  }));

test("an owner that freezes in a forwarded commit gives 08007, and delays the next write by seconds", (t) =>
  play(async (servers, _, two) => {
    const { simulation, clock } = servers;
    const { verify } = TopicFence.prototype;
    // The owner has checked its fence, and only the end of its transaction is missing.
    const freezing = t.mock.method(
      TopicFence.prototype,
      "verify",
      async function (this: TopicFence, ...given: Parameters<typeof verify>) {
        const isHeld = await verify.apply(this, given);
        simulation.freeze("one");
        await sleep(simulation.world("one").clock, 1);
        return isHeld;
      },
    );
    const frozenMs = clock.monotonicMs();
    assert.equal(await codeOf(two("UPDATE accounts SET n = 100")), "08007");
    freezing.mock.restore();
    assert.deepEqual(await two(add(1)), ["1"]);
    assert(clock.monotonicMs() - frozenMs < 10_000);
    simulation.thaw("one");
    await sleep(clock, 3000);
    assert.deepEqual(await two("SELECT sum(n) FROM accounts"), ["1"]);
  }));

test("a write of one row needs no transaction", () =>
  play(async (servers, one) => {
    const { records } = servers.client().admin();
    for (const tag of ["a", "b", "c"]) await one(`INSERT INTO transfers (tag) VALUES ('${tag}')`);
    const [end] = await records.offsets([{ topic: "transfers", partition: 0 }], "latest");
    assert.deepEqual(end?.error ?? end?.offset, 3);
  }));

test("writes continue in a table that has got partitions or was created again", () =>
  play(async (servers, one, two) => {
    await two("INSERT INTO transfers (tag) VALUES ('a')");
    await servers
      .client()
      .admin()
      .topics.addPartitions([{ name: "transfers", partitions: 8 }]);
    await two("INSERT INTO transfers (tag) SELECT 'b' FROM generate_series(1, 20)");
    for (const sql of [one, two]) await sql("INSERT INTO transfers (tag) VALUES ('c')");
    assert.deepEqual(await one("SELECT count(*) FROM transfers"), ["23"]);
    await servers.define("DROP TABLE transfers", "CREATE TABLE transfers (id serial PRIMARY KEY, tag int)");
    await two("DELETE FROM transfers");
    await servers.define("ALTER TABLE transfers ALTER COLUMN tag TYPE text");
    assert.deepEqual(await two("INSERT INTO transfers (tag) VALUES ('d') RETURNING id"), ["1"]);
  }));

test("a commit to an offline stream delays no commit to a table", () =>
  play(async (servers, one) => {
    await servers
      .client()
      .admin()
      .topics.create([{ name: "events", assignments: [[3]] }]);
    await servers.define("CREATE STREAM events (n int) WITH (KAFKA_TOPIC = 'events', VALUE_FORMAT = 'JSON')");
    await servers.cluster.stop(3);
    await sleep(servers.clock, 2000);
    void codeOf(servers.connect("one")("INSERT INTO events VALUES (1), (2)"));
    await sleep(servers.clock, 500);
    const startMs = servers.clock.monotonicMs();
    await one("UPDATE accounts SET n = 1");
    assert(servers.clock.monotonicMs() - startMs < 2000);
  }, new WritingServers(testSeed, 3)));

const expiring = {
  "transactional.id.expiration.ms": "5000",
  "transaction.remove.expired.transaction.cleanup.interval.ms": "1000",
};

test("a write of several rows succeeds after its transactional id has expired", () =>
  play(
    async (servers, one) => {
      await sleep(servers.clock, 10_000);
      assert.deepEqual(await servers.client().admin().transactions.list(), []);
      assert.equal((await one("UPDATE accounts SET n = 1 RETURNING n")).length, 5);
    },
    new WritingServers(testSeed, 1, expiring),
  ));

test("a write is refused while the brokers cannot create the topic of transactions", () => {
  const settings = { "transaction.state.log.replication.factor": "3" };
  return new WritingServers(testSeed, 1, settings).play(async (servers) => {
    await servers.define("CREATE TABLE notes (id serial PRIMARY KEY, text text)");
    for (const host of sqlHosts)
      await assert.rejects(
        servers.connect(host)("INSERT INTO notes (text) VALUES ('a')"),
        /cannot create __transaction_state.*transaction.state.log.replication.factor/,
      );
    assert((await servers.client().admin().topics.describe(["__transaction_state"]))[0]?.error !== undefined);
  });
});

test("all records of a row stay in one partition after partitions were added, so compaction revives no deleted row", () =>
  play(async (servers, one, two) => {
    const kafka = servers.client();
    await one("INSERT INTO accounts SELECT i, 0 FROM generate_series(5, 19) i");
    await kafka.admin().topics.addPartitions([{ name: "accounts", partitions: 7 }]);
    await sleep(servers.clock, 500);
    for (const id of accounts) await (id % 2 === 0 ? one : two)(add(id));
    await two("DELETE FROM accounts WHERE id < 15");
    await one("INSERT INTO accounts SELECT i, 1 FROM generate_series(10, 14) i");
    const partitions = new Map<string, Set<number>>();
    for (const { key, partition } of await readWholeTopic(kafka, "accounts"))
      partitions.set(`${key}`, (partitions.get(`${key}`) ?? new Set<number>()).add(partition));
    assert.deepEqual(
      Array.from(partitions.values(), ({ size }) => size),
      Array(20).fill(1),
    );
    assert.deepEqual(await two("SELECT count(*), sum(n) FROM accounts"), ["10|5"]);
  }));

test("a view's topic keeps all changes by default, and with COMPACTION_LAG_MS only the recent ones", () => {
  const servers = new WritingServers(testSeed, 1, { "log.cleaner.backoff.ms": "1000" });
  return servers.play(async ({ clock }) => {
    await servers.define(
      "CREATE TABLE accounts (id int PRIMARY KEY, n int)",
      "CREATE MATERIALIZED VIEW whole AS SELECT * FROM accounts",
      "CREATE MATERIALIZED VIEW recent WITH (COMPACTION_LAG_MS = 1000) AS SELECT * FROM accounts",
    );
    const sql = servers.connect("one");
    for (let n = 1; n <= 6; n++) {
      await sleep(clock, n === 5 ? 61_000 : 0);
      await sql(`INSERT INTO accounts VALUES (1, ${n}) ON CONFLICT (id) DO UPDATE SET n = ${n}`);
      await sql("SELECT * FROM whole, recent");
    }
    await sleep(clock, 3000);
    const numbersIn = async (topic: string): Promise<number[]> =>
      (await readWholeTopic(servers.client(), topic)).map(({ value }) => JSON.parse(`${value}`).n);
    assert.deepEqual(await numbersIn("whole"), [1, 2, 3, 4, 5, 6]);
    assert.deepEqual(await numbersIn("recent"), [4, 5, 6]);
  });
});

const [lock, unlock] = ["SELECT pg_advisory_lock(7)", "SELECT pg_advisory_unlock(7)"];

test("an advisory lock outlasts transactions, and keeps out the sessions of all servers until it is released", () =>
  play(async (servers, one, two) => {
    for (const sql of [one, two]) await sql("SET lock_timeout = '20s'");
    for (const text of ["BEGIN", lock, lock, "ROLLBACK", add(1)]) await two(text);
    assert.deepEqual([await one(unlock), await two(unlock)], [["false"], ["true"]]);
    assert.equal(await codeOf(one(lock)), "55P03");
    await one("SELECT pg_advisory_lock(8)");
    await Promise.all([one(lock), two(unlock)]);
    assert.equal(await codeOf(two(lock)), "55P03");
    await Promise.all([two(lock), one("DISCARD ALL")]);
    two.close();
    await one(lock);
    one.close();
    await servers.connect("two")(lock);
  }));

test("a session that has lost its advisory lock with the owner cannot commit", () =>
  play(async (servers, _, two) => {
    for (const text of [lock, "BEGIN", add(1)]) await two(text);
    servers.kill("one");
    await servers.connect("two")(lock);
    assert.equal(await codeOf(two("COMMIT")), "55000");
    assert.deepEqual([await two("SELECT sum(n) FROM accounts"), await two(unlock)], [["0"], ["false"]]);
  }));
