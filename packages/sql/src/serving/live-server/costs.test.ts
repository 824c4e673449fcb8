/** The work for a changed row, and the rows that a subscriber keeps. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { sortKey } from "../../storage/stores/sort-keys.ts";
import { RowRouter } from "./row-router.ts";
import { capacityFor, RowWindow } from "./row-window.ts";

test("a row that moves reaches two of a thousand subscribers", () => {
  const router = new RowRouter<number>();
  const equalitiesOf = (customer: number) => ({ columns: [1], keys: [sortKey(customer)] });
  for (let customer = 0; customer < 1000; customer++) router.add(customer, equalitiesOf(customer));
  router.holders.add("order", 7);
  assert.deepEqual([...router.find("order", ["pen", 8])], [7, 8]);
  router.delete(8, equalitiesOf(8));
  router.holders.delete("order", 7);
  assert.equal(router.find("order", ["pen", 8]).size, 0);
});

test("a window stays small within a large step, and needs a load only after its spare rows have left", () => {
  let held = 0;
  const window = new RowWindow<number>(2, (_, weight) => {
    held += weight;
    assert(held <= 2 * capacityFor(2) + 1);
  });
  for (let id = 1000; id > 0; id--) window.set(`${id}`, { key: `${id}`, order: sortKey(id), item: id });
  for (let id = 1; id < capacityFor(2); id++) {
    assert.deepEqual(window.first(), [id, id + 1]);
    window.set(`${id}`, undefined);
  }
  window.set("late", { key: "late", order: sortKey(500), item: 500 });
  assert.equal(window.first(), undefined);
});
