/** What programs with `openSql` can rely on, tested only through public interfaces. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { openSql, type Sql, type SqlOptions, scalar } from "@samsa/sql/program";
import { removeSetup, setUpNode, startBroker } from "../targets.ts";

/** The function opens one more program on the same node. */
async function startNode(t: TestContext): Promise<(options?: Partial<SqlOptions>) => Promise<Sql>> {
  const stack = new AsyncDisposableStack();
  t.after(() => stack.disposeAsync());
  const setup = stack.adopt(await setUpNode(), removeSetup);
  stack.adopt(await startBroker("samsa", setup), async (broker) => void (await broker.stop()));
  let count = 0;
  return async (options) => {
    const stateDirectory = join(setup.directory, `state-${count++}`);
    return stack.use(await openSql({ brokers: setup.bootstrap, dialect: "postgresql", stateDirectory, ...options }));
  };
}

test("a division by zero fails only a SELECT whose result needs that row", async (t) => {
  const db = await (await startNode(t))();
  await db.apply("CREATE TABLE lines (id int PRIMARY KEY, order_id int, cents int, quantity int)");
  await db.run`INSERT INTO lines VALUES (1, 1, 10, 2), (2, 2, 10, 0)`;
  const pricesOf = (order: number) =>
    db.all`SELECT cents / quantity AS price FROM lines WHERE cents / quantity > 1 AND order_id = ${order}`;
  assert.deepEqual(await pricesOf(1), [{ price: 5 }]);
  await assert.rejects(pricesOf(2), /division by zero/i);
});

test("four programs insert their own keys at the same time, without taking the tables from each other", async (t) => {
  const open = await startNode(t);
  const programs = [await open(), await open(), await open(), await open()];
  const tables = "CREATE TABLE orders (id int PRIMARY KEY); CREATE TABLE lines (id int PRIMARY KEY)";
  for (const db of programs) await db.apply(tables);
  const rounds = 50;
  const startMs = performance.now();
  for (let round = 0; round < rounds; round++) {
    const insert = (db: Sql, id: number) =>
      db.run`BEGIN; INSERT INTO orders VALUES (${id}); INSERT INTO lines VALUES (${id}); COMMIT`;
    await Promise.all(programs.map((db, at) => insert(db, 4 * round + at)));
    // Each takeover waits for at least 50 ms, and taking turns needs six of them in a round.
    assert(performance.now() - startMs < 10_000 + 200 * rounds, `only ${round} rounds have ended`);
  }
  const count = await (await open()).one`SELECT count(*)::int AS n FROM orders JOIN lines USING (id)`;
  assert.deepEqual(count, { n: 4 * rounds });
});

test("a view gets the row for which its function blocks the only server for longer than a session", async (t) => {
  let calls = 0;
  const score = scalar("SCORE", ["VARCHAR"], "INT", (body: string) => {
    // A third call ends the repetition, so that the test can fail.
    if (body === "large" && ++calls < 3) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 12_000);
    return body.length;
  });
  const db = await (await startNode(t))({ functions: [score] });
  await db.apply(`CREATE TABLE documents (id int PRIMARY KEY, body text);
    CREATE MATERIALIZED VIEW scores AS SELECT id, score(body) FROM documents`);
  await db.run`INSERT INTO documents VALUES (1, 'large'), (2, 'small')`;
  const hasRows = async (): Promise<void> => assert.equal((await db.all`SELECT id FROM scores`).length, 2);
  await t.waitFor(hasRows, { timeout: 120_000, interval: 500 });
  assert(calls < 3, `the function was called ${calls} times for that row`);
});
