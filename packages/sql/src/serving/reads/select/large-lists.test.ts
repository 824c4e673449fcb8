/** An aggregate counts the memory of a list before it builds it. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { continuousPercentile, discretePercentile } from "../../../language/postgresql/functions/lists.ts";
import { MemoryStores } from "../../../testing/views/memory-stores.ts";
import { QueryMemory } from "../query-memory.ts";

const rowCount = 1000;
const stores = new MemoryStores(
  `CREATE TABLE t (id int PRIMARY KEY); CREATE MATERIALIZED VIEW notes WITH (TASKS = 1) AS SELECT * FROM t;`,
  { notes: Array.from({ length: rowCount }, (_, id) => ({ id })) },
);
const [note, longNote] = ["repeat('n', 1000)", "repeat('n', 1000000)"];

for (const needsOperators of [false, true]) {
  const on = needsOperators ? "on operators" : "on cursors";
  const select = (text: string, bytesMax?: number) =>
    stores.select(text, true, { needsOperators, memory: new QueryMemory(bytesMax).openAccount() });

  test(`a list needs room for its copies, and many small ones need it one at a time, ${on}`, async () => {
    const calls = ["string_agg(@, '')", "array_agg(@)", "json_agg(@)", "jsonb_agg(@)", "json_object_agg(id, @)"];
    for (const call of calls) {
      const text = `SELECT ${call.replace("@", note)} IS NULL FROM notes`;
      await assert.rejects(select(text, 4_000_000), /needs? more memory/, text);
      assert.deepEqual((await select(text, 16_000_000)).rows, [[false]], text);
    }
    const grouped = `SELECT json_agg(${note}) IS NULL FROM notes GROUP BY id % 50`;
    assert.equal((await select(grouped, 6_000_000)).rows.length, 50);
  });

  test(`a repeated value counts once with DISTINCT, ${on}`, async () => {
    const text = `SELECT cardinality(array_agg(DISTINCT ${note})) FROM notes`;
    assert.deepEqual((await select(text, 2_000_000)).rows, [[1]]);
  });
}

test("a query ends as soon as a list is above its limit, and is not run again", async () => {
  const log = Object.assign(() => assert.fail("The limit is no error of a row."), { failsAtErrors: true });
  const text = `SELECT json_agg(${longNote}) FROM notes`;
  await assert.rejects(stores.select(text, true, { log }), /more than the limit of 134217728 bytes/);
});

test("a percentile of more values than it keeps reads them again", () => {
  const values = {
    *[Symbol.iterator]() {
      for (let value = 0; value < 200_000; value++) yield [value, 1] as const;
    },
  };
  assert.deepEqual([continuousPercentile(values, 0.75, 6), discretePercentile(values, 0.75)], [149_999.25, 149_999]);
});
