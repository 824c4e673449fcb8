/** Groups get offsets at which they skip no copied record, whatever their `auto.offset.reset` is. */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { startNode } from "samsa";
import { waitUntil } from "../../../testing/open-worker.ts";
import { type MirrorTestClusters, openMirrorTestClusters } from "../../../testing/two-clusters.ts";

let clusters: MirrorTestClusters;
before(async () => {
  clusters = await openMirrorTestClusters(startNode);
});
after(() => clusters[Symbol.asyncDispose]());

/** A copy has the timestamp of its original. */
const timestamp = Date.now();

async function write(topic: string, values: readonly (string | null)[]): Promise<void> {
  await clusters.source.admin().topics.create([{ name: topic, partitions: 1 }]);
  await using producer = clusters.source.producer();
  await Promise.all(values.map((value) => producer.send(topic, { value, timestamp })));
}

/** Each group has the name of its topic. */
const commit = (topic: string, offset: number) =>
  clusters.source.admin().groups.alterOffsets(topic, [{ topic, partition: 0, offset }]);

function groupReaches(group: string, offset: number | undefined): Promise<void> {
  const { kafka } = clusters.target;
  return waitUntil(kafka, async () => (await kafka.admin().groups.offsets(group))[0]?.offset === offset);
}

test("a group that has read everything stays within the log when the copy's last marker is deleted", async () => {
  await write("idle", ["0", "1"]);
  await commit("idle", 2);
  await clusters.mirror("idle", { topics: "idle" });
  await groupReaches("idle", 2);
  await clusters.target.read("idle", 2);
  const [deleted] = await clusters.target.kafka.admin().records.delete([{ topic: "idle", partition: 0, offset: 3 }]);
  assert.equal(deleted?.error, undefined);
  await groupReaches("idle", 3);
});

test("a group with unread records in a copy without offset syncs begins at the start of the copy", async () => {
  await write("unsynced", ["0", "1", null]);
  // The last record of a run provides its sync.
  await clusters.mirror("unsynced", {
    topics: "unsynced",
    transforms: "drop",
    "transforms.drop.type": "Filter",
    "transforms.drop.predicate": "tombstone",
    predicates: "tombstone",
    "predicates.tombstone.type": "RecordIsTombstone",
  });
  await clusters.target.read("unsynced", 2);
  await commit("unsynced", 1);
  await groupReaches("unsynced", 0);
});

test("a mirror that is paused during a transaction writes the offset syncs of its records", async () => {
  const { kafka, worker, reaches } = clusters.target;
  const partitions = [{ topic: "paused", partition: 0 }];
  const end = async () => (await kafka.admin().records.offsets(partitions, "latest"))[0]?.offset ?? 0;
  await write("paused", new Array<string>(30_000).fill("x"));
  await clusters.mirror("paused", { topics: "paused" });
  await waitUntil(kafka, async () => (await end()) > 0);
  await worker.setTarget("paused", "PAUSED");
  await reaches("paused", "PAUSED", 0);
  await worker.storage.ofSources.caughtUp();
  const last = Number(worker.storage.offsets.get("paused", { cluster: "paused", ...partitions[0] })?.offset);
  let [count, copy] = [0, 0];
  for await (const { offset } of kafka.consumer({ topics: "paused", from: "earliest" })) {
    copy = offset;
    if (count++ === last) break;
  }
  await commit("paused", last);
  await worker.setTarget("paused", "STARTED");
  await groupReaches("paused", copy);
});

test("a group whose next records only the source still has begins at the start of the copy, and is reported", async () => {
  const { kafka, worker, read } = clusters.target;
  const topics = ["expired", "shortened"];
  const deleted = topics.map((topic) => ({ topic, partition: 0, offset: 3 }));
  for (const topic of topics) await write(topic, ["0", "1", "2", "3"]);
  await clusters.mirror("shortened", { topics: topics.join() });
  for (const topic of topics) await read(topic, 4);
  for (const topic of topics) await commit(topic, 1);
  for (const topic of topics) await groupReaches(topic, 1);
  await clusters.source.admin().records.delete(deleted.slice(0, 1));
  await kafka.admin().records.delete(deleted);
  await groupReaches("shortened", 3);
  const trace = () => worker.storage.statuses.tasks("shortened").get(0)?.trace ?? "";
  await waitUntil(kafka, () => /group shortened .* before offset 3 of shortened-0/.test(trace()));
  assert.doesNotMatch(trace(), /expired/);
  await groupReaches("expired", 1);
});

test("a moved group with offsets in an open transaction does not delay the other groups", async () => {
  const topics = ["moved", "waiting"];
  for (const topic of topics) await write(topic, ["0", "1", "2"]);
  await commit("moved", 1);
  await clusters.mirror("moved", { topics: topics.join() });
  await groupReaches("moved", 1);
  await using producer = clusters.target.kafka.producer({ transactionalId: "moved" });
  await producer.transaction(async (transaction) => {
    const group = { groupId: "moved", memberId: "", instanceId: null, generation: -1 };
    await transaction.commitOffsets(group, [{ topic: "moved", partition: 0, offset: 2 }]);
    for (const offset of [1, 2, 3]) {
      await commit("waiting", offset);
      await groupReaches("waiting", offset);
    }
  });
});

test("after a move back, the status names a group until its offset can be translated", async () => {
  const { kafka, worker } = clusters.target;
  await write("back", ["0", "1"]);
  await commit("back", 2);
  await kafka.admin().topics.create([{ name: "back", partitions: 1 }]);
  for (const value of ["0", "1"]) await kafka.producer().send("back", { value, timestamp });
  const partition = { topic: "back", partition: 0 };
  await kafka.admin().groups.alterOffsets("back", [{ ...partition, offset: 1 }]);
  for (const each of [kafka, clusters.source])
    await each.admin().groups.alterOffsets("done", [{ ...partition, offset: 2 }]);
  await clusters.mirror("back", { topics: "back", "consumer.auto.offset.reset": "latest" });
  const trace = () => worker.storage.statuses.tasks("back").get(0)?.trace ?? "";
  await waitUntil(kafka, () => /group back may read records of back-0 again/.test(trace()));
  assert.doesNotMatch(trace(), /done/);
  await waitUntil(kafka, () => worker.storage.offsets.of("back").some(({ offset }) => offset.topic_id));
  await write("back", ["2"]);
  await groupReaches("back", 2);
  await waitUntil(kafka, () => trace() === "");
});

test("after a move back, a group that has read everything before a marker is not set to the start", async () => {
  const { kafka, worker } = clusters.target;
  await write("marked", []);
  await using producer = clusters.source.producer({ transactionalId: "marked" });
  await producer.transaction((transaction) => transaction.send("marked", { value: "0" }));
  await kafka.admin().topics.create([{ name: "marked", partitions: 1 }]);
  await kafka.producer().send("marked", { value: "0" });
  await clusters.mirror("marked", { topics: "marked,next", "consumer.auto.offset.reset": "latest" });
  await waitUntil(kafka, () => worker.storage.offsets.of("marked").some(({ offset }) => offset.offset === 1));
  await commit("marked", 1);
  await write("next", ["0", "1"]);
  for (const offset of [1, 2]) {
    await commit("next", offset);
    await groupReaches("next", offset);
  }
  assert.deepEqual(await kafka.admin().groups.offsets("marked"), []);
});
