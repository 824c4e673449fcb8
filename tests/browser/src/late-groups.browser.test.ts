/** Groups that are behind, slow, or share their records: the page describes the whole group correctly. */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { checkAccessibility } from "./check-access.ts";
import { openConsole } from "./console-under-test.ts";

const { kind, kafka, openPage } = await openConsole();
const partitions = 6;
const jobs = 206;

before(async () => {
  const { topics, groups, configs } = kafka.admin();
  await topics.create([
    { name: "orders", partitions },
    { name: "jobs", partitions: 1 },
  ]);
  const producer = kafka.producer();
  const agoMs = Date.now() - 600_000;
  for (let index = 0; index < 12_000; index++)
    producer.send("orders", { value: `${index}`, partition: index % partitions, timestamp: agoMs });
  for (let index = 0; index < jobs; index++) producer.send("jobs", { value: `${index}` });
  await producer.flush();
  await groups.alterOffsets("forgotten", [{ topic: "orders", partition: 0, offset: 1 }]);
  await configs.alter([{ type: "group", name: "resizing", set: { "share.auto.offset.reset": "earliest" } }]);
});

test("a group that reads its partitions one after the other is shown as catching up, not as stalled", async () => {
  const consumer = kafka.consumer({ group: "slow", topics: "orders", from: "earliest", commitIntervalMs: 1000 });
  after(() => consumer.close());
  const reading = (async () => {
    for await (const _ of consumer) await new Promise((resolve) => setTimeout(resolve, 5));
  })();
  const page = await openPage("/groups/slow");
  const figure = (title: string) => page.locator("dl > div", { hasText: title }).locator("dd");
  await figure("Outlook").getByText("catches up in").waitFor();
  await figure("Trend").getByText("falls by").waitFor();
  assert.equal(await figure("Outlook").getByText("stands still").count(), 0);
  await checkAccessibility(page);
  await page.close();
  await consumer.close();
  await reading;
});

test("the console's overview names a group that has lag and no members", async () => {
  const page = await openPage("/");
  await page.getByText(/forgotten has no members: 1,999 records wait, the oldest for 1\d minutes\./).waitFor();
  assert.equal(await page.getByText("All is well").count(), 0);
  await checkAccessibility(page);
  await page.getByRole("link", { name: "forgotten" }).click();
  await page.getByText("no active members").first().waitFor();
  await page.close();
});

test("a share group's page shows its lag, members and record states", async () => {
  const consumer = kafka.shareConsumer({
    ...{ group: "resizing", topics: "jobs", recordsMax: 5, acquireMode: "record_limit" },
    autoAccept: false,
  });
  after(() => consumer.close());
  // The first record stays acquired, the second is released, and the third is never delivered again.
  let taken = 0;
  for await (const record of consumer) {
    taken++;
    if (taken === 2) record.release();
    if (taken === 3) record.reject();
    if (taken === 3) break;
  }
  await consumer.flush();
  const page = await openPage("/groups?find=resizing");
  const row = page.getByRole("row", { name: /resizing/ });
  await row.getByText("205", { exact: true }).waitFor();
  assert.deepEqual((await row.getByRole("cell").allTextContents()).slice(1, 4), ["share", "1", "205"]);
  await row.getByRole("link", { name: "resizing" }).click();
  await page.getByText("A share group with 1 member").waitFor();
  const amount = (title: string) =>
    page
      .locator("dl.shared > div", { hasText: new RegExp(`^${title}`) })
      .locator("dd")
      .first();
  assert.equal(await amount("Archived").textContent(), "1");
  assert.notEqual(await amount("Redelivered").textContent(), "0");
  // Only a Samsa node knows this number.
  if (kind === "samsa") assert.match((await amount("Acquired").textContent()) ?? "", /^[1-9]/);
  else assert.equal(await amount("Acquired").textContent(), "–");
  await checkAccessibility(page);
  await page.goto(new URL("/topics/jobs", page.url()).href);
  await page.getByText("resizing").first().waitFor();
  await page.close();
});
