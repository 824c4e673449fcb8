/** All pages and dialogs are open at once while their node restarts, and those of a connector while its database hangs. */
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { silentLogger as logger, PermanentError, text } from "@samsa/client";
import { PostgresServer } from "@samsa/interop-tests/postgres-server";
import { run } from "@samsa/interop-tests/processes";
import { freePorts, samsaCommand } from "@samsa/interop-tests/targets";
import { Builder, run as runApplication } from "@samsa/streams";
import type { Page } from "playwright-core";
import { openConsole } from "./console-under-test.ts";
import { allowFailedRequests, createSubjects, navigate, openTab, setVisible, waitForText } from "./every-page.ts";
import { everyView, findMissingViews, type View } from "./every-view.ts";

const folder = mkdtempSync(join(tmpdir(), "samsa-console-recovery-"));
const [connectPort, sqlPort, tablesPort, registryPort] = await freePorts(4);
const { bootstrap, kafka, openPage, whileBrokerIsDown } = await openConsole({
  properties: {
    "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
    "offsets.topic.num.partitions": "1",
    "transaction.state.log.num.partitions": "1",
    "share.coordinator.state.topic.num.partitions": "1",
    "super.users": "User:ANONYMOUS",
    "samsa.connect.port": String(connectPort),
    "samsa.registry.port": String(registryPort),
    "samsa.sql.port": String(sqlPort),
    "samsa.pg.port": "-1",
    "samsa.tables.location": join(folder, "tables"),
    "samsa.tables.port": String(tablesPort),
  },
});
const admin = kafka.admin();
const postgres = await PostgresServer.start();
const database = postgres.connect("postgres");
after(async () => {
  await database.end();
  await postgres.close();
  rmSync(folder, { recursive: true, force: true });
});
const samsa = (...words: string[]) => run(...samsaCommand(words));

async function post(url: string, body: object): Promise<unknown> {
  const headers = { "content-type": "application/json" };
  const response = await fetch(url, { method: "POST", headers, body: JSON.stringify(body) });
  assert(response.ok, await response.clone().text());
  return response.json();
}

async function createCopiesAndViews(): Promise<void> {
  await database.unsafe("CREATE DATABASE copy");
  await database.unsafe("CREATE TABLE sales (id int PRIMARY KEY, city text); INSERT INTO sales VALUES (1, 'Oslo')");
  const copy = ["connect", "copy", "shop", postgres.url("postgres"), "--to", postgres.url("copy")];
  await samsa(...copy, "--url", `http://127.0.0.1:${connectPort}`);
  const statements = `IMPORT FOREIGN SCHEMA public FROM SERVER shop INTO public;
    CREATE MATERIALIZED VIEW cities AS SELECT city, count(*) AS sales FROM sales GROUP BY city;`;
  await samsa("sql", `http://127.0.0.1:${sqlPort}`, "--execute", statements);
  await admin.configs.alter([{ type: "topic", name: "shop.public.sales", set: { "samsa.table.name": "sales" } }]);
}

async function createJobs(): Promise<void> {
  const mails = kafka.queue<string>("mails");
  for (const value of ["first", "second"]) await mails.add(value);
  await mails.add("later", { id: "reminder", delayMs: 86_400_000 });
  await mails.work(({ value }) => {
    if (value === "second") void mails.close();
    throw new PermanentError(`${value} failed`, { cause: new Error("no route") });
  });
}

async function createApplication(): Promise<void> {
  const builder = new Builder({ key: text, value: text });
  builder.table("orders", { store: "per-depot" });
  const options = { applicationId: "parcels", brokers: bootstrap, logger, stateDirectory: join(folder, "state") };
  await using application = await runApplication(builder, options);
  await application.running();
  await admin.groups.caughtUp("parcels", { timeoutMs: 60_000 });
}

before(async () => {
  await createSubjects(kafka, [[1], [1]]);
  await Promise.all([createCopiesAndViews(), createJobs(), createApplication()]);
  await post(`http://127.0.0.1:${registryPort}/subjects/prices-value/versions`, { schema: '"long"' });
  await admin.users.alter([{ name: "anna", mechanism: "SCRAM-SHA-256", password: "anna's long secret" }]);
  const rule = { resourceType: "TOPIC", resourceName: "orders", patternType: "LITERAL", operation: "READ" } as const;
  await admin.acls.create([{ ...rule, permissionType: "ALLOW", principal: "User:anna", host: "*" }]);
});

interface Tab extends View {
  readonly page: Page;
}

/** More at once would starve a small machine, and a browser has only six connections to the node. */
const visibleTabsMax = 4;

/** Brings each tab to the front for a step. Reports the failures of all tabs together. */
async function visitEach(tabs: readonly Tab[], step: (tab: Tab) => Promise<unknown>): Promise<void> {
  const failures: string[] = [];
  const waiting = tabs.values();
  const visitWaiting = async (): Promise<void> => {
    for (const tab of waiting) {
      await setVisible(tab.page, true);
      await step(tab).catch((error) => failures.push(`${tab.path} ${tab.dialog?.[0] ?? ""}: ${error}`));
      await setVisible(tab.page, false);
    }
  };
  await Promise.all(Array.from({ length: visibleTabsMax }, visitWaiting));
  assert.deepEqual(failures, []);
}

const noPage = "/none";
const outage = /console's server does not respond/;
const unfinished =
  /does not respond|Outdated|Retrying|could not be loaded|Nothing has been searched|(Reading|Finding|Loading) [^.]* …/;

test("every page and dialog says that its node is down, and shows current data once the node is back", {
  timeout: 600_000,
}, async () => {
  assert.deepEqual(findMissingViews(), []);
  const shown = await post(`http://127.0.0.1:${sqlPort}/ksql`, { ksql: "SHOW QUERIES;" });
  const query = (shown as [{ queries: { id: string }[] }])[0].queries.find(({ id }) => /cities/i.test(id));
  const errors: Error[] = [];
  const opener = allowFailedRequests(await openPage(noPage, { reducedMotion: "reduce" }));
  const tabs: Tab[] = [];
  for (const view of everyView) {
    const page = await openTab(opener, noPage, errors);
    await waitForText(page, /Page not found/);
    await setVisible(page, false);
    tabs.push({ ...view, page });
  }

  await whileBrokerIsDown(() =>
    visitEach(tabs, async ({ page, path }) => {
      await navigate(page, path.replace("QUERY", query?.id ?? ""));
      await waitForText(page, outage);
    }),
  );
  await visitEach(tabs, async ({ page, shows, dialog }) => {
    await waitForText(page, shows, unfinished);
    if (dialog === undefined) return;
    await page.getByRole("button", { name: dialog[1], exact: true }).click();
    await waitForText(page, dialog[2], unfinished, "dialog");
  });

  await whileBrokerIsDown(() => visitEach(tabs, async ({ page, isForm }) => isForm || waitForText(page, outage)));
  await visitEach(tabs, async ({ page, shows, dialog }) => {
    await waitForText(page, shows, unfinished);
    if (dialog !== undefined) await waitForText(page, dialog[2], unfinished, "dialog");
  });

  await kafka.producer().send("orders", { partition: 1, value: "order 1 again" });
  await using mails = kafka.queue("mails");
  await mails.retry((await mails.deadJobs())[0]!.id);
  await database.unsafe("INSERT INTO sales VALUES (2, 'Bergen')");
  const news = {
    "/groups/billing/reset": /Skips 3 records/,
    "/queues/mails": /Page 1: 1 of 1,.*The queue has 1 dead job now/,
    "/topics/orders/settings": /This deletes 3 records/,
    "/topics/orders?find": /Later records were not searched/,
    "/views/cities": /Bergen/,
  };
  const changed = Object.entries(news).map(([start, shows]) => ({
    ...tabs.find(({ path }) => path.startsWith(start))!,
    shows,
  }));
  await visitEach(changed, ({ page, shows }) => waitForText(page, shows));
  assert.deepEqual(errors, []);
  await opener.context().close();
});

test("while a database hangs, each step that needs it ends with the cause, and works again afterwards", {
  timeout: 300_000,
}, async () => {
  const [status, form, removal] = [
    await openPage("/connectors/shop"),
    await openPage("/connectors/shop/settings"),
    await openPage("/connectors/shop"),
  ].map(allowFailedRequests) as [Page, Page, Page];
  await waitForText(status, /Running.*Verify the copies/);
  const backends: { pid: number }[] = await database.unsafe("SELECT pid FROM pg_stat_activity");
  const pids = [
    Number.parseInt(readFileSync(postgres.pathOf("postmaster.pid"), "utf8"), 10),
    ...backends.map(({ pid }) => pid),
  ];
  for (const pid of pids) process.kill(pid, "SIGSTOP");
  try {
    await status.getByRole("button", { name: "Verify the copies" }).click();
    await form.getByRole("button", { name: /^Save/ }).click();
    await removal.getByRole("button", { name: "Delete shop", exact: true }).click();
    await removal.getByRole("button", { name: "Delete the connector" }).click();
    await waitForText(status, /The tables could not be listed: The database at \S+ does not respond/);
    await waitForText(form, /The system that it connects to may not respond.*Save the settings/);
    await waitForText(removal, /shop is not deleted, because its replication slot samsa_shop could not be dropped/);
    await waitForText(status, /(Retrying|Not current).*does not respond.*Behind\s*unknown/, /CONNECT_TIMEOUT/);
  } finally {
    for (const pid of pids) process.kill(pid, "SIGCONT");
  }
  await waitForText(status, /Running/, /Not current/);
  await status.getByRole("button", { name: "Verify the copies" }).click();
  await waitForText(status, /Copies: 1 equal/, unfinished);
});
