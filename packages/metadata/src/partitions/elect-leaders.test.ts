/** Leader elections by request, periodically, and after a configuration change. */
import assert from "node:assert";
import test from "node:test";
import { errorCode } from "@samsa/protocol";
import {
  alterIsr,
  type ControllerTestBed,
  committedImage,
  committedPartition,
  createControllerTestBed,
  createTopic,
  sendHeartbeat,
  setTestConfig,
  trackAppendedRecords,
} from "../controller/controller-test-bed.ts";

const [preferred, unclean] = [0, 1];

/** Returns the error codes by partition, for those in the response. */
async function elect(bed: ControllerTestBed, electionType: number, partitions: number[] | null, topic = "t") {
  const topicPartitions = partitions === null ? null : [{ topic, partitions }];
  const request = { electionType, topicPartitions, timeoutMs: 1000 };
  const response = await bed.committed(bed.controller.requests.electLeaders(request, { apiVersion: 2 }));
  const results = response.replicaElectionResults.flatMap((each) => each.partitionResult);
  return [response.errorCode, ...results.map((each) => [each.partitionId, each.errorCode])];
}

/** Two brokers with replicas of the partitions 0 and 1. Broker 1 leads neither, as after its restart. */
async function afterRestart(configuration: Record<string, string> = {}) {
  const bed = createControllerTestBed(configuration);
  await bed.addBroker(1);
  await bed.addBroker(2);
  const topicId = await createTopic(bed, "t", [
    [1, 2],
    [1, 2],
    [2, 1],
  ]);
  await sendHeartbeat(bed, 1, { fence: true });
  await sendHeartbeat(bed, 1);
  return { bed, topicId, leaders: () => [0, 1, 2].map((index) => committedPartition(bed, topicId, index).leader) };
}

test("ElectLeaders elects the preferred replica if it is in sync", async () => {
  const { bed, topicId, leaders } = await afterRestart();
  assert.deepStrictEqual(leaders(), [2, 2, 2]);
  assert.deepStrictEqual(await elect(bed, preferred, [0]), [0, [0, errorCode.PREFERRED_LEADER_NOT_AVAILABLE]]);
  await alterIsr(bed, topicId, [2, 1], 0);
  assert.deepStrictEqual(await elect(bed, preferred, [0, 0, 2, 3]), [
    errorCode.NONE,
    [0, errorCode.NONE],
    [0, errorCode.ELECTION_NOT_NEEDED],
    [2, errorCode.ELECTION_NOT_NEEDED],
    [3, errorCode.UNKNOWN_TOPIC_OR_PARTITION],
  ]);
  assert.deepStrictEqual(leaders(), [1, 2, 2]);
  assert.deepStrictEqual(await elect(bed, preferred, null), [0, [1, errorCode.PREFERRED_LEADER_NOT_AVAILABLE]]);
  assert.deepStrictEqual(await elect(bed, preferred, [0], "u"), [0, [0, errorCode.UNKNOWN_TOPIC_OR_PARTITION]]);
  assert.deepStrictEqual(await elect(bed, 7, [0]), [errorCode.INVALID_REQUEST, [0, errorCode.INVALID_REQUEST]]);
});

/** Broker 1 was the only in-sync replica when it stopped; broker 2 is alive. */
async function leaderless() {
  const { bed, topicId } = await afterRestart();
  await alterIsr(bed, topicId, [2]);
  await sendHeartbeat(bed, 2, { fence: true });
  assert.deepStrictEqual([committedPartition(bed, topicId).leader, committedPartition(bed, topicId).elr], [-1, [2]]);
  return { bed, state: () => committedPartition(bed, topicId) };
}

test("an unclean election elects an out-of-sync replica, and only for a partition without a leader", async () => {
  const { bed, state } = await leaderless();
  assert.deepStrictEqual(await elect(bed, unclean, [0]), [0, [0, errorCode.NONE]]);
  const { leader, isr, elr, leaderRecoveryState } = state();
  assert.deepStrictEqual([leader, isr, elr, leaderRecoveryState], [1, [1], [], 1]);
  assert.deepStrictEqual(await elect(bed, unclean, [0]), [0, [0, errorCode.ELECTION_NOT_NEEDED]]);
  await sendHeartbeat(bed, 1, { fence: true });
  assert.deepStrictEqual(await elect(bed, unclean, [0]), [0, [0, errorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE]]);
});

test("a leaderless partition gets a leader once unclean.leader.election.enable is set", async () => {
  const { bed, state } = await leaderless();
  await setTestConfig(bed, "unclean.leader.election.enable", "true", "t");
  assert.strictEqual(state().leader, -1);
  bed.clock.advance(10);
  bed.raft.commit();
  assert.deepStrictEqual([state().leader, state().leaderRecoveryState], [1, 1]);
});

test("preferred leaders are elected automatically unless auto.leader.rebalance.enable=false", async () => {
  for (const enabled of ["true", "false"]) {
    const staticProperties = new Map([
      ["auto.leader.rebalance.enable", enabled],
      ["leader.imbalance.check.interval.seconds", "5"],
    ]);
    const bed = createControllerTestBed({ staticProperties });
    await bed.addBroker(1);
    await bed.addBroker(2);
    const topicId = await createTopic(bed, "t", [[1, 2]]);
    await sendHeartbeat(bed, 1, { fence: true });
    await sendHeartbeat(bed, 1);
    await alterIsr(bed, topicId, [2, 1]);
    const records = trackAppendedRecords(bed);
    bed.clock.advance(5000);
    bed.raft.commit();
    const back = ["change v2 0: isr=[null] leader=1 elr=[null] last=[null]"];
    assert.deepStrictEqual(records(), enabled === "true" ? back : []);
    assert.strictEqual(committedPartition(bed, topicId).leader, enabled === "true" ? 1 : 2);
  }
});

test("leader elections beyond the controller's limit for one round take place in the following rounds", async () => {
  const bed = createControllerTestBed();
  await bed.addBroker(1);
  await bed.addBroker(2);
  const topicId = await createTopic(
    bed,
    "t",
    Array.from({ length: 1500 }, () => [1, 2]),
  );
  await sendHeartbeat(bed, 1, { fence: true });
  await sendHeartbeat(bed, 2, { fence: true });
  await sendHeartbeat(bed, 1);
  const leaders = () => {
    const { partitions } = committedImage(bed).topics.topicById(topicId) ?? assert.fail("the topic is there");
    return [...partitions.values()].filter(({ leader }) => leader === 1).length;
  };
  await setTestConfig(bed, "unclean.leader.election.enable", "true");
  for (const led of [1000, 1500, 1500]) {
    bed.clock.advance(10);
    bed.raft.commit();
    assert.strictEqual(leaders(), led);
  }
});
