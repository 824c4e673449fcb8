/** The status shows what the mirror cannot verify, above all groups at records that no offset sync explains. */
import assert from "node:assert/strict";
import { after, before, type TestContext, test } from "node:test";
import type { Kafka } from "@samsa/client";
import { startNode } from "samsa";
import { raisesAndEnds, waitUntil } from "../../../testing/open-worker.ts";
import { type MirrorTestClusters, openMirrorTestClusters } from "../../../testing/two-clusters.ts";
import { MirrorInternalTopic } from "../internal-topics.ts";
import { decodeCheckpoint, encodeOffsetSync } from "../mirror-records.ts";

let clusters: MirrorTestClusters;
before(async () => {
  clusters = await openMirrorTestClusters(startNode);
});
after(() => clusters[Symbol.asyncDispose]());

const timestamp = Date.now();

/** Each character is a record of another producer. */
async function write(kafka: Kafka, topic: string, values: string): Promise<void> {
  await kafka.admin().topics.create([{ name: topic, partitions: 1 }]);
  for (const value of values) {
    await using producer = kafka.producer();
    await producer.send(topic, { value, timestamp });
  }
}

/** The source has `abcd`, and only the last record has a sync. Topic, group and connector have the same name. */
async function translate(context: TestContext, topic: string, copy: string, offset: number): Promise<void> {
  const { source, target } = clusters;
  await write(source, topic, "abcd");
  await write(target.kafka, `A.${topic}`, copy);
  await write(source, "mm2-offset-syncs.B.internal", "");
  const { key, value } = encodeOffsetSync({ topic, partition: 0, since: 3, upstream: 3, downstream: copy.length - 1 });
  await source.producer().send("mm2-offset-syncs.B.internal", { key, value: value.subarray(0, 16) });
  await commit(topic, offset);
  context.after(() => target.worker.setTarget(topic, "STOPPED"));
  await clusters.mirror(topic, {
    "connector.class": "MirrorCheckpointConnector",
    "source.cluster.alias": "A",
    "target.cluster.alias": "B",
    "sync.group.offsets.enabled": "true",
    groups: topic,
  });
}

const commit = (topic: string, offset: number) =>
  clusters.source.admin().groups.alterOffsets(topic, [{ topic, partition: 0, offset }]);

function statusMatches(name: string, expected: RegExp): Promise<void> {
  const { kafka, worker } = clusters.target;
  return waitUntil(kafka, () => expected.test(worker.storage.statuses.tasks(name).get(0)?.trace ?? ""));
}

test("a group before all syncs is reported until it has passed the copies of earlier producers", async (context) => {
  await translate(context, "slow", "abcd", 2);
  await statusMatches("slow", /group slow may read records of A.slow-0 again/);
  await raisesAndEnds(clusters.target, "slow", "group-not-translated", () => commit("slow", 4));
  const { kafka } = clusters.target;
  await waitUntil(kafka, async () => (await kafka.admin().groups.offsets("slow"))[0]?.offset === 4);
  await statusMatches("slow", /^$/);
});

test("a group whose unread copies have no syncs is reported when they are deleted", async (context) => {
  await translate(context, "cut", "abcd", 0);
  const { records } = clusters.target.kafka.admin();
  await records.delete([{ topic: "A.cut", partition: 0, offset: 1 }]);
  await statusMatches("cut", /group cut may .* miss/);
  await records.delete([{ topic: "A.cut", partition: 0, offset: 3 }]);
  await statusMatches("cut", /group cut has not read records before offset 3/);
  await raisesAndEnds(clusters.target, "cut", "group-skips-records");
});

test("a mirror that starts at the end is RUNNING with stored offsets, and reports what is left out", async () => {
  const { source, target } = clusters;
  await write(source, "late", "ab");
  await write(target.kafka, "late", "aXb");
  await clusters.mirror("late", { topics: "late.*", "consumer.auto.offset.reset": "latest" });
  await target.reaches("late", "RUNNING", 0);
  await target.worker.storage.ofSources.caughtUp();
  assert.equal(target.worker.storage.offsets.of("late").length, 1);
  await write(source, "late", "c");
  await commit("late", 3);
  await waitUntil(target.kafka, async () => (await target.kafka.admin().groups.offsets("late")).length > 0);
  await target.worker.setTarget("late", "PAUSED");
  await target.reaches("late", "PAUSED", 0);
  await write(source, "later", "a");
  await target.worker.setTarget("late", "STARTED");
  await statusMatches("late", /earlier records of later-0 are not copied/);
});

test("a group that passes only a transaction marker gets a checkpoint, which outlasts its syncs", async (context) => {
  const { source, target } = clusters;
  await write(source, "idle", "");
  await using producer = source.producer({ transactionalId: "idle" });
  for (const value of "ab") await producer.transaction((transaction) => transaction.send("idle", { value }));
  await commit("idle", 1);
  context.after(() => target.worker.setTarget("idle", "STOPPED"));
  await clusters.mirror("idle", { topics: "idle", groups: "idle" });
  await waitUntil(target.kafka, async () => (await target.kafka.admin().groups.offsets("idle"))[0]?.offset === 1);
  await commit("idle", 2);
  let upstream = 0;
  const checkpoints = new MirrorInternalTopic(target.kafka, "idle.checkpoints.internal", ({ key, value }) => {
    if (key !== null && value !== null) upstream = decodeCheckpoint({ key, value }).upstream;
  });
  context.after(() => checkpoints.close());
  await waitUntil(target.kafka, async () => {
    await checkpoints.catchUp(context.signal);
    return upstream === 2;
  });
});
