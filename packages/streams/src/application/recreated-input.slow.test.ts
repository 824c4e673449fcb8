/** The offsets that a running application commits after its position has moved backwards. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout } from "node:timers/promises";
import { Kafka, text } from "@samsa/client";
import { commitOffsets, Deadline, fetchCommittedOffsets } from "@samsa/client/internals";
import { startApplicationFixture } from "../../tools/application-fixture.ts";
import { delayJoinUntilTableCatchesUp } from "../dsl/await-table.ts";
import { Builder } from "../index.ts";
import type { InternalRunOptions } from "./options.ts";
import { runWithStateStorage } from "./run.ts";
import { StartOffsets } from "./start-offsets.ts";
import { taskOpenTimeoutMs } from "./tasks/partition-tailers.ts";
import { RepartitionedTableBarrier } from "./tasks/repartitioned-table-barrier.ts";

// The group must not see that a topic is missing, because it would revoke the tasks.
const { node, kafka, directory, createTopics } = await startApplicationFixture({
  "auto.create.topics.enable": "false",
  "group.streams.heartbeat.interval.ms": "5000",
});

async function send(topic: string, count: number): Promise<void> {
  await using producer = kafka.producer();
  await Promise.all(Array.from({ length: count }, () => producer.send(topic, { key: "key", value: "x".repeat(1000) })));
}

async function recreate(topic: string): Promise<void> {
  await kafka.admin().topics.delete([topic]);
  await createTopics({ [topic]: 1 });
}

function start(
  builder: Builder,
  applicationId: string,
  options: Pick<InternalRunOptions, "guarantee" | "commitIntervalMs" | "onRecreated" | "onDeleted" | "world"> = {},
) {
  const names = { brokers: node.bootstrapServers, applicationId, stateDirectory: directory };
  return runWithStateStorage(builder, { ...names, commitIntervalMs: 10, ...options });
}

function forEachRecord(topic: string, call: () => Promise<void> = async () => {}): Builder {
  const builder = new Builder();
  builder.stream(topic, { key: text, value: text }).forEach(call);
  return builder;
}

async function waitUntil(isSo: () => boolean | Promise<boolean>): Promise<void> {
  const signal = AbortSignal.timeout(20_000);
  while (!(await isSo())) await setTimeout(10, undefined, { signal });
}

/** Each application is named like its topic. */
const committedOffset = async (name: string) =>
  (await kafka.admin().groups.offsets(name)).find(({ topic }) => topic === name)?.offset;
const waitForOffset = (name: string, offset: number) => waitUntil(async () => (await committedOffset(name)) === offset);

async function setTransactionVersion(level: number): Promise<void> {
  const change = level === 1 ? "downgrade" : "upgrade";
  const [result] = await kafka.admin().cluster.updateFeatures([{ name: "transaction.version", level, change }]);
  assert.ifError(result?.error);
}

// With version 1, the offsets of a transaction have no topic ids, as with Apache Kafka before 4.4.
for (const [guarantee, version] of [
  ["exactly-once", 1],
  ["exactly-once", 2],
  ["at-least-once", 2],
] as const)
  test(`an ${guarantee} application with a backlog does not commit offsets of a deleted topic for the recreated one (transaction.version ${version})`, async () => {
    const topic = `${guarantee}-${version}`;
    await setTransactionVersion(version);
    await createTopics({ [topic]: 1 });
    await send(topic, 4000);
    let count = 0;
    const builder = forEachRecord(topic, async () => {
      count++;
      await setTimeout(20);
    });
    const reports: string[] = [];
    const onRecreated = (name: string) => void reports.push(name);
    await using application = await start(builder, topic, { guarantee, commitIntervalMs: 5000, onRecreated });
    await waitUntil(() => count > 10);
    await recreate(topic);
    count = 0;
    await waitUntil(() => count > 10);
    await application.close();
    assert.deepEqual([(await committedOffset(topic)) ?? 0, reports], [0, [topic]]);
  });

test("an application commits its offset in a recreated topic that is as long as the deleted one", async () => {
  await createTopics({ same: 1 });
  await using _application = await start(forEachRecord("same"), "same");
  await waitForOffset("same", 0);
  await recreate("same");
  await waitForOffset("same", 0);
});

test("an application whose position was beyond the end commits the new one without a record", async () => {
  await createTopics({ beyond: 1 });
  await kafka.admin().groups.alterOffsets("beyond", [{ topic: "beyond", partition: 0, offset: 9 }]);
  await using _application = await start(forEachRecord("beyond"), "beyond");
  await waitForOffset("beyond", 0);
});

/** Joins a stream with a slow table that it awaits. Each row of the table is the number of its updates. */
async function startJoin(topic: string, results: unknown[], onRecreated = () => {}) {
  await createTopics({ [topic]: 1, [`${topic}-table`]: 1 });
  const builder = new Builder();
  let updates = 0;
  const table = builder
    .stream(`${topic}-table`, { key: text, value: text })
    .mapAsync(() => setTimeout(updates * 1000, String(++updates)), { concurrency: 1, value: text })
    .repartition()
    .toTable();
  delayJoinUntilTableCatchesUp(builder, table, `${topic}-table`);
  builder
    .stream(topic, { key: text, value: text })
    .leftJoin(table, (_value, row) => row)
    .peek((row) => void results.push(row));
  await send(`${topic}-table`, 1);
  await send(topic, 1);
  // A transaction would wait for the slow step, so the table could not be half-way.
  const application = await start(builder, topic, { onRecreated, guarantee: "at-least-once" });
  await waitForOffset(topic, 1);
  return application;
}

for (const side of ["stream", "table"])
  test(`a join still waits for its table after the topic of the ${side} was recreated`, async () => {
    const results: unknown[] = [];
    const noticed = Promise.withResolvers<void>();
    await using application = await startJoin(side, results, () => noticed.resolve());
    application.pause();
    await recreate(side === "stream" ? side : `${side}-table`);
    await send(`${side}-table`, 1);
    await noticed.promise;
    await send(side, 1);
    application.resume();
    await waitUntil(() => results.length === 2);
    assert.deepEqual(results, ["1", "2"]);
  });

test("a join that waits for its table continues with a fetched record of a deleted topic", async () => {
  const results: unknown[] = [];
  await using application = await startJoin("held", results);
  application.pause();
  await send("held", 1);
  await waitUntil(() => application.tasks.some(({ lag }) => lag > 0));
  await recreate("held");
  await send("held", 1);
  application.resume();
  await waitUntil(() => results.length === 3);
});

test("a join that waits for the end of its table continues when the table's topic is recreated with fewer records", async () => {
  const results: unknown[] = [];
  await using application = await startJoin("shorter", results);
  await send("shorter-table", 2);
  await send("shorter", 1);
  const offsets = () => kafka.admin().groups.offsets("shorter");
  await waitUntil(async () => (await offsets()).some(({ topic, offset }) => topic === "shorter-table" && offset === 2));
  application.pause();
  await recreate("shorter-table");
  application.resume();
  await waitUntil(() => results.length === 2);
});

test("a barrier whose client does not read the table waits for a recreated topic of the same length", async () => {
  await createTopics({ left: 1, right: 1, repartitioned: 1 });
  const tables = new Map([["repartitioned", "right"]]);
  await using own = new Kafka({ brokers: node.bootstrapServers });
  const options = { kafka: own, applicationId: "left", partition: 0, topics: ["left", "repartitioned"], tables };
  let waits = 0;
  const barrier = new RepartitionedTableBarrier(options, () => waits++);
  for (const offset of [0, 1]) {
    await recreate("right");
    await send("left", 1);
    await barrier.released({ topic: "left", partition: 0, offset });
  }
  assert.equal(waits, 2);
});

test("an application whose log was truncated during a stop continues where the committed epoch ends", async () => {
  const input = { topic: "truncated", partition: 0 };
  await createTopics({ truncated: 1 });
  await send("truncated", 3);
  const group = { groupId: "truncated", memberId: "", instanceId: null, generation: -1 };
  const deadline = new Deadline(kafka.cluster.world.clock, 20_000);
  const offsets = [{ ...input, offset: 9, leaderEpoch: 0 }];
  await commitOffsets(kafka.cluster, () => ({ group, offsets, isAwaited: false }), deadline);
  const reports: unknown[] = [];
  const onDeleted = (records: unknown) => void reports.push(records);
  await using _application = await start(forEachRecord("truncated"), "truncated", { onDeleted });
  await waitForOffset("truncated", 3);
  assert.deepEqual(reports, [{ ...input, offset: 9, nextOffset: 3 }]);
  const committed = await fetchCommittedOffsets(kafka.cluster, group, [input], deadline);
  assert.partialDeepStrictEqual(committed, [{ leaderEpoch: 0 }]);
});

test("an application starts if the topic of a global table is recreated smaller while it is read", async () => {
  await createTopics({ loading: 1, "loading-table": 2 });
  await using producer = kafka.producer();
  // These are more than the application fetches ahead.
  for (let index = 0; index < 12; index++)
    await producer.send("loading-table", { key: "key", value: "x".repeat(900_000), partition: index % 2 });
  let recreated: Promise<void> | undefined;
  const prepare = () => {
    recreated ??= recreate("loading-table");
    return recreated;
  };
  const builder = forEachRecord("loading");
  builder.globalTable("loading-table", { key: text, value: { ...text, prepare }, allowExpiry: true });
  const starting = start(builder, "loading");
  await waitForOffset("loading", 0);
  await (await starting).close();
});

for (const guarantee of ["at-least-once", "exactly-once"] as const)
  test(`an ${guarantee} application commits after its topic was recreated with fewer partitions`, async () => {
    const topic = `fewer-${guarantee}`;
    await createTopics({ [topic]: 2 });
    let count = 0;
    const builder = forEachRecord(topic, async () => void count++);
    const application = await start(builder, topic, { guarantee, commitIntervalMs: 5000 });
    await waitUntil(async () => (await kafka.admin().groups.offsets(topic)).length === 2);
    await using producer = kafka.producer();
    for (const partition of [0, 1]) await producer.send(topic, { key: "key", value: "x", partition });
    await waitUntil(() => count === 2);
    await recreate(topic);
    let isClosed = false;
    const closing = application.close().finally(() => {
      isClosed = true;
    });
    await Promise.all([closing, waitUntil(() => isClosed)]);
  });

test("an application continues when the offset lookup for a partition that its recreated topic lacks times out", async (context) => {
  await createTopics({ revoked: 2 });
  const { mock } = context.mock.method(StartOffsets.prototype, "skipGap");
  const { world } = kafka.cluster;
  let skippedMs = 0;
  const clock = { ...world.clock, monotonicMs: () => world.clock.monotonicMs() + skippedMs };
  await using application = await start(forEachRecord("revoked"), "revoked", { world: { ...world, clock } });
  await waitUntil(async () => (await kafka.admin().groups.offsets("revoked")).length === 2);
  await recreate("revoked");
  await waitUntil(() => application.tasks.length === 1);
  skippedMs = taskOpenTimeoutMs;
  await assert.rejects(Promise.all(mock.calls.map(({ result }) => result)), { code: "TIMED_OUT" });
  await send("revoked", 1);
  await Promise.race([application.ended, waitForOffset("revoked", 1)]);
});

test("a barrier does not wait for a partition that the recreated topic of its table lacks", async () => {
  await createTopics({ gated: 1, narrowed: 2, rows: 1 });
  await send("gated", 1);
  await using own = new Kafka({ brokers: node.bootstrapServers });
  await own.producer().send("narrowed", { value: "x", partition: 1 });
  const tables = new Map([["rows", "narrowed"]]);
  const options = { kafka: own, applicationId: "gated", partition: 0, topics: ["gated", "rows"], tables };
  const barrier = new RepartitionedTableBarrier(options, () => 0);
  const record = { topic: "gated", partition: 0, offset: 0 };
  const released = barrier.released(record);
  // The round must have taken the ends of the first topic.
  await setTimeout(300);
  await recreate("narrowed");
  await Promise.all([released, waitUntil(() => !barrier.holds(record))]);
});
