/** The requests to the controller, and their times, if it refuses some of the changes. */
import assert from "node:assert";
import { test } from "node:test";
import { createSimulation } from "@samsa/env/simulated";
import { errorCode } from "@samsa/protocol";
import type { AlterPartitionRequest } from "@samsa/protocol/messages/alter-partition-request";
import type { HostedPartition } from "../partitions/partition.ts";
import { IsrChangeQueue } from "./isr-change-queue.ts";

const topicId = "kiRzcid2TNO3JShn3dDf-A";

test("the retry of one partition's ISR change does not delay the ISR changes of other partitions", async () => {
  const simulation = createSimulation({ seed: 1 });
  const { clock, logger } = simulation.world("broker");
  const changes = new IsrChangeQueue({ clock, logger, nodeId: 1, brokerEpoch: () => 1 });
  const requested: number[][] = [];
  const alterPartition = (request: AlterPartitionRequest) => {
    const indexes = request.topics.flatMap(({ partitions }) => partitions.map(({ partitionIndex }) => partitionIndex));
    requested.push(indexes);
    const partitions = indexes.map((partitionIndex) => ({
      partitionIndex,
      errorCode: partitionIndex === 0 ? errorCode.UNKNOWN_SERVER_ERROR : errorCode.NONE,
      ...{ leaderId: 1, leaderEpoch: 0, isr: [1], leaderRecoveryState: 0, partitionEpoch: 1 },
    }));
    return Promise.resolve({ throttleTimeMs: 0, errorCode: errorCode.NONE, topics: [{ topicId, partitions }] });
  };
  changes.begin({ alterPartition });
  const requestChange = (index: number, isLeader = true): void => {
    const change = { kind: "fewer", leaderEpoch: 0, partitionEpoch: 0, inSync: [] } as const;
    const partition = { topicId, index, isLeader, log: { name: `t-${index}` }, onInSyncSetResponse() {} };
    partition.onInSyncSetResponse = () => {
      if (index === 0) changes.add(partition as unknown as HostedPartition, change);
    };
    changes.add(partition as unknown as HostedPartition, change);
  };
  requestChange(0);
  requestChange(1);
  requestChange(2, false);
  await simulation.run({ forMs: 10, eventsMax: 1000 });
  requestChange(3);
  await simulation.run({ forMs: 10, eventsMax: 1000 });
  assert.deepStrictEqual(requested, [[0, 1], [3]]);
  await simulation.run({ forMs: 50, eventsMax: 1000 });
  assert.deepStrictEqual(requested.slice(2), [[0]]);
  changes.close();
});
