/** Successive versions of a file, on a node. */
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { Kafka } from "@samsa/client";
import { silentLogger as logger } from "@samsa/env";
import { startTestNodeFixture } from "../../../../tools/node-fixture.ts";
import { type ApplyOptions, openSql } from "../../program/open-sql.ts";

after(() => db.close());
const { brokers, directory } = await startTestNodeFixture();
const db = await openSql({ brokers, stateDirectory: `${directory}/sql`, logger });
const apply = async (text: string, options: ApplyOptions = {}): Promise<string> =>
  (await db.apply(text, options)).map((change) => Object.values(change).join(" ")).join(", ");
const dryRun = true;

const first = `CREATE INDEX by_n ON b (n DESC); CREATE INDEX ON b (m);
  CREATE MATERIALIZED VIEW b AS SELECT id, m, n, twice FROM a;
  CREATE MATERIALIZED VIEW a AS SELECT id, m, n, n * 2 AS twice FROM t;
  CREATE TABLE t (id int PRIMARY KEY, m mood, n int DEFAULT 1 + 1);
  CREATE TYPE mood AS ENUM ('sad', 'ok'); CREATE STREAM s;`;

test("a file is applied in the order of its dependencies, and another layout of it changes nothing", async () => {
  await using kafka = new Kafka({ brokers, logger });
  await kafka.admin().topics.create([{ name: "s" }]);
  await kafka.producer().send("s", { value: '{"a":1}' });
  const all = "type mood,table t,view a,view b,stream s,index by_n,index b_m_idx"
    .split(",")
    .map((each) => `create ${each}`);
  assert.equal(await apply(first, { dryRun }), all.join(", "));
  assert.equal(await apply(first), all.join(", "));
  await kafka.producer().send("s", { value: '{"a":1,"b":2}' });
  const other = first
    .toLowerCase()
    .replace("from t", 'from public."t"')
    .replace("n * 2 as", "(N*2)")
    .replace("n int", "n integer");
  assert.equal(await apply(`\ufeff${other.replaceAll(" ", " -- a comment\r\n")}`, { drop: true }), "");
});

test("a dry run has the changes of each kind of edit", async () => {
  for (const [from, to, expected] of [
    [/, (n \* 2 AS )?twice/g, "", "replace view b, replace view a"],
    ["twice FROM", "twice, 1 AS one FROM", "replace view b"],
    ["n * 2 AS", "n * 2.5 AS", "replace view b, replace view a, replace view b"],
    ["m mood", "note text, m mood", "replace table t, replace view a"],
    ["1 + 1", "3", "replace table t"],
    ["n DESC", "n", "drop index by_n, create index by_n"],
    ["CREATE STREAM", "CREATE OR REPLACE STREAM", "replace stream s"],
    ["CREATE STREAM s;", "", ""],
  ] as const)
    assert.equal(await apply(first.replace(from, to), { dryRun }), expected, to);
});

test("a file with an error names it, and changes nothing", async () => {
  for (const [text, message] of [
    [first.replace(", n * 2 AS twice", ""), /line 2.*twice does not exist/is],
    [first.replace("FROM t", "FROM b"), /does not exist/],
    [first.replace("'sad', ", ""), /only get new labels/],
    [`${first} CREATE TABLE a (id int)`, /a is declared twice/],
    ["INSERT INTO t VALUES (1)", /Only CREATE/],
  ] as const)
    await assert.rejects(apply(`CREATE TABLE early (id int); ${text}`), message);
  await assert.rejects(apply("-- nothing", { drop: true }), /drop everything/);
  await assert.rejects(apply(first.replace(/CREATE TABLE.*/, ""), { drop: true }), /lacks the table t.*used by a/s);
  assert.equal(await apply(first, { drop: true }), "");
});

test("one run renames a column of a view and its reader, and SELECT * follows a removed one", async () => {
  await db.run`INSERT INTO t VALUES (1, 'ok', 4)`;
  const second = `${first.replaceAll("twice", "doubled")} CREATE MATERIALIZED VIEW c AS SELECT * FROM b`;
  assert.equal(await apply(second), "replace view a, replace view b, replace view a, create view c");
  assert.deepEqual(await db.all`SELECT * FROM c`, [{ id: 1, m: "ok", n: 4, doubled: 8 }]);
  assert.equal(await apply(second), "");
  const third = second.replace(", doubled", "");
  assert.equal(await apply(third, { dryRun }), "replace view c, replace view b, replace view c");
});

test("drop removes readers before their sources, and an enum gets its new labels", async () => {
  const last = "CREATE TYPE mood AS ENUM ('sad', 'fine', 'ok')";
  assert.match(await apply(last, { drop: true }), /^replace type mood.*view c.*view b.*view a, drop table t$/);
  assert.equal(await apply(last, { drop: true }), "");
});

// A stored table would get a new copy, and so replace all of its views.
const club = `CREATE TYPE tier AS ENUM ('basic', 'plus');
  CREATE TABLE members (id int PRIMARY KEY, name text, tier tier, fee numeric(4,2)) WITH (STORED = false);
  CREATE MATERIALIZED VIEW tiers AS SELECT id, tier FROM members;
  CREATE MATERIALIZED VIEW places AS SELECT id, row_number() OVER (ORDER BY tier)::int AS place FROM tiers;
  CREATE MATERIALIZED VIEW fees AS SELECT id, (fee * 100)::int AS cents FROM members;
  CREATE MATERIALIZED VIEW named AS SELECT name AS who, id, count(*)::int AS n FROM members GROUP BY id, name;
  CREATE MATERIALIZED VIEW top AS SELECT who, id FROM named;`;
const withStudents = club.replace("'basic'", "'student', 'basic'");
const fresh = db.with({ properties: { "samsa.fresh": "true" } });

test("a new type replaces the views that read its column, also if their results keep their types", async () => {
  await apply(club);
  assert.equal(await apply(club.replace("(4,2)", "(9,3)"), { dryRun }), "replace table members, replace view fees");
  assert.equal(await apply(withStudents), "replace type tier, replace view tiers, replace view places");
  await db.run`INSERT INTO members VALUES (1, 'Ann', 'basic'), (2, 'Bo', 'student')`;
  assert.deepEqual(await fresh.all`SELECT id FROM places ORDER BY place`, [{ id: 2 }, { id: 1 }]);
  assert.equal(await apply(withStudents), "");
});

test("a view keeps its key if GROUP BY gains or loses a column that depends on a primary key", async () => {
  const next = withStudents.replace("AS who,", "AS who, tier,").replace("BY id, name", "BY id, name, tier");
  assert.equal(await apply(next), "replace view named");
  assert.equal(await apply(next), "");
  await db.run`UPDATE members SET tier = 'plus' WHERE id = 1`;
  await db.run`UPDATE members SET name = 'Cy' WHERE id = 2`;
  assert.deepEqual(await fresh.all`SELECT * FROM named ORDER BY id`, [
    { who: "Ann", tier: "plus", id: 1, n: 1 },
    { who: "Cy", tier: "student", id: 2, n: 1 },
  ]);
  assert.deepEqual(await db.all`SELECT tier FROM named WHERE id = 2 AND who = 'Cy'`, [{ tier: "student" }]);
  assert.equal(await apply(next.replace("BY id, name, tier", "BY id"), { dryRun }), "replace view named");
  await assert.rejects(
    apply(next.replace("members GROUP BY", "members, (SELECT place FROM places) p GROUP BY place,")),
    /key of NAMED would change/,
  );
});

test("a kept key follows joins and expressions, and is refused where padding or a rollup repeats it", async () => {
  const view = (key: string, more: string, from: string, groups = `${key}, ${more}`): string =>
    `CREATE MATERIALIZED VIEW kept AS SELECT ${key} AS id, ${more} AS more, count(*) FROM ${from} GROUP BY ${groups}`;
  await apply(`CREATE TABLE visits (id int PRIMARY KEY, member int, day int); ${view("id", "day", "visits", "id")}`);
  const join = (kind: string): string => `visits v ${kind} JOIN members m ON m.id = v.member`;
  for (const text of [
    view("v.member", "upper(m.name)", join("")),
    view("m.id", "v.member", join("")),
    view("v.member", "m.name", join("LEFT")),
    view("m.id", "m.name", join("LEFT")),
    view("v.id", "m.name", `${join("LEFT")} AND v.day > 1`),
  ])
    assert.equal(await apply(text, { dryRun }), "replace view kept", text);
  for (const text of [
    view("v.member", "v.day", join("")),
    view("m.id", "v.member", join("LEFT")),
    view("v.member", "m.name", `${join("LEFT")} AND v.day > 1`),
    view("v.member", "m.name", join("FULL")),
    view("id", "name", "members", "id, ROLLUP (name)"),
  ])
    await assert.rejects(apply(text, { dryRun }), /key of KEPT would change/, text);
  await db.run`INSERT INTO visits VALUES (1, 1, 1), (2, 1, 2)`;
  await apply(view("v.member", "upper(m.name)", join("LEFT")));
  await db.run`UPDATE members SET name = 'Al' WHERE id = 1`;
  assert.deepEqual(await fresh.all`SELECT id, more, count::int FROM kept`, [{ id: 1, more: "AL", count: 2 }]);
});

test("a file that stores a table gives it the order of its PRIMARY KEY, and then changes nothing", async () => {
  const file = "CREATE TABLE pairs (a int, b int, PRIMARY KEY (b, a))";
  assert.equal(await apply(`${file.replace("b, a", "a, b")} WITH (STORED = false)`), "create table pairs");
  assert.equal(await apply(file.replace("b, a", "a, b")), "");
  assert.equal(await apply(`${file} WITH (STORED = true)`), "replace table pairs");
  assert.equal(await apply(`${file} WITH (STORED = true)`), "");
  assert.equal(await apply(`${file.replace("b, a", "a, b")} WITH (STORED = true)`, { dryRun }), "replace table pairs");
});

test("a column is dropped under views of both kinds that select *", async () => {
  const views = "CREATE VIEW star AS SELECT * FROM noted; CREATE MATERIALIZED VIEW kept_star AS SELECT * FROM noted;";
  await apply(`CREATE TABLE noted (id int PRIMARY KEY, n int, note text); ${views}`);
  await db.run`INSERT INTO noted VALUES (1, 2, 'x')`;
  const file = `CREATE TABLE noted (id int PRIMARY KEY, n int); ALTER TABLE noted DROP COLUMN note; ${views}`;
  await apply(file);
  assert.equal(await apply(file), "");
  assert.deepEqual(await db.all`SELECT * FROM star UNION SELECT * FROM kept_star`, [{ id: 1, n: 2 }]);
});

test("plain views are applied, and their live queries and materialized views follow a replacement", async (t) => {
  const file = `CREATE MATERIALIZED VIEW pm AS SELECT id FROM pv; CREATE VIEW pw AS SELECT * FROM pv;
    CREATE VIEW pv AS SELECT id, n FROM pt WHERE n > 1; CREATE TABLE pt (id int PRIMARY KEY, n int) WITH (STORED = true);`;
  assert.equal(await apply(file), "create table pt, create view pv, create view pm, create view pw");
  assert.equal(await apply(file), "");
  const queries = [
    db.live`SELECT id FROM pw`,
    db.live`SELECT pt.id FROM pw JOIN pt USING (id)`,
    db.live`SELECT id FROM pm`,
  ];
  const stops = queries.map((query) => query.subscribe(() => {}));
  const allHave = (id: number): Promise<void> =>
    t.waitFor(
      () =>
        assert.deepEqual(
          queries.map((query) => query.getSnapshot().rows),
          queries.map(() => [{ id }]),
        ),
      { timeout: 60_000 },
    );
  await db.run`INSERT INTO pt VALUES (1, 1), (2, 2)`;
  await allHave(2);
  assert.equal(await apply(file.replace("n > 1", "n = 1")), "replace view pv, replace view pm");
  await allHave(1);
  assert.match(await apply(file.replace("id, n FROM", "id FROM"), { dryRun }), /drop view pw.* create view pw/);
  for (const stop of stops) stop();
});

test("a former copy is only reported for the views that the file does not move to the new one", async () => {
  const fileWith = (columns: string): string =>
    `CREATE TABLE widened (id int PRIMARY KEY${columns}); CREATE MATERIALIZED VIEW moved AS SELECT id FROM widened`;
  await apply(fileWith(""));
  await db.run`CREATE MATERIALIZED VIEW unlisted AS SELECT count(*) FROM widened`;
  const warnings: string[] = [];
  await apply(fileWith(", note text"), {
    onNotice: (notice) => void (notice.includes("former copy") && warnings.push(notice)),
  });
  assert.deepEqual(warnings, ["The former copy of widened stays for unlisted. REFRESH MATERIALIZED VIEW releases it."]);
});

test("a replacement is checked with the settings of its file", async () => {
  const file = (columns: string): string => `SET 'samsa.sql.dialect' = 'ksqldb';
    SET 'ksql.persistence.default.format.value' = 'DELIMITED';
    CREATE STREAM csv_rows (${columns}) WITH (KAFKA_TOPIC = 'csv-rows', PARTITIONS = 1);`;
  assert.equal(await apply(file("a INT")), "create stream csv_rows");
  assert.equal(await apply(file("a INT, b INT")), "replace stream csv_rows");
});
