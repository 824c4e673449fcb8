/** A partition without a leader does not stop the work on the others. */
import assert from "node:assert/strict";
import { mkdtempDisposableSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import type { Kafka } from "@samsa/client";
import { type RunningNode, startNode } from "samsa";
import { sink } from "../connector/index.ts";
import { openTestWorker, type TestWorker, waitUntil } from "../testing/open-worker.ts";
import { fastMirrorSettings } from "../testing/two-clusters.ts";

let sourceNode: RunningNode;
let targetNode: RunningNode;
let source: TestWorker;
let target: TestWorker;
before(async () => {
  [sourceNode, targetNode] = await Promise.all([startNode(), startNode()]);
  const connectors = { discard: sink({ config: {}, write() {} }) };
  source = await openTestWorker(sourceNode.bootstrapServers, { connectors });
  target = await openTestWorker(targetNode.bootstrapServers);
  await Promise.all([createTopic(sourceNode, source.kafka, 1), createTopic(targetNode, target.kafka, 2)]);
  await source.kafka.producer().send("orders", { partition: 0, value: "0" });
});
after(async () => {
  await Promise.all([source, target].map((each) => each[Symbol.asyncDispose]()));
  await Promise.all([sourceNode.stop(), targetNode.stop()]);
});

const partitions = [0, 1, 2].map((partition) => ({ topic: "orders", partition }));

/** The groups have offsets for all partitions, and the only replica of `offline` is on a stopped broker. */
async function createTopic(node: RunningNode, kafka: Kafka, offline: number): Promise<void> {
  const { cluster, groups, topics } = kafka.admin();
  // The coordinators' topics must be on the first broker.
  await groups.offsets("billing");
  await kafka.producer({ transactionalId: "first" }).transaction(() => {});
  using directory = mkdtempDisposableSync(join(tmpdir(), "samsa-offline-"));
  const ids = `cluster.id=${(await cluster.describe()).clusterId}\nnode.id=2\ndirectory.id=IV1MIkxgTTGZqEoyYw3rmQ`;
  writeFileSync(join(directory.path, "meta.properties"), `version=1\n${ids}\n`);
  const properties = {
    "node.id": "2",
    "process.roles": "broker",
    listeners: "PLAINTEXT://127.0.0.1:0",
    "controller.quorum.voters": `1@127.0.0.1:${node.controllerPort}`,
  };
  await using _second = await startNode({ directory: directory.path, properties });
  const assignments = partitions.map(({ partition }) => [partition === offline ? 2 : 1]);
  await topics.create([{ name: "orders", assignments }]);
  const offsets = partitions.map((each) => ({ ...each, offset: 0 }));
  for (const group of ["billing", "connect-resumed"])
    await waitUntil(kafka, async () => (await groups.alterOffsets(group, offsets)).every(({ error }) => !error));
}

test("sinks with and without offsets that start while a partition is offline write the other partitions", async () => {
  const names = ["resumed", "new"];
  for (const name of names) await source.worker.configure(name, { "connector.class": "discard", topics: "orders" });
  await waitUntil(source.kafka, () => names.every((name) => source.worker.counts(name)[0]?.records === 1));
});

test("the offsets of a sink include that of an offline partition", async () => {
  const config = { "connector.class": "discard", topics: "orders", "consumer.override.group.id": "billing" };
  await source.worker.configure("stopped", config, { initialState: "STOPPED" });
  const connector = source.worker.storage.configurations.get("stopped");
  assert.ok(connector);
  assert.equal((await source.worker.offsets.of(connector, "sink")).length, 3);
});

test("a new mirror copies the offsets of a group while other partitions are offline in both clusters", async () => {
  const { worker, kafka } = target;
  await source.kafka.admin().groups.alterOffsets("billing", [{ topic: "orders", partition: 0, offset: 1 }]);
  await worker.configure("old", {
    ...fastMirrorSettings,
    "source.cluster.bootstrap.servers": sourceNode.bootstrapServers,
  });
  const { groups } = kafka.admin({ brokerTimeoutMs: 1000 });
  await waitUntil(kafka, async () => (await groups.offsets("billing").catch(() => []))[0]?.offset === 1);
  await waitUntil(kafka, () =>
    /orders-1 is not copied yet/.test(worker.storage.statuses.tasks("old").get(0)?.trace ?? ""),
  );
});
