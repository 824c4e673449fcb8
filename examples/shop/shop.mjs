/**
 * A shop: orders in PostgreSQL, totals in a materialized view, a cache in Redis, a table for DuckDB, and a live web
 * page. Each `samsa` command is printed before it runs, so you can type the same yourself. See README.md.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { openPostgres, openRedis } from "./databases.mjs";
import { servePage } from "./page-server.mjs";
import { startSamsa } from "./samsa.mjs";

const cities = ["Oslo", "Prague", "Lisbon", "Kraków"];
const changesMax = Number(process.env.SHOP_CHANGES ?? Number.POSITIVE_INFINITY);

const stopping = new AbortController();
for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(signal, () => stopping.abort());

try {
  await using cleanups = new AsyncDisposableStack();
  await runShop(cleanups, stopping.signal);
} catch (error) {
  if (!stopping.signal.aborted) {
    const { message } = error instanceof SuppressedError ? error.suppressed : error;
    console.error(`\n${message}`);
    process.exitCode = 1;
  }
}

/** @param {AsyncDisposableStack} cleanups @param {AbortSignal} signal */
async function runShop(cleanups, signal) {
  const folder = mkdtempSync(join(tmpdir(), "samsa-shop-"));
  cleanups.defer(() => rmSync(folder, { recursive: true, force: true }));
  const postgres = await openPostgres(cleanups);
  const redis = await openRedis(cleanups);

  // This fails if the database has such a table, so only the shop's own one is ever dropped.
  await postgres.query(`CREATE TABLE public.orders (
    id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
    city text NOT NULL,
    price numeric(10,2) NOT NULL,
    placed timestamptz NOT NULL DEFAULT now())`);
  cleanups.defer(async () => void (await postgres.query("DROP TABLE public.orders")));
  await postgres.query(
    "INSERT INTO public.orders (city, price) VALUES ('Oslo', 9.00), ('Oslo', 100.00), ('Prague', 12.30)",
  );

  const { samsa, addresses, firstRecordOf } = await startSamsa(cleanups, folder, process.argv.slice(2), signal);

  const settings = ["table.include.list=public.orders", "value.converter=avro"];
  await samsa("connect", "copy", "shop", postgres.url, ...settings, "--to", "tables");
  // This drops the replication slot, which would keep the database's log for ever.
  cleanups.defer(() => samsa("connect", "remove", "shop"));
  // SQL takes the columns and their types from a record.
  await firstRecordOf("shop.public.orders");
  await samsa("sql", "--execute", "CREATE TABLE orders WITH (KAFKA_TOPIC='shop.public.orders');");
  await samsa(
    "sql",
    "--execute",
    "CREATE MATERIALIZED VIEW totals AS SELECT city, count(*) AS orders, sum(price) AS total FROM orders GROUP BY city;",
  );
  await samsa("connect", "add", "cache", "redis", `url=${redis.url}`, "topics=totals");
  const page = await servePage(cleanups, addresses.web);

  console.log(`
The shop is open. An order is added, changed or deleted every second. Ctrl-C stops it and removes its data.

  live page   ${page}
  console     ${addresses.console}
  PostgreSQL  psql ${postgres.shownUrl} -c 'SELECT * FROM orders'
  Redis       redis-cli -u ${redis.shownUrl} GET totals:Oslo
  DuckDB      duckdb -c "ATTACH 'samsa' AS samsa (TYPE iceberg, ENDPOINT '${addresses.tables}', AUTHORIZATION_TYPE 'none');
                SELECT city, sum(price) FROM samsa.kafka.\\"shop.public.orders\\" GROUP BY city"
`);

  for (let change = 1; ; change++) {
    if (change <= changesMax) await postgres.query(statementFor(change));
    if (change === changesMax) console.log(`All ${changesMax} changes are made.`);
    await sleep(1000, undefined, { signal });
  }
}

/** @param {number} change */
function statementFor(change) {
  const city = cities[Math.floor(Math.random() * cities.length)];
  if (change % 5 === 0) return "DELETE FROM public.orders WHERE id = (SELECT max(id) FROM public.orders)";
  if (change % 3 === 0)
    return `UPDATE public.orders SET city = '${city}' WHERE id = (SELECT max(id) FROM public.orders)`;
  return `INSERT INTO public.orders (city, price) VALUES ('${city}', round((1 + random() * 99)::numeric, 2))`;
}
