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
const [consolePort, ...ports] = await freePorts(7);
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
const server = startDaemon(
  ...samsaCommand(["console", "--port", String(consolePort), "--bootstrap-server", brokerAt(1)]),
);
open.defer(async () => void (await server.end("SIGKILL")));
await server.printed(/The console is at/);
const address = `http://127.0.0.1:${consolePort}`;
await fetch(address);
const kafka = open.use(new Kafka({ brokers: brokerAt(1) }));
await createSubjects(kafka, [[1], [3]]);
await kafka.admin().topics.create([{ name: "returns", assignments: [[2]] }]);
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

test("while a node is dead, no page shows its partition as empty or as read", async () => {
  await shows(/All 3 brokers are online/);
  await nodes[2]?.kill();
  await shows(/Broker 3 is offline/);
  await expectOnPages({
    "/": [/Broker 3 is offline\. Partition orders 1 has no leader/],
    "/flow": [/Offline Topic orders/],
    "/topics": [/orders.*unknown.*1 without leader/],
    "/topics/orders": [/Partition 1 has no leader/, /at least 1 record in 2 partitions/, /order 0/],
    "/topics/orders/settings": [/cleanup\.policy/],
    "/groups": [/billing.*at least 1/],
    "/groups/billing": [/Lag\s*at least 1 record/],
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
});

test("while the quorum is lost, the dead nodes are named, and none of them serves or leads", async () => {
  await page.goto(`${address}/cluster`);
  await shows(/is the active controller/);
  await nodes[1]?.kill();
  const sentence = /Brokers 2 and 3 are offline\. There is no active controller/;
  await shows(sentence);
  await expectOnPages({
    "/": [sentence, /No active controller responds/],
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
});
