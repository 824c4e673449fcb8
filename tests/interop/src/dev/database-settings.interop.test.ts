/** The imported tables of a PostgreSQL database have its collations, its time zone and its text search. */
import assert from "node:assert/strict";
import { after, test } from "node:test";
import postgres from "postgres";
import { eventuallyEquals } from "../connect/conditions.ts";
import { PostgresServer } from "../connect/postgres-server.ts";
import { compareRandomQueries, connectToCopy, randomRows, textsOf } from "./collated-queries.ts";
import { DevProject, follow } from "./dev-project.ts";

const server = await PostgresServer.start();
const admin = postgres(server.url("postgres"), { max: 1 });
await admin`CREATE DATABASE app TEMPLATE template0 LOCALE_PROVIDER icu ICU_LOCALE 'en-US' LOCALE 'C.UTF-8'`;
for (const setting of ["timezone = 'America/New_York'", "default_text_search_config = simple", "bytea_output = escape"])
  await admin.unsafe(`ALTER DATABASE app SET ${setting}`);
await admin.end();
const database = postgres(server.url("app"), { max: 1, onnotice: false });
await database.unsafe(`
  CREATE COLLATION caseless (provider = icu, locale = 'und-u-ks-level2', deterministic = false);
  CREATE TABLE people (id int PRIMARY KEY, name text, other varchar(9) COLLATE "sv-x-icu");
  CREATE TABLE blocked (id int PRIMARY KEY, name text, other text);
  CREATE INDEX ON people (name); CREATE INDEX ON people (other DESC, id); CREATE INDEX ON blocked (name);
  ${randomRows("people", 0, 300)}; ${randomRows("blocked", 0, 60)};
  CREATE TABLE notes (id text PRIMARY KEY, code text COLLATE "C", mail text COLLATE caseless, tags text[], data jsonb,
    at timestamptz, body text, words tsvector GENERATED ALWAYS AS (to_tsvector('english', body)) STORED);
  CREATE INDEX ON notes USING gin (words); CREATE INDEX ON notes USING gin (to_tsvector('simple', body));
  INSERT INTO notes VALUES ('a', 'a', 'Ann@x', '{b}', '{"n": "b"}', '2026-03-08 03:00Z', 'Ann added two meetings'),
    ('B', 'B', 'ann@X', '{C}', '{"n": "C"}', '2026-03-08 12:00Z', 'New ads in İzmir'),
    ('c', 'c', 'Bo@x', '{a}', '{"n": "a"}', now(), 'ΝΕΟΣ ΠΕΛΑΤΗΣ, a meeting')`);
const project = await DevProject.create(server.url("app"));
project.start();
await project.printed(/Ready/);
const copy = connectToCopy(project);
after(async () => {
  for (const each of [copy, project]) await each[Symbol.asyncDispose]();
  await database.end();
  await server.close();
});

async function assertSame(query: string, values: string[] = []): Promise<void> {
  const expected = textsOf(await database.unsafe(query, values));
  await eventuallyEquals(async () => [query, textsOf(await copy.unsafe(query, values))], [query, expected]);
}

test("random queries over texts have PostgreSQL's rows, also live and in views", () =>
  compareRandomQueries(project, (query) => database.unsafe(query)));

test("each text has the collation that PostgreSQL derives", async () => {
  for (const order of [
    "id",
    "code",
    'id COLLATE "C"',
    'code COLLATE "default"',
    "id || code",
    "code::varchar",
    "data->>'n'",
    "data",
    "data->'n' DESC",
    "jsonb_build_object(code, 1)",
    "tags",
    "tags[1]",
    "mail DESC, id",
    "CASE id WHEN 'a' THEN 'X' ELSE 'w' END, id",
  ])
    await assertSame(`SELECT id FROM notes ORDER BY ${order}`);
  await assertSame(
    "SELECT min(id) AS a, min(code) AS b, count(DISTINCT mail), string_agg(id, '' ORDER BY id) FROM notes",
  );
  await assertSame("SELECT id FROM notes WHERE mail = $1 ORDER BY id", ["ANN@X"]);
  await assertSame("SELECT id FROM notes WHERE id > $1 ORDER BY id", ["b"]);
  await assertSame("SELECT id FROM notes UNION SELECT 'b' ORDER BY 1");
  await assertSame("SELECT lower(body), upper(body || 'ß') FROM notes ORDER BY id");
  assert.match(
    String(textsOf(await copy`EXPLAIN SELECT * FROM notes ORDER BY id LIMIT 2`)),
    /INDEX notes_id_idx IN ORDER/,
  );
});

test("a live page of a view has the order of the view's column", async () => {
  await copy`CREATE MATERIALIZED VIEW names AS SELECT id, other FROM people`;
  using page = follow(project.db.live`SELECT id FROM names WHERE other > ${"z"} ORDER BY other, id LIMIT 9`);
  for (const other of ["Ö", "zz", "å"]) {
    await database`UPDATE people SET other = ${other} WHERE id % 40 = 1`;
    const rows = await database`SELECT id FROM people WHERE other > 'z' ORDER BY other, id LIMIT 9`;
    await eventuallyEquals(page.state, [...rows]);
  }
});

test("queries, live queries and views compute in the database's time zone, unless the session has one", async () => {
  const days =
    "SELECT id, at::date::text AS day, (at + interval '1 day')::text AS next, at::date = current_date AS today FROM notes";
  await assertSame(`${days} ORDER BY id`);
  await copy.unsafe(`CREATE MATERIALIZED VIEW days AS ${days}`);
  const expected = textsOf(await database.unsafe(`${days} ORDER BY id`));
  await eventuallyEquals(async () => textsOf(await copy`SELECT * FROM days ORDER BY id`), expected);
  // The second one has the plan of the first.
  for (const time of ["2026-03-08 00:00", "2026-03-08 01:00"]) {
    using early = follow(project.db.live`SELECT id FROM notes WHERE at < ${time}`);
    await eventuallyEquals(early.state, [{ id: "a" }]);
  }
  await using own = connectToCopy(project);
  await own`SET TIME ZONE 'UTC'`;
  assert.deepEqual(textsOf(await own`SELECT at::date::text FROM notes WHERE id = 'a'`), ["2026-03-08"]);
});

test("a search has the database's configuration, and the stems and letters of its version", async () => {
  for (const word of ["meetings", "added", "ads", "İzmir", "ΠΕΛΑΤΗΣ"]) {
    await assertSame(`SELECT id FROM notes WHERE words @@ websearch_to_tsquery('english', '${word}') ORDER BY id`);
    await assertSame(`SELECT id FROM notes WHERE to_tsvector(body) @@ websearch_to_tsquery('${word}') ORDER BY id`);
  }
  assert.match(String(textsOf(await copy`EXPLAIN SELECT id FROM notes WHERE body @@ to_tsquery('x')`)), /SEARCH INDEX/);
});

test("an expression that depends on an unsupported setting is refused", async () => {
  await assert.rejects(copy`SELECT id::bytea::text FROM notes`, /bytea_output/);
});
