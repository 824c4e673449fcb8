/** Topic hashes are the same as in Apache Kafka 4.3.1. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { emptyMetadataImage, MetadataDelta, type MetadataImage } from "@samsa/metadata/image";
import { randomUuid, zeroUuid } from "@samsa/protocol";
import { computeTopicMetadataHash } from "./metadata-hash.ts";

/** Name, id, number of partitions, and Kafka's hash of this topic and all before it. */
const topics = [
  ["a", "FU3jAa_KxOXtwm8WG_ukzg", 1, 823829460976673135n],
  ["orders", "pEDiZR2zROnI5gUGvfgctw", 3, 7388414486295945609n],
  ["a-topic-with-a-rather-long-name.of.many.words_and_parts", "lsaX-7JYMGl5FN0tlzKV8Q", 2, 5881960473344157073n],
  ["wide", "QSHI4JltpKZh9Ew1n8kXsw", 60, 8454131355335173525n],
  ["very-wide", "xUxh7Z8CS6c4ToGOtpU52Q", 700, -2891751493841849371n],
] as const;

/** Four brokers, the last without a rack; each partition has two replicas. */
function imageOfTopics(): MetadataImage {
  const delta = new MetadataDelta(emptyMetadataImage);
  for (let brokerId = 0; brokerId < 4; brokerId++) {
    const message = {
      brokerId,
      isMigratingZkBroker: false,
      incarnationId: randomUuid(Buffer.alloc(16, brokerId)),
      brokerEpoch: 0,
      endPoints: [],
      features: [],
      rack: brokerId === 3 ? null : `rack-${9 - brokerId}`,
      fenced: false,
      inControlledShutdown: false,
      logDirs: [],
      cordonedLogDirs: null,
    };
    delta.replay({ type: "RegisterBrokerRecord", version: 3, message });
  }
  for (const [name, topicId, partitions] of topics) {
    delta.replay({ type: "TopicRecord", version: 0, message: { name, topicId, hasDefaultReplicas: false } });
    for (let partitionId = 0; partitionId < partitions; partitionId++) {
      const replicas = [partitionId % 4, (partitionId + 1) % 4];
      const message = {
        partitionId,
        topicId,
        replicas,
        isr: replicas,
        removingReplicas: [],
        addingReplicas: [],
        leader: partitionId % 4,
        leaderRecoveryState: 0,
        leaderEpoch: 0,
        partitionEpoch: 0,
        directories: [zeroUuid, zeroUuid],
        eligibleLeaderReplicas: null,
        lastKnownElr: null,
      };
      delta.replay({ type: "PartitionRecord", version: 2, message });
    }
  }
  return delta.apply({ lastContainedOffset: 0, lastContainedEpoch: 0, lastContainedLogTimestampMs: 0 });
}

test("a group's metadata hash equals Apache Kafka's", () => {
  const image = imageOfTopics();
  const names: string[] = [];
  for (const [name, , , hash] of topics) {
    names.unshift(name);
    assert.equal(computeTopicMetadataHash(names, image), hash, names.join());
  }
});

test("a group's metadata hash ignores topics that do not exist", () => {
  const image = imageOfTopics();
  assert.equal(computeTopicMetadataHash(["gone"], image), 0);
  assert.equal(computeTopicMetadataHash(["gone", "a"], image), topics[0][3]);
});
