/** `npm run bench -- live [--short]`: many live queries on a large view, under writes and through a restart. */
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { connectSql, type LiveQuery, type SqlClient } from "@samsa/sql/live";
import { reportChanges, reportMemory } from "./live-measures.ts";
import { endReport, execute, print, startPipeline, stop, timeoutMs } from "./live-pipeline.ts";
import { percentile } from "./report.ts";
import { post, retry } from "./requests.ts";

/** `version` is the number of the commit that has last changed it. */
type Order = { readonly version: number };

const sizes = {
  full: { rows: 1_000_000, subscribers: 5000, changesPerSecond: 1000, warmUpSeconds: 10, seconds: 30 },
  short: { rows: 12_500, subscribers: 500, changesPerSecond: 100, warmUpSeconds: 2, seconds: 3 },
};
const ordersPerCustomer = 25;

export async function runLiveBench(isShort: boolean): Promise<void> {
  const size = isShort ? sizes.short : sizes.full;
  await using stack = new AsyncDisposableStack();
  const { shop, sqlPort, startSqlServer } = await startPipeline(
    stack,
    `CREATE TABLE orders (id int PRIMARY KEY, customer int, version int, cents int, note text);
    INSERT INTO orders SELECT id, id / ${ordersPerCustomer}, -id, id % 9999, md5(id::text) FROM generate_series(0, ${size.rows - 1}) id`,
  );
  const server = startSqlServer();
  await createView(sqlPort);
  const db = stack.adopt(connectSql({ url: `http://127.0.0.1:${sqlPort}` }), (client) => client.close());
  const queries = Array.from(
    { length: size.subscribers },
    (_, customer) => db.live<Order>`SELECT * FROM recent WHERE customer = ${customer} ORDER BY version DESC LIMIT 20`,
  );
  for (const query of queries.slice(0, 100)) await query.read();

  await reportMemory(server, async () => {
    for (const query of queries) query.subscribe(() => {});
    await reportLoading("the first rows", queries, db);
    return queries;
  });
  // The prime spreads the changes of a commit over the customers.
  const idOf = (change: number): number =>
    ((change * 7919) % queries.length) * ordersPerCustomer + Math.floor(change / queries.length);
  await reportChanges(server, queries, size, {
    perCommit: 10,
    commit: (version, changes) =>
      shop.unsafe(`UPDATE orders SET version = ${version} WHERE id IN (${changes.map(idOf)})`),
    versionOf: ({ version }) => version,
    p99MsMax: 500,
  });

  await stop(server);
  await shop.unsafe(`DELETE FROM orders WHERE customer < ${size.subscribers} AND id % ${ordersPerCustomer} = 0`);
  const restartMs = performance.now();
  startSqlServer();
  await retry(async () => String(await lookUp(db, 0)));
  print(`from the restart to the first lookup: ${Math.round(performance.now() - restartMs)} ms`);
  await reportLoading("reconnecting after that", queries, db);
  endReport(size, isShort ? undefined : { name: "live", title: "Live queries", command: "live" });
}

async function createView(port: number): Promise<void> {
  const run = (text: string) => execute(port, text);
  await retry(() => run("CREATE TABLE orders WITH (KAFKA_TOPIC = 'shop.public.orders', STORED = false);"));
  await run(`CREATE MATERIALIZED VIEW recent AS SELECT * FROM orders;
    CREATE INDEX recent_by_customer ON recent (customer, version DESC);`);
  await post(port, "samsa/wait", { name: "recent", timeoutMs });
}

async function lookUp(db: SqlClient, customer: number): Promise<number> {
  const startMs = performance.now();
  assert.deepEqual(await db.one`SELECT customer FROM recent WHERE id = ${customer * ordersPerCustomer + 1}`, {
    customer,
  });
  return performance.now() - startMs;
}

async function reportLoading(name: string, queries: readonly LiveQuery<Order>[], db: SqlClient): Promise<void> {
  const startMs = performance.now();
  const lookups: number[] = [];
  do {
    assert(performance.now() < startMs + timeoutMs, "Some queries are not loaded.");
    lookups.push(await lookUp(db, lookups.length % queries.length));
    await sleep(20);
  } while (queries.some(({ getSnapshot }) => getSnapshot().status !== "live"));
  assert(queries.every(({ getSnapshot }) => getSnapshot().rows.length === 20));
  lookups.sort((a, b) => a - b);
  const beside = `${lookups.length} lookups meanwhile: median ${percentile(lookups, 0.5)} ms, p99 ${percentile(lookups, 0.99)} ms`;
  print(`${name}: ${Math.round(performance.now() - startMs)} ms; ${beside}`);
}
