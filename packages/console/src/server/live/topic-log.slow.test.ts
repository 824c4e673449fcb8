/** The log of a topic on a real node. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { offsetsAtTime } from "../operations/records/offsets-at-time.ts";
import { topicTimes } from "../operations/records/topic-times.ts";
import { type ConsoleTestNode, startConsoleTestNode } from "../testing/console-node.ts";
import { collectFeedStates } from "../testing/follow-feed.ts";
import { type TopicLog, topicLog } from "./topic-log.ts";

let running: ConsoleTestNode;

before(async () => {
  running = await startConsoleTestNode({ topics: { orders: 2, crowded: 1, empty: 1, queued: 1 } });
  const producer = running.context.kafka.producer();
  for (let index = 0; index < 30; index++)
    producer.send("orders", { value: `${index}`, partition: index < 20 ? 0 : 1, timestamp: 1000 + index });
  producer.send("queued", { value: "a job", partition: 0 });
  await producer.flush();
  // Before the first look, because groups are only listed every few seconds.
  const offsets = [{ topic: "queued", partition: 0, offset: 1 }];
  const [outcome] = await running.context.admin.shareGroups.alterOffsets("jobs", offsets);
  assert.equal(outcome?.error, undefined);
});

after(() => running?.[Symbol.asyncDispose]());

test("a topic page's live data has the start and end offsets and the offsets of groups", async () => {
  const { admin } = running.context;
  await admin.records.delete([{ topic: "orders", partition: 0, offset: 5 }]);
  await admin.groups.alterOffsets("billing", [
    { topic: "orders", partition: 0, offset: 12 },
    { topic: "orders", partition: 1, offset: 10 },
  ]);
  const input = { topic: "orders" };
  const states = await collectFeedStates(topicLog, running.context, input, ({ groups }) => groups.groups.length === 1);
  const last = states.at(-1);
  const leader = last?.partitions[0]?.leader;
  assert.deepEqual(last?.partitions, [
    { partition: 0, leader, start: 5, highWatermark: 20, end: 20, segments: undefined },
    { partition: 1, leader, start: 0, highWatermark: 10, end: 10, segments: undefined },
  ]);
  assert.deepEqual(last?.groups.groups, [
    {
      groupId: "billing",
      state: "Empty",
      lag: 8,
      cursors: [
        { partition: 0, offset: 12, lag: 8 },
        { partition: 1, offset: 10, lag: 0 },
      ],
    },
  ]);
});

test("a topic page's live data includes share groups", async () => {
  const isThere = ({ groups }: { readonly groups: { readonly readers: number } }) => groups.readers === 1;
  const states = await collectFeedStates(topicLog, running.context, { topic: "queued" }, isThere);
  assert.deepEqual(states.at(-1)?.groups.readers, 1);
});

test("a topic page's live data covers a thousand groups with few requests", async () => {
  const { kafka, admin } = running.context;
  const count = 1000;
  for (let first = 0; first < count; first += 100)
    await Promise.all(
      Array.from({ length: 100 }, (_, index) =>
        admin.groups.alterOffsets(`group-${first + index}`, [{ topic: "crowded", partition: 0, offset: 0 }]),
      ),
    );
  const before = kafka.statistics().requests;
  const input = { topic: "crowded" };
  const states = await collectFeedStates(topicLog, running.context, input, ({ groups }) => groups.readers === count);
  assert.ok(kafka.statistics().requests - before < 100);
  assert.equal(states.at(-1)?.groups.isWhole, true);
  assert.equal(states.at(-1)?.groups.groups.length, 50);
});

test("a topic page's live data fails when no broker responds, and has another id once the topic is created again", async () => {
  await using other = await startConsoleTestNode({ topics: { kept: 1 } });
  const { topics } = other.context.admin;
  const ids = new Set<string>();
  const read = () => collectFeedStates(topicLog, other.context, { topic: "kept" }, ({ topicId }) => !!ids.add(topicId));
  await read();
  await topics.delete(["kept"]);
  await topics.create([{ name: "kept", partitions: 1 }]);
  await read();
  assert.equal(ids.size, 2);
  let stopping: Promise<void> | undefined;
  const untilFailure = collectFeedStates(topicLog, other.context, { topic: "kept" }, () => {
    stopping ??= other.node.stop();
    return false;
  });
  await assert.rejects(untilFailure, { name: "KafkaError" });
  await stopping;
});

test("a topic page's live data fails at once for a missing topic", async () => {
  await assert.rejects(collectFeedStates(topicLog, running.context, { topic: "missing" }), {
    code: "UNKNOWN_TOPIC_OR_PARTITION",
  });
});

test("the offsets of all partitions can be looked up for a past time", async () => {
  assert.deepEqual(await topicTimes.handle(running.context, { topic: "orders" }), { oldest: 1005, newest: 1029 });
  assert.equal(await topicTimes.handle(running.context, { topic: "empty" }), undefined);
  const past = await offsetsAtTime.handle(running.context, { topic: "orders", times: [0, 1010, 1025, 5000] });
  assert.deepEqual(
    past.map(({ offsets }) => offsets.map(({ offset }) => offset)),
    [
      [5, 0],
      [10, 0],
      [20, 5],
      [20, 10],
    ],
  );
});

test("a tiered topic page's live data distinguishes local and remote offsets", async () => {
  const folder = mkdtempSync(join(tmpdir(), "samsa-console-"));
  const properties = {
    "remote.log.storage.system.enable": "true",
    "rsm.config.storage.backend.class": "io.aiven.kafka.tieredstorage.storage.filesystem.FileSystemStorage",
    "rsm.config.storage.root": folder,
    "remote.log.manager.task.interval.ms": "100",
    "log.retention.check.interval.ms": "100",
  };
  try {
    await using tiered = await startConsoleTestNode({ properties });
    const { kafka, admin } = tiered.context;
    const configs = {
      ...{ "remote.storage.enable": "true", "retention.ms": "-1" },
      ...{ "internal.segment.bytes": "4096", "local.retention.bytes": "4096" },
    };
    await admin.topics.create([{ name: "kept", partitions: 1, configs }]);
    const producer = kafka.producer();
    for (let index = 0; index < 200; index++) await producer.send("kept", { value: "v".repeat(100) });
    const isMoved = ({ partitions }: TopicLog) => (partitions[0]?.stored?.localStart ?? 0) > 0;
    const last = (await collectFeedStates(topicLog, tiered.context, { topic: "kept" }, isMoved)).at(-1)?.partitions[0];
    assert.deepEqual([last?.start, last?.end], [0, 200]);
    const { localStart = 0, end = 0 } = last?.stored ?? {};
    assert(localStart <= end && end < 200, `${localStart} ${end}`);
  } finally {
    rmSync(folder, { recursive: true });
  }
});
