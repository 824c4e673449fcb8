/** With one index for the order and another for the filter, a page costs about what the better of them does. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { MemoryStores } from "../../../testing/views/memory-stores.ts";

/** The 30 walruses are the oldest messages, and the 5 of kind 2 too. Half of all are of kind 0, and of kind 1. */
const open = (size: number): MemoryStores =>
  new MemoryStores(
    `CREATE TABLE t (id int PRIMARY KEY, body text, kind int, at int, day int, padding text);
    CREATE MATERIALIZED VIEW messages WITH (TASKS = 1) AS SELECT * FROM t;
    ${["body", "kind", "at", "day"].map((column) => `CREATE INDEX ON messages (${column});`).join("")}`,
    {
      messages: Array.from({ length: size }, (_, id) => ({
        id,
        body: `${id < 30 ? "Walrus" : id < size / 2 ? "Old" : "Seal"} ${(id * 7) % 100}`,
        kind: id < 5 ? 2 : id % 2,
        at: id % 10 === 9 ? null : id,
        day: Math.floor(id / 7),
        padding: "x".repeat(1000),
      })),
    },
  );
const [small, large] = [open(1000), open(5000)];

const queries: Readonly<Record<string, number>> = {
  "SELECT id FROM messages WHERE body LIKE 'Walrus%' ORDER BY id DESC LIMIT 20": 120,
  "SELECT id FROM messages WHERE body LIKE 'Seal%' ORDER BY id DESC LIMIT 20": 20,
  "SELECT id FROM messages WHERE body LIKE 'Nobody%' ORDER BY id DESC LIMIT 20": 20,
  "SELECT id FROM messages WHERE at BETWEEN 10 AND 50 ORDER BY day DESC, id LIMIT 5 OFFSET 3": 120,
  "SELECT id FROM messages WHERE body LIKE 'Walrus%' OR at < 20 ORDER BY id DESC LIMIT 25": 150,
  "SELECT id FROM messages WHERE kind = 2 ORDER BY at DESC LIMIT 3": 5,
  "SELECT id FROM messages WHERE kind = 0 ORDER BY at DESC NULLS LAST LIMIT 20": 700,
  "SELECT max(id), min(day), max(at) FROM messages WHERE body LIKE 'Walrus%'": 200,
  "SELECT max(at) FROM messages WHERE kind = 1": 700,
  "SELECT day, count(*) FROM messages WHERE body LIKE 'Walrus%' GROUP BY 1 ORDER BY 1 DESC LIMIT 2": 100,
  "SELECT m.id, n.body FROM messages m JOIN messages n ON n.id = m.day WHERE m.body LIKE 'Walrus%' ORDER BY m.id DESC LIMIT 5": 100,
};

for (const [text, rowsMax] of Object.entries(queries))
  test(`${text} reads at most ${rowsMax} rows, also at five times the size`, async () => {
    for (const stores of [small, large]) {
      const { rows, rowsRead } = await stores.select(text);
      assert.deepEqual(rows, (await stores.select(text, false)).rows);
      assert(rowsRead <= rowsMax, `${rowsRead} rows`);
    }
  });

test("pages of tied rows neither overlap nor leave gaps, whichever index ends first", async () => {
  const page = (limit: string): string =>
    `SELECT id FROM messages WHERE body > 'Seal 9' AND body < 'Seal 92' ORDER BY day DESC ${limit}`;
  const all = (await small.select(page(""))).rows;
  const pages = await Promise.all(all.map((_, offset) => small.select(page(`LIMIT 1 OFFSET ${offset}`))));
  assert.deepEqual(pages.map(({ rows }) => Number(rows[0])).sort(), all.map(Number).sort());
});

test("a filter with more rows than are kept still has all its results, in order", async () => {
  for (const order of ["id DESC", "kind DESC, id DESC", "at DESC NULLS LAST, id"]) {
    const text = `SELECT id, length(padding) FROM messages WHERE day < 140 AND id % 100 = 0 ORDER BY ${order} LIMIT 9`;
    assert.deepEqual((await large.select(text)).rows, (await large.select(text, false)).rows, text);
  }
});

test("a filter that leaves out few rows gets few turns in a long scan", async () => {
  const { rowsRead } = await large.select("SELECT id FROM messages WHERE body > '' AND id % 2 = 2 ORDER BY id LIMIT 1");
  assert(rowsRead < 1.6 * 5000, `${rowsRead} rows`);
});

test("EXPLAIN names both indexes", () => {
  assert.match(
    small.explain(Object.keys(queries)[0] as string),
    /KEY IN REVERSE ORDER, IN TURNS WITH INDEX \S+ \(body\)/,
  );
});
