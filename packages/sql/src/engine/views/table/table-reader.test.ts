/** What views over stored tables cost. The simulation's `shared-views-seeded.slow.test.ts` checks their results. */
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import type { Row } from "../../../common/values/sql-value.ts";
import { SharedCircuits } from "../../../testing/views/shared-circuits.ts";
import { currentResult } from "../../dataflow/operators/result-rows.ts";
import { rowsPrefix } from "../task/result-indexes.ts";
import type { ResultStore } from "../task/result-store.ts";
import { slice } from "../task/whole-circuit.ts";
import { recentSteps, type TableHistory } from "./table-history.ts";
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

/** Returns the most old entries that the customers have had while the view took no step. */
async function keptBesideLaggingView(
  t: TestContext,
  isRunning: boolean,
  rowsOf: (step: number) => Row[],
): Promise<number> {
  const shop = openShop(t, 1);
  const customers = shop.tables.get("CUSTOMERS") as TableHistory;
  await shop.catchUp();
  let sizeMax = 0;
  for (let step = 1; step <= 100; step++) {
    shop.write({ CUSTOMERS: rowsOf(step) });
    customers.save(step, () => isRunning);
    sizeMax = Math.max(sizeMax, customers.size);
  }
  shop.write({ CUSTOMERS: customersNamed("new") });
  await shop.catchUp();
  assert.deepEqual(
    Array.from(shop.views.get("V0")?.result?.scan(rowsPrefix) ?? [], ([, entry]) => currentResult(entry).value),
    orders.map(([id, customer]) => [id, `new${customer}`]),
  );
  return sizeMax;
}

test("a table keeps one old version of each row for a paused view", async (t) => {
  assert.equal(await keptBesideLaggingView(t, false, (step) => customersNamed(`${step}`)), customerCount);
});

test("a table keeps nothing of a row that has come and gone beside a paused view", async (t) => {
  assert.equal(await keptBesideLaggingView(t, false, (step) => [[100 + step, "queued"], [99 + step]]), 1);
});

const largeCustomers = (step: number): Row[] => customersNamed(`${step}`.padEnd(1000));

test("a table keeps its recent steps for a running view that is behind", async (t) => {
  assert.equal(await keptBesideLaggingView(t, true, largeCustomers), 100 * customerCount);
});

test("a table forgets its recent steps beyond their limit in bytes, and the view catches up", async (t) => {
  t.mock.property(recentSteps, "bytesMax", 50_000);
  const kept = await keptBesideLaggingView(t, true, largeCustomers);
  assert(kept <= 10 * customerCount, `${kept} old rows`);
});
