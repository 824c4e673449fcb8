/** Tables of several schemas, by their qualified names. `npm run interop -- application-schemas` compares with PostgreSQL. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { openImportService } from "../../../testing/open-import-service.ts";

const importAll = "IMPORT FOREIGN SCHEMA ALL FROM SERVER shop OPTIONS (keep_schemas 'true')";

function open() {
  const shop = openImportService();
  const defineWithStatus = (table: string, labels: string[]): void => {
    shop.define(table, {});
    const status = { name: "status", type: "string", sqlType: "text", ownType: { name: "status", labels } };
    shop.alter(table, { columns: [{ name: "id", type: "int32", sqlType: "integer" }, status] });
  };
  shop.define("public.users", { id: "integer", name: "text", auth: "text" });
  shop.define("auth.users", { id: "integer", name: "text", secret: "text" });
  defineWithStatus("public.posts", ["draft", "open", "closed"]);
  defineWithStatus("billing.Invoice", ["paid", "open"]);
  shop.insert("public.users", { id: 1, name: "Ann" }, { id: 2, name: "Bo" });
  shop.insert("auth.users", { id: 1, name: "ann@x", secret: "s" });
  shop.insert("billing.Invoice", { id: 7, status: "paid" }, { id: 8, status: "open" });
  return { ...shop, names: () => [...shop.service.catalogue.sources.keys()].sort().join(" ") };
}

test("tables with one name in two schemas are told apart in all forms of a column", async () => {
  const { run, select } = open();
  await run(importAll);
  const both = 'FROM "public"."users" JOIN "auth"."users" ON "auth"."users"."id" = "public"."users"."id"';
  for (const [query, rows] of Object.entries({
    "SELECT name FROM users ORDER BY 1": '["Ann"] ["Bo"]',
    "SELECT users.name, AUTH.USERS.id, name FROM Auth.Users": '["ann@x",1,"ann@x"]',
    "SELECT users.* FROM auth.users": '[1,"ann@x","s"]',
    "SELECT u.name FROM auth.users u": '["ann@x"]',
    "SELECT to_json(users) ->> 'secret', to_json(auth.users.*) ->> 'id' FROM auth.users": '["s","1"]',
    [`SELECT public.users.name, auth.users.name ${both}`]: '["Ann","ann@x"]',
    [`SELECT auth.users.*, public.users.* ${both}`]: '[1,"ann@x","s",1,"Ann",null]',
    [`SELECT auth.users.name, max(public.users.name) ${both} GROUP BY auth.users.name ORDER BY auth.users.name`]:
      '["ann@x","Ann"]',
    "SELECT id FROM users WHERE NOT EXISTS (SELECT FROM auth.users WHERE users.id = public.users.id)": "[2]",
    "SELECT (SELECT count(*) FROM users WHERE users.id > auth.users.id) FROM auth.users": "[1]",
    "SELECT (SELECT max(users.id) FROM auth.users) FROM users": "[1] [1]",
    "WITH users AS (SELECT 5 AS id) SELECT id FROM auth.users": "[1]",
    'SELECT "Invoice".id FROM billing."Invoice" ORDER BY billing."Invoice".status DESC': "[8] [7]",
  }))
    assert.equal(await select(query), rows, query);
  await assert.rejects(select(`SELECT users.name ${both}`), /name is ambiguous. Add the name of its schema/);
  await assert.rejects(select("SELECT * FROM auth.user"), /"auth.user" does not exist. Did you mean "auth.users"/);
  await assert.rejects(select("SELECT * FROM shop.auth.users"), /the name of a database is not supported/);
});

test("a cast finds the enum of its schema if another schema has one of that name", async () => {
  const { run, select } = open();
  await run(importAll);
  const paid = `SELECT id FROM billing."Invoice" WHERE status = CAST('paid'::text AS "billing"."status")`;
  assert.equal(await select(paid), "[7]");
  assert.equal(await select("SELECT 'open'::billing.status > 'paid', 'draft'::public.status"), '[true,"draft"]');
  assert.equal(await select("SELECT '{paid}'::billing.status[]"), '[["paid"]]');
  await assert.rejects(select("SELECT 'draft'::billing.status"), /draft/);
  await assert.rejects(select("SELECT 'a'::billing.state"), /BILLING.STATE does not exist/);
});

test("only INTO and keep_schemas put tables into other schemas", async () => {
  const { run, names, select } = open();
  await run("IMPORT FOREIGN SCHEMA auth FROM SERVER shop INTO public");
  assert.equal(names(), "USERS");
  await assert.rejects(select("SELECT * FROM auth.users"), /IMPORT FOREIGN SCHEMA … INTO auth/);
  await run("IMPORT FOREIGN SCHEMA auth FROM SERVER shop INTO auth");
  await run("IMPORT FOREIGN SCHEMA public LIMIT TO (users) FROM SERVER shop INTO crm");
  assert.equal(names(), "AUTH.USERS CRM.USERS USERS");
  assert.equal(await select("SELECT count(*) FROM crm.users"), "[2]");
  await assert.rejects(run(importAll.replace("OPTIONS", "INTO auth OPTIONS")), /exclude each other/);
  await assert.rejects(run(importAll.replace("true", "yes")), /KEEP_SCHEMAS must be true or false/);
  await assert.rejects(run("IMPORT FOREIGN SCHEMA auth FROM SERVER shop INTO pg_catalog"), /cannot be a schema/);
});

test("EXCEPT and omit_columns with a schema leave the table of another schema alone", async () => {
  const { run, names, columnsOf } = open();
  await run(importAll.replace("FROM", "EXCEPT (public.users, posts) FROM"));
  assert.equal(names(), "AUTH.USERS billing.Invoice");
  await run(importAll.replace(")", ", omit_columns 'auth.users.name')"));
  assert.equal(await columnsOf("auth.users"), "id integer, secret text");
  assert.equal(await columnsOf("users"), "id integer, name text, auth text");
});

test("views, indexes and DROP take a qualified table, and the log has it as one quoted name", async () => {
  const { run, names, select, planFile, service } = open();
  assert.match(String(await planFile(importAll)), /CREATE TABLE "auth.users" \(/);
  await run(`${importAll.replace(")", ", stored 'true')")}; CREATE INDEX ON auth.users (name);
    CREATE VIEW plain AS SELECT auth.users.name FROM auth.users;
    CREATE MATERIALIZED VIEW kept AS SELECT users.id FROM auth.users`);
  assert.equal(await select("SELECT * FROM plain, kept"), '["ann@x",1]');
  const { catalogue } = service;
  await run(importAll);
  assert.equal(service.catalogue, catalogue);
  await assert.rejects(run("CREATE STREAM auth.s (id int)"), /other than public/);
  await run("DROP INDEX auth.users_name_idx; DROP TABLE auth.users CASCADE");
  assert.equal(names(), "POSTS USERS billing.Invoice");
});

test("the system catalogue has a table under its schema, and a name with a dot in public", async () => {
  const { run, select } = open();
  await run(`${importAll.replace("FROM", "LIMIT TO (auth.users) FROM")}; CREATE TABLE "a.b" (id int PRIMARY KEY)`);
  const classes = `SELECT nspname, relname, pg_table_is_visible(c.oid), c.oid::regclass FROM pg_class c
    JOIN pg_namespace n ON n.oid = relnamespace WHERE nspname IN ('auth', 'public') ORDER BY 1, 2`;
  assert.equal(
    await select(classes),
    String.raw`["auth","users",false,"auth.users"] ["auth","users_pkey",false,"auth.users_pkey"] ["public","a.b",true,"\"a.b\""] ["public","a.b_pkey",true,"\"a.b_pkey\""]`,
  );
});

test("a view that an import leaves out can be created in its schema", async () => {
  const { run, select, otherRelations } = open();
  otherRelations.push({ name: "api.names", kind: "view" }, { name: "auth.Ids", kind: "materialized view" });
  assert.match(await run(importAll), /api.names.*CREATE VIEW.*auth.Ids.*CREATE MATERIALIZED VIEW/s);
  await run(`CREATE VIEW api.names AS SELECT name FROM auth.users;
    CREATE MATERIALIZED VIEW auth."Ids" AS SELECT id FROM auth.users`);
  assert.equal(
    await select('SELECT names.name, api.names.name, "Ids".id FROM api.names, auth."Ids"'),
    '["ann@x","ann@x",1]',
  );
  assert.equal(await run(importAll), "");
  await run('DROP VIEW api.names; DROP MATERIALIZED VIEW auth."Ids"');
  await assert.rejects(select("SELECT * FROM api.names"), /does not exist/);
});

test("two schemas can have an index of one name", async () => {
  const { run, select } = open();
  await run(`${importAll.replace(")", ", stored 'true')")};
    CREATE INDEX by_name ON users (name); CREATE INDEX by_name ON auth.users (name)`);
  const schemas = "SELECT schemaname FROM pg_indexes WHERE indexname = 'by_name' ORDER BY 1";
  assert.equal(await select(schemas), '["auth"] ["public"]');
  await run("DROP INDEX auth.by_name");
  assert.equal(await select(schemas), '["public"]');
});

test("the system catalogue tells apart the enums of one name in two schemas", async () => {
  const { run, select } = open();
  await run(importAll);
  assert.equal(
    await select(`SELECT attrelid::regclass, array_agg(enumlabel ORDER BY enumsortorder) FROM pg_attribute
      JOIN pg_enum ON enumtypid = atttypid GROUP BY attrelid ORDER BY count(*)`),
    String.raw`["billing.\"Invoice\"",["paid","open"]] ["posts",["draft","open","closed"]]`,
  );
});

test("a SELECT finds a table in the first schema of search_path that has it", async () => {
  const { run, select, service } = open();
  await run(`${importAll}; CREATE VIEW plain AS SELECT name FROM users WHERE id = 1`);
  service.properties.set("search_path", '"$user", nowhere, AUTH, public, billing');
  for (const [query, rows] of Object.entries({
    "SELECT users.name FROM users": '["ann@x"]',
    "SELECT name FROM public.users WHERE id = 1": '["Ann"]',
    'SELECT count(*) FROM "Invoice", plain WHERE name = $$Ann$$': "[2]",
    "WITH users AS (SELECT 5 AS id) SELECT id FROM users": "[5]",
    "SELECT current_schema, current_schemas(false)": '["auth",["auth","public","billing"]]',
    "SELECT 'users'::regclass::oid = 'auth.users'::regclass::oid, 'public.users'::regclass": '[true,"public.users"]',
  }))
    assert.equal(await select(query), rows, query);
});
