/** Unknown is not zero: each page of a cluster of three nodes while one is dead, and while the quorum is lost. */
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { Kafka } from "@samsa/client";
import { startDaemon } from "@samsa/interop-tests/processes";
import {
  brokerUnderTest,
  freePorts,
  removeSetup,
  samsaCommand,
  setUpNode,
  startBroker,
} from "@samsa/interop-tests/targets";
import { launchBrowser } from "./browser.ts";
import { checkAccessibility } from "./check-access.ts";
import { openCheckedPage } from "./console-under-test.ts";
import { allowFailedRequests, createSubjects, everyPage } from "./every-page.ts";

const open = new AsyncDisposableStack();
after(() => open.disposeAsync());
const ids = [1, 2, 3];
const [consolePort, ...ports] = await freePorts(8);
const [brokerAt, controllerAt] = [
  (id: number) => `127.0.0.1:${ports[id - 1]}`,
  (id: number) => `127.0.0.1:${ports[id + 2]}`,
];
const nodes = await Promise.all(
  ids.map(async (id) => {
    const properties = {
      "node.id": String(id),
      "controller.quorum.voters": ids.map((each) => `${each}@${controllerAt(each)}`).join(),
      listeners: `PLAINTEXT://${brokerAt(id)},CONTROLLER://${controllerAt(id)}`,
      "advertised.listeners": `PLAINTEXT://${brokerAt(id)}`,
      "offsets.topic.replication.factor": "3",
      "offsets.topic.num.partitions": "1",
    };
    const setup = await setUpNode({ properties });
    open.defer(() => removeSetup(setup));
    const node = await startBroker(brokerUnderTest, setup);
    open.defer(() => node.kill());
    return node;
  }),
);
/** Nothing listens there. */
const deadServer = `http://127.0.0.1:${ports[6]}`;
const server = startDaemon(
  ...samsaCommand([
    ...["console", "--port", String(consolePort), "--bootstrap-server", brokerAt(1)],
    ...["--registry", deadServer, "--sql", deadServer],
  ]),
);
open.defer(async () => void (await server.end("SIGKILL")));
await server.printed(/The console is at/);
const address = `http://127.0.0.1:${consolePort}`;
await fetch(address);
const kafka = open.use(new Kafka({ brokers: brokerAt(1) }));
await createSubjects(kafka, [[1], [3]]);
await kafka.admin().topics.create([
  { name: "returns", assignments: [[2]] },
  { name: "drafts", assignments: [[1], [3]] },
]);
const browser = await launchBrowser();
const errors: string[] = [];
open.defer(() => assert.deepEqual(errors, []));
open.defer(() => browser.close());
const page = allowFailedRequests(await openCheckedPage(browser, `${address}/cluster`, errors));
page.setDefaultTimeout(60_000);

/** Opens each page, and waits for its texts. */
async function expectOnPages(texts: Readonly<Record<string, readonly RegExp[]>>): Promise<void> {
  assert.deepEqual(Object.keys(texts).sort(), Object.keys(everyPage).sort());
  for (const [path, patterns] of Object.entries(texts)) {
    await page.goto(address + path);
    for (const pattern of patterns) await shows(pattern);
  }
}

const shows = (pattern: RegExp) => page.locator("main", { hasText: pattern }).waitFor();

test("while the servers beside the brokers are dead, no page shows their lists as empty", async () => {
  for (const path of ["/schemas", "/live-queries"]) {
    await page.goto(address + path);
    await page.getByRole("alert").getByText(deadServer).waitFor();
    assert.doesNotMatch(await page.locator("main").innerText(), /\b0 (live queries|subjects)|No live|no schema yet/);
  }
  await page.goto(`${address}/topics/returns/settings`);
  await page.getByRole("button", { name: "Delete", exact: true }).click();
  await shows(/More may depend on it\. The queries are missing/);
  await page.goto(`${address}/cluster`);
});

test("while a node is dead, no page shows its partition as empty or as read", async () => {
  await shows(/All 3 brokers are online/);
  await nodes[2]?.kill();
  await shows(/Broker 3 is offline/);
  await expectOnPages({
    "/": [
      /Broker 3 is offline\. Partition (orders|drafts) 1 and 1 more have no leader/,
      /billing has no members: at least 1 record waits/,
    ],
    "/flow": [/Offline Topic orders/],
    "/topics": [/orders.*unknown.*1 without leader/],
    "/topics/orders": [/Partition 1 has no leader/, /at least 1 record in 2 partitions/, /order 0/],
    "/topics/orders/settings": [/cleanup\.policy/],
    "/groups": [/billing.*at least 1/],
    "/groups/billing": [/Lag\s*at least 1 record/, /1, lag unknown/],
    "/queues": [/There is no queue yet/],
    "/cluster": [/3\s*Offline/, /is the active controller/],
    "/cluster/1": [/Serving/],
  });
  await page.goto(`${address}/topics/orders?find=order&partitions=1`);
  await shows(/No partition can be searched/);
  await page.goto(`${address}/topics/orders?find=order`);
  await shows(/1 found.*Not all partitions were searched/);
  await checkAccessibility(page);
  await page.goto(`${address}/topics/orders/settings`);
  await page.getByRole("button", { name: "Delete", exact: true }).click();
  await page.getByRole("dialog").getByText("Partition 1 has no leader.").waitFor();
  await page.getByRole("dialog").getByText("at least 1 record").first().waitFor();
  await shows(/billing has no members now, at least 1 behind/);
  await page.goto(`${address}/topics/orders/settings?find=retention.ms`);
  await page.getByRole("button", { name: "retention.ms", exact: true }).click();
  await page.getByLabel("Value").fill("1 minute");
  await shows(/Now that deletes an unknown number of records\.Partition 1 cannot be read/);
});

test("a topic that can only be emptied in part says that the other partitions are empty now", async () => {
  await page.goto(`${address}/topics/drafts/settings`);
  await page.getByRole("button", { name: "Empty", exact: true }).click();
  await page.getByLabel("Type the topic's name").fill("drafts");
  await page.getByRole("button", { name: "Delete all its records" }).click();
  await shows(/The records of 1 of 2 partitions were deleted/);
});

test("while the quorum is lost, the dead nodes are named, and none of them serves or leads", async () => {
  await page.goto(`${address}/cluster`);
  await shows(/is the active controller/);
  await nodes[1]?.kill();
  const sentence = /Brokers 2 and 3 are offline\. There is no active controller/;
  await shows(sentence);
  await expectOnPages({
    "/": [sentence, /No active controller responds/, /Could not check (all|the) groups/],
    "/flow": [/Offline Topic returns/],
    "/topics": [/returns.*1 without leader/],
    "/topics/orders": [/Partition 1 has no leader/],
    "/topics/orders/settings": [/cleanup\.policy/],
    "/groups": [/billing|Some groups may be missing|no response/],
    "/groups/billing": [/billing/],
    "/queues": [/There is no queue yet/],
    "/cluster": [sentence, /2\s*Offline.*3\s*Offline/, /No controller responds as the leader/],
    "/cluster/1": [/Serving/],
  });
  // The group's coordinator can be one of the dead nodes. The page then has an error in place of the lag.
  await page.goto(`${address}/groups/billing`);
  await page.getByRole("main").getByRole("alert").first().waitFor();
  const lag = await page.locator(".figures dd").allTextContents();
  assert(lag.length === 0 || lag[0] === "at least 1 record", await page.locator("main").innerText());
  await page.goto(`${address}/topics/returns`);
  await shows(/Partition 0 (cannot be read|has no leader).*an unknown number of records/);
  assert.doesNotMatch(await page.locator("main").innerText(), /No records yet/);
  await shows(/groups unknown/);
  await page.goto(`${address}/topics/returns/settings`);
  await page.getByRole("button", { name: "Delete", exact: true }).click();
  await shows(/It is unknown whether a group reads it/);
});
