/** The lag of a connector is exact or unknown, and never 0 while records wait. */
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: references to secrets
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { type RunningNode, startNode } from "samsa";
import { ConfigurationRefused, type SourceLag, sink, source } from "../connector/index.ts";
import { SourceLagTracker } from "../tasks/source-lag.ts";
import { createEmptyTaskMetrics } from "../tasks/task-context.ts";
import { openTestWorker, type TestWorker, waitUntil } from "../testing/open-worker.ts";

const failure = Promise.withResolvers<never>();
let report: ((lag: SourceLag) => void) | undefined;
const connectors = {
  reporting: source({
    config: {},
    async *read(context) {
      report = context.report;
      yield await failure.promise;
    },
  }),
  failing: sink({ config: {}, write: () => Promise.reject(new ConfigurationRefused("The target is gone.")) }),
};

const secrets = { env: (name: string) => name.toLowerCase(), file: async () => undefined };

let node: RunningNode;
let opened: TestWorker;
before(async () => {
  node = await startNode();
  opened = await openTestWorker(node.bootstrapServers, { connectors, secrets });
});
after(async () => {
  await opened[Symbol.asyncDispose]();
  await node.stop();
});

test("a source's lag includes the records that are read and not committed", () => {
  const counts = createEmptyTaskMetrics();
  const lag = new SourceLagTracker(counts);
  lag.setUncommitted(3);
  assert.equal(counts.behindRecords, undefined);
  lag.report({ behindBytes: 0 });
  assert.equal(counts.behindRecords, 3);
  lag.report({ behindRecords: 4 });
  assert.equal(counts.behindRecords, 7);
});

test("a source's status shows a reported problem until the problem is cleared, and shows unknown lag after a failure", async () => {
  const { worker, kafka } = opened;
  await worker.configure("in", { "connector.class": "reporting" });
  await waitUntil(kafka, () => report !== undefined);
  const status = () => worker.storage.statuses.tasks("in").get(0);
  report?.({ behindRecords: 0, problem: "The folder is missing." });
  await waitUntil(kafka, () => status()?.state === "RUNNING" && status()?.trace === "The folder is missing.");
  report?.({ problem: null });
  await waitUntil(kafka, () => status()?.trace === undefined);
  assert.equal(worker.counts("in")[0]?.behindRecords, 0);
  failure.reject(new ConfigurationRefused("The source is gone."));
  await opened.reaches("in", "FAILED", 0);
  report?.({ behindRecords: 0 });
  assert.equal(worker.counts("in")[0]?.behindRecords, undefined);
});

test("the lag of a sink without committed offsets is all records of its topics", async () => {
  const { worker, kafka } = opened;
  await kafka.admin().topics.create([{ name: "rows", partitions: 2 }]);
  await using producer = kafka.producer();
  for (const partition of [0, 1, 1]) await producer.send("rows", { value: "1", partition });
  await worker.configure("out", { "connector.class": "failing", topics: "rows, missing" }, { initialState: "STOPPED" });
  assert.equal((await worker.offsets.behind(worker.connector("out"))).records, 3);
});

test("the lag and the offsets of a sink use the group and the topics that config providers resolve", async () => {
  const { worker, kafka } = opened;
  await using producer = kafka.producer();
  for (const value of "abc") await producer.send("named", { value });
  const { groups } = kafka.admin();
  await groups.alterOffsets("readers", [{ topic: "named", partition: 0, offset: 1 }]);
  const config = {
    "connector.class": "failing",
    topics: "${env:NAMED}",
    "consumer.override.group.id": "${env:READERS}",
  };
  await worker.configure("resolved", config, { initialState: "STOPPED" });
  const connector = worker.connector("resolved");
  assert.equal((await worker.offsets.behind(connector)).records, 2);
  assert.equal((await worker.offsets.of(connector, "sink")).length, 1);
  await worker.offsets.change(connector, "sink", undefined);
  assert.deepEqual(await groups.offsets("readers"), []);
});

test("a pattern leaves out the topics of services, also those of a worker with other names", async () => {
  const read = new Set<string>();
  const noting = sink({
    config: {},
    async write(records) {
      for (const { topic } of records) read.add(topic);
    },
  });
  await using own = await startNode({ topics: { orders: 1, "connect-configs": 1, "_samsa-sql-a-statements": 1 } });
  await using other = await openTestWorker(own.bootstrapServers, { connectors: { noting }, topicPrefix: "team-" });
  const { worker, kafka } = other;
  await using producer = kafka.producer();
  for (const topic of ["connect-configs", "_samsa-sql-a-statements", "orders"])
    await producer.send(topic, { value: "1" });
  await worker.configure("all", { "connector.class": "noting", "topics.regex": ".*" });
  await waitUntil(kafka, async () => (await worker.offsets.behind(worker.connector("all"))).records === 0);
  assert.deepEqual([...read], ["orders"]);
  await worker.configure("named", { "connector.class": "noting", topics: "connect-configs" });
  await waitUntil(kafka, () => read.has("connect-configs"));
});
