/**
 * A node continues in the directory in which 0.13 was killed. `record.sh` in packages/servers/src/compat/testdata/killed
 * has written it. The node has two cores, so it must be a real process.
 */
import assert from "node:assert/strict";
import { globSync, readFileSync, truncateSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { Kafka, text } from "@samsa/client";
import { silentLogger } from "@samsa/env";
import { firstPortOfCluster } from "@samsa/env/free-ports";
import { readValues, unpack, withoutExpiry } from "@samsa/servers/stored-releases";
import { openSql, type Sql } from "@samsa/sql/program";
import { Builder, run, tumbling } from "@samsa/streams";
import { startDaemon } from "../processes.ts";
import { samsaCommand } from "../targets.ts";

const archive = join(import.meta.dirname, "../../../../packages/servers/src/compat/testdata/killed/0.13.json.gz");
const waiting = { timeout: 120_000, interval: 200 };

/** A power failure would have taken all but the first batch of each segment, so only the journals have the others. */
function dropUnflushedBatches(folder: string): void {
  const segments = globSync(join(folder, "data/**/ledger-*/*.log"));
  assert.equal(segments.length, 2);
  for (const path of segments) truncateSync(path, 12 + readFileSync(path).readInt32BE(8));
}

const textOf = (sql: string): TemplateStringsArray => Object.assign([sql], { raw: [sql] });

async function rowsOf(db: Sql, query: string): Promise<string[]> {
  return (await db.all(textOf(query))).map((row) => Object.values(row).join());
}

test("a node continues in the directory in which 0.13 was killed", async (context) => {
  const [folder, port] = [unpack(archive), await firstPortOfCluster()];
  const startMs = Number(readFileSync(join(folder, "start-ms"), "utf8"));
  dropUnflushedBatches(folder);
  const ports = { "samsa.cores.port.step": 10, "samsa.console.port": -1, "samsa.tables.port": -1 };
  const overrides = Object.entries({ ...withoutExpiry, ...ports }).map(([key, value]) => `--override=${key}=${value}`);
  const [program, args] = samsaCommand(["start", "--port", `${port}`, "--cores", "2", ...overrides]);
  const node = startDaemon(program, args, { cwd: folder });
  context.after(() => node.end("SIGKILL"));
  await node.printed(/Samsa is ready/);
  const options = { brokers: `127.0.0.1:${port}`, logger: silentLogger };
  await using kafka = new Kafka(options);

  await context.test("the journal of each core brings its records back", async () => {
    const values = await readValues(kafka, "ledger");
    assert.deepEqual(values.sort(), ["flushed", "flushed", "journaled", "journaled", "last", "last"]);
  });

  await context.test("the pending, delayed, dead and recurring jobs run, but not the finished one", async (inner) => {
    await using reports = kafka.queue<string>("reports");
    assert.deepEqual(await reports.counts(), { pending: 1, delayed: 1, dead: 1 });
    assert.equal(await reports.redrive(), 1);
    const due = new Date(startMs + 20 * 60_000);
    const cron = `${due.getUTCMinutes()} ${due.getUTCHours()} ${due.getUTCDate()} ${due.getUTCMonth() + 1} *`;
    const jobs = new Set<string>();
    void reports.work(({ id, value }) => jobs.add(id.startsWith("yearly@") ? id : value), {
      recurring: { yearly: { cron, value: "" } },
    });
    // A worker that had lost the schedule would count from now, and add no job for the past.
    const expected = ["dead", "delayed", "pending", `yearly@${due.toISOString()}`];
    await inner.waitFor(() => assert.deepEqual([...jobs].sort().slice(0, 4), expected), waiting);
  });

  await context.test("the job and the event of the outbox are delivered once", async (inner) => {
    assert.deepEqual(await readValues(kafka, "shop.payments"), ['{"cents":10}']);
    await using mails = kafka.queue<string>("shop.mails");
    assert.deepEqual(await readValues(kafka, "shop.mails"), ['"from the outbox"']);
    const jobs: string[] = [];
    void mails.work(({ value }) => jobs.push(value));
    await inner.waitFor(() => assert.deepEqual(jobs, ["from the outbox"]), waiting);
  });

  await context.test("the open window of a streams application keeps its count", async (inner) => {
    const builder = new Builder({ key: text, value: text });
    builder
      .stream("visits")
      .groupByKey()
      .window(tumbling({ sizeMs: 60_000, graceMs: 5000 }))
      .count({ store: "per-minute" })
      .toStream()
      .map((count, { key }) => [key, `${count}`])
      .to("visits-per-minute");
    await kafka.producer().send("visits", { key: "home", value: "", timestamp: startMs + 30_000 });
    const stateDirectory = join(folder, "samsa-streams");
    await using _application = await run(builder, { ...options, applicationId: "visits", stateDirectory });
    await inner.waitFor(async () => assert.equal((await readValues(kafka, "visits-per-minute")).at(-1), "3"), waiting);
  });

  await using db = await openSql({ ...options, stateDirectory: join(folder, "samsa-sql") });

  await context.test(
    "a copy has both names of its renamed column, its view, and its index in a collation",
    async () => {
      assert.deepEqual(await rowsOf(db, "SELECT sum(amount) AS new, sum(total) AS old FROM orders"), ["150,150"]);
      assert.deepEqual(await rowsOf(db, "SELECT * FROM spent"), ["5,150"]);
      const sorted = "SELECT customer FROM orders ORDER BY customer LIMIT 5";
      assert.deepEqual(await rowsOf(db, sorted), ["ann", "Max", "Zoe", "Åsa", "Örjan"]);
      assert.match(JSON.stringify(await db.run(textOf(`EXPLAIN ${sorted}`))), /by_customer/);
    },
  );

  await context.test("constraints hold", async () => {
    await assert.rejects(db.run`INSERT INTO customers VALUES (3, 'ann@shop')`, /customers_mail_key/);
    await assert.rejects(db.run`INSERT INTO invoices VALUES (3, 9, 1)`, /invoices_customer_fkey/);
    await assert.rejects(db.run`INSERT INTO invoices VALUES (3, 1, 0)`, /invoices_cents_check/);
    await db.run`DELETE FROM customers WHERE id = 1`;
    assert.deepEqual(await rowsOf(db, "SELECT * FROM invoices"), ["2,2,200"]);
  });

  await context.test("the open window of a view keeps its count", async (inner) => {
    await db.run`INSERT INTO clicks VALUES ('home', '2026-05-04T09:01:30')`;
    const counts = "SELECT clicks FROM per_minute ORDER BY window_start";
    await inner.waitFor(async () => assert.deepEqual(await rowsOf(db, counts), ["1", "3"]), waiting);
  });
});
