/** The cluster page shows nodes, however many cores they have. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { directoriesOfNodes } from "../operations/cluster/describe-directories.ts";
import { nodesOfQuorum } from "../operations/cluster/describe-quorum.ts";

const replica = (id: number, logEndOffset = 100, caughtUpMs = 60_000) => ({
  ...{ id, directoryId: `${id}`, logEndOffset, endpoints: [] },
  ...{ lastFetchTimestamp: caughtUpMs, lastCaughtUpTimestamp: caughtUpMs },
});

test("the quorum has a row for each node with its slowest core, and a dead node is offline at once", () => {
  const voters = [replica(1), replica(2), replica(3)];
  const observers = [replica(9_000_102, 90, 40_000), replica(9_000_202, 5, 1), replica(4, 0, -1), replica(9_000_402)];
  const quorum = { leaderId: 1, leaderEpoch: 1, highWatermark: 100, voters, observers, nodes: [] };
  const rows = nodesOfQuorum(quorum, [3, 9_000_202]);
  assert.deepEqual(
    rows.map(({ id, role, lag, behindForMs, isOffline }) => [id, role, lag, behindForMs, isOffline]),
    [
      [1, "leader", 10, 20_000, false],
      [2, "follower", 0, 0, false],
      [3, "follower", 0, 0, true],
      [4, "observer", 100, null, false],
    ],
  );
});

test("a node's directory includes the replicas of its further cores", () => {
  const ofBroker = (broker: number, ...paths: string[]) => ({
    broker,
    directories: paths.map((path) => ({ path, totalBytes: 100, usableBytes: 50, replicas: [{ sizeInBytes: 7 }] })),
  });
  const brokers = [ofBroker(9_000_102, "/a/cores/2", "/b/cores/2"), ofBroker(1, "/a", "/b"), ofBroker(2, "/cores/2")];
  const rows = directoriesOfNodes(brokers as unknown as Parameters<typeof directoriesOfNodes>[0]);
  assert.deepEqual(
    rows.map(({ node, path, replicas, replicaBytes }) => [node, path, replicas, replicaBytes]),
    [
      [1, "/a", 2, 14],
      [1, "/b", 2, 14],
      [2, "/cores/2", 1, 7],
    ],
  );
});
