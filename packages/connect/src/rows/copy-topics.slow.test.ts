/** How long the topics of a copy keep each change, on clusters with different defaults. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { startNode } from "samsa";
import { source } from "../connector/index.ts";
import { openTestWorker, waitUntil } from "../testing/open-worker.ts";

const days = (count: number): string => String(count * 86_400_000);
const database = source({
  config: { profile: "string" },
  async *read({ name, sleep }) {
    yield { records: [{ topic: name, key: { value: 1 }, value: { value: 1 } }], offset: {} };
    for (;;) await sleep(60_000);
  },
});

async function startCluster(properties: Record<string, string>) {
  const node = await startNode({ properties });
  const opened = await openTestWorker(node.bootstrapServers, { builtIn: { database } });
  return {
    kafka: opened.kafka,
    /** Returns the cleanup policy and the minimum lag of the connector's topic. */
    async copy(name: string, settings = {}): Promise<unknown[]> {
      await opened.worker.configure(name, { "connector.class": "database", profile: "copy", ...settings });
      await waitUntil(opened.kafka, () => opened.worker.storage.offsets.get(name, {}) !== undefined);
      const [found] = await opened.kafka.admin().configs.describe([{ type: "topic", name }]);
      const settingOf = (key: string) => found?.configs?.find((each) => each.name === key)?.value;
      return [settingOf("cleanup.policy"), settingOf("min.compaction.lag.ms")];
    },
    async [Symbol.asyncDispose]() {
      await opened[Symbol.asyncDispose]();
      await node.stop();
    },
  };
}

for (const [properties, lag] of [
  [{ "log.retention.hours": "1" }, days(7)],
  [{ "log.retention.hours": "720" }, days(30)],
  [{ "log.retention.ms": "-1" }, "9223372036854775807"],
  [{ "log.retention.hours": "720", "log.cleaner.max.compaction.lag.ms": days(1) }, days(30)],
] as const)
  test(`with ${JSON.stringify(properties)}, a new topic is compacted after ${lag} ms`, async () => {
    await using cluster = await startCluster(properties);
    assert.deepEqual(await cluster.copy("new"), ["compact", lag]);
  });

test("a lag that the user has stated stays, and so does that of a topic with records", async () => {
  await using cluster = await startCluster({ "log.retention.hours": "720" });
  const stated = { "topic.creation.default.min.compaction.lag.ms": days(7) };
  assert.deepEqual(await cluster.copy("stated", stated), ["compact", days(7)]);
  const configs = { "cleanup.policy": "compact", "min.compaction.lag.ms": days(7) };
  await cluster.kafka.admin().topics.create([{ name: "earlier", configs }]);
  await cluster.kafka.producer().send("earlier", { key: "1", value: "1" });
  assert.deepEqual(await cluster.copy("earlier"), ["compact", days(7)]);
});
