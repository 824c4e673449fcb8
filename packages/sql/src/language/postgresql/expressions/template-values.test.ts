/** The rows are those that the driver `pg` gets from PostgreSQL, except where that refuses a number. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { MemoryStores } from "../../../testing/views/memory-stores.ts";
import type { Parameter } from "../../statements/template.ts";

const stores = new MemoryStores(
  `CREATE TABLE t (id int PRIMARY KEY, code text, discount real, paid boolean, data jsonb);
  CREATE MATERIALIZED VIEW orders WITH (TASKS = 1) AS SELECT * FROM t;
  CREATE INDEX ON orders (code); CREATE INDEX ON orders (discount);`,
  {
    orders: [
      { id: 1, code: "7", discount: 0.1, paid: true, data: '{"a": [7], "gift": true}' },
      { id: 2, code: "-8", discount: 0.7, paid: false, data: '{"a": [8]}' },
    ],
  },
);

const cases: readonly (readonly [condition: string, value: Parameter, ids: readonly number[]])[] = [
  ["code = ?", 7, [1]],
  ["? = code", -8, [2]],
  ["code IN (?)", [7, 9], [1]],
  ["code IN (?)", Array.from({ length: 200 }, (_, at) => at), [1]],
  ["code = ANY(?)", [7, null], [1]],
  ["code LIKE ?", 7, [1]],
  ["coalesce(data->>'none', ?) = code", 7, [1]],
  ["data->>'gift' = ?", true, [1]],
  ["data->'a'->0 = ?", 8, [2]],
  ["paid = ?", 1, [1]],
  ["discount <= ?", 0.1, [1]],
  ["discount >= ?", 0.7, [2]],
  ["discount BETWEEN 0 AND ?", 0.1, [1]],
  ["discount IN (?)", [0.1, 0.2], [1]],
  ["discount = ANY(?)", [0.1, 0.2], [1]],
  ["(discount, id) = (?, 1)", 0.1, [1]],
  ["discount - ? = 0", 0.1, [1]],
  ["discount <= ?::numeric", 0.1, []],
  ["discount <= 0.1 AND id = ?", 1, []],
  ["id < ?", 1.5, [1]],
  ["id * ? = 3", 1.5, [2]],
  ["id = ANY(?)", [2, 3], [2]],
  ["data->'a'->>? = '7'", 0, [1]],
];

test("a template's number or boolean takes the type of its place, with and without an index", async () => {
  for (const [condition, value, ids] of cases)
    for (const usesStores of [true, false]) {
      const text = `SELECT id FROM orders WHERE ${condition}`;
      const { rows } = await stores.selectTemplate(text.split("?"), [value], usesStores);
      assert.deepEqual(rows.flat(), ids, condition);
    }
});

test("a number without a place keeps its type, and one in the text never adapts", async () => {
  assert.deepEqual((await stores.selectTemplate(["SELECT ", " + ", " FROM orders LIMIT ", ""], [1, 2, 1])).rows, [[3]]);
  await assert.rejects(async () => stores.select("SELECT id FROM orders WHERE code = 7"), /do not match/);
});
