/** A second broker stops and restarts: the page shows when, and which replicas are missing from its sums. */
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { brokerUnderTest, freePorts, removeSetup, setUpNode, startBroker } from "@samsa/interop-tests/targets";
import { checkAccessibility } from "./check-access.ts";
import { openConsole } from "./console-under-test.ts";

const { controller, kafka, openPage } = await openConsole();
const admin = kafka.admin();
const [port] = await freePorts(1);
const listeners = `PLAINTEXT://127.0.0.1:${port}`;
const setup = await setUpNode({
  properties: {
    "node.id": "2",
    "process.roles": "broker",
    ...{ listeners, "advertised.listeners": listeners },
    "controller.quorum.voters": `1@${controller}`,
  },
});
after(() => removeSetup(setup));
/** Long enough to distinguish the time of the page load from that of the change. */
const awayMs = 8000;

test("the console lists a broker with its join time, even if no page was open when the broker joined", async () => {
  const first = await openPage("/");
  await first.getByText("Nothing since").waitFor();
  await first.close();
  const second = await startBroker(brokerUnderTest, setup);
  after(() => second.kill());
  const cameMs = Date.now();
  while (Date.now() - cameMs < awayMs) assert.equal((await admin.cluster.describe()).brokers.length, 2);
  const page = await openPage("/");
  const entry = page.getByRole("listitem").filter({ hasText: "Broker 2 came online." });
  await entry.waitFor();
  const shownMs = Date.parse((await entry.locator("time").getAttribute("datetime")) ?? "");
  assert(Math.abs(shownMs - cameMs) < awayMs / 2, `${new Date(shownMs)} and ${new Date(cameMs)}`);
  await page.close();

  await admin.topics.create([{ name: "orders", partitions: 2, replicationFactor: 2 }]);
  await kafka.producer().send("orders", { value: "x".repeat(5000) });
  await second.kill();
  const topics = await openPage("/topics");
  await topics.getByText("Broker 2 does not respond, so the replicas there are not counted").waitFor();
  await topics
    .getByRole("row", { name: /orders/ })
    .getByText("≥")
    .waitFor();
  await checkAccessibility(topics);
  await topics.close();
});
