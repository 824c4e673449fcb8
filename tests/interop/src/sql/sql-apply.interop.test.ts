/** A deploy with the commands: a file with connectors and views, then psql's descriptions and the TypeScript types. */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import { eventually } from "../connect/copied-database.ts";
import { request, startCopyingNode } from "../connect/migrations/copying-node.ts";
import { PostgresServer } from "../connect/postgres-server.ts";
import { run } from "../processes.ts";
import { freePorts, samsaCommand } from "../targets.ts";

const postgres = await PostgresServer.start();
const [sqlPort, pgPort] = await freePorts(2);
const { node, samsa, connector, inPostgres, untilCopyHas } = await startCopyingNode(postgres, {
  "authorizer.class.name": "",
  "samsa.servers": "connect,sql",
  "samsa.sql.port": String(sqlPort),
  "samsa.pg.port": String(pgPort),
});
after(async () => {
  await node[Symbol.asyncDispose]();
  await postgres.close();
});

const views = `CREATE MATERIALIZED VIEW listed AS SELECT * FROM orders;
  CREATE INDEX by_city ON listed (city DESC NULLS LAST, id);`;
const first = `${views} IMPORT FOREIGN SCHEMA public FROM SERVER shop INTO public;
  CREATE SINK CONNECTOR 'copy' WITH ('connector.class' = 'postgresql-sink', url = '${postgres.url("copy")}', topics = 'listed');
  CREATE SOURCE CONNECTOR 'shop' WITH ('connector.class' = 'postgresql', url = '\${url}');`;

async function apply(text: string, ...options: string[]): Promise<string> {
  const path = join(node.setup.directory, "views.sql");
  writeFileSync(path, `\ufeff${text.replaceAll("\n", "\r\n")}`, "utf16le");
  const { exitCode, stdout, stderr } = await samsa(
    "sql",
    "apply",
    path,
    "-d",
    `url=${postgres.url("shop")}`,
    ...options,
  );
  assert.equal(exitCode, 0, stderr);
  return String(stdout).trim().replaceAll("\n", ", ");
}

test("a file creates a whole pipeline, changes nothing the second time, and follows a migration", async () => {
  for (const name of ["shop", "copy"]) await inPostgres("postgres", `CREATE DATABASE ${name}`);
  await inPostgres("shop", "CREATE TABLE orders (id int PRIMARY KEY, city varchar(9) NOT NULL, at timestamptz(3))");
  await inPostgres("shop", "INSERT INTO orders VALUES (1, 'Oslo')");
  await eventually(() => Promise.all([connector("GET", ""), request("GET", `http://127.0.0.1:${sqlPort}/info`)]));
  assert.match(await apply(first, "--dry-run"), /connector shop, create view listed.*Would apply/);
  assert.equal(
    await apply(first),
    "create connector shop, create table orders, create view listed, create index by_city, create connector copy, Applied 5 changes.",
  );
  assert.deepEqual(JSON.parse(await apply(first, "--drop", "--json")).changes, []);
  await inPostgres("shop", "ALTER TABLE orders ADD total numeric(6,2); UPDATE orders SET total = 2");
  assert.equal(
    await apply(first.replace("topics =", "'tasks.max' = 1, topics =")),
    "replace table orders, replace view listed, replace connector copy, Applied 3 changes.",
  );
  await untilCopyHas("SELECT city, total FROM listed", ["Oslo,2.00"]);
});

test("a file stores a table with its database's indexes and without a secret, and it is read through migrations", async () => {
  const psql = async (query: string): Promise<string> => {
    const url = `postgresql://127.0.0.1:${pgPort}/samsa`;
    const { stdout, stderr } = await run("psql", ["-XAtq", url, "-c", "SET samsa.fresh = on", "-c", query], {
      exitCodes: [0, 1],
    });
    return (String(stdout) + stderr).trim();
  };
  await inPostgres(
    "shop",
    `CREATE TABLE users (id int, team int, n int, old text, secret text, PRIMARY KEY (team, id));
    CREATE INDEX ON users (n DESC NULLS LAST) INCLUDE (old); CREATE INDEX ON users (lower(old)); CREATE INDEX ON users (secret);
    INSERT INTO users VALUES (1, 1, 5, 'a', 'hidden'), (2, 1, 6, 'b', 'hidden')`,
  );
  const file = `${first.replace("topics =", "'tasks.max' = 1, topics =").replace("FROM SERVER", "EXCEPT (users) FROM SERVER")}
    IMPORT FOREIGN SCHEMA public LIMIT TO (users) FROM SERVER shop OPTIONS (stored 'true', omit_columns 'users.secret');`;
  assert.equal(
    await apply(file),
    "create table users, create index users_team_id_idx, create index users_n_idx, Applied 3 changes.",
  );
  assert.deepEqual(JSON.parse(await apply(file, "--drop", "--json")).changes, []);
  assert.equal(await psql("SELECT * FROM users ORDER BY n DESC NULLS LAST LIMIT 1"), "2|1|6|b");
  assert.match(await psql("EXPLAIN SELECT id FROM users ORDER BY n DESC NULLS LAST LIMIT 1"), /users_n_idx IN ORDER/);
  await inPostgres("shop", "ALTER TABLE users DROP old, ADD city text DEFAULT 'Oslo', ALTER n TYPE bigint");
  await inPostgres("shop", "UPDATE users SET n = 1e10 WHERE id = 2");
  assert.equal(await psql("SELECT id, n FROM users WHERE id = 1"), "1|5");
  assert.match(await psql("SELECT n FROM users"), /users.n has a value that is no integer, in the row with id = 2/);
  assert.match(await psql("SELECT old FROM users"), /users.old was renamed or dropped in the database/);
  assert.equal(await apply(file), "replace table users, Applied 1 change.");
  assert.equal(await psql("SELECT * FROM users ORDER BY n"), "1|1|5|Oslo\n2|1|10000000000|Oslo");
  await inPostgres("shop", "TRUNCATE users");
  // The database has dropped it with the column that it included.
  assert.equal(await apply(file, "--drop"), "drop index users_n_idx, Applied 1 change.");
  assert.equal(await psql("SELECT count(*) FROM users"), "0");
  await psql("DROP TABLE users");
  await inPostgres("shop", "DROP TABLE users");
});

test("psql describes a table and an index as it does in PostgreSQL", async () => {
  await inPostgres("shop", views);
  const describe = async (url: string, ...commands: string[]): Promise<string> => {
    const { stdout, stderr } = await run("psql", ["-X", url, ...commands.flatMap((each) => ["-c", each])]);
    assert.equal(stderr, "");
    return String(stdout).replace(/Publications:\n.*\n|Replica Identity.*\n/g, "");
  };
  const [url, commands] = [`postgresql://127.0.0.1:${pgPort}/samsa`, ["\\d orders", "\\d by_city"]];
  assert.equal(await describe(url, ...commands), await describe(postgres.url("shop"), ...commands));
  assert.match(
    await describe(url, "\\d", "\\di", "\\dn", "\\l", "\\d+ listed"),
    /"by_city" btree \(city DESC NULLS LAST, id\).*SELECT \* FROM orders/s,
  );
});

test("the types of a view have the nullability of the database", async () => {
  assert.match(
    String((await samsa("sql", "types")).stdout),
    /listed: \{\s+id: number;\s+city: string;\s+at: Date \| null;/,
  );
});

test("an import warns only about the views that read a changed column", async () => {
  await apply("CREATE MATERIALIZED VIEW totals AS SELECT id, total FROM orders");
  await inPostgres("shop", "DROP MATERIALIZED VIEW listed; ALTER TABLE orders ALTER city TYPE text");
  const { stdout, stderr } = await samsa("psql", "-c", "IMPORT FOREIGN SCHEMA public FROM SERVER shop");
  assert.match(`${stdout}${stderr}`, /replaced:\s+listed\./i);
});

test("the generated schema has the imported types and keys, and takes rows with only some columns", async () => {
  await inPostgres(
    "shop",
    `CREATE TYPE "Tier" AS ENUM ('it''s', 'a');
    CREATE TABLE "User" ("order" int, "teamId" uuid, tier "Tier", tags "Tier"[], name text NOT NULL DEFAULT '',
      doc jsonb, ip inet, span interval, fee numeric(6,2), PRIMARY KEY ("order", "teamId"))`,
  );
  await apply("IMPORT FOREIGN SCHEMA public FROM SERVER shop");
  const schema = String((await samsa("sql", "schema")).stdout).replaceAll(/TABLE "?/g, "$&test_");
  assert.equal(await apply(schema), "create table test_User, create table test_orders, Applied 2 changes.");
  const psql = async (text: string): Promise<string> =>
    String((await run("psql", ["-XAtq", `postgresql://127.0.0.1:${pgPort}/samsa`, "-c", text])).stdout);
  assert.equal(await psql('\\d "test_User"'), (await psql('\\d "User"')).replace("text||not null", "text||"));
  const insert = `INSERT INTO "test_User" VALUES (1, gen_random_uuid(), 'it''s') RETURNING tier < 'a'::"Tier"`;
  assert.equal(await psql(insert), "t\n");
});

test("connect copy waits for the rows of a table that is added to an existing source", async () => {
  await inPostgres("shop", "CREATE TABLE late (id int PRIMARY KEY); INSERT INTO late VALUES (1)");
  const copy = (tables: string) =>
    samsa("connect", "copy", "two", postgres.url("shop"), `table.include.list=${tables}`);
  await copy("public.orders");
  await connector("PUT", "two/stop");
  await eventually(async () => assert.match(await connector("GET", "two/status"), /STOPPED/));
  await assert.rejects(copy("public.orders,public.late"), /STOPPED/);
  assert.deepEqual(JSON.parse(await connector("GET", "two/snapshots")).unseen, ["public.late"]);
  await connector("PUT", "two/resume");
  assert.match(String((await copy("public.orders,public.late")).stdout), /rows of 2 tables/);
  assert.match(String((await samsa("consume", "two.public.late", "--from-beginning", "--until-end")).stdout), /"id":1/);
});

test("a file fails with the statements that its database needs, and changes no table before they have run", async () => {
  await inPostgres("postgres", "CREATE DATABASE market");
  await inPostgres(
    "market",
    `CREATE ROLE reader LOGIN REPLICATION; CREATE TABLE offers (id int PRIMARY KEY, total int); INSERT INTO offers VALUES (1, 5);
     CREATE PUBLICATION samsa_market FOR TABLE offers`,
  );
  const file = `CREATE SOURCE CONNECTOR market WITH ('connector.class' = 'postgresql', url = '${postgres.url("market").replace("postgres@", "reader@")}');
    IMPORT FOREIGN SCHEMA public FROM SERVER market OPTIONS (ignore_row_security 'true');`;
  const refusal = async (): Promise<string> => {
    const path = join(node.setup.directory, "market.sql");
    writeFileSync(path, file);
    const command = samsaCommand(["sql", "apply", path, "--bootstrap-server", node.setup.bootstrap]);
    const { stdout, stderr } = await run(...command, { exitCodes: [1] });
    assert.doesNotMatch(String(stdout), /table/);
    return stderr;
  };
  assert.match(await refusal(), /The 'url' value is invalid: reader may not read public.offers/);
  await inPostgres("market", "GRANT SELECT ON offers TO reader");
  assert.equal(await apply(file), "create connector market, create table offers, Applied 2 changes.");
  await inPostgres(
    "market",
    "CREATE TABLE reviews (id int PRIMARY KEY); ALTER TABLE offers ENABLE ROW LEVEL SECURITY; ALTER TABLE offers ADD rank int DEFAULT 1",
  );
  const statements = (await refusal()).match(/^(?:GRANT|ALTER) .*;$/gm) ?? [];
  assert.deepEqual(statements.toSorted(), [
    'ALTER PUBLICATION "samsa_market" ADD TABLE ONLY "public"."reviews";',
    'ALTER ROLE "reader" BYPASSRLS;',
    'GRANT SELECT ON "public"."reviews" TO "reader";',
    'GRANT USAGE ON SCHEMA "public" TO "reader";',
  ]);
  await inPostgres("market", statements.filter((each) => !each.includes("PUBLICATION")).join(""));
  assert.match(await refusal(), /cannot follow public.reviews\. .*\nALTER PUBLICATION/);
  await inPostgres("market", statements.join(""));
  assert.match(await apply(file), /create table reviews/);
});
