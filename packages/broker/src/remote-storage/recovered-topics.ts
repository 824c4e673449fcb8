/** Creates topics that are recovered from remote storage. */
import { type ControllerRequests, recoveredTopicSettings } from "@samsa/metadata";
import { errorByCode, errorCode } from "@samsa/protocol";
import type { TopicRecoveryService, TopicToCreate } from "@samsa/tiered";
import type { HostedPartitions } from "../partitions/partitions.ts";

type Tools = ConstructorParameters<typeof TopicRecoveryService>[0];

export interface RecoveredTopicAdminOptions {
  readonly controller: ControllerRequests;
  readonly partitions: HostedPartitions;
  readonly requestTimeoutMs: number;
}

const createTopicsVersion = 7;

export function createRecoveredTopicAdmin({
  controller,
  partitions,
  requestTimeoutMs,
}: RecoveredTopicAdminOptions): Pick<Tools, "create" | "existing"> {
  return {
    async create({ topic: name, topicId, leaderEpoch, partitions: numPartitions, settings }: TopicToCreate, options) {
      const configs = Object.entries({ ...settings, ...recoveredTopicSettings({ topicId, leaderEpoch }) });
      const topic = {
        name,
        numPartitions,
        replicationFactor: -1,
        assignments: [],
        configs: configs.map(([key, value]) => ({ name: key, value })),
      };
      const request = { topics: [topic], timeoutMs: requestTimeoutMs, validateOnly: options.validateOnly };
      const response = (await controller.createTopics(request, { apiVersion: createTopicsVersion })).topics[0];
      const code = response?.errorCode ?? errorCode.UNKNOWN_SERVER_ERROR;
      if (code === errorCode.NONE) return undefined;
      const reason = response?.errorMessage ?? errorByCode(code).name;
      // The only settings that all of Samsa's controllers know.
      if (!/samsa\./.test(reason)) return reason;
      return "The active controller runs Apache Kafka, which cannot create a topic with a given id. Recover it while a controller of Samsa is active";
    },
    existing({ topic, topicId }) {
      const { topics } = partitions.visible;
      if (topics.topicById(topicId) !== undefined) return "same";
      return topics.topic(topic) === undefined ? undefined : "another";
    },
  };
}
