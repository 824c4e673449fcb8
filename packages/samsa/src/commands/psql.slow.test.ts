/** `samsa psql` and `openSql` in PostgreSQL's dialect, on a node. */
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { Kafka } from "@samsa/client";
import { defineCommand } from "@samsa/commands/psql";
import { processTerminal } from "@samsa/commands/terminal";
import { silentLogger } from "@samsa/env";
import { openSql } from "@samsa/sql/program";
import { Command } from "commander";
import { startNode } from "../index.ts";

const directory = mkdtempSync(join(tmpdir(), "samsa-psql-"));
const node = await startNode({
  sql: true,
  properties: { "group.streams.heartbeat.interval.ms": "100", "group.streams.min.heartbeat.interval.ms": "100" },
});
after(async () => {
  await node.stop();
  rmSync(directory, { recursive: true });
});

/** Returns the output with the warnings. */
async function psql(...args: string[]): Promise<string> {
  let output = "";
  const value = (text: string): void => {
    output += text;
  };
  const command = new Command("psql").exitOverride();
  defineCommand(
    command,
    Object.create(processTerminal, { write: { value }, writeMessage: { value }, isOutputTty: { value: false } }),
  );
  await command.parseAsync([`${node.sqlAddress}`, ...args], { from: "user" });
  return output;
}

test("a migration in UTF-16 creates a compacted topic, and files and commands run in their order until \\q", async () => {
  const path = join(directory, "migration.sql");
  const text = `\ufeffCREATE TABLE "Item" (id serial PRIMARY KEY, "unitPrice" numeric(10,2) NOT NULL, note text UNIQUE);\r\n\\d "Item"\r\n`;
  writeFileSync(path, Buffer.from(text, "utf16le"));
  const output = await psql(
    "-f",
    path,
    "-c",
    'INSERT INTO "Item" VALUES (DEFAULT, 2, $$;$$)',
    "-c",
    "\\q",
    "-c",
    "no SQL",
  );
  assert.match(output, /unitPrice +numeric\(10,2\) +NOT NULL.*INSERT 0 1/s);
  assert.equal(
    await psql("--json", "-c", 'SELECT * FROM "Item"', "-c", "\\dt i*"),
    '{"id":1,"unitPrice":2.00,"note":";"}\n{"name":"Item","type":"table","topic":"Item"}\n',
  );
  await using kafka = new Kafka({ brokers: node.bootstrapServers });
  assert.match(
    JSON.stringify(
      await kafka.admin().configs.describe([{ type: "topic", name: "Item" }], { keys: ["cleanup.policy"] }),
    ),
    /"value":"compact"/,
  );
  await assert.rejects(psql("-c", 'ALTER TABLE "Item" ALTER COLUMN note TYPE int'), /a value may not fit/);
  await assert.rejects(psql("-c", "SET samsa.sql.dialect = postgres"), /not 'postgres'/);
  await kafka.producer().send("taken", { value: "1" });
  await assert.rejects(psql("-c", "CREATE TABLE taken (id int)"), /topic taken exists/);
});

test("a SELECT fails as long as its view has a row with an error", async (t) => {
  await psql(
    "-c",
    "CREATE TABLE n (n int PRIMARY KEY); INSERT INTO n VALUES (0), (1); CREATE MATERIALIZED VIEW v AS SELECT 1 / n AS x FROM n",
  );
  const becomes = (output: RegExp) =>
    t.waitFor(async () => assert.match(await psql("-c", "SELECT * FROM v").catch(String), output), { timeout: 60_000 });
  await becomes(/view v has rows with errors.*zero/);
  await psql("-c", "DELETE FROM n WHERE n = 0");
  await becomes(/^x\n1\n$/);
});

test("CREATE warns of times in seconds, unless a computed column converts them", async () => {
  await psql("-c", "CREATE STREAM raw (created bigint); INSERT INTO raw VALUES (1782371700)");
  const create = (what: string) => psql("-c", `CREATE STREAM ${what} WITH (KAFKA_TOPIC = 'raw')`);
  assert.match(await create("a (created bigint, WATERMARK FOR created AS created)"), /created is in 1970/);
  assert.equal(await create("b (at AS to_timestamp(created), WATERMARK FOR at AS at)"), "Stream created\n");
});

test("concurrent writes of a program see each other, and its declarations are the same after a restart", async () => {
  const open = () =>
    openSql({
      brokers: node.bootstrapServers,
      serviceId: "own",
      stateDirectory: directory,
      logger: silentLogger,
    });
  {
    await using db = await open();
    await db.run`CREATE TABLE hits (page text PRIMARY KEY); ALTER TABLE hits ADD "hitCount" int DEFAULT ${1}`;
    const hit = () =>
      db.run`INSERT INTO hits VALUES (${"a'"}) ON CONFLICT (page) DO UPDATE SET "hitCount" = hits."hitCount" + 1`;
    await Promise.all([hit(), hit(), hit()]);
  }
  await using db = await open();
  await db.insert("hits", [{ page: "b" }]);
  assert.deepEqual(await db.all`SELECT * FROM hits ORDER BY page`, [
    { page: "a'", hitCount: 3 },
    { page: "b", hitCount: 1 },
  ]);
});

test("lists and messages spell names as the session's dialect does", async () => {
  const view = "MATERIALIZED VIEW cities AS SELECT city FROM shops GROUP BY city";
  await psql("-c", `CREATE TABLE shops (id int PRIMARY KEY, city text); CREATE TABLE "Mall" (id int); CREATE ${view}`);
  const ksqldb = "SET samsa.sql.dialect = auto;";
  for (const [statement, expected] of [
    ["SHOW TABLES", /^Mall .*^shops /ms],
    [`${ksqldb} SHOW TABLES`, /^SHOPS /m],
    ["SHOW QUERIES", /RUNNING +cities /],
    ["EXPLAIN cities", /Reads +shops\nWrites +cities\n.*^city /ms],
    ["DESCRIBE cities", /read of shops:/],
    ["CREATE TABLE shops (id int)", /table shops already exists/],
    [`CREATE ${view}`, /cities already exists/],
    [`CREATE OR REPLACE ${view}`, /^cities has this definition/],
    ["REFRESH MATERIALIZED VIEW cities", /^Refreshed cities\./],
    ["DROP TABLE shops", /shops is used by cities\./],
    [`${ksqldb} DROP TABLE shops`, /SHOPS is used by CITIES\./],
    ["DROP TABLE shops CASCADE", /`shops`.*view cities was dropped too/s],
    ["DROP TABLE IF EXISTS shops", /Table shops does not exist/],
  ] as const)
    assert.match(await psql("-c", statement).catch(String), expected);
});

/** As pg_dump 18 writes it. Its views exist before the rows, and its keys are added after them. */
const dump = `\\restrict key1
SET transaction_timeout = 0;
SELECT pg_catalog.set_config('search_path', '', false);
SET xmloption = content;
SET client_min_messages = warning;
SET default_tablespace = '';
SET default_table_access_method = heap;
CREATE TABLE public.guests (
    id integer NOT NULL,
    email character varying(50)
)
WITH (fillfactor='80');
ALTER TABLE public.guests OWNER TO postgres;
CREATE SEQUENCE public.guests_id_seq AS integer START WITH 1;
ALTER TABLE public.guests_id_seq OWNER TO postgres;
CREATE TABLE public.visits (guest integer NOT NULL, day date NOT NULL);
CREATE VIEW public.emails AS SELECT email FROM public.guests;
ALTER VIEW public.emails OWNER TO postgres;
CREATE MATERIALIZED VIEW public.outside AS
 SELECT g.email, count(*) AS n
   FROM (public.guests g JOIN public.visits v ON ((v.guest = g.id)))
  WHERE (((g.email)::text !~~ like_escape('%!_%'::text, '!'::text)) AND ((g.email)::text ~~* ANY (ARRAY['%@B'::text])))
  GROUP BY g.email
  WITH NO DATA;
ALTER TABLE ONLY public.guests ALTER COLUMN id SET DEFAULT nextval('public.guests_id_seq'::regclass);
COPY public.guests (id, email) FROM stdin;
1\ta;@b
2\ta_@b
\\.
COPY public.visits (guest, day) FROM stdin;
1\t2026-01-01
2\t2026-01-01
\\.
SELECT pg_catalog.setval('public.guests_id_seq', 40, true);
ALTER TABLE ONLY public.guests
    ADD CONSTRAINT guests_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.visits
    ADD CONSTRAINT visits_pkey PRIMARY KEY (guest, day);
GRANT SELECT ON TABLE public.guests TO reader;
\\unrestrict key1
`;

test("a dump loads with its keys and views, and names each reason for no effect once", async () => {
  const path = join(directory, "dump.sql");
  writeFileSync(path, `${dump}SELECT nothing;`);
  const lastLine = dump.split("\n").length;
  await assert.rejects(psql("-f", path), new RegExp(`Line ${lastLine}, column 8`));
  await assert.rejects(psql("-c", "INSERT INTO guests VALUES (1, 'x')"), /Duplicate key id = 1/);
  await psql("-c", "INSERT INTO guests (email) VALUES ('c@b')", "-c", "INSERT INTO visits VALUES (41, '2026-01-02')");
  await psql("-c", "UPDATE guests SET email = 'd@b' WHERE id = 2", "-c", "DELETE FROM visits WHERE guest = 1");
  const read = ["--json", "-c", "SET samsa.fresh = on", "-c", "SELECT * FROM outside ORDER BY 1"];
  const rows = '{"email":"c@b","n":1}\n{"email":"d@b","n":1}\n';
  assert.equal(await psql(...read), rows, "the view from before the keys follows the tables");
  await psql("-c", "REFRESH MATERIALIZED VIEW outside");
  assert.equal(await psql(...read), rows, "a new view skips the records with generated keys");
  writeFileSync(path, dump.replaceAll(/guests|visits|emails/g, "$&2").replace(/CREATE MATERIALIZED.*?;/s, ""));
  const output = await psql("-f", path);
  assert.deepEqual(output.match(/no owner|serial column/g), ["no owner", "serial column"]);
});

/** What `pg_dump --clean --if-exists` writes before the dump above, for a database with further objects. */
const cleaning = `DROP PUBLICATION IF EXISTS changes;
DROP STATISTICS IF EXISTS public.days;
ALTER TABLE IF EXISTS ONLY public.visits DROP CONSTRAINT IF EXISTS visits_pkey;
ALTER TABLE IF EXISTS ONLY public.guests DROP CONSTRAINT IF EXISTS guests_pkey;
ALTER TABLE IF EXISTS public.guests ALTER COLUMN id DROP DEFAULT;
DROP MATERIALIZED VIEW IF EXISTS public.outside;
DROP TABLE IF EXISTS public.visits;
DROP VIEW IF EXISTS public.emails;
DROP SEQUENCE IF EXISTS public.guests_id_seq;
DROP TABLE IF EXISTS public.guests;
DROP EXTENSION IF EXISTS pgcrypto;
DROP SCHEMA IF EXISTS archive;
`;

test("a dump with --clean replaces its tables and views, with and without --if-exists", async () => {
  const path = join(directory, "clean.sql");
  const text = `${cleaning}${dump}`.replaceAll(/guests|visits|emails|outside/g, "$&3");
  for (const each of [text, text.replaceAll("IF EXISTS ", "")]) {
    writeFileSync(path, each);
    await psql("-f", path);
    const read = ["--json", "-c", "SET samsa.fresh = on", "-c", "SELECT * FROM outside3"];
    assert.equal(await psql(...read), '{"email":"a;@b","n":1}\n');
    await assert.rejects(psql("-c", "INSERT INTO guests3 VALUES (1, 'x')"), /Duplicate key id = 1/);
    await psql("-c", "INSERT INTO visits3 VALUES (1, '2026-01-02')");
  }
});

test("a table keeps its PRIMARY KEY if a producer's records need it", async () => {
  await using kafka = new Kafka({ brokers: node.bootstrapServers, logger: silentLogger });
  for (const [table, key, value] of [
    ["only_in_key", '{"a":2,"b":2}', '{"n":2}'],
    ["other_spelling", '{"b":1,"a":1}', null],
  ] as const) {
    await psql("-c", `CREATE TABLE ${table} (a int, b int, n int, PRIMARY KEY (a, b))`);
    await psql("-c", `INSERT INTO ${table} VALUES (1, 1, 1)`);
    await kafka.producer().send(table, { key, value });
    await assert.rejects(psql("-c", `ALTER TABLE ${table} DROP CONSTRAINT ${table}_pkey`), /a producer has written/);
  }
});

test("ADD PRIMARY KEY refuses duplicate and missing keys, and keeps the rows", async () => {
  await psql("-c", "CREATE TABLE twins (a int, b int); INSERT INTO twins VALUES (1, 1), (1, NULL)");
  await assert.rejects(psql("-c", "ALTER TABLE twins ADD PRIMARY KEY (a)"), /Duplicate key a = 1/);
  await assert.rejects(psql("-c", "ALTER TABLE twins ADD PRIMARY KEY (b)"), /needs its key/);
  assert.equal(await psql("--json", "-c", "SELECT count(*) FROM twins"), '{"count":2}\n');
});

test("\\copy writes and loads files, a literal keeps its CR LF, and a script that is cut off loads nothing", async () => {
  const [script, csv] = [join(directory, "copy.sql"), join(directory, "it's.csv")];
  const file = `'${csv.replace("'", "''")}'`;
  writeFileSync(script, "CREATE TABLE texts (body text);\r\nINSERT INTO texts VALUES ('a\r\nb');\r\n");
  await psql("-f", script, "-c", `\\copy (SELECT body FROM texts) TO ${file} CSV HEADER`);
  assert.equal(readFileSync(csv, "utf8"), 'body\n"a\r\nb"\n');
  writeFileSync(csv, Buffer.from("\ufeffbody\r\nü\r\n", "utf16le"));
  assert.equal(await psql("-c", `\\copy texts from ${file} (FORMAT csv, HEADER)`), "COPY 1\n");
  writeFileSync(script, "\nCOPY texts FROM stdin;\nhal");
  await assert.rejects(psql("-f", script), /COPY in line 2 failed. The file ends within the data/);
  assert.equal(await psql("-c", "COPY (SELECT * FROM texts ORDER BY 1) TO STDOUT"), "a\\r\\nb\nü\n");
});

test("a transaction lasts over several commands, and one command is a transaction", async () => {
  const commands = (...texts: string[]): Promise<string> => psql("--json", ...texts.flatMap((text) => ["-c", text]));
  const rowsOf = async (...texts: string[]): Promise<string> =>
    ((await commands(...texts)).match(/(?<=^\{"n":)\d+/gm) ?? []).join();
  const read = "SELECT n FROM till ORDER BY n";
  await commands("CREATE TABLE till (n int PRIMARY KEY); INSERT INTO till VALUES (1), (2)");
  await commands("CREATE MATERIALIZED VIEW tills AS SELECT count(*) AS n FROM till");
  assert.equal(await rowsOf("BEGIN", "DELETE FROM till WHERE n = 1", `${read} FOR UPDATE`, "ROLLBACK", read), "2,1,2");
  await assert.rejects(commands("BEGIN", "DELETE FROM till", "SELECT 1 / 0", "COMMIT"), /Division by zero/);
  await assert.rejects(commands("DELETE FROM till; SELECT 1 / 0"), /Division by zero/);
  await assert.rejects(commands("BEGIN READ ONLY", "DELETE FROM till"), /read-only/);
  await assert.rejects(
    commands("SET SESSION CHARACTERISTICS AS TRANSACTION READ ONLY", "DELETE FROM till"),
    /read-only/,
  );
  assert.match(await commands("BEGIN", "DELETE FROM till"), /was rolled back/);
  assert.equal(await rowsOf(read), "1,2");
  assert.equal(await rowsOf("INSERT INTO till VALUES (3); SELECT n FROM tills"), "3");
  const shown = "SELECT current_setting('app.n')::int AS n";
  const settings = ["BEGIN", "SET app.n = 1", "SET LOCAL app.n = 2", shown, "COMMIT", shown];
  assert.equal(await rowsOf(...settings, "BEGIN", "SET app.n = 3", "ROLLBACK", shown), "2,1,1");
});

test("db.insert and the INSERT of ksqlDB's dialect check the keys of a table, and fill its serial column", async () => {
  await psql("-c", "CREATE TABLE seats (name text PRIMARY KEY, n serial); INSERT INTO seats VALUES ('taken')");
  const ksqldb = ["-c", "SET samsa.sql.dialect = auto", "-c"];
  await assert.rejects(psql(...ksqldb, "INSERT INTO seats (name) VALUES ('taken')"), /Duplicate key/);
  await psql(...ksqldb, "INSERT INTO seats (name) VALUES ('a')");
  const names = ["b", "c", "taken", "d", "c"];
  const response = await fetch(`${node.sqlAddress}/inserts-stream`, {
    method: "POST",
    headers: { "content-type": "application/json" },
    body: [{ target: "seats" }, ...names.map((name) => ({ name }))].map((line) => JSON.stringify(line)).join("\n"),
  });
  assert.deepEqual((await response.text()).match(/(?<="status":")\w+/g), ["ok", "ok", "error", "ok", "error"]);
  assert.equal(
    await psql("--json", "-c", "SELECT count(DISTINCT n), min(n) FILTER (WHERE name = 'taken') FROM seats"),
    '{"count":5,"min":1}\n',
  );
});
