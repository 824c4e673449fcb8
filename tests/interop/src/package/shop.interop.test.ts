/**
 * `examples/shop` in a project that has installed the package: PostgreSQL's orders arrive with defaults alone in SQL's
 * totals, Redis, DuckDB and a browser. Only the ports and the directories differ from a user's run.
 */
import assert from "node:assert/strict";
import { cpSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { before, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import { PostgresServer } from "../connect/postgres-server.ts";
import { type Daemon, run, startDaemon } from "../processes.ts";
import { openReaders } from "../tables/table-readers.ts";
import { freePorts } from "../targets.ts";
import { launchBrowser } from "./chromium.ts";
import { installMsMax, newExternalDirectory, packSamsa } from "./packed-package.ts";

const project = newExternalDirectory();
const servers = ["registry", "connect", "sql", "tables", "web"];
const timeoutMs = 180_000;

before(async () => {
  writeFileSync(join(project, "package.json"), "{}");
  const install = ["install", "--no-audit", "--no-fund", await packSamsa(project)];
  await run("npm", install, { cwd: project, timeoutMs: installMsMax });
  cpSync(join(import.meta.dirname, "../../../../examples/shop"), join(project, "shop"), { recursive: true });
});

/** The options of a node on free ports, with ports only for these servers. */
async function nodeOptions(data: string, names: readonly string[]): Promise<string[]> {
  const [port, controllerPort, ...ports] = await freePorts(3 + names.length);
  return [
    `log.dirs=${join(project, data, "data")}`,
    `samsa.tables.location=${join(project, data, "tables")}`,
    `listeners=PLAINTEXT://127.0.0.1:${port},CONTROLLER://127.0.0.1:${controllerPort}`,
    `controller.quorum.bootstrap.servers=127.0.0.1:${controllerPort}`,
    ...["console", ...names].map((name, index) => `samsa.${name}.port=${ports[index]}`),
  ].flatMap((setting) => ["--override", setting]);
}

async function startShop(data: string, env: Record<string, string>): Promise<Daemon> {
  const shop = startDaemon(process.execPath, ["shop/shop.mjs", ...(await nodeOptions(data, servers))], {
    cwd: project,
    env,
  });
  await shop.printed(/changes are made/, timeoutMs);
  return shop;
}

async function becomes(
  name: string,
  read: () => Promise<readonly string[]>,
  expected: readonly string[],
): Promise<void> {
  let actual: unknown;
  for (
    const endMs = Date.now() + timeoutMs;
    !isDeepStrictEqual(actual, expected) && Date.now() < endMs;
    await sleep(200)
  )
    actual = await read().then((lines) => lines.toSorted(), String);
  assert.deepEqual(actual, expected, name);
}

async function linesOf(program: string, ...args: string[]): Promise<string[]> {
  return (await run(program, args)).stdout.toString().split("\n").filter(Boolean);
}

test("the shop example shows the same order totals in PostgreSQL, Redis, DuckDB and its web page", async (context) => {
  const shop = await startShop("kept", { SHOP_CHANGES: "10" });
  context.after(() => shop.end("SIGINT"));
  const printed = (pattern: RegExp) => pattern.exec(shop.output())?.[1] ?? assert.fail(shop.output());
  const query = "SELECT city || ' ' || count(*) || ' ' || sum(price) FROM orders GROUP BY city";
  const expected = (await linesOf("psql", "-XAt", printed(/PostgreSQL +psql (\S+)/), "-c", query)).toSorted();
  assert(expected.length > 1);

  const redis = (...words: string[]) => linesOf("redis-cli", "--raw", "-u", printed(/redis-cli -u (\S+)/), ...words);
  const cached = async () => {
    const keys = await redis("KEYS", "totals:*");
    const rows = (await redis("MGET", ...keys)).map((row, index) => ({ key: keys[index], ...JSON.parse(row) }));
    return rows.map(({ key, orders, total }) => `${key.slice("totals:".length)} ${orders} ${Number(total).toFixed(2)}`);
  };
  await becomes("Redis", cached, expected);

  await using readers = openReaders();
  const sql = query.replace("FROM orders", 'FROM samsa.kafka."shop.public.orders"');
  const catalog = printed(/ENDPOINT '(\S+)'/);
  await becomes("DuckDB", async () => (await readers.query({ engine: "duckdb", catalog, sql })).map(String), expected);
  const ofPython = { engine: "pyiceberg", catalog, table: "shop.public.orders" } as const;
  const rows = await readers.query({ ...ofPython, sql: query.replace("FROM orders", "FROM iceberg") });
  assert.deepEqual(rows.map(String).toSorted(), expected, "pyiceberg");

  await using browser = await launchBrowser();
  const page = await browser.newPage();
  await page.goto(printed(/Ann's page +(\S+)/));
  const shown = async () => (await page.locator("#totals tr").allInnerTexts()).map((row) => row.replaceAll("\t", " "));
  await becomes("the page", shown, expected);
  await run("psql", [
    "-X",
    printed(/PostgreSQL +psql (\S+)/),
    "-c",
    "INSERT INTO orders (city, price) VALUES ('Århus', 0.10)",
  ]);
  await becomes("the page after an order", shown, [...expected, "Århus 1 0.10"].toSorted());
  await run("psql", ["-X", printed(/PostgreSQL +psql (\S+)/), "-c", "DELETE FROM orders WHERE city = 'Århus'"]);
  await becomes("the page after a deletion", shown, expected);
  await becomes("Redis after a deletion", cached, expected);

  assert.doesNotMatch(shop.output(), / (WARN|ERROR) /);
  assert.equal(await shop.end("SIGINT"), 0, shop.output());
});

test("a node warns if it starts without the registry, Connect or SQL server although the cluster has that server's data", async () => {
  // Such a node has tables without any option, and the gateway has no data.
  for (const missing of ["registry", "connect", "sql"]) {
    const others = servers.filter((name) => name !== missing);
    const options = [...(await nodeOptions("kept", others)), "--override", `samsa.servers=${others}`];
    const node = startDaemon(process.execPath, ["node_modules/samsa/bin/samsa.js", "start", ...options], {
      cwd: project,
    });
    try {
      await node.printed(new RegExp(` WARN .*--${missing}\\b`), timeoutMs);
      await node.printed(/Samsa is ready/, timeoutMs);
      // The table waits only if it has not committed the last order yet.
      assert.equal(node.output().match(/ WARN (?!.*waits for its schema registry)/g)?.length, 1, node.output());
    } finally {
      await node.end("SIGTERM");
    }
  }
});

test("the shop example leaves neither its tables nor its replication slot in a running PostgreSQL", async (context) => {
  const postgres = await PostgresServer.start();
  context.after(() => postgres.close());
  const url = postgres.url("postgres");
  const left =
    "SELECT slot_name::text FROM pg_replication_slots UNION SELECT tablename::text FROM pg_tables WHERE schemaname = 'public'";
  const shop = await startShop("other", { SHOP_CHANGES: "1", SHOP_POSTGRES_URL: url });
  context.after(() => shop.end("SIGINT"));
  assert.equal((await linesOf("psql", "-XAt", url, "-c", left)).length, 3);
  assert.equal(await shop.end("SIGINT"), 0, shop.output());
  assert.deepEqual(await linesOf("psql", "-XAt", url, "-c", left), []);
});
