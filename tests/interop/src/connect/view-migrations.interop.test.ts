/** Views and their sink through the migrations of a PostgreSQL database. */
import assert from "node:assert/strict";
import { mkdtempDisposableSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { freePorts } from "../targets.ts";
import { eventually } from "./copied-database.ts";
import { request, startCopyingNode } from "./migrations/copying-node.ts";
import { PostgresServer } from "./postgres-server.ts";

const postgres = await PostgresServer.start();
const [sqlPort] = await freePorts(1);
const { node, samsa, connector, inPostgres } = await startCopyingNode(postgres, {
  "authorizer.class.name": "",
  "samsa.servers": "connect,sql",
  "samsa.sql.port": String(sqlPort),
  "samsa.sql.dialect": "postgresql",
});
after(async () => {
  await node[Symbol.asyncDispose]();
  await postgres.close();
});

const post = (path: string, body: object) => request("POST", `http://127.0.0.1:${sqlPort}/${path}`, body);
const run = (ksql: string) => post("ksql", { ksql });
const migrate = (statements: string) => inPostgres("shop", statements);
const importAll = "IMPORT FOREIGN SCHEMA public FROM SERVER shop INTO public;";
const deploy = (total: string) =>
  run(`${importAll} CREATE OR REPLACE MATERIALIZED VIEW totals AS
    SELECT status::text, sum(${total})::float8 AS total FROM orders GROUP BY 1;`);
const isStopped = (reason: RegExp) => eventually(async () => assert.match(await run("DESCRIBE totals;"), reason));

async function total({ fresh = false } = {}): Promise<string | undefined> {
  const properties = { "samsa.fresh": String(fresh) };
  return (await post("query-stream", { sql: "SELECT sum(total)::text FROM totals;", properties })).match(
    /^\["(.*)"\]/m,
  )?.[1];
}

test("a view follows a new label, a wider type and the changes of other columns", async () => {
  for (const name of ["shop", "copy"]) await inPostgres("postgres", `CREATE DATABASE ${name}`);
  await migrate(`CREATE TYPE status AS ENUM ('open');
    CREATE TABLE orders (id int PRIMARY KEY, status status, cents int, note text, code int);
    INSERT INTO orders VALUES (1, 'open', 1), (2, 'open', 10)`);
  await connector("PUT", "shop/config", {
    "connector.class": "postgresql",
    url: postgres.url("shop"),
  });
  await eventually(() => run(importAll));
  await deploy("cents");
  await connector("PUT", "copy/config", {
    "connector.class": "postgresql-sink",
    url: postgres.url("copy"),
    topics: "totals",
  });
  assert.equal(await total(), "11");
  await migrate(`ALTER TYPE status ADD VALUE 'paid'; ALTER TABLE orders RENAME note TO remark;
    ALTER TABLE orders ALTER cents TYPE bigint, ALTER code TYPE text`);
  await migrate("INSERT INTO orders VALUES (3, 'paid', 100, 'a', 'b')");
  assert.equal(await total({ fresh: true }), "111");
  assert.match(await run("DESCRIBE totals;"), /"warnings":\[\]/);
});

test("after a replaced column, reads of a view fail and its sink keeps its rows until the replacement", async () => {
  await migrate(`ALTER TABLE orders ADD amount bigint; UPDATE orders SET amount = cents; ALTER TABLE orders DROP cents;
    UPDATE orders SET amount = 2 WHERE id = 1`);
  await isStopped(/orders.cents was renamed or dropped/);
  await assert.rejects(select("SELECT total::text FROM totals;", {}), /totals is stopped/);
  await eventually(async () => assert.deepEqual(await inPostgres("copy", "SELECT sum(total) FROM totals"), ["111"]));
  await assert.rejects(samsa("health"), /exit 1.*CRITICAL view-stopped.*orders.cents/s);
  await deploy("amount");
  assert.equal(await total(), "112");
});

test("a value that the earlier type cannot hold stops a view, and the named remedy continues it", async () => {
  await migrate("ALTER TABLE orders ALTER amount TYPE numeric(12,1); UPDATE orders SET amount = 2.5 WHERE id = 1");
  await isStopped(/orders.amount .* has values that do not fit its type/);
  await assert.rejects(select("SELECT total::text FROM totals;", {}), /totals is stopped/);
  await run((await run("DESCRIBE totals;")).match(/(CREATE OR REPLACE TABLE|REFRESH)[^;]*;/g)?.join(" ") ?? "");
  assert.equal(await total(), "112.5");
});

test("a replacement directly after the migration of a quiet table has its new columns in all rows", async () => {
  await migrate("ALTER TABLE orders RENAME amount TO price; ALTER TABLE orders ADD count int DEFAULT 2, ADD tip int");
  await deploy("price * count + coalesce(tip, 0)");
  assert.equal(await total(), "225");
  await migrate("ALTER TABLE orders ADD fee int");
  await deploy("price * count + coalesce(tip, fee, 0)");
  assert.equal(await total(), "225");
});

test("after a dropped column and its remedy, the sink is right and health has no finding of a view", async () => {
  await migrate("ALTER TABLE orders DROP count; INSERT INTO orders (id, status, price) VALUES (4, 'paid', 1000)");
  await isStopped(/orders.count was renamed or dropped/);
  await assert.rejects(run(`${importAll} REFRESH MATERIALIZED VIEW totals;`), /cannot be refreshed.*count/i);
  await deploy("price");
  await post("samsa/wait", { name: "copy" });
  assert.deepEqual(await inPostgres("copy", "SELECT sum(total) FROM totals"), ["1112.5"]);
  assert.doesNotMatch((await samsa("health")).stdout.toString(), /The query|SQL/);
});

async function select(sql: string, properties: object = { "samsa.fresh": "true" }): Promise<string> {
  const response = await post("query-stream", { sql, properties });
  return response.match(/^\["(.*)"\]/m)?.[1] ?? assert.fail(response);
}

test("a column that a quiet table loses stops only its views, until it returns", async () => {
  await migrate(`CREATE TABLE rooms (id int PRIMARY KEY, owner_id int, "floorNo" int); CREATE TABLE visits (id serial PRIMARY KEY);
    INSERT INTO rooms VALUES (1, 7, 2)`);
  const view = (name: string, column: string): string => `CREATE OR REPLACE MATERIALIZED VIEW ${name} AS
    SELECT concat((SELECT max(${column}) FROM rooms), ':', (SELECT count(*) FROM visits)) AS line;`;
  await run(`${importAll} ${view("owners", "owner_id")} ${view("floors", '"floorNo"')}`);
  assert.equal(await select("SELECT line FROM owners;"), "7:0");
  await migrate("ALTER TABLE rooms DROP owner_id");
  await assert.rejects(select("SELECT line FROM owners;"), /rooms.owner_id was renamed or dropped/);
  await migrate("INSERT INTO visits DEFAULT VALUES");
  assert.equal(await select("SELECT line FROM floors;"), "2:1");
  await assert.rejects(select("SELECT line FROM owners;", {}), /owners is stopped/);
  // A reset replays the migrations, and these can write rows before a column is back.
  await migrate("DROP TABLE rooms; CREATE TABLE rooms (id int PRIMARY KEY); INSERT INTO rooms VALUES (1)");
  await assert.rejects(select("SELECT line FROM floors;"), /floorNo` was renamed or dropped/);
  await migrate('ALTER TABLE rooms ADD "floorNo" int; INSERT INTO rooms VALUES (2, 2)');
  // The view is stopped until the connector has read the row without the column again.
  await eventually(async () => assert.equal(await select("SELECT line FROM floors;"), "2:1"));
  await migrate("ALTER TABLE rooms ADD owner_id int DEFAULT 8");
  await eventually(async () => assert.equal(await select("SELECT line FROM owners;"), "8:1"));
  // The former names differ only in an underscore and in their case.
  await migrate(`ALTER TABLE rooms RENAME owner_id TO "ownerId"; ALTER TABLE rooms RENAME "floorNo" TO floorno`);
  await run(`${importAll} ${view("owners", '"ownerId"')}`);
  assert.deepEqual(
    [await select("SELECT line FROM owners;"), await select("SELECT line FROM floors;")],
    ["8:1", "2:1"],
  );
  await run("DROP MATERIALIZED VIEW owners; DROP MATERIALIZED VIEW floors;");
});

test("after a temporary column or a lost topic, the connector reads the table again and the doubt ends", async () => {
  await migrate("CREATE TABLE forms (id int PRIMARY KEY, v int, w int); INSERT INTO forms VALUES (1, 1, 2)");
  await run(
    `${importAll} CREATE MATERIALIZED VIEW filled AS SELECT string_agg(v || ':' || w, ',') AS line FROM forms;`,
  );
  const isRepaired = (line: string) =>
    eventually(async () => {
      assert.doesNotMatch(await post("samsa/wait", { name: "filled" }), /rows-outdated/);
      assert.doesNotMatch(await connector("GET", "shop/status"), /rows-outdated/);
      assert.equal(await select("SELECT line FROM filled;"), line);
    });
  await migrate("ALTER TABLE forms ADD draft int; UPDATE forms SET draft = 5; ALTER TABLE forms RENAME draft TO final");
  await isRepaired("1:2");
  await run(importAll);
  assert.equal(await select("SELECT final::text FROM forms;"), "5");
  const swap = "ALTER TABLE forms RENAME v TO t; ALTER TABLE forms RENAME w TO v; ALTER TABLE forms RENAME t TO w";
  await migrate(`${swap}; UPDATE forms SET v = 3; ${swap}`);
  await isRepaired("1:3");
  await run("DROP MATERIALIZED VIEW filled;");
  await samsa("topics", "delete", "shop.public.forms");
  await migrate("INSERT INTO forms VALUES (2)");
  // The stored rows could be all that is left of the topic, so only the user may give them up.
  const sum = "SELECT sum(id)::text FROM forms;";
  await eventually(() => assert.rejects(select(sum), /forms was deleted.*ALLOW_HISTORY_LOSS/));
  await run("REFRESH TABLE forms WITH (ALLOW_HISTORY_LOSS = true);");
  await eventually(async () => assert.equal(await select(sum), "3"));
  await eventually(async () => assert.doesNotMatch(await connector("GET", "shop/status"), /rows-outdated/));
});

test("during the snapshot of a new column, only the views that read it wait", async () => {
  await migrate(`CREATE TABLE accounts (id int PRIMARY KEY, cents int); CREATE TABLE transfers (id serial PRIMARY KEY, cents int);
    INSERT INTO accounts SELECT generate_series(1, 3000), 0`);
  await run(`${importAll} CREATE MATERIALIZED VIEW audit AS
    SELECT (SELECT sum(cents) FROM accounts) AS held, (SELECT coalesce(sum(cents), 0) FROM transfers) AS moved;`);
  let moved = 0;
  async function transferAndRead(): Promise<void> {
    moved += 2;
    await migrate(`UPDATE accounts SET cents = cents + 1 WHERE id IN (${moved}, ${3000 - moved});
      INSERT INTO transfers (cents) VALUES (2)`);
    assert.equal(await select("SELECT (held - moved)::text FROM audit;", {}), "0");
    assert.equal(await select("SELECT held || ' ' || moved FROM audit;"), `${moved} ${moved}`);
  }
  await transferAndRead();
  const unfinished = async (): Promise<string> =>
    JSON.parse(await connector("GET", "shop/snapshots")).unfinished.join();
  const holding = postgres.connect("shop");
  // A snapshot waits for the transactions that were running at its start.
  const { creating } = await holding.begin(async (sql) => {
    await sql.unsafe("SELECT pg_current_xact_id()");
    // No query would wait for the snapshot of a constant default.
    await migrate("ALTER TABLE accounts ADD fee int NOT NULL DEFAULT 1 + floor(random())");
    await transferAndRead();
    assert.equal(await unfinished(), "public.accounts");
    await connector("POST", "shop/restart?includeTasks=true");
    await transferAndRead();
    await run(`${importAll} CREATE MATERIALIZED VIEW fees AS SELECT sum(fee) AS fees FROM accounts;`);
    const impatient = { "samsa.wait.timeout.ms": "1500" };
    await assert.rejects(select("SELECT fees::text FROM fees;", impatient), /waits for the snapshot/);
    await assert.rejects(
      select("SELECT sum(fee)::text FROM accounts;", { ...impatient, "samsa.fresh": "true" }),
      /being read again for its new columns/,
    );
    return { creating: select("SELECT fees::text FROM fees;", {}) };
  });
  await holding.end();
  while ((await unfinished()) !== "") await transferAndRead();
  assert.equal(await creating, "3000");
  await transferAndRead();
});

test("an apply keeps the key of a view that gains a one-to-one join, and gives an unused table its new key", async () => {
  await migrate(`CREATE TABLE teams (id int PRIMARY KEY); CREATE TABLE tags (id int PRIMARY KEY, n int NOT NULL);
    CREATE TABLE profiles (id int PRIMARY KEY, "teamId" int UNIQUE, motto text);
    INSERT INTO teams VALUES (1); INSERT INTO profiles VALUES (5, 1, 'onward')`);
  using folder = mkdtempDisposableSync(join(tmpdir(), "samsa-views-"));
  const file = join(folder.path, "views.sql");
  const apply = async (query: string): Promise<string> => {
    writeFileSync(file, `${importAll} CREATE MATERIALIZED VIEW listed AS ${query};`);
    return (await samsa("sql", "apply", file)).stdout.toString();
  };
  await apply("SELECT id FROM teams");
  await migrate("ALTER TABLE tags DROP CONSTRAINT tags_pkey, ADD PRIMARY KEY (id, n)");
  const joined = 'SELECT t.id, motto FROM teams t LEFT JOIN profiles p ON p."teamId" = t.id';
  assert.match(await apply(joined), /^drop table tags\ncreate table tags\nreplace view listed\n/);
  assert.doesNotMatch(await apply(joined), /table|view/);
  assert.equal(await select("SELECT motto FROM listed WHERE id = 1;"), "onward");
  await migrate(
    `ALTER TABLE profiles DROP CONSTRAINT "profiles_teamId_key"; INSERT INTO profiles VALUES (6, 1, 'upward')`,
  );
  await eventually(async () => assert.match(await run("DESCRIBE listed;"), /Several rows have the same key/));
});

test("an import and an apply change the other tables, and then fail if a view would get another key", async () => {
  await migrate("CREATE TABLE marks (id int PRIMARY KEY, n int NOT NULL); CREATE TABLE sheets (id int PRIMARY KEY)");
  const counted = "CREATE MATERIALIZED VIEW counted AS SELECT * FROM marks;";
  await run(`${importAll} ${counted}`);
  await migrate(
    "ALTER TABLE marks DROP CONSTRAINT marks_pkey, ADD PRIMARY KEY (id, n); ALTER TABLE sheets ADD title text",
  );
  await assert.rejects(run(importAll), /key of marks has changed/);
  using folder = mkdtempDisposableSync(join(tmpdir(), "samsa-views-"));
  const file = join(folder.path, "views.sql");
  assert.match(await run("DESCRIBE sheets;"), /title/i);
  writeFileSync(file, `${importAll} ${counted} CREATE MATERIALIZED VIEW titles AS SELECT count(title) FROM sheets;`);
  await assert.rejects(samsa("sql", "apply", "--dry-run", file), /exit 1.*key of marks has changed/s);
  await assert.rejects(samsa("sql", "apply", file), /exit 1.*key of marks has changed/s);
  assert.equal(await select("SELECT count::text FROM titles;"), "0");
  await run("DROP MATERIALIZED VIEW counted;");
  await samsa("sql", "apply", file);
});

const findings = (): Promise<string> => samsa("health").then(({ stdout }) => stdout.toString(), String);

test("infinite times are values, and those that SQL lacks fail only the reads of their columns", async () => {
  const values = Object.entries({
    timestamptz: "infinity",
    timestamp: "294276-12-31",
    date: "-infinity",
    time: "24:00",
    interval: "178000000 years",
    numeric: "1e1000",
    "numeric(10,2)": "NaN",
    "int[]": "{{1},{2}}",
  });
  const columns = values.map((_, at) => `c${at}`);
  await migrate(`CREATE TABLE edges (id int PRIMARY KEY, ${values.map(([type], at) => `c${at} ${type}`)});
    CREATE INDEX ON edges (c0)`);
  await run(`IMPORT FOREIGN SCHEMA public LIMIT TO (edges) FROM SERVER shop INTO public OPTIONS (stored 'true');
    CREATE MATERIALIZED VIEW all_edges AS SELECT * FROM edges;`);
  await migrate(`INSERT INTO edges VALUES (1, ${values.map(([, value]) => `'${value}'`)})`);
  const [infinite, lacking] = [["c0", "c2"], columns.filter((name) => name !== "c0" && name !== "c2")];
  assert.equal(await select(`SELECT concat(${infinite}) FROM edges WHERE c0 > now();`), "infinity-infinity");
  for (const name of lacking) await assert.rejects(select(`SELECT ${name}::text FROM edges;`), /Change that value/);
  await assert.rejects(select("SELECT count(*)::text FROM all_edges;"), /id = 1\. Change that value/);
  await migrate(`UPDATE edges SET ${lacking.map((name) => `${name} = NULL`)}`);
  await eventually(async () => assert.equal(await select("SELECT c0::text FROM all_edges;"), "infinity"));
});

test("another key stops a stored table and its view, and an import continues both", async () => {
  await migrate(`CREATE TABLE members (person text, team int, PRIMARY KEY (person, team));
    INSERT INTO members VALUES ('ann', 1), ('ann', 2), ('bo', 1)`);
  const importing =
    "IMPORT FOREIGN SCHEMA public LIMIT TO (members) FROM SERVER shop INTO public OPTIONS (stored 'true');";
  await run(`${importing} CREATE MATERIALIZED VIEW staffed AS SELECT DISTINCT team FROM members;`);
  const counts = ["members", "staffed"].map((name) => `SELECT count(*)::text FROM ${name};`);
  const read = () => Promise.all(counts.map((sql) => select(sql)));
  await migrate("ALTER TABLE members DROP CONSTRAINT members_pkey, ADD PRIMARY KEY (team, person)");
  assert.deepEqual(await read(), ["3", "2"]);
  await migrate(`ALTER TABLE members DROP CONSTRAINT members_pkey, ADD id serial PRIMARY KEY;
    INSERT INTO members VALUES ('cy', 3)`);
  for (const sql of counts) await assert.rejects(select(sql), /key of members has changed to \(id\)/);
  for (const sql of counts) await assert.rejects(select(sql, {}), /is stopped/);
  assert.doesNotMatch(await run(importing), /of the newest/);
  assert.deepEqual(await read(), ["4", "3"]);
  assert.doesNotMatch(await findings(), /MEMBERS|STAFFED/);
});

test("a uuid instead of a serial key stops a stored table and its view, and an import continues both", async () => {
  await migrate("CREATE TABLE guests (id serial PRIMARY KEY, beds int); INSERT INTO guests (beds) VALUES (1), (2)");
  const importing =
    "IMPORT FOREIGN SCHEMA public LIMIT TO (guests) FROM SERVER shop INTO public OPTIONS (stored 'true');";
  await run(`${importing} CREATE MATERIALIZED VIEW booked AS SELECT sum(beds) AS beds FROM guests;`);
  const sums = ["guests", "booked"].map((name) => `SELECT sum(beds)::text FROM ${name};`);
  const read = () => Promise.all(sums.map((sql) => select(sql)));
  await migrate("ALTER TABLE guests ALTER id TYPE bigint; INSERT INTO guests (beds) VALUES (4)");
  assert.deepEqual(await read(), ["7", "7"]);
  await migrate(`ALTER TABLE guests ALTER id DROP DEFAULT, ALTER id TYPE uuid USING gen_random_uuid();
    INSERT INTO guests VALUES (gen_random_uuid(), 8)`);
  for (const sql of sums) await assert.rejects(select(sql), /key of guests has changed to \(id uuid\)/);
  for (const sql of sums) await assert.rejects(select(sql, {}), /is stopped/);
  await run(importing);
  assert.deepEqual(await read(), ["15", "15"]);
  assert.doesNotMatch(await post("query-stream", { sql: sums[1] }), /rows with errors|stopped/);
});
