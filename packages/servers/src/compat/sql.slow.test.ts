/** The queries, tables, views and indexes that each release has stored with default settings continue. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { json, text } from "@samsa/client";
import { silentLogger } from "@samsa/env";
import { openSql, type Sql, type SqlOptions } from "@samsa/sql/program";
import { openStoredNode, readValues, releasesSince, type StoredNode, startMsOf } from "../testing/stored-releases.ts";

const waiting = { timeout: 120_000, interval: 200 };
const fresh = { properties: { "samsa.fresh": "on", "samsa.wait.timeout.ms": "120000" } };
const origins = { "local state": "samsa-sql", changelogs: "empty" };

function openService({ node, folder }: StoredNode, state: string, options: Partial<SqlOptions> = {}): Promise<Sql> {
  return openSql({ ...node.clientOptions, stateDirectory: join(folder, state), logger: silentLogger, ...options });
}

async function rowsOf(db: Sql, query: string): Promise<string[]> {
  return (await db.all(Object.assign([query], { raw: [query] }))).map((row) => Object.values(row).join());
}

async function assertRows(db: Sql, expected: Readonly<Record<string, readonly string[]>>): Promise<void> {
  for (const [query, rows] of Object.entries(expected))
    assert.deepEqual({ [query]: await rowsOf(db, query) }, { [query]: rows });
}

/** Deletes the stored clicks, so that only stored state can know them, and writes a further one. */
async function replaceClicks(stored: StoredNode): Promise<void> {
  const { kafka } = stored;
  await kafka.admin().records.delete([{ topic: "clicks", partition: 0, offset: 3 }]);
  assert.deepEqual(await readValues(kafka, "clicks"), []);
  const timestamp = startMsOf(stored) + 80_000;
  await kafka.producer().send("clicks", { key: "home", value: JSON.stringify({ id: 4, ts: timestamp }), timestamp });
}

/** Waits until the topic has exactly these records, each with the values of its JSON. */
function expectRecords(context: TestContext, { kafka }: StoredNode, topic: string, expected: readonly string[]) {
  const read = async () => (await readValues(kafka, topic)).map((value) => Object.values(JSON.parse(value)).join());
  return context.waitFor(async () => assert.deepEqual({ [topic]: await read() }, { [topic]: expected }), waiting);
}

for (const release of releasesSince("0.3"))
  for (const [origin, state] of Object.entries(origins))
    test(`the ksqlDB queries of ${release} continue from their ${origin}, and repeat no result`, async (context) => {
      await using stored = await openStoredNode(`defaults/${release}`);
      await replaceClicks(stored);
      await using db = await openService(stored, state, { dialect: "ksqldb" });
      await expectRecords(context, stored, "VISITS", ["1,1", "1,2", "2,1,3", "3,1,3,4"]);
      await expectRecords(context, stored, "PER_MINUTE", ["1", "2", "3", "7"]);
      await expectRecords(context, stored, "TITLED", ["1,Welcome", "2,Basket", "3,Welcome", "4,Welcome"]);
      await assertRows(db, { "SELECT n FROM visits WHERE page = 'cart'": ["1"] });
      await assert.rejects(rowsOf(db, "SELECT * FROM dropped"), /does not exist/);
    });

const script = readFileSync(join(import.meta.dirname, "testdata/defaults/tables.sql"), "utf8");
const declarations = script.replaceAll(/^INSERT [^;]*;/gm, "");
const byWords = "SELECT id FROM posts WHERE to_tsvector('english', body) @@ to_tsquery('english', 'swim') ORDER BY id";
const byLetters = "SELECT id FROM posts WHERE title ILIKE '%WALRUS%' ORDER BY id";
const byName = "SELECT id FROM people WHERE name = 'Émile' ORDER BY id";
const byAuthor = "SELECT id FROM authors WHERE name = 'Zoe' ORDER BY id";

for (const release of releasesSince("0.12")) {
  for (const [origin, state] of Object.entries(origins))
    test(`the tables, indexes and views of each dialect of ${release} continue from their ${origin}`, async (context) => {
      await using stored = await openStoredNode(`defaults/${release}`);
      await replaceClicks(stored);
      await using service = await openService(stored, state, { dialect: "postgresql" });
      const db = service.with(fresh);
      await assertRows(db, {
        "SELECT * FROM cities ORDER BY name": ["Lund,SE,2", "Oslo,NO,4"],
        "SELECT * FROM people ORDER BY id": [
          "1,ann,a@shop,Oslo",
          "2,Zoe,z@shop,Lund",
          "3,Émile,e@shop,Oslo",
          "4,Max,a@shop,Turku",
        ],
        "SELECT name FROM people ORDER BY name LIMIT 4": ["Max", "Zoe", "ann", "Émile"],
        "SELECT id, price::text, at::text FROM posts ORDER BY id": [
          "1,1.5,2024-05-04 09:00:00",
          "2,20,2024-05-05 09:00:00",
        ],
        "SELECT * FROM authors ORDER BY id": ["1,ann,NO", "2,Zoe,SE"],
        [byWords]: ["1"],
        [byLetters]: ["1"],
        [byName]: ["3"],
        [byAuthor]: ["2"],
        "SELECT * FROM auto_totals ORDER BY 1": ["cart,1,2", "home,3,8"],
        "SELECT * FROM standard_titles ORDER BY 1": ["Basket,2", "Welcome,4"],
      });
      const inStages = {
        "SELECT * FROM standard_stages ORDER BY 1": ["cart,1", "home,3"],
        "SELECT * FROM in_stages ORDER BY 1": ["cart,2", "home,8"],
      };
      await context.waitFor(() => assertRows(service, inStages), waiting);
      await expectRecords(context, stored, "LATER_CLICKS", ["2", "3", "4"]);

      await db.run`INSERT INTO cities VALUES ('Bergen', 'NO', 10);
        INSERT INTO people (name, mail, city) VALUES ('Émile', 'other@shop', 'Bergen');
        INSERT INTO posts (id, author, title, body) VALUES (3, 2, 'A young walrus', 'It swims well');
        UPDATE posts SET title = 'Other facts', body = 'Nothing' WHERE id = 1;
        UPDATE cities SET country = 'DK' WHERE name = 'Lund';`;
      await assertRows(db, {
        "SELECT * FROM authors ORDER BY id": ["1,ann,NO", "2,Zoe,DK", "3,Zoe,DK"],
        "SELECT * FROM shares ORDER BY 1": ["DK,50", "NO,35"],
        [byWords]: ["3"],
        [byLetters]: ["3"],
        [byName]: ["3", "5"],
        [byAuthor]: ["2", "3"],
      });
      const indexes = { by_words: byWords, by_letters: byLetters, by_name: byName, by_author: byAuthor };
      for (const [index, query] of Object.entries(indexes)) {
        const raw = [`EXPLAIN ${query}`];
        assert.match(JSON.stringify(await db.run(Object.assign(raw, { raw }))), new RegExp(index));
      }
    });

  test(`the statements that ${release} has kept change nothing when they are applied or repeated`, async () => {
    await using stored = await openStoredNode(`defaults/${release}`);
    await assert.rejects(openService(stored, "samsa-sql"), /needs the option dialect, because CLICKS was created in/);
    await using db = await openService(stored, "samsa-sql", { dialect: "postgresql" });
    assert.deepEqual(await db.apply(declarations.replace(" UNIQUE,", ",").replace(" REFERENCES cities", "")), []);
    const repeated =
      await db.run`CREATE OR REPLACE TABLE cities (name text PRIMARY KEY, country text NOT NULL, parts int);
      CREATE OR REPLACE MATERIALIZED VIEW shares AS SELECT country, sum(100 / parts) AS share FROM cities GROUP BY country`;
    assert.match(JSON.stringify(repeated), /shares has this definition already/);
    await assert.rejects(db.run`REFRESH TABLE cities`, /is not stored/);
    const refusal = /is postgresql, ksqldb, auto, not 'standard'/;
    await assert.rejects(db.run`SET 'samsa.sql.dialect' = 'standard'`, refusal);
    const standard = db.with({ properties: { "samsa.sql.dialect": "standard" } });
    await assert.rejects(rowsOf(standard, "SELECT * FROM clicks"), refusal);
  });

  test(`applying the file of ${release} adds its constraints, or fails for the rows that break them`, async () => {
    await using stored = await openStoredNode(`defaults/${release}`);
    await using db = await openService(stored, "samsa-sql", { dialect: "postgresql" });
    const file = declarations
      .replace("parts int)", "parts int CHECK (parts > 0))")
      .replace("INDEX by_name", "UNIQUE $&");
    await assert.rejects(db.apply(file), /people_mail_key/);
    await db.run`DELETE FROM people WHERE name = 'Max'`;
    await db.apply(file);
    await assert.rejects(db.run`INSERT INTO people (name, mail) VALUES ('Max', 'a@shop')`, /people_mail_key/);
    await assert.rejects(db.run`DELETE FROM cities WHERE name = 'Oslo'`, /people_city_fkey/);
    await assert.rejects(db.run`INSERT INTO people (name) VALUES ('ann')`, /by_name/);
    await assert.rejects(db.run`UPDATE cities SET parts = 0`, /cities_parts_check/);
    assert.deepEqual(await db.apply(file), []);
  });

  test(`a table of a killed server of ${release} has the rows that it showed after its checkpoint`, async () => {
    await using stored = await openStoredNode(`defaults/${release}`);
    await using db = await openService(stored, "killed-sql", { serviceId: "killed" });
    await assertRows(db, { "SELECT count(*), sum(n) FROM counters": ["20,210"] });
    await db.run`UPDATE counters SET n = 0 WHERE id = 20`;
    await assertRows(db, { "SELECT count(*), sum(n) FROM counters": ["20,190"] });
  });
}

test("a ranking that 0.12 has left half renumbered is completed", async () => {
  await using stored = await openStoredNode("rankings/0.12");
  await using service = await openService(stored, "samsa-sql");
  await assertRows(service.with(fresh), { "SELECT count(*) FROM places WHERE place = id + 1": ["2001"] });
  await using table = await stored.kafka.table("places", { key: text, value: json<{ place: number }>() });
  assert.equal(new Set(Array.from(table.rows.values(), ({ place }) => place)).size, 2001);
});
