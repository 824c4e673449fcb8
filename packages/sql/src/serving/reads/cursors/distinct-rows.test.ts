/** The hash table of cursors tells rows apart as their sort keys do. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { seedsOf } from "@samsa/env/seeds";
import { createSimulation } from "@samsa/env/simulated";
import type { Row, SqlValue } from "../../../common/values/sql-value.ts";
import { keyOfColumns } from "../../../storage/stores/sort-keys.ts";
import { DistinctRows } from "./distinct-rows.ts";

const values: Row = [
  ...[null, true, false, 0, 0n, -0, 1, 1n, -1, -2, 0.5, 2 ** 31, 2n ** 31n, 2 ** 60, 2n ** 60n, 2n ** 60n + 1n],
  ...[10n ** 400n, Number.NaN, Number.POSITIVE_INFINITY, "", "a", "ab", "é", [], [1], [1n], [null], ["a"]],
];

for (const seed of seedsOf(3))
  test(`a row is found if its columns have the sort key of an added one, also after growth (seed ${seed})`, () => {
    const { random } = createSimulation({ seed }).world("rows");
    const pick = (): SqlValue => values[random.integer(values.length)] as SqlValue;
    const table = new DistinctRows([0, 1], seed);
    const positions = new Map<string, number>();
    for (let count = 0; count < 3000; count++) {
      const row = [pick(), count, pick()];
      const key = keyOfColumns(row, [2, 0]);
      assert.equal(table.find(row, [2, 0]), positions.get(key) ?? -1);
      if (!positions.has(key)) positions.set(key, table.add([row[2] as SqlValue, row[0] as SqlValue]));
    }
    assert(positions.size > 400, `${positions.size} keys`);
  });

test("keys with the same hash stay apart", () => {
  const table = new DistinctRows([0], 1);
  for (const value of [null, false, -2, Number.NaN]) {
    assert.equal(table.find([value], [0]), -1);
    assert.equal(table.add([value]), table.find([value], [0]));
  }
});
