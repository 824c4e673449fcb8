/** `samsa psql` and `openSql` in PostgreSQL's dialect, on a node. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { Kafka } from "@samsa/client";
import { defineCommand } from "@samsa/commands/psql";
import { processTerminal } from "@samsa/commands/terminal";
import { silentLogger } from "@samsa/env";
import { openSql } from "@samsa/sql/program";
import { Command } from "commander";
import { startNode } from "../index.ts";

const directory = mkdtempSync(join(tmpdir(), "samsa-psql-"));
const node = await startNode({
  sql: true,
  properties: { "group.streams.heartbeat.interval.ms": "100", "group.streams.min.heartbeat.interval.ms": "100" },
});
after(async () => {
  await node.stop();
  rmSync(directory, { recursive: true });
});

/** Returns the output with the warnings. */
async function psql(...args: string[]): Promise<string> {
  let output = "";
  const value = (text: string): void => {
    output += text;
  };
  const command = new Command("psql").exitOverride();
  defineCommand(
    command,
    Object.create(processTerminal, { write: { value }, writeMessage: { value }, isOutputTty: { value: false } }),
  );
  await command.parseAsync([`${node.sqlAddress}`, ...args], { from: "user" });
  return output;
}

test("a migration in UTF-16 creates a compacted topic, and files and commands run in their order until \\q", async () => {
  const path = join(directory, "migration.sql");
  const text = `\ufeffCREATE TABLE "Item" (id serial PRIMARY KEY, "unitPrice" numeric(10,2) NOT NULL, note text UNIQUE);\r\n\\d "Item"\r\n`;
  writeFileSync(path, Buffer.from(text, "utf16le"));
  const output = await psql(
    "-f",
    path,
    "-c",
    'INSERT INTO "Item" VALUES (DEFAULT, 2, $$;$$)',
    "-c",
    "\\q",
    "-c",
    "no SQL",
  );
  assert.match(output, /Not enforced: note UNIQUE.*unitPrice +numeric\(10,2\) +NOT NULL.*INSERT 0 1/s);
  assert.equal(
    await psql("--json", "-c", 'SELECT * FROM "Item"', "-c", "\\dt i*"),
    '{"id":1,"unitPrice":2.00,"note":";"}\n{"name":"Item","type":"table","topic":"Item"}\n',
  );
  await using kafka = new Kafka({ brokers: node.bootstrapServers });
  assert.match(
    JSON.stringify(
      await kafka.admin().configs.describe([{ type: "topic", name: "Item" }], { keys: ["cleanup.policy"] }),
    ),
    /"value":"compact"/,
  );
  await assert.rejects(psql("-c", 'ALTER TABLE "Item" DROP COLUMN note'), /has records/);
  await assert.rejects(psql("-c", "SET samsa.sql.dialect = postgres"), /not 'postgres'/);
  await kafka.producer().send("taken", { value: "1" });
  await assert.rejects(psql("-c", "CREATE TABLE taken (id int)"), /topic taken exists/);
});

test("a SELECT warns as long as its view has a row with an error", async (t) => {
  await psql(
    "-c",
    "CREATE TABLE n (n int PRIMARY KEY); INSERT INTO n VALUES (0), (1); CREATE MATERIALIZED VIEW v AS SELECT 1 / n AS x FROM n",
  );
  const becomes = (output: RegExp) =>
    t.waitFor(async () => assert.match(await psql("-c", "SELECT * FROM v"), output), { timeout: 60_000 });
  await becomes(/view v: It has rows with errors.*zero/);
  await psql("-c", "DELETE FROM n WHERE n = 0");
  await becomes(/^x\n1\n$/);
});

test("CREATE warns of times in seconds, unless a computed column converts them", async () => {
  await psql("-c", "CREATE STREAM raw (created bigint); INSERT INTO raw VALUES (1782371700)");
  const create = (what: string) => psql("-c", `CREATE STREAM ${what} WITH (KAFKA_TOPIC = 'raw')`);
  assert.match(await create("a (created bigint, WATERMARK FOR created AS created)"), /created is in 1970/);
  assert.equal(await create("b (at AS to_timestamp(created), WATERMARK FOR at AS at)"), "Stream created\n");
});

test("concurrent writes of a program see each other, and its declarations are the same after a restart", async () => {
  const open = () =>
    openSql({
      brokers: node.bootstrapServers,
      serviceId: "own",
      stateDirectory: directory,
      dialect: "postgresql",
      logger: silentLogger,
    });
  {
    await using db = await open();
    await db.run`CREATE TABLE hits (page text PRIMARY KEY); ALTER TABLE hits ADD "hitCount" int DEFAULT ${1}`;
    const hit = () =>
      db.run`INSERT INTO hits VALUES (${"a'"}) ON CONFLICT (page) DO UPDATE SET "hitCount" = hits."hitCount" + 1`;
    await Promise.all([hit(), hit(), hit()]);
  }
  await using db = await open();
  await db.insert("hits", [{ page: "b" }]);
  assert.deepEqual(await db.all`SELECT * FROM hits ORDER BY page`, [
    { page: "a'", hitCount: 3 },
    { page: "b", hitCount: 1 },
  ]);
});

test("lists and messages spell names as the session's dialect does", async () => {
  const view = "MATERIALIZED VIEW cities AS SELECT city FROM shops GROUP BY city";
  await psql("-c", `CREATE TABLE shops (id int PRIMARY KEY, city text); CREATE TABLE "Mall" (id int); CREATE ${view}`);
  const ksqldb = "SET samsa.sql.dialect = auto;";
  for (const [statement, expected] of [
    ["SHOW TABLES", /^Mall .*^shops /ms],
    [`${ksqldb} SHOW TABLES`, /^SHOPS /m],
    ["SHOW QUERIES", /RUNNING +cities /],
    ["EXPLAIN cities", /Reads +shops\nWrites +cities\n.*^city /ms],
    ["DESCRIBE cities", /read of shops:/],
    ["CREATE TABLE shops (id int)", /table shops already exists/],
    [`CREATE ${view}`, /cities already exists/],
    [`CREATE OR REPLACE ${view}`, /^cities has this definition/],
    ["REFRESH MATERIALIZED VIEW cities", /^Refreshed cities\./],
    ["DROP TABLE shops", /shops is used by cities\./],
    [`${ksqldb} DROP TABLE shops`, /SHOPS is used by CITIES\./],
    ["DROP TABLE shops CASCADE", /`shops`.*view cities was dropped too/s],
    ["DROP TABLE IF EXISTS shops", /Table shops does not exist/],
  ] as const)
    assert.match(await psql("-c", statement).catch(String), expected);
});
