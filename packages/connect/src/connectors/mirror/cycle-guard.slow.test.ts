/** The status says when records can return to the cluster that they came from. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { startNode } from "samsa";
import type { StringMap } from "../../storage/configurations.ts";
import { openTestWorker, raisesAndEnds, type TestWorker, waitUntil } from "../../testing/open-worker.ts";
import { fastMirrorSettings, openMirrorTestClusters } from "../../testing/two-clusters.ts";
import { encodeHeartbeat } from "./mirror-records.ts";

const traceOf = ({ worker }: TestWorker, name: string): string =>
  worker.storage.statuses.tasks(name).get(0)?.trace ?? "";

async function write({ kafka }: Pick<TestWorker, "kafka">, topic: string, value: string): Promise<void> {
  await kafka.admin().topics.create([{ name: topic, partitions: 1 }]);
  await using producer = kafka.producer();
  await producer.send(topic, { value });
}

test("a mirror reports records that it copies back, once after each run of the opposite mirror", async () => {
  await using firstNode = await startNode();
  await using secondNode = await startNode();
  await using first = await openTestWorker(firstNode.bootstrapServers);
  await using second = await openTestWorker(secondNode.bootstrapServers);
  const from = ({ bootstrapServers }: typeof firstNode, more?: StringMap): StringMap => ({
    ...fastMirrorSettings,
    "source.cluster.bootstrap.servers": bootstrapServers,
    ...more,
  });
  const stop = async (target: TestWorker): Promise<void> => {
    await target.worker.setTarget("copy", "STOPPED");
    await target.reaches("copy", "STOPPED");
  };
  await write(first, "orders", "1");
  await second.worker.configure("copy", from(firstNode));
  await second.read("orders", 1);
  await stop(second);
  await first.worker.configure("copy", from(secondNode, { "consumer.auto.offset.reset": "latest" }));
  await waitUntil(first.kafka, () => first.worker.storage.offsets.of("copy").some(({ offset }) => offset.topic_id));
  await write(second, "orders", "2");
  await first.read("orders", 2);
  assert.equal(traceOf(first, "copy"), "");
  await stop(first);
  await second.worker.setTarget("copy", "STARTED");
  assert.equal((await second.read("orders", 3)).map(({ value }) => value).join(), "1,2,2");
  await waitUntil(second.kafka, () => /orders was copied from this cluster .* twice/.test(traceOf(second, "copy")));
  await stop(second);
  await second.worker.setTarget("copy", "STARTED");
  await write(first, "orders", "3");
  await second.read("orders", 4);
  assert.match(traceOf(second, "copy"), /twice/);
  await second.worker.restart({ connector: "copy", includeTasks: true, onlyFailed: false });
  await waitUntil(second.kafka, () => traceOf(second, "copy") === "");
  await write(first, "orders", "4");
  await second.read("orders", 5);
  assert.equal(traceOf(second, "copy"), "");
});

test("a mirror that may not read the source's heartbeats reports that it cannot find cycles", async () => {
  const properties = {
    "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
    "allow.everyone.if.no.acl.found": "true",
  };
  await using clusters = await openMirrorTestClusters(() => startNode({ properties }));
  const { source, target } = clusters;
  const acl = {
    ...({ resourceType: "TOPIC", patternType: "LITERAL", resourceName: "heartbeats" } as const),
    ...({ principal: "User:other", host: "*", permissionType: "ALLOW", operation: "READ" } as const),
  };
  await source.admin().acls.create([acl]);
  await clusters.mirror("blind", {});
  await waitUntil(target.kafka, () => /Grant READ on the topic heartbeats/.test(traceOf(target, "blind")));
  await raisesAndEnds(target, "blind", "mirror-unguarded", () =>
    source.admin().acls.create([{ ...acl, principal: "User:ANONYMOUS" }]),
  );
  await waitUntil(target.kafka, () => traceOf(target, "blind") === "");
});

test("a mirror with DefaultReplicationPolicy copies an application's topic heartbeats", async () => {
  await using clusters = await openMirrorTestClusters(startNode);
  await write({ kafka: clusters.source }, "heartbeats", "alive");
  await clusters.mirror("old", { "replication.policy.class": "DefaultReplicationPolicy" });
  const { kafka, read } = clusters.target;
  await waitUntil(kafka, async () => (await kafka.admin().topics.list()).some(({ name }) => name === "old.heartbeats"));
  assert.equal((await read("old.heartbeats", 1))[0]?.value, "alive");
});

test("a mirror reports that it cannot find cycles if new heartbeats have old timestamps", async () => {
  await using clusters = await openMirrorTestClusters(startNode);
  const { source, target } = clusters;
  const { clusterId } = await source.admin().cluster.describe();
  const timestampMs = source.cluster.world.clock.nowMs() - 60_000;
  const heartbeat = encodeHeartbeat({ source: "other", target: clusterId ?? "", timestampMs });
  await source.producer().send("heartbeats", heartbeat);
  await write({ kafka: source }, "orders", "1");
  await clusters.mirror("ahead", {});
  await target.read("orders", 1);
  assert.equal(traceOf(target, "ahead"), "");
  await source.producer().send("heartbeats", heartbeat);
  await waitUntil(target.kafka, () => /Synchronize the clocks/.test(traceOf(target, "ahead")));
});

test("a mirror with DefaultReplicationPolicy reports and skips a topic whose copies keep returning", async () => {
  await using clusters = await openMirrorTestClusters(startNode);
  const { source, target } = clusters;
  const copied = ["B.B.B.B.own", "B.B.orders", "B.orders", "orders"];
  await source.admin().topics.create([...copied, "B.B.B.orders"].map((name) => ({ name, partitions: 1 })));
  await clusters.mirror("B", { "replication.policy.class": "DefaultReplicationPolicy" });
  await waitUntil(target.kafka, () => /^B.B.B.orders is not copied/.test(traceOf(target, "B")));
  const names = (await target.kafka.admin().topics.list()).map(({ name }) => name);
  assert.deepEqual(
    names.filter((name) => /orders|own/.test(name)).toSorted(),
    copied.map((name) => `B.${name}`),
  );
});
