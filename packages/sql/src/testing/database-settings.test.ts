/** An import takes over the collations and settings of its database. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { DatabaseLocale } from "../serving/service/statements/connect-api.ts";
import { openImportService } from "./open-import-service.ts";

const importAll = "IMPORT FOREIGN SCHEMA public FROM SERVER shop INTO public";
const american: DatabaseLocale = { time_zone: "America/New_York", collation: "en_US.utf8" };

async function openShop(locale: DatabaseLocale | undefined, collations: Record<string, string> = {}) {
  const shop = openImportService();
  shop.define("public.people", { id: "text", name: "text" });
  shop.alter("public.people", { collations });
  shop.setLocale(locale);
  await shop.run(importAll);
  shop.insert("public.people", { id: "a", name: "Zoe" }, { id: "b", name: "ann" }, { id: "c", name: "ANN" });
  return shop;
}

test("a view of an earlier import keeps its order, and a new one has that of the database", async () => {
  const { run, select, setLocale, service, planFile } = await openShop(undefined);
  const query = "SELECT max(name) AS name FROM people";
  await run(`CREATE MATERIALIZED VIEW earlier AS ${query}`);
  const copyOf = (): string | undefined => service.catalogue.sources.get("PEOPLE")?.stored?.id;
  const copy = copyOf();
  setLocale(american);
  assert.match(await run(importAll), /keep the earlier ones until REFRESH MATERIALIZED VIEW: earlier\./);
  assert.equal(copyOf(), copy);
  await run(`CREATE MATERIALIZED VIEW later AS ${query}`);
  assert.deepEqual(
    [await select("SELECT * FROM earlier"), await select("SELECT * FROM later")],
    ['["ann"]', '["Zoe"]'],
  );
  assert.deepEqual(await planFile(importAll), []);
});

test("a subquery among the arguments of a call brings the settings of its table", async () => {
  const { select } = await openShop(american);
  assert.equal(await select("SELECT concat((SELECT max(name) FROM people), '!')"), '["Zoe!"]');
});

test("a second import changes nothing, unless a setting has changed", async () => {
  const { run, service, setLocale } = await openShop(american, { name: "C" });
  const people = () => service.catalogue.sources.get("PEOPLE");
  const first = people();
  await run(importAll);
  assert.equal(people(), first);
  setLocale({ time_zone: "UTC", collation: null });
  await run(importAll);
  assert.deepEqual(people()?.database, { collation: "C" });
});

test("a database that computes as Samsa does leaves an earlier import unchanged", async () => {
  const { setLocale, planFile } = await openShop(undefined);
  setLocale({ time_zone: "Etc/UTC", collation: null, settings: { default_text_search_config: "english" } });
  assert.deepEqual(await planFile(importAll), []);
});

test("a table of Samsa's own keeps the order of code points beside an imported one", async () => {
  const { run, select } = await openShop(american);
  await run("CREATE TABLE own (id text PRIMARY KEY, tag text); INSERT INTO own VALUES ('a', 'x'), ('b', 'Y')");
  assert.equal(
    await select("SELECT min(tag), min(name), count(*) FILTER (WHERE tag < 'a') FROM own JOIN people USING (id)"),
    '["Y","ann",1]',
  );
});

test("texts that are equal in a loose collation are one group, and a key still stands for its row", async () => {
  const { select } = await openShop(undefined, { id: "utf8mb4_0900_ai_ci", name: "utf8mb4_0900_ai_ci" });
  assert.equal(await select("SELECT name, count(*) FROM people GROUP BY name ORDER BY name"), '["ANN",2] ["Zoe",1]');
  assert.equal(await select("SELECT DISTINCT name FROM people ORDER BY 1"), '["ANN"] ["Zoe"]');
  assert.equal(await select("SELECT name FROM people WHERE id = 'A' GROUP BY id"), '["Zoe"]');
  assert.equal(await select(`SELECT id FROM people WHERE name COLLATE "C" = 'ann'`), '["b"]');
});

test("the strings and names in a jsonb have the database's collation, whatever that of their column was", async () => {
  const { run, select } = await openShop(american, { name: "C" });
  for (const value of ["to_jsonb(name)", "jsonb_build_object(name, 1)", "ARRAY[jsonb_build_array(name)]"])
    assert.equal(await select(`SELECT id FROM people ORDER BY ${value}`), '["b"] ["c"] ["a"]', value);
  await run("CREATE MATERIALIZED VIEW documents AS SELECT id, to_jsonb(name) AS data FROM people");
  await run("CREATE MATERIALIZED VIEW first AS SELECT id FROM documents ORDER BY data LIMIT 1");
  assert.equal(await select("SELECT * FROM first"), '["b"]');
  for (const condition of [`data > '"b"'`, `'"b"' < data`, `data BETWEEN '"b"' AND '"zz"'`, `data = '"Zoe"'`])
    assert.equal(await select(`SELECT id FROM documents WHERE ${condition}`), '["a"]', condition);
  assert.equal(await select("SELECT count(*) FROM (SELECT data FROM documents GROUP BY data) AS t"), "[3]");
});

test("searches in a text follow the collations of MySQL as far as it does", async () => {
  const { run, select, insert } = await openShop(undefined, { id: "utf8mb4_bin", name: "utf8mb4_0900_ai_ci" });
  insert("public.people", { id: "D", name: "Éß a" });
  const positions = ["A", "è", "e", "ss", "ß ", "a ", ""].map((part) => `strpos(name, '${part}')`);
  assert.equal(await select(`SELECT ${positions} FROM people WHERE id = 'D'`), "[4,1,0,2,2,0,1]");
  assert.equal(await select("SELECT strpos('xeñ' || name, 'É') FROM people WHERE id = 'a'"), "[2]");
  assert.equal(
    await select(`SELECT position('N' IN name), name ~ '^A', replace(name, 'N', ''), regexp_replace(name, 'N', '', 'g'),
      strpos(name COLLATE "C", 'N'), strpos(id, 'B'), id ~ 'B' FROM people WHERE id = 'b'`),
    '[2,true,"ann","a",0,0,false]',
  );
  for (const index of ["", "CREATE INDEX ON people (name)"]) {
    if (index) await run(index);
    assert.equal(await select("SELECT id FROM people WHERE starts_with(name, 'aN') ORDER BY id"), '["b"] ["c"]');
  }
});

test("searches in a nondeterministic collation of PostgreSQL are refused", async () => {
  const { select } = await openShop(american, { name: "und-u-ks-level2 nondeterministic" });
  for (const call of ["strpos(name, 'a')", "replace(name, 'a', '')", "name ~ 'a'", "string_to_array(name, 'a')"])
    await assert.rejects(select(`SELECT ${call} FROM people`), /not supported in the collation/, call);
});

test("a collation without sort keys sorts a SELECT, and is refused in a view", async () => {
  const { run, select } = await openShop({ time_zone: "UTC", collation: "ja_JP.utf8" });
  assert.equal(await select("SELECT max(name) FROM people"), '["Zoe"]');
  await assert.rejects(run("CREATE MATERIALIZED VIEW v AS SELECT max(name) FROM people"), /collation ja_JP/);
  await run("CREATE MATERIALIZED VIEW v AS SELECT name, count(*) FROM people GROUP BY name");
});

test("of two columns of MySQL, the larger character set decides, and then a binary collation", async () => {
  const query = "SELECT count(*) FROM people WHERE name = translate(id, 'abc', 'baa') || 'nn'";
  for (const [id, name, count] of [
    ["latin1_bin", "utf8mb4_0900_ai_ci", "[2]"],
    ["utf8mb4_unicode_ci", "utf8mb3_bin", "[2]"],
    ["utf8mb4_bin", "utf8mb4_0900_ai_ci", "[1]"],
  ] as const) {
    const { select } = await openShop(undefined, { id, name });
    assert.equal(await select(query), count, id);
  }
  const { select } = await openShop(undefined, { id: "utf8mb4_unicode_ci", name: "utf8mb4_0900_ai_ci" });
  await assert.rejects(select(query), /utf8mb4_0900_ai_ci or utf8mb4_unicode_ci/);
});

test("an ENUM of MySQL is sorted by its labels, and is a text in all else", async () => {
  const { run, select, insert, service } = await openShop(undefined, {
    name: 'utf8mb4_0900_as_cs ["Zoe","ANN","ann"]',
  });
  await run("CREATE MATERIALIZED VIEW v AS SELECT name, count(*) FROM people GROUP BY name");
  for (const from of ["people", "v", "people GROUP BY name", "(SELECT DISTINCT name FROM people) AS t"])
    assert.equal(await select(`SELECT name FROM ${from} ORDER BY name`), '["Zoe"] ["ANN"] ["ann"]', from);
  for (const order of ["name::text", "name || ''", 'name COLLATE "en-x-icu"'])
    assert.equal(await select(`SELECT name FROM people ORDER BY ${order}`), '["ann"] ["ANN"] ["Zoe"]', order);
  assert.equal(
    await select("SELECT max(name), count(*) FILTER (WHERE name > 'b'), string_agg(id, '' ORDER BY name) FROM people"),
    '["Zoe",1,"acb"]',
  );
  insert("public.people", { id: "d", name: "Bo" });
  await select("SELECT id FROM people ORDER BY name");
  assert.match(JSON.stringify(service.problems), /declared without 'Bo'/);
});

test("only what depends on an unsupported setting is refused", async () => {
  const settings = { default_text_search_config: "german", datestyle: "German, DMY", transform_null_equals: "on" };
  const { select } = await openShop(
    { time_zone: "localtime", collation: null, settings },
    { name: "utf8mb4_turkish_ci" },
  );
  for (const [value, cause] of [
    ["name = 'a'", /utf8mb4_turkish_ci/],
    ["to_tsvector(id)", /configuration german/],
    ["current_date", /time zone, which is localtime/],
    ["(date '2026-01-02')::text", /datestyle/],
    ["id = NULL", /transform_null_equals/],
  ] as const)
    await assert.rejects(select(`SELECT ${value} FROM people`), cause);
  assert.equal(
    await select("SELECT name, to_tsvector('simple', id)::text FROM people WHERE id = 'b'"),
    `["ann","'b':1"]`,
  );
});

test("a query over databases with different zones must choose one", async () => {
  const { run, select } = await openShop(american);
  await run(`CREATE TABLE others (id text PRIMARY KEY) WITH (DATABASE_SETTINGS = '{"timezone": "Asia/Tokyo"}')`);
  const day = "SELECT (timestamptz '2026-01-02 01:00Z')::date FROM people p";
  assert.equal(await select(`${day} LIMIT 1`), '["2026-01-01"]');
  await assert.rejects(select(`${day} LEFT JOIN others USING (id)`), /America\/New_York or Asia\/Tokyo/);
});

test("the query of a stream has the settings of its sources too", async () => {
  const { run, select, write } = await openShop(american, { id: "utf8mb4_0900_ai_ci" });
  await run(`CREATE STREAM s (name text, at timestamptz) WITH (KAFKA_TOPIC = 's', PARTITIONS = 1,
      DATABASE_SETTINGS = '{"collation": "en_US.utf8", "timezone": "America/New_York"}');
    CREATE STREAM early AS SELECT name, at::date AS day FROM s WHERE name < 'b'`);
  write(...["Zoe", "ann"].map((name) => JSON.stringify({ name, at: "2026-01-02T01:00:00Z" })));
  assert.equal(await select("SELECT * FROM early"), '["ann","2026-01-01"]');
  await assert.rejects(run("CREATE STREAM j AS SELECT * FROM s JOIN people p ON p.id = s.name"), /ignores case/);
});

test("an import names only the views that read a column whose collation has changed", async () => {
  const { run, define, alter } = await openShop(undefined);
  await run("CREATE MATERIALIZED VIEW ids AS SELECT id FROM people");
  await run("CREATE MATERIALIZED VIEW names AS SELECT max(name) FROM people");
  define("public.people", { id: "text", name: "text", city: "text" });
  alter("public.people", { collations: { city: "en_US.utf8" } });
  assert.doesNotMatch(await run(importAll), /other collations/);
  alter("public.people", { collations: { city: "en_US.utf8", name: "en_US.utf8" } });
  assert.match(await run(importAll), /until REFRESH MATERIALIZED VIEW: names\./);
});
