/** The mirror's status names copies that lack records from before its position. */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { startNode } from "samsa";
import { raisesAndEnds, waitUntil } from "../../testing/open-worker.ts";
import { type MirrorTestClusters, openMirrorTestClusters } from "../../testing/two-clusters.ts";
import { MirrorTargetTopics } from "./target-topics.ts";

let clusters: MirrorTestClusters;
before(async () => {
  clusters = await openMirrorTestClusters(startNode);
});
after(() => clusters[Symbol.asyncDispose]());

const traceOf = (name: string): string => clusters.target.worker.storage.statuses.tasks(name).get(0)?.trace ?? "";

async function whileStopped(name: string, work: () => Promise<unknown>): Promise<void> {
  const { worker, reaches } = clusters.target;
  await worker.setTarget(name, "STOPPED");
  await reaches(name, "STOPPED");
  await work();
  await worker.setTarget(name, "STARTED");
}

test("the mirror reports a copy that is deleted while it is stopped or running, and no other", async () => {
  const { kafka, read } = clusters.target;
  const topics = ["kept", "first", "second"];
  for (const topic of topics) await clusters.source.producer().send(topic, { value: "old" });
  await clusters.mirror("copies", { topics: topics.join() });
  for (const topic of topics) await read(topic, 1);
  await whileStopped("copies", () => kafka.admin().topics.delete(["first"]));
  await waitUntil(kafka, () => /The copy of first was deleted/.test(traceOf("copies")));
  await kafka.admin().topics.delete(["second"]);
  await waitUntil(kafka, () => /The copy of second was deleted/.test(traceOf("copies")));
  assert.doesNotMatch(traceOf("copies"), /kept/);
  await raisesAndEnds(clusters.target, "copies", "target-lost");
});

test("a mirror with auto.offset.reset=latest and no topic yet reports one that is created while it is stopped", async () => {
  const { kafka, reaches } = clusters.target;
  await clusters.mirror("early", {
    topics: "later",
    "consumer.auto.offset.reset": "latest",
    "heartbeats.replication.enabled": "false",
  });
  await reaches("early", "RUNNING", 0);
  await whileStopped("early", () => clusters.source.producer().send("later", { value: "missed" }));
  await waitUntil(kafka, () => /earlier records of later-0 are not copied/.test(traceOf("early")));
});

test("a mirror with auto.offset.reset=latest becomes RUNNING if a topic is deleted during its start", async (context) => {
  const { kafka, reaches } = clusters.target;
  const { topics } = clusters.source.admin();
  await topics.create([{ name: "brief", partitions: 2 }]);
  const refreshes = context.mock.method(MirrorTargetTopics.prototype, "require").mock;
  context.mock.method(MirrorTargetTopics.prototype, "allowRecordsOf", async function (this: MirrorTargetTopics) {
    await topics.delete(["brief"]);
    const withoutTopics = () => refreshes.calls.filter((call) => call.this === this && call.arguments[0].length === 0);
    await waitUntil(kafka, () => withoutTopics().length > 1);
  });
  await clusters.mirror("brief", { topics: "brief", "consumer.auto.offset.reset": "latest" });
  await reaches("brief", "RUNNING", 0);
});

test("the mirror does not report a deleted copy if it copies a recreated topic from its start", async () => {
  const { kafka, read } = clusters.target;
  await clusters.source.producer().send("both", { value: "old" });
  await clusters.mirror("both", { topics: "both" });
  await read("both", 1);
  await whileStopped("both", async () => {
    for (const cluster of [kafka, clusters.source]) await cluster.admin().topics.delete(["both"]);
    await clusters.source.admin().topics.create([{ name: "both", partitions: 1 }]);
    await clusters.source.producer().send("both", { value: "new" });
  });
  await waitUntil(kafka, () => /created again/.test(traceOf("both")));
  await read("both", 1);
  assert.doesNotMatch(traceOf("both"), /only new records/);
});
