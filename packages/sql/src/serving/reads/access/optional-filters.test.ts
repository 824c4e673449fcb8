/** A filter that a parameter can switch off uses its index whenever it is on. */

import assert from "node:assert/strict";
import { test } from "node:test";
import type { Row } from "../../../common/values/sql-value.ts";
import { MemoryStores } from "../../../testing/views/memory-stores.ts";

const size = 60;
const tasks = new MemoryStores(
  `CREATE TABLE t (id int PRIMARY KEY, team int); CREATE MATERIALIZED VIEW tasks WITH (TASKS = 1) AS SELECT * FROM t;
  CREATE INDEX ON tasks (team);`,
  { tasks: Array.from({ length: size }, (_, id) => ({ id, team: id === 0 ? null : Math.floor(id / 3) })) },
);
const countWhere = (condition: string): string => `SELECT count(*), min(id) FROM tasks WHERE ${condition}`;

/** The values for the teams 7 and 8, those that switch the filter off, and the number of rows then. */
const filters: Readonly<Record<string, readonly [Row, Row, Row, number]>> = {
  "($1::int IS NULL OR team = $1)": [[7], [8], [null], size],
  "(team = $1 OR $1 = 0)": [[7], [8], [0], size],
  "(NOT $1 OR team = $2)": [[true, 7], [true, 8], [false, 7], size],
  "team = coalesce($1, team)": [[7], [8], [null], size - 1],
  "team = coalesce(nullif($1::int, 0), $2, team)": [[7, 1], [0, 8], [0, null], size - 1],
  "team = CASE WHEN $1::int IS NULL THEN team ELSE $1 END": [[7], [8], [null], size - 1],
  "CASE WHEN $1::int IS NULL THEN TRUE ELSE team = $1 END": [[7], [8], [null], size],
  "CASE $1 WHEN 'all' THEN TRUE WHEN 'team' THEN team = $2 END": [["team", 7], ["team", 8], ["all", 7], size],
  "(cardinality($1::int[]) = 0 OR team = ANY($1))": [[[7]], [[8]], [[]], size],
  "(team = ANY($1) OR $1 = '{}')": [[[7]], [[8]], [[]], size],
  "('all' = ANY($1) OR team = $2)": [[["a"], 7], [[], 8], [["all"], 7], size],
  "($1 = 0 OR team = 56 / $1)": [[8], [7], [0], size],
};

for (const [condition, [seven, eight, off, all]] of Object.entries(filters))
  test(`${condition} reads only the rows of its team, and all rows while it is off`, async () => {
    const run = tasks.prepare(countWhere(condition));
    for (const [values, count, first] of [
      [seven, 3, 21],
      [off, all, size - all],
      [eight, 3, 24],
    ] as const) {
      const { rows, rowsRead } = await run(...values);
      assert.deepEqual([rows, rowsRead], [[[count, first]], count === 3 ? 3 : size]);
    }
  });

test("values that take the same branches share a plan", async () => {
  const run = tasks.prepare(countWhere("($1::int IS NULL OR team = $1)"));
  assert.deepEqual([(await run(7)).plans, (await run(8)).plans, (await run(null)).plans], [1, 1, 2]);
});

test("a condition that its values make false reads nothing", async () => {
  const run = tasks.prepare(countWhere("$1 AND id % 2 = 0"));
  assert.deepEqual(
    [(await run(false)).rowsRead, (await run(null)).rowsRead, (await run(true)).rows],
    [0, 0, [[30, 0]]],
  );
});

test("a branch that is not taken must be valid, and a constant fails only if a row needs it", async () => {
  for (const condition of ["TRUE OR nothing = 1", "CASE WHEN TRUE THEN team = 1 ELSE nothing = 1 END"])
    await assert.rejects(async () => tasks.select(countWhere(condition)), /nothing/i);
  assert.deepEqual((await tasks.select(countWhere("id >= 0 OR 1 / 0 = 1"))).rows, [[size, 0]]);
  await assert.rejects(tasks.select(countWhere("id > 0 OR 1 / 0 = 1")), /by zero/);
});

test("an OR over two tables selects the pairs for which its value is true", async () => {
  for (const kind of ["", "LEFT", "FULL"])
    for (const condition of [
      "(a.team = 1 AND b.team = 3) OR (a.team = 2 AND (b.id < 14 OR a.id = 8))",
      "(a.team = 1 AND b.id % 2 = 0) OR b.team = 7",
      "(a.id > 50 AND b.id IS NULL) OR (a.id < 2 AND b.team > 0) OR (a.id IS NULL AND b.id = 5)",
    ]) {
      const from = `FROM tasks a ${kind} JOIN tasks b ON b.id = 2 * a.id`;
      const expected = await tasks.select(`SELECT count(CASE WHEN ${condition} THEN 1 END) ${from}`);
      assert.deepEqual(
        (await tasks.select(`SELECT count(*) ${from} WHERE ${condition}`)).rows,
        expected.rows,
        condition,
      );
    }
});

test("conditions with constant parts select the rows for which their value is true", async () => {
  const truths = ["TRUE", "FALSE", "NULL", "NULL::int = 1", "team < 5"];
  const shapes = [
    "@ OR # AND id < 30",
    "NOT (@ OR #)",
    "CASE WHEN @ THEN # ELSE id = 4 END",
    "CASE WHEN @ THEN # AND id > 1 END",
  ];
  for (const shape of shapes)
    for (const [at, one] of truths.entries())
      for (const other of [truths[(at + 1) % truths.length], "team < 9"] as string[]) {
        const condition = shape.replace("@", one).replace("#", other);
        const { rows } = await tasks.select(`SELECT count(*) FROM tasks WHERE ${condition}`);
        const expected = await tasks.select(`SELECT count(CASE WHEN ${condition} THEN 1 END) FROM tasks`);
        assert.deepEqual(rows, expected.rows, condition);
      }
});
