/** Writes of programs with `openSql`, which reach no owner and so share their tables. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { SharedFence } from "@samsa/client/internals";
import { sleep } from "@samsa/env";
import { seedsOf, testSeed } from "@samsa/env/seeds";
import { SqlFailure, WritingServers } from "./writing-servers.ts";

const programs = ["a", "b", "c", "d"];

function play(work: (servers: WritingServers) => Promise<void>, seed = testSeed): Promise<void> {
  return new WritingServers(seed).play(async (servers) => {
    await servers.define(
      "CREATE TABLE orders (id int PRIMARY KEY, n int) WITH (PARTITIONS = 2)",
      "CREATE TABLE lines (id serial PRIMARY KEY, tag text)",
      "INSERT INTO orders VALUES (1, 0), (2, 0)",
    );
    for (const host of programs) await servers.start(host, "program");
    await work(servers);
  });
}

/** Returns the number of requests. Each host pauses for 50 ms between two. */
async function writeFor(
  servers: WritingServers,
  hosts: readonly string[],
  durationMs: number,
  textOf: (id: number) => string,
): Promise<number> {
  const { clock } = servers;
  const endMs = clock.monotonicMs() + durationMs;
  let count = 0;
  const write = async (host: string): Promise<void> => {
    for (; clock.monotonicMs() < endMs; await sleep(clock, 50)) await servers.execute(host, textOf(++count));
  };
  await Promise.all(hosts.map(write));
  return count;
}

const insertOrder = (first: number) => (id: number) => `INSERT INTO orders VALUES (${first + id}, 0)`;

test("four programs that insert their own keys write more than twice as much as one, also beside a server", () =>
  play(async (servers) => {
    const alone = await writeFor(servers, ["a"], 5000, insertOrder(1000));
    const together = await writeFor(servers, ["a", "b", "c", "one"], 5000, insertOrder(2000));
    assert(together > 2 * alone, `one has written ${alone} rows, and four ${together}`);
    assert.deepEqual(await servers.connect("two")("SELECT count(*) FROM orders"), [`${2 + alone + together}`]);
  }));

for (const seed of seedsOf(1))
  test(`programs that update the same rows and take serial keys lose no write, and get no error (seed ${seed})`, () =>
    play(async (servers) => {
      const count = await writeFor(servers, [...programs, "two"], 3000, (id) =>
        id % 2 === 0
          ? `BEGIN; UPDATE orders SET n = n + 1; INSERT INTO lines (tag) VALUES ('${id}'); COMMIT`
          : `UPDATE orders SET n = n + 1; INSERT INTO lines (tag) VALUES ('${id}')`,
      );
      const sql = servers.connect("one");
      assert.deepEqual(await sql("SELECT n FROM orders"), [`${count}`, `${count}`]);
      assert.deepEqual(await sql("SELECT count(*), count(DISTINCT tag) FROM lines"), [`${count}|${count}`]);
    }, seed));

test("four programs that insert with a serial key seldom conflict, and their numbers ascend", (t) =>
  play(async (servers) => {
    const insert = "INSERT INTO lines (tag) VALUES ('')";
    const insertOn = (host: string): Promise<number> => servers.connect(host)(`${insert} RETURNING id`).then(Number);
    await writeFor(servers, programs, 2000, () => insert);
    const { mock } = t.mock.method(SharedFence.prototype, "verify");
    for (let round = 0, highest = 0; round < 25; round++) {
      const ids = await Promise.all(programs.map(insertOn));
      assert(Math.min(...ids) > highest, `${ids} follow ${highest}`);
      highest = Math.max(...ids);
    }
    assert(mock.callCount() < 130, `100 inserts have taken ${mock.callCount()} commits`);
  }));

test("of four programs that insert one key into a shared table, three get a duplicate key", () =>
  play(async (servers) => {
    await writeFor(servers, programs, 2000, insertOrder(1000));
    for (let id = 10; id < 15; id++) {
      const inserts = programs.map((host) => servers.connect(host)(`INSERT INTO orders VALUES (${id}, 0)`));
      const codes = (await Promise.allSettled(inserts)).map((each) =>
        each.status === "rejected" && each.reason instanceof SqlFailure ? each.reason.code : each.status,
      );
      assert.deepEqual(codes.sort(), ["23505", "23505", "23505", "fulfilled"]);
    }
  }));

test("a transaction on a shared table commits after a write of another row, and gets 40001 after one of its own", () =>
  play(async (servers) => {
    await writeFor(servers, programs, 2000, insertOrder(1000));
    const [a, b] = [servers.connect("a"), servers.connect("b")];
    for (const text of ["BEGIN", "UPDATE orders SET n = n + 1 WHERE id = 1"]) await a(text);
    await b("UPDATE orders SET n = 5 WHERE id = 2");
    for (const text of ["UPDATE orders SET n = n + 1 WHERE id = 2", "COMMIT"]) await a(text);
    for (const text of ["BEGIN", "UPDATE orders SET n = n + 1 WHERE id = 1"]) await a(text);
    await b("UPDATE orders SET n = n + 10 WHERE id = 1");
    await assert.rejects(a("COMMIT"), /40001/);
    assert.deepEqual(await b("SELECT n FROM orders WHERE id < 3 ORDER BY id"), ["11", "6"]);
  }));

test("a large COPY takes a shared table, and no transaction from before it replaces one of its rows", () =>
  play(async (servers) => {
    await writeFor(servers, [...programs, "one"], 2000, insertOrder(1000));
    const [a, one] = [servers.connect("a"), servers.connect("one")];
    for (const text of ["BEGIN", "INSERT INTO orders VALUES (100000, 0)"]) await a(text);
    await one("BEGIN");
    await one(
      "COPY orders FROM STDIN",
      Array.from({ length: 12_000 }, (_, at) => `${100_000 + at}\t123456\n`).join(""),
    );
    await one("COMMIT");
    await assert.rejects(a("COMMIT"), /40001/);
    assert.deepEqual(await one("SELECT count(*) FROM orders WHERE n = 123456"), ["12000"]);
  }));

test("a program that is killed in its commit to a shared table delays the others by seconds", (t) =>
  play(async (servers) => {
    await writeFor(servers, programs, 2000, insertOrder(1000));
    const killing = t.mock.method(SharedFence.prototype, "verify", () => {
      servers.kill("a");
      return new Promise(() => {});
    });
    await servers.execute("a", "UPDATE orders SET n = 100 WHERE id = 1");
    killing.mock.restore();
    const startMs = servers.clock.monotonicMs();
    assert.deepEqual(await servers.connect("b")("UPDATE orders SET n = n + 1 WHERE id = 1 RETURNING n"), ["1"]);
    assert(servers.clock.monotonicMs() - startMs < 7000);
  }));

test("the last program that writes a shared table has it alone again, and then needs no transaction for a row", () =>
  play(async (servers) => {
    const { records } = servers.client().admin();
    const offsetsOfInsert = async (): Promise<number> => {
      const endOf = async (): Promise<number> => {
        const [end] = await records.offsets([{ topic: "lines", partition: 0 }], "latest");
        return end !== undefined && end.error === undefined ? end.offset : assert.fail("no offset");
      };
      await servers.execute("a", "INSERT INTO lines (tag) VALUES ('')");
      const before = await endOf();
      await servers.execute("a", "INSERT INTO lines (tag) VALUES ('')");
      return (await endOf()) - before;
    };
    await writeFor(servers, programs, 2000, () => "INSERT INTO lines (tag) VALUES ('')");
    assert.equal(await offsetsOfInsert(), 2);
    await sleep(servers.clock, 120_000);
    assert.equal(await offsetsOfInsert(), 1);
  }));

for (const seed of seedsOf(1))
  test(`programs that start together all apply their file, and its next version (seed ${seed})`, () =>
    new WritingServers(seed).play(async (servers) => {
      for (const host of programs) await servers.start(host, "program");
      const applyAll = (text: string) => Promise.all(programs.map((host) => servers.apply(host, text)));
      await applyAll(`CREATE TYPE state AS ENUM ('open');
        CREATE TABLE orders (id int PRIMARY KEY, n int, state state) WITH (STORED = true);
        CREATE TABLE notes (id int PRIMARY KEY, body text);
        CREATE INDEX ON orders (n);
        CREATE VIEW large AS SELECT id FROM orders WHERE n > 1;
        CREATE MATERIALIZED VIEW counted AS SELECT count(*) AS n FROM notes;
        CREATE MATERIALIZED VIEW total AS SELECT sum(n) AS n FROM orders`);
      await servers.execute("a", "INSERT INTO orders VALUES (1, 2), (2, 3)");
      await applyAll(`CREATE TYPE state AS ENUM ('open', 'paid');
        CREATE TABLE orders (id int PRIMARY KEY, n int, state state, note text) WITH (STORED = true);
        CREATE TABLE notes (id int PRIMARY KEY, body text);
        CREATE INDEX by_note ON orders (note);
        CREATE MATERIALIZED VIEW total AS SELECT 2 * sum(n) AS n FROM orders`);
      assert.deepEqual(await servers.connect("one")("SELECT n FROM total"), ["10"]);
    }));
