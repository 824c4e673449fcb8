/** The data flow of any Kafka cluster: groups, a streams application, and 2,000 topics. And its health. */
import assert from "node:assert/strict";
import { mkdtempDisposable } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { text } from "@samsa/client";
import { Builder, run } from "@samsa/streams";
import { checkAccessibility } from "./check-access.ts";
import { openConsole } from "./console-under-test.ts";

const { kafka, bootstrap, openPage } = await openConsole();
const admin = kafka.admin();

test("the data flow graph shows a streams application between its topics, hides its changelog, and shows a group's lag", async () => {
  await admin.topics.create(["words", "counts"].map((name) => ({ name, partitions: 1 })));
  for (const key of ["a", "b", "c"]) await kafka.producer().send("words", { key, value: "x" });
  await admin.groups.alterOffsets("<b>/ 100%", [{ topic: "words", partition: 0, offset: 1 }]);
  const builder = new Builder({ key: text, value: text });
  builder
    .stream("words")
    .groupByKey()
    .count({ store: "count" })
    .toStream()
    .mapValues(String)
    .to("counts", { key: text, value: text });
  await using state = await mkdtempDisposable(join(tmpdir(), "samsa-flow-"));
  await using _ = await run(builder, {
    brokers: bootstrap,
    applicationId: "counter",
    stateDirectory: state.path,
  });
  const page = await openPage("/flow");
  await page.getByTitle(/^counter\nTo topic counts/).waitFor();
  assert.deepEqual((await page.locator(".flow-name").allTextContents()).sort(), [
    "<b>/ 100%",
    "counter",
    "counts",
    "words",
  ]);
  await page.getByTitle(/To group <b>\/ 100%.*, lag 2/).waitFor();
  await page.getByRole("link", { name: "Group No members <b>/ 100%" }).click();
  await page.getByRole("heading", { name: "<b>/ 100%" }).waitFor();
  await page.getByRole("link", { name: "Show the flow" }).click();
  await page.getByText("With everything upstream and downstream.").waitFor();
  assert.deepEqual(await page.locator(".flow-name").allTextContents(), ["words", "<b>/ 100%"]);
  await page.getByRole("link", { name: "Topics", exact: true }).click();
  await page.getByRole("row", { name: "1 internal topic of the application counter" }).waitFor();
  assert.equal(await page.getByRole("link", { name: "counter-count-changelog" }).count(), 0);
  await page.close();
});

test("a long chain beside many short ones fits the window without scrolling", async (t) => {
  const chains = ["abcdefghi", ...Array.from({ length: 9 }, (_, index) => [`topic-${index}`, `group-${index}`])];
  const nodes = chains.flatMap((ids) => Array.from(ids, (id) => ({ id, kind: "topic", name: id, problem: null })));
  const edges = chains.flatMap(([...ids]) =>
    ids.slice(1).map((to, index) => ({ from: ids[index], to, lag: 0, recordsPerSecond: 1 })),
  );
  const result = { nodes, edges, total: nodes.length, matches: [], unconnectedTopics: 0, missing: [] };
  const page = await openPage("/topics");
  await page.route("**/api/readDataFlow", (route) => route.fulfill({ json: { result } }));
  await page.getByRole("link", { name: "Data flow" }).click();
  for (const width of [1440, 1024, 390]) {
    await page.setViewportSize({ width, height: 800 });
    const flow = page.getByRole("region", { name: "The data flow" });
    const fits = () => flow.evaluate(({ scrollWidth, clientWidth }) => scrollWidth <= clientWidth + 1);
    await t.waitFor(async () => assert(await fits(), `${width} pixels`), { timeout: 10_000 });
  }
  await page.close();
});

test("the console's overview shows a problem that samsa health finds, with the suggested command", async () => {
  const throttle = { "leader.replication.throttled.rate": "1000" };
  const [broker] = (await admin.cluster.describe()).brokers;
  await admin.configs.alter([{ type: "broker", name: String(broker?.id), set: throttle }]);
  await admin.configs.alter([{ type: "topic", name: "words", set: { "leader.replication.throttled.replicas": "*" } }]);
  const page = await openPage("/");
  const finding = page.getByRole("list", { name: "Findings" }).getByRole("listitem").filter({ hasText: "throttle" });
  await finding.locator("summary").click();
  await finding.getByText(new RegExp(`^samsa .* --bootstrap-server ${bootstrap}$`)).waitFor();
  await checkAccessibility(page);
  await page.close();
});

test("with 2,000 topics, the data flow graph is limited in size, and a search shows only the nodes connected to the match", async () => {
  const names = Array.from({ length: 2000 }, (_, index) => `topic-${String(index).padStart(4, "0")}`);
  for (let first = 0; first < names.length; first += 250)
    await admin.topics.create(names.slice(first, first + 250).map((name) => ({ name, partitions: 1 })));
  const commit = async (group: string, topics: readonly string[]) => {
    const offsets = topics.map((topic) => ({ topic, partition: 0, offset: 0 }));
    // The broker learns of new topics a moment after their creation.
    while ((await admin.groups.alterOffsets(group, offsets)).some(({ error }) => error !== undefined));
  };
  await commit("archive", names.slice(0, 1500));
  for (let index = 0; index < 30; index++) await commit(`app-${index}`, names.slice(index * 3, index * 3 + 3));
  const page = await openPage("/flow");
  await page.getByText(/^80 of 1,5\d\d are shown/).waitFor();
  await page.keyboard.press("/");
  await page.keyboard.type("topic-0017");
  await page.getByText("With everything upstream and downstream.").waitFor();
  await page.locator(".flow-node").nth(3).waitFor({ state: "detached" });
  assert.deepEqual((await page.locator(".flow-name").allTextContents()).sort(), ["app-5", "archive", "topic-0017"]);
  await page.keyboard.press("ArrowDown");
  await page.keyboard.press("Enter");
  await page.getByRole("heading", { name: "topic-0017" }).waitFor();
  await page.close();
});
