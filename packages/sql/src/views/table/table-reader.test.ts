/** What views over stored tables cost. The simulation's `shared-views-seeded.slow.test.ts` checks their results. */
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { currentResult } from "../../dataflow/operators/result-rows.ts";
import { SharedCircuits } from "../../testing/views/shared-circuits.ts";
import type { Row } from "../../values/sql-value.ts";
import { rowsPrefix } from "../task/result-indexes.ts";
import type { ResultStore } from "../task/result-store.ts";
import { slice } from "../task/whole-circuit.ts";
import type { TableHistory } from "./table-history.ts";
import { tableReading } from "./table-reader.ts";

const [customerCount, orderCount] = [10, 200];
const customersNamed = (name: string): Row[] => Array.from({ length: customerCount }, (_, id) => [id, name + id]);
const orders = Array.from({ length: orderCount }, (_, id) => [id, id % customerCount]);

/** Its loads take many commits. */
function openShop(t: TestContext, viewCount: number): SharedCircuits {
  t.mock.property(tableReading, "chunkRows", 20);
  t.mock.property(slice, "work", 50);
  const stored = (name: string): string =>
    `WITH (KAFKA_TOPIC = '${name}', FORMAT = 'JSON', PARTITIONS = 1, STORED = true)`;
  const query = "SELECT o.id, c.name FROM orders o JOIN customers c ON c.id = o.customer";
  const shop = new SharedCircuits(`
    CREATE TABLE customers (id int PRIMARY KEY, name text) ${stored("customers")};
    CREATE TABLE orders (id int PRIMARY KEY, customer int) ${stored("orders")};
    ${Array.from({ length: viewCount }, (_, at) => `CREATE MATERIALIZED VIEW v${at} WITH (TASKS = 1) AS ${query};`).join("")}`);
  shop.write({ CUSTOMERS: customersNamed("old"), ORDERS: orders });
  return shop;
}

test("views that look up the same rows read each from the store once, and get the new rows in a later step", async (t) => {
  const shop = openShop(t, 3);
  const reads = t.mock.method((shop.tables.get("CUSTOMERS") as TableHistory).rows, "get").mock;
  await shop.catchUp();
  assert.equal(reads.callCount(), customerCount);

  const scans = t.mock.method((shop.tables.get("ORDERS") as TableHistory).rows, "visit").mock;
  shop.write({ CUSTOMERS: customersNamed("new") });
  await shop.catchUp();
  assert.equal(scans.callCount(), customerCount);

  shop.write({ ORDERS: [[orderCount, 0]] });
  await shop.catchUp();
  const expected = Array.from({ length: orderCount + 1 }, (_, id) => [id, `new${id % customerCount}`]);
  for (const { result } of shop.views.values())
    assert.deepEqual(
      Array.from((result as ResultStore).scan(rowsPrefix), ([, entry]) => currentResult(entry).value),
      expected,
    );
});

test("a view with the key of its first table loads its rows in the order of that key", async (t) => {
  const shop = openShop(t, 1);
  const writes = t.mock.method(shop.views.get("V0")?.result as ResultStore, "put").mock;
  await shop.catchUp();
  const keys = writes.calls.map((call) => call.arguments[0]);
  assert.equal(keys.length, orderCount);
  assert.deepEqual(keys, keys.toSorted());
});
