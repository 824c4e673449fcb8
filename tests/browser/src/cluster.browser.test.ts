/**
 * The cluster page: its numbers equal those of Kafka's own tools, and a hanging transaction can be aborted by keyboard.
 */
import assert from "node:assert/strict";
import { before, test } from "node:test";
import { openRawConnection } from "@samsa/interop-tests/raw-connection";
import { produce, unverifiedTransactions } from "@samsa/interop-tests/raw-log-requests";
import { kafkaTool } from "@samsa/interop-tests/targets";
import { buildRecordBatch } from "@samsa/protocol/records";
import type { Page } from "playwright-core";
import { checkAccessibility, tabTo } from "./check-access.ts";
import { openConsole } from "./console-under-test.ts";

const { bootstrap, kafka, openPage } = await openConsole({ properties: unverifiedTransactions });
const tools = "org.apache.kafka.tools";

before(async () => {
  await kafka.admin().topics.create([
    { name: "orders", partitions: 3 },
    { name: "hung", partitions: 1 },
  ]);
  const connection = await openRawConnection(bootstrap);
  const records = [{ timestamp: 1_700_000_000_000, key: null, value: Buffer.from("forgotten") }];
  const forgotten = { producerId: 4000, producerEpoch: 3, baseSequence: 0, isTransactional: true };
  await produce(connection, "hung", buildRecordBatch({ ...forgotten, records }));
  connection.close();
});

/** Returns the tool's output as lines of words. */
async function reported(tool: string, ...words: string[]): Promise<string[][]> {
  const { stdout } = await kafkaTool(`${tools}.${tool}`, ["--bootstrap-server", bootstrap, ...words]);
  return stdout
    .toString()
    .split("\n")
    .map((line) => line.trim().split(/\s+/));
}

async function shownIn(page: Page, region: string): Promise<string[][]> {
  const rows = page.getByRole("region", { name: region, exact: true }).getByRole("row");
  await rows.nth(1).waitFor();
  const cells = (await rows.all()).slice(1).map((row) => row.locator("th, td").allTextContents());
  return Promise.all(cells);
}

const amount = (text: string | undefined): number => Number(text?.replaceAll(",", ""));

test("the cluster page shows the same controllers and log directories as Kafka's tools", async () => {
  const page = await openPage("/cluster");
  const endOf = async () => {
    const leader = (await reported("MetadataQuorumCommand", "describe", "--replication")).find((row) =>
      row.includes("Leader"),
    );
    return { id: leader?.[0], end: Number(leader?.[2]) };
  };
  const first = await endOf();
  await page.reload();
  const [controller, ...others] = await shownIn(page, "Voters and observers of the controller quorum");
  const { id, end } = await endOf();
  assert.deepEqual(others, []);
  assert.deepEqual([controller?.[0], controller?.[1], controller?.[3]], [id, "Leader", "0"]);
  const shownEnd = amount(controller?.[2]);
  assert(first.end <= shownEnd && shownEnd <= end, `${first.end}, ${shownEnd}, ${end}`);

  const response = (await reported("LogDirsCommand", "--describe")).find(([word]) => word?.startsWith("{"));
  const { brokers } = JSON.parse(response?.join(" ") ?? "{}");
  const [directory] = brokers[0].logDirs;
  const sizes = directory.partitions.map(({ size }: { size: number }) => size);
  const [shown] = await shownIn(page, "Log directories");
  assert.deepEqual([shown?.[1]?.trim(), amount(shown?.[2])], [directory.logDir, sizes.length]);
  const inBytes = await page.getByTitle(/ bytes$/).getAttribute("title");
  assert.equal(
    amount(inBytes?.replace(" bytes", "")),
    sizes.reduce((sum: number, size: number) => sum + size, 0),
  );
  await page.close();
});

test("the console shows an open transaction with its partitions, as Kafka's tool describes it", async () => {
  const page = await openPage("/cluster");
  const producer = kafka.producer({ transactionalId: "billing" });
  await producer.transaction(async (transaction) => {
    await transaction.send("orders", { value: "paid", partition: 2 });
    const [id, openFor, , state, partitions, producerId] = (await shownIn(page, "List of open transactions"))[0] ?? [];
    assert.match(openFor ?? "", /second|ms/);
    const described = await reported("TransactionsCommand", "describe", "--transactional-id", "billing");
    const row = described.find((words) => words.includes("billing")) ?? [];
    assert.deepEqual([id, producerId, state], [row[1], row[2], row[4]]);
    assert.deepEqual([partitions, row.at(-1)], ["orders 2", "orders-2"]);
  });
  await producer.close();
  await page.getByText("No transaction is open.").waitFor();
  await page.close();
});

test("the console can find and abort a hanging transaction with only the keyboard", async () => {
  const hanging = () => reported("TransactionsCommand", "find-hanging", "--topic", "hung", "--partition", "0");
  assert((await hanging()).some(([topic]) => topic === "hung"));
  const page = await openPage("/cluster");
  await page.getByText("1 hanging transaction").waitFor();
  await checkAccessibility(page);
  await tabTo(page, "Abort");
  await page.keyboard.press("Enter");
  await page.getByText(`samsa transactions abort --topic hung --partition 0 --start-offset 0`).waitFor();
  await checkAccessibility(page);
  await tabTo(page, "Abort the transaction");
  await page.keyboard.press("Enter");
  await page.getByText("1 hanging transaction").waitFor({ state: "detached" });
  assert(!(await hanging()).some(([topic]) => topic === "hung"));
  await page.close();
});

test("a broker's page shows its disks and configs, also at the page's legacy URL", async () => {
  const page = await openPage("/cluster");
  await page.getByRole("list").getByText("is the leader here").first().waitFor();
  await tabTo(page, "1");
  await page.keyboard.press("Enter");
  await page.waitForURL(/\/cluster\/1$/);
  await page.getByRole("region", { name: "Log directories" }).waitFor();
  await page.getByLabel("Find settings").fill("log.retention.hours");
  await page.getByRole("row", { name: /^log\.retention\.hours/ }).waitFor();
  await checkAccessibility(page);
  await page.close();
  const old = await openPage("/brokers/1");
  await old.waitForURL(/\/cluster\/1$/);
  await old.close();
});
