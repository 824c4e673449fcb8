/** The records of a topic: searched, shared, followed live, written and copied. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import type { Page } from "playwright-core";
import { checkAccessibility } from "./check-access.ts";
import { openConsole } from "./console-under-test.ts";

const { kafka, openPage } = await openConsole();
const producer = kafka.producer();
const now = Date.now();
const hourMs = 3_600_000;

async function createTopic(name: string, partitions: number): Promise<void> {
  const [created] = await kafka.admin().topics.create([{ name, partitions }]);
  assert.equal(created?.error, undefined);
}

async function searchFor(page: Page, text: string): Promise<void> {
  await page.getByRole("searchbox").fill(text);
  await page.getByRole("searchbox").press("Enter");
}

const firstValue = (page: Page) => page.locator(".record .record-value").first();

/** An order every minute for 50 hours, in the format of Python's `json.dumps`. */
const orders = 3000;
await createTopic("orders", 3);
for (let index = 0; index < orders; index++)
  producer.send("orders", {
    key: `customer-${index % 300}`,
    value: `{"orderId": "ORD-${String(index).padStart(6, "0")}", "total": ${index % 1000}, "city": "${index % 2 === 0 ? "Oslo" : "Lima"}"}`,
    timestamp: now - (orders - index) * 60_000,
  });
await producer.flush();

test("the record search finds JSON as the list displays it, whatever the stored white space and field order", async () => {
  const page = await openPage("/topics/orders");
  for (const text of ['"orderId":"ORD-001234"', '{"city":"Oslo","orderId":"ORD-001234"}']) {
    await searchFor(page, text);
    await page.getByText(/^1 found in 3,000 records/).waitFor();
    await firstValue(page).getByText("ORD-001234").waitFor();
  }
  await page.close();
});

test("the console's record search lists the newest 500 matches, can be continued, and can start from a chosen time", async () => {
  const page = await openPage("/topics/orders");
  await searchFor(page, "Oslo");
  await page.getByText(/^500 found, newest first/).waitFor();
  await page.getByText(/are left$/).waitFor();
  await firstValue(page).getByText("ORD-002998").waitFor();
  await page.getByRole("button", { name: "Continue" }).click();
  await page.getByText(/^1,000 found/).waitFor();
  await page.getByRole("combobox", { name: "Go to" }).selectOption("From a time …");
  const time = new Date(now - 2 * hourMs - new Date().getTimezoneOffset() * 60_000);
  await page.getByLabel("Time", { exact: true }).fill(time.toISOString().slice(0, 19));
  // The next search uses the time, also without "Go".
  await searchFor(page, "Lima");
  await page.getByText(/^60 found in 12\d records since/).waitFor();
  await page.close();
});

test("a record search in the console can be stopped and continued", async () => {
  const page = await openPage("/topics/orders");
  let isHeld = true;
  await page.routeWebSocket(/\/live$/, (socket) => {
    const server = socket.connectToServer();
    let states = 0;
    server.onMessage((message) => {
      const isOfSearch = String(message).includes('"searched"');
      if (isOfSearch) states++;
      if (!isOfSearch || !isHeld || states === 1) socket.send(message);
    });
  });
  await page.reload();
  await searchFor(page, "nowhere");
  await page.getByRole("progressbar", { name: "Searched" }).waitFor();
  await page.getByText(/^0 found\. [\d,]+ records searched.*; [\d,]+ are left$/).waitFor();
  await page.getByRole("button", { name: "Stop" }).click();
  isHeld = false;
  await page.getByRole("button", { name: "Continue" }).click();
  await page.getByText("0 found in 3,000 records").waitFor();
  await page.close();
});

test("the record search filters fields with simple conditions, and marks a syntax error at its position", async () => {
  const page = await openPage("/topics/orders");
  await searchFor(page, 'total > 990 and city = "Oslo"');
  await page.getByText(/^12 found in 3,000 records/).waitFor();
  assert.equal(await page.getByRole("combobox", { name: "Where to search" }).inputValue(), "fields");
  await searchFor(page, "json.total == 5 && key.endsWith('-5')");
  await page.getByText(/^1 found/).waitFor();
  // Where to search stays as it was chosen.
  await page.getByRole("combobox", { name: "Where to search" }).selectOption("In keys");
  for (const key of ["customer-299", "customer-298"]) {
    await searchFor(page, key);
    await page.getByText(/^10 found/).waitFor();
  }
  assert.match(page.url(), /find=customer-298&in=key/);
  await searchFor(page, "total > 100 city = Oslo");
  const validationError = page.getByRole("alert");
  await validationError.getByText("“and” or “or” is missing").waitFor();
  assert.equal(await validationError.locator("mark").textContent(), "city");
  await checkAccessibility(page);
  await page.close();
});

test("after a record search, the console's export contains the matches", async () => {
  const page = await openPage("/topics/orders");
  await searchFor(page, "ORD-00299");
  await page.getByText(/^10 found/).waitFor();
  await page.getByRole("button", { name: "Save as a file" }).click();
  await checkAccessibility(page);
  const [download] = await Promise.all([
    page.waitForEvent("download"),
    page.getByRole("link", { name: "JSON Lines" }).click(),
  ]);
  const lines = readFileSync(await download.path(), "utf8")
    .trim()
    .split("\n");
  assert.deepEqual(
    lines.map((line) => JSON.parse(JSON.parse(line).value).orderId),
    Array.from({ length: 10 }, (_, at) => `ORD-00299${at}`),
  );
  await page.close();
});

for (const [width, height] of [
  [1440, 900],
  [1280, 720],
  [390, 800],
] as const)
  test(`a shared link to a record shows the value without scrolling in a window of ${width} × ${height}`, async () => {
    const page = await openPage("/topics/orders?record=1:500", { viewport: { width, height } });
    const value = page.getByRole("complementary").locator("pre").first();
    await value.getByText('"orderId"').waitFor();
    const box = await value.boundingBox();
    assert(box !== null && box.y > 0 && box.y + box.height <= height, JSON.stringify(box));
    const isScrolled = () => page.evaluate(() => document.documentElement.scrollHeight > innerHeight);
    assert.equal(await isScrolled(), false, "the page itself has nothing to scroll");
    await page.close();
  });

test("a link to a missing record says that the record does not exist", async () => {
  const page = await openPage("/topics/orders?record=1:99999");
  await page.getByText("There is no record with offset 99,999 in partition 1").waitFor();
  await page.close();
});

test("no row of the record list moves under the pointer while new records arrive", async () => {
  await createTopic("busy", 1);
  let sent = 0;
  const timer = setInterval(() => producer.send("busy", { value: `message ${sent++}` }), 25);
  try {
    const page = await openPage("/topics/busy");
    const list = page.getByRole("listbox", { name: "Records" });
    await page.locator(".record").nth(25).waitFor();
    for (let click = 0; click < 8; click++) {
      const box = await list.boundingBox();
      assert(box !== null);
      const [x, y] = [box.x + 300, box.y + box.height / 2];
      await page.mouse.move(x, y);
      const textAtPointer = () =>
        page.evaluate(([left = 0, top = 0]) => document.elementFromPoint(left, top)?.closest(".record")?.id, [x, y]);
      const seen = await textAtPointer();
      // Newer records exist, and the page knows it.
      await page.getByRole("button", { name: / new/ }).waitFor();
      assert.equal(await textAtPointer(), seen);
      await page.mouse.click(x, y);
      await page.getByRole("complementary").waitFor();
      assert.equal(`record-${new URL(page.url()).searchParams.get("record")}`, seen);
      await page.getByRole("button", { name: "Close the record" }).click();
      // The list only continues while the mouse is elsewhere.
      await page.mouse.move(5, 5);
      await page.getByRole("button", { name: / new/ }).waitFor({ state: "hidden" });
    }
    await page.close();
  } finally {
    clearInterval(timer);
  }
});

test("the produce form flags invalid JSON before the record is sent", async () => {
  await createTopic("written", 1);
  const page = await openPage("/topics/written");
  await page.getByRole("button", { name: "Write a record" }).click();
  await page.getByRole("textbox", { name: "Value" }).fill('{"a": 1\n "b": 2}');
  await page.getByRole("button", { name: "Write", exact: true }).click();
  await page.getByRole("alert").getByText("Line 2, column 2").waitFor();
  await checkAccessibility(page);
  const ends = () => kafka.admin().records.offsets([{ topic: "written", partition: 0 }], "latest");
  assert.equal((await ends())[0]?.offset, 0);
  await page.getByRole("button", { name: "Write it as it is" }).click();
  await page.getByText("It has offset 0").waitFor();
  await page.close();
});

test("the produce form asks before it writes another text or shape to a topic of JSON", async () => {
  await createTopic("typed", 2);
  await producer.send("typed", { value: '{"cents":800}' });
  const page = await openPage("/topics/typed");
  await page.getByRole("button", { name: "Write a record" }).click();
  await page.getByRole("textbox", { name: "Value" }).fill("test");
  await page.getByText("The newest values of the topic are JSON objects").waitFor();
  await page.getByRole("textbox", { name: "Value" }).fill('{"cents":"800"}');
  await page.getByText('have a number in "cents", but this one has a string').waitFor();
  await page.getByRole("button", { name: "Write", exact: true }).click();
  await page.getByRole("button", { name: "Write it as it is" }).click();
  await page.getByText("It has offset").waitFor();
  await page.close();
});

test("the console produces or copies a record only once after a double click, and while Enter is held", async () => {
  await createTopic("clicked", 1);
  await createTopic("clicked-copies", 1);
  const endOf = async (topic: string) =>
    (await kafka.admin().records.offsets([{ topic, partition: 0 }], "latest"))[0]?.offset;
  const page = await openPage("/topics/clicked");
  const write = page.getByRole("button", { name: "Write", exact: true });
  const idle = () => write.and(page.locator(":enabled")).waitFor();
  // A quick write has ended before the second click, or before the key repeats.
  const doubleClick = async () => {
    for (const clickCount of [1, 2]) {
      await write.hover();
      await page.mouse.down({ clickCount });
      await page.mouse.up({ clickCount });
      await idle();
    }
  };
  const hold = async (field: string, keys: readonly string[]) => {
    await page.getByRole(field === "Topic" ? "combobox" : "textbox", { name: field, exact: true }).focus();
    for (const key of keys) {
      await page.keyboard.down(key);
      await idle();
    }
    for (const key of new Set(keys)) await page.keyboard.up(key);
  };
  await page.getByRole("button", { name: "Write a record" }).click();
  await doubleClick();
  await hold("Value", ["Control", "Enter", "Enter"]);
  await hold("Topic", ["Enter", "Enter"]);
  await page.getByRole("button", { name: "Close", exact: true }).click();
  await page.getByRole("button", { name: "Copy to a topic" }).click();
  await page.getByRole("combobox", { name: "Topic" }).fill("clicked-copies");
  await doubleClick();
  assert.deepEqual([await endOf("clicked"), await endOf("clicked-copies")], [3, 3]);
  await page.close();
});

test("the console copies records to another topic with their keys and headers, and the copy can be cancelled", async () => {
  await createTopic("dead-letters", 1);
  await createTopic("repaired", 3);
  const value = "x".repeat(500);
  for (let index = 0; index < 40_000; index++)
    producer.send("dead-letters", {
      key: `k-${index % 9}`,
      value: `${index} ${value}`,
      headers: { reason: "timeout" },
    });
  await producer.flush();
  const page = await openPage("/topics/dead-letters");
  await page.getByRole("button", { name: "Copy to a topic" }).click();
  await page.getByRole("combobox", { name: "Topic" }).fill("repaired");
  await checkAccessibility(page);
  await page.getByRole("button", { name: "Write", exact: true }).click();
  await page.getByRole("button", { name: "Cancel" }).click();
  const status = page.getByRole("dialog").getByRole("status");
  await status.getByText(/^Cancelled: [\d,]+ written$/).waitFor();
  const written = Number((await status.textContent())?.replaceAll(/\D/g, ""));
  const partitions = [0, 1, 2].map((partition) => ({ topic: "repaired", partition }));
  const ends = await kafka.admin().records.offsets(partitions, "latest");
  assert.equal(
    ends.reduce((sum, { offset = 0 }) => sum + offset, 0),
    written,
  );
  await page.getByRole("radio", { name: "The newest" }).check();
  await page.getByLabel("How many").fill("7");
  await page.getByRole("button", { name: "Write", exact: true }).click();
  await status.getByText("7 written", { exact: true }).waitFor();
  await page.getByRole("link", { name: "Show repaired" }).click();
  await page.getByRole("heading", { name: "repaired" }).waitFor();
  await page.locator(".record", { hasText: "39999 " }).click();
  await page.getByRole("complementary").getByText("timeout").waitFor();
  await page.close();
});

test("the first record of a topic can be opened with two key presses", async () => {
  const page = await openPage("/topics/orders");
  await page.getByRole("listbox", { name: "Records" }).and(page.locator(":focus")).waitFor();
  await page.keyboard.press("ArrowUp");
  await page.keyboard.press("Enter");
  await page.getByRole("complementary").getByText("ORD-002999").waitFor();
  await page.close();
});

test("the browser's back button closes the open record, then the search, and then leaves the topic page", async () => {
  const page = await openPage("/topics");
  await page.getByRole("link", { name: "orders", exact: true }).click();
  const details = page.getByRole("complementary", { name: "The record" });
  for (const isByButton of [true, false]) {
    await searchFor(page, "ORD-00299");
    await page.getByText(/^10 found/).waitFor();
    await page.locator(".record").nth(1).click();
    await page.locator(".record").nth(3).click();
    await details.getByText("ORD-002996").waitFor();
    await (isByButton ? page.getByRole("button", { name: "Close the record" }).click() : page.goBack());
    await details.waitFor({ state: "detached" });
    await page.getByText(/^10 found/).waitFor();
    await (isByButton ? page.getByRole("button", { name: "All records" }).click() : page.goBack());
    await page.getByText(/^10 found/).waitFor({ state: "detached" });
  }
  await page.goBack();
  await page.getByRole("heading", { name: "Topics" }).waitFor();
  await page.close();
});
