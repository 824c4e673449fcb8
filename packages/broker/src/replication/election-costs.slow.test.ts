/** The cost of elections without a clean candidate, with a controller and the reporters of three brokers. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate as nextTurn } from "node:timers/promises";
import { silentLogger } from "@samsa/env";
import { logReportsFeature, MetadataLoader } from "@samsa/metadata";
import {
  buildBrokerHeartbeat,
  buildBrokerRegistration,
  type ControllerTestBed,
  createControllerTestBed,
  createTopic,
  sendHeartbeat,
} from "@samsa/metadata/testing";
import type { HostedPartition } from "../partitions/partition.ts";
import { ReplicaLogReporter } from "./replica-log-reporter.ts";

const brokers = [1, 2, 3];
const bestReplicaOf = (index: number): number => 1 + (index % brokers.length);

/** Restarts the broker after an unclean shutdown. `requests` gets its id for each report. */
async function restart(bed: ControllerTestBed, loader: MetadataLoader, id: number, requests: number[]): Promise<void> {
  const registration = { ...buildBrokerRegistration(id), incarnationId: `${id}A`.padStart(22, "i") };
  registration.features.push(logReportsFeature);
  const { brokerEpoch } = await bed.committed(bed.controller.requests.registerBroker(registration, { apiVersion: 4 }));
  const reporter = new ReplicaLogReporter(
    { clock: bed.clock, logger: silentLogger },
    {
      nodeId: id,
      brokerEpoch: () => Number(brokerEpoch),
      departedReplicas: { supersedes: () => false },
      failed: (error) => assert.ifError(error),
      controller: {
        reportReplicaLogs(request, context) {
          requests.push(id);
          return bed.controller.requests.reportReplicaLogs(request, context);
        },
      },
      partitions: {
        get visible() {
          return loader.image;
        },
        settled: async () => {},
        getById: (_, index) => {
          const logEndOffset = bestReplicaOf(index) === id ? 100 : 50;
          return { log: { logEndOffset, epochOfOffset: (_offset) => 0 } } as HostedPartition;
        },
      },
    },
  );
  loader.addPublisher(reporter);
  const heartbeat = buildBrokerHeartbeat(id, Number(brokerEpoch), bed.raft.logEndOffset - 1);
  await bed.committed(bed.controller.requests.brokerHeartbeat(heartbeat, { apiVersion: 2 }));
}

for (const count of [10, 10_000]) {
  test(`the election of the most complete logs of ${count} partitions takes one request for each broker`, async () => {
    const bed = createControllerTestBed();
    const loader = new MetadataLoader(silentLogger);
    for (const batch of bed.raft.batches) loader.handleCommit(batch);
    bed.raft.register(loader);
    for (const id of brokers) await bed.addBroker(id);
    const topicIds: string[] = [];
    for (const name of ["orders", "paid"])
      topicIds.push(await createTopic(bed, name, new Array<number[]>(count / 2).fill(brokers)));
    for (const id of brokers) await sendHeartbeat(bed, id, { fence: true });
    const requests: number[] = [];
    for (const id of brokers) await restart(bed, loader, id, requests);
    for (let round = 0; round < 12; round++) {
      await nextTurn();
      bed.clock.advance(10);
      bed.raft.commit();
    }
    for (const topicId of topicIds) {
      for (let index = 0; index < count / 2; index++)
        assert.equal(loader.image.topics.partition(topicId, index)?.leader, bestReplicaOf(index));
    }
    assert.deepEqual(requests, brokers);
  });
}
