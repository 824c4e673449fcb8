/**
 * The page of a topic: its numbers equal those of Kafka's own tools, all records are there, and it can be used without
 * a mouse.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { runKafkaTool } from "@samsa/interop-tests/targets";
import axe from "axe-core";
import type { Page } from "playwright-core";
import { openConsole } from "./console-under-test.ts";

const { bootstrap, kafka, openPage } = await openConsole();
const admin = kafka.admin();
const producer = kafka.producer();

async function createTopic(name: string, partitions: number): Promise<void> {
  const [created] = await admin.topics.create([{ name, partitions }]);
  assert.equal(created?.error, undefined);
}

/** The accessibility problems of the page, for users of a keyboard, a screen reader or a magnifier. */
async function barriersOf(page: Page): Promise<string[]> {
  await page.evaluate(axe.source);
  const { violations } = await page.evaluate(() => (globalThis as unknown as { axe: typeof axe }).axe.run());
  return violations.map(({ id, nodes }) => `${id}: ${nodes.map(({ target }) => target.join(" ")).join(", ")}`);
}

test("the topic page shows the same offsets and lag as Kafka's tools", async () => {
  await createTopic("orders", 3);
  for (let index = 0; index < 60; index++) producer.send("orders", { value: `${index}`, partition: (index % 4) % 3 });
  await producer.flush();
  await admin.records.delete([{ topic: "orders", partition: 0, offset: 7 }]);
  const committed = [11, 3, 15].map((offset, partition) => ({ topic: "orders", partition, offset }));
  // The first group of a cluster has no coordinator for a moment.
  while ((await admin.groups.alterOffsets("billing", committed)).some(({ error }) => error?.retriable));
  const reported = async (time: string): Promise<string[]> => {
    const args = ["--bootstrap-server", bootstrap, "--topic", "orders", "--time", time];
    const { text: output } = await runKafkaTool("org.apache.kafka.tools.GetOffsetShell", args);
    return Array.from(output.matchAll(/^orders:\d+:(\d+)$/gm), ([, offset = ""]) => offset);
  };
  const [starts, ends] = [await reported("earliest"), await reported("latest")];
  const group = ["--bootstrap-server", bootstrap, "--describe", "--group", "billing"];
  const { text: output } = await runKafkaTool("org.apache.kafka.tools.consumer.group.ConsumerGroupCommand", group);
  const lags = Array.from(output.matchAll(/^billing +orders +\d+ +\d+ +\d+ +(\d+)/gm), ([, lag]) => lag);
  assert.equal(lags.length, 3);

  const page = await openPage("/topics/orders?log=open");
  const strips = page.getByRole("list", { name: "Partitions" }).getByRole("listitem");
  await strips.filter({ hasText: "billing is at" }).first().waitFor();
  for (const [partition, text] of (await strips.allTextContents()).entries()) {
    const range = `from offset ${starts[partition]} to high watermark ${ends[partition]}.`;
    assert.ok(text.includes(range), `${text} has ${range}`);
    assert.ok(text.includes(`billing is at ${committed[partition]?.offset}, ${lags[partition]} behind.`), text);
  }
  await page.close();
});

test("HTML, bidirectional text and control characters in records are displayed as inert text", async () => {
  await createTopic("hostile", 1);
  const script = "<img src=x onerror=\"document.title='run'\"><script>document.title='run'</script>";
  await producer.send("hostile", { key: script, value: script, headers: { [script]: script } });
  await producer.send("hostile", { key: "turned", value: "turned \u202etext\u0007" });
  await producer.send("hostile", { key: "bytes", value: Buffer.from([...Buffer.from("some text"), 0xff]) });
  await producer.send("hostile", { key: null, value: '{"most":9223372036854775807,"least":-9223372036854775808}' });
  await producer.send("hostile", { key: "deleted", value: null });
  await producer.send("hostile", { key: "", value: "" });
  const page = await openPage("/topics/hostile");
  const rows = page.getByRole("option", { name: /./ }).and(page.locator(".record"));
  await rows.nth(5).waitFor();
  const texts = await rows.evaluateAll((all) => all.map((row) => row.querySelector(".record-value")?.textContent));
  assert.deepEqual(texts, [
    script,
    "turned U+202EtextBEL",
    "some textFF",
    '{"most":9223372036854775807,"least":-9223372036854775808}',
    "tombstone",
    "empty",
  ]);
  await rows.first().click();
  const details = page.getByRole("complementary", { name: "The record" });
  await details.getByText(script).first().waitFor();
  assert.equal(await details.locator("img, script").count(), 0);
  await rows.nth(3).click();
  await details.getByText("9223372036854775807", { exact: true }).waitFor();
  assert.equal(await page.title(), "hostile · Samsa");
  await page.close();
});

test("scrolling from the newest record to the oldest and back shows every record once", async () => {
  const count = 700;
  await createTopic("long", 2);
  for (let index = 0; index < count; index++) producer.send("long", { value: `${index}`, partition: (index % 3) % 2 });
  await producer.flush();
  const page = await openPage("/topics/long");
  const list = page.getByRole("listbox", { name: "Records" });
  await page.locator(".record").first().waitFor();
  const seen = new Set<string>();
  await list.evaluate((element) => element.scrollTo(0, element.scrollHeight));
  const look = async (): Promise<void> => {
    for (const id of await page.locator(".record").evaluateAll((rows) => rows.map(({ id: each }) => each)))
      seen.add(id);
  };
  for (const direction of [-1, 1]) {
    seen.clear();
    // A row may appear a moment after the list was scrolled.
    for (let still = 0, before = -1; still < 20;) {
      await look();
      still = seen.size === before ? still + 1 : 0;
      before = seen.size;
      await list.evaluate((element, by) => element.scrollBy(0, by * 600), direction);
      await page.evaluate(() => new Promise(requestAnimationFrame));
    }
    assert.equal(seen.size, count);
  }
  await page.close();
});

test("the topic page shows new records automatically, and counts them while the list is paused", async () => {
  await createTopic("live", 1);
  const page = await openPage("/topics/live");
  await page.getByText("No records yet").waitFor();
  await producer.send("live", { value: "first" });
  await page.locator(".record", { hasText: "first" }).waitFor();
  await page.getByRole("button", { name: "Live" }).click();
  for (let index = 0; index < 3; index++) await producer.send("live", { value: "later" });
  await page.getByRole("button", { name: "3 new" }).waitFor();
  assert.equal(await page.locator(".record").count(), 1);
  await page.getByRole("button", { name: "3 new" }).click();
  await page.locator(".record").nth(3).waitFor();
  await page.close();
});

test("a user can search, select and read a record, and go back, using only the keyboard", async () => {
  await createTopic("keys", 1);
  for (let index = 0; index < 30; index++)
    await producer.send("keys", { key: `key-${index}`, value: `value ${index}` });
  const page = await openPage("/topics/keys");
  await page.locator(".record").first().waitFor();
  await page.keyboard.press("/");
  await page.keyboard.type("value 2");
  await page.keyboard.press("Enter");
  await page.getByText("11 found").waitFor();
  await page.keyboard.press("ArrowDown");
  await page.keyboard.press("ArrowDown");
  await page.keyboard.press("Enter");
  const details = page.getByRole("complementary", { name: "The record" });
  await details.getByText("Partition 0, offset 28").waitFor();
  const link = page.url();
  await page.keyboard.press("Escape");
  await details.waitFor({ state: "detached" });
  await page.keyboard.press("Escape");
  await page.getByText("11 found").waitFor({ state: "detached" });
  await page.close();
  const again = await openPage(new URL(link).pathname + new URL(link).search);
  await again.getByText("Partition 0, offset 28").waitFor();
  await again.close();
});

test("the topic page produces a record and then shows that record", async () => {
  await createTopic("written", 2);
  const page = await openPage("/topics/written");
  await page.getByRole("button", { name: "Write a record" }).click();
  await page.getByRole("textbox", { name: "Key" }).fill("k");
  await page.getByRole("textbox", { name: "Value" }).fill("written on the page");
  await page.getByRole("button", { name: "Write", exact: true }).click();
  await page.getByRole("button", { name: "Show it" }).click();
  await page.getByRole("complementary").getByText("written on the page").waitFor();
  await page.close();
});

for (const colorScheme of ["light", "dark"] as const)
  test(`the topic page has no accessibility violations in the ${colorScheme} theme`, async () => {
    const page = await openPage("/topics/orders?log=open", { colorScheme, reducedMotion: "reduce" });
    await page.locator(".record").first().click();
    await page.getByRole("complementary").waitFor();
    await page.getByRole("slider").waitFor();
    assert.deepEqual(await barriersOf(page), []);
    await page.getByRole("button", { name: "Write a record" }).click();
    assert.deepEqual(await barriersOf(page), []);
    await page.close();
  });
