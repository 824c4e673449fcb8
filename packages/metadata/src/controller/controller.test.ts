/**
 * The controller on an in-memory log: activation, broker life cycle, and requests with the same responses and records
 * as in Kafka 4.3.1.
 */
import assert from "node:assert";
import test from "node:test";
import { errorCode } from "@samsa/protocol";
import { configRecord } from "../image/configurations-image.ts";
import { lostDirectoryId, unassignedDirectoryId } from "../image/partition-image.ts";
import { MetadataLogReplayer } from "../loading/log-replay.ts";
import {
  bootstrapRecordsAtLevel,
  buildBrokerHeartbeat,
  buildBrokerRegistration,
  type ControllerTestBed,
  createControllerTestBed,
  recordSummaries,
  testDirectoryIdOfBroker,
  trackAppendedRecords,
} from "./controller-test-bed.ts";

const v = (apiVersion: number) => ({ apiVersion });

const topic = (name: string, assignments: number[][] = []) => ({
  name,
  numPartitions: assignments.length > 0 ? -1 : 1,
  replicationFactor: assignments.length > 0 ? -1 : 1,
  assignments: assignments.map((brokerIds, partitionIndex) => ({ partitionIndex, brokerIds })),
  configs: [],
});
const create = (...topics: ReturnType<typeof topic>[]) => ({ topics, timeoutMs: 1000, validateOnly: false });

/**
 * Creates the topic `t` with one partition on broker 1 for each of the directories, for a broker with several. Returns
 * the topic's id.
 */
async function createIn(bed: ControllerTestBed, brokerEpoch: number, directories: readonly string[]): Promise<string> {
  const assignments = directories.map(() => [1]);
  await bed.committed(bed.controller.requests.createTopics(create(topic("t", assignments)), v(7)));
  const created = bed.raft.records().findLast(({ type }) => type === "TopicRecord");
  const topicId = created?.type === "TopicRecord" ? created.message.topicId : assert.fail("the topic is there");
  for (const [partitionIndex, id] of directories.entries()) {
    const assigned = { id, topics: [{ topicId, partitions: [{ partitionIndex }] }] };
    const request = { brokerId: 1, brokerEpoch, directories: [assigned] };
    await bed.committed(bed.controller.requests.assignReplicasToDirs(request, v(0)));
  }
  return topicId;
}

test("an empty metadata log gets the bootstrap records in one transaction, in Kafka's order", () => {
  const { raft } = createControllerTestBed();
  assert.deepStrictEqual(recordSummaries(raft.records()), [
    "BeginTransactionRecord",
    "metadata.version=30",
    "eligible.leader.replicas.version=1",
    "group.version=1",
    "share.version=1",
    "streams.version=1",
    "transaction.version=2",
    "config 4 min.insync.replicas=1",
    "EndTransactionRecord",
  ]);
  assert.strictEqual(raft.batches.length, 2);
});

test("a controller that becomes active on an existing metadata log writes no records except to abort an open transaction", () => {
  const bed = createControllerTestBed();
  const records = trackAppendedRecords(bed);
  bed.raft.changeLeader({ leaderId: 2, epoch: 2 });
  bed.raft.lead(3);
  assert.deepStrictEqual(records(), []);
  bed.raft.append(3, [{ type: "BeginTransactionRecord", version: 0, message: { name: "cut short" } }]);
  bed.raft.changeLeader({ leaderId: 2, epoch: 4 });
  bed.raft.commit();
  bed.raft.lead(5);
  bed.raft.commit();
  assert.deepStrictEqual(records(), ["BeginTransactionRecord", "AbortTransactionRecord"]);
});

test("start, shutdown and restart of a single broker write the same metadata records as Kafka", async () => {
  const bed = createControllerTestBed();
  const { controller, raft, committed } = bed;
  const records = trackAppendedRecords(bed);
  const registered = await committed(controller.requests.registerBroker(buildBrokerRegistration(1), v(4)));
  assert.deepStrictEqual(registered, { throttleTimeMs: 0, errorCode: 0, brokerEpoch: 10 });
  assert.deepStrictEqual(records(), ["register v4: epoch=10 fenced=true"]);

  const behind = await committed(controller.requests.brokerHeartbeat(buildBrokerHeartbeat(1, 10, 9), v(2)));
  assert.deepStrictEqual([behind.isCaughtUp, behind.isFenced, behind.shouldShutDown], [false, true, false]);
  assert.deepStrictEqual(records(), ["broker v3: fenced=0 shutdown=0 cordoned="]);

  const caughtUp = await committed(controller.requests.brokerHeartbeat(buildBrokerHeartbeat(1, 10, 10), v(2)));
  assert.deepStrictEqual([caughtUp.isCaughtUp, caughtUp.isFenced], [true, false]);
  assert.deepStrictEqual(records(), ["broker v0: fenced=-1 shutdown=0 cordoned=null"]);

  await committed(controller.requests.createTopics(create(topic("t")), v(7)));
  assert.deepStrictEqual(records(), ["TopicRecord", "PartitionRecord"]);

  const leaving = await committed(
    controller.requests.brokerHeartbeat(buildBrokerHeartbeat(1, 10, 14, { shutDown: true }), v(2)),
  );
  assert.deepStrictEqual([leaving.isFenced, leaving.shouldShutDown], [false, false]);
  assert.deepStrictEqual(records(), [
    "broker v1: fenced=0 shutdown=1 cordoned=null",
    "change v2 0: isr=[] leader=-1 elr=[1] last=[1]",
  ]);
  const last = raft.logEndOffset - 1;
  const gone = await committed(
    controller.requests.brokerHeartbeat(buildBrokerHeartbeat(1, 10, last, { shutDown: true }), v(2)),
  );
  assert.deepStrictEqual([gone.isFenced, gone.shouldShutDown], [true, true]);
  assert.deepStrictEqual(records(), ["broker v0: fenced=1 shutdown=0 cordoned=null"]);

  const again = { ...buildBrokerRegistration(1), incarnationId: "anotherincarnation000A", previousBrokerEpoch: 10 };
  const { brokerEpoch } = await committed(controller.requests.registerBroker(again, v(4)));
  assert.strictEqual(brokerEpoch, raft.logEndOffset - 1);
  assert.deepStrictEqual(records(), [`register v4: epoch=${brokerEpoch} fenced=true`]);
  await committed(
    controller.requests.brokerHeartbeat(buildBrokerHeartbeat(1, Number(brokerEpoch), raft.logEndOffset - 1), v(2)),
  );
  assert.deepStrictEqual(records(), [
    "broker v0: fenced=-1 shutdown=0 cordoned=null",
    "change v2 0: isr=[1] leader=1 elr=[] last=[]",
    "broker v3: fenced=0 shutdown=0 cordoned=",
  ]);
});

test("an amended broker registration of the same incarnation keeps its epoch and fencing state", async () => {
  const bed = createControllerTestBed();
  const epoch = await bed.addBroker(1);
  const records = trackAppendedRecords(bed);
  const { brokerEpoch } = await bed.committed(bed.controller.requests.registerBroker(buildBrokerRegistration(1), v(4)));
  assert.strictEqual(brokerEpoch, epoch);
  assert.deepStrictEqual(records(), [`register v4: epoch=${epoch} fenced=false`]);
});

test("invalid broker registrations are rejected with Kafka's error codes", async () => {
  const bed = createControllerTestBed();
  await bed.addBroker(1);
  const good = buildBrokerRegistration(2);
  const cases: readonly [Partial<typeof good>, number][] = [
    [{ clusterId: "another" }, errorCode.INCONSISTENT_CLUSTER_ID],
    [
      { ...buildBrokerRegistration(1, [testDirectoryIdOfBroker(3)]), incarnationId: "anotherincarnation000A" },
      errorCode.DUPLICATE_BROKER_REGISTRATION,
    ],
    [{ logDirs: [] }, errorCode.INVALID_REGISTRATION],
    [{ logDirs: ["AAAAAAAAAAAAAAAAAAAAAQ"] }, errorCode.INVALID_REGISTRATION],
    [{ logDirs: [testDirectoryIdOfBroker(2), testDirectoryIdOfBroker(2)] }, errorCode.INVALID_REGISTRATION],
    [{ logDirs: [testDirectoryIdOfBroker(1)] }, errorCode.INVALID_REGISTRATION],
    [{ features: [] }, errorCode.INVALID_REGISTRATION],
    [{ features: good.features.slice(0, 1) }, errorCode.UNSUPPORTED_VERSION],
    [{ isMigratingZkBroker: true }, errorCode.BROKER_ID_NOT_REGISTERED],
  ];
  const records = trackAppendedRecords(bed);
  for (const [change, code] of cases) {
    const response = await bed.committed(bed.controller.requests.registerBroker({ ...good, ...change }, v(4)));
    assert.deepStrictEqual([response.errorCode, response.brokerEpoch], [code, -1], JSON.stringify(change));
    assert.ok((response.errorMessage ?? "") !== "", `${JSON.stringify(change)} is refused with a sentence`);
  }
  const old = { ...good, features: good.features.slice(0, 1) };
  const { errorMessage } = await bed.committed(bed.controller.requests.registerBroker(old, v(4)));
  assert.match(errorMessage ?? "", /the broker does not support finalized version \d of /);
  assert.deepStrictEqual(records(), []);
});

test("a request with a broker epoch other than the registered epoch gets STALE_BROKER_EPOCH", async () => {
  const bed = createControllerTestBed();
  const epoch = await bed.addBroker(1);
  for (const [id, stale] of [
    [1, epoch - 1],
    [2, epoch],
  ] as const) {
    const beat = await bed.committed(
      bed.controller.requests.brokerHeartbeat(buildBrokerHeartbeat(id, stale, 100), v(2)),
    );
    assert.strictEqual(beat.errorCode, errorCode.STALE_BROKER_EPOCH);
    const ids = await bed.committed(
      bed.controller.requests.allocateProducerIds({ brokerId: id, brokerEpoch: stale }, v(0)),
    );
    assert.strictEqual(ids.errorCode, errorCode.STALE_BROKER_EPOCH);
  }
});

test("a broker without heartbeats is fenced, loses its leaderships, and is unfenced when it returns", async () => {
  const bed = createControllerTestBed();
  const epochs = [await bed.addBroker(1), await bed.addBroker(2)];
  await bed.committed(bed.controller.requests.createTopics(create(topic("t", [[1, 2]])), v(7)));
  const records = trackAppendedRecords(bed);
  const beat = (id: 1 | 2) =>
    bed.controller.requests.brokerHeartbeat(buildBrokerHeartbeat(id, epochs[id - 1] ?? 0, 1000), v(2));
  bed.clock.advance(5000);
  await bed.committed(beat(2));
  bed.clock.advance(5000);
  bed.raft.commit();
  assert.deepStrictEqual(records(), [
    "change v2 0: isr=[2] leader=2 elr=[null] last=[null]",
    "broker v0: fenced=1 shutdown=0 cordoned=null",
  ]);
  await bed.committed(beat(1));
  assert.deepStrictEqual(records(), ["broker v0: fenced=-1 shutdown=0 cordoned=null"]);
  await bed.committed(beat(2));
  bed.clock.advance(8000);
  assert.deepStrictEqual(records(), []);
});

test("a heartbeat that is rejected because the append queue is full still renews the broker's session", async () => {
  const bed = createControllerTestBed();
  const epoch = await bed.addBroker(1);
  const waiting = Array.from({ length: 10_000 }, () => bed.controller.requests.createTopics(create(topic("t")), v(7)));
  const records = trackAppendedRecords(bed);
  for (let beats = 0; beats < 4; beats++) {
    bed.clock.advance(5000);
    const refused = await bed.controller.requests.brokerHeartbeat(buildBrokerHeartbeat(1, epoch, 1000), v(2));
    assert.strictEqual(refused.errorCode, errorCode.REQUEST_TIMED_OUT);
  }
  assert.deepStrictEqual(records(), []);
  // A heartbeat from another incarnation does not renew the session.
  bed.clock.advance(5000);
  await bed.controller.requests.brokerHeartbeat(buildBrokerHeartbeat(1, epoch - 1, 1000), v(2));
  bed.clock.advance(5000);
  assert.deepStrictEqual(records().at(-1), "broker v0: fenced=1 shutdown=0 cordoned=null");
  bed.raft.commit();
  await Promise.all(waiting);
});

test("a broker that registers after an unclean shutdown is removed from its ISRs", async () => {
  const bed = createControllerTestBed();
  await bed.addBroker(1);
  await bed.addBroker(2);
  await bed.committed(bed.controller.requests.createTopics(create(topic("t", [[1, 2]])), v(7)));
  bed.clock.advance(60_000);
  bed.raft.commit();
  const records = trackAppendedRecords(bed);
  const unclean = { ...buildBrokerRegistration(2), incarnationId: "anotherincarnation000A" };
  await bed.committed(bed.controller.requests.registerBroker(unclean, v(4)));
  assert.match(records().join(), /^change v2 0: isr=.*,register v4/);
});

test("a crashed broker can register before its session expires once all other brokers have sent a heartbeat", async () => {
  const bed = createControllerTestBed();
  const { requests } = bed.controller;
  for (const id of [1, 2, 3]) await bed.addBroker(id);
  const comesBack = async (id: number): Promise<number> => {
    const again = { ...buildBrokerRegistration(id), incarnationId: `anotherincarnation00${id}A` };
    return (await bed.committed(requests.registerBroker(again, v(4)))).errorCode;
  };
  const { DUPLICATE_BROKER_REGISTRATION, NONE } = errorCode;
  bed.clock.advance(1000);
  assert.strictEqual(await comesBack(1), DUPLICATE_BROKER_REGISTRATION);
  const sendsHeartbeat = async (id: number): Promise<void> => {
    bed.clock.advance(1000);
    await bed.committed(
      requests.brokerHeartbeat(buildBrokerHeartbeat(id, bed.registered(id), bed.raft.logEndOffset - 1), v(2)),
    );
  };
  await sendsHeartbeat(2);
  assert.strictEqual(await comesBack(1), DUPLICATE_BROKER_REGISTRATION, "3 may have crashed, too");
  assert.strictEqual(await comesBack(3), DUPLICATE_BROKER_REGISTRATION, "2 may have crashed since");
  assert.strictEqual(await comesBack(1), NONE);
  await sendsHeartbeat(2);
  assert.strictEqual(await comesBack(3), NONE);
  assert.strictEqual(await comesBack(2), NONE, "nobody else has a session");
});

test("a broker started from a copy of a live broker's directory cannot replace its registration", async () => {
  const bed = createControllerTestBed();
  const { requests } = bed.controller;
  for (const id of [1, 2]) await bed.addBroker(id);
  const copy = { ...buildBrokerRegistration(1), incarnationId: "anotherincarnation000A" };
  for (let round = 0; round < 10; round++) {
    const { errorCode: code } = await bed.committed(requests.registerBroker(copy, v(4)));
    assert.strictEqual(code, errorCode.DUPLICATE_BROKER_REGISTRATION);
    bed.clock.advance(2000);
    for (const id of [1, 2])
      await bed.committed(
        requests.brokerHeartbeat(buildBrokerHeartbeat(id, bed.registered(id), bed.raft.logEndOffset - 1), v(2)),
      );
  }
});

test("controller responses wait for the commit and keep their order, also responses that write no records", async () => {
  const bed = createControllerTestBed();
  await bed.addBroker(1);
  const settled: string[] = [];
  const first = bed.controller.requests.createTopics(create(topic("a")), v(7)).then(() => settled.push("a"));
  const second = bed.controller.requests.createTopics(create(topic("a")), v(7)).then(({ topics }) => {
    settled.push(String(topics[0]?.errorCode));
  });
  await Promise.resolve();
  assert.deepStrictEqual(settled, []);
  bed.raft.commit();
  await Promise.all([first, second]);
  assert.deepStrictEqual(settled, ["a", String(errorCode.TOPIC_ALREADY_EXISTS)]);
});

test("a controller that loses leadership discards uncommitted records and fails their requests", async () => {
  const bed = createControllerTestBed();
  await bed.addBroker(1);
  const { controller } = bed;
  const lost = controller.requests.createTopics(create(topic("lost")), v(7));
  bed.raft.changeLeader({ leaderId: 2, epoch: 2 });
  bed.raft.truncateUncommitted();
  assert.strictEqual((await lost).topics[0]?.errorCode, errorCode.NOT_CONTROLLER);
  const refused = await controller.requests.createTopics(create(topic("refused")), v(7));
  assert.strictEqual(refused.topics[0]?.errorCode, errorCode.NOT_CONTROLLER);
  assert(!controller.isActive);
  bed.raft.lead(3);
  const again = await bed.committed(bed.controller.requests.createTopics(create(topic("lost")), v(7)));
  assert.strictEqual(again.topics[0]?.errorCode, errorCode.NONE);
});

test("producer ids are allocated in blocks of 1000, also across a controller failover", async () => {
  const bed = createControllerTestBed();
  const brokerEpoch = await bed.addBroker(1);
  const allocate = () => bed.committed(bed.controller.requests.allocateProducerIds({ brokerId: 1, brokerEpoch }, v(0)));
  assert.deepStrictEqual(await allocate(), {
    throttleTimeMs: 0,
    errorCode: 0,
    producerIdStart: 0,
    producerIdLen: 1000,
  });
  assert.strictEqual((await allocate()).producerIdStart, 1000);
  bed.raft.changeLeader({ leaderId: 2, epoch: 2 });
  bed.raft.lead(3);
  assert.strictEqual((await allocate()).producerIdStart, 2000);
});

test("an idle controller writes a NoOpRecord every interval until it is stopped", () => {
  const bed = createControllerTestBed({ idleIntervalMsMax: 500 });
  const records = trackAppendedRecords(bed);
  bed.clock.advance(1600);
  assert.deepStrictEqual(records(), ["NoOpRecord", "NoOpRecord", "NoOpRecord"]);
  bed.controller.beginShutdown();
  bed.clock.advance(1600);
  assert.deepStrictEqual(records(), []);
});

test("partitions in an offline log directory get a new leader, and the registration keeps the other directories", async () => {
  const bed = createControllerTestBed();
  const directories = [testDirectoryIdOfBroker(1), testDirectoryIdOfBroker(3)];
  const brokerEpoch = await bed.addBroker(1, { directories });
  await bed.committed(bed.controller.requests.createTopics(create(topic("t")), v(7)));
  const created = bed.raft.records().at(-2);
  const topicId = created?.type === "TopicRecord" ? created.message.topicId : assert.fail();
  const records = trackAppendedRecords(bed);
  const partitions = [{ partitionIndex: 0 }, { partitionIndex: 1 }];
  const assigned = await bed.committed(
    bed.controller.requests.assignReplicasToDirs(
      { brokerId: 1, brokerEpoch, directories: [{ id: directories[1] ?? "", topics: [{ topicId, partitions }] }] },
      v(0),
    ),
  );
  assert.deepStrictEqual(
    assigned.directories[0]?.topics[0]?.partitions.map((partition) => partition.errorCode),
    [errorCode.NONE, errorCode.UNKNOWN_TOPIC_OR_PARTITION],
  );
  assert.strictEqual(records().length, 1);
  const lost = { ...buildBrokerHeartbeat(1, brokerEpoch, 100), offlineLogDirs: [directories[1] ?? ""] };
  await bed.committed(bed.controller.requests.brokerHeartbeat(lost, v(2)));
  assert.deepStrictEqual(records(), [
    "change v2 0: isr=[] leader=-1 elr=[1] last=[1]",
    "broker v2: fenced=0 shutdown=0 cordoned=null",
  ]);
});

test("a broker that restarts without some log directories leads none of the partitions in them", async () => {
  const [kept, lost] = [testDirectoryIdOfBroker(1), testDirectoryIdOfBroker(3)];
  const elected = "change v2 0: isr=[1] leader=1 elr=[] last=[]";
  const lostReported = "broker v2: fenced=0 shutdown=0 cordoned=null";
  for (const [offlineLogDirs, follows] of [
    [[lost], [elected, lostReported]],
    [[lost, kept], []],
  ] as const) {
    const bed = createControllerTestBed();
    const { controller, raft, committed } = bed;
    const beat = (epoch: number, rest: object) =>
      committed(
        controller.requests.brokerHeartbeat(
          { ...buildBrokerHeartbeat(1, epoch, raft.logEndOffset - 1), ...rest },
          v(2),
        ),
      );
    const previousBrokerEpoch = await bed.addBroker(1, { directories: [kept, lost] });
    await createIn(bed, previousBrokerEpoch, [kept, lost]);
    await beat(previousBrokerEpoch, { wantShutDown: true });
    assert.ok((await beat(previousBrokerEpoch, { wantShutDown: true })).shouldShutDown);
    const incarnationId = "anotherincarnation000A";
    const again = { ...buildBrokerRegistration(1, [kept, lost]), incarnationId, previousBrokerEpoch };
    const { brokerEpoch } = await committed(controller.requests.registerBroker(again, v(4)));
    const records = trackAppendedRecords(bed);
    await beat(Number(brokerEpoch), { offlineLogDirs: [...offlineLogDirs] });
    assert.deepStrictEqual(records(), [
      "broker v0: fenced=-1 shutdown=0 cordoned=null",
      ...follows,
      "broker v3: fenced=0 shutdown=0 cordoned=",
    ]);
  }
});

test("the failure of all log directories of a broker is recorded once, whatever later heartbeats report", async () => {
  const bed = createControllerTestBed();
  const directories = [testDirectoryIdOfBroker(1), testDirectoryIdOfBroker(3)];
  const brokerEpoch = await bed.addBroker(1, { directories });
  await createIn(bed, brokerEpoch, directories);
  const records = trackAppendedRecords(bed);
  const lost = { ...buildBrokerHeartbeat(1, brokerEpoch, 100), offlineLogDirs: directories };
  await bed.committed(bed.controller.requests.brokerHeartbeat(lost, v(2)));
  assert.deepStrictEqual(records(), [
    "change v2 0: isr=[] leader=-1 elr=[1] last=[1]",
    "change v2 1: isr=[] leader=-1 elr=[1] last=[1]",
  ]);
  for (let beats = 0; beats < 3; beats++) await bed.committed(bed.controller.requests.brokerHeartbeat(lost, v(2)));
  assert.deepStrictEqual(records(), []);
});

test("a replica leaves the ISR when AssignReplicasToDirs reports its directory as lost, but not as unassigned", async () => {
  const bed = createControllerTestBed();
  const directories = [testDirectoryIdOfBroker(1), testDirectoryIdOfBroker(3)];
  const brokerEpoch = await bed.addBroker(1, { directories });
  const topicId = await createIn(bed, brokerEpoch, directories);
  const records = trackAppendedRecords(bed);
  const assign = (id: string) => {
    const partitions = [{ partitionIndex: 0 }, { partitionIndex: 1 }];
    const request = { brokerId: 1, brokerEpoch, directories: [{ id, topics: [{ topicId, partitions }] }] };
    return bed.committed(bed.controller.requests.assignReplicasToDirs(request, v(0)));
  };
  const moved = [0, 1].map((index) => `change v2 ${index}: isr=[null] leader=-2 elr=[null] last=[null]`);
  await assign(unassignedDirectoryId);
  assert.deepStrictEqual(records(), moved);
  // Kafka's order: first the directories of all replicas, then the changes that follow from them.
  await assign(lostDirectoryId);
  assert.deepStrictEqual(records(), [
    ...moved,
    "change v2 0: isr=[] leader=-1 elr=[1] last=[1]",
    "change v2 1: isr=[] leader=-1 elr=[1] last=[1]",
  ]);
  await assign(directories[0] ?? "");
  assert.deepStrictEqual(records(), [
    ...moved,
    "change v2 0: isr=[1] leader=1 elr=[] last=[]",
    "change v2 1: isr=[1] leader=1 elr=[] last=[]",
  ]);
});

test("DeleteTopics is rejected with delete.topic.enable=false", async () => {
  const bed = createControllerTestBed({ deleteTopicEnable: false });
  const request = { topics: [], topicNames: ["t"], timeoutMs: 1000 };
  const codes = [];
  for (const version of [2, 3]) {
    const { responses } = await bed.controller.requests.deleteTopics(request, v(version));
    codes.push(responses[0]?.errorCode);
  }
  assert.deepStrictEqual(codes, [errorCode.INVALID_REQUEST, errorCode.TOPIC_DELETION_DISABLED]);
});

test("unknown config keys from an older release are ignored and do not block later changes", async () => {
  const bed = createControllerTestBed();
  await bed.addBroker(1);
  await bed.committed(bed.controller.requests.createTopics(create(topic("t")), v(7)));
  const old = [configRecord(2, "t", "message.format.version", "2.8"), configRecord(32, "g", "no.such.key", "1")];
  bed.raft.append(1, [...old, configRecord(4, "", "plugin.key", "1"), configRecord(2, "t", "segment.ms", "77")]);
  bed.raft.commit();
  bed.raft.changeLeader({ leaderId: 2, epoch: 2 });
  bed.raft.lead(3);
  bed.raft.commit();
  const configs = [{ name: "retention.ms", configOperation: 0, value: "1000" }];
  const request = { resources: [{ resourceType: 2, resourceName: "t", configs }], validateOnly: false };
  const { responses } = await bed.committed(bed.controller.requests.incrementalAlterConfigs(request, v(1)));
  assert.deepStrictEqual([responses[0]?.errorCode, responses[0]?.errorMessage], [0, null]);
  const replay = new MetadataLogReplayer();
  replay.replayBatch({
    baseOffset: 0,
    lastOffset: 0,
    epoch: 1,
    appendTimestampMs: 0,
    sizeInBytes: 1,
    records: bed.raft.records(),
  });
  const known = [...replay.image.configurations.resources()].flatMap(({ properties }) => [...properties.keys()]);
  assert.deepStrictEqual(known, ["retention.ms", "segment.ms", "min.insync.replicas", "plugin.key"]);
});

test("a controller does not become active on a metadata log with unsupported feature levels", () => {
  const refused: readonly [feature: string, level: number, reason: RegExp][] = [
    ["metadata.version", 29, /metadata\.version is at level 29, but 30 .*kafka-features\.sh upgrade/],
    ["metadata.version", 34, /metadata\.version is at level 34, but only 7 to 33 are supported/],
    ["transaction.version", 3, /transaction\.version is at level 3, but only 0 to 2 are supported/],
  ];
  for (const [feature, level, reason] of refused)
    assert.throws(() => createControllerTestBed({ bootstrapRecords: bootstrapRecordsAtLevel(feature, level) }), {
      name: "UnsupportedFeatureLevelError",
      message: reason,
    });
  createControllerTestBed({ bootstrapRecords: bootstrapRecordsAtLevel("transaction.version", 1) });
  // As formatted by Apache Kafka 4.4.
  createControllerTestBed({ bootstrapRecords: bootstrapRecordsAtLevel("metadata.version", 33) });
  createControllerTestBed({ bootstrapRecords: bootstrapRecordsAtLevel("share.version", 2) });
});
