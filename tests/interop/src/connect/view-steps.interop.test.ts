/** `postgresql-sink` writes each step of a view in one transaction. */
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { Kafka, silentLogger } from "@samsa/client";
import { createWrittenView } from "@samsa/client/written-view";
import { eventually } from "./copied-database.ts";
import { startCopyingNode } from "./migrations/copying-node.ts";
import { PostgresServer } from "./postgres-server.ts";

const postgres = await PostgresServer.start();
const { node, connector, untilHealthy, inPostgres, untilCopyHas } = await startCopyingNode(postgres);
const kafka = new Kafka({ brokers: node.setup.bootstrap, logger: silentLogger });
after(async () => {
  for (const each of [kafka, node]) await each[Symbol.asyncDispose]();
  await postgres.close();
});

const inCopy = (statement: string) => inPostgres("copy", statement);
const sink = { "connector.class": "postgresql-sink", url: postgres.url("copy") };
/** Ten rows, which take several batches. */
const rowsOf = (partition: number, cents: number) =>
  Array.from({ length: 10 }, (_, index) => {
    const id = 10 * partition + index;
    return [partition, JSON.stringify({ id }), JSON.stringify({ id, cents })] as const;
  });
const untilBankHas = (cents: number) => untilCopyHas("SELECT min(cents), max(cents) FROM bank", [`${-cents},${cents}`]);
const committedTotals = () => inCopy("SELECT DISTINCT total FROM audit");

await inPostgres("postgres", "CREATE DATABASE copy");
await inCopy(`CREATE TABLE bank (id bigint PRIMARY KEY CHECK (id >= 0), cents bigint);
  CREATE TABLE audit (total bigint);
  CREATE FUNCTION audit() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO audit SELECT sum(cents) FROM bank; RETURN NULL; END';
  CREATE CONSTRAINT TRIGGER audit AFTER INSERT OR UPDATE ON bank INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION audit()`);
let bank = await createWrittenView(kafka, "bank");
const other = await createWrittenView(kafka, "other");

async function transfer(cents: number): Promise<void> {
  await bank.commit("pending", rowsOf(0, cents));
  await bank.commit("step", rowsOf(1, -cents));
}

test("two tasks commit only whole steps, and an unfinished step does not hold up another view", async () => {
  const errors = { "errors.tolerance": "all", "errors.deadletterqueue.topic.name": "refused" };
  const config = {
    ...sink,
    ...errors,
    topics: "bank,other",
    "tasks.max": "2",
    "consumer.override.max.poll.records": "4",
  };
  await eventually(() => connector("PUT", "steps/config", config));
  await bank.commit("pending", rowsOf(0, 1));
  await other.commit("step", [...rowsOf(0, 1), ...rowsOf(1, 1)]);
  await untilCopyHas("SELECT count(*) FROM other", ["20"]);
  await eventually(async () => {
    const [group] = await kafka.admin().groups.describe(["connect-steps"]);
    assert.deepEqual(
      group?.members?.map(({ partitions }) => partitions.length),
      [2, 2],
    );
  });
  for (let cents = 2; cents <= 20; cents++) await transfer(cents);
  await kafka.admin().groups.caughtUp("connect-steps");
  assert.deepEqual(await inCopy("SELECT min(cents) FROM bank"), ["-20"]);
  assert.deepEqual(await committedTotals(), ["0"]);
});

test("a recreated view is written in whole steps, without a problem", async () => {
  await kafka.admin().topics.delete(["bank", bank.progressTopic]);
  bank = await createWrittenView(kafka, "bank");
  for (const cents of [22, 23]) {
    await transfer(cents);
    await untilBankHas(cents);
  }
  assert.deepEqual(await committedTotals(), ["0"]);
  await untilHealthy("steps");
});

test("a refused row becomes one dead letter, and the rest of its step stays whole", async () => {
  await bank.commit("step", [...rowsOf(0, 24), [0, '{"id":-1}', '{"id":-1,"cents":0}'], ...rowsOf(1, -24)]);
  await untilBankHas(24);
  await transfer(25);
  await untilBankHas(25);
  assert.deepEqual(await committedTotals(), ["0"]);
  assert.equal((await kafka.admin().records.offsets([{ topic: "refused", partition: 0 }], "latest"))[0]?.offset, 1);
});

test("a step whose connection is killed in the middle is written again whole", async () => {
  const locking = postgres.connect("copy");
  await locking.begin(async (sql) => {
    await sql.unsafe("SELECT FROM bank WHERE id = 19 FOR UPDATE");
    await transfer(26);
    await untilCopyHas("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE wait_event = 'transactionid'", [
      "true",
    ]);
  });
  await locking.end();
  await untilBankHas(26);
  assert.deepEqual(await committedTotals(), ["0"]);
});

test("a sink continues batch by batch when the progress is deleted during a step", async () => {
  await bank.commit("pending", rowsOf(0, 27));
  await kafka.admin().topics.delete([bank.progressTopic]);
  await untilCopyHas("SELECT sum(cents) FROM bank", ["10"]);
  assert((await committedTotals()).includes("10"));
});
