/** Each destructive step says what it destroys, and its command works when it is pasted. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { Kafka, PermanentError } from "@samsa/client";
import { silentLogger } from "@samsa/env";
import type { Page } from "playwright-core";
import { checkAccessibility } from "./check-access.ts";
import { openConsole } from "./console-under-test.ts";
import { pasteCommand } from "./paste-command.ts";

const { bootstrap, kafka, openPage } = await openConsole({ properties: { "samsa.registry.port": "0" } });
const admin = kafka.admin();
const recordCount = 20_000;
const minuteMs = 60_000;
/** There is a record for each minute until now. */
const firstMs = Math.floor(Date.now() / minuteMs - recordCount) * minuteMs + minuteMs / 2;
await admin.topics.create([
  { name: "orders", partitions: 1, configs: { "retention.ms": "-1" } },
  { name: "prices", partitions: 60, configs: { "cleanup.policy": "compact" } },
]);
const producer = kafka.producer();
for (let index = 0; index < recordCount; index++)
  producer.send("orders", { key: `C-${index}`, value: `order ${index}`, timestamp: firstMs + index * minuteMs });
await producer.flush();

const lossesOf = (page: Page) => page.getByRole("region", { name: "What is lost" });
const buttonOf = (page: Page, name: string) => page.getByRole("button", { name, exact: true });
const committedBy = async (group: string) => (await admin.groups.offsets(group))[0]?.offset;

test("with Live on, the list of 20,000 records still stands two seconds after each kind of jump", async () => {
  const page = await openPage("/topics/orders", { timezoneId: "UTC" });
  const rowOf = (index: number) => page.getByText(`order ${index}`, { exact: true });
  const goTo = async (kind: string, label?: string, text = ""): Promise<void> => {
    await page.getByLabel("Go to").selectOption(kind);
    if (label === undefined) return;
    await page.getByLabel(label, { exact: true }).fill(text);
    await page.getByLabel(label, { exact: true }).press("Enter");
  };
  const jumps: readonly (readonly [index: number, ...Parameters<typeof goTo>])[] = [
    [0, "start"],
    [7000, "offset", "Offset", "7000"],
    [12_000, "time", "Time", new Date(firstMs + 12_000 * minuteMs).toISOString().slice(0, 19)],
  ];
  for (const [index, ...jump] of jumps) {
    await goTo("end");
    await rowOf(recordCount - 1).waitFor();
    await goTo(...jump);
    await rowOf(index).waitFor();
    // New records make a list that follows the end move.
    await producer.send("orders", { value: "later" });
    await page.waitForTimeout(2000);
    assert(await rowOf(index).isVisible(), jump[0]);
  }
  await goTo("end");
  await page.getByRole("searchbox").fill("key=C-2345");
  await page.getByRole("searchbox").press("Enter");
  await page.getByText(/^1 found/).waitFor();
  await page.close();
});

test("a retention needs a unit, and a shorter one shows its loss and needs the topic's name", async () => {
  const page = await openPage("/topics/orders/settings?find=retention.ms");
  await buttonOf(page, "retention.ms").click();
  const submit = buttonOf(page, "Change the setting");
  await page.getByLabel("Value").fill("30");
  await page.getByText("Add a unit, such as 30 days").waitFor();
  assert(await submit.isDisabled());
  await page.getByLabel("Value").fill("1 day");
  await lossesOf(page)
    .getByText(/^Now that deletes up to 18,5\d\d records\.$/)
    .waitFor();
  assert(await submit.isDisabled());
  await checkAccessibility(page);
  await page.getByLabel("Value").fill("30 days");
  await lossesOf(page).getByText("Now that deletes 0 records.").waitFor();
  await page.getByLabel("Type the topic's name").fill("orders");
  await submit.click();
  await page
    .getByRole("row", { name: /^retention\.ms/ })
    .getByText("30 days")
    .waitFor();
  await page.close();
});

test("a dialog stays open when a selection ends outside, and an empty header row writes no header", async () => {
  await admin.topics.create([{ name: "notes", partitions: 1 }]);
  const page = await openPage("/topics/notes");
  await page.getByRole("button", { name: "Write a record" }).click();
  const value = page.getByRole("textbox", { name: "Value", exact: true });
  await value.fill("a draft");
  await value.hover();
  await page.mouse.down();
  await page.mouse.move(5, 5);
  await page.mouse.up();
  await buttonOf(page, "Add a header").click();
  await buttonOf(page, "Write").click();
  await page.getByText("It has offset 0").waitFor();
  for await (const { headerList } of kafka.consumer({ topics: "notes", from: "earliest" })) {
    assert.deepEqual(headerList, []);
    break;
  }
  await page.mouse.click(5, 5);
  await page.getByRole("dialog").waitFor({ state: "detached" });
  await page.close();
});

test("emptying a compacted topic is refused with the remedy, and the command names all partitions", async () => {
  const page = await openPage("/topics/prices/settings");
  await buttonOf(page, "Empty").click();
  await page.getByText(/prices:59:-1/).waitFor();
  await page.getByLabel("Type the topic's name").fill("prices");
  await buttonOf(page, "Delete all its records").click();
  await page
    .getByRole("alert")
    .getByText(/only compacted cannot be emptied/)
    .waitFor();
  await checkAccessibility(page);
  await page.close();
});

test("a reset shows the offsets that it has applied, and an undo after two resets returns to the first offsets", async () => {
  await admin.groups.alterOffsets("billing", [{ topic: "orders", partition: 0, offset: 5000 }]);
  const page = await openPage("/groups/billing/reset?to=shift&value=-10");
  await buttonOf(page, "Reset 1 partition").click();
  await page.getByText("Done: the group resumes").waitFor();
  await page.getByRole("row", { name: /orders 0 5,000 4,990/ }).waitFor();
  await checkAccessibility(page);
  await page.getByLabel("Records", { exact: true }).fill("-20");
  await page.getByRole("row", { name: /orders 0 4,990 4,970/ }).waitFor();
  assert.equal(await page.getByText("Done: the group resumes").count(), 0);
  await buttonOf(page, "Reset 1 partition").click();
  await buttonOf(page, "Undo the reset").click();
  await lossesOf(page).getByText("Skips 30 records.").waitFor();
  await pasteCommand(page.getByRole("dialog"));
  assert.equal(await committedBy("billing"), 5000);
  await page.close();
});

test("registering for an existing subject shows the difference, and an earlier version is named", async () => {
  const schemaOf = (...names: string[]) =>
    JSON.stringify({
      type: "record",
      name: "Order",
      fields: names.map((name) => ({ name, type: "long", default: 0 })),
    });
  const page = await openPage("/schemas");
  const draft = async (schema: string): Promise<void> => {
    await page.getByRole("link", { name: "Schemas", exact: true }).click();
    await page.getByRole("link", { name: "Register a schema" }).click();
    await page.getByLabel("Subject").fill("orders-value");
    await page.getByRole("textbox", { name: "Schema" }).fill(schema);
  };
  await draft(schemaOf("id"));
  await buttonOf(page, "Register …").click();
  assert.equal(await lossesOf(page).count(), 0);
  await pasteCommand(page.getByRole("dialog"));
  await buttonOf(page, "Register").click();
  await page.getByText("The subject orders-value has been created meanwhile.").waitFor();
  await buttonOf(page, "Cancel").click();
  await draft(schemaOf("total"));
  await page.getByText("orders-value has version 1 already.").waitFor();
  await buttonOf(page, "Register …").click();
  await lossesOf(page).locator("del").getByText('"id"').waitFor();
  await checkAccessibility(page);
  await buttonOf(page, "Register").click();
  await page.waitForURL(/version=2/);
  await draft(schemaOf("id"));
  await page.getByText("This is version 1 already").waitFor();
  assert(await buttonOf(page, "Register …").isDisabled());
  await page.close();
});

test("the newest of 130 dead jobs is reached by pages and by a search, and discarding or emptying says what goes", async () => {
  await using quiet = new Kafka({ brokers: bootstrap, logger: silentLogger });
  await using mails = quiet.queue<{ to: string }>("mails");
  await Promise.all(Array.from({ length: 130 }, (_, index) => mails.add({ to: `reader-${index}@example.org` })));
  let failures = 0;
  await mails.work(({ value }) => {
    if (++failures === 130) void mails.close();
    throw new PermanentError(`${value.to} bounced`);
  });
  const page = await openPage("/queues/mails");
  await page.getByText("Page 1: 25 of 130, the oldest first").waitFor();
  for (let number = 2; number <= 6; number++) await buttonOf(page, "Next page").click();
  await page.getByText("Page 6: 5 of 130").waitFor();
  await page.getByLabel("Find dead jobs").fill("READER-129@");
  await page.getByText("Page 1: 1 of 130").waitFor();
  await checkAccessibility(page);
  await buttonOf(page, "Discard …").click();
  await lossesOf(page).getByText("reader-129@example.org bounced").waitFor();
  await buttonOf(page, "Cancel").click();
  await buttonOf(page, "Retry …").click();
  await buttonOf(page, "Retry the job").click();
  await page.getByText("Page 1: 0 of 129").waitFor();
  await buttonOf(page, "Empty …").click();
  await lossesOf(page).getByText("1 pending, 0 delayed and 129 dead").waitFor();
  await pasteCommand(page.getByRole("dialog"));
  assert.deepEqual(await kafka.queue("mails").counts(), { pending: 0, delayed: 0, dead: 0 });
  await page.close();
});
