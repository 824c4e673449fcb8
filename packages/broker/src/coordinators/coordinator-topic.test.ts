/** When a broker starts to coordinate the partitions that it leads. */
import assert from "node:assert";
import { test } from "node:test";
import { createSimulation } from "@samsa/env/simulated";
import type { ControllerRequests, MetadataRecord } from "@samsa/metadata";
import { emptyMetadataImage, MetadataDelta, type MetadataImage } from "@samsa/metadata/image";
import type { EffectiveConfiguration } from "../configuration/effective-configuration.ts";
import type { Endpoint, QuorumVoter } from "../configuration/node-config.ts";
import { testNodeConfig } from "../node/test-node.ts";
import type { HostedPartitions } from "../partitions/partitions.ts";
import { internalReplicationFactor } from "../topics/internal-replication-factor.ts";
import { CoordinatorTopic } from "./coordinator-topic.ts";

const topic = "__consumer_offsets";
const topicId = "kiRzcid2TNO3JShn3dDf-A";
const nodeId = 1;

function imageOf(brokerEpoch: number): MetadataImage {
  const broker = {
    brokerId: nodeId,
    isMigratingZkBroker: false,
    incarnationId: topicId,
    brokerEpoch,
    endPoints: [],
    features: [],
    rack: null,
    fenced: false,
    inControlledShutdown: false,
    logDirs: [],
    cordonedLogDirs: null,
  };
  const partition = {
    partitionId: 0,
    topicId,
    replicas: [nodeId, 2],
    isr: [nodeId, 2],
    removingReplicas: [],
    addingReplicas: [],
    leader: nodeId,
    leaderRecoveryState: 0,
    leaderEpoch: 3,
    partitionEpoch: 0,
    directories: [],
    eligibleLeaderReplicas: null,
    lastKnownElr: null,
  };
  const records: MetadataRecord[] = [
    { type: "RegisterBrokerRecord", version: 4, message: broker },
    { type: "TopicRecord", version: 0, message: { name: topic, topicId, hasDefaultReplicas: false } },
    { type: "PartitionRecord", version: 2, message: partition },
  ];
  const delta = new MetadataDelta(emptyMetadataImage);
  for (const record of records) delta.replay(record);
  return delta.apply(emptyMetadataImage.provenance);
}

test("a single node creates its internal topics with one replica, with or without quorum bootstrap servers", () => {
  const controller = { host: "127.0.0.1", port: 9093 };
  const factorWith = (quorumVoters: readonly QuorumVoter[], quorumBootstrapServers: readonly Endpoint[]) =>
    internalReplicationFactor("offsets.topic.replication.factor", {
      config: { ...testNodeConfig, roles: ["broker", "controller"], quorumVoters, quorumBootstrapServers },
      configuration: { current: { isSet: () => false, number: () => 3 } } as unknown as EffectiveConfiguration,
      partitions: { visible: imageOf(1) } as HostedPartitions,
    });
  const voter = { nodeId, ...controller };
  assert.equal(factorWith([voter], []), 1);
  assert.equal(factorWith([voter], [controller]), 1);
  assert.equal(factorWith([{ ...voter, host: "localhost" }], [controller]), 1);
  assert.equal(factorWith([voter, { ...voter, nodeId: 2, port: 9094 }], []), 3);
});

test("a restarted broker loads no coordinator until the controller confirms its leadership", () => {
  const { logger } = createSimulation({ seed: 1 }).world("broker");
  const begun: number[] = [];
  let brokerEpoch = -1;
  const coordinated = new CoordinatorTopic({
    topic,
    logger,
    controller: {} as ControllerRequests,
    partitions: { get: () => ({ isLeader: true, leaderEpoch: 3 }) } as unknown as HostedPartitions,
    requestTimeoutMs: 1000,
    settings: () => ({ partitions: 1, replicationFactor: 2, configs: {} }),
    coordinators: { begin: (partition) => void begun.push(partition), end() {}, metadataChanged() {} },
    nodeId,
    brokerEpoch: () => brokerEpoch,
  });
  coordinated.update(imageOf(7));
  brokerEpoch = 9;
  coordinated.update(imageOf(7));
  assert.deepStrictEqual(begun, []);
  coordinated.update(imageOf(9));
  assert.deepStrictEqual(begun, [0]);
});
