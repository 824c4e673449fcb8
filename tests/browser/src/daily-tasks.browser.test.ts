/** Everyday tasks of cluster operators, by mouse and by keyboard, in few steps. */
import assert from "node:assert/strict";
import { before, test } from "node:test";
import type { Page } from "playwright-core";
import { openConsole } from "./console-under-test.ts";
import { ConsoleDriver } from "./steps.ts";

const { kafka, openPage } = await openConsole({
  properties: {
    "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
    "super.users": "User:ANONYMOUS",
  },
});
const admin = kafka.admin();
const hourMs = 3_600_000;

before(async () => {
  await admin.topics.create([{ name: "orders", partitions: 2 }, { name: "unread-1" }, { name: "unread-2" }]);
  const producer = kafka.producer();
  const nowMs = Date.now();
  // 40 records of the current hour, after 60 that are older than what is replayed. No other topic is this large.
  const filler = "x".repeat(5000);
  for (let index = 0; index < 100; index++) {
    const timestamp = nowMs - (index < 60 ? 5 : 1) * hourMs;
    producer.send("orders", { value: `${index}${filler}`, partition: index % 2, timestamp });
  }
  await producer.flush();
  await admin.groups.alterOffsets("billing", [
    { topic: "orders", partition: 0, offset: 50 },
    { topic: "orders", partition: 1, offset: 50 },
  ]);
  await admin.groups.alterOffsets("reports", [{ topic: "orders", partition: 0, offset: 5 }]);
});

/** Moves the focus to each element in turn with the Tab key, and presses Enter there. */
async function enter(steps: ConsoleDriver, ...names: readonly string[]): Promise<void> {
  for (const name of names) {
    await steps.tabTo(name);
    await steps.press("Enter");
  }
}

/** The first element that the Tab key reaches skips the header. */
async function skipHeader(steps: ConsoleDriver): Promise<void> {
  await enter(steps, "Skip to the content");
}

/** Finds a row of the list by its name, and opens it. */
async function find(steps: ConsoleDriver, page: Page, name: string): Promise<void> {
  await page.getByRole("link", { name }).waitFor();
  await steps.press("/");
  await steps.type(name);
  await steps.press("ArrowDown");
  await steps.press("Enter");
}

async function fill(steps: ConsoleDriver, name: string, text: string): Promise<void> {
  await steps.tabTo(name);
  await steps.type(text);
}

async function offsets(group: string): Promise<number[]> {
  return (await admin.groups.offsets(group)).map(({ offset }) => offset);
}

/** Tests the task both ways, each on a new page, with at most this many steps. */
function daily(
  task: string,
  path: string,
  pointer: readonly [most: number, work: (steps: ConsoleDriver, page: Page) => Promise<void>],
  keyboard: readonly [most: number, work: (steps: ConsoleDriver, page: Page) => Promise<void>],
): void {
  for (const [kind, [most, work]] of Object.entries({ pointer, keyboard }))
    test(`a console user can ${task}, by ${kind}`, async (context) => {
      const page = await openPage(path);
      const steps = new ConsoleDriver(page);
      await work(steps, page);
      context.diagnostic(`${steps.taken} steps`);
      steps.assertAtMost(most);
      await page.close();
    });
}

const isLate = (page: Page) => page.getByText("no active members").first().waitFor();

daily(
  "see why a group lags",
  "/",
  [
    1,
    async (steps, page) => {
      await steps.click(page.getByRole("link", { name: "reports" }));
      await isLate(page);
    },
  ],
  [
    5,
    async (steps, page) => {
      await page.getByRole("link", { name: "reports" }).waitFor();
      await skipHeader(steps);
      await enter(steps, "reports");
      await isLate(page);
    },
  ],
);

daily(
  "rewind a group by two hours and undo the reset",
  "/groups/billing",
  [
    7,
    async (steps, page) => {
      await steps.click(page.getByRole("link", { name: "Reset offsets" }));
      await steps.choose(page.getByLabel("Reset to"), "a duration ago");
      await steps.click(page.getByLabel("How long ago"));
      await steps.type("2 hours");
      await steps.click(page.getByRole("button", { name: "Reset 2 partitions" }));
      await page.getByText("Done: the group resumes at these offsets.").waitFor();
      assert.deepEqual(await offsets("billing"), [30, 30]);
      await steps.click(page.getByRole("button", { name: "Undo the reset" }));
      await steps.click(page.getByRole("button", { name: "Undo", exact: true }));
      await page.getByText("Done: the group resumes at these offsets.").waitFor({ state: "detached" });
      assert.deepEqual(await offsets("billing"), [50, 50]);
    },
  ],
  [
    18,
    async (steps, page) => {
      await page.getByRole("link", { name: "Reset offsets" }).waitFor();
      await skipHeader(steps);
      await enter(steps, "Reset offsets");
      await fill(steps, "Reset to", "a duration");
      await fill(steps, "How long ago", "2 hours");
      await page.getByText("Reads 40 records again.").waitFor();
      await enter(steps, "Reset 2 partitions");
      await page.getByText("Done: the group resumes at these offsets.").waitFor();
      assert.deepEqual(await offsets("billing"), [30, 30]);
      await enter(steps, "Undo the reset");
      await page.getByRole("button", { name: "Undo", exact: true }).waitFor();
      await enter(steps, "Undo");
      await page.getByText("Done: the group resumes at these offsets.").waitFor({ state: "detached" });
      assert.deepEqual(await offsets("billing"), [50, 50]);
    },
  ],
);

const isShown = (page: Page) => page.getByText("billing").first().waitFor();

daily(
  "see who reads a topic",
  "/topics",
  [
    1,
    async (steps, page) => {
      await steps.click(page.getByRole("link", { name: "orders" }));
      await isShown(page);
    },
  ],
  [
    4,
    async (steps, page) => {
      await find(steps, page, "orders");
      await isShown(page);
    },
  ],
);

async function keepsThreeDays(topic: string): Promise<void> {
  const [described] = await admin.configs.describe([{ type: "topic", name: topic }], { keys: ["retention.ms"] });
  assert.equal(described?.configs?.[0]?.value, String(72 * hourMs));
}

daily(
  "create a topic with three days' retention",
  "/topics",
  [
    5,
    async (steps, page) => {
      await steps.click(page.getByRole("button", { name: "Create a topic" }));
      await steps.type("short-1");
      await steps.click(page.getByLabel("Retention"));
      await steps.type("3 days");
      await steps.click(page.getByRole("button", { name: "Create", exact: true }));
      await page.waitForURL(/\/topics\/short-1$/);
      await keepsThreeDays("short-1");
    },
  ],
  [
    10,
    async (steps, page) => {
      await page.getByRole("button", { name: "Create a topic" }).waitFor();
      await skipHeader(steps);
      await enter(steps, "Create a topic");
      await steps.type("short-2");
      await fill(steps, "Retention", "3 days");
      await steps.press("Enter");
      await page.waitForURL(/\/topics\/short-2$/);
      await keepsThreeDays("short-2");
    },
  ],
);

daily(
  "delete a topic that nobody reads",
  "/topics",
  [
    6,
    async (steps, page) => {
      await steps.click(page.getByRole("link", { name: "unread-1" }));
      await steps.click(page.getByRole("link", { name: "Settings" }));
      await steps.click(page.getByRole("button", { name: "Delete", exact: true }));
      await page.getByText("No group reads it.").waitFor();
      await steps.click(page.getByLabel("Type the topic's name"));
      await steps.type("unread-1");
      await steps.click(page.getByRole("button", { name: "Delete the topic" }));
      await page.waitForURL(/\/topics$/);
    },
  ],
  [
    17,
    async (steps, page) => {
      await find(steps, page, "unread-2");
      await page.getByRole("link", { name: "Settings" }).waitFor();
      await enter(steps, "Settings");
      await page.getByRole("button", { name: "Delete", exact: true }).waitFor();
      await enter(steps, "Delete");
      await page.getByText("No group reads it.").waitFor();
      await fill(steps, "Type the topic's name", "unread-2");
      await steps.press("Enter");
      await page.waitForURL(/\/topics$/);
    },
  ],
);

async function mayRead(user: string): Promise<void> {
  const rules = await admin.acls.list({ principal: `User:${user}`, resourceType: "TOPIC", operation: "READ" });
  assert.deepEqual(
    rules.map(({ resourceName, permissionType }) => [resourceName, permissionType]),
    [["orders", "ALLOW"]],
  );
}

daily(
  "let a user read a topic",
  "/users",
  [
    8,
    async (steps, page) => {
      await steps.click(page.getByLabel("User name"));
      await steps.type("anna");
      await steps.click(page.getByLabel("Resource name"));
      await steps.type("orders");
      await steps.click(page.getByRole("button", { name: "Allow it" }));
      await steps.click(page.getByRole("dialog").getByRole("textbox", { name: "Group" }));
      await steps.type("billing");
      await steps.click(page.getByRole("button", { name: "Add 3 ACLs" }));
      await page.getByText("anna may read topic orders. This ACL decides:").waitFor();
      await mayRead("anna");
    },
  ],
  [
    16,
    async (steps, page) => {
      await page.getByLabel("User name").waitFor();
      await skipHeader(steps);
      await fill(steps, "User name", "ben");
      await fill(steps, "Resource name", "orders");
      await page.getByRole("button", { name: "Allow it" }).waitFor();
      await enter(steps, "Allow it");
      await page.getByRole("dialog").waitFor();
      // The group has no default, which would grant every group.
      await fill(steps, "Group", "billing");
      await steps.press("Enter");
      await page.getByText("ben may read topic orders. This ACL decides:").waitFor();
      await mayRead("ben");
    },
  ],
);

const largest = (page: Page) => page.getByRole("table", { name: "Topics" }).getByRole("row").nth(1).getByText("orders");

daily(
  "see why a disk fills",
  "/cluster",
  [
    1,
    async (steps, page) => {
      await steps.click(page.getByRole("link", { name: "Show the largest topics" }));
      await largest(page).waitFor();
    },
  ],
  [
    9,
    async (steps, page) => {
      await page.getByRole("link", { name: "Show the largest topics" }).waitFor();
      await skipHeader(steps);
      await enter(steps, "Show the largest topics");
      await largest(page).waitFor();
    },
  ],
);
