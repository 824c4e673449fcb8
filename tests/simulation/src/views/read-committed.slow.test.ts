/** READ COMMITTED on stored tables, through two servers. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { sleep } from "@samsa/env";
import { seedsOf, testSeed } from "@samsa/env/seeds";
import { readWholeTopic } from "../streams/read-whole.ts";
import { findAnomalies, type Lists, type Read, type Transaction } from "./history-checker.ts";
import { type SqlConnection, SqlFailure, sqlHosts, WritingServers } from "./writing-servers.ts";

function play(work: (servers: WritingServers) => Promise<void>, seed = testSeed): Promise<void> {
  return new WritingServers(seed).play(async (servers) => {
    await servers.define(
      "CREATE TABLE a (id int PRIMARY KEY, list text) WITH (STORED = true, PARTITIONS = 2)",
      "CREATE TABLE b (id int PRIMARY KEY, list text) WITH (STORED = true)",
      ...["a", "b"].map((table) => `INSERT INTO ${table} VALUES (1, ''), (2, ''), (3, '')`),
    );
    for (const host of sqlHosts) await servers.connect(host)("SELECT * FROM a, b");
    await work(servers);
  });
}

const allRows = "SELECT 'a' || id AS name, list FROM a UNION ALL SELECT 'b' || id, list FROM b";

function listsOf(rows: readonly string[]): Lists {
  return new Map(
    rows.map((row) => row.split("|")).map(([name = "", list = ""]) => [name, list.split(",").slice(1).map(Number)]),
  );
}

class History {
  readonly transactions: Transaction[] = [];
  readonly reads: Read[] = [];
  readonly #servers: WritingServers;
  readonly #settings: readonly string[];
  #lastId = 0;

  constructor(servers: WritingServers, settings: readonly string[]) {
    this.#servers = servers;
    this.#settings = settings;
  }

  /** Each step has a new connection, as the requests of a pool have different ones. */
  async runClient(goesOn: () => boolean): Promise<void> {
    const servers = this.#servers;
    const { clock, random } = servers.simulation.world("director");
    for (; goesOn(); await sleep(clock, random.integer(4) === 0 ? random.integer(2500) : 1)) {
      const host = sqlHosts[random.integer(2)] ?? "";
      if (!servers.isRunning(host)) continue;
      const sql = servers.connect(host);
      const rows = ["a1", "a2", "a3", "b1", "b2"].filter(() => random.integer(3) === 0);
      const [row] = rows;
      const byKey = row && `SELECT '${row}', list FROM ${row[0]} WHERE id = ${row[1]}`;
      const kind = random.integer(6);
      try {
        for (const text of this.#settings) await sql(text);
        if (kind < 2 || row === undefined) await this.#read(sql, kind === 0 && byKey ? byKey : allRows);
        else if (kind === 2) await this.#read(sql, `INSERT INTO copies (name, list) ${allRows} RETURNING name, list`);
        else await this.#append(sql, rows, random.integer(5) === 0 ? "ROLLBACK" : "COMMIT");
      } catch (error) {
        if (!(error instanceof SqlFailure)) throw error;
      }
      sql.close();
    }
  }

  async #read(sql: SqlConnection, text: string, within?: Transaction): Promise<void> {
    const startMs = this.#servers.clock.monotonicMs();
    this.reads.push({ startMs, lists: listsOf(await sql(text)), within });
  }

  async #append(sql: SqlConnection, rows: readonly string[], end: "COMMIT" | "ROLLBACK"): Promise<void> {
    const id = ++this.#lastId;
    const transaction = { id, rows, outcome: "aborted" as Transaction["outcome"], endMs: 0 };
    const append = (row: string, text: string) =>
      sql(`UPDATE ${row[0]} SET list = list || '${text}' WHERE id = ${row[1]}`);
    this.transactions.push(transaction);
    const [only, second] = rows;
    const isImplicit = second === undefined && end === "COMMIT";
    if (!isImplicit) {
      await sql("BEGIN");
      for (const row of [...rows, ...rows]) await append(row, `,${id}`);
      await this.#read(sql, allRows, transaction);
    }
    try {
      await (isImplicit ? append(only ?? "", `,${id},${id}`) : sql(end));
      if (end === "COMMIT") transaction.outcome = "committed";
    } catch (error) {
      if (end === "COMMIT" && error instanceof SqlFailure && ["08007", "lost"].includes(error.code))
        transaction.outcome = "unknown";
    }
    transaction.endMs = this.#servers.clock.monotonicMs();
  }
}

async function runHistory(servers: WritingServers, faults: number, settings: readonly string[] = []) {
  const { simulation, clock } = servers;
  const { random } = simulation.world("director");
  await servers.define("CREATE TABLE copies (name text, list text)");
  const history = new History(servers, settings);
  let isRunning = true;
  const clients = Promise.all([1, 2, 3, 4, 5].map(() => history.runClient(() => isRunning)));
  for (let count = 0; count < faults; count++) {
    await sleep(clock, 2000);
    const host = sqlHosts[random.integer(2)] ?? "";
    const fault = ["kill", "freeze", "cut"][count % 3];
    if (fault === "kill") servers.kill(host);
    else if (fault === "freeze") simulation.freeze(host);
    else servers.isCut = true;
    await sleep(clock, 500 + random.integer(12_000));
    if (fault === "kill") await servers.start(host);
    else if (fault === "freeze") simulation.thaw(host);
    else servers.isCut = false;
    await sleep(clock, 6000);
  }
  // Few reads follow a commit closely enough to be stale.
  await sleep(clock, faults === 0 ? 20_000 : 2000);
  isRunning = false;
  await clients;
  const sql = servers.connect("one");
  // A commit with an unknown outcome has ended when its rows can be written again.
  for (const text of ["UPDATE a SET list = list", "UPDATE b SET list = list", "SET samsa.fresh = on"]) await sql(text);
  return { history, anomalies: findAnomalies(history.transactions, history.reads, listsOf(await sql(allRows))) };
}

for (const seed of seedsOf(1))
  test(`concurrent sessions on two servers read each acknowledged commit wholly, under kills, freezes and cut links (seed ${seed})`, (t) =>
    play(async (servers) => {
      const { history, anomalies } = await runHistory(servers, 3);
      const commits = history.transactions.filter(({ outcome }) => outcome === "committed").length;
      t.diagnostic(`${commits} commits of ${history.transactions.length} transactions, ${history.reads.length} reads`);
      assert.deepEqual(anomalies.slice(0, 5), []);
      assert(commits > 20 && history.reads.length > 50, "the clients have made progress");
    }, seed));

test("with samsa.wait.commits off, reads are stale as in 0.11, but have no other anomaly", () =>
  play(async (servers) => {
    const { anomalies } = await runHistory(servers, 0, ["SET samsa.wait.commits = off"]);
    assert.deepEqual([...new Set(anomalies.map((each) => each.split(" ")[0]))], ["stale"]);
  }));

/** Returns the time that steady reads of `b` take, which is only that of the connection if none sends a request. */
async function timeOfReads({ clock }: WritingServers, sql: SqlConnection): Promise<number> {
  let totalMs = 0;
  for (let count = -30; count < 50; count++, await sleep(clock, 100)) {
    const startMs = clock.monotonicMs();
    await sql("SELECT list FROM b WHERE id = 1");
    if (count >= 0) totalMs += clock.monotonicMs() - startMs;
  }
  return totalMs;
}

test("a read of a table without a pending commit waits for nothing, also after another server has written it", () =>
  play(async (servers) => {
    const reader = sqlHosts.find((host) => servers.hasTableTask(host)) ?? assert.fail("no server has the tables");
    const [sql, unchecked] = [servers.connect(reader), servers.connect(reader)];
    await unchecked("SET samsa.wait.commits = off");
    await servers.start("program", "program");
    for (const writer of [reader, "program"]) {
      await servers.connect(writer)(`UPDATE b SET list = '${writer}'`);
      assert.deepEqual(await sql("SELECT DISTINCT list FROM b"), [writer]);
      assert.equal(Math.round(await timeOfReads(servers, sql)), Math.round(await timeOfReads(servers, unchecked)));
    }
  }));

test("a join of a written table with its paused view returns their last common rows at once, with a warning", () =>
  play(async (servers) => {
    await servers.define("CREATE MATERIALIZED VIEW total AS SELECT count(*) FROM b");
    const [one, two] = [servers.connect("one"), servers.connect("two")];
    const join = "SELECT count(*), max(total.count) FROM b, total";
    assert.deepEqual(await two(join), ["3|3"]);
    await one("PAUSE ALL");
    await servers.connect("one")("INSERT INTO b VALUES (4, '')");
    const warnings: string[] = [];
    for (const sql of [one, two]) {
      assert.deepEqual(await sql("SELECT count(*) FROM b"), ["4"]);
      assert.deepEqual(await sql(join), ["3|3"]);
    }
    assert.deepEqual(await servers.connect("two", (warning) => warnings.push(warning))(join), ["3|3"]);
    assert.match(warnings.join(), /lack the latest commits.*total/i);
    await one("RESUME ALL");
    assert.deepEqual(await one(join), ["4|4"]);
  }));

test("a write waits briefly for a server that reads, and two seconds once for a frozen one, which then has the row", () =>
  play(async (servers) => {
    const { simulation, clock } = servers;
    // It has neither the tables nor the locks, for which a write would wait too.
    await servers.start("program", "program");
    const [one, two] = [servers.connect("one"), servers.connect("program")];
    const timeOfWrite = async (list: string): Promise<number> => {
      const startMs = clock.monotonicMs();
      await one(`UPDATE b SET list = '${list}' WHERE id = 1`);
      return clock.monotonicMs() - startMs;
    };
    await timeOfReads(servers, two);
    assert((await timeOfWrite("x")) < 100);
    assert.deepEqual(await two("SELECT list FROM b WHERE id = 1"), ["x"]);
    await timeOfReads(servers, two);
    simulation.freeze("program");
    const firstMs = await timeOfWrite("y");
    assert(firstMs > 1900 && firstMs < 2500, `${firstMs} ms`);
    assert((await timeOfWrite("y")) < 100);
    simulation.thaw("program");
    assert.deepEqual(await two("SELECT list FROM b WHERE id = 1"), ["y"]);
  }));

test("a commit behind a producer's open transaction is read after that has ended, and no other table waits", () =>
  play(async (servers) => {
    await servers.define("CREATE TABLE notes (text text) WITH (STORED = true)", "SELECT * FROM notes");
    const two = servers.connect("two");
    await two("SET samsa.wait.timeout.ms = 2000");
    await using producer = servers.client().producer({ transactionalId: "other" });
    await producer.transaction(async (transaction) => {
      await transaction.send("notes", { key: '"k"', value: null });
      assert.deepEqual(await two("SELECT text FROM notes"), []);
      await servers.connect("one")("INSERT INTO notes VALUES ('mine')");
      await assert.rejects(two("SELECT text FROM notes"), /notes has an open transaction/);
      assert.deepEqual(await two("SELECT count(*) FROM b"), ["3"]);
    });
    assert.deepEqual(await two("SELECT text FROM notes"), ["mine"]);
  }));

test("a SELECT waits more than 30 seconds for a large commit, as for a first read", () =>
  play(async (servers) => {
    await servers.define("CREATE TABLE notes (n int) WITH (STORED = true)", "SELECT * FROM notes");
    const sql = servers.connect("one");
    await using producer = servers.client().producer({ transactionalId: "other" });
    const { counting } = await producer.transaction(async (transaction) => {
      await transaction.send("notes", { key: '"k"', value: null });
      await sql("INSERT INTO notes SELECT generate_series(1, 10001)");
      const counting = sql("SELECT count(*) FROM notes");
      await sleep(servers.clock, 32_000);
      return { counting };
    });
    assert.deepEqual(await counting, ["10001"]);
  }));

test("buyers on two servers who lock a show FOR UPDATE sell exactly its seats", () =>
  play(async (servers) => {
    const buy = async (id: number): Promise<void> => {
      const sql = servers.connect(sqlHosts[id % 2] ?? "");
      await sql("BEGIN");
      assert.deepEqual(await sql("SELECT id, * FROM a s WHERE id > 1 ORDER BY id DESC LIMIT 1 FOR UPDATE OF s"), [
        "3|3|",
      ]);
      if ((await sql("SELECT id FROM b")).length < 5) await sql(`INSERT INTO b VALUES (${id}, '')`);
      await sql("COMMIT");
    };
    await Promise.all([10, 11, 12, 13, 14, 15].map(buy));
    assert.deepEqual(await servers.connect("one")("SELECT count(*) FROM b"), ["5"]);
  }));

test("FOR UPDATE returns the row that it has waited for, adds no record to an UPDATE, and refuses what it cannot lock", () =>
  play(async (servers) => {
    const [one, two] = [servers.connect("one"), servers.connect("two")];
    const lock = "SELECT list FROM b WHERE id = 1 FOR NO KEY UPDATE";
    for (const text of ["BEGIN", lock]) await one(text);
    await two("BEGIN");
    const waiting = two(lock);
    await sleep(servers.clock, 500);
    for (const text of ["UPDATE b SET list = 'x' WHERE id = 1", "COMMIT"]) await one(text);
    assert.deepEqual(await waiting, ["x"]);
    await two("ROLLBACK");
    assert.equal((await readWholeTopic(servers.client(), "b")).length, 4);
    for (const text of ["a, b FOR UPDATE", "a FOR UPDATE SKIP LOCKED", "a FOR SHARE", "(SELECT 1 FROM a FOR UPDATE) c"])
      await assert.rejects(one(`SELECT 1 FROM ${text}`), /0A000/);
  }));

test("FOR UPDATE writes no record, also with other names for the columns or a LIMIT after it", () =>
  play(async (servers) => {
    const [one, two] = [servers.connect("one"), servers.connect("two")];
    await one("BEGIN");
    assert.deepEqual(await one("SELECT list FROM a AS s (list, id) ORDER BY 1 DESC FOR UPDATE LIMIT 1"), ["3"]);
    await two("SET lock_timeout = 100");
    await assert.rejects(two("SELECT 1 FROM a WHERE id = 3 FOR UPDATE"), /55P03/);
    await two("SELECT 1 FROM a WHERE id = 2 FOR UPDATE");
    for (const text of ["INSERT INTO b VALUES (9, '')", "COMMIT"]) await one(text);
    assert.equal((await readWholeTopic(servers.client(), "a")).length, 3);
  }));

test("a transaction whose FOR UPDATE lock was lost with its owner does not commit", () =>
  play(async (servers) => {
    const [one, two] = [servers.connect("one"), servers.connect("two")];
    for (const text of ["BEGIN", "SELECT * FROM a WHERE id = 1 FOR UPDATE", "INSERT INTO b VALUES (9, '')"])
      await one(text);
    servers.simulation.freeze("one");
    await two("SELECT * FROM a WHERE id = 1 FOR UPDATE");
    servers.simulation.thaw("one");
    await assert.rejects(one("COMMIT"), /40001/);
  }));

test("a table that was dropped and created again does not wait for the commits to the former one", () =>
  play(async (servers) => {
    await servers.define("DROP TABLE b", "CREATE TABLE b (id int PRIMARY KEY) WITH (STORED = true)");
    for (const host of sqlHosts) assert.deepEqual(await servers.connect(host)("SELECT * FROM b"), []);
    await servers.connect("two")("INSERT INTO b VALUES (7)");
    for (const host of sqlHosts) assert.deepEqual(await servers.connect(host)("SELECT * FROM b"), ["7"]);
  }));

test("a server without brokers still answers from the tables that it alone has written", () =>
  new WritingServers(testSeed).play(async (servers) => {
    servers.kill("two");
    await servers.define("CREATE TABLE b (id int PRIMARY KEY) WITH (STORED = true)", "INSERT INTO b VALUES (1)");
    const sql = servers.connect("one");
    await sql("SELECT * FROM b");
    servers.simulation.network.isolate("one");
    await sleep(servers.clock, 3000);
    assert.deepEqual(await sql("SELECT * FROM b"), ["1"]);
    const startMs = servers.clock.monotonicMs();
    assert.deepEqual(await sql("SELECT * FROM b"), ["1"]);
    assert(servers.clock.monotonicMs() - startMs < 100);
  }));
