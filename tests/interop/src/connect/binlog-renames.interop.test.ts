/** Pages, views and copies through the renames of columns in MariaDB or MySQL, in the order of the guide. */
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { json } from "@samsa/client";
import type { RowDataPacket } from "mysql2";
import { BinlogServer, flavor } from "./binlog-server.ts";
import { eventuallyEquals } from "./conditions.ts";
import { eventually } from "./copied-database.ts";
import { openPage, startDeployedNode } from "./migrations/deployed-node.ts";

const server = await BinlogServer.start();
const shop = await server.connect();
const node = await startDeployedNode("shop");
const { db, kafka, connector, select, copyOf, countSnapshotRows } = node;
after(async () => {
  shop.destroy();
  await node.close();
  await server.close();
});

const migrate = (statements: string) => shop.query(statements);
const views = `CREATE MATERIALIZED VIEW per_buyer AS SELECT buyer, count(*) AS orders FROM orders GROUP BY buyer;
  CREATE MATERIALIZED VIEW revenue AS SELECT sum(total)::text AS revenue FROM orders;`;
const deploy = (text = views) => node.deploy(text);

async function assertAsInDatabase(sql: string): Promise<void> {
  const [rows] = await shop.query<RowDataPacket[]>(sql);
  assert.deepEqual(
    await select(`${sql};`),
    rows.map((row) => Object.values(row)[0]),
  );
}

async function whileStopped(statements: string): Promise<void> {
  await connector("PUT", "shop/stop");
  await eventually(async () => assert.match(await connector("GET", "shop/status"), /STOPPED.*"tasks":\[\]/));
  await migrate(statements);
  await connector("PUT", "shop/resume");
}

const openTable = (table: string) =>
  kafka.table(`shop.shop.${table}`, { key: json(), value: json<{ after: { id: number } }>() });
const rowsOf = ({ rows }: Awaited<ReturnType<typeof openTable>>) =>
  Array.from(rows.values(), ({ after }) => after).sort((one, other) => one.id - other.id);

const orders = 50;

test("no page fails through migration, deploy and restart, and a new nullable column causes no snapshot", async () => {
  const others = Array.from({ length: orders - 2 }, (_, at) => `(${at + 10}, 9, 0, '', 's3cret')`);
  await migrate(`CREATE DATABASE shop; USE shop;
    CREATE TABLE orders (id int PRIMARY KEY, buyer int, total int NOT NULL, note varchar(20), secret text, KEY (total));
    INSERT INTO orders VALUES (1, 7, 10, 'a', 's3cret'), (2, 8, 20, 'b', 's3cret'), ${others}`);
  const exclusion = { "column.exclude.list": "shop.orders.secret" };
  await connector("PUT", "shop/config", { "connector.class": flavor, url: server.url("shop"), ...exclusion });
  await eventually(() => deploy());
  const firstCopy = await copyOf("orders");
  using old = openPage(db.live`SELECT id, total FROM orders WHERE total > 1 ORDER BY id`);
  using ofView = openPage(db.live`SELECT revenue FROM revenue`);
  const rowsWith = (name: string, second: number) => [
    { id: 1, [name]: 10 },
    { id: 2, [name]: second },
  ];
  await old.shows(rowsWith("total", 20));

  await migrate(`UPDATE orders SET total = 21 WHERE id = 2; ALTER TABLE orders RENAME COLUMN total TO amount;
    ALTER TABLE orders RENAME COLUMN secret TO pin; UPDATE orders SET amount = 22 WHERE id = 2;
    alter table \`orders\` change \`note\` \`remark\` varchar(20) NULL DEFAULT NULL`);
  assert.deepEqual(await deploy(), ["replace table orders"]);
  await old.shows(rowsWith("total", 22));
  await ofView.shows([{ revenue: "32" }]);
  assert.deepEqual(await deploy(), []);
  using restarted = openPage(db.live`SELECT id, amount FROM orders WHERE amount > 1 ORDER BY id`);
  await restarted.shows(rowsWith("amount", 22));
  const first = await db.live`SELECT * FROM orders WHERE id = 1`.read();
  assert.deepEqual(first, [{ id: 1, buyer: 7, amount: 10, remark: "a" }]);
  assert.equal(await copyOf("orders"), firstCopy);

  await eventually(async () => assert.match(await connector("GET", "shop/snapshots"), /"unfinished":\[\]/));
  const before = await countSnapshotRows("orders");
  await migrate(`ALTER TABLE orders ADD COLUMN \`coupon\` VARCHAR(191) NULL; ALTER TABLE orders ADD rank2 int AFTER id;
    UPDATE orders SET coupon = 'x', amount = 24 WHERE id = 2`);
  assert.deepEqual(await deploy(), ["replace table orders"]);
  await assertAsInDatabase("SELECT concat_ws(' ', id, amount, coupon, remark) FROM orders ORDER BY id");
  await using later = await openTable("orders");
  assert.deepEqual(rowsOf(later)[0], { id: 1, buyer: 7, amount: 10, remark: "a" });
  assert.equal(await countSnapshotRows("orders"), before);

  await whileStopped(`UPDATE orders SET amount = 25 WHERE id = 2; ALTER TABLE orders CHANGE amount cents int NOT NULL;
    UPDATE orders SET cents = 26 WHERE id = 2; ALTER TABLE orders RENAME COLUMN cents TO price;
    UPDATE orders SET price = 27 WHERE id = 2`);
  assert.deepEqual(await deploy(), ["replace table orders"]);
  await old.shows(rowsWith("total", 27));
  await restarted.shows(rowsWith("amount", 27));
  await ofView.shows([{ revenue: "37" }]);
  await node.execute("REFRESH TABLE orders;");
  await assertAsInDatabase("SELECT concat_ws(' ', id, price, coupon, remark) FROM orders ORDER BY id");
});

test("another type, a former name for a new column, a swap, a key and an unlogged rename give the database's rows", async () => {
  await migrate(`CREATE TABLE forms (id int PRIMARY KEY, a decimal(5, 1), z int);
    INSERT INTO forms VALUES (1, 1.4, 9), (2, 2.6, 8)`);
  await deploy();
  for (const [statements, columns] of [
    ["ALTER TABLE forms CHANGE a b int", "id, b, z"],
    ["ALTER TABLE forms ADD a int; UPDATE forms SET a = 70 WHERE id = 2", "id, 'a', a, 'b', b, z"],
    ["ALTER TABLE forms CHANGE b z int, CHANGE z b int", "id, a, b, z"],
    [
      "SET sql_log_bin = 0; ALTER TABLE forms CHANGE z y int; SET sql_log_bin = 1; INSERT INTO forms (id) VALUES (3)",
      "id, y",
    ],
    ["ALTER TABLE forms RENAME COLUMN id TO code", "code, a, b, y"],
  ] as const) {
    await migrate(statements);
    await deploy();
    await assertAsInDatabase(`SELECT concat_ws(' ', ${columns}) FROM forms ORDER BY 1`);
  }
});

test("kafka.table gives all rows of a quiet table the new name, whether it is open or starts later", async () => {
  await migrate(
    "CREATE TABLE cities (id int PRIMARY KEY, a text); INSERT INTO cities VALUES (1, 'x'), (2, 'y'), (3, 'z')",
  );
  await deploy();
  await assertAsInDatabase("SELECT a FROM cities ORDER BY id");
  const before = await countSnapshotRows("cities");
  const rows = ["x", "y", "z"].map((name, at) => ({ id: at + 1, name }));
  await using open = await openTable("cities");
  await migrate("ALTER TABLE cities RENAME COLUMN a TO name");
  await eventuallyEquals(() => rowsOf(open), rows);
  await using later = await openTable("cities");
  assert.deepEqual(rowsOf(later), rows);
  assert.equal(await countSnapshotRows("cities"), before + 3);
});

test("a page continues while the rows are written again, also if their key has no usable order", async () => {
  await migrate(`CREATE TABLE slots (id time PRIMARY KEY, a int);
    INSERT INTO slots WITH RECURSIVE n (i) AS (SELECT 0 UNION ALL SELECT i + 1 FROM n WHERE i < 99)
      SELECT sec_to_time(x.i * 50 + y.i), 1 FROM n x, n y WHERE y.i < 50`);
  await deploy(`${views} CREATE MATERIALIZED VIEW slot_sum AS SELECT sum(a)::text AS a FROM slots;`);
  using page = openPage(db.live`SELECT a FROM slot_sum`);
  await page.shows([{ a: "5000" }]);
  await using table = await kafka.table("shop.shop.slots", { value: json<{ after: object }>() });
  await migrate("ALTER TABLE slots RENAME COLUMN a TO b; UPDATE slots SET b = 2 WHERE id = '01:00:00'");
  await page.shows([{ a: "5001" }]);
  await eventuallyEquals(() => [...table.rows.values()].filter(({ after }) => "b" in after).length, 5000);
  await page.shows([{ a: "5001" }]);
  await assertAsInDatabase("SELECT concat(count(*)) FROM slots");
});

test("maintenance and a requested snapshot empty no copy, and delete the rows that the table lacks", async () => {
  await migrate("CREATE TABLE calm (id int PRIMARY KEY); INSERT INTO calm VALUES (1), (2), (3)");
  await deploy();
  using page = openPage(db.live`SELECT id FROM calm ORDER BY id`);
  await page.shows([{ id: 1 }, { id: 2 }, { id: 3 }]);
  const deleteUnlogged = (id: number) => `SET sql_log_bin = 0; DELETE FROM calm WHERE id = ${id}; SET sql_log_bin = 1`;
  const before = await countSnapshotRows("calm");
  await migrate("OPTIMIZE TABLE calm; ALTER TABLE calm FORCE");
  await assertAsInDatabase("SELECT concat(id) FROM calm ORDER BY id");
  assert.equal(await countSnapshotRows("calm"), before);
  await migrate(`${deleteUnlogged(3)}; ALTER TABLE calm ENGINE=InnoDB`);
  await page.shows([{ id: 1 }, { id: 2 }]);
  await migrate(deleteUnlogged(2));
  await connector("POST", "shop/snapshots", { table: "shop.calm" });
  await page.shows([{ id: 1 }]);
  assert.deepEqual(await node.listDeletedKeys("calm"), ['{"id":3}', '{"id":2}']);
});
