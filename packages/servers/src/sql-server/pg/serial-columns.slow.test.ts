/** Serial columns through migrations and restarts of their sequences. */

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

async function run(text: string, own = client): Promise<string> {
  const responses = await own.send(query(text));
  assert.doesNotMatch(responses, /E:/, own.reports.join());
  return responses.match(/(?<=D:)\S+/g)?.join(" ") ?? "";
}

test("a migration does not repeat the serial number of an open transaction, and keeps the sequence's name", async () => {
  await run("CREATE TABLE tickets (k text PRIMARY KEY, n serial); INSERT INTO tickets VALUES ('a')");
  assert.equal(await run("BEGIN; INSERT INTO tickets VALUES ('b') RETURNING n", other), "2");
  await run("ALTER TABLE tickets RENAME n TO m");
  assert.equal(await run("INSERT INTO tickets VALUES ('c') RETURNING m"), "3");
  await run("COMMIT", other);
  assert.equal(await run("SELECT setval('tickets_n_seq', 9); INSERT INTO tickets VALUES ('d') RETURNING m"), "9 10");
  await run("DROP TABLE tickets; CREATE TABLE tickets (k text PRIMARY KEY, n serial)");
  assert.equal(await run("INSERT INTO tickets VALUES ('a') RETURNING n"), "1");
});

test("a restart at 1 numbers an emptied table from 1, and a table with rows above them", async () => {
  const insert = "INSERT INTO cases DEFAULT VALUES RETURNING id";
  await run(`CREATE TABLE cases (id serial PRIMARY KEY); ${insert}; ${insert}`);
  for (const restart of ["SELECT setval('cases_id_seq', 1, false)", "ALTER SEQUENCE cases_id_seq RESTART"]) {
    await run("TRUNCATE cases");
    await run(restart);
    assert.equal(await run(insert), "1");
  }
  assert.equal(await run(`TRUNCATE cases; ${insert}`), "2");
  assert.equal(await run(`ALTER SEQUENCE cases_id_seq RESTART; ${insert}`), "3");
});

test("Prisma's statement makes the key of a table with rows a bigint", async () => {
  await run(`CREATE TABLE "User" ("id" serial PRIMARY KEY); INSERT INTO "User" DEFAULT VALUES`);
  await run(`ALTER TABLE "User" DROP CONSTRAINT "User_pkey", ALTER COLUMN "id" SET DATA TYPE BIGINT,
    ADD CONSTRAINT "User_pkey" PRIMARY KEY ("id")`);
  assert.equal(
    await run(`INSERT INTO "User" DEFAULT VALUES; INSERT INTO "User" VALUES (5e9); SELECT id FROM "User" ORDER BY 1`),
    "1 2 5000000000",
  );
});

test("GENERATED ALWAYS is in the catalogs, follows a rollback, and can get a new number", async () => {
  await run("CREATE TABLE badges (k text PRIMARY KEY, n int GENERATED ALWAYS AS IDENTITY)");
  const generation = `SELECT attidentity FROM pg_attribute WHERE attrelid = 'badges'::regclass AND attname = 'n';
    SELECT identity_generation = 'ALWAYS' FROM information_schema.columns WHERE table_name = 'badges' AND column_name = 'n'`;
  const set = "ALTER TABLE badges ALTER n SET GENERATED";
  await run(`BEGIN; ${set} BY DEFAULT; INSERT INTO badges VALUES ('a', 0); ROLLBACK`);
  assert.equal(await run(generation), "a t");
  assert.match(await client.send(query("INSERT INTO badges VALUES ('a', 7)")), /E:428C9/);
  await run("INSERT INTO badges OVERRIDING SYSTEM VALUE VALUES ('a', 7)");
  assert.equal(await run("UPDATE badges SET n = DEFAULT RETURNING n"), "8");
  await run(`BEGIN; ${set} BY DEFAULT; INSERT INTO badges VALUES ('b', 1); COMMIT`);
  await run(`BEGIN; ${set} ALWAYS; ROLLBACK`);
  assert.equal(await run(generation), "d f");
});
