/** `samsa restore-machine`: an application in production loses its data, or its whole machine, while its database goes on. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { cpSync, existsSync, globSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { parseEnv } from "node:util";
import { applicationOptions, Kafka, silentLogger } from "@samsa/client";
import { firstPortOfCluster } from "@samsa/env/free-ports";
import { connectSql } from "@samsa/sql/live";
import { eventuallyEquals } from "../connect/conditions.ts";
import { PostgresServer } from "../connect/postgres-server.ts";
import { type Daemon, run, startDaemon } from "../processes.ts";
import { freePorts, samsaCommand } from "../targets.ts";

const postgres = await PostgresServer.start();
const folder = mkdtempSync(join(tmpdir(), "samsa-restore-"));
const port = await firstPortOfCluster();
const ofMachineAt = (first: number): string[] => [
  ...["--host", "127.0.0.1", "--port", String(first), "--override", "samsa.sql.host=0.0.0.0"],
  ...["sql", "connect", "console"].flatMap((name, at) => ["--override", `samsa.${name}.port=${first + 3 + at}`]),
];
const ofNewMachine = ofMachineAt(port);
let adminPort = port;
let root = join(folder, "first");
let node: Daemon | undefined;
after(async () => {
  await node?.end("SIGTERM");
  await postgres.close();
  rmSync(folder, { recursive: true });
});

const keyFile = (name: string): string => join(root, "etc/samsa/applications/shop", name);
const appUrl = (): string | undefined => parseEnv(readFileSync(keyFile("app.env"), "utf8")).SAMSA_APP_URL;
const backups = (): string => join(root, "var/backups/samsa");
const asAdministrator = (): string[] => [
  ...["--bootstrap-server", `127.0.0.1:${adminPort}`, "--command-config", join(root, "etc/samsa/client.properties")],
];

async function inDatabase(statements: string, database = "shop", user = "app"): Promise<string[]> {
  const sql = postgres.connect(database, user);
  return (await sql.unsafe(statements).finally(() => sql.end())).map((row) => Object.values(row).join());
}

/** Resolves with the exit code and all output. */
async function samsa(...args: string[]): Promise<string> {
  const env = { INIT_CWD: folder, REPORT_URL: postgres.url("report") };
  const options = { cwd: folder, env, exitCodes: [0, 1], timeoutMs: 600_000 };
  const { exitCode, stdout, stderr } = await run(...samsaCommand(args), options);
  if (process.env.SAMSA_SHOW) console.log(`$ ${args.join(" ")}\n${stderr}${stdout}`);
  return `${exitCode} ${stderr}${stdout}`;
}
const restore = (...args: string[]): Promise<string> => samsa("restore-machine", "--root", root, ...args);

async function startNode(): Promise<void> {
  node = startDaemon(...samsaCommand(["start", join(root, "etc/samsa/server.properties")]));
  await node.printed(/(?=.*SQL server is ready)(?=.*worker is ready)/s, 300_000);
}

const order = (id: number): Promise<unknown> =>
  inDatabase(
    `INSERT INTO orders VALUES (${id}, 'city ${id % 2}');
     INSERT INTO samsa_outbox.messages (kind, topic, value) VALUES ('job', 'shop.mails', convert_to('${id}', 'UTF8'))`,
  );

/** The ids of the jobs that have run, by their orders. */
const jobs = new Map<number, Set<string>>();

/** Checks the screen, runs the jobs, and compares the sink. */
async function assertEqualsDatabase(): Promise<void> {
  const options = applicationOptions(appUrl());
  const db = connectSql(options.sql);
  const rows = async (found: Promise<readonly object[]>) => (await found).map((row) => Object.values(row).join());
  const orders = await inDatabase("SELECT id, city FROM orders ORDER BY id");
  await eventuallyEquals(() => rows(db.all`SELECT id, city FROM orders ORDER BY id`).catch(String), orders, 60_000);
  const totals = await inDatabase("SELECT city, count(*) FROM orders GROUP BY city ORDER BY city");
  await eventuallyEquals(() => rows(db.all`SELECT city, n FROM totals ORDER BY city`).catch(String), totals, 60_000);
  await using kafka = new Kafka({ ...options.kafka, logger: silentLogger });
  void kafka.queue("shop.mails").work(({ id, value }) => void jobs.getOrInsert(Number(value), new Set()).add(id));
  const written = await inDatabase("SELECT convert_from(value, 'UTF8'), id FROM samsa_outbox.messages");
  const ran = () => Array.from(jobs, ([id, ids]) => `${id},${[...ids]}`).sort();
  await eventuallyEquals(ran, written.sort(), 60_000);
}

const inSink = (): Promise<string[]> => inDatabase("SELECT id, city FROM orders ORDER BY id", "report", "postgres");
const inSinkOfView = (): Promise<string[]> => inDatabase("SELECT city, n FROM totals ORDER BY 1", "report", "postgres");

test("a machine without its data is restored with its keys, and is current although the database has gone on", async () => {
  await inDatabase("CREATE ROLE app LOGIN CREATEROLE CREATEDB REPLICATION", "postgres", "postgres");
  for (const name of ["shop", "report"]) await inDatabase(`CREATE DATABASE ${name}`, "postgres");
  await inDatabase("CREATE TABLE orders (id int PRIMARY KEY, city text NOT NULL)");
  // No statement needs it, so it must not fail the deploy.
  await inDatabase("CREATE TABLE visits (page text)");
  const database = postgres.url("shop").replace("postgres@", "app@");
  assert.match(await samsa("setup", "shop", "--root", root, ...ofNewMachine, "--database", database), /^0 /);
  await inDatabase(readFileSync(keyFile("database.sql"), "utf8"));
  await startNode();
  writeFileSync(
    join(folder, "samsa.sql"),
    `CREATE SOURCE CONNECTOR shop WITH ("connector.class" = 'postgresql', url = '\${env:SAMSA_DATABASE_URL}');
     IMPORT FOREIGN SCHEMA ALL FROM SERVER shop OPTIONS (keep_schemas 'true');
     SET 'ksql.output.topic.name.prefix' = 'shop.';
     CREATE MATERIALIZED VIEW totals AS SELECT city, count(*)::int AS n FROM orders GROUP BY city;
     CREATE SINK CONNECTOR "shop.report" WITH ("connector.class" = 'postgresql-sink', url = '\${env:REPORT_URL}',
       topics = 'shop.public.orders', "table.name.format" = 'orders');
     CREATE SINK CONNECTOR "shop.sums" WITH ("connector.class" = 'postgresql-sink', url = '\${env:REPORT_URL}',
       topics = 'shop.totals', "table.name.format" = 'totals');`,
  );
  for (const id of [1, 2]) await order(id);
  assert.match(await samsa("deploy", "--key", keyFile("deploy.env")), /^0 /);
  assert.match(await samsa("backup", backups(), ...asAdministrator()), /^0 /);
  await order(3);
  await inDatabase("DELETE FROM orders WHERE id = 1");
  await inDatabase("UPDATE orders SET city = 'brief' WHERE id = 2");
  await eventuallyEquals(inSinkOfView, ["brief,1", "city 1,1"]);
  await assertEqualsDatabase();
  const key = appUrl();
  await node?.end("SIGTERM");
  await order(4);
  // The source may not publish this table.
  await inDatabase("CREATE TABLE refunds (id int PRIMARY KEY)");
  await inDatabase("UPDATE orders SET city = 'moved' WHERE id = 2");
  rmSync(join(root, "var/lib/samsa/data"), { recursive: true });

  const output = await restore("--remove-extra-rows");
  assert.match(output, /^0 .*Plan:.*restore backup 1 .*1 source, 1 table, 1 view and 2 sinks are current/s);
  assert.match(output, /SAMSA_APP_URL of shop stays valid\.\nSAMSA_DEPLOY_URL of shop stays valid\./);
  assert.match(output, /shop.sums writes shop.totals again. Removed 1 row/);
  assert.equal(appUrl(), key);
  // The node of a folder has stopped with the command, so the sink was current by then.
  assert.deepEqual(await inSink(), ["2,moved", "3,city 1", "4,city 0"]);
  assert.deepEqual(await inSinkOfView(), ["city 0,1", "city 1,1", "moved,1"]);
  await startNode();
  await assertEqualsDatabase();
  assert.match(await samsa("backup", backups(), ...asAdministrator()), /^0 Backup 3 /);
  await inDatabase("DROP TABLE refunds");
});

test("data is only replaced on request and is kept, a killed restore is repeated, and a replaced key stays invalid", async () => {
  const leaked = appUrl();
  writeFileSync(keyFile("app.env"), "");
  assert.match(await samsa("setup", "shop", "--root", root), /^0 /);
  await order(5);
  assert.match(await restore("--dry-run"), /^0 .*The backup is intact/s);
  assert.match(await restore(), /^1 Nothing was changed, because .* has data.*--replace/s);
  assert.match(await restore("--replace"), /^1 A program listens on the port/);
  await node?.end("SIGTERM");
  const killed = startDaemon(...samsaCommand(["restore-machine", "--root", root, "--replace"]));
  await eventuallyEquals(
    () => existsSync(join(root, "var/lib/samsa/restoring/data/__consumer_offsets-0")),
    true,
    120_000,
  );
  await killed.end("SIGKILL");

  // The database refuses the source, so the command stops after the copy.
  await inDatabase("ALTER ROLE samsa_shop NOLOGIN");
  assert.match(await restore("--replace"), /^1 .*The source shop does not run.*not permitted to log in/s);
  await inDatabase("ALTER ROLE samsa_shop LOGIN");
  const output = await restore("--replace");
  assert.match(output, /^0 .*continue the restore of backup 3 .*SAMSA_APP_URL of shop stays valid as it is in/s);
  const state = join(root, "var/lib/samsa");
  const kept = readdirSync(state).filter((name) => existsSync(join(state, name, "data/meta.properties")));
  assert.match(kept.join(), /^replaced-[^,]*$/);
  await startNode();
  await assertEqualsDatabase();
  await assert.rejects(connectSql(applicationOptions(leaked).sql).all`SELECT id FROM orders`);
});

test("a new machine gets new keys, and sinks with further rows keep them and fail the restore until the user decides", async () => {
  await order(6);
  await eventuallyEquals(async () => (await inSink()).at(-1), "6,city 0");
  await node?.end("SIGTERM");
  await inDatabase("DELETE FROM orders WHERE id = 6");
  await order(7);
  const [earlierKey, earlierBackups] = [appUrl(), backups()];
  root = join(folder, "second");
  cpSync(earlierBackups, backups(), { recursive: true });
  assert.match(await restore(), /^1 .*has no settings. Copy that folder .* --host/);
  await inDatabase("INSERT INTO totals (city, n) VALUES ('of another program', 1)", "report", "postgres");
  const refusal = await restore(...ofNewMachine);
  assert.match(refusal, /^1 .*public.orders differs in shop.report.*verify shop --repair/s);
  assert.match(refusal, /shop.sums has 1 row that shop.totals lacks.*--remove-extra-rows/);
  assert((await inSinkOfView()).includes("of another program,1"));
  await startNode();
  assert.match(await samsa("connect", "verify", "shop", "--repair", ...asAdministrator()), /^0 /);
  const output = await restore(...ofNewMachine, "--remove-extra-rows");
  assert.match(output, /^0 .*Removed 1 row.*are current.\nSAMSA_APP_URL of shop is replaced/s);
  assert.notEqual(appUrl(), earlierKey);
  await assertEqualsDatabase();
  assert.match(await samsa("deploy", "--key", keyFile("deploy.env")), /^0 .*Nothing to change/s);
});

test("a restore beside the earlier machine pauses its source, and continues when that machine is off", async () => {
  adminPort = await firstPortOfCluster();
  const options = [backups(), ...ofMachineAt(adminPort)];
  root = join(folder, "third");
  assert.match(await restore(...options), /^1 .*its slot is in use. Switch the earlier machine off/s);
  await node?.end("SIGTERM");
  await order(8);
  await startNode();
  assert.match(await samsa("connect", ...asAdministrator()), /^shop .*PAUSED/im);
  assert.match(await restore(...options), /^0 .*are current/s);
  await assertEqualsDatabase();
});

/** As a reader without the catalog sees the table. */
function countIcebergRows(table: string): number {
  const versionOf = (path: string): number => Number(/v(\d+)\.metadata\.json$/.exec(path)?.[1]);
  const versions = globSync(join(folder, `lake/**/*${table}/metadata/v*.metadata.json`));
  const [latest = ""] = versions.sort((one, other) => versionOf(other) - versionOf(one));
  const summary = JSON.parse(readFileSync(latest, "utf8")).snapshots?.at(-1)?.summary ?? {};
  return Number(summary["total-records"] ?? 0) - Number(summary["total-position-deletes"] ?? 0);
}

test("Iceberg tables are filled again, and a sink that cannot be corrected fails the restore until the user has", async () => {
  await node?.end("SIGTERM");
  const [tablesPort, hookPort] = await freePorts(2);
  const settings = join(root, "etc/samsa/server.properties");
  const text = readFileSync(settings, "utf8").replace(/^samsa.servers=.*/m, "$&,tables");
  writeFileSync(settings, `${text}\nsamsa.tables.location=${join(folder, "lake")}\nsamsa.tables.port=${tablesPort}\n`);
  await startNode();
  const succeeds = async (...args: string[]) => assert.match(await samsa(...args, ...asAdministrator()), /^0 /);
  await succeeds("topics", "alter", "shop.totals", "--table", "--latest");
  await succeeds("topics", "alter", "shop.public.orders", "--table");
  await using receiver = createServer((request, response) => request.resume().on("end", () => response.end()));
  await once(receiver.listen(hookPort, "127.0.0.1"), "listening");
  await succeeds(
    "connect",
    "add",
    "hook",
    "http",
    `url=http://127.0.0.1:${hookPort}`,
    "topics=shop.totals,shop.public.orders",
  );
  await succeeds("backup", backups(), "--without-tables");
  await node?.end("SIGTERM");
  const output = await restore("--replace");
  assert.match(output, /^1 .*fill the Iceberg table shop.totals again/s);
  assert.match(
    output,
    /hook cannot remove the rows that shop.totals lacks, because it does not keep.*--corrected hook/,
  );
  assert.match(output, /The Iceberg table shop.public.orders is not written\..*--table-name/);
  // The node has stopped with the command, so the table was filled by then.
  assert.equal(countIcebergRows("totals"), (await inSinkOfView()).length);
  await startNode();
  await succeeds("topics", "alter", "shop.public.orders", "--table", "--table-name", "later_orders");
  assert.match(await restore(), /^1 .*hook can have rows of public.orders that were deleted/s);
  assert.match(await restore("--corrected", "hook"), /^0 .*3 sinks are current/s);
});
