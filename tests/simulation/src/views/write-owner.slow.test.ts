/** Writes through two SQL servers of one service. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { TopicFence } from "@samsa/client/internals";
import { sleep } from "@samsa/env";
import { seedsOf, testSeed } from "@samsa/env/seeds";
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
      "CREATE TABLE accounts (id int PRIMARY KEY, n int) WITH (PARTITIONS = 3, REPLICAS = 3)",
      "CREATE TABLE transfers (id serial PRIMARY KEY, tag text, payer int, payee int, amount int) WITH (REPLICAS = 3)",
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

  async #count(sql: SqlConnection): Promise<void> {
    try {
      this.counts.push(...(await sql(add(0))));
    } catch (error) {
      if (this.#isUnknown(error)) this.unknownCounts++;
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

async function causeFault(servers: WritingServers, kind: number): Promise<void> {
  const { simulation, cluster, clock } = servers;
  const { random } = simulation.world("director");
  const [host, broker] = [sqlHosts[random.integer(2)] as string, 1 + random.integer(3)];
  const faults: [begin: () => void, end: () => unknown][] = [
    [() => simulation.freeze(host), () => simulation.thaw(host)],
    [() => Object.assign(servers, { isCut: true }), () => Object.assign(servers, { isCut: false })],
    [() => servers.kill(host), () => servers.start(host)],
    [() => simulation.network.isolate(host), () => simulation.network.healAll()],
    [() => cluster.kill(broker), () => cluster.start()],
    [() => simulation.freeze(`node-${broker}`), () => simulation.thaw(`node-${broker}`)],
  ];
  const [begin, end] = faults[kind % faults.length] as (typeof faults)[number];
  begin();
  await sleep(clock, 3000 + random.integer(5000));
  await end();
  await sleep(clock, 1000 + random.integer(2000));
}

for (const seed of seedsOf(2))
  test(`transfers through two servers lose no acknowledged write under kills, freezes and cut links (seed ${seed})`, (t) =>
    play(async (servers) => {
      const bank = new Bank(servers);
      let isFaulty = true;
      const clients = runClients(bank, () => isFaulty, 600);
      for (let count = 0; count < 6; count++) await causeFault(servers, seed + count);
      isFaulty = false;
      await clients;
      // A commit with an unknown outcome has ended when its rows can be written again.
      for (const host of sqlHosts) await servers.connect(host)("UPDATE accounts SET n = n");
      await bank.check(servers.connect("two"));
      t.diagnostic(`${bank.transfers.size} transfers, ${bank.counts.length} counts, ${bank.errors.length} errors`);
      assert(bank.counts.length > 10, "the clients have made progress");
    }, new WritingServers(seed)));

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

test("a large transaction is passed to the owner in parts", () =>
  play(async (_, one, two) => {
    await two("INSERT INTO transfers (tag) SELECT repeat('x', 100000) FROM generate_series(1, 7)");
    assert.deepEqual(await one("SELECT count(*), sum(length(tag)) FROM transfers"), ["7|700000"]);
  }));

test("an owner that freezes in a forwarded commit gives 08007, and delays the next write by seconds", (t) =>
  play(async (servers, _, two) => {
    const { simulation, clock } = servers;
    const { verify } = TopicFence.prototype;
    // The owner has checked its claim, and only the end of its transaction is missing.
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
  }));

const expiring = {
  "transactional.id.expiration.ms": "5000",
  "transaction.remove.expired.transaction.cleanup.interval.ms": "1000",
};

test("a write of several rows succeeds after its transactional id has expired", () =>
  play(async (servers, one) => {
    await sleep(servers.clock, 10_000);
    assert.deepEqual(await servers.client().admin().transactions.list(), []);
    assert.equal((await one("UPDATE accounts SET n = 1 RETURNING n")).length, 5);
  }, new WritingServers(testSeed, expiring)));
