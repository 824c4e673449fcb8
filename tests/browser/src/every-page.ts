/** The pages that every cluster has, for tests that look at all of them during a fault. */
import assert from "node:assert/strict";
import { setTimeout } from "node:timers/promises";
import type { Kafka } from "@samsa/client";
import type { Page } from "playwright-core";

/** By path, a text that the page shows once it has its data. `createSubjects` creates what they name. */
export const everyPage: Readonly<Record<string, string>> = {
  "/": "Brokers",
  "/flow": "billing",
  "/topics": "orders",
  "/topics/orders": "partitions",
  "/topics/orders/settings": "cleanup.policy",
  "/groups": "billing",
  "/groups/billing": "Partitions",
  "/queues": "There is no queue yet",
  "/cluster": "Controllers",
  "/cluster/1": "Disks",
};

/** The topic `orders` has one record in each partition, and the group `billing` has read none. */
export async function createSubjects(kafka: Kafka, assignments: readonly (readonly number[])[]): Promise<void> {
  const admin = kafka.admin();
  await admin.topics.create([{ name: "orders", assignments }]);
  await using producer = kafka.producer();
  for (const partition of assignments.keys()) await producer.send("orders", { partition, value: `order ${partition}` });
  await admin.groups.alterOffsets(
    "billing",
    assignments.map((_, partition) => ({ topic: "orders", partition, offset: 0 })),
  );
}

/** The browser logs each failed request, which these tests cause on purpose. Uncaught errors still fail the file. */
export function allowFailedRequests(page: Page): Page {
  page.removeAllListeners("console");
  return page;
}

/** Goes to a path as a link does, without loading the page again. */
export function navigate(page: Page, path: string): Promise<void> {
  return page.evaluate((to) => history.pushState(null, "", to), path);
}

/** Opens a tab in the process of `opener`, which costs a fraction of a page of its own. Its errors go to `errors`. */
export async function openTab(opener: Page, path: string, errors: Error[]): Promise<Page> {
  const [tab] = await Promise.all([opener.waitForEvent("popup"), opener.evaluate((to) => void window.open(to), path)]);
  tab.on("pageerror", (error) => errors.push(error));
  await tab.waitForLoadState();
  return tab;
}

/** Headless tabs are always visible. One that believes to be hidden sends no requests. */
export function setVisible(page: Page, isVisible: boolean): Promise<void> {
  return page.evaluate(
    (value) => {
      Object.defineProperty(document, "visibilityState", { value, configurable: true });
      Object.defineProperty(document, "hidden", { value: value === "hidden", configurable: true });
      document.dispatchEvent(new Event("visibilitychange", { bubbles: true }));
    },
    isVisible ? "visible" : "hidden",
  );
}

const textTimeoutMs = 60_000;
const textPollMs = 200;

/** Waits until a part of the page has one text and lacks the other. A failure shows what it has. */
export async function waitForText(page: Page, has: RegExp, lacks?: RegExp, part = "main"): Promise<void> {
  const endMs = performance.now() + textTimeoutMs;
  // Locators cost too much if dozens of tabs wait at once.
  for (; ; await setTimeout(textPollMs)) {
    const text = await page.evaluate((selector) => document.querySelector(selector)?.textContent ?? "", part);
    if (new RegExp(has, "s").test(text) && !lacks?.test(text)) return;
    assert(performance.now() < endMs, `expected ${has} without ${lacks?.exec(text)?.[0]} in: ${text}`);
  }
}
