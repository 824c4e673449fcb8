/** Groups on the page: their numbers equal those of Kafka's own tool, and offsets can be reset by keyboard. */
import assert from "node:assert/strict";
import { before, test } from "node:test";
import { kafkaTool } from "@samsa/interop-tests/targets";
import type { Page } from "playwright-core";
import { checkAccessibility, tabTo } from "./check-access.ts";
import { openConsole } from "./console-under-test.ts";

const { bootstrap, kafka, openPage } = await openConsole();
const groupTool = "org.apache.kafka.tools.consumer.group.ConsumerGroupCommand";

before(async () => {
  const { topics, groups } = kafka.admin();
  await topics.create([{ name: "orders", partitions: 3 }]);
  const producer = kafka.producer();
  for (let index = 0; index < 90; index++)
    producer.send("orders", { value: `${index}`, partition: index % 10 === 0 ? 0 : 1 + (index % 2) });
  await producer.flush();
  const offsets = [3, 10, 45].map((offset, partition) => ({ topic: "orders", partition, offset }));
  await groups.alterOffsets("billing", offsets);
  await groups.alterOffsets("team/bill ing 100%", offsets);
});

/** Offset, end and lag of each partition, from Kafka's tool. */
async function reportedByKafka(group: string): Promise<string[][]> {
  const { stdout } = await kafkaTool(groupTool, ["--bootstrap-server", bootstrap, "--describe", "--group", group]);
  const rows = stdout
    .toString()
    .split("\n")
    .map((line) => line.trim().split(/\s+/));
  return rows.flatMap(([name, topic, partition, offset = "", end = "", lag = ""]) =>
    name === group ? [[`${topic} ${partition}`, offset, end, lag]] : [],
  );
}

async function shownOnPage(page: Page): Promise<string[][]> {
  const rows = page.getByRole("table", { name: "Partitions" }).getByRole("row");
  await rows.nth(3).waitFor();
  const shown: string[][] = [];
  for (const row of (await rows.all()).slice(1)) {
    const cells = await row.getByRole("cell").allTextContents();
    const name = await row.getByRole("rowheader").textContent();
    shown.push([name ?? "", cells[4] ?? "", cells[5] ?? "", cells[0] ?? ""]);
  }
  return shown;
}

test("the group page shows the same partition lags as Kafka's tool, largest first", async () => {
  const page = await openPage("/groups");
  await page
    .getByRole("row", { name: /billing/ })
    .getByText("orders")
    .waitFor();
  await page.getByRole("link", { name: "billing", exact: true }).click();
  const shown = await shownOnPage(page);
  const reported = await reportedByKafka("billing");
  assert.equal(reported.length, 3);
  assert.deepEqual(shown.toSorted(), reported.toSorted());
  const lags = shown.map(([, , , lag]) => Number(lag));
  assert.deepEqual(
    lags,
    lags.toSorted((a, b) => b - a),
  );
  await checkAccessibility(page);
  await page.close();
});

test("the console resets a group's offsets exactly as previewed, with only the keyboard", async () => {
  const page = await openPage("/groups/billing");
  await page.getByRole("link", { name: "Reset offsets" }).waitFor();
  await tabTo(page, "Reset offsets");
  await page.keyboard.press("Enter");
  await tabTo(page, "Reset to");
  await page.keyboard.type("some records");
  await tabTo(page, "Records");
  await page.keyboard.type("-2");
  await page.getByText("Reads 6 records again.").waitFor();
  await checkAccessibility(page);
  await tabTo(page, "Reset 3 partitions");
  await page.keyboard.press("Enter");
  await page.getByText("Done: the group resumes at these offsets.").waitFor();
  const offsets = (await reportedByKafka("billing")).toSorted().map(([, offset]) => offset);
  assert.deepEqual(offsets, ["1", "8", "43"]);
  await page.close();
});

test("the console refuses to reset the offsets of a group with members, and says what to do", async () => {
  const consumer = kafka.consumer({ group: "reports", topics: "orders", from: "earliest", autoCommit: false });
  for await (const _ of consumer) break;
  const page = await openPage("/groups/reports/reset?topics=orders");
  await page.getByText("Stop its applications.").waitFor();
  assert(await page.getByRole("button", { name: /^Reset/ }).isDisabled());
  await consumer.close();
  await page.getByText("Stop its applications.").waitFor({ state: "detached" });
  await page.close();
});

const offsetsAt = (offset: number) => [{ topic: "orders", partition: 1, offset }];
const committedBy = async (group: string) => (await kafka.admin().groups.offsets(group))[0]?.offset;

test("undoing an offset reset in the console restores the group's last commit, even one made after the first preview", async () => {
  await kafka.admin().topics.create([{ name: "paid", partitions: 1 }]);
  const consumer = kafka.consumer({ group: "mails", topics: "paid", from: "earliest" });
  await kafka.producer().send("paid", { value: "a" });
  await kafka.producer().send("paid", { value: "b" });
  const records = consumer[Symbol.asyncIterator]();
  await records.next();
  const page = await openPage("/groups/mails/reset?topics=paid:0");
  await page.getByText("Stop its applications.").waitFor();
  await page.getByRole("table", { name: "What changes" }).waitFor();
  await records.next();
  await records.return?.();
  await consumer.close();
  const last = (await committedBy("mails")) ?? assert.fail("the group has committed");
  await page.getByRole("button", { name: "Reset 1 partition" }).click();
  await page.getByRole("button", { name: "Undo the reset" }).click();
  await page.getByRole("button", { name: "Undo", exact: true }).click();
  await page.getByRole("dialog").waitFor({ state: "detached" });
  assert.equal(await committedBy("mails"), last);
  await page.close();
});

test("the console refuses an offset reset if the group has committed offsets since the preview", async () => {
  await kafka.admin().groups.alterOffsets("late", [...offsetsAt(10), { topic: "orders", partition: 2, offset: 0 }]);
  const page = await openPage("/groups/late/reset?to=shift&value=-2", { expectsRefusals: true });
  await page.getByText("Reads 2 records again.").waitFor();
  // The preview refreshes itself, so the commit has to come after the click.
  await page.route("**/api/resetGroup", async (route) => {
    await kafka.admin().groups.alterOffsets("late", offsetsAt(30));
    await route.continue();
  });
  await page.getByRole("button", { name: "Reset 2 partitions" }).click();
  await page.getByText(/since the preview|^Done/).waitFor();
  assert.deepEqual([await committedBy("late"), await page.getByText(/^Done/).count()], [30, 0]);
  await page.close();
});

test("a double click on the console's reset button shifts the offsets only once", async () => {
  await kafka.admin().groups.alterOffsets("twice", offsetsAt(20));
  const page = await openPage("/groups/twice/reset?to=shift&value=-2");
  await page.getByRole("button", { name: "Reset 1 partition" }).click();
  await page.getByText("Done: the group resumes at these offsets.").waitFor();
  let resets = 0;
  page.on("request", (request) => {
    if (request.url().endsWith("/resetGroup")) resets++;
  });
  await page.mouse.down({ clickCount: 2 });
  await page.mouse.up({ clickCount: 2 });
  await page.getByRole("button", { name: "Undo the reset" }).click();
  assert.deepEqual([resets, await committedBy("twice")], [0, 18]);
  await page.close();
});

test("the console shows a group with special characters in its name until the group is deleted", async () => {
  const page = await openPage("/groups?find=100%25");
  await page.getByRole("link", { name: "team/bill ing 100%" }).click();
  await page.getByRole("button", { name: "Delete", exact: true }).click();
  await page.getByRole("button", { name: "Delete the group" }).click();
  await page.waitForURL(/\/groups$/);
  const { groups } = kafka.admin();
  assert(!(await groups.list()).some(({ groupId }) => groupId.startsWith("team/")));
  await page.close();
});
