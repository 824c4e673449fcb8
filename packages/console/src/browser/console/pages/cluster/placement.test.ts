/** The replicas in the picture: their states, and which are shown if there are too many. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { replicasOnBroker, sortUnhealthyFirst } from "./placement.ts";

const partitions = [
  { partition: 0, leader: 1, replicas: [1, 2], inSyncReplicas: [1, 2] },
  { partition: 1, leader: 1, replicas: [2, 1], inSyncReplicas: [1] },
  { partition: 2, leader: -1, replicas: [2], inSyncReplicas: [2] },
  { partition: 3, leader: 3, replicas: [3], inSyncReplicas: [3] },
];

test("the broker page shows the state of each replica, and lists unhealthy replicas first", () => {
  const states = (broker: number) => replicasOnBroker(broker, partitions, 10).shown.map(({ state }) => state);
  assert.deepEqual(states(1), ["leads", "leads"]);
  assert.deepEqual(states(2), ["follows", "behind", "lost"]);
  assert.deepEqual(replicasOnBroker(2, partitions, 1), { shown: [{ partition: 1, state: "behind" }], more: 2 });
});

test("the cluster page lists topics with leaderless partitions first, and internal topics last", () => {
  const topic = (name: string, notInSync: number, withoutLeader = 0) => ({
    ...{ name, notInSync, withoutLeader },
    isInternal: name.startsWith("_"),
  });
  const sorted = sortUnhealthyFirst([
    topic("_own", 0),
    topic("_late", 9),
    topic("b", 0),
    topic("a", 0),
    topic("late", 2),
    topic("lost", 0, 1),
  ]);
  assert.deepEqual(
    sorted.map(({ name }) => name),
    ["lost", "late", "_late", "a", "b", "_own"],
  );
});
