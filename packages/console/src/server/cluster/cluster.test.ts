/** The overview: the health of the cluster, and recent changes. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { ClusterChangeTracker, changedTopics } from "./cluster-changes.ts";
import { type PartitionHealthInput, summarizeClusterHealth, type TopicHealthInput } from "./cluster-health.ts";

const partition = (number: number, leader: number, inSyncReplicas: number[]): PartitionHealthInput => ({
  ...{ partition: number, leader, inSyncReplicas },
  replicas: [1, 2],
});
const orders = (...partitions: PartitionHealthInput[]): TopicHealthInput => ({ name: "orders", partitions });

test("the cluster's health message names the affected broker or partition", () => {
  const well = orders(partition(0, 1, [1, 2]), partition(1, 2, [1, 2]));
  assert.match(summarizeClusterHealth([well], [1, 2]).sentence, /^All 2 brokers are online/);
  assert.deepEqual(summarizeClusterHealth([orders(partition(0, 1, [1]))], [1]), {
    state: "warn",
    sentence: "Broker 2 is offline. Partition orders 0 has out-of-sync replicas.",
  });
  assert.deepEqual(summarizeClusterHealth([orders(partition(0, -1, []), partition(1, -1, []))], []), {
    state: "bad",
    sentence:
      "Brokers 1 and 2 are offline. Partition orders 0 and 1 more have no leader, and cannot be read or written.",
  });
});

test("the console lists each cluster change once, newest first", () => {
  const changes = new ClusterChangeTracker(0);
  const topics = [orders(partition(0, 1, [1])), { name: "paid", partitions: [] }];
  changes.lookAtBrokers([1, 2], 1);
  changes.lookAtTopics([orders(partition(0, 2, [1, 2]))], 1);
  assert.deepEqual(changes.all, []);
  changes.lookAtBrokers([1], 2);
  changes.lookAtBrokers([1], 4);
  changes.lookAtTopics(topics, 5);
  changes.lookAtTopics(topics, 6);
  assert.deepEqual(changes.all, [
    { atMs: 5, afterMs: 1, sentence: "Topic paid was created." },
    { atMs: 5, afterMs: 1, sentence: "Broker 1 now leads orders 0." },
    { atMs: 2, afterMs: 1, sentence: "Broker 2 went offline." },
  ]);
  assert.deepEqual(changedTopics(topics, []), ["2 topics were deleted, such as orders."]);
});

test("the sentence names a lost quorum, and the cores of a node", () => {
  const sentence = (live: number[], known: number[], hasController = true) =>
    summarizeClusterHealth([], live, { known, hasController }).sentence;
  const cores = [1, 9_000_102];
  assert.match(sentence([1], [1, 2, 3], false), /^Brokers 2 and 3 are offline\. There is no active controller/);
  assert.equal(summarizeClusterHealth([], [1], { hasController: false }).state, "bad");
  assert.match(sentence(cores, cores), /^The node is online, with brokers on 2 cores\./);
  assert.equal(sentence([1], cores), "Core 2 of node 1 is offline.");
  assert.equal(sentence([2], [...cores, 2]), "Broker 1 is offline.");
});
