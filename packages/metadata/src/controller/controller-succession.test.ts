/** Two controllers on one log: each can take over at any time from what it has replayed. */
import assert from "node:assert";
import test from "node:test";
import { silentLogger } from "@samsa/env";
import { errorCode } from "@samsa/protocol";
import { imageToRecords } from "../image/metadata-image.ts";
import { Controller } from "./controller.ts";
import {
  buildBrokerRegistration,
  committedImage,
  committedPartition,
  createControllerTestBed,
  createTopic,
  seededRandom,
  sendHeartbeat,
  testControllerConfig,
  trackAppendedRecords,
} from "./controller-test-bed.ts";

test("after each failover the new active controller continues from the state of its predecessor", async () => {
  const bed = createControllerTestBed();
  await bed.addBroker(1);
  const first = bed.controller;
  bed.raft.lead(2, 2);
  assert.notStrictEqual(bed.controller, first);
  assert.deepStrictEqual([first.isActive, bed.controller.isActive], [false, true]);
  assert.strictEqual((await sendHeartbeat(bed, 1)).errorCode, errorCode.NONE);
  const topicId = await createTopic(bed, "t", [[1]]);
  const refused = await first.requests.electLeaders(
    { electionType: 0, topicPartitions: [], timeoutMs: 1 },
    { apiVersion: 2 },
  );
  assert.strictEqual(refused.errorCode, errorCode.NOT_CONTROLLER);
  bed.raft.lead(3, 1);
  await bed.addBroker(2);
  await sendHeartbeat(bed, 1, { fence: true });
  assert.deepStrictEqual(committedPartition(bed, topicId).leader, -1);
});

test("a controller's uncommitted records are discarded on failover, also when it becomes active again", async () => {
  const bed = createControllerTestBed();
  await bed.addBroker(1);
  await bed.addBroker(2);
  const first = bed.controller;
  const lost = [
    first.requests.unregisterBroker({ brokerId: 1 }, { apiVersion: 0 }),
    first.requests.registerBroker(
      { ...buildBrokerRegistration(3), incarnationId: "anotherincarnation000A" },
      { apiVersion: 4 },
    ),
  ];
  bed.raft.truncateUncommitted();
  bed.raft.lead(2, 2);
  assert.deepStrictEqual(
    (await Promise.all(lost)).map((response) => response.errorCode),
    [errorCode.NOT_CONTROLLER, errorCode.NOT_CONTROLLER],
  );
  for (const [epoch, nodeId] of [
    [3, 1],
    [4, 2],
  ] as const) {
    bed.raft.lead(epoch, nodeId);
    for (const brokerId of [1, 2]) assert.strictEqual((await sendHeartbeat(bed, brokerId)).isFenced, false);
  }
  assert.deepStrictEqual([...committedImage(bed).cluster.brokers.keys()], [1, 2]);
});

test("broker sessions restart when a controller becomes active, and end when that controller resigns", async () => {
  const bed = createControllerTestBed();
  await bed.addBroker(1);
  const records = trackAppendedRecords(bed);
  bed.clock.advance(8000);
  bed.raft.lead(2, 2);
  bed.clock.advance(8000);
  assert.deepStrictEqual(records(), []);
  bed.clock.advance(2000);
  assert.deepStrictEqual(records(), ["broker v0: fenced=1 shutdown=0 cordoned=null"]);
});

test("a new active controller aborts a metadata transaction that its predecessor left open", () => {
  const bed = createControllerTestBed();
  const records = trackAppendedRecords(bed);
  bed.raft.append(1, [{ type: "BeginTransactionRecord", version: 0, message: { name: "cut short" } }]);
  bed.raft.append(1, [
    { type: "TopicRecord", version: 0, message: { name: "t", topicId: "A".repeat(22), hasDefaultReplicas: false } },
  ]);
  bed.raft.lead(2, 2);
  bed.raft.commit();
  assert.deepStrictEqual(records(), ["BeginTransactionRecord", "TopicRecord", "AbortTransactionRecord"]);
  assert.strictEqual(committedImage(bed).topics.byName.size, 0);
});

test("a controller that has just loaded a snapshot becomes active and unfences brokers that have caught up", async () => {
  const bed = createControllerTestBed();
  await bed.addBroker(1);
  await sendHeartbeat(bed, 1, { fence: true });
  const { image, clock } = { image: committedImage(bed), clock: bed.clock };
  const options = { clock, random: seededRandom(), logger: silentLogger, raft: bed.raft.member(3) };
  const late = new Controller({ ...options, config: { ...testControllerConfig, nodeId: 3 } });
  const id = { offset: bed.raft.logEndOffset, epoch: 1 };
  late.handleLoadSnapshot({ id, lastContainedLogTimestampMs: 5, batches: [[...imageToRecords(image)]] });
  bed.raft.register(late);
  bed.raft.lead(2, 3);
  const send = async (currentMetadataOffset: number) => {
    const epochs = { brokerId: 1, brokerEpoch: bed.registered(1), currentMetadataOffset };
    const request = { ...epochs, wantFence: false, wantShutDown: false, offlineLogDirs: [], cordonedLogDirs: null };
    const response = late.requests.brokerHeartbeat(request, { apiVersion: 2 });
    bed.raft.commit();
    return (await response).isFenced;
  };
  assert.deepStrictEqual([await send(id.offset - 2), await send(id.offset - 1)], [true, false]);
});
