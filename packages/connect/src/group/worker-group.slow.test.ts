/** Tasks that move while workers join the group. */
import { test } from "node:test";
import { startNode } from "samsa";
import { sink } from "../connector/index.ts";
import { openTestWorker, waitUntil } from "../testing/open-worker.ts";

test("a task that is assigned and revoked while its worker stops another one runs at the new worker", async () => {
  const [writing, written] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  const slow = sink({
    config: {},
    write() {
      writing.resolve();
      return written.promise;
    },
  });
  const options = { connectors: { slow }, sessionTimeoutMs: 3000 };
  await using node = await startNode({ properties: { "group.min.session.timeout.ms": "1000" } });
  await using first = await openTestWorker(node.bootstrapServers, options);
  const { worker, kafka } = first;
  const config = { "connector.class": "slow", topics: "orders" };
  await kafka.producer().send("orders", { value: "1" });
  await worker.configure("slow", config);
  await writing.promise;
  await worker.configure("slow", { ...config, "tasks.max": "2" });
  await waitUntil(kafka, () => worker.group.tasksOf("slow").length === 2);
  await using second = await openTestWorker(node.bootstrapServers, { ...options, port: 8084 });
  await waitUntil(kafka, () => worker.group.workers.length === 2);
  written.resolve();
  await waitUntil(kafka, () => second.worker.group.tasksOf("slow").length === 1);
  await second.reaches("slow", "RUNNING", 1);
});
