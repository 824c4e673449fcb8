/** The columns that the dialect `postgresql` takes from a connector or from records, and their check. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { SourceChangeDecoder } from "../../../engine/records/source-changes.ts";
import { defaultSqlSemanticsVersion, postgresqlVersion } from "../../../language/settings/statement-version.ts";
import { openImportService as open, recordOf } from "../../../testing/open-import-service.ts";
import { findRecordWarnings } from "./record-warnings.ts";

const importAll = "IMPORT FOREIGN SCHEMA public FROM SERVER shop INTO public";

test("an import with stored takes the plain indexes, and leaves out secrets also in later imports", async () => {
  const { service, define, alter, run, columnsOf } = open();
  define("public.users", { id: "integer", team: "integer", Born: "text", password: "text" }, ["id", "team"]);
  const indexOf = (...names: string[]) =>
    names.map((name) => ({ name, descending: name === "Born", nulls_first: false }));
  alter("public.users", {
    indexes: [["id", "team"], ["id"], ["team", "id"], ["Born"], ["password"]].map((names) => indexOf(...names)),
  });
  const indexes = () => service.catalogue.sources.get("USERS")?.stored?.indexes.map(({ name }) => name);
  await assert.rejects(run(`${importAll} OPTIONS (omit_columns 'users.pasword')`), /reads no column users.pasword/);
  await assert.rejects(run(`${importAll} OPTIONS (omit_columns 'users.id')`), /OMIT_COLUMNS has id, which is a key/);
  await assert.rejects(run(`${importAll} OPTIONS (stored 'yes')`), /STORED must be true or false/);
  await run(`${importAll} OPTIONS (stored 'false')`);
  await run(importAll);
  assert.equal(indexes(), undefined);
  assert.match(
    await run(`${importAll} OPTIONS (stored 'true', omit_columns 'users.password')`),
    /^users.password is left out, but the topic shop.public.users keeps .*\nThe index on \(password\) of public.users is skipped: there is no column password.$/,
  );
  assert.deepEqual(indexes(), ["USERS_TEAM_ID_IDX", "USERS_BORN_IDX"]);
  const { catalogue } = service;
  await run(importAll);
  assert.equal(service.catalogue, catalogue);
  assert.equal(await columnsOf("users"), "id integer, team integer, Born text");
  await run(`${importAll} OPTIONS (stored 'false')`);
  assert.equal(indexes(), undefined);
});

test("a stored table that is created again for another key keeps the indexes whose columns remain", async () => {
  const { service, define, alter, run, columnsOf, planFile } = open();
  const defineUsers = (columns: Record<string, string>): void => {
    define("public.users", { team: "integer", Born: "text", ...columns });
    alter("public.users", { indexes: [[{ name: "team", descending: false, nulls_first: false }]] });
  };
  const indexes = () => service.catalogue.sources.get("USERS")?.stored?.indexes.map(({ id: _, ...index }) => index);
  defineUsers({ id: "integer", old: "text" });
  await run(`${importAll} OPTIONS (stored 'true'); CREATE INDEX "By birth" ON users ("Born" DESC NULLS LAST, team)`);
  const before = indexes();
  await run("CREATE INDEX ON users (old)");
  defineUsers({ id: "text" });
  const planned = async (more = "") => (await planFile(`${importAll}; ${more}`)).filter((text) => /birth/.test(text));
  assert.match(String(await planned()), /^CREATE INDEX .*"Born" DESC NULLS LAST, "team"\)$/);
  const declared = 'CREATE INDEX "By birth" ON users ("Born")';
  assert.deepEqual(await planned(declared), [declared]);
  const withDrop = (await planFile(importAll, true)).filter((text) => /INDEX/.test(text));
  assert.deepEqual(withDrop, ['CREATE INDEX ON "users" ("team")']);
  await run(importAll);
  assert.match(await columnsOf("users"), /id text/);
  assert.deepEqual([indexes(), before?.length], [before, 2]);
});

test("a secret that is renamed or misspelled is not imported, and one that is dropped delays nothing", async () => {
  const { define, run, columnsOf } = open();
  const create = "CREATE TABLE users WITH (KAFKA_TOPIC = 'shop.public.users', OMIT_COLUMNS = 'pasword')";
  define("public.teams", { id: "integer" });
  define("public.users", { id: "integer", n: "integer", password: "text" });
  await assert.rejects(run(create), /OMIT_COLUMNS of users has pasword, which the database lacks/);
  await run(`${importAll} OPTIONS (omit_columns 'users.password')`);
  define("public.users", { id: "integer", n: "bigint" });
  assert.equal(await run(importAll), "");
  define("public.users", { id: "integer", n: "bigint", hash: "text" });
  assert.match(await run(importAll), /users is not imported.* has password, which .* It could be hash now/);
  assert.equal(await columnsOf("users"), "id integer, n bigint");
  assert.equal(await run(`${importAll} OPTIONS (omit_columns 'users.hash')`), "");
  assert.equal(await run(`${importAll} OPTIONS (omit_columns '')`), "users.hash is no longer left out.");
  assert.equal(await columnsOf("users"), "id integer, n bigint, hash text");
});

test("a left-out column is not taken for the former name of a new one", async () => {
  const { service, define, run } = open();
  define("public.users", { id: "integer", password: "text", note: "text" });
  await run(`${importAll} OPTIONS (omit_columns 'users.password')`);
  const lossesOf = (after: object): string[] => {
    const reasons: string[] = [];
    const source = service.catalogue.sources.get("USERS") ?? assert.fail();
    const record = { ...recordOf(JSON.stringify({ op: "c", source: {}, after })), key: Buffer.from('{"id":1}') };
    new SourceChangeDecoder({ source }, ({ reason }) => reasons.push(reason)).changeOf(record, {
      partition: 0,
      offset: 0,
    });
    return reasons;
  };
  assert.deepEqual(lossesOf({ id: 1, password: "secret" }), []);
  assert.match(lossesOf({ id: 1, password: "secret", remark: "" }).join(), /no column reads remark\./);
});

test("the CREATE that a stopped view advises keeps a table's copy, indexes and left-out columns", async () => {
  const { service, define, run, columnsOf } = open();
  const declare = "CREATE OR REPLACE TABLE users WITH (KAFKA_TOPIC = 'shop.public.users'";
  define("public.users", { id: "integer", n: "integer", password: "text" });
  await run(`${importAll} OPTIONS (stored 'true', omit_columns 'users.password'); CREATE INDEX ON users (n)`);
  define("public.users", { id: "integer", n: "integer", password: "text", note: "text" });
  await run(`${declare})`);
  assert.equal(await columnsOf("users"), "id integer, n integer, note text");
  assert.equal(service.catalogue.sources.get("USERS")?.stored?.indexes.length, 1);
  await run(`${declare}, STORED = false)`);
  assert.equal(service.catalogue.sources.get("USERS")?.stored, undefined);
});

for (const deploy of [importAll, "CREATE OR REPLACE TABLE orders WITH (KAFKA_TOPIC = 'shop.public.orders')"])
  test(`${deploy} declares an empty table, and follows its migrations`, async () => {
    const { service, define, run, columnsOf } = open();
    define("public.orders", { firstName: "text", id: "integer", n: "integer" });
    await run(`${deploy}; CREATE MATERIALIZED VIEW v AS SELECT id, n FROM orders`);
    const { catalogue } = service;
    await run(deploy);
    assert.equal(service.catalogue, catalogue);
    define("public.orders", { note: "text", id: "integer", n: "bigint" });
    assert.match(await run(deploy), /firstName is no longer in the database.*\norders.n is bigint now.*: V\./i);
    assert.equal(await columnsOf("orders"), "id integer, n bigint, note text");
    define("public.orders", { id: "integer", n: "text" });
    assert.match(await run(deploy), /orders.n is text now/i);
    define("public.orders", { id: "text", n: "text" });
    await assert.rejects(run(deploy), /orders.id is integer here, but text in the database/i);
    define("public.orders", { id: "integer", n: "bigint" }, ["id", "n"]);
    await assert.rejects(run(deploy), /The key of orders has changed/);
    define("public.orders", { id: "bigint", n: "text" });
    assert.match(await run(deploy), /orders.id is bigint now.*: V\./i);
  });

test("an imported column is NOT NULL until the database drops that constraint", async () => {
  const { define, run, select } = open();
  const query = "SELECT is_nullable FROM information_schema.columns WHERE column_name = 'n'";
  for (const notNull of [["n"], []]) {
    define("public.orders", { id: "integer", n: "integer" }, ["id"], notNull);
    await run(importAll);
    assert.equal(await select(query), notNull.length > 0 ? '["NO"]' : '["YES"]');
  }
});

const byTeam = 'LEFT JOIN profiles p ON p."teamId" = t.id';

for (const [unique, join, keepsKey] of [
  [["teamId"], byTeam, true],
  [["teamId"], 'JOIN profiles p ON p."teamId" = t.id', true],
  [["teamId", "year"], `${byTeam} AND p.year = length(name)`, true],
  [["teamId", "year"], byTeam, false],
  [["year"], byTeam, false],
  [["teamId"], 'JOIN profiles p ON p."teamId" IS NOT DISTINCT FROM nullif(t.id, 1)', false],
] as const)
  test(`with UNIQUE (${unique}), a replacement with ${join} ${keepsKey ? "keeps its key" : "is refused"}`, async () => {
    const { define, alter, run, plan } = open();
    define("public.teams", { id: "integer", name: "text" });
    define("public.profiles", { id: "integer", teamId: "integer", year: "integer", motto: "text" });
    alter("public.profiles", { unique: [unique] });
    await run(`${importAll}; CREATE MATERIALIZED VIEW listed AS SELECT id, name FROM teams`);
    const replace = () =>
      plan(`CREATE OR REPLACE MATERIALIZED VIEW listed AS SELECT t.id, name, motto FROM teams t ${join}`);
    if (keepsKey) assert.notEqual(replace().queryId, undefined);
    else assert.throws(replace, /key of LISTED would change/);
  });

test("IMPORT gives an unused table its new key", async () => {
  const { service, define, run } = open();
  define("public.tags", { id: "integer", n: "integer" });
  await run(importAll);
  define("public.tags", { id: "text", n: "integer" }, ["id", "n"]);
  assert.equal(await run(importAll), "");
  assert.deepEqual(
    service.catalogue.sources.get("TAGS")?.columns.map(({ role }) => role),
    ["key", "key"],
  );
});

for (const [problem, migrate, reason] of [
  ["another key and a view", ({ alter }) => alter("public.tags", { key: ["id", "n"] }), /key of tags has changed/],
  ["the name of a view", ({ define }) => define("public.v", { id: "integer" }), /name v is needed for both/],
  ["the name of an imported table", ({ define }) => define("other.tags", { id: "integer" }), /name tags is needed/],
  ["a reserved column", ({ define }) => define("public.tags", { id: "integer", ROWTIME: "text" }), /rowtime/i],
  [
    "no topic",
    ({ define, alter }) => {
      define("public.secrets", { id: "integer" });
      alter("public.secrets", { unread: "samsa may not read it" });
    },
    /public.secrets is not imported.*samsa may not read it/,
  ],
] as const satisfies [string, (database: ReturnType<typeof open>) => void, RegExp][])
  test(`IMPORT leaves out a table with ${problem}, and changes the others`, async () => {
    const database = open({ createsTopics: true });
    const { service, define, run, columnsOf } = database;
    const deploy = "IMPORT FOREIGN SCHEMA ALL FROM SERVER shop";
    for (const table of ["public.tags", "public.orders"]) {
      define(table, { id: "integer", n: "integer" });
      service.write(`shop.${table}`, recordOf("null"));
    }
    await run(`${deploy}; CREATE MATERIALIZED VIEW v AS SELECT n FROM tags`);
    const tags = service.catalogue.sources.get("TAGS");
    migrate(database);
    define("public.orders", { id: "integer", note: "text" });
    assert.match(await run(deploy), reason);
    assert.equal(await columnsOf("orders"), "id integer, note text");
    assert.equal(service.catalogue.sources.get("TAGS"), tags);
  });

test("IMPORT fails for the problem of a table that LIMIT TO names", async () => {
  const { define, run } = open();
  define("public.orders", { id: "integer" });
  define("public.tags", { id: "integer", ROWTIME: "text" });
  await assert.rejects(run("IMPORT FOREIGN SCHEMA public LIMIT TO (orders, tags) FROM SERVER shop"), /rowtime/i);
});

test("IMPORT selects tables, leaves out one without a key, and refuses unknown and double names", async () => {
  const { service, define, run } = open();
  for (const table of ["public.a", "public.User", "other.a"]) define(table, { id: "integer" });
  define("public.log", { id: "integer" }, []);
  await assert.rejects(run("IMPORT FOREIGN SCHEMA ALL FROM SERVER shop"), /both shop.public.a and shop.other.a/);
  await assert.rejects(run("IMPORT FOREIGN SCHEMA x FROM SERVER shop"), /no schema x, only public, other/);
  await assert.rejects(run("IMPORT FOREIGN SCHEMA ALL FROM SERVER x"), /no connector x, only shop/);
  assert.match(await run("IMPORT FOREIGN SCHEMA public EXCEPT (a) FROM SERVER shop"), /public.log has no primary key/);
  await run("IMPORT FOREIGN SCHEMA other LIMIT TO (a) FROM SERVER shop OPTIONS (prefix 'other_')");
  assert.deepEqual([...service.catalogue.sources.keys()], ["User", "OTHER_A"]);
});

test("inferred columns fit later fractions, optional fields and a field that was null", async () => {
  const { service, write, run, select, columnsOf } = open();
  write('{"at":1,"price":20,"zip":"1234"}', '{"at":2,"price":10,"tip":null}', "\r");
  const create = "CREATE OR REPLACE STREAM s (WATERMARK FOR at AS at)";
  await run(create);
  assert.equal(await columnsOf("s"), "at bigint, price numeric, tip undetermined, zip text");
  write('{"at":3,"price":0.74,"tip":9}', '{"paid":true,"at":4,"tip":10,"price":0,"zip":"N1"}');
  assert.equal(await select("SELECT sum(price), max(tip::numeric) FROM s"), "[30.74,10]");
  await assert.rejects(select("SELECT max(tip) FROM s"), /undetermined/);
  await assert.rejects(select("SELECT sum(zip) FROM s"), /SUM does not take text.*sum\(x::numeric\)/);
  await run(create);
  assert.equal(await columnsOf("s"), "at bigint, price numeric, tip numeric, zip text, paid boolean");
  assert.deepEqual(service.problems, []);
});

for (const columns of ["", "(zip text, degrees float8, day date)", "(zip text, degrees numeric(4,1), day int)"])
  test(`CREATE STREAM s ${columns} reads the cells of a CSV file as numbers, and an empty one as NULL`, async () => {
    const { write, run, select } = open();
    write(...["9.4", "35.6", ""].map((degrees) => JSON.stringify({ zip: "0150", degrees, day: "" })));
    await run(`CREATE STREAM s ${columns}`);
    assert.equal(await select("SELECT count(*), max(degrees), max(zip) FROM s"), '[3,35.6,"0150"]');
  });

test("the check of records names each column that does not fit, and nothing else", async () => {
  const { service, run } = open();
  await run("CREATE STREAM s (a int, b boolean, c int, citty text)");
  const source = service.catalogue.sources.get("S");
  assert.ok(source);
  const check = (...values: string[]) => findRecordWarnings(source, values.map(recordOf));
  assert.deepEqual(await check('{"a":1,"b":true,"c":""}', '{"citty":null}', ""), []);
  const warnings = await check('{"a":"x","b":3}', '{"a":"y"}', '{"c":1.5,"city":"Oslo"}');
  assert.match(
    warnings.join("\n"),
    /^In 1 .*1.5 has lost its fraction.\nQueries skip 2 of the newest 3 .*"y".*\nQueries skip 1 .*has 3.*\n.*citty.*No column reads city.$/,
  );
});

test("a table reads a key in plain text, and writes one only with KEY_FORMAT", async () => {
  const { service, run, select } = open();
  await run(`CREATE TABLE quoted (id text PRIMARY KEY, team text);
    CREATE TABLE plain (id text PRIMARY KEY, team text) WITH (KEY_FORMAT = 'KAFKA');
    INSERT INTO quoted VALUES ('bo', 'blue'); INSERT INTO plain VALUES ('bo', 'blue')`);
  for (const topic of ["quoted", "plain"])
    service.write(topic, { ...recordOf('{"team":"red"}'), key: Buffer.from("ann") });
  for (const table of ["quoted", "plain"])
    assert.equal(await select(`SELECT * FROM ${table} ORDER BY id`), '["ann","red"] ["bo","blue"]');
  assert.deepEqual(service.problems, []);
  const keysOf = (topic: string): string[] =>
    service.records(topic).map(({ key }) => Buffer.from(key ?? []).toString());
  assert.deepEqual([keysOf("quoted")[0], keysOf("plain")[0]], ['"bo"', "bo"]);
});

test("a table of ksqlDB's dialect names a key in plain text that it skips", async () => {
  const { service, run, select } = open();
  service.version = defaultSqlSemanticsVersion;
  await run(
    "CREATE TABLE quoted (id VARCHAR PRIMARY KEY, team VARCHAR) WITH (KAFKA_TOPIC = 'quoted', FORMAT = 'JSON');",
  );
  service.write("quoted", { ...recordOf('{"team":"red"}'), key: Buffer.from("ann") });
  assert.equal(await select("SELECT * FROM quoted;"), "");
  assert.match(service.problems[0]?.reason ?? "", /The key ann is not JSON.*KEY_FORMAT = 'KAFKA'/);
});

test("a renamed column keeps its place, its index and its copy, and a new column with its former name ends that", async () => {
  const { service, define, alter, run, columnsOf, planFile } = open();
  const table = () => service.catalogue.sources.get("ORDERS")?.stored;
  const defineOrders = (name: string, formerNames: string[] | undefined, ...others: string[]): void => {
    const columnOf = (own: string) => ({ name: own, type: "int32", sqlType: "integer" });
    const renamed = { ...columnOf(name), ...(formerNames && { formerNames }) };
    define("public.orders", {});
    alter("public.orders", {
      columns: [columnOf("id"), renamed, ...["buyer", ...others].map(columnOf)],
      indexes: [[{ name, descending: false, nulls_first: false }]],
    });
  };
  defineOrders("grossTotal", undefined);
  await run(importAll);
  const first = table();
  defineOrders("amount", ["grossTotal"]);
  assert.equal(await run(importAll), "");
  assert.equal(await columnsOf("orders"), "id integer, amount integer, buyer integer");
  assert.equal(await columnsOf('(SELECT "grossTotal" FROM orders) AS old'), "grossTotal integer");
  assert.equal(table()?.id, first?.id);
  assert.deepEqual(
    table()?.indexes.map(({ id, columns }) => [id, columns[0]?.name]),
    [[first?.indexes[0]?.id, "AMOUNT"]],
  );
  assert.deepEqual(await planFile(importAll), []);
  defineOrders("amount", undefined, "grossTotal");
  await run(importAll);
  assert.equal(await columnsOf("orders"), "id integer, amount integer, buyer integer, grossTotal integer");
  assert.notEqual(table()?.id, first?.id);
});

test("a file replaces no view for a table's first numeric column, but for a column that is left out", async () => {
  const { service, define, alter, run, planFile } = open();
  service.properties.set("samsa.sql.dialect", "postgresql");
  const file = `${importAll}; CREATE MATERIALIZED VIEW v WITH (TASKS = 1) AS SELECT id, n FROM orders`;
  const countViews = async (text: string) => (await planFile(text)).filter((each) => /VIEW/.test(each)).length;
  define("public.orders", { id: "integer", n: "integer", pin: "integer" });
  await run(file);
  const columns = ["id", "n", "pin"].map((name) => ({ name, type: "int32", sqlType: "integer" }));
  alter("public.orders", { columns: [...columns, { name: "total", type: "numeric", sqlType: "numeric" }] });
  assert.equal(await countViews(file), 0);
  assert.equal(await countViews(file.replace(";", " OPTIONS (omit_columns 'orders.pin');")), 1);
});

test("an imported table gets a column in place only if its copy has kept that field", async () => {
  const { service, define, alter, run } = open();
  const columns: Record<string, string> = { id: "integer", n: "integer", pin: "integer" };
  const keepsCopy = async (change: () => void, options = ""): Promise<boolean> => {
    const copyId = () => service.catalogue.sources.get("ORDERS")?.stored?.id;
    const before = copyId();
    change();
    await run(`${importAll} ${options}`);
    return copyId() === before;
  };
  const add = (name: string) => () => define("public.orders", Object.assign(columns, { [name]: "text" }));
  service.version = 4;
  await keepsCopy(add("a"), "OPTIONS (stored 'true', omit_columns 'orders.pin')");
  service.version = postgresqlVersion;
  assert.equal(await keepsCopy(add("b")), false, "the copy of a release has kept no field");
  assert.equal(await keepsCopy(add("c")), true);
  assert.equal(await keepsCopy(() => {}, "OPTIONS (omit_columns '')"), false, "an omitted field was not kept");
  assert.equal(await keepsCopy(add("d")), true);
  const renameAndReuse = (): void => {
    const all = Object.entries(columns).map(([name, sqlType]) => ({
      name,
      sqlType,
      type: sqlType === "text" ? "string" : "int32",
    }));
    const last = all.at(-1) ?? assert.fail();
    alter("public.orders", { columns: [...all.slice(0, -1), { ...last, name: "e", formerNames: ["d"] }, last] });
  };
  assert.equal(await keepsCopy(renameAndReuse), false, "the copy has read the new field as the renamed column");
});

/** The table `orders`, whose last column has had these names. */
function openRenamed(...names: string[]) {
  const opened = open();
  const columnOf = (name: string) => ({ name, type: "int32", sqlType: "integer" });
  const renamed = { ...columnOf(names.at(-1) ?? ""), formerNames: names.slice(0, -1) };
  opened.define("public.orders", {});
  opened.alter("public.orders", { columns: [columnOf("id"), renamed] });
  return opened;
}

test("GROUP BY takes the name of a result before a former name", async () => {
  const { run, insert, select } = openRenamed("price", "cents");
  await run(importAll);
  insert("public.orders", { id: 1, cents: 110 }, { id: 2, cents: 120 });
  assert.equal(await select("SELECT cents / 100 AS price, count(*) FROM orders GROUP BY price"), "[1,2]");
  assert.equal(await select("SELECT count(*) FROM orders GROUP BY price"), "[1] [1]");
});

test("a former name does not hide the row of a table with that name", async () => {
  const { run, define, insert, select } = openRenamed("buyer", "buyer_id");
  define("public.buyer", { id: "integer", name: "text" });
  await run(importAll);
  insert("public.orders", { id: 1, buyer_id: 7 });
  insert("public.buyer", { id: 7, name: "Ann" });
  assert.match(await select("SELECT to_json(buyer) FROM orders JOIN buyer ON buyer.id = buyer_id"), /Ann/);
});

test("a column that is declared under its second of three names knows the first one", async () => {
  const { service, run } = openRenamed("total", "amount", "price");
  await run(
    "CREATE TABLE own (id int PRIMARY KEY, amount int) WITH (KAFKA_TOPIC = 'shop.public.orders', ENVELOPE = 'DEBEZIUM', FORMAT = 'JSON')",
  );
  assert.deepEqual(service.catalogue.sources.get("OWN")?.columns[1]?.formerNames, ["total"]);
});
