/** Lists, detail pages and the data flow show one status: while a database is frozen or stopped, and after a migration. */
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { PostgresServer } from "@samsa/interop-tests/postgres-server";
import { run } from "@samsa/interop-tests/processes";
import { freePorts, samsaCommand } from "@samsa/interop-tests/targets";
import type { Page } from "playwright-core";
import { checkAccessibility } from "./check-access.ts";
import { openConsole } from "./console-under-test.ts";
import { allowFailedRequests } from "./every-page.ts";

const folder = mkdtempSync(join(tmpdir(), "samsa-console-statuses-"));
const [connectPort, sqlPort, tablesPort] = await freePorts(3);
const { address, kafka, openPage } = await openConsole({
  properties: {
    "samsa.connect.port": String(connectPort),
    "samsa.sql.port": String(sqlPort),
    "samsa.pg.port": "-1",
    "samsa.tables.location": folder,
    "samsa.tables.port": String(tablesPort),
  },
});
const [connectUrl, sqlUrl] = [`http://127.0.0.1:${connectPort}`, `http://127.0.0.1:${sqlPort}`];
const [postgres, target] = await Promise.all([PostgresServer.start(), PostgresServer.start()]);
const source = postgres.connect("postgres");
after(async () => {
  await source.end();
  await Promise.all([postgres.close(), target.close()]);
  rmSync(folder, { recursive: true, force: true });
});
const sql = (statements: string) => run(...samsaCommand(["sql", sqlUrl, "--execute", statements]));
let page: Page;

/** Opens each path, and waits for its text. */
async function expectOnPages(texts: Readonly<Record<string, RegExp>>): Promise<void> {
  for (const [path, hasText] of Object.entries(texts)) {
    await page.goto(address + path);
    await page.locator("main", { hasText }).waitFor();
  }
}

before(async () => {
  await source.unsafe(
    "CREATE TABLE orders (id int PRIMARY KEY, city text, total int); INSERT INTO orders VALUES (1, 'Oslo', 5)",
  );
  const copy = ["connect", "copy", "shop", postgres.url("postgres"), "--to", target.url("postgres")];
  await run(...samsaCommand([...copy, "--url", connectUrl]));
  await sql(`IMPORT FOREIGN SCHEMA public FROM SERVER shop INTO public;
    CREATE MATERIALIZED VIEW cities AS SELECT city, sum(total) AS total FROM orders GROUP BY city;
    CREATE MATERIALIZED VIEW large AS SELECT city, total FROM cities WHERE total > 1;
    CREATE MATERIALIZED VIEW ids AS SELECT id FROM orders;`);
  const set = { "samsa.table.name": "orders" };
  await kafka.admin().configs.alter([{ type: "topic", name: "shop.public.orders", set }]);
  page = allowFailedRequests(await openPage("/"));
  page.setDefaultTimeout(45_000);
});

test("a frozen database is a problem of its connector, and the tables and views behind it have their age", async () => {
  await expectOnPages({
    "/views": /cities\s*Running.*orders\s*Running/,
    "/flow": /Stored table\s*current/,
    "/tables": /orders\s*Healthy/,
    "/connectors/shop": /Running.*Behind\s*nothing/,
  });
  const backends: { pid: number }[] = await source.unsafe("SELECT pid FROM pg_stat_activity");
  const pids = [
    Number.parseInt(readFileSync(postgres.pathOf("postmaster.pid"), "utf8"), 10),
    ...backends.map(({ pid }) => pid),
  ];
  for (const pid of pids) process.kill(pid, "SIGSTOP");
  try {
    await expectOnPages({
      "/connectors/shop": /Not current.*The database does not respond.*Behind\s*unknown/,
      "/connectors/shop-postgresql": /Not current/,
      "/": /The connector shop is not current/,
      "/views": /cities\s*Not current.*orders\s*Not current/,
      "/tables": /orders\s*Not current.*The connector shop/,
      "/views/orders": /Not current.*Complete up to\s*\d.* ago/,
      "/flow": /Stored table\s*\d[^A-Z]* ago/,
    });
    await page.locator(".flow-node.table", { hasText: /\d.* ago/ }).waitFor();
    await checkAccessibility(page);
  } finally {
    for (const pid of pids) process.kill(pid, "SIGCONT");
  }
  await expectOnPages({ "/connectors/shop": /Running/, "/views": /cities\s*Running/ });
});

test("a view that has lost a column is stopped on every page, and so are the reads of the view on top", async () => {
  await source.unsafe("ALTER TABLE orders DROP COLUMN city; UPDATE orders SET total = 6");
  await expectOnPages({
    "/views": /cities\s*Stopped.*city.*ids\s*Running.*large\s*Reads fail/,
    "/views/cities": /Reads of a view fail.*city.*State\s*Stopped/,
    "/views/large": /It reads the view cities.*State\s*Reads fail/,
    "/flow": /Stopped View cities/,
    "/": /Critical.*Reads of a view fail/,
  });
});

test("the page of a dropped view says so, and stops asking", async () => {
  await expectOnPages({ "/views/large": /State/ });
  await sql("DROP MATERIALIZED VIEW large;");
  await page.getByText("There is no such view or stored table").waitFor();
  await page.clock.install();
  await page.reload();
  await page.getByText("There is no such view or stored table").waitFor();
  const requested: string[] = [];
  page.on("request", (request) => requested.push(request.url()));
  await page.clock.runFor(10_000);
  await page.getByRole("button", { name: "Look again" }).click();
  await page.clock.runFor(10_000);
  assert.equal(requested.filter((url) => url.endsWith("describeView")).length, 1);
  await page.close();
  page = allowFailedRequests(await openPage("/"));
  page.setDefaultTimeout(45_000);
});

test("a statement that is not run because an earlier one waits says so", async () => {
  await page.goto(`${address}/sql`);
  await page.getByLabel("Statements", { exact: true }).fill("SELECT 1 AS one;");
  const held = Promise.withResolvers<void>();
  await page.routeWebSocket("**/live", (socket) =>
    socket.connectToServer().onMessage((message) => held.promise.then(() => socket.send(message))),
  );
  await page.reload();
  for (const statement of ["SELECT 1 AS one;", "SELECT 2 AS two;"]) {
    await page.getByLabel("Statements", { exact: true }).fill(statement);
    await page.keyboard.press("Control+Enter");
  }
  await page.getByText("Nothing was run, because the previous statement is still waiting").waitFor();
  held.resolve();
  await page.getByText("This is the result of the previous statement").waitFor();
  await page.getByRole("button", { name: "Run", exact: true }).click();
  await page.getByRole("columnheader", { name: "two" }).waitFor();
});

test("a topic whose table cannot be described does not claim that a table has a problem", async () => {
  await kafka.admin().topics.create([{ name: "plain", partitions: 1 }]);
  await page.route("**/api/describeTable", (route) => route.abort());
  await expectOnPages({ "/topics/plain": /Table: unknown/ });
  await page.unroute("**/api/describeTable");
  await page.getByRole("button", { name: "Make it a table" }).waitFor();
});

test("the group that holds the delayed jobs of a healthy queue has no warning", async (t) => {
  const queue = kafka.queue("mails");
  const working = queue.work(() => {});
  t.after(async () => {
    await queue[Symbol.asyncDispose]();
    await working;
  });
  await queue.add("later", { delayMs: 3_600_000 });
  await expectOnPages({
    "/queues": /mails\s*Healthy\s*0\s*1/,
    "/groups": /mails\.delayed/,
    "/groups/mails.delayed": /Partitions/,
  });
  assert.equal(await page.locator("main .notice.warning, main .mark.warn").count(), 0);
});

test("a stopped database is a problem on every page, and no copy is current once its source is deleted", async () => {
  await postgres.kill();
  await expectOnPages({
    "/connectors": /shop\s*(Retrying|Not current)/,
    "/connectors/shop-postgresql": /Not current.*[Tt]he connector shop/,
    "/views/ids": /State\s*Not current/,
    "/tables": /orders\s*Not current/,
    "/flow": /View\s*\d[^A-Z]* ago\s*ids/,
  });
  await postgres.start();
  await expectOnPages({ "/connectors/shop-postgresql": /Running/ });
  assert((await fetch(`${connectUrl}/connectors/shop`, { method: "DELETE" })).ok);
  await expectOnPages({
    "/connectors": /shop-postgresql\s*Not current.*The connector shop was deleted/,
    "/flow": /Not current PostgreSQL shop-postgresql/,
    "/tables": /orders\s*Not current.*The connector shop was deleted/,
    "/views/ids": /The connector shop was deleted.*State\s*Not current.*not known to be current\./,
    "/": /The view ids: .*\nThe connector shop was deleted/,
  });
  assert.equal(await page.locator(".findings li", { hasText: "The view ids" }).count(), 1);
  await expectOnPages({ "/live-queries": /No live queries/, "/cluster/7": /There is no such broker/ });
});
