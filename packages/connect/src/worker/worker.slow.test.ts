/** Connectors from their configuration to their records, on a real node. */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { Kafka } from "@samsa/client";
import { createRealWorld, silentLogger } from "@samsa/env";
import { FakeRegistry } from "@samsa/registry/testing";
import { type RunningNode, startNode } from "samsa";
import { type SinkRecord, sink, source } from "../connector/index.ts";
import { targetStateRecord } from "../storage/configurations.ts";
import { openTestWorker, raisesAndEnds, type TestWorker, waitUntil } from "../testing/open-worker.ts";

let node: RunningNode;
before(async () => {
  node = await startNode();
});
after(() => node.stop());

const counter = source({
  config: { topic: "string", to: { type: "int", default: 5 } },
  async *read({ config, offset, signal }) {
    for (let count = Number(offset?.count ?? 0); count < config.to && !signal.aborted; count++)
      yield { records: [{ value: { value: { count } } }], offset: { count: count + 1 } };
  },
});

test("a source writes each record exactly once across worker restarts", async () => {
  const connectors = { counter };
  const config = { "connector.class": "counter", topic: "counts" };
  {
    await using first = await openTestWorker(node.bootstrapServers, { connectors });
    assert.equal(await first.worker.configure("numbers", config), true);
    await first.reaches("numbers", "RUNNING", 0);
    const records = await first.read("counts", 5);
    assert.deepEqual(
      records.map(({ value }) => value),
      ['{"count":0}', '{"count":1}', '{"count":2}', '{"count":3}', '{"count":4}'],
    );
  }
  await using second = await openTestWorker(node.bootstrapServers, { connectors });
  assert.deepEqual(second.worker.names, ["numbers"]);
  assert.equal(await second.worker.configure("numbers", { ...config, to: "7" }), false);
  const records = await second.read("counts", 7);
  assert.deepEqual(records.map(({ value }) => value).slice(4), ['{"count":4}', '{"count":5}', '{"count":6}']);
  await second.worker.delete("numbers");
});

test("a source warns if its settings change the key format of a topic that an earlier connector has written", async () => {
  const schema = { type: "struct", fields: [{ type: "int32", field: "id" }] } as const;
  const event = { op: "r", source: {}, before: null, after: { id: 1 } };
  const table = source({
    config: { topic: "string" },
    async *read() {
      yield { records: [{ key: { schema, value: { id: 1 } }, value: { value: event } }], offset: {} };
    },
  });
  await using opened = await openTestWorker(node.bootstrapServers, { connectors: { table } });
  const { worker } = opened;
  const json = { "key.converter": "json", "key.converter.schemas.enable": "false" };
  const extract = { transforms: "a", "transforms.a.type": "ExtractField$Key", "transforms.a.field": "id" };
  const changes = [json, { ...json, "key.converter.schemas.enable": "true" }, extract];
  for (const [index, settings] of changes.entries()) {
    const topic = `keys-${index}`;
    const config = { "connector.class": "table", topic };
    await worker.configure(`first-${topic}`, config);
    await opened.read(topic, 1);
    await worker.delete(`first-${topic}`);
    await worker.configure(topic, { ...config, ...settings });
    const [first, second] = await opened.read(topic, 2);
    assert.equal(first?.key === second?.key, settings === json);
    const trace = (): string => worker.storage.statuses.tasks(topic).get(0)?.trace ?? "";
    if (settings === json) assert.equal(trace(), "");
    else await waitUntil(opened.kafka, () => /copies may have rows twice/.test(trace()));
    await worker.delete(topic);
  }
});

test("a sink's status reports records that were deleted before the sink read them", async () => {
  const idle = sink({ config: {}, write() {} });
  await using opened = await openTestWorker(node.bootstrapServers, { connectors: { idle } });
  const { worker, kafka } = opened;
  const admin = kafka.admin();
  const at = (offset: number) => [{ topic: "expired", partition: 0, offset }];
  await admin.topics.create([{ name: "expired" }]);
  const producer = kafka.producer();
  for (const value of ["a", "b", "c", "d"]) await producer.send("expired", { value });
  await admin.groups.alterOffsets("connect-late", at(1));
  await admin.records.delete(at(3));
  await worker.configure("late", { "connector.class": "idle", topics: "expired" });
  const trace = (): string => worker.storage.statuses.tasks("late").get(0)?.trace ?? "";
  await waitUntil(kafka, () => trace() !== "");
  assert.match(trace(), /offsets 1 to 2 of expired-0 were deleted/);
  await worker.delete("late");
});

for (const commitsOffsets of [false, true]) {
  test(`a sink's status reports expired offsets, but not those that were reset (commitsOffsets: ${commitsOffsets})`, async () => {
    const name = `forgotten-${commitsOffsets}`;
    const idle = sink({
      config: {},
      ...(commitsOffsets ? { commitsOffsets } : {}),
      open: async () => ({ write: async () => {} }),
    });
    await using opened = await openTestWorker(node.bootstrapServers, { connectors: { idle } });
    const { worker, kafka } = opened;
    const { topics, groups } = kafka.admin();
    const trace = (): string => worker.storage.statuses.tasks(name).get(0)?.trace ?? "";
    const isStarted = (): boolean => worker.storage.offsets.of(name).length > 0;
    const stop = async (): Promise<void> => {
      await worker.setTarget(name, "STOPPED");
      await opened.reaches(name, "STOPPED");
    };
    await topics.create([{ name }]);
    await worker.configure(name, { "connector.class": "idle", topics: name });
    await waitUntil(kafka, isStarted);
    await stop();
    await worker.offsets.change(worker.connector(name), "sink", undefined);
    assert.equal(isStarted(), false);
    await worker.setTarget(name, "STARTED");
    await waitUntil(kafka, isStarted);
    assert.equal(trace(), "");
    await stop();
    await groups.delete([`connect-${name}`]);
    await worker.setTarget(name, "STARTED");
    await waitUntil(kafka, () => /no longer has an offset for forgotten-\w+-0/.test(trace()));
    await raisesAndEnds(opened, name, "offsets-lost");
    await worker.delete(name);
    await waitUntil(kafka, () => !isStarted());
  });
}

test("with latest, a sink that has not stored its first records gets them again after a restart", async () => {
  const written: string[] = [];
  const write = async (records: readonly SinkRecord[]) =>
    void written.push(...records.map(({ value }) => String(value.value)));
  const buffering = sink({ config: {}, commitsOffsets: true, open: async () => ({ write }) });
  await using opened = await openTestWorker(node.bootstrapServers, { connectors: { buffering } });
  const { worker, kafka } = opened;
  await kafka.admin().topics.create([{ name: "buffered" }]);
  const producer = kafka.producer();
  await producer.send("buffered", { value: "old" });
  const latest = { "consumer.override.auto.offset.reset": "latest" };
  await worker.configure("buffered", { "connector.class": "buffering", topics: "buffered", ...latest });
  const sendUntilWritten = (value: string): Promise<void> =>
    waitUntil(kafka, async () => written.includes(value) || !(await producer.send("buffered", { value })));
  await sendUntilWritten("first");
  await worker.restartTask("buffered", 0);
  written.length = 0;
  await sendUntilWritten("second");
  assert.equal(written[0], "first");
  await worker.delete("buffered");
});

test("a stopped sink's offsets can be changed although a task's static member is still in the group", async () => {
  const idle = sink({ config: {}, write() {} });
  await using opened = await openTestWorker(node.bootstrapServers, { connectors: { idle } });
  const { worker, kafka } = opened;
  await kafka.producer().send("abandoned", { value: "a" });
  const member = { group: "connect-abandoned", instanceId: "connect-abandoned-2", topics: "abandoned" };
  const consumer = kafka.consumer({ ...member, from: "earliest" });
  for await (const _ of consumer) break;
  await consumer.close();
  const [group] = await kafka.admin().groups.describe([member.group]);
  assert(group?.error === undefined && group?.members.length === 1);
  await worker.configure("abandoned", { "connector.class": "idle", topics: "abandoned" });
  await worker.setTarget("abandoned", "STOPPED");
  await opened.reaches("abandoned", "STOPPED");
  const offsets = [{ partition: { kafka_partition: 0, kafka_topic: "abandoned" }, offset: { kafka_offset: 0 } }];
  await worker.offsets.change(worker.connector("abandoned"), "sink", offsets);
  assert.deepEqual(await worker.offsets.of(worker.connector("abandoned"), "sink"), offsets);
  await worker.delete("abandoned");
});

test("a sink that stores its own offsets reports no data loss if retention has deleted only a transaction marker", async () => {
  const written: number[] = [];
  const storing = sink({
    config: {},
    open: async () => ({
      write: async (records) => void written.push(...records.map(({ offset }) => offset)),
      offsets: async (partitions) => partitions.map((each) => ({ ...each, offset: 1 })),
    }),
  });
  await using opened = await openTestWorker(node.bootstrapServers, { connectors: { storing } });
  const { worker, kafka } = opened;
  const admin = kafka.admin();
  const end = [{ topic: "quiet", partition: 0, offset: 2 }];
  await admin.topics.create([{ name: "quiet" }]);
  const producer = kafka.producer({ transactionalId: "quiet" });
  for (const value of ["a", "b"]) await producer.transaction((each) => each.send("quiet", { value }));
  await admin.groups.alterOffsets("connect-quiet", end);
  await admin.records.delete(end);
  await worker.configure("quiet", { "connector.class": "storing", topics: "quiet" });
  await waitUntil(kafka, () => written.length > 0);
  await worker.storage.configurationsCaughtUp();
  assert.deepEqual([written, worker.storage.statuses.tasks("quiet").get(0)?.trace ?? ""], [[2], ""]);
  await worker.delete("quiet");
});

test("a connector that is resumed and stopped in quick succession ends without tasks", async () => {
  await using opened = await openTestWorker(node.bootstrapServers, { connectors: { counter } });
  const { worker } = opened;
  await worker.configure("quick", { "connector.class": "counter", topic: "quick" });
  await opened.reaches("quick", "RUNNING", 0);
  const { statuses } = worker.storage;
  const replay = statuses.replay.bind(statuses);
  const states: string[] = [];
  statuses.replay = (key, text) => {
    replay(key, text);
    states.push((statuses.tasks("quick").get(0) ?? statuses.connector("quick"))?.state ?? "");
  };
  const targets = (["PAUSED", "STARTED", "STOPPED"] as const).map((target) => targetStateRecord("quick", target));
  await worker.storage.configure((write) => write(targets));
  await opened.reaches("quick", "STOPPED");
  await worker.offsets.change(worker.connector("quick"), "source", undefined);
  assert.deepEqual(worker.connector("quick").tasks, []);
  assert.doesNotMatch(states.join(), /STOPPED.*(?:RUNNING|PAUSED)/);
  await worker.delete("quick");
});

test("a problem reported by a sink stays in its status after a worker restart, until a user restarts the connector", async () => {
  let problem: string | undefined = "A row is missing.";
  const lossy = sink({
    config: {},
    open({ reportProblem }) {
      if (problem !== undefined) reportProblem(problem);
      return { write() {} };
    },
  });
  const traceAt = ({ worker }: TestWorker, port: number): string | undefined => {
    const { state, trace = "", workerId } = worker.storage.statuses.tasks("lossy").get(0) ?? {};
    return state === "RUNNING" && workerId?.endsWith(`:${port}`) ? trace : undefined;
  };
  {
    await using first = await openTestWorker(node.bootstrapServers, { connectors: { lossy } });
    await first.worker.configure("lossy", { "connector.class": "lossy", topics: "connect-status" });
    await waitUntil(first.kafka, () => first.worker.storage.offsets.of("lossy").length > 0);
  }
  problem = undefined;
  await using second = await openTestWorker(node.bootstrapServers, { connectors: { lossy }, port: 8084 });
  await waitUntil(second.kafka, () => traceAt(second, 8084) !== undefined);
  assert.match(traceAt(second, 8084) ?? "", /^A row is missing/);
  await second.worker.restart({ connector: "lossy", includeTasks: true, onlyFailed: false });
  await waitUntil(second.kafka, () => traceAt(second, 8084) === "");
  await second.worker.delete("lossy");
});

test("a problem of a task that tasks.max has removed stays in the status, until a user restarts the connector", async () => {
  await using opened = await openTestWorker(node.bootstrapServers, {
    connectors: { idle: sink({ config: {}, write() {} }) },
  });
  const { worker, kafka } = opened;
  const { storage } = worker;
  await worker.configure("fewer", { "connector.class": "idle", topics: "connect-status" }, { initialState: "STOPPED" });
  await opened.reaches("fewer", "STOPPED");
  const stored = { problems: '["A row is missing."]' };
  await storage.storeOffsets(storage.offsets.recordsForAllKeys("fewer", { samsa: "problems", task: 1 }, stored));
  await worker.setTarget("fewer", "STARTED");
  await opened.reaches("fewer", "RUNNING", 0);
  const status = () => storage.statuses.tasks("fewer").get(0);
  assert.match(status()?.trace ?? "", /^A row is missing/);
  await worker.restart({ connector: "fewer", includeTasks: true, onlyFailed: false });
  await waitUntil(kafka, () => status()?.state === "RUNNING" && status()?.trace === undefined);
  await worker.delete("fewer");
});

test("a sink offset whose partition or offset is not a number is rejected", async () => {
  await using opened = await openTestWorker(node.bootstrapServers, {
    connectors: { idle: sink({ config: {}, write() {} }) },
  });
  const { worker } = opened;
  await worker.configure("unset", { "connector.class": "idle", topics: "connect-status" }, { initialState: "STOPPED" });
  await opened.reaches("unset", "STOPPED");
  for (const [kafka_partition, kafka_offset] of [
    [0, null],
    [0, ""],
    [null, 1],
  ]) {
    const entry = { partition: { kafka_topic: "connect-status", kafka_partition }, offset: { kafka_offset } };
    await assert.rejects(worker.offsets.change(worker.connector("unset"), "sink", [entry]), /offset is invalid/);
  }
  await worker.delete("unset");
});

test("while the schema registry is down, a connector treats no record as bad, and delivers all records once the registry is back", async () => {
  const registry = new FakeRegistry();
  const world = createRealWorld({ logger: silentLogger });
  const port = await registry.listen(world);
  await registry.close();
  const written: unknown[] = [];
  const collector = sink({
    config: {},
    write: (records) => void written.push(...records.map(({ value }) => value.value)),
  });
  await using opened = await openTestWorker(node.bootstrapServers, { connectors: { counter, collector } });
  const { worker } = opened;
  const avro = {
    "value.converter": "avro",
    "value.converter.schema.registry.url": `http://127.0.0.1:${port}`,
    "errors.tolerance": "all",
  };
  await worker.configure("into", { ...avro, "connector.class": "counter", topic: "avro-counts" });
  await worker.configure("out", { ...avro, "connector.class": "collector", topics: "avro-counts" });
  await opened.reaches("into", "RESTARTING", 0);
  assert.match(worker.storage.statuses.tasks("into").get(0)?.trace ?? "", /schema registry at .* does not respond/);
  await registry.listen(world, port);
  await worker.restart({ connector: "into", includeTasks: true, onlyFailed: false });
  await waitUntil(opened.kafka, () => written.length === 5);
  assert.deepEqual(
    written,
    [0, 1, 2, 3, 4].map((count) => ({ count })),
  );
  assert.deepEqual(
    [...worker.counts("into"), ...worker.counts("out")].map(({ skipped }) => skipped),
    [0, 0],
  );
  for (const name of ["into", "out"]) await worker.delete(name);
  await registry.close();
});

test("a Connect worker takes over the connectors and offsets of a standalone worker unchanged", async () => {
  const kafka = new Kafka({ brokers: node.bootstrapServers, logger: silentLogger });
  const config = { "connector.class": "counter", topic: "kept", name: "kept" };
  const stored: Readonly<Record<string, readonly (readonly [key: string, value: object])[]>> = {
    "connect-configs": [
      ["connector-kept", { properties: config }],
      ["task-kept-0", { properties: { ...config, "task.class": "counter" } }],
      ["commit-kept", { tasks: 1 }],
    ],
    "connect-offsets": [['["kept",{}]', { count: 3 }]],
    "connect-status": [
      ["status-task-kept-0", { state: "RUNNING", trace: null, worker_id: "lost:8083", generation: 1 }],
    ],
  };
  const compact = { "cleanup.policy": "compact" };
  // The workers of earlier tests have created them, unless this test runs alone.
  await kafka.admin().topics.tryCreate(Object.keys(stored).map((name) => ({ name, partitions: 1, configs: compact })));
  const producer = kafka.producer();
  for (const [topic, records] of Object.entries(stored))
    for (const [key, value] of records) await producer.send(topic, { key, value: JSON.stringify(value) });
  const end = async () =>
    (await kafka.admin().records.offsets([{ topic: "connect-configs", partition: 0 }], "latest"))[0];
  const before = await end();
  await using opened = await openTestWorker(node.bootstrapServers, { connectors: { counter } });
  assert.deepEqual(
    (await opened.read("kept", 2)).map(({ value }) => value),
    ['{"count":3}', '{"count":4}'],
  );
  await waitUntil(kafka, () => opened.worker.storage.statuses.tasks("kept").get(0)?.workerId === "127.0.0.1:8083");
  assert.deepEqual(await end(), before, "nothing is configured anew");
  for (const isUpgraded of [true, false]) {
    await opened.worker.configure("kept", config);
    assert.equal(opened.worker.connector("kept").isUpgraded, isUpgraded);
    await opened.worker.delete("kept");
  }
  await kafka.close();
});

test("a Connect task of an earlier generation is fenced, even if no current task has its id", async () => {
  const shared = source({
    config: { topic: "string" },
    tasks: (_, tasksMax) => Array.from({ length: tasksMax }, (_, part) => ({ part: String(part) })),
    async *read({ task }) {
      yield { partition: task, records: [{ value: { value: task.part } }], offset: {} };
    },
  });
  await using opened = await openTestWorker(node.bootstrapServers, { connectors: { shared } });
  const { worker, kafka } = opened;
  const config = { "connector.class": "shared", topic: "shared" };
  await worker.configure("shared", { ...config, "tasks.max": "2" });
  await opened.reaches("shared", "RUNNING", 1);
  // As a worker that is back after a while.
  const lost = kafka.producer({ transactionalId: "connect-cluster-shared-1" });
  const writing = lost.transaction(async (transaction) => {
    await transaction.send("shared", { value: "late" });
    await worker.configure("shared", { ...config, "tasks.max": "1" });
  });
  await assert.rejects(writing, { code: "PRODUCER_FENCED" });
  await worker.delete("shared");
});

test("a source's status reports both a truncate record that a transform has dropped and the source's own problem", async () => {
  const truncating = source({
    config: {},
    async *read({ report }) {
      report({ problem: "A table is missing." });
      const value = { op: "t", before: null, after: null, source: { snapshot: "false" } };
      yield { records: [{ topic: "emptied", value: { value } }], offset: { done: true } };
    },
  });
  await using opened = await openTestWorker(node.bootstrapServers, { connectors: { truncating } });
  const { worker, kafka } = opened;
  await worker.configure("emptied", {
    "connector.class": "truncating",
    transforms: "u",
    "transforms.u.type": "unwrap",
  });
  const trace = (): string => worker.storage.statuses.tasks("emptied").get(0)?.trace ?? "";
  await waitUntil(kafka, () => trace().includes("truncated"));
  assert.match(trace(), /^A table is missing.\nThe table of emptied was truncated/);
  await worker.delete("emptied");
});

test("a problem that a transform reports is in the status of a source and of a sink", async () => {
  const colliding = source({
    config: {},
    async *read() {
      yield { records: [{ topic: "plain", key: { value: "7" }, value: { value: "a" } }], offset: { done: true } };
    },
  });
  const ignoring = sink({ config: {}, write: async () => undefined });
  await using opened = await openTestWorker(node.bootstrapServers, { connectors: { colliding, ignoring } });
  const { worker, kafka } = opened;
  const route = {
    transforms: "r",
    "transforms.r.type": "route",
    "transforms.r.topic.regex": ".*",
    "transforms.r.topic.replacement": "merged",
  };
  for (const [name, more] of Object.entries({ colliding: {}, ignoring: { topics: "merged" } })) {
    await worker.configure(name, { "connector.class": name, ...route, ...more });
    await waitUntil(kafka, () => worker.storage.statuses.tasks(name).get(0)?.trace?.includes("same key") === true);
  }
  for (const name of ["colliding", "ignoring"]) await worker.delete(name);
});

test("resetting a source's offsets also deletes offsets that are stored behind an open transaction", async () => {
  await using opened = await openTestWorker(node.bootstrapServers, { connectors: { counter } });
  const { worker, kafka } = opened;
  await worker.configure("hidden", { "connector.class": "counter", topic: "hidden" }, { initialState: "STOPPED" });
  await opened.reaches("hidden", "STOPPED");
  const [offsets] = await kafka.admin().topics.describe(["connect-offsets"]);
  const partitions = offsets?.error === undefined ? (offsets?.partitions ?? []) : [];
  // Its writes show when the reset has fenced the connector's task.
  const task = kafka.producer({ transactionalId: "connect-cluster-hidden-0" });
  const other = kafka.producer({ transactionalId: "other" });
  let reset: Promise<void> | undefined;
  await other.transaction(async (transaction) => {
    for (const { partition } of partitions)
      await transaction.send("connect-offsets", { key: '["other",{}]', value: "{}", partition });
    await kafka.producer().send("connect-offsets", { key: '["hidden",{}]', value: '{"count":3}' });
    await task.transaction(() => {});
    reset = worker.offsets.change(worker.connector("hidden"), "source", undefined);
    const write = () => task.transaction((each) => each.send("connect-status", { key: "ignored", value: null }));
    await waitUntil(kafka, () =>
      write().then(
        () => false,
        () => true,
      ),
    );
  });
  await reset;
  assert.deepEqual(await worker.offsets.of(worker.connector("hidden"), "source"), []);
  await worker.delete("hidden");
});

test("a new connector does not run the leftover task configs of a deleted connector with the same name", async () => {
  const kafka = new Kafka({ brokers: node.bootstrapServers, logger: silentLogger });
  const compact = { "cleanup.policy": "compact" };
  await kafka.admin().topics.create([{ name: "connect-configs", partitions: 1, configs: compact }]);
  const properties = { "connector.class": "slow", topic: "former", name: "reused" };
  await kafka.producer().send("connect-configs", [
    { key: "task-reused-0", value: JSON.stringify({ properties }) },
    { key: "commit-reused", value: '{"tasks":1}' },
  ]);
  await kafka.close();
  const divided = Promise.withResolvers<Record<string, string>[]>();
  const slow = source({ ...counter, tasks: () => divided.promise });
  await using opened = await openTestWorker(node.bootstrapServers, { connectors: { slow } });
  const { worker } = opened;
  const configured = worker.configure("reused", { "connector.class": "slow", topic: "reused" });
  await waitUntil(opened.kafka, () => worker.names.includes("reused"));
  assert.deepEqual(worker.connector("reused").tasks, []);
  divided.resolve([{}]);
  await configured;
  await opened.read("reused", 5);
  await worker.delete("reused");
});

test("a worker asks for a restart after partitions are added to connect-offsets, and its sources keep their offsets", async () => {
  const own = await startNode();
  const config = { "connector.class": "counter", topic: "grown" };
  const countOf = async ({ worker }: TestWorker) =>
    (await worker.offsets.of(worker.connector("grown"), "source"))[0]?.offset?.count;
  {
    await using first = await openTestWorker(own.bootstrapServers, { connectors: { counter } });
    await first.worker.configure("grown", config);
    await waitUntil(first.kafka, async () => (await countOf(first)) === 5);
    await first.kafka.admin().topics.addPartitions([{ name: "connect-offsets", partitions: 7 }]);
    await waitUntil(first.kafka, () =>
      countOf(first).then(
        () => false,
        (error) => /Restart the worker/.test(error.message),
      ),
    );
  }
  {
    await using second = await openTestWorker(own.bootstrapServers, { connectors: { counter } });
    await second.worker.configure("grown", { ...config, to: "7" });
    await second.read("grown", 7);
    const partitions = Array.from({ length: 7 }, (_, partition) => ({ topic: "connect-offsets", partition }));
    const ends = await second.kafka.admin().records.offsets(partitions, "latest");
    assert.equal(ends.filter((end) => end.error === undefined && end.offset > 0).length, 1);
  }
  await own.stop();
});

test("a source continues at its newest offset if two partitions of connect-offsets have its key", async (t) => {
  const own = await startNode();
  t.after(() => own.stop());
  const names = ["rising", "falling"];
  {
    await using first = await openTestWorker(own.bootstrapServers, { connectors: { counter } });
    const records = names.flatMap((name, index) => [
      { key: `["${name}",{}]`, value: '{"count":2}', partition: index, timestamp: 1000 },
      { key: `["${name}",{}]`, value: '{"count":4}', partition: 1 - index, timestamp: 2000 },
    ]);
    await first.kafka.producer().send("connect-offsets", records);
  }
  await using second = await openTestWorker(own.bootstrapServers, { connectors: { counter } });
  for (const name of names) {
    await second.worker.configure(name, { "connector.class": "counter", topic: name });
    assert.equal((await second.read(name, 1))[0]?.value, '{"count":4}');
  }
});

test("a source stores its offset in both partitions of connect-offsets that have its key, so that clocks do not matter", async (t) => {
  const own = await startNode();
  t.after(() => own.stop());
  await using test = await openTestWorker(own.bootstrapServers, { connectors: { counter } });
  const key = '["doubled",{}]';
  const timestamp = Date.now() + 600_000;
  const records = [0, 1].map((partition) => ({ key, value: '{"count":2}', partition, timestamp }));
  await test.kafka.producer().send("connect-offsets", records);
  await test.worker.configure("doubled", { "connector.class": "counter", topic: "doubled", to: "3" });
  const stored = await test.read("connect-offsets", 4);
  assert.equal(stored.filter(({ value }) => value === '{"count":3}').length, 2);
});

test("a status for a missing topic creates it with compaction, so that the next worker can start", async () => {
  await using opened = await openTestWorker(node.bootstrapServers, { topicPrefix: "missing-" });
  const { worker, kafka } = opened;
  const { topics, configs } = kafka.admin();
  await topics.delete(["missing-status"]);
  worker.storage.notice([{ key: "status-connector-gone", value: undefined }]);
  await waitUntil(kafka, async () => (await topics.describe(["missing-status"]))[0]?.error === undefined);
  const [found] = await configs.describe([{ type: "topic", name: "missing-status" }], { keys: ["cleanup.policy"] });
  assert.equal(found?.configs?.[0]?.value, "compact");
});
