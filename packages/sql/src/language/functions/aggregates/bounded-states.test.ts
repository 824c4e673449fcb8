/** Each row reads and writes the state of its group, so that state must not grow with the group's history. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { assertGrowth } from "@samsa/env/simulated";
import type { Row } from "../../../common/values/sql-value.ts";
import { rowValueType } from "../../../storage/formats/row-bytes.ts";
import { compileTestAggregate } from "../../../testing/call-aggregate.ts";

const rowsOf = (length: number): Row[] => Array.from({ length }, (_, index) => [index]);

for (const call of ["COUNT_DISTINCT(v)", "TOPK(v, 5)", "TOPKDISTINCT(v, 5)", "LATEST_BY_OFFSET(v, 5)"])
  test(`the state of ${call} has the same size for ten times the rows`, async () => {
    const { add } = compileTestAggregate(call, "v INT");
    await assertGrowth(300, async (size) => ({ bytes: rowValueType.encode([add(rowsOf(size))]).length }), {
      bytes: "constant",
    });
  });

test("COUNT_DISTINCT has the estimates of release 0.8, also for groups that alternate", () => {
  const { add, result } = compileTestAggregate("COUNT_DISTINCT(v)", "v INT");
  const states = [256, 257, 1000, 12_000].map((count) => add(rowsOf(count)));
  for (let round = 0; round < 2; round++)
    assert.deepEqual(
      states.map((state) => result(state)),
      [256, 257, 1001, 12_247],
    );
});
