/** Topics that are created, changed, emptied and deleted on the page, as Kafka's own tools see them. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { kafkaTool } from "@samsa/interop-tests/targets";
import { checkAccessibility, tabTo } from "./check-access.ts";
import { openConsole } from "./console-under-test.ts";

const { bootstrap, kafka, openPage } = await openConsole();

async function describedByKafka(topic: string): Promise<string> {
  const args = ["--bootstrap-server", bootstrap, "--describe", "--topic", topic];
  return (await kafkaTool("org.apache.kafka.tools.TopicCommand", args)).stdout.toString();
}

test("on an empty cluster, the console suggests the next step, and the first topic can be created by keyboard", async () => {
  const page = await openPage("/topics");
  await page.getByText("There is no topic yet").waitFor();
  await checkAccessibility(page);
  await tabTo(page, "Create a topic");
  await page.keyboard.press("Enter");
  await page.getByLabel("Name").waitFor();
  await checkAccessibility(page);
  await page.keyboard.type("orders");
  await tabTo(page, "Partitions");
  await page.keyboard.type("3");
  await tabTo(page, "Settings");
  await page.keyboard.type("retention.ms=3600000");
  await tabTo(page, "Create");
  await page.keyboard.press("Enter");
  await page.waitForURL(/\/topics\/orders/);
  const reported = await describedByKafka("orders");
  assert.match(reported, /PartitionCount:\s*3/);
  assert.match(reported, /retention\.ms=3600000/);
  await page.close();
});

test("the topic list shows each topic's retention and write volume", async () => {
  const producer = kafka.producer();
  for (let index = 0; index < 25; index++) producer.send("orders", { value: `${index}` });
  await producer.flush();
  const page = await openPage("/topics");
  const row = page.getByRole("row", { name: /orders/ });
  await row.getByText("1 hour").waitFor();
  await row.getByText("+25").waitFor();
  await checkAccessibility(page);
  await page.close();
});

test("the console can set a topic config to a value with a unit, and reset the config to its default", async () => {
  const page = await openPage("/topics/orders/settings");
  await page.getByText("compression.type", { exact: true }).waitFor();
  // Apache Kafka's descriptions are in HTML.
  assert.doesNotMatch(await page.locator("main").innerText(), /<\/?(code|p|a|ul|li)\b/);
  await page.getByLabel("Find settings").fill("retention.ms");
  await page.getByRole("button", { name: "retention.ms", exact: true }).click();
  await page.getByLabel("Value").fill("14d");
  await page.getByText("That is 1209600000: 14 days.").waitFor();
  await page.getByRole("button", { name: "Change the setting" }).click();
  await page
    .getByRole("row", { name: /^retention\.ms/ })
    .getByText("14 days")
    .waitFor();
  assert.match(await describedByKafka("orders"), /retention\.ms=1209600000/);
  await checkAccessibility(page);
  await page.getByRole("button", { name: "retention.ms", exact: true }).click();
  await page.getByLabel("Remove the override").check();
  await page.getByRole("button", { name: "Change the setting" }).click();
  // The test brokers have no retention limit.
  await page
    .getByRole("row", { name: /^retention\.ms/ })
    .getByText("no limit")
    .waitFor();
  await page.close();
});

test("emptying or deleting a topic requires typing its name, and the page shows its consumers and what will be lost", async () => {
  await kafka.admin().groups.alterOffsets("billing", [{ topic: "orders", partition: 0, offset: 0 }]);
  const page = await openPage("/topics/orders/settings");
  await page.getByRole("button", { name: "Empty" }).click();
  const empty = page.getByRole("button", { name: "Delete all its records" });
  assert(await empty.isDisabled());
  await page.getByText(/This deletes 25 records/).waitFor();
  await page.getByRole("dialog").getByRole("link", { name: "billing" }).waitFor();
  await checkAccessibility(page);
  await page.getByLabel("Type the topic's name").fill("orders");
  await empty.click();
  await empty.waitFor({ state: "detached" });
  const { records, topics } = kafka.admin();
  const partitions = [0, 1, 2].map((partition) => ({ topic: "orders", partition }));
  assert.deepEqual(
    (await records.offsets(partitions, "earliest")).map(({ offset }) => offset),
    (await records.offsets(partitions, "latest")).map(({ offset }) => offset),
  );
  await page.getByRole("button", { name: "Delete", exact: true }).click();
  await page.getByLabel("Type the topic's name").fill("orders");
  await page.getByRole("button", { name: "Delete the topic" }).click();
  await page.waitForURL(/\/topics$/);
  assert(!(await topics.list()).some(({ name }) => name === "orders"));
  await page.close();
});

test("the console's overview reports a healthy cluster and the number of records written", async () => {
  const page = await openPage("/");
  await page.getByText("All is well").waitFor();
  await page.getByText("Records written").waitFor();
  await checkAccessibility(page);
  await page.close();
});
