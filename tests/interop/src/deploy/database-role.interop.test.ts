/** What the role of `samsa setup` may do in PostgreSQL, by the rights of the tables' owner. */
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { databaseStatements, parseApplicationDatabase } from "../../../../packages/samsa/src/setup/database-role.ts";
import { PostgresServer } from "../connect/postgres-server.ts";

const postgres = await PostgresServer.start();
after(() => postgres.close());

async function run(user: string, statements: string): Promise<string> {
  const sql = postgres.connect("postgres", user);
  return String((await sql.unsafe(statements).finally(() => sql.end())).map((row) => Object.values(row)));
}

const prepare = (application: string, owner: string): Promise<string> =>
  run("postgres", databaseStatements(parseApplicationDatabase(`postgres://${owner}@db/postgres`), application, "pw"));

const createTable = (name: string, owner: string): Promise<string> =>
  run("postgres", `CREATE TABLE ${name} AS SELECT 7 AS id; ALTER TABLE ${name} OWNER TO ${owner}`);

async function assertOnlyReads(application: string, owner: string): Promise<void> {
  const role = `samsa_${application}`;
  assert.equal(await run(role, `SELECT id FROM ${application}`), "7");
  await run(role, "DELETE FROM samsa_outbox.messages");
  for (const statement of [
    `SET ROLE ${owner}`,
    `DELETE FROM ${application}`,
    `ALTER TABLE ${application} ADD other int`,
    "SELECT rolpassword FROM pg_authid",
  ])
    await assert.rejects(run(role, statement), /permission denied|must be owner/, `${owner}: ${statement}`);
}

test("the role only reads the tables of an owner that has further rights", async () => {
  await run("postgres", "CREATE ROLE above SUPERUSER");
  const rights = ["SUPERUSER", "CREATEROLE", "CREATEDB", "BYPASSRLS", "IN ROLE above", "IN ROLE pg_read_server_files"];
  for (const [at, right] of rights.entries()) await run("postgres", `CREATE ROLE owner_${at} ${right}`);
  for (const [at, owner] of ["postgres", ...rights.map((_, at) => `owner_${at}`)].entries()) {
    await createTable(`app_${at}`, owner);
    await prepare(`app_${at}`, owner);
    await assertOnlyReads(`app_${at}`, owner);
    await run("postgres", "DROP SCHEMA samsa_outbox CASCADE");
  }
});

test("the role publishes the tables of an ordinary owner, until a repetition finds that this has gained rights", async () => {
  await run("postgres", "CREATE ROLE plain");
  await createTable("shop", "plain");
  await prepare("shop", "plain");
  await run("samsa_shop", "CREATE PUBLICATION shop FOR TABLE shop WITH (publish = 'insert')");
  await run("postgres", "ALTER ROLE plain SUPERUSER");
  await prepare("shop", "plain");
  await assertOnlyReads("shop", "plain");
});
