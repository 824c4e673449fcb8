/**
 * A partition's leader changes the in-sync set. Requests from stale or former leaders, or with ineligible replicas, are
 * refused with Kafka's error codes.
 */
import assert from "node:assert";
import test from "node:test";
import { errorCode } from "@samsa/protocol";
import type { AlterPartitionRequestPartitionData } from "@samsa/protocol/messages/alter-partition-request";
import {
  committedPartition,
  createControllerTestBed,
  createTopic,
  sendHeartbeat,
  trackAppendedRecords,
} from "../controller/controller-test-bed.ts";

/** Three brokers and a partition with a replica on each. */
async function threeReplicas() {
  const bed = createControllerTestBed();
  const epochs = [0, await bed.addBroker(1), await bed.addBroker(2), await bed.addBroker(3)];
  const topicId = await createTopic(bed, "t", [[1, 2, 3]]);
  const replicas = (ids: readonly number[]) =>
    ids.map((brokerId) => ({ brokerId, brokerEpoch: epochs[brokerId] ?? -1 }));
  return {
    bed,
    topicId,
    epochs,
    replicas,
    /** Sends the request from broker 1 with current epochs, unless `change` overrides them. */
    async alter(isr: readonly number[], change: Partial<AlterPartitionRequestPartitionData> = {}, brokerId = 1) {
      const { leaderEpoch, partitionEpoch } = committedPartition(bed, topicId);
      const known = { partitionIndex: 0, leaderEpoch, partitionEpoch, leaderRecoveryState: 0, newIsr: [] };
      const requested = { ...known, newIsrWithEpochs: replicas(isr), ...change };
      const topics = [{ topicId, partitions: [requested] }];
      const request = { brokerId, brokerEpoch: epochs[brokerId] ?? -1, topics };
      const response = await bed.committed(bed.controller.requests.alterPartition(request, { apiVersion: 3 }));
      assert.strictEqual(response.errorCode, errorCode.NONE);
      return response.topics[0]?.partitions[0] ?? assert.fail("each partition is answered");
    },
  };
}

test("AlterPartition shrinks and expands the ISR, bumps the partition epoch and keeps the leader epoch", async () => {
  const { bed, alter } = await threeReplicas();
  const records = trackAppendedRecords(bed);
  const shrunk = await alter([1, 3]);
  assert.deepStrictEqual(shrunk, {
    partitionIndex: 0,
    errorCode: errorCode.NONE,
    leaderId: 1,
    leaderEpoch: 0,
    isr: [1, 3],
    leaderRecoveryState: 0,
    partitionEpoch: 1,
  });
  const grown = await alter([1, 3, 2]);
  assert.deepStrictEqual([grown.isr, grown.partitionEpoch], [[1, 3, 2], 2]);
  assert.deepStrictEqual((await alter([1, 3, 2])).partitionEpoch, 2);
  assert.deepStrictEqual(records(), [
    "change v2 0: isr=[1,3] leader=-2 elr=[null] last=[null]",
    "change v2 0: isr=[1,3,2] leader=-2 elr=[null] last=[null]",
  ]);
});

test("an invalid AlterPartition is rejected and writes no records", async () => {
  const { bed, alter, replicas } = await threeReplicas();
  await alter([1, 2]);
  const records = trackAppendedRecords(bed);
  const cases: readonly [Partial<AlterPartitionRequestPartitionData>, number][] = [
    [{ partitionIndex: 1 }, errorCode.UNKNOWN_TOPIC_OR_PARTITION],
    [{ leaderEpoch: 1 }, errorCode.NOT_CONTROLLER],
    [{ partitionEpoch: 2 }, errorCode.NOT_CONTROLLER],
    [{ leaderEpoch: -1 }, errorCode.FENCED_LEADER_EPOCH],
    [{ partitionEpoch: 0 }, errorCode.INVALID_UPDATE_VERSION],
    [{ newIsrWithEpochs: [] }, errorCode.INVALID_REQUEST],
    [{ newIsrWithEpochs: replicas([2, 3]) }, errorCode.INVALID_REQUEST],
    [{ newIsrWithEpochs: replicas([1, 1]) }, errorCode.INVALID_REQUEST],
    [{ newIsrWithEpochs: replicas([1, 4]) }, errorCode.INVALID_REQUEST],
    [{ leaderRecoveryState: 1, newIsrWithEpochs: replicas([1]) }, errorCode.INVALID_REQUEST],
    [{ leaderRecoveryState: 7 }, errorCode.INVALID_REQUEST],
    [{ newIsrWithEpochs: [...replicas([1]), { brokerId: 2, brokerEpoch: 0 }] }, errorCode.INELIGIBLE_REPLICA],
  ];
  for (const [change, code] of cases)
    assert.strictEqual((await alter([1, 2], change)).errorCode, code, JSON.stringify(change));
  assert.strictEqual((await alter([1, 2], {}, 2)).errorCode, errorCode.INVALID_REQUEST);
  assert.deepStrictEqual(records(), []);
});

test("AlterPartition does not add a broker to the ISR that is fenced or in controlled shutdown", async () => {
  const { bed, alter } = await threeReplicas();
  await sendHeartbeat(bed, 3, { fence: true });
  assert.strictEqual((await alter([1, 2, 3])).errorCode, errorCode.INELIGIBLE_REPLICA);
  await createTopic(bed, "led-by-2", [[2, 1]]);
  await sendHeartbeat(bed, 2, { shutDown: true });
  assert.deepStrictEqual((await alter([1])).isr, [1]);
  assert.strictEqual((await alter([1, 2])).errorCode, errorCode.INELIGIBLE_REPLICA);
});

test("AlterPartition v2 takes replicas without epochs, and reports a stale broker epoch or an unknown topic", async () => {
  const { bed, topicId, epochs } = await threeReplicas();
  const partition = { partitionIndex: 0, leaderEpoch: 0, partitionEpoch: 0, leaderRecoveryState: 0 };
  const partitions = [{ ...partition, newIsr: [1, 2], newIsrWithEpochs: [] }];
  const send = (brokerEpoch: number, id: string) => {
    const request = { brokerId: 1, brokerEpoch, topics: [{ topicId: id, partitions }] };
    return bed.committed(bed.controller.requests.alterPartition(request, { apiVersion: 2 }));
  };
  const epoch = epochs[1] ?? 0;
  assert.strictEqual((await send(epoch - 1, topicId)).errorCode, errorCode.STALE_BROKER_EPOCH);
  const unknown = await send(epoch, "AAAAAAAAAAAAAAAAAAAAAA");
  assert.strictEqual(unknown.topics[0]?.partitions[0]?.errorCode, errorCode.UNKNOWN_TOPIC_ID);
  assert.deepStrictEqual((await send(epoch, topicId)).topics[0]?.partitions[0]?.isr, [1, 2]);
});
