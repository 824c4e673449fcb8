/** The pages that every cluster has, for tests that look at all of them during a fault. */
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
