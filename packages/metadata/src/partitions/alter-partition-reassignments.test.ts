/**
 * Partitions are reassigned while they have a leader, and reassignments cancelled, with the same records as in Apache
 * Kafka.
 */
import assert from "node:assert";
import test from "node:test";
import { errorCode } from "@samsa/protocol";
import {
  alterIsr,
  type ControllerTestBed,
  committedPartition,
  createControllerTestBed,
  createTopic,
  sendHeartbeat,
  setTestConfig,
} from "../controller/controller-test-bed.ts";

async function brokers(count: number): Promise<ControllerTestBed> {
  const bed = createControllerTestBed();
  for (let id = 1; id <= count; id++) await bed.addBroker(id);
  return bed;
}

/** Returns error codes and messages in order. */
async function reassign(
  bed: ControllerTestBed,
  requested: readonly (number[] | null)[],
  allowReplicationFactorChange = true,
) {
  const partitions = requested.map((replicas, partitionIndex) => ({ partitionIndex, replicas }));
  const request = { timeoutMs: 1000, allowReplicationFactorChange, topics: [{ name: "t", partitions }] };
  const response = await bed.committed(bed.controller.requests.alterPartitionReassignments(request, { apiVersion: 1 }));
  assert.strictEqual(response.errorCode, errorCode.NONE);
  assert.strictEqual(response.allowReplicationFactorChange, allowReplicationFactorChange);
  return response.responses.flatMap((topic) => topic.partitions.map((each) => [each.errorCode, each.errorMessage]));
}

async function inProgress(
  bed: ControllerTestBed,
  topics: { name: string; partitionIndexes: number[] }[] | null = null,
) {
  const request = { timeoutMs: 1000, topics };
  const response = await bed.committed(bed.controller.requests.listPartitionReassignments(request, { apiVersion: 0 }));
  assert.deepStrictEqual([response.errorCode, response.errorMessage], [errorCode.NONE, null]);
  return response.topics;
}

const good = [errorCode.NONE, null];

test("a reassignment adds the new replicas, and once those are in sync removes the old replicas with a new leader epoch", async () => {
  const bed = await brokers(4);
  const topicId = await createTopic(bed, "t", [[1, 2, 3]]);
  assert.deepStrictEqual(await reassign(bed, [[1, 2, 4]]), [good]);
  const replicas = { replicas: [1, 2, 4, 3], addingReplicas: [4], removingReplicas: [3] };
  const expected = [{ name: "t", partitions: [{ partitionIndex: 0, ...replicas }] }];
  assert.deepStrictEqual(await inProgress(bed), expected);
  assert.deepStrictEqual(await inProgress(bed, [{ name: "t", partitionIndexes: [0, 1] }]), expected);
  assert.deepStrictEqual(await inProgress(bed, [{ name: "u", partitionIndexes: [0] }]), []);
  const response = await alterIsr(bed, topicId, [1, 2, 3, 4]);
  assert.deepStrictEqual([response.isr, response.leaderId, response.leaderEpoch], [[1, 2, 4], 1, 1]);
  const { directories, elr, partitionEpoch, ...after } = committedPartition(bed, topicId);
  assert.deepStrictEqual(after, {
    replicas: [1, 2, 4],
    isr: [1, 2, 4],
    addingReplicas: [],
    removingReplicas: [],
    lastKnownElr: [],
    leader: 1,
    leaderRecoveryState: 0,
    leaderEpoch: 1,
  });
  assert.deepStrictEqual([new Set(directories).size, elr, partitionEpoch], [3, [], 2]);
  assert.deepStrictEqual(await inProgress(bed), []);
});

test("AlterPartition returns NEW_LEADER_ELECTED if it completes a reassignment that removes the leader", async () => {
  const bed = await brokers(3);
  const topicId = await createTopic(bed, "t", [[1, 2]]);
  await reassign(bed, [[3, 2]]);
  const response = await alterIsr(bed, topicId, [1, 2, 3]);
  assert.strictEqual(response.errorCode, errorCode.NEW_LEADER_ELECTED);
  const { leader, leaderEpoch, isr } = committedPartition(bed, topicId);
  assert.deepStrictEqual([leader, leaderEpoch, isr], [3, 1, [2, 3]]);
});

test("a reassignment reorders replicas at once, but removes a replica only when the others are in sync", async () => {
  const bed = await brokers(3);
  const topicId = await createTopic(bed, "t", [[1, 2, 3]]);
  await reassign(bed, [[3, 1, 2]]);
  assert.deepStrictEqual(committedPartition(bed, topicId).replicas, [3, 1, 2]);
  await alterIsr(bed, topicId, [1, 3]);
  await reassign(bed, [[1, 2]]);
  assert.deepStrictEqual(committedPartition(bed, topicId).removingReplicas, [3]);
  await alterIsr(bed, topicId, [1, 2, 3]);
  const { replicas, isr } = committedPartition(bed, topicId);
  assert.deepStrictEqual(
    [replicas, isr],
    [
      [1, 2],
      [1, 2],
    ],
  );
});

test("a null replica list cancels a reassignment, whichever replicas are in sync", async () => {
  const bed = await brokers(4);
  const topicId = await createTopic(bed, "t", [[1, 2]]);
  assert.deepStrictEqual(await reassign(bed, [null]), [[errorCode.NO_REASSIGNMENT_IN_PROGRESS, null]]);
  await reassign(bed, [[3, 4]]);
  await alterIsr(bed, topicId, [1, 2, 3]);
  assert.deepStrictEqual(await reassign(bed, [null]), [good]);
  const { replicas, isr, addingReplicas, removingReplicas, leader } = committedPartition(bed, topicId);
  assert.deepStrictEqual([replicas, isr, addingReplicas, removingReplicas, leader], [[1, 2], [1, 2], [], [], 1]);
});

test("canceling a reassignment needs an unclean election if only new replicas are in sync", async () => {
  for (const allowed of ["false", "true"]) {
    const bed = await brokers(4);
    await setTestConfig(bed, "unclean.leader.election.enable", allowed);
    const topicId = await createTopic(bed, "t", [[1, 2]]);
    await reassign(bed, [[3, 4]]);
    await alterIsr(bed, topicId, [1, 3]);
    await sendHeartbeat(bed, 1, { fence: true });
    assert.deepStrictEqual(committedPartition(bed, topicId).isr, [3]);
    const [response] = await reassign(bed, [null]);
    const { replicas, isr, leader, leaderRecoveryState } = committedPartition(bed, topicId);
    if (allowed === "true") {
      assert.deepStrictEqual([response, replicas, isr, leader, leaderRecoveryState], [good, [1, 2], [2], 2, 1]);
    } else {
      assert.strictEqual(response?.[0], errorCode.INVALID_REPLICA_ASSIGNMENT);
      assert.match(String(response[1]), /^Unable to revert partition assignment for t:0 because /);
      assert.deepStrictEqual([replicas, leader], [[3, 4, 1, 2], 3]);
    }
  }
});

test("a new reassignment replaces the partition's reassignment in progress", async () => {
  const bed = await brokers(5);
  const topicId = await createTopic(bed, "t", [[1, 2, 3]]);
  await reassign(bed, [[1, 2, 4]]);
  await reassign(bed, [[1, 4, 5]]);
  const { replicas, addingReplicas, removingReplicas } = committedPartition(bed, topicId);
  assert.deepStrictEqual(
    [replicas, addingReplicas, removingReplicas],
    [
      [1, 4, 5, 2, 3],
      [4, 5],
      [2, 3],
    ],
  );
  await reassign(bed, [[1, 2, 3]]);
  const back = committedPartition(bed, topicId);
  assert.deepStrictEqual([back.replicas, back.addingReplicas, back.removingReplicas], [[1, 2, 3], [], []]);
});

test("invalid reassignments are rejected per partition with Kafka's messages", async () => {
  const bed = await brokers(3);
  await createTopic(bed, "t", [
    [1, 2],
    [1, 2],
    [1, 2],
    [1, 2],
  ]);
  const invalid = errorCode.INVALID_REPLICA_ASSIGNMENT;
  const includes = "The manual partition assignment includes";
  assert.deepStrictEqual(await reassign(bed, [[], [1, 1], [1, 7], [1, 2, 3], [1]], false), [
    [invalid, `${includes} an empty replica list.`],
    [invalid, `${includes} the broker 1 more than once.`],
    [invalid, `${includes} broker 7, but no such broker is registered.`],
    [errorCode.INVALID_REPLICATION_FACTOR, "The replication factor is changed from 2 to 3"],
    [errorCode.UNKNOWN_TOPIC_OR_PARTITION, "Unable to find partition t:4."],
  ]);
  assert.deepStrictEqual(await inProgress(bed), []);
});

test("the last entry wins for a partition that is listed twice in a reassignment request", async () => {
  const bed = await brokers(4);
  const topicId = await createTopic(bed, "t", [[1, 2]]);
  const partitions = [
    [3, 4],
    [1, 3],
  ].map((replicas) => ({ partitionIndex: 0, replicas }));
  const request = { timeoutMs: 1000, allowReplicationFactorChange: true, topics: [{ name: "t", partitions }] };
  await bed.committed(bed.controller.requests.alterPartitionReassignments(request, { apiVersion: 1 }));
  const { replicas, addingReplicas, removingReplicas } = committedPartition(bed, topicId);
  assert.deepStrictEqual([replicas, addingReplicas, removingReplicas], [[1, 3, 2, 4], [3], [2, 4]]);
});
