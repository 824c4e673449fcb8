/** A row is compared with a subquery of several columns. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { MemoryStores } from "../../../testing/views/memory-stores.ts";

const stores = new MemoryStores(
  `CREATE TABLE t (id int PRIMARY KEY, at int); CREATE MATERIALIZED VIEW notes WITH (TASKS = 1) AS SELECT * FROM t;
  CREATE INDEX ON notes (at, id);`,
  { notes: [10, 10, 20, 20, null].map((at, index) => ({ id: index + 1, at })) },
);

test("the rows are PostgreSQL's, with and without an index", async () => {
  for (const [condition, ids] of [
    ["(at, id) < (SELECT at, id FROM notes WHERE id = 4)", [1, 2, 3]],
    ["(at, id) >= (SELECT at, id FROM notes WHERE id IN (2, 9))", [2, 3, 4]],
    ["(at, id) = (SELECT min(at), 2 FROM notes)", [2]],
    ["(at, id) <> (SELECT at, id FROM notes ORDER BY id DESC LIMIT 1)", [1, 2, 3, 4]],
    ["(at, id) < (SELECT at, id FROM notes WHERE id = 5)", []],
    ["NOT (at, id) < (SELECT at, id FROM notes WHERE id = 9)", []],
    ["(at, id) <= (SELECT 20, NULL::int)", [1, 2]],
    ["(at, id + 1) = (SELECT at, id FROM notes o WHERE o.id = n.id + 1 AND o.at > 0)", [1, 3]],
    ["(at, id) > (SELECT at, id FROM notes o WHERE o.at = n.at AND o.id <> n.id) OR id = 5", [2, 4, 5]],
  ] as const)
    for (const usesStores of [true, false]) {
      const { rows } = await stores.select(`SELECT id FROM notes n WHERE ${condition} ORDER BY id`, usesStores);
      assert.deepEqual(rows.flat(), ids, condition);
    }
});

test("the subquery runs once, and needs one row of the same width", async () => {
  const select = async (condition: string) => stores.select(`SELECT id FROM notes WHERE ${condition}`);
  for (let run = 0; run < 10; run++)
    assert.equal(
      (await select("(at, id) = (SELECT at, id FROM notes WHERE id < 5 ORDER BY random() LIMIT 1)")).rows.length,
      1,
    );
  await assert.rejects(select("(at, id) < (SELECT at, id FROM notes)"), /more than one row/);
  await assert.rejects(select("(at, id) < (SELECT at FROM notes)"), /must return 2 columns, not 1/);
});
