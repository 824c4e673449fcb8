/** `postgresql-sink` and Iceberg tables read materialized views. PostgreSQL computes the expected rows. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { after, test } from "node:test";
import { silentLogger } from "@samsa/env";
import { openSqlService } from "@samsa/sql";
import { openReaders } from "../tables/table-readers.ts";
import { eventuallyEquals } from "./conditions.ts";
import { eventually } from "./copied-database.ts";
import { startCopyingNode } from "./migrations/copying-node.ts";
import { PostgresServer } from "./postgres-server.ts";

const postgres = await PostgresServer.start();
const { node, connector, untilHealthy, inPostgres, untilCopyHas } = await startCopyingNode(postgres);
const stateDirectory = join(node.setup.directory, "sql");
const service = await openSqlService({ brokers: node.setup.bootstrap, stateDirectory, logger: silentLogger });
const readers = openReaders();
after(async () => {
  for (const each of [readers, service, node]) await each[Symbol.asyncDispose]();
  await postgres.close();
});

const run = (text: string) => service.execute(text, { properties: new Map(), variables: new Map() });
const inCopy = (statement: string) => inPostgres("copy", statement);
/** `compared` needs the right types, and has the same text in PostgreSQL and DuckDB. */
const views = Object.entries({
  cities: {
    query: "SELECT city, sum(price) AS total, avg(price) AS mean, sum(price) / sum(id) AS share FROM orders GROUP BY 1",
    compared: "coalesce(city, '-'), total + 1, round(mean, 6), round(share, 6)",
  },
  moments: {
    query: "SELECT city, ts, count(*) AS n FROM orders GROUP BY 1, 2",
    compared: "coalesce(city, '-'), extract(epoch FROM ts)::bigint, n + 1",
  },
  keyless: { query: "SELECT price FROM orders WHERE city IS NOT NULL", compared: "price + 1" },
});
const keys = `SELECT conrelid::regclass::text, pg_get_constraintdef(oid) FROM pg_constraint
  WHERE contype IN ('p', 'u') AND conrelid::regclass::text IN ('cities', 'moments', 'keyless') ORDER BY 1`;

async function upsertAndCompare(...rows: string[]): Promise<void> {
  for (const row of rows) {
    await inCopy(`DELETE FROM orders WHERE id = ${Number.parseInt(row, 10)}; INSERT INTO orders VALUES (${row})`);
    await run(`INSERT INTO orders VALUES (${row});`);
  }
  for (const [name, { query, compared }] of views) {
    const from = (source: string): string =>
      `SELECT concat_ws(' ', ${compared}) COLLATE "C" FROM ${source} v ORDER BY 1`;
    const expected = await inCopy(from(`(${query})`));
    await untilCopyHas(from(name), expected);
    const ofTable = { engine: "duckdb", catalog: node.catalog, sql: from(`samsa.kafka.${name}`) } as const;
    await eventuallyEquals(() => readers.query(ofTable).then((found) => found.flat(), String), expected);
  }
}

test("copies of views get their rows, types and primary keys", async () => {
  const table = "CREATE TABLE orders (id INT PRIMARY KEY, city VARCHAR, price DECIMAL(10, 2), ts TIMESTAMP)";
  await inPostgres("postgres", "CREATE DATABASE copy");
  await inCopy(`${table}; CREATE PUBLICATION everything FOR ALL TABLES`);
  await run(`${table} WITH (KAFKA_TOPIC = 'orders', FORMAT = 'JSON', PARTITIONS = 2);`);
  for (const [name, { query }] of views) await run(`CREATE MATERIALIZED VIEW ${name} AS ${query};`);
  await Promise.all(views.map(([name]) => node.topics("alter", name, "--table", "--latest")));
  const topics = views.map(([name]) => name).join();
  const config = { "connector.class": "postgresql-sink", url: postgres.url("copy"), topics, "tasks.max": "2" };
  await eventually(() => connector("PUT", "views/config", config));
  await upsertAndCompare(
    "1, 'Oslo', 9.10, '2026-01-01T10:00:00'",
    "2, 'Oslo', 9.10, '2026-01-02T10:00:00'",
    "3, 'null', 1, '2026-01-01'",
  );
  assert.deepEqual(await inCopy(keys), [
    "cities,PRIMARY KEY (city)",
    "keyless,PRIMARY KEY (_key)",
    "moments,PRIMARY KEY (city, ts)",
  ]);
});

test("copies of views insert, update and delete rows with NULL in their keys", async () => {
  // The first is like a table of 0.9, and the second has only its mark.
  await inCopy(
    "COMMENT ON CONSTRAINT cities_pkey ON cities IS NULL; UPDATE samsa_connect_tables SET topic = topic WHERE topic = 'moments'",
  );
  await upsertAndCompare("2, NULL, 5, NULL", "4, 'Oslo', 2, NULL");
  await upsertAndCompare("1, NULL, 7, NULL", "5, NULL, 3, '2026-01-01'");
  await upsertAndCompare("1, 'Lund', 7, NULL", "2, 'Lund', 7, NULL", "5, 'Oslo', 3, '2026-01-01'");
  assert.deepEqual(await inCopy(keys), [
    "cities,UNIQUE (city)",
    "keyless,PRIMARY KEY (_key)",
    "moments,UNIQUE (city, ts)",
  ]);
  await untilHealthy("views");
});

test("a user's primary key stays: the row with NULL is reported, and the others are written", async () => {
  await inCopy("CREATE TABLE own (city text DEFAULT '' PRIMARY KEY)");
  const config = { "connector.class": "postgresql-sink", url: postgres.url("copy"), topics: "cities" };
  await eventually(() => connector("PUT", "own/config", { ...config, "table.name.format": "own" }));
  await run("INSERT INTO orders VALUES (6, NULL, 1, NULL); INSERT INTO orders VALUES (7, 'Rome', 1, NULL);");
  await untilCopyHas(`SELECT city FROM own ORDER BY city COLLATE "C"`, ["Lund", "Oslo", "Rome", "null"]);
  await eventually(async () =>
    assert.match(JSON.stringify(await connector("GET", "own/status")), /primary key of public.own refuses/),
  );
  assert.deepEqual(await inCopy("SELECT conrelid::regclass::text FROM pg_constraint WHERE conname = 'own_pkey'"), [
    "own",
  ]);
});
