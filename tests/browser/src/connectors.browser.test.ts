/**
 * Connectors in the console: one that has failed is explained, restarted and deleted, a form creates another and changes
 * its settings, and the list shows which worker runs what.
 */
import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { startDaemon } from "@samsa/interop-tests/processes";
import { freePorts, samsaCommand } from "@samsa/interop-tests/targets";
import { checkAccessibility } from "./check-access.ts";
import { openConsole } from "./console-under-test.ts";

const directory = mkdtempSync(join(tmpdir(), "samsa-connectors-"));
after(() => rmSync(directory, { recursive: true }));
const inbox = join(directory, "inbox");
mkdirSync(inbox);
const [port = 0, otherPort = 0] = await freePorts(2);
const url = `http://127.0.0.1:${port}`;
const { kafka, bootstrap, openPage } = await openConsole({ options: ["--connect", url] });

async function startWorker(at: number): Promise<void> {
  const options = ["--port", String(at), "--bootstrap-server", bootstrap, "--files", inbox];
  const worker = startDaemon(...samsaCommand(["connect", "worker", ...options]));
  after(async () => assert.equal(await worker.end("SIGTERM"), 0, worker.output()));
  await worker.printed(/The Connect worker is ready/);
}

await startWorker(port);

async function add(name: string, config: Readonly<Record<string, string>>): Promise<void> {
  const headers = { "content-type": "application/json" };
  const response = await fetch(`${url}/connectors`, {
    ...{ method: "POST", headers },
    body: JSON.stringify({ name, config }),
  });
  assert.equal(response.status, 201, await response.text());
}

test("the console shows a failed connector's error, and can restart and delete the connector", async () => {
  const file = join(inbox, "<b>orders.csv");
  writeFileSync(file, Buffer.from("id,city\n1,Malm\xf6\n", "latin1"));
  await add("orders", { "connector.class": "file-source", file, topic: "orders" });
  const page = await openPage("/");
  await page.getByText(/^The connector orders has failed: .*utf-8/).waitFor();
  await page.getByRole("link", { name: "orders", exact: true }).click();
  await page.getByText("A source connector of the class file-source.").waitFor();
  await page.getByRole("link", { name: "Connectors" }).click();
  const row = page.getByRole("row", { name: /^orders/ });
  await row.getByText("Failed").waitFor();
  await row.getByText(/<b>orders\.csv.*utf-8/).waitFor();
  await checkAccessibility(page);
  writeFileSync(file, "id,city\n1,Malmö\n");
  await row.getByRole("button", { name: "Restart orders" }).click();
  await page.getByText(`samsa connect restart orders --url ${url}`).waitFor();
  await page.getByRole("button", { name: "Restart the connector" }).click();
  await row.getByText("Running").waitFor();
  await row.getByText("nothing").waitFor();
  await row.getByRole("button", { name: "Delete orders" }).click();
  await page.getByRole("button", { name: "Delete the connector" }).click();
  await page.getByText("There is no connector yet").waitFor();
  await page.close();
});

test("the overview shows a connector's problem, and its button acknowledges it", async () => {
  const file = join(inbox, "cut.csv");
  writeFileSync(file, 'id,city\n1,"Ma');
  await using producer = kafka.producer();
  await producer.send("cities", { value: '{"id":2,"city":"Lund"}' });
  await add("cities", { "connector.class": "file-sink", file, topics: "cities" });
  const page = await openPage("/");
  const finding = page.getByText(/The connector cities: A file does not have the expected form/);
  await finding.click();
  await checkAccessibility(page);
  await page.getByRole("button", { name: "Acknowledge", exact: true }).click();
  await page.getByRole("button", { name: "Acknowledge the problem" }).click();
  await finding.waitFor({ state: "detached" });
  assert.deepEqual(await (await fetch(`${url}/samsa/problems`)).json(), []);
  await fetch(`${url}/connectors/cities`, { method: "DELETE" });
  await page.close();
});

test("the console's form for a new connector lists the connector's settings and shows validation errors", async () => {
  const outside = join(directory, "outside.csv");
  for (const file of [outside, join(inbox, "shop.csv")]) writeFileSync(file, "id,city\n1,Oslo\n2,Lima\n");
  const page = await openPage("/connectors");
  await page.getByRole("link", { name: "Create a connector" }).click();
  await page.getByRole("combobox", { name: "Connector" }).selectOption("file-source");
  await page.getByRole("textbox", { name: "Name" }).fill("shop");
  await page.getByRole("textbox", { name: "topic required" }).fill("shop");
  await page.getByRole("textbox", { name: "file required" }).fill(outside);
  await checkAccessibility(page);
  const create = page.getByRole("button", { name: "Create the connector" });
  await create.click();
  await page.getByRole("alert").getByText(outside).waitFor();
  await page.getByRole("textbox", { name: "file required" }).fill("shop.csv");
  await page.getByText("More settings").click();
  await page.getByRole("textbox", { name: "key", exact: true }).fill("id");
  await page.getByText(`samsa connect add shop file-source topic=shop file=shop.csv key=id --url ${url}`).waitFor();
  await create.click();
  const row = page.getByRole("row", { name: /^shop/ });
  await row.getByText("Running").waitFor();
  await row.getByRole("cell", { name: "2", exact: true }).waitFor();
  await page.close();
  const config = await (await fetch(`${url}/connectors/shop/config`)).json();
  const given = { file: "shop.csv", topic: "shop", key: "id" };
  assert.deepEqual(config, { name: "shop", "connector.class": "file-source", ...given });
});

test("editing a connector's settings in the console keeps the connector's password", async () => {
  const secret = "s3cret";
  const config = {
    "connector.class": "redis",
    topics: "orders",
    url: `redis://:${secret}@127.0.0.1:9`,
    "key.format": "a",
    transforms: "mark",
    "transforms.mark.type": "org.apache.kafka.connect.transforms.InsertField$Value",
    "transforms.mark.static.field": "note",
    "transforms.mark.static.value": " two\r\nlines = 2 ",
  };
  await add("cache", config);
  // The worker adds defaults to a new connector.
  const added = (await (await fetch(`${url}/connectors/cache/config`)).json()) as object;
  const page = await openPage("/connectors");
  await page.getByRole("link", { name: "Settings of cache" }).click();
  const prefix = page.getByRole("textbox", { name: "key.format" });
  assert.equal(await prefix.inputValue(), "a");
  assert.equal((await page.content()).includes(secret), false);
  await checkAccessibility(page);
  await prefix.fill("b");
  await page.getByRole("button", { name: "Save the settings" }).click();
  await page.getByRole("row", { name: /^cache/ }).waitFor();
  await page.close();
  const changed = await (await fetch(`${url}/connectors/cache/config`)).json();
  assert.deepEqual(changed, { ...added, ...config, "key.format": "b" });
  await fetch(`${url}/connectors/cache`, { method: "DELETE" });
});

test("the settings of a connector with any name are saved to that connector", async () => {
  const config = { "connector.class": "file-source", file: "*.txt", topic: "named" };
  const names = ["eu:a+b", "eu%3Aa%2Bb"];
  const pathOf = (name: string) => `${url}/connectors/${encodeURIComponent(name)}`;
  for (const name of names) await add(name, config);
  const page = await openPage("/connectors");
  await page.getByRole("link", { name: "Settings of eu:a+b" }).click();
  await page.getByRole("textbox", { name: "topic required" }).fill("renamed");
  await page.getByRole("button", { name: "Save the settings" }).click();
  await page.getByRole("row", { name: /^eu:a/ }).waitFor();
  await page.close();
  const topicOf = async (name: string) =>
    ((await (await fetch(`${pathOf(name)}/config`)).json()) as typeof config).topic;
  const topics = await Promise.all(names.map(topicOf));
  for (const name of names) await fetch(pathOf(name), { method: "DELETE" });
  assert.deepEqual(topics, ["renamed", "named"]);
});

test("a connector's settings are not saved if they have changed since the form was opened", async () => {
  const config = { name: "shared", "connector.class": "file-source", file: "*.txt", topic: "first" };
  const path = `${url}/connectors/shared`;
  await add("shared", config);
  const page = await openPage("/connectors/shared/settings");
  await page.getByRole("textbox", { name: "file required" }).fill("*.log");
  const changed = { ...config, topic: "second", key: "id" };
  const headers = { "content-type": "application/json" };
  await fetch(`${path}/config`, { method: "PUT", headers, body: JSON.stringify(changed) });
  await page.getByRole("button", { name: "Save the settings" }).click();
  const refusal = page.getByText(/have changed since this form was opened: key, topic\./);
  await refusal.or(page.getByRole("row", { name: /^shared/ })).waitFor();
  await page.close();
  const stored = await (await fetch(`${path}/config`)).json();
  await fetch(path, { method: "DELETE" });
  assert.deepEqual(stored, changed);
});

test("the console does not show a sink as healthy while the sink's target does not respond", async () => {
  await using service = createServer(() => {});
  await once(service.listen(0, "127.0.0.1"), "listening");
  await kafka.admin().topics.create([{ name: "calls", partitions: 1 }]);
  await kafka.producer().send("calls", { value: "{}", timestamp: Date.now() - 20_000 });
  const { port: servicePort } = service.address() as AddressInfo;
  await add("calls", { "connector.class": "http", topics: "calls", url: `http://127.0.0.1:${servicePort}` });
  const page = await openPage("/connectors");
  await page.getByRole("row", { name: /^calls.*Behind.*http sink.*calls/ }).waitFor();
  await page.close();
  const removed = fetch(`${url}/connectors/calls`, { method: "DELETE" });
  service.closeAllConnections();
  service.on("request", (_, response) => response.end());
  await removed;
});

test("the connector list shows which worker runs each task", async () => {
  await startWorker(otherPort);
  await add("files", { "connector.class": "file-source", file: "*.csv", topic: "files", "tasks.max": "4" });
  const page = await openPage("/connectors");
  const row = page.getByRole("row", { name: /^files/ });
  for (const each of [port, otherPort]) await row.getByText(`127.0.0.1:${each} 2 tasks`).waitFor();
  await checkAccessibility(page);
  await page.close();
});
