/**
 * A shop: orders in PostgreSQL, a live page for each customer, a view that fills a cache in Redis, and tables for
 * DuckDB. Each `samsa` command is printed before it runs, so you can type the same yourself. See README.md.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { openPostgres, openRedis } from "./databases.mjs";
import { servePage } from "./page-server.mjs";
import { startSamsa } from "./samsa.mjs";

const cities = ["Oslo", "Prague", "Lisbon", "Kraków"];
const products = ["tea", "mug", "kettle", "honey"];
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

  // This fails as a whole if the database has such a table, so only the shop's own ones are ever dropped.
  await postgres.query(`
    CREATE TABLE public.orders (
      id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
      customer text NOT NULL DEFAULT 'a guest',
      city text NOT NULL,
      price numeric(10,2) NOT NULL,
      placed timestamptz NOT NULL DEFAULT now());
    CREATE TABLE public.items (
      id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
      order_id bigint NOT NULL REFERENCES public.orders ON DELETE CASCADE,
      product text NOT NULL,
      price numeric(10,2) NOT NULL);
    CREATE INDEX ON public.orders (customer, id DESC);
    CREATE INDEX ON public.items (order_id);
    INSERT INTO public.orders (customer, city, price) VALUES ('Ann', 'Oslo', 9), ('Ann', 'Oslo', 100), ('Bo', 'Prague', 12.30);
    INSERT INTO public.items (order_id, product, price) VALUES (1, 'tea', 9), (2, 'kettle', 88), (2, 'mug', 12), (3, 'honey', 12.30)`);
  cleanups.defer(async () => void (await postgres.query("DROP TABLE public.items, public.orders")));

  const { samsa, addresses } = await startSamsa(cleanups, folder, process.argv.slice(2));

  const settings = ["table.include.list=public.orders,public.items", "value.converter=avro"];
  await samsa("connect", "copy", "shop", postgres.url, ...settings, "--to", "tables");
  // This drops the replication slot, which would keep the database's log for ever.
  cleanups.defer(() => samsa("connect", "remove", "shop"));
  await samsa("psql", "-f", join(import.meta.dirname, "views.sql"));
  await samsa("connect", "add", "cache", "redis", `url=${redis.url}`, "topics=totals");
  const logIn = await servePage(cleanups, addresses.sql);

  console.log(`
The shop is open. An order is added, changed or deleted every second. Ctrl-C stops it and removes its data.

  Ann's page  ${logIn("Ann")}
  Bo's page   ${logIn("Bo")}
  console     ${addresses.console}/flow
  PostgreSQL  psql ${postgres.shownUrl} -c 'SELECT * FROM orders'
  Redis       redis-cli -u ${redis.shownUrl} GET totals:Oslo
  DuckDB      duckdb -c "ATTACH 'samsa' AS samsa (TYPE iceberg, ENDPOINT '${addresses.tables}', AUTHORIZATION_TYPE 'none');
                SELECT city, sum(price) FROM samsa.kafka.\\"shop.public.orders\\" GROUP BY city"
`);

  for (let change = 1; ; change++) {
    if (change <= changesMax) await postgres.query(transactionFor(change));
    if (change === changesMax) console.log(`All ${changesMax} changes are made.`);
    await sleep(1000, undefined, { signal });
  }
}

/** @param {number} change */
function transactionFor(change) {
  const pick = (/** @type {string[]} */ names) => names[Math.floor(Math.random() * names.length)];
  const customer = change % 2 === 0 ? "Ann" : "Bo";
  const newest = `(SELECT max(id) FROM public.orders WHERE customer = '${customer}')`;
  if (change % 7 === 0) return `DELETE FROM public.orders WHERE id = ${newest}`;
  const price = (1 + Math.random() * 99).toFixed(2);
  const addItem = `
    INSERT INTO public.items (order_id, product, price) SELECT id, '${pick(products)}', ${price} FROM public.orders WHERE id = ${newest};
    UPDATE public.orders SET price = price + ${price} WHERE id = ${newest}`;
  if (change % 3 !== 1) return addItem;
  return `INSERT INTO public.orders (customer, city, price) VALUES ('${customer}', '${pick(cities)}', 0); ${addItem}`;
}
