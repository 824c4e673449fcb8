/** Live queries from a real node through the SQL server and a handler to their clients. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, type TestContext, test } from "node:test";
import { silentLogger } from "@samsa/env";
import { testSeed } from "@samsa/env/seeds";
import { createSimulation } from "@samsa/env/simulated";
import { openSqlService } from "@samsa/sql";
import { connectLive, connectSql, createLiveHandler, type LiveQuery, sql } from "@samsa/sql/live";
import { postColumns, postIndexes, RandomSearches, runLimits } from "@samsa/sql/testing";
import Fastify from "fastify";
import { startNode } from "samsa";
import { createSqlServer } from "./server.ts";

const stateDirectory = await mkdtemp(join(tmpdir(), "samsa-live-"));
const node = await startNode({
  properties: { "group.streams.heartbeat.interval.ms": "100", "group.streams.min.heartbeat.interval.ms": "100" },
});
const engine = await openSqlService({
  brokers: node.bootstrapServers,
  stateDirectory,
  dialect: "postgresql",
  logger: silentLogger,
});
let server = createSqlServer({ engine });
const url = await server.listen({ host: "127.0.0.1", port: 0 });
const db = connectSql({ url });
after(async () => {
  db.close();
  await server.close();
  await engine[Symbol.asyncDispose]();
  await node.stop();
  await rm(stateDirectory, { recursive: true });
});

const run = (text: string) => engine.execute(text, { properties: new Map(), variables: new Map() });
await run(`CREATE TABLE items (id int PRIMARY KEY, customer text, cents int);
  CREATE TABLE unstored (id int PRIMARY KEY) WITH (STORED = false);
  CREATE MATERIALIZED VIEW orders AS SELECT * FROM items;
  INSERT INTO items VALUES (1, 'ann', 10), (2, 'bob', 20), (3, 'ann', 30);`);

const ordersOf = (customer: string) =>
  db.live<{ id: number }>`SELECT id FROM orders WHERE customer = ${customer} ORDER BY cents DESC LIMIT ${2}`;

/** The query stays subscribed until the test ends. */
function becomes(t: TestContext, query: LiveQuery<unknown>, status: string, rows: unknown[] = []): Promise<void> {
  t.after(query.subscribe(() => {}));
  const check = (): void => {
    const snapshot = query.getSnapshot();
    assert.deepEqual(snapshot, { status, rows, error: snapshot.error, warning: undefined });
  };
  return t.waitFor(check, { timeout: 30_000, interval: 10 });
}

test("a live query follows its rows, and keeps them and their objects through a restart of the server", async (t) => {
  const query = ordersOf("eve");
  assert.equal(query.getSnapshot().status, "loading");
  await becomes(t, query, "live");
  const beforeMs = Date.now();
  await run("INSERT INTO items VALUES (11, 'eve', 1), (12, 'eve', 2), (13, 'eve', 3);");
  assert.deepEqual(await query.read({ fresh: true }), [{ id: 13 }, { id: 12 }]);
  await becomes(t, query, "live", [{ id: 13 }, { id: 12 }]);
  await t.waitFor(() => assert(query.completeMs! >= beforeMs), { timeout: 30_000 });
  assert.equal(ordersOf("eve").getSnapshot(), query.getSnapshot());
  const kept = query.getSnapshot().rows[1];
  await server.close();
  await becomes(t, query, "reconnecting", [{ id: 13 }, { id: 12 }]);
  await run("DELETE FROM items WHERE id = 13;");
  server = createSqlServer({ engine });
  await server.listen({ host: "127.0.0.1", port: Number(new URL(url).port) });
  await becomes(t, query, "live", [{ id: 12 }, { id: 11 }]);
  assert.equal(query.getSnapshot().rows[0], kept);
});

test("a query that cannot be live fails with advice, beside one that works", async (t) => {
  for (const [query, message] of [
    [db.live`SELECT relname FROM orders JOIN pg_class ON relnatts = id`, /pg_class/i],
    [db.live`SELECT count(*) FROM orders WHERE id = $1`, /no parameter/],
    [db.live`SELECT count(*) FROM orders WHERE id = ${"one"}`, /'one' is not a whole number/],
    [db.live`SELECT sum(1 / (id - 1)) FROM orders`, /zero/],
    [db.live`SELECT * FROM unstored`, /UNSTORED is none/],
    [db.live`SELECT random() FROM orders`, /random/i],
    [db.live`DELETE FROM items`, /one SELECT/],
  ] as const) {
    await becomes(t, query, "failed");
    assert.match(query.getSnapshot().error!.message, message);
  }
  await becomes(t, ordersOf("bob"), "live", [{ id: 2 }]);
  await becomes(t, ordersOf("' OR true --"), "live");
  await assert.rejects(db.all`SELECT 1 / (id - 1) FROM orders`, { code: "invalid", message: /zero/ });
  await assert.rejects(db.all`SELECT missing FROM orders`, { code: "invalid", message: /missing/i });
});

test("a live query has joins, nested JSON and COLLATE, and keeps the objects of its unchanged rows", async (t) => {
  await run("INSERT INTO items VALUES (21, 'Zoe', 1), (22, 'émil', 2), (23, 'Zoe', 3);");
  const query = db.live`SELECT customer, (SELECT json_agg(json_build_object('id', o.id) ORDER BY o.id) FROM orders o
      WHERE o.customer = c.customer) AS list
    FROM (SELECT DISTINCT customer FROM orders WHERE id > ${20}) c ORDER BY customer COLLATE "en-x-icu"`;
  const emil = { customer: "émil", list: [{ id: 22 }] };
  await becomes(t, query, "live", [emil, { customer: "Zoe", list: [{ id: 21 }, { id: 23 }] }]);
  const [kept] = query.getSnapshot().rows;
  await run("DELETE FROM items WHERE id = 21;");
  await becomes(t, query, "live", [emil, { customer: "Zoe", list: [{ id: 23 }] }]);
  assert.equal(query.getSnapshot().rows[0], kept);
});

test("random live searches have the rows of their SELECT after each change", async (t) => {
  const { random } = createSimulation({ seed: testSeed }).world("searches");
  const searches = new RandomSearches(random);
  const write = (length: number) =>
    run(
      searches.writes(
        "posts",
        Array.from({ length }, () => random.integer(60)),
      ),
    );
  await run(`CREATE TABLE posts (${postColumns}) WITH (STORED = true); ${postIndexes("posts")}`);
  const texts = Array.from({ length: 20 }, () => [searches.select("posts")]).map((each) =>
    Object.assign(each, { raw: each }),
  );
  const queries = texts.map((text) => db.live(text));
  for (const length of [60, 1, 1, 3, 3, 10]) {
    await write(length);
    for (const query of queries) await becomes(t, query, "live", [...(await query.read({ fresh: true }))]);
  }
});

test("values and parameters are those of the driver pg, with times in UTC", async () => {
  const [at, bytes] = [new Date("2026-07-01T12:30Z"), Buffer.from([0, 255])];
  assert.deepEqual(
    await db.one`SELECT ${2n ** 60n}::bigint AS big, 1.5::numeric(4, 2) AS price, ${Number.NaN}::float8 AS nan, ${1e-7}::float8 AS tiny,
      ${at}::timestamptz AS instant, ${at}::timestamp AS plain, ${at}::date AS day, ${bytes}::bytea AS bytes,
      '{"a": [1]}'::jsonb AS doc, ${[1, null]}::bigint[] AS list, interval '1 day 90 minutes' AS span, 1 = ANY(${[]}::int[]) AS has`,
    {
      big: "1152921504606846976",
      price: "1.50",
      nan: Number.NaN,
      tiny: 1e-7,
      instant: at,
      plain: at,
      day: new Date("2026-07-01"),
      bytes,
      doc: { a: [1] },
      list: ["1", null],
      span: { days: 1, hours: 1, minutes: 30 },
      has: false,
    },
  );
});

function createShop(t: TestContext, recheckMs = 60_000) {
  const [users, errors] = [new Set(["ann", "bob"]), [] as unknown[]];
  const handler = createLiveHandler({
    recheckMs,
    onError: (error) => errors.push(error),
    authenticate: ({ headers }) => [...users].find((user) => user === headers.get("cookie")),
    queries: {
      orders: (user) => ordersOf(user),
      order: async (user, id: number) => db.live`SELECT cents FROM orders WHERE customer = ${user} AND id = ${id}`,
      all: (user) => (user === "admin" ? db.live`SELECT * FROM orders` : undefined),
      broken: () => db.live`SELECT secret FROM orders`,
    },
  });
  t.after(handler.close);
  /** Without an address, the page calls the handler as Next.js and Hono do. */
  const openPage = (cookie: string, address?: string) => {
    const page = connectLive<typeof handler>({
      url: address ?? url,
      headers: () => ({ cookie }),
      ...(address === undefined && { fetch: (to, init) => handler.fetch(new Request(to, init)) }),
    });
    t.after(page.close);
    return page;
  };
  return { handler, users, errors, openPage };
}

test("each user gets only their own rows, with Request and Response, node:http and Fastify", async (t) => {
  const { handler, openPage } = createShop(t);
  const plain = createServer(handler.node).listen(0, "127.0.0.1");
  await once(plain, "listening");
  const fastify = Fastify({ forceCloseConnections: true }).post("/", handler.node);
  t.after(() => Promise.all([plain.close().closeAllConnections(), fastify.close()]));
  const addresses = [
    `http://127.0.0.1:${(plain.address() as AddressInfo).port}`,
    await fastify.listen({ host: "127.0.0.1", port: 0 }),
  ];
  for (const address of [undefined, ...addresses]) {
    const [ann, bob] = [openPage("ann", address), openPage("bob", address)];
    await becomes(t, ann.query("orders") satisfies LiveQuery<{ id: number }>, "live", [{ id: 3 }, { id: 1 }]);
    const snapshot = ann.query("orders").getSnapshot();
    await becomes(t, bob.query("orders"), "live", [{ id: 2 }]);
    await becomes(t, ann.query("order", 2), "live");
    assert.equal(ann.query("orders").getSnapshot(), snapshot, "a further query leaves the others alone");
    assert.deepEqual(await bob.query("order", 2).read({ fresh: true }), [{ cents: 20 }]);
    await assert.rejects(openPage("nobody", address).query("orders").read(), { code: "denied" });
    await assert.rejects(ann.query("order", "x".repeat(270_000) as never).read(), /more than 262144 bytes/);
  }
});

test("a handler refuses SQL, unknown names and denied queries, and hides the reasons of errors", async (t) => {
  const { handler, errors, openPage } = createShop(t);
  const ann = openPage("ann");
  for (const name of ["all", "broken", "constructor"] as "all"[]) {
    await becomes(t, ann.query(name), "failed");
    assert.doesNotMatch(ann.query(name).getSnapshot().error!.message, /secret/i);
    await assert.rejects(ann.query(name).read(), ({ message }) => !/secret/i.test(message));
  }
  assert.match(String(errors), /secret/i);
  for (const body of ["", "null", '{"add":[null]}', '{"read":{"name":"orders","sql":["SELECT 1"],"values":[]}}'])
    assert.equal(
      (await handler.fetch(new Request(url, { method: "POST", headers: { cookie: "ann" }, body }))).status,
      400,
    );
});

test("a user who is logged out loses the rows at the next check, which the others do not notice", async (t) => {
  const { users, openPage } = createShop(t, 100);
  const [ann, bob] = [openPage("ann").query("orders"), openPage("bob").query("orders")];
  await becomes(t, ann, "live", [{ id: 3 }, { id: 1 }]);
  await becomes(t, bob, "live", [{ id: 2 }]);
  const snapshot = ann.getSnapshot();
  users.delete("bob");
  await becomes(t, bob, "failed");
  users.add("bob");
  await becomes(t, bob, "live", [{ id: 2 }]);
  assert.equal(ann.getSnapshot(), snapshot);
});

test("a page's queries of two views change together, and have each write after caughtUp or a fresh read", async (t) => {
  // The query `most` becomes a temporary view.
  t.mock.property(runLimits, "readsMax", 0);
  await run(`CREATE TABLE notes (id int PRIMARY KEY, edits int); INSERT INTO notes VALUES (1, 0);
    CREATE MATERIALIZED VIEW listed AS SELECT * FROM notes;
    CREATE MATERIALIZED VIEW summed AS SELECT sum(edits)::int AS edits FROM notes;`);
  const handler = createLiveHandler({
    authenticate: () => "ann",
    onError() {},
    queries: {
      list: () => db.live<{ edits: number }>`SELECT edits FROM listed ${sql`WHERE id = ${1}`}`,
      sum: () => db.live<{ edits: number }>`SELECT edits FROM summed`,
      most: () => db.live<{ edits: number }>`SELECT max(edits) AS edits FROM listed`,
      idle: () => ordersOf("bob"),
      broken: () => db.live`SELECT missing FROM orders`,
    },
  });
  const page = connectLive<typeof handler>({
    url,
    together: true,
    fetch: (to, init) => handler.fetch(new Request(to, init)),
  });
  t.after(() => [page.close(), handler.close()]);
  const queries = [page.query("list"), page.query("sum"), page.query("most")];
  const shown = () => queries.map((query) => query.getSnapshot().rows[0]?.edits);
  await becomes(t, page.query("idle"), "live", [{ id: 2 }]);
  await becomes(t, page.query("broken"), "failed");
  for (const query of queries) await becomes(t, query, "live", [{ edits: 0 }]);
  const disagreements: unknown[] = [];
  for (const query of queries)
    query.subscribe(() => {
      // On a very slow machine a query can be late, and then says so.
      const isLate = queries.some((each) => each.getSnapshot().warning !== undefined);
      if (new Set(shown()).size > 1 && !isLate) disagreements.push(shown());
    });
  for (let edits = 1; edits <= 6; edits++) {
    await run(`UPDATE notes SET edits = ${edits};`);
    await (edits % 2 === 0 ? page.caughtUp() : page.query("sum").read({ fresh: true }));
    assert.equal(shown()[1], edits);
    if (edits % 2 === 0) assert.equal(shown()[2], edits);
  }
  assert.deepEqual([shown(), disagreements], [[6, 6, 6], []]);
});

test("a large result reaches a read and a subscriber whole, and equal queries share their rows", async (t) => {
  await run(`CREATE TABLE articles (id int PRIMARY KEY, body text) WITH (STORED = true);
    INSERT INTO articles SELECT id, repeat('ü', 1000) FROM generate_series(1, 1000) id;`);
  const rows = Array.from({ length: 1000 }, (_, at) => ({ id: at + 1, body: "ü".repeat(1000) }));
  const query = db.live`SELECT id, body FROM articles ORDER BY id`;
  assert.deepEqual(await query.read(), rows);
  t.after(query.subscribe(() => {}));
  await t.waitFor(() => assert.equal(query.getSnapshot().status, "live"), { timeout: 30_000 });
  assert.deepEqual(query.getSnapshot().rows, rows);
  const text = { sql: ["SELECT id FROM orders"], values: [] };
  const follow = () =>
    new Promise((resolve) =>
      t.after(engine.live.follow(text, (update) => resolve("rows" in update ? update.rows : update))),
    );
  const first = await follow();
  assert(Array.isArray(first) && first === (await follow()), "both have the same array");
});
