/** Pages, views and copies through renamed and added columns of PostgreSQL, in the order of the guide. */
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { json } from "@samsa/client";
import { eventuallyEquals } from "./conditions.ts";
import { eventually } from "./copied-database.ts";
import { openPage, startDeployedNode } from "./migrations/deployed-node.ts";
import { PostgresServer } from "./postgres-server.ts";

const postgres = await PostgresServer.start();
const node = await startDeployedNode("public");
const { db, kafka, connector, execute, select, copyOf, countSnapshotRows } = node;
const [shop, copy] = [postgres.connect("shop"), postgres.connect("copy")];
after(async () => {
  await Promise.all([shop.end(), copy.end()]);
  await node.close();
  await postgres.close();
});

const putConnector = (name: string, config: object) => connector("PUT", `${name}/config`, config);
const migrate = (statements: string) => shop.unsafe(statements);

const views = `CREATE MATERIALIZED VIEW per_buyer AS SELECT buyer, count(*) AS orders FROM orders GROUP BY buyer;
  CREATE MATERIALIZED VIEW revenue AS SELECT sum(total)::float8::text AS revenue FROM orders;`;

const deploy = (text = views) => node.deploy(text);

async function assertAsInDatabase(sql: string, own = sql): Promise<void> {
  const rows = (await shop.unsafe(sql)).map((row) => Object.values(row)[0]);
  assert.deepEqual(await select(`${own};`), rows);
}

const openTable = (table: string) =>
  kafka.table(`shop.public.${table}`, { key: json(), value: json<{ after: { id: number } }>() });

/** Waits until the source has written the rows again. It needs a deploy before it, which makes the source look for migrations. */
const snapshotsEnded = () =>
  eventually(async () => assert.match(await connector("GET", "shop/snapshots"), /"unfinished":\[\]/));

const rowsOf = ({ rows }: Awaited<ReturnType<typeof openTable>>) =>
  Array.from(rows.values(), ({ after }) => after).sort((one, other) => one.id - other.id);

test("no page fails through migration, deploy and restart, and a rename writes the rows again", async () => {
  const admin = postgres.connect("postgres");
  for (const name of ["shop", "copy"]) await admin.unsafe(`CREATE DATABASE ${name}`);
  await admin.end();
  await migrate(`CREATE TABLE orders (id int PRIMARY KEY, buyer int, total numeric, note text, secret text);
    CREATE INDEX ON orders (total); INSERT INTO orders VALUES (1, 7, 1.50, 'a', 's3cret'), (2, 8, 20, 'b', 's3cret')`);
  const url = postgres.url("shop");
  await putConnector("shop", {
    "connector.class": "postgresql",
    url,
    "column.exclude.list": "public.orders.secret,public.parts.secret",
    "optional.exclusions": "public.parts.secret",
  });
  await eventually(() => deploy());
  const firstCopy = await copyOf("orders");
  using old = openPage(db.live`SELECT id, total::text FROM orders WHERE total > 1 ORDER BY id`);
  using ofView = openPage(db.live`SELECT revenue FROM revenue`);
  const rowsWith = (name: string, second: string) => [
    { id: 1, [name]: "1.50" },
    { id: 2, [name]: second },
  ];
  await old.shows(rowsWith("total", "20"));
  await using cache = await openTable("orders");

  await migrate(`UPDATE orders SET total = 21 WHERE id = 2; ALTER TABLE orders RENAME total TO amount;
    ALTER TABLE orders RENAME secret TO pin; UPDATE orders SET amount = 22.0 WHERE id = 2`);
  await old.shows(rowsWith("total", "22.0"));
  await ofView.shows([{ revenue: "23.5" }]);
  assert.deepEqual(await deploy(), ["replace table orders"]);
  assert.deepEqual(await deploy(), []);
  using restarted = openPage(db.live`SELECT id, amount::text FROM orders WHERE amount > 1 ORDER BY id`);
  await migrate("UPDATE orders SET amount = 23 WHERE id = 2");
  await old.shows(rowsWith("total", "23"));
  await restarted.shows(rowsWith("amount", "23"));
  await ofView.shows([{ revenue: "24.5" }]);
  assert.deepEqual(await db.live`SELECT * FROM orders WHERE id = 1`.read(), [
    { id: 1, buyer: 7, amount: "1.50", note: "a" },
  ]);
  assert.match(await execute("EXPLAIN SELECT id FROM orders WHERE amount = 23;"), /orders_total_idx/);
  assert.equal(await copyOf("orders"), firstCopy);
  await eventuallyEquals(
    () => rowsOf(cache),
    [...(await shop`SELECT id, buyer, amount, note FROM orders ORDER BY id`)],
  );

  using whole = openPage(db.live`SELECT * FROM orders WHERE id = 1`);
  const firstOrder = { id: 1, buyer: 7, amount: "1.50", note: "a" };
  await whole.shows([firstOrder]);
  await migrate("ALTER TABLE orders ADD coupon text; UPDATE orders SET coupon = 'x', amount = 24 WHERE id = 2");
  await restarted.shows(rowsWith("amount", "24"));
  assert.deepEqual(await deploy(), ["replace table orders"]);
  await whole.shows([{ ...firstOrder, coupon: null }]);
  await migrate("UPDATE orders SET amount = 25 WHERE id = 2");
  await old.shows(rowsWith("total", "25"));
  await restarted.shows(rowsWith("amount", "25"));
  await ofView.shows([{ revenue: "26.5" }]);
  await assertAsInDatabase("SELECT concat(id, amount, coupon) FROM orders ORDER BY id");
  using withCoupon = openPage(db.live`SELECT id FROM orders WHERE coupon = 'x' ORDER BY id`);
  await withCoupon.shows([{ id: 2 }]);
  assert.equal(await copyOf("orders"), firstCopy);
  assert.doesNotMatch(await execute("DESCRIBE orders;"), /former copy/);
  assert.equal(await countSnapshotRows("orders"), 4, "a column without a default causes no snapshot");
});

test("pages, views and deploys continue while the rows are written again, also across a restart", async () => {
  await migrate(
    "CREATE TABLE quiet (id int PRIMARY KEY, a int); INSERT INTO quiet SELECT n, n FROM generate_series(1, 50) n",
  );
  const view = "CREATE MATERIALIZED VIEW quiet_sum AS SELECT sum(a)::text AS a FROM quiet;";
  await deploy(view);
  const blocker = postgres.connect("shop");
  // A snapshot waits for open transactions.
  await blocker
    .begin(async (transaction) => {
      await transaction`SELECT txid_current()`;
      using page = openPage(db.live`SELECT a FROM quiet_sum`);
      await page.shows([{ a: "1275" }]);
      await migrate("ALTER TABLE quiet RENAME a TO b; ALTER TABLE quiet ADD paid boolean NOT NULL DEFAULT true");
      await deploy(view);
      await migrate("UPDATE quiet SET b = 2 WHERE id = 1");
      await page.shows([{ a: "1276" }]);
      await connector("POST", "shop/restart?includeTasks=true");
      await migrate("UPDATE quiet SET b = 3 WHERE id = 1");
      await page.shows([{ a: "1277" }]);
      await assertAsInDatabase("SELECT concat(b, paid::text) FROM quiet ORDER BY id");
      assert.equal(await countSnapshotRows("quiet"), 50);
    })
    .finally(() => blocker.end());
  await snapshotsEnded();
  await using table = await openTable("quiet");
  assert.deepEqual(rowsOf(table), [...(await shop`SELECT * FROM quiet ORDER BY id`)]);
  assert.equal(await countSnapshotRows("quiet"), 100);
  await execute("DROP MATERIALIZED VIEW quiet_sum;");
});

test("a page continues during a requested snapshot, which deletes only the rows that the table lacks", async () => {
  await migrate("CREATE TABLE calm (id int PRIMARY KEY, n int); INSERT INTO calm VALUES (1, 1), (2, 2)");
  await deploy("");
  const topic = "shop.public.calm";
  for await (const { value, headers } of kafka.consumer({ topics: topic, from: "earliest", until: "end" })) {
    await kafka.producer().send(topic, { key: '{"id":9}', value: String(value).replace('"id":1', '"id":9'), headers });
    break;
  }
  using page = openPage(db.live`SELECT n FROM calm WHERE id = 2`);
  await page.shows([{ n: 2 }]);
  const blocker = postgres.connect("shop");
  await blocker
    .begin(async (transaction) => {
      await transaction`SELECT txid_current()`;
      await connector("POST", "shop/snapshots", { table: "public.calm" });
      await eventually(async () => assert.match(await connector("GET", "shop/offsets"), /samsa_unfinished[^,]*calm/));
      await migrate("UPDATE calm SET n = 3 WHERE id = 2");
      await page.shows([{ n: 3 }]);
    })
    .finally(() => blocker.end());
  await snapshotsEnded();
  await assertAsInDatabase("SELECT concat(id, n) FROM calm ORDER BY id");
  assert.deepEqual([await node.listDeletedKeys("calm"), await countSnapshotRows("calm")], [['{"id":9}'], 5]);
});

test("a page that begins directly after the deploy has the default of a new column", async () => {
  await migrate("CREATE TABLE users (id int PRIMARY KEY); INSERT INTO users VALUES (1)");
  await deploy("");
  // No query would wait for the snapshot of a constant default.
  await migrate("ALTER TABLE users ADD active boolean NOT NULL DEFAULT random() < 2");
  await execute("IMPORT FOREIGN SCHEMA public FROM SERVER shop INTO public;");
  assert.deepEqual(await db.live`SELECT active FROM users`.read(), [{ active: true }]);
});

/** The type and the default of each column. */
const defaults = [
  ...["boolean NOT NULL DEFAULT false", "smallint DEFAULT -1", "bigint DEFAULT 9007199254740993", "real DEFAULT 0.1"],
  ...["float8 DEFAULT 1e-7", "numeric DEFAULT 1.50", "numeric(10,2) DEFAULT 3"],
  ...["text DEFAULT ''", `text DEFAULT 'it''s "é" \\ {a,b}::c'`, "varchar(9) DEFAULT 'NULL'", "char(3) DEFAULT 'a'"],
  ...["date DEFAULT '0001-01-01'", "time DEFAULT '12:34:56.789'", "timestamp DEFAULT '9999-12-31 23:59:59'"],
  ...["timestamptz DEFAULT now()", "interval DEFAULT '1 mon 2 days 3 sec'", "bytea DEFAULT '\\x00ff'"],
  ...["uuid DEFAULT 'a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11'", `jsonb DEFAULT '{"a": [1.0]}'`, "jsonb DEFAULT 'null'"],
  ...["text[] DEFAULT '{}'", `text[] DEFAULT '{"a b",NULL}'`, "int[] DEFAULT '{1,2}'", "mood DEFAULT 'glad'"],
  ...["inet DEFAULT '10.0.0.0/8'", "varbit DEFAULT '011'"],
  ...["decimal(65,30) NOT NULL DEFAULT 0", "decimal(65,30) DEFAULT -19.99", `numeric DEFAULT 0.${"1230".repeat(10)}`],
  "text",
];
const valuesOf = (table: string): string =>
  `SELECT md5(concat_ws('|', id, ${defaults.map((_, at) => `c${at}::text`)})) FROM ${table} ORDER BY id`;

test("new columns with defaults of many types equal the database's, in SQL and in the topic", async () => {
  await migrate(`CREATE TYPE mood AS ENUM ('sad', 'glad'); CREATE TABLE wide (id int PRIMARY KEY, note text, price numeric);
    INSERT INTO wide SELECT generate_series(1, 20)`);
  await deploy("");
  await using open = await openTable("wide");
  await migrate(`ALTER TABLE wide ${defaults.map((each, at) => `ADD c${at} ${each}`)};
    INSERT INTO wide VALUES (21); ALTER TABLE wide ALTER c0 SET DEFAULT true`);
  const view = "CREATE MATERIALIZED VIEW fees AS SELECT concat(sum(c5), bool_or(c0)::text) AS fees FROM wide;";
  await deploy(view);
  const texts = `SELECT concat_ws('|', ${defaults.map((_, at) => `c${at}::text`)}) AS line FROM wide WHERE id IN (2, 21)`;
  assert.deepEqual(
    (await select(`${texts};`)).map((line) => JSON.parse(`"${line}"`)),
    (await shop.unsafe(texts)).map(({ line }) => line),
  );
  assert.deepEqual(await select("SELECT fees FROM fees;"), ["31.50false"]);
  await eventuallyEquals(() => countSnapshotRows("wide"), 41);
  await open.caughtUp();
  const written = rowsOf(open).at(-1);
  assert.partialDeepStrictEqual(written, { ...(await shop`SELECT c26, c27, c28, c29 FROM wide WHERE id = 1`)[0] });
  assert.deepEqual(
    rowsOf(open),
    Array.from({ length: 21 }, (_, at) => ({ ...written, id: at + 1 })),
  );

  await migrate("VACUUM FULL wide");
  await migrate("UPDATE wide SET c5 = NULL WHERE id = 3; INSERT INTO wide VALUES (22)");
  await assertAsInDatabase(valuesOf("wide"));
  await execute("IMPORT FOREIGN SCHEMA public LIMIT TO (wide) FROM SERVER shop INTO later;");
  await execute("IMPORT FOREIGN SCHEMA public LIMIT TO (wide) FROM SERVER shop INTO plain OPTIONS (stored 'false');");
  for (const table of ["later.wide", "plain.wide"]) await assertAsInDatabase(valuesOf("wide"), valuesOf(table));
  assert.equal(await countSnapshotRows("wide"), 41);
  await execute("DROP MATERIALIZED VIEW fees; DROP TABLE later.wide; DROP TABLE plain.wide;");
});

test("partitions share a default, an excluded column has none, and other new columns take a snapshot", async () => {
  await migrate(`CREATE TABLE parts (id int PRIMARY KEY) PARTITION BY HASH (id);
    CREATE TABLE parts0 PARTITION OF parts FOR VALUES WITH (MODULUS 2, REMAINDER 0);
    CREATE TABLE parts1 PARTITION OF parts FOR VALUES WITH (MODULUS 2, REMAINDER 1);
    INSERT INTO parts SELECT generate_series(1, 10)`);
  await deploy("");
  await migrate("ALTER TABLE parts ADD a int DEFAULT 7, ADD secret text DEFAULT 's3cret'");
  await deploy("");
  await assertAsInDatabase("SELECT concat(id, a) FROM parts ORDER BY id");
  await eventuallyEquals(() => countSnapshotRows("parts"), 20);
  for (const topic of ["shop.public.parts", "connect-offsets"]) {
    await using consumer = kafka.consumer({ topics: topic, from: "earliest", until: "end" });
    for await (const { value, headerList } of consumer)
      assert.doesNotMatch(String([value, ...headerList.map((header) => header.value)]), /s3cret/);
  }
  await migrate("ALTER TABLE parts ADD b float8 DEFAULT random(), ADD c serial, ADD d int DEFAULT 1");
  await deploy("");
  await assertAsInDatabase("SELECT concat_ws(' ', id, a, b, c, d) FROM parts ORDER BY id");
  assert.equal(await countSnapshotRows("parts"), 30);
});

test("new columns of many types, a dropped one that returns and a default keep the table's copy", async () => {
  await migrate(
    "CREATE TABLE posts (id int PRIMARY KEY, n int); INSERT INTO posts SELECT i, i FROM generate_series(1, 4) i",
  );
  const view = "CREATE MATERIALIZED VIEW post_count AS SELECT count(*) AS n FROM posts;";
  await deploy(view);
  const firstCopy = await copyOf("posts");
  const migrateAndRead = async (statements: string): Promise<void> => {
    await migrate(statements);
    await assertAsInDatabase("SELECT n::text FROM posts ORDER BY id");
  };
  const assertDeploys = async (columns: string, ...more: string[]): Promise<void> => {
    assert.deepEqual(await deploy(view), ["replace table posts", ...more]);
    await assertAsInDatabase(`SELECT concat_ws(' ', id, ${columns}) FROM posts ORDER BY id`);
    assert.equal(await copyOf("posts"), firstCopy);
  };
  await migrateAndRead(`ALTER TABLE posts ADD body text, ADD "Price" numeric, ADD fee numeric(8, 2), ADD big bigint,
      ADD at timestamp, ADD tags int[], ADD doc jsonb, ADD raw bytea, ADD early int;
    ALTER TABLE posts ALTER body SET STORAGE EXTERNAL;
    UPDATE posts SET body = repeat('long', 5000), "Price" = 1.500, fee = 2.5, big = 9007199254740993,
      at = '2024-02-29 01:02:03.456', tags = '{1,2}', doc = '[1.10]', raw = 'ab', early = 7 WHERE id = 1`);
  await migrateAndRead("UPDATE posts SET n = 10 WHERE id = 1");
  await migrateAndRead("ALTER TABLE posts RENAME early TO late; UPDATE posts SET late = 8 WHERE id = 2");
  await assertDeploys(`length(body), "Price", fee, big, at, tags, doc, length(raw), late`);

  await migrateAndRead("ALTER TABLE posts ADD again int; UPDATE posts SET again = 1 WHERE id < 3");
  await migrateAndRead("ALTER TABLE posts DROP again");
  await migrateAndRead("ALTER TABLE posts ADD again int; UPDATE posts SET again = 2 WHERE id = 2");
  await assertDeploys("again");

  await migrate(`ALTER TABLE posts ADD rank numeric NOT NULL DEFAULT 5.50; CREATE INDEX ON posts (rank);
    UPDATE posts SET rank = 6 WHERE id = 3`);
  await assertDeploys("rank", "create index posts_rank_idx");
  await assertAsInDatabase("SELECT id::text FROM posts WHERE rank = 5.5 ORDER BY id");
  await migrate("ALTER TABLE posts ADD token uuid DEFAULT gen_random_uuid()");
  await assertDeploys("token");
  await execute("DROP MATERIALIZED VIEW post_count;");
});

const allOrders = "SELECT concat_ws(' ', id, buyer, price, note) FROM orders ORDER BY price";

test("a restart, a rebuild and a table that lists its columns read the records of all three names", async () => {
  await migrate("ALTER TABLE orders RENAME amount TO price; INSERT INTO orders VALUES (3, 7, 300)");
  const lastCopy = await copyOf("orders");
  assert.deepEqual(await deploy(views.replace("sum(total)", "sum(price)")), [
    "replace table orders",
    "replace view revenue",
  ]);
  await node.restart(async () => {
    await migrate("INSERT INTO orders VALUES (4, 8, 4000)");
  });
  await eventually(() => assertAsInDatabase(allOrders));
  assert.equal(await copyOf("orders"), lastCopy);
  await assertAsInDatabase(
    "SELECT count(*)::text FROM orders GROUP BY buyer ORDER BY buyer",
    "SELECT orders::text FROM per_buyer ORDER BY buyer",
  );
  await execute("REFRESH TABLE orders; REFRESH MATERIALIZED VIEW revenue;");
  await assertAsInDatabase(allOrders);
  await assertAsInDatabase("SELECT sum(price)::float8::text FROM orders", "SELECT revenue FROM revenue");
  await execute("CREATE TABLE prices (id int PRIMARY KEY, price float8) WITH (KAFKA_TOPIC = 'shop.public.orders');");
  assert.deepEqual(await select("SELECT sum(price)::text FROM prices;"), ["4326.5"]);
});

test("a file that lists a table's columns gets a new one only after the migration, with its default", async () => {
  await migrate("CREATE TABLE lamps (id int PRIMARY KEY, color text); INSERT INTO lamps VALUES (1, 'red')");
  await deploy("");
  const listing = (columns: string): string =>
    `CREATE TABLE own_lamps (id int PRIMARY KEY, ${columns}) WITH (KAFKA_TOPIC = 'shop.public.lamps');`;
  await assertAsInDatabase("SELECT color FROM lamps");
  await deploy(listing("color text"));
  await assert.rejects(deploy(listing("color text, state text")), /has no column state .* Migrate the database first/);
  await migrate("ALTER TABLE lamps ADD state text DEFAULT 'off'");
  await deploy(listing("color text, state text"));
  assert.deepEqual(await select("SELECT state FROM own_lamps;"), ["off"]);
  await deploy(`${listing("shade text, state text")} ALTER TABLE own_lamps RENAME color TO shade;`);
  await execute("DROP TABLE own_lamps;");
});

test("a view stops at a value that does not fit a renamed column", async () => {
  await migrate("CREATE TABLE stock (id int PRIMARY KEY, n int); INSERT INTO stock VALUES (1, 1)");
  await deploy("");
  await migrate("ALTER TABLE stock RENAME n TO units");
  await deploy("CREATE MATERIALIZED VIEW units AS SELECT sum(units)::text AS units FROM stock;");
  await migrate("ALTER TABLE stock ALTER units TYPE text; INSERT INTO stock VALUES (2, 'many')");
  await eventually(async () => assert.match(await execute("DESCRIBE units;"), /do not fit its type/));
  await execute("DROP MATERIALIZED VIEW units;");
});

test("a new column with a former name, a swap and a renamed key give the database's rows", async () => {
  await migrate("CREATE TABLE forms (id int PRIMARY KEY, a int, z int); INSERT INTO forms VALUES (1, 1, 9), (2, 2, 8)");
  const view = "CREATE MATERIALIZED VIEW sums AS SELECT concat(sum(a)) AS a FROM forms;";
  await deploy(view);
  await migrate("ALTER TABLE forms RENAME a TO b");
  await deploy(view);
  await migrate("ALTER TABLE forms ADD a int; UPDATE forms SET a = 70, b = 3 WHERE id = 2");
  // The copy has been defined with the name a.
  await assertAsInDatabase("SELECT b::text FROM forms ORDER BY id");
  assert.deepEqual(await deploy(view), ["replace table forms", "replace view sums"]);
  const all = "SELECT concat_ws(' ', id, 'a', a, 'b', b, 'z', z) FROM forms ORDER BY id";
  await assertAsInDatabase(all);
  await assertAsInDatabase("SELECT concat(sum(a)) FROM forms", "SELECT a FROM sums");
  await migrate("ALTER TABLE forms RENAME b TO t; ALTER TABLE forms RENAME z TO b; ALTER TABLE forms RENAME t TO z");
  await deploy(view);
  await assertAsInDatabase(all);
  await migrate("ALTER TABLE forms RENAME id TO code; UPDATE forms SET a = 5");
  await deploy(view);
  await assertAsInDatabase(all.replaceAll("id", "code"));
});

test("a sink that is added after a rename gets all rows with the new name", async () => {
  await snapshotsEnded();
  const sink = { "connector.class": "postgresql-sink", url: postgres.url("copy"), topics: "shop.public.orders" };
  await putConnector("copy", sink);
  const read = (sql: typeof shop) => sql.unsafe(allOrders).then((rows) => rows.map((row) => row.concat_ws), String);
  await eventuallyEquals(() => read(copy), await read(shop));
  await assertAsInDatabase(allOrders);
});

test("a name that a column has had for a moment fails no page, and the deploy waits for its values", async () => {
  const migrations = Object.entries({
    filled: "ALTER TABLE @ ADD x int; UPDATE @ SET x = a; ALTER TABLE @ RENAME x TO y",
    twice: "ALTER TABLE @ RENAME a TO x; UPDATE @ SET x = 5; ALTER TABLE @ RENAME x TO y",
    helped:
      "ALTER TABLE @ ADD t int; UPDATE @ SET t = 6; ALTER TABLE @ ADD y int; UPDATE @ SET y = t; ALTER TABLE @ DROP t",
    shifted: `ALTER TABLE @ RENAME a TO t; ALTER TABLE @ RENAME b TO a; UPDATE @ SET t = 1;
      ALTER TABLE @ RENAME a TO b; ALTER TABLE @ RENAME t TO a; ALTER TABLE @ ADD y int`,
  });
  const tables = migrations.map(([table]) => table);
  for (const table of tables)
    await migrate(
      `CREATE TABLE ${table} (id int PRIMARY KEY, a int, b int, n int); INSERT INTO ${table} VALUES (1, 1, 2, 3)`,
    );
  const view = "CREATE MATERIALIZED VIEW twice_sum AS SELECT sum(a)::text AS a FROM twice;";
  await deploy(view);
  using filled = openPage(db.live`SELECT n FROM filled`);
  using twice = openPage(db.live`SELECT n FROM twice`);
  using helped = openPage(db.live`SELECT n FROM helped`);
  using shifted = openPage(db.live`SELECT n FROM shifted`);
  using misnamed = openPage(db.live`SELECT a, n FROM shifted`);
  const pages = [filled, twice, helped, shifted];
  for (const page of pages) await page.shows([{ n: 3 }]);
  await misnamed.shows([{ a: 1, n: 3 }]);
  const blocker = postgres.connect("shop");
  // A snapshot waits for open transactions.
  await blocker
    .begin(async (transaction) => {
      await transaction`SELECT txid_current()`;
      for (const [table, statements] of migrations)
        await migrate(`${statements}; UPDATE @ SET n = 4`.replaceAll("@", table));
      for (const page of [filled, helped]) await page.shows([{ n: 4 }]);
      // A stored table waits if it has an outdated column.
      await misnamed.shows([{ a: 1, n: 3 }]);
    })
    .finally(() => blocker.end());
  await deploy(view);
  for (const table of tables) await assertAsInDatabase(`SELECT concat_ws(' ', id, b, n, y) FROM ${table}`);
  assert.deepEqual(await select("SELECT a FROM twice_sum;"), ["5"]);
  await misnamed.shows([{ a: 1, n: 4 }]);
  for (const page of pages) await page.shows([{ n: 4 }]);
  await execute("DROP MATERIALIZED VIEW twice_sum;");
});

test("former names and missing values outlast a lost slot and a reset of the offsets", async () => {
  await migrate("CREATE TABLE bills (id int PRIMARY KEY, total int); INSERT INTO bills VALUES (1, 1), (2, 2)");
  const view = "CREATE MATERIALIZED VIEW billed AS SELECT sum(total)::text AS billed FROM bills;";
  await deploy(view);
  await migrate("ALTER TABLE bills RENAME total TO amount; ALTER TABLE bills ADD paid boolean NOT NULL DEFAULT false");
  await deploy(view);
  const firstCopy = await copyOf("bills");
  const assertContinues = async (): Promise<void> => {
    await eventually(() => assertAsInDatabase("SELECT sum(amount)::text FROM bills", "SELECT billed FROM billed"));
    assert.deepEqual(await deploy(view), []);
    assert.equal(await copyOf("bills"), firstCopy);
  };
  await connector("PUT", "shop/stop");
  await eventually(() => migrate("SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots"));
  await migrate("UPDATE bills SET amount = 10 WHERE id = 1");
  await connector("PUT", "shop/resume");
  await assertContinues();
  await connector("PUT", "shop/stop");
  await connector("DELETE", "shop/offsets");
  await migrate("UPDATE bills SET amount = 20 WHERE id = 1");
  await connector("PUT", "shop/resume");
  await assertContinues();
});
