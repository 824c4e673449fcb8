/**
 * One of many shops gets bad rows. PostgreSQL has the same rows, but takes a *stand-in* for each value that fails in
 * Samsa. A read that Samsa serves must equal PostgreSQL's with every stand-in, so it cannot depend on a bad row. A read
 * of another shop must be served. `SAMSA_ROUNDS` sets the length.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { Kafka } from "@samsa/client";
import { testSeed as seed } from "@samsa/env/seeds";
import { createSimulation } from "@samsa/env/simulated";
import postgres, { type Sql } from "postgres";
import { startNode } from "samsa";
import { PostgresServer } from "../connect/postgres-server.ts";

const rounds = Number(process.env.SAMSA_ROUNDS ?? 30);
const { random } = createSimulation({ seed }).world("bad rows");
const [shopCount, productCount] = [8, 48];
const standIns = ["-100000", "100000", ""];
const standIn = "nullif(current_setting('test.stand_in'), '')::int";
const each = "cents / pack";

const tables = `CREATE TABLE members (name text PRIMARY KEY, shop int);
  CREATE TABLE orders (id int PRIMARY KEY, shop int, product int, count int);
  CREATE TABLE products (id int PRIMARY KEY, shop int, cents int, pack int);
  CREATE INDEX ON products (shop);
  INSERT INTO members SELECT 'm' || n, n FROM generate_series(0, ${shopCount - 1}) n`;

const views = {
  prices: `SELECT id, shop, ${each} AS price FROM products`,
  cheap: `SELECT id, shop, cents FROM products WHERE ${each} < 200`,
  totals: `SELECT shop, count(*)::int AS n, sum(${each})::int AS total FROM products GROUP BY shop`,
  bands: `SELECT shop, ${each} / 100 AS band, count(*)::int AS n FROM products GROUP BY 1, 2`,
  ranks: "SELECT id, shop, rank() OVER (PARTITION BY shop ORDER BY price)::int AS place FROM prices",
  best: "SELECT id, shop FROM prices ORDER BY price DESC NULLS LAST, id LIMIT 3",
  lines:
    "SELECT o.id, o.shop, o.count * p.price AS due FROM orders o JOIN prices p ON p.id = o.product AND p.shop = o.shop",
  bargains: `SELECT o.id, o.shop, p.id AS product FROM orders o
    LEFT JOIN (SELECT * FROM products WHERE ${each} < 200) p ON p.id = o.product AND p.shop = o.shop`,
  listed: "SELECT id, shop, price FROM prices UNION ALL SELECT -id, shop, cents FROM cheap",
  spread: `WITH sums AS (SELECT shop, sum(${each})::int AS total FROM products GROUP BY shop)
    SELECT a.shop, a.total - b.total AS lead FROM sums a JOIN sums b ON b.shop = (a.shop + 1) % ${shopCount}`,
};

/** The reads that cannot need another shop's row. */
const ownReads = (shop: number, id: number): string[] => [
  ...["prices", "cheap", "totals", "bands", "ranks", "lines", "bargains", "listed", "products"].map(
    (name) => `SELECT * FROM ${name} WHERE shop = ${shop}`,
  ),
  `SELECT * FROM prices WHERE id = ${id}`,
  `SELECT sum(price)::int FROM prices WHERE shop BETWEEN ${shop} AND ${shop}`,
  `SELECT p.* FROM members m JOIN prices p ON p.shop = m.shop WHERE m.name = 'm${shop}'`,
  `SELECT * FROM cheap WHERE shop IN (SELECT shop FROM members WHERE name = 'm${shop}')`,
  `SELECT o.id, p.price FROM orders o LEFT JOIN prices p ON p.id = o.product WHERE o.shop = ${shop}`,
  `SELECT p.id, t.total FROM members m JOIN prices p ON p.shop = m.shop JOIN totals t ON t.shop = m.shop WHERE m.name = 'm${shop}'`,
];

/** The reads that may need any row. */
const wideReads = (shop: number, badShop: number): string[] => [
  ...Object.keys(views).map((name) => `SELECT * FROM ${name}`),
  ...["best", "spread"].map((name) => `SELECT * FROM ${name} WHERE shop <> ${badShop}`),
  "SELECT count(*)::int FROM prices",
  "SELECT count(*)::int FROM cheap",
  "SELECT id FROM prices WHERE price IS NULL",
  "SELECT id FROM prices WHERE price > 50000",
  "SELECT id FROM products WHERE cents > 50000",
  "SELECT shop, n FROM totals",
  "SELECT name FROM members m WHERE NOT EXISTS (SELECT FROM cheap c WHERE c.shop = m.shop AND c.cents = 999)",
  `SELECT o.id FROM orders o LEFT JOIN cheap c ON c.id = o.product WHERE c.id IS NULL AND o.shop = ${shop}`,
  `SELECT a.id, b.total FROM cheap a JOIN totals b ON b.shop = a.shop + 1 WHERE a.shop = ${shop}`,
  `SELECT * FROM (SELECT id, shop FROM prices ORDER BY price NULLS LAST, id LIMIT 4) x WHERE shop <> ${badShop}`,
];

const textOf = async (sql: Sql, query: string, values: number[]): Promise<string> =>
  Array.from(await sql.unsafe(query, values, { prepare: values.length > 0 }).values(), String)
    .sort()
    .join(" ");

test(`bad rows of one shop fail the reads that need them, and no read of another shop (seed ${seed})`, async (t) => {
  const [node, server] = await Promise.all([startNode({ pg: true }), PostgresServer.start()]);
  const [samsa, database] = [
    `${node.pgAddress}?user=samsa`,
    `postgresql://127.0.0.1:${server.port}/postgres?user=postgres`,
  ].map((url) => postgres(url, { max: 1, onnotice: () => {} })) as [Sql, Sql];
  const kafka = new Kafka({ brokers: node.bootstrapServers });
  const producer = kafka.producer();
  t.after(async () => {
    await Promise.all([samsa.end(), database.end(), producer.close()]);
    await kafka.close();
    await Promise.all([node.stop(), server.close()]);
  });
  const onBoth = (text: string) =>
    Promise.all([samsa.unsafe(text), database.unsafe(text.replaceAll("products", "raw"))]);
  const badShop = random.integer(shopCount);
  const idIn = (shop: number): number => shop + shopCount * random.integer(productCount / shopCount);
  async function putProduct(id: number, fault: "none" | "zero" | "text"): Promise<void> {
    const [shop, cents, pack] = [id % shopCount, fault === "none" ? random.integer(900) : 999, 1 + random.integer(5)];
    const row = { shop, cents: fault === "text" ? "n/a" : cents, pack: fault === "zero" ? 0 : pack };
    await producer.send("products", { key: String(id), value: JSON.stringify(row) });
    await database.unsafe(`DELETE FROM raw WHERE id = ${id};
      INSERT INTO raw VALUES (${id}, ${shop}, ${fault === "text" ? "NULL" : cents}, ${row.pack})`);
  }
  function putOrder(id: number): Promise<unknown> {
    const shop = random.integer(shopCount);
    return onBoth(`DELETE FROM orders WHERE id = ${id}; INSERT INTO orders VALUES (${id}, ${shop}, ${idIn(shop)}, 2)`);
  }

  await onBoth(tables);
  await database.unsafe(`CREATE VIEW products AS SELECT id, shop, coalesce(cents, ${standIn}) AS cents, pack FROM raw`);
  for (let id = 0; id < productCount; id++) await putProduct(id, "none");
  for (let id = 0; id < 12; id++) await putOrder(id);
  // The first load of each view meets a bad row too.
  await putProduct(idIn(badShop), "zero");
  await samsa.unsafe("SET samsa.fresh = on");
  for (const [name, query] of Object.entries(views)) {
    const properties = name !== "bargains" && random.integer(3) === 0 ? "WITH (SHARED = false)" : "";
    await samsa.unsafe(`CREATE MATERIALIZED VIEW ${name} ${properties} AS ${query}`);
    await database.unsafe(
      `CREATE VIEW ${name} AS ${query.replaceAll(each, `coalesce(cents / nullif(pack, 0), ${standIn})`)}`,
    );
  }
  await samsa.unsafe("CREATE INDEX ON prices (shop); CREATE INDEX ON prices (price)");

  let refusals = 0;
  async function compare(query: string, mustWork: boolean, values: number[] = []): Promise<void> {
    const actual = await textOf(samsa, query, values).catch((error: Error) => error);
    if (typeof actual !== "string") {
      assert(!mustWork, `${query} has failed: ${actual}`);
      assert.match(actual.message, /by zero, in the row with|is no integer, in the row with|at offset \d+/, query);
      refusals++;
      return;
    }
    for (const value of standIns) {
      await database.unsafe(`SET test.stand_in = '${value}'`);
      assert.equal(actual, await textOf(database, query, values), `${query}, with the stand-in ${value}`);
    }
  }
  async function compareAll(isRepaired: boolean): Promise<void> {
    const other = (badShop + 1 + random.integer(shopCount - 1)) % shopCount;
    for (const query of ownReads(other, idIn(other))) await compare(query, true);
    // Both runs have one plan.
    for (const shop of [other, badShop])
      await compare("SELECT * FROM cheap WHERE shop = $1", isRepaired || shop === other, [shop]);
    const neighbour = (badShop + shopCount - random.integer(2)) % shopCount;
    for (const query of [...ownReads(badShop, idIn(badShop)), ...wideReads(neighbour, badShop)])
      await compare(query, isRepaired);
  }

  for (let round = 0; round < rounds; round++) {
    await compareAll(false);
    for (let change = 0; change < 3; change++) {
      await putProduct(
        idIn(badShop),
        (["none", "none", "none", "zero", "zero", "text"] as const)[random.integer(6)] ?? "none",
      );
      await putProduct(random.integer(productCount), "none");
      await putOrder(random.integer(20));
    }
  }
  for (let id = badShop; id < productCount; id += shopCount) await putProduct(id, "none");
  await compareAll(true);
  assert(refusals > 0);
});
