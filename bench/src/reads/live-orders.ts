/** The live query of the README over many orders, beside a materialized view of the same SELECT. */
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { connectSql, type LiveQuery, type SqlClient } from "@samsa/sql/live";
import { type Baseline, type BenchmarkResult, compareWithLimits } from "../report.ts";
import type { BenchmarkRow } from "../rows.ts";
import { psql, readFresh, type Servers } from "./servers.ts";
import { produce } from "./tracker.ts";

interface Sales {
  readonly item: string;
  readonly sold: number;
}

const baseline: Baseline = { key: "view", title: "with a materialized view" };
const [items, ordersPerStep, steps, stepMs, timeoutMs] = [20, 200, 30, 100, 300_000];
const compared: Readonly<Record<string, BenchmarkRow>> = {
  load: { work: "the first result of the README's live query", unit: "ms", ratio: { needed: 1.5, aim: 1 } },
  change: { work: "a new order with that query", unit: "µs", ratio: { needed: 1.5, aim: 1 } },
};

export async function compareLiveQuery(
  servers: Servers,
  rows: number,
): Promise<{ readonly results: BenchmarkResult[]; readonly baseline: Baseline }> {
  const { samsa } = servers;
  let orders = 0;
  const order = (count: number): Promise<unknown> =>
    produce(servers, "orders", count, () => ({ id: orders, item: `item ${10 + (orders++ % items)}` }));
  async function reachAllOrders(query: LiveQuery<Sales>): Promise<void> {
    const expected = Array.from({ length: items }, (_, at) => ({
      item: `item ${10 + at}`,
      sold: Math.ceil((orders - at) / items),
    }));
    for (const endMs = performance.now() + timeoutMs; ; await sleep(20)) {
      const { rows, error } = query.getSnapshot();
      assert.ifError(error);
      if (rows.reduce((sum, { sold }) => sum + sold, 0) === orders) return assert.deepEqual(rows, expected);
      assert(performance.now() < endMs, "The live query lacks orders.");
    }
  }
  async function follow(open: (db: SqlClient) => Promise<LiveQuery<Sales>>): Promise<Map<string, number>> {
    using stack = new DisposableStack();
    const db = stack.adopt(connectSql({ url: servers.httpUrl }), (each) => each.close());
    const start = samsa.cpuSeconds();
    const query = await open(db);
    stack.defer(query.subscribe(() => {}));
    await reachAllOrders(query);
    const loadMs = 1000 * (samsa.cpuSeconds() - start);
    const change = async (): Promise<number> => {
      const before = samsa.cpuSeconds();
      for (let step = 0; step < steps; step++) await Promise.all([order(ordersPerStep), sleep(stepMs)]);
      await reachAllOrders(query);
      return (1e6 * (samsa.cpuSeconds() - before)) / (steps * ordersPerStep);
    };
    // The first changes warm up.
    await change();
    return new Map(Object.entries({ load: loadMs, change: await change() }));
  }
  await psql(samsa, "CREATE TABLE orders (id int PRIMARY KEY, item text) WITH (STORED = true)");
  await order(rows);
  await readFresh(samsa, "SELECT 1 FROM orders LIMIT 1");
  const alone = await follow(
    async (db) => db.live`SELECT item, count(*)::int AS sold FROM orders GROUP BY item ORDER BY item`,
  );
  const withView = await follow(async (db) => {
    await psql(samsa, "CREATE MATERIALIZED VIEW sales AS SELECT item, count(*)::int AS sold FROM orders GROUP BY item");
    return db.live`SELECT * FROM sales ORDER BY item`;
  });
  const round = new Map(Object.entries({ samsa: alone, [baseline.key]: withView }));
  return { results: compareWithLimits([round], compared, baseline), baseline };
}
