/** The schemas that ORMs and hosted databases make, imported as they are. Each query is compared with PostgreSQL. */
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { startViewPipeline } from "./view-pipeline.ts";

const schema = `CREATE ROLE reader LOGIN REPLICATION SUPERUSER; CREATE SCHEMA auth; CREATE SCHEMA billing; CREATE SCHEMA drizzle;
  CREATE TYPE status AS ENUM ('draft', 'open', 'closed'); CREATE TYPE billing.status AS ENUM ('paid', 'open');
  CREATE TABLE _prisma_migrations (id varchar(36) PRIMARY KEY);
  CREATE TABLE drizzle.__drizzle_migrations (id serial PRIMARY KEY, hash text NOT NULL);
  CREATE TABLE users (id int PRIMARY KEY, name text, status status); ALTER TABLE users ENABLE ROW LEVEL SECURITY;
  CREATE TABLE auth.users (id int PRIMARY KEY, name text UNIQUE);
  CREATE TABLE billing."Invoice" (id int PRIMARY KEY, "userId" int, status billing.status);
  CREATE TABLE "user" ("order" int PRIMARY KEY, rowtime text, windowstart int, _key text, __op text);
  CREATE TABLE payments (id int PRIMARY KEY, cents int);
  CREATE TABLE billing.recent (note text, PRIMARY KEY (id)) INHERITS (payments);
  CREATE TABLE events (id int, day int, PRIMARY KEY (id, day)) PARTITION BY RANGE (day);
  CREATE TABLE events_1 PARTITION OF events FOR VALUES FROM (0) TO (10); CREATE TABLE events_2 PARTITION OF events DEFAULT;
  CREATE VIEW names AS SELECT name FROM users; CREATE UNLOGGED TABLE cache (id int PRIMARY KEY);
  INSERT INTO users VALUES (1, 'Ann', 'open'), (2, 'Bo', 'draft'); INSERT INTO auth.users VALUES (1, 'ann@x');
  INSERT INTO billing."Invoice" VALUES (7, 1, 'paid'), (8, 1, 'open'); INSERT INTO "user" VALUES (1, 'noon', 2, 'k', 'o');
  INSERT INTO payments VALUES (1, 1); INSERT INTO billing.recent VALUES (1, 10); INSERT INTO events VALUES (1, 1), (1, 11)`;
const dialect = "SET 'samsa.sql.dialect' = 'postgresql';";
const importing = `${dialect}
  IMPORT FOREIGN SCHEMA ALL FROM SERVER bank OPTIONS (keep_schemas 'true', ignore_row_security 'users');`;

const stack = new AsyncDisposableStack();
after(() => stack.disposeAsync());
const { database, servers, retry, select } = await startViewPipeline(stack, {
  nodes: 1,
  sqlServers: 1,
  schema,
  role: "reader",
  importing,
  views: { total: "SELECT sum(cents) FROM payments" },
});

const textOf = (rows: readonly (readonly unknown[])[]): string => Array.from(rows, String).sort().join(" ");
const read = async (query: string): Promise<string> => textOf(await select(0, `${query};`, { fresh: true }));

async function assertSame(query: string, inDatabase: string = query): Promise<void> {
  assert.equal(await retry(() => read(query)), textOf(await database.unsafe(inDatabase).values()), query);
}

/** Those of a fresh read. */
const warningsOf = (query: string): Promise<string> =>
  servers.warnings(0, `${query};`, { "samsa.sql.dialect": "postgresql", "samsa.fresh": "true" });

async function importAgain(): Promise<string> {
  const results = (await servers.execute(importing)) as { readonly warnings?: { readonly message: string }[] }[];
  return results.flatMap(({ warnings = [] }) => warnings.map(({ message }) => message)).join("\n");
}

test("qualified, inherited and partitioned tables have PostgreSQL's rows, also after changes and a restart", async () => {
  const queries = [
    `SELECT "public"."users"."name", "auth"."users"."name" FROM "public"."users"
      LEFT JOIN "auth"."users" ON "auth"."users"."id" = "public"."users"."id"`,
    `SELECT "billing"."Invoice"."id" FROM "billing"."Invoice" WHERE "Invoice".status > CAST('paid'::text AS "billing"."status")`,
    `SELECT id FROM users WHERE status > 'draft'::"public"."status"`,
    'SELECT * FROM "user"',
    "SELECT * FROM payments WHERE id = 1",
    "SELECT * FROM ONLY payments",
    "SELECT * FROM events",
    "SELECT table_name::text FROM information_schema.tables WHERE table_schema = 'billing'",
  ];
  for (const query of queries) await assertSame(query);
  assert.equal(
    await read("SELECT table_name::text FROM information_schema.tables WHERE table_name LIKE '%migrations'"),
    "",
  );
  await database.unsafe(`INSERT INTO auth.users VALUES (2, 'bo@x'); UPDATE payments SET cents = cents * 2;
    UPDATE billing."Invoice" SET status = 'open'; UPDATE events SET day = 12 WHERE day = 1; UPDATE "user" SET rowtime = 'night'`);
  await servers.replace(0);
  for (const query of queries) await assertSame(query);
  await assertSame("SELECT * FROM total", "SELECT sum(cents) FROM payments");
});

test("an import names views and unlogged tables", async () => {
  const warnings = await importAgain();
  assert.match(warnings, /^Not imported: public.names\. .* view/m);
  assert.match(warnings, /^Not imported: public.cache\. .* unlogged/m);
  assert.equal(warnings.split("\n").length, 2, warnings);
});

test("tables without a primary key stay writable, and are imported after the advised statements", async () => {
  await database.unsafe(`CREATE TABLE "_PostToTag" ("A" int NOT NULL, "B" int NOT NULL);
    CREATE UNIQUE INDEX "_PostToTag_AB_unique" ON "_PostToTag" ("A", "B");
    CREATE TABLE tokens (email text UNIQUE, identifier text NOT NULL, token text NOT NULL UNIQUE, UNIQUE (identifier, token));
    ALTER TABLE tokens REPLICA IDENTITY FULL;
    CREATE TABLE oldest () INHERITS (billing.recent);
    CREATE TABLE visits (id int NOT NULL UNIQUE) PARTITION BY HASH (id);
    CREATE TABLE visits_0 PARTITION OF visits FOR VALUES WITH (MODULUS 1, REMAINDER 0);
    INSERT INTO "_PostToTag" VALUES (1, 1), (1, 2), (1, 3); INSERT INTO tokens VALUES (NULL, 'a', 'x'), (NULL, 'a', 'y');
    INSERT INTO oldest VALUES (5, 500); INSERT INTO visits VALUES (1), (2)`);
  const isPublished = async (table: string): Promise<boolean> =>
    (await database`SELECT FROM pg_publication_tables WHERE tablename = ${table}`).length === 1;
  await retry(async () => assert(await isPublished("tokens")));
  await database.unsafe(
    `DELETE FROM "_PostToTag" WHERE "B" = 3; UPDATE payments SET cents = 7; UPDATE visits SET id = -id`,
  );
  const advice = Array.from((await importAgain()).matchAll(/Run (.*) in the database/g), ([, text = ""]) => text);
  assert.deepEqual(advice.toSorted(), [
    'ALTER TABLE "public"."_PostToTag" REPLICA IDENTITY USING INDEX "_PostToTag_AB_unique"',
    'ALTER TABLE "public"."oldest" ADD PRIMARY KEY ("id")',
    'ALTER TABLE "public"."tokens" REPLICA IDENTITY USING INDEX "tokens_token_key"',
    'ALTER TABLE "public"."visits" ADD PRIMARY KEY ("id")',
  ]);
  await database.unsafe(advice.join(";"));
  await importAgain();
  await database.unsafe(`DELETE FROM tokens WHERE token = 'x'; UPDATE "_PostToTag" SET "B" = 4 WHERE "B" = 2`);
  for (const table of ['"_PostToTag"', "tokens", "payments", "visits"]) await assertSame(`SELECT * FROM ${table}`);
  // Its topic begins with records without keys.
  assert.equal(await warningsOf("SELECT * FROM tokens"), "");

  // The migration of Prisma 6 leaves the table without a replica identity.
  await database.unsafe(`ALTER TABLE "_PostToTag" ADD PRIMARY KEY ("A", "B"); DROP INDEX "_PostToTag_AB_unique"`);
  await retry(async () => assert(!(await isPublished("_PostToTag"))));
  await database.unsafe('DELETE FROM "_PostToTag" WHERE "B" = 1');
  await assert.rejects(read('SELECT * FROM "_PostToTag"'), /REPLICA IDENTITY DEFAULT/);
  await database.unsafe('ALTER TABLE "_PostToTag" REPLICA IDENTITY DEFAULT');
  await assertSame('SELECT * FROM "_PostToTag"');
});

test("a table whose identity index is replaced gets no records without keys", async () => {
  const index = (name: string): string => `CREATE UNIQUE INDEX ${name} ON follows (a, b)`;
  await database.unsafe(`CREATE TABLE follows (a int NOT NULL, b int NOT NULL); INSERT INTO follows VALUES (1, 1), (1, 2);
    ${index("first")}; ALTER TABLE follows REPLICA IDENTITY USING INDEX first`);
  await importAgain();
  await assertSame("SELECT * FROM follows");
  await database.unsafe(`DROP INDEX first; ${index("second")}`);
  await assert.rejects(read("SELECT * FROM follows"), /USING INDEX \W+second/);
  await database.unsafe("DELETE FROM follows WHERE b = 1; ALTER TABLE follows REPLICA IDENTITY USING INDEX second");
  await assertSame("SELECT * FROM follows");
  assert.equal(await warningsOf("SELECT * FROM follows"), "");
});

test("the reads of a parent and its views fail from a new child until they have its rows", async () => {
  await servers.execute(`${dialect} REFRESH MATERIALIZED VIEW total;
    CREATE MATERIALIZED VIEW own AS SELECT sum(cents) FROM ONLY payments;`);
  await retry(async () => assert.equal(await warningsOf("SELECT * FROM total"), ""));
  await database.unsafe(
    "CREATE TABLE later (PRIMARY KEY (id)) INHERITS (payments); INSERT INTO later VALUES (9, 9000)",
  );
  for (const table of ["payments", "total"])
    await assert.rejects(read(`SELECT * FROM ${table}`), /later now inherits from payments .* Import the tables/);
  assert.equal(await warningsOf("SELECT * FROM own"), "");
  await importAgain();
  await assertSame("SELECT * FROM payments");
  assert.equal(await warningsOf("SELECT * FROM payments"), "");
  await assert.rejects(read("SELECT * FROM total"), /Run REFRESH MATERIALIZED VIEW total/);
  await servers.execute(`${dialect} REFRESH MATERIALIZED VIEW total;`);
  await retry(async () => assert.equal(await warningsOf("SELECT * FROM total"), ""));
  await assertSame("SELECT * FROM total", "SELECT sum(cents) FROM payments");
  await database.unsafe("ALTER TABLE later NO INHERIT payments");
  await assert.rejects(read("SELECT * FROM payments"), /later no longer inherits from payments/);
});

test("the reads of a table and its views fail from its first child, unless the import asks for its own rows", async () => {
  await database.unsafe("CREATE TABLE fees (id int PRIMARY KEY); INSERT INTO fees VALUES (1)");
  await importAgain();
  await servers.execute(`${dialect} CREATE MATERIALIZED VIEW fee_sum AS SELECT sum(id) FROM fees;`);
  await assertSame("SELECT * FROM fee_sum", "SELECT sum(id) FROM fees");
  await database.unsafe("CREATE TABLE new_fees (PRIMARY KEY (id)) INHERITS (fees); INSERT INTO new_fees VALUES (2)");
  for (const table of ["fees", "fee_sum"])
    await assert.rejects(read(`SELECT * FROM ${table}`), /new_fees now inherits from fees .* Import the tables/);
  await importAgain();
  await assertSame("SELECT * FROM fees");
  await assert.rejects(read("SELECT * FROM fee_sum"), /Run REFRESH MATERIALIZED VIEW fee_sum/);
  await servers.execute(
    `${dialect} IMPORT FOREIGN SCHEMA public LIMIT TO (fees) FROM SERVER bank OPTIONS (inheritance 'false');`,
  );
  await assertSame("SELECT * FROM fees", "SELECT * FROM ONLY fees");
});

test("reads and views fail from a migration that enables row-level security until an import accepts that", async () => {
  await servers.execute(`${dialect} CREATE MATERIALIZED VIEW days AS SELECT day, count(*) FROM events GROUP BY day;
    CREATE MATERIALIZED VIEW last_day AS SELECT max(day) FROM days;
    CREATE STREAM event_changes WITH (KAFKA_TOPIC = 'bank.public.events');`);
  await assertSame("SELECT * FROM last_day", "SELECT max(day) FROM events");
  await database.unsafe("ALTER TABLE events ENABLE ROW LEVEL SECURITY; INSERT INTO events VALUES (2, 20)");
  for (const table of ["events", "days", "last_day", "event_changes"])
    await assert.rejects(read(`SELECT * FROM ${table}`), /has row-level security.* To accept that/);
  await assertSame("SELECT id FROM users");
  await servers.execute(importing.replace("'users'", "'users, events'"));
  await assertSame("SELECT * FROM events");
  await assertSame("SELECT * FROM last_day", "SELECT max(day) FROM events");
  await assert.rejects(read("SELECT * FROM event_changes"), /Otherwise DROP STREAM event_changes/);
  await database.unsafe("ALTER TABLE events DISABLE ROW LEVEL SECURITY");
  assert.match(await read("SELECT day FROM event_changes"), /20/);
});

test("a view or a write is refused if search_path gives one of its tables another schema", async () => {
  const inAuth = (statement: string) => servers.execute(`${dialect} SET search_path = auth, public; ${statement};`);
  await assert.rejects(inAuth("CREATE TABLE ids (id int PRIMARY KEY)"), /Only a SELECT follows search_path/);
  await servers.execute(`${dialect} CREATE TABLE ids (id int PRIMARY KEY);`);
  for (const head of ["CREATE VIEW v AS", "CREATE MATERIALIZED VIEW v AS", "INSERT INTO ids"])
    await assert.rejects(inAuth(`${head} SELECT id FROM users`), /Write the schema auth before users/);
  await inAuth(
    "CREATE VIEW v AS WITH users AS (SELECT id FROM public.users) SELECT * FROM users JOIN events USING (id)",
  );
});

test("the reads of a table and its views fail while SELECT is revoked from the source's role", async () => {
  await database.unsafe(`GRANT USAGE ON SCHEMA auth, billing TO reader; ALTER ROLE reader NOSUPERUSER BYPASSRLS;
    GRANT SELECT ON ALL TABLES IN SCHEMA public, auth, billing TO reader; INSERT INTO events VALUES (3, 30)`);
  await assertSame("SELECT * FROM last_day", "SELECT max(day) FROM events");
  for (const revoked of ["", "GRANT SELECT (id) ON events TO reader;"]) {
    await database.unsafe(`REVOKE SELECT ON events FROM reader; ${revoked} UPDATE events SET day = day + 100`);
    for (const table of ["events", "last_day"])
      await assert.rejects(read(`SELECT * FROM ${table}`), /reader may not read public.events: GRANT SELECT/);
    await assertSame("SELECT id FROM users");
    await database.unsafe("GRANT SELECT ON events TO reader");
    await assertSame("SELECT * FROM last_day", "SELECT max(day) FROM events");
  }
});
