/** SELECTs read only the rows that they need, and return what they return without indexes. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { seedsOf } from "@samsa/env/seeds";
import { createSimulation } from "@samsa/env/simulated";
import { PagedStore } from "../../../storage/stores/paged-store.ts";
import { MemoryStores } from "../../../testing/views/memory-stores.ts";
import { randomRead } from "../../../testing/views/random-reads.ts";
import { openTracker, trackerQueries } from "../../../testing/views/tracker-queries.ts";

const [small, large] = [openTracker(5), openTracker(25)];
const onOperators = { needsOperators: true };

for (const [name, [text, rowsMax]] of Object.entries(trackerQueries))
  test(`${name}: the query reads at most ${rowsMax} rows, also at five times the size`, async () => {
    const { rows, rowsRead } = await small.select(text);
    assert.notDeepEqual(rows, []);
    assert.deepEqual(rows, (await small.select(text, false)).rows);
    for (const count of [rowsRead, (await large.select(text)).rowsRead]) assert(count <= rowsMax, `${count} rows`);
  });

test("a large table without a condition is joined by one scan, and has each match once", async () => {
  const { rows, rowsRead } = await large.select(
    "SELECT count(*), count(i.id) FROM comments c LEFT JOIN issues i ON i.id = c.id - 6000",
  );
  assert.deepEqual([rows, rowsRead], [[[7500, 1500]], 7500 + 2500]);
});

test("a sorted join of a few rows needs no store, and one that outgrows its memory keeps its rows", async (t) => {
  const textOf = (limit: number): string =>
    `SELECT c.id, i.id FROM (SELECT * FROM comments ORDER BY id LIMIT ${limit}) c
    LEFT JOIN issues i ON i.id = c.id - 50 ORDER BY 1`;
  const { mock } = t.mock.method(PagedStore.prototype, "write");
  assert.equal((await large.select(textOf(100), true, onOperators)).rows.length, 100);
  assert.equal(mock.callCount(), 0);
  mock.restore();
  // Few rows pass the condition, so the join is flushed many times.
  const rare = `SELECT c.id, i.id FROM comments c LEFT JOIN issues i ON i.id = c.id / 3
    WHERE (c.id + coalesce(i.id, 0)) % 500 = 1 ORDER BY c.id LIMIT 14`;
  for (const text of [textOf(7000), rare])
    for (const options of [{}, onOperators])
      assert.deepEqual((await large.select(text, true, options)).rows, (await large.select(text, false)).rows);
});

test("the groups of a few sorted rows need no store, and keep their rows, order and errors in one", async (t) => {
  const textOf = (calls: string, rest: string): string =>
    `SELECT project, ${calls} FROM issues WHERE project < 4 GROUP BY ${rest}`;
  const { mock } = t.mock.method(PagedStore.prototype, "write");
  const few = textOf("count(*), avg(id), array_agg(title ORDER BY id DESC)", "1 ORDER BY 2");
  assert.equal((await small.select(few, true, onOperators)).rows.length, 4);
  assert.equal(mock.callCount(), 0);
  mock.restore();
  const others = ["array_agg(author % 2 ORDER BY author % 2)", "count(DISTINCT author)"];
  // Few rows pass the condition, so the groups arrive in many flushes.
  const flushed = `SELECT c.id, (SELECT count(*) FROM issues i WHERE i.project = c.author % 7) n FROM comments c
    WHERE (c.id + (SELECT sum(id) FROM issues i WHERE i.id = c.issue)) % 100 = 1 ORDER BY c.id LIMIT 9`;
  for (const text of [few, flushed, ...others.map((calls) => textOf(calls, "1 ORDER BY 1"))])
    for (const options of [{}, onOperators])
      assert.deepEqual((await small.select(text, true, options)).rows, (await small.select(text, false)).rows, text);
  await assert.rejects(small.select(textOf("jsonb_object_agg(assignee, id)", "1 ORDER BY 1")), /cannot be NULL/);
});

test("a list that is too long for one time slice is expanded whole", async () => {
  assert.equal((await small.select("SELECT generate_series(1, 300 + id) FROM users WHERE id = 1")).rows.length, 301);
});

test("EXPLAIN names the indexes of an OR, and that their ranges are merged", () => {
  assert.match(
    small.explain("SELECT id FROM issues WHERE author = 1 OR assignee = 1 ORDER BY modified DESC LIMIT 5"),
    /USING INDEX \S+ \(author\) MERGED IN ORDER OR INDEX \S+ \(assignee\) MERGED IN ORDER/,
  );
});

for (const seed of seedsOf(2))
  test(`random reads have the same rows with and without indexes (seed ${seed})`, async () => {
    const { random } = createSimulation({ seed }).world("reads");
    const orNull = <Value>(value: Value): Value | null => (random.integer(8) === 0 ? null : value);
    const indexes = [
      "customer, day DESC",
      "price",
      "name DESC",
      "paid, day NULLS FIRST",
      "day, id DESC",
      "customer, price",
    ];
    const stores = new MemoryStores(
      `CREATE TABLE orders (id int PRIMARY KEY, customer int, day date, price float8, name text, paid boolean);
      CREATE TABLE customers (id bigint PRIMARY KEY, city int);
      CREATE MATERIALIZED VIEW vo AS SELECT * FROM orders; CREATE MATERIALIZED VIEW vc AS SELECT * FROM customers;
      ${indexes.flatMap((columns) => (random.integer(4) > 0 ? [`CREATE INDEX ON vo (${columns});`] : [])).join("")}`,
      {
        vc: Array.from({ length: 10 }, (_, id) => ({ id: id + 1, city: id % 3 })),
        vo: Array.from({ length: 120 }, (_, id) => ({
          id,
          customer: orNull(random.integer(12)),
          day: orNull(Date.UTC(2026, 0, 1 + random.integer(5)) / 86_400_000),
          price: orNull((random.integer(32) - 8) / 4),
          name: orNull(["", "a", "ab", "abc", "b", "éa"][random.integer(6)] as string),
          paid: orNull(random.integer(2) === 0),
        })),
      },
    );
    for (let count = 0; count < 30; count++) {
      const text = randomRead(random).replaceAll("@o", "vo").replaceAll("@c", "vc");
      assert.deepEqual((await stores.select(text)).rows, (await stores.select(text, false)).rows, text);
    }
  });
