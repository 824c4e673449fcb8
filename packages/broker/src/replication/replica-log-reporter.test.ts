/** What a broker reports of its logs, and when. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { createSimulation } from "@samsa/env/simulated";
import type { MetadataRecord } from "@samsa/metadata";
import { emptyMetadataImage, MetadataDelta, noLeader } from "@samsa/metadata/image";
import { errorCode } from "@samsa/protocol";
import type { ReportReplicaLogsRequest } from "@samsa/protocol/messages/report-replica-logs-request";
import type { HostedPartition } from "../partitions/partition.ts";
import { ReplicaLogReporter } from "./replica-log-reporter.ts";

const topicId = "topic0000000000000000A";
const brokerEpoch = 7;

const registration: MetadataRecord = {
  type: "RegisterBrokerRecord",
  version: 3,
  message: {
    ...{ brokerId: 1, brokerEpoch, incarnationId: topicId, endPoints: [], features: [], rack: null, logDirs: [] },
    ...{ fenced: false, inControlledShutdown: false, isMigratingZkBroker: false, cordonedLogDirs: null },
  },
};

function partitionRecord(partitionId: number, leader = noLeader, leaderEpoch = 9): MetadataRecord {
  const lists = { replicas: [1, 2], isr: [], removingReplicas: [], addingReplicas: [], directories: [] };
  const state = { leader, leaderEpoch, partitionEpoch: 0, leaderRecoveryState: 0 };
  const message = { topicId, partitionId, ...lists, ...state, eligibleLeaderReplicas: null, lastKnownElr: null };
  return { type: "PartitionRecord", version: 2, message };
}

/** Each log has epoch 3 below offset 60, epoch 4 below 100, and epoch 8 without records. */
function broker(logOf: (index: number) => object | undefined = () => ({})) {
  const simulation = createSimulation({ seed: 1 });
  const requests: ReportReplicaLogsRequest[] = [];
  const errors: number[] = [];
  const epochOfOffset = (offset: number): number => (offset < 60 ? 3 : offset < 100 ? 4 : 8);
  const partitions = {
    visible: emptyMetadataImage,
    settled: async () => {},
    getById: (_: string, index: number) =>
      logOf(index) &&
      ({ log: { logEndOffset: 100, latestEpoch: 8, epochOfOffset, ...logOf(index) } } as HostedPartition),
  };
  const reportReplicaLogs = async (request: ReportReplicaLogsRequest) => {
    requests.push(request);
    return { errorCode: errors.shift() ?? errorCode.NONE };
  };
  const reporter = new ReplicaLogReporter(simulation.world("broker"), {
    ...{ nodeId: 1, controller: { reportReplicaLogs }, partitions, brokerEpoch: () => brokerEpoch },
    departedReplicas: { supersedes: () => false },
    failed: (error) => assert.ifError(error),
  });
  /** Returns the logs of each request that follows the records. */
  const replay = async (records: readonly MetadataRecord[]) => {
    const delta = new MetadataDelta(partitions.visible);
    if (partitions.visible === emptyMetadataImage)
      for (const first of [
        registration,
        { type: "TopicRecord", version: 0, message: { name: "t", topicId, hasDefaultReplicas: false } } as const,
      ])
        delta.replay(first);
    for (const record of records) delta.replay(record);
    partitions.visible = delta.apply(partitions.visible.provenance);
    reporter.onMetadataUpdate(delta, partitions.visible);
    await simulation.settle(new Promise((end) => simulation.world("test").clock.setTimer(1000, () => end(0))), {
      eventsMax: 1000,
    });
    return requests.splice(0).map(({ topics }) => topics.flatMap(({ partitions: logs }) => logs));
  };
  return { reporter, errors, replay };
}

test("a broker reports the epoch of the last record, a log up to its gap, and logs that are offline", async () => {
  const logs = [{}, { gapOffset: 40 }, { failure: new Error("I/O error") }, undefined, {}];
  const { replay } = broker((index) => logs[index]);
  const [reported] = await replay([...[0, 1, 2, 3].map((index) => partitionRecord(index)), partitionRecord(4, 2)]);
  assert.deepEqual(
    reported?.map(({ isOffline, lastEpoch, endOffset }) => (isOffline ? "offline" : [lastEpoch, endOffset])),
    [[4, 100], [3, 40], "offline", "offline"],
  );
});

test("a broker reports its logs in one request, and again only in a new leader epoch or to a new controller", async () => {
  const { reporter, replay } = broker();
  const sizes = async (records: readonly MetadataRecord[]) => (await replay(records)).map(({ length }) => length);
  assert.deepEqual(await sizes(Array.from({ length: 100 }, (_, index) => partitionRecord(index))), [100]);
  assert.deepEqual(await sizes([partitionRecord(0), partitionRecord(1, 2, 10)]), []);
  assert.deepEqual(await sizes([partitionRecord(0, noLeader, 10)]), [1]);
  reporter.reportAll();
  assert.deepEqual(await sizes([]), [99]);
});

test("a broker retries a failed report, but not at a controller that lacks the API", async () => {
  const { errors, replay } = broker();
  errors.push(errorCode.REQUEST_TIMED_OUT, errorCode.UNSUPPORTED_VERSION);
  assert.equal((await replay([partitionRecord(0)])).length, 2);
});
