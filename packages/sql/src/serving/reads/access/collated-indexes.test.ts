/** An index serves the orders, ranges and lookups of its column's collation. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { randomInt } from "@samsa/env/seeds";
import { MemoryStores } from "../../../testing/views/memory-stores.ts";

const pick = <Item>(items: readonly Item[]): Item => items[randomInt(items.length)] as Item;
const nameOf = (id: number): string =>
  [1, 11, 121, 1331].map((each) => "aBcDéFgHiJk"[Math.floor(id / each) % 11]).join("");

function openPeople(collation: string, count: number, name: (id: number) => string | null = nameOf): MemoryStores {
  const declared = ["people", "blocked"].map(
    (
      table,
    ) => `CREATE TABLE t_${table} (id int PRIMARY KEY, name text, age int) WITH (COLLATIONS = '{"name": "${collation}"}');
      CREATE MATERIALIZED VIEW ${table} WITH (TASKS = 1) AS SELECT * FROM t_${table};`,
  );
  const people = Array.from({ length: count }, (_, id) => ({ id, name: name(id), age: id % 7 }));
  const blocked = people.slice(0, 9).map((row) => ({ ...row, name: row.name?.toUpperCase() ?? null }));
  const indexes = "CREATE INDEX ON people (name); CREATE INDEX ON people (age, name DESC);";
  return new MemoryStores(declared.join("") + indexes, { people, blocked });
}

test("a page, a range, a prefix and min read as few rows in a collation as in the order of code points", async () => {
  const [plain, collated] = [openPeople("C", 3000), openPeople("en_US.utf8", 3000)];
  for (const query of [
    "SELECT name FROM people ORDER BY name LIMIT 50",
    "SELECT name FROM people WHERE name < 'g' ORDER BY name DESC, id LIMIT 50",
    "SELECT name FROM people WHERE age = 3 AND (name, id) > ('cB', 1) ORDER BY name LIMIT 50",
    "SELECT name FROM people WHERE age IN (3, 4) ORDER BY name LIMIT 50",
    "SELECT name FROM people WHERE name LIKE 'aB%'",
    "SELECT name FROM people WHERE name = 'aBaa'",
    "SELECT min(name), max(name) FROM people",
    "SELECT p.id FROM blocked b JOIN people p USING (name) WHERE b.id = 1",
  ]) {
    const [one, other] = [await plain.select(query), await collated.select(query)];
    assert(other.rowsRead <= Math.min(300, 2 * one.rowsRead), `${query}: ${other.rowsRead}, ${one.rowsRead}`);
  }
});

test("an index finds the texts that are equal in a loose collation, also for a join", async () => {
  const stores = openPeople("utf8mb4_0900_ai_ci", 3000);
  for (const query of [
    "SELECT id FROM people WHERE name = 'EAAA'",
    "SELECT id FROM people WHERE name IN ('EAAA', 'x') ORDER BY name LIMIT 5",
    "SELECT id FROM people WHERE name LIKE 'eaaA%'",
    "SELECT p.id FROM blocked b JOIN people p ON p.name = b.name WHERE b.id = 4",
  ]) {
    const { rows, rowsRead } = await stores.select(query);
    assert.deepEqual(rows, [[4]], query);
    assert(rowsRead <= 3, `${query}: ${rowsRead}`);
  }
});

test("random queries have the same rows with indexes as without", async () => {
  const text = (): string => pick(["a", "A", "á", "b", "B", "ch", "h"]) + pick(["", "", " ", "a", "A"]);
  for (const collation of ["cs-x-icu", "utf8mb4_general_ci", "utf8mb4_0900_ai_ci", "ja-x-icu"]) {
    const names = Array.from({ length: 80 }, (_, id) => (id % 20 === 19 ? null : text()));
    const stores = openPeople(collation === "ja-x-icu" ? "C" : collation, 80, (id) => names[id] ?? null);
    const name = (): string =>
      pick(["p.name", "p.name", "p.name", 'p.name COLLATE "C"', `p.name COLLATE "${collation}"`]);
    const term = (): string =>
      pick([
        `${name()} ${pick(["=", "=", "<", ">="])} '${text()}'`,
        `p.name = '${text()}' COLLATE "C"`,
        `${name()} IN ('${text()}', '${text()}')`,
        `${name()} LIKE '${text()[0]}%'`,
        `starts_with(p.name, '${text()}')`,
        `p.age ${pick(["=", "<"])} 3`,
        "p.name IS NULL",
      ]);
    for (let count = 0; count < 60; count++) {
      const from = pick([
        "people p",
        "people p",
        `blocked b JOIN people p ON ${name()} ${pick(["=", "=", ">"])} b.name AND b.id = 2`,
      ]);
      const where = pick([term(), `${term()} AND ${term()}`, `${term()} OR ${term()}`]);
      const query = pick([
        `SELECT p.id FROM ${from} WHERE ${where} ORDER BY ${name()}${pick(["", " DESC", " NULLS FIRST"])}, p.id LIMIT 6`,
        `SELECT p.id FROM ${from} WHERE ${where} ORDER BY p.id LIMIT 6`,
        `SELECT count(*) FROM ${from} WHERE ${where} GROUP BY p.name ORDER BY p.name LIMIT 3`,
        `SELECT upper(min(${name()})) = 'B' FROM ${from} WHERE ${where}`,
      ]);
      assert.deepEqual(
        (await stores.select(query)).rows,
        (await stores.select(query, false)).rows,
        `${collation} ${query}`,
      );
    }
  }
});

test("EXPLAIN advises an index for an order in a collation", () => {
  assert.deepEqual(openPeople("en-x-icu", 9).advise("SELECT * FROM blocked ORDER BY name LIMIT 5"), [
    "CREATE INDEX ON blocked (name);",
  ]);
});
