/** The short form of `followed-tables`, with only PostgreSQL. The tests build on each other. */
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { eventually } from "./copied-database.ts";
import { startCopyingNode } from "./migrations/copying-node.ts";
import { PostgresServer } from "./postgres-server.ts";

const postgres = await PostgresServer.start();
const { node, samsa, copy, connector, untilStatus, untilHealthy, inPostgres, untilCopyHas, untilCopied } =
  await startCopyingNode(postgres);
after(async () => {
  await node[Symbol.asyncDispose]();
  await postgres.close();
});

const copyShop = (...settings: string[]) =>
  copy(
    "shop",
    postgres.url("shop"),
    [postgres.url("copy").replace(/\/\/[^@]*/, "//writer:secret")],
    "--no-wait",
    ...settings,
  );

test("verify names the setting with which a copy without definitions gets its empty tables", async () => {
  for (const each of ["USER writer PASSWORD 'secret'", "DATABASE shop", "DATABASE copy OWNER writer"])
    await inPostgres("postgres", `CREATE ${each}`);
  const table = (name: string): string => `CREATE TABLE ${name} (id int PRIMARY KEY, s varchar(2), t text);`;
  await inPostgres("copy", `${table("granted")} GRANT ALL ON granted TO writer`);
  await inPostgres(
    "shop",
    `${["granted", "orders", "users"].map(table).join("")} INSERT INTO users VALUES (1, 'a', '{}')`,
  );
  await eventually(() => samsa("connect"));
  await copy("shop", postgres.url("shop"), [], "table.definitions=false");
  await copyShop();
  await assert.rejects(samsa("connect", "verify", "shop", "public.orders"), /is missing.*table.definitions=true/s);
  await connector("PATCH", "shop/config", { "table.definitions": "true" });
  await untilCopied("orders");
});

test("a copy gets a new type and column, and keeps its user's column and index", async () => {
  await untilCopied("users");
  await inPostgres("copy", "ALTER TABLE users ADD mine int; UPDATE users SET mine = 7; CREATE INDEX own ON users (t)");
  await inPostgres("shop", "ALTER TABLE users ALTER t TYPE jsonb USING '[1]', ADD day date; UPDATE users SET s = 'b'");
  await untilCopied("users");
  await untilCopyHas("SELECT mine, 'own'::regclass FROM users", ["7,own"]);
});

test("a table with a view or another owner continues when only the size of a type changes", async () => {
  await inPostgres("copy", "CREATE VIEW report AS TABLE orders");
  for (const table of ["orders", "granted"])
    await inPostgres(
      "shop",
      `ALTER TABLE ${table} ALTER s TYPE varchar(9), ALTER t TYPE varchar(9); INSERT INTO ${table} VALUES (1, 'a')`,
    );
  await untilCopyHas("SELECT s FROM report UNION ALL SELECT s FROM granted", ["a", "a"]);
});

test("a table whose view prevents a longer value waits alone, fails verify, and catches up", async () => {
  await inPostgres("shop", "INSERT INTO orders VALUES (2, 'longer')");
  await untilStatus("shop-postgresql", /public.orders waits.*view report/);
  await inPostgres("shop", "INSERT INTO users VALUES (2)");
  await assert.rejects(samsa("connect", "verify", "shop"), /granted .* equal\n.*orders .* failed\n.*users .* equal\n/);
  await assert.rejects(copyShop(), /public.orders waits/);
  await inPostgres("copy", "DROP VIEW report");
  await untilCopyHas("SELECT s FROM orders ORDER BY 1", ["a", "longer"]);
  await untilHealthy("shop-postgresql");
});

test("a reset of the offsets deletes only the rows that the source lacks, so the rows that depend on others stay", async () => {
  await inPostgres("shop", "INSERT INTO users VALUES (7), (8)");
  await untilCopied("users");
  await inPostgres(
    "copy",
    "CREATE TABLE notes (id int REFERENCES users ON DELETE CASCADE); INSERT INTO notes VALUES (7), (8)",
  );
  await connector("PUT", "shop/stop");
  await untilStatus("shop", /STOPPED.*"tasks":\[\]/);
  await eventually(() => inPostgres("shop", "SELECT pg_drop_replication_slot('samsa_shop')"));
  await inPostgres("shop", "DELETE FROM users WHERE id = 8; INSERT INTO users VALUES (9)");
  await connector("DELETE", "shop/offsets");
  await connector("PUT", "shop/resume");
  await untilCopied("users");
  assert.deepEqual(await inPostgres("copy", "TABLE notes"), ["7"]);
});

test("copy fails if a topic refuses a row of the snapshot", async () => {
  await inPostgres("shop", "INSERT INTO users (id, t) VALUES (3, to_jsonb(repeat('x ', 9000)))");
  const operations = ["read", "write", "create"].flatMap((each) => ["--operation", each]);
  await samsa("acls", "add", "--allow-principal", "User:*", "--topic", "small.public.orders", ...operations);
  await assert.rejects(
    copy("small", postgres.url("shop"), ["tables"], "topic.creation.default.max.message.bytes=9000"),
    /Copies lack changes of public.users/,
  );
});

test("verify skips an Iceberg table whose topic's settings the worker may not read", async () => {
  const { stdout } = await samsa("connect", "verify", "small", "public.orders");
  assert.match(String(stdout), /skipped.*DESCRIBE_CONFIGS/s);
});
