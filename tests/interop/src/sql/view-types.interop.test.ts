/**
 * PostgreSQL ─▶ connector ─▶ view ─▶ random views ─▶ their topics, `postgresql-sink` and an Iceberg table. Rows, column
 * names and types must equal PostgreSQL's. `SAMSA_SEED`, `SAMSA_QUERIES` and `SAMSA_VIEWS` choose the queries.
 */

import assert from "node:assert/strict";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { silentLogger } from "@samsa/env";
import { testSeed as seed } from "@samsa/env/seeds";
import { openSqlService } from "@samsa/sql";
import { valueToJson } from "@samsa/sql/testing";
import { createRandom } from "../../../crash/src/random.ts";
import { eventuallyEquals } from "../connect/conditions.ts";
import { eventually } from "../connect/copied-database.ts";
import { startCopyingNode } from "../connect/migrations/copying-node.ts";
import { PostgresServer } from "../connect/postgres-server.ts";
import { openReaders } from "../tables/table-readers.ts";
import { randomTypedQuery, randomTypedRow, typedEnum, typedTable } from "./typed-queries.ts";

const random = createRandom(seed);
const queryCount = Number(process.env.SAMSA_QUERIES ?? 600);
const viewCount = Number(process.env.SAMSA_VIEWS ?? 20);
const rowCount = 20;

const postgres = await PostgresServer.start();
const { node, connector, inPostgres, untilHealthy } = await startCopyingNode(postgres);
const stateDirectory = join(node.setup.directory, "sql");
const service = await openSqlService({
  brokers: node.setup.bootstrap,
  stateDirectory,
  logger: silentLogger,
  sendToConnect: async (method, path) => JSON.parse(await connector(method, `..${path}`)),
});
const [shop, copy] = [postgres.connect("shop"), postgres.connect("copy")];
after(async () => {
  for (const each of [service, node]) await each[Symbol.asyncDispose]();
  await Promise.all([shop.end(), copy.end()]);
  await postgres.close();
});

const session = {
  properties: new Map(Object.entries({ "samsa.sql.dialect": "postgresql", "samsa.view.tasks": "1" })),
  variables: new Map(),
};
const run = (text: string) => service.execute(`${text};`, session);
const texts = async (database: typeof shop, query: string, ...values: string[]): Promise<string[]> =>
  (await database.unsafe(query, values)).map((row) => Object.values(row).join(" "));

interface Result {
  /** The name and the type of each. */
  readonly columns: readonly string[];
  /** Objects in JSON. */
  readonly rows: readonly string[];
}

async function select(query: string): Promise<Result> {
  const result = await service.query(`${query};`, session, { signal: new AbortController().signal });
  assert(result.type === "rows");
  const rows: string[] = [];
  for await (const row of result.rows) rows.push(valueToJson(row.columns, { kind: "STRUCT", fields: result.columns }));
  return { columns: result.columns.map(({ name }, at) => `${name} ${result.postgresqlTypes?.[at]}`), rows };
}

async function columnsOf(database: typeof shop, table: string): Promise<string[]> {
  const query = `SELECT attname, format_type(atttypid, atttypmod) FROM pg_attribute
    WHERE attrelid = '${table}'::regclass AND attnum > 0 AND attname <> '_key' ORDER BY attnum`;
  return (await texts(database, query)).map((text) =>
    text
      .replace(/(\(\d\))? with time zone/, "tz$1")
      .replace("character varying", "varchar")
      .replace("character", "char")
      .replaceAll(/"| without time zone/g, ""),
  );
}

/** PostgreSQL reads the rows into the types of its own view, so `1.50` equals `1.5`, but `"1"` in a jsonb is not `1`. */
async function assertEqualsView(view: string, { columns, rows }: Result): Promise<void> {
  assert.deepEqual(columns, await columnsOf(shop, view));
  const differences = await texts(
    shop,
    `WITH given AS (SELECT to_jsonb(r) j FROM jsonb_populate_recordset(NULL::${view}, $1::text::jsonb) r),
          wanted AS (SELECT to_jsonb(r) j FROM ${view} r)
     (SELECT 'extra', j::text FROM (TABLE given EXCEPT ALL TABLE wanted) x ORDER BY 2 LIMIT 1) UNION ALL
     (SELECT 'lacks', j::text FROM (TABLE wanted EXCEPT ALL TABLE given) x ORDER BY 2 LIMIT 1)`,
    `[${rows.join()}]`,
  );
  assert(differences.length === 0, differences.join("\n"));
}

async function writeRows(ids: readonly number[]): Promise<void> {
  await shop.unsafe(
    `DELETE FROM items WHERE id IN (${ids}); INSERT INTO items VALUES ${ids.map((id) => randomTypedRow(random, id))}`,
  );
}

async function createView(name: string, query: string): Promise<void> {
  await shop.unsafe(`CREATE VIEW ${name} AS ${query}`);
  await run(`CREATE MATERIALIZED VIEW ${name} AS ${query}`);
}

before(async () => {
  for (const name of ["shop", "copy"]) {
    await inPostgres(
      "postgres",
      `CREATE DATABASE ${name} TEMPLATE template0 ENCODING 'UTF8' LC_COLLATE 'C' LC_CTYPE 'C.UTF-8'`,
    );
    await inPostgres(name, `ALTER DATABASE ${name} SET timezone = 'UTC'; ${typedEnum}`);
  }
  await shop.unsafe(typedTable);
  await writeRows([...Array(rowCount).keys()]);
  await eventually(() =>
    connector("PUT", "shop/config", { "connector.class": "postgresql", url: postgres.url("shop") }),
  );
  // With a listed key, the other columns are inferred from the records.
  await eventually(() => run("CREATE TABLE items (id integer PRIMARY KEY) WITH (KAFKA_TOPIC = 'shop.public.items')"));
  await createView("everything", "SELECT * FROM items");
  await eventually(async () => assertEqualsView("items", await select("SELECT * FROM everything")));
});

test("an imported table has PostgreSQL's types and random rows, and a second import changes nothing", async () => {
  const statement = "IMPORT FOREIGN SCHEMA public FROM SERVER shop INTO public OPTIONS (prefix 'shop_')";
  assert.match(JSON.stringify(await run(statement)), /Table shop_items created/);
  await assertEqualsView("items", await select("SELECT * FROM shop_items"));
  assert.match(JSON.stringify(await run(statement)), /Table shop_items unchanged/);
});

test(`${queryCount} random SELECTs over a database's types equal PostgreSQL (seed ${seed})`, async () => {
  const collated = ["en-x-icu", "sv-x-icu"].map(
    (name) =>
      `SELECT id, rank() OVER (ORDER BY "Name" COLLATE "${name}"), "Name" < 'b' COLLATE "${name}" AS early FROM items`,
  );
  const differences: string[] = [];
  for (const query of [
    ...collated,
    ...Array.from({ length: queryCount }, () => randomTypedQuery(random, "everything")),
  ])
    try {
      await shop.unsafe(`DROP VIEW IF EXISTS once; CREATE VIEW once AS ${query}`);
      await assertEqualsView("once", await select(query));
    } catch (error) {
      differences.push(`${query}\n${error}`);
    }
  assert(differences.length === 0, `${differences.length} differ:\n${differences.slice(0, 12).join("\n\n")}`);
});

test(`${viewCount} random views of a view equal PostgreSQL in their topics and in a sink (seed ${seed})`, async (t) => {
  const views = ["everything"];
  for (let number = 0; number < viewCount; number++) {
    const query = randomTypedQuery(random, "everything");
    t.diagnostic(`view${number}: ${query}`);
    await createView(`view${number}`, query);
    views.push(`view${number}`);
  }
  await connector("PUT", "copy/config", {
    "connector.class": "postgresql-sink",
    url: postgres.url("copy"),
    topics: views.join(),
  });
  const latest = new Map(views.map((view) => [view, new Map<string, string | undefined>()]));
  const consumer = node.kafka.consumer({ topics: views, from: "earliest" });
  const reading = (async () => {
    for await (const { topic, key, value } of consumer) latest.get(topic)?.set(String(key), value?.toString());
  })();
  t.after(() => Promise.all([consumer.close(), reading]));
  const compare = async (view: string): Promise<void> => {
    const rows = [...(latest.get(view)?.values() ?? [])].filter((value) => value !== undefined);
    const stored = await select(`SELECT * FROM ${view}`);
    await assertEqualsView(view, stored);
    await assertEqualsView(view, { ...stored, rows });
    // The sink creates a table for its first row.
    if (latest.get(view)?.size === 0) return;
    const copied = await texts(copy, `SELECT to_jsonb(r)::text FROM ${view} r`);
    await assertEqualsView(view, { columns: await columnsOf(copy, view), rows: copied });
  };
  for (const view of views) await eventually(() => compare(view));
  await writeRows([0, 2, 3, 5, 7, 11, 13, 19]);
  await shop.unsafe("DELETE FROM items WHERE id IN (1, 8)");
  for (const view of views) await eventually(() => compare(view));
  await untilHealthy("copy");
});

test("an Iceberg table of a view has its names, types and values", async () => {
  await using readers = openReaders();
  await createView(
    "lake",
    `SELECT id, "sentAt", seen, ref, details, amount / 7 AS share, ratio, effort, moments FROM items`,
  );
  await node.topics("alter", "lake", "--table", "--latest");
  const rowsOf = (table: string, micros: (time: string) => string): string =>
    `SELECT concat_ws(' ', id, ${['"sentAt"', "seen", "moments[1]"].map(micros)}, ref, details, round(share, 12), (ratio > 1)::int, effort) FROM ${table} ORDER BY id`;
  const expected = await texts(
    shop,
    rowsOf("lake", (time) => `(extract(epoch FROM ${time}) * 1e6)::bigint`),
  );
  const query = {
    engine: "duckdb",
    catalog: node.catalog,
    sql: rowsOf("samsa.kafka.lake", (time) => `epoch_us(${time})`),
  } as const;
  await eventuallyEquals(() => readers.query(query).then((found) => found.flat(), String), expected);
  const { columns } = await node.shown("lake");
  assert.equal(
    columns
      .flatMap(({ name, type }) => (name.startsWith("kafka_") ? [] : `${name} ${type}`))
      .sort()
      .join(),
    "details string,effort string,id int,moments list<timestamptz>,ratio float,ref uuid,seen timestamp,sentAt timestamptz,share decimal(38, 20)",
  );
});
