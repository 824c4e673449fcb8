/** A second broker stops and restarts: pages show when, and what they lack meanwhile. */

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { brokerUnderTest, freePorts, removeSetup, setUpNode, startBroker } from "@samsa/interop-tests/targets";
import { checkAccessibility } from "./check-access.ts";
import { openConsole } from "./console-under-test.ts";
import { openTab, waitForText } from "./every-page.ts";

const { controller, kafka, openPage } = await openConsole({ properties: { "offsets.topic.num.partitions": "1" } });
const admin = kafka.admin();
// Creates the topic of offsets now, so that the first broker coordinates the group.
await admin.groups.offsets("tracking");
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

test("pages that stay open say what a lost broker hides, and are whole again when it returns", {
  timeout: 300_000,
}, async () => {
  let second = await startBroker(brokerUnderTest, setup);
  after(() => second.kill());
  await admin.topics.create([{ name: "parcels", assignments: [[1], [2]] }]);
  for (const partition of [0, 1]) await kafka.producer().send("parcels", { partition, value: `parcel ${partition}` });
  const offsets = [0, 1].map((partition) => ({ topic: "parcels", partition, offset: 0 }));
  await admin.groups.alterOffsets("tracking", offsets);
  /** By path, its text with both brokers and without the second one. */
  const texts = {
    "/cluster": [/All 2 brokers are online/, /Broker 2 is offline/],
    "/topics?find=parcels": [/parcels/, /1 without leader/],
    "/topics/parcels": [/parcel 0.*parcel 1/, /Partition 1 has no leader.*parcel 0/],
    "/topics/parcels?find=parcel": [/2 found in 2 records/, /1 found.*Not all partitions were searched/],
    "/groups/tracking": [/Lag\s*2 records/, /at least 1 record/],
    "/groups/tracking/reset?to=latest": [/Skips 2 records/, /leader|Outdated/],
  } as const;
  const errors: Error[] = [];
  const opener = await openPage("/none", { reducedMotion: "reduce" });
  const tabs = await Array.fromAsync(Object.entries(texts), async ([path, [whole, partial]]) => {
    return { page: await openTab(opener, path, errors), whole, partial };
  });
  const expectWhole = () =>
    Promise.all(
      tabs.map(({ page, whole }) =>
        waitForText(page, whole, /1 has no leader|1 without leader|Outdated|at least|Not all|is offline/),
      ),
    );
  await expectWhole();
  await second.kill();
  await Promise.all(tabs.map(({ page, partial }) => waitForText(page, partial)));
  second = await startBroker(brokerUnderTest, setup);
  await expectWhole();
  assert.deepEqual(errors, []);
});
