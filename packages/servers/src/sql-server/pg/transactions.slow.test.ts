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

test("only memory limits the savepoints that an import leaves behind", async (t) => {
  const small = await startPgPorts({ queryBytesMax: 3 * 1024 * 1024 });
  t.after(() => small.close());
  using own = await RawPgClient.open((await small.open()).port);
  const save = (): Promise<string> => run("SAVEPOINT s;".repeat(1500), own);
  await run("BEGIN", own);
  for (const end of ["ROLLBACK TO first", "RELEASE first", "COMMIT; BEGIN", "ROLLBACK; BEGIN"]) {
    await run("SAVEPOINT first", own);
    assert.equal((await save()) + (await save()), "", end);
    assert.equal(await run(end, own), "");
  }
  assert.equal((await save()) + (await save()), "");
  assert.equal(await run("SAVEPOINT s;".repeat(3000), own), "E:53200");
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
  const again = "DROP TABLE orders; CREATE TABLE orders (n int)";
  assert.equal(await run(`${again}; SELECT 1 / count(n) FROM orders`), "E:22012");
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

test("a table whose rows the transaction has read is not dropped and filled again, and both remedies work", async () => {
  await run("CREATE TABLE colours (name text); INSERT INTO colours VALUES ('red')");
  await run("CREATE MATERIALIZED VIEW shades AS SELECT upper(name) FROM colours");
  const again = "DROP TABLE colours CASCADE; CREATE TABLE colours (name text)";
  for (const read of [
    "SELECT * FROM colours",
    "SELECT * FROM shades",
    "COPY colours TO STDOUT",
    "DELETE FROM colours RETURNING name",
    "CREATE TABLE kept (name text); INSERT INTO kept SELECT * FROM colours",
  ]) {
    await run(`BEGIN; ${read}`);
    assert.equal(await run(`${again}; INSERT INTO colours VALUES ('red')`), "E:0A000", read);
    assert.match(String(client.reports), /Use TRUNCATE/);
    await run("ROLLBACK");
    assert.equal(await run("SELECT * FROM colours", other), "red");
  }
  assert.equal(await run("TRUNCATE colours; INSERT INTO colours VALUES ('green'); SELECT * FROM colours"), "green");
  assert.equal(await run(`BEGIN; ${again}; SELECT count(*) FROM colours`), "0");
  assert.equal(await run("SELECT * FROM colours", other), "green");
  assert.equal(await run("COMMIT; INSERT INTO colours VALUES ('blue'); SELECT * FROM colours"), "blue");
  const seeding = `${again}; COMMIT; INSERT INTO colours VALUES ('pink'); SELECT * FROM colours`;
  assert.equal(await run(seeding), "pink");
});

test("a seed script runs again, and others read the former rows until its COMMIT", async () => {
  const seed = (name: string): string => `
    DROP TABLE IF EXISTS books, authors;
    DROP TYPE IF EXISTS genre;
    CREATE TYPE genre AS ENUM ('novel', '${name}');
    CREATE TABLE authors (id serial PRIMARY KEY, name text UNIQUE);
    CREATE TABLE books (author int REFERENCES authors ON DELETE CASCADE, genre genre);
    CREATE INDEX ON books (author);
    INSERT INTO authors (name) VALUES ('${name}'), ('gone');
    INSERT INTO authors VALUES (3, 'third');
    INSERT INTO authors (name) VALUES ('last');
    INSERT INTO books SELECT id, '${name}' FROM authors;
    DELETE FROM authors WHERE name = 'gone';
    UPDATE authors SET name = 'next' WHERE id = 4;
    SELECT setval('authors_id_seq', 20)`;
  const read = "SELECT concat(id, name, genre) FROM authors JOIN books ON author = id ORDER BY id";
  assert.equal(await run(seed("a")), "20");
  assert.equal(await run(`BEGIN; ${seed("b")}; ${read}`), "20 1bb 3thirdb 4nextb");
  assert.equal(await run(read, other), "1aa 3thirda 4nexta");
  const refused = {
    "INSERT INTO authors VALUES (1)": "E:23505",
    "INSERT INTO authors (name) VALUES ('next')": "E:23505",
    "INSERT INTO books VALUES (2)": "E:23503",
    "ALTER TABLE books ADD UNIQUE (genre)": "E:23505",
  };
  for (const [text, expected] of Object.entries(refused)) {
    assert.equal(await run(`SAVEPOINT s; ${text}`), expected, text);
    await run("ROLLBACK TO s");
  }
  assert.equal(await run("COMMIT"), "", String(client.reports));
  assert.equal(await run(read, other), "1bb 3thirdb 4nextb");
  assert.equal(await run("INSERT INTO authors (name) VALUES ('new') RETURNING id", other), "21");
  const further = "CREATE TABLE prizes (author int REFERENCES authors DEFERRABLE INITIALLY DEFERRED)";
  assert.equal(await run(`${seed("c")}; ${further}; INSERT INTO prizes VALUES (2)`), "20 E:23503");
  assert.equal(await run(read), "1bb 3thirdb 4nextb");
  assert.equal(await run(`${seed("c")}; ${further}; INSERT INTO prizes VALUES (1)`), "20");
  assert.equal(await run(`${read}; SELECT * FROM prizes`, other), "1cc 3thirdc 4nextc 1");
});

test("rows do not move into a table that COMMIT has yet to create", async () => {
  await run("CREATE TABLE staged (n int); CREATE TABLE loaded (n int); INSERT INTO staged VALUES (1)");
  const load = "DROP TABLE loaded; CREATE TABLE loaded (n int); INSERT INTO loaded SELECT * FROM staged";
  for (const emptying of ["TRUNCATE staged", "DELETE FROM staged WHERE n = 1"])
    assert.equal(await run(`${load}; ${emptying}`), "E:0A000");
  assert.equal(await run(`${load}; COMMIT; TRUNCATE staged; SELECT * FROM loaded`), "1");
  assert.equal(await run(`DELETE FROM staged; INSERT INTO staged VALUES (2); ${load}; SELECT * FROM loaded`), "2");
});

test("a table is rebuilt through a second one, with a parent that stays", async () => {
  await run("CREATE TABLE teams (id int PRIMARY KEY); CREATE TABLE players (id int, team int REFERENCES teams)");
  await run("INSERT INTO teams VALUES (1); INSERT INTO players VALUES (5, 1)");
  const rebuild = `
    CREATE TABLE saved (id int, team int); INSERT INTO saved SELECT * FROM players; DROP TABLE players;
    CREATE TABLE players (id bigint, team int REFERENCES teams); COMMIT; INSERT INTO players SELECT * FROM saved;
    ALTER TABLE players RENAME id TO number; INSERT INTO teams VALUES (2); INSERT INTO players VALUES (6, 2);
    ALTER TABLE players ADD PRIMARY KEY (number); DROP TABLE saved`;
  assert.equal(await run(rebuild), "", String(client.reports));
  assert.equal(await run("SELECT number FROM players ORDER BY 1; DELETE FROM teams", other), "5 6 E:23503");
});

const migration = `
  CREATE TABLE tags (id serial PRIMARY KEY, note int);
  CREATE TYPE colour AS ENUM ('red');
  CREATE TABLE labels (id int PRIMARY KEY, colour colour);
  ALTER TABLE tags ADD label int REFERENCES labels, ADD colour colour;
  ALTER TABLE notes ADD state text NOT NULL DEFAULT 'open', ADD token uuid DEFAULT gen_random_uuid();
  ALTER TABLE notes ADD CONSTRAINT short CHECK (length(body) < 9), ALTER body SET NOT NULL;
  CREATE INDEX "notesByState" ON notes (state);
  CREATE UNIQUE INDEX one_body ON notes (body);
  CREATE VIEW open_notes AS SELECT * FROM notes WHERE state = 'open';
  CREATE MATERIALIZED VIEW tag_count AS SELECT count(*) FROM tags;
  INSERT INTO tags (note) SELECT id FROM open_notes`;

test("a failed migration leaves nothing behind, so it can run again", async () => {
  await run("CREATE TABLE notes (id int PRIMARY KEY, body text); INSERT INTO notes VALUES (1, 'a')");
  assert.equal(await run(`${migration}; SELECT 1 / 0`), "E:22012");
  assert.equal(await run("INSERT INTO notes VALUES (2, NULL), (3, 'a'), (4, 'a long body')"), "");
  assert.equal(await run("SELECT state FROM notes"), "E:42703");
  await run("DELETE FROM notes WHERE id > 1");
  assert.equal(await run(`BEGIN; CREATE TABLE stays (id int); SAVEPOINT s; ${migration}`), "", String(client.reports));
  assert.deepEqual([await run("ROLLBACK TO s"), client.reports], ["", []]);
  assert.equal(await run(`${migration}; COMMIT`), "", String(client.reports));
  assert.equal(await run("SELECT note FROM tags; SELECT count(*) FROM stays", other), "1 0");
});

test("ROLLBACK keeps a table and a column in which another connection has committed values", async () => {
  await run("CREATE TABLE cars (id int PRIMARY KEY)");
  await run("BEGIN; CREATE TABLE used (id int); ALTER TABLE cars ADD seats int DEFAULT 4, ADD doors int DEFAULT 4");
  await run("INSERT INTO used VALUES (1); INSERT INTO cars (id, doors) VALUES (1, 2)", other);
  await run("ROLLBACK");
  assert.deepEqual(
    client.reports.map((report) => /The \w+ \S+ stays/.exec(report)?.[0]),
    ["The column cars.doors stays", "The table used stays"],
  );
  assert.equal(await run("SELECT * FROM used; SELECT doors FROM cars; SELECT seats FROM cars"), "1 2 E:42703");
});

test("a new NOT NULL column has a notice only if existing rows lack it", async () => {
  await run("CREATE TABLE own (id int PRIMARY KEY); INSERT INTO own VALUES (1)");
  await run(
    "CREATE TABLE shared (id int PRIMARY KEY) WITH (KAFKA_TOPIC = 'shared', PARTITIONS = 1, FORMAT = 'JSON'); DELETE FROM own",
  );
  for (const table of ["own", "shared"])
    assert.deepEqual([await run(`ALTER TABLE ${table} ADD n int NOT NULL`), client.reports], ["", []]);
  await run("INSERT INTO shared VALUES (1, 1)");
  await run("ALTER TABLE shared ADD m int NOT NULL");
  assert.match(String(client.reports), /Existing rows have NULL in m/);
});
