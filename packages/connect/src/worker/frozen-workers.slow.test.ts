/** Sinks of a worker that was out of its group, while another worker may have run its tasks. */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import type { Kafka } from "@samsa/client";
import { type RunningNode, startNode } from "samsa";
import { sink } from "../connector/index.ts";
import { rowSinkSettings } from "../connectors/row-changes/row-settings.ts";
import { rowSink } from "../rows/row-sink.ts";
import { openTestWorker, waitUntil } from "../testing/open-worker.ts";

let node: RunningNode;
before(async () => {
  node = await startNode();
});
after(() => node.stop());

/** As at the end of their sessions. */
async function removeMembers(kafka: Kafka, groupId: string): Promise<void> {
  const { groups } = kafka.admin();
  const [group] = await groups.describe([groupId]);
  assert(group !== undefined && group.error === undefined);
  await groups.removeMembers(
    groupId,
    group.members.map(({ memberId }) => ({ memberId })),
  );
}

test("a sink discards the records that it fetched before its worker was removed from the group", async () => {
  const written: unknown[] = [];
  const collector = sink({ config: {}, write: (records) => void written.push(...records.map(({ offset }) => offset)) });
  await using opened = await openTestWorker(node.bootstrapServers, { connectors: { collector } });
  const { worker, kafka } = opened;
  const { group } = worker;
  const confirmed = group.confirmed.bind(group);
  const [waiting, back] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  group.confirmed = (...parameters) => {
    waiting.resolve();
    return back.promise.then(() => confirmed(...parameters));
  };
  await kafka.producer().send("waited", { value: "old" });
  await worker.configure("waited", { "connector.class": "collector", topics: "waited" });
  await waiting.promise;
  // Another worker has run the task, and has left again.
  await kafka.producer().send("waited", { value: "new" });
  await removeMembers(kafka, "connect-waited");
  await kafka.admin().groups.alterOffsets("connect-waited", [{ topic: "waited", partition: 0, offset: 2 }]);
  const { workers } = group;
  await removeMembers(kafka, "connect-cluster");
  await waitUntil(kafka, () => group.workers !== workers);
  back.resolve();
  await kafka.producer().send("waited", { value: "next" });
  await waitUntil(kafka, () => written.includes(2));
  assert.deepEqual(written, [2]);
  await worker.delete("waited");
});

for (const [name, what] of [
  ["late", "completes"],
  ["partial", "reaches its target but fails"],
] as const)
  test(`a row has its newest value again if a stalled write ${what} after another worker took over`, async () => {
    const [writing, back] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    const written: number[] = [];
    let writes = 0;
    const rows = rowSink(
      { formatSetting: "topics" },
      {
        config: rowSinkSettings,
        open: () => ({
          async write(records) {
            const isFirst = writes++ === 0;
            writing.resolve();
            if (isFirst) await back.promise;
            written.push(...records.map(({ offset }) => offset));
            if (isFirst && name === "partial") throw new Error("The connection is closed.");
          },
        }),
      },
    );
    await using opened = await openTestWorker(node.bootstrapServers, { connectors: { rows } });
    const { worker, kafka } = opened;
    await kafka.producer().send(name, { key: "1", value: '{"id":1}' });
    await worker.configure(name, { "connector.class": "rows", topics: name });
    await writing.promise;
    await kafka.producer().send(name, { key: "1", value: null });
    // Another worker has written both records, and has left again.
    await removeMembers(kafka, `connect-${name}`);
    await kafka.admin().groups.alterOffsets(`connect-${name}`, [{ topic: name, partition: 0, offset: 2 }]);
    const { workers } = worker.group;
    await removeMembers(kafka, "connect-cluster");
    await waitUntil(kafka, () => worker.group.workers !== workers);
    back.resolve();
    await waitUntil(kafka, () => written.includes(1));
    // The repair happens once.
    await kafka.producer().send(name, { key: "2", value: '{"id":2}' });
    await waitUntil(kafka, () => written.includes(2));
    assert.deepEqual(written, [0, 0, 1, 2]);
    assert.deepEqual(worker.problems, []);
    await worker.delete(name);
  });
