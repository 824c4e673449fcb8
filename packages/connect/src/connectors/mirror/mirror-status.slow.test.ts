/** The mirror copies what it is configured to, and its lag and status show what it has not copied. */
import assert from "node:assert/strict";
import { after, before, describe, type TestContext, test } from "node:test";
import type { Kafka } from "@samsa/client";
import { Deadline } from "@samsa/client/internals";
import { streamsGroupHeartbeatRequest } from "@samsa/protocol/messages/streams-group-heartbeat-request";
import { streamsGroupHeartbeatResponse } from "@samsa/protocol/messages/streams-group-heartbeat-response";
import { startNode } from "samsa";
import { openTestWorker, raisesAndEnds, waitUntil } from "../../testing/open-worker.ts";
import { fastMirrorSettings, type MirrorTestClusters, openMirrorTestClusters } from "../../testing/two-clusters.ts";
import { encodeOffsetSync } from "./mirror-records.ts";

let clusters: MirrorTestClusters;
before(async () => {
  clusters = await openMirrorTestClusters(startNode);
});
after(() => clusters[Symbol.asyncDispose]());

async function write(topic: string, ...values: readonly string[]): Promise<void> {
  await clusters.source.admin().topics.create([{ name: topic, partitions: 1 }]);
  await using producer = clusters.source.producer({ compression: "gzip", requestBytesMax: 4_000_000 });
  await Promise.all(values.map((value) => producer.send(topic, { value })));
}

/** A mirror polls both clusters ten times a second, so it stops with its test. */
function mirror(context: TestContext, ...[name, ...rest]: Parameters<MirrorTestClusters["mirror"]>): Promise<void> {
  context.after(() => clusters.target.worker.setTarget(name, "STOPPED"));
  return clusters.mirror(name, ...rest);
}

const copied = async (topic: string, count: number): Promise<(string | null)[]> =>
  (await clusters.target.read(topic, count)).map(({ value }) => value);
const traceOf = (name: string, { target } = clusters): string =>
  target.worker.storage.statuses.tasks(name).get(0)?.trace ?? "";

async function groupReaches(group: string, offset: number): Promise<void> {
  const { kafka } = clusters.target;
  await waitUntil(kafka, async () => (await kafka.admin().groups.offsets(group))[0]?.offset === offset);
}

async function commit(group: string, topic: string, offset: number): Promise<void> {
  const [altered] = await clusters.source.admin().groups.alterOffsets(group, [{ topic, partition: 0, offset }]);
  assert.equal(altered?.error, undefined);
}

describe("the mirror connector", { concurrency: 4 }, () => {
  test("the mirror copies topics such as payments-internal, and reports a requested topic that it does not copy", async (context) => {
    const topics = ["payments-internal", "audit.internal", "devices.heartbeats", "heartbeats", "orders.replica"];
    for (const topic of topics) await write(topic, topic);
    await mirror(context, "names", { topics: topics.join() });
    for (const topic of topics.slice(0, 3)) assert.deepEqual(await copied(topic, 1), [topic]);
    assert.deepEqual(await copied("names.heartbeats", 1), ["heartbeats"]);
    await waitUntil(clusters.target.kafka, () =>
      /orders.replica is in topics, and is not copied/.test(traceOf("names")),
    );
  });

  test("a group skips no record because of offset syncs from before a restore of the target", async (context) => {
    const { kafka } = clusters.target;
    const names = ["shortened", "intact"];
    for (const topic of names) {
      await write(topic, "0", "1", "2");
      await commit("restored", topic, 2);
      await kafka.admin().topics.create([{ name: `A.${topic}`, partitions: 1 }]);
      await kafka.producer().send(`A.${topic}`, [{ value: "0" }, { value: "1" }, { value: "2" }]);
    }
    const syncs = [
      encodeOffsetSync({ topic: "shortened", partition: 0, since: 2, upstream: 2, downstream: 22 }),
      encodeOffsetSync({ topic: "intact", partition: 0, since: 2, upstream: 2, downstream: 2 }),
    ];
    await clusters.source.admin().topics.create([{ name: "mm2-offset-syncs.B.internal", partitions: 1 }]);
    await clusters.source.producer().send("mm2-offset-syncs.B.internal", syncs);
    await mirror(context, "restored", {
      "connector.class": "MirrorCheckpointConnector",
      "source.cluster.alias": "A",
      "target.cluster.alias": "B",
      "sync.group.offsets.enabled": "true",
      groups: "restored",
    });
    const offsets = () => kafka.admin().groups.offsets("restored");
    await waitUntil(kafka, async () => (await offsets()).length > 0);
    assert.deepEqual(
      (await offsets()).map(({ topic, offset }) => [topic, offset]),
      [["A.intact", 2]],
    );
    // The sync of the records that were copied again can arrive after a translation.
    const again = encodeOffsetSync({ topic: "intact", partition: 0, since: 2, upstream: 3, downstream: 2 });
    await clusters.source.producer().send("mm2-offset-syncs.B.internal", again);
    await groupReaches("restored", 1);
  });

  test("the mirror reports that it moves a group in a topic to which another connector writes", async (context) => {
    await write("merged", "0", "1");
    await mirror(context, "east", { topics: "merged", groups: "none" });
    await mirror(context, "west", { topics: "merged", groups: "merging" });
    const { kafka, worker } = clusters.target;
    await waitUntil(kafka, () => worker.storage.statuses.connectorsOf("merged").length === 2);
    await commit("merging", "merged", 2);
    await waitUntil(kafka, () => /east, west write to merged/.test(traceOf("west")));
  });

  test("the mirror copies a 2 MB record that the source cluster accepted compressed", async (context) => {
    await write("large", "x".repeat(2_000_000), "small");
    await mirror(context, "large", { topics: "large" });
    assert.deepEqual(
      (await copied("large", 2)).map((value) => value?.length),
      [2_000_000, 5],
    );
  });

  test("the mirror resumes from an offset without a topic id, and reports records deleted before they were copied", async (context) => {
    await write("kept", "0", "1", "2");
    await write("trimmed", "0", "1", "2", "3");
    await clusters.source.admin().records.delete([{ topic: "trimmed", partition: 0, offset: 3 }]);
    await mirror(context, "resumed", { topics: "kept,trimmed" }, "STOPPED");
    const { worker, kafka } = clusters.target;
    const partitionOf = (topic: string) => ({ cluster: "resumed", partition: 0, topic });
    const offsets = ["kept", "trimmed"].map((topic) => ({ partition: partitionOf(topic), offset: { offset: 0 } }));
    await worker.offsets.change(worker.connector("resumed"), "source", offsets);
    await worker.setTarget("resumed", "STARTED");
    assert.deepEqual([await copied("kept", 2), await copied("trimmed", 1)], [["1", "2"], ["3"]]);
    await waitUntil(kafka, () => /offsets 1 to 2 of trimmed-0 were deleted/.test(traceOf("resumed")));
  });

  test("the mirror with auto.offset.reset=latest stores its start offset, and copies all records of a topic created later", async (context) => {
    await write("new-1", "old");
    await mirror(context, "latest", { topics: "new-.*", "consumer.auto.offset.reset": "latest" });
    const { worker, kafka } = clusters.target;
    await waitUntil(kafka, () => worker.storage.offsets.of("latest").length > 0);
    await write("new-2", "first");
    assert.deepEqual(await copied("new-2", 1), ["first"]);
    await worker.setTarget("latest", "STOPPED");
    await clusters.target.reaches("latest", "STOPPED");
    await write("new-1", "while stopped");
    await worker.setTarget("latest", "STARTED");
    assert.deepEqual(await copied("new-1", 1), ["while stopped"]);
  });

  test("the mirror with auto.offset.reset=latest copies what a later, empty topic gets while the mirror is stopped", async (context) => {
    await write("idle-1", "old");
    await mirror(context, "idle", { topics: "idle-.*", "consumer.auto.offset.reset": "latest" });
    const { worker, kafka } = clusters.target;
    await waitUntil(kafka, () => worker.storage.offsets.of("idle").length === 1);
    await write("idle-2");
    await waitUntil(kafka, () => worker.storage.offsets.of("idle").length === 2);
    await worker.setTarget("idle", "STOPPED");
    await clusters.target.reaches("idle", "STOPPED");
    await write("idle-2", "while stopped");
    await worker.setTarget("idle", "STARTED");
    assert.deepEqual(await copied("idle-2", 1), ["while stopped"]);
  });

  test("the mirror with auto.offset.reset=latest copies all of a transaction that is open at its start", async (context) => {
    const { worker, kafka } = clusters.target;
    await write("open", "old");
    await using producer = clusters.source.producer({ transactionalId: "open" });
    await producer.transaction(async (transaction) => {
      await transaction.send("open", { value: "debit" });
      await mirror(context, "open", { topics: "open", "consumer.auto.offset.reset": "latest" });
      await waitUntil(kafka, () => worker.storage.offsets.of("open").length === 1);
      await transaction.send("open", { value: "credit" });
    });
    assert.deepEqual(await copied("open", 1), ["debit"]);
  });

  test("the mirror reports a topic with retention.bytes whose compressed records it copies uncompressed", async (context) => {
    const configs = { "retention.bytes": "1000000" };
    const limited = ["sized-plain", "sized-gzip"].map((name) => ({ name, partitions: 1, configs }));
    await clusters.source.admin().topics.create(limited);
    const value = "x".repeat(1000);
    await clusters.source.producer({ compression: "none" }).send("sized-plain", { value });
    await write("sized-unlimited", value);
    await mirror(context, "sized", { topics: "sized-.*" });
    for (const topic of ["sized-plain", "sized-unlimited"]) await copied(topic, 1);
    await write("sized-gzip", value);
    await waitUntil(clusters.target.kafka, () => /sized-gzip has retention.bytes/.test(traceOf("sized")));
    assert.doesNotMatch(traceOf("sized"), /plain|unlimited/);
    const { worker, reaches, kafka } = clusters.target;
    await copied("sized-gzip", 1);
    await worker.setTarget("sized", "PAUSED");
    await reaches("sized", "PAUSED", 0);
    await worker.setTarget("sized", "STARTED");
    await waitUntil(kafka, () => /sized-gzip has retention.bytes/.test(traceOf("sized")));
  });

  test("the mirror copies the offsets of a streams group", async (context) => {
    await write("words", ..."0123");
    const { cluster } = clusters.source;
    const api = { request: streamsGroupHeartbeatRequest, response: streamsGroupHeartbeatResponse };
    const member = { groupId: "counting", memberId: "one", activeTasks: [], standbyTasks: [], warmupTasks: [] };
    const topology = { epoch: 0, subtopologies: [{ subtopologyId: "0", sourceTopics: ["words"] }] };
    await commit("counting", "words", 3);
    for (const part of [
      { memberEpoch: 0, topology, processId: "one", rebalanceTimeoutMs: 1000 },
      { memberEpoch: -1 },
    ]) {
      const deadline = new Deadline(cluster.world.clock, 10_000);
      const response = await cluster.send({ group: "counting" }, api, () => ({ ...member, ...part }), { deadline });
      assert.equal(response.errorCode, 0);
    }
    await mirror(context, "streams", { topics: "words" });
    await groupReaches("counting", 3);
  });

  test("the mirror copies the group and the internal topics of a SQL query only if its lists name them", async (context) => {
    const query = "_samsa-sql-default_query_CTAS_TOTALS_1";
    const changelog = `${query}-aggregate-changelog`;
    await write(changelog, "state");
    await write("sales", "0", "1");
    for (const group of [query, "sales"]) await commit(group, "sales", 1);
    await mirror(context, "queries", { topics: "sales,.*-aggregate-changelog" });
    await groupReaches("sales", 1);
    await commit("sales", "sales", 2);
    await groupReaches("sales", 2);
    const { topics, groups } = clusters.target.kafka.admin();
    assert.deepEqual(await groups.offsets(query), []);
    assert.ok(!(await topics.list()).some(({ name }) => name === changelog));
    await mirror(context, "queries", { topics: "sales,_samsa-sql-.*", groups: "sales,_samsa-sql-.*" });
    assert.deepEqual(await copied(changelog, 1), ["state"]);
    await groupReaches(query, 1);
  });

  test("the mirror does not copy into the storage topics of its worker, whatever their names are", async () => {
    await using node = await startNode();
    await using target = await openTestWorker(node.bootstrapServers, { topicPrefix: "shop-" });
    const properties = { name: "old", "connector.class": "file-source" };
    await write("shop-configs");
    await using producer = clusters.source.producer();
    await producer.send("shop-configs", { key: "connector-old", value: JSON.stringify({ properties }) });
    await target.worker.configure("storage", {
      ...fastMirrorSettings,
      "source.cluster.bootstrap.servers": clusters.sourceNode.bootstrapServers,
      topics: "shop-configs",
    });
    const trace = () => target.worker.storage.statuses.tasks("storage").get(0)?.trace ?? "";
    await waitUntil(target.kafka, () => target.worker.names.length > 1 || /shop-configs.*not copied/.test(trace()));
    assert.deepEqual(target.worker.names, ["storage"]);
  });

  test("the mirror reports a schema id that the registries of both clusters have given to different schemas", async (context) => {
    const register = async (kafka: Kafka, subject: string, id: number, schema: string): Promise<void> => {
      await kafka.admin().topics.create([{ name: "_schemas", partitions: 1 }]);
      await using producer = kafka.producer();
      const key = JSON.stringify({ keytype: "SCHEMA", subject, version: id, magic: 1 });
      await producer.send("_schemas", { key, value: JSON.stringify({ subject, version: id, id, schema }) });
    };
    const { source, target } = clusters;
    for (const id of [1, 2]) await register(target.kafka, "ages", id, '"int"');
    await register(source, "prices", 1, '"int"');
    await register(source, ":.other:prices", 1, '"float"');
    await register(source, "prices", 2, '"long"');
    await mirror(context, "schemas", { topics: "_schemas" });
    await waitUntil(target.kafka, () => /schema id/.test(traceOf("schemas")));
    assert.match(traceOf("schemas"), /^The schema id 2 has one schema in ages and another in prices[^\n]*$/);
  });

  test("the mirror propagates a group's offset reset, unless the group has consumed further in the target cluster", async (context) => {
    await write("events", ..."0123456789");
    for (const group of ["reset", "moved"]) await commit(group, "events", 8);
    await mirror(context, "groups", { topics: "events" });
    for (const group of ["reset", "moved"]) await groupReaches(group, 8);
    const { groups } = clusters.target.kafka.admin();
    await groups.alterOffsets("moved", [{ topic: "events", partition: 0, offset: 10 }]);
    await commit("moved", "events", 2);
    // The second reset shows that a whole round has passed after that of `moved`.
    for (const offset of [5, 2]) {
      await commit("reset", "events", offset);
      await groupReaches("reset", offset);
    }
    assert.equal((await groups.offsets("moved"))[0]?.offset, 10);
  });

  test("the mirror copies all records of a topic that is recreated while the mirror runs or is stopped", async (context) => {
    const { worker, reaches } = clusters.target;
    const recreate = async (values: string): Promise<void> => {
      await clusters.source.admin().topics.delete(["recreated"]);
      await write("recreated", ...values);
    };
    await write("recreated", ..."ab");
    await mirror(context, "recreated", { topics: "recreated" });
    await copied("recreated", 2);
    await recreate("cde");
    await copied("recreated", 5);
    await worker.setTarget("recreated", "STOPPED");
    await reaches("recreated", "STOPPED");
    await recreate("fghi");
    await worker.setTarget("recreated", "STARTED");
    assert.deepEqual(await copied("recreated", 9), [..."abcdefghi"]);
    await waitUntil(clusters.target.kafka, () => /created again.*before offset 3/.test(traceOf("recreated", clusters)));
    await raisesAndEnds(clusters.target, "recreated", "log-replaced");
  });

  test("the mirror does not commit group offsets that refer to a deleted target topic", async (context) => {
    await write("purged", ..."01234");
    await commit("purging", "purged", 4);
    await mirror(context, "purged", { topics: "purged" });
    await groupReaches("purging", 4);
    await clusters.target.kafka.admin().topics.delete(["purged"]);
    await groupReaches("purging", 0);
  });

  test("the mirror reports zero lag after a transaction marker, and unknown lag while the source cluster is down", async () => {
    await using own = await openMirrorTestClusters(startNode);
    await own.source.admin().topics.create([{ name: "orders", partitions: 1 }]);
    const producer = own.source.producer({ transactionalId: "orders" });
    await producer.transaction((transaction) => void transaction.send("orders", { value: "1" }));
    await producer.close();
    await own.mirror("lag", {});
    const { worker, kafka } = own.target;
    await waitUntil(kafka, () => worker.counts("lag")[0]?.behindRecords === 0);
    assert.equal(worker.counts("lag")[0]?.records, 1);
    await own.sourceNode.stop();
    await waitUntil(kafka, () => /source cluster/.test(traceOf("lag", own)));
    assert.equal(worker.counts("lag")[0]?.behindRecords, undefined);
  });

  test("the mirror refuses a replication cycle of three clusters, unless no topic would loop", async () => {
    const nodes = await Promise.all([startNode(), startNode(), startNode()]);
    const workers = await Promise.all(nodes.map(({ bootstrapServers }) => openTestWorker(bootstrapServers)));
    const [first, second, third] = workers;
    assert.ok(first !== undefined && second !== undefined && third !== undefined);
    const from = (index: number, topics: string) => ({
      ...fastMirrorSettings,
      "source.cluster.bootstrap.servers": nodes[index]?.bootstrapServers ?? "",
      topics,
    });
    await first.kafka.admin().topics.create([{ name: "orders" }]);
    await third.kafka.admin().topics.create([{ name: "logs" }]);
    await first.kafka.producer().send("orders", { value: "order" });
    await third.kafka.producer().send("logs", { value: "log" });
    await third.worker.configure("two", from(1, ".*"));
    await second.worker.configure("one", from(0, "orders"));
    await third.read("orders", 1);
    await first.worker.configure("ring", from(2, ".*"));
    await first.worker.configure("logs", from(2, "logs"));
    await first.reaches("ring", "RESTARTING", 0);
    assert.match(
      first.worker.storage.statuses.tasks("ring").get(0)?.trace ?? "",
      /orders is copied .* by one, then two/,
    );
    assert.equal((await first.read("logs", 1))[0]?.value, "log");
    const [end] = await first.kafka.admin().records.offsets([{ topic: "orders", partition: 0 }], "latest");
    assert.equal(end?.offset, 1);
    await Promise.all(workers.map((worker) => worker[Symbol.asyncDispose]()));
    await Promise.all(nodes.map((node) => node.stop()));
  });
});

test("a mirrored topic gets the retention and the cleanup policy that the source topic has from its brokers' defaults", async () => {
  const properties = [{ "log.retention.ms": "-1", "log.cleanup.policy": "compact" }, {}];
  await using own = await openMirrorTestClusters(() => startNode({ properties: properties.shift() ?? {} }));
  await own.source.admin().topics.create([{ name: "ledger", partitions: 1 }]);
  await using producer = own.source.producer();
  await producer.send("ledger", { key: "k", value: "old" });
  await own.mirror("kept", { topics: "ledger" });
  await own.target.read("ledger", 1);
  const keys = ["cleanup.policy", "retention.ms"];
  const [copy] = await own.target.kafka.admin().configs.describe([{ type: "topic", name: "ledger" }], { keys });
  assert.deepEqual(copy?.configs?.map(({ value }) => value).toSorted(), ["-1", "compact"]);
});

test("copies keep their timestamps if the target's default is LogAppendTime, and a topic that sets it is reported", async () => {
  const properties = [{}, { "log.message.timestamp.type": "LogAppendTime" }];
  await using own = await openMirrorTestClusters(() => startNode({ properties: properties.shift() ?? {} }));
  const { kafka } = own.target;
  const names = ["created", "existing", "stamped"];
  await own.source.admin().topics.create(names.map((name) => ({ name })));
  const configs = { "message.timestamp.type": "LogAppendTime" };
  await kafka.admin().topics.create([{ name: "existing" }, { name: "stamped", configs }]);
  await using producer = own.source.producer();
  const timestamp = kafka.cluster.world.clock.nowMs() - 3_600_000;
  for (const name of names) await producer.send(name, { value: "old", timestamp });
  await own.mirror("times", { topics: names.join() });
  for (const topics of ["created", "existing"]) {
    await own.target.read(topics, 1);
    await using consumer = kafka.consumer({ topics, from: "earliest", until: "end" });
    for await (const record of consumer) assert.equal(record.timestamp, timestamp);
  }
  await waitUntil(kafka, () => /^stamped has message.timestamp.type=LogAppendTime/.test(traceOf("times", own)));
  await kafka.admin().configs.alter([{ type: "topic", name: "stamped", remove: Object.keys(configs) }]);
  await waitUntil(kafka, () => traceOf("times", own) === "");
});

const properties = {
  "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
  "allow.everyone.if.no.acl.found": "true",
};
const topic = { resourceType: "TOPIC", patternType: "LITERAL", resourceName: "ledger" } as const;
const allowed = { ...topic, principal: "User:ANONYMOUS", host: "*", permissionType: "ALLOW" } as const;

for (const side of ["source", "target"]) {
  test(`the mirror's status reports a topic whose configs it may not describe in the ${side} cluster`, async () => {
    await using own = await openMirrorTestClusters(() => startNode({ properties }));
    const { topics } = own.source.admin();
    const { acls } = (side === "source" ? own.source : own.target.kafka).admin();
    await topics.create([{ name: "ledger", partitions: 1, configs: { "retention.ms": "-1" } }]);
    await acls.create((["READ", "CREATE", "WRITE"] as const).map((operation) => ({ ...allowed, operation })));
    await own.mirror("blind", { topics: "ledger", "sync.topic.acls.enabled": "false" });
    await waitUntil(own.target.kafka, () => /settings of ledger are not copied/.test(traceOf("blind", own)));
    await raisesAndEnds(own.target, "blind", "mirror-incomplete", () =>
      acls.create([{ ...allowed, operation: "DESCRIBE_CONFIGS" }]),
    );
    await waitUntil(own.target.kafka, () => traceOf("blind", own) === "");
  });
}

test("the mirror's status stops reporting a topic's unreadable configs once the topic is deleted", async () => {
  await using own = await openMirrorTestClusters(() => startNode({ properties }));
  const { topics, acls } = own.source.admin();
  await topics.create([{ name: "ledger", partitions: 1 }]);
  await acls.create((["READ", "DELETE"] as const).map((operation) => ({ ...allowed, operation })));
  await own.mirror("blind", { topics: "ledger", "sync.topic.acls.enabled": "false" });
  await waitUntil(own.target.kafka, () => /settings of ledger are not copied/.test(traceOf("blind", own)));
  await topics.delete(["ledger"]);
  await waitUntil(own.target.kafka, () => traceOf("blind", own) === "");
});
