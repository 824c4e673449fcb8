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

async function write(topic: string, values: readonly (string | null)[]): Promise<void> {
  await clusters.source.admin().topics.create([{ name: topic, partitions: 1 }]);
  await using producer = clusters.source.producer();
  await Promise.all(values.map((value) => producer.send(topic, { value })));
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
