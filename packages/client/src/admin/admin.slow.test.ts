/**
 * The admin client against a real node: operations take effect, and an invalid item causes an error for that item only.
 */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { errorCode } from "@samsa/protocol";
import { type RunningNode, startNode } from "samsa";
import { Kafka } from "../kafka.ts";
import type { KafkaError } from "../kafka-error.ts";
import { alterResponses } from "../testing/altered-responses.ts";

let node: RunningNode;
let kafka: Kafka;

before(async () => {
  node = await startNode({ topics: { orders: 2 } });
  kafka = new Kafka({ brokers: node.bootstrapServers });
  const producer = kafka.producer();
  const hourAgo = Date.now() - 3_600_000;
  for (let index = 0; index < 10; index++)
    producer.send("orders", { value: `order ${index}`, partition: index % 2, timestamp: hourAgo + index });
  await producer.flush();
});

after(async () => {
  await kafka?.close();
  await node?.stop();
});

/** Items with the code of their error, to compare them. */
const codes = (outcomes: readonly { readonly error?: KafkaError | undefined }[]) =>
  outcomes.map(({ error }) => error?.code);

test("admin.topics creates, adds partitions to, describes and deletes topics, with one result per topic", async () => {
  const { topics } = kafka.admin();
  const requested = [{ name: "new", partitions: 3 }, { name: "no name" }, { name: "orders" }];
  const created = await topics.create(requested);
  assert.deepEqual(codes(created), [undefined, "INVALID_TOPIC_EXCEPTION", "TOPIC_ALREADY_EXISTS"]);
  const enlarged = await topics.addPartitions([
    { name: "gone", partitions: 9 },
    { name: "new", partitions: 4 },
  ]);
  assert.deepEqual(codes(enlarged), ["UNKNOWN_TOPIC_OR_PARTITION", undefined]);
  // A service that creates its topic at each start must still start.
  assert.deepEqual(codes(await topics.create([{ name: "new", partitions: 3 }])), ["TOPIC_ALREADY_EXISTS"]);
  for (const partitions of [1, 5])
    await assert.rejects(topics.create([{ name: "new", partitions }]), /exists with 4 partitions/);
  const [found, gone] = await topics.describe(["new", "gone"]);
  assert.equal(found?.error === undefined && found?.partitions.length, 4);
  assert.equal(gone?.error?.message, "topic gone does not exist");
  const [own, none] = await kafka.admin().acls.authorizedOperations(["new", "gone"]);
  assert(own?.operations?.has("WRITE") && !own.operations.has("CLUSTER_ACTION"));
  assert.equal(none?.error?.code, "UNKNOWN_TOPIC_OR_PARTITION");
  assert.deepEqual(codes(await topics.delete(["gone", "new"])), ["UNKNOWN_TOPIC_OR_PARTITION", undefined]);
  assert(!(await topics.list()).some(({ name }) => name === "new"));
});

test("admin.configs.alter changes single keys, and a rejected change does not affect other resources", async () => {
  const { configs } = kafka.admin();
  const altered = await configs.alter([
    { type: "topic", name: "orders", set: { "retention.ms": "5000000000" } },
    { type: "topic", name: "orders", set: { "retention.mss": "1" } },
  ]);
  assert.deepEqual(codes(altered), [undefined, "INVALID_CONFIG"]);
  const [orders] = await configs.describe([{ type: "topic", name: "orders" }], { keys: ["retention.ms"] });
  assert.deepEqual(
    orders?.configs?.map(({ value, source }) => [value, source]),
    [["5000000000", "DYNAMIC_TOPIC_CONFIG"]],
  );
  assert.equal(orders?.configs?.[0]?.documentation, null);
  const [explained] = await configs.describe([{ type: "topic", name: "orders" }], { documentation: true });
  assert(explained?.configs?.every(({ documentation }) => documentation?.endsWith(".")));
});

test("admin.groups describes a group with its members, committed offsets and time lag", async () => {
  const { groups } = kafka.admin();
  const consumer = kafka.consumer({ group: "billing", topics: "orders", from: "earliest", commitIntervalMs: 0 });
  for await (const record of consumer) {
    await consumer.commit(record);
    break;
  }
  const [billing, none] = await groups.describe(["billing", "none"]);
  assert.equal(billing?.error, undefined);
  assert.deepEqual([billing?.type, billing?.state, billing?.members[0]?.partitions.length], ["classic", "Stable", 2]);
  assert.equal(none?.error?.code, "GROUP_ID_NOT_FOUND");
  assert.deepEqual(codes(await groups.delete(["billing"])), ["NON_EMPTY_GROUP"]);
  await consumer.close();
  const offsets = (await groups.offsets("billing")).filter((each) => each.error === undefined);
  assert.equal(
    offsets.reduce((sum, { lag }) => sum + lag, 0),
    9,
  );
  for (const waiting of await groups.waitingMs(offsets)) assert((waiting.waitingMs ?? 0) >= 3_600_000 - 10);
  const end = { topic: "orders", partition: 0, offset: 5 };
  assert.deepEqual(codes(await groups.alterOffsets("billing", [end])), [undefined]);
  assert.equal((await groups.waitingMs([end]))[0]?.waitingMs, 0);
  assert.deepEqual(codes(await groups.delete(["none", "billing"])), ["GROUP_ID_NOT_FOUND", undefined]);
});

test("the time lag of an offset below the log start is that of the oldest remaining record", async () => {
  const { topics, groups, records } = kafka.admin();
  const position = { topic: "expired", partition: 0, offset: 0 };
  await topics.create([{ name: "expired", partitions: 1 }]);
  const producer = kafka.producer();
  for (const ageMs of [7_200_000, 3_600_000])
    await producer.send("expired", { value: "x", timestamp: Date.now() - ageMs });
  await producer.close();
  const hoursAfterDeleting = async (offset: number) => {
    await records.delete([{ ...position, offset }]);
    return Math.round(Number((await groups.waitingMs([position]))[0]?.waitingMs) / 3_600_000);
  };
  assert.deepEqual([await hoursAfterDeleting(1), await hoursAfterDeleting(2)], [1, 0]);
  await topics.delete(["expired"]);
});

test("admin.records finds offsets by timestamp and deletes records before an offset", async () => {
  const { records } = kafka.admin();
  const partition = { topic: "orders", partition: 1 };
  const requested = [partition, { topic: "orders", partition: 7 }];
  const latest = await records.offsets(requested, "latest");
  assert.deepEqual([latest[0]?.offset, latest[1]?.error?.message], [5, "topic orders has no partition 7"]);
  const [deleted] = await records.delete([{ ...partition, offset: 2 }]);
  assert.equal(deleted?.lowWatermark, 2);
  assert.equal((await records.offsets([partition], "earliest"))[0]?.offset, 2);
});

test("admin.transactions lists an open transaction and ends the transaction on behalf of its producer", async () => {
  const { transactions } = kafka.admin();
  const producer = kafka.producer({ transactionalId: "billing" });
  const work = producer.transaction(async (transaction) => {
    await transaction.send("orders", { value: "never", partition: 0 });
    const [listed] = await transactions.list();
    assert.deepEqual([listed?.transactionalId, listed?.state], ["billing", "Ongoing"]);
    const [described] = await transactions.describe(["billing"]);
    assert.deepEqual(described?.partitions, [{ topic: "orders", partition: 0 }]);
    const [active] = await transactions.producers([{ topic: "orders", partition: 0 }]);
    assert(active?.producers?.some(({ transactionStartOffset }) => transactionStartOffset >= 0));
    await transactions.fence("billing");
  });
  await assert.rejects(work);
  await producer.close().catch(() => {});
});

test("the admin client describes brokers, features, the quorum and log directories", async () => {
  const { cluster, logDirs } = kafka.admin();
  const { brokers } = await cluster.describe();
  assert.deepEqual(
    brokers.map(({ host, port }) => `${host}:${port}`),
    [node.bootstrapServers],
  );
  const { features } = await cluster.features();
  assert.equal(features.find(({ name }) => name === "metadata.version")?.level, 30);
  assert.equal((await cluster.quorum()).leaderId, 1);
  const [broker] = await logDirs.describe();
  assert.equal(broker?.directories?.[0]?.path, node.directory);
});

test("admin.quotas stores client quotas and describes them", async () => {
  const { quotas } = kafka.admin();
  const [mia, shop] = [{ user: "mia" }, { user: "mia", clientId: "shop" }];
  const change = { entity: mia, set: { consumer_byte_rate: 1000 } };
  assert.deepEqual(codes(await quotas.alter([change, { entity: shop, set: { "a.slip": 1 } }])), [
    undefined,
    "INVALID_REQUEST",
  ]);
  assert.deepEqual(await quotas.describe({ user: true }), [{ entity: mia, values: { consumer_byte_rate: 1000 } }]);
  await quotas.alter([{ entity: mia, remove: ["consumer_byte_rate"] }]);
  assert.deepEqual(await quotas.describe(), []);
});

test("admin.users stores SCRAM credentials, and ACL calls fail without an authorizer", async () => {
  const { users, acls } = kafka.admin();
  const login = { name: "mia", mechanism: "SCRAM-SHA-256" } as const;
  assert.deepEqual(codes(await users.alter([{ ...login, password: "secret" }])), [undefined]);
  assert.deepEqual(
    (await users.describe()).map(({ name }) => name),
    ["mia"],
  );
  assert.deepEqual(codes(await users.delete([login])), [undefined]);
  assert.deepEqual(await users.describe(), []);
  await assert.rejects(acls.list(), { code: "SECURITY_DISABLED" });
});

test("on a single broker, admin calls for reassignments, elections, features and log directory moves return a result per item", async () => {
  const { partitions, cluster, logDirs } = kafka.admin();
  const requested = [
    { topic: "orders", partition: 0, replicas: [1] },
    { topic: "orders", partition: 1, replicas: [1, 2] },
    { topic: "gone", partition: 0, replicas: [1] },
  ];
  const refused = ["INVALID_REPLICA_ASSIGNMENT", "UNKNOWN_TOPIC_OR_PARTITION"];
  assert.deepEqual(codes(await partitions.reassign(requested)), [undefined, ...refused]);
  assert.deepEqual(await partitions.reassignments(), []);
  const [orders, gone] = await partitions.electLeaders(requested.slice(1));
  assert.deepEqual([orders?.isElected, gone?.error?.code], [false, "UNKNOWN_TOPIC_OR_PARTITION"]);
  const update = { name: "transaction.version", level: 1, change: "downgrade" } as const;
  assert.deepEqual(codes(await cluster.updateFeatures([update], { validateOnly: true })), [undefined]);
  assert.deepEqual(codes(await cluster.updateFeatures([{ ...update, level: 9 }])), ["INVALID_UPDATE_VERSION"]);
  const replica = { broker: 1, topic: "orders", partition: 0, path: "/nowhere" };
  assert.deepEqual(codes(await logDirs.move([replica, { ...replica, path: node.directory }])), [
    "LOG_DIR_NOT_FOUND",
    undefined,
  ]);
});

test("the admin client names the key of a non-string config value, and accepts a fractional timestamp", async () => {
  const { topics, configs, records } = kafka.admin();
  const wrong = { "retention.ms": 60_000 as unknown as string };
  const refused = { code: "BAD_OPTION", message: /retention\.ms is 60000; expected a string/ };
  await assert.rejects(topics.create([{ name: "kept", configs: wrong }]), refused);
  const [{ error } = {}] = await configs.alter([{ type: "topic", name: "orders", set: wrong }]);
  assert.match(error?.message ?? "", refused.message);
  const [{ error: none } = {}] = await records.offsets([{ topic: "orders", partition: 0 }], 1e12 / 3);
  assert.equal(none, undefined);
});

test("altering a group's offsets succeeds as soon as its coordinator is available", async () => {
  await using other = new Kafka({ brokers: node.bootstrapServers });
  const refusals = [errorCode.NOT_COORDINATOR, errorCode.COORDINATOR_LOAD_IN_PROGRESS];
  alterResponses(other, {
    OffsetCommit({ topics }) {
      const code = refusals.shift() ?? 0;
      for (const { partitions } of topics) for (const partition of partitions) partition.errorCode = code;
    },
  });
  const offsets = [0, 1].map((partition) => ({ topic: "orders", partition, offset: 1 }));
  assert.deepEqual(codes(await other.admin().groups.alterOffsets("first", offsets)), [undefined, undefined]);
  assert.deepEqual(refusals, []);
});

test("groups.alterOffsets keeps the leader epoch of a listed offset only if that offset is unchanged", async () => {
  const { groups } = kafka.admin();
  await groups.alterOffsets("shifted", [{ topic: "orders", partition: 1, offset: 1, leaderEpoch: 0 }]);
  for (const expected of [
    { offset: 1, leaderEpoch: 0 },
    { offset: 2, leaderEpoch: -1 },
  ]) {
    const copies = (await groups.offsets("shifted")).map((listed) => ({ ...listed, offset: expected.offset }));
    await groups.alterOffsets("shifted", copies);
    assert.partialDeepStrictEqual(await groups.offsets("shifted"), [expected]);
  }
});

test("groups.alterOffsets keeps the leader epoch of a listed offset beyond the end of a truncated log", async () => {
  const { groups } = kafka.admin();
  const offsets = [{ topic: "orders", partition: 1, offset: 1000, leaderEpoch: 0 }];
  await groups.alterOffsets("beyond", offsets);
  await groups.alterOffsets("copied", await groups.offsets("beyond"));
  assert.partialDeepStrictEqual(await groups.offsets("copied"), offsets);
});
