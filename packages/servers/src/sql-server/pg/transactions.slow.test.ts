/** What a transaction undoes: that of BEGIN, and that of a text with several statements. */

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { query, RawPgClient } from "../testing/raw-pg-client.ts";
import { startPgPorts } from "../testing/test-pg-port.ts";

const ports = await startPgPorts();
const { port } = await ports.open();
const [client, other] = [await RawPgClient.open(port), await RawPgClient.open(port)];
after(async () => {
  for (const each of [client, other]) each[Symbol.dispose]();
  await ports.close();
});

/** Returns the rows and the SQLSTATEs. */
async function run(text: string, own = client): Promise<string> {
  return (await own.send(query(text))).match(/(?<=D:)\S+|E:\w+/g)?.join(" ") ?? "";
}

test("a text is one transaction, whatever stands between its writes", async () => {
  await run("CREATE TABLE accounts (id int PRIMARY KEY, cents int); INSERT INTO accounts VALUES (1, 100)");
  await run("CREATE MATERIALIZED VIEW total AS SELECT sum(cents) FROM accounts");
  const debit = "UPDATE accounts SET cents = cents - 30";
  for (const first of [debit, `WITH unused AS (SELECT 1) ${debit}`])
    assert.equal(await run(`${first}; SELECT cents FROM accounts; SHOW jit; SELECT 1 / 0`), "70 off E:22012");
  assert.equal(await run(`${debit}; SELECT * FROM total; ${debit}`), "E:0A000");
  assert.equal(await run("SELECT cents FROM accounts", other), "100");
  assert.equal(await run(`${debit}; SELECT * FROM total; SELECT * FROM total`), "70 70");
  assert.equal(await run("SET LOCAL jit = on; SHOW jit"), "on");
  assert.equal(await run("SHOW jit"), "off");
});

test("a failed migration keeps the table and the column that it has dropped", async () => {
  await run("CREATE TABLE orders (id int PRIMARY KEY, cents int, note text); INSERT INTO orders VALUES (1, 5, 'a')");
  await run("CREATE TABLE purchases (id int PRIMARY KEY, cents bigint)");
  const move = "INSERT INTO purchases SELECT id, cents FROM orders; DROP TABLE orders";
  assert.equal(await run(`${move}; SELECT * FROM orders`), "E:42P01");
  assert.equal(
    await run("BEGIN; ALTER TABLE orders DROP note; SELECT count(*) FROM orders; SELECT note FROM orders"),
    "1 E:42703",
  );
  assert.equal(await run("SELECT note FROM orders", other), "a");
  assert.equal(await run("ROLLBACK; BEGIN; SAVEPOINT s; DROP TABLE orders; ROLLBACK TO s; COMMIT"), "");
  assert.equal(await run("DROP TABLE orders; CREATE TABLE orders (n int); INSERT INTO orders VALUES (1)"), "E:0A000");
  assert.equal(await run("SELECT note FROM orders"), "a");
  assert.equal(await run(move), "");
  assert.equal(await run("SELECT cents FROM purchases; SELECT * FROM orders", other), "5 E:42P01");
});

test("a transaction uses a table with the columns that it will have after COMMIT", async () => {
  await run("CREATE TABLE people (id serial PRIMARY KEY, name text NOT NULL, age int) WITH (STORED = true)");
  await run("INSERT INTO people (name, age) VALUES ('ann', 30)");
  const steps = [
    "BEGIN",
    "ALTER TABLE people ADD initial text",
    "UPDATE people SET initial = left(name, 1)",
    "ALTER TABLE people DROP name",
    "ALTER TABLE people RENAME age TO years",
    "ALTER TABLE people ADD name text DEFAULT 'x'",
    "CREATE INDEX ON people (years)",
    "CREATE TABLE pets (id int PRIMARY KEY)",
    "INSERT INTO people (years, initial) VALUES (40, 'b')",
    "INSERT INTO pets SELECT id FROM people",
    "ALTER TABLE pets ADD token uuid NOT NULL DEFAULT gen_random_uuid()",
  ];
  for (const step of steps) assert.equal(await run(step), "", `${step}: ${client.reports.at(-1)}`);
  const read = "SELECT concat(id, years, initial, name) FROM people ORDER BY id";
  assert.equal(await run(read), "130ax 240bx");
  assert.equal(await run("SELECT name FROM people", other), "ann");
  assert.equal(await run("COMMIT"), "");
  assert.equal(await run(`${read}; SELECT count(DISTINCT token) FROM pets`, other), "130ax 240bx 2");
});

test("a table that its transaction has created is dropped at once, and a DROP that is no longer valid commits nothing", async () => {
  const create = "CREATE TABLE again (id int PRIMARY KEY)";
  assert.equal(await run(`BEGIN; ${create}; DROP TABLE again; ${create}; INSERT INTO again VALUES (1); COMMIT`), "");
  await run("BEGIN; DELETE FROM again; DROP TABLE again");
  await run("CREATE VIEW late AS SELECT * FROM again", other);
  assert.equal(await run("COMMIT"), "E:40001");
  assert.equal(await run("SELECT * FROM again"), "1");
});

test("ROLLBACK keeps the names, defaults and NOT NULL of columns, and the query of a view", async () => {
  await run("CREATE TABLE pairs (id int PRIMARY KEY, a int NOT NULL DEFAULT 1, b int DEFAULT 2)");
  await run("CREATE VIEW firsts AS SELECT a FROM pairs; INSERT INTO pairs (id) VALUES (0)");
  const changes = [
    "ALTER TABLE pairs RENAME a TO c; ALTER TABLE pairs RENAME b TO a; ALTER TABLE pairs RENAME c TO b",
    "ALTER TABLE pairs ALTER a DROP DEFAULT",
    "ALTER TABLE pairs ALTER b SET DEFAULT 3",
    "ALTER TABLE pairs ALTER a DROP NOT NULL",
    "CREATE OR REPLACE VIEW firsts AS SELECT a FROM pairs WHERE false",
  ];
  for (const change of changes) assert.equal(await run(`BEGIN; ${change}; ROLLBACK`), "");
  assert.equal(await run("INSERT INTO pairs (id) VALUES (1) RETURNING concat(a, b)"), "12");
  assert.equal(await run("INSERT INTO pairs VALUES (2, NULL)"), "E:23502");
  assert.equal(await run("SELECT a FROM firsts"), "1 1");
  assert.equal(await run(`${changes.slice(1, 4).join(";")}; INSERT INTO pairs (id) VALUES (2)`), "");
  assert.equal(await run("SELECT b FROM pairs WHERE a IS NULL", other), "3");
});

test("a transaction gives the name of an index that it has dropped to a new one", async () => {
  await run("CREATE TABLE slots (id int PRIMARY KEY, a int, b int); CREATE UNIQUE INDEX taken ON slots (a)");
  assert.equal(await run("BEGIN; DROP INDEX taken; CREATE UNIQUE INDEX taken ON slots (a, b); COMMIT"), "");
  assert.equal(await run("INSERT INTO slots VALUES (1, 1, 1), (2, 1, 2)"), "");
  assert.equal(await run("INSERT INTO slots VALUES (3, 1, 2)"), "E:23505");
});
