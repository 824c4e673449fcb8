/** The state of share partitions over several brokers, whichever sends the request and whichever coordinates. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { Kafka } from "@samsa/client";
import { coordinatorPartitionFor, type SharePartitionKey, shareCoordinatorKey } from "@samsa/coordinator";
import { errorCode } from "@samsa/protocol";
import { findCoordinatorRequest } from "@samsa/protocol/messages/find-coordinator-request";
import { findCoordinatorResponse } from "@samsa/protocol/messages/find-coordinator-response";
import { initializeShareGroupStateRequest } from "@samsa/protocol/messages/initialize-share-group-state-request";
import { initializeShareGroupStateResponse } from "@samsa/protocol/messages/initialize-share-group-state-response";
import { readShareGroupStateRequest } from "@samsa/protocol/messages/read-share-group-state-request";
import { readShareGroupStateResponse } from "@samsa/protocol/messages/read-share-group-state-response";
import { writeShareGroupStateRequest } from "@samsa/protocol/messages/write-share-group-state-request";
import { writeShareGroupStateResponse } from "@samsa/protocol/messages/write-share-group-state-response";
import { brokerAndControllerRoles, TestCluster } from "../../node/test-cluster.ts";
import { InterBrokerClient } from "../../other-nodes/inter-broker-client.ts";
import { simulatedNodeConfig } from "../../simulated/index.ts";
import { ShareStateClient } from "./share-state-requests.ts";

const topicName = "__share_group_state";
const share = 2;
/** Enough that each broker coordinates some. */
const partitionCount = 12;

/** Sends requests to the cluster as one of its brokers does, but coordinates nothing itself. */
function otherStore(cluster: TestCluster): ShareStateClient {
  const nodeId = 9;
  const world = cluster.simulation.world("asking");
  const image = () => cluster.imageOf(1);
  const leaderOf = (key: string) => {
    const partitions = image().topics.topic(topicName)?.partitions;
    return partitions?.get(coordinatorPartitionFor(key, partitions.size))?.leader;
  };
  const config = simulatedNodeConfig({ nodeId, host: "asking", voters: [] });
  const brokers = new InterBrokerClient(world, config, { subject: "share-groups", image, security: {} });
  const topic = { ensure: async () => {}, leaderOf };
  const run = () => assert.fail("nothing is coordinated here");
  return new ShareStateClient({ world, nodeId, logger: world.logger, image, topic, brokers, run });
}

test("share partition state survives a coordinator failover, and pending requests go to the new coordinator", async () => {
  const cluster = new TestCluster({
    1: brokerAndControllerRoles,
    2: brokerAndControllerRoles,
    3: brokerAndControllerRoles,
  });
  await cluster.settle(async () => {
    await cluster.start();
    const kafka = new Kafka({ brokers: cluster.bootstrapServers, world: cluster.simulation.world("client") });
    await kafka.admin().topics.create([{ name: "t", partitions: partitionCount, replicationFactor: 3 }]);
    await cluster.until(() => cluster.imageOf(1).topics.topic("t") !== undefined);
    const topicId = cluster.imageOf(1).topics.topic("t")?.id ?? "";
    const keys: SharePartitionKey[] = Array.from({ length: partitionCount }, (_, partition) => ({
      groupId: "g",
      topicId,
      partition,
    }));
    const client = await cluster.client(1);
    const coordinatorKeys = keys.map(shareCoordinatorKey);
    const message = { keyType: share, coordinatorKeys: [...coordinatorKeys, "g:t:0"] };
    const { coordinators } = await client.call(findCoordinatorRequest, findCoordinatorResponse, 6, message);
    assert.deepEqual(new Set(coordinators.slice(0, -1).map(({ nodeId }) => nodeId)), new Set([1, 2, 3]));
    assert.equal(coordinators.at(-1)?.errorCode, errorCode.INVALID_REQUEST);

    const store = otherStore(cluster);
    const all = <Response>(send: (key: SharePartitionKey) => Promise<Response>) => Promise.all(keys.map(send));
    const batches = [{ first: 5, last: 6, state: 2, deliveries: 1 }];
    const update = { stateEpoch: 1, leaderEpoch: 0, startOffset: 4, finishedCount: 2, batches };
    assert.deepEqual(new Set(await all((key) => store.initialize(key, 1, -1))), new Set([errorCode.NONE]));
    const written = all((key) => store.write(key, update));
    cluster.kill(3);
    assert.deepEqual(new Set(await written), new Set([errorCode.NONE]));
    const stored = { errorCode: errorCode.NONE, stateEpoch: 1, startOffset: 4, batches };
    for (const state of await all((key) => store.read(key, 2))) assert.deepEqual(state, stored);
    const summary = { errorCode: errorCode.NONE, stateEpoch: 1, leaderEpoch: 2, startOffset: 4, finishedCount: 2 };
    for (const each of await all((key) => store.readSummary(key, 2))) assert.deepEqual(each, summary);
    assert.deepEqual(new Set(await all((key) => store.write(key, update))), new Set([errorCode.FENCED_LEADER_EPOCH]));
    assert.deepEqual(new Set(await all((key) => store.delete(key))), new Set([errorCode.NONE]));
    store.close();
    client.frames.close();
    await kafka.close();
    await cluster.stopAll();
  });
  assert.deepEqual(cluster.errors, []);
});

test("share state records before the latest snapshots are deleted, and the state survives a restart", async () => {
  const settings = {
    "share.coordinator.state.topic.num.partitions": "1",
    "share.coordinator.snapshot.update.records.per.snapshot": "2",
    "share.coordinator.state.topic.prune.interval.ms": "5000",
  };
  const cluster = new TestCluster({ 1: brokerAndControllerRoles }, 1, settings);
  const startOffset = () => cluster.inspect(1)?.partitions.find(({ topic }) => topic === topicName)?.logStartOffset;
  await cluster.settle(async () => {
    await cluster.start();
    const kafka = new Kafka({ brokers: cluster.bootstrapServers, world: cluster.simulation.world("client") });
    await kafka.admin().topics.create([{ name: "t", partitions: 1 }]);
    await kafka.close();
    const topicId = cluster.imageOf(1).topics.topic("t")?.id ?? "";
    const client = await cluster.client(1);
    const coordinatorKeys = [shareCoordinatorKey({ groupId: "g", topicId, partition: 0 })];
    await client.call(findCoordinatorRequest, findCoordinatorResponse, 6, { keyType: share, coordinatorKeys });
    const of = (requested: object) => ({
      groupId: "g",
      topics: [{ topicId, partitions: [{ partition: 0, ...requested }] }],
    });
    const begin = of({ stateEpoch: 1, startOffset: 0 });
    await client.call(initializeShareGroupStateRequest, initializeShareGroupStateResponse, 0, begin);
    const write = async (offset: number) => {
      const update = of({ stateEpoch: 1, leaderEpoch: 0, startOffset: offset, deliveryCompleteCount: 0 });
      const { results } = await client.call(writeShareGroupStateRequest, writeShareGroupStateResponse, 1, update);
      assert.equal(results[0]?.partitions[0]?.errorCode, errorCode.NONE);
    };
    for (let offset = 1; offset <= 7; offset++) await write(offset);
    await cluster.until(() => startOffset() === 6);
    await cluster.stop(1);
    await cluster.start();
    const again = await cluster.client(1);
    const read = () => again.call(readShareGroupStateRequest, readShareGroupStateResponse, 0, of({ leaderEpoch: 0 }));
    let state = (await read()).results[0]?.partitions[0];
    while (state?.errorCode === errorCode.COORDINATOR_LOAD_IN_PROGRESS)
      state = (await read()).results[0]?.partitions[0];
    assert.equal(state?.startOffset, 7);
    again.frames.close();
    await cluster.stopAll();
  });
  assert.deepEqual(cluster.errors, []);
});
