/** Indexes on a node with two servers. The same SELECT over the tables, which are read whole, is the reference. */

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { json, nullable } from "@samsa/client";
import { silentLogger } from "@samsa/env";
import { createSimulation } from "@samsa/env/simulated";
import { startTestNodeFixture } from "../../../tools/node-fixture.ts";
import type { QueryForwarder } from "../../serving/reads/pull/forward-query.ts";
import { openSqlService } from "../../serving/service/open-service.ts";
import type { SqlService } from "../../serving/service/sql-service.ts";
import { LsmStore } from "../../storage/stores/lsm/lsm-store.ts";
import { randomRead } from "./random-reads.ts";
import { postColumns, postIndexes, RandomSearches } from "./random-searches.ts";

const servers = new Map<string, SqlService>();
after(() => Promise.all([...servers.values()].map((each) => each[Symbol.asyncDispose]())));
const { brokers, kafka, directory } = await startTestNodeFixture();
const sessionOf = (settings: object) => ({
  properties: new Map(Object.entries({ "samsa.sql.dialect": "postgresql", ...settings })),
  variables: new Map(),
});
let forwarded = 0;
const forwardQuery: QueryForwarder = async function* ({ endpoint, body, signal }) {
  const { sql, properties } = JSON.parse(body);
  const result = await servers.get(endpoint)?.query(sql, sessionOf(properties), { signal });
  assert(result?.type === "rows");
  forwarded++;
  for await (const { columns } of result.rows) yield JSON.stringify(columns);
};
async function open(name: string): Promise<SqlService> {
  const endpoint = `${name}:1`;
  const server = await openSqlService({
    brokers,
    stateDirectory: `${directory}/${name}`,
    logger: silentLogger,
    viewEndpoint: endpoint,
    forwardQuery,
  });
  servers.set(endpoint, server);
  return server;
}
const service = await open("first");
const run = async (text: string) => JSON.stringify(await service.execute(text, sessionOf({})));
const { random } = createSimulation({ seed: 1 }).world("reads");
const producer = kafka.producer({ key: json(), value: nullable(json()) });

async function select(
  text: string,
  on = service,
  fresh = "off",
  session = sessionOf({ "samsa.fresh": fresh }),
): Promise<string> {
  const result = await on.query(text, session, new AbortController());
  assert(result.type === "rows");
  const rows: string[] = [];
  for await (const { columns } of result.rows) rows.push(columns.join());
  return [...rows, result.problems?.summary ?? []].flat().join(" ");
}

function changeOrders(count: number): Promise<unknown> {
  const orNull = (value: unknown): unknown => (random.integer(8) === 0 ? null : value);
  const order = () => ({
    customer: orNull(random.integer(12)),
    day: orNull(`2026-01-0${1 + random.integer(5)}`),
    price: orNull((random.integer(32) - 8) / 4),
    name: orNull(["", "a", "ab", "abc", "b", "éa"][random.integer(6)]),
    paid: orNull(random.integer(2) === 0),
  });
  return Promise.all(
    Array.from({ length: count }, () => producer.send("orders", { key: random.integer(200), value: orNull(order()) })),
  );
}

await run(`CREATE TABLE orders (id int PRIMARY KEY, customer int, day date, price numeric(6,2), name text, paid boolean);
  CREATE TABLE customers (id bigint PRIMARY KEY, city int);
  INSERT INTO customers VALUES ${Array.from({ length: 10 }, (_, id) => `(${id + 1}, ${id % 3})`)};
  CREATE MATERIALIZED VIEW vo AS SELECT * FROM orders; CREATE MATERIALIZED VIEW vc AS SELECT * FROM customers;
  CREATE INDEX newest ON vo (customer, day DESC);`);
await changeOrders(300);
const from = (text: string, orders: string, customers: string) =>
  text.replaceAll("@o", orders).replaceAll("@c", customers);

test("random reads have the same rows with and without indexes on either server, while the view changes", async () => {
  await select("SELECT 1 FROM vo, vc LIMIT 1", service, "on");
  const second = await open("second");
  // A subquery with a limit hides the conditions and the order from the scan.
  const unindexed = (view: string): string => `(SELECT * FROM ${view} ORDER BY id + 0 LIMIT 1000)`;
  for (const columns of ["price", "name DESC", "paid, day NULLS FIRST", "day, id DESC"]) {
    const changing = Promise.all([run(`CREATE INDEX ON vo (${columns})`), changeOrders(30)]);
    for (let count = 0; count < 8; count++) {
      const text = randomRead(random);
      const [one, other] = [from(text, "vo", "vc"), from(text, unindexed("vo"), unindexed("vc"))];
      await changeOrders(5);
      assert.equal(
        await select(
          `((${one}) EXCEPT ALL (${other})) UNION ALL ((${other}) EXCEPT ALL (${one}))`,
          count % 2 ? service : second,
        ),
        "",
        one,
      );
    }
    await changing;
    await select("SELECT 1 FROM vo, vc LIMIT 1", service, "on");
    for (let count = 0; count < 30; count++) {
      const text = randomRead(random);
      assert.equal(
        await select(from(text, "vo", "vc"), count % 4 ? service : second),
        await select(from(text, "orders", "customers")),
        text,
      );
    }
  }
  const newest =
    "SELECT o.id FROM @c c, LATERAL (SELECT * FROM @o WHERE customer = c.id ORDER BY day DESC LIMIT 2) o WHERE c.id > 0 ORDER BY 1";
  forwarded = 0;
  for (const on of [service, second])
    assert.equal(await select(from(newest, "vo", "vc"), on), await select(from(newest, "orders", "customers")));
  assert(forwarded > 0 && forwarded < 6, `${forwarded} requests for ten customers`);
  await second[Symbol.asyncDispose]();
  servers.delete("second:1");
});

test("a read takes the same entries at ten times the rows, and EXPLAIN names its index", async (t) => {
  await run(`CREATE STREAM events (id int, customer int) WITH (KAFKA_TOPIC = 'events', FORMAT = 'JSON', PARTITIONS = 1);
    CREATE MATERIALIZED VIEW ve WITH (STORED = true) AS SELECT * FROM events;
    CREATE INDEX by_customer ON ve (customer, id DESC);`);
  const reads = [
    "SELECT * FROM ve WHERE customer = 3 ORDER BY id DESC LIMIT 20",
    "SELECT * FROM ve WHERE (customer, id) < (3, 900) AND customer = 3 ORDER BY id LIMIT 20 OFFSET 20",
    "SELECT * FROM ve WHERE id IN (5, 700) OR id BETWEEN 10 AND 20",
    "SELECT * FROM ve LEFT JOIN vc ON vc.id = customer ORDER BY ve.id DESC LIMIT 20",
    "SELECT * FROM vc, LATERAL (SELECT * FROM ve WHERE customer = vc.id ORDER BY id DESC LIMIT 3) e WHERE city = 1",
    "SELECT (SELECT json_agg(e) FROM (SELECT * FROM ve WHERE customer = vc.id ORDER BY id LIMIT 3) e) FROM vc WHERE id = 2",
  ];
  const costs: number[][] = [];
  for (const [first, end] of [
    [0, 1200],
    [1200, 12_000],
  ] as const) {
    await Promise.all(
      Array.from({ length: end - first }, (_, at) =>
        producer.send("events", { key: 0, value: { id: first + at, customer: at % 10 } }),
      ),
    );
    assert.equal(await select("SELECT count(*) FROM ve, vc WHERE vc.id = 1", service, "on"), String(end));
    await run("DROP INDEX IF EXISTS by_id; CREATE INDEX by_id ON ve (id);");
    assert.equal(await select("SELECT count(*) FROM ve WHERE id >= 0"), String(end));
    await t.waitFor(() => assert([...service.runningQueries.values()].every(({ view }) => view?.task)), {
      timeout: 60_000,
    });
    const { mock } = t.mock.method(LsmStore.prototype, "take");
    costs.unshift([]);
    for (const text of reads) {
      mock.resetCalls();
      assert.notEqual(await select(text), "");
      costs[0]?.push(mock.calls.reduce((sum, { result }) => sum + (result?.entries.length ?? 0), 0));
    }
    mock.restore();
  }
  assert.deepEqual(costs[0], costs[1]);
  assert(
    costs.flat().every((entries) => entries > 0 && entries <= 40),
    String(costs),
  );
  assert.match(await run(`EXPLAIN ${reads[0]}`), /USING INDEX by_customer \(customer\) IN ORDER/);
});

test("CREATE INDEX names the remedy for what it refuses, and has no effect on a table", async () => {
  await run("CREATE MATERIALIZED VIEW passed AS SELECT * FROM events");
  await assert.rejects(run("CREATE INDEX ON passed (id)"), /STORED = true/);
  await assert.rejects(run("CREATE INDEX ON vo (lower(name))"), /Make the expression a column/);
  await assert.rejects(run("CREATE INDEX ON vo (nope)"), /no column nope/);
  await assert.rejects(run("CREATE INDEX newest ON vc (city)"), /already exists/);
  assert.match(
    await run('CREATE INDEX ON public.orders USING gin (lower("name") gin_trgm_ops) WHERE paid'),
    /has no effect/,
  );
});

test("a long IN list finds the rows of a short one", async () => {
  await select("SELECT 1 FROM vo LIMIT 1", service, "on");
  const lists = { customer: "3, -1, NULL, 7", price: "0.25, 1, 2.501", day: "'2026-01-02'", name: "'ab', ''" };
  for (const [column, items] of Object.entries(lists)) {
    const idsOf = (list: string) => select(`SELECT id FROM vo WHERE ${column} IN (${list}) ORDER BY id`);
    const short = await idsOf(items);
    assert.notEqual(short, "");
    assert.equal(await idsOf(Array(101).fill(items).join()), short);
  }
  assert.match(await run(`EXPLAIN SELECT id FROM vo WHERE id IN (${[...Array(101).keys()]})`), /USING KEY \(id\)/);
});

test("random searches have the same rows with and without indexes, on either server and with own writes", async () => {
  const searches = new RandomSearches(random);
  const someIds = (length: number): number[] => Array.from({ length }, () => random.integer(300));
  await run(`CREATE TABLE posts (${postColumns}) WITH (STORED = true); ${searches.writes("posts", someIds(300))}
    ${postIndexes("posts")} CREATE MATERIALIZED VIEW vp AS SELECT * FROM posts; ${postIndexes("vp")}`);
  const third = await open("third");
  const unindexed = "(SELECT * FROM posts ORDER BY id + 0 LIMIT 1000) posts";
  for (let round = 0; round < 24; round++) {
    const [on, session] = [
      round % 2 ? service : third,
      { ...sessionOf({ "samsa.fresh": "on" }), isKept: true as const },
    ];
    const table = round % 3 === 2 ? "vp" : "posts";
    await on.execute((round % 3 === 0 ? "BEGIN;" : "") + searches.writes("posts", someIds(30)), session);
    for (const text of [searches.select("@"), searches.select("@")]) {
      const of = (from: string) => select(text.replaceAll(/(?<=FROM |JOIN )@/g, from), on, "on", session);
      assert.equal(await of(table), await of(unindexed), text);
    }
    if (round % 3 === 0) await on.execute("COMMIT", session);
  }
  await third[Symbol.asyncDispose]();
  servers.delete("third:1");
});

test("a search index is listed, follows a renamed column, and is dropped with its column or by name", async () => {
  await run(`CREATE TABLE notes (id int PRIMARY KEY, body text, tags jsonb, code text,
      words tsvector GENERATED ALWAYS AS (to_tsvector('english', code)) STORED) WITH (STORED = true);
    INSERT INTO notes (id, body, code) VALUES (1, 'Walrus', 'running'), (2, 'Seal', 'walks');
    CREATE INDEX by_words ON notes USING gin (words); CREATE INDEX letters ON notes USING gin (lower(body) gin_trgm_ops);`);
  assert.match(await run("CREATE INDEX ON notes USING gin (tags)"), /no effect: a search index takes a tsvector/);
  assert.match(await run("CREATE INDEX ON notes USING gin (to_tsvector('german', body))"), /no effect: .*german/);
  await assert.rejects(run("CREATE INDEX ON vo USING gin ((name || day) gin_trgm_ops)"), /cannot be indexed/);
  await run("ALTER TABLE notes RENAME body TO content; INSERT INTO notes (id, content) VALUES (3, 'Two walruses')");
  const search = "SELECT id FROM notes WHERE lower(content) LIKE '%walrus%' OR words @@ to_tsquery('walk') ORDER BY id";
  assert.equal(await select(search, service, "on"), "1 2 3");
  assert.match(await run(`EXPLAIN ${search}`), /SEARCH INDEX letters, by_words/);
  assert.match(await run("DESCRIBE notes"), /letters USING gin \(lower\(content\) gin_trgm_ops\)/);
  const listed = () => select("SELECT indexdef FROM pg_indexes WHERE tablename = 'notes' AND indexdef LIKE '%gin%'");
  assert.match(await run("ALTER TABLE notes DROP content"), /The index letters is dropped too/);
  assert.equal(await listed(), "CREATE INDEX by_words ON public.notes USING gin (words)");
  await run("DROP INDEX by_words");
  assert.equal(await listed(), "");
});
