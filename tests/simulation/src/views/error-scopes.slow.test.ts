/** An error fails only the reads and live queries that may need its row, or the column of its event. */
import assert from "node:assert/strict";
import { type TableServers, tableScenario } from "./table-servers.ts";

const products = `CREATE TABLE products (id int PRIMARY KEY, shop text, cents int, pack int);
  INSERT INTO products VALUES (1, 'north', 600, 6), (2, 'south', 500, 5)`;

tableScenario("the live queries of other shops never see an error, on any server and after a restart", async (sql) => {
  await sql.run(`${products}; CREATE TABLE orders (id int PRIMARY KEY, product int); INSERT INTO orders VALUES (7, 1);
    CREATE MATERIALIZED VIEW prices AS SELECT id, shop, cents / pack AS price FROM products;
    CREATE MATERIALIZED VIEW totals AS SELECT shop, sum(price)::int AS total FROM prices GROUP BY shop`);
  await sql.start("two");
  const order = "SELECT price FROM orders o JOIN prices p ON p.id = o.product WHERE o.id = 7";
  const queries = [
    "SELECT price FROM prices WHERE shop = 'north'",
    "SELECT price FROM prices WHERE id = 1",
    "SELECT price FROM prices WHERE shop < 'o'",
    "SELECT total FROM totals WHERE shop = 'north'",
    order,
  ];
  const spared = queries.map((query) => sql.follow("two", query));
  const south = sql.follow("two", "SELECT total FROM totals WHERE shop = 'south'");
  for (const live of [...spared, south]) await live.reaches("[100]");
  await sql.run("UPDATE products SET pack = 0 WHERE id = 2");
  await south.reaches("invalid");
  await assert.rejects(
    sql.fresh("SELECT * FROM totals"),
    /zero, in the row with id = 2\..*acknowledge query VIEW_PRICES/,
  );
  assert.equal(await sql.fresh("SELECT count(*) FROM prices"), "2");
  // These are more rows than a progress record can list.
  await sql.run(`INSERT INTO products SELECT n, 'south', n, 0 FROM generate_series(10, 500) n;
    UPDATE products SET pack = 3 WHERE id = 1`);
  for (const live of spared) await live.reaches("[200]");
  for (const { states } of spared) assert.deepEqual(states, ["[100]", "[200]"]);
  await sql.run("UPDATE orders SET product = 10");
  await spared.at(-1)?.reaches("invalid");
  await sql.stop("two");
  await sql.stop("one");
  await sql.start("one");
  await sql.run("DELETE FROM products WHERE id > 10; UPDATE products SET pack = 1 WHERE id = 2");
  assert.equal(await sql.fresh("SELECT price FROM prices WHERE id = 1"), "200");
  await assert.rejects(sql.fresh(order), /zero/);
  await sql.run("UPDATE products SET pack = 2 WHERE id = 10");
  assert.equal(await sql.fresh("SELECT * FROM totals ORDER BY 1"), "north,200 south,505");
});

tableScenario("an error names a row that the read needs, and says when that row is repaired", async (sql) => {
  await sql.run(`${products}; INSERT INTO products VALUES (3, 'west', 3, 1), (4, 'west', 4, 1);
    CREATE TABLE orders (id int PRIMARY KEY, product int); INSERT INTO orders SELECT id, id FROM products;
    CREATE MATERIALIZED VIEW prices AS SELECT id, cents / pack AS price FROM products;
    CREATE MATERIALIZED VIEW totals AS SELECT shop, sum(cents / pack) FROM products GROUP BY shop;
    UPDATE products SET pack = 0`);
  for (const id of [1, 2, 3, 4]) {
    const order = `SELECT price FROM orders o JOIN prices p ON p.id = o.product WHERE o.id = ${id}`;
    await assert.rejects(sql.fresh(order), new RegExp(`in the row with id = ${id}\\.`));
  }
  const west = () => sql.fresh("SELECT * FROM totals WHERE shop = 'west'").catch(String);
  const named = /in the row with .*cents = (\d)/.exec(await west())?.[1];
  await sql.run(`UPDATE products SET pack = 1 WHERE cents = ${named}`);
  assert.match(await west(), /That row has changed since, but other rows still have such an error/);
});

tableScenario("a live query fails when a row fails that the view has never had", async (sql) => {
  await sql.run(`${products}; CREATE MATERIALIZED VIEW dear AS SELECT id, shop FROM products WHERE cents / pack > 500`);
  const [rows, count] = ["id", "count(*)::int"].map((item) =>
    sql.follow("one", `SELECT ${item} FROM dear WHERE shop = 'south'`),
  );
  await Promise.all([rows?.reaches(""), count?.reaches("[0]")]);
  await sql.run("UPDATE products SET pack = 0 WHERE id = 2");
  await Promise.all([rows?.reaches("invalid"), count?.reaches("invalid")]);
  await sql.run("UPDATE products SET pack = 5 WHERE id = 2");
  await Promise.all([rows?.reaches(""), count?.reaches("[0]")]);
});

tableScenario("a row that a join only looks up has one error, also if it has no match at first", async (sql) => {
  await sql.run(`${products}; UPDATE products SET pack = 0 WHERE id = 2; CREATE TABLE orders (id int PRIMARY KEY, product int);
    CREATE MATERIALIZED VIEW v AS SELECT o.id, p.shop FROM orders o JOIN products p ON p.id = o.product WHERE cents / pack > 0`);
  assert.equal(await sql.fresh("SELECT id FROM v WHERE shop = 'north'"), "");
  await sql.run("INSERT INTO orders VALUES (7, 2), (8, 2)");
  await assert.rejects(sql.fresh("SELECT id FROM v WHERE shop = 'south'"), /zero/);
  await sql.run("UPDATE products SET pack = 1");
  assert.equal(await sql.fresh("SELECT count(*) FROM v"), "2");
});

for (const isStored of [true, false])
  tableScenario(`a database's NaN fails only the reads of its shop, with STORED = ${isStored}`, async (sql) => {
    await sql.run(`CREATE TABLE t (id int PRIMARY KEY, shop text, price numeric(5,0))
        WITH (KAFKA_TOPIC = 't', PARTITIONS = 1, ENVELOPE = 'DEBEZIUM', STORED = ${isStored});
      CREATE MATERIALIZED VIEW v AS SELECT shop, sum(price) AS price FROM t GROUP BY shop`);
    const put = (id: number, shop: string, price: string) =>
      sql.put("t", { id }, { op: "u", source: {}, after: { id, shop, price } });
    await put(1, "south", "NaN");
    await put(2, "north", "7");
    for (const name of ["t", "v"]) {
      assert.match(await sql.fresh(`SELECT price::int FROM ${name} WHERE shop = 'north'`), /^7\b/);
      await assert.rejects(sql.fresh(`SELECT price FROM ${name} WHERE shop = 'south'`), /id = 1|offset 0/);
    }
    await put(1, "south", "3");
    assert.equal(await sql.fresh("SELECT sum(price)::int FROM v"), "10");
  });

tableScenario("a stored table's unreadable record fails no lookup of another key", async (sql) => {
  await sql.run(products);
  await using producer = sql.node.kafka.producer();
  await producer.send("products", { key: "2", value: "{" });
  assert.equal(await sql.fresh("SELECT shop FROM products WHERE id = 1"), "north");
  for (const condition of ["id = 2", "shop = 'north'"])
    await assert.rejects(sql.fresh(`SELECT id FROM products WHERE ${condition}`), /cannot be read/);
});

tableScenario("an acknowledgement covers its row through updates, but no row that fails in its place", async (sql) => {
  await sql.run(`${products}; UPDATE products SET pack = 0 WHERE id = 2;
    CREATE MATERIALIZED VIEW v AS SELECT id, cents, cents / pack AS price FROM products`);
  await assert.rejects(sql.fresh("SELECT * FROM v"), /id = 2.*query VIEW_V_1$/);
  await sql.on("one").problems.acknowledge("VIEW_V_1", {});
  await sql.run("UPDATE products SET cents = 7 WHERE id = 2");
  assert.equal(await sql.fresh("SELECT * FROM v WHERE id = 2"), "2,7,");
  await sql.run("UPDATE products SET pack = id - 1");
  await assert.rejects(sql.fresh("SELECT * FROM v"), /id = 1/);
});

async function skipAsAdvised(sql: TableServers, query: string): Promise<void> {
  const { message } = await sql.fresh(query).then(assert.fail, (error: Error) => error);
  const [, id = ""] =
    /offset \d+ in partition 0 of clicks.*all views.*acknowledge query (\S+)$/.exec(message) ?? assert.fail(message);
  await sql.on("one").problems.acknowledge(id, {});
}

for (const format of ["JSON", "DELIMITED"])
  tableScenario(
    `an event's bad column fails only its readers, until one command skips it, in ${format}`,
    async (sql) => {
      await sql.run(`CREATE STREAM clicks (page text, cents int, at timestamp, WATERMARK FOR at AS at) WITH (VALUE_FORMAT = '${format}');
      CREATE MATERIALIZED VIEW visits AS SELECT page, count(*) AS n FROM clicks GROUP BY page;
      CREATE MATERIALIZED VIEW staged WITH (TASKS = 2) AS SELECT max(cents) FROM clicks;
      CREATE MATERIALIZED VIEW income AS SELECT page, sum(cents) AS cents FROM clicks GROUP BY page;
      CREATE MATERIALIZED VIEW hourly AS SELECT window_start, sum(cents) AS cents
        FROM TUMBLE(clicks, at, INTERVAL '1 hour') GROUP BY window_start, window_end`);
      await using producer = sql.node.kafka.producer();
      const click = (page: string, cents: unknown, at = "2026-01-01T00:00:00") =>
        producer.send("clicks", {
          partition: 0,
          value: format === "JSON" ? JSON.stringify({ page, cents, at }) : `${page},${cents},${at}`,
        });
      await click("home", 5);
      await click("cart", "n/a");
      assert.equal(await sql.fresh("SELECT * FROM visits ORDER BY 1"), "cart,1 home,1");
      assert.equal(await sql.read("SELECT count(page) FROM clicks"), "2");
      for (const name of ["clicks", "income"]) {
        assert.equal(await sql.fresh(`SELECT cents FROM ${name} WHERE page = 'home'`), "5");
        await assert.rejects(sql.fresh(`SELECT cents FROM ${name} WHERE page = 'cart'`), /offset 1 in partition 0/);
      }
      await assert.rejects(sql.fresh("SELECT * FROM staged"), /offset 1/);
      await skipAsAdvised(sql, "SELECT cents FROM hourly");
      await sql.run("CREATE MATERIALIZED VIEW later AS SELECT sum(cents) FROM clicks");
      for (const query of ["cents FROM hourly", "cents FROM income", "* FROM staged", "* FROM later"])
        assert.equal(await sql.fresh(`SELECT ${query}`), "5");
      await click("home", "many");
      assert.equal(await sql.fresh("SELECT cents FROM income WHERE page = 'cart'"), "");
      await assert.rejects(sql.fresh("SELECT * FROM later"), /offset 2/);
    },
  );
