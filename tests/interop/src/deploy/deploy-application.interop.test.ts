/** An application's way to production: `samsa setup`, `samsa deploy`, and its server with the URL of its key. */
import assert from "node:assert/strict";
import { mkdtempSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import { parseEnv } from "node:util";
import { addToOutbox, applicationOptions, Kafka } from "@samsa/client";
import { connectSql } from "@samsa/sql/live";
import { eventuallyEquals } from "../connect/conditions.ts";
import { PostgresServer } from "../connect/postgres-server.ts";
import { follow } from "../dev/dev-project.ts";
import { run } from "../processes.ts";
import { brokerUnderTest, samsaCommand } from "../targets.ts";
import { prepareApacheKafka, prepareMachine } from "./production.ts";

const isSecured = brokerUnderTest === "samsa";
const postgres = await PostgresServer.start();
const production = await (isSecured ? prepareMachine : prepareApacheKafka)(postgres);
after(async () => {
  await production[Symbol.asyncDispose]();
  await postgres.close();
});

async function inDatabase(database: string, statements: string, user = "app"): Promise<unknown[]> {
  const sql = postgres.connect(database, user);
  return (await sql.unsafe(statements).finally(() => sql.end())).map((row) => Object.values(row).join());
}

const descriptionOf = (name: string, more = ""): string => `
  CREATE SOURCE CONNECTOR ${name} WITH ("connector.class" = 'postgresql', url = '\${env:SAMSA_DATABASE_URL}');
  IMPORT FOREIGN SCHEMA ALL FROM SERVER ${name} OPTIONS (keep_schemas 'true');
  SET 'ksql.output.topic.name.prefix' = '${name}.';
  ${more}`;
const totals = "CREATE MATERIALIZED VIEW totals AS SELECT city, count(*)::int AS n FROM orders GROUP BY city;";
const sinkOf = (topics: string): string =>
  `CREATE SINK CONNECTOR "shop.report" WITH ("connector.class" = 'postgresql-sink', url = '\${env:REPORT_URL}', topics = '${topics}', "table.name.format" = 'totals');`;
const shop = descriptionOf("shop", `${totals}\n${sinkOf("shop.totals")}`);
const keys = new Map<string, string>();
const variablesOf = (application: string, file: string) =>
  parseEnv(readFileSync(join(keys.get(application) ?? "", file), "utf8"));

/** Resolves with the exit code and all output. */
async function deploy(application: string, files: Record<string, string>, ...options: string[]): Promise<string> {
  const cwd = mkdtempSync(join(production.root, "project-"));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, name), text);
  const command = samsaCommand(["deploy", "--key", join(keys.get(application) ?? "", "deploy.env"), ...options]);
  const env = { REPORT_URL: postgres.url("report").replace("postgres@", "postgres:it's-s3cret@"), INIT_CWD: cwd };
  const { exitCode, stdout, stderr } = await run(...command, { cwd, env, exitCodes: [0, 1], timeoutMs: 180_000 });
  const output = `${exitCode} ${stdout}${stderr}`;
  if (process.env.SAMSA_SHOW) console.log(output);
  assert.doesNotMatch(output, /s3cret|postgres:\/\//);
  return output;
}

const topics = "topics:\n  shop.payments:\n    partitions: 3\n";

test("a description is deployed, a second deploy changes nothing, and the application reaches its view and its jobs", async () => {
  await inDatabase("postgres", "CREATE ROLE app LOGIN", "postgres");
  for (const name of ["shop", "bank", "report"])
    await inDatabase("postgres", `CREATE DATABASE ${name} OWNER app`, "postgres");
  writeFileSync(
    postgres.pathOf("pg_hba.conf"),
    "host all samsa_shop 127.0.0.1/32 scram-sha-256\nhost all all 127.0.0.1/32 trust\n",
  );
  await inDatabase("postgres", "SELECT pg_reload_conf()", "postgres");
  await inDatabase(
    "shop",
    "CREATE TABLE orders (id int PRIMARY KEY, city text NOT NULL); INSERT INTO orders VALUES (1, 'Oslo')",
  );
  keys.set("shop", await production.addApplication("shop"));
  const files = { "samsa.sql": shop, "samsa.yaml": topics };
  const first = await deploy("shop", files);
  assert.match(first, /^0 Plan for shop at .*\n {2}create topic shop.payments\n.*\n {2}create connector shop\n/);
  assert.match(first, /shop is deployed: 1 table, 1 view and 1 sink are complete/);
  assert.deepEqual(await inDatabase("report", "SELECT city, n FROM totals", "postgres"), ["Oslo,1"]);
  assert.match(
    await deploy("shop", files),
    /^0 Plan for .*\n {2}Nothing to change.\nshop is deployed: .*\n(?:Waiting.*\n)*$/,
  );

  const options = applicationOptions(variablesOf("shop", "app.env").SAMSA_APP_URL);
  assert.equal(options.sql.url.startsWith("https:"), isSecured);
  const db = connectSql(options.sql);
  using live = follow(db.live`SELECT city, n FROM totals`);
  await eventuallyEquals(live.state, [{ city: "Oslo", n: 1 }]);
  await inDatabase("shop", "INSERT INTO orders VALUES (2, 'Oslo')");
  await eventuallyEquals(live.state, [{ city: "Oslo", n: 2 }]);
  db.close();
  await using kafka = new Kafka(options.kafka);
  const [mails, sent] = [kafka.queue("shop.mails"), new Set<string>()];
  const job = `'job', 'shop.mails', convert_to('{"order":2}', 'UTF8')`;
  await inDatabase("shop", `INSERT INTO samsa_outbox.messages (kind, topic, value) VALUES (${job})`);
  const recurring = { often: { cron: "* * * * * *", value: "report" } };
  void mails.work(({ value }) => void sent.add(JSON.stringify(value)), { recurring });
  await eventuallyEquals(() => [...sent].sort(), ['"report"', '{"order":2}'], 60_000);

  const sql = postgres.connect("shop", "app");
  const committing = sql.begin(async (tx) => {
    await addToOutbox(tx, { queue: "shop.mails", value: "reminder", id: "reminder-2", delayMs: 3_600_000 });
    await addToOutbox(tx, { queue: "shop.mails", cancel: "reminder-2" });
    await addToOutbox(tx, { queue: "shop.mails", value: "receipt", id: "receipt-2", group: "acme", priority: 1 });
  });
  await committing.finally(() => sql.end());
  const states = () => Promise.all(["reminder-2", "receipt-2"].map(async (id) => (await mails.get(id))?.state));
  await eventuallyEquals(states, ["cancelled", "completed"], 60_000);
});

if (isSecured) {
  test("the keys of an application cannot touch another one, which a second setup has added", async () => {
    await inDatabase("bank", "CREATE TABLE accounts (id int PRIMARY KEY); INSERT INTO accounts VALUES (7)");
    keys.set("bank", await production.addApplication("bank"));
    const bank = { "samsa.sql": descriptionOf("bank", "CREATE MATERIALIZED VIEW rich AS SELECT id FROM accounts;") };
    assert.match(await deploy("bank", bank), /^0 .*bank is deployed: 1 table, 1 view and 0 sinks/s);
    const refused: [Record<string, string>, RegExp][] = [
      [bank, /no permission/],
      [
        { "samsa.sql": shop.replace("topics = 'shop.totals'", "topics = 'bank.rich'") },
        /may not set topics to bank.rich/,
      ],
      [
        { "samsa.sql": `${shop} CREATE MATERIALIZED VIEW rich AS SELECT id FROM orders;` },
        /name rich .* belongs to another application/,
      ],
      [{ "samsa.sql": `${shop} CREATE MATERIALIZED VIEW seen AS SELECT id FROM accounts;` }, /accounts/i],
      [{ "samsa.sql": shop, "samsa.yaml": "topics:\n  bank.rich: absent\n" }, /samsa.yaml:2: .*bank.rich/],
    ];
    for (const [files, reason] of refused)
      assert.match(await deploy("shop", files, "--drop"), new RegExp(`^1 .*${reason.source}`, "si"));
    await inDatabase("bank", "CREATE TABLE loans (id int PRIMARY KEY); CREATE TABLE orders (id int PRIMARY KEY)");
    const sameName = await deploy("bank", bank);
    assert.match(sameName, /^1 .*name orders .* belongs to another application.*INTO a schema/s);
    assert.doesNotMatch(sameName, /Now: create table/);
    const [ofShop, ofBank] = ["shop", "bank"].map((name) =>
      applicationOptions(variablesOf(name, "app.env").SAMSA_APP_URL),
    );
    assert(ofShop && ofBank);
    await using kafka = new Kafka(ofShop.kafka);
    await assert.rejects(kafka.producer().send("bank.rich", { value: "1" }), { code: "TOPIC_AUTHORIZATION_FAILED" });
    await assert.rejects(connectSql(ofShop.sql).all`SELECT id FROM rich`);
    assert.deepEqual(await connectSql(ofBank.sql).all`SELECT id FROM rich`, [{ id: 7 }]);
  });

  test("a later setup keeps the keys, which only root can read, and the commands of the timers work", async () => {
    const before = ["app.env", "deploy.env"].map((file) => variablesOf("shop", file));
    await production.addApplication("shop");
    assert.deepEqual(
      ["app.env", "deploy.env"].map((file) => variablesOf("shop", file)),
      before,
    );
    const settings = join(production.root, "etc/samsa");
    for (const name of readdirSync(settings, { recursive: true, encoding: "utf8" }))
      assert.equal(statSync(join(settings, name)).mode & 0o077, 0, name);
    const env = parseEnv(readFileSync(join(production.root, "etc/default/samsa-backup"), "utf8")) as Record<
      string,
      string
    >;
    for (const unit of ["samsa-certificates.service", "samsa-backup.service"]) {
      const text = readFileSync(join(production.root, "etc/systemd/system", unit), "utf8");
      for (const [, line = ""] of text.matchAll(/^ExecStart=.*? samsa (.*)$/gm))
        await run(...samsaCommand(line.replace(/\$\{(\w+)\}/, (_, name) => env[name] ?? "").split(" ")), { env });
    }
    const { stdout } = await run(...samsaCommand(["restore", env.SAMSA_BACKUP ?? "", "--check"]));
    assert.match(String(stdout), /Backup 1 of .* is intact/);
    assert.match(await deploy("shop", { "samsa.sql": shop }), /^0 .*Nothing to change/s);
  });
}

test("a later deploy follows a migration, fails while a table or a sink is incomplete, and drops only when asked", async () => {
  await inDatabase("shop", "CREATE TABLE reviews (id int PRIMARY KEY); INSERT INTO reviews VALUES (1)");
  const files = { "samsa.sql": shop };
  assert.match(await deploy("shop", files, "--dry-run"), /^0 Plan for .*\n {2}create table reviews\n$/);
  assert.match(await deploy("shop", files), /^0 .*2 tables, 1 view and 1 sink are complete/s);

  await inDatabase("shop", "CREATE TABLE notes (id int PRIMARY KEY); ALTER TABLE notes ENABLE ROW LEVEL SECURITY");
  assert.match(await deploy("shop", files), /^1 .*row-level security.*The import lacks public.notes/s);
  await inDatabase("shop", "DROP TABLE notes, reviews");
  assert.match(await deploy("shop", files), /^1 .*The table reviews is not complete.*--drop removes its copy/s);
  assert.match(await deploy("shop", files, "--drop"), /^0 .*drop table reviews.*1 table, 1 view and 1 sink/s);

  await inDatabase("report", "ALTER TABLE totals ADD CHECK (n < 3)", "postgres");
  await inDatabase("shop", "INSERT INTO orders VALUES (3, 'Oslo')");
  assert.match(await deploy("shop", files, "--timeout", "20000"), /^1 .*shop.report.*check constraint/s);

  const smaller = { "samsa.sql": descriptionOf("shop") };
  assert.match(await deploy("shop", smaller), /^0 .*The sink shop.report still runs/s);
  assert.match(
    await deploy("shop", smaller, "--drop"),
    /^0 .*drop view totals.*drop connector shop.report.*1 table, 0 views/s,
  );
});

test("a later application is deployed although a table has no key, unless a stream or a sink needs that table", async () => {
  await inDatabase("postgres", "CREATE DATABASE blog OWNER app", "postgres");
  await inDatabase("blog", "CREATE TABLE posts (id int PRIMARY KEY); CREATE TABLE visits (page text)");
  keys.set("blog", await production.addApplication("blog"));
  const first = await deploy("blog", { "samsa.sql": descriptionOf("blog") });
  assert.match(first, /^0 .*blog is deployed: 1 table.*public.visits has no primary key/s);
  await inDatabase("blog", "DELETE FROM visits");
  const stream = "CREATE STREAM visits WITH (KAFKA_TOPIC = 'blog.public.visits');";
  const withStream = await deploy("blog", { "samsa.sql": descriptionOf("blog", stream) }, "--timeout", "15000");
  assert.match(withStream, /^1 .*The stream visits is not complete.*REPLICA IDENTITY FULL/s);
  const sink = sinkOf("blog.public.visits").replace("shop.", "blog.").replace("'totals'", "'visits'");
  const withSink = await deploy("blog", { "samsa.sql": descriptionOf("blog", sink) }, "--timeout", "15000");
  assert.match(withSink, /^1 .*The sink blog.report is not complete.*REPLICA IDENTITY FULL/s);
});
