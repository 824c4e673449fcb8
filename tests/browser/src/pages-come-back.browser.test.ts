/** Pages lose their network, sleep and come back: their loops go on, with each record once and in order. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Page } from "playwright-core";
import { openPagesWithClient } from "./pages-with-client.ts";

declare global {
  var readByPage: string[];
}

const { kafka, gateway, openPage } = await openPagesWithClient();
const producer = kafka.producer();
let topics = 0;

/** Opens a page that reads a new topic. The first record is there. */
async function openReader(group?: string): Promise<{ readonly page: Page; readonly topic: string }> {
  const topic = `prices-${++topics}`;
  await kafka.admin().topics.create([{ name: topic, partitions: 1 }]);
  const page = await openPage("vite");
  await page.evaluate(
    ([name, ofGroup]) => {
      globalThis.readByPage = [];
      const { text } = client;
      const options = {
        topics: name,
        from: "earliest",
        value: text,
        ...(ofGroup !== "" && { group: ofGroup }),
      } as const;
      void (async () => {
        for await (const { value } of kafkaOfPage.consumer(options)) readByPage.push(value);
      })();
    },
    [topic, group ?? ""] as const,
  );
  await producer.send(topic, { value: "0" });
  await has(page, 1);
  return { page, topic };
}

async function has(page: Page, count: number): Promise<void> {
  await page.waitForFunction((length) => readByPage.length >= length, count, { timeout: 30_000 });
}

const upTo = (count: number): string[] => Array.from({ length: count }, (_, index) => String(index));

function lookAt(page: Page): Promise<void> {
  return page.evaluate(() => {
    // A connection that was used a moment ago is not in doubt.
    const { now } = Date;
    Date.now = () => now() + 2000;
    document.dispatchEvent(new Event("visibilitychange"));
  });
}

test("a web page's consumer loses and duplicates nothing across 100 disconnects, network silences and sleeps", async () => {
  const { page, topic } = await openReader();
  const session = await page.context().newCDPSession(page);
  let sent = 1;
  const send = () => Promise.all(Array.from({ length: 5 }, () => producer.send(topic, { value: String(sent++) })));
  for (let round = 1; round <= 100; round++) {
    await send();
    if (round % 10 === 3) {
      gateway.silence();
      await send();
      await lookAt(page);
    } else if (round % 10 === 7) {
      await session.send("Page.setWebLifecycleState", { state: "frozen" });
      await send();
      gateway.cut();
      await session.send("Page.setWebLifecycleState", { state: "active" });
    } else gateway.cut();
    // So that the next round has a connection to break.
    await send();
    await has(page, sent);
  }
  assert.deepEqual(await page.evaluate(() => readByPage), upTo(sent));
  await page.close();
});

for (const group of [undefined, "watchers"]) {
  const who = group === undefined ? "a page" : "a page that is a member of a group";
  test(`${who} reconnects within 5 seconds after it becomes visible, if its connections have gone silent`, async () => {
    const { page, topic } = await openReader(group);
    gateway.silence();
    await producer.send(topic, { value: "1" });
    const startedMs = performance.now();
    await lookAt(page);
    await has(page, 2);
    assert(performance.now() - startedMs < 5000, `it took ${performance.now() - startedMs} ms`);
    assert.deepEqual(await page.evaluate(() => readByPage), upTo(2));
    await page.close();
  });
}

test("the consumer of a frozen web page catches up soon after the page resumes", async () => {
  const { page, topic } = await openReader();
  const session = await page.context().newCDPSession(page);
  await session.send("Page.setWebLifecycleState", { state: "frozen" });
  for (let value = 1; value <= 50; value++) producer.send(topic, { value: String(value) });
  await producer.flush();
  gateway.cut();
  await session.send("Page.setWebLifecycleState", { state: "active" });
  const startedMs = performance.now();
  await has(page, 51);
  assert(performance.now() - startedMs < 5000, `it took ${performance.now() - startedMs} ms`);
  assert.deepEqual(await page.evaluate(() => readByPage), upTo(51));
  await page.close();
});
