/** Very large requests: each element is read only a few times, and the number of records per request is limited. */
import assert from "node:assert";
import test from "node:test";
import { configResourceType, errorCode } from "@samsa/protocol";
import { BrokerHeartbeatTracker } from "../brokers/broker-heartbeats.ts";
import { preprocessIncrementalAlterConfigs } from "../configuration-changes/alter-configs-preprocess.ts";
import { registerBrokerRecord } from "../image/cluster-image.ts";
import type { ConfigurationsImage } from "../image/configurations-image.ts";
import { MetadataDelta } from "../image/metadata-delta.ts";
import { emptyMetadataImage, type MetadataImage } from "../image/metadata-image.ts";
import { lostDirectoryId } from "../image/partition-image.ts";
import type { ControllerState } from "../operation/control-operation.ts";
import { assignReplicasToDirs } from "../partitions/assign-replicas-to-dirs.ts";
import { ReplicaLogReports } from "../partitions/replica-log-reports.ts";
import { ControllerMutationQuotas } from "../quotas/mutation-quotas.ts";
import type { MetadataRecord } from "../records/metadata-record.ts";
import { newPartitionRecord } from "../replicas/partition-assignment.ts";
import { createPartitions } from "../topics/create-partitions.ts";
import { deleteTopics } from "../topics/delete-topics.ts";
import {
  buildBrokerRegistration,
  type ControllerTestBed,
  committedImage,
  createControllerTestBed,
  createTopic,
  seededRandom,
  sendHeartbeat,
  testControllerConfig,
  testDirectoryIdOfBroker,
} from "./controller-test-bed.ts";

const elements = 1000;
/** A request without topics or configurations. */
const nothing = {
  image: { topics: { topic: () => undefined, topicById: () => undefined } },
  config: { deleteTopicEnable: true },
  mutationQuotas: new ControllerMutationQuotas(),
  replicaLogs: new ReplicaLogReports(),
} as unknown as ControllerState;

/** How often `handle` reads the name of each element, for a thousand elements. */
function readsOfEach<T extends object>(rest: T, key: string, handle: (all: T[]) => void): number {
  let reads = 0;
  const all = Array.from({ length: elements }, (_, index) =>
    Object.defineProperty({ ...rest }, key, { get: () => reads++ && `name-${index}`, enumerable: true }),
  );
  handle(all);
  return reads / elements;
}

test("duplicate names in a controller request are found in linear time", () => {
  const topic = { name: "", topicId: "AAAAAAAAAAAAAAAAAAAAAA", count: 5, assignments: null };
  const resource = { resourceType: configResourceType.topic, resourceName: "", configs: [] };
  const timeoutMs = 1000;
  const reads = {
    createPartitions: readsOfEach(topic, "name", (topics) => {
      createPartitions.handle(nothing, { topics, timeoutMs, validateOnly: false }, { apiVersion: 3 });
    }),
    deleteTopics: readsOfEach(topic, "name", (topics) => {
      deleteTopics.handle(nothing, { topics, topicNames: [], timeoutMs }, { apiVersion: 6 });
    }),
    alterConfigs: readsOfEach(resource, "resourceName", (resources) => {
      const node = { nodeId: 1, staticProperties: new Map<string, string>() };
      preprocessIncrementalAlterConfigs({ resources, validateOnly: false }, {} as ConfigurationsImage, node);
    }),
  };
  for (const [what, each] of Object.entries(reads)) assert.ok(each > 0 && each < 20, `${what}: ${each} reads each`);
});

test("CreatePartitions for too many topics is rejected before any record is built", async () => {
  const bed = createControllerTestBed();
  await bed.addBroker(1);
  const names = Array.from({ length: 2000 }, (_, index) => `t-${index}`);
  const made = names.map((name) => ({ name, numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }));
  const v = { apiVersion: 3 };
  await bed.committed(bed.controller.requests.createTopics({ topics: made, timeoutMs: 1000, validateOnly: false }, v));
  // Eighteen million records would not fit into the heap.
  const topics = names.map((name) => ({ name, count: 9000, assignments: null }));
  const request = { topics, timeoutMs: 1000, validateOnly: true };
  const { results } = await bed.committed(bed.controller.requests.createPartitions(request, v));
  // Only the first fits into the limit.
  assert.deepStrictEqual(results[0]?.errorCode, errorCode.NONE);
  assert.deepStrictEqual(
    new Set(results.slice(1).map((each) => each.errorCode)),
    new Set([errorCode.POLICY_VIOLATION]),
  );
});

test("a controller request with more config changes than the record limit is rejected", async () => {
  const bed = createControllerTestBed();
  const alter = async (count: number) => {
    const change = { configOperation: 0, value: "1" };
    const configs = Array.from({ length: count }, (_, index) => ({ ...change, name: `key-${index}` }));
    const resources = [{ resourceType: configResourceType.broker, resourceName: "", configs }];
    const request = { resources, validateOnly: true };
    const { responses } = await bed.committed(
      bed.controller.requests.incrementalAlterConfigs(request, { apiVersion: 1 }),
    );
    return responses.map((each) => each.errorCode);
  };
  assert.deepStrictEqual(await alter(10_000), [errorCode.NONE]);
  assert.deepStrictEqual(await alter(10_001), [errorCode.POLICY_VIOLATION]);
  // More than a function call can take as arguments.
  assert.deepStrictEqual(await alter(200_000), [errorCode.POLICY_VIOLATION]);
});

/**
 * Creates a topic on broker 1, which has two directories; returns a function that assigns its partitions to a
 * directory.
 */
async function createAssignable(bed: ControllerTestBed, partitions: number) {
  const brokerEpoch = await bed.addBroker(1, { directories: [testDirectoryIdOfBroker(1), testDirectoryIdOfBroker(3)] });
  const topic = { name: "t", numPartitions: partitions, replicationFactor: 1, assignments: [], configs: [] };
  const request = { topics: [topic], timeoutMs: 1000, validateOnly: false };
  const { topics } = await bed.committed(bed.controller.requests.createTopics(request, { apiVersion: 7 }));
  const topicId = topics[0]?.topicId ?? assert.fail("the topic is there");
  return (...named: readonly { readonly id: string; readonly indexes: readonly number[] }[]) => {
    const directories = named.map(({ id, indexes }) => ({
      id,
      topics: [{ topicId, partitions: indexes.map((partitionIndex) => ({ partitionIndex })) }],
    }));
    const context = { apiVersion: 0 };
    return bed.committed(
      bed.controller.requests.assignReplicasToDirs({ brokerId: 1, brokerEpoch, directories }, context),
    );
  };
}

test("AssignReplicasToDirs that names a replica many times responds to each entry, and records only the last directory", async () => {
  const bed = createControllerTestBed();
  const assign = await createAssignable(bed, 1);
  const before = bed.raft.records().length;
  const often = (id: string, length: number) => ({ id, indexes: Array.from({ length }, () => 0) });
  const response = await assign(often(testDirectoryIdOfBroker(7), 60_000), often(testDirectoryIdOfBroker(3), 39_000));
  const codes = response.directories.map(({ topics }) => topics[0]?.partitions.map((each) => each.errorCode) ?? []);
  assert.deepStrictEqual(
    codes.map((each) => [each.length, new Set(each)]),
    [60_000, 39_000].map((length) => [length, new Set([errorCode.NONE])]),
  );
  const records = bed.raft.records().slice(before);
  assert.deepStrictEqual(
    records.map((record) => (record.type === "PartitionChangeRecord" ? record.message.directories : record.type)),
    [[testDirectoryIdOfBroker(3)]],
  );
});

test("AssignReplicasToDirs rejects all assignments of a request that exceeds the metadata record limit", async () => {
  const bed = createControllerTestBed();
  const assign = await createAssignable(bed, 5001);
  const before = bed.raft.records().length;
  const indexes = Array.from({ length: 5001 }, (_, index) => index);
  // Two records for each partition: its directory, and that the replica is out of sync.
  const refused = await assign({ id: testDirectoryIdOfBroker(7), indexes });
  assert.deepStrictEqual([refused.errorCode, refused.directories], [errorCode.POLICY_VIOLATION, []]);
  assert.strictEqual(bed.raft.records().length, before);
  assert.strictEqual((await assign({ id: testDirectoryIdOfBroker(3), indexes })).errorCode, errorCode.NONE);
  assert.strictEqual(bed.raft.records().length, before + 5001);
});

function replayed(image: MetadataImage, records: readonly MetadataRecord[]): MetadataImage {
  const delta = new MetadataDelta(image);
  for (const record of records) delta.replay(record);
  return delta.apply(image.provenance);
}

test("the controller handles the replicas of an offline log directory in one pass over all partitions", () => {
  const [topicId, epoch] = [testDirectoryIdOfBroker(9), 5];
  const { listeners: endPoints, ...registered } = buildBrokerRegistration(1);
  const state = { id: 1, epoch, endPoints, fenced: false, inControlledShutdown: false, cordonedLogDirs: null };
  const { cluster } = replayed(emptyMetadataImage, [registerBrokerRecord({ ...registered, ...state })]);
  const image = replayed({ ...emptyMetadataImage, cluster }, [
    { type: "TopicRecord", version: 0, message: { name: "t", topicId, hasDefaultReplicas: false } },
    ...Array.from({ length: elements }, (_, index) => newPartitionRecord(cluster, topicId, index, [1])),
  ]);
  let walks = 0;
  const { byName } = image.topics;
  const values = byName.values.bind(byName);
  const countedValues = () => {
    walks++;
    return values();
  };
  Object.assign(byName, { values: countedValues });
  const heartbeats = new BrokerHeartbeatTracker(9000);
  const rest = {
    random: seededRandom(),
    nextOffset: 1000,
    nowMs: 0,
    wallClockMs: 0,
    kraftVersion: 0,
    heartbeats,
    mutationQuotas: new ControllerMutationQuotas(),
    replicaLogs: new ReplicaLogReports(),
  };
  const partitions = Array.from({ length: elements }, (_, partitionIndex) => ({ partitionIndex }));
  const request = {
    brokerId: 1,
    brokerEpoch: epoch,
    directories: [{ id: lostDirectoryId, topics: [{ topicId, partitions }] }],
  };
  const { records } = assignReplicasToDirs.handle({ image, config: testControllerConfig, ...rest }, request, {
    apiVersion: 0,
  });
  assert.deepStrictEqual([records.length, walks], [2 * elements, 1]);
});

test("fencing a broker that is in more ISRs than fit into one batch writes several batches", async () => {
  const bed = createControllerTestBed();
  for (const id of [1, 2]) await bed.addBroker(id);
  const replicas = Array.from({ length: 9000 }, () => [1, 2]);
  for (const name of ["a", "b", "c"]) await createTopic(bed, name, replicas);
  const before = bed.raft.batches.length;
  assert.strictEqual((await sendHeartbeat(bed, 1, { fence: true })).isFenced, true);
  assert.deepStrictEqual(
    bed.raft.batches.slice(before).map(({ records }) => records.length),
    [10_000, 10_000, 7001],
  );
  const { cluster, topics } = committedImage(bed);
  assert.strictEqual(cluster.broker(1)?.fenced, true);
  for (const { partitions } of topics.byName.values())
    assert.ok([...partitions.values()].every(({ leader }) => leader === 2));
});
