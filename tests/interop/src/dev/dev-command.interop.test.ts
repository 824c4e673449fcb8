/** `samsa dev` with PostgreSQL and an application's role, which is no superuser. Each test has its own database. */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { Kafka, outboxStatements } from "@samsa/client";
import postgres from "postgres";
import { eventuallyEquals } from "../connect/conditions.ts";
import { PostgresServer } from "../connect/postgres-server.ts";
import { startDaemon } from "../processes.ts";
import { DevProject, follow, isRunning } from "./dev-project.ts";

const server = await PostgresServer.start();
after(() => server.close());

const password = "dev-s3cret";
const urlOf = (database: string): string => server.url(database).replace("//postgres@", `//app:${password}@`);

/** Like a tool for migrations, it keeps no connection. Returns the first column. */
async function execute(url: string, statements: string): Promise<unknown[]> {
  const sql = postgres(url, { onnotice: false, max: 1 });
  try {
    return (await sql.unsafe(statements)).map((row) => Object.values(row)[0]);
  } finally {
    await sql.end();
  }
}

const asAdmin = (statements: string): Promise<unknown[]> => execute(server.url("postgres"), statements);
const seed = `CREATE TABLE "_prisma_migrations" (id text PRIMARY KEY); CREATE TYPE mood AS ENUM ('good');
  CREATE TABLE "Task" (id int PRIMARY KEY, title text, mood mood); INSERT INTO "Task" VALUES (1, 'Mow', 'good');`;
const slotsOf = (database: string): Promise<unknown[]> =>
  asAdmin(`SELECT temporary FROM pg_replication_slots WHERE database = '${database}'`);
const publicationCount = async (database: string): Promise<number> =>
  (await execute(urlOf(database), "SELECT pubname FROM pg_publication")).length;
const followTitles = ({ db }: DevProject) => follow(db.live`SELECT title FROM "Task" ORDER BY id`);

await asAdmin(`CREATE ROLE app LOGIN REPLICATION CREATEDB PASSWORD '${password}'`);

async function createProject(database: string, statements = seed): Promise<DevProject> {
  await asAdmin(`CREATE DATABASE ${database} OWNER app`);
  await execute(urlOf(database), statements);
  return DevProject.create(urlOf(database));
}

const nobody = 65_534;

/** Whether the port waits for a request of that account. `read` exits with more than 128 after its timeout. */
function keepsConnection(port: number, uid: number): boolean {
  const script = `exec 3<>/dev/tcp/127.0.0.1/${port} || exit 2; read -t ${uid === 0 ? 0.2 : 5} <&3`;
  const { status } = spawnSync("bash", ["-c", script], { uid, cwd: "/" });
  assert.notEqual(status, 2);
  return Number(status) > 128;
}

test("a project goes live, follows a migration and a dropped database, and a kill leaves nothing", async () => {
  await using project = await createProject("short", `${seed} CREATE TABLE visits (path text)`);
  project.start();
  await project.printed(/^Database: short at 127.0.0.1:\d+, from DATABASE_URL in .env\n/);
  await project.printed(/Warning: public.visits has no primary key, so it cannot be a table here. Add one.\n/);
  await project.printed(/Ready: 1 table is live at .*\nConsole: http.*subscribe.*?\n/s);
  writeFileSync(
    join(project.directory, "first.mjs"),
    project.daemon
      .output()
      .match(/^ {2}\S.*$/gm)
      ?.join("\n") ?? "",
  );
  const first = startDaemon(process.execPath, ["first.mjs"], { cwd: project.directory });
  await first.printed(/title: 'Mow'/).finally(() => first.end("SIGKILL"));

  using tasks = follow(project.db.live`SELECT * FROM "Task" ORDER BY id`);
  await execute(urlOf("short"), `ALTER TABLE "Task" DROP mood, ADD rank int DEFAULT 7`);
  await project.printed(/Changed: Task has the new column rank and lost the column mood.\n/);
  await eventuallyEquals(tasks.state, [{ id: 1, title: "Mow", rank: 7 }]);

  await execute(urlOf("postgres"), "DROP DATABASE short");
  await project.printed(/Waiting: .*\n {2}database "short" does not exist/);
  await execute(urlOf("postgres"), "CREATE DATABASE short");
  await project.printed(/no tables yet/);
  await execute(urlOf("short"), seed.replace("1, 'Mow'", "2, 'Rake'"));
  await project.printed(/Resumed: 1 table is live/);
  await eventuallyEquals(tasks.state, [{ id: 2, title: "Rake", mood: "good" }]);

  assert.deepEqual(await slotsOf("short"), [true]);
  const processes = project.processes();
  project.daemon.process.kill("SIGKILL");
  await eventuallyEquals(() => slotsOf("short"), []);
  await eventuallyEquals(() => processes.filter(isRunning), [], 20_000);
  assert.equal(await publicationCount("short"), 0);
  assert.deepEqual(readdirSync(project.directory).sort(), [".env", "first.mjs", "node_modules", "samsa.sql"]);
  assert.deepEqual(readdirSync(project.temporaryDirectory), []);
  assert.doesNotMatch(project.daemon.output(), new RegExp(`${password}|Kafka|KAFKA|ERROR`));
});

test("an outbox that a migration adds is delivered, is no table, and a refused row is printed", async () => {
  await using project = await createProject("outbox");
  project.start();
  await project.printed(/Ready: 1 table is live/);
  await execute(
    urlOf("outbox"),
    `${outboxStatements.join("")} INSERT INTO samsa_outbox.messages (kind, topic, value)
       VALUES ('job', 'connect-configs', '1'), ('job', 'mails', '2')`,
  );
  await using kafka = new Kafka({ brokers: `127.0.0.1:${project.port + 3}` });
  const values: unknown[] = [];
  void kafka.queue("mails").work(({ value }) => values.push(value));
  await eventuallyEquals(() => values, [2]);
  await project.printed(/Warning: The queue "connect-configs" lacks the row .* It is an internal topic./);
  assert.doesNotMatch(project.daemon.output(), /Changed: /);
});

test("no port serves another account", async () => {
  await using project = await DevProject.create(urlOf("missing"));
  project.start();
  await project.printed(/Waiting: /);
  for (const port of [0, 1, 2, 3, 4].map((at) => project.port + at))
    assert.deepEqual([keepsConnection(port, 0), keepsConnection(port, nobody)], [true, false], `port ${port}`);
  await project.printed(/not known to be from your account/);
});

test("an open query keeps its rows through a migration and a restart, also while the import has to wait", async () => {
  const notes = "CREATE TABLE notes (id int PRIMARY KEY); INSERT INTO notes SELECT generate_series(1, 20000)";
  await using project = await createProject("restarted", `${seed} ${notes}`);
  project.start();
  await project.printed(/Ready: 2 tables/);
  const queries = [
    project.db.live`SELECT id FROM notes ORDER BY id DESC LIMIT 1`,
    project.db.live`SELECT max(notes.id) AS id FROM notes, "Task"`,
  ];
  using open = new DisposableStack();
  const seen = new Set<string>();
  for (const { subscribe } of queries)
    open.defer(subscribe((rows, { status }) => status !== "loading" && seen.add(JSON.stringify(rows))));
  const states = queries.map((query) => open.use(follow(query)));
  const assertStates = async (expected: unknown): Promise<void> => {
    for (const { state } of states) await eventuallyEquals(state, expected, 60_000);
  };
  await assertStates([{ id: 20_000 }]);
  await execute(urlOf("restarted"), "ALTER TABLE notes ADD likes int NOT NULL DEFAULT 7");
  await project.printed(/Changed/);
  await execute(urlOf("restarted"), "INSERT INTO notes VALUES (20001)");
  await assertStates([{ id: 20_001 }]);

  await project.daemon.end("SIGINT");
  await execute(urlOf("restarted"), "INSERT INTO notes VALUES (20002)");
  await asAdmin("ALTER DATABASE restarted CONNECTION LIMIT 0");
  project.start();
  await project.printed(/Waiting/);
  for (const { state } of states)
    await eventuallyEquals(() => /^reconnecting .*not been imported yet/.test(String(state())) || state(), true);
  await assert.rejects(project.db.live`SELECT id FROM notes`.read(), { code: "unavailable" });
  await assert.rejects(project.db.live`SELECT id FROM WHERE`.read(), { code: "invalid" });
  await asAdmin("ALTER DATABASE restarted CONNECTION LIMIT -1");
  await assertStates([{ id: 20_002 }]);
  assert.deepEqual([...seen], ['[{"id":20000}]', '[{"id":20001}]', '[{"id":20002}]']);
  await project.printed(/Ready/);
  await assert.rejects(project.db.live`SELECT id FROM note`.read(), { code: "invalid", message: /does not exist/ });
});

test("migrations without a later write reach open queries, and never break the application's writes", async () => {
  await using project = await createProject(
    "migrated",
    `${seed} CREATE TABLE ranks (id int PRIMARY KEY DEFERRABLE); INSERT INTO ranks VALUES (1)`,
  );
  const migrate = async (statements: string, line: RegExp): Promise<void> => {
    await execute(urlOf("migrated"), statements);
    await project.printed(line);
  };
  project.start();
  await project.printed(/Ready: 1 table/);
  await execute(urlOf("migrated"), "UPDATE ranks SET id = 2");
  using tasks = follow(project.db.live`SELECT * FROM "Task" ORDER BY id`);
  await migrate(`ALTER TABLE "Task" RENAME title TO name`, /Task has renamed the column title to name\./);
  await migrate(`ALTER TABLE "Task" ALTER name TYPE int USING 3`, /another type in the column name/);
  await migrate("ALTER TYPE mood RENAME VALUE 'good' TO 'fine'", /another type in the column mood/);
  await migrate(`CREATE INDEX CONCURRENTLY ON "Task" (name)`, /Task has other indexes/);
  await eventuallyEquals(tasks.state, [{ id: 1, mood: "fine", name: 3 }]);

  const bills =
    "CREATE SCHEMA billing; CREATE TABLE billing.bills (id int PRIMARY KEY); INSERT INTO billing.bills VALUES (5)";
  await migrate(bills, /new table billing.bills/);
  using billed = follow(project.db.live`SELECT id FROM billing.bills`);
  await eventuallyEquals(billed.state, [{ id: 5 }]);
  await migrate("ALTER TABLE billing.bills DROP CONSTRAINT bills_pkey", /billing.bills has another key/);
  await execute(urlOf("migrated"), "UPDATE billing.bills SET id = 6");
  await eventuallyEquals(() => typeof billed.state(), "string");
  await migrate("ALTER TABLE billing.bills ADD PRIMARY KEY (id)", /another key/);
  await eventuallyEquals(billed.state, [{ id: 6 }]);
  await assert.rejects(project.db.live`SELECT id FROM bills`.read(), /Did you mean billing\.bills\?/);
  await migrate("ALTER TABLE billing.bills RENAME TO invoices", /dropped table billing.bills/);
  await assert.rejects(project.db.live`SELECT * FROM billing.bills`.read(), /does not exist/);
  await eventuallyEquals(() => /^failed .*does not exist/.test(String(billed.state())) || billed.state(), true);
  await migrate("UPDATE billing.invoices SET id = 7; ALTER TABLE billing.invoices RENAME TO bills", /new table/);
  await eventuallyEquals(billed.state, [{ id: 7 }]);
  await migrate("DROP TABLE billing.bills", /dropped table billing.bills/);

  const reset = `DROP SCHEMA public CASCADE; CREATE SCHEMA public; ${seed.replace("1, 'Mow'", "2, 'Rake'")}`;
  await migrate(reset, /recreated table Task/);
  await eventuallyEquals(tasks.state, [{ id: 2, mood: "good", title: "Rake" }]);
  await migrate("DROP SCHEMA public CASCADE", /dropped table Task/);
  await migrate(`CREATE SCHEMA public; ${seed}`, /new table Task/);
  await eventuallyEquals(tasks.state, [{ id: 1, mood: "good", title: "Mow" }]);
  assert.equal(await project.daemon.end("SIGINT"), 0);
  assert.deepEqual([await slotsOf("migrated"), await publicationCount("migrated")], [[], 0]);
});

test("a migration that locks new tables in another order than the connector gets no deadlock", async (t) => {
  await using project = await createProject("locked");
  project.start();
  await project.printed(/Ready/);
  const migration = postgres(urlOf("locked"), { max: 1 });
  t.after(() => migration.end());
  const creations = ["a", "b", "c"].map((name) => `CREATE TABLE ${name} (id int PRIMARY KEY);`).join("");
  await migration.unsafe(`BEGIN; ${creations} COMMIT AND CHAIN; ALTER TABLE b ADD n int`);
  // PostgreSQL looks for a deadlock once, after a second, so it would then fail the migration and not the connector.
  const waiting = `SELECT true FROM pg_stat_activity WHERE datname = 'locked' AND wait_event_type = 'Lock'
    AND query LIKE 'ALTER PUBLICATION%' AND query_start < now() - interval '1.5 s'`;
  await eventuallyEquals(() => asAdmin(waiting), [true]);
  await migration.unsafe("ALTER TABLE a ADD n int; INSERT INTO a VALUES (1, 2); DROP TABLE c; COMMIT");
  using rows = follow(project.db.live`SELECT a.n FROM a LEFT JOIN b USING (id)`);
  await eventuallyEquals(rows.state, [{ n: 2 }]);
  assert.doesNotMatch(project.daemon.output(), /begins again/);
});

test("the reported delay of a change counts from its commit, and not from the connector's last heartbeat", async () => {
  await using project = await createProject("delay");
  project.start();
  await project.printed(/Ready/);
  let slowestMs = 0;
  let arrival = Promise.withResolvers<void>();
  const unsubscribe = project.db.live`SELECT title FROM "Task"`.subscribe(() => arrival.resolve());
  await arrival.promise;
  for (const title of "abcde") {
    // The changes must fall between the heartbeats.
    await sleep(1700);
    arrival = Promise.withResolvers();
    const startMs = Date.now();
    await Promise.all([execute(urlOf("delay"), `UPDATE "Task" SET title = '${title}'`), arrival.promise]);
    slowestMs = Math.max(slowestMs, Date.now() - startMs);
  }
  unsubscribe();
  const report = await (await fetch(`http://127.0.0.1:${project.port}/samsa/live/queries`)).json();
  const { max } = (report as { queries: [{ recent: { delayMs: { max: number } } }] }).queries[0].recent.delayMs;
  assert(max > 0 && max <= slowestMs + 1, `${max} of ${slowestMs} ms`);
});

test("a table of another owner, like that of PostGIS, gets a warning, and the others go live", async () => {
  await using project = await createProject("owners");
  const foreign = "CREATE TABLE spatial_ref_sys (id int PRIMARY KEY); GRANT SELECT ON spatial_ref_sys TO PUBLIC";
  await execute(server.url("owners"), foreign);
  project.start();
  await project.printed(/Warning: .*app does not own public.spatial_ref_sys.*Ready: 1 table is live/s);
});

test("it waits for a database that is down, lacks a privilege or is empty, and continues after a restart", async () => {
  await using project = await createProject("late", "SELECT");
  await asAdmin("ALTER ROLE app NOREPLICATION");
  await server.kill();
  project.start();
  await project.printed(/ECONNREFUSED/);
  await server.start();
  await project.printed(/app may not replicate/);
  await asAdmin("ALTER ROLE app REPLICATION");
  await project.printed(/no tables yet/);
  await execute(urlOf("late"), seed);
  await project.printed(/Ready: 1 table/);
  using titles = followTitles(project);
  await eventuallyEquals(titles.state, [{ title: "Mow" }]);
  await server.kill();
  await eventuallyEquals(titles.state, "view-stale");
  await server.start();
  await execute(urlOf("late"), `DELETE FROM "Task"; INSERT INTO "Task" VALUES (2, 'Rake')`);
  await project.printed(/Resumed/);
  await eventuallyEquals(titles.state, [{ title: "Rake" }]);
});

test("two developers share a database, and a start removes the publication of one whose processes were killed", async () => {
  await using ann = await createProject("shared");
  await using bo = await DevProject.create(urlOf("shared"));
  for (const each of [ann, bo]) each.start();
  for (const each of [ann, bo]) await each.printed(/Ready/);
  const second = ann.spawn();
  assert.equal(await second.ended(), 1);
  assert.match(second.output(), /^Port \d+ is in use by another samsa dev/);
  using ofAnn = followTitles(ann);
  using ofBo = followTitles(bo);
  await eventuallyEquals(ofAnn.state, [{ title: "Mow" }]);
  for (const pid of ann.processes().reverse()) process.kill(pid, "SIGKILL");
  await eventuallyEquals(() => slotsOf("shared"), [true]);
  await execute(urlOf("shared"), `UPDATE "Task" SET title = 'Rake'`);
  ann.start();
  for (const { state } of [ofAnn, ofBo]) await eventuallyEquals(state, [{ title: "Rake" }]);
  assert.equal(await publicationCount("shared"), 2);
  for (const each of [ann, bo]) assert.equal(await each.daemon.end("SIGHUP"), 0);
  assert.deepEqual([await slotsOf("shared"), await publicationCount("shared")], [[], 0]);
});

test("a connector that the developer adds leaves no slot and no publication", async () => {
  await using project = await createProject("added");
  project.start();
  await project.printed(/Ready/);
  const body = JSON.stringify({ "connector.class": "postgresql", url: urlOf("added") });
  const request = { method: "PUT", headers: { "content-type": "application/json" }, body };
  assert.equal((await fetch(`http://127.0.0.1:${project.port + 4}/connectors/own/config`, request)).status, 201);
  await eventuallyEquals(() => slotsOf("added"), [true, true]);
  await project.daemon.end("SIGINT");
  await eventuallyEquals(() => slotsOf("added"), []);
  assert.equal(await publicationCount("added"), 0);
});

test("the role's transaction_timeout does not end the copy", async () => {
  await using project = await createProject("limited");
  await asAdmin("ALTER ROLE app IN DATABASE limited SET transaction_timeout = '2s'");
  project.start();
  const oldTransactions = `SELECT count(*)::int FROM pg_stat_activity
    WHERE datname = 'limited' AND state = 'idle in transaction' AND xact_start < now() - interval '4 s'`;
  await eventuallyEquals(() => asAdmin(oldTransactions), [1], 90_000);
  await project.printed(/Ready/);
  assert.doesNotMatch(project.daemon.output(), /begins again/);
});

test("a machine that sleeps loses its slot, also without wal_sender_timeout, and copies again when it wakes", async () => {
  await using project = await createProject("asleep");
  await asAdmin("ALTER DATABASE asleep SET wal_sender_timeout = 0");
  project.start();
  await project.printed(/Ready/);
  using titles = followTitles(project);
  const processes = project.processes();
  for (const pid of processes) process.kill(pid, "SIGSTOP");
  try {
    await eventuallyEquals(() => slotsOf("asleep"), [], 90_000);
    await execute(urlOf("asleep"), `UPDATE "Task" SET title = 'Rake'`);
  } finally {
    for (const pid of processes) process.kill(pid, "SIGCONT");
  }
  await eventuallyEquals(titles.state, [{ title: "Rake" }]);
});

test("a command that Ctrl-Z has suspended loses its slot, although its worker runs", async () => {
  await using project = await createProject("suspended");
  project.start();
  await project.printed(/Ready/);
  using titles = followTitles(project);
  project.daemon.process.kill("SIGSTOP");
  try {
    await execute(urlOf("suspended"), `UPDATE "Task" SET title = 'Rake'`);
    await eventuallyEquals(() => slotsOf("suspended"), [], 150_000);
  } finally {
    project.daemon.process.kill("SIGCONT");
  }
  await eventuallyEquals(titles.state, [{ title: "Rake" }]);
});

test("--directory keeps a view, which gets the changes since the last stop", async () => {
  await using project = await createProject("kept");
  project.start("--directory", "state", "--json");
  await project.printed(/"event":"ready"/);
  const ksql = `SET 'samsa.sql.dialect' = 'postgresql'; CREATE MATERIALIZED VIEW total AS SELECT sum(id)::int AS n FROM "Task";`;
  const request = { method: "POST", headers: { "content-type": "application/json" }, body: JSON.stringify({ ksql }) };
  assert.equal((await fetch(`http://127.0.0.1:${project.port}/ksql`, request)).status, 200);
  await project.daemon.end("SIGTERM");
  await execute(urlOf("kept"), `UPDATE "Task" SET id = 9`);
  project.start("--directory", "state");
  await project.printed(/Ready/);
  assert.deepEqual(await project.db.live`SELECT n FROM total`.read({ fresh: true }), [{ n: 9 }]);
});

test("a table that gets row-level security is dropped, until samsa.sql admits it; a flag admits other accounts", async () => {
  await using project = await createProject("secured", `${seed} CREATE TABLE notes (id int PRIMARY KEY)`);
  project.start();
  await project.printed(/Ready: 2 tables/);
  using tasks = followTitles(project);
  await eventuallyEquals(tasks.state, [{ title: "Mow" }]);
  await execute(urlOf("secured"), `ALTER TABLE "Task" ENABLE ROW LEVEL SECURITY`);
  await project.printed(/Warning: public.Task is not imported. .*ignore_row_security.*, in samsa.sql.\n/);
  await eventuallyEquals(() => /does not exist/.test(String(tasks.state())), true);
  await project.daemon.end("SIGINT");
  await project.spawn("--ignore-row-security").printed(/samsa.sql decides what is copied.*\n {2}ignore_row_security/);
  project.editDescription((text) => text.replace("'true'", "'true', ignore_row_security 'Task'"));
  project.start("--all-accounts");
  await project.printed(/Ready: 2 tables/);
  assert.ok(keepsConnection(project.port, nobody));
});

test("it writes samsa.sql with the names of production, and follows its views, exclusions and errors", async () => {
  await using project = await createProject("described", `${seed} ALTER TABLE "Task" ADD pin text DEFAULT '1234'`);
  writeFileSync(join(project.directory, "package.json"), '{ "name": "@acme/To-Do" }');
  writeFileSync(join(project.directory, "samsa.yaml"), "topics:\n  to_do.payments:\n    partitions: 3\n");
  project.start("--exclude-column", "Task.mood");
  await project.printed(/Described: samsa.sql is new. It describes the application to_do,.*Ready: 1 table/s);
  const view = 'CREATE MATERIALIZED VIEW listed AS SELECT * FROM "Task";';
  const sink = `CREATE SINK CONNECTOR "to_do.hook" WITH ("connector.class" = 'http', topics = 'to_do.listed', url = 'http://127.0.0.1:1');`;
  project.editDescription((text) => `${text}${view}\n${sink}\n`);
  await project.printed(/Applied: create view listed\nWarning: The sink to_do.hook does not run here/);
  using listed = follow(project.db.live`SELECT * FROM listed`);
  await eventuallyEquals(listed.state, [{ id: 1, title: "Mow", pin: "1234" }]);
  await using kafka = new Kafka({ brokers: `127.0.0.1:${project.port + 3}` });
  const topics = (await kafka.admin().topics.list())
    .map(({ name }) => name)
    .filter((name) => name.startsWith("to_do."));
  assert.deepEqual(topics.sort(), ["to_do.listed", "to_do.payments", "to_do.public.Task"]);

  project.editDescription((text) => text.replace("SELECT *", "SELECT * *"));
  await project.printed(/Warning: samsa.sql: Line \d+, column/);
  project.editDescription((text) => text.replace("SELECT * *", "SELECT *").replace("mood'", "mood,public.Task.pin'"));
  await eventuallyEquals(listed.state, [{ id: 1, title: "Mow" }], 60_000);
  project.editDescription((text) => text.replace(view, ""));
  await project.printed(/Applied: drop view listed/);
});

test("only the listed columns are copied, and an exclusion that matches nothing copies nothing", async () => {
  await using project = await createProject("listed", `${seed} ALTER TABLE "Task" ADD pin text`);
  project.start("--exclude-column", "Task.pin_code");
  await project.printed(/Waiting: .*\n {2}--exclude-column Task.pin_code matches no column.\n/);
  assert.deepEqual(await slotsOf("listed"), []);
  await project.daemon.end("SIGINT");
  project.start("--column", "Task.title", "--column", "Task.p*", "--exclude-column", "*.pin");
  await project.printed(/Ready: 1 table/);
  using tasks = follow(project.db.live`SELECT * FROM "Task"`);
  await eventuallyEquals(tasks.state, [{ id: 1, title: "Mow" }]);
});
