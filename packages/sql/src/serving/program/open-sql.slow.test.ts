/** Views in programs. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { silentLogger } from "@samsa/env";
import { startTestNodeFixture } from "../../../tools/node-fixture.ts";
import { openSql } from "./index.ts";

const { brokers, kafka, directory } = await startTestNodeFixture();
const options = { brokers, stateDirectory: directory, logger: silentLogger };

test("changes tells a deletion from an insertion, with and without a key and in both dialects", async () => {
  await using db = (await openSql({ ...options, dialect: "ksqldb" })).with({
    properties: { "auto.offset.reset": "earliest" },
  });
  await db.run`CREATE TABLE orders (id INT PRIMARY KEY, item VARCHAR) WITH (KAFKA_TOPIC='orders', FORMAT='JSON', PARTITIONS=1);
    CREATE MATERIALIZED VIEW items AS SELECT id, item FROM orders; INSERT INTO orders VALUES (1, 'pen');`;
  const cases = [
    [db.changes`SELECT item FROM items EMIT CHANGES`, { item: "pen" }, { item: "pen" }],
    [db.changes`SELECT id, item FROM items EMIT CHANGES`, { id: 1, item: "pen" }, { id: 1, item: null }],
    [db.changes`SELECT id, item FROM orders EMIT CHANGES`, { ID: 1, ITEM: "pen" }, { ID: 1, ITEM: null }],
  ] as const;
  for (const [changes, row] of cases) assert.deepEqual((await changes.next()).value, { row, isDeletion: false });
  await kafka.producer().send("orders", { key: "1", value: null });
  for (const [changes, , row] of cases) {
    assert.deepEqual((await changes.next()).value, { row, isDeletion: true });
    await changes.return();
  }
});

test("a live query fails above its limit of rows, while EMIT CHANGES returns them all", async (t) => {
  await using db = await openSql({ ...options, serviceId: "live" });
  await db.run`CREATE TABLE sizes (id int PRIMARY KEY, size int); INSERT INTO sizes VALUES (1, 10001);
    CREATE MATERIALIZED VIEW numbers AS SELECT n FROM sizes, generate_series(1, size) n;`;
  const [all, last] = [db.live`SELECT n FROM numbers`, db.live`SELECT n FROM numbers ORDER BY n DESC LIMIT 1`];
  const eventually = (check: () => void) => t.waitFor(check, { timeout: 60_000 });
  for (const query of [all, last]) query.subscribe(() => {});
  await eventually(() => assert.match(String(all.getSnapshot().error), /can have 10000 rows/));
  assert.equal(new Set((await db.all`SELECT n FROM numbers EMIT CHANGES LIMIT 10001`).map(({ n }) => n)).size, 10_001);
  await db.run`UPDATE sizes SET size = 2 WHERE id = 1`;
  await eventually(() => assert.deepEqual(last.getSnapshot().rows, [{ n: 2 }]));
  await eventually(() => assert.equal(all.getSnapshot().rows.length, 2));
});

test("a program has PostgreSQL's dialect and stored tables, until its service gets a stream of ksqlDB's", async () => {
  const own = { ...options, serviceId: "plain" };
  {
    await using db = await openSql(own);
    await db.run`CREATE TABLE sums (id int PRIMARY KEY, n int); INSERT INTO sums VALUES (1, 2000000000), (2, 2000000000)`;
    assert.deepEqual(await db.all`SELECT sum(n) FROM sums`, [{ sum: 4_000_000_000 }]);
    assert.match(JSON.stringify(await db.run`EXPLAIN SELECT n FROM sums WHERE id = 1`), /USING KEY \(id\)/);
    await db.run`SET samsa.sql.dialect = ksqldb; CREATE STREAM old (n INT) WITH (KAFKA_TOPIC = 'sums', FORMAT = 'JSON')`;
  }
  await assert.rejects(openSql(own), { code: "BAD_OPTION", message: /because OLD was created in ksqlDB's dialect/ });
  {
    await using db = await openSql({ ...own, dialect: "auto" });
    await db.run`DROP STREAM old`;
  }
  await (await openSql(own)).close();
});

test("a program that closes at once gets no warning", async () => {
  const warnings: string[] = [];
  const logger = { ...silentLogger, warn: (message: string) => void warnings.push(message) };
  await (await openSql({ brokers, stateDirectory: directory, logger, serviceId: "brief" })).close();
  // The requests that the close has interrupted fail within a round trip.
  await kafka.admin().groups.list();
  assert.deepEqual(warnings, []);
});

test("insert writes all rows of an array or none, and keeps the zeros of a numeric", async () => {
  await using db = await openSql({ ...options, serviceId: "lists" });
  await db.run`CREATE TABLE parts (id int PRIMARY KEY, price numeric CHECK (price > 0));
    CREATE STREAM sales (id int, price numeric NOT NULL)`;
  const valid = { id: 1, price: "1.50" };
  for (const refused of [valid, { id: 2, price: 0 }, { id: "two" }])
    await assert.rejects(db.insert("parts", [valid, refused]));
  for (const refused of [{ id: 2 }, { id: "two" }]) await assert.rejects(db.insert("sales", [valid, refused]));
  assert.deepEqual(await db.all`SELECT id FROM parts UNION ALL SELECT id FROM sales`, []);
  assert.deepEqual([await db.insert("parts", []), await db.insert("parts", [valid])], [0, 1]);
  await assert.rejects(db.insert("parts", [{ id: 2, price: 2 }, valid].values()), /Duplicate key/);
  assert.deepEqual(await db.all`SELECT * FROM parts ORDER BY id`, [valid, { id: 2, price: "2" }]);
});

test("push queries and live queries keep the zeros of a numeric, also in a key", async (t) => {
  await using opened = await openSql({ ...options, serviceId: "zeros" });
  const db = opened.with({ properties: { "auto.offset.reset": "earliest" } });
  await db.run`CREATE TABLE fees (id int PRIMARY KEY, fee numeric); CREATE STREAM paid (fee numeric);
    CREATE MATERIALIZED VIEW by_fee AS SELECT fee, sum(fee) AS total FROM fees GROUP BY fee;
    CREATE MATERIALIZED VIEW kinds WITH (RETENTION_MS = 86400000) AS SELECT fee FROM paid;
    INSERT INTO fees VALUES (1, 1.50); INSERT INTO paid VALUES (2.50);`;
  assert.deepEqual(await db.all`SELECT fee FROM paid EMIT CHANGES LIMIT 1`, [{ fee: "2.50" }]);
  assert.deepEqual(await db.all`SELECT fee FROM kinds EMIT CHANGES LIMIT 1`, [{ fee: "2.50" }]);
  const pushed = [
    db.changes`SELECT fee, total FROM by_fee EMIT CHANGES`,
    db.changes`SELECT fee, sum(fee) AS total FROM fees GROUP BY fee EMIT CHANGES`,
  ];
  for (const changes of pushed)
    assert.deepEqual((await changes.next()).value, { row: { fee: "1.50", total: "1.50" }, isDeletion: false });
  const live = db.live`SELECT total FROM by_fee`;
  t.after(live.subscribe(() => {}));
  const expectTotal = (total: string) =>
    t.waitFor(() => assert.deepEqual(live.getSnapshot().rows, [{ total }]), { timeout: 60_000 });
  await expectTotal("1.50");
  await db.run`INSERT INTO fees VALUES (2, 1.5)`;
  await expectTotal("3.00");
  for (const changes of pushed) {
    assert.deepEqual((await changes.next()).value, { row: { fee: "1.50", total: "3.00" }, isDeletion: false });
    await changes.return();
  }
});
